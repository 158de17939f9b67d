#include "cmd/cluster/members_page.hpp"

#include "cmd/cli/command.hpp"
#include "cmd/cli/typed_hints.hpp"
#include "cmd/page/steps.hpp"

#include "base/units.hpp"
#include "output/json.hpp"
#include "output/text.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::cmd {

using nlohmann::ordered_json;

namespace {

std::string text_of(MembersReport::Replicas const& replicas, bool dry_run)
{
    auto const queues = [](std::size_t count) { return base::counted(count, "replicated queue"); };
    if (replicas.failed > 0) {
        return fmt::format("{} of {} got no member there\n", base::format_count(replicas.failed),
                           queues(replicas.wanted));
    }
    return fmt::format("{} {} a member there\n", queues(replicas.wanted), dry_run ? "would get" : "got");
}

} // namespace

MembersReport members_report(procedure::Outcome const& outcome, runner::Runner const& runner)
{
    MembersReport report;
    for (auto const& [step, problem] : outcome.taken) {
        report.entries.push_back({step, command_lines(step.commands, runner)});
    }
    report.stuck = outcome.stuck;
    if (outcome.stuck) {
        report.remedy = command_lines(outcome.stuck->commands, runner);
    }
    if (auto const& step = outcome.not_agreed) {
        report.stuck = {step->node, step->reason, fmt::format("You declined the step \"{}\".", step->code)};
    }
    return report;
}

base::Advice members_page(MembersReport const& report)
{
    base::Advice text;
    std::size_t number = 0;
    for (auto const& [step, commands] : report.entries) {
        text += fmt::format("{}. {} {}: {}\n", ++number, step.code, step.node, step.reason);
        if (!step.loss.empty()) {
            text += fmt::format("   deletes: {}\n", step.loss);
            text += report.dry_run ? lost_queue_lines(step) : "";
        }
        for (auto const& line : commands) {
            text += fmt::format("     {}\n", report.dry_run ? line : runner::abridged(line));
        }
    }
    text += text.empty() ? "" : "\n";
    if (report.stuck) {
        return text + stuck_text(*report.stuck, report.remedy);
    }
    text += comparison_page(report.comparison);
    text += base::advice("{} {}{}\n", report.node, report.end, reservation_of(report.comparison));
    return text + (report.replicas && report.replicas->wanted > 0 ? text_of(*report.replicas, report.dry_run) : "");
}

ordered_json members_json(MembersReport const& report)
{
    auto json = output::document({{"node", report.node},
                                  {"member", report.member},
                                  {"dry_run", report.dry_run},
                                  {"steps", ordered_json::array()}});
    for (auto const& [step, commands] : report.entries) {
        json["steps"].push_back(procedure_step_json(step, commands));
    }
    add_comparison(json, report.comparison);
    json["changed"] = !report.dry_run && (!report.entries.empty() ||
                                          (report.replicas && report.replicas->wanted > report.replicas->failed));
    if (report.dry_run) {
        json["complete"] = report.is_complete;
    }
    if (report.replicas) {
        json["replicas"] = {{"wanted", report.replicas->wanted}, {"failed", report.replicas->failed}};
    }
    if (report.stuck) {
        json["problem"] = stuck_json(*report.stuck);
        json["problem"]["commands"] = report.remedy;
    }
    return json;
}

Script script_of(procedure::Outcome const& outcome, runner::Runner const& runner, std::string const& what)
{
    Script script{.what = what, .steps = {}};
    for (auto const& [step, problem] : outcome.taken) {
        script.steps.push_back({.title = fmt::format("{} {}: {}", step.code, step.node, step.reason),
                                .loss = step.loss,
                                .lines = script_lines(step.commands, runner)});
    }
    return script;
}

void answer(Context& context, MembersReport const& report)
{
    context.console.answer(context.wants_table()
                               ? typed_page(context, members_page(report))
                               : output::to_text(members_json(report), context.format() == output::Format::json));
}

void answer_for_cluster(Context& context, MembersReport const& report)
{
    if (context.wants_table()) {
        auto named = report;
        named.node = "cluster " + report.node;
        for (auto& entry : named.entries) {
            if (!report.dry_run) { // they hold the settings of each node
                entry.commands.clear();
            }
        }
        return context.console.answer(typed_page(context, members_page(named)));
    }
    auto json = output::document({{"cluster", report.node}, {"done", report.member && !report.dry_run}});
    auto const members = members_json(report); // items() only refers to it
    for (auto const& [key, value] : members.items()) {
        if (key != "node" && key != "member") {
            json[key] = value;
        }
    }
    answer_json(context, json);
}

} // namespace rmqha::cmd
