#include "topology/behavior.hpp"

#include "base/units.hpp"
#include "policy/in_force.hpp"
#include "release/features.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>
#include <map>
#include <set>

namespace rmqha::topology {

namespace {

using management::Policy;
using management::PolicyKind;

/// Queue arguments besides those that are also policy keys. Some client libraries still set x-ha-policy, which
/// brokers ignore, as they do the notes on the spare queue of a migration.
constexpr std::array<std::string_view, 12> k_other_arguments{
    "x-rmqha-arguments",  "x-name-prefix",  "x-stream-initial-offset",  "x-rmqha-classic",
    "x-queue-type",       "x-max-priority", "x-single-active-consumer", "x-quorum-initial-group-size",
    "x-internal-purpose", "x-ha-policy",    "x-ha-policy-params",       "x-quorum-target-group-size"};
constexpr std::array<std::string_view, 3> k_federation_keys{"federation-upstream", "federation-upstream-set",
                                                            "federation-upstream-pattern"};
constexpr std::array<std::string_view, 4> k_exchange_types{"direct", "fanout", "topic", "headers"};

int quorum_priorities(std::string const& version)
{
    return release::has(version, release::Feature::strict_quorum_priorities) ? 32
           : release::has(version, release::Feature::two_quorum_priorities)  ? 2
                                                                             : 1;
}

std::vector<Policy> exchange_policies(std::vector<Policy> policies)
{
    std::erase_if(policies, [](Policy const& one) { return one.apply_to != "all" && one.apply_to != "exchanges"; });
    for (auto& one : policies) {
        one.apply_to = "all";
    }
    return policies;
}

/// A negative number means no limit.
std::optional<std::int64_t> limit_in(std::optional<std::string> const& json)
{
    return json ? base::parse_integer(*json, 0, std::numeric_limits<std::int64_t>::max()) : std::nullopt;
}

std::optional<std::string> text_in(std::optional<std::string> const& json)
{
    return json ? std::optional(string_in(*json)) : std::nullopt;
}

std::optional<std::string> entry_of(Arguments const& arguments, std::string_view key)
{
    auto const found = arguments.find(std::string(key));
    return found == arguments.end() ? std::nullopt : std::optional(found->second);
}

std::optional<std::string> federation_in(Arguments const& definition)
{
    for (auto const key : k_federation_keys) {
        if (auto const value = entry_of(definition, key)) {
            return string_in(*value);
        }
    }
    return std::nullopt;
}

void add_unknown_keys(std::vector<Unknown>& unknown, Arguments const& definition)
{
    for (auto const& [key, value] : definition) {
        if (policy::find_key(key) == nullptr) {
            unknown.push_back({key, fmt::format("rmqha does not know what the policy key {} does", key)});
        }
    }
}

/// Brokers and plugins only read queue arguments that begin with "x-".
void add_unknown_arguments(std::vector<Unknown>& unknown, Arguments const& arguments)
{
    for (auto const& [name, value] : arguments) {
        if (name.starts_with("x-") && !std::ranges::contains(k_other_arguments, name) &&
            policy::find_key(name.substr(2)) == nullptr) {
            unknown.push_back({name, fmt::format("rmqha does not know what the argument {} does", name)});
        }
    }
}

Unknown tie_of(std::vector<std::string> const& names)
{
    return {"policy-tie", fmt::format("the policies {} have the same priority, and the broker may apply any of them; "
                                      "only one applies, so merge them, or give one a higher --priority",
                                      fmt::join(names, ", "))};
}

} // namespace

std::string_view to_string(Overflow overflow)
{
    return overflow == Overflow::drop_head        ? "drop-head"
           : overflow == Overflow::reject_publish ? "reject-publish"
                                                  : "reject-publish-dlx";
}

Policies::Policies(std::string const& version, std::string vhost, std::vector<Policy> policies)
    : m_vhost(std::move(vhost)),
      m_evaluator(policies, policy::rules_of(version)),
      m_exchange_evaluator(exchange_policies(std::move(policies)), {}),
      m_quorum_priorities(quorum_priorities(version)),
      m_quorum_counts_properties(release::has(version, release::Feature::quorum_counts_properties))
{
    for (auto const kind : {PolicyKind::policy, PolicyKind::operator_policy}) {
        for (auto const& verdict : m_evaluator.verdicts(subject({}), kind)) {
            if (verdict.fate == policy::Fate::unreadable) {
                m_unreadable.push_back({"policy-pattern", fmt::format("rmqha cannot read the pattern of policy \"{}\"",
                                                                      verdict.policy->name)});
            }
        }
    }
}

management::PolicyQueue Policies::subject(Queue const& queue) const
{
    return {.vhost = m_vhost,
            .name = queue.name,
            .type = queue.type,
            .arguments = queue.arguments,
            .exclusive = queue.exclusive};
}

policy::Effective Policies::effective(Queue const& queue) const
{
    return m_evaluator.effective(subject(queue));
}

std::vector<Policy const*> Policies::best(Queue const& queue, PolicyKind kind) const
{
    return m_evaluator.best(subject(queue), kind);
}

std::vector<Policy const*> Policies::candidates(Queue const& queue, PolicyKind kind) const
{
    std::vector<Policy const*> all;
    m_evaluator.for_each_candidate(subject(queue), kind, [&](Policy const& one) {
        all.push_back(&one);
        return true;
    });
    return all;
}

std::vector<Policy const*> Policies::best(Exchange const& exchange, PolicyKind kind) const
{
    std::vector<Policy const*> originals;
    auto const& all = m_evaluator.policies();
    for (auto const* const one :
         m_exchange_evaluator.best(subject({.name = exchange.name, .type = "exchange"}), kind)) {
        originals.push_back(&*std::ranges::find_if(all, [&](Policy const& original) {
            return original.kind == one->kind && original.vhost == one->vhost && original.name == one->name;
        }));
    }
    return originals;
}

std::vector<Policy const*> Policies::candidates(Exchange const& exchange) const
{
    std::vector<Policy const*> all;
    m_exchange_evaluator.for_each_candidate(subject({.name = exchange.name, .type = "exchange"}), PolicyKind::policy,
                                            [&](Policy const& one) {
                                                all.push_back(&one);
                                                return true;
                                            });
    return all;
}

std::vector<policy::Outranked> outranked_federations(Policies const& policies, std::vector<Exchange> const& exchanges)
{
    std::map<std::string, policy::Outranked> outranked; // by policy
    std::set<std::string> winners;
    for (auto const& exchange : exchanges) {
        if (exchange.name.empty() || exchange.internal) {
            continue;
        }
        auto const best = policies.best(exchange, PolicyKind::policy);
        for (auto const* const one : best) {
            winners.insert(one->name);
        }
        for (auto const* const one : policies.candidates(exchange)) {
            if (auto const upstream = federation_in(one->definition);
                upstream && !federation_in(best.front()->definition)) {
                outranked.try_emplace(one->name,
                                      policy::Outranked{one->name, *upstream, exchange.name, best.front()->name});
            }
        }
    }
    std::vector<policy::Outranked> found;
    for (auto const& [name, one] : outranked) {
        if (!winners.contains(name)) {
            found.push_back(one);
        }
    }
    return found;
}

QueueBehavior Policies::behavior(management::PolicyQueue const& queue, Arguments const& definition) const
{
    auto const value = [&](char const* key) { return policy::value_at(queue, definition, key, rules()); };
    QueueBehavior result;
    result.federation = federation_in(definition);
    result.max_length_bytes = limit_in(value("max-length-bytes"));
    add_unknown_keys(result.unknown, definition);
    if (queue.type == "stream") {
        result.max_age = text_in(value("max-age"));
        return result;
    }
    bool const quorum = queue.type == "quorum";
    result.message_ttl = limit_in(value("message-ttl"));
    result.expires = limit_in(value("expires"));
    result.max_length = limit_in(value("max-length"));
    auto const overflow = text_in(value("overflow"));
    if (overflow == "reject-publish") {
        result.overflow = Overflow::reject_publish;
    } else if (overflow == "reject-publish-dlx" && !quorum) { // a quorum queue accepts it, and drops its head
        result.overflow = Overflow::reject_publish_dlx;
    }
    result.dead_letter_exchange = text_in(value("dead-letter-exchange"));
    if (result.dead_letter_exchange) {
        result.dead_letter_routing_key = text_in(value("dead-letter-routing-key"));
    }
    result.single_active_consumer = entry_of(queue.arguments, "x-single-active-consumer") == "true";
    if (!quorum) {
        constexpr std::int64_t k_highest = 255;
        auto const highest = limit_in(entry_of(queue.arguments, "x-max-priority")).value_or(0);
        result.priorities = static_cast<int>(std::min(highest, k_highest)) + 1;
        return result;
    }
    result.priorities = m_quorum_priorities;
    result.counts_properties = m_quorum_counts_properties && result.max_length_bytes;
    result.at_least_once = text_in(value("dead-letter-strategy")) == "at-least-once" && result.dead_letter_exchange &&
                           result.overflow == Overflow::reject_publish;
    auto const limit = value("delivery-limit");
    result.delivery_limit = limit_in(limit);
    if (!limit && rules().unlimited_deliveries) {
        result.delivery_limit = release::k_default_delivery_limit;
    } else if (limit && !result.delivery_limit && !rules().unlimited_deliveries) {
        result.delivery_limit = 0;
    }
    return result;
}

QueueBehavior Policies::behavior(Queue const& queue) const
{
    auto const seen = subject(queue);
    auto const in_force = m_evaluator.effective(seen);
    auto result = behavior(seen, in_force.definition);
    if (std::ranges::any_of(in_force.possible,
                            [&](policy::Outcome const& one) { return behavior(seen, one.definition) != result; })) {
        result.unknown.push_back(tie_of(in_force.tied.empty() ? in_force.operator_tied : in_force.tied));
    }
    add_unknown_arguments(result.unknown, queue.arguments);
    if (queue.type != "classic" && queue.type != "quorum" && queue.type != "stream") {
        result.unknown.push_back({queue.type, fmt::format("rmqha does not know the queue type {}", queue.type)});
    }
    if (auto const owner = owner_of(queue); owner != Owner::nobody && owner != Owner::connection) {
        result.unknown.push_back(
            {"plugin-queue",
             fmt::format("the queue belongs to {}, which may depend on it as it is", to_string(owner))});
    }
    result.unknown.insert(result.unknown.end(), m_unreadable.begin(), m_unreadable.end());
    return result;
}

std::vector<QueueBehavior> Policies::possible_behaviors(Queue const& queue) const
{
    auto const seen = subject(queue);
    std::vector<QueueBehavior> all;
    for (auto const& outcome : policy::outcomes_of(m_evaluator.effective(seen))) {
        all.push_back(behavior(seen, outcome.definition));
    }
    return all;
}

ExchangeBehavior Policies::behavior(Exchange const& exchange) const
{
    auto const with = [&](Arguments const& definition) {
        auto const own = entry_of(exchange.arguments, "alternate-exchange");
        ExchangeBehavior one{.alternate_exchange = text_in(own ? own : entry_of(definition, "alternate-exchange")),
                             .federation = federation_in(definition)};
        add_unknown_keys(one.unknown, definition);
        return one;
    };
    auto const in_force = m_exchange_evaluator.effective(subject({.name = exchange.name, .type = "exchange"}));
    auto result = with(in_force.definition);
    if (std::ranges::any_of(in_force.possible,
                            [&](policy::Outcome const& one) { return with(one.definition) != result; })) {
        result.unknown.push_back(tie_of(in_force.tied));
    }
    if (exchange.type == "x-consistent-hash" || exchange.type == "x-modulus-hash") {
        result.unknown.push_back(
            {exchange.type, "the hash of a key selects a queue by the order of the bindings, which the broker does not "
                            "report: keys may go to other queues than before"});
    } else if (!std::ranges::contains(k_exchange_types, routing_type(exchange))) {
        result.unknown.push_back(
            {exchange.type, fmt::format("rmqha does not know how an exchange of type {} routes", exchange.type)});
    } else {
        for (auto const& [name, value] : exchange.arguments) {
            if (name.starts_with("x-") && name != "x-internal-purpose" && name != "x-delayed-type") {
                result.unknown.push_back({name, fmt::format("rmqha does not know what the argument {} does", name)});
            }
        }
    }
    result.unknown.insert(result.unknown.end(), m_unreadable.begin(), m_unreadable.end());
    return result;
}

} // namespace rmqha::topology
