#pragma once

#include "management/answer.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

/// What brokers themselves say of quorum queues and of who takes part in them, beside what lists of queues say.
namespace rmqha::management {

using QueueKey = std::pair<std::string, std::string>; ///< vhost and name

/// What a health check of the broker objects to; nothing: it is content.
struct QueueCheck {
    std::set<QueueKey> queues;
    std::vector<std::string> components; ///< "rabbit_stream_coordinator", "rabbitmq_metadata"
};

/// Reads path::k_without_leader and path::k_quorum_critical, where 503 is the answer "these".
Answer<QueueCheck> read_queue_check(http::Result const& result);

/// Whether the member is alive and does its part; "noproc", "timeout" or "recover" does not. Pure.
bool takes_part(RaftMember const& member);
/// Whether it counts towards a majority: one that has yet to catch up, "promotable", does not. Pure.
bool has_vote(RaftMember const& member);

/// The part of a quorum queue that serves it.
struct Quorum {
    std::vector<std::string> online; ///< nodes of the members that count towards a majority
    std::string leader;              ///< empty when they have none
};
/// As its members describe themselves. Nothing when none did, or when one gave the broker no answer in time: that one
/// may be healthy. Pure.
std::optional<Quorum> quorum_of(std::vector<RaftMember> const& raft);

/// Members that take part, by queue: as its leader counted them, up to 5 s ago.
using OnlineMembers = std::map<QueueKey, std::vector<std::string>>;

/// Reads path::k_online_members. Brokers may send `online` twice in one object: what the leader counted, and all whose
/// nodes run. The first is the smaller one, and taken. A queue without
/// statistics, which has no `messages` either, is left out.
Answer<OnlineMembers> read_online_members(http::Result const& result);

namespace path {
/// Quorum queues of all vhosts that have no elected leader; from RabbitMQ 4.1 on.
inline constexpr char const* k_without_leader =
    "/api/health/checks/quorum-queues-without-elected-leaders/all-vhosts/pattern/.*";
/// Quorum queues and streams that would lose their majority without the node that is asked.
inline constexpr char const* k_quorum_critical = "/api/health/checks/node-is-quorum-critical";
inline constexpr char const* k_online_members = "/api/queues?columns=vhost,name,online,messages";
} // namespace path

} // namespace rmqha::management
