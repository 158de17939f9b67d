#pragma once

#include "zones/layout.hpp"

namespace rmqha::cmd {

class Context;

/// Finds zones in the settings, in node tags and, if the context names its Kubernetes context, there. `context` must
/// outlive it.
zones::Locator zone_locator(Context& context);

/// Whether the user has said how to reach the nodes' hosts, or they are those of a local cluster.
bool has_host_access(Context& context);

} // namespace rmqha::cmd
