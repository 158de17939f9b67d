#include "alerts/notices.hpp"

#include "alerts/alerts.hpp"
#include "base/json.hpp"
#include "base/units.hpp"
#include "health/finding_json.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <ranges>
#include <set>
#include <utility>

namespace rmqha::alerts {
namespace {

using Json = nlohmann::ordered_json;

/// `object` and `cause` as health::Finding has them. `cluster`: empty for what the report calls it.
health::Notice notice(health::Report const& report, char const* status, Json const& finding,
                      health::Object const& object, std::string const& cause, std::string const& cluster = {})
{
    Json const json{{"schema_version", 1},
                    {"time", base::format_time(report.time)},
                    {"cluster", cluster.empty() ? report.label() : cluster},
                    {"context", report.context},
                    {"status", status},
                    {"finding", finding}};
    auto const code = finding.at("code").get<std::string>();
    auto const shared = alert_object(object, cause);
    return {.command = {},
            .code = code,
            .object = object.text(),
            .text = base::json_text(json) + '\n',
            .together = shared == object.text() ? std::string()
                                                : fmt::format("{} {} {} {}", status, code,
                                                              finding.at("severity").get<std::string>(), shared)};
}

} // namespace

std::vector<health::Notice> notices_of(health::Report const& report)
{
    std::vector<health::Notice> notices;
    // What is there with another severity has not gone; what could not be looked for is as it was.
    std::set<std::pair<std::string, health::Object>> there;
    for (auto const& finding : report.held) {
        there.emplace(finding.code, finding.object);
    }
    for (auto const& finding : report.begun) {
        if (counts(finding) && !there.contains({finding.code, finding.object})) {
            notices.push_back(notice(report, "firing", finding_json(finding), finding.object, finding.cause));
            notices.back().severity = finding.severity;
        }
    }
    for (auto const& finding : report.findings) {
        if (counts(finding)) {
            there.emplace(finding.code, finding.object);
        }
    }
    for (auto const& gone : report.gone | std::views::reverse) { // of one object the worst comes last
        if (there.emplace(gone.code, gone.object).second) {
            notices.push_back(notice(report, "resolved", gone_json(gone), gone.object, gone.cause, gone.cluster));
            notices.back().severity = gone.severity;
        }
    }
    return notices;
}

void add_notices(health::Report& report, std::vector<std::string> const& commands)
{
    auto const notices = notices_of(report);
    std::set<std::pair<std::string, std::string>> news;
    for (auto const& notice : notices) {
        news.emplace(notice.code, notice.object);
    }
    std::erase_if(report.untold, [&](health::Notice const& old) { return news.contains({old.code, old.object}); });
    for (auto const& command : commands) {
        for (auto notice : notices) {
            notice.command = command;
            report.untold.push_back(std::move(notice));
        }
    }
}

} // namespace rmqha::alerts
