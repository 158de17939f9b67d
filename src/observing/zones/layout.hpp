#pragma once

#include "health/snapshot.hpp"

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace rmqha::zones {

/// Which node is in which zone: a group of nodes that can be lost together. Nodes go by their Erlang names.
struct Layout {
    std::map<std::string, std::set<std::string>> nodes{}; ///< by zone
    /// Nodes whose zone is not known, each with the reason. Empty in a cluster without zones.
    std::map<std::string, std::string> unknown{};
    std::string kubernetes_problem{}; ///< why Kubernetes was asked in vain

    /// Whether any source names a zone for any node.
    bool in_use() const { return !nodes.empty() || !unknown.empty(); }
    /// Whether the zone of every node is known, and there are several.
    bool allows_spreading() const { return nodes.size() > 1 && unknown.empty(); }
    /// Empty if it is not known.
    std::string zone_of(std::string const& node) const;
    /// "the zone of rabbit@a is not known: ...", for the first of `unknown`, which must not be empty.
    std::string unknown_text() const;
};

/// Finds the zones of a snapshot's nodes. May ask Kubernetes, and throw Interrupted.
using Locator = std::function<Layout(health::Snapshot const&)>;

inline constexpr char const* k_zone_remedy =
    "give each node one zone: HOST,zone=NAME in the context, or node_tags.zone in rabbitmq.conf";

/// From the settings, the node tags and `of_pods` (node -> zone). No source overrules another: where they disagree, the
/// zone is not known. Pure.
Layout layout_of(health::Snapshot const& snapshot, std::map<std::string, std::string> const& of_pods = {});

/// The nodes that are known to be in a zone that the user has named. Throws Error(data) if there are none.
std::set<std::string> nodes_in(Layout const& layout, std::string const& zone);

/// Grouped by zone, in the order in which the zones first occur; nodes without a known zone come last. Pure.
std::vector<std::string> zone_by_zone(std::vector<std::string> nodes, Layout const& layout);

/// The zones without which these members of a Raft group have no majority. Pure.
std::vector<std::string> critical_zones(std::vector<std::string> const& members, Layout const& layout);

} // namespace rmqha::zones
