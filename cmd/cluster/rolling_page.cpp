#include "cmd/cluster/rolling_page.hpp"

#include "cmd/page/losses.hpp"
#include "cmd/page/steps.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "output/json.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::cmd {

using nlohmann::ordered_json;

std::string unreplicated_text(std::size_t queues)
{
    return base::counted(queues, "queue") + " without a replica will be unavailable while it is stopped";
}

base::Advice rolling_page(RollingReport const& report, output::Layout layout)
{
    base::Advice text = bystander_losses_page(report.losses, layout);
    std::size_t number = 0;
    for (auto const& planned : report.plan) {
        text += base::advice("{}. {}{}: {}\n", ++number, planned.node,
                             planned.zone.empty() ? "" : " in zone " + planned.zone,
                             planned.done      ? "nothing to do"
                             : planned.is_down ? "is not running; bring it back first: " +
                                                     base::command("rmqha failover recover {}", planned.node)
                             : planned.obstacle.empty() ? "can be stopped now"
                                                        : "cannot be spared now: " + planned.obstacle);
        text += planned.unreplicated > 0 ? fmt::format("   {}\n", unreplicated_text(planned.unreplicated)) : "";
        for (auto const& loss : planned.losses) {
            text += fmt::format("   {}: {}\n", loss.object, loss.reason);
        }
        for (auto const& line : planned.commands) {
            text += fmt::format("     {}\n", line);
        }
    }
    if (report.dry_run) {
        return text + "Each node is stopped only when the one before is back and up to date.\n";
    }
    if (report.stuck) {
        auto const& stuck = *report.stuck;
        text += fmt::format("{}: {}\n", stuck.node, stuck.reason);
        text += stuck.remedy.empty() ? "" : stuck.remedy + "\n";
        // A node whose hook has failed was stopped, but does not count as restarted.
        text += report.restarted.empty() ? "This run finished no node; the other nodes were not stopped."
                                         : fmt::format("No further node was stopped; this run restarted {}.",
                                                       base::counted(report.restarted.size(), "node"));
        return text + " Run the same command again to continue.\n";
    }
    text += comparison_page(report.comparison);
    text += report.nodes == 1 ? "the node is restarted and up to date"
                              : fmt::format("all {} nodes are restarted and up to date", report.nodes);
    text += reservation_of(report.comparison) + "\n";
    text += next_step_lines(report.next_step, std::numeric_limits<int>::max());
    return report.rebalance_problem.empty()
               ? text
               : text + base::advice("leaders were not rebalanced: {}\nDo it with: {}\n", report.rebalance_problem,
                                     base::command("rmqha queue rebalance"));
}

std::string rolling_json(RollingReport const& report, bool indented)
{
    auto json = output::document(
        {{"dry_run", report.dry_run}, {"done", !report.dry_run && !report.stuck}, {"restarted", report.restarted}});
    if (report.dry_run) {
        json["plan"] = ordered_json::array();
        for (auto const& planned : report.plan) {
            json["plan"].push_back(
                {{"node", planned.node},
                 {"done", planned.done},
                 {"obstacle", planned.obstacle.empty() ? ordered_json(nullptr) : ordered_json(planned.obstacle)},
                 {"running", !planned.is_down},
                 {"commands", planned.commands},
                 {"unreplicated_queues", planned.unreplicated},
                 {"losses", bystander_losses_json(planned.losses)}});
            if (!planned.zone.empty()) {
                json["plan"].back()["zone"] = planned.zone;
            }
        }
    }
    if (!report.dry_run) {
        json["losses"] = bystander_losses_json(report.losses);
    }
    add_comparison(json, report.comparison);
    if (!report.rebalance_problem.empty()) {
        json["rebalance_problem"] = report.rebalance_problem;
    }
    if (!report.next_step.empty()) {
        json["next_step"] = report.next_step;
    }
    if (report.stuck) {
        json["problem"] = stuck_json(*report.stuck);
    }
    json["changed"] =
        !report.dry_run && (!report.restarted.empty() || report.stuck); // it may be stuck within a restart
    return output::to_text(json, indented);
}

} // namespace rmqha::cmd
