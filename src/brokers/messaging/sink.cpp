#include "messaging/sink.hpp"

#include "base/fd.hpp"

#include <algorithm>
#include <utility>

namespace rmqha::messaging {

namespace {

constexpr auto k_look = std::chrono::milliseconds(1);     ///< again whether the reader has read: no event tells
constexpr auto k_patience = std::chrono::seconds(1);      ///< in the end, with a reader that reads nothing
constexpr auto k_leaving = std::chrono::milliseconds(20); ///< for a reader that wants no more to be gone
constexpr std::uint64_t k_alone = 10;                     ///< messages before several are in the pipe: head takes 10

} // namespace

SinkHandler::SinkHandler(Sink sink, Outcome outcome, base::Clock const& clock)
    : m_sink(std::move(sink)), m_outcome(outcome), m_clock(clock)
{
}

void SinkHandler::take(amqp::Delivery&& delivery)
{
    if (one_by_one()) {
        m_waiting_bytes += delivery.body.size();
        m_waiting.push_back(std::move(delivery));
    } else {
        write(delivery);
    }
}

bool SinkHandler::one_by_one() const
{
    return m_sink.unread && !m_sink.counted && m_messages <= k_alone;
}

void SinkHandler::write(amqp::Delivery const& delivery)
{
    m_sink.take(delivery);
    ++m_messages;
    if (m_taken.empty()) {
        m_read_at = m_clock.now();
    }
    m_taken.push_back({.tag = delivery.delivery_tag, .end = m_written + unwritten()});
    m_unflushed = true;
}

/// One by one: only when the reader has taken all before, and had the time to leave.
bool SinkHandler::may_write_next()
{
    return !one_by_one() ||
           (m_taken.empty() && !m_unflushed && read_bytes() == m_written && m_clock.now() - m_read_at >= k_leaving);
}

bool SinkHandler::advance(std::span<pollfd const> waits, std::vector<Verdict>& verdicts)
{
    bool const reader_left = !waits.empty() && (waits.front().revents & base::k_nobody_reads) != 0;
    bool const open = !m_closed && !reader_left && write_out();
    m_closed = !open;
    bool const told = open || m_sink.unwritten; // how much of it was written
    if (m_taken.empty() || !told) {
        return open;
    }
    auto const end = read_bytes();
    Verdict verdict{.tag = 0, .messages = 0, .outcome = m_outcome};
    for (; !m_taken.empty() && m_taken.front().end <= end; m_taken.pop_front()) {
        verdict.tag = m_taken.front().tag;
        ++verdict.messages;
    }
    if (verdict.messages > 0) {
        verdicts.push_back(verdict);
    }
    return open;
}

/// False: nobody wants more.
bool SinkHandler::write_out()
{
    while (!m_waiting.empty() && may_write_next()) {
        auto const next = std::move(m_waiting.front());
        m_waiting.pop_front();
        m_waiting_bytes -= next.body.size();
        write(next);
    }
    if (!m_unflushed) {
        return true;
    }
    auto const before = unwritten();
    if (!m_sink.flush()) {
        return false;
    }
    m_written += before - unwritten();
    m_unflushed = unwritten() > 0;
    return true;
}

std::uint64_t SinkHandler::read_bytes()
{
    auto const unread = m_sink.unread ? m_sink.unread() : 0;
    auto const read = m_written - std::min<std::uint64_t>(unread, m_written); // others may write there too
    if (read > m_read) {
        m_read = read;
        m_read_at = m_clock.now();
    }
    return read;
}

void SinkHandler::add_waits(std::vector<pollfd>& waits) const
{
    if (m_sink.room) {
        waits.push_back(m_sink.room());
        waits.back().events = m_unflushed ? waits.back().events : short{0}; // only whether the reader is still there
    }
}

base::TimePoint SinkHandler::wake_at() const
{
    if (m_unflushed || (m_taken.empty() && m_waiting.empty())) {
        return base::k_never;
    }
    // A reader that has paused for long is looked after less often.
    auto const now = m_clock.now();
    auto const look = now + std::clamp<base::Duration>((now - m_read_at) / 10, k_look, 50 * k_look);
    return m_taken.empty() ? std::max(look, m_read_at + k_leaving) : look;
}

bool SinkHandler::busy() const
{
    if (m_closed || (m_taken.empty() && m_waiting.empty() && !m_unflushed)) {
        return false;
    }
    // In the end the rest that finds no room goes back, and so does what the reader leaves in the pipe.
    return !m_winding_down || (!m_unflushed && m_clock.now() - m_read_at < k_patience);
}

std::size_t SinkHandler::held() const
{
    return m_waiting_bytes + unwritten();
}

std::size_t SinkHandler::unwritten() const
{
    return m_sink.unwritten ? m_sink.unwritten() : 0;
}

void SinkHandler::forget()
{
    m_taken.clear();
    drop_waiting();
}

void SinkHandler::wind_down(base::TimePoint /*until*/)
{
    m_winding_down = true;
    drop_waiting();
}

/// They come again, or go back.
void SinkHandler::drop_waiting()
{
    m_waiting.clear();
    m_waiting_bytes = 0;
}

} // namespace rmqha::messaging
