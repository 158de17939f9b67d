#include "cmd/cli/drill_question.hpp"

#include "cmd/cli/command.hpp"
#include "cmd/cli/own_nodes.hpp"
#include "cmd/cli/runner.hpp"

#include "base/error.hpp"
#include "base/spelling.hpp"
#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::cmd {

using base::Error;
using base::ExitCode;

std::vector<std::string> fault_words()
{
    std::vector<std::string> words{"all"};
    for (auto const kind : drill::node_faults()) {
        words.emplace_back(to_string(kind));
    }
    return words;
}

std::vector<drill::FaultKind> named_faults(Context& context, std::vector<std::string> const& words)
{
    auto const known = fault_words();
    std::vector<drill::FaultKind> faults;
    for (auto const& word : words) {
        if (!std::ranges::contains(known, word)) {
            throw Error(ExitCode::usage, fmt::format("--fault: no such fault \"{}\"", word),
                        fmt::format("Faults: {}.{}", fmt::join(known, ", "), base::did_you_mean(word, known)));
        }
        for (auto const kind : drill::node_faults()) {
            if (word != "all" && word != to_string(kind)) {
                continue;
            }
            if (kind != drill::FaultKind::pause || !runs_in_pods(context)) {
                faults.push_back(kind);
            } else if (word == "all") {
                context.console.note("leaving out the fault pause: Kubernetes cannot pause a pod");
            } else {
                throw Error(ExitCode::usage, "--fault pause: Kubernetes cannot pause a pod",
                            "Choose another fault, such as kill or partition.");
            }
        }
    }
    return faults;
}

std::unique_ptr<runner::Runner> runner_for_faults(Context& context, std::vector<drill::FaultKind> const& faults)
{
    if (std::ranges::all_of(faults, [](auto kind) { return kind == drill::FaultKind::command; })) {
        return nullptr;
    }
    auto runner = make_runner(context);
    if (context.dry_run() || runs_local_cluster(context)) {
        return runner;
    }
    require_own_nodes(context, *runner, maintenance::Proof::each);
    // The repair of any fault may end with a restart of the nodes.
    for (auto const& node : known_names(context)) {
        auto const container = runner->container(node, context.clock.now() + std::chrono::minutes(1), context.stop);
        if (container && !container->lost_on_stop.empty()) {
            throw Error(ExitCode::no, fmt::format("{}: cannot be restarted: {}", node, container->lost_on_stop),
                        "No fault was injected, because repairing one may take a restart.");
        }
    }
    return runner;
}

std::string breaking_question(Context& context, std::string const& what)
{
    return runs_local_cluster(context) ? "" : what;
}

std::string text_of(DrillQuestion const& question)
{
    std::vector<std::string_view> words;
    std::vector<std::string_view> costs;
    for (auto const kind : question.faults) {
        words.push_back(to_string(kind));
        if (!std::ranges::contains(costs, cost_of(kind))) {
            costs.push_back(cost_of(kind));
        }
    }
    return fmt::format("break {} ({}), {}, for at least {}{}; meanwhile {}", question.node,
                       question.command.empty() ? fmt::format("{}", fmt::join(words, ", ")) : question.command,
                       question.rounds == 1 ? "once" : fmt::format("{} times", question.rounds),
                       base::format_duration(question.hold), question.rounds == 1 ? "" : " each",
                       fmt::join(costs, "; or "));
}

} // namespace rmqha::cmd
