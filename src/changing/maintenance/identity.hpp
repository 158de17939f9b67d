#pragma once

#include "base/clock.hpp"
#include "base/error.hpp"
#include "health/snapshot.hpp"
#include "runner/runner.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

// Whether the hosts, containers or pods that a runner leads to run the nodes that answer at a context's addresses.
// Names prove nothing: staging and production often have the same. Nor does the cluster's ID alone, which a clone
// inherits.
namespace rmqha::maintenance {

/// What a node says to RabbitMQ's tools on its host.
struct NodeIdentity {
    base::milliseconds uptime{0};
    base::milliseconds statistics_interval{0}; ///< what the management API reports of it is about that old
    std::string cluster_id{};                  ///< empty: RabbitMQ does not run in it

    bool operator==(NodeIdentity const&) const = default;
};

/// What was found on a node's host. All is empty or false if that cannot be reached.
struct HostAnswer {
    std::string node;
    bool process_runs = false;
    std::optional<NodeIdentity> identity{};
    std::string problem{};      ///< why there is no identity
    base::milliseconds took{0}; ///< from the start of the snapshot to this answer
};

/// How many of the running nodes must prove their identity. None may contradict it.
enum class Proof {
    some, ///< enough for work with RabbitMQ's tools, which only reach a node of that name
    each, ///< for signals, which reach whatever runs there
    one,  ///< for the pods of one namespace: one proves the way to all, and another may have come back empty
};

struct IdentityVerdict {
    enum class Kind {
        confirmed,
        no_node_serves, ///< on the hosts: there is no running cluster to mistake for this one
        unconfirmed,    ///< nodes serve on the hosts, but the context's nodes report nothing to compare
        silent,         ///< a running node cannot be asked on its host
        foreign,        ///< a host runs another node than the one at the address
    };
    Kind kind = Kind::confirmed;
    std::string node{};   ///< that is silent or foreign
    std::string reason{}; ///< of that
};

/// The command that asks a node, and what its output means; nothing if that cannot be read. Pure.
std::vector<std::string> identity_command();
std::optional<NodeIdentity> parse_identity(std::string_view output);

/// `answers`: for the first nodes of the snapshot, in their order. Pure.
IdentityVerdict judge_identity(health::Snapshot const& snapshot, std::vector<HostAnswer> const& answers, Proof proof);

struct IdentityQuestion {
    health::Snapshot const& snapshot;
    std::vector<std::string> const& names; ///< of the snapshot's first nodes, in their order
    base::TimePoint deadline;
};
/// Asks all hosts at once; the answers have the order of the names. Throws Interrupted.
std::vector<HostAnswer> ask_hosts(runner::Runner& runner, IdentityQuestion const& question, base::Clock const& clock,
                                  base::Stop const& stop);

} // namespace rmqha::maintenance
