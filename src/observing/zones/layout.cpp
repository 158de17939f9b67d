#include "zones/layout.hpp"

#include "base/error.hpp"
#include "base/spelling.hpp"

#include <fmt/format.h>
#include <strings.h>

#include <algorithm>

namespace rmqha::zones {
namespace {

/// Zone -> a source that names it.
using ZoneClaims = std::map<std::string, std::string>;

std::map<std::string, ZoneClaims> claims_by_node(health::Snapshot const& snapshot,
                                                 std::map<std::string, std::string> const& of_pods)
{
    std::map<std::string, ZoneClaims> claims;
    for (auto const& node : snapshot.nodes) {
        claims[node.label()].emplace(node.configured_zone, "the settings");
        claims[node.label()].emplace(node.tagged_zone, "its node tags");
    }
    for (auto const& [node, zone] : of_pods) {
        claims[node].emplace(zone, "Kubernetes");
    }
    for (auto const& member : snapshot.members.known()) {
        claims.try_emplace(member);
    }
    for (auto& entry : claims) {
        entry.second.erase("");
    }
    return claims;
}

std::string why_zone_is_unknown(health::Snapshot const& snapshot, std::string const& name, ZoneClaims const& claims)
{
    std::string text;
    for (auto const& [zone, source] : claims) {
        text += fmt::format(R"({}"{}" in {})", text.empty() ? "it is " : ", but ", zone, source);
    }
    if (!text.empty()) {
        return text;
    }
    auto const node = std::ranges::find(snapshot.nodes, name, &health::Node::label);
    if (node == snapshot.nodes.end() || node->address.empty()) {
        return "none of the given addresses is known to be this node";
    }
    return node->management.answered() ? "neither the settings nor its node tags name one"
                                       : "the settings name none, and its node tags could not be read";
}

/// Another of the zones that differs only in letter case, and so may be the same one; empty if there is none.
std::string other_spelling(std::string const& zone, Layout const& layout)
{
    auto const found = std::ranges::find_if(layout.nodes, [&](auto const& other) {
        return other.first != zone && ::strcasecmp(other.first.c_str(), zone.c_str()) == 0;
    });
    return found == layout.nodes.end() ? "" : found->first;
}

} // namespace

std::string Layout::zone_of(std::string const& node) const
{
    auto const found = std::ranges::find_if(nodes, [&](auto const& zone) { return zone.second.contains(node); });
    return found == nodes.end() ? "" : found->first;
}

std::string Layout::unknown_text() const
{
    return fmt::format("the zone of {} is not known: {}", unknown.begin()->first, unknown.begin()->second);
}

Layout layout_of(health::Snapshot const& snapshot, std::map<std::string, std::string> const& of_pods)
{
    auto const by_node = claims_by_node(snapshot, of_pods);
    Layout layout;
    if (std::ranges::all_of(by_node, [](auto const& node) { return node.second.empty(); })) {
        return layout;
    }
    for (auto const& [node, claims] : by_node) {
        if (snapshot.members && !snapshot.members->contains(node)) {
            continue;
        }
        if (auto const other = claims.size() == 1 ? other_spelling(claims.begin()->first, layout) : "";
            !other.empty()) {
            layout.unknown[node] = fmt::format(R"(it is "{}", which differs from zone "{}" only in letter case)",
                                               claims.begin()->first, other);
        } else if (claims.size() == 1) {
            layout.nodes[claims.begin()->first].insert(node);
        } else {
            layout.unknown[node] = why_zone_is_unknown(snapshot, node, claims);
        }
    }
    if (!snapshot.members) {
        layout.unknown["any other node"] = "no node returned the list of cluster nodes";
    }
    return layout;
}

std::set<std::string> nodes_in(Layout const& layout, std::string const& zone)
{
    if (auto const found = layout.nodes.find(zone); found != layout.nodes.end()) {
        return found->second;
    }
    std::vector<std::string> names;
    names.reserve(layout.nodes.size());
    for (auto const& entry : layout.nodes) {
        names.push_back(entry.first);
    }
    auto const doubt = layout.unknown.empty() ? layout.kubernetes_problem : layout.unknown_text();
    throw base::Error(
        base::ExitCode::data,
        fmt::format(R"(--zone: no node is known to be in zone "{}"{}{})", zone, doubt.empty() ? "" : "; ", doubt),
        names.empty() ? fmt::format("First {}.", k_zone_remedy)
                      : fmt::format("Zones: {}.{}", fmt::join(names, ", "), base::did_you_mean(zone, names)));
}

std::vector<std::string> zone_by_zone(std::vector<std::string> nodes, Layout const& layout)
{
    std::map<std::string, std::size_t> rank{{"", SIZE_MAX}};
    for (auto const& node : nodes) {
        rank.emplace(layout.zone_of(node), rank.size());
    }
    std::ranges::stable_sort(nodes, {}, [&](std::string const& node) { return rank.at(layout.zone_of(node)); });
    return nodes;
}

std::vector<std::string> critical_zones(std::vector<std::string> const& members, Layout const& layout)
{
    std::vector<std::string> critical;
    for (auto const& zone : layout.nodes) {
        auto const left = std::ranges::count_if(members, [&](auto const& node) { return !zone.second.contains(node); });
        if (left <= std::ssize(members) / 2) {
            critical.push_back(zone.first);
        }
    }
    return critical;
}

} // namespace rmqha::zones
