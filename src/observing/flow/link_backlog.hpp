#pragma once

#include "topology/difference.hpp"

#include <set>
#include <string>
#include <vector>

namespace rmqha::session {
class Management;
class Session;
} // namespace rmqha::session

namespace rmqha::flow {

/// What a change restarts or stops in one vhost.
struct StoppedLinks {
    std::set<std::string> shovels{};
    std::set<std::string> upstreams{};
    std::set<std::string> exchanges{}; ///< that are deleted, or whose policy changes
    std::set<std::string> queues{};    ///< that are deleted
    bool all_federation = false;
    std::set<std::string> deleted_shovels{}; ///< of `shovels`
};

/// The federation link of an exchange, and a shovel from an exchange, have a queue of their own at their source, and
/// delete it when they stop. A loss, unless that queue is seen to be empty: it can only be counted in this cluster.
std::vector<topology::Difference> link_losses(session::Session& session, session::Management& api,
                                              std::string const& vhost, StoppedLinks const& stopped);

} // namespace rmqha::flow
