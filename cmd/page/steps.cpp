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
            auto const file = runner.places(command.cookie_of).cookie;
            input = runner.describe(command.cookie_of, std::vector<std::string>{"cat", file}) + " | ";
        }
        auto const& argv = std::get<std::vector<std::string>>(command.what);
        lines.push_back(input + (command.offline ? runner.describe_offline(command.node, argv)
                                                 : runner.describe(command.node, argv)));
    }
    return lines;
}

std::string stuck_text(procedure::Stuck const& stuck, std::vector<std::string> const& commands)
{
    auto text = fmt::format("{}: {}\n{}\n", stuck.node, stuck.reason, stuck.remedy);
    for (auto const& line : commands) {
        text += fmt::format("  {}\n", line);
    }
    return text;
}

nlohmann::ordered_json stuck_json(procedure::Stuck const& stuck)
{
    return {{"node", stuck.node}, {"reason", stuck.reason}, {"remedy", stuck.remedy}};
}

} // namespace rmqha::cmd
