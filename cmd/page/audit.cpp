#include "cmd/page/audit.hpp"

#include "cmd/page/parts.hpp"
#include "cmd/page/zones.hpp"

#include "base/units.hpp"
#include "output/json.hpp"
#include "output/text.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace rmqha::cmd {
namespace {

using health::Severity;
using Json = nlohmann::ordered_json;

std::string objects_text(audit::Finding const& finding)
{
    auto text = fmt::format("{}", fmt::join(finding.objects, ", "));
    if (finding.count > finding.objects.size()) {
        text += fmt::format(" and {} more", base::format_count(finding.count - finding.objects.size()));
    }
    return text;
}

/// Codes that say the same, such as that this user may not ask, with the first finding that says it.
std::vector<std::pair<std::vector<std::string>, audit::Finding const*>>
alike(std::vector<audit::Finding> const& findings)
{
    std::vector<std::pair<std::vector<std::string>, audit::Finding const*>> groups;
    for (auto const& finding : findings) {
        auto const same = std::find_if(groups.begin(), groups.end(), [&finding](auto const& group) {
            auto const& first = *group.second;
            return first.severity == finding.severity && first.objects == finding.objects &&
                   first.count == finding.count && first.evidence == finding.evidence;
        });
        if (same == groups.end()) {
            groups.push_back({{finding.code}, &finding});
        } else {
            same->first.push_back(finding.code);
        }
    }
    return groups;
}

std::string summary(Audit const& audit, int width)
{
    std::map<Severity, std::size_t> count;
    for (auto const& rule : audit.rules) {
        ++count[state_of(rule, audit.findings)];
    }
    auto const found = count[Severity::warning] + count[Severity::critical];
    auto const name = audit.cluster.empty() ? audit.context : audit.cluster;
    auto text = fmt::format("{}: {} rules: {} failed, {} passed", name.empty() ? "cluster" : output::escaped(name),
                            audit.rules.size(), found, count[Severity::ok]);
    if (count[Severity::unknown] > 0) {
        text += fmt::format(", {} not known", count[Severity::unknown]);
    }
    if (count[Severity::skipped] > 0) {
        text += fmt::format(", {} not reported by this broker", count[Severity::skipped]);
    }
    if (audit.known > 0) {
        text += fmt::format("; {} known from the baseline", base::counted(audit.known, "warning"));
    }
    if (!audit.left_out.empty()) {
        text += fmt::format("; skipped: {}", fmt::join(audit.left_out, ", "));
    }
    return wrapped(text, width, 2) + "\n";
}

Json finding_json(audit::Finding const& finding)
{
    return {{"code", finding.code},         {"severity", to_string(finding.severity)},
            {"objects", finding.objects},   {"count", finding.count},
            {"evidence", finding.evidence}, {"remedy", finding.remedy}};
}

} // namespace

std::string audit_page(Audit const& audit, output::Layout const& options)
{
    auto text = zones_page(audit.zones, options);
    for (auto const& [codes, first] : alike(audit.findings)) {
        auto const& finding = *first;
        auto const what = fmt::format("{} {}: {}", fmt::join(codes, ", "), objects_text(finding), finding.evidence);
        text += entry_lines({.label = std::string(to_string(finding.severity)),
                             .style = style_of(finding.severity),
                             .text = what,
                             .remedy = finding.remedy},
                            options);
    }
    return summary(audit, options.width) + (text.empty() ? "" : "\n") + text;
}

std::string audit_json(Audit const& audit)
{
    Json rules = Json::array();
    for (auto const& rule : audit.rules) {
        rules.push_back(
            {{"code", rule.code}, {"about", rule.about}, {"state", to_string(state_of(rule, audit.findings))}});
    }
    Json findings = Json::array();
    for (auto const& finding : audit.findings) {
        findings.push_back(finding_json(finding));
    }
    auto json = output::document({{"time", base::format_time(audit.time)},
                                  {"took_ms", std::chrono::duration<double, std::milli>(audit.took).count()},
                                  {"cluster", audit.cluster},
                                  {"context", audit.context},
                                  {"rules", rules},
                                  {"left_out", audit.left_out},
                                  {"known", audit.known},
                                  {"findings", findings}});
    if (audit.zones.layout.in_use()) {
        json.update(zones_json(audit.zones));
    }
    return output::to_text(json);
}

std::string audit_ndjson(Audit const& audit)
{
    std::string text;
    for (auto const& finding : audit.findings) {
        text += output::to_text(finding_json(finding), false);
    }
    return text;
}

} // namespace rmqha::cmd
