#include "migration/policies.hpp"

#include "base/pattern.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <tuple>

namespace rmqha::migration {

namespace {

using management::Policy;
using management::PolicyDefinition;
using management::PolicyKind;

constexpr std::array k_policy_kinds{PolicyKind::policy, PolicyKind::operator_policy};
constexpr auto k_alternate = "alternate-exchange";

/// What a queue of this type takes of a policy.
PolicyDefinition definition_for(Policy const* policy, std::string const& type, policy::Rules const& rules)
{
    if (policy == nullptr) {
        return {};
    }
    auto definition = policy->definition;
    auto const idle = policy::unused_keys(definition, type, rules);
    std::erase_if(definition, [&](auto const& entry) {
        return rules.refuses(type, entry.first) || idle.contains(entry.first) || rules.unknown.contains(entry.first) ||
               entry == *neutral_definition().begin();
    });
    if (auto const found = definition.find("overflow");
        found != definition.end() && found->second == R"("reject-publish-dlx")") {
        found->second = R"("reject-publish")";
    }
    return definition;
}

bool applies_as_it_is(Policy const& policy, std::string const& type, policy::Rules const& rules)
{
    return policy::applies_to(policy.apply_to, type) && policy::refusals_of(policy, rules).empty() &&
           std::ranges::none_of(policy.definition, [&](auto const& entry) { return rules.refuses(type, entry.first); });
}

Policy const* first_of(std::vector<Policy const*> const& policies)
{
    return policies.empty() ? nullptr : policies.front();
}

/// Adds policies to the target, one by one: first those with the source's patterns, then, for what these leave wrong,
/// policies that name their queues.
class PolicyPlanner {
public:
    PolicyPlanner(topology::Model const& source, topology::Topology const& target, std::vector<Successor> const& queues,
                  PolicyDefinition const& added)
        : m_source(source),
          m_target(target),
          m_queues(queues),
          m_added(added),
          m_policies(target.policies),
          m_now(evaluated(m_policies))
    {
    }

    NeededPolicies plan(std::vector<topology::Exchange const*> const& exchanges)
    {
        for (auto const* const exchange : exchanges) {
            try_pattern(*exchange);
        }
        for (auto const kind : k_policy_kinds) {
            for (auto const& queue : m_queues) {
                try_pattern(queue, kind);
            }
        }
        for (auto const kind : k_policy_kinds) {
            add_by_name(kind);
        }
        add_by_name(exchanges);
        for (auto& split : m_needed.splits) {
            for (auto const& queue : m_queues) {
                auto const* const winner = first_of(m_now.best(queue.after, split.after.kind));
                if (winner != nullptr && winner->name == split.after.name) {
                    split.queues.push_back(queue.after.name);
                }
            }
            std::ranges::sort(split.queues);
        }
        return std::move(m_needed);
    }

private:
    topology::Policies evaluated(std::vector<Policy> policies) const
    {
        return {m_target.version, m_target.vhost, std::move(policies)};
    }

    bool is_taken(Policy const& policy) const
    {
        return std::ranges::any_of(
            m_policies, [&](Policy const& one) { return one.kind == policy.kind && one.name == policy.name; });
    }

    void add(Policy const* before, Policy policy)
    {
        policy.vhost = m_target.vhost;
        m_policies.push_back(policy);
        m_now = evaluated(m_policies);
        if (before != nullptr && before->name == policy.name) {
            m_needed.copies.push_back(std::move(policy));
        } else {
            m_needed.splits.push_back({.before = before == nullptr ? Policy{} : *before, .after = std::move(policy)});
        }
    }

    /// Unless its name is taken, or it would change what the target has already.
    void add_if_harmless(Policy const& before, Policy policy)
    {
        policy.vhost = m_target.vhost;
        if (is_taken(policy) || !m_tried.emplace(policy.kind, policy.name).second) {
            return;
        }
        auto with = m_policies;
        with.push_back(policy);
        auto const then = evaluated(std::move(with));
        std::set<std::string_view> ours;
        for (auto const& queue : m_queues) {
            ours.insert(queue.after.name);
        }
        auto const stays = [&](auto const& object) { return then.behavior(object) == m_now.behavior(object); };
        if (std::ranges::all_of(m_target.queues,
                                [&](auto const& one) { return ours.contains(one.name) || stays(one); }) &&
            std::ranges::all_of(m_target.exchanges, [&](auto const& one) { return one.name.empty() || stays(one); })) {
            add(&before, std::move(policy));
        }
    }

    /// The policy that gives the exchange its alternate exchange in the source, if the target would give it none.
    Policy const* missing_for(topology::Exchange const& exchange) const
    {
        bool const missing =
            m_source.behavior(exchange).alternate_exchange && !m_now.behavior(exchange).alternate_exchange;
        auto const* const policy =
            missing ? first_of(m_source.policies().best(exchange, management::PolicyKind::policy)) : nullptr;
        return policy != nullptr && policy->definition.contains(k_alternate) ? policy : nullptr;
    }

    static Policy for_exchanges(Policy policy)
    {
        policy.name += "-exchanges";
        policy.apply_to = "exchanges";
        policy.definition = {{k_alternate, policy.definition.at(k_alternate)}};
        return policy;
    }

    void try_pattern(topology::Exchange const& exchange)
    {
        if (auto const* const policy = missing_for(exchange)) {
            add_if_harmless(*policy, policy->definition.size() == 1 ? *policy : for_exchanges(*policy));
        }
    }

    void try_pattern(Successor const& queue, PolicyKind kind)
    {
        auto const* const before = first_of(m_source.policies().best(*queue.before, kind));
        if (before == nullptr || !wanted(queue, kind)) {
            return;
        }
        auto const& rules = m_now.rules();
        auto const definition = definition_for(before, queue.after.type, rules);
        if (applies_as_it_is(*before, queue.after.type, rules)) {
            auto const overflow = before->definition.find("overflow");
            if (overflow == before->definition.end() || overflow->second != R"("reject-publish-dlx")") {
                add_if_harmless(*before, *before);
            }
        } else if (rules.applies_to_types && queue.after.type == "quorum" && !definition.empty()) {
            auto split = *before;
            split.name += "-quorum";
            split.apply_to = "quorum_queues";
            split.definition = definition;
            add_if_harmless(*before, std::move(split));
        }
    }

    /// Whether the policy stands for one that matched the old queue too, rather than being meant for the new one.
    bool is_inherited(Policy const& policy, Successor const& queue) const
    {
        auto const& type = queue.after.type;
        auto const definition = definition_for(&policy, type, m_now.rules());
        return std::ranges::any_of(m_source.policies().candidates(*queue.before, policy.kind), [&](Policy const* one) {
            return one->pattern == policy.pattern && definition_for(one, type, m_now.rules()) == definition;
        });
    }

    /// The definition that the queue needs; nothing when it has it.
    std::optional<PolicyDefinition> wanted(Successor const& queue, PolicyKind kind) const
    {
        auto const& type = queue.after.type;
        auto const kept = definition_for(first_of(m_source.policies().best(*queue.before, kind)), type, m_now.rules());
        auto winners = m_now.best(queue.after, kind);
        if (winners.empty()) {
            winners.push_back(nullptr);
        }
        for (auto const* const winner : winners) {
            auto const actual = definition_for(winner, type, m_now.rules());
            auto needed = winner == nullptr || is_inherited(*winner, queue) ? PolicyDefinition{} : actual;
            needed.insert(kept.begin(), kept.end());
            if (kind == PolicyKind::policy && queue.before->type == "classic") {
                needed.insert(m_added.begin(), m_added.end());
            }
            // definition_for() says reject-publish where the queue would really drop its head.
            if (needed != actual ||
                (actual.contains("overflow") && winner->definition.at("overflow") != actual.at("overflow"))) {
                return needed;
            }
        }
        return std::nullopt;
    }

    void add_named(Policy const* before, Policy policy, std::vector<std::string> names)
    {
        // Bytes. RabbitMQ 4.2.8 and later refuse more, also when they import the definitions of an older cluster.
        constexpr std::size_t k_longest_pattern = 1024;
        std::ranges::sort(names);
        auto const stem = policy.name;
        for (auto next = names.begin(); next != names.end();) {
            std::vector<std::string> part{*next++};
            for (auto size = base::pattern_for(part).size(); next != names.end(); part.push_back(*next++)) {
                size += base::escaped_pattern(*next).size() + 1;
                if (size > k_longest_pattern) {
                    break;
                }
            }
            policy.pattern = base::pattern_for(part);
            policy.priority = priority_above(m_policies);
            for (int number = 2; is_taken(policy); ++number) {
                policy.name = fmt::format("{}-{}", stem, number);
            }
            add(before, policy);
        }
    }

    void add_by_name(PolicyKind kind)
    {
        std::map<std::tuple<std::string, std::string, PolicyDefinition>,
                 std::pair<Policy const*, std::vector<std::string>>>
            groups;
        for (auto const& queue : m_queues) {
            if (auto const definition = wanted(queue, kind)) {
                auto const* const before = first_of(m_source.policies().best(*queue.before, kind));
                auto& group = groups[{before == nullptr ? "unlimited" : before->name, queue.after.type, *definition}];
                group.first = before;
                group.second.push_back(queue.after.name);
            }
        }
        for (auto const& [key, group] : groups) {
            auto const& [name, type, definition] = key;
            bool const by_type = m_now.rules().applies_to_types && type == "quorum";
            add_named(group.first,
                      {.name = fmt::format("{}-{}", name, type),
                       .kind = kind,
                       .apply_to = by_type ? "quorum_queues" : "queues",
                       .definition = definition.empty() ? neutral_definition() : definition},
                      group.second);
        }
    }

    void add_by_name(std::vector<topology::Exchange const*> const& exchanges)
    {
        std::map<std::string, std::pair<Policy const*, std::vector<std::string>>> groups;
        for (auto const* const exchange : exchanges) {
            if (auto const* const policy = missing_for(*exchange);
                policy != nullptr && m_now.best(*exchange, management::PolicyKind::policy).empty()) {
                groups[policy->name].first = policy;
                groups[policy->name].second.push_back(exchange->name);
            }
        }
        for (auto const& [name, group] : groups) {
            add_named(group.first, for_exchanges(*group.first), group.second);
        }
    }

    topology::Model const& m_source;
    topology::Topology const& m_target;
    std::vector<Successor> const& m_queues;
    PolicyDefinition const& m_added;
    std::vector<Policy> m_policies; ///< of the target, with those added so far
    topology::Policies m_now;       ///< of m_policies
    std::set<std::pair<PolicyKind, std::string>> m_tried;
    NeededPolicies m_needed;
};

} // namespace

std::vector<Policy> NeededPolicies::all() const
{
    auto policies = copies;
    for (auto const& split : splits) {
        policies.push_back(split.after);
    }
    return policies;
}

NeededPolicies needed_policies(topology::Model const& source, topology::Topology const& target,
                               std::vector<Successor> const& queues,
                               std::vector<topology::Exchange const*> const& exchanges, PolicyDefinition const& added)
{
    return PolicyPlanner(source, target, queues, added).plan(exchanges);
}

PolicyDefinition neutral_definition()
{
    // Every version takes it, in both kinds of policy; from RabbitMQ 3.10 on it is ignored.
    return {{"max-in-memory-length", "1000000000"}};
}

double priority_above(std::vector<Policy> const& policies)
{
    double highest = 0;
    for (auto const& one : policies) {
        highest = std::max(highest, one.priority);
    }
    return std::floor(highest) + 1;
}

} // namespace rmqha::migration
