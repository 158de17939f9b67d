#pragma once

#include "management/clients.hpp"
#include "management/queue_checks.hpp"
#include "policy/explanation.hpp"
#include "queues/harms.hpp"
#include "topology/topology.hpp"

#include <map>

namespace rmqha::session {
class Management;
class Session;
} // namespace rmqha::session

namespace rmqha::queues {

/// What only the broker's statistics have of a queue. Rates are messages per second over the last minute.
struct Statistics {
    base::Told<std::uint64_t> memory{}; ///< bytes, of its process on the leader's node
    base::Told<std::uint64_t> message_bytes{};
    base::Told<double> publish_rate{};
    base::Told<double> deliver_rate{};
    base::Told<double> ack_rate{};
    base::Told<std::uint64_t> transient_messages{}; ///< see management::transient_messages_in()
};

struct StatisticsQuery {
    std::optional<std::string> vhost; ///< nothing: all
    bool rates = false;               ///< they make the answer several times as long
};

/// Throws as session::Management does.
std::map<management::QueueKey, Statistics> get_statistics(session::Management& api, StatisticsQuery const& query);

/// What `queue status` shows of a queue in addition to its replicas.
struct Details {
    Statistics statistics{};
    base::Told<std::vector<topology::Binding>> bindings{}; ///< without that of the default exchange
    base::Told<std::vector<management::Consumer>> consumers{};
    std::optional<policy::Explanation> settings{}; ///< without verdicts
};

/// In the order of the queues, which are of one vhost. What the broker does not answer in a few seconds stays unknown.
std::vector<Details> get_details(session::Session& session, std::vector<Listed> const& queues,
                                 std::optional<VhostPolicies> const& policies);

} // namespace rmqha::queues
