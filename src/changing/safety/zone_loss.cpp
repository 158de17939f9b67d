#include "safety/zone_loss.hpp"

#include "queues/members.hpp"
#include "queues/repair.hpp"

#include <algorithm>
#include <utility>

namespace rmqha::safety {
namespace {

using zones::Survives;

void worsen(zones::Outcome& outcome, zones::Outcome const& other)
{
    if (other.survives > outcome.survives) {
        outcome = other;
    }
}

zones::Outcome zone_outcome_of(Objection const& objection)
{
    if (objection.severity == health::Severity::critical) {
        return {Survives::no, objection.reason};
    }
    return objection.severity == health::Severity::unknown ? zones::Outcome{Survives::unknown, objection.reason}
                                                           : zones::Outcome{};
}

/// The loss of one zone.
class ZoneLoss {
public:
    ZoneLoss(StopFacts const& facts, zones::Layout const& layout, std::string const& zone) : m_snapshot(facts.snapshot)
    {
        if (!layout.unknown.empty()) {
            m_cluster = m_all_queues = {Survives::unknown, layout.unknown_text()};
        }
        if (auto const& majority = m_snapshot.stream_coordinator.has_majority; !majority) {
            m_streams = {Survives::unknown, "it is not known whether the stream coordinator has a majority"};
        } else if (!*majority) {
            m_streams = {Survives::no, "the stream coordinator has no majority now"};
        }
        StopQuestion const question{.nodes = layout.nodes.at(zone), .strict = true};
        std::vector<Objection> objections;
        add_unknown_objections(facts, objections);
        add_cluster_objections(facts, question, objections);
        add_queue_objections(facts, question, objections);
        for (auto const& objection : objections) {
            add(objection);
        }
    }

    zones::Outcome const& cluster() const { return m_cluster; }

    zones::Outcome of(health::Queue const& queue) const
    {
        auto const found = m_queues.find({queue.vhost, queue.name});
        auto outcome = found == m_queues.end() ? present_state(queue) : found->second;
        worsen(outcome, m_all_queues);
        if (queue.type == "stream") {
            worsen(outcome, m_streams);
        }
        return outcome;
    }

private:
    void add(Objection const& objection)
    {
        auto outcome = zone_outcome_of(objection);
        if (!objection.queue.empty()) {
            worsen(m_queues[{objection.vhost, objection.queue}], outcome);
        } else if (objection.code == "STOP-STREAM-COORDINATOR") {
            worsen(m_streams, outcome);
        } else if (objection.object != "vhosts") { // see Survival::unlisted
            worsen(m_cluster, outcome);
            if (objection.code == "STOP-METADATA-MAJORITY") { // clients that declare nothing may go on
                outcome.survives = Survives::unknown;
            }
            worsen(m_all_queues, outcome);
        }
    }

    /// Nothing objects to a stop that costs a queue no replica, even if that queue is down.
    zones::Outcome present_state(health::Queue const& queue) const
    {
        auto const good = std::ranges::count_if(queues::copies(queue, m_snapshot.running, {}), &queues::Copy::good);
        if (good <= (queues::is_replicated(queue) ? std::ssize(queue.members) / 2 : 0)) {
            return {Survives::no, "it is unavailable already"};
        }
        if (queues::is_replicated(queue) && (!queue.online || queue.leader.empty())) {
            return {Survives::unknown, "its leader or its online members were not reported"};
        }
        return {};
    }

    health::Snapshot const& m_snapshot;
    zones::Outcome m_cluster;
    zones::Outcome m_all_queues;
    zones::Outcome m_streams;
    std::map<std::pair<std::string, std::string>, zones::Outcome> m_queues; ///< by vhost and name
};

} // namespace

zones::Survival zone_survival_of(StopFacts const& facts, zones::Layout const& layout)
{
    zones::Survival survival;
    std::map<std::string, ZoneLoss> losses;
    for (auto const& entry : layout.nodes) {
        auto const& zone = entry.first;
        survival.cluster[zone] = losses.try_emplace(zone, facts, layout, zone).first->second.cluster();
    }
    if (!facts.snapshot.queues) {
        survival.unlisted = "no node returned its queue list: " + facts.snapshot.queues_source;
        return survival;
    }
    if (auto const* const hidden = value_of(facts.hidden_vhosts); hidden == nullptr || !hidden->empty()) {
        survival.unlisted = "this user may not see the queues of all vhosts";
    }
    for (auto const& queue : *facts.snapshot.queues) {
        if (queue.exclusive) { // it ends with its connection in any case
            continue;
        }
        survival.queues.push_back({.vhost = queue.vhost,
                                   .name = queue.name,
                                   .type = queue.type,
                                   .replicated = queues::is_replicated(queue) || queue.mirrors.has_value()});
        for (auto const& [zone, loss] : losses) {
            survival.queues.back().without[zone] = loss.of(queue);
        }
    }
    return survival;
}

StopAnswer zone_answer_of(StopFacts const& facts, StopQuestion const& question, zones::Layout const& layout)
{
    auto answer = answer_of(facts, question);
    auto doubts = layout.unknown;
    for (auto& entry : doubts) {
        entry.second.insert(0, "its zone is not known: ");
    }
    for (auto const& node : question.nodes) { // Kubernetes also knows nodes that answer_of() passes over
        if (std::ranges::count(answer.nodes, node, &Stopping::name) == 0) {
            doubts[node] = "none of the given addresses is known to be this node";
        }
    }
    for (auto const& [node, reason] : doubts) {
        auto const place = std::ranges::find_if(
            answer.objections, [](Objection const& one) { return one.severity <= health::Severity::unknown; });
        answer.objections.insert(place, {.code = "STOP-NOT-KNOWN",
                                         .severity = health::Severity::unknown,
                                         .object = node,
                                         .reason = reason,
                                         .remedy = zones::k_zone_remedy});
        answer.verdict = answer.verdict == Verdict::no ? Verdict::no : Verdict::unknown;
    }
    return answer;
}

} // namespace rmqha::safety
