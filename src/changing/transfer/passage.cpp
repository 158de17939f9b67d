#include "transfer/passage.hpp"

#include <sys/eventfd.h>

#include <algorithm>
#include <utility>

namespace rmqha::transfer {

using messaging::Fate;
using messaging::Next;
using messaging::Outcome;
using messaging::Verdict;

namespace {

std::uint64_t fingerprint_of(messaging::Message const& message)
{
    return fingerprint(message.routing_key, message.encoded_properties, message.body);
}

} // namespace

Passage::Signal::Signal() : m_fd(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {}

void Passage::Signal::raise()
{
    if (!std::exchange(m_raised, true)) {
        eventfd_write(m_fd.get(), 1);
    }
}

void Passage::Signal::clear()
{
    if (std::exchange(m_raised, false)) {
        eventfd_t unused = 0;
        eventfd_read(m_fd.get(), &unused);
    }
}

Passage::Passage(PassageOptions options, base::Clock const& clock) : m_options(std::move(options)), m_clock(clock) {}

Next Passage::give(messaging::Message& into)
{
    std::lock_guard const lock(m_mutex);
    if (m_waiting.empty()) {
        m_arrived.clear();
        return m_closed ? Next::end : Next::later;
    }
    auto& next = m_waiting.front();
    if (m_options.copy || m_options.remember) {
        m_published.push_back(fingerprint_of(next.message));
    }
    m_tally.redelivered += next.redelivered ? 1U : 0U;
    m_given.push_back({.tag = next.tag, .bytes = next.message.body.size(), .outcome = {}});
    ++m_unsettled;
    into = std::move(next.message);
    m_waiting.pop_front();
    return Next::message;
}

void Passage::settle(std::uint64_t sequence, Fate fate, std::string const& reason)
{
    std::lock_guard const lock(m_mutex);
    auto& given = m_given.at(sequence - m_first);
    given.outcome = fate == Fate::confirmed && !m_options.copy ? Outcome::acknowledge : Outcome::keep;
    m_bytes -= given.bytes;
    --m_unsettled;
    if (fate == Fate::unknown) {
        m_tally.repeated += reason == messaging::k_not_sent ? 0U : 1U;
    } else if (fate != Fate::confirmed) {
        m_tally.nacked += fate == Fate::nacked ? 1U : 0U;
        fail(reason);
    } else {
        ++m_confirmed;
        m_tally.done += m_options.copy ? 1U : 0U;
    }
    m_settled.raise();
}

void Passage::end_publishing()
{
    std::lock_guard const lock(m_mutex);
    m_closed = true;
    drop_waiting();
    m_settled.raise();
}

Tally Passage::tally() const
{
    std::lock_guard const lock(m_mutex);
    return m_tally;
}

void Passage::take(amqp::Delivery&& delivery)
{
    auto const returns = delivery.redelivered ? returns_of(delivery.encoded_properties) : 0;
    messaging::Message message;
    auto const& filter = m_options.filter;
    bool const selected = !filter.selects || filter.selects(delivery);
    auto const objection = selected && m_selected != filter.count ? m_options.forward(delivery, message) : "";
    message.body = std::move(delivery.body);

    std::lock_guard const lock(m_mutex);
    ++m_taken;
    m_tally.most_returns = std::max(m_tally.most_returns, returns);
    // One at the limit is lost to the source whatever happens now, so a copy takes it, and all that follows, along.
    m_met_limit = m_met_limit || (m_options.dropped_at && returns >= *m_options.dropped_at);
    if (m_closed) {
        return; // it goes back with the channel
    }
    if (m_options.worn_at && returns >= *m_options.worn_at && !m_met_limit) {
        return end(Ending::worn_out);
    }
    if (!selected) {
        return skip(delivery.delivery_tag);
    }
    if (!objection.empty() || (delivery.redelivered && was_copied(message))) {
        m_left.push_back({.tag = delivery.delivery_tag, .outcome = Outcome::keep});
        return objection.empty() ? void() : fail(objection);
    }
    if (m_selected == filter.room || !fits(message)) {
        return end(Ending::target_full);
    }
    m_bytes += message.body.size();
    m_waiting.push_back(
        {.tag = delivery.delivery_tag, .redelivered = delivery.redelivered, .message = std::move(message)});
    m_arrived.raise();
    if (++m_selected == filter.count) {
        end(Ending::complete);
    }
}

void Passage::skip(std::uint64_t tag)
{
    ++m_tally.skipped;
    m_skipped.push_back(tag);
}

bool Passage::fits(messaging::Message const& message)
{
    m_room_used += message.body.size() + (m_options.room_counts_properties ? message.encoded_properties.size() : 0);
    return !m_options.room_bytes || m_room_used <= *m_options.room_bytes;
}

/// What waits for the publisher still goes.
void Passage::end(Ending ending)
{
    m_tally.ending = ending;
    m_closed = true;
    m_arrived.raise();
}

/// What a lost channel held comes again, all of it, as a copy acknowledges nothing.
bool Passage::was_copied(messaging::Message const& message)
{
    if (m_to_come_again.empty()) {
        return false;
    }
    auto const found = m_to_come_again.find(fingerprint_of(message));
    if (found == m_to_come_again.end()) {
        return false;
    }
    if (--found->second == 0) {
        m_to_come_again.erase(found);
    }
    return true;
}

void Passage::fail(std::string const& reason)
{
    if (m_tally.failed++ == 0) {
        m_tally.first_failure = reason;
    }
    if (m_tally.failed >= m_options.most_failed) {
        m_closed = true;
        drop_waiting();
    }
}

void Passage::drop_waiting()
{
    for (auto const& one : m_waiting) {
        m_bytes -= one.message.body.size();
    }
    m_waiting.clear();
    m_arrived.raise(); // the publisher need not wait any longer when that was all
}

bool Passage::advance(std::span<pollfd const> /*waits*/, std::vector<Verdict>& verdicts)
{
    std::unique_lock lock(m_mutex);
    m_settled.clear();
    if (std::exchange(m_taken_seen, m_taken) != m_taken) {
        m_quiet_at = m_clock.now() + m_options.quiet_time;
    }
    if (m_quiet_at != base::TimePoint{} && m_clock.now() >= m_quiet_at) {
        m_quiet_at = {};
    }
    check_target(lock);
    for (auto const tag : std::exchange(m_skipped, {})) {
        ++m_kept; // from now on each message is acknowledged by itself
        verdicts.push_back(
            {.tag = tag, .outcome = m_options.filter.acknowledges_others ? Outcome::acknowledge : Outcome::keep});
    }
    for (auto const& verdict : std::exchange(m_left, {})) {
        tell(verdict, verdicts);
    }
    for (; !m_given.empty() && m_given.front().outcome && may_tell(); ++m_first, m_given.pop_front()) {
        if (m_first >= m_valid) {
            tell({.tag = m_given.front().tag, .outcome = *m_given.front().outcome}, verdicts);
        }
    }
    // With a filter the source delivers far ahead. All of that is looked at, so that none is dropped unnoticed.
    bool const reads_on = m_options.filter.selects && m_options.dropped_at;
    return !m_closed || !m_given.empty() || !m_waiting.empty() || reads_on;
}

bool Passage::expects_more() const
{
    return !m_closed && m_quiet_at != base::TimePoint{} &&
           (!m_options.count || m_told_before + m_taken < *m_options.count);
}

/// Of the first of m_given.
bool Passage::may_tell() const
{
    if (m_options.target_holds && m_first >= m_checked) {
        return false;
    }
    bool const invites_surplus =
        m_options.count && !m_options.copy && m_told_before + m_acknowledged + m_options.window >= *m_options.count;
    return m_first < m_valid || !invites_surplus || !expects_more();
}

/// Once a whole window is confirmed. What the target may have dropped of that is then still in the source.
void Passage::check_target(std::unique_lock<std::mutex>& lock)
{
    auto const end_sequence = m_first + m_given.size();
    if (!m_options.target_holds || m_checked == end_sequence || m_unsettled > 0 ||
        (m_given.size() < m_options.window && (expects_more() || !m_waiting.empty()))) {
        return;
    }
    auto const confirmed = m_confirmed;
    lock.unlock();
    bool const holds = m_options.target_holds(confirmed);
    lock.lock();
    if (!holds) {
        for (auto sequence = m_checked; sequence < end_sequence; ++sequence) {
            auto& outcome = m_given.at(sequence - m_first).outcome;
            m_tally.repeated += std::exchange(outcome, Outcome::keep) == Outcome::acknowledge ? 1U : 0U;
        }
        end(Ending::target_drops);
        drop_waiting();
    }
    m_checked = end_sequence;
}

/// One acknowledgement of several would be of what is kept before them, too.
void Passage::tell(Verdict const& verdict, std::vector<Verdict>& verdicts)
{
    bool const acknowledged = verdict.outcome == Outcome::acknowledge;
    m_tally.done += acknowledged ? 1U : 0U;
    m_acknowledged += acknowledged ? 1U : 0U;
    m_kept += acknowledged ? 0U : 1U;
    if (acknowledged && m_kept == 0 && !verdicts.empty()) {
        verdicts.back().tag = verdict.tag;
        ++verdicts.back().messages;
    } else {
        verdicts.push_back(verdict);
    }
}

void Passage::add_waits(std::vector<pollfd>& waits) const
{
    waits.push_back({.fd = m_settled.fd(), .events = POLLIN, .revents = 0});
}

base::TimePoint Passage::wake_at() const
{
    std::lock_guard const lock(m_mutex);
    return !m_given.empty() && expects_more() ? m_quiet_at : base::k_never;
}

bool Passage::busy() const
{
    std::lock_guard const lock(m_mutex);
    return !m_waiting.empty() || !m_given.empty();
}

std::size_t Passage::held() const
{
    std::lock_guard const lock(m_mutex);
    return m_bytes;
}

void Passage::forget()
{
    std::lock_guard const lock(m_mutex);
    drop_waiting();
    m_left.clear();
    m_skipped.clear();
    m_tally.skipped = m_options.filter.acknowledges_others ? m_tally.skipped : 0; // they come again
    m_selected = m_options.copy ? m_published.size() : m_tally.done;
    m_told_before += m_options.copy ? 0 : m_kept + m_acknowledged; // a copy reads all of them again
    m_kept = 0;
    m_taken = m_taken_seen = 0;
    m_settled.raise(); // for what only waited for more messages
    m_valid = m_first + m_given.size();
    if (m_options.copy) {
        m_to_come_again.clear();
        for (auto const one : m_published) {
            ++m_to_come_again[one];
        }
    } else { // nor does anybody know whether the last acknowledgements arrived
        m_tally.repeated += std::min(m_given.size() + std::exchange(m_acknowledged, 0), m_options.window);
    }
}

void Passage::wind_down(base::TimePoint /*until*/)
{
    std::lock_guard const lock(m_mutex);
    m_closed = true;
    m_settled.raise(); // for acknowledgements that waited for more messages
    drop_waiting();
}

} // namespace rmqha::transfer
