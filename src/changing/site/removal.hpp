#pragma once

#include "site/setup.hpp"

namespace rmqha::site {

struct Removal {
    std::vector<LinkChange> changes{};
    std::vector<topology::Obstacle> obstacles{}; ///< see only_copy_obstacles()
    std::vector<topology::Obstacle> left{};      ///< kept queues with messages, which need no pair, and stay
};

/// What deletes the links, buffers and copies at the members that answer. Throws Error during a switch.
Removal plan_removal(Pair& pair, std::set<std::string> const& accepted);

/// Also deletes the record. The standby keeps its definitions, and stays fenced. Returns false, after a warning, if
/// extra_bcc could not be cleared.
bool apply_removal(Pair& pair, std::vector<LinkChange> const& changes, HostsOf const& hosts_of);

} // namespace rmqha::site
