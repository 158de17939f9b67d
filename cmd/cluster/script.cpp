#include "cmd/cluster/script.hpp"

#include "cmd/cli/options.hpp"
#include "cmd/page/steps.hpp"

#include "base/units.hpp"
#include "output/text.hpp"

#include <fmt/format.h>

namespace rmqha::cmd {
namespace {

/// What stands in it may come from brokers, and must not end the comment.
std::string comment(std::string const& text)
{
    return text.empty() ? "" : fmt::format("# {}\n", output::escaped(text));
}

} // namespace

std::string script_text(Script const& script, std::string const& now)
{
    auto text =
        "#!/bin/sh\n" + comment(script.what) +
        comment(fmt::format("Planned by rmqha at {}. Read it before you run it: it does not repeat the checks,", now)) +
        comment("and ends at the first command that fails.") + "set -eu\n";
    std::size_t number = 0;
    for (auto const& step : script.steps) {
        text += "\n" + comment(fmt::format("{}. {}", ++number, step.title));
        text += step.loss.empty() ? "" : comment("This deletes: " + step.loss);
        for (auto const& line : step.lines) {
            text += line + "\n";
        }
    }
    return text + (script.end.empty() ? "" : "\n" + comment(script.end));
}

std::string awaiting_line(std::string const& node, runner::Runner const& runner)
{
    return fmt::format("until {} >/dev/null 2>&1; do sleep 2; done",
                       runner.describe(node, std::vector<std::string>{"rabbitmqctl", "await_startup"}));
}

std::vector<std::string> script_lines(std::vector<procedure::Command> const& commands, runner::Runner const& runner)
{
    std::vector<std::string> lines;
    for (auto const& command : commands) {
        lines.push_back(command_lines({command}, runner).front());
        auto const* const act = std::get_if<runner::Act>(&command.what);
        if (act != nullptr && *act == runner::Act::start) {
            lines.push_back(awaiting_line(command.node, runner));
        }
    }
    return lines;
}

void add_emit(Command command, std::string& emit)
{
    auto const option =
        command.add_choice("--emit", emit, {"sh"}, "Write the steps as a shell script instead of running them")
            .only_reads();
    command.option("--format")
        .unused_if(with({option}), "--emit prints a script; for the steps as JSON, use --dry-run");
}

void answer(Context& context, Script const& script)
{
    context.console.answer(script_text(script, base::format_time(context.clock.wall())));
}

} // namespace rmqha::cmd
