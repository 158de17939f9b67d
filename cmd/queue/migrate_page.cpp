#include "cmd/queue/migrate_page.hpp"

#include "cmd/cli/differences.hpp"

#include "base/json.hpp"
#include "base/units.hpp"
#include "output/json.hpp"
#include "output/or_null.hpp"
#include "output/table.hpp"
#include "output/text.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <span>

namespace rmqha::cmd {

namespace {

using Json = nlohmann::ordered_json;
using migration::Reason;
using migration::Verdict;

output::Cell verdict_cell(Verdict verdict)
{
    using output::Style;
    switch (verdict) {
    case Verdict::done:
        return {"not classic", Style::faint};
    case Verdict::ready:
        return {"ready", Style::good};
    case Verdict::configuration:
        return {"ready after a setting", Style::warning};
    case Verdict::clients:
        return {"clients must change", Style::bad};
    case Verdict::meaning:
        return {"would behave differently", Style::bad};
    case Verdict::stays_classic:
        return {"stays classic", Style::bad};
    case Verdict::unknown:
        break;
    }
    return {"not known", Style::warning};
}

/// What several queues have in common is said once.
struct SharedReason {
    Reason reason;
    std::vector<std::string> queues;
};

std::vector<SharedReason> shared_reasons(migration::Plan const& plan)
{
    std::vector<SharedReason> all;
    for (auto const& queue : plan.queues) {
        for (auto const& reason : queue.reasons) {
            auto found = std::ranges::find_if(all, [&](SharedReason const& one) {
                return one.reason.text == reason.text && one.reason.verdict == reason.verdict &&
                       one.reason.remedy == reason.remedy;
            });
            if (found == all.end()) {
                all.push_back({.reason = reason, .queues = {}});
                found = std::prev(all.end());
            } else {
                found->reason.clients.insert(found->reason.clients.end(), reason.clients.begin(), reason.clients.end());
            }
            found->queues.push_back(queue.name);
        }
    }
    std::ranges::stable_sort(all, std::greater(), [](SharedReason const& one) { return one.reason.verdict; });
    return all;
}

std::string some_of(std::vector<std::string> const& names)
{
    constexpr std::size_t k_shown = 5;
    auto const shown = std::span(names).first(std::min(names.size(), k_shown));
    return fmt::format("{}{}", fmt::join(shown, ", "),
                       names.size() > k_shown ? fmt::format(" and {} more", names.size() - k_shown) : "");
}

/// A paragraph, each line behind `indent` blanks.
std::string paragraph(std::string const& text, std::size_t indent, int width)
{
    std::string lines;
    for (auto const& line : output::wrap(output::escaped(text), std::max(width - static_cast<int>(indent), 20))) {
        lines += std::string(indent, ' ') + line + "\n";
    }
    return lines;
}

std::string reason_text(SharedReason const& shared, output::Layout layout)
{
    auto const& reason = shared.reason;
    auto const heading = reason.verdict == Verdict::ready ? output::Cell("good to know") : verdict_cell(reason.verdict);
    auto text = fmt::format("\n{}: {}\n", output::styled(heading.text, heading.style, layout.color),
                            output::escaped(some_of(shared.queues)));
    text += paragraph(reason.text + (reason.remedy.empty() ? "" : ". " + reason.remedy), 2, layout.width);
    if (!reason.clients.empty()) {
        text += paragraph("Clients: " + some_of(reason.clients), 2, layout.width);
    }
    if (reason.verdict != Verdict::ready && reason.acceptable) {
        text += paragraph(fmt::format("To migrate anyway: --accept {}", reason.key), 2, layout.width);
    }
    return text;
}

/// Lines of rabbitmq.conf.
std::vector<std::string> settings_of(migration::Plan const& plan)
{
    std::vector<std::string> settings;
    for (auto const& queue : plan.queues) {
        for (auto const& reason : queue.reasons) {
            if (!reason.setting.empty() && std::ranges::find(settings, reason.setting) == settings.end()) {
                settings.push_back(reason.setting);
            }
        }
    }
    return settings;
}

constexpr std::array k_notices{"Consumers must be stopped and started again, or switched to the target.",
                               "Some messages can arrive twice, and moved messages after newer ones.",
                               "Moved messages may show another exchange; their delivery counts and TTLs start again."};

} // namespace

std::string migration_page(MigrationReport const& report, output::Layout layout)
{
    auto const& plan = report.plan;
    output::Table table({{"QUEUE", output::Align::left, true}, {"MESSAGES", output::Align::right}, {"VERDICT"}});
    constexpr std::size_t k_most_empty = 50; // of one verdict
    std::map<migration::Verdict, std::size_t> empty;
    for (auto const& one : plan.queues) {
        if (layout.verbose || one.messages != 0U || ++empty[one.verdict] <= k_most_empty) {
            table.add({one.name, one.messages ? base::format_count(*one.messages) : "-", verdict_cell(one.verdict)});
        }
    }
    for (auto const& [verdict, count] : empty) {
        if (count > k_most_empty) {
            table.add({fmt::format("{} more (see --verbose)", base::format_count(count - k_most_empty)), "0",
                       verdict_cell(verdict)});
        }
    }
    auto text = plan.queues.empty() ? "" : table.render(layout);
    for (auto const& shared : shared_reasons(plan)) {
        text += reason_text(shared, layout);
    }
    text += differences_page(plan.differences, plan.obstacles, layout);
    for (auto const& setting : settings_of(plan)) {
        text += "\n" + paragraph("Add this line to rabbitmq.conf of every node, and restart them one by one:", 0,
                                 layout.width);
        text += fmt::format("  {}\n", setting);
    }
    if (!report.policy_commands.empty()) {
        text +=
            "\n" + paragraph(report.sets_policies
                                 ? "So that queues and exchanges keep their settings, the migration adds these "
                                   "policies to the target:"
                                 : "So that the queues keep their settings, set these policies before the migration:",
                             0, layout.width);
        for (auto const& command : report.policy_commands) {
            text += "  " + output::escaped(command) + "\n";
        }
    }
    bool const any = std::ranges::any_of(plan.queues, &migration::QueueVerdict::is_candidate);
    if (any) {
        text +=
            "\n" +
            paragraph(fmt::format("{}{} to move. {} about {}, going by the number of queues, bindings and messages.",
                                  plan.messages_known ? "" : "At least ", base::counted(plan.messages, "message"),
                                  plan.stops_consumers ? "Consumers must stay stopped for" : "The migration takes",
                                  base::format_duration(plan.time_to_move)),
                      0, layout.width);
        text += "\nWhat clients notice:\n";
        for (auto const* const notice : k_notices) {
            text += paragraph(notice, 2, layout.width);
        }
    }
    return text;
}

std::string migration_json(MigrationReport const& report, bool indented)
{
    auto const& plan = report.plan;
    Json queues = Json::array();
    for (auto const& one : plan.queues) {
        Json reasons = Json::array();
        for (auto const& reason : one.reasons) {
            reasons.push_back({{"verdict", to_string(reason.verdict)},
                               {"key", reason.key},
                               {"text", reason.text},
                               {"remedy", reason.remedy},
                               {"clients", reason.clients},
                               {"acceptable", reason.acceptable}});
        }
        queues.push_back({{"vhost", plan.vhost},
                          {"name", one.name},
                          {"messages", output::or_null<Json>(one.messages)},
                          {"verdict", to_string(one.verdict)},
                          {"reasons", reasons}});
    }
    Json policies = Json::array();
    for (auto const& split : plan.policies) {
        Json definition = Json::object();
        for (auto const& [key, value] : split.after.definition) {
            definition[key] = base::required_json<Json>(value);
        }
        policies.push_back({{"vhost", plan.vhost},
                            {"instead_of", split.before.name},
                            {"name", split.after.name},
                            {"operator", split.after.kind == management::PolicyKind::operator_policy},
                            {"pattern", split.after.pattern},
                            {"apply_to", split.after.apply_to},
                            {"priority", split.after.priority},
                            {"definition", definition},
                            {"queues", split.queues}});
    }
    return output::to_text(output::document({{"version", report.version},
                                             {"ready", plan.ready},
                                             {"queues", queues},
                                             {"differences", differences_json(plan.differences, plan.obstacles)},
                                             {"policies", policies},
                                             {"settings", settings_of(plan)},
                                             {"messages", plan.messages},
                                             {"messages_known", plan.messages_known},
                                             {"time_to_move_s", plan.time_to_move.count()},
                                             {"stops_consumers", plan.stops_consumers},
                                             {"changed", false}}),
                           indented);
}

std::string totals_text(MigrationTotals const& totals)
{
    std::vector<std::string> parts;
    auto unfinished = totals.queues;
    for (auto const& [outcome, count] : totals.outcomes) {
        parts.push_back(fmt::format("{} ({})", outcome, base::format_count(count)));
        unfinished -= std::min(count, unfinished);
    }
    if (unfinished > 0) {
        parts.push_back(fmt::format("not finished ({})", base::format_count(unfinished)));
    }
    return fmt::format("totals for {}: {}{}", base::counted(totals.queues, "queue"), fmt::join(parts, ", "),
                       totals.counts_messages ? "; " + base::counted(totals.moved, "message") + " moved" : "");
}

} // namespace rmqha::cmd
