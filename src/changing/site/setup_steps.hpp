#pragma once

#include "site/extra_bcc.hpp"
#include "site/pair.hpp"
#include "site/plan.hpp"

#include <span>

namespace rmqha::site {

/// Returns once nothing is left to do, and probes have passed in both directions. It can be repeated after an
/// interruption. Throws Error.
void apply_setup(Pair& pair, Plan plan, HostsOf const& hosts_of);

/// Throws Error.
void apply_links(Pair& pair, std::span<LinkChange const> changes);

} // namespace rmqha::site
