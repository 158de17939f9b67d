#include "cmd/site/status_page.hpp"

#include "cmd/page/parts.hpp"
#include "cmd/site/commands.hpp"

#include "base/units.hpp"
#include "health/finding_json.hpp"
#include "health/nagios.hpp"
#include "health/perfdata.hpp"
#include "output/json.hpp"
#include "output/or_null.hpp"
#include "site/plan.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <ranges>

namespace rmqha::cmd {
namespace {

using nlohmann::ordered_json;
using site::QueueStatus;

std::string count_text(site::Count count)
{
    return count ? base::format_count(*count) : "?";
}

output::Cell link_cell(QueueStatus const& queue)
{
    if (!queue.is_covered) {
        return {"none", output::Style::faint};
    }
    if (queue.probe == site::ProbeResult::passed) {
        return {"ok", output::Style::good};
    }
    if (queue.probe == site::ProbeResult::missing) {
        return {"silent", output::Style::bad};
    }
    return queue.link && !queue.link->is_running() ? output::Cell("down", output::Style::bad) : output::Cell("?");
}

std::string status_table(site::Status const& status, output::Layout layout)
{
    constexpr std::size_t k_most_rows = 30;
    constexpr auto k_right = output::Align::right;
    output::Table table({output::Table::shared("VHOST"),
                         {.heading = "QUEUE", .shrinkable = true},
                         {"LINK"},
                         {"LAG", k_right},
                         {"BUFFER", k_right},
                         {"MESSAGES", k_right},
                         {"COPIES", k_right},
                         {"AT RISK", k_right},
                         {"COVERED"}});
    auto queues = status.queues;
    std::erase_if(queues, [](QueueStatus const& queue) {
        return !queue.is_covered && queue.messages == 0U && queue.bypassed == 0 &&
               (!queue.is_lasting || queue.gap == site::Gap::excluded);
    });
    auto const more = queues.size() - std::min(queues.size(), k_most_rows);
    if (more > 0) {
        std::ranges::stable_sort(queues, std::greater(),
                                 [](QueueStatus const& queue) { return std::pair(queue.lost(), queue.copies); });
        queues.resize(k_most_rows);
    }
    for (auto const& queue : queues) {
        auto const if_covered = [&](std::string const& text) { return queue.is_covered ? text : "-"; };
        auto const lag = queue.lag ? (queue.lag->is_minimum ? ">" : "") + base::format_duration(queue.lag->time) : "?";
        table.add({queue.vhost, queue.name, link_cell(queue), if_covered(lag), if_covered(count_text(queue.buffered)),
                   count_text(queue.messages), if_covered(count_text(queue.copies)), count_text(queue.lost()),
                   coverage_cell(queue.verdict())});
    }
    return table.empty() ? ""
                         : "\n" + table.render(layout) +
                               (more > 0 ? fmt::format("… and {} more (--format json lists all)\n", more) : "");
}

std::string exposure_text(site::Status const& status)
{
    auto const lost = status.total(&QueueStatus::lost);
    auto const repeated = status.total(&QueueStatus::repeated);
    if (!lost || !repeated) {
        return fmt::format("It is not known what the loss of {} would cost.", status.active.name);
    }
    std::vector<std::string> unproved;
    for (auto const& queue : status.queues) {
        if (queue.verdict() == "unproved" && queue.messages != 0U) {
            unproved.push_back(fmt::format("queue \"{}\"", queue.name));
        }
    }
    return fmt::format(
        "If {} died now: about {} lost, and {} repeated.{}", status.active.name, base::counted(*lost, "message"),
        base::format_count(*repeated),
        unproved.empty()
            ? ""
            : fmt::format(" For {}, this rests on lengths alone: the broker's counters do not cover all messages.",
                          site::first_and_more(unproved)));
}

ordered_json site_json(site::SiteStatus const& site)
{
    return {
        {"context", site.name}, {"version", site.version}, {"checked", !site.version.empty() && site.failure.empty()}};
}

} // namespace

std::string site_status_page(SiteReport const& report, output::Layout layout)
{
    auto const& status = report.status;
    auto const state = health::state_of(report.findings);
    auto page =
        output::styled(std::string(to_string(state)), style_of(state), layout.color) + ": " +
        site_paragraph(fmt::format("{} is active, {} is the standby", status.active.name, status.standby.name), layout);
    page += status_table(status, layout) + "\n" + site_paragraph(exposure_text(status), layout);
    if (std::ranges::contains(report.findings, "SITE-UNCOVERED", &health::Finding::code)) {
        page += site_paragraph("Whatever enters a queue that is not covered adds to the loss.", layout);
    }
    if (!status.excluded_vhosts.empty()) {
        page += site_paragraph(
            fmt::format("Not counted, as --vhosts leaves them out: {}.",
                        site::first_and_more(status.excluded_vhosts | std::views::transform([](auto const& name) {
                                                 return fmt::format("vhost \"{}\"", name);
                                             }) |
                                             std::ranges::to<std::vector>())),
            layout);
    }
    auto const most = std::ranges::max_element(status.queues, {}, &QueueStatus::repeated);
    if (most != status.queues.end() && most->repeated() > 0U && !status.why_kept(*most).empty()) {
        page += site_paragraph(
            fmt::format("Queue \"{}\" has the most repeats: {}.", most->name, status.why_kept(*most)), layout);
    }
    return page + findings_list({.findings = report.findings}, {.layout = layout});
}

std::string site_status_nagios(SiteReport const& report)
{
    auto const& status = report.status;
    auto const datum = [&](char const* label, auto const& value) {
        auto const count = status.total(value);
        return to_text(health::Perfdatum{
            .label = label, .value = count ? std::optional(static_cast<double>(*count)) : std::nullopt, .min = 0});
    };
    auto const summary = report.findings.empty()
                             ? fmt::format("{} is the standby of {}", status.standby.name, status.active.name)
                             : report.findings.front().code + " " + report.findings.front().object.text();
    auto const details = health::nagios_text({.findings = report.findings});
    return fmt::format("RABBITMQ SITE {}: {} | {} {} {}{}", to_string(health::state_of(report.findings)),
                       health::plugin_text(summary), datum("buffered", &QueueStatus::buffered),
                       datum("at_risk", &QueueStatus::lost), datum("repeats", &QueueStatus::repeated),
                       details.substr(details.find('\n')));
}

ordered_json site_status_json(SiteReport const& report)
{
    auto const& status = report.status;
    auto const count = output::or_null<ordered_json, site::Count>;
    auto queues = ordered_json::array();
    for (auto const& queue : status.queues) {
        queues.push_back({{"vhost", queue.vhost},
                          {"name", queue.name},
                          {"covered", queue.verdict() != "no"},
                          {"coverage", queue.verdict()},
                          {"extra_bcc", queue.uses_extra_bcc},
                          {"note", queue.note},
                          {"remedy", queue.remedy},
                          {"gap", to_string(queue.gap)},
                          {"link", queue.link ? ordered_json(queue.link->status) : ordered_json()},
                          {"probe_passed", queue.probe == site::ProbeResult::not_sent
                                               ? ordered_json()
                                               : ordered_json(queue.probe == site::ProbeResult::passed)},
                          {"lag_ms", queue.lag ? ordered_json(base::in_ms(queue.lag->time)) : ordered_json()},
                          {"lag_is_minimum", queue.lag && queue.lag->is_minimum},
                          {"buffered", count(queue.buffered)},
                          {"messages", count(queue.messages)},
                          {"copies", count(queue.copies)},
                          {"at_risk", count(queue.lost())},
                          {"repeats", count(queue.repeated())},
                          {"kept_because", status.why_kept(queue)}});
    }
    auto findings = ordered_json::array();
    std::ranges::transform(report.findings, std::back_inserter(findings), health::finding_json);
    return output::document(
        {{"time", base::format_time(status.time)},
         {"state", to_string(health::state_of(report.findings))},
         {"phase", status.record.vhosts.empty() ? ordered_json() : ordered_json(to_string(status.record.phase))},
         {"active", site_json(status.active)},
         {"standby", site_json(status.standby)},
         {"at_risk", count(status.total(&QueueStatus::lost))},
         {"repeats", count(status.total(&QueueStatus::repeated))},
         {"trimmed_at", status.trim ? ordered_json(base::format_time(status.trim->time)) : ordered_json()},
         {"synced_at", status.synced ? ordered_json(base::format_time(*status.synced)) : ordered_json()},
         {"drift", output::or_null<ordered_json>(status.drift)},
         {"excluded_vhosts", status.excluded_vhosts},
         {"queues", queues},
         {"findings", findings}});
}

} // namespace rmqha::cmd
