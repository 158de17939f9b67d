#include "health/members.hpp"

#include "base/units.hpp"
#include "release/features.hpp"

#include <algorithm>
#include <optional>

namespace rmqha::health {
namespace {

std::string own_name(NodeAnswers const& answers)
{
    if (!answers.node.name.empty()) {
        return answers.node.name;
    }
    if (auto const* overview = value_of(answers.overview); overview != nullptr && !overview->node.empty()) {
        return overview->node;
    }
    auto const* metrics = value_of(answers.metrics);
    return metrics != nullptr ? metrics->node : std::string();
}

using management::Problem;

bool on_host(std::string const& member, std::string const& host)
{
    std::string const name = member.substr(std::min(member.find('@'), member.size() - 1) + 1);
    return name == host || name == host.substr(0, host.find('.'));
}

} // namespace

std::string version_told(NodeAnswers const& answers)
{
    auto const* const overview = value_of(answers.overview);
    auto const* const metrics = value_of(answers.metrics);
    return overview != nullptr && !overview->version.empty() ? overview->version
           : metrics != nullptr && !metrics->version.empty() ? metrics->version
                                                             : answers.login.version;
}

bool one_hangs(std::vector<NodeAnswers> const& nodes)
{
    return std::ranges::any_of(
        nodes, [](NodeAnswers const& node) { return node.login.asked.outcome == Asked::Outcome::silent; });
}

Problem kept_waiting()
{
    return {Problem::Kind::silent, "no answer while another node hangs"};
}

std::set<std::string> running_members(std::vector<NodeAnswers> const& nodes)
{
    std::set<std::string> running;
    for (NodeAnswers const& node : nodes) {
        if (auto const* const members = value_of(node.nodes)) {
            for (auto const& member : *members) {
                if (member.running) {
                    running.insert(member.name);
                }
            }
        }
    }
    return running;
}

std::set<std::string> members_told(Answers const& answers)
{
    std::set<std::string> members;
    for (NodeAnswers const& node : answers.nodes) {
        if (auto const* nodes = value_of(node.nodes)) {
            for (auto const& member : *nodes) {
                members.insert(member.name);
            }
        }
        if (auto const* metrics = value_of(node.metrics)) {
            members.insert(metrics->node);
            members.insert(metrics->connected.begin(), metrics->connected.end());
        }
        members.insert(own_name(node));
    }
    members.erase("");
    return members;
}

std::vector<std::string> names_of(Answers const& answers, std::set<std::string> const& members)
{
    std::vector<std::string> names;
    std::set<std::string> left = members;
    for (NodeAnswers const& node : answers.nodes) {
        names.push_back(own_name(node));
        left.erase(names.back());
    }
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (names[i].empty()) {
            auto const fits = [&](std::string const& member) { return on_host(member, answers.nodes[i].node.host); };
            if (std::count_if(left.begin(), left.end(), fits) == 1) {
                names[i] = *std::find_if(left.begin(), left.end(), fits);
                left.erase(names[i]);
            }
        }
    }
    if (left.size() == 1 && std::count(names.begin(), names.end(), "") == 1) {
        *std::find(names.begin(), names.end(), "") = *left.begin();
    }
    return names;
}

management::Answer<std::set<std::string>> cluster_nodes(Answers const& answers, std::string const& peer)
{
    management::Answer<std::set<std::string>> told =
        Problem{Problem::Kind::unreachable, "no node reported its members"};
    for (NodeAnswers const& node : answers.nodes) {
        auto* const known = std::get_if<std::set<std::string>>(&told);
        if (auto const* nodes = value_of(node.nodes)) {
            if (!peer.empty() && std::ranges::find(*nodes, peer, &management::Node::name) == nodes->end()) {
                continue;
            }
            auto& names = known != nullptr ? *known : told.emplace<std::set<std::string>>();
            for (auto const& member : *nodes) {
                names.insert(member.name);
            }
        } else if (known == nullptr && value_of(node.whoami) != nullptr) {
            told = *problem_of(node.nodes); // why one that answers did not tell says more than that another is gone
        }
    }
    return told;
}

std::set<std::string> mnesia_partitioned(Snapshot const& snapshot)
{
    std::set<std::string> names;
    for (Node const& node : snapshot.nodes) {
        if (!node.partitions.known().empty()) {
            names.insert(node.name);
            names.insert(node.partitions->begin(), node.partitions->end());
        }
    }
    for (Node const& node : snapshot.nodes) {
        if (node.state == NodeState::silent) {
            names.erase(node.name);
        }
    }
    return names;
}

management::Answer<bool> khepri_of(Answers const& answers)
{
    if (auto const* const flags = value_of(answers.cluster.flags)) {
        auto const flag = std::ranges::find(*flags, "khepri_db", &management::FeatureFlag::name);
        if (flag != flags->end()) {
            return flag->state == "enabled";
        }
    }
    std::optional<release::Version> oldest;
    for (NodeAnswers const& node : answers.nodes) {
        if (auto const version = release::parse_version(version_told(node))) {
            oldest = std::min(oldest.value_or(*version), *version);
        }
    }
    if (oldest && !release::has(*oldest, release::Feature::khepri)) {
        return false;
    }
    if (oldest && !release::has(*oldest, release::Feature::mnesia)) {
        return true;
    }
    auto const* const problem = problem_of(answers.cluster.flags);
    return problem != nullptr ? *problem : Problem{Problem::Kind::unreachable, "no node reported its version"};
}

bool may_list_the_dead(Answers const& answers)
{
    bool told = false;
    for (NodeAnswers const& node : answers.nodes) {
        auto const version = release::parse_version(version_told(node));
        if (version && release::has(*version, release::Feature::lists_dead_members)) {
            return true;
        }
        told = told || version;
    }
    return !told;
}

std::uint64_t queues_counted(Answers const& answers)
{
    std::uint64_t count = 0;
    for (NodeAnswers const& node : answers.nodes) {
        auto const* metrics = value_of(node.metrics);
        auto const* depths = value_of(node.depths);
        count += metrics != nullptr && metrics->queues ? *metrics->queues : depths != nullptr ? depths->size() : 0;
    }
    return count;
}

void recall_names(Answers& answers, std::map<std::string, std::string> const& names)
{
    for (NodeAnswers& node : answers.nodes) {
        if (auto const known = names.find(config::label(node.node)); known != names.end() && own_name(node).empty()) {
            node.node.name = known->second;
        }
    }
}

void remember_names(std::map<std::string, std::string>& names, Snapshot const& snapshot)
{
    for (Node const& node : snapshot.nodes) {
        if (!node.address.empty() && !node.name.empty()) {
            names[node.address] = node.name;
        }
    }
}

} // namespace rmqha::health
