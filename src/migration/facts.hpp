#pragma once

#include "management/answer.hpp"
#include "management/users.hpp"

#include <optional>
#include <set>
#include <string>
#include <vector>

/// From classic queues, mirrored or not, to quorum queues.
namespace rmqha::migration {

/// A consumer, as far as the type of its queue matters to it.
struct Subscriber {
    std::string vhost;
    std::string queue;
    std::string user;
    std::string channel; ///< "10.0.0.5:44934 -> 10.0.0.1:5672 (1)"
    std::string client;  ///< what its connection is called by its program; empty: nothing
    bool exclusive = false;
    bool cancels_on_failover = false; ///< argument x-cancel-on-ha-failover
    base::Told<std::uint64_t> prefetch;
    bool global_prefetch = false; ///< its channel has a limit for all consumers together
};

/// A queue with what decides whether it can be a quorum queue.
struct QueueFacts {
    management::PolicyQueue queue;
    bool durable = true;
    bool auto_delete = false;
    base::Told<std::uint64_t> messages;
};

inline constexpr std::int64_t k_unlimited = -1;

struct Facts {
    std::string version; ///< of the cluster where the quorum queues will be
    std::vector<QueueFacts> queues;
    std::vector<management::Policy> policies; ///< of both kinds
    management::Answer<std::vector<Subscriber>> subscribers;
    std::set<std::string> quorum_vhosts; ///< in which a queue declared without a type is a quorum queue
    bool relaxed = false;                ///< brokers accept declares with other arguments: see k_relaxed_setting
    std::optional<std::int64_t> delivery_limit{}; ///< chosen for the quorum queues; k_unlimited: none
};

/// What lets clients go on that declare their queue as the classic one it was.
inline constexpr auto k_relaxed_setting = "quorum_queue.property_equivalence.relaxed_checks_on_redeclaration = true";

/// What to ask besides the queues and policies.
inline constexpr auto k_subscribers =
    "/api/consumers?columns=queue.name,queue.vhost,prefetch_count,exclusive,arguments,channel_details.name,"
    "channel_details.user";

/// Queues from one answer, with their messages from another, where that is known.
management::Answer<std::vector<QueueFacts>> read_queues(http::Result const& queues, http::Result const& statistics);
/// Consumers with what their channels and connections say; a problem where one of the three has no answer.
management::Answer<std::vector<Subscriber>>
read_subscribers(http::Result const& consumers, http::Result const& channels, http::Result const& connections);
/// Of /api/vhosts: Facts::quorum_vhosts.
std::set<std::string> read_quorum_vhosts(http::Result const& vhosts);

} // namespace rmqha::migration
