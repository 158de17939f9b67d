#pragma once

#include "management/types.hpp"

#include <vector>

namespace rmqha::session {
class Management;
}

namespace rmqha::queues {

/// What the members of a quorum queue say of themselves; empty where the broker does not have that (RabbitMQ before
/// 3.13.7), or cannot tell now, as while the node of one is down.
std::vector<management::RaftMember> raft_of(session::Management& api, management::Queue const& queue);

} // namespace rmqha::queues
