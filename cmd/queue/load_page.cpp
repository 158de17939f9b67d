#include "cmd/queue/load_page.hpp"

#include "cmd/cli/differences.hpp"
#include "cmd/queue/account_page.hpp"
#include "cmd/queue/move_page.hpp"

#include "base/units.hpp"
#include "output/json.hpp"
#include "output/table.hpp"
#include "transfer/room.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {

namespace {

using dump::LoadReport;

nlohmann::ordered_json load_head(LoadReport const& report)
{
    auto const& from = report.transfer.from;
    auto const& to = report.transfer.to.value();
    return {{"from", {{"vhost", from.vhost}, {"queue", from.queue}}},
            {"to", {{"vhost", to.vhost}, {"queue", to.queue}}},
            {"messages", report.messages},
            {"earlier", report.earlier}};
}

std::string load_route(LoadReport const& report)
{
    auto const& to = report.transfer.to.value();
    auto const& from = report.transfer.from.queue;
    return output::escaped(
        fmt::format("{}into {}", from == to.queue ? "" : fmt::format("of \"{}\" ", from), title_of(to)));
}

std::string earlier_text(LoadReport const& report)
{
    return report.earlier > 0 ? fmt::format(", after {} by an earlier run", base::format_count(report.earlier)) : "";
}

std::string loaded_line(LoadReport const& report)
{
    auto const& transfer = report.transfer;
    auto line = fmt::format("loaded {} {} in {}{}", base::counted(transfer.tally.done, "message"), load_route(report),
                            base::format_duration(transfer.elapsed), earlier_text(report));
    if (transfer.tally.repeated > 0) {
        line += fmt::format(", up to {} possibly duplicated", base::format_count(transfer.tally.repeated));
    }
    if (transfer.lost == std::uint64_t{0}) {
        line += transfer.may_lack_amqp10_fields() ? ", verified except for AMQP 1.0 fields" : ", verified";
    }
    return line + open_items(transfer.account) + "\n";
}

nlohmann::ordered_json loaded_json(LoadReport const& report)
{
    auto const& transfer = report.transfer;
    auto const& tally = transfer.tally;
    bool const stopped = transfer.account.remaining > 0 && tally.ending == transfer::Ending::complete;
    auto json = load_head(report);
    json["loaded"] = tally.done;
    json["failed"] = tally.failed;
    json["maybe_duplicate"] = tally.repeated;
    json["remaining"] = transfer.account.remaining;
    json["verified"] = transfer.lost ? nlohmann::ordered_json(*transfer.lost == 0) : nlohmann::ordered_json(nullptr);
    json["reconnects"] = transfer.reconnects;
    json["elapsed_ms"] = base::in_ms(transfer.elapsed);
    json["first_failure"] = tally.failed > 0 ? nlohmann::ordered_json(tally.first_failure) : nlohmann::ordered_json();
    json["ending"] = tally.failed > 0 ? "failed" : stopped ? "stopped" : name_of(tally.ending);
    json["altered"] = alterations_json(transfer);
    json["account"] = account_json(transfer.account);
    return json;
}

std::vector<topology::Difference> differences_among(std::vector<LoadReport> const& reports)
{
    std::vector<topology::Difference> all;
    for (auto const& report : reports) {
        all.insert(all.end(), report.transfer.differences.begin(), report.transfer.differences.end());
    }
    return all;
}

bool has_begun(std::vector<LoadReport> const& reports)
{
    return std::any_of(reports.begin(), reports.end(),
                       [](LoadReport const& report) { return report.earlier + report.transfer.tally.done > 0; });
}

/// Returns whether the load has stopped at this queue.
bool explain_stop(output::Console& console, LoadReport const& report, base::Advice const& again)
{
    auto const& transfer = report.transfer;
    auto const target = title_of(transfer.to.value());
    auto const rest = base::counted(transfer.account.remaining, "message");
    if (transfer.tally.ending == transfer::Ending::target_drops) {
        console.error(fmt::format("{} holds fewer messages than it has confirmed", target),
                      "A length limit or TTL may have dropped some. If this is expected, add --accept unknown-target.");
        return true;
    }
    if (transfer.account.remaining == 0) {
        return false;
    }
    if (transfer.tally.ending == transfer::Ending::target_full) {
        console.error(fmt::format("{} is full; {} not loaded", target, rest),
                      base::advice("Make room or raise the limit, then {}.", again));
    } else {
        console.error(fmt::format("message {} could not be loaded into {}: {}; {} not loaded",
                                  base::format_count(report.messages - transfer.account.remaining + 1), target,
                                  transfer.tally.first_failure, rest),
                      transfer.hazard_key.empty() ? base::advice("Correct the target, then {}.", again)
                                                  : base::advice("Correct the target or add --accept {}, then {}.",
                                                                 transfer.hazard_key, again));
    }
    auto const beyond =
        transfer::rest_of(report.earlier + transfer.tally.done + transfer.account.remaining, report.messages);
    if (beyond > 0) {
        console.warn(fmt::format("the queue took {} behind that place, which --resume publishes again",
                                 base::counted(beyond, "message")));
    }
    return true;
}

} // namespace

void answer_contents(Context& context, std::string const& file, dumpfile::Contents const& contents)
{
    auto const& header = contents.header;
    output::Table table({{"QUEUE", output::Align::left, true},
                         {"TYPE"},
                         {"MESSAGES", output::Align::right},
                         {"BODIES", output::Align::right}});
    auto queues = nlohmann::ordered_json::array();
    for (auto const& section : contents.sections) {
        auto const& queue = section.header.queue;
        table.add({queue.name, queue.type.empty() ? "-" : queue.type, base::format_count(section.totals.messages),
                   base::format_size(section.totals.body_bytes)});
        queues.push_back(
            {{"name", queue.name},
             {"type", queue.type.empty() ? nlohmann::ordered_json() : nlohmann::ordered_json(queue.type)},
             {"messages", section.totals.messages},
             {"body_bytes", section.totals.body_bytes},
             {"crc32", section.totals.crc32},
             {"complete", section.end && section.end->complete},
             {"in_use", section.end ? nlohmann::ordered_json(section.end->in_use) : nlohmann::ordered_json()}});
    }
    auto const line = fmt::format(R"({} is intact: written by queue {} at {}, from vhost "{}"{}{})", file,
                                  header.command, header.created, header.vhost, header.where.empty() ? "" : ", where ",
                                  fmt::join(header.where, " and "));
    answer(context, output::escaped(line) + "\n" + table.render(context.console.layout()),
           output::document({{"file", file},
                             {"created", header.created},
                             {"command", header.command},
                             {"cluster", header.cluster},
                             {"vhost", header.vhost},
                             {"where", header.where},
                             {"queues", queues},
                             {"changed", false}}));
}

void answer_load_preview(Context& context, std::vector<LoadReport> const& reports,
                         std::vector<topology::Difference> const& obstacles)
{
    std::string page;
    auto queues = nlohmann::ordered_json::array();
    for (auto const& report : reports) {
        page += fmt::format("{} load {} {}{}\n", obstacles.empty() ? "would" : "will not",
                            base::counted(report.transfer.account.remaining, "message"), load_route(report),
                            earlier_text(report));
        queues.push_back(load_head(report));
    }
    auto const differences = differences_among(reports);
    answer(context,
           reports.empty() ? "the file has no messages\n"
                           : page + differences_page(differences, obstacles, context.console.layout()),
           output::document({{"queues", queues},
                             {"outcome", obstacles.empty() ? "would be loaded" : "refused"},
                             {"differences", differences_json(differences, obstacles)},
                             {"changed", false}}));
}

void answer_loaded(Context& context, std::vector<LoadReport> const& reports)
{
    std::string page;
    auto queues = nlohmann::ordered_json::array();
    for (auto const& report : reports) {
        page += loaded_line(report);
        queues.push_back(loaded_json(report));
    }
    answer(context, reports.empty() ? "the file has no messages\n" : page,
           output::document({{"queues", queues},
                             {"differences", differences_json(differences_among(reports), {})},
                             {"changed", std::ranges::any_of(reports, [](LoadReport const& one) {
                                  return one.transfer.tally.done + one.transfer.tally.repeated > 0;
                              })}}));
}

void note_how_to_resume(output::Console& console, std::vector<LoadReport> const& reports, base::Advice const& resume)
{
    if (has_begun(reports)) {
        console.note(base::advice("`{}` continues this load", resume));
    }
}

base::ExitCode explain_unloaded(output::Console& console, std::vector<LoadReport> const& reports,
                                base::Advice const& resume)
{
    for (auto const& report : reports) {
        auto const& transfer = report.transfer;
        warn_of_alterations(console, transfer);
        if (explain_stop(console, report,
                         has_begun(reports) ? base::advice("continue with `{}`", resume) : "run the command again")) {
            break;
        }
        if (transfer.lost > std::uint64_t{0}) {
            console.error(fmt::format("{} not found in {}", base::counted(*transfer.lost, "message"),
                                      title_of(transfer.to.value())),
                          "They were consumed, have expired, or were dropped or changed by the broker.");
        }
    }
    auto const is_settled = [](LoadReport const& one) { return one.transfer.account.is_settled(); };
    return std::ranges::all_of(reports, is_settled) ? base::ExitCode::ok : base::ExitCode::partial;
}

} // namespace rmqha::cmd
