#include "runner/tool.hpp"

#include "base/error.hpp"
#include "base/last_line.hpp"
#include "base/shell.hpp"

#include <fmt/format.h>

#include <sstream>

namespace rmqha::runner {

using base::Error;
using base::ExitCode;

std::string run_well(Runner& runner, std::string const& node, Job const& job, base::Stop const& stop)
{
    auto finished = runner.run(node, job, stop);
    require_success(finished, node, job.argv, runner.describe(node, job.argv));
    return std::move(finished.output);
}

void require_success(base::Finished const& finished, std::string const& node, std::vector<std::string> const& argv,
                     std::string const& typed)
{
    if (finished.status != 0) {
        auto const said = complaint_in(finished);
        throw Error(ExitCode::unavailable,
                    fmt::format("{}: {} ended with {}{}{}", node, abridged(base::shell_line(argv)), finished.status,
                                said.empty() ? "" : ": ", said),
                    abridged(typed) == typed ? "Try it by hand: " + typed : "Check the node's log.");
    }
}

base::Finished run_as(base::Command const& command, std::string const& node, Job const& job, base::Stop const& stop)
{
    try {
        return base::run(command, job.deadline, stop);
    } catch (Error const& error) {
        if (error.code() == ExitCode::timeout) {
            throw Error(ExitCode::timeout, fmt::format("{}: {} did not end in time", node, abridged(base::shell_line(job.argv))));
        }
        throw;
    }
}

std::string abridged(std::string const& line)
{
    constexpr std::size_t k_longest = 200;
    auto const eval = line.find(" eval ");
    return eval != std::string::npos && line.size() > k_longest ? line.substr(0, eval) + " eval ..." : line;
}

bool is_broker_tool(std::string const& program)
{
    return program == "rabbitmqctl" || program.starts_with("rabbitmq-");
}

std::vector<std::string> tail_of(std::string const& path, std::uint64_t most)
{
    return most == UINT64_MAX ? std::vector<std::string>{"cat", "--", path}
                              : std::vector<std::string>{"tail", "-c", std::to_string(most), "--", path};
}

std::vector<std::string> in_english(std::vector<std::string> argv)
{
    argv.insert(argv.begin(), {"env", "LC_ALL=C"});
    return argv;
}

void require_read(base::Finished const& finished, std::string const& node, std::string const& path)
{
    if (finished.status == 0) {
        return;
    }
    // "cat: FILE: No such file or directory", "tail: cannot open 'FILE' for reading: Permission denied"
    auto const said = base::last_line(finished.errors);
    auto const colon = said.rfind(": ");
    auto const reason = colon == std::string::npos ? said : said.substr(colon + 2);
    auto const what = fmt::format("{}: cannot read {}: {}", node, path, reason);
    if (reason == "Permission denied") {
        throw Error(ExitCode::denied, what, "Log in as a user who may, or use sudo: --runner-sudo.");
    }
    if (reason == "No such file or directory") {
        throw Error(ExitCode::data, what,
                    "Give the name of the node (--node HOST,name=rabbit@NAME) or its log directory "
                    "(--runner-log-folder), or name the files.");
    }
    throw Error(ExitCode::unavailable, what, "The file may exist: check its disk.");
}

FileText text_read(base::RunResult const& result, std::string const& node, std::string const& path)
{
    if (auto const* const error = std::get_if<Error>(&result)) {
        return *error;
    }
    try {
        require_read(std::get<base::Finished>(result), node, path);
    } catch (Error const& error) {
        return error;
    }
    return std::get<base::Finished>(result).output;
}

std::string complaint_in(base::Finished const& finished)
{
    auto const& text = finished.errors.empty() ? finished.output : finished.errors;
    std::istringstream lines(text);
    bool begun = false;
    for (std::string line; std::getline(lines, line);) {
        auto const colon = line.starts_with("Error") ? line.find(':') : std::string::npos;
        if (colon != std::string::npos) {
            begun = true;
            line.erase(0, colon + 1);
        }
        if (auto const start = line.find_first_not_of(" \r"); begun && start != std::string::npos) {
            return base::last_line(line.substr(start));
        }
    }
    return base::last_line(text);
}

} // namespace rmqha::runner
