#pragma once

#include "audit/environment.hpp"

#include "health/snapshot.hpp"
#include "management/users.hpp"
#include "orchestrator/facts.hpp"
#include "policy/targets.hpp"
#include "zones/report.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::audit {

using management::Answer;

/// What a node runs on.
struct Machine {
    std::string node;
    std::optional<std::uint64_t> cores; ///< that its Erlang uses
};

/// From an exchange that is not durable to a queue.
struct TransientBinding {
    std::string vhost;
    std::string exchange;
    std::string queue;
};

/// Everything the rules judge by. What could not be asked is a Problem, and so is each rule's word on it.
struct Facts {
    std::chrono::system_clock::time_point now{};
    std::string user; ///< who asked: named in remedies
    health::Snapshot snapshot;
    std::string version;         ///< of a node that told; empty when none did
    Answer<std::size_t> members; ///< nodes of the cluster, running or not

    Answer<std::vector<management::PolicyQueue>> queues;
    Answer<std::vector<management::Policy>> policies; ///< of both kinds
    Answer<policy::Targets> targets;                  ///< where dead letters can go; empty when no queue has any
    Answer<bool> mirroring;                           ///< whether classic queues can be mirrored
    Answer<std::vector<management::Listener>> listeners;
    Answer<std::vector<Machine>> machines;
    Answer<std::vector<management::User>> users;
    Answer<std::vector<management::ClientConnection>> connections;
    Answer<std::vector<management::Consumer>> consumers;
    Answer<std::vector<management::ChannelPrefetch>> channels;
    Answer<std::set<std::string>> hidden_vhosts; ///< whose queues and policies this user may not see

    Answer<std::vector<TransientBinding>> transient_bindings;
    /// Durable classic queues without a mirror that hold messages which are not persistent.
    Answer<std::vector<management::PolicyQueue>> transient_messages{};

    std::vector<Environment> environments;
    std::map<std::string, std::string> partition_handling{}; ///< by node, as asked on its host
    std::uint64_t deep = 1000; ///< messages from which on a queue is deep: queue_backlog_max
    zones::Report zones{};
    orchestrator::Facts orchestrator{};
};

} // namespace rmqha::audit
