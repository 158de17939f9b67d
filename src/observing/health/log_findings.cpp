#include "health/log_findings.hpp"

#include "base/units.hpp"
#include "flow/collect.hpp"
#include "flow/phrases.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::health {
namespace {

constexpr auto const* k_clients_refused = "CLIENTS-REFUSED";

void blame(Finding& finding, logs::ClientError const& error, logs::Time now, std::string const& client)
{
    finding.evidence += "; in its vhost, the broker has logged: " + text_of(error, now);
    finding.remedy = base::advice("if that is {}: {}; else {}", client, error.remedy, finding.remedy);
    finding.remedy_kind = "logged " + error.remedy.text();
}

/// The finding advises to start consumers that may well be running.
void explain_missing_consumer(Finding& finding, logs::RecentLogs const& recent)
{
    auto const role = finding.backlog.value_or(flow::Backlog{}).role;
    bool const may_have_worker = role == flow::Role::work || role == flow::Role::batch || role == flow::Role::abandoned;
    auto const errors = errors_about(recent, finding.object.vhost(), finding.object.queue());
    auto const cause = std::ranges::find_if(errors, [&](logs::ClientError const& one) {
        return !one.vhost.empty() && !one.may_be_intended && (may_have_worker || !one.queue.empty());
    });
    if (cause != errors.end()) {
        finding.remedy = "start its consumers";
        blame(finding, *cause, recent.time, "its consumer");
    }
}

/// A binding may be missing because the application that declares it is refused before it gets that far.
void explain_missing_binding(Finding& finding, Snapshot const& snapshot)
{
    auto const& problems = snapshot.flow->problems;
    auto const& errors = snapshot.logs->errors;
    auto const problem = std::ranges::find(problems, finding.object.text(), &flow::Problem::subject);
    auto const cause = std::ranges::find_if(errors, [&](logs::ClientError const& one) {
        return problem != problems.end() && one.is_trouble() && one.vhost == problem->vhost;
    });
    if (cause != errors.end()) {
        blame(finding, *cause, snapshot.logs->time, "the application that declares the binding");
    }
}

} // namespace

void add_recent_logs(Snapshot& snapshot, LogSource const& source, base::TimePoint deadline, base::Stop const& stop)
{
    std::string problem = "--no-logs was given, or the context does not say how to reach the nodes' hosts";
    try {
        if (source.open) {
            auto const now = std::chrono::floor<logs::Time::duration>(std::chrono::system_clock::now());
            snapshot.logs = std::make_shared<logs::RecentLogs>(
                logs::read_recent(source.open(snapshot, deadline), now, {deadline, stop}));
            problem = snapshot.logs->unread.empty() ? "" : snapshot.logs->unread.front();
        }
    } catch (base::Error const& error) {
        problem = error.what();
    }
    if (!problem.empty()) {
        auto& gap = snapshot.gaps.emplace_back(
            gap_of(codes::Fact::logs, "logs", "not read: " + problem, flow::read_the_log().reaching(snapshot.reach)));
        gap.skipped = !source.is_required;
    }
}

void add_log_findings(Snapshot const& snapshot, std::vector<Finding>& findings)
{
    if (!snapshot.logs) {
        return;
    }
    auto const& recent = *snapshot.logs;
    // They say more of logins than the counters, unless some are missing.
    bool const sees_logins =
        std::ranges::any_of(recent.errors, [](auto const& one) { return one.is_login() && one.is_trouble(); });
    std::erase_if(findings, [&](Finding const& one) {
        return one.code == flow::k_logins_failing &&
               (sees_logins || (recent.unread.empty() && one.severity == Severity::skipped));
    });
    for (auto& finding : findings) {
        if (finding.code == "QUEUE-NO-CONSUMER" && finding.severity >= Severity::warning) {
            explain_missing_consumer(finding, recent);
        } else if (finding.code == flow::k_messages_unroutable && finding.severity >= Severity::warning &&
                   snapshot.flow) {
            explain_missing_binding(finding, snapshot);
        }
    }
    std::map<std::pair<std::string, Object>, std::pair<logs::ClientError const*, std::size_t>> groups;
    for (auto const& error : recent.errors) {
        if (error.is_trouble()) {
            ++groups
                  .try_emplace({error.is_login() ? flow::k_logins_failing : k_clients_refused, clients_object(error)},
                               &error, 0)
                  .first->second.second;
        }
    }
    for (auto const& [key, group] : groups) {
        auto const& [first, count] = group;
        findings.push_back(
            {.code = key.first,
             .severity = Severity::warning,
             .object = key.second,
             .evidence =
                 text_of(*first, recent.time) + (count > 1 ? "; and " + base::counted(count - 1, "other error") : ""),
             .remedy = first->remedy + (count > 1 ? base::advice("; for all of them: {}", flow::read_the_log()) : ""),
             .cause = key.first + " " + key.second.text()});
    }
}

std::vector<logs::ClientError> errors_about(logs::RecentLogs const& logs, std::string const& vhost,
                                            std::string const& queue)
{
    std::vector<logs::ClientError> errors;
    std::ranges::copy_if(logs.errors, std::back_inserter(errors), [&](logs::ClientError const& one) {
        return (one.vhost.empty() ? one.goes_on : one.vhost == vhost) && (one.queue.empty() || one.queue == queue);
    });
    return errors;
}

Object clients_object(logs::ClientError const& error)
{
    return error.vhost.empty() || error.is_login()
               ? "clients"
               : Object::described_as(fmt::format(R"(clients of vhost "{}")", error.vhost));
}

} // namespace rmqha::health
