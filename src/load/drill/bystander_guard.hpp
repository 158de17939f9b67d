#pragma once

#include "drill/fault.hpp"
#include "safety/gate.hpp"
#include "safety/replicas.hpp"

#include <set>
#include <string>
#include <vector>

namespace rmqha::drill {

/// Nodes that are broken together.
using NodeGroup = std::vector<std::string>;

struct BystanderOptions {
    std::set<std::string> accepted{};     ///< keys of --accept
    std::set<management::QueueKey> own{}; ///< existing queues that the load uses
    bool has_long_pause = false;          ///< longer than k_longest_pause
};

/// Keeps faults from costing the messages of other clients, unless the user has accepted that. Not thread-safe.
class BystanderGuard {
public:
    /// `session` must outlive it.
    BystanderGuard(session::Session& session, BystanderOptions options);

    /// Those of the candidates on which the fault loses nothing that was not accepted. Throws Error(no) if there is
    /// none, and Interrupted.
    std::vector<NodeGroup> harmless(FaultKind kind, std::vector<NodeGroup> const& candidates);
    /// Warns of what the fault would cost on this group, as the cluster was at the last call of harmless().
    void announce(FaultKind kind, NodeGroup const& group);

    /// Right before a fault: checks once more, announces its cost, and notes the replicas. Throws as harmless().
    void admit(FaultKind kind, NodeGroup const& group);
    /// Before a repair restarts all nodes. Throws Error(unavailable) if that loses what was not accepted.
    void admit_restart();
    /// After a repair: see safety::restore_replicas(). No stop ends it.
    void restore();

    /// What the faults so far have cost others.
    safety::Harms const& losses() const noexcept { return m_gate.losses(); }

private:
    std::vector<safety::StopQuestion> steps_of(FaultKind kind, NodeGroup const& group) const;
    safety::Harms obstacles(FaultKind kind, NodeGroup const& group) const;
    bool may_pass_soon(safety::Harms const& losses) const;
    void note_once(std::string const& subject, std::string const& text);

    session::Session& m_session;
    BystanderOptions const m_options;
    safety::Gate m_gate;
    safety::StopFacts m_facts;
    safety::Replicas m_replicas;
    std::set<std::string> m_noted;
    bool m_has_begun = false;
    bool m_may_restart = false;
};

} // namespace rmqha::drill
