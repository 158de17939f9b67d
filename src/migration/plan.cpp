#include "migration/plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

namespace rmqha::migration {

namespace {

using management::Policy;
using management::PolicyKind;

/// Names of queues that the default exchange brings the dead letters of others to.
std::set<std::pair<std::string, std::string>> dead_letter_queues(Facts const& facts, policy::Evaluator const& evaluator)
{
    std::set<std::pair<std::string, std::string>> found;
    for (auto const& one : facts.queues) {
        auto keys = evaluator.effective(one.queue).definition;
        for (auto const& [name, value] : one.queue.arguments) {
            if (name.starts_with("x-")) {
                keys[name.substr(2)] = value;
            }
        }
        if (auto const key = keys.find("dead-letter-routing-key"); key != keys.end() && key->second.size() > 2) {
            found.emplace(one.queue.vhost, key->second.substr(1, key->second.size() - 2));
        }
    }
    return found;
}

std::string escaped(std::string const& name)
{
    std::string text;
    for (char const letter : name) {
        text += std::string_view("\\^$.|?*+()[]{}").find(letter) == std::string_view::npos ? "" : "\\";
        text += letter;
    }
    return text;
}

/// What of a policy quorum queues take.
management::PolicyDefinition for_quorum(Policy const& policy, policy::Rules const& rules)
{
    auto definition = policy.definition;
    auto const idle = policy::unused_keys(definition, "quorum", rules);
    std::erase_if(definition, [&](auto const& entry) {
        return rules.refuses("quorum", entry.first) || idle.contains(entry.first) ||
               rules.unknown.contains(entry.first);
    });
    if (auto const found = definition.find("overflow");
        found != definition.end() && found->second == R"("reject-publish-dlx")") {
        found->second = R"("reject-publish")";
    }
    return definition;
}

/// Before RabbitMQ 3.12 a policy cannot be for quorum queues alone: then it is for these queues by name, and outranks
/// the one that has their mirrors.
Policy split_of(Policy const& before, std::vector<std::string> const& queues, policy::Rules const& rules)
{
    Policy after = before;
    after.name += "-quorum";
    after.definition = for_quorum(before, rules);
    if (rules.applies_to_types) {
        after.apply_to = "quorum_queues";
        return after;
    }
    std::vector<std::string> names;
    std::ranges::transform(queues, std::back_inserter(names), escaped);
    after.pattern = fmt::format("^({})$", fmt::join(names, "|"));
    after.apply_to = "queues";
    after.priority += 1;
    return after;
}

void add_policies(Plan& plan, policy::Evaluator const& evaluator)
{
    std::map<Policy const*, std::vector<std::string>> lost;
    std::set<Policy const*> kept;
    for (auto const& one : plan.queues) {
        if (one.verdict == Verdict::done || one.verdict == Verdict::stays_classic) {
            continue;
        }
        auto quorum = one.facts->queue;
        quorum.type = "quorum";
        for (auto const kind : {PolicyKind::policy, PolicyKind::operator_policy}) {
            auto const before = evaluator.best(one.facts->queue, kind);
            auto const after = evaluator.best(quorum, kind);
            if (!before.empty() && std::ranges::find(after, before.front()) == after.end()) {
                lost[before.front()].push_back(quorum.name);
            }
            if (!after.empty()) {
                kept.insert(after.front());
            }
        }
    }
    for (auto& [policy, names] : lost) {
        std::ranges::sort(names);
        plan.policies.push_back(
            {.before = *policy, .after = split_of(*policy, names, evaluator.rules()), .queues = names});
    }
    std::ranges::sort(plan.policies, {},
                      [](PolicySplit const& one) { return std::tie(one.before.vhost, one.before.name); });
    for (auto const* const policy : kept) {
        plan.kept.push_back(*policy);
    }
}

} // namespace

bool Plan::ready() const
{
    return std::ranges::all_of(queues, [](QueueVerdict const& one) { return one.verdict <= Verdict::ready; });
}

Plan plan_of(Facts const& facts, PlanOptions const& options)
{
    policy::Evaluator const evaluator(facts.policies, policy::rules_of(facts.version));
    auto const dead_letters = dead_letter_queues(facts, evaluator);
    Plan plan;
    for (auto const& queue : facts.queues) {
        auto const& one = plan.queues.emplace_back(verdict_of(queue, facts, evaluator, options.accepted));
        if (one.verdict != Verdict::done && one.verdict != Verdict::stays_classic) {
            plan.messages += queue.messages ? *queue.messages : 0;
            plan.messages_known = plan.messages_known && queue.messages.has_value();
        }
    }
    std::ranges::stable_sort(plan.queues, {}, [&](QueueVerdict const& one) {
        auto const& queue = one.facts->queue;
        return std::tuple(!dead_letters.contains({queue.vhost, queue.name}), one.facts->messages.known(), queue.vhost,
                          queue.name);
    });
    add_policies(plan, evaluator);
    // RabbitMQ 3 has no limit by default, and with -1 drops a message when it is first requeued.
    if (facts.delivery_limit && (facts.delivery_limit != k_unlimited || evaluator.rules().unlimited_deliveries)) {
        plan.added_arguments["x-delivery-limit"] = std::to_string(*facts.delivery_limit);
    }
    plan.time_to_move =
        std::chrono::seconds(static_cast<std::int64_t>(static_cast<double>(plan.messages) / options.rate));
    return plan;
}

} // namespace rmqha::migration
