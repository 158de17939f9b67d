#include "cmd/cli/zones.hpp"

#include "cmd/cli/command.hpp"
#include "cmd/cli/runner.hpp"

#include "config/configuration.hpp"
#include "zones/pods.hpp"

#include <algorithm>

namespace rmqha::cmd {

zones::Locator zone_locator(Context& context)
{
    return [&context](health::Snapshot const& snapshot) {
        // kubectl's current context may be another cluster, with pods of the same names.
        if (!runs_in_pods(context) || context.configuration().text("runner.context").empty()) {
            return zones::layout_of(snapshot);
        }
        auto const deadline =
            std::min(context.clock.now() + std::chrono::seconds(15), context.deadline(base::milliseconds::max()));
        auto layout = zones::layout_with_pods(snapshot, *make_runner(context), deadline, context.stop);
        if (!layout.kubernetes_problem.empty()) {
            context.console.detail(layout.kubernetes_problem);
        }
        return layout;
    };
}

bool has_host_access(Context& context)
{
    auto const& settings = context.settings();
    return runs_local_cluster(context) || !context.configuration().text("runner.kind").empty() ||
           settings.runner.sudo || !settings.runner.user.empty() || !settings.runner.ssh_config.empty() ||
           std::ranges::any_of(settings.nodes, [](config::Node const& node) { return !node.ssh.empty(); });
}

} // namespace rmqha::cmd
