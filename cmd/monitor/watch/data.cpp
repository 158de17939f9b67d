#include "cmd/monitor/watch/data.hpp"

#include "health/baseline.hpp"
#include "health/unreached.hpp"

#include <algorithm>

namespace rmqha::cmd {
namespace {

using health::Finding;
using health::Severity;

std::vector<WatchQueue> queues_of(health::Snapshot const& snapshot, std::vector<Finding> const& findings,
                                  health::Trend const& trend)
{
    std::vector<WatchQueue> queues;
    for (auto& one : queues::listed(*snapshot.queues, findings)) {
        auto const growth = trend.growth(one.queue.vhost, one.queue.name);
        queues.push_back({std::move(one), growth});
    }
    return queues;
}

} // namespace

std::vector<Finding> WatchHistory::judged(WatchCollection const& collection)
{
    std::vector<Finding> findings;
    if (auto const& why = collection.why_not_reached) {
        findings = {unreached(*why, collection.snapshot, Severity::critical, m_checks)};
    } else {
        auto all = health::findings_of(collection.snapshot, m_rules);
        m_known = health::apply_baseline(all, collection.snapshot, m_rules);
        findings = health::findings_for(m_checks, collection.snapshot, health::score_of(collection.snapshot, all), all,
                                        m_rules.thresholds.cluster_health_min);
        // The score stands above everything anyway.
        std::erase_if(findings, [](Finding const& finding) { return finding.code == health::k_score_low; });
    }
    health::JudgeOptions options{.codes = health::codes_of(m_checks),
                                 .now = collection.snapshot.taken,
                                 .out_of_sight = health::OutOfSight(collection.snapshot)};
    options.codes.insert({"UNREACHABLE", "NOT-CHECKED", health::k_baseline_unreadable});
    return health::judge(m_state, findings, options).counting;
}

void WatchHistory::note_events(std::vector<Finding> const& findings, std::vector<Finding> const& restarts,
                               std::chrono::system_clock::time_point time)
{
    if (!m_findings) { // what is there at the beginning has not happened now
        return;
    }
    auto events = health::events_of(*m_findings, findings, time);
    auto const restarted = health::events_of({}, restarts, time); // told once: it never goes
    events.insert(events.end(), restarted.begin(), restarted.end());
    m_events.insert(m_events.begin(), events.begin(), events.end());
    m_events.resize(std::min(m_events.size(), k_most_events));
}

WatchData WatchHistory::add(WatchCollection collection)
{
    bool const reached = !collection.why_not_reached;
    auto const time = collection.snapshot.taken;
    collection.snapshot.unsynced_since = health::unsynced_since(m_state);
    auto const restarts = reached ? health::restarts_of(m_state, collection.snapshot) : std::vector<Finding>();
    auto findings = judged(collection);
    note_events(findings, restarts, time);
    if (reached) {
        m_trend.add(collection.snapshot, collection.asked);
        m_told_at = collection.asked;
        m_told = time;
    } else {
        m_trend.add_gap(collection.asked);
    }

    WatchData data;
    data.status.context = m_context;
    data.status.known = m_known;
    data.status.score_min = m_rules.thresholds.cluster_health_min;
    data.status.score = health::score_of(collection.snapshot, findings);
    data.problem = reached ? std::string() : collection.why_not_reached->what();
    m_collected = serve::after(
        m_collected, {.snapshot = std::move(collection.snapshot), .problem = data.problem, .ended = collection.ended});
    auto const& snapshot = m_collected.latest->snapshot;
    data.queues_told = snapshot.queues.has_value();
    if (snapshot.queues) { // else the last list stays, with its age: one that is late leaves no empty page
        m_queues = queues_of(snapshot, findings, m_trend);
        m_queues_at = m_told_at;
    }
    data.queues = m_queues;
    data.queues_at = m_queues_at;
    data.status.snapshot = snapshot;
    data.status.snapshot.queues.reset();
    if (snapshot.tunnel_failure) {
        data.status.snapshot.nodes.clear();
    }
    data.told_at = m_told_at;
    data.told = m_told;
    data.moments.assign(m_trend.moments().begin(), m_trend.moments().end());
    data.growth = m_trend.growth();
    data.events = m_events;
    m_findings = findings;
    data.status.findings = std::move(findings);
    return data;
}

} // namespace rmqha::cmd
