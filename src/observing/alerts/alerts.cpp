#include "alerts/alerts.hpp"

#include "base/json.hpp"
#include "base/units.hpp"
#include "base/utf8.hpp"
#include "health/flow_findings.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cctype>
#include <ranges>

namespace rmqha::alerts {
namespace {

using Json = nlohmann::ordered_json;

std::string lower(std::string_view text)
{
    std::string result(text);
    std::transform(result.begin(), result.end(), result.begin(),
                   [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    return result;
}

/// Code, severity and object: they say which alert it is. What is sent again, and what ends, must have the same.
using AlertKey = std::tuple<std::string, health::Severity, health::Object>;

Json labels_of(health::Report const& report, AlertKey const& key)
{
    auto const& [code, severity, object] = key;
    Json labels{{"alertname", code},
                {"cluster", report.context},
                {"object", object.text()},
                {"severity", lower(to_string(severity))}};
    if (!object.queue().empty()) {
        labels["vhost"] = object.vhost();
        labels["queue"] = object.queue();
    }
    return labels;
}

constexpr std::size_t k_most_named = 3;
constexpr std::string_view k_node_cause = "node "; ///< begins the cause of what a node has taken down

/// Of one finding its evidence, of several who they are.
Json annotations_of(std::vector<health::Finding const*> const& findings)
{
    health::Finding const& first = *findings.front();
    Json annotations{{"summary", fmt::format("{} {}", first.code, first.object.text())},
                     {"description", first.evidence}};
    if (findings.size() > 1) {
        std::vector<std::string> named;
        for (std::size_t i = 0; i < std::min(findings.size(), k_most_named); ++i) {
            named.push_back(fmt::format("{}: {}", findings[i]->object.text(), findings[i]->evidence));
        }
        auto const more = findings.size() - named.size();
        annotations["summary"] =
            fmt::format("{} {} and {} more", first.code, first.object.text(), base::format_count(findings.size() - 1));
        annotations["description"] = fmt::format(
            "{}{}", fmt::join(named, "; "), more > 0 ? fmt::format("; and {} more", base::format_count(more)) : "");
        annotations["count"] = std::to_string(findings.size());
    }
    if (!first.remedy.empty()) {
        annotations["remedy"] = first.remedy;
    }
    return annotations;
}

/// Since when there has been one of its code and object.
std::chrono::system_clock::time_point since(CountedFindings const& counted, health::Finding const& finding,
                                            health::Report const& report)
{
    auto const found = counted.lower_bound({finding.code, finding.object, health::Severity::ok});
    bool const known = found != counted.end() && found->second.finding.code == finding.code &&
                       found->second.finding.object == finding.object;
    return known ? found->second.since : report.time;
}

} // namespace

bool counts(health::Finding const& finding)
{
    return finding.severity >= health::Severity::unknown;
}

std::string alert_object(health::Object const& object, std::string const& cause)
{
    if (cause.empty() || object.queue().empty()) {
        return object.text();
    }
    return cause.starts_with(k_node_cause) ? cause.substr(k_node_cause.size()) : "queues";
}

std::string alerts_json(health::Report const& report, base::milliseconds lifetime, QueueAlerts queue_alerts)
{
    auto const subject = [&](health::Object const& object, std::string const& cause) {
        bool const is_own =
            queue_alerts == QueueAlerts::each && !object.queue().empty() && !cause.starts_with(k_node_cause);
        return is_own ? object : health::Object::described_as(alert_object(object, cause));
    };
    std::map<AlertKey, std::vector<health::Finding const*>> firing;
    auto const add = [&](health::Finding const& finding) {
        firing[{finding.code, finding.severity, subject(finding.object, finding.cause)}].push_back(&finding);
    };
    std::ranges::for_each(report.findings | std::views::filter(counts), add);
    std::ranges::for_each(report.held, add);
    // Never after it ends: Alertmanager would refuse all of them.
    auto const start = [&](std::chrono::system_clock::time_point since) {
        return base::format_time(std::min(since, report.time));
    };
    auto const beginning = [&](health::Finding const* finding) {
        auto const known = report.since.find({finding->code, finding->object});
        return known == report.since.end() ? report.time : known->second;
    };
    Json alerts = Json::array();
    for (auto const& [key, findings] : firing) {
        auto const began = beginning(*std::ranges::min_element(findings, {}, beginning));
        alerts.push_back({{"labels", labels_of(report, key)},
                          {"annotations", annotations_of(findings)},
                          {"startsAt", start(began)},
                          {"endsAt", base::format_time(report.time + lifetime)}});
    }
    std::map<AlertKey, std::chrono::system_clock::time_point> over;
    for (health::GoneProblem const& gone : report.gone) {
        AlertKey const key{gone.code, gone.severity, subject(gone.object, gone.cause)};
        // A restart is there for one look only, and Alertmanager waits longer before it notifies: its lifetime ends it.
        if (gone.code != "NODE-RESTARTED" && !firing.contains(key)) {
            auto const [known, fresh] = over.emplace(key, gone.since);
            known->second = std::min(known->second, gone.since);
        }
    }
    for (auto const& [key, since] : over) {
        alerts.push_back({{"labels", labels_of(report, key)},
                          {"startsAt", start(since)},
                          {"endsAt", base::format_time(report.time)}});
    }
    return base::json_text(alerts);
}

health::UnsyncedSince unsynced_since(CountedFindings const& counted)
{
    health::UnsyncedSince since;
    for (auto const& [key, one] : counted) {
        if (one.finding.code == health::k_mirror_unsynced) {
            since[base::valid_utf8(one.finding.object.text())] = one.since;
        }
    }
    return since;
}

void compare(CountedFindings& counted, health::Report& report, bool reached)
{
    CountedFindings now;
    std::vector<health::Finding const*> unasked;
    for (health::Finding const& finding : report.findings | std::views::filter(counts)) {
        std::tuple const key(finding.code, finding.object, finding.severity);
        auto const began = since(counted, finding, report);
        report.since[{finding.code, finding.object}] = began;
        if (!counted.contains(key)) {
            report.begun.push_back(finding);
        }
        now.try_emplace(key,
                        CountedFinding{finding, began, counted.contains(key) ? counted.at(key).cluster : report.label()});
        if (finding.severity == health::Severity::unknown) {
            unasked.push_back(&finding);
        }
    }
    CountedFindings held;
    auto const out_of_sight = report.snapshot ? health::OutOfSight(*report.snapshot) : health::OutOfSight();
    for (auto const& [key, old] : counted) {
        if (now.contains(key)) {
            continue;
        }
        auto const& [code, object, severity] = key;
        bool const seen = now.contains({code, object, health::Severity::warning}) ||
                          now.contains({code, object, health::Severity::critical});
        bool const open = out_of_sight.contains(old.finding.code, old.finding.object) ||
                          std::ranges::any_of(unasked, [&](auto const* finding) {
                              return leaves_open(*finding, old.finding.code, old.finding.object);
                          });
        if (!seen && (!reached || open)) {
            report.held.push_back(old.finding);
            report.since[{code, object}] = old.since;
            held.emplace(key, old);
        } else if (!health::is_covered(report.findings, code, object)) {
            report.gone.push_back({code, object, old.since, severity, old.finding.cause, old.cluster});
        }
    }
    now.merge(held);
    counted = std::move(now);
}

} // namespace rmqha::alerts
