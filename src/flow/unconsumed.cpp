#include "flow/unconsumed.hpp"

#include "base/encoding.hpp"
#include "flow/answers.hpp"
#include "management/batches.hpp"
#include "management/fields.hpp"
#include "management/request.hpp"
#include "management/site_objects.hpp"
#include "topology/collect.hpp"
#include "topology/dead_letters.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::flow {
namespace {

constexpr std::size_t k_most_routed_vhosts = 20;
constexpr std::size_t k_most_routed_queues = 5'000; ///< of one vhost: more take the broker too long to list

/// The vhosts in which a queue may have a dead-letter exchange, and that are not too large.
std::set<std::string> vhosts_with_dead_letters(Cluster const& cluster)
{
    std::set<std::string> vhosts;
    std::map<std::string, std::size_t> sizes;
    for (auto const& policy : cluster.policies) {
        if (policy.definition.contains("dead-letter-exchange")) {
            vhosts.insert(policy.vhost);
        }
    }
    for (auto const* const queue : cluster.queues) {
        ++sizes[queue->vhost];
        if (queue->arguments.contains("x-dead-letter-exchange")) {
            vhosts.insert(queue->vhost);
        }
    }
    std::erase_if(vhosts, [&](std::string const& vhost) { return sizes[vhost] > k_most_routed_queues; });
    return vhosts;
}

/// Only a queue that nobody has read since its start can be a delay queue without a TTL of its own.
Wait wait_by_statistics(Queue const& queue)
{
    auto const& traffic = queue.traffic;
    Wait wait{.is_polled = traffic.polled.recent > 0 && (traffic.consumed().recent > 0 || queue.unacknowledged > 0)};
    wait.may_delay = queue.behavior.dead_letter_exchange && !queue.behavior.message_ttl &&
                     traffic.consumed().total == 0 && traffic.delivered.total == traffic.polled.total &&
                     queue.unacknowledged == 0;
    // The counter may be newer than the length by the messages of one sample.
    bool const has_lost_messages = queue.shrunk > 0 || traffic.published.total - traffic.published.recent > queue.ready;
    wait.delays =
        wait.may_delay && traffic.polled.total == 0 && has_lost_messages && !queue.behavior.has_length_limit();
    return wait;
}

std::vector<topology::Queue> listed_queues(Cluster const& cluster, std::string const& vhost)
{
    std::vector<topology::Queue> queues;
    for (auto const* const one : cluster.queues) {
        if (one->vhost == vhost) {
            queues.push_back({one->name, one->type, one->durable, one->auto_delete, one->exclusive, one->arguments});
        }
    }
    return queues;
}

void add_routes(Cluster const& cluster, Request const& request, std::string const& vhost, Ask const& ask,
                std::map<QueueKey, Wait>& waits)
{
    auto const path = [&](char const* list, char const* query = "disable_stats=true") {
        return fmt::format("/api/{}/{}?{}", list, base::percent_encoded(vhost), query);
    };
    std::vector paths{path("exchanges"),
                      path("bindings", "columns=source,destination,destination_type,routing_key,arguments"),
                      path("consumers", "columns=queue.name")};
    if (request.focus) { // then the others may not have been listed
        paths.push_back(path("queues"));
    }
    auto const results = ask(paths);
    auto const queues = request.focus ? topology::read_queues(results.at(3)) : listed_queues(cluster, vhost);
    auto const exchanges = topology::read_exchanges(results.at(0));
    auto const bindings = topology::read_bindings(results.at(1));
    if (value_of(queues) == nullptr || value_of(exchanges) == nullptr || value_of(bindings) == nullptr) {
        return;
    }
    std::set<std::string> consumed; // as far as the broker says
    std::ignore = management::for_each_item(results.at(2), [&](nlohmann::json const& one) {
        consumed.insert(management::text(management::object_in(one, "queue"), "name"));
    });
    topology::Model const model(
        {cluster.version, vhost, *value_of(queues), *value_of(exchanges), *value_of(bindings), cluster.policies});
    topology::DeadLetterSources const sources(model);
    for (auto& [key, wait] : waits) {
        auto const* const queue = key.first == vhost ? model.queue(key.second) : nullptr;
        if (queue == nullptr) {
            continue;
        }
        auto const behavior = model.behavior(*queue);
        wait.expires_too_soon = expires_too_soon(behavior);
        auto const targets = dead_letter_queues(model, *queue);
        for (auto const& source : sources.of(queue->name)) {
            if (consumed.contains(source)) {
                wait.delays = wait.delays || (wait.may_delay && targets.contains(source)); // a retry loop
                wait.dead_letters_of = source;
            }
        }
        auto const end = is_delay_queue(behavior) || wait.delays ? last_dead_end_of(model, *queue) : std::nullopt;
        if (end && std::ranges::none_of(end->cycle, [&](auto const& name) { return consumed.contains(name); })) {
            wait.dead_end = end->target;
        }
    }
}

} // namespace

std::map<QueueKey, Wait> examine_waits(Cluster const& cluster, Thresholds const& thresholds, Request const& request,
                                       Behaviors& behaviors, Ask const& ask)
{
    std::map<QueueKey, Wait> waits;
    std::vector<Queue> asked;
    std::vector<std::string> paths;
    auto const* const totals = value_of(cluster.totals);
    for (auto const* const listed : cluster.queues) {
        if (!(listed->consumers == 0U && listed->messages_ready > 0U) || listed->type == "stream" ||
            management::is_site_object(listed->name) || is_session_queue(listed->name) ||
            (request.focus && !request.focus(*listed))) {
            continue;
        }
        auto queue = behaviors.queue_of(*listed);
        if (is_delay_queue(queue.behavior)) {
            waits.try_emplace(queue.key);
        }
        if (asked.size() < k_most_examined_queues && management::has_address(listed->name) && totals != nullptr &&
            totals->has_rates && thresholds.of(listed->vhost, listed->name).needs_consumers != false) {
            paths.push_back(queue_details_path(queue.key));
            asked.push_back(std::move(queue));
        }
    }
    constexpr std::size_t k_at_once = 50;
    management::ask_in_batches(paths, k_at_once, ask, [&](std::size_t i, http::Result const& result) {
        if (auto const answer = read_queue_details(result, asked[i]); value_of(answer) != nullptr) {
            waits[asked[i].key] = wait_by_statistics(*value_of(answer));
        }
    });
    std::set<std::string> vhosts;
    auto const with_dead_letters = waits.empty() ? vhosts : vhosts_with_dead_letters(cluster);
    for (auto const& [key, wait] : waits) {
        if (vhosts.size() < k_most_routed_vhosts && (request.focus || with_dead_letters.contains(key.first))) {
            vhosts.insert(key.first);
        }
    }
    for (auto const& vhost : vhosts) {
        add_routes(cluster, request, vhost, ask, waits);
    }
    return waits;
}

} // namespace rmqha::flow
