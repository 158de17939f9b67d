#include "runner/service.hpp"

#include "base/stop.hpp"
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

ProcessState state_of(HostAccess const& access, std::string const& node, std::string const& pid,
                      base::TimePoint deadline, base::Stop const& stop)
{
    auto const seen =
        access.run(node, {.argv = {"ps", "-o", "state=", "-p", pid}, .input = {}, .deadline = deadline}, stop);
    return seen.status != 0               ? ProcessState::stopped // it has ended since
           : seen.output.starts_with('T') ? ProcessState::paused
                                          : ProcessState::running;
}

/// Where RabbitMQ itself writes its process id, whatever starts it.
std::string pid_file(RunnerSettings const& settings, std::string const& node)
{
    return fmt::format("{}/mnesia/{}.pid", settings.home, node);
}

/// The node's process by that file; stopped when there is none. Throws Error(denied) when it may not be read.
ProcessState state_by_file(HostAccess const& access, RunnerSettings const& settings, std::string const& node,
                           base::TimePoint deadline, base::Stop const& stop)
{
    // Of a process that has died the file is left, and its id may be another's now.
    auto const file = pid_file(settings, node);
    auto const ask = [&](Words argv) {
        return access.run(node, {.argv = std::move(argv), .input = {}, .deadline = deadline}, stop);
    };
    auto const found = ask({"pgrep", "-F", file, "beam"});
    if (found.errors.find("pidfile") != std::string::npos) {
        try {
            require_read(ask(in_english(tail_of(file, UINT64_MAX))), node, file);
        } catch (Error const& error) {
            if (error.code() != ExitCode::data) { // else there is no such file
                throw;
            }
        }
        return ProcessState::stopped;
    }
    auto const pid = last_line(found.output);
    return found.status != 0 || pid.empty() ? ProcessState::stopped : state_of(access, node, pid, deadline, stop);
}

class Systemd final : public Service {
public:
    Systemd(RunnerSettings settings, HostAccess const& access) : m_settings(std::move(settings)), m_access(access) {}

    void act(std::string const& node, Act act, base::TimePoint deadline, base::Stop const& stop) const override
    {
        Job const job{.argv = systemctl(act), .input = {}, .deadline = deadline};
        try {
            m_access.run_well(node, job, stop);
        } catch (Error const& error) {
            if (error.code() != ExitCode::unavailable) {
                throw;
            }
            throw Error(error.code(), error.what(), fmt::format("{}\n{}", error.hint(), k_own_command));
        }
        if (act == Act::stop && unknown_to_systemd(node, deadline, stop) != ProcessState::stopped) {
            throw Error(ExitCode::unavailable,
                        fmt::format("{}: it still runs: the service {} did not start it", node, m_settings.service),
                        fmt::format("Name its service: --runner-service\n{}", k_own_command));
        }
    }

    ProcessState state(std::string const& node, base::TimePoint deadline, base::Stop const& stop) const override
    {
        auto const pid = main_pid(node, deadline, stop);
        return !pid           ? state_by_file(m_access, m_settings, node, deadline, stop)
               : pid->empty() ? unknown_to_systemd(node, deadline, stop)
                              : state_of(m_access, node, *pid, deadline, stop);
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
    ProcessState unknown_to_systemd(std::string const& node, base::TimePoint deadline, base::Stop const& stop) const
    {
        try {
            return state_by_file(m_access, m_settings, node, deadline, stop);
        } catch (Error const& error) {
            if (error.code() != ExitCode::denied) {
                throw;
            }
            return ProcessState::stopped;
        }
    }

    /// The process of the service, empty when it has none; nothing when systemd does not run there.
    std::optional<std::string> main_pid(std::string const& node, base::TimePoint deadline, base::Stop const& stop) const
    {
        Job const job{
            .argv = {"systemctl", "show", "--property=MainPID", m_settings.service}, .input = {}, .deadline = deadline};
        std::string said;
        try {
            auto finished = m_access.run(node, job, stop);
            if (finished.errors.find("not been booted with systemd") != std::string::npos) {
                return std::nullopt;
            }
            require_success(finished, node, job.argv, m_access.typed(node, job.argv));
            said = std::move(finished.output);
        } catch (NoProgram const&) {
            return std::nullopt;
        }
        constexpr std::string_view k_name = "MainPID="; // only systemd 230 and later would leave it out
        said.erase(said.find_last_not_of('\n') + 1);
        auto const pid = said.starts_with(k_name) ? said.substr(k_name.size()) : said;
        if (pid.find_first_not_of("0123456789") != std::string::npos) { // it would be in all that is read there, too
            throw Error(ExitCode::unavailable,
                        fmt::format("{}: a login on its host prints \"{}\" into the output", node,
                                    last_line(pid.substr(0, pid.rfind(k_name)))),
                        "Make sure that .bashrc and other login scripts there print nothing without a terminal.");
        }
        return pid == "0" ? "" : pid;
    }

    RunnerSettings const m_settings;
    HostAccess const& m_access;
};

/// The user's command starts the node, and may stop it; signals do the rest.
class OwnService final : public Service {
public:
    OwnService(RunnerSettings settings, OwnCommands const& own, HostAccess const& access)
        : m_settings(std::move(settings)),
          m_access(access),
          m_start(parse_words(own.start, "--runner-start")),
          m_stop(own.stop.empty() ? Words{} : parse_words(own.stop, "--runner-stop"))
    {
    }

    void act(std::string const& node, Act act, base::TimePoint deadline, base::Stop const& stop) const override
    {
        auto const now = state(node, deadline, stop);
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
        while (act == Act::stop && state(node, deadline, stop) != ProcessState::stopped) {
            if (clock.now() >= deadline) {
                throw Error(ExitCode::timeout, node + ": it did not stop in time");
            }
            clock.sleep_until(clock.now() + k_pause, stop);
        }
    }

    ProcessState state(std::string const& node, base::TimePoint deadline, base::Stop const& stop) const override
    {
        return state_by_file(m_access, m_settings, node, deadline, stop);
    }

    std::string describe(std::string const& node, Act act) const override
    {
        return m_access.typed(node, words_of(node, act));
    }

private:
    Words words_of(std::string const& node, Act act) const
    {
        auto const signal = [&](std::string const& name) {
            return Words{"pkill", "-" + name, "-F", pid_file(m_settings, node), "beam"};
        };
        switch (act) {
        case Act::start:
            return words_for(m_start, node);
        case Act::stop:
            return m_stop.empty() ? signal("TERM") : words_for(m_stop, node);
        case Act::kill:
            return signal("KILL");
        case Act::pause:
            return signal("STOP");
        case Act::resume:
            return signal("CONT");
        }
        throw std::logic_error("no such act");
    }

    RunnerSettings const m_settings;
    HostAccess const& m_access;
    Words const m_start;
    Words const m_stop;
};

} // namespace

std::unique_ptr<Service> make_service(RunnerSettings const& settings, OwnCommands const& own, HostAccess const& access)
{
    if (!own.start.empty()) {
        return std::make_unique<OwnService>(settings, own, access);
    }
    if (!own.stop.empty()) {
        throw Error(ExitCode::usage, "--runner-stop: requires --runner-start, which starts the node again",
                    "Give both, or neither to use systemd.");
    }
    return std::make_unique<Systemd>(settings, access);
}

} // namespace rmqha::runner
