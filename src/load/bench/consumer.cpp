#include "bench/consumer.hpp"

#include "amqp/buffer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::bench {

Consumer::Consumer(Consuming const& consuming, std::string queue, Arrivals& arrivals, base::Clock const& clock,
                   Measures& measures)
    : m_consuming(consuming), m_queue(std::move(queue)), m_arrivals(arrivals), m_clock(clock), m_measures(measures)
{
}

void Consumer::prepare(amqp::Channel& channel, std::uint32_t frame_max, base::TimePoint deadline)
{
    m_arriving = std::make_unique<amqp::ArrivingFrames>(frame_max);
    m_early.clear();
    m_seen = 0;
    m_acked = 0;
    m_holds_foreign = false;
    m_later.clear();
    m_cancelled = false;
    if (m_consuming.prefetch > 0) {
        channel.set_prefetch(m_consuming.prefetch, deadline);
    }
    amqp::ConsumeOptions options{.no_ack = m_consuming.ack_every == 0};
    if (m_consuming.streams) {
        amqp::Value from{"next"};
        if (m_offset) {
            from.data = static_cast<std::int64_t>(*m_offset + 1);
        } else if (m_subscribed) { // "next" would pass over what came since
            from.data = amqp::Timestamp{*m_subscribed};
        } else {
            auto const now = m_clock.wall().time_since_epoch();
            m_subscribed = static_cast<std::uint64_t>(std::chrono::floor<std::chrono::seconds>(now).count());
        }
        options.arguments.push_back({"x-stream-offset", std::move(from)});
    }
    channel.consume(m_queue, options, deadline);
}

void Consumer::begin()
{
    m_begun = true;
    m_lost_at.reset();
    auto const early = std::exchange(m_early, {});
    take(early);
}

void Consumer::lost()
{
    m_begun = false;
    m_lost_at = m_clock.now();
    m_newest.clear(); // what was under way is put back, and comes in whatever order
}

void Consumer::become_dispensable(std::function<void(std::string const&)> note)
{
    if (m_consuming.wanted == nullptr) {
        m_farewell = std::move(note);
    }
}

void Consumer::unreachable(base::Error const& error)
{
    if (!m_farewell || error.code() != base::ExitCode::data) { // not gone: the login may be refused
        throw base::Error(error);
    }
    m_farewell(fmt::format("continuing without a consumer for queue \"{}\": {}", m_queue, error.what()));
}

void Consumer::finish()
{
    m_finishing = true;
    if (m_lost_at && m_arrivals.silence.last() <= *m_lost_at) { // nor did others have anything out of the queue
        m_arrivals.silence.wait_since(*m_lost_at);
        m_arrivals.silence.finish(m_clock.now());
    }
}

bool Consumer::ack_is_due() const noexcept
{
    auto const open = m_seen - m_acked;
    return m_consuming.ack_every > 0 && open > 0 && (open >= m_consuming.ack_every || m_finishing || m_holds_foreign);
}

base::TimePoint Consumer::due() const
{
    return ack_is_due() || !m_later.empty() ? base::TimePoint::min() : base::k_never;
}

void Consumer::write_frames(amqp::Buffer& out)
{
    if (ack_is_due()) {
        amqp::append_ack(out, m_seen);
        m_acked = m_seen;
    }
    for (auto const tag : m_later) {
        amqp::append_single_ack(out, tag);
    }
    m_later.clear();
}

std::size_t Consumer::read_frames(std::span<char const> arrived)
{
    auto const taken = m_arriving->read(arrived);
    auto const& arrivals = m_arriving->arrivals();
    if (m_begun) {
        take(arrivals);
    } else {
        m_early.insert(m_early.end(), arrivals.begin(), arrivals.end());
    }
    return taken;
}

/// How many of those that arrived are wanted.
std::size_t Consumer::claim(std::size_t arrived) const noexcept
{
    if (m_consuming.wanted == nullptr) {
        return arrived;
    }
    auto left = m_consuming.wanted->load();
    while (!m_consuming.wanted->compare_exchange_weak(left, left - std::min<std::uint64_t>(left, arrived))) {
    }
    return std::min<std::uint64_t>(left, arrived);
}

void Consumer::take(std::span<amqp::Arrival const> arrivals)
{
    arrivals = arrivals.first(claim(arrivals.size()));
    if (arrivals.empty()) {
        return;
    }
    auto const now = m_clock.now();
    for (auto const& one : arrivals) {
        if (!take(one, now)) {
            m_holds_foreign = true;
        } else if (m_holds_foreign) {
            m_later.push_back(one.tag);
        } else {
            m_seen = one.tag;
        }
    }
    m_offset = arrivals.back().stream_offset;
}

bool Consumer::take(amqp::Arrival const& arrival, base::TimePoint now)
{
    auto stamp = Stamp::decode(arrival.head, now - m_consuming.clock_ahead);
    stamp.due += m_consuming.clock_ahead;
    bool const is_foreign =
        arrival.body_size < Stamp::k_size || stamp.run != m_consuming.run || stamp.producer >= m_consuming.producers;
    if (!is_foreign || !m_consuming.spares_foreign) {
        ++m_measures.counts.consumed;
        m_measures.counts.consumed_bytes += arrival.body_size;
    }
    if (is_foreign) {
        m_arrivals.take_stranger();
        return !m_consuming.spares_foreign;
    }
    m_arrivals.take(stamp, arrival.redelivered, m_newest);
    if (!arrival.redelivered) { // else it may have been with another consumer meanwhile
        m_measures.consume.record(now - stamp.due);
    }
    m_arrivals.silence.end(now, stamp.due);
    return true;
}

void Consumer::on_cancel(std::string const& /*consumer_tag*/)
{
    m_cancelled = true;
}

} // namespace rmqha::bench
