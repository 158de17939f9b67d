#include "site/readings.hpp"
#include "site/watermark.hpp"
#include "support/catch.hpp"

#include <algorithm>
#include <deque>
#include <random>

using namespace rmqha;
using namespace std::chrono_literals;

namespace {

base::TimePoint at_second(int second)
{
    return base::TimePoint{} + 1h + std::chrono::seconds(second);
}

/// A queue with one consumer and a link, second by second. A message is the second in which it came.
class SimulatedQueue {
public:
    static constexpr int k_timeout = 60;

    explicit SimulatedQueue(unsigned seed) : m_dice(seed), m_requeues_to_back(seed % 2 == 0) {}

    site::Sample step(int now)
    {
        if (roll(100) == 0) {
            m_publish_rate = roll(6);
            m_prefetch = roll(4) * 10;
            m_link_rate = roll(4) * 5;
            m_requeues = roll(3) == 0;
        }
        m_ready.insert(m_ready.end(), m_publish_rate, {now});
        m_buffered += m_publish_rate;
        auto const crossed = std::min(m_buffered, m_link_rate);
        m_buffered -= crossed;
        m_received += crossed;
        for (; m_held.size() < m_prefetch && !m_ready.empty(); m_ready.pop_front()) {
            m_redeliveries += m_ready.front().due > 0 ? 1U : 0U;
            m_held.push_back({m_ready.front().came, now + static_cast<int>(roll(50) == 0 ? roll(k_timeout) : roll(3))});
        }
        std::erase_if(m_held, [&](Message const& message) {
            if (message.due <= now && m_requeues && roll(3) == 0) {
                m_ready.insert(m_requeues_to_back ? m_ready.end() : m_ready.begin(), message);
            }
            return message.due <= now;
        });
        m_reported.push_back(m_redeliveries);
        m_reported.pop_front();
        return {.time = at_second(now),
                .as_of = at_second(now),
                .ready = m_ready.size(),
                .unacknowledged = m_held.size(),
                .total = m_ready.size() + m_held.size(),
                .has_consumers = m_prefetch > 0,
                .redeliveries = m_reported.front(),
                .consumer_timeout = std::chrono::seconds(k_timeout),
                .in_order = true,
                .received = m_received,
                .in_transit = m_buffered,
                .in_transit_as_of = at_second(now)};
    }

    bool has_message_before(base::TimePoint time) const
    {
        auto const is_older = [&](Message const& message) { return at_second(message.came) < time; };
        return std::ranges::any_of(m_ready, is_older) || std::ranges::any_of(m_held, is_older);
    }

private:
    struct Message {
        int came = 0;
        int due = 0;
    };

    std::uint64_t roll(std::uint64_t sides) { return m_dice() % sides; }

    std::mt19937 m_dice;
    bool m_requeues_to_back;
    bool m_requeues = false;
    std::uint64_t m_publish_rate = 3;
    std::uint64_t m_prefetch = 10;
    std::uint64_t m_link_rate = 10;
    std::deque<Message> m_ready;
    std::vector<Message> m_held;
    std::uint64_t m_buffered = 0;
    std::uint64_t m_received = 0;
    std::uint64_t m_redeliveries = 0;
    std::deque<std::uint64_t> m_reported = std::deque<std::uint64_t>(10); ///< statistics are late
};

/// Ten messages a second, behind a backlog of 100.
site::Sample backlog_at(int second)
{
    return {.time = at_second(second),
            .as_of = at_second(second),
            .ready = 100,
            .unacknowledged = 5,
            .total = 105,
            .has_consumers = true,
            .in_order = true,
            .received = 10U * static_cast<std::uint64_t>(second),
            .in_transit = 0,
            .in_transit_as_of = at_second(second)};
}

base::TimePoint finished_after_a_minute(std::optional<base::milliseconds> max_hold,
                                        std::function<void(site::Sample&)> const& change)
{
    site::Watermark watermark(max_hold);
    for (int second = 0; second <= 60; ++second) {
        auto sample = backlog_at(second);
        change(sample);
        watermark.add(sample);
    }
    return watermark.finished_before();
}

} // namespace

TEST_CASE("the watermark never passes a message that the queue still has", "[site]")
{
    int advances_while_busy = 0;
    for (unsigned seed = 1; seed <= 60; ++seed) {
        SimulatedQueue queue(seed);
        site::Watermark watermark({});
        for (int second = 1; second <= 2000; ++second) {
            auto const sample = queue.step(second);
            auto const before = watermark.finished_before();
            if (second % 5 == 0) {
                watermark.add(sample);
            }
            if (watermark.finished_before() != before) {
                CAPTURE(seed, second);
                REQUIRE_FALSE(queue.has_message_before(watermark.finished_before()));
                advances_while_busy += sample.ready > 0 ? 1 : 0;
            }
        }
    }
    CHECK(advances_while_busy > 100);
}

TEST_CASE("a backlog is trimmed by --max-hold only while its progress is known", "[site]")
{
    constexpr base::TimePoint k_nothing{};
    CHECK(finished_after_a_minute(10s, [](auto&) {}) == at_second(26));
    CHECK(finished_after_a_minute({}, [](auto&) {}) == k_nothing);
    CHECK(finished_after_a_minute(10s, [](auto& sample) { sample.in_order = false; }) == k_nothing);
    CHECK(finished_after_a_minute(10s, [](auto& sample) { sample.has_consumers = false; }) == k_nothing);
    CHECK(finished_after_a_minute(10s, [](auto& sample) { sample.in_transit.reset(); }) == k_nothing);
    CHECK(finished_after_a_minute(10s, [](auto& sample) { sample.in_transit = 600 - sample.received; }) == k_nothing);
    CHECK(finished_after_a_minute(10s, [](auto& sample) { ++sample.total; }) == k_nothing);
}

TEST_CASE("a delay queue is trimmed by its TTL, unless it holds messages back or stands still", "[site]")
{
    auto const finished = [](std::function<void(site::Sample&)> const& change) {
        return finished_after_a_minute({}, [&](site::Sample& sample) {
            sample.has_consumers = false;
            sample.unacknowledged = 0;
            sample.total = sample.ready;
            sample.message_ttl = 20s;
            change(sample);
        });
    };
    CHECK(finished([](auto&) {}) == at_second(28));
    CHECK(finished([](auto& sample) { sample.message_ttl.reset(); }) == base::TimePoint{});
    CHECK(finished([](auto& sample) { ++sample.total; }) == base::TimePoint{});
    CHECK(finished([](auto& sample) { sample.total = sample.ready = sample.received + 1; }) == base::TimePoint{});
}

TEST_CASE("a hold that is longer than the history has room for still ends", "[site]")
{
    site::Watermark watermark(1h);
    for (int second = 0; second <= 4000; ++second) {
        watermark.add(backlog_at(second));
    }
    CHECK(watermark.finished_before() > at_second(300));
    CHECK(watermark.finished_before() < at_second(400));
}

TEST_CASE("a quorum queue's length counts only from the ticks of its present leader", "[site]")
{
    site::Freshness freshness;
    site::Reading const reading{.leader = "a"};
    CHECK_FALSE(freshness.as_of(reading, 1, at_second(0)));
    CHECK_FALSE(freshness.as_of(reading, 2, at_second(20)));
    CHECK(freshness.as_of(reading, 3, at_second(40)) == at_second(10));
    CHECK(freshness.as_of(reading, 3, at_second(600)) == at_second(10));
    CHECK_FALSE(site::Freshness(freshness).as_of({.leader = "b"}, 4, at_second(620)));
    CHECK_FALSE(site::Freshness(freshness).as_of(reading, 1, at_second(620)));
    CHECK_FALSE(freshness.as_of(reading, {}, at_second(620)));
}
