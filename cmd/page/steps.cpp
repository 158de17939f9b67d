#include "cmd/page/steps.hpp"

#include "base/shell.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::cmd {

std::vector<std::string> command_lines(std::vector<procedure::Command> const& commands, runner::Runner const& runner)
{
    std::vector<std::string> lines;
    for (auto const& command : commands) {
        if (auto const* const act = std::get_if<runner::Act>(&command.what)) {
            lines.push_back(runner.describe(command.node, *act));
            continue;
        }
        std::string input;
        if (command.cookie_of == procedure::k_new_cookie) {
            input = "LC_ALL=C tr -dc A-Z0-9 </dev/urandom | head -c 32 | ";
        } else if (command.cookie_of.empty() && !command.input.empty()) {
            input = fmt::format("printf %s {} | ", base::shell_word(command.input));
        } else if (!command.cookie_of.empty()) {
            auto const file = runner.cookie_file(command.cookie_of);
            input = runner.describe(command.cookie_of, std::vector<std::string>{"cat", file}) + " | ";
        }
        auto const& argv = std::get<std::vector<std::string>>(command.what);
        lines.push_back(input + (command.offline ? runner.describe_offline(command.node, argv)
                                                 : runner.describe(command.node, argv)));
    }
    return lines;
}

base::Advice stuck_text(procedure::Stuck const& stuck, std::vector<std::string> const& commands)
{
    auto text = base::advice("{}: {}\n{}\n", stuck.node, stuck.reason, stuck.remedy);
    for (auto const& line : commands) {
        text += fmt::format("  {}\n", line);
    }
    return text;
}

nlohmann::ordered_json stuck_json(procedure::Stuck const& stuck)
{
    return {{"node", stuck.node}, {"reason", stuck.reason}, {"remedy", stuck.remedy}};
}

std::string lost_queue_lines(procedure::Step const& step)
{
    std::string text;
    for (auto const& queue : step.lost_queues) {
        text += fmt::format("   - {}\n", queue.text);
    }
    return text;
}

nlohmann::ordered_json procedure_step_json(procedure::Step const& step, std::vector<std::string> const& commands)
{
    nlohmann::ordered_json json{
        {"step", step.code}, {"node", step.node}, {"reason", step.reason}, {"commands", commands}};
    if (!step.loss.empty()) {
        json["loss"] = step.loss;
    }
    for (auto const& queue : step.lost_queues) {
        json["lost_queues"].push_back(
            {{"vhost", queue.vhost}, {"name", queue.name}, {"node", queue.node}, {"text", queue.text}});
    }
    if (!step.condition.empty()) {
        json["condition"] = step.condition;
    }
    return json;
}

} // namespace rmqha::cmd
