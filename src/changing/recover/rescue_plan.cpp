#include "base/units.hpp"
#include "recover/rescue.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

namespace rmqha::recover {
namespace {

/// It has no other to be compared with, and is started when its queue is forced.
bool is_one_stopped_replica(ReplicaGroup const& group, std::vector<Replica> const& survivors)
{
    return group.kind == ReplicaGroup::Kind::quorum && survivors.size() == 1 &&
           survivors.front().state == Replica::State::stopped && !survivors.front().is_lost;
}

} // namespace

RescuePlan plan_rescue(Census const& census, std::vector<std::string> const& lost)
{
    RescuePlan plans;
    for (auto const& group : census.groups) {
        auto survivors = group.members;
        std::erase_if(survivors, [&](Replica const& member) { return contains(lost, member.node); });
        auto const left = survivors.size();
        if (left == group.members.size()) {
            continue;
        }
        if (!is_one_stopped_replica(group, survivors)) {
            std::erase_if(survivors, [](Replica const& member) { return !member.position; });
            std::ranges::stable_sort(survivors, std::greater(), [](Replica const& member) { return *member.position; });
        }
        // One that cannot be read may be the most recent, so the others do not go on without it.
        auto const outcome = left == 0                         ? GroupPlan::Outcome::deleted
                             : left > group.members.size() / 2 ? GroupPlan::Outcome::kept
                             : survivors.size() == left        ? GroupPlan::Outcome::forced
                                                               : GroupPlan::Outcome::unavailable;
        plans.push_back({.group = group, .outcome = outcome, .survivors = std::move(survivors)});
    }
    return plans;
}

std::string outcome_text(GroupPlan const& plan)
{
    switch (plan.outcome) {
    case GroupPlan::Outcome::kept:
        return "loses nothing: a majority is left";
    case GroupPlan::Outcome::deleted:
        return plan.group.details.definition.empty()
                   ? "is deleted with its messages and bindings: no replica is left"
                   : "is deleted with its messages, and declared again: no replica is left";
    case GroupPlan::Outcome::unavailable:
        return "stays unavailable: a surviving replica cannot be read";
    case GroupPlan::Outcome::forced:
        break;
    }
    auto const& best = plan.survivors.front();
    if (!plan.group.is_queue()) {
        return fmt::format("loses changes that had not reached {}", best.node);
    }
    auto const pending =
        best.messages && best.pending > 0
            ? fmt::format(" (not counting {} that it has yet to apply)",
                          best.pending == 1 ? "1 log entry" : base::format_count(best.pending) + " log entries")
            : "";
    return fmt::format("keeps {}{} on {}, and loses any that had not reached it",
                       best.messages ? base::counted(*best.messages, "message") : "the messages", pending, best.node);
}

} // namespace rmqha::recover
