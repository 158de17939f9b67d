#include "cmd/cli/lists.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/failover/commands.hpp"

#include "base/error.hpp"
#include "base/event_log.hpp"
#include "base/json.hpp"
#include "base/node_name.hpp"
#include "base/units.hpp"
#include "health/detection.hpp"
#include "output/json.hpp"
#include "output/table.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <deque>
#include <memory>

namespace rmqha::cmd {
namespace {

using nlohmann::ordered_json;

struct HistoryOptions {
    std::string since;
    std::string about;
    std::size_t limit = 50;
    ListStyle style;
};

/// A time, or how long ago.
std::chrono::system_clock::time_point since_of(std::string const& text, std::chrono::system_clock::time_point now)
{
    if (auto const time = base::parse_time(text)) {
        return *time;
    }
    if (auto const ago = base::parse_duration(text)) {
        return now - *ago;
    }
    throw base::Error(base::ExitCode::usage, fmt::format("--since: \"{}\" is neither a time nor a duration", text),
                      "Use a time such as 2026-01-31T12:00:00Z, or 2h for two hours ago.");
}

std::string text_of(ordered_json const& event, char const* key)
{
    auto const found = event.find(key);
    return found != event.end() && found->is_string() ? found->get<std::string>() : "";
}

/// The last events, as the options choose; lines that are none are left out.
std::deque<ordered_json> events_of(HistoryOptions const& options, std::chrono::system_clock::time_point now)
{
    auto const since = options.since.empty() ? std::chrono::system_clock::time_point{} : since_of(options.since, now);
    std::deque<ordered_json> events;
    base::History(base::History::default_file()).read([&](std::string_view line) {
        auto event = base::parsed_json<ordered_json>(line);
        auto const time = event.is_object() ? base::parse_time(text_of(event, "time")) : std::nullopt;
        if (!time || *time < since ||
            !(options.about.empty() || base::may_mean(options.about, text_of(event, "node")))) {
            return;
        }
        events.push_back(std::move(event));
        if (options.limit > 0 && events.size() > options.limit) {
            events.pop_front();
        }
    });
    return events;
}

output::List event_list(std::deque<ordered_json> const& events)
{
    output::List list({{"time", {"TIME"}},
                       {"cluster", {"CLUSTER", output::Align::left, true}},
                       {"event", {"EVENT"}},
                       {"node", output::Table::nodes("NODE")},
                       {"what", {.heading = "WHAT", .wraps = true}}});
    for (auto const& event : events) {
        auto const from = text_of(event, "from");
        auto const reason = text_of(event, "reason");
        auto const kind = text_of(event, "event");
        auto const condition = health::condition_of(text_of(event, "to"));
        auto const style = (condition && failed(*condition)) || kind == "held" || kind == "trouble"
                               ? output::Style::bad
                               : output::Style::plain;
        list.add({text_of(event, "time"),
                  text_of(event, "cluster"),
                  kind,
                  text_of(event, "node"),
                  {fmt::format("{}{}{}{}", from, from.empty() ? "" : " -> ", text_of(event, "to"),
                               reason.empty() ? "" : ": " + reason),
                   style}});
    }
    return list;
}

base::ExitCode history(Context& context, HistoryOptions const& options)
{
    auto const events = events_of(options, context.clock.wall());
    auto& console = context.console;
    if (context.format() == output::Format::ndjson) {
        for (auto const& event : events) {
            console.answer(output::to_text(event, false));
        }
    } else if (context.format() == output::Format::json) {
        console.answer(output::to_text(output::document({{"events", events}})));
    } else {
        auto const of = options.about.empty() ? "" : " about " + options.about;
        answer_list(context, event_list(events), options.style,
                    base::advice("no events{}: this user's \"{}\", \"recover\" and \"detect\" have recorded none", of,
                                 base::command("rmqha failover run")));
    }
    return base::ExitCode::ok;
}

} // namespace

void add_failover_history(Command failover)
{
    auto const options = std::make_shared<HistoryOptions>();
    auto const sub = failover.add_command(
        "history", "Show failovers, recoveries, cluster changes and migrations recorded for this user, latest last");
    sub.add_text("--since", options->since, "TIME|DURATION",
                 "show only events after this time, or within this duration");
    sub.add_text("--about", options->about, "NODE", "show only events about this node");
    sub.add_number("--limit", options->limit, {.low = 0}, "show at most the latest N events; 0 shows all (default 50)");
    add_list_options(sub, options->style, event_list({}).names());
    sub.set_examples({{"rmqha failover history --since 24h", "the last 24 hours"},
                      {"rmqha failover history --about rabbit@rabbit2 --format ndjson --limit 0",
                       "all events of a node, for scripts"}});
    sub.set_action({Need::json, Effect::reads, Scope::local}, history, options);
}

} // namespace rmqha::cmd
