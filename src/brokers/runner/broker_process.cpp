#include "runner/broker_process.hpp"

#include "base/last_line.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>

#include <functional>
#include <sstream>

namespace rmqha::runner {
namespace {

using HostQuery = std::function<base::Finished(std::vector<std::string>)>;

/// The pid in the file, if it is that of an Erlang VM: a node that died leaves its file, and the id may be reused.
std::string live_pid_in(HostQuery const& ask, std::string const& node, std::string const& file)
{
    auto const found = ask({"pgrep", "-F", file, "beam"});
    if (!found.errors.contains("pidfile")) {
        return found.status == 0 ? base::last_line(found.output) : "";
    }
    try {
        require_read(ask(in_english(tail_of(file, UINT64_MAX))), node, file);
    } catch (base::Error const& error) {
        if (error.code() != base::ExitCode::data) { // else there is no such file
            throw;
        }
    }
    return {};
}

ProcessState state_by_letter(std::string const& state)
{
    return state.starts_with('Z')   ? ProcessState::stopped
           : state.starts_with('T') ? ProcessState::paused
                                    : ProcessState::running;
}

/// The host sees the processes of its containers, which have one more id there.
bool runs_in_container(HostQuery const& ask, std::string const& pid)
{
    return ask({"grep", "-qE", "^NSpid:(\\s+[0-9]+){2}", fmt::format("/proc/{}/status", pid)}).status == 0;
}

bool is_in_a_pid_file(HostQuery const& ask, std::string const& directory, std::string const& pid)
{
    return !ask({"find", directory, "-maxdepth", "1", "-name", "*.pid", "-exec", "grep", "-x", pid, "{}", "+"})
                .output.empty();
}

} // namespace

std::optional<BrokerProcess> BrokerProcesses::find(std::string const& node, base::TimePoint deadline,
                                                   base::Stop const& stop) const
{
    HostQuery const ask = [&](std::vector<std::string> argv) {
        return m_access.run(node, {.argv = std::move(argv), .input = {}, .deadline = deadline}, stop);
    };
    auto const file = m_places.configured(node, deadline, stop).pid_file;
    if (auto const pid = live_pid_in(ask, node, file); !pid.empty()) {
        return BrokerProcess{.pid = pid, .in_pid_file = true};
    }
    auto const brokers = brokers_in(ask({"pgrep", "-a", "beam"}).output, m_home);
    for (auto const& pid : brokers) {
        if (!runs_in_container(ask, pid) &&
            !names_other_node(ask({"cat", fmt::format("/proc/{}/environ", pid)}).output, node) &&
            !is_in_a_pid_file(ask, file.substr(0, file.rfind('/') + 1), pid)) {
            return BrokerProcess{.pid = pid, .in_pid_file = false};
        }
    }
    // It may have written its file just now, and was then taken for another node.
    auto const pid = brokers.empty() ? "" : live_pid_in(ask, node, file);
    return pid.empty() ? std::nullopt : std::optional(BrokerProcess{.pid = pid, .in_pid_file = true});
}

ProcessState BrokerProcesses::state_of(std::string const& node, std::string const& pid, base::TimePoint deadline,
                                       base::Stop const& stop) const
{
    auto const seen =
        m_access.run(node, {.argv = {"ps", "-o", "state=", "-p", pid}, .input = {}, .deadline = deadline}, stop);
    return seen.status != 0 ? ProcessState::stopped : state_by_letter(seen.output);
}

std::string BrokerProcesses::pid_file(std::string const& node) const
{
    return m_places.known(node).pid_file;
}

std::vector<std::string> process_list_command()
{
    return {"ps", "-e", "-o", "pid=", "-o", "state=", "-o", "etimes=", "-o", "comm="};
}

Status status_in(std::string const& process_list, std::string const& pid)
{
    std::istringstream lines(process_list);
    for (std::string line; std::getline(lines, line);) {
        std::string id;
        std::string state;
        std::int64_t age = 0;
        if (std::istringstream(line) >> id >> state >> age && id == pid) {
            return {.process = state_by_letter(state), .pid = pid, .uptime = std::chrono::seconds(age)};
        }
    }
    return {};
}

std::vector<std::string> brokers_in(std::string const& listing, std::string const& home)
{
    auto const home_option = fmt::format(" -home {} ", home.substr(0, home.find_last_not_of('/') + 1));
    std::vector<std::string> pids;
    std::istringstream lines(listing);
    for (std::string line; std::getline(lines, line);) {
        // RabbitMQ's tools are Erlang VMs with the same home.
        if (line.contains(home_option) && line.contains(" -s rabbit boot")) {
            pids.push_back(line.substr(0, line.find(' ')));
        }
    }
    return pids;
}

bool names_other_node(std::string const& environment, std::string const& node)
{
    constexpr std::string_view k_variable = "RABBITMQ_NODENAME=";
    auto const without_host = [](std::string const& name) { return name.substr(0, name.find('@')); };
    std::istringstream entries(environment);
    for (std::string entry; std::getline(entries, entry, '\0');) {
        if (entry.starts_with(k_variable) && entry.size() > k_variable.size()) {
            return without_host(entry.substr(k_variable.size())) != without_host(node);
        }
    }
    return false;
}

} // namespace rmqha::runner
