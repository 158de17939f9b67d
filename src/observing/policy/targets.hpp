#pragma once

#include "management/types.hpp"

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace rmqha::policy {

/// Why the dead letters of a queue reach no queue.
struct DeadEnd {
    std::string key;               ///< whose value is to blame: "dead-letter-exchange"
    std::string target;            ///< `exchange "dlx", which has no bindings`
    bool is_partial = false;       ///< only with some of their keys
    std::set<std::string> cycle{}; ///< the queues that they expire in, one after the other; rejected ones are kept
};

/// A federation policy that loses at an exchange.
struct Outranked {
    std::string policy;
    std::string upstream;
    std::string exchange;
    std::string winner;
};

/// What exchanges and bindings show: see topology::read_targets().
struct Targets {
    std::map<std::pair<std::string, std::string>, DeadEnd> dead_ends{};   ///< by vhost and queue
    std::map<std::pair<std::string, std::string>, Outranked> outranked{}; ///< by vhost and policy
};

/// What to ask, for all vhosts together.
inline constexpr char const* k_exchanges = "/api/exchanges?columns=vhost,name,type,internal,arguments";
inline constexpr char const* k_bindings =
    "/api/bindings?columns=vhost,source,destination,destination_type,routing_key,arguments";

/// Whether any of these queues may have a dead-letter exchange, or a policy federates: if not, there is no need to ask.
bool need_targets(std::vector<management::PolicyQueue> const& queues, std::vector<management::Policy> const& policies);

} // namespace rmqha::policy
