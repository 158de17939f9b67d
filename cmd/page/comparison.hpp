#pragma once

#include "recover/comparison.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>

// The queues before and after a procedure.
namespace rmqha::cmd {

/// A paragraph; empty if there is nothing to say.
std::string comparison_page(std::optional<recover::Comparison> const& comparison);

/// What qualifies the sentence that says "done": ", but 2 queues have fewer messages". Empty if nothing does.
std::string reservation_of(std::optional<recover::Comparison> const& comparison);

/// Adds the key "comparison", if there is one.
void add_comparison(nlohmann::ordered_json& answer, std::optional<recover::Comparison> const& comparison);

inline bool is_healthy(std::optional<recover::Comparison> const& comparison)
{
    return !comparison || comparison->is_healthy();
}

} // namespace rmqha::cmd
