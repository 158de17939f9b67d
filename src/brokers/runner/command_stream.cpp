#include "runner/command_stream.hpp"

#include "base/stop.hpp"

#include <algorithm>

namespace rmqha::runner {

CommandStream::CommandStream(base::Command command, Settle settle)
    : m_name(command.argv.at(0)),
      m_child(std::move(command), base::Child::Errors::collected),
      m_settle(std::move(settle))
{
}

std::string CommandStream::next(base::TimePoint deadline, base::Stop const& stop)
{
    while (m_child.output().empty() && !m_child.ended()) {
        stop.throw_if_requested();
        if (std::chrono::steady_clock::now() >= deadline) {
            throw base::Error(base::ExitCode::timeout, m_name + " did not end in time and was killed");
        }
        std::array<pollfd, std::tuple_size_v<base::Child::Waits> + 1> waiting{};
        auto waits = m_child.waits();
        std::ranges::copy(waits, waiting.begin());
        waiting.back() = {.fd = stop.fd(), .events = POLLIN, .revents = 0};
        if (::poll(waiting.data(), waiting.size(), base::poll_timeout(deadline)) > 0) {
            std::copy_n(waiting.begin(), waits.size(), waits.begin());
            m_child.advance(waits);
        }
    }
    if (m_child.output().empty()) {
        base::Finished finished{m_child.status(), {}, m_child.errors()};
        m_settle(finished);
    }
    return std::exchange(m_child.output(), {});
}

std::string ChainedStream::next(base::TimePoint deadline, base::Stop const& stop)
{
    if (m_plan) {
        m_parts = std::exchange(m_plan, nullptr)(deadline, stop);
    }
    for (; !m_parts.empty(); m_parts.pop_front()) {
        if (!m_current) {
            m_current = std::make_unique<CommandStream>(m_parts.front().command, m_parts.front().settle);
        }
        if (auto block = m_current->next(deadline, stop); !block.empty()) {
            m_within_line = !block.ends_with('\n');
            return block;
        }
        m_current.reset();
        if (m_parts.size() > 1 && std::exchange(m_within_line, false)) {
            m_parts.pop_front();
            return "\n";
        }
    }
    return {};
}

} // namespace rmqha::runner
