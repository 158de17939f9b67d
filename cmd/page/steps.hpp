#pragma once

#include "base/advice.hpp"
#include "recover/procedure.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace rmqha::cmd {

/// The command lines, as a person would type them.
std::vector<std::string> command_lines(std::vector<procedure::Command> const& commands, runner::Runner const& runner);

/// Why a person is needed and the remedy, followed by its command lines.
base::Advice stuck_text(procedure::Stuck const& stuck, std::vector<std::string> const& commands = {});
nlohmann::ordered_json stuck_json(procedure::Stuck const& stuck);

/// A line for each queue that the step costs messages.
std::string lost_queue_lines(procedure::Step const& step);

nlohmann::ordered_json procedure_step_json(procedure::Step const& step, std::vector<std::string> const& commands);

} // namespace rmqha::cmd
