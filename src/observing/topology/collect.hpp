#pragma once

#include "management/answer.hpp"
#include "policy/targets.hpp"
#include "topology/message_count.hpp"
#include "topology/topology.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::session {
class Management;
}

namespace rmqha::topology {

/// Asks for the queues, exchanges, bindings and policies of a vhost: as they are now, not as statistics have them.
/// Throws Error(no) when there is no such vhost, and what session::Management throws.
Topology get_topology(session::Management& api, std::string const& vhost);

/// One queue; nothing when there is none.
std::optional<Queue> get_queue(session::Management& api, std::string const& vhost, std::string const& name);

/// What becomes of the 0 that any node but the leader reports for a quorum queue.
enum class Zero { confirmed, not_known };
/// Nothing when there is no such queue. Decisions on messages go by Counter.
std::optional<Depth> get_depth(session::Management& api, std::string const& vhost, std::string const& name,
                               Zero zero = Zero::confirmed);
/// The same of all queues of a vhost, by name; none when there is no such vhost.
std::map<std::string, Depth> get_depths(session::Management& api, std::string const& vhost);

/// The lists of /api/queues, /api/exchanges and /api/bindings. Pure.
management::Answer<std::vector<Queue>> read_queues(http::Result const& result);
management::Answer<std::vector<Exchange>> read_exchanges(http::Result const& result);
management::Answer<std::vector<Binding>> read_bindings(http::Result const& result);
/// From the answers to policy::k_exchanges and k_bindings. `cluster` has the version, and the policies of all vhosts.
/// Pure.
management::Answer<policy::Targets> read_targets(http::Result const& exchanges, http::Result const& bindings,
                                                 std::vector<management::PolicyQueue> const& queues,
                                                 Topology const& cluster);

} // namespace rmqha::topology
