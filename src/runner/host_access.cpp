#include "runner/host_access.hpp"

#include "base/last_line.hpp"
#include "base/shell.hpp"
#include "runner/command_stream.hpp"
#include "runner/ssh.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>
#include <unistd.h>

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

/// Tells what kept a program from being run from what it says of itself.
void settle(base::Finished& finished, std::string const& node, std::optional<std::string> const& destination,
            std::string const& program)
{
    if (destination) {
        settle_ssh(finished, node, *destination);
    }
    auto const last = base::last_line(finished.errors); // before it sudo may warn, and run the program all the same
    bool const no_sudo = finished.status == 1 && last.starts_with("sudo: ");
    if (finished.status == 127 || (no_sudo && last.ends_with("command not found"))) {
        throw no_program(node, program);
    }
    if (no_sudo) {
        throw Error(ExitCode::denied, fmt::format("{}: {}", node, last),
                    "Let that user run it without a password (NOPASSWD in sudoers), or log in as another.");
    }
}

} // namespace

std::string own_host_name()
{
    std::array<char, 256> name{};
    ::gethostname(name.data(), name.size() - 1);
    return name.data();
}

HostAccess::HostAccess(config::Settings settings) : m_settings(std::move(settings)), m_here(own_host_name()) {}

base::Finished HostAccess::run(std::string const& node, Job const& job, base::Stop const& stop) const
{
    auto const destination = destination_of(node);
    auto command = command_of(destination, sudo(job.argv), job.deadline);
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

std::unique_ptr<Stream> HostAccess::read(std::string const& node, std::string const& path, std::uint64_t most) const
{
    auto const destination = destination_of(node);
    return std::make_unique<CommandStream>(
        command_of(destination, in_english(sudo(tail_of(path, most))), base::k_never),
        [node, path, destination](base::Finished& finished) {
            settle(finished, node, destination, "tail");
            require_read(finished, node, path);
        });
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

base::Command HostAccess::command_of(std::optional<std::string> const& destination, Words const& words,
                                     base::TimePoint deadline) const
{
    auto const left = std::chrono::ceil<base::milliseconds>(deadline - std::chrono::steady_clock::now());
    base::Command command;
    command.argv = destination ? ssh_argv(m_settings.runner, *destination, base::shell_line(words), left) : words;
    command.own_session = true;
    return command;
}

} // namespace rmqha::runner
