#include "flow/departures.hpp"

#include "flow/answers.hpp"
#include "flow/balance.hpp"
#include "management/batches.hpp"
#include "management/request.hpp"
#include "topology/dead_letters.hpp"

#include <algorithm>

namespace rmqha::flow {
namespace {

constexpr std::size_t k_at_once = 50;

void ask_for_current_lengths(std::vector<Queue*> const& queues, Ask const& ask)
{
    std::vector<std::string> paths;
    paths.reserve(queues.size());
    for (auto const* const queue : queues) {
        paths.push_back(current_length_path(queue->key));
    }
    management::ask_in_batches(paths, k_at_once, ask, [&](std::size_t i, http::Result const& result) {
        if (auto const answer = management::read_queue(result); value_of(answer) != nullptr) {
            queues[i]->current_messages = value_of(answer)->messages;
            queues[i]->current_unacknowledged = value_of(answer)->messages_unacknowledged;
        }
    });
}

/// The other queues that its dead letters can reach, directly or not. Nothing if they are too many, or one of them
/// lets its messages expire.
std::optional<std::set<std::string>> downstream_of(topology::Model const& model, topology::Queue const& source)
{
    constexpr std::size_t k_most_targets = 10;
    std::set<std::string> found{source.name};
    for (std::vector<topology::Queue const*> open{&source}; !open.empty();) {
        auto const targets = dead_letter_queues(model, *open.back());
        open.pop_back();
        for (auto const& name : targets) {
            auto const behavior = model.behavior(*model.queue(name));
            if (!found.insert(name).second) {
                continue;
            }
            bool const expires = !behavior.dead_letter_exchange && behavior.message_ttl;
            if (expires || found.size() > k_most_targets || !management::has_address(name)) {
                return std::nullopt;
            }
            open.push_back(model.queue(name));
        }
    }
    found.erase(source.name);
    return found;
}

DeadLetterRoute route_of(topology::Model const& model, topology::Queue const& queue)
{
    DeadLetterRoute route{.targets = dead_letter_queues(model, queue)};
    auto const behavior = model.behavior(queue);
    if (auto const end = dead_end_of(model, queue)) {
        route.dead_end = end->target;
        route.reaches_nothing = !end->is_partial && end->cycle.empty();
    } else if (!routes_every_dead_letter(model, queue)) {
        route.dead_end = topology::title_of({topology::Kind::exchange, behavior.dead_letter_exchange.value_or("")}) +
                         ", which does not route all of their keys";
    }
    return route;
}

/// The samples of each queue that is asked for; none of one whose consumers are not counted.
std::map<QueueKey, Samples> ask_for_samples(std::set<QueueKey> const& keys, Ask const& ask)
{
    std::vector<Queue> queues;
    std::vector<std::string> paths;
    for (auto const& key : keys) {
        if (queues.size() < k_most_examined_queues) {
            paths.push_back(queue_details_path(queues.emplace_back(Queue{.key = key, .needs_balance = true})));
        }
    }
    std::map<QueueKey, Samples> samples;
    management::ask_in_batches(paths, k_at_once, ask, [&](std::size_t i, http::Result const& result) {
        auto const answer = read_queue_details(result, queues[i]);
        auto const* const queue = value_of(answer);
        if (queue != nullptr && !queue->samples.empty() && queue->counts_consumers()) {
            samples[queue->key] = queue->samples;
        }
    });
    return samples;
}

} // namespace

void examine_departures(std::map<QueueKey, Queue>& queues, Routes& routes, Ask const& ask)
{
    std::vector<Queue*> losing;
    std::map<Queue*, std::set<std::string>> downstream;
    std::set<QueueKey> targets;
    for (auto& [key, queue] : queues) {
        if (!may_have_lost(queue)) {
            continue;
        }
        losing.push_back(&queue);
        auto const* const vhost = queue.behavior.dead_letter_exchange ? routes.of(key.first) : nullptr;
        auto const* const declared = vhost != nullptr ? vhost->model->queue(key.second) : nullptr;
        if (declared == nullptr) {
            continue;
        }
        queue.dead_letter_route = route_of(*vhost->model, *declared);
        if (auto const names = downstream_of(*vhost->model, *declared)) {
            for (auto const& name : downstream[&queue] = *names) {
                targets.emplace(key.first, name);
                auto const behavior = vhost->model->behavior(*vhost->model->queue(name));
                if (behavior.has_length_limit() && !behavior.dead_letter_exchange) {
                    queue.dead_letter_route.bounded = name;
                }
            }
        }
    }
    ask_for_current_lengths(losing, ask);
    auto const samples = ask_for_samples(targets, ask);
    for (auto const& [queue, names] : downstream) {
        auto& sum = queue->dead_letter_route.samples = Samples(queue->samples.size());
        for (auto const& name : names) {
            if (auto const found = samples.find({queue->key.first, name}); found != samples.end()) {
                add_samples(sum, found->second);
            } else {
                sum.clear();
            }
        }
    }
}

} // namespace rmqha::flow
