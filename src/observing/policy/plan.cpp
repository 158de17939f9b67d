#include "policy/plan.hpp"

#include "policy/order.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <tuple>

namespace rmqha::policy {
namespace {

/// Policies by what they are called.
std::map<Identity, Policy const*> index_of(std::vector<Policy> const& policies)
{
    std::map<Identity, Policy const*> index;
    for (auto const& policy : policies) {
        index.emplace(identity_of(policy), &policy);
    }
    return index;
}

/// Place in a safe order.
auto rank(Change const& change)
{
    auto const& policy = subject(change);
    return std::tuple(change.kind, policy.priority, std::string_view(policy.vhost), policy.kind,
                      std::string_view(policy.name));
}

std::vector<std::string> keys_kept(PolicyDefinition const& before, PolicyDefinition const& after)
{
    std::vector<std::string> keys;
    for (auto const& [key, value] : before) {
        if (after.contains(key)) {
            keys.push_back(key);
        }
    }
    return keys;
}

/// Those that a change is about: a policy matches them as it is before or after.
std::vector<PolicyQueue> concerned(std::vector<PolicyQueue> const& queues, std::vector<Change> const& changes,
                                   Rules const& rules, Checkpoint const& checkpoint)
{
    std::vector<Policy> versions;
    for (auto const& change : changes) {
        if (change.kind != ChangeKind::make) {
            versions.push_back(change.before);
        }
        if (change.kind != ChangeKind::remove) {
            versions.push_back(change.after);
        }
    }
    Evaluator const evaluator(std::move(versions), rules);
    std::vector<PolicyQueue> found;
    std::ranges::copy_if(queues, std::back_inserter(found), [&](PolicyQueue const& queue) {
        checkpoint();
        return evaluator.matches(queue);
    });
    return found;
}

} // namespace

Policy const& subject(Change const& change)
{
    return change.kind == ChangeKind::remove ? change.before : change.after;
}

Identity identity_of(Policy const& policy)
{
    return {policy.vhost, policy.kind, policy.name};
}

bool same_content(Policy const& a, Policy const& b)
{
    return a.pattern == b.pattern && a.apply_to == b.apply_to && a.priority == b.priority &&
           a.definition == b.definition;
}

std::vector<Change> changes_between(std::vector<Policy> const& actual, std::vector<Policy> const& desired)
{
    auto const are = index_of(actual);
    auto const shall_be = index_of(desired);
    std::vector<Change> changes;
    for (auto const& wanted : desired) {
        auto const there = are.find(identity_of(wanted));
        if (there == are.end()) {
            changes.push_back({.kind = ChangeKind::make, .before = {}, .after = wanted});
        } else if (!same_content(*there->second, wanted)) {
            changes.push_back({.kind = ChangeKind::change, .before = *there->second, .after = wanted});
        }
    }
    for (auto const& there : actual) {
        if (!shall_be.contains(identity_of(there))) {
            changes.push_back({.kind = ChangeKind::remove, .before = there, .after = {}});
        }
    }
    std::ranges::stable_sort(changes, [](auto const& a, auto const& b) { return rank(a) < rank(b); });
    return changes;
}

std::vector<Policy> applied(std::vector<Policy> policies, std::vector<Change> const& changes)
{
    std::map<Identity, Change const*> last;
    for (auto const& change : changes) {
        last[identity_of(subject(change))] = &change;
    }
    std::erase_if(policies, [&last](Policy const& one) { return last.contains(identity_of(one)); });
    for (auto const& [identity, change] : last) {
        if (change->kind != ChangeKind::remove) {
            policies.push_back(change->after);
        }
    }
    return policies;
}

std::vector<Gap> gaps_of(Evaluator const& evaluator, std::vector<PolicyQueue> const& queues,
                         std::vector<Policy> const& policies, Checkpoint const& checkpoint)
{
    auto const wanted = index_of(policies);
    std::map<std::tuple<std::string, PolicyKind, std::string, std::string, bool>, Gap> gaps;
    auto const add = [&](Verdict const& verdict, PolicyQueue const& queue, std::vector<std::string> keys) {
        auto const& policy = *verdict.policy;
        bool const whole = verdict.fate == Fate::refused;
        auto& gap = gaps[{policy.vhost, policy.kind, policy.name, queue.type, whole}];
        if (gap.queues.empty()) {
            gap = {.policy = policy, .type = queue.type, .keys = std::move(keys), .whole = whole, .queues = {}};
        }
        gap.queues.push_back(queue.name);
    };
    for (auto const& queue : queues) {
        checkpoint();
        for (auto const kind : {PolicyKind::policy, PolicyKind::operator_policy}) {
            for (auto const& verdict : evaluator.matching(queue, kind)) {
                if (verdict.fate == Fate::outranked || !wanted.contains(identity_of(*verdict.policy))) {
                    continue;
                }
                auto const unused = unused_keys(verdict.policy->definition, queue.type, evaluator.rules());
                if (verdict.fate == Fate::refused) {
                    add(verdict, queue, verdict.refused_keys);
                } else if (!unused.empty()) {
                    add(verdict, queue, {unused.begin(), unused.end()});
                }
            }
        }
    }
    std::vector<Gap> list;
    for (auto& [place, gap] : gaps) {
        list.push_back(std::move(gap));
    }
    return list;
}

Plan plan_of(std::vector<Policy> const& actual, std::vector<Change> changes, std::vector<PolicyQueue> const& queues,
             Rules const& rules, Checkpoint const& checkpoint)
{
    Evaluator const before(actual, rules);
    Evaluator const after(applied(actual, changes), rules);
    Plan plan{.changes = std::move(changes), .queues = {}, .gaps = {}};
    std::vector<Policy> touched;
    for (auto const& change : plan.changes) {
        if (change.kind != ChangeKind::remove) {
            touched.push_back(change.after);
        }
    }
    auto const affected = concerned(queues, plan.changes, rules, checkpoint);
    plan.gaps = gaps_of(after, affected, touched, checkpoint);
    std::vector<Passage> passages;
    for (auto const& queue : affected) {
        checkpoint();
        QueueChange change{.queue = queue, .before = before.effective(queue), .after = after.effective(queue)};
        passages.push_back({.queue = queue, .keys = keys_kept(change.before.definition, change.after.definition)});
        if (change.before != change.after) {
            plan.queues.push_back(std::move(change));
        }
    }
    put_in_order(plan.changes, actual, passages, rules, checkpoint);
    std::ranges::sort(plan.queues, [](auto const& a, auto const& b) {
        return std::tie(a.queue.vhost, a.queue.name) < std::tie(b.queue.vhost, b.queue.name);
    });
    return plan;
}

} // namespace rmqha::policy
