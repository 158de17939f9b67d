#include "queues/repair.hpp"

#include "health/queues.hpp"
#include "queues/spread.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::queues {

bool is_replicated(management::Queue const& queue)
{
    return queue.type == "quorum" || queue.type == "stream";
}

Repair repair_of(health::Queue const& queue, RepairWorld const& world)
{
    Repair repair;
    if (!is_replicated(queue)) {
        repair.refusal = queue.mirrors.has_value() ? "a mirrored queue's replicas follow its policy"
                                                   : "a classic queue has one replica";
        repair.remedy = queue.mirrors.has_value() ? base::command("rmqha policy set-ha")
                                                  : "declare a quorum queue and move its messages there";
        return repair;
    }
    if (queue.members.empty()) {
        repair.refusal = "its members were not reported";
        repair.remedy = "Try again in a few seconds.";
        return repair;
    }
    auto const& told = health::taking_part(queue);
    // One that was reset and not joined again runs too, in a cluster of its own.
    auto const runs = [&](auto const& node) { return world.running.contains(node) && world.members.contains(node); };
    auto const online = static_cast<std::size_t>(std::ranges::count_if(told, runs));
    auto const majority = queue.members.size() / 2 + 1;
    if (online < majority || !runs(queue.leader)) {
        repair.refusal = fmt::format("{} of {} members online and {}: its members cannot be changed", online,
                                     queue.members.size(), runs(queue.leader) ? "no majority" : "no leader");
        repair.remedy = "bring back nodes with its members first";
        return repair;
    }
    std::vector<std::string> gone;
    std::ranges::copy_if(queue.members, std::back_inserter(gone),
                         [&](auto const& node) { return !world.members.contains(node); });
    std::ranges::copy_if(queue.members, std::back_inserter(repair.down),
                         [&](auto const& node) { return world.members.contains(node) && !runs(node); });
    auto kept = queue.members;
    std::erase_if(kept, [&](auto const& node) { return !world.members.contains(node); });
    while (kept.size() < world.target) {
        auto const node = node_for_new_member(kept, world);
        if (node.empty()) {
            repair.short_of = world.target - kept.size();
            break;
        }
        repair.steps.push_back({.kind = RepairStep::Kind::add, .node = node});
        kept.push_back(node);
    }
    for (auto const& node : gone) {
        repair.steps.push_back({.kind = RepairStep::Kind::remove, .node = node});
    }
    std::vector<std::string> useless;
    std::ranges::copy_if(queue.members, std::back_inserter(useless), [&](auto const& node) {
        return runs(node) && !world.drained.contains(node) && std::ranges::find(told, node) == told.end();
    });
    if (repair.steps.empty() && !useless.empty()) {
        repair.refusal =
            fmt::format("its members on {} do not take part, though their nodes run", fmt::join(useless, ", "));
        repair.remedy =
            base::advice("See what they report with `{}`: one that has stopped comes back when its node restarts.",
                         base::command("rmqha queue status"));
    } else if (world.zones.allows_spreading()) {
        repair.members = std::move(kept);
        spread_members(queue, world, repair);
    }
    return repair;
}

} // namespace rmqha::queues
