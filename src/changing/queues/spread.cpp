#include "queues/spread.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

namespace rmqha::queues {
namespace {

/// The members in the zone of `node`.
std::ptrdiff_t members_beside(std::string const& node, std::vector<std::string> const& members,
                              zones::Layout const& layout)
{
    auto const zone = layout.zone_of(node);
    return std::ranges::count_if(members, [&](auto const& member) { return layout.zone_of(member) == zone; });
}

std::size_t member_load(std::string const& node, RepairWorld const& world)
{
    auto const found = world.load.find(node);
    return found == world.load.end() ? 0 : found->second;
}

/// A member in the fullest zone; not the leader, whose removal would take an election.
std::string member_to_remove(health::Queue const& queue, std::vector<std::string> const& members,
                             RepairWorld const& world)
{
    return *std::ranges::max_element(members, {}, [&](std::string const& node) {
        return std::tuple(members_beside(node, members, world.zones), node != queue.leader, member_load(node, world));
    });
}

std::string why_members_stay(health::Queue const& queue, RepairWorld const& world, std::size_t count)
{
    if (count < 3) {
        return "that takes at least 3 members";
    }
    if (queue.type == "quorum" && !world.reports_raft) {
        return "no member is moved, because RabbitMQ before 3.13.7 does not report when a new one has caught up";
    }
    for (auto const& node : queue.members) {
        bool const works = world.running.contains(node) && !world.drained.contains(node) &&
                           std::ranges::count(queue.online.known(), node) > 0;
        if (world.members.contains(node) && !works) {
            return fmt::format("no member is moved until the one on {} is online", node);
        }
    }
    return {};
}

/// Returns false if no move helps.
bool plan_member_move(health::Queue const& queue, RepairWorld const& world, Repair& repair)
{
    auto members = repair.members;
    auto const before = critical_zones(members, world.zones).size();
    auto const from = member_to_remove(queue, members, world);
    auto const to = node_for_new_member(members, world);
    if (before == 0 || to.empty() ||
        members_beside(from, members, world.zones) < members_beside(to, members, world.zones) + 2) {
        return false;
    }
    std::ranges::replace(members, from, to);
    if (critical_zones(members, world.zones).size() > before) {
        return false;
    }
    repair.steps.push_back({.kind = RepairStep::Kind::add, .node = to, .spreads = true});
    repair.steps.push_back({.kind = RepairStep::Kind::remove, .node = from, .spreads = true});
    repair.members = std::move(members);
    return true;
}

/// An interrupted move leaves an even number of members, which tolerates no more failures than one member less.
void plan_surplus_removal(health::Queue const& queue, RepairWorld const& world, Repair& repair)
{
    auto members = repair.members;
    bool const is_declared = queue.group_size && *queue.group_size >= std::ssize(members);
    if (members.size() % 2 != 0 || members.size() <= world.target || is_declared) {
        return;
    }
    auto const surplus = member_to_remove(queue, members, world);
    std::erase(members, surplus);
    if (critical_zones(members, world.zones).size() < critical_zones(repair.members, world.zones).size()) {
        repair.steps.push_back({.kind = RepairStep::Kind::remove, .node = surplus, .spreads = true});
        repair.members = std::move(members);
    }
}

} // namespace

std::string node_for_new_member(std::vector<std::string> const& members, RepairWorld const& world)
{
    auto candidates = world.running;
    std::erase_if(candidates, [&](std::string const& node) {
        return !world.members.contains(node) || world.drained.contains(node) || std::ranges::count(members, node) > 0;
    });
    if (candidates.empty()) {
        return {};
    }
    if (!world.zones.allows_spreading()) {
        return *candidates.begin();
    }
    return *std::ranges::min_element(candidates, {}, [&](std::string const& node) {
        return std::pair(members_beside(node, members, world.zones), member_load(node, world));
    });
}

void spread_members(health::Queue const& queue, RepairWorld const& world, Repair& repair)
{
    auto obstacle = why_members_stay(queue, world, repair.members.size());
    if (obstacle.empty()) {
        while (plan_member_move(queue, world, repair)) {
        }
        plan_surplus_removal(queue, world, repair);
        obstacle = fmt::format("its {} members cannot be spread better over the running nodes", repair.members.size());
    }
    repair.critical_zones = critical_zones(repair.members, world.zones);
    repair.zone_obstacle = repair.critical_zones.empty() ? "" : obstacle;
}

} // namespace rmqha::queues
