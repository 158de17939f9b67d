#include "site/vhost_trimmer.hpp"

#include "output/console.hpp"
#include "release/features.hpp"
#include "site/proof.hpp"
#include "site/taps.hpp"
#include "topology/collect.hpp"
#include "transfer/room.hpp"

#include <algorithm>
#include <ranges>

namespace rmqha::site {

struct VhostTrimmer::Observation {
    base::TimePoint requested;
    std::string standby_cluster;
    std::map<std::string, Statistics> statistics;
    Readings readings;
    topology::Model model; ///< read after the lengths, so that a queue that was declared again shows
    std::vector<QueueCoverage> queues{};
};

void VhostTrimmer::Copies::interrupt()
{
    watermark.interrupt();
    queue = buffer = {};
}

VhostTrimmer::VhostTrimmer(Pair& pair, std::string vhost, std::optional<base::milliseconds> max_hold,
                           TrimReport earlier)
    : m_pair(pair), m_vhost(std::move(vhost)), m_max_hold(max_hold), m_earlier(std::move(earlier))
{
    std::ranges::copy_if(m_earlier.uncopied, std::inserter(m_report.uncopied, m_report.uncopied.end()),
                         [&](auto const& one) { return one.first.first == m_vhost; });
}

std::unique_ptr<Holder> VhostTrimmer::hold(std::string const& queue)
{
    auto const& clock = m_pair.session().clock;
    auto channel = m_pair.standby().connector(m_vhost).connect(clock.now() + std::chrono::seconds(10)).channel;
    return std::make_unique<Holder>(std::move(channel), queue, clock);
}

void VhostTrimmer::subscribe(Unbound const& unbound)
{
    m_standby = get_readings(m_pair.standby(), m_vhost);
    for (auto const& entry : m_standby) {
        if (!entry.first.starts_with(k_copy_prefix)) {
            continue;
        }
        auto const name = original_queue(entry.first);
        QueueKey const key{m_vhost, name};
        if (unbound.contains(key)) {
            release(name);
            continue;
        }
        auto const [ledger, is_new] = m_ledgers.try_emplace(name);
        if (is_new && m_earlier.uncopied.contains(key)) {
            ledger->second.by_counters.note(m_pair.session().clock.now(), m_earlier.uncopied.at(key));
        }
        if (!m_queues.contains(name)) {
            ledger->second.by_lengths.interrupt();
            m_queues.emplace(name, Copies{Watermark(m_max_hold), hold(entry.first)});
        }
        if (auto& expired = m_queues.at(name).expired; !expired && total_of(m_standby, expired_queue(name)) > 0U) {
            expired = hold(expired_queue(name));
        }
    }
}

std::uint64_t VhostTrimmer::release(std::string const& queue)
{
    auto const copies = m_queues.extract(queue);
    return copies ? copies.mapped().holder->routed() : 0;
}

void VhostTrimmer::note_new_tap(std::string const& queue, std::uint64_t backlog)
{
    auto const now = m_pair.session().clock.now();
    auto& ledger = m_ledgers[queue];
    ledger.uncounted_until = now + std::chrono::seconds(30);
    if (backlog > 0) {
        ledger.by_counters.note(now, backlog);
    }
}

void VhostTrimmer::observe(std::string const& standby_cluster)
{
    auto& active = m_pair.active();
    Observation seen{m_pair.session().clock.now(), standby_cluster, get_statistics(active, m_vhost),
                     get_readings(active, m_vhost), topology::Model(topology::get_topology(active.api(), m_vhost))};
    add_streams(seen.readings, seen.statistics);
    seen.queues = coverage_of(seen.model, m_pair.record());
    if (auto const anchor = active.queue_state(m_vhost, k_anchor); !anchor || anchor->messages == 0) {
        m_report = {};
        for (auto const& queue : seen.queues) {
            m_report.uncovered += total_of(seen.readings, queue.name).value_or(0);
        }
        base::fail(base::ExitCode::no, "{} may have lost its data: {} shows no message", active.title(),
                   queue_title(m_vhost, k_anchor));
    }
    for (auto& [name, copies] : m_queues) {
        try {
            observe_queue(seen, name, copies);
        } catch (base::Error const& error) { // the next round tries again
            m_pair.session().console.warn(fmt::format("{}: {}", queue_title(m_vhost, name), error.what()));
            copies.interrupt();
        }
    }
    std::erase_if(m_ledgers, [&](auto const& one) {
        return !m_queues.contains(one.first) && seen.model.queue(one.first) == nullptr;
    });
    m_report = report_of(seen);
}

void VhostTrimmer::add_to(TrimReport& report) const
{
    report.buffered += m_report.buffered;
    report.uncovered += m_report.uncovered;
    report.backlog += m_report.backlog;
    report.is_complete = report.is_complete && m_report.is_complete;
    report.obstacles.insert_range(m_report.obstacles);
    report.uncopied.insert_range(m_report.uncopied);
    report.traits.insert_range(m_report.traits);
}

void VhostTrimmer::observe_queue(Observation& seen, std::string const& name, Copies& copies)
{
    copies.has_stale_taps = !stale_taps(seen.model, m_pair.record().active, name).empty();
    if (!copies.has_stale_taps) {
        copies.holder->note_routed();
    }
    auto const added = copies.holder->take_added();
    m_ledgers.at(name).by_counters.note_copied(added);
    m_ledgers.at(name).by_lengths.note_copied(added);
    compare_traffic(seen, name, *copies.holder);

    auto const buffer = buffer_queue(m_pair.record().active, name, seen.standby_cluster);
    auto const buffered = seen.readings.find(buffer);
    auto const buffer_as_of = copies.buffer.as_of(
        buffered == seen.readings.end() ? Reading{} : buffered->second,
        buffered == seen.readings.end() ? std::nullopt : seen.statistics[buffer].reductions, seen.requested);
    auto sample = sample_of(seen, name, copies);
    bool const counts_transit = buffer_as_of && sample && sample->ready > 0;
    auto const waiting = counts_transit ? copies.holder->waiting() : std::nullopt;
    if (sample) {
        sample->in_transit = waiting ? std::optional(*waiting + buffered->second.total) : std::nullopt;
        sample->in_transit_as_of = buffer_as_of.value_or(base::TimePoint{});
        sample->received = copies.holder->distinct();
        sample->time = m_pair.session().clock.now();
        copies.watermark.add(*sample);
    } else {
        copies.watermark.interrupt();
    }
}

/// The counters are exact, but miss what does not come through a channel. The lengths miss what is consumed at once.
void VhostTrimmer::compare_traffic(Observation& seen, std::string const& name, Holder const& holder)
{
    auto& ledger = m_ledgers.at(name);
    auto const buffer = buffer_queue(m_pair.record().active, name, seen.standby_cluster);
    auto const figure = [](std::uint64_t count) { return static_cast<std::int64_t>(count); };
    auto const published = seen.statistics[name].published.lower_bound();
    auto const buffered = seen.statistics[buffer].published;
    if (!buffered || published < ledger.published || *buffered < ledger.buffered) {
        ledger.by_counters.interrupt();
    } else {
        ledger.by_counters.add(
            {.time = seen.requested,
             .entered = figure(published) - figure(*buffered),
             .tolerance = figure((*buffered - ledger.buffered + k_round_tolerance / 2) / k_round_tolerance)});
    }
    ledger.published = published;
    ledger.buffered = buffered.lower_bound();

    auto const length = total_of(seen.readings, name);
    auto const in_buffer = total_of(seen.readings, buffer);
    if (auto const copies = m_standby.find(copy_queue(name)); length && in_buffer && copies != m_standby.end()) {
        ledger.by_lengths.add({.time = seen.requested,
                               .entered = figure(*length),
                               .copied = figure(holder.received() + copies->second.ready + *in_buffer)});
    } else {
        ledger.by_lengths.interrupt();
    }
}

std::optional<Sample> VhostTrimmer::sample_of(Observation& seen, std::string const& name, Copies& copies) const
{
    auto const slot = m_pair.record().active;
    auto const* const queue = seen.model.queue(name);
    auto const reading = seen.readings.find(name);
    // A queue that was deleted and declared again has lost its inlet, and its messages were not consumed.
    if (queue == nullptr || reading == seen.readings.end() || !has_inlet(seen.model, name)) {
        copies.queue = {};
        return std::nullopt;
    }
    auto const& statistics = seen.statistics[name];
    auto const as_of = copies.queue.as_of(reading->second, statistics.reductions, seen.requested);
    if (!as_of) {
        return std::nullopt;
    }
    auto const behavior = seen.model.behavior(*queue);
    bool const is_understood = behavior.unknown.empty();
    Sample sample{.as_of = *as_of,
                  .ready = reading->second.ready,
                  .unacknowledged = reading->second.unacknowledged,
                  .total = reading->second.total,
                  .has_consumers = !statistics.consumers.empty()};
    auto const& version = seen.model.topology().version;
    // An AMQP 1.0 client that comes and goes between two samples leaves no trace in the counter. A consumer that stays
    // gets what that client has released.
    bool const sees_all =
        statistics.only_channels && (sample.has_consumers || !release::has(version, release::Feature::native_amqp10));
    if (is_understood && statistics.reductions && sees_all &&
        seen.statistics[buffer_queue(slot, name, seen.standby_cluster)].has_counters) {
        sample.redeliveries = statistics.redeliveries;
    }
    // From the release in which consumers can set their own timeout, only quorum queues enforce one. A consumer then
    // keeps the one that it has subscribed with, while the broker reports that of the current policy.
    if (std::exchange(copies.timeout, statistics.consumer_timeout) != statistics.consumer_timeout) {
        copies.older_consumers = statistics.consumers;
    }
    std::erase_if(copies.older_consumers, [&](std::string const& one) { return !statistics.consumers.contains(one); });
    if (!statistics.has_own_timeouts && (!release::has(version, release::Feature::consumer_timeout_argument) ||
                                         (queue->type == "quorum" && copies.older_consumers.empty()))) {
        sample.consumer_timeout = statistics.consumer_timeout;
    }
    if (behavior.message_ttl) {
        sample.message_ttl = base::milliseconds(*behavior.message_ttl);
    }
    bool const refuses = behavior.has_length_limit() && behavior.overflow != topology::Overflow::drop_head;
    sample.in_order = is_understood && !refuses &&
                      (behavior.priorities == 1 || !copies.holder->has_mixed_priorities()) &&
                      is_tapped_exactly(seen.model, slot, name);
    return sample;
}

TrimReport VhostTrimmer::report_of(Observation const& seen)
{
    TrimReport report;
    auto const slot = m_pair.record().active;
    auto const length = [&](std::string const& queue) {
        auto const total = total_of(seen.readings, queue);
        report.is_complete = report.is_complete && total;
        return total.value_or(0);
    };
    for (auto& [name, ledger] : m_ledgers) {
        auto const copies = m_queues.find(name);
        auto const finished = copies == m_queues.end() ? base::TimePoint{} : copies->second.watermark.finished_before();
        if (auto const count =
                std::max(ledger.by_counters.unfinished(finished), ledger.by_lengths.unfinished(finished));
            count > 0) {
            report.uncopied[{m_vhost, name}] = count;
        }
    }
    for (auto const& queue : seen.queues) {
        auto const messages = length(queue.name);
        auto const copies = m_queues.find(queue.name);
        if (copies == m_queues.end()) {
            report.uncovered += messages;
            continue;
        }
        auto const buffered = length(buffer_queue(slot, queue.name, seen.standby_cluster));
        auto const held =
            std::max(copies->second.holder->held(), total_of(m_standby, copy_queue(queue.name)).value_or(0));
        bool const is_whole = queue.gap == Gap::none && is_tapped_exactly(seen.model, slot, queue.name) &&
                              seen.requested >= m_ledgers.at(queue.name).uncounted_until;
        report.buffered += buffered;
        report.backlog += messages;
        if (auto const& traits = copies->second.holder->traits(); traits != MessageTraits{}) {
            report.traits[{m_vhost, queue.name}] = traits;
        }
        auto const uncopied = report.uncopied.find({m_vhost, queue.name});
        report.uncovered += is_whole
                                ? std::max(transfer::rest_of(messages, buffered + held),
                                           uncopied == report.uncopied.end() ? 0 : std::min(messages, uncopied->second))
                                : messages;
        if (auto const obstacle = copies->second.watermark.obstacle(); held > messages && !obstacle.empty()) {
            report.obstacles[{m_vhost, queue.name}] = obstacle;
        }
    }
    return report;
}

void VhostTrimmer::interrupt()
{
    for (auto& entry : m_queues) {
        entry.second.interrupt();
        m_ledgers.at(entry.first).by_lengths.interrupt();
    }
}

std::uint64_t VhostTrimmer::trim()
{
    std::uint64_t trimmed = 0;
    for (auto& copies : m_queues | std::views::values) {
        auto const before = copies.has_stale_taps ? base::TimePoint{} : copies.watermark.finished_before();
        trimmed += copies.holder->trim(before) + (copies.expired ? copies.expired->trim(before) : 0);
    }
    return trimmed;
}

bool VhostTrimmer::receive(std::vector<pollfd>& descriptors)
{
    bool more = false;
    std::erase_if(m_queues, [&](auto const& entry) {
        try {
            for (auto* const holder : {entry.second.holder.get(), entry.second.expired.get()}) {
                if (holder != nullptr) {
                    more = holder->receive() || more;
                    descriptors.push_back({holder->readiness().fd, holder->readiness().events, 0});
                }
            }
            return false;
        } catch (base::Error const& error) { // its copies go back, and the next round takes them again
            m_pair.session().console.detail(fmt::format("{}: {}", queue_title(m_vhost, entry.first), error.what()));
            return true;
        }
    });
    return more;
}

} // namespace rmqha::site
