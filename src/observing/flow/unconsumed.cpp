#include "flow/unconsumed.hpp"

#include "base/encoding.hpp"
#include "flow/answers.hpp"
#include "flow/diagnosis.hpp"
#include "management/batches.hpp"
#include "management/fields.hpp"
#include "management/request.hpp"
#include "management/site_objects.hpp"
#include "topology/dead_letters.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <tuple>

namespace rmqha::flow {
namespace {

/// The vhosts in which a queue may have a dead-letter exchange.
std::set<std::string> vhosts_with_dead_letters(Cluster const& cluster)
{
    std::set<std::string> vhosts;
    for (auto const& policy : cluster.policies) {
        if (policy.definition.contains("dead-letter-exchange")) {
            vhosts.insert(policy.vhost);
        }
    }
    for (auto const* const queue : cluster.queues) {
        if (queue->arguments.contains("x-dead-letter-exchange")) {
            vhosts.insert(queue->vhost);
        }
    }
    return vhosts;
}

/// For a vhost whose queues have not been listed. Its bindings would take longer. True if that is not known.
bool has_dead_letter_argument(std::string const& vhost, Ask const& ask)
{
    bool found = false;
    auto const path = "/api/queues/" + base::percent_encoded(vhost) + "?disable_stats=true&columns=arguments";
    auto const problem = management::for_each_item(ask({path}).front(), [&](nlohmann::json const& queue) {
        found = found || management::object_in(queue, "arguments").contains("x-dead-letter-exchange");
    });
    return found || problem;
}

/// A delay queue without a TTL of its own is known by messages that leave it without ever being delivered. A look at
/// its messages delivers some, and acknowledges none.
Wait wait_by_statistics(Queue const& queue)
{
    auto const& traffic = queue.traffic;
    Wait wait{.is_polled = traffic.polled.recent > 0 && (traffic.consumed().recent > 0 || queue.unacknowledged > 0)};
    // The counter may be newer than the length by the messages of two samples.
    constexpr std::size_t k_lead = 2;
    auto const& samples = queue.samples;
    auto const earlier =
        samples.size() > k_lead ? static_cast<std::uint64_t>(samples.at(samples.size() - 1 - k_lead).published) : 0;
    auto const left = std::max(queue.shrunk, earlier - std::min(earlier, queue.length()));
    auto const delivered = traffic.delivered.total - std::min(traffic.delivered.total, traffic.redelivered.total);
    bool const expire = left > delivered && !queue.behavior.has_length_limit();
    wait.may_delay = queue.behavior.dead_letter_exchange && !queue.behavior.message_ttl &&
                     traffic.consumed().total == 0 &&
                     (expire || (traffic.delivered.total == traffic.polled.total && queue.unacknowledged == 0));
    wait.delays = wait.may_delay && expire;
    wait.is_worked = traffic.published.total > 0 && 2 * traffic.consumed().total > traffic.published.total;
    return wait;
}

void add_routes(std::string const& vhost, Routes::Vhost const& routes, std::map<QueueKey, Wait>& waits)
{
    auto const& model = *routes.model;
    auto const& consumed = routes.consumed;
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

struct Backlogged {
    Queue queue;
    bool needs_samples = false;
    bool may_be_unread = false; ///< by design, as its name or its TTL suggests
    std::vector<MinuteSample> samples{};
};

/// Those that are most likely to be in trouble come first.
std::vector<Backlogged> backlogged_queues(BacklogSources const& sources)
{
    std::vector<Backlogged> queues;
    for (auto const* const listed : sources.cluster.queues) {
        if (!(listed->messages > 0U) || listed->type == "stream" || management::is_site_object(listed->name) ||
            is_session_queue(listed->name) || (sources.request.focus && !sources.request.focus(*listed))) {
            continue;
        }
        auto const limits = sources.thresholds.of(listed->vhost, listed->name);
        bool const is_unconsumed = listed->consumers == 0U && listed->messages_ready > 0U;
        bool const is_long = *listed->messages > static_cast<std::uint64_t>(limits.backlog_max.warning);
        if (is_unconsumed || is_long) {
            auto queue = sources.behaviors.queue_of(*listed);
            bool const is_judged = is_long || limits.needs_consumers != false;
            bool const may_be_unread = role_by_name(listed->name) != Role::work || is_delay_queue(queue.behavior);
            queues.push_back(
                {.queue = std::move(queue),
                 .needs_samples = (is_judged || sources.request.focus) && management::has_address(listed->name),
                 .may_be_unread = may_be_unread});
        }
    }
    std::ranges::stable_sort(queues, [](Backlogged const& a, Backlogged const& b) {
        return std::tuple(!a.needs_samples, a.may_be_unread, b.queue.length()) <
               std::tuple(!b.needs_samples, b.may_be_unread, a.queue.length());
    });
    return queues;
}

/// Samples of each minute show neither a worker that polls, nor messages that expire one by one.
bool needs_finer_samples(Queue const& queue, std::vector<MinuteSample> const& samples)
{
    bool const moves = std::ranges::adjacent_find(samples, std::not_equal_to()) != samples.end();
    bool const may_delay = queue.behavior.dead_letter_exchange && !queue.behavior.message_ttl;
    return (moves && may_delay && queue.traffic.consumed().total == 0) ||
           (queue.traffic.polled.total > 0 && (moves || queue.unacknowledged > 0));
}

void add_statistics(BacklogSources const& sources, std::vector<Backlogged>& queues, std::map<QueueKey, Wait>& waits)
{
    constexpr std::size_t k_batch_size = 50;
    std::vector<std::string> paths;
    for (std::size_t i = 0; i < std::min(queues.size(), sources.request.most_backlogs) && queues[i].needs_samples;
         ++i) {
        paths.push_back(queue_history_path(queues[i].queue.key));
    }
    std::vector<Queue const*> moving;
    std::vector<std::string> finer_paths;
    management::ask_in_batches(paths, k_batch_size, sources.ask, [&](std::size_t i, http::Result const& result) {
        auto& one = queues[i];
        one.samples = read_minute_samples(result);
        auto const answer = read_queue_details(result, one.queue);
        if (value_of(answer) == nullptr || !waits.contains(one.queue.key)) {
            return;
        }
        waits[one.queue.key] = wait_by_statistics(*value_of(answer));
        if (moving.size() < k_most_examined_queues && needs_finer_samples(*value_of(answer), one.samples)) {
            moving.push_back(&one.queue);
            finer_paths.push_back(queue_details_path(one.queue));
        }
    });
    management::ask_in_batches(finer_paths, k_batch_size, sources.ask, [&](std::size_t i, http::Result const& result) {
        if (auto const answer = read_queue_details(result, *moving[i]); value_of(answer) != nullptr) {
            waits[moving[i]->key] = wait_by_statistics(*value_of(answer));
        }
    });
}

void add_dead_letter_routes(BacklogSources const& sources, std::map<QueueKey, Wait>& waits)
{
    std::set<std::string> vhosts;
    auto const with_dead_letters = waits.empty() ? vhosts : vhosts_with_dead_letters(sources.cluster);
    for (std::set<std::string> seen; auto const& [key, wait] : waits) {
        if (!seen.insert(key.first).second) {
            continue;
        }
        if (with_dead_letters.contains(key.first) ||
            (sources.request.focus && has_dead_letter_argument(key.first, sources.ask))) {
            vhosts.insert(key.first);
        }
    }
    for (auto const& vhost : vhosts) {
        if (auto const* const known = sources.routes.of(vhost)) {
            add_routes(vhost, *known, waits);
        }
    }
}

bool drops_oldest(Queue const& queue)
{
    auto const& behavior = queue.behavior;
    return !behavior.dead_letter_exchange &&
           (behavior.message_ttl ||
            (behavior.overflow == topology::Overflow::drop_head && !reached_limit(queue).empty()));
}

} // namespace

void examine_backlogs(BacklogSources const& sources, Facts& facts)
{
    auto queues = backlogged_queues(sources);
    for (auto const& one : queues) {
        if (facts.unconsumed.contains(one.queue.key)) {
            facts.waits.try_emplace(one.queue.key);
        }
    }
    if (auto const* const totals = value_of(sources.cluster.totals); totals != nullptr && totals->has_rates) {
        add_statistics(sources, queues, facts.waits);
    }
    add_dead_letter_routes(sources, facts.waits);
    for (auto& one : queues) {
        auto const& queue = one.queue;
        auto const wait = facts.wait_of(queue.key);
        facts.backlogs[queue.key] =
            backlog_of({.name = queue.key.second,
                        .messages = queue.length(),
                        .has_consumers = queue.has_consumers || wait.is_polled,
                        .gets_dead_letters = !wait.dead_letters_of.empty(),
                        .is_bounded = drops_oldest(queue),
                        .may_lose = queue.behavior.message_ttl || queue.behavior.has_length_limit() ||
                                    queue.behavior.dead_letter_exchange,
                        .samples = std::move(one.samples),
                        .uptime = sources.cluster.uptime});
    }
}

} // namespace rmqha::flow
