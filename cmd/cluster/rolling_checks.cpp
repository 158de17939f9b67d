#include "cmd/cluster/rolling_checks.hpp"

#include "cmd/cluster/upgrade_page.hpp"

#include "base/error.hpp"
#include "base/poll.hpp"
#include "output/text.hpp"
#include "runner/restart.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <map>

namespace rmqha::cmd {
namespace {

using base::Error;
using base::ExitCode;

constexpr auto k_inspection_time = std::chrono::minutes(1);

} // namespace

void require_all_members(safety::StopFacts const& facts, std::vector<std::string> const& known)
{
    auto const* const members = value_of(facts.members);
    if (members == nullptr) {
        throw Error(ExitCode::unavailable,
                    "no node reports which nodes the cluster has: " + problem_of(facts.members)->reason);
    }
    for (auto const& member : *members) {
        if (std::ranges::count(known, member) == 0) {
            throw Error(ExitCode::config,
                        fmt::format("{} is a member of the cluster, and not among the nodes given", member),
                        "Give all nodes: --node HOST for each, or in the context.");
        }
    }
}

void require_upgradable(Context& context, UpgradeQuestion question, release::Version const& to,
                        std::set<std::string> const& stopped)
{
    question.to = to;
    question.without = stopped;
    auto report = ask_for_upgrade(context, question);
    if (report.upgrade.verdict == maintenance::Verdict::unknown && !stopped.empty()) { // that node may be booting
        context.console.note("waiting for all nodes to answer");
        auto& clock = context.clock;
        base::poll_until({clock, context.stop, clock.now() + k_inspection_time, std::chrono::seconds(5)}, [&] {
            report = ask_for_upgrade(context, question);
            return report.upgrade.verdict != maintenance::Verdict::unknown;
        });
    }
    if (report.upgrade.verdict != maintenance::Verdict::yes) {
        context.console.note(output::escaped_lines(upgrade_page(report, {.width = context.console.width()})));
        bool const refused = report.upgrade.verdict == maintenance::Verdict::no;
        throw Error(
            refused ? ExitCode::no : ExitCode::partial,
            fmt::format("the cluster {} ready for RabbitMQ {}", refused ? "is not" : "may not be", to_string(to)),
            "See what to do first: " + base::command("rmqha cluster upgrade-check --to {}", to_string(to)));
    }
    if (report.upgrade.steps.size() > 1) {
        auto const& next = report.upgrade.steps.front();
        throw Error(ExitCode::no,
                    fmt::format("cannot upgrade directly from {} to {}", report.upgrade.from, to_string(to)),
                    fmt::format("Upgrade to {} first.", to_string(next.series)));
    }
}

void refuse_upgrade_of_pods(runner::Runner const& runner, std::string const& node, std::string const& to)
{
    if (runner.platform(node) == runner::Platform::kubernetes) {
        throw Error(
            ExitCode::usage, "pods cannot be upgraded by a hook: Kubernetes restarts them with their old image",
            base::advice("Let Kubernetes replace the pods in turn:\n  {}\nSet an image of {} in the Helm values, "
                         "manifest or RabbitmqCluster. Then:\n  kubectl rollout status statefulset/NAME\n  {}",
                         base::command("rmqha cluster upgrade-check --to {}", to), to,
                         base::command("rmqha cluster enable-flags")));
    }
}

std::set<std::string> inspect_containers(Context& context, runner::Runner& runner,
                                         std::vector<std::string> const& nodes, bool for_script)
{
    std::set<std::string> undrained;
    for (auto const& node : nodes) {
        auto const container = runner.container(node, context.clock.now() + k_inspection_time, context.stop);
        if (container && !container->lost_on_stop.empty()) {
            throw Error(ExitCode::no, fmt::format("{} must not be stopped: {}", node, container->lost_on_stop),
                        "No node was stopped.");
        }
        auto const lack = runner.lack_of_memory(node, context.clock.now() + k_inspection_time, context.stop);
        if (!lack.empty() && for_script) {
            throw Error(ExitCode::no, fmt::format("{}: the tools of a script could get it killed: {}", node, lack),
                        "Leave out --emit: rmqha restarts such a node without them.");
        }
        if (!lack.empty()) {
            context.console.warn(fmt::format("{} will not be drained, since that could get it killed: {}", node, lack));
        }
        if (container && (container->drains_on_stop || !lack.empty())) {
            undrained.insert(node);
        }
    }
    return undrained;
}

std::vector<topology::Obstacle> require_restartable(Context& context, runner::Runner& runner,
                                                    std::vector<safety::StopQuestion> const& stops, bool is_plan)
{
    auto const deadline = context.clock.now() + k_inspection_time;
    std::map<std::string, std::future<std::string>> doubts;
    for (auto const& stop : stops) {
        auto const& node = *stop.nodes.begin();
        doubts[node] = std::async(std::launch::async,
                                  [&] { return runner::require_restartable(runner, node, deadline, context.stop); });
    }
    std::vector<topology::Obstacle> obstacles;
    for (auto& [node, answer] : doubts) {
        try {
            if (auto const doubt = answer.get(); !doubt.empty()) {
                obstacles.push_back(
                    {"data-directory",
                     fmt::format("{}: it is not known whether it will start with the same data: {}", node, doubt)});
            }
        } catch (Error const& error) {
            if (!is_plan || error.code() == ExitCode::no) {
                throw;
            }
            context.console.warn(error.what());
        }
    }
    return obstacles;
}

} // namespace rmqha::cmd
