#pragma once

#include "flow/balance.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>

namespace rmqha::cmd {

/// Null without a balance.
nlohmann::ordered_json balance_json(std::optional<flow::Balance> const& balance, flow::Queue const& queue);

} // namespace rmqha::cmd
