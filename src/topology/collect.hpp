#pragma once

#include "topology/topology.hpp"

#include "management/answer.hpp"

#include <cstdint>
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

/// What a queue holds.
struct Depth {
    base::Told<std::uint64_t> ready;
    base::Told<std::uint64_t> unacknowledged;
    base::Told<std::uint64_t> total{}; ///< both, and the dead letters that a quorum queue holds back
};
/// Of a classic queue the figures are those of this moment. Those of a quorum queue are as old as its last tick: up to
/// 5 s by default. Nothing when there is no such queue.
std::optional<Depth> get_depth(session::Management& api, std::string const& vhost, std::string const& name);

/// The lists of /api/queues, /api/exchanges and /api/bindings. Pure.
management::Answer<std::vector<Queue>> read_queues(http::Result const& result);
management::Answer<std::vector<Exchange>> read_exchanges(http::Result const& result);
management::Answer<std::vector<Binding>> read_bindings(http::Result const& result);

} // namespace rmqha::topology
