#include "cmd/queue/move_page.hpp"

#include "cmd/cli/differences.hpp"
#include "cmd/page/publish_progress.hpp"
#include "cmd/queue/account_page.hpp"
#include "cmd/queue/reading.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "output/json.hpp"
#include "transfer/scan.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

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
    return output::document({{"from", json_of(report.from)},
                             {"to", report.to ? json_of(*report.to) : nlohmann::ordered_json(nullptr)},
                             {"where", report.where}});
}

char const* past_verb(MoveReport const& report)
{
    return report.copy ? "copied" : report.retry ? "retried" : "moved";
}

std::string route_of(MoveReport const& report)
{
    if (report.retry) {
        return "of " + title_of(report.from);
    }
    return fmt::format("from {} to {}", title_of(report.from), report.to ? title_of(*report.to) : "its origin");
}

void explain_ending(output::Console& console, MoveReport const& report)
{
    auto const source = title_of(report.from);
    auto const target = report.to ? title_of(*report.to) : "the target";
    auto const remaining = report.account.remaining;
    auto const rest = remaining == 0 ? "" : fmt::format("; {} not {}", messages(remaining), past_verb(report));
    switch (report.tally.ending) {
    case transfer::Ending::target_full:
        return console.error(fmt::format("{} is full{}", target, rest),
                             report.copy
                                 ? "Raise its limit. Another copy starts with the first message again."
                                 : fmt::format("{}Make room or raise the limit, then run the same command again.",
                                               report.dropped.messages > 0 ? "" : "Nothing is lost. "));
    case transfer::Ending::target_drops:
        return console.error(fmt::format("{} holds fewer messages than it has confirmed{}", target, rest),
                             "A length limit or TTL may have dropped some; the last window is still in the source. "
                             "If this is expected, add --accept unknown-target.");
    case transfer::Ending::worn_out:
        return console.error(fmt::format("stopped copying: {} is close to its delivery limit", source),
                             base::advice("Each copy counts as a delivery, and the queue drops messages beyond its "
                                          "limit. Raise delivery-limit first, or use `{}`.",
                                          base::command("rmqha queue move")));
    case transfer::Ending::other_consumer:
        return console.error(fmt::format("{} delivers only to its single active consumer{}", source, rest),
                             "Stop its consumers, then run the same command again.");
    case transfer::Ending::complete:
        break;
    }
}

/// The messages may have stayed for several reasons, and the error names only the first.
base::Advice failure_hint(MoveReport const& report)
{
    std::vector<base::Advice> sentences;
    if (auto remedy = transfer::size_remedy(report.tally.first_failure); !remedy.empty()) {
        sentences.push_back(std::move(remedy));
    }
    if (auto const& full = report.full_origins; !full.empty()) {
        sentences.emplace_back(fmt::format(
            R"({} "{}" {} at the length limit. Make room there or raise the limit, then run the same command again.)",
            full.size() == 1 ? "Queue" : "Queues", fmt::join(full, R"(", ")"),
            full.size() == 1 ? "refuses messages" : "refuse messages"));
    }
    if (!report.hazard_key.empty()) {
        bool const is_first = report.hazard_text == report.tally.first_failure;
        sentences.insert(is_first ? sentences.begin() : sentences.end(),
                         fmt::format("{} go ahead anyway with --accept {}.",
                                     is_first ? "Correct the target, or"
                                              : fmt::format("Some stayed for another reason: {}. Correct that, or",
                                                            report.hazard_text),
                                     report.hazard_key));
    }
    if (!sentences.empty()) {
        return base::joined(sentences, " ");
    }
    return report.retry ? base::advice("See them with `{}`. Name their origin with --origin-header, leave them out "
                                       "with --where, or send them to another queue with `{}`.",
                                       base::command("rmqha queue inspect"), base::command("rmqha queue move"))
                        : "Correct the target, then run the same command again.";
}

} // namespace

char const* name_of(transfer::Ending ending)
{
    constexpr std::array k_names{"complete", "target_full", "target_drops", "delivery_limit", "single_active_consumer"};
    return k_names.at(static_cast<std::size_t>(ending));
}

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

nlohmann::ordered_json alterations_json(MoveReport const& report)
{
    auto const& altered = report.alterations;
    return {{"routing_key", altered.routing_key},
            {"exchange", altered.exchange},
            {"cc", altered.cc},
            {"user_id", altered.user_id},
            {"amqp10", altered.amqp10}};
}

std::string report_text(MoveReport const& report, output::Format format)
{
    auto const& tally = report.tally;
    if (format != output::Format::table) {
        auto json = head_of(report);
        json[past_verb(report)] = report.account.handled;
        json["not_selected"] = tally.skipped;
        json["failed"] = tally.failed;
        json["maybe_duplicate"] = tally.repeated;
        json["missing"] = report.missing;
        json["remaining"] = report.account.remaining;
        json["verified"] = report.lost ? nlohmann::ordered_json(*report.lost == 0) : nlohmann::ordered_json(nullptr);
        json["reconnects"] = report.reconnects;
        json["elapsed_ms"] = base::in_ms(report.elapsed);
        json["first_failure"] =
            tally.first_failure.empty() ? nlohmann::ordered_json(nullptr) : nlohmann::ordered_json(tally.first_failure);
        json["ending"] = tally.failed > 0 ? "failed" : name_of(tally.ending);
        json["at_delivery_limit"] = report.dropped.messages;
        json["safety_copy"] = safety_copy_json(report.dropped);
        json["redelivered"] = tally.redelivered;
        json["altered"] = alterations_json(report);
        json["account"] = account_json(report.account);
        json["differences"] = differences_json(report.differences, {});
        json["changed"] = tally.done + tally.repeated + report.dropped.messages > 0;
        return output::to_text(json, format == output::Format::json);
    }
    auto const seconds = std::max(std::chrono::duration<double>(report.elapsed).count(), 1e-3);
    auto text = fmt::format("{} {} {} in {}, {}/s", past_verb(report), messages(report.account.handled),
                            route_of(report), base::format_duration(report.elapsed),
                            base::format_count(static_cast<std::uint64_t>(static_cast<double>(tally.done) / seconds)));
    if (auto const skipped = tally.skipped - report.account.undecided; skipped > 0) {
        text += fmt::format(", {} not selected", base::format_count(skipped));
    }
    if (tally.repeated > 0) {
        text += fmt::format(", up to {} possibly duplicated", base::format_count(tally.repeated));
    }
    if (report.reconnects > 0) {
        text += fmt::format(", {} {}", report.reconnects, report.reconnects == 1 ? "reconnect" : "reconnects");
    }
    if (report.lost == std::uint64_t{0}) {
        text += report.may_lack_amqp10_fields() ? ", verified except for AMQP 1.0 fields" : ", verified";
    }
    return text + open_items(report.account) + "\n";
}

std::string preview_text(transfer::Move const& move, std::optional<transfer::MatchCount> const& matches,
                         PreviewStyle const& style)
{
    auto const& report = move.report();
    auto const obstacles = move.obstacles();
    if (style.format != output::Format::table) {
        auto json = head_of(report);
        json["messages"] = move.messages();
        if (matches) {
            json["matches"] = matches_json(*matches);
        }
        json["outcome"] = !obstacles.empty() ? "refused" : fmt::format("would be {}", past_verb(report));
        json["differences"] = differences_json(report.differences, obstacles);
        json["changed"] = false;
        return output::to_text(json, style.format == output::Format::json);
    }
    return fmt::format("{} {} {}{} {}\n{}{}", obstacles.empty() ? "would" : "will not",
                       report.copy    ? "copy"
                       : report.retry ? "retry"
                                      : "move",
                       report.where.empty() ? "" : "up to ", messages(move.messages()), route_of(report),
                       matches ? output::escaped(matches_text(*matches)) + "\n" : "",
                       differences_page(report.differences, obstacles, style.layout));
}

void warn_of_differences(output::Console& console, MoveReport const& report)
{
    for (auto const& one : report.differences) {
        auto const text = base::advice("{}: {}{}{}", topology::title_of(one.object), one.text,
                                       one.remedy.empty() ? "" : ". ", one.remedy);
        one.impact == topology::Impact::note ? console.note(text) : console.warn(text);
    }
}

void warn_of_alterations(output::Console& console, MoveReport const& report, std::set<std::string> const* accepted)
{
    auto const& altered = report.alterations;
    auto const warn = [&](std::uint64_t count, std::string_view what, char const* key = nullptr) {
        if (count > 0 && report.tally.done > 0) {
            auto const text = fmt::format("{} {}", messages(std::min(count, report.tally.done)), what);
            key != nullptr&& accepted != nullptr && !accepted->contains(key) ? console.warn_incomplete(text)
                                                                             : console.warn(text);
        }
    };
    if (altered.routing_key > 0 && report.tally.done > 0) {
        console.note("routing key rewritten to the name of the target queue: " +
                     messages(std::min(altered.routing_key, report.tally.done)));
    }
    warn(altered.cc, "lost the header CC");
    warn(altered.user_id, "lost the user-id of another user, which takes the tag impersonator to keep",
         transfer::k_user_id_key);
    warn(altered.amqp10, "came from AMQP 1.0, and lost the fields that AMQP 0-9-1 does not have",
         transfer::k_amqp10_key);
}

base::ExitCode explain_rest(output::Console& console, MoveReport const& report)
{
    auto const& tally = report.tally;
    warn_of_alterations(console, report);
    note_without_age(console, report.without_age);
    if (tally.redelivered > 0 && tally.repeated == 0 && !report.copy && !report.retry && report.where.empty()) {
        console.note(fmt::format("{} had been delivered before: if that was to an interrupted move, the target may "
                                 "have duplicates",
                                 messages(tally.redelivered)));
    }
    auto const& account = report.account;
    bool const has_stopped = tally.ending != transfer::Ending::complete || tally.failed > 0;
    if (tally.ending != transfer::Ending::complete && !account.is_settled()) {
        explain_ending(console, report);
    } else if (tally.failed > 0) {
        auto const rest = report.dropped.messages > 0 ? "" : " and stayed in " + title_of(report.from);
        console.error(fmt::format("{} could not be delivered{}; first failure: {}", messages(tally.failed), rest,
                                  tally.first_failure),
                      failure_hint(report));
    }
    if (report.lost > std::uint64_t{0}) {
        console.error(fmt::format("{} not found in {}", messages(*report.lost), title_of(report.to.value())),
                      "They were consumed, have expired, or were dropped or changed by the broker.");
    }
    if (report.missing > 0) {
        console.warn(
            fmt::format("{} not back in {} yet after the connection was lost; run the same command again later",
                        messages(report.missing), title_of(report.from)));
    }
    return explain_account(
        console, account,
        {.source = title_of(report.from),
         .verb = past_verb(report),
         .unreadable = report.is_from_stream ? transfer::undelivered_text(account.unreadable, true)
                                             : transfer::withheld_text(account.unreadable),
         .remaining_hint = has_stopped   ? ""
                           : report.copy ? "Another copy starts with the first message again."
                           : report.retry || !report.to || !report.where.empty()
                               ? "Run the same command again."
                               : "They have arrived or were requeued since the start. Run the same command again, or "
                                 "keep moving with --idle-timeout or --follow."});
}

} // namespace rmqha::cmd
