#include "cmd/queue/list_columns.hpp"

#include "cmd/page/parts.hpp"
#include "cmd/page/policy.hpp"
#include "cmd/queue/details_page.hpp"

#include "base/error.hpp"
#include "base/spelling.hpp"
#include "base/units.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace rmqha::cmd {
namespace {

using output::Align;
using output::Field;
using queues::Listed;

/// `value` gives what the broker has reported of a row.
template <typename Value, typename Text>
QueueColumn figure_column(std::string name, std::string heading, Value value, Text text,
                          QueueStatistics needs = QueueStatistics::none)
{
    return {.name = std::move(name),
            .layout = {std::move(heading), Align::right},
            .field =
                [=](QueueRow const& row) {
                    return value(row) ? Field::number(text(*value(row)), fmt::format("{}", *value(row)))
                                      : Field::missing();
                },
            .figure =
                [=](QueueRow const& row) {
                    return value(row) ? std::optional(static_cast<double>(*value(row))) : std::nullopt;
                },
            .needs = needs};
}

Field findings_field(Listed const& one)
{
    std::vector<std::string> words;
    for (auto const& finding : one.findings) {
        words.push_back(in_short(finding));
    }
    return words.empty() ? Field::missing("-", output::Style::faint)
                         : Field(fmt::format("{}", fmt::join(words, ", ")), style_of(one.findings.front().severity));
}

/// The worst finding counts most, then whether messages are at risk, then the number of findings.
double risk_of(QueueRow const& row)
{
    auto const& findings = row.one.findings;
    auto const worst = findings.empty() ? 0 : static_cast<int>(findings.front().severity);
    return (worst * 2 + (row.one.at_risk() ? 1 : 0)) * 1000.0 + static_cast<double>(findings.size());
}

} // namespace

std::vector<QueueColumn> const& queue_columns()
{
    using base::format_count;
    using base::format_size;
    using output::Table;
    static std::vector<QueueColumn> const k_columns{
        {"vhost", Table::shared("VHOST"), [](QueueRow const& row) { return row.one.queue.vhost; }},
        {"name", {"NAME", Align::left, true}, [](QueueRow const& row) { return row.one.queue.name; }},
        {"type", Table::shared("TYPE"), [](QueueRow const& row) { return row.one.queue.type; }},
        {"state", Table::shared("STATE"), [](QueueRow const& row) { return row.one.queue.state; }},
        {"leader", Table::nodes("LEADER", true),
         [](QueueRow const& row) {
             auto const& leader = row.one.queue.leader;
             bool const dead = !leader.empty() && !row.view.running.contains(leader);
             return dead ? Field(leader, output::Style::bad) : Field::text_or_missing(leader);
         }},
        {"copies",
         {.heading = "COPIES", .align = Align::right, .folds = true},
         [](QueueRow const& row) {
             auto const text = copies_text(row.one.queue, row.view.running);
             return text == "-" ? Field::missing() : text;
         }},
        figure_column(
            "messages", "MESSAGES", [](QueueRow const& row) { return row.one.queue.messages; }, format_count),
        figure_column(
            "ready", "READY", [](QueueRow const& row) { return row.one.queue.messages_ready; }, format_count),
        figure_column(
            "unacked", "UNACKED", [](QueueRow const& row) { return row.one.queue.messages_unacknowledged; },
            format_count),
        figure_column(
            "consumers", "CONSUMERS", [](QueueRow const& row) { return row.one.queue.consumers; }, format_count),
        figure_column(
            "publish-rate", "IN/S", [](QueueRow const& row) { return row.statistics.publish_rate; }, rate_text,
            QueueStatistics::rates),
        figure_column(
            "deliver-rate", "OUT/S", [](QueueRow const& row) { return row.statistics.deliver_rate; }, rate_text,
            QueueStatistics::rates),
        figure_column(
            "ack-rate", "ACK/S", [](QueueRow const& row) { return row.statistics.ack_rate; }, rate_text,
            QueueStatistics::rates),
        figure_column(
            "memory", "MEMORY", [](QueueRow const& row) { return row.statistics.memory; }, format_size,
            QueueStatistics::sizes),
        figure_column(
            "bytes", "BYTES", [](QueueRow const& row) { return row.statistics.message_bytes; }, format_size,
            QueueStatistics::sizes),
        {"durable", Table::shared("DURABLE"), [](QueueRow const& row) { return row.one.queue.durable ? "yes" : "no"; }},
        {"policy", Table::shared("POLICY"),
         [](QueueRow const& row) { return Field::text_or_missing(row.one.queue.policy); }},
        {"arguments",
         {.heading = "ARGUMENTS", .wraps = true},
         [](QueueRow const& row) {
             return row.one.queue.arguments.empty() ? Field::missing() : line_of(row.one.queue.arguments);
         }},
        {"findings",
         {.heading = "FINDINGS", .wraps = true},
         [](QueueRow const& row) { return findings_field(row.one); },
         risk_of},
    };
    return k_columns;
}

QueueColumn const& queue_column(std::string name, char const* option)
{
    name = name == "risk"                     ? "findings"
           : name == "rate"                   ? "publish-rate"
           : name.ends_with("unacknowledged") ? "unacked"
           : name.starts_with("message")      ? name.substr(name.find('_') + 1)
                                              : name;
    std::vector<std::string> known;
    for (auto const& one : queue_columns()) {
        if (one.name == name) {
            return one;
        }
        known.push_back(one.name);
    }
    throw base::Error(base::ExitCode::usage, fmt::format("{}: no such column \"{}\"", option, name),
                      fmt::format("Columns: {}.", fmt::join(known, ", ")) + base::did_you_mean(name, known));
}

} // namespace rmqha::cmd
