#include "cmd/failover/recover_page.hpp"

#include "cmd/page/comparison.hpp"
#include "cmd/page/steps.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "output/json.hpp"
#include "recover/pod_decision.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace rmqha::cmd {

using nlohmann::ordered_json;

namespace {

ordered_json group_plan_json(recover::GroupPlan const& plan)
{
    constexpr std::array k_types{"metadata_store", "stream_coordinator", "quorum", "stream", "classic", "service"};
    constexpr std::array k_outcomes{"kept", "forced", "deleted", "unavailable"};
    ordered_json json{{"type", k_types.at(static_cast<std::size_t>(plan.group.kind))}};
    if (plan.group.is_queue()) {
        json.update({{"vhost", plan.group.vhost}, {"name", plan.group.name}});
    } else if (plan.group.kind == recover::ReplicaGroup::Kind::service) {
        json["name"] = plan.group.name;
    }
    json["outcome"] = k_outcomes.at(static_cast<std::size_t>(plan.outcome));
    if (plan.outcome == recover::GroupPlan::Outcome::forced) {
        auto const& best = plan.survivors.front();
        json["node"] = best.node;
        if (best.messages) {
            json["messages"] = *best.messages;
            json["pending_entries"] = best.pending;
        }
    }
    return json;
}

std::string loss_note(char const* heading, std::vector<recover::ReplicaGroup> const& queues)
{
    std::string text;
    for (auto const& queue : queues) {
        text += fmt::format("  {}, on {}\n", recover::label_of(queue), queue.members.front().node);
    }
    return text.empty() ? "" : fmt::format("{}:\n{}\n", heading, text);
}

std::string single_replica_note(recover::Facts const& facts)
{
    if (!facts.census) {
        return {};
    }
    auto const single = facts.census->where([](recover::ReplicaGroup const& group) {
        return group.is_queue() && group.kind != recover::ReplicaGroup::Kind::classic && group.members.size() == 1;
    });
    return single.empty() ? "" : fmt::format("Only one replica is left of {}\n", labels_of(single));
}

base::Advice given_up_note(std::vector<std::string> const& names, recover::Facts const& facts)
{
    if (facts.orchestrator.set) {
        return base::advice(
            "Given up: {}\nNever start these with their old volumes. To bring them back empty: {}\n{}\n",
            fmt::join(names, ", "), base::command("rmqha failover recover --cluster"),
            recover::unready_survivors(facts));
    }
    return base::advice("Given up: {}\nNever start these with their old data: disable their services, or wipe their "
                        "disks.\nTo bring one back empty: {}\nTo get back to full strength, name the survivors and the "
                        "new hosts in the\ncluster's file: {}\n\n",
                        fmt::join(names, ", "), base::command("rmqha failover recover NODE"),
                        base::command("rmqha cluster form FILE"));
}

} // namespace

std::string rescue_plan_page(recover::RescuePlan const& plan)
{
    std::string text;
    std::size_t kept = 0;
    for (auto const& one : plan) {
        if (one.outcome != recover::GroupPlan::Outcome::kept) {
            text += fmt::format("{}\n   {}\n", recover::label_of(one.group), recover::outcome_text(one));
        } else if (one.group.is_queue()) {
            ++kept;
        }
    }
    if (kept > 0) {
        text += fmt::format("{}\n   no message is lost: a majority is left\n",
                            base::counted(kept, text.empty() ? "queue" : "other queue"));
    }
    return text;
}

base::Advice recovery_page(RecoveryReport const& report)
{
    base::Advice text = report.dry_run ? rescue_plan_page(report.plan) : ""; // else it was shown before the question
    text += text.empty() ? "" : "\n";
    if (report.dry_run && !report.entries.empty()) {
        text += "Planned steps, as far as known:\n\n";
    }
    std::size_t number = 0;
    for (auto const& [step, commands, problem] : report.entries) {
        text += fmt::format("{}. {} {}: {}\n", ++number, step.code, step.node, step.reason);
        if (!step.condition.empty()) {
            text += fmt::format("   assuming that {}\n", step.condition);
        }
        if (!step.loss.empty()) {
            text += fmt::format("   lost: {}\n", step.loss);
            text += report.dry_run && report.plan.empty() ? lost_queue_lines(step) : ""; // else they were shown before
        }
        for (auto const& line : commands) {
            text += fmt::format("     {}\n", report.dry_run && !report.abridges ? line : runner::abridged(line));
        }
        if (!problem.empty()) {
            text += fmt::format("   failed: {}\n", problem);
        }
    }
    if (report.dry_run && text.text().contains(" eval ...\n")) {
        text += "--verbose shows each \"eval ...\" in full.\n";
    }
    for (auto const& reason : report.waits) {
        text += fmt::format("would wait: {}\n", reason);
    }
    text += text.empty() ? "" : "\n";
    text += report.comparison ? comparison_page(report.comparison)
                              : loss_note("These had their only replica on a node that came back without its "
                                          "data,\nand have lost their messages",
                                          report.emptied);
    text +=
        loss_note("These have lost messages, because their node deleted a damaged file at its boot", report.damaged);
    if (report.stuck) {
        return text + stuck_text(*report.stuck, report.remedy);
    }
    if (!report.complete) {
        return text + "What each queue loses is known only when the survivors are running; rmqha then asks again.\n";
    }
    if (!report.given_up.empty() && (!report.dry_run || report.entries.empty())) {
        text += single_replica_note(report.facts) + given_up_note(report.given_up, report.facts);
    }
    if (auto const left = left_to_undo(report); !left.empty()) {
        return text + left;
    }
    base::Advice const nothing =
        report.has_doubts ? "needs no recovery: nothing to do, but see " + base::command("rmqha monitor check")
                          : "is healthy: nothing to do";
    bool const needs_boot = std::ranges::any_of(report.entries, [](auto const& entry) {
        return std::ranges::count(entry.step.commands, decltype(procedure::Command::what)(runner::Act::start),
                                  &procedure::Command::what) > 0;
    });
    auto const* const foreseen = !report.facts.orchestrator.gap.empty()
                                     ? "needs nothing else, if Kubernetes runs its pods"
                                 : !report.waits.empty() ? "needs nothing else, if these waits end"
                                 : needs_boot            ? "would be healthy after this, if each boot succeeds"
                                                         : "would be healthy after this";
    base::Advice const end = report.entries.empty() && report.waits.empty() && !report.comparison ? nothing
                             : report.dry_run                                                     ? foreseen
                             : is_healthy(report.comparison)                                      ? "has recovered"
                                                                                                  : "is running again";
    return text + base::advice("{} {}{}\n", report.what, end, reservation_of(report.comparison));
}

base::Advice left_to_undo(RecoveryReport const& report)
{
    bool const is_over =
        report.given_up.empty() && report.waits.empty() && !(report.dry_run && !report.entries.empty());
    return is_over ? recover::left_to_undo(report.facts) : "";
}

ordered_json recovery_json(RecoveryReport const& report)
{
    auto json = output::document({{"recovered", !report.dry_run && !report.stuck && left_to_undo(report).empty() &&
                                                    is_healthy(report.comparison)},
                                  {"dry_run", report.dry_run},
                                  {"steps", ordered_json::array()},
                                  {"nodes", ordered_json::array()}});
    for (auto const& [step, commands, problem] : report.entries) {
        auto entry = procedure_step_json(step, commands);
        if (!problem.empty()) {
            entry["problem"] = problem;
        }
        json["steps"].push_back(std::move(entry));
    }
    if (!report.waits.empty()) {
        json["waits"] = report.waits;
    }
    for (auto const& one : report.plan) {
        json["losses"].push_back(group_plan_json(one));
    }
    for (auto const& queue : report.emptied) {
        json["emptied"].push_back({{"vhost", queue.vhost}, {"name", queue.name}, {"node", queue.members.front().node}});
    }
    for (auto const& queue : report.damaged) {
        json["damaged"].push_back({{"vhost", queue.vhost}, {"name", queue.name}, {"node", queue.members.front().node}});
    }
    add_comparison(json, report.comparison);
    if (!report.given_up.empty()) {
        json["given_up"] = report.given_up;
    }
    for (auto const& node : report.facts.nodes) {
        ordered_json entry{{"name", node.name}, {"serves", node.serves}};
        if (node.serves) {
            entry.update({{"members", node.members}, {"running", node.running}});
        }
        json["nodes"].push_back(std::move(entry));
    }
    if (report.stuck) {
        json["problem"] = stuck_json(*report.stuck);
        if (!report.remedy.empty()) {
            json["problem"]["commands"] = report.remedy;
        }
    }
    return json;
}

} // namespace rmqha::cmd
