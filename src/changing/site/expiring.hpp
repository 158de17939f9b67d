#pragma once

#include "site/plan.hpp"

// Nobody uses the queues of a standby, so those with x-expires are deleted there, and with them their bindings and
// auto-delete exchanges. The standby stores their definitions, for a disaster.
namespace rmqha::site {

/// Both throw Error.
void store_expiring(Site& standby, Plan const& plan);
/// Declares those that the site lacks.
void restore_expiring(Site& site);

} // namespace rmqha::site
