#include "cmd/failover/diagnose_page.hpp"

#include "cmd/page/parts.hpp"

#include "base/units.hpp"
#include "output/table.hpp"
#include "output/text.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::cmd {
namespace {

using logs::Certainty;
using logs::Episode;
using output::Style;

/// "14 in 2m10s", "for 2m10s", or nothing.
std::string times_text(Episode const& episode)
{
    auto const span = base::format_duration(std::chrono::duration_cast<base::Duration>(episode.last - episode.first));
    if (episode.times > 1) {
        return episode.last == episode.first ? base::format_count(episode.times)
                                             : fmt::format("{} in {}", base::format_count(episode.times), span);
    }
    return episode.last == episode.first ? "" : "for " + span;
}

Style style_of(logs::Severity severity)
{
    return severity == logs::Severity::critical  ? Style::bad
           : severity == logs::Severity::warning ? Style::warning
                                                 : Style::plain;
}

std::string timeline_text(logs::Diagnosis const& diagnosis, DiagnosePageOptions const& options)
{
    constexpr std::size_t k_named = 3;
    constexpr std::size_t k_date = 10; // of 2026-01-31T12:00:00.123Z
    auto const rows = latest_rows(diagnosis, options.rows);
    if (rows.empty()) {
        return "";
    }
    output::Table table(
        {{"TIME (UTC)"}, output::Table::nodes("NODE"), {"TIMES"}, {.heading = "EVENT", .wraps = true}});
    std::string date;
    for (auto const& episode : rows) {
        auto const time = base::format_time(episode.first);
        if (time.substr(0, k_date) != date) {
            date = time.substr(0, k_date);
            table.add({{date, Style::faint}});
        }
        table.add({time.substr(k_date + 1, time.size() - k_date - 2),
                   diagnosis.nodes.at(episode.node),
                   times_text(episode),
                   {event_text(episode, k_named), style_of(traits_of(episode.kind).severity)}});
    }
    auto text = table.render(options.layout);
    if (rows.size() < diagnosis.timeline.size()) {
        text += fmt::format("… and {} earlier rows (--limit 0 shows all)\n",
                            base::format_count(diagnosis.timeline.size() - rows.size()));
    }
    return text + "\n";
}

std::string cause_text(logs::Cause const& cause, DiagnosePageOptions const& options)
{
    return entry_lines({.label = std::string(to_string(cause.certainty)),
                        .style = cause.certainty == Certainty::possible ? Style::warning : Style::bad,
                        .text = cause.code + ": " + cause.summary,
                        .details = cause.evidence,
                        .remedy = cause.remedy},
                       options.layout);
}

std::string errors_text(logs::Diagnosis const& diagnosis, DiagnosePageOptions const& options)
{
    constexpr std::size_t k_most_errors = 10;
    auto const& errors = diagnosis.errors;
    auto const shown = options.rows == 0 ? errors.size() : std::min(errors.size(), k_most_errors);
    output::Table table({{"TIMES", output::Align::right}, {"LAST (UTC)"}, {.heading = "OTHER ERRORS", .wraps = true}});
    for (auto const& error : std::span(errors).first(shown)) {
        table.add({base::format_count(error.times), base::format_time(error.last).substr(0, std::size("2026-01-31T12:00:00") - 1), error.text});
    }
    return errors.empty() ? "" : table.render(options.layout) +
           (shown < errors.size() ? fmt::format("… and {} more (--limit 0 shows all)\n", errors.size() - shown) : "") + "\n";
}

std::string summary(logs::Diagnosis const& diagnosis)
{
    std::uint64_t bytes = 0;
    std::uint64_t events = 0;
    std::optional<logs::Time> first;
    std::optional<logs::Time> last;
    for (auto const& log : diagnosis.logs) {
        bytes += log.bytes;
        if (log.first && log.last) {
            first = std::min(first.value_or(*log.first), *log.first);
            last = std::max(last.value_or(*log.last), *log.last);
        }
    }
    for (auto const& episode : diagnosis.timeline) {
        events += episode.times;
    }
    for (auto const& error : diagnosis.errors) {
        events += error.times;
    }
    auto const read = diagnosis.logs.size() - diagnosis.not_read();
    auto text = fmt::format("{}: {} in {} {} of {}", diagnosis.incident() ? "incident" : diagnosis.is_complete() ? "no incident" : "not known",
                            events == 1 ? "1 event" : base::format_count(events) + " events", read,
                            read == 1 ? "log" : "logs", base::format_size(bytes));
    if (first && last) {
        text += fmt::format(", {} to {}", base::format_time(*first), base::format_time(*last));
    }
    if (diagnosis.begun_late > 0) {
        text +=
            fmt::format("; the logs of {} do not reach back to --since", base::counted(diagnosis.begun_late, "node"));
    }
    if (diagnosis.not_read() > 0) {
        text += fmt::format("; {} not read", diagnosis.not_read());
    }
    if (!diagnosis.gaps.empty()) {
        text += fmt::format("; {} could not be checked", base::counted(diagnosis.gaps.size(), "node"));
    }
    return text + "\n";
}

} // namespace

std::span<Episode const> latest_rows(logs::Diagnosis const& diagnosis, std::size_t rows)
{
    std::span<Episode const> const all = diagnosis.timeline;
    return rows == 0 || rows >= all.size() ? all : all.last(rows);
}

std::string event_text(Episode const& episode, std::size_t named)
{
    if (!episode.subject.empty()) {
        return text_of(episode.kind, episode.subject, episode.detail);
    }
    auto const& objects = episode.objects;
    auto const shown = std::min(objects.size(), named);
    auto text =
        fmt::format("{}", fmt::join(objects.begin(), objects.begin() + static_cast<std::ptrdiff_t>(shown), ", "));
    if (objects.size() > shown || episode.more_objects) {
        text += fmt::format(" and {}{} more", objects.size() - shown, episode.more_objects ? "+" : "");
    }
    return text_of(episode.kind, text, episode.detail);
}

std::string diagnose_page(logs::Diagnosis const& diagnosis, DiagnosePageOptions const& options)
{
    auto text = timeline_text(diagnosis, options) + errors_text(diagnosis, options);
    for (auto const& cause : diagnosis.causes) {
        text += cause_text(cause, options);
    }
    return text + (diagnosis.causes.empty() ? "" : "\n") + wrapped(summary(diagnosis), options.layout.width, 2);
}

} // namespace rmqha::cmd
