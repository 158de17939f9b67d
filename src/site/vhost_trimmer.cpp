#include "site/vhost_trimmer.hpp"

#include "output/console.hpp"
#include "release/features.hpp"
#include "site/links.hpp"
#include "topology/collect.hpp"
#include "transfer/room.hpp"

#include <algorithm>

namespace rmqha::site {

struct VhostTrimmer::Observation {
    base::TimePoint requested;
    std::string standby_cluster;
    std::map<std::string, Statistics> statistics;
    Readings readings;
    topology::Model model; ///< read after the lengths, so that a queue that was declared again shows
};

void VhostTrimmer::Copies::interrupt()
{
    watermark.interrupt();
    queue = buffer = {};
}

VhostTrimmer::VhostTrimmer(Pair& pair, std::string vhost, std::optional<base::milliseconds> max_hold)
    : m_pair(pair), m_vhost(std::move(vhost)), m_max_hold(max_hold)
{
}

std::unique_ptr<Holder> VhostTrimmer::hold(std::string const& queue)
{
    auto const& clock = m_pair.session().clock;
    auto channel = m_pair.standby().connector(m_vhost).connect(clock.now() + std::chrono::seconds(10)).channel;
    return std::make_unique<Holder>(std::move(channel), queue, clock);
}

void VhostTrimmer::subscribe()
{
    m_standby = get_readings(m_pair.standby(), m_vhost);
    for (auto const& entry : m_standby) {
        if (!entry.first.starts_with(k_copy_prefix)) {
            continue;
        }
        auto const name = original_queue(entry.first);
        if (!m_queues.contains(name)) {
            m_queues.emplace(name, Copies{Watermark(m_max_hold), hold(entry.first)});
        }
        if (auto& expired = m_queues.at(name).expired; !expired && total_of(m_standby, expired_queue(name)) > 0U) {
            expired = hold(expired_queue(name));
        }
    }
}

void VhostTrimmer::observe(std::string const& standby_cluster, TrimReport& report)
{
    auto& active = m_pair.active();
    Observation seen{m_pair.session().clock.now(), standby_cluster, get_statistics(active, m_vhost),
                     get_readings(active, m_vhost), topology::Model(topology::get_topology(active.api(), m_vhost))};
    if (auto const anchor = active.queue_state(m_vhost, k_anchor); !anchor || anchor->messages == 0) {
        base::fail(base::ExitCode::no, "{} may have lost its data: {} shows no message", active.title(),
                   queue_title(m_vhost, k_anchor));
    }
    for (auto& [name, copies] : m_queues) {
        if (auto const sample = sample_of(seen, name, copies)) {
            copies.watermark.add(*sample);
        } else {
            copies.watermark.interrupt();
        }
    }
    add_to_report(seen, report);
}

std::optional<Sample> VhostTrimmer::sample_of(Observation& seen, std::string const& name, Copies& copies)
{
    auto const slot = m_pair.record().active;
    auto const* const queue = seen.model.queue(name);
    auto const reading = seen.readings.find(name);
    // A queue that was deleted and declared again has lost its inlet, and its messages were not consumed.
    if (queue == nullptr || reading == seen.readings.end() || !has_inlet(seen.model, name)) {
        copies.interrupt();
        return std::nullopt;
    }
    auto const buffer = buffer_queue(slot, name, seen.standby_cluster);
    auto const buffered = seen.readings.find(buffer);
    auto const buffer_as_of = copies.buffer.as_of(
        buffered == seen.readings.end() ? Reading{} : buffered->second,
        buffered == seen.readings.end() ? std::nullopt : seen.statistics[buffer].reductions, seen.requested);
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
                  .has_consumers = statistics.has_consumers};
    if (is_understood && statistics.reductions && statistics.only_channels && seen.statistics[buffer].has_counters) {
        sample.redeliveries = statistics.redeliveries;
    }
    // From the release in which consumers can set their own timeout, only quorum queues enforce one.
    if (!statistics.has_own_timeouts &&
        (queue->type == "quorum" ||
         !release::has(seen.model.topology().version, release::Feature::consumer_timeout_argument))) {
        sample.consumer_timeout = statistics.consumer_timeout;
    }
    if (auto const waiting = sample.ready > 0 && buffer_as_of ? copies.holder->waiting() : std::nullopt) {
        sample.in_transit = *waiting + buffered->second.total;
        sample.in_transit_as_of = *buffer_as_of;
    }
    bool const refuses = behavior.has_length_limit() && behavior.overflow != topology::Overflow::drop_head;
    sample.in_order = is_understood && !refuses &&
                      (behavior.priorities == 1 || !copies.holder->has_mixed_priorities()) &&
                      is_tapped_exactly(seen.model, slot, name);
    sample.received = copies.holder->distinct();
    sample.time = m_pair.session().clock.now();
    return sample;
}

void VhostTrimmer::add_to_report(Observation const& seen, TrimReport& report) const
{
    auto const slot = m_pair.record().active;
    auto const length = [&](std::string const& queue) {
        auto const total = total_of(seen.readings, queue);
        report.is_complete = report.is_complete && total;
        return total.value_or(0);
    };
    for (auto const& queue : coverage_of(seen.model, m_pair.record().queue_pattern)) {
        auto const messages = length(queue.name);
        auto const copies = m_queues.find(queue.name);
        if (copies == m_queues.end()) {
            report.uncovered += messages;
            continue;
        }
        auto const buffered = length(buffer_queue(slot, queue.name, seen.standby_cluster));
        auto const held =
            std::max(copies->second.holder->held(), total_of(m_standby, copy_queue(queue.name)).value_or(0));
        bool const is_whole = queue.gap == Gap::none && is_tapped_exactly(seen.model, slot, queue.name);
        report.buffered += buffered;
        report.backlog += messages;
        report.uncovered += is_whole ? transfer::rest_of(messages, buffered + held) : messages;
        if (auto const obstacle = copies->second.watermark.obstacle(); held > messages && !obstacle.empty()) {
            report.obstacles[{m_vhost, queue.name}] = obstacle;
        }
    }
}

void VhostTrimmer::interrupt()
{
    for (auto& entry : m_queues) {
        entry.second.interrupt();
    }
}

std::uint64_t VhostTrimmer::trim()
{
    std::uint64_t trimmed = 0;
    for (auto& [name, copies] : m_queues) {
        auto const before = copies.watermark.finished_before();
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
