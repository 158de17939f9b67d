#include "transfer/scan_handler.hpp"

#include <algorithm>
#include <utility>

namespace rmqha::transfer {

using ScanMode = ScanHandlerOptions::Mode;

ScanHandler::ScanHandler(ScanHandlerOptions options, Visitor visitor, base::Clock const& clock)
    : m_options(std::move(options)),
      m_visitor(std::move(visitor)),
      m_clock(clock),
      m_started(clock.wall()),
      m_pending{.messages = 0,
                .outcome =
                    m_options.mode == ScanMode::keep ? messaging::Outcome::keep : messaging::Outcome::acknowledge}
{
}

void ScanHandler::take(amqp::Delivery&& delivery)
{
    constexpr auto k_batch_time = std::chrono::milliseconds(50);
    if (std::exchange(m_must_restart, false)) {
        m_tally = {.most_returns = m_tally.most_returns};
        if (m_visitor.restart) {
            m_visitor.restart();
        }
    }
    ++m_delivered;
    MessageView const message(delivery, m_started, m_options.origin_header);
    if (m_options.counts_returns && delivery.redelivered) {
        m_tally.most_returns = std::max(m_tally.most_returns, returns_of(message.properties().headers));
    }
    if (has_enough()) {
        return; // without a verdict it makes no room for more
    }
    if (m_options.mode != ScanMode::stream || is_new_in_stream(delivery)) {
        ++m_tally.read;
        auto const match = m_options.selection.match(message);
        m_tally.without_age += match == Match::unknown_age ? 1U : 0U;
        m_tally.undecided += match == Match::undecided ? 1U : 0U;
        if (match == Match::yes) {
            m_visitor.take(message);
            ++m_tally.selected;
        }
        if (m_options.mode == ScanMode::remove && !m_options.selection.empty()) {
            m_singles.push_back({.tag = delivery.delivery_tag,
                                 .outcome = match == Match::yes ? m_pending.outcome : messaging::Outcome::keep});
        }
    }
    m_pending.tag = delivery.delivery_tag;
    if (m_pending.messages++ == 0) {
        m_secure_at = m_clock.now() + k_batch_time;
    }
}

bool ScanHandler::is_new_in_stream(amqp::Delivery const& delivery)
{
    auto const offset = offset_of(delivery.properties.headers).value_or(0);
    m_tally.reached_end_offset = m_options.end_offset && offset >= *m_options.end_offset;
    if (m_tally.reached_end_offset || (m_tally.next_offset && offset < *m_tally.next_offset)) {
        return false;
    }
    m_tally.next_offset = offset + 1;
    return true;
}

bool ScanHandler::advance(std::span<pollfd const> /*waits*/, std::vector<messaging::Verdict>& verdicts)
{
    constexpr auto k_progress_interval = std::chrono::milliseconds(100);
    auto const now = m_clock.now();
    bool const removes = m_options.mode == ScanMode::remove;
    constexpr std::uint64_t k_selected_batch = 100; // the broker may send only a few hundred ahead: see spreads_kept
    auto const batch = m_options.selection.empty() ? k_prefetch / 2U : k_selected_batch;
    if (m_pending.messages > 0 && (!removes || m_pending.messages >= batch || now >= m_secure_at)) {
        auto const given = m_singles.empty() ? std::vector{m_pending} : std::exchange(m_singles, {});
        auto const messages = m_pending.messages;
        m_pending.messages = 0; // after a failure to secure them they must go back
        if (removes) {
            m_visitor.secure();
        }
        m_acknowledged += messages;
        verdicts.insert(verdicts.end(), given.begin(), given.end());
    }
    if (m_options.progress && now >= m_progress_at) {
        m_progress_at = now + k_progress_interval;
        m_options.progress(m_tally);
    }
    // With a selection the queue delivers far ahead. All of that is looked at, so that none is dropped unnoticed.
    bool const reads_on = m_options.counts_returns && m_delivered != m_options.expected;
    return !has_enough() || reads_on || busy();
}

base::TimePoint ScanHandler::wake_at() const
{
    return busy() ? m_secure_at : base::k_never;
}

bool ScanHandler::busy() const
{
    return m_pending.messages > 0;
}

void ScanHandler::forget()
{
    if (m_options.mode == ScanMode::remove) { // nobody knows whether the last acknowledgements arrived
        m_tally.repeated += std::min<std::uint64_t>(m_pending.messages + m_acknowledged, k_prefetch);
    }
    m_must_restart = m_options.mode == ScanMode::keep && m_tally.read > 0 && !has_enough();
    m_singles.clear();
    m_pending.messages = m_delivered = m_acknowledged = 0;
}

void ScanHandler::wind_down(base::TimePoint /*until*/)
{
    m_secure_at = {};
}

} // namespace rmqha::transfer
