#pragma once

#include "health/check_state.hpp"

#include <nlohmann/json_fwd.hpp>

namespace rmqha::health {

// How JSON has findings, whoever it is for.

nlohmann::ordered_json finding_json(Finding const& finding);

/// A finding that is over.
nlohmann::ordered_json gone_json(GoneProblem const& gone);

/// Adds "vhost", "queue" and "node", as far as the object has them.
void add_object_parts(nlohmann::ordered_json& json, Object const& object);

} // namespace rmqha::health
