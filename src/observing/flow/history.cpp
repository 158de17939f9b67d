#include "flow/history.hpp"

#include "base/encoding.hpp"
#include "flow/facts.hpp"

#include <fmt/format.h>

namespace rmqha::flow {

namespace {

constexpr auto k_kept_unexamined = std::chrono::hours(24);
constexpr auto k_drops_shown = std::chrono::minutes(1); ///< so that `watch` and a scrape see a single drop

std::string key_of(char const* kind, QueueKey const& queue)
{
    return fmt::format("{} {}/{}", kind, base::percent_encoded(queue.first), base::percent_encoded(queue.second));
}

Progress counters_of(Traffic const& traffic, std::uint64_t held)
{
    return {.acknowledged = traffic.acknowledged.total,
            .delivered = traffic.delivered.total,
            .redelivered = traffic.redelivered.total,
            .held = held};
}

/// The broker does not count rejected messages, so they show only as deliveries that were not kept. Deliveries and
/// held messages are reported at different moments: hence the factor.
bool has_settled(Progress const& before, Progress const& now)
{
    return now.acknowledged != before.acknowledged || now.held == 0 || now.held < before.held ||
           now.delivered < before.delivered || now.delivered - before.delivered > 2 * (now.held - before.held);
}

/// Nothing but redeliveries.
bool has_left_loop(Progress const& before, Progress const& now)
{
    return now.acknowledged != before.acknowledged || now.redelivered < before.redelivered ||
           now.delivered - now.redelivered != before.delivered - before.redelivered;
}

bool has_caught_up(Progress const& before, Progress const& now)
{
    return now.held == 0 || now.held < before.held || now.delivered < before.delivered;
}

/// Each drop takes as many redeliveries as the limit. The queues where these are not followed by acknowledgements are
/// the most likely; failing those, the suspects of a moment ago, which may just have been mended; then the ones with
/// recent redeliveries; then any that has had enough.
std::vector<QueueKey> suspects_of_drops(Facts const& facts, Drops const& before)
{
    std::map<int, std::vector<QueueKey>> by_likelihood;
    for (auto const& [key, queue] : facts.queues) {
        auto const& limit = queue.behavior.delivery_limit;
        auto const& traffic = queue.traffic;
        if (limit && !queue.behavior.dead_letter_exchange && traffic.delivered.total > 0 &&
            traffic.redelivered.total >= static_cast<std::uint64_t>(*limit)) {
            bool const loops = traffic.redelivered.recent > 2 * (traffic.acknowledged.recent + queue.unacknowledged);
            by_likelihood[loops ? 2 : traffic.redelivered.recent > 0 ? 1 : 0].push_back(key);
        }
    }
    if (!by_likelihood.contains(2) && !before.suspects.empty() && facts.time - before.last < k_drops_shown) {
        return before.suspects;
    }
    return by_likelihood.empty() ? std::vector<QueueKey>{} : by_likelihood.rbegin()->second;
}

/// A rise ends when the count has stood still for a minute, or the node has restarted.
Progress advanced_logins(Progress const* before, std::uint64_t failed, Time now)
{
    if (before == nullptr || failed < before->held ||
        (failed == before->held && (now - before->first >= k_drops_shown || failed == before->delivered))) {
        return {.first = now, .since = now, .seen = now, .delivered = failed, .held = failed};
    }
    auto progress = *before;
    progress.first = failed > before->held ? now : before->first;
    progress.seen = now;
    progress.held = failed;
    return progress;
}

void advance_drops(Drops& drops, std::uint64_t count, Facts const& facts)
{
    if (count > 0) {
        drops.since = drops.count == 0 ? drops.seen : drops.since;
        drops.count += count;
        drops.suspects = suspects_of_drops(facts, drops);
        drops.last = facts.time;
    } else if (facts.time - drops.last >= k_drops_shown && (!facts.dropped.empty() || !facts.has_quorum_queues)) {
        drops = {.counters = drops.counters};
    }
    for (auto const& [node, total] : facts.dropped) {
        drops.counters[node] = total;
        drops.seen = facts.time;
    }
}

} // namespace

Progress const* History::find(std::string const& key) const
{
    auto const found = progress.find(key);
    return found == progress.end() ? nullptr : &found->second;
}

std::string queue_progress_key(QueueKey const& queue)
{
    return key_of("queue", queue);
}

std::string loop_progress_key(QueueKey const& queue)
{
    return key_of("loop", queue);
}

std::string logins_progress_key(std::string const& node)
{
    return "logins " + node;
}

std::string channel_progress_key(std::string const& channel)
{
    return "channel " + channel;
}

std::string stream_progress_key(StreamConsumer const& consumer)
{
    return fmt::format("stream {} {}", consumer.connection, consumer.subscription);
}

std::uint64_t new_drops(History const& before, Facts const& facts)
{
    std::uint64_t count = 0;
    for (auto const& [node, total] : facts.dropped) {
        if (auto const known = before.drops.counters.find(node); known != before.drops.counters.end()) {
            count += total >= known->second ? total - known->second : total; // a restart begins at 0
        }
    }
    return count;
}

History advanced(History const& before, Facts const& facts)
{
    History history{.progress = {}, .drops = before.drops};
    auto const follow = [&](std::string const& key, Progress now, auto const& has_moved) {
        auto const* const known = before.find(key);
        if (known != nullptr && known->seen <= facts.time && !has_moved(*known, now)) {
            now = *known;
        } else {
            now.first = known != nullptr ? std::min(known->first, facts.time) : facts.time;
            now.since = facts.time;
        }
        now.seen = facts.time;
        history.progress[key] = now;
    };
    for (auto const& [key, queue] : facts.queues) {
        auto const now = counters_of(queue.traffic, queue.unacknowledged);
        follow(queue_progress_key(key), now, has_settled);
        follow(loop_progress_key(key), now, has_left_loop);
    }
    for (auto const& [name, channel] : facts.channels) {
        // Without deliveries, its counters are not being collected.
        if (channel.unacknowledged > 0U && channel.traffic.delivered.total > 0) {
            follow(channel_progress_key(name), counters_of(channel.traffic, *channel.unacknowledged), has_settled);
        }
    }
    for (auto const& consumer : facts.stream_consumers) {
        if (consumer.active) {
            follow(stream_progress_key(consumer), {.delivered = consumer.consumed, .held = consumer.lag},
                   has_caught_up);
        }
    }
    for (auto const& [node, failed] : facts.failed_logins) {
        history.progress[logins_progress_key(node)] =
            advanced_logins(before.find(logins_progress_key(node)), failed, facts.time);
    }
    if (!facts.unexamined.empty()) { // their counters are compared when it is their turn again
        std::set<std::string> examined;
        for (auto const& [name, channel] : facts.channels) {
            examined.insert(channel_progress_key(name));
        }
        for (auto const& consumer : facts.stream_consumers) {
            examined.insert(stream_progress_key(consumer));
        }
        for (auto const& [key, known] : before.progress) {
            if (facts.time - known.seen < k_kept_unexamined && !examined.contains(key)) {
                history.progress.try_emplace(key, known);
            }
        }
    }
    advance_drops(history.drops, new_drops(before, facts), facts);
    return history;
}

} // namespace rmqha::flow
