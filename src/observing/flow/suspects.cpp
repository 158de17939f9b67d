#include "flow/suspects.hpp"

#include "flow/answers.hpp"
#include "management/fields.hpp"
#include "management/own_queues.hpp"
#include "management/site_objects.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::flow {
namespace {

constexpr double k_least_unsettled = 3;
constexpr double k_least_missing = 5;

bool may_be_hoarded(management::Queue const& queue)
{
    constexpr std::uint64_t k_many = 100;
    return queue.consumers > 0U && queue.messages_ready == 0U && queue.messages >= k_many;
}

bool can_lose_unread(topology::QueueBehavior const& behavior)
{
    return behavior.message_ttl || behavior.has_length_limit() || behavior.dead_letter_exchange;
}

/// Above 0 if the counters do not add up: their share of the traffic, and one more if that is going on now.
double suspicion_of(management::Queue const& listed, Traffic const& traffic, Behaviors& behaviors)
{
    constexpr double k_hoarding_seconds = 30;
    auto const total = [](Counter const& counter) { return static_cast<double>(counter.total); };
    auto const length = static_cast<double>(listed.messages.lower_bound());
    if (may_be_hoarded(listed) && traffic.acknowledged.rate > 0 &&
        length > k_hoarding_seconds * traffic.acknowledged.rate) {
        return 1;
    }
    auto const unsettled = total(traffic.delivered) - total(traffic.acknowledged) -
                           static_cast<double>(listed.messages_unacknowledged.lower_bound());
    if (unsettled >= k_least_unsettled) {
        return unsettled / total(traffic.delivered) + (traffic.delivered.rate > traffic.acknowledged.rate ? 1 : 0);
    }
    auto const gone = total(traffic.published) - total(traffic.consumed()) - length;
    if (gone < k_least_missing) {
        return 0;
    }
    auto const behavior = behaviors.queue_of(listed).behavior;
    bool const is_meant = listed.consumers == 0U && behavior.dead_letter_exchange; // see examine_backlogs()
    return can_lose_unread(behavior) && !is_meant
               ? gone / total(traffic.published) + (traffic.published.rate > traffic.acknowledged.rate ? 1 : 0)
               : 0;
}

} // namespace

bool may_have_suspects(Cluster const& cluster, Behaviors& behaviors)
{
    auto const* const totals = value_of(cluster.totals);
    if (totals == nullptr) {
        return false;
    }
    return static_cast<double>(totals->unsettled) >= k_least_unsettled ||
           std::ranges::any_of(cluster.queues, [&](management::Queue const* queue) {
               return (totals->acknowledged > 0 && may_be_hoarded(*queue)) ||
                      (totals->published > 0 && queue->consumers > 0U && queue->messages_ready > 0U &&
                       queue->type != "stream" && can_lose_unread(behaviors.queue_of(*queue).behavior));
           });
}

management::Answer<std::vector<QueueCounters>> read_queue_counters(http::Result const& result)
{
    return management::list_of<QueueCounters>(result, [](nlohmann::json const& item) {
        return QueueCounters{{management::text(item, "vhost"), management::text(item, "name")}, traffic_in(item)};
    });
}

std::vector<QueueKey> suspects_among(std::vector<QueueCounters> const& counters, Cluster const& cluster,
                                     Behaviors& behaviors)
{
    std::map<QueueKey, Traffic const*> used;
    for (auto const& one : counters) {
        if (one.traffic.published.total + one.traffic.delivered.total > 0) {
            used.emplace(one.queue, &one.traffic);
        }
    }
    std::vector<std::pair<double, QueueKey>> ranked;
    for (auto const* const queue : cluster.queues) {
        auto const found = used.find({queue->vhost, queue->name});
        if (found == used.end() || queue->type == "stream" || management::is_own_queue(queue->name) ||
            management::is_site_object(queue->name)) {
            continue;
        }
        if (auto const suspicion = suspicion_of(*queue, *found->second, behaviors); suspicion > 0) {
            ranked.emplace_back(suspicion, found->first);
        }
    }
    std::ranges::sort(ranked, std::greater());
    std::vector<QueueKey> suspects;
    suspects.reserve(ranked.size());
    for (auto& one : ranked) {
        suspects.push_back(std::move(one.second));
    }
    return suspects;
}

} // namespace rmqha::flow
