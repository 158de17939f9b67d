#include "health/report.hpp"

#include "health/baseline.hpp"

#include <algorithm>

namespace rmqha::health {

std::vector<Note> Report::observations() const
{
    auto const needs_balances = [](std::string const& code) { return codes::depends_on(code, codes::Fact::balances); };
    return snapshot ? notes_of(*snapshot, std::ranges::any_of(codes_of(checks), needs_balances)) : std::vector<Note>{};
}

std::vector<std::string> Report::unchecked() const
{
    auto words = unchecked_in(findings);
    if (snapshot && score && !needs(checks, codes::Source::logs)) {
        words.emplace_back(codes::unchecked_without(codes::Fact::logs));
    }
    return words;
}

Report make_report(Snapshot const& snapshot, std::vector<Check> checks, Rules const& rules)
{
    Report report;
    report.checks = std::move(checks);
    report.rules = rules;
    report.time = snapshot.taken;
    report.took = snapshot.took;
    auto all = findings_of(snapshot, rules);
    auto const codes = codes_of(report.checks);
    auto const is_chosen = [&](Finding const& one) { return codes.contains(k_score_low) || concerns(one, codes); };
    auto const chosen = std::ranges::count_if(all, is_chosen);
    silence(all, rules.silences);
    auto const is_warning = [&](Finding const& one) { return is_chosen(one) && one.severity >= Severity::warning; };
    report.silenced = static_cast<std::size_t>(chosen - std::ranges::count_if(all, is_chosen));
    auto const warnings = std::ranges::count_if(all, is_warning);
    if (apply_baseline(all, snapshot, rules) > 0) {
        report.known = static_cast<std::size_t>(warnings - std::ranges::count_if(all, is_warning));
    }
    auto const score = score_of(snapshot, all);
    if (codes.contains(k_score_low)) {
        report.score = score;
    }
    report.findings = findings_for(report.checks, snapshot, score, all, rules.thresholds.cluster_health_min);
    report.silenced += silence(report.findings, rules.silences);
    return report;
}

} // namespace rmqha::health
