#pragma once

#include "health/collect.hpp"
#include "health/snapshot.hpp"
#include "safety/queue_use.hpp"
#include "topology/delayed.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>

namespace rmqha::safety {

/// What it takes to know whether nodes may stop. What could not be asked is a Problem, and keeps the answer from being
/// yes.
struct StopFacts {
    std::string user; ///< who asked: named in remedies
    health::Snapshot snapshot;
    management::Answer<std::set<std::string>> members;       ///< all nodes of the cluster, running or not
    management::Answer<std::set<std::string>> hidden_vhosts; ///< whose queues the user may not see
    std::set<std::string> needed_by_streams{}; ///< nodes without which their coordinator would have no majority
    /// What nodes of a Mnesia cluster do when they see only a minority: "ignore", "pause_minority", "autoheal", ...
    /// Nothing when nobody told: the management API does not.
    std::optional<std::string> partition_handling;
    QueueUses uses{}; ///< see add_uses(); what a queue without an entry loses is not known
    std::vector<topology::DelayedMessages> delayed{}; ///< likewise
};

/// Asks every node as monitor status does, and then what is missing for this question: vhosts, and the members of
/// streams where the list of queues lacks them (RabbitMQ up to 3.10). Ends by the deadline. Throws as health::collect.
StopFacts collect_stop_facts(health::CollectOptions options, http::Transport& transport, base::Stop const& stop);

/// Fills in where the replicas of `stream` are, and which run, from what `rabbitmq-streams stream_status --formatter
/// json` printed: all there is while the management statistics of RabbitMQ 3.9 and 3.10 are off. False when it does not
/// say.
bool read_stream_status(std::string const& output, management::Queue& stream);

} // namespace rmqha::safety
