#pragma once

#include "health/answers.hpp"
#include "health/collect.hpp"

#include <set>
#include <string>

/// Streams take publishers and consumers only while their coordinator has a majority, whatever becomes of their own
/// replicas. It has a member on every node of the cluster, some of which come up to a minute after the node has joined;
/// one that was lost with its node's data stays lost.
namespace rmqha::health {

/// Asks each node whether it runs there, where there are streams. Only RabbitMQ 4.0 to 4.2 tell.
/// Throws Interrupted.
void ask_for_stream_coordinator(Answers& answers, CollectOptions const& options, http::Transport& transport,
                                base::Stop const& stop);

/// What Snapshot::lacking_stream_coordinator holds. Only the metrics of RabbitMQ 4.0 to 4.2 report where it runs.
/// Without them it is unknown once every node that is left is needed for its majority. Pure.
base::Told<std::set<std::string>> lacking_stream_coordinator(Snapshot const& snapshot, Answers const& answers);

} // namespace rmqha::health
