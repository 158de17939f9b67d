#include "runner/host_access.hpp"

#include "base/digest.hpp"
#include "base/last_line.hpp"
#include "base/random.hpp"
#include "base/shell.hpp"
#include "runner/command_stream.hpp"
#include "runner/ssh.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <utility>

namespace rmqha::runner {

using base::Error;
using base::ExitCode;

namespace {

NoProgram no_program(std::string const& node, std::string const& program)
{
    return {ExitCode::unavailable, fmt::format("{}: its host has no {} in PATH", node, program),
            "Root's PATH may have it: --runner-sudo."};
}

/// sudo runs the program all the same. Anything else that it says counts as a refusal, since that may be in any
/// language.
void remove_warnings_of_sudo(std::string& errors)
{
    constexpr std::array k_warnings{"sudo: unable to resolve host", "sudo: unable to send audit message",
                                    "sudo: setrlimit("};
    while (std::ranges::any_of(k_warnings, [&](char const* warning) { return errors.starts_with(warning); })) {
        errors.erase(0, std::min(errors.find('\n'), errors.size() - 1) + 1);
    }
}

/// Tells what kept a program from being run from what it says of itself.
void settle_program(base::Finished& finished, std::string const& node, std::string const& program)
{
    remove_warnings_of_sudo(finished.errors);
    auto const last = base::last_line(finished.errors);
    bool const no_sudo = finished.status == 1 && (last.starts_with("sudo: ") || last.starts_with("sudo-rs: ") ||
                                                  last.starts_with("Sorry, user ") || last.contains(" sudoers file"));
    if (finished.status == 127 || (no_sudo && last.ends_with("command not found"))) {
        throw no_program(node, program);
    }
    if (no_sudo) {
        throw Error(
            ExitCode::denied,
            fmt::format("{}: sudo does not run {}: {}", node, program, last.substr(last.starts_with("sudo: ") ? 6 : 0)),
            "Let that user run it without a password (NOPASSWD in sudoers), or log in as another.\n"
            "For the programs that rmqha needs, see NODE HOSTS in rmqha(1).");
    }
}

void settle(base::Finished& finished, std::string const& node, std::optional<std::string> const& destination,
            std::string const& program)
{
    if (destination) {
        settle_ssh(finished, node, *destination);
    }
    settle_program(finished, node, program);
}

} // namespace

std::string own_host_name()
{
    std::array<char, 256> name{};
    ::gethostname(name.data(), name.size() - 1);
    return name.data();
}

HostAccess::HostAccess(config::Settings settings, std::shared_ptr<tunnel::SshMasters> masters)
    : m_settings(std::move(settings)), m_here(own_host_name()), m_masters(std::move(masters))
{
}

base::Finished HostAccess::run(std::string const& node, Job const& job, base::Stop const& stop) const
{
    auto const destination = destination_of(node);
    auto command = command_of(node, sudo(job.argv), job.deadline, stop);
    command.input = job.input;
    base::Finished finished;
    try {
        finished = run_as(command, node, job, stop);
    } catch (Error const& error) {
        if (destination || error.code() != ExitCode::unavailable) {
            throw;
        }
        throw NoProgram(error.code(), error.what(), error.hint());
    }
    settle(finished, node, destination, job.argv.at(0));
    return finished;
}

std::string HostAccess::run_well(std::string const& node, Job const& job, base::Stop const& stop) const
{
    auto finished = run(node, job, stop);
    require_success(finished, node, job.argv, typed(node, job.argv));
    return std::move(finished.output);
}

std::vector<base::RunResult> HostAccess::run_all(std::string const& node, std::vector<Words> const& commands,
                                                 base::TimePoint deadline, base::Stop const& stop) const
{
    auto const destination = destination_of(node);
    std::vector<base::Finished> each;
    if (destination) {
        std::vector<std::string> lines;
        for (auto const& words : commands) {
            lines.push_back(base::shell_line(sudo(words)));
        }
        auto const mark = "rmqha-" + base::random_word(16) + ":";
        auto all = run_as(ssh_command(node, joined_lines(lines, mark), deadline, stop), node,
                          {.argv = commands.at(0), .input = {}, .deadline = deadline}, stop);
        settle_ssh(all, node, *destination);
        each = split_by_marks(all, mark);
        if (each.size() != commands.size()) {
            base::fail(ExitCode::unavailable, "{}: ssh {}: the output is cut off", node, *destination);
        }
    }
    std::vector<base::RunResult> results;
    for (auto const& words : commands) {
        try {
            if (destination) {
                auto& finished = each.at(results.size());
                settle_program(finished, node, words.at(0));
                results.emplace_back(std::move(finished));
            } else {
                results.emplace_back(run(node, {.argv = words, .input = {}, .deadline = deadline}, stop));
            }
        } catch (Error const& error) {
            results.emplace_back(error);
        }
    }
    return results;
}

std::unique_ptr<Stream> HostAccess::read(std::string const& node, std::string const& path, Words const& command) const
{
    auto const check = [node, path, program = command.at(0),
                        destination = destination_of(node)](base::Finished& finished) {
        settle(finished, node, destination, program);
        require_read(finished, node, path);
    };
    return std::make_unique<ChainedStream>(
        [this, node, command, check](base::TimePoint deadline, base::Stop const& stop) {
            return std::deque<ChainedStream::Part>{{command_of(node, sudo(command), deadline, stop), check}};
        });
}

/// Without sudo, and on a directory, which any user can lock. It ends with its standard input.
std::unique_ptr<Stream> HostAccess::lock(std::string const& node, base::Stop const& stop) const
{
    constexpr int k_taken = 75;
    auto const path = fmt::format("/tmp/rmqha-{}-{:016x}.lock", node, base::digest(m_settings.runner.home));
    auto const script =
        fmt::format(R"(mkdir -pm 755 "$0" && exec flock -w 2 -E {} "$0" sh -c 'echo; exec cat')", k_taken);
    auto const deadline = std::chrono::steady_clock::now() + std::chrono::seconds(45);
    int status = 0;
    try {
        auto command = command_of(node, {"sh", "-c", script, path}, deadline, stop);
        command.input_stays_open = true;
        auto stream = std::make_unique<CommandStream>(command, [&](base::Finished& ended) {
            settle(ended, node, destination_of(node), "sh");
            status = ended.status;
        });
        if (!stream->next(deadline, stop).empty()) {
            return stream; // it is not read again
        }
    } catch (Error const&) { // the procedure says what is wrong with the host
    }
    if (status == k_taken) {
        throw Error(
            ExitCode::unavailable, node + ": another rmqha command is making changes there",
            fmt::format("Wait for it to finish. If its host is gone, remove the directory {} on each node's host.",
                        path));
    }
    return nullptr;
}

std::string HostAccess::typed(std::string const& node, Words const& argv) const
{
    auto const words = sudo(argv);
    auto const destination = destination_of(node);
    return base::shell_line(destination ? ssh_words(m_settings.runner, *destination, base::shell_line(words)) : words);
}

HostAccess::Words HostAccess::sudo(Words words) const
{
    if (m_settings.runner.sudo) {
        words.insert(words.begin(), {"sudo", "-n"});
    }
    return words;
}

std::optional<std::string> HostAccess::destination_of(std::string const& node) const
{
    return ssh_destination(node, m_settings, m_here);
}

base::Command HostAccess::ssh_command(std::string const& node, std::string const& line, base::TimePoint deadline,
                                      base::Stop const& stop) const
{
    auto const destination = destination_of(node).value();
    auto login = ssh_login(m_settings.runner, destination);
    auto const master = m_masters->open(login, deadline, stop);
    if (!master.errors.empty()) {
        throw ssh_failure(master.errors, node, destination);
    }
    login.insert(login.begin() + 1, master.options.begin(), master.options.end());
    return {.argv = ssh_argv(login, master.socket, line), .own_session = true};
}

base::Command HostAccess::command_of(std::string const& node, Words const& words, base::TimePoint deadline,
                                     base::Stop const& stop) const
{
    return destination_of(node) ? ssh_command(node, base::shell_line(words), deadline, stop)
                                : base::Command{.argv = words, .own_session = true};
}

} // namespace rmqha::runner
