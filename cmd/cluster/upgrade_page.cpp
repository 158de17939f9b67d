#include "cmd/cluster/upgrade_page.hpp"

#include "cmd/page/parts.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "output/json.hpp"
#include "output/table.hpp"
#include "output/text.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {
namespace {

using health::Severity;
using maintenance::Upgrade;
using maintenance::UpgradeStep;
using maintenance::Verdict;
using Json = nlohmann::ordered_json;

std::size_t count_of(UpgradeStep const& step, Severity severity)
{
    return static_cast<std::size_t>(std::ranges::count(step.findings, severity, &audit::Finding::severity));
}

std::string upgrade_headline(Upgrade const& upgrade)
{
    auto const to = to_string(upgrade.to);
    if (upgrade.done) {
        return fmt::format("all nodes run RabbitMQ {} already", upgrade.from);
    }
    auto const next = upgrade.steps.empty() ? to : to_string(upgrade.steps.front().series);
    auto const from = upgrade.from.empty() ? "" : fmt::format(" from {}", upgrade.from);
    switch (upgrade.verdict) {
    case Verdict::yes:
        return fmt::format("ready for RabbitMQ {}{}", next, from);
    case Verdict::no:
        return fmt::format("not ready for RabbitMQ {}{}", next, from);
    case Verdict::unknown:
        break;
    }
    return fmt::format("whether it is ready for RabbitMQ {}{} is not known", next, from);
}

output::Cell todo_cell(UpgradeStep const& step)
{
    auto const todo = count_of(step, Severity::critical);
    auto const open = count_of(step, Severity::unknown);
    if (todo > 0) {
        return {fmt::format("{} to do first", todo), output::Style::bad};
    }
    return open > 0 ? output::Cell("not known", output::Style::warning) : output::Cell("ready", output::Style::good);
}

std::string steps_table(Upgrade const& upgrade, output::Layout layout)
{
    output::Table table({{"STEP"}, {"ERLANG"}, {"STATE"}});
    for (auto const& step : upgrade.steps) {
        bool const next = &step == &upgrade.steps.front();
        bool const clear = count_of(step, Severity::critical) + count_of(step, Severity::unknown) == 0;
        table.add({to_string(step.series), step.erlang.empty() ? "not known" : step.erlang,
                   !next && clear ? output::Cell("later") : todo_cell(step)});
    }
    return table.render(layout);
}

std::string upgrade_finding(audit::Finding const& finding, output::Layout layout)
{
    std::string const severity(to_string(finding.severity));
    auto objects = fmt::format("{}", fmt::join(finding.objects, ", "));
    if (finding.count > finding.objects.size()) {
        objects += fmt::format(" and {} more", base::format_count(finding.count - finding.objects.size()));
    }
    return entry_lines({.label = severity,
                        .style = style_of(finding.severity),
                        .text = fmt::format("{} {}: {}", finding.code, objects, finding.evidence),
                        .remedy = finding.remedy},
                       layout);
}

std::string findings_text(std::string const& heading, std::vector<audit::Finding> const& findings,
                          output::Layout layout)
{
    std::string text = findings.empty() ? "" : "\n" + heading;
    for (auto const& finding : findings) {
        text += upgrade_finding(finding, layout);
    }
    return text;
}

Json upgrade_findings_json(std::vector<audit::Finding> const& findings)
{
    Json list = Json::array();
    for (auto const& finding : findings) {
        list.push_back({{"code", finding.code},
                        {"severity", to_string(finding.severity)},
                        {"objects", finding.objects},
                        {"count", finding.count},
                        {"evidence", finding.evidence},
                        {"remedy", finding.remedy}});
    }
    return list;
}

} // namespace

std::string upgrade_page(UpgradeReport const& report, output::Layout layout)
{
    auto const& upgrade = report.upgrade;
    auto const style = upgrade.verdict == Verdict::yes  ? output::Style::good
                       : upgrade.verdict == Verdict::no ? output::Style::bad
                                                        : output::Style::warning;
    auto text = fmt::format("{}: {}\n", report.cluster.empty() ? "cluster" : output::escaped(report.cluster),
                            output::styled(upgrade_headline(upgrade), style, layout.color));
    text += findings_text("", upgrade.findings, layout);
    if (!upgrade.steps.empty()) {
        text += "\n" + steps_table(upgrade, layout);
    }
    for (auto const& step : upgrade.steps) {
        text += findings_text(fmt::format("Before {}:\n", to_string(step.series)), step.findings, layout);
    }
    if (upgrade.verdict == Verdict::yes && !upgrade.done) {
        auto const next = upgrade.steps.size() < 2 ? to_string(upgrade.to) : to_string(upgrade.steps.front().series);
        auto const how =
            report.in_pods
                ? base::advice(
                      "set an image of {} in the Helm values, manifest or RabbitmqCluster; when all pods run it: {}",
                      next, base::command("rmqha cluster enable-flags"))
                : base::command("rmqha cluster rolling-upgrade --to {} --hook COMMAND", next);
        auto const advice = "back up the definitions, because an upgrade cannot be undone; then: " + how;
        text += "\n" + next_step_lines(advice.reaching(report.reach), layout.width);
    }
    return text;
}

std::string upgrade_json(UpgradeReport const& report, bool indented)
{
    auto const& upgrade = report.upgrade;
    Json steps = Json::array();
    for (auto const& step : upgrade.steps) {
        steps.push_back({{"to", to_string(step.series)},
                         {"erlang", step.erlang.empty() ? Json(nullptr) : Json(step.erlang)},
                         {"required_flags", step.erlang.empty() ? Json(nullptr) : Json(step.required_flags)},
                         {"findings", upgrade_findings_json(step.findings)}});
    }
    return output::to_text(output::document({{"time", base::format_time(report.taken)},
                                             {"cluster", report.cluster},
                                             {"from", upgrade.from.empty() ? Json(nullptr) : Json(upgrade.from)},
                                             {"to", to_string(upgrade.to)},
                                             {"verdict", to_string(upgrade.verdict)},
                                             {"done", upgrade.done},
                                             {"steps", steps},
                                             {"findings", upgrade_findings_json(upgrade.findings)}}),
                           indented);
}

} // namespace rmqha::cmd
