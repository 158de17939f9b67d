#include "flow/unconsumed.hpp"

#include "base/encoding.hpp"
#include "flow/answers.hpp"
#include "management/batches.hpp"
#include "management/fields.hpp"
#include "management/request.hpp"
#include "management/site_objects.hpp"
#include "topology/dead_letters.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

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
    wait.is_idle = traffic.published.recent == 0 && !queue.samples.empty() &&
                   queue.samples.back().messages <= std::ranges::min(queue.samples, {}, &Sample::messages).messages;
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
            wait.is_idle = false; // more may come at any time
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
                                       Behaviors& behaviors, Routes& routes, Ask const& ask)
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
            paths.push_back(queue_details_path(queue));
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
    for (std::set<std::string> seen; auto const& [key, wait] : waits) {
        if (!seen.insert(key.first).second) {
            continue;
        }
        if (with_dead_letters.contains(key.first) || (request.focus && has_dead_letter_argument(key.first, ask))) {
            vhosts.insert(key.first);
        }
    }
    for (auto const& vhost : vhosts) {
        if (auto const* const known = routes.of(vhost)) {
            add_routes(vhost, *known, waits);
        }
    }
    return waits;
}

} // namespace rmqha::flow
