#pragma once

#include "flow/behaviors.hpp"
#include "flow/routes.hpp"

namespace rmqha::flow {

struct BacklogSources {
    Cluster const& cluster;
    Thresholds const& thresholds;
    Request const& request;
    Behaviors& behaviors;
    Routes& routes;
    Ask const& ask;
};

/// Fills in Facts::waits and Facts::backlogs. What the broker does not say keeps its default, which excuses nothing.
void examine_backlogs(BacklogSources const& sources, Facts& facts);

} // namespace rmqha::flow
