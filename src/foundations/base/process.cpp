#include "base/process.hpp"

#include "base/child.hpp"
#include "base/error.hpp"
#include "base/file.hpp"
#include "base/spawn.hpp"
#include "base/stop.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <system_error>

namespace rmqha::base {

namespace {

constexpr std::size_t k_most_output = 64U << 20U;

void cut(std::string& output)
{
    output.resize(std::min(output.size(), k_most_output));
}

/// Commands at work, those of several polled together.
class Runs {
public:
    Runs(std::span<Command const> commands, RunLimits limits) : m_commands(commands), m_limits(limits) {}

    std::vector<RunResult> finish(Stop const& stop)
    {
        for (begin(); !m_running.empty(); begin()) {
            stop.throw_if_requested();
            if (std::chrono::steady_clock::now() >= m_limits.deadline) {
                give_up();
                break;
            }
            advance(stop);
        }
        return std::move(m_results);
    }

private:
    struct Running {
        std::size_t index; ///< of its command
        std::unique_ptr<Child> child;
    };

    /// Fills the free places: when nothing runs afterwards, no command is left.
    void begin()
    {
        while (m_results.size() < m_commands.size() && m_running.size() < m_limits.at_once) {
            auto const index = m_results.size();
            m_results.emplace_back();
            try {
                m_running.push_back({index, std::make_unique<Child>(m_commands[index], Child::Errors::collected)});
            } catch (Error const& error) {
                m_results[index] = error;
            }
        }
    }

    void advance(Stop const& stop)
    {
        constexpr auto k_each = std::tuple_size_v<Child::Waits>;
        std::vector<pollfd> waiting{{.fd = stop.fd(), .events = POLLIN, .revents = 0}};
        for (auto const& run : m_running) {
            auto const waits = run.child->waits();
            waiting.insert(waiting.end(), waits.begin(), waits.end());
        }
        if (::poll(waiting.data(), waiting.size(), poll_timeout(m_limits.deadline)) <= 0) {
            return;
        }
        auto next = waiting.cbegin() + 1;
        for (auto const& run : m_running) {
            Child::Waits waits;
            std::copy_n(next, k_each, waits.begin());
            next += k_each;
            run.child->advance(waits);
            cut(run.child->output());
            cut(run.child->errors());
        }
        std::erase_if(m_running, [&](Running const& run) {
            if (run.child->ended()) {
                m_results[run.index] =
                    Finished{run.child->status(), std::move(run.child->output()), std::move(run.child->errors())};
            }
            return run.child->ended();
        });
    }

    void give_up()
    {
        for (auto const& run : m_running) {
            m_results[run.index] =
                Error(ExitCode::timeout, m_commands[run.index].argv[0] + " did not finish in time and was killed");
        }
        m_running.clear(); // kills them
        while (m_results.size() < m_commands.size()) {
            m_results.emplace_back(
                Error(ExitCode::unavailable, m_commands[m_results.size()].argv[0] + " could not be started in time"));
        }
    }

    std::span<Command const> m_commands;
    RunLimits m_limits;
    std::vector<RunResult> m_results; ///< of those that have begun
    std::vector<Running> m_running;
};

} // namespace

Finished run(Command const& command, TimePoint deadline, Stop const& stop)
{
    auto result = std::move(run_all({&command, 1}, {.deadline = deadline}, stop).front());
    if (auto const* error = std::get_if<Error>(&result)) {
        throw *error;
    }
    return std::get<Finished>(std::move(result));
}

std::vector<RunResult> run_all(std::span<Command const> commands, RunLimits limits, Stop const& stop)
{
    return Runs(commands, limits).finish(stop);
}

int run_attached(Command const& command, TimePoint deadline, Stop const& stop)
{
    Spawn spawn(0); // in our process group: one of its own might not read from the terminal
    auto const pid = spawn.start(command);
    Fd const exit(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)));
    auto const problem = exit ? 0 : errno;
    std::array<pollfd, 2> waits{{{exit.get(), POLLIN, 0}, {stop.fd(), POLLIN, 0}}};
    while (exit && waits[0].revents == 0 && !stop.requested() && std::chrono::steady_clock::now() < deadline) {
        ::poll(waits.data(), waits.size(), poll_timeout(deadline));
    }
    bool const ended = waits[0].revents != 0;
    if (!ended) {
        ::kill(pid, stop.requested() ? SIGTERM : SIGKILL);
    }
    int status = 0;
    while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) {
    }
    if (problem != 0) {
        fail(ExitCode::unavailable, "cannot watch {}: {}", command.argv[0], std::generic_category().message(problem));
    }
    if (!ended) {
        stop.throw_if_requested();
        fail(ExitCode::timeout, "{} did not finish in time and was killed", command.argv[0]);
    }
    return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

int start_detached(Command const& command, std::string const& log)
{
    Spawn spawn(POSIX_SPAWN_SETSID);
    posix_spawn_file_actions_addopen(spawn.actions(), 0, "/dev/null", O_RDONLY, 0);
    posix_spawn_file_actions_addopen(spawn.actions(), 1, log.c_str(), O_WRONLY | O_CREAT | O_APPEND, 0600);
    posix_spawn_file_actions_adddup2(spawn.actions(), 1, 2);
    return spawn.start(command);
}

void require_program(std::string const& program)
{
    if (int const error = exec_error(program); error != 0) {
        fail(ExitCode::usage, "cannot run {}: {}", program, std::generic_category().message(error));
    }
}

std::string this_process()
{
    std::array<char, 256> host{};
    ::gethostname(host.data(), host.size() - 1);
    return fmt::format("{} (pid {})", host.data(), ::getpid());
}

void allow_open_files(std::uint64_t count)
{
    rlimit limit{};
    ::getrlimit(RLIMIT_NOFILE, &limit);
    if (limit.rlim_cur >= count) {
        return;
    }
    limit.rlim_cur = std::min<rlim_t>(count, limit.rlim_max);
    if (limit.rlim_cur < count || ::setrlimit(RLIMIT_NOFILE, &limit) != 0) {
        throw Error(ExitCode::unavailable,
                    fmt::format("{} open files needed, but the limit is {} (ulimit -Hn)", count, limit.rlim_max),
                    "Use fewer connections or parallel commands, or raise the limit: limits.conf(5), or LimitNOFILE "
                    "for a service.");
    }
}

Usage own_usage()
{
    rusage used{};
    ::getrusage(RUSAGE_SELF, &used);
    auto const time = [](timeval const& of) {
        return std::chrono::seconds(of.tv_sec) + std::chrono::microseconds(of.tv_usec);
    };
    std::uint64_t size = 0;
    std::uint64_t resident = 0;
    std::ifstream("/proc/self/statm") >> size >> resident; // proc(5): pages
    std::error_code ignored;
    std::filesystem::directory_iterator const open("/proc/self/fd", ignored);
    return {.cpu = time(used.ru_utime) + time(used.ru_stime),
            .memory = resident * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE)),
            .most_memory = static_cast<std::uint64_t>(used.ru_maxrss) << 10U,
            .descriptors = static_cast<std::uint64_t>(std::distance(begin(open), end(open)))};
}

} // namespace rmqha::base
