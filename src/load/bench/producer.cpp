#include "bench/producer.hpp"

#include "amqp/buffer.hpp"

#include <algorithm>
#include <utility>

namespace rmqha::bench {

namespace {

// One send() costs about as much as encoding a hundred small messages; beyond these nothing more is gained.
constexpr std::uint64_t k_most_messages = 1024;
constexpr std::size_t k_most_bytes = 64U << 10U;
constexpr auto k_pause = base::milliseconds(10); // after a nack: what refuses one message refuses the next as well

} // namespace

Producer::Producer(Publishing const& publishing, std::uint16_t number, base::Clock const& clock, Measures& measures)
    : m_publishing(publishing),
      m_number(number),
      m_clock(clock),
      m_measures(measures),
      m_filler(publishing.sizes.greatest() - Stamp::k_size, 'x'),
      m_sizes(publishing.sizes, number),
      m_ring(std::max<std::size_t>(publishing.window, 1))
{
}

void Producer::publish(Schedule const& schedule, base::TimePoint end, std::uint64_t count)
{
    m_schedule = schedule;
    m_end = end;
    m_count = count;
}

void Producer::prepare(amqp::Channel& channel, std::uint32_t frame_max, base::TimePoint deadline)
{
    amqp::Properties properties;
    properties.delivery_mode = m_publishing.persistent ? std::optional<std::uint8_t>(2) : std::nullopt;
    m_frames.clear();
    m_greatest = 0;
    for (auto const& key : m_publishing.keys) {
        m_frames.emplace_back(amqp::Publication{.exchange = m_publishing.exchange,
                                                .routing_key = key,
                                                .mandatory = m_publishing.mandatory,
                                                .properties = properties,
                                                .body = {}},
                              frame_max);
        m_greatest = std::max(m_greatest, m_frames.back().size_of(Stamp::k_size + m_filler.size()));
    }
    m_arriving = std::make_unique<amqp::ArrivingFrames>(frame_max);
    if (m_publishing.window > 0) {
        channel.select_confirms(deadline);
    }
}

void Producer::begin()
{
    m_first = m_next;
    m_open = true;
}

void Producer::lost()
{
    if (m_open && !finished() && !m_schedule.limited()) {
        m_silence.wait_since(m_clock.now());
    }
    m_ring.end([this](std::uint64_t tag, base::TimePoint due, std::uint64_t count) {
        m_silence.wait_since(due);
        fail(m_first + tag - 1, count);
        m_in_doubt += count;
    });
    m_in_doubt -= std::exchange(m_returned, {}).size();
    m_open = false;
    m_blocked = false;
    m_waiting = false;
    if (m_refused_since) { // a queue that is full refuses over any connection
        m_refused_since.reset();
        m_patience = std::min<base::Duration>(2 * m_patience, std::chrono::seconds(10));
    }
}

void Producer::finish()
{
    auto const now = m_clock.now();
    if (m_schedule.limited() && m_publishing.window > 0) {
        constexpr std::uint64_t k_steps = 1000; // there may be very many
        auto const unsent = due_before(std::min(now, m_end));
        auto const step = unsent / k_steps + 1;
        for (std::uint64_t i = 0; i < unsent; i += step) {
            auto const waited = now - m_schedule.due(m_next + i);
            m_measures.confirm.record(waited, std::min(step, unsent - i));
            if (m_publishing.consumed) {
                m_measures.consume.record(waited, std::min(step, unsent - i));
            }
        }
    }
    m_count = m_next;
}

/// How many messages that are not sent yet were due before that time.
std::uint64_t Producer::due_before(base::TimePoint time) const
{
    auto const left = m_count - m_next;
    auto const is_due = [&](std::uint64_t place) { return place < left && m_schedule.due(m_next + place) < time; };
    std::uint64_t low = 0; // all before are due
    std::uint64_t high = 1;
    while (is_due(high - 1)) {
        low = high;
        high *= 2;
    }
    while (low < high) {
        auto const middle = low + (high - low) / 2;
        if (is_due(middle)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

void Producer::give_up()
{
    finish();
    lost();
    m_silence.finish(m_clock.now());
}

/// How many messages the window, and what is left to publish, allow now.
std::uint64_t Producer::allowance() const noexcept
{
    if (!m_open || m_blocked || finished()) {
        return 0;
    }
    auto const left = m_count - m_next;
    if (m_publishing.window == 0) {
        return left;
    }
    auto const free = m_ring.free();
    // Answering every few confirms with a few messages costs a third of the throughput: wait until it is worth it.
    return m_waiting && free * 2 < m_publishing.window ? 0 : std::min<std::uint64_t>(free, left);
}

base::TimePoint Producer::due() const
{
    if (allowance() == 0) {
        return base::k_never;
    }
    return m_schedule.limited() ? std::max(m_schedule.due(m_next), m_not_before) : m_not_before;
}

std::string_view Producer::useless() const
{
    bool const refused = m_refused_since && m_clock.now() - *m_refused_since > m_patience;
    return refused ? "it rejected all messages" : "";
}

void Producer::write_frames(amqp::Buffer& out)
{
    auto left = std::min(allowance(), k_most_messages);
    if (left == 0 || !out.empty()) { // what the peer has not taken yet comes first
        return;
    }
    auto const now = m_clock.now();
    if (now < m_not_before) {
        return;
    }
    bool const paced = m_schedule.limited();
    if (now >= m_end && !paced) {
        finish();
        return;
    }
    auto const first_due = paced ? m_schedule.due(m_next) : now;
    char* const begin = out.reserve(k_most_bytes + m_greatest).data();
    char* to = begin;
    auto const before = m_next;
    for (auto due = first_due;
         left > 0 && due <= now && due < m_end && static_cast<std::size_t>(to - begin) < k_most_bytes; --left) {
        auto const size = m_sizes.next();
        auto const stamp = Stamp{m_publishing.run, m_number, m_next, due - m_publishing.clock_ahead}.encode();
        auto const& frames = m_frames[m_frames.size() == 1 ? 0 : m_publishing.routing.queue_of(m_number, m_next)];
        to = frames.write(to, {stamp.data(), stamp.size()}, std::string_view(m_filler).substr(0, size - stamp.size()));
        m_measures.counts.published_bytes += size;
        if (m_publishing.window > 0) {
            m_ring.add(due);
        }
        ++m_next;
        if (paced) {
            m_measures.delay.record(now - due);
            due = m_schedule.due(m_next);
        }
    }
    out.commit(static_cast<std::size_t>(to - begin));
    m_measures.counts.published += m_next - before;
    if (m_publishing.window == 0 && m_next > before) {
        m_silence.end(now, first_due);
    }
    m_waiting = m_publishing.window > 0 && m_ring.free() == 0;
    if (now >= m_end) { // what was due before, and could go out at once, has
        finish();
    }
}

std::size_t Producer::read_frames(std::span<char const> arrived)
{
    auto const taken = m_arriving->read(arrived);
    if (!m_arriving->confirms().empty()) {
        auto const now = m_clock.now();
        for (auto const& one : m_arriving->confirms()) {
            confirm(one, now);
        }
    }
    return taken;
}

void Producer::confirm(amqp::Confirm const& confirm, base::TimePoint now)
{
    m_ring.confirm(confirm, [&](std::uint64_t tag, base::TimePoint due, std::uint64_t count) {
        auto const first = m_first + tag - 1;
        if (!confirm.positive) {
            m_measures.counts.nacked += count;
            fail(first, count);
            m_refused_since = m_refused_since.value_or(now);
            m_not_before = now + k_pause;
            return;
        }
        m_refused_since.reset();
        m_patience = k_patience;
        auto const returned = std::erase_if(m_returned, [&](std::uint64_t number) {
            bool const here = number - first < count;
            if (here) {
                fail(number, 1);
            }
            return here;
        });
        m_measures.counts.confirmed += count - returned;
        m_measures.confirm.record(now - due, count - returned);
        m_silence.end(now, due);
    });
}

void Producer::on_return(amqp::Returned&& returned)
{
    Stamp::Bytes bytes{};
    std::copy_n(returned.body.data(), std::min(bytes.size(), returned.body.size()), bytes.data());
    auto const number = Stamp::decode(bytes, m_clock.now()).number;
    ++m_measures.counts.returned;
    if (m_publishing.window > 0) {
        m_returned.push_back(number); // its confirm follows
    } else {
        fail(number, 1);
    }
}

void Producer::on_blocked(std::string const& /*reason*/)
{
    m_blocked = true;
}

void Producer::on_unblocked()
{
    m_blocked = false;
}

void Producer::fail(std::uint64_t number, std::uint64_t count)
{
    if (!m_failed.empty() && m_failed.back().first + m_failed.back().count == number) {
        m_failed.back().count += count;
    } else {
        m_failed.push_back({.first = number, .count = count});
    }
}

} // namespace rmqha::bench
