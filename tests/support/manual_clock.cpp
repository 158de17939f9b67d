#include "support/manual_clock.hpp"

#include "base/stop.hpp"

#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <thread>

namespace rmqha::test {

namespace {

/// Runnable, or waiting for a disk.
bool is_another_thread_busy()
{
    for (auto const& task : std::filesystem::directory_iterator("/proc/self/task")) {
        std::string stat; // "ID (NAME) STATE ..."; stays empty if the thread has just ended
        if (task.path().filename() != std::to_string(::gettid()) &&
            std::getline(std::ifstream(task.path() / "stat"), stat) && stat.substr(stat.rfind(')')).find_first_of("RD") == 2) {
            return true;
        }
    }
    return false;
}

} // namespace

base::TimePoint ManualClock::now() const
{
    std::scoped_lock const lock(m_mutex);
    return m_start + m_passed;
}

std::chrono::system_clock::time_point ManualClock::wall() const
{
    std::scoped_lock const lock(m_mutex);
    std::chrono::system_clock::time_point const epoch{std::chrono::hours(24 * 365 * 50)};
    return epoch + std::chrono::duration_cast<std::chrono::system_clock::duration>(m_passed);
}

void ManualClock::sleep_until(base::TimePoint until, base::Stop const& stop)
{
    auto const deadline = std::chrono::steady_clock::now() + std::chrono::minutes(2);
    while (m_after_others && until > now() && is_another_thread_busy()) {
        if (std::chrono::steady_clock::now() > deadline) {
            throw std::runtime_error("another thread never comes to rest");
        }
        std::this_thread::sleep_for(std::chrono::microseconds(200));
    }
    stop.throw_if_requested();
    std::scoped_lock const lock(m_mutex);
    auto const pause = until - (m_start + m_passed);
    m_pauses.push_back(pause);
    if (pause > base::Duration::zero()) {
        m_passed += pause;
    }
}

void ManualClock::advance(base::Duration by)
{
    std::scoped_lock const lock(m_mutex);
    m_passed += by;
}

std::vector<base::Duration> ManualClock::pauses() const
{
    std::scoped_lock const lock(m_mutex);
    return m_pauses;
}

} // namespace rmqha::test
