#pragma once

#include "health/check_state.hpp"
#include "health/score.hpp"
#include "health/summary.hpp"

#include <nlohmann/json_fwd.hpp>

namespace rmqha::cmd {

// What the JSON of several monitor commands has in common. All pure.

/// "running", "draining", ...
char const* state_text(health::NodeState state);

/// How asking went: "outcome", "reason", "took_ms".
nlohmann::ordered_json asked_json(health::Asked const& asked);

nlohmann::ordered_json queue_json(health::Queue const& queue);

/// The score and all it takes to add it up again.
nlohmann::ordered_json score_json(health::Score const& score, int score_min);
nlohmann::ordered_json observations_json(std::vector<health::Note> const& notes);

} // namespace rmqha::cmd
