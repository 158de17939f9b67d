#pragma once

#include "base/advice.hpp"
#include "logs/reader.hpp"
#include "runner/runner.hpp"

namespace rmqha::incident {

/// The likeliest causes that the last quarter of an hour of a node's log shows, as lines with their remedies. Empty if
/// there are none, or the log cannot be read. Throws Interrupted.
base::Advice recent_causes(runner::Runner& runner, std::string const& node, logs::LogReader::Patience patience);

} // namespace rmqha::incident
