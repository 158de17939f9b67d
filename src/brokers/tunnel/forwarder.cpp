#include "tunnel/forwarder.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <system_error>

namespace rmqha::tunnel {

namespace {

constexpr std::size_t k_most_errors = 8192; ///< bytes
constexpr std::chrono::seconds k_longest_start{30};

/// The shell's input is a pipe from this process, which the kernel closes however this process ends.
constexpr char const* k_tether = R"(exec 3<&0
(read -r _ <&3; rm -f "$0/socket"; rmdir "$0"; kill 0) >/dev/null 2>&1 &
exec "$@" </dev/null 3<&-)";

} // namespace

Forwarder::~Forwarder()
{
    end();
}

void Forwarder::end()
{
    m_child.reset();
    if (!m_directory.empty()) {
        std::error_code gone;
        std::filesystem::remove_all(std::exchange(m_directory, {}), gone);
    }
    m_pause = m_state.address
                  ? base::Duration::zero()
                  : std::clamp<base::Duration>(2 * m_pause, std::chrono::seconds(1), m_program.longest_pause);
    m_state = {.last_end = std::chrono::steady_clock::now(), .last_errors = std::move(m_state.errors)};
}

void Forwarder::launch()
{
    // Not in $TMPDIR: the path of a socket must be short.
    std::string directory = "/tmp/rmqha-tunnel-XXXXXX";
    if (::mkdtemp(directory.data()) == nullptr) {
        base::fail(base::ExitCode::unavailable, "cannot create a directory in /tmp: {}",
                   std::generic_category().message(errno));
    }
    m_directory = directory;
    auto argv = m_program.argv(m_directory + "/socket");
    base::require_program(argv.front());
    argv.insert(argv.begin(), {"sh", "-c", k_tether, m_directory});
    m_child = std::make_unique<base::Child>(
        base::Command{.argv = std::move(argv), .own_session = true, .input_stays_open = true},
        base::Child::Errors::collected);
    m_started = std::chrono::steady_clock::now();
    m_state.running = true;
}

void Forwarder::update()
{
    if (!m_child) {
        return;
    }
    auto waits = m_child->waits();
    ::poll(waits.data(), waits.size(), 0);
    m_child->advance(waits);
    m_state.errors += std::exchange(m_child->errors(), {});
    m_state.errors.erase(0, m_state.errors.size() - std::min(m_state.errors.size(), k_most_errors));
    auto const now = std::chrono::steady_clock::now();
    if (m_state.address) {
        m_child->output().clear();
    } else {
        m_state.address = m_program.address(m_directory + "/socket", m_child->output());
        m_state.opened = now;
    }
    if (!m_state.address && now - m_started > k_longest_start) {
        m_state.errors += fmt::format("\nit did not open within {}s", k_longest_start.count());
        end();
    } else if (m_child->ended()) {
        end();
    }
}

void Forwarder::start()
{
    std::lock_guard const lock(m_mutex);
    update();
    if (m_child || std::chrono::steady_clock::now() < m_state.last_end + m_pause) {
        return;
    }
    try {
        launch();
    } catch (base::Error const& error) {
        m_state.errors = error.what();
        end();
    }
}

Forwarder::State Forwarder::open(base::TimePoint deadline, base::Stop const& stop)
{
    constexpr std::chrono::milliseconds k_poll_pause{5};
    start();
    for (auto& clock = base::system_clock();; clock.sleep_until(clock.now() + k_poll_pause, stop)) {
        if (auto now = state(); now.address || !now.running || clock.now() >= deadline) {
            return now;
        }
    }
}

Forwarder::State Forwarder::state()
{
    std::lock_guard const lock(m_mutex);
    update();
    return m_state;
}

void Forwarder::clear_errors()
{
    std::lock_guard const lock(m_mutex);
    update();
    m_state.errors.clear();
}

void Forwarder::close(base::TimePoint time)
{
    std::lock_guard const lock(m_mutex);
    update();
    if (m_state.address && m_state.opened <= time) {
        end();
    }
}

} // namespace rmqha::tunnel
