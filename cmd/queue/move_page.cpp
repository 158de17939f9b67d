#include "cmd/queue/move_page.hpp"

#include "cmd/publish/progress.hpp"

#include "base/units.hpp"
#include "output/json.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {

using transfer::MoveReport;
using transfer::QueuePlace;

namespace {

std::string messages(std::uint64_t count)
{
    return fmt::format("{} {}", base::format_count(count), count == 1 ? "message" : "messages");
}

nlohmann::ordered_json json_of(QueuePlace const& place)
{
    nlohmann::ordered_json json{{"vhost", place.vhost}, {"queue", place.queue}};
    if (!place.context.empty()) {
        json["context"] = place.context;
    }
    return json;
}

/// `to` is null when each message went back to where it came from.
nlohmann::ordered_json head_of(MoveReport const& report)
{
    return {{"schema_version", 1},
            {"from", json_of(report.from)},
            {"to", report.to ? json_of(*report.to) : nlohmann::ordered_json(nullptr)}};
}

std::string route_of(MoveReport const& report)
{
    return fmt::format("from {} to {}", title_of(report.from), report.to ? title_of(*report.to) : "its origin");
}

} // namespace

std::string title_of(QueuePlace const& place)
{
    return fmt::format(R"(queue "{}" in vhost "{}"{})", place.queue, place.vhost,
                       place.context.empty() ? "" : " of " + place.context);
}

transfer::MoveProgress progress_line(output::Console& console, std::size_t window)
{
    return [&console, progress = PublishProgress(window)](messaging::Ledger const& ledger, std::size_t in_flight,
                                                          std::string const& node,
                                                          std::optional<std::uint64_t> total) mutable {
        console.progress(progress.line({.ledger = ledger, .in_flight = in_flight, .node = node, .total = total}));
    };
}

std::string report_text(MoveReport const& report, output::Format format)
{
    auto const& tally = report.tally;
    if (format != output::Format::table) {
        auto json = head_of(report);
        json[report.copy ? "copied" : "moved"] = tally.done;
        json["failed"] = tally.failed;
        json["maybe_duplicate"] = tally.repeated;
        json["missing"] = report.missing;
        json["remaining"] = report.remaining;
        json["verified"] = report.lost ? nlohmann::ordered_json(*report.lost == 0) : nlohmann::ordered_json(nullptr);
        json["reconnects"] = report.reconnects;
        json["elapsed_ms"] = base::in_ms(report.elapsed);
        json["first_failure"] =
            tally.first_failure.empty() ? nlohmann::ordered_json(nullptr) : nlohmann::ordered_json(tally.first_failure);
        return output::to_text(json, format == output::Format::json);
    }
    auto const seconds = std::max(std::chrono::duration<double>(report.elapsed).count(), 1e-3);
    auto text = fmt::format("{} {} {} in {}, {}/s", report.copy ? "copied" : "moved", messages(tally.done),
                            route_of(report), base::format_duration(report.elapsed),
                            base::format_count(static_cast<std::uint64_t>(static_cast<double>(tally.done) / seconds)));
    if (tally.repeated > 0) {
        text += fmt::format(", up to {} possibly duplicated", base::format_count(tally.repeated));
    }
    if (report.reconnects > 0) {
        text += fmt::format(", {} {}", report.reconnects, report.reconnects == 1 ? "reconnect" : "reconnects");
    }
    return text + (report.lost == std::uint64_t{0} ? ", verified\n" : "\n");
}

std::string preview_text(MoveReport const& report, std::uint64_t count, output::Format format)
{
    if (format != output::Format::table) {
        auto json = head_of(report);
        json["messages"] = count;
        json["outcome"] = report.copy ? "would be copied" : "would be moved";
        return output::to_text(json, format == output::Format::json);
    }
    return fmt::format("would {} {} {}\n", report.copy ? "copy" : "move", messages(count), route_of(report));
}

base::ExitCode explain_rest(output::Console& console, MoveReport const& report)
{
    auto const& tally = report.tally;
    if (report.worn_out) {
        console.error(fmt::format("stopped copying: {} is close to its delivery limit", title_of(report.from)),
                      "Each copy counts as a delivery, and the queue drops messages beyond its limit. Raise "
                      "delivery-limit first, or use `rmqha queue move`.");
        return base::ExitCode::partial;
    }
    if (report.lost > std::uint64_t{0}) {
        console.error(fmt::format("{} not found in {}", messages(*report.lost), title_of(report.to.value())),
                      "They were consumed, have expired, or were dropped at a limit of that queue.");
        return base::ExitCode::partial;
    }
    if (tally.failed > 0) {
        console.error(fmt::format("{} could not be delivered and stayed in {}; first failure: {}",
                                  messages(tally.failed), title_of(report.from), tally.first_failure),
                      "Correct the target, then run the same command again.");
        return base::ExitCode::partial;
    }
    if (report.missing > 0) {
        console.error(fmt::format("{} not back in {} yet after the connection was lost", messages(report.missing),
                                  title_of(report.from)),
                      "The broker may hold them for a while. Run the same command again later.");
        return base::ExitCode::partial;
    }
    if (report.remaining > 0) {
        console.error(fmt::format("{} still has {}", title_of(report.from), messages(report.remaining)),
                      "They arrived at the last moment, or a single active consumer keeps them from others. Run the "
                      "same command again.");
        return base::ExitCode::partial;
    }
    return base::ExitCode::ok;
}

} // namespace rmqha::cmd
