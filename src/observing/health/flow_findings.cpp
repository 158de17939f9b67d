#include "health/flow_findings.hpp"

#include "base/units.hpp"
#include "flow/collect.hpp"
#include "flow/phrases.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace rmqha::health {

namespace {

Finding finding_of(flow::Problem const& problem)
{
    auto object = problem.queue ? Object::of_queue(problem.queue->first, problem.queue->second)
                                : Object::described_as(problem.subject);
    auto cause = problem.cause.empty() ? problem.code + " " + object.text() : problem.cause;
    return {.code = problem.code,
            .severity = problem.critical ? Severity::critical : Severity::warning,
            .object = std::move(object),
            .evidence = problem.evidence,
            .remedy = problem.remedy,
            .cause = std::move(cause)};
}

/// The cause already says how many messages wait; that some are refused or lost is news.
void absorb(Finding& cause, Finding& symptom, std::string const& brief)
{
    cause.severity = std::max(cause.severity, symptom.severity);
    cause.covers.push_back(symptom.code);
    cause.covers.insert(cause.covers.end(), symptom.covers.begin(), symptom.covers.end());
    if (!brief.empty()) {
        cause.evidence += "; " + brief;
    } else if (symptom.code == flow::k_messages_dropped || symptom.code == flow::k_queue_disk) {
        cause.evidence += "; " + symptom.evidence;
    }
    symptom.severity = Severity::ok;
}

/// `findings` ends with one for each problem, in their order.
void absorb_symptoms(std::vector<flow::Problem> const& problems, std::vector<Finding>& findings)
{
    std::multimap<Object, Finding*> by_object;
    for (auto& finding : findings) {
        if (finding.severity >= Severity::warning) {
            by_object.emplace(finding.object, &finding);
        }
    }
    auto const first = findings.size() - problems.size();
    for (std::size_t i = 0; i < problems.size(); ++i) {
        auto& cause = findings[first + i];
        auto const explain = [&](Object const& object, auto const& codes) {
            for (auto [one, end] = by_object.equal_range(object); one != end; ++one) {
                auto& other = *one->second;
                if (&other != &cause && other.severity != Severity::ok && std::ranges::count(codes, other.code) > 0) {
                    auto const place = static_cast<std::size_t>(&other - findings.data());
                    absorb(cause, other, place < first ? "" : problems[place - first].brief);
                }
            }
        };
        if (cause.severity == Severity::ok) {
            continue;
        }
        explain(cause.object, problems[i].symptoms);
        if (cause.code == flow::k_queue_poison) {
            explain("clients", std::array<std::string_view, 1>{k_client_redeliveries});
        } else if (cause.code == flow::k_messages_unroutable) {
            explain("clients", std::array<std::string_view, 1>{k_client_unroutable});
        }
    }
    std::erase_if(findings, [](Finding const& finding) { return finding.severity == Severity::ok; });
}

void name_blocked_publishers(std::vector<flow::Connection> const& blocked, std::vector<Finding>& findings)
{
    for (auto& finding : findings) {
        if (!blocked.empty() && finding.code.starts_with("ALARM-") && finding.severity == Severity::critical) {
            finding.evidence += fmt::format(
                "; blocked now: {}{}", flow::connection_text(blocked.front()),
                blocked.size() > 1 ? fmt::format(" and {} more", base::format_count(blocked.size() - 1)) : "");
        }
    }
}

} // namespace

void add_flow_findings(Snapshot const& snapshot, std::vector<Finding>& findings)
{
    if (!snapshot.flow) {
        return;
    }
    auto const& report = *snapshot.flow;
    for (auto const& gap : report.gaps) {
        auto const unchecked = codes::needing(gap.fact);
        findings.push_back({.code = unchecked.front(),
                            .severity = gap.kind == flow::Gap::Kind::failed ? Severity::unknown : Severity::skipped,
                            .object = "message flow",
                            .evidence = gap.reason,
                            .remedy = gap.remedy,
                            .cause = unchecked.front(),
                            .also = unchecked,
                            .missing = gap.fact});
    }
    std::ranges::transform(report.problems, std::back_inserter(findings), finding_of);
    absorb_symptoms(report.problems, findings);
    name_blocked_publishers(report.facts.blocked, findings);
}

bool is_covered(std::vector<Finding> const& findings, std::string const& code, Object const& object)
{
    return std::ranges::any_of(findings, [&](Finding const& finding) {
        return std::ranges::count(finding.covers, code) > 0 &&
               (object.queue().empty() || finding.object.as_stored() == object.as_stored());
    });
}

bool is_flow_note(Finding const& finding)
{
    return finding.severity == Severity::skipped && flow::is_flow_code(finding.code) && !finding.remedy.empty();
}

} // namespace rmqha::health
