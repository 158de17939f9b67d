#pragma once

#include "flow/links.hpp"
#include "setup/plan.hpp"
#include "topology/difference.hpp"

#include <set>
#include <string>
#include <vector>

// What a plan does to clients and vhosts that its files do not name. Pure.
namespace rmqha::setup {

/// The queues and exchanges that pruning would take from running clients, which may have declared them.
std::vector<topology::Difference> pruned_in_use(Plan const& plan, Desired const& actual);

/// The vhosts of this cluster that the plan's new or changed shovels and upstreams lead to.
std::set<std::string> linked_vhosts(Plan const& plan, flow::Addresses const& local);

} // namespace rmqha::setup
