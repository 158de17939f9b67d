#pragma once

#include "site/plan.hpp"

namespace rmqha::site {

/// Adds what the operator should know before relying on the standby, and an obstacle for each limit of a vhost that
/// leaves no room for the links. `usage` is that of the active site. Pure.
void add_cautions(Plan& plan, setup::Usage const& usage);

/// What plugins of the active site keep outside queues, and so is neither copied nor moved. Pure.
std::vector<std::string> kept_by_plugins(Plan const& plan);
/// Those of them that wait for later subscribers, and that no API counts.
std::vector<std::string> retained_messages(Plan const& plan);

/// Those of the active site that the standby neither has nor gets. Pure.
std::vector<std::string> users_left_out(Plan const& plan);

/// Whether the first version accepts larger messages by default than the second.
bool takes_larger_messages(std::string const& version, std::string const& than);

} // namespace rmqha::site
