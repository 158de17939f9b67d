#include "runner/service.hpp"

#include "base/stop.hpp"
#include "runner/broker_process.hpp"
#include "runner/systemd_unit.hpp"
#include "runner/tool.hpp"
#include "runner/words.hpp"

#include <fmt/format.h>

#include <optional>

namespace rmqha::runner {

using base::Error;
using base::ExitCode;
using config::RunnerSettings;
using namespace std::chrono_literals;

namespace {

using Words = std::vector<std::string>;

constexpr auto k_pause = 200ms; // between looks at a process that is to end
constexpr auto* k_own_command =
    "If something other than systemd starts the node, give its command: --runner-start COMMAND";

/// The state of the node's process, whatever has started it. Throws Error(denied) when its pid file may not be read.
Status status_of_node(BrokerProcesses const& processes, std::string const& node, base::TimePoint deadline,
                      base::Stop const& stop)
{
    auto const process = processes.find(node, deadline, stop);
    return process ? Status{.process = processes.state_of(node, process->pid, deadline, stop), .pid = process->pid}
                   : Status{};
}

class Systemd final : public Service {
public:
    Systemd(RunnerSettings settings, HostAccess const& access, HostPlaces& places)
        : m_settings(std::move(settings)), m_access(access), m_processes(access, places, m_settings.home)
    {
    }

    void act(std::string const& node, Act act, base::TimePoint deadline, base::Stop const& stop) const override
    {
        Job const job{.argv = systemctl(act), .input = {}, .deadline = deadline};
        if (auto const unit = act == Act::start ? status(node, deadline, stop).supervision : std::nullopt) {
            if (unit->is_bypassed) { // a second one would fail on its ports, again and again
                return;
            }
            if (unit->state == "failed") { // one that has failed too often ignores a start
                m_access.run_all(node, {{"systemctl", "reset-failed", m_settings.service}}, deadline, stop);
            }
        }
        try {
            m_access.run_well(node, job, stop);
        } catch (Error const& error) {
            if (error.code() != ExitCode::unavailable) {
                throw;
            }
            throw Error(error.code(), error.what(), base::advice("{}\n{}", error.hint(), k_own_command));
        }
        if (act == Act::stop && status(node, deadline, stop).process != ProcessState::stopped) {
            throw Error(ExitCode::unavailable,
                        fmt::format("{}: it still runs: the service {} did not start it", node, m_settings.service),
                        fmt::format("Name its service: --runner-service\n{}", k_own_command));
        }
    }

    Status status(std::string const& node, base::TimePoint deadline, base::Stop const& stop) const override
    {
        auto const& service = m_settings.service;
        auto const results = m_access.run_all(
            node, {unit_status_command(service), {"grep", "MemTotal", "/proc/meminfo"}, process_list_command()},
            deadline, stop);
        auto const unit = unit_in(node, results.front());
        if (!unit) {
            return status_of_node(m_processes, node, deadline, stop);
        }
        auto const* const listing = std::get_if<base::Finished>(&results.back());
        bool const is_listed = listing != nullptr && listing->status == 0;
        Status status;
        if (auto const pid = property_of(*unit, "MainPID"); pid != "0") {
            status = is_listed ? status_in(listing->output, pid)
                               : Status{.process = m_processes.state_of(node, pid, deadline, stop), .pid = pid};
        } else if (!is_listed || listing->output.contains(" beam")) {
            status = unknown_to_systemd(node, deadline, stop);
        }
        status.supervision = supervision_of(*unit, service);
        if (auto const* const memory = std::get_if<base::Finished>(&results[1]);
            memory != nullptr && status.supervision) {
            drop_limit_of_host(*status.supervision, memory->output);
        }
        if (status.supervision && property_of(*unit, "MainPID") == "0") {
            auto const journal = m_access.run_all(node, {unit_messages_command(service)}, deadline, stop).front();
            auto const* const messages = std::get_if<base::Finished>(&journal);
            auto const state = property_of(*unit, "ActiveState");
            status.supervision->refusal = messages == nullptr ? "" : refusal_in(messages->output);
            status.supervision->is_bypassed =
                status.process != ProcessState::stopped &&
                (state == "inactive" || state == "failed" || status.supervision->backing_off);
        }
        return status;
    }

    std::string describe(std::string const& node, Act act) const override
    {
        return m_access.typed(node, systemctl(act));
    }

private:
    Words systemctl(Act act) const
    {
        auto const& service = m_settings.service;
        switch (act) {
        case Act::start:
            return {"systemctl", "start", "--no-block", service}; // else it waits until the node serves
        case Act::stop:
            return {"systemctl", "stop", service};
        case Act::kill:
            return {"systemctl", "kill", "--signal=KILL", service};
        case Act::pause:
            return {"systemctl", "kill", "--signal=STOP", service};
        case Act::resume:
            return {"systemctl", "kill", "--signal=CONT", service};
        }
        throw std::logic_error("no such act");
    }

    /// Its service has no process: the node may have been started by something else, as far as we may see.
    Status unknown_to_systemd(std::string const& node, base::TimePoint deadline, base::Stop const& stop) const
    {
        try {
            return status_of_node(m_processes, node, deadline, stop);
        } catch (Error const& error) {
            if (error.code() != ExitCode::denied) {
                throw;
            }
            return {};
        }
    }

    /// Nothing when systemd does not run there.
    std::optional<UnitProperties> unit_in(std::string const& node, base::RunResult const& result) const
    {
        if (auto const* const error = std::get_if<Error>(&result)) {
            if (error->code() == ExitCode::unavailable) { // there is no systemctl
                return std::nullopt;
            }
            throw base::Error(*error);
        }
        auto const& finished = std::get<base::Finished>(result);
        if (finished.errors.contains("not been booted with systemd")) {
            return std::nullopt;
        }
        Words const shown{"systemctl", "show", m_settings.service};
        require_success(finished, node, shown, m_access.typed(node, shown));
        return unit_properties_in(finished.output, node);
    }

    RunnerSettings const m_settings;
    HostAccess const& m_access;
    BrokerProcesses const m_processes;
};

/// The user's command starts the node, and may stop it; signals do the rest.
class OwnService final : public Service {
public:
    OwnService(RunnerSettings const& settings, OwnCommands const& own, HostAccess const& access, HostPlaces& places)
        : m_access(access),
          m_processes(access, places, settings.home),
          m_start(parse_words(own.start, "--runner-start")),
          m_stop(own.stop.empty() ? Words{} : parse_words(own.stop, "--runner-stop"))
    {
    }

    void act(std::string const& node, Act act, base::TimePoint deadline, base::Stop const& stop) const override
    {
        auto const process = settled_process(node, deadline, stop);
        auto const state_now = [&] {
            return process ? m_processes.state_of(node, process->pid, deadline, stop) : ProcessState::stopped;
        };
        auto const now = state_now();
        if ((now == ProcessState::stopped) != (act == Act::start)) {
            return; // nothing to start, or nothing to stop
        }
        auto const take = [&](Act one) {
            m_access.run_well(node, {.argv = words_of(node, one), .input = {}, .deadline = deadline}, stop);
        };
        if (act == Act::stop && now == ProcessState::paused) {
            take(Act::resume); // else it cannot end in order
        }
        take(act);
        base::SystemClock clock;
        while (act == Act::stop && state_now() != ProcessState::stopped) {
            if (clock.now() >= deadline) {
                throw Error(ExitCode::timeout, node + ": it did not stop in time");
            }
            clock.sleep_until(clock.now() + k_pause, stop);
        }
    }

    Status status(std::string const& node, base::TimePoint deadline, base::Stop const& stop) const override
    {
        return status_of_node(m_processes, node, deadline, stop);
    }

    std::string describe(std::string const& node, Act act) const override
    {
        return m_access.typed(node, words_of(node, act));
    }

private:
    /// Waits while the process has no pid file. It then either ends or writes one, which proves whose it is.
    std::optional<BrokerProcess> settled_process(std::string const& node, base::TimePoint deadline,
                                                 base::Stop const& stop) const
    {
        base::SystemClock clock;
        auto process = m_processes.find(node, deadline, stop);
        while (process && !process->in_pid_file) {
            clock.sleep_until(clock.now() + k_pause, stop);
            if (clock.now() >= deadline) {
                throw Error(ExitCode::timeout,
                            fmt::format("{}: process {} is still starting or shutting down", node, process->pid));
            }
            process = m_processes.find(node, deadline, stop);
        }
        return process;
    }

    static char const* signal_for(Act act)
    {
        return act == Act::stop ? "-TERM" : act == Act::kill ? "-KILL" : act == Act::pause ? "-STOP" : "-CONT";
    }

    Words words_of(std::string const& node, Act act) const
    {
        if (act == Act::start || (act == Act::stop && !m_stop.empty())) {
            return words_for(act == Act::start ? m_start : m_stop, node);
        }
        return {"pkill", signal_for(act), "-F", m_processes.pid_file(node), "beam"};
    }

    HostAccess const& m_access;
    BrokerProcesses const m_processes;
    Words const m_start;
    Words const m_stop;
};

} // namespace

std::unique_ptr<Service> make_service(RunnerSettings const& settings, OwnCommands const& own, HostAccess const& access,
                                      HostPlaces& places)
{
    if (!own.start.empty()) {
        return std::make_unique<OwnService>(settings, own, access, places);
    }
    if (!own.stop.empty()) {
        throw Error(ExitCode::usage, "--runner-stop: requires --runner-start, which starts the node again",
                    "Give both, or neither to use systemd.");
    }
    return std::make_unique<Systemd>(settings, access, places);
}

} // namespace rmqha::runner
