#include "output/wait_reporter.hpp"

#include "output/console.hpp"

namespace rmqha::output {

WaitReporter::WaitReporter(Console& console, base::Clock const& clock)
    : m_console(console), m_clock(clock), m_last_line(clock.now())
{
}

void WaitReporter::waiting(std::string const& reason)
{
    constexpr base::Duration k_after_change = std::chrono::seconds(5);
    constexpr base::Duration k_repetition = std::chrono::minutes(1);
    if (m_console.shows_progress()) {
        m_console.progress(reason);
    } else if (m_clock.now() - m_last_line >= (reason == m_reason ? k_repetition : k_after_change)) {
        m_console.note("waiting: " + reason);
        m_last_line = m_clock.now();
        m_reason = reason;
    }
}

void WaitReporter::reset()
{
    m_last_line = m_clock.now();
    m_reason.clear();
}

} // namespace rmqha::output
