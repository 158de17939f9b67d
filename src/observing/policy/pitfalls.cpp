#include "policy/pitfalls.hpp"

#include "base/json.hpp"
#include "policy/in_force.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::policy {
namespace {

Pitfall overflow_pitfall()
{
    return {.code = "POLICY-OVERFLOW",
            .key = "overflow",
            .text = "quorum queues treat overflow reject-publish-dlx as drop-head: a full queue drops its oldest "
                    "messages, though they were confirmed",
            .remedy = "Use overflow reject-publish."};
}

Pitfall at_least_once_pitfall()
{
    return {.code = "POLICY-AT-LEAST-ONCE",
            .key = "dead-letter-strategy",
            .text = "dead-letter-strategy at-least-once has no effect without overflow reject-publish and a "
                    "dead-letter-exchange: dead letters may be lost",
            .remedy = "Add overflow reject-publish and dead-letter-exchange."};
}

Pitfall target_pitfall(DeadEnd const& end, bool at_least_once)
{
    auto const* const fate =
        at_least_once ? "they stay until the queue is full and rejects new messages" : "they are lost";
    return {.code = "POLICY-DEAD-LETTERS",
            .key = end.key,
            .text = fmt::format("dead letters go to {}: {}", end.target, fate),
            .remedy = "Create the target, or correct dead-letter-exchange and dead-letter-routing-key.",
            .fills_queue = at_least_once};
}

} // namespace

std::vector<Pitfall> pitfalls_of(PolicyQueue const& queue, PolicyDefinition const& policies, Rules const& rules,
                                 Targets const* targets)
{
    auto const text_of = [&](char const* key) -> std::optional<std::string> {
        auto const value = value_at(queue, policies, key, rules);
        auto const json = value ? base::parsed_json<nlohmann::json>(*value) : nlohmann::json();
        return json.is_string() ? std::optional(json.get<std::string>()) : std::nullopt;
    };
    std::vector<Pitfall> found;
    bool at_least_once = false;
    if (queue.type == "quorum") {
        auto const overflow = text_of("overflow");
        bool const wanted = text_of("dead-letter-strategy") == "at-least-once";
        at_least_once = wanted && overflow == "reject-publish" && text_of("dead-letter-exchange");
        if (overflow == "reject-publish-dlx") {
            found.push_back(overflow_pitfall());
        }
        if (wanted && !at_least_once) {
            found.push_back(at_least_once_pitfall());
        }
        auto const limit = value_at(queue, policies, "delivery-limit", rules);
        if (limit && limit->starts_with('-') && !rules.unlimited_deliveries) {
            found.push_back({.code = "POLICY-DELIVERY-LIMIT",
                             .key = "delivery-limit",
                             .text = fmt::format("delivery-limit {} drops every message that is requeued once: before "
                                                 "RabbitMQ 4 it does not mean \"no limit\"",
                                                 *limit),
                             .remedy = "Delete the queue and declare it without x-delivery-limit."});
        }
    }
    if (targets != nullptr && targets->dead_ends.contains({queue.vhost, queue.name})) {
        found.push_back(target_pitfall(targets->dead_ends.at({queue.vhost, queue.name}), at_least_once));
    }
    return found;
}

std::vector<Pitfall> pitfalls_of(Policy const& policy)
{
    std::vector<Pitfall> found;
    if (!applies_to(policy.apply_to, "quorum")) {
        return found;
    }
    auto const overflow = policy.definition.find("overflow");
    if (overflow != policy.definition.end() && overflow->second == R"("reject-publish-dlx")") {
        found.push_back(overflow_pitfall());
        found.back().remedy = "Use overflow reject-publish, or apply the policy to classic_queues only.";
    }
    if (lacks_for_at_least_once(policy.definition)) {
        found.push_back(at_least_once_pitfall());
        found.back().text += ", unless the queue's own arguments set them";
    }
    return found;
}

std::vector<Pitfall> new_pitfalls(Policy const& before, Policy const& after)
{
    auto found = pitfalls_of(after);
    auto const known = pitfalls_of(before);
    std::erase_if(found, [&](Pitfall const& one) { return std::ranges::contains(known, one.code, &Pitfall::code); });
    return found;
}

} // namespace rmqha::policy
