#include "cmd/failover/drill_page.hpp"

#include "cmd/page/losses.hpp"

#include "base/units.hpp"
#include "output/table.hpp"

#include <fmt/format.h>

namespace rmqha::cmd {
namespace {

using output::Align;
using output::Cell;
using output::Style;

std::string or_dash(std::optional<base::Duration> const& duration)
{
    return duration ? base::format_duration(*duration) : "-";
}

Cell count_cell(std::uint64_t count, Style style_if_any)
{
    return {base::format_count(count), count > 0 ? style_if_any : Style::plain};
}

/// When the first publisher knew that its connection was gone.
std::optional<base::Duration> first_detected(drill::RoundResult const& round)
{
    std::optional<base::Duration> first;
    for (auto const& outage : round.outages) {
        if (outage.detected && (!first || *outage.detected < *first)) {
            first = outage.detected;
        }
    }
    return first;
}

std::string rounds_table(DrillReport const& report, output::Layout layout)
{
    output::Table table({{"#", Align::right},
                         {"FAULT"},
                         output::Table::nodes("NODE"),
                         {"DETECTED", Align::right},
                         {"DOWNTIME", Align::right},
                         {"BROKER", Align::right},
                         {"LOST", Align::right},
                         {"TWICE", Align::right},
                         {"LATE", Align::right}});
    std::size_t number = 0;
    for (auto const& round : report.rounds) {
        auto const& account = round.account;
        table.add({std::to_string(++number), std::string(to_string(round.fault)),
                   round.zone.empty() ? round.node : "zone " + round.zone, or_dash(first_detected(round)),
                   Cell(or_dash(report.by_confirms(drill::longest_downtime(round.outages))),
                        round.went_on ? Style::plain : Style::warning),
                   or_dash(report.by_confirms(drill::broker_downtime(round.outages))),
                   count_cell(account.lost, Style::bad), count_cell(drill::duplicates_of(account), Style::plain),
                   count_cell(drill::reordered_of(account), Style::warning)});
    }
    return table.render(layout);
}

/// Of a drill of one round: how long its publishers were held up.
std::string times_table(DrillReport const& report, output::Layout layout)
{
    auto const& round = report.rounds.front();
    output::Table table({{"PUBLISHER AT", Align::left, true},
                         {"DETECTED", Align::right},
                         {"BACK", Align::right},
                         {"DOWNTIME", Align::right},
                         {"IN REPAIR", Align::right}});
    for (std::size_t i = 0; i < round.publishers.size(); ++i) {
        auto const& outage = round.outages[i];
        table.add({round.publishers[i].home, or_dash(outage.detected), or_dash(report.by_confirms(outage.back)),
                   or_dash(report.by_confirms(outage.downtime)), or_dash(report.by_confirms(outage.mending))});
    }
    return table.render(layout);
}

/// Of the same: what became of their messages.
std::string messages_table(drill::RoundResult const& round, output::Layout layout)
{
    output::Table table({{"PUBLISHER AT", Align::left, true},
                         {"CONFIRMED", Align::right},
                         {"RESENT", Align::right},
                         {"FAILED", Align::right},
                         {"LOST", Align::right},
                         {"TWICE", Align::right},
                         {"LATE", Align::right}});
    for (std::size_t i = 0; i < round.publishers.size(); ++i) {
        auto const& trace = round.publishers[i];
        auto const& account = round.account.publishers[i];
        table.add({trace.home, base::format_count(trace.ledger.confirmed + trace.ledger.unconfirmed),
                   base::format_count(trace.ledger.resent), count_cell(trace.ledger.failed(), Style::warning),
                   count_cell(account.lost, Style::bad), count_cell(account.duplicates, Style::plain),
                   count_cell(account.reordered, Style::warning)});
    }
    return table.render(layout);
}

} // namespace

std::string drill_page(DrillReport const& report, output::Layout layout)
{
    auto text = rounds_table(report, layout);
    if (report.rounds.size() == 1) {
        text += "\n" + times_table(report, layout);
        text += "\n" + messages_table(report.rounds.front(), layout);
    }
    auto const totals = drill::totals_of(report.rounds);
    text += fmt::format("\n{} {}, {} lost, {} duplicated, {} out of order\nlongest downtime {}\n",
                        base::format_count(totals.confirmed), report.confirms ? "confirmed" : "sent without confirms",
                        base::format_count(totals.lost), base::format_count(totals.duplicates),
                        base::format_count(totals.reordered), or_dash(report.by_confirms(totals.downtime)));
    if (totals.leader_moved) {
        text += fmt::format("longest time to elect another leader {}\n", base::format_duration(*totals.leader_moved));
    }
    if (totals.left > 0) {
        text += fmt::format("{} still in the queue at the end\n", base::format_count(totals.left));
    }
    if (totals.unknown > 0) {
        text += fmt::format("{} missing from a queue that could not be counted\n", base::format_count(totals.unknown));
    }
    if (totals.failed > 0) {
        text += fmt::format("{} not published, as reported to their publishers\n", base::format_count(totals.failed));
    }
    if (totals.stuck > 0) {
        text += fmt::format("in {} of {} rounds, not every publisher recovered before the cluster was repaired\n",
                            totals.stuck, report.rounds.size());
    }
    text += bystander_losses_page(report.losses, layout);
    for (auto const& broken : report.broken_limits) {
        text += output::styled("failed: " + broken, Style::bad, layout.color) + "\n";
    }
    if (!report.doubt.empty()) {
        text += output::styled("not known: " + report.doubt, Style::warning, layout.color) + "\n";
    }
    if (report.passed()) {
        text += output::styled("passed", Style::good, layout.color) + "\n";
    }
    return text;
}

} // namespace rmqha::cmd
