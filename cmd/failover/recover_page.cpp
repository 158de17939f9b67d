#include "cmd/failover/recover_page.hpp"

#include "output/json.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::cmd {

using nlohmann::ordered_json;

std::string recovery_page(RecoveryReport const& report)
{
    std::string text;
    if (report.dry_run && !report.entries.empty()) {
        text = "Planned steps, as far as known:\n\n";
    }
    std::size_t number = 0;
    for (auto const& [step, commands, problem] : report.entries) {
        text += fmt::format("{}. {} {}: {}\n", ++number, step.code, step.node, step.reason);
        if (!step.loss.empty()) {
            text += fmt::format("   lost: {}\n", step.loss);
        }
        for (auto const& line : commands) {
            text += fmt::format("     {}\n", line);
        }
        if (!problem.empty()) {
            text += fmt::format("   failed: {}\n", problem);
        }
    }
    for (auto const& reason : report.waits) {
        text += fmt::format("would wait: {}\n", reason);
    }
    text += text.empty() ? "" : "\n";
    if (report.stuck) {
        auto const& stuck = *report.stuck;
        text += fmt::format("{}: {}\n{}\n", stuck.node, stuck.reason, stuck.remedy);
        for (auto const& line : report.remedy) {
            text += fmt::format("  {}\n", line);
        }
        return text;
    }
    auto const* const end = report.entries.empty() && report.waits.empty() ? "is healthy: nothing to do"
                            : report.dry_run                               ? "would be healthy after this"
                                                                           : "has recovered";
    return text + fmt::format("{} {}\n", report.what, end);
}

ordered_json recovery_json(RecoveryReport const& report)
{
    auto json = output::document({{"recovered", !report.dry_run && !report.stuck},
                                  {"dry_run", report.dry_run},
                                  {"steps", ordered_json::array()},
                                  {"nodes", ordered_json::array()}});
    for (auto const& [step, commands, problem] : report.entries) {
        ordered_json entry{{"step", step.code}, {"node", step.node}, {"reason", step.reason}, {"commands", commands}};
        if (!step.loss.empty()) {
            entry["loss"] = step.loss;
        }
        if (!problem.empty()) {
            entry["problem"] = problem;
        }
        json["steps"].push_back(std::move(entry));
    }
    if (!report.waits.empty()) {
        json["waits"] = report.waits;
    }
    for (auto const& node : report.facts.nodes) {
        ordered_json entry{{"name", node.name}, {"serves", node.serves}};
        if (node.serves) {
            entry.update({{"members", node.members}, {"running", node.running}});
        }
        json["nodes"].push_back(std::move(entry));
    }
    if (report.stuck) {
        json["problem"] = {
            {"node", report.stuck->node}, {"reason", report.stuck->reason}, {"remedy", report.stuck->remedy}};
        if (!report.remedy.empty()) {
            json["problem"]["commands"] = report.remedy;
        }
    }
    return json;
}

} // namespace rmqha::cmd
