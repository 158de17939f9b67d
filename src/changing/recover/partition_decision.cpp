#include "base/advice.hpp"
#include "recover/decision.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::recover {
namespace {

using NodeSet = std::set<std::string>;

/// The nodes on other sides than this one, also those that have stopped since.
NodeSet opponents_of(Facts const& facts, Node const& node)
{
    NodeSet names(std::from_range, node.partitioned_from);
    for (auto const* const other : facts.serving(node.name)) {
        if (contains(other->partitioned_from, node.name) ||
            (contains(node.members, other->name) && contains(other->members, node.name) &&
             !see_each_other(node, *other))) {
            names.insert(other->name);
        }
    }
    return names;
}

NodeSet serving_opponents_of(Facts const& facts, Node const& node)
{
    auto names = opponents_of(facts, node);
    std::erase_if(names, [&](auto const& name) { return !facts.missing({name}).empty() || !facts.node(name).serves; });
    return names;
}

} // namespace

bool see_each_other(Node const& one, Node const& other)
{
    return contains(one.running, other.name) && contains(other.running, one.name);
}

bool is_partitioned(Facts const& facts)
{
    return std::ranges::any_of(facts.serving(),
                               [](Node const* node) { return node->partitioned || !node->partitioned_from.empty(); });
}

Node const* stale_partition_reporter(Facts const& facts, Tried const& tried)
{
    Node const* reporter = nullptr;
    for (auto const* const node : facts.serving()) {
        for (auto const* const other : facts.serving(node->name)) {
            if (!contains(node->partitioned_from, other->name)) {
                continue;
            }
            if (!other->partitioned_from.empty() || !see_each_other(*node, *other)) {
                return nullptr;
            }
            reporter = tried.contains("restart", other->name) ? node : reporter;
        }
    }
    return reporter;
}

std::optional<Decision> step_for_partition(Facts const& facts, Wanted const& wanted, Tried const& tried)
{
    if (!is_partitioned(facts) || stale_partition_reporter(facts, tried) != nullptr) {
        return std::nullopt;
    }
    auto const serving = facts.serving();
    auto const rank = [&](Node const* node) { // the larger side has fewer opponents; the named node gives way
        auto const opponents = opponents_of(facts, *node).size();
        return std::pair(opponents == 0 ? SIZE_MAX : opponents, node->name == wanted.node);
    };
    auto const& winner = **std::ranges::min_element(serving, {}, rank);
    auto const opponents = serving_opponents_of(facts, winner);
    if (opponents.empty()) {
        return std::nullopt;
    }
    // A node that started during the partition reports none, and has the data of either side. If it kept running, the
    // others might load theirs from it.
    std::vector<std::string> losers(opponents.begin(), opponents.end());
    for (auto const* const node : serving) {
        if (!opponents.contains(node->name) && serving_opponents_of(facts, *node) != opponents) {
            losers.push_back(node->name);
        }
    }
    auto const& first = losers.front();
    auto const reason = fmt::format("the cluster is partitioned: its metadata differs from that of {}", winner.name);
    if (tried.contains("restart", first)) {
        return Stuck{first, reason,
                     "A restart did not help. Check the network, and the log: " + facts.node(first).places.log};
    }
    if (!wanted.node.empty() && losers != std::vector{wanted.node}) {
        return Stuck{first, reason, "End the partition: " + base::command("rmqha failover recover --cluster")};
    }
    Step step{.code = "restart",
              .node = first,
              .reason = reason,
              .loss = fmt::format("changes and messages made only on {} since then", fmt::join(losers, ", ")),
              .commands = {}};
    for (auto const* const node : serving) {
        (contains(losers, node->name) ? step.expects.discards : step.expects.keeps).insert(node->name);
    }
    for (auto const act : {runner::Act::stop, runner::Act::start}) {
        for (auto const& name : losers) {
            step.commands.push_back({name, act});
        }
    }
    return step;
}

} // namespace rmqha::recover
