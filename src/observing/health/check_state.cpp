#include "health/check_state.hpp"

#include "base/units.hpp"
#include "base/utf8.hpp"
#include "health/baseline.hpp"
#include "health/checks.hpp"
#include "health/flow_findings.hpp"
#include "health/urgency.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

namespace rmqha::health {
namespace {

using Time = std::chrono::system_clock::time_point;
using Key = std::pair<std::string, Object>;

constexpr int k_most_runs = std::numeric_limits<int>::max() - 1;
constexpr auto k_figures_age = std::chrono::seconds(10); ///< what a node tells of itself may be that old

constexpr auto* k_node_restarted = "NODE-RESTARTED";
constexpr auto* k_not_checked = "NOT-CHECKED";

bool could_not_ask(Finding const& finding)
{
    return finding.severity == Severity::unknown || !finding.also.empty();
}

bool is_unknown(Finding const* finding)
{
    return finding->severity == Severity::unknown;
}

/// One run's part in the memory of problems.
class Run {
public:
    Run(CheckState& state, JudgeOptions const& options)
        : m_state(state), m_options(options), m_first(state.updated == Time{})
    {
    }

    Judgement judge(std::vector<Finding> const& findings)
    {
        std::map<Key, std::vector<Finding const*>> now;
        std::vector<Finding const*> unasked;
        for (Finding const& finding : findings) {
            if (finding.severity == Severity::skipped) {
                m_result.counting.push_back(finding);
                continue;
            }
            // What the file cannot hold as it is would be another object in the next run.
            now[{base::valid_utf8(finding.code), finding.object.as_stored()}].push_back(&finding);
            if (could_not_ask(finding)) {
                unasked.push_back(&finding);
            }
        }
        for (auto const& [key, same] : now) {
            auto const before = m_state.problems.find(key);
            bool const known = before != m_state.problems.end() && before->second.severity > Severity::unknown;
            if (known && std::ranges::all_of(same, is_unknown)) {
                hold(key, before->second);
                std::ranges::transform(same, std::back_inserter(m_result.counting),
                                       [](auto const* one) { return *one; });
            } else {
                see(key, same);
            }
        }
        for (auto seen = m_state.problems.begin(); seen != m_state.problems.end();) {
            bool const here = now.contains(seen->first) || !m_options.codes.contains(seen->first.first);
            auto const& code = seen->first.first;
            auto const& object = seen->first.second;
            bool const held = !here && (m_options.out_of_sight.contains(code, object) ||
                                        std::ranges::any_of(unasked, [&](auto const* finding) {
                                            return leaves_open(*finding, code, object);
                                        }));
            if (held) {
                hold(seen->first, seen->second);
            }
            if (here || held) {
                ++seen;
                continue;
            }
            if (seen->second.severity != Severity::ok && !is_covered(findings, code, object)) {
                m_result.gone.push_back(
                    {code, object, seen->second.since, seen->second.severity, seen->second.cause, seen->second.cluster});
                m_result.changed = true;
            }
            seen = m_state.problems.erase(seen);
        }
        m_state.updated = m_options.now;
        m_result.untold = m_state.untold;
        sort_by_urgency(m_result.counting);
        sort_by_urgency(m_result.begun);
        std::ranges::stable_sort(m_result.pending, is_more_urgent, &PendingProblem::finding);
        return std::move(m_result);
    }

private:
    void see(Key const& key, std::vector<Finding const*> const& same)
    {
        SeenProblem& seen = m_state.problems[key];
        Finding const& worst = **std::max_element(
            same.begin(), same.end(), [](auto const* a, auto const* b) { return a->severity < b->severity; });
        if (seen.runs == 0) {
            seen.since = m_options.now;
        }
        seen.runs = std::min(seen.runs + 1, k_most_runs);
        seen.critical_runs = worst.severity == Severity::critical ? std::min(seen.critical_runs + 1, k_most_runs) : 0;
        seen.evidence = worst.evidence;
        seen.remedy = worst.remedy;
        seen.cause = worst.cause;
        seen.seen = m_options.now;

        bool const never_asked = could_not_ask(worst) && (m_first || seen.severity == Severity::unknown);
        auto counts_as = never_asked ? Severity::unknown : Severity::ok;
        if (worst.code == k_node_restarted || worst.code == k_not_checked || worst.code == k_baseline_unreadable) {
            counts_as = worst.severity;
        } else if (seen.critical_runs >= m_options.runs) {
            counts_as = Severity::critical;
        } else if (seen.runs >= m_options.runs) {
            counts_as = std::min(worst.severity, Severity::warning);
        }
        bool const changed = counts_as != seen.severity;
        m_result.changed = m_result.changed || changed;
        seen.severity = counts_as;
        seen.cluster = changed ? m_options.cluster : seen.cluster;
        if (counts_as == Severity::ok) {
            m_result.pending.push_back({worst, seen.runs});
            return;
        }
        for (Finding const* finding : same) {
            m_result.counting.push_back(*finding);
            m_result.counting.back().severity = std::min(finding->severity, counts_as);
            m_result.since[{finding->code, finding->object}] = seen.since;
            if (changed) {
                m_result.begun.push_back(m_result.counting.back());
            }
        }
    }

    void hold(Key const& key, SeenProblem const& seen)
    {
        if (seen.severity != Severity::ok) {
            auto const last = seen.seen == Time{} ? m_state.updated : seen.seen;
            m_result.counting.push_back(
                {key.first, seen.severity, key.second,
                 seen.evidence +
                     fmt::format("; last seen at {}, and could not be checked since then", base::format_time(last)),
                 seen.remedy, seen.cause.empty() ? key.first : seen.cause});
            m_result.since[key] = seen.since;
        }
    }

    CheckState& m_state;
    JudgeOptions const& m_options;
    bool m_first;
    Judgement m_result;
};

} // namespace

std::vector<Finding> restarts_of(CheckState& state, Snapshot const& snapshot)
{
    std::vector<Finding> findings;
    auto const since = std::chrono::duration_cast<base::milliseconds>(snapshot.taken - state.updated);
    for (Node const& node : snapshot.nodes) {
        if (!node.uptime) {
            continue; // when it is back, its uptime tells
        }
        auto const [known, is_new] = state.uptimes.try_emplace(base::valid_utf8(node.label()), *node.uptime);
        auto const before = std::exchange(known->second, *node.uptime);
        auto const latest = *node.uptime + k_figures_age;
        if (!is_new && (latest < before || latest < since)) {
            findings.push_back({k_node_restarted, Severity::warning, node.object(),
                                latest < before
                                    ? fmt::format("up for {}; an earlier run saw it up for {}",
                                                  base::format_duration(*node.uptime), base::format_duration(before))
                                    : fmt::format("up for only {}, though it was already up in a run {} ago",
                                                  base::format_duration(*node.uptime), base::format_duration(since)),
                                "check its log, unless the restart was planned", "node " + node.label()});
        }
    }
    return findings;
}

UnsyncedSince unsynced_since(CheckState const& state)
{
    UnsyncedSince since;
    for (auto const& [key, seen] : state.problems) {
        if (key.first == k_mirror_unsynced) {
            since[key.second.text()] = seen.since;
        }
    }
    return since;
}

Judgement judge(CheckState& state, std::vector<Finding> const& findings, JudgeOptions const& options)
{
    return Run(state, options).judge(findings);
}

} // namespace rmqha::health
