#include "base/advice.hpp"
#include "health/detection.hpp"
#include "health/findings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace rmqha::health {
namespace {

std::string joined(std::set<std::string> const& names)
{
    return names.empty() ? "no node" : fmt::format("{}", fmt::join(names, ", "));
}

using NodesByName = std::map<std::string, std::set<std::string>>;

NodesByName nodes_by(std::string Node::*name, Snapshot const& snapshot)
{
    NodesByName nodes;
    for (Node const& node : snapshot.nodes) {
        if (!(node.*name).empty()) {
            nodes[node.*name].insert(node.label());
        }
    }
    return nodes;
}

/// Nodes of one cluster that answered the same way must believe the same. Views over management and over metrics mean
/// different things (RabbitMQ runs; Erlang is connected), so only views of one kind are compared.
void add_disagreement(Snapshot const& snapshot, std::vector<Finding>& out)
{
    bool const several = nodes_by(&Node::cluster_id, snapshot).size() > 1;
    using Believers = std::map<std::set<std::string>, std::set<std::string>>;
    std::map<std::pair<std::string, std::string>, Believers> groups; // by source and cluster
    for (Node const& node : snapshot.nodes) {
        if (node.view && !is_cluster_of_its_own(node, snapshot)) {
            groups[{node.view->source, several ? node.cluster_id : ""}][node.view->running].insert(node.label());
        }
    }
    for (auto const& [group, believers] : groups) {
        if (believers.size() > 1) {
            std::vector<std::string> parts;
            for (auto const& [running, who] : believers) {
                parts.push_back(fmt::format("{} sees {}", joined(who), joined(running)));
            }
            out.push_back({"VIEWS-DISAGREE", Severity::critical, "cluster",
                           fmt::format("nodes disagree on which nodes are running: {}", fmt::join(parts, "; ")),
                           "check the network between these nodes; to compare their views: " +
                               base::command("rmqha monitor views"),
                           "partition"});
        }
    }
}

void add_different_clusters(Snapshot const& snapshot, std::vector<Finding>& out)
{
    auto const names = nodes_by(&Node::cluster_name, snapshot);
    auto const different = names.size() > 1 ? names : nodes_by(&Node::cluster_id, snapshot);
    std::set<std::string> separate;
    for (Node const& node : snapshot.nodes) {
        if (is_cluster_of_its_own(node, snapshot)) {
            separate.insert(node.label());
        }
    }
    std::vector<std::string> parts;
    bool const is_no_cluster = are_all_separate(snapshot);
    if (is_no_cluster) {
        parts.push_back(
            fmt::format("each of the {} is a broker of its own, with its own queues", snapshot.nodes.size()));
    } else if (different.size() > 1) {
        for (auto const& [name, who] : different) {
            parts.push_back(fmt::format("{} belongs to \"{}\"", joined(who), name));
        }
    } else if (!separate.empty()) {
        parts.push_back(fmt::format("no other member is known to {}", joined(separate)));
    } else {
        return;
    }
    out.push_back({"VIEWS-DISAGREE", Severity::critical, "cluster",
                   fmt::format("nodes belong to different clusters: {}", fmt::join(parts, "; ")),
                   is_no_cluster ? "peer discovery is probably off, as in some Helm charts; turn it on for new nodes. "
                                   "To make one cluster of these, join all but one to that one, which empties them: " +
                                       base::command("rmqha cluster join NODE --to NODE")
                                 : "leave out the nodes that belong elsewhere. If some have lost their data, reset "
                                   "none by hand; this finds the side that has the data: " +
                                       base::command("rmqha failover recover --cluster --dry-run"),
                   "different clusters"});
    out.back().covers = {"PARTITION"}; // no node reports one, but to clients it is the same
}

void add_metadata_minority(Snapshot const& snapshot, std::vector<Finding>& out)
{
    auto const* const khepri = value_of(snapshot.khepri);
    auto const minority = minority_of(snapshot);
    if (khepri == nullptr || !*khepri || !minority) {
        return;
    }
    auto const needed = minority->all / 2 + 1;
    out.push_back({.code = k_metadata_no_majority,
                   .severity = Severity::critical,
                   .object = "cluster",
                   .evidence = fmt::format("only {} of {} nodes are connected, and the metadata store needs {}: "
                                           "declaring queues and changing users, permissions or policies times out",
                                           minority->connected, minority->all, needed),
                   .remedy = "bring back the other nodes" + if_lost_for_good(snapshot),
                   .cause = "metadata store",
                   .value = static_cast<double>(minority->connected),
                   .limit = static_cast<double>(needed),
                   .unit = "members"});
}

void add_mixed_versions(Snapshot const& snapshot, std::vector<Finding>& out)
{
    std::map<std::string, std::set<std::string>> versions;
    for (Node const& node : snapshot.nodes) {
        if (!node.version.empty()) {
            versions[node.version].insert(node.label());
        }
    }
    if (versions.size() > 1) {
        std::vector<std::string> parts;
        for (auto const& [version, who] : versions) {
            parts.push_back(fmt::format("{} on {}", version, joined(who)));
        }
        out.push_back({"VERSIONS-MIXED", Severity::warning, "cluster",
                       fmt::format("nodes run different versions: {}", fmt::join(parts, "; ")),
                       "finish the upgrade; new features stay disabled until all nodes run the newer version",
                       "versions"});
    }
}

/// Features that the running version has for good and that somebody must still switch on. A flag may be told by one
/// node and not by another; versions that differ are a finding of their own, and keep flags off by themselves.
void add_disabled_flags(Snapshot const& snapshot, std::vector<Finding>& out)
{
    if (!snapshot.disabled_flags || snapshot.disabled_flags->empty()) {
        return;
    }
    constexpr std::size_t k_most_flags = 5;
    auto const& flags = *snapshot.disabled_flags;
    std::vector<std::string> const named(
        flags.begin(), flags.begin() + static_cast<std::ptrdiff_t>(std::min(flags.size(), k_most_flags)));
    auto const more = flags.size() - named.size();
    out.push_back(
        {"FEATURE-FLAGS-OFF", Severity::warning, "cluster",
         fmt::format("{} stable feature flag{} disabled: {}{}", flags.size(), flags.size() == 1 ? " is" : "s are",
                     fmt::join(named, ", "), more > 0 ? fmt::format(" and {} more", more) : std::string()),
         "the next upgrade may require them; once all nodes run the version you will keep: " +
             base::command("rmqha cluster enable-flags"),
         "versions"});
}

} // namespace

base::Advice if_lost_for_good(Snapshot const& snapshot)
{
    auto down = snapshot.members.known();
    std::erase_if(down, [&](std::string const& name) {
        auto const node = std::ranges::find(snapshot.nodes, name, &Node::name);
        return snapshot.running.contains(name) || (node != snapshot.nodes.end() && node->state != NodeState::down);
    });
    if (down.empty() || 2 * down.size() < snapshot.members->size()) {
        return {};
    }
    return base::advice("; if {} lost for good: {}", down.size() == 1 ? "it is" : "they are",
                        base::command("rmqha failover recover --lost {}", down));
}

void add_cluster_findings(Snapshot const& snapshot, std::vector<Finding>& findings)
{
    add_disagreement(snapshot, findings);
    add_different_clusters(snapshot, findings);
    add_metadata_minority(snapshot, findings);
    add_mixed_versions(snapshot, findings);
    add_disabled_flags(snapshot, findings);
}

} // namespace rmqha::health
