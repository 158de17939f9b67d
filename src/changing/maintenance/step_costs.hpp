#pragma once

#include "procedure/procedure.hpp"
#include "safety/gate.hpp"
#include "safety/replicas.hpp"

#include <optional>
#include <string>

namespace rmqha::maintenance {

/// What a procedure makes of queues that cannot be checked before it stops a node.
enum class UncheckedQueues {
    are_a_loss,    ///< the user is asked
    are_a_warning, ///< a cluster that needs a recovery often does not answer
};

/// What the steps of a procedure cost the clients of the nodes that they stop. Not thread-safe.
class StepCosts {
public:
    /// `session` must outlive it. Consumers get time to take the messages whose loss is not `accepted`.
    StepCosts(session::Session& session, UncheckedQueues unchecked, std::set<std::string> accepted = {});

    /// Warns of the losses, and returns them in words; empty if there are none. Without figures, so that it is the same
    /// loss after a question as before it.
    std::string of(procedure::Step const& step);
    /// Those of the step that of() has judged last.
    safety::Harms const& losses() const noexcept { return m_losses; }
    /// Gives the queues the replicas that they had before the first node was stopped. Throws as restore_replicas().
    void restore_replicas();

private:
    session::Session& m_session;
    UncheckedQueues m_unchecked;
    std::set<std::string> m_accepted;
    safety::Gate m_gate;
    safety::Harms m_losses;
    std::optional<safety::Replicas> m_replicas;
};

} // namespace rmqha::maintenance
