#pragma once

#include "logs/cause.hpp"
#include "orchestrator/facts.hpp"

namespace rmqha::orchestrator {

/// Puts the obstacles before the causes in the logs, in place of those that are only their symptoms. Pure.
void explain(std::vector<logs::Cause>& causes, Facts const& facts, std::chrono::system_clock::time_point now);

} // namespace rmqha::orchestrator
