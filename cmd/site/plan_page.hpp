#pragma once

#include "output/layout.hpp"
#include "site/plan.hpp"

#include <nlohmann/json_fwd.hpp>

namespace rmqha::cmd {

/// What is covered and what is not, and what would change. `objections` still need --accept. Pure.
std::string site_plan_page(site::Plan const& plan, std::vector<topology::Difference> const& objections,
                           output::Layout layout);
nlohmann::ordered_json site_plan_json(site::Plan const& plan, std::vector<topology::Difference> const& objections);

/// "3 queues with 12 messages": those that these changes delete. Empty if there are none. Pure.
std::string deleted_queues_text(std::vector<site::LinkChange> const& changes);

} // namespace rmqha::cmd
