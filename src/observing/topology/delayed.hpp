#pragma once

#include "topology/message_count.hpp"
#include "topology/model.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

// Exchanges of the plugin rabbitmq_delayed_message_exchange. Each message waits on the node that received it, in a
// table of Mnesia that has no replica. When it is due, it is routed once, without a confirm. All of this is pure.
namespace rmqha::topology {

inline constexpr char const* k_delayed_plugin = "rabbitmq_delayed_message_exchange";

/// The messages that wait in one exchange.
struct DelayedMessages {
    std::string vhost;
    std::string exchange;
    /// Of each member of the cluster; "" stands for members whose names are not known.
    std::map<std::string, base::Told<std::uint64_t>> by_node{};

    Count total() const;
    base::Told<std::uint64_t> on(std::string const& node) const;
    /// Why the total is not exact; empty if it is.
    std::string gap() const;
    /// `exchange "later" in vhost "/"`.
    std::string label() const;
};
Count total_of(std::vector<DelayedMessages> const& exchanges);

/// "50 delayed messages", "at least 50 delayed messages", "an unknown number of delayed messages".
std::string delayed_text(Count const& count);

/// The delayed exchanges whose messages can reach one of these objects, or that are among them.
std::set<std::string> delayed_exchanges_before(Model const& model, std::set<Object> const& objects);
std::set<std::string> delayed_exchanges_before(Model const& model, std::set<std::string> const& queues);

} // namespace rmqha::topology
