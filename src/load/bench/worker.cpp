#include "bench/worker.hpp"

#include <algorithm>
#include <ctime>
#include <future>
#include <utility>

namespace rmqha::bench {

using namespace std::chrono_literals;

namespace {

constexpr auto k_worker_turn = 10ms; ///< at most between looks at what is wanted, and between reports
constexpr int k_worker_diallers = 4;

base::Duration thread_cpu()
{
    timespec used{};
    ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
    return std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec);
}

/// The part of `total` that falls to one of `of`.
std::uint64_t share(std::uint64_t total, std::size_t index, std::size_t of)
{
    return total / of + (index < total % of ? 1 : 0);
}

} // namespace

Worker::Worker(Load const& load, std::size_t index, World world)
    : m_load(load), m_index(index), m_world(std::move(world))
{
    add_consumers();
    add_producers();
    m_thread = std::thread([this] { run(); });
}

Worker::~Worker()
{
    m_abort.request();
    if (m_thread.joinable()) {
        m_thread.join();
    }
}

void Worker::add_producers()
{
    for (std::size_t i = m_index; i < m_load.producers; i += m_load.threads) {
        m_producers.push_back(
            std::make_unique<Producer>(m_load.publishing, static_cast<std::uint16_t>(i), m_world.clock, m_measures));
        m_clients.push_back(m_producers.back().get());
    }
}

void Worker::add_consumers()
{
    for (auto queue = m_index; queue < m_load.queues.size(); queue += m_load.threads) {
        for (auto i = queue; i < m_load.consumers; i += m_load.queues.size()) {
            if (i == queue || m_load.consuming.streams) { // each reader of a stream gets everything
                m_arrivals.push_back(std::make_unique<Arrivals>(m_load.publishing.routing, queue));
            }
            m_consumers.push_back(std::make_unique<Consumer>(m_load.consuming, m_load.queues[queue], *m_arrivals.back(),
                                                             m_world.clock, m_measures));
            m_clients.push_back(m_consumers.back().get());
        }
    }
}

void Worker::run()
{
    try {
        Loop loop(m_clients, std::min(k_worker_diallers, static_cast<int>(m_clients.size())),
                  {m_world.dialling, m_world.clock, m_abort, [this](Loop::Change const& change) {
                       if (!change.loss.empty()) {
                           m_world.note(fmt::format("lost {}: {}", config::label(change.node), change.loss));
                       }
                   }});
        while (!m_over) {
            serve(loop);
        }
        for (auto const& one : m_consumers) {
            one->finish();
        }
        m_done = m_world.clock.now();
        loop.close();
        m_losses = loop.losses();
        end_intervals(base::k_never);
    } catch (base::Interrupted const&) { // as asked
    } catch (...) {
        std::lock_guard const lock(m_mutex);
        m_error = std::current_exception();
        m_state.failed = true;
        m_wishes.clear(); // who waits for them learns that they broke
    }
}

void Worker::serve(Loop& loop)
{
    if (m_wished.exchange(false)) {
        std::unique_lock lock(m_mutex);
        auto const wishes = std::exchange(m_wishes, {});
        lock.unlock();
        for (auto const& wish : wishes) {
            wish();
        }
        loop.rouse();
    }
    auto now = m_world.clock.now();
    if (m_times && now >= m_times->end_of(m_interval)) { // before anything of the next is done
        m_busy = loop.busy();
        end_intervals(now);
    }
    loop.turn(std::min(now + k_worker_turn, m_times ? m_times->end_of(m_interval) : base::k_never));
    now = m_world.clock.now();
    if (m_times && now >= m_times->end && !std::exchange(m_ended, true)) {
        loop.rouse(); // for what was due until now
        loop.turn(base::TimePoint::min());
        for (auto const& one : m_producers) {
            one->finish();
        }
    }
    m_measures.busy = loop.busy() - m_busy;
    if (m_times && !m_settled && settled(loop)) {
        m_settled = now;
        m_told = {};
    }
    if (now - m_told >= k_worker_turn) {
        m_told = now;
        tell(loop);
    }
}

void Worker::start()
{
    for (auto const& one : m_producers) {
        one->silence().count_from(m_times->measured);
    }
    for (auto const& one : m_arrivals) {
        one->silence.count_from(m_times->measured);
    }
    for (auto const& one : m_consumers) { // what has been measured by then is not lost with a queue
        one->become_dispensable(m_world.note);
    }
    auto const rate = m_load.rate.share(m_load.producers);
    for (std::size_t i = 0; i < m_producers.size(); ++i) {
        auto const number = m_index + i * m_load.threads;
        auto begin = m_times->begin;
        if (rate.limited()) { // side by side, not all at once
            begin += std::chrono::duration_cast<base::Duration>(
                std::chrono::duration<double>(static_cast<double>(number) / m_load.rate.to));
        }
        m_producers[i]->publish({rate, begin}, m_times->end,
                                m_load.count ? share(*m_load.count, number, m_load.producers) : UINT64_MAX);
    }
}

/// Ends the current interval and those that have passed unnoticed.
void Worker::end_intervals(base::TimePoint now)
{
    for (auto const& one : m_producers) {
        m_measures.blocked = m_measures.blocked || one->blocked();
    }
    auto const cpu = thread_cpu();
    m_measures.cpu = cpu - std::exchange(m_cpu, cpu);
    auto const next = now == base::k_never || !m_times ? m_interval + 1 : m_times->interval_at(now);
    m_before += m_measures.counts;
    std::lock_guard const lock(m_mutex);
    for (; m_interval < next; ++m_interval) {
        m_finished.push_back({.interval = m_interval, .measures = std::exchange(m_measures, Measures{})});
    }
}

bool Worker::settled(Loop const& loop) const
{
    return std::ranges::all_of(m_producers,
                               [](auto const& one) { return one->finished() && one->unconfirmed() == 0; }) &&
           loop.unsent() == 0;
}

void Worker::tell(Loop const& loop)
{
    auto counts = m_before;
    counts += m_measures.counts;
    std::uint64_t arrived = 0;
    std::uint64_t missing = 0;
    std::uint64_t foreign = 0;
    for (auto const& one : m_arrivals) {
        arrived += one->distinct();
        foreign += one->strangers();
        missing += m_claims ? one->missing(*m_claims) : 0;
    }
    std::lock_guard const lock(m_mutex);
    m_state = {.open = loop.open(),
               .counts = counts,
               .arrived = arrived,
               .settled = m_settled,
               .missing = m_claims ? std::optional(missing) : std::nullopt,
               .foreign = foreign};
}

Part::State Worker::state()
{
    std::lock_guard const lock(m_mutex);
    return m_state;
}

void Worker::ask(std::function<void()> wish)
{
    auto done = std::make_shared<std::promise<void>>(); // the wish's alone: it breaks with it
    auto const answer = done->get_future();
    {
        std::lock_guard const lock(m_mutex);
        if (m_state.failed) {
            return;
        }
        m_wishes.emplace_back([mine = std::move(wish), done = std::move(done)] {
            mine();
            done->set_value();
        });
    }
    m_wished = true;
    answer.wait();
}

void Worker::publish(Times const& times)
{
    ask([&] {
        bool const first = !m_times;
        m_times = times;
        if (first) {
            start();
        }
    });
}

void Worker::collect_claims(std::vector<Claim>& claims)
{
    ask([&] {
        for (std::size_t i = 0; i < m_producers.size(); ++i) {
            m_producers[i]->give_up();
            claims[m_index + i * m_load.threads] = m_producers[i]->claim();
        }
    });
}

void Worker::expect(std::shared_ptr<std::vector<Claim> const> claims)
{
    ask([&] {
        m_claims = std::move(claims);
        m_told = {};
    });
}

std::vector<Part::Finished> Worker::take_intervals()
{
    std::lock_guard const lock(m_mutex);
    return std::exchange(m_finished, {});
}

Part::Findings Worker::finish()
{
    m_over = true;
    m_thread.join();
    if (m_error) {
        std::rethrow_exception(m_error);
    }
    return findings();
}

Part::Findings Worker::findings() const
{
    Findings found{.reconnects = m_losses};
    auto const add_gaps = [&](Outage::Side side, Silence const& silence, base::Duration& longest) {
        for (auto const& gap : silence.gaps()) {
            auto const end = gap.began + gap.length;
            if (m_times && end > m_times->measured) {
                auto const began = std::max(gap.began, m_times->measured); // a warm-up is not told of
                found.outages.push_back({.side = side, .at = began - m_times->measured, .length = end - began});
            }
        }
        longest = std::max(longest, silence.longest());
    };
    for (auto const& producer : m_producers) {
        found.in_doubt += producer->in_doubt();
        add_gaps(Outage::Side::publish, producer->silence(), found.longest_publish_gap);
    }
    for (auto const& arrivals : m_arrivals) {
        found.duplicated += arrivals->duplicated();
        found.reordered += arrivals->reordered();
        auto const missing = m_claims ? arrivals->missing(*m_claims) : 0;
        found.missing.emplace_back(arrivals->queue(), missing);
        add_gaps(Outage::Side::consume, arrivals->silence, found.longest_consume_gap);
        if (missing > 0) {
            auto const began = std::max(arrivals->silence.last(), m_times->measured);
            if (m_done - began > found.last_silence.length) {
                found.last_silence.at = began - m_times->measured;
                found.last_silence.length = m_done - began;
            }
        }
    }
    return found;
}

} // namespace rmqha::bench
