#include "cmd/queue/migrate_page.hpp"

#include "cmd/cli/differences.hpp"
#include "cmd/page/parts.hpp"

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
#include <set>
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
        return {"needs a configuration change", Style::warning};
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

/// A queue of a plan, under a name that tells it from those of other vhosts.
struct PlannedQueue {
    std::string const& vhost;
    migration::QueueVerdict const& queue;
    std::string title;
};

/// The plans of all vhosts as one.
struct WholePlan {
    std::vector<PlannedQueue> queues{};
    std::vector<topology::Difference> differences{};
    std::vector<topology::Difference> obstacles{};
    std::uint64_t messages = 0;
    bool messages_known = true;
    std::chrono::seconds time_to_move{0};
    bool stops_consumers = false;
    bool has_several_vhosts = false;
};

WholePlan whole_plan(MigrationReport const& report)
{
    WholePlan whole{.has_several_vhosts = report.plans.size() > 1};
    for (auto const& plan : report.plans) {
        for (auto const& queue : plan.queues) {
            whole.queues.push_back(
                {plan.vhost, queue,
                 whole.has_several_vhosts && plan.vhost != "/" ? plan.vhost + "/" + queue.name : queue.name});
        }
        whole.differences.insert(whole.differences.end(), plan.differences.begin(), plan.differences.end());
        whole.obstacles.insert(whole.obstacles.end(), plan.obstacles.begin(), plan.obstacles.end());
        whole.messages += plan.messages;
        whole.messages_known = whole.messages_known && plan.messages_known;
        whole.time_to_move += plan.time_to_move;
        whole.stops_consumers = whole.stops_consumers || plan.stops_consumers;
    }
    return whole;
}

/// What several queues have in common is said once.
struct SharedReason {
    Reason reason;
    std::vector<std::string> queues;
};

std::vector<SharedReason> shared_reasons(WholePlan const& plan)
{
    std::vector<SharedReason> all;
    for (auto const& planned : plan.queues) {
        for (auto const& reason : planned.queue.reasons) {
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
            found->queues.push_back(planned.title);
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
    auto const title = wrapped(output::escaped(heading.text + ": " + some_of(shared.queues)), layout.width, 4);
    auto text = fmt::format("\n{}{}\n", output::styled(heading.text, heading.style, layout.color),
                            title.substr(title.find(':')));
    text += paragraph(reason.text + (reason.remedy.empty() ? "" : ". " + reason.remedy.text()), 2, layout.width);
    if (!reason.clients.empty()) {
        text += paragraph("Clients: " + some_of(reason.clients), 2, layout.width);
    }
    if (reason.verdict != Verdict::ready && reason.acceptable) {
        text += paragraph(fmt::format("To migrate anyway: --accept {}", reason.key), 2, layout.width);
    }
    return text;
}

/// Lines of rabbitmq.conf.
std::vector<std::string> settings_of(WholePlan const& plan)
{
    std::vector<std::string> settings;
    for (auto const& planned : plan.queues) {
        for (auto const& reason : planned.queue.reasons) {
            if (!reason.setting.empty() && !std::ranges::contains(settings, reason.setting)) {
                settings.push_back(reason.setting);
            }
        }
    }
    return settings;
}

constexpr std::array k_notices{"Consumers must be stopped and started again, or switched to the target.",
                               "Some messages can arrive twice, and moved messages after newer ones.",
                               "Moved messages may show another exchange; their delivery counts and TTLs start again."};

/// The gravest first; within one verdict in the order of the migration.
using ByVerdict = std::map<Verdict, std::vector<PlannedQueue const*>, std::greater<>>;

std::string totals_table(ByVerdict const& groups, output::Layout layout)
{
    output::Table table({{"QUEUES", output::Align::right}, {"MESSAGES", output::Align::right}, {"VERDICT"}});
    for (auto const& [verdict, queues] : groups) {
        std::uint64_t messages = 0;
        bool is_counted = true;
        for (auto const* const one : queues) {
            messages += one->queue.messages ? *one->queue.messages : 0;
            is_counted = is_counted && one->queue.messages.has_value();
        }
        table.add({base::format_count(queues.size()),
                   is_counted     ? base::format_count(messages)
                   : messages > 0 ? "at least " + base::format_count(messages)
                                  : "-",
                   verdict_cell(verdict)});
    }
    return table.render(layout);
}

/// "x-max-priority (3 queues)": each objection that stands in the way, those about most queues first.
std::vector<std::string> decisions_of(WholePlan const& plan)
{
    std::map<std::string, std::set<std::string>> queues;
    for (auto const& one : plan.queues) {
        for (auto const& reason : one.queue.reasons) {
            if (one.queue.is_candidate() && reason.verdict > Verdict::ready) {
                queues[reason.key].insert(one.title);
            }
        }
    }
    for (auto const& obstacle : plan.obstacles) {
        queues.try_emplace(obstacle.key);
    }
    std::vector<std::pair<std::string, std::size_t>> counts;
    counts.reserve(queues.size());
    for (auto const& [key, titles] : queues) {
        counts.emplace_back(key, titles.size());
    }
    std::ranges::stable_sort(counts, std::greater(), [](auto const& one) { return one.second; });
    std::vector<std::string> decisions;
    decisions.reserve(counts.size());
    for (auto const& [key, count] : counts) {
        decisions.push_back(count == 0 ? key : fmt::format("{} ({})", key, base::counted(count, "queue")));
    }
    return decisions;
}

std::string queue_table(ByVerdict const& groups, WholePlan const& plan, output::Layout layout)
{
    constexpr std::size_t k_most_empty = 50; // of one verdict
    std::vector<output::Table::Column> columns{
        {"QUEUE", output::Align::left, true}, {"MESSAGES", output::Align::right}, {"VERDICT"}};
    if (plan.has_several_vhosts) {
        columns.insert(columns.begin(), {"VHOST", output::Align::left, true});
    }
    output::Table table(columns);
    auto const add = [&](std::string const& vhost, std::vector<output::Cell> row) {
        if (plan.has_several_vhosts) {
            row.insert(row.begin(), vhost);
        }
        table.add(std::move(row));
    };
    for (auto const& [verdict, queues] : groups) {
        std::size_t empty = 0;
        for (auto const* const one : queues) {
            auto const& messages = one->queue.messages;
            if (layout.verbose || messages != 0U || ++empty <= k_most_empty) {
                add(one->vhost,
                    {one->queue.name, messages ? base::format_count(*messages) : "-", verdict_cell(verdict)});
            }
        }
        if (empty > k_most_empty) {
            add("", {fmt::format("{} more (see --verbose)", base::format_count(empty - k_most_empty)), "0",
                     verdict_cell(verdict)});
        }
    }
    return table.render(layout);
}

Json policy_json(std::string const& vhost, migration::PolicySplit const& split)
{
    Json definition = Json::object();
    for (auto const& [key, value] : split.after.definition) {
        definition[key] = base::required_json<Json>(value);
    }
    return {{"vhost", vhost},
            {"instead_of", split.before.name},
            {"name", split.after.name},
            {"operator", split.after.kind == management::PolicyKind::operator_policy},
            {"pattern", split.after.pattern},
            {"apply_to", split.after.apply_to},
            {"priority", split.after.priority},
            {"definition", definition},
            {"queues", split.queues}};
}

} // namespace

bool MigrationReport::is_ready() const
{
    return unread_vhosts.empty() && std::ranges::all_of(plans, &migration::Plan::ready);
}

std::string migration_page(MigrationReport const& report, output::Layout layout)
{
    auto const plan = whole_plan(report);
    ByVerdict groups;
    for (auto const& one : plan.queues) {
        groups[one.queue.verdict].push_back(&one);
    }
    bool const any = std::ranges::any_of(plan.queues, [](auto const& one) { return one.queue.is_candidate(); });
    auto text = groups.empty() ? "" : totals_table(groups, layout);
    if (any) {
        text +=
            "\n" +
            paragraph(fmt::format("{}{} to move. {} about {}, going by the number of queues, bindings and messages.",
                                  plan.messages_known ? "" : "At least ", base::counted(plan.messages, "message"),
                                  plan.stops_consumers ? "Consumers must stay stopped for" : "The migration takes",
                                  base::format_duration(plan.time_to_move)),
                      0, layout.width);
    }
    if (auto const decisions = decisions_of(plan); !decisions.empty()) {
        text += "\n" + paragraph(fmt::format("To decide: {}.", fmt::join(decisions, ", ")), 0, layout.width);
    }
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
    if (any) {
        text += "\nWhat clients notice:\n";
        for (auto const* const notice : k_notices) {
            text += paragraph(notice, 2, layout.width);
        }
    }
    return groups.empty() ? text : text + "\n" + queue_table(groups, plan, layout);
}

std::string migration_json(MigrationReport const& report, bool indented)
{
    auto const plan = whole_plan(report);
    Json queues = Json::array();
    for (auto const& [vhost, one, title] : plan.queues) {
        Json reasons = Json::array();
        for (auto const& reason : one.reasons) {
            reasons.push_back({{"verdict", to_string(reason.verdict)},
                               {"key", reason.key},
                               {"text", reason.text},
                               {"remedy", reason.remedy},
                               {"clients", reason.clients},
                               {"acceptable", reason.acceptable}});
        }
        queues.push_back({{"vhost", vhost},
                          {"name", one.name},
                          {"messages", output::or_null<Json>(one.messages)},
                          {"verdict", to_string(one.verdict)},
                          {"reasons", reasons}});
    }
    Json policies = Json::array();
    for (auto const& one : report.plans) {
        for (auto const& split : one.policies) {
            policies.push_back(policy_json(one.vhost, split));
        }
    }
    return output::to_text(output::document({{"version", report.version},
                                             {"ready", report.is_ready()},
                                             {"unread_vhosts", report.unread_vhosts},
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
        parts.push_back(fmt::format("{} ({})", base::counted(count, "queue"), outcome));
        unfinished -= std::min(count, unfinished);
    }
    if (unfinished > 0) {
        parts.push_back(base::counted(unfinished, "queue") + " (not finished)");
    }
    return fmt::format("in total: {}{}", fmt::join(parts, ", "),
                       totals.counts_messages ? "; " + base::counted(totals.moved.load(), "message") : "");
}

} // namespace rmqha::cmd
