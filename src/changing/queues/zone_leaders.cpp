#include "queues/zone_leaders.hpp"

#include "erlang/eval.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace rmqha::queues {
namespace {

using NodePair = std::pair<std::string, std::string>; ///< from, to
using MovableLeaders = std::map<NodePair, std::vector<health::Queue const*>>;

Leaders after_transfer(Leaders leaders, NodePair const& nodes)
{
    --leaders.of_node.at(nodes.first);
    ++leaders.of_node.at(nodes.second);
    return leaders;
}

/// Of those that lower the skew, the one that does most for the balance of nodes.
std::optional<NodePair> best_transfer(MovableLeaders const& movable, Leaders const& leaders,
                                      zones::Layout const& layout)
{
    auto const gain = [&](NodePair const& nodes) {
        return static_cast<std::ptrdiff_t>(leaders.of_node.at(nodes.first)) -
               static_cast<std::ptrdiff_t>(leaders.of_node.at(nodes.second));
    };
    auto const skew = zone_skew(leaders, layout);
    std::optional<NodePair> best;
    for (auto const& [nodes, queues] : movable) {
        if (!queues.empty() && (!best || gain(nodes) > gain(*best)) &&
            zone_skew(after_transfer(leaders, nodes), layout) < skew) {
            best = nodes;
        }
    }
    return best;
}

} // namespace

std::map<std::string, ZoneLeaders> leaders_by_zone(Leaders const& leaders, zones::Layout const& layout)
{
    std::map<std::string, ZoneLeaders> by_zone;
    auto const all = leaders.of_node.size();
    if (!layout.allows_spreading() || all == 0) {
        return by_zone;
    }
    for (auto const& [name, nodes] : layout.nodes) {
        auto& zone = by_zone[name];
        std::size_t running = 0;
        for (auto const& [node, count] : leaders.of_node) {
            if (nodes.contains(node)) {
                zone.leads += count;
                ++running;
            }
        }
        zone.least = leaders.total * running / all;
        zone.most = (leaders.total * running + all - 1) / all;
    }
    return by_zone;
}

std::size_t zone_skew(Leaders const& leaders, zones::Layout const& layout)
{
    std::size_t skew = 0;
    for (auto const& [name, zone] : leaders_by_zone(leaders, layout)) {
        skew += std::max(zone.leads, zone.least) - std::min(zone.leads, zone.most);
    }
    return skew;
}

Leaders balanced_over_zones(Leaders leaders, zones::Layout const& layout)
{
    leaders.of_node = leaders.balanced();
    auto const before = leaders.of_node;
    for (auto const& from : before) {
        for (auto const& to : before) {
            if (leaders.of_node.at(from.first) > leaders.of_node.at(to.first)) {
                auto const moved = after_transfer(leaders, {from.first, to.first});
                leaders = zone_skew(moved, layout) < zone_skew(leaders, layout) ? moved : leaders;
            }
        }
    }
    return leaders;
}

std::vector<LeaderTransfer> zone_transfers(std::vector<health::Queue const*> const& queues, Leaders leaders,
                                           zones::Layout const& layout)
{
    if (zone_skew(leaders, layout) == 0) {
        return {};
    }
    MovableLeaders movable;
    for (auto const* const queue : queues) {
        auto const& online = queue->online.known();
        if (queue->type != "quorum" || !leaders.of_node.contains(queue->leader) ||
            online.size() <= queue->members.size() / 2) {
            continue;
        }
        for (auto const& node : online) {
            if (leaders.of_node.contains(node)) {
                movable[{queue->leader, node}].push_back(queue);
            }
        }
    }
    std::vector<LeaderTransfer> transfers;
    while (auto const nodes = best_transfer(movable, leaders, layout)) {
        auto const* const queue = movable.at(*nodes).back();
        transfers.push_back({.vhost = queue->vhost, .queue = queue->name, .from = nodes->first, .to = nodes->second});
        leaders = after_transfer(leaders, *nodes);
        for (auto const& node : queue->online.known()) {
            std::erase(movable[{queue->leader, node}], queue);
        }
    }
    return transfers;
}

std::vector<std::string> command_of(LeaderTransfer const& transfer)
{
    return erlang::eval_command(erlang::k_transfer_leadership, {transfer.vhost, transfer.queue, transfer.to});
}

} // namespace rmqha::queues
