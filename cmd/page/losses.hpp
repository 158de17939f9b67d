#pragma once

#include "output/layout.hpp"
#include "safety/harms.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace rmqha::cmd {

/// `queue "a" in vhost "/" lost 5 messages (not persistent)`. Pure.
std::string bystander_loss_text(safety::Objection const& harm);
/// What the steps of a command have cost other clients, a line for each queue. Empty without losses. Pure.
std::string bystander_losses_page(safety::Harms const& losses, output::Layout layout);

/// One loss, or null. Pure.
nlohmann::ordered_json loss_json(std::optional<safety::Loss> const& loss);
/// The array under the key "losses". Pure.
nlohmann::ordered_json bystander_losses_json(safety::Harms const& losses);

} // namespace rmqha::cmd
