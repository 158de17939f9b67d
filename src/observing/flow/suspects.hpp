#pragma once

#include "flow/behaviors.hpp"
#include "flow/collect.hpp"

/// The queues whose balance may show a problem. Samples of all queues would cost the broker ten times their plain
/// counters, and those as much again as the rest of a check: so each is asked for only where the cheaper one suggests
/// it.
namespace rmqha::flow {

/// Whether the totals of the cluster and the lengths of its queues leave room for such a problem. Pure.
bool may_have_suspects(Cluster const& cluster, Behaviors& behaviors);

/// Since the nodes started; the rates are those of the last seconds.
struct QueueCounters {
    QueueKey queue{};
    Traffic traffic{};
};
inline constexpr char const* k_queue_counters_path =
    "/api/queues?columns=vhost,name,message_stats.publish,message_stats.publish_details,message_stats.deliver,"
    "message_stats.deliver_details,message_stats.get,message_stats.redeliver,message_stats.ack,"
    "message_stats.ack_details,message_stats.deliver_no_ack,message_stats.get_no_ack";
management::Answer<std::vector<QueueCounters>> read_queue_counters(http::Result const& result);

/// The most likely first. Pure.
std::vector<QueueKey> suspects_among(std::vector<QueueCounters> const& counters, Cluster const& cluster,
                                     Behaviors& behaviors);

} // namespace rmqha::flow
