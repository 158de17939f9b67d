#include "policy/effective.hpp"

#include "base/error.hpp"
#include "base/json.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <tuple>

namespace rmqha::policy {
namespace {

double figure(std::string const& text)
{
    return std::strtod(text.c_str(), nullptr);
}

/// All, then a number of copies, then named nodes.
std::pair<int, std::int64_t> mirrors_of(std::string const& text)
{
    auto const value = base::parsed_json<nlohmann::json>(text);
    if (value.is_number_integer()) {
        return {1, value.get<std::int64_t>()};
    }
    return value.is_array() ? std::pair(0, static_cast<std::int64_t>(value.size()))
                            : std::pair(value == "all"       ? 2
                                        : value == "exactly" ? 1
                                                             : 0,
                                        std::int64_t{0});
}

std::string merged_value(std::string const& name, std::string const& value, std::string const& operators)
{
    auto const* const key = find_key(name);
    auto const merge = key == nullptr ? Merge::operators : key->merge;
    bool const unlimited = figure(value) < 0 || figure(operators) < 0;
    if (merge == Merge::lower && !unlimited) {
        return figure(value) < figure(operators) ? value : operators;
    }
    if (merge == Merge::higher || merge == Merge::lower) {
        return figure(value) > figure(operators) ? value : operators;
    }
    if (merge == Merge::mirrors) {
        return mirrors_of(value) > mirrors_of(operators) ? value : operators;
    }
    return operators;
}

struct Winner {
    Policy const* policy = nullptr;
    std::vector<Policy const*> tied;
};

Winner winner_of(Evaluator const& evaluator, PolicyQueue const& queue, PolicyKind kind)
{
    auto best = evaluator.best(queue, kind);
    if (best.size() < 2) {
        return {.policy = best.empty() ? nullptr : best.front(), .tied = {}};
    }
    auto const& told = kind == PolicyKind::policy ? queue.policy : queue.operator_policy;
    auto const in_force = std::ranges::find_if(best, [&told](Policy const* one) { return one->name == told; });
    return {.policy = in_force == best.end() ? best.front() : *in_force, .tied = std::move(best)};
}

std::vector<std::string> names_of(std::vector<Policy const*> const& policies)
{
    std::vector<std::string> names;
    std::ranges::transform(policies, std::back_inserter(names), [](Policy const* one) { return one->name; });
    return names;
}

Outcome outcome_of(Policy const* policy, Policy const* operator_policy)
{
    static PolicyDefinition const nothing;
    return {.policy = policy != nullptr ? policy->name : "",
            .operator_policy = operator_policy != nullptr ? operator_policy->name : "",
            .definition = merged(policy != nullptr ? policy->definition : nothing,
                                 operator_policy != nullptr ? operator_policy->definition : nothing)};
}

/// Each policy that may win with each operator policy that may.
std::vector<Outcome> outcomes_of(Winner const& ours, Winner const& operators)
{
    auto const candidates = [](Winner const& winner) {
        return winner.tied.empty() ? std::vector{winner.policy} : winner.tied;
    };
    std::vector<Outcome> outcomes;
    for (auto const* const policy : candidates(ours)) {
        for (auto const* const operator_policy : candidates(operators)) {
            outcomes.push_back(outcome_of(policy, operator_policy));
        }
    }
    return outcomes;
}

} // namespace

std::vector<Outcome> outcomes_of(Effective const& effective)
{
    return effective.possible.empty() ? std::vector{Outcome{.policy = effective.policy,
                                                            .operator_policy = effective.operator_policy,
                                                            .definition = effective.definition}}
                                      : effective.possible;
}

PolicyDefinition merged(PolicyDefinition const& policy, PolicyDefinition const& operator_policy)
{
    auto definition = policy;
    for (auto const& [name, value] : operator_policy) {
        auto const [place, is_new] = definition.emplace(name, value);
        if (!is_new) {
            place->second = merged_value(name, place->second, value);
        }
    }
    return definition;
}

Evaluator::Evaluator(std::vector<Policy> policies, Rules rules)
    : m_policies(std::move(policies)), m_rules(std::move(rules))
{
    std::ranges::sort(m_policies, [](Policy const& a, Policy const& b) {
        return std::tuple(-a.priority, std::string_view(a.name), a.kind) <
               std::tuple(-b.priority, std::string_view(b.name), b.kind);
    });
    for (auto const& policy : m_policies) {
        try {
            m_patterns.emplace_back(policy.pattern);
        } catch (base::Error const&) { // the broker took it, so it has a meaning there
            m_patterns.emplace_back();
        }
        m_groups[{policy.vhost, policy.kind}].places.push_back(m_patterns.size() - 1);
    }
    for (auto& [key, group] : m_groups) {
        std::vector<std::string_view> patterns;
        for (auto const place : group.places) {
            patterns.push_back(m_policies[place].pattern);
        }
        group.index = PatternIndex(patterns);
    }
}

Evaluator::Group const& Evaluator::group_of(std::string const& vhost, PolicyKind kind) const
{
    static Group const none;
    auto const found = m_groups.find({vhost, kind});
    return found == m_groups.end() ? none : found->second;
}

/// Of the policies that may match the queue, in their order.
Evaluator::Places Evaluator::near_places(PolicyQueue const& queue, PolicyKind kind) const
{
    auto const& group = group_of(queue.vhost, kind);
    auto places = group.index.near(queue.name);
    std::ranges::transform(places, places.begin(), [&](std::size_t one) { return group.places[one]; });
    return places;
}

Verdict Evaluator::judge(std::size_t index, PolicyQueue const& queue) const
{
    auto const& policy = m_policies[index];
    auto const& pattern = m_patterns[index];
    Verdict verdict{.policy = &policy};
    if (!pattern) {
        verdict.fate = Fate::unreadable;
    } else if (!pattern->matches(queue.name)) {
        verdict.fate = Fate::no_match;
    } else if (!applies_to(policy.apply_to, queue.type)) {
        verdict.fate = Fate::other_type;
    } else {
        for (auto const& [name, value] : policy.definition) {
            if (m_rules.refuses(queue.type, name)) {
                verdict.refused_keys.push_back(name);
            }
        }
        verdict.fate = verdict.refused_keys.empty() ? Fate::wins : Fate::refused;
    }
    return verdict;
}

std::vector<Verdict> Evaluator::judged(PolicyQueue const& queue, PolicyKind kind, Fate last) const
{
    std::vector<Verdict> all;
    std::optional<std::size_t> first;
    for (auto const place : last > Fate::refused ? group_of(queue.vhost, kind).places : near_places(queue, kind)) {
        auto verdict = judge(place, queue);
        if (verdict.fate > last) {
            continue;
        }
        if (verdict.fate == Fate::wins && !first) {
            first = all.size();
        } else if (verdict.fate == Fate::wins) {
            bool const tied = all[*first].policy->priority == verdict.policy->priority;
            all[*first].fate = tied ? Fate::tied : all[*first].fate;
            verdict.fate = tied ? Fate::tied : Fate::outranked;
        }
        all.push_back(std::move(verdict));
    }
    std::ranges::stable_sort(all, {}, &Verdict::fate);
    return all;
}

std::vector<Verdict> Evaluator::verdicts(PolicyQueue const& queue, PolicyKind kind) const
{
    return judged(queue, kind, Fate::unreadable);
}

bool Evaluator::matches(PolicyQueue const& queue) const
{
    return std::ranges::any_of(std::array{PolicyKind::policy, PolicyKind::operator_policy}, [&](PolicyKind kind) {
        return std::ranges::any_of(near_places(queue, kind),
                                   [&](std::size_t place) { return judge(place, queue).fate <= Fate::refused; });
    });
}

std::vector<Verdict> Evaluator::matching(PolicyQueue const& queue, PolicyKind kind) const
{
    return judged(queue, kind, Fate::refused);
}

std::vector<Policy const*> Evaluator::best(PolicyQueue const& queue, PolicyKind kind) const
{
    std::vector<Policy const*> best;
    for (auto const place : near_places(queue, kind)) {
        auto const& policy = m_policies[place];
        if (!best.empty() && policy.priority < best.front()->priority) {
            break;
        }
        if (judge(place, queue).fate == Fate::wins) {
            best.push_back(&policy);
        }
    }
    return best;
}

void Evaluator::for_each_candidate(PolicyQueue const& queue, PolicyKind kind,
                                   std::function<bool(Policy const&)> const& take) const
{
    for (auto const place : near_places(queue, kind)) {
        if (judge(place, queue).fate == Fate::wins && !take(m_policies[place])) {
            return;
        }
    }
}

Effective Evaluator::effective(PolicyQueue const& queue) const
{
    auto const ours = winner_of(*this, queue, PolicyKind::policy);
    auto const operators = winner_of(*this, queue, PolicyKind::operator_policy);
    auto taken = outcome_of(ours.policy, operators.policy);
    Effective effective;
    effective.policy = std::move(taken.policy);
    effective.operator_policy = std::move(taken.operator_policy);
    effective.definition = std::move(taken.definition);
    effective.tied = names_of(ours.tied);
    effective.operator_tied = names_of(operators.tied);
    if (!ours.tied.empty() || !operators.tied.empty()) {
        effective.possible = outcomes_of(ours, operators);
    }
    return effective;
}

} // namespace rmqha::policy
