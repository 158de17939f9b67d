#include "queues/listing.hpp"

#include "base/advice.hpp"
#include "base/broker_tool.hpp"
#include "flow/codes.hpp"
#include "health/flow_findings.hpp"
#include "health/members.hpp"
#include "health/queues.hpp"
#include "queues/members.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <tuple>

namespace rmqha::queues {

namespace {

bool contains(std::vector<std::string> const& list, std::string const& one)
{
    return std::ranges::find(list, one) != list.end();
}

/// Its depth and its consumers are no risk, nor are dead letters while it is known to accept publishers.
bool is_a_risk(health::Finding const& finding)
{
    if (finding.code == health::k_dead_letters) {
        return finding.severity != health::Severity::warning;
    }
    return finding.code != "QUEUE-BACKLOG" && finding.code != "QUEUE-NO-CONSUMER" && !flow::is_flow_code(finding.code);
}

health::Finding unknown_members(health::Queue const& queue)
{
    return {.code = "QUEUE-CRITICAL",
            .severity = health::Severity::unknown,
            .object = health::queue_object(queue),
            .evidence = "whether enough of its members are online was not reported",
            .remedy = base::tool_line({"rabbitmq-streams", "stream_status", "--vhost", queue.vhost}, {queue.name}),
            .cause = "QUEUE-CRITICAL"};
}

/// Nobody but the list of queues has them, which only reports whose nodes run: a Snapshot has no `online` then.
bool lacks_word_of_members(management::Queue const& queue)
{
    return queue.type == "quorum" && !queue.members.empty() && !queue.online;
}

health::Finding unheard_members(health::Queue const& queue)
{
    return {.code = "QUEUE-DOWN",
            .severity = health::Severity::unknown,
            .object = health::queue_object(queue),
            .evidence = "the broker reported which nodes are running, but not which members are online",
            .remedy = base::tool_line({"rabbitmq-queues", "quorum_status", "--vhost", queue.vhost}, {queue.name}),
            .cause = "QUEUE-DOWN"};
}

health::Finding unknown_coordinator(health::Queue const& stream)
{
    return {.code = "QUEUE-DOWN",
            .severity = health::Severity::unknown,
            .object = health::queue_object(stream),
            .evidence = "whether the stream coordinator has a majority was not reported",
            .remedy = "bring back the nodes that are down",
            .cause = "QUEUE-DOWN"};
}

void add_unknown_dead_letters(Listed& one)
{
    auto const& queue = one.queue;
    if (auto const* const problem = queue.dead_letters ? problem_of(*queue.dead_letters) : nullptr) {
        one.findings.push_back({.code = health::k_dead_letters,
                                .severity = health::Severity::unknown,
                                .object = health::queue_object(queue),
                                .evidence = "cannot check whether dead letters are filling it: " + problem->reason,
                                .remedy = base::command("rmqha monitor check backlog"),
                                .cause = health::k_dead_letters});
    }
}

/// Below zero: `a` comes first.
} // namespace

bool Listed::has(std::string_view code) const
{
    return std::ranges::any_of(findings, [&](auto const& finding) { return finding.code == code; });
}

bool Listed::at_risk() const
{
    return std::ranges::any_of(findings, is_a_risk);
}

std::vector<Listed> listed(health::Snapshot&& snapshot, health::Rules const& rules)
{
    if (!snapshot.queues) {
        return {};
    }
    auto findings = health::queue_findings_of(snapshot, rules);
    health::add_flow_findings(snapshot, findings);
    health::make_typed(findings, snapshot.reach);
    bool const all_up = std::ranges::all_of(snapshot.nodes, &health::Node::up);
    bool const coordinator_unknown = !snapshot.stream_coordinator.has_majority;
    auto list = listed(std::move(*snapshot.queues), std::move(findings));
    for (auto& one : list) {
        if (one.at_risk()) {
            continue;
        }
        if (lacks_word_of_members(one.queue)) {
            one.findings.push_back(unheard_members(one.queue));
        } else if (coordinator_unknown && one.queue.type == "stream") {
            one.findings.push_back(unknown_coordinator(one.queue));
        }
    }
    if (!all_up) {
        add_unknown(list);
    }
    std::ranges::for_each(list, add_unknown_dead_letters);
    return list;
}

std::vector<Listed> listed(std::vector<health::Queue> queues, std::vector<health::Finding> findings)
{
    std::map<std::string, std::vector<health::Finding>> by_queue;
    for (auto& finding : findings) {
        by_queue[finding.object.text()].push_back(std::move(finding));
    }
    std::vector<Listed> list;
    list.reserve(queues.size());
    for (auto& queue : queues) {
        Listed one{.queue = std::move(queue), .findings = {}};
        if (auto found = by_queue.find(health::queue_label(one.queue)); found != by_queue.end()) {
            one.findings = std::move(found->second);
            std::ranges::stable_sort(one.findings, std::greater{}, &health::Finding::severity);
        }
        list.push_back(std::move(one));
    }
    return list;
}

bool matches(Listed const& one, Filter const& filter)
{
    auto const& queue = one.queue;
    bool const there = filter.node.empty() || queue.leader == filter.node || contains(queue.members, filter.node) ||
                       (queue.mirrors && contains(*queue.mirrors, filter.node));
    return there && is_named_by(queue, filter) && (!filter.at_risk || one.at_risk()) &&
           (!filter.under_replicated || one.has("QUEUE-UNDER-REPLICATED") || one.has(health::k_stream_one_replica)) &&
           (!filter.unsynchronised || one.has("MIRROR-UNSYNCED")) && (!filter.leaderless || one.has("QUEUE-DOWN")) &&
           (!filter.unused || (queue.type != "stream" && queue.consumers == 0U)) &&
           (!filter.backlog || queue.messages >= *filter.backlog || *filter.backlog == 0);
}

bool is_named_by(management::Queue const& queue, Filter const& filter)
{
    return (!filter.vhost || queue.vhost == *filter.vhost) &&
           (!filter.pattern || filter.pattern->matches(queue.name)) &&
           (filter.type.empty() || queue.type == filter.type);
}

bool needs_members(Filter const& filter)
{
    return !filter.node.empty() || filter.at_risk || filter.under_replicated || filter.leaderless;
}

bool lacks_members(management::Queue const& queue)
{
    return queue.type == "stream" && queue.members.empty();
}

void add_unknown(std::vector<Listed>& list)
{
    for (auto& one : list) {
        if (lacks_members(one.queue) && !one.at_risk()) {
            one.findings.push_back(unknown_members(one.queue));
        }
    }
}

void correct_by_raft(Listed& one, std::vector<management::RaftMember> const& raft)
{
    auto const quorum = management::quorum_of(raft);
    if (!quorum) {
        return;
    }
    auto& queue = one.queue;
    auto const& online = quorum->online;
    queue.online = online;
    std::erase_if(one.findings, [](auto const& finding) {
        return finding.severity == health::Severity::unknown && finding.code != health::k_dead_letters;
    });
    auto const majority = queue.members.size() / 2 + 1;
    if ((!quorum->leader.empty() && online.size() >= majority) || one.has("QUEUE-DOWN")) {
        return;
    }
    one.findings.insert(one.findings.begin(),
                        {.code = "QUEUE-DOWN",
                         .severity = health::Severity::critical,
                         .object = health::queue_object(queue),
                         .evidence = online.size() < majority
                                         ? fmt::format("{} of {} members online, majority is {}", online.size(),
                                                       queue.members.size(), majority)
                                         : "its members have no leader",
                         .remedy = "check the logs of its members' nodes",
                         .cause = "QUEUE-DOWN"});
}

bool may_have_backlog(management::Queue const& queue, Filter const& filter)
{
    return !queue.messages && filter.backlog > 0U;
}

void sort_by_name(std::vector<Listed>& list)
{
    std::ranges::sort(list, {}, [](Listed const& one) { return std::tie(one.queue.vhost, one.queue.name); });
}

Copies copies_of(health::Queue const& queue, std::set<std::string> const& running)
{
    auto const on_running = [&](std::vector<std::string> const& nodes) {
        return static_cast<std::size_t>(
            std::ranges::count_if(nodes, [&](auto const& node) { return queue.reaches(node, running); }));
    };
    if (!queue.members.empty()) {
        return {.online = on_running(health::taking_part(queue)), .all = queue.members.size()};
    }
    if (queue.type == "stream") {
        return {};
    }
    return {.online = running.count(queue.leader) + on_running(queue.synchronised_mirrors),
            .all = 1 + (queue.mirrors ? queue.mirrors->size() : 0)};
}

bool is_whole(Listed const& one, std::set<std::string> const& running)
{
    if (!std::ranges::all_of(copies(one.queue, running, {}), &Copy::good)) {
        return false;
    }
    bool const all_members_online = !one.queue.members.empty();
    return std::ranges::none_of(one.findings, [&](health::Finding const& finding) {
        bool const lacks_a_spare = finding.code == "QUEUE-CRITICAL" || finding.code == health::k_stream_one_replica;
        return is_a_risk(finding) && !(all_members_online && lacks_a_spare);
    });
}

} // namespace rmqha::queues
