#pragma once

#include "drill/bystander_guard.hpp"
#include "drill/fault.hpp"
#include "drill/load.hpp"
#include "runner/runner.hpp"
#include "session/session.hpp"

#include "base/stop.hpp"
#include "health/snapshots.hpp"

#include <filesystem>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <vector>

namespace rmqha::drill {

/// A node that is silent for longer is given up by its peers (net_ticktime, 60 s), and the cluster is partitioned.
inline constexpr base::milliseconds k_longest_pause = std::chrono::seconds(30);

struct TargetOptions {
    std::string on = "leader"; ///< or follower, random, a node
    std::string exec;
    std::string exec_mend;
    BystanderOptions bystanders{};
};

/// What the faults befall: the context's cluster, broken with what its nodes' hosts have for that, or by the user's own
/// commands.
class Target {
public:
    /// Asks the nodes for their names. Throws Error(unavailable) when nobody answers, and as require_whole().
    Target(session::Session& session, TargetOptions const& options, std::unique_ptr<runner::Runner> runner);

    /// Throws Error(unavailable) when a node is missing already: without another one the cluster may be out of service.
    /// Waits a little for it to come back; `stop` ends that with Interrupted.
    void require_whole(base::Stop const& stop);

    /// Which node will be broken, as far as that is known before there is a queue. Throws as choose().
    std::string meant() const;

    /// The nodes that may be meant, and on which this fault costs others no messages. Throws as
    /// BystanderGuard::harmless(), and Error(data) for an unknown node.
    std::vector<std::string> harmless_nodes(FaultKind kind);
    /// Which of the settings' nodes has to lead the queue, so that choose() takes one of these; nothing: any.
    std::optional<std::size_t> leader_for(std::vector<std::string> const& harmless) const;
    /// The name of the node that is meant, for a queue that `leader` leads. Throws Error(usage).
    std::string choose(std::string const& leader, std::vector<std::string> const& harmless);

    /// Of one node, or several at once. Call bystanders().admit() before it begins; its repair ends when other
    /// clients' queues have their replicas back, and all pods are ready.
    std::unique_ptr<Fault> fault(FaultKind kind, NodeGroup const& nodes);
    BystanderGuard& bystanders() noexcept { return m_bystanders; }

    /// The nodes, when they were last seen to be healthy.
    health::Snapshot const& cluster() const noexcept { return m_cluster; }

private:
    void await(std::vector<std::string> const& nodes, base::milliseconds patience);
    void await_readiness();

    session::Session& m_session;
    TargetOptions const& m_options;
    std::unique_ptr<runner::Runner> m_runner;
    base::Stop m_never;
    health::Snapshots m_snapshots;
    health::Snapshot m_cluster; ///< when it was last known to be whole
    std::vector<std::string> m_nodes;
    BystanderGuard m_bystanders;
    std::mt19937 m_random{std::random_device{}()};
};

/// The clients' memory of which nodes failed: theirs alone, so that a drill makes no other process avoid a node, and
/// forgotten after each round.
class Memory {
public:
    Memory();
    Memory(Memory const&) = delete;
    Memory& operator=(Memory const&) = delete;
    ~Memory();
    std::filesystem::path const& path() const noexcept { return m_path; }

private:
    std::filesystem::path m_path;
};

/// Connectors for a drill's clients. `context` and `memory` must outlive them.
Connect make_connect(session::Session& session, Memory const& memory);

} // namespace rmqha::drill
