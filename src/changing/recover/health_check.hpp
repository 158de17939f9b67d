#pragma once

#include "recover/procedure.hpp"

#include <optional>
#include <vector>

namespace rmqha::health {
struct Finding;
}
namespace rmqha::session {
class Session;
}

namespace rmqha::recover {

/// The first critical finding about the cluster's nodes, or about whether it serves its queues. Findings about nodes
/// that are no members do not count, nor those about load, such as a backlog. Pure.
std::optional<Stuck> objection_among(std::vector<health::Finding> const& findings, Facts const& facts);

/// Looks for those as `monitor check` does. Where the brokers cannot be asked from here, as without a password, it
/// has none: a recovery needs only their hosts. It leaves in `doubts` what else keeps the cluster from being called
/// healthy. Both must outlive it.
HealthCheck make_health_check(session::Session& session, std::vector<std::string>& doubts);

} // namespace rmqha::recover
