#include "bench/run.hpp"

#include "base/error.hpp"
#include "base/units.hpp"
#include "bench/account.hpp"
#include "bench/limit.hpp"
#include "bench/worker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <map>
#include <memory>

namespace rmqha::bench {

using namespace std::chrono_literals;

namespace {

using Claims = std::vector<Claim>;

constexpr auto k_turn = 5ms; // between looks at the parts
constexpr auto k_hurry = 5s; // what is left of each wait after a stop or the deadline

class Run {
public:
    Run(Load const& load, RunWorld const& world, Parts parts) : m_load(load), m_world(world), m_parts(std::move(parts))
    {
    }

    Result result()
    {
        await_connections();
        publish();
        m_world.published();
        settle();
        drain();
        m_result.late = late(); // what follows is tidying up
        for (auto const& part : m_parts) {
            m_found.push_back(part->finish());
        }
        collect();
        collect_rest();
        sum_up();
        return std::move(m_result);
    }

private:
    template <typename Of>
    std::uint64_t sum(Of const& of) const
    {
        std::uint64_t total = 0;
        for (auto const& part : m_parts) {
            total += of(part->state());
        }
        return total;
    }
    /// Whether every message is published and answered.
    bool all_settled() const
    {
        return std::ranges::all_of(m_parts, [](auto const& part) { return part->state().settled.has_value(); });
    }

    /// Whether a load that is a number of messages is over: with nobody publishing, that is how many are to come.
    bool all_counted() const
    {
        return m_load.count && (m_load.producers > 0 ? all_settled() : sum([](auto const& state) {
                                                                           return state.counts.consumed;
                                                                       }) >= *m_load.count);
    }
    bool late() const { return m_world.clock.now() >= m_world.deadline; }
    /// Whether consumers hold messages of others, which go back when the run ends.
    bool holds_foreign() const
    {
        return m_load.consuming.spares_foreign && sum([](auto const& state) { return state.foreign; }) > 0;
    }
    bool hurried() const { return m_world.stop.requested() || late() || holds_foreign(); }

    void await_connections();
    void publish();
    void settle();
    void drain();
    void turn();
    void tell(std::string const& phase);
    void collect();
    void collect_rest();
    void add(std::size_t interval, Measures const& measures);
    void sum_up();

    Load const& m_load;
    RunWorld const& m_world;
    base::Stop const m_never; ///< for waits that a stop of the run must not end
    Parts m_parts;
    bool m_lost = false;    ///< one of them
    bool m_read_all = true; ///< consumers were given the time to
    Times m_times;
    std::shared_ptr<Claims const> m_claims;
    std::map<std::size_t, std::pair<Measures, std::size_t>> m_collected; ///< by interval: from how many parts
    std::vector<Part::Findings> m_found;
    std::vector<base::Duration> m_busy; ///< by part
    base::TimePoint m_told;
    Result m_result;
};

/// Looks after the parts, and waits a little.
void Run::turn()
{
    m_world.clock.sleep_until(m_world.clock.now() + k_turn, m_never);
    for (auto const& part : m_parts) {
        auto const state = part->state();
        if (state.failed) {
            part->finish(); // throws what it was
        }
        m_lost = m_lost || state.lost;
    }
    collect();
}

void Run::tell(std::string const& phase)
{
    constexpr auto k_readable = 100ms;
    if (m_world.clock.now() - m_told > k_readable) {
        m_told = m_world.clock.now();
        m_world.phase(phase);
    }
}

void Run::await_connections()
{
    auto const all = m_load.producers + m_load.consumers;
    for (std::uint64_t open = 0; open < all;) {
        m_world.stop.throw_if_requested();
        if (late()) {
            throw base::Error(base::ExitCode::timeout, "the deadline passed before all connections were open",
                              "Allow more time with --deadline, or omit it.");
        }
        tell(fmt::format("{} of {} connections open", base::format_count(open), base::format_count(all)));
        turn();
        open = sum([](auto const& state) { return state.open; });
    }
}

void Run::publish()
{
    auto const now = m_world.clock.now();
    auto const begin = now + m_world.notice;
    auto const measured = begin + (m_load.count ? base::Duration{} : m_load.warm_up);
    m_times = {.begin = begin, .measured = measured, .end = m_load.count ? base::k_never : measured + m_load.duration};
    m_result.started =
        m_world.clock.wall() + std::chrono::duration_cast<std::chrono::system_clock::duration>(measured - now);
    m_result.warm_up = measured - begin;
    m_result.stopped_by = !m_load.count           ? "the duration was over"
                          : m_load.producers == 0 ? "all messages were consumed"
                                                  : "all messages were published";
    for (auto const& part : m_parts) {
        part->publish(m_times);
    }
    while (m_world.clock.now() < m_times.end && !m_lost && !all_counted()) {
        if (m_world.stop.requested() || late()) {
            m_result.stopped_by = late() ? "the deadline had passed" : "it was interrupted";
            break;
        }
        if (holds_foreign()) {
            m_result.stopped_by = "a message of another publisher arrived";
            m_result.met_foreign = true;
            break;
        }
        turn();
    }
    if (m_lost) {
        m_result.stopped_by = "an agent was lost";
    }
    auto end = std::min(m_times.end, m_world.clock.now() + m_world.notice);
    if (m_load.producers > 0 && all_counted()) {
        end = measured;
        for (auto const& part : m_parts) {
            end = std::max(end, *part->state().settled);
        }
    }
    if (end != m_times.end) {
        m_times.end = end;
        m_times.measured = std::min(measured, end); // ended in the warm-up, there is nothing measured
        for (auto const& part : m_parts) {
            part->publish(m_times);
        }
    }
    m_result.duration = std::max(end - measured, base::Duration{});
}

/// Waits for the last confirms.
void Run::settle()
{
    tell("waiting for the last confirms");
    std::uint64_t before = 0;
    auto since = m_world.clock.now();
    std::optional<base::TimePoint> hurried_since;
    while (!all_settled()) {
        turn();
        auto const now = sum([](auto const& state) { return state.counts.confirmed; });
        auto const time = m_world.clock.now();
        since = now != before ? time : since;
        before = now;
        hurried_since = hurried_since || !hurried() ? hurried_since : time;
        if (time - since > m_load.patience || (hurried_since && time - *hurried_since > k_hurry)) {
            break;
        }
    }
    Claims claims(m_load.producers);
    for (auto const& part : m_parts) {
        part->collect_claims(claims);
    }
    m_claims = std::make_shared<Claims const>(std::move(claims));
}

/// Goes on consuming until all is there that should be, or nothing comes any more.
void Run::drain()
{
    if (m_load.consumers == 0) {
        return;
    }
    for (auto const& part : m_parts) {
        part->expect(m_claims);
    }
    auto const begin = m_world.clock.now();
    auto since = begin;
    std::uint64_t before = 0;
    bool const interrupted = hurried();
    auto const longest = interrupted ? std::min<base::Duration>(m_load.drain, k_hurry) : m_load.drain;
    // Nothing is missing only where that is known: comparing the optional with 0 says so.
    while (std::ranges::any_of(m_parts, [](auto const& part) { return part->state().missing != 0U; })) {
        turn();
        auto const arrived = sum([](auto const& state) { return state.arrived; });
        auto const time = m_world.clock.now();
        since = arrived != before ? time : since;
        before = arrived;
        tell(fmt::format("reading the remaining messages, {} read", base::format_count(arrived)));
        m_read_all = time - begin <= longest && (interrupted || !hurried());
        if (!m_read_all || time - since > m_load.patience) {
            return;
        }
    }
}

void Run::collect()
{
    m_busy.resize(m_parts.size());
    for (std::size_t i = 0; i < m_parts.size(); ++i) {
        for (auto& finished : m_parts[i]->take_intervals()) {
            if (finished.interval > 0 && finished.interval < m_times.last()) {
                m_busy[i] += finished.measures.busy;
            }
            auto& [measures, parts] = m_collected[finished.interval];
            measures.merge(finished.measures);
            ++parts;
        }
    }
    while (!m_collected.empty() && m_collected.begin()->second.second == m_parts.size()) {
        add(m_collected.begin()->first, m_collected.begin()->second.first);
        m_collected.erase(m_collected.begin());
    }
}

/// What some parts have told, and others have not: they were late to learn of the end, or are lost. Then the result is
/// about the time until that.
void Run::collect_rest()
{
    for (auto const& [interval, collected] : std::exchange(m_collected, {})) {
        if (m_lost) {
            m_result.overall += collected.first.counts;
        } else {
            add(interval, collected.first);
        }
    }
    if (m_lost) {
        auto const& intervals = m_result.intervals;
        m_result.duration = intervals.empty() ? base::Duration{} : intervals.back().at + intervals.back().length;
    }
}

void Run::add(std::size_t interval, Measures const& measures)
{
    m_result.overall += measures.counts;
    if (interval == 0) {
        return;
    }
    // What was published in time counts, however late its confirm or delivery: that is what latency is about.
    m_result.confirm_latency.merge(measures.confirm);
    m_result.consume_latency.merge(measures.consume);
    m_result.schedule_delay.merge(measures.delay);
    if (interval >= m_times.last()) {
        return;
    }
    auto const at = std::chrono::seconds(interval - 1);
    auto const length = m_times.end_of(interval) - m_times.measured - at;
    m_result.intervals.push_back(
        {.at = at,
         .length = length,
         .counts = measures.counts,
         .confirm = latency_of(measures.confirm),
         .consume = latency_of(measures.consume),
         .cores = std::chrono::duration<double>(measures.cpu) / std::chrono::duration<double>(length),
         .blocked = measures.blocked});
    m_result.totals += measures.counts;
    m_result.cpu += measures.cpu;
    m_world.interval(m_result.intervals.back());
}

void Run::sum_up()
{
    for (auto const& part : m_found) {
        m_result.reconnects += part.reconnects;
    }
    m_result.discarded = m_load.consuming.spares_foreign || m_load.consuming.streams ? 0 : sum([](auto const& state) { return state.foreign; });
    m_result.account = account_of(m_load, m_found, *m_claims, m_world, m_read_all);
    add_outages(m_result, m_found);
    auto const time = std::chrono::duration<double>(m_result.duration);
    auto const busiest = std::chrono::duration<double>(std::ranges::max(m_busy));
    auto const limit = limit_of(m_result, m_load, time.count() > 0 ? std::min(busiest / time, 1.0) : 0);
    m_result.limit = limit.limit;
    m_result.limit_reason = limit.reason;
    m_result.knee = knee_of(m_result, m_load);
}

} // namespace

Result run(Load const& wanted, RunWorld const& world)
{
    auto load = wanted;
    std::atomic<std::uint64_t> to_consume(load.count.value_or(0));
    if (load.count && load.producers == 0) {
        load.consuming.wanted = &to_consume;
    }
    Dialling dialling(world.settings, world.dial, world.clock);
    Parts parts;
    for (std::size_t i = 0; i < load.threads; ++i) {
        parts.push_back(std::make_unique<Worker>(load, i, Worker::World{dialling, world.clock, world.note}));
    }
    return run(load, world, std::move(parts));
}

Result run(Load const& load, RunWorld const& world, Parts parts)
{
    return Run(load, world, std::move(parts)).result();
}

} // namespace rmqha::bench
