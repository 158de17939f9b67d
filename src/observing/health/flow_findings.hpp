#pragma once

#include "health/findings.hpp"

namespace rmqha::health {

/// Adds the problems and gaps of Snapshot::flow to the other findings. One cause is one finding: those that it explains
/// are taken out, and named in its `covers`. Pure.
void add_flow_findings(Snapshot const& snapshot, std::vector<Finding>& findings);

/// Whether one of `findings` stands for the problem `code` of `object`, which is therefore not over. Pure.
bool is_covered(std::vector<Finding> const& findings, std::string const& code, Object const& object);

/// Whether it says what a longer observation, or a plugin, would show. Pages show these though they are SKIPPED.
bool is_flow_note(Finding const& finding);

} // namespace rmqha::health
