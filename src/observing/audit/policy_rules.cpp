#include "audit/judging.hpp"
#include "base/advice.hpp"
#include "base/json.hpp"
#include "base/units.hpp"
#include "policy/lint.hpp"
#include "policy/plan.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <set>

namespace rmqha::audit {
namespace {

/// From here on two copies survive the loss of a node as well, and cost every publish less.
constexpr std::size_t k_nodes_for_two = 3;

/// The command that leaves the policy with this definition, and all else of it as it is; one without keys is deleted.
base::Advice command_for(management::Policy const& policy, management::PolicyDefinition const& definition)
{
    using nlohmann::json;
    json keys;
    for (auto const& [key, value] : definition) {
        keys[key] = base::parsed_json<json>(value);
    }
    return policy_command(policy, definition.empty() ? "" : base::json_text(keys));
}

base::Advice with_two_copies(management::Policy const& policy)
{
    auto definition = policy.definition;
    definition["ha-mode"] = "\"exactly\"";
    definition["ha-params"] = "2";
    return command_for(policy, definition);
}

base::Advice with_automatic_sync(management::Policy const& policy)
{
    auto definition = policy.definition;
    definition["ha-sync-mode"] = "\"automatic\"";
    return command_for(policy, definition);
}

base::Advice without_mirrors(management::Policy const& policy)
{
    auto definition = policy.definition;
    std::erase_if(definition, [](auto const& entry) { return entry.first.starts_with("ha-"); });
    return command_for(policy, definition);
}

bool mirrors(management::Policy const& policy)
{
    return policy.definition.lower_bound("ha-") != policy.definition.end() &&
           policy.definition.lower_bound("ha-")->first.starts_with("ha-");
}

} // namespace

Findings ha_mode_all(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-HA-ALL";
    if (auto const* const problem = problem_of(facts.policies)) {
        return {not_told(k_code, "policies", *problem)};
    }
    if (std::ranges::none_of(*value_of(facts.policies), [](auto const& one) { return one.ha_mode == "all"; })) {
        return {};
    }
    if (auto const* const problem = problem_of(facts.members)) {
        return {not_told(k_code, "the number of nodes", *problem)};
    }
    auto const members = *value_of(facts.members);
    auto const* const mirroring = value_of(facts.mirroring);
    if (members < k_nodes_for_two || (mirroring != nullptr && !*mirroring)) {
        return {};
    }
    Seen seen;
    base::Advice remedy;
    for (auto const& policy : *value_of(facts.policies)) {
        if (policy.ha_mode == "all") {
            seen.add(policy_label(policy));
            if (remedy.empty()) {
                remedy = with_two_copies(policy);
            }
        }
    }
    return {seen.finding(k_code, Severity::warning,
                         fmt::format("ha-mode all on {} nodes: each publish waits for {} mirrors, and a node that "
                                     "comes back must synchronise all messages again",
                                     members, members - 1),
                         remedy)};
}

Findings ha_sync(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-HA-SYNC";
    if (auto const* const problem = problem_of(facts.policies)) {
        return {not_told(k_code, "policies", *problem)};
    }
    if (auto const* const mirroring = value_of(facts.mirroring); mirroring != nullptr && !*mirroring) {
        return {};
    }
    Seen losing;
    Seen stopping;
    base::Advice remedy;
    for (auto const& policy : *value_of(facts.policies)) {
        auto const is = [&policy](char const* key, char const* value) {
            auto const found = policy.definition.find(key);
            return found != policy.definition.end() && found->second == value;
        };
        if (policy.ha_mode && !is("ha-sync-mode", R"("automatic")")) {
            (is("ha-promote-on-failure", R"("when-synced")") ? stopping : losing).add(policy_label(policy));
            remedy = remedy.empty() ? with_automatic_sync(policy) : remedy;
        }
    }
    Findings findings;
    if (!losing.empty()) {
        findings.push_back(losing.finding(k_code, Severity::warning,
                                          "mirrors are synchronised only manually: a restarted mirror lacks the older "
                                          "messages, which are lost if it becomes the leader",
                                          remedy));
    }
    if (!stopping.empty()) {
        findings.push_back(stopping.finding(
            k_code, Severity::warning,
            "mirrors are synchronised only manually: if the leader fails, the queue stops until its node is back",
            remedy));
    }
    return findings;
}

Findings mirroring_removed(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-MIRRORING-REMOVED";
    if (auto const* const problem = problem_of(facts.mirroring)) {
        return {not_told(k_code, "the features of this broker", *problem)};
    }
    if (*value_of(facts.mirroring)) {
        return {};
    }
    if (auto const* const problem = problem_of(facts.policies)) {
        return {not_told(k_code, "policies", *problem)};
    }
    Seen seen;
    base::Advice remedy;
    for (auto const& policy : *value_of(facts.policies)) {
        if (mirrors(policy)) {
            seen.add(policy_label(policy));
            if (remedy.empty()) {
                remedy = base::advice("replace its queues with quorum queues ({}), then: {}",
                                      base::command("rmqha queue migrate --all --plan"), without_mirrors(policy));
            }
        }
    }
    if (seen.empty()) {
        return {};
    }
    return {seen.finding(k_code, Severity::critical,
                         "has ha-* keys, but this broker does not mirror queues: its queues have a single replica",
                         remedy)};
}

Findings policy_keys(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-POLICY-KEYS";
    if (auto const* const problem = problem_of(facts.policies)) {
        return {not_told(k_code, "policies", *problem)};
    }
    if (auto const* const problem = problem_of(facts.queues)) {
        return {not_told(k_code, "queues", *problem)};
    }
    policy::Evaluator const evaluator(*value_of(facts.policies), policy::rules_of(facts.version));
    Findings findings;
    for (auto const& gap : policy::gaps_of(evaluator, *value_of(facts.queues), evaluator.policies())) {
        auto const keys = fmt::format("{}", fmt::join(gap.keys, ", "));
        if (!gap.whole && gap.policy.apply_to == "all" && keys == "alternate-exchange") {
            continue; // that is for the exchanges it matches
        }
        auto const where = fmt::format("{} of type {}", base::counted(gap.queues.size(), "queue"), gap.type);
        findings.push_back(
            {k_code,
             Severity::warning,
             {policy_label(gap.policy)},
             1,
             gap.whole ? fmt::format("has no effect on {}: they do not support {}", where, keys)
                       : fmt::format("{} ignore {}", where, keys),
             "give these queues a separate policy without these keys; to see what applies: " +
                 base::command("rmqha policy explain {} {name}", vhost_option(gap.policy.vhost), gap.queues.front())});
    }
    return findings;
}

Findings policy_lint(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-POLICY-LINT";
    if (auto const* const problem = problem_of(facts.policies)) {
        return {not_told(k_code, "policies", *problem)};
    }
    if (auto const* const problem = problem_of(facts.queues)) {
        return {not_told(k_code, "queues", *problem)};
    }
    // What other rules are about, or lint() says with the queues.
    static std::set<std::string> const k_elsewhere{"POLICY-NOT-APPLIED",   "POLICY-KEY-UNUSED",
                                                   "POLICY-OVERFLOW",      "POLICY-DEAD-LETTERS",
                                                   "POLICY-AT-LEAST-ONCE", "POLICY-DELIVERY-LIMIT"};
    policy::Evaluator const evaluator(*value_of(facts.policies), policy::rules_of(facts.version));
    Findings findings;
    for (auto const& found : policy::lint(evaluator, *value_of(facts.queues), value_of(facts.targets))) {
        if (!k_elsewhere.contains(found.code)) {
            management::Policy policy{.vhost = found.vhost, .name = found.policy};
            policy.kind = found.kind;
            findings.push_back({k_code,
                                Severity::warning,
                                {policy_label(policy)},
                                1,
                                fmt::format("{}: {}", found.code, found.text),
                                found.remedy});
        }
    }
    return findings;
}

} // namespace rmqha::audit
