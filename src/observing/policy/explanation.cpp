#include "policy/explanation.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::policy {
namespace {

Policy const* find_named(Evaluator const& evaluator, PolicyQueue const& queue, std::string const& name, PolicyKind kind)
{
    auto const& all = evaluator.policies();
    auto const found = std::ranges::find_if(
        all, [&](Policy const& one) { return one.vhost == queue.vhost && one.name == name && one.kind == kind; });
    return found == all.end() ? nullptr : &*found;
}

std::optional<std::string> value_in(PolicyDefinition const* definition, std::string const& key)
{
    if (definition == nullptr) {
        return std::nullopt;
    }
    auto const found = definition->find(key);
    return found == definition->end() ? std::nullopt : std::optional(found->second);
}

bool agrees(PolicyQueue const& told, Effective const& ours)
{
    return (!told.policy || *told.policy == ours.policy) &&
           (!told.operator_policy || *told.operator_policy == ours.operator_policy) &&
           (!told.effective || *told.effective == ours.definition);
}

} // namespace

Explanation explanation_of(Evaluator const& evaluator, PolicyQueue const& queue)
{
    Explanation explanation;
    explanation.queue = queue;
    explanation.effective = evaluator.effective(queue);
    explanation.broker_agrees = agrees(queue, explanation.effective);
    for (auto const kind : {PolicyKind::policy, PolicyKind::operator_policy}) {
        auto verdicts = evaluator.verdicts(queue, kind);
        std::move(verdicts.begin(), verdicts.end(), std::back_inserter(explanation.verdicts));
    }
    auto const& effective = explanation.effective;
    auto const* const ours = find_named(evaluator, queue, effective.policy, PolicyKind::policy);
    auto const* const operators = find_named(evaluator, queue, effective.operator_policy, PolicyKind::operator_policy);
    explanation.pitfalls = pitfalls_of(queue, effective.definition, evaluator.rules());
    auto const unused = unused_keys(effective.definition, queue.type, evaluator.rules());
    for (auto const& [key, value] : effective.definition) {
        explanation.keys.push_back(
            {.key = key,
             .value = value,
             .of_policy = value_in(ours != nullptr ? &ours->definition : nullptr, key),
             .of_operator_policy = value_in(operators != nullptr ? &operators->definition : nullptr, key),
             .of_queue = value_in(&queue.arguments, "x-" + key),
             .precedence = precedence_of(key, queue.type, evaluator.rules()),
             .at_queue = value_at(queue, effective.definition, key, evaluator.rules()).value_or(value),
             .unused = unused.contains(key)});
    }
    for (auto const& [name, value] : queue.arguments) {
        if (name.starts_with("x-") && name != "x-queue-type" && !effective.definition.contains(name.substr(2))) {
            explanation.keys.push_back(
                {.key = name.substr(2), .value = "", .of_policy = {}, .of_operator_policy = {}, .of_queue = value, .at_queue = value});
        }
    }
    return explanation;
}

std::string origin_of(KeyOrigin const& key, Effective const& effective)
{
    if (key.at_queue != key.value) {
        return key.of_queue ? "argument" : "default";
    }
    return key.of_policy == key.value ? fmt::format("policy {}", effective.policy)
                                      : fmt::format("operator policy {}", effective.operator_policy);
}

std::string reason_of(Verdict const& verdict, Explanation const& explanation)
{
    auto const& policy = *verdict.policy;
    auto const& type = explanation.queue.type;
    auto const& told = policy.kind == PolicyKind::policy ? explanation.queue.policy : explanation.queue.operator_policy;
    switch (verdict.fate) {
    case Fate::wins:
        return "matches, and has the highest priority";
    case Fate::tied:
        return fmt::format("shares the highest priority, {}: the broker picks any of them{}", policy.priority,
                           told == policy.name ? ", currently this one" : "");
    case Fate::outranked: {
        for (auto const& other : explanation.verdicts) {
            if (other.policy->kind == policy.kind && (other.fate == Fate::wins || other.fate == Fate::tied)) {
                return fmt::format("\"{}\" has priority {}, this one {}", other.policy->name, other.policy->priority,
                                   policy.priority);
            }
        }
        return "another policy has a higher priority";
    }
    case Fate::refused:
        return fmt::format("a {} queue does not support {}, so the whole policy is ignored", type,
                           fmt::join(verdict.refused_keys, ", "));
    case Fate::other_type:
        return fmt::format("applies to {}, and this is a {} queue", policy.apply_to, type);
    case Fate::no_match:
        return fmt::format("its pattern \"{}\" does not match", policy.pattern);
    case Fate::unreadable:
        break;
    }
    return fmt::format("rmqha cannot read its pattern \"{}\"", policy.pattern);
}

std::string note_of(KeyOrigin const& origin, std::string const& queue_type)
{
    std::vector<std::string> notes;
    if (origin.of_policy && origin.of_operator_policy && *origin.of_policy != *origin.of_operator_policy) {
        notes.push_back(
            fmt::format("{} in the policy, {} in the operator policy", *origin.of_policy, *origin.of_operator_policy));
    }
    if (origin.of_queue && !origin.value.empty()) {
        if (origin.at_queue != origin.value && notes.empty()) {
            notes.push_back(fmt::format("{} in the policy", origin.value));
        }
        auto const* const rule = origin.precedence == Precedence::lower    ? "and the lower value applies"
                                 : origin.precedence == Precedence::policy ? "but the policy takes precedence"
                                                                           : "which takes precedence";
        notes.push_back(fmt::format("the queue itself was declared with {}, {}", *origin.of_queue, rule));
    }
    if (origin.unused) {
        notes.push_back(fmt::format("a {} queue ignores it", queue_type));
    }
    return fmt::format("{}", fmt::join(notes, "; "));
}

} // namespace rmqha::policy
