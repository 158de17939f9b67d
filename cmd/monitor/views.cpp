#include "cmd/cli/options.hpp"
#include "cmd/monitor/commands.hpp"
#include "cmd/monitor/views_page.hpp"

#include "health/snapshots.hpp"
#include "health/unreached.hpp"

#include <vector>

namespace rmqha::cmd {
namespace {

base::ExitCode views(Context& context)
{
    Status status;
    status.snapshot = health::take_snapshot(context, {.queues = false});
    fail_unless_reached(status.snapshot);
    status.context = context.settings().context;
    status.findings = health::findings_of(status.snapshot, {.thresholds = context.settings().thresholds});
    std::erase_if(status.findings, [](health::Finding const& finding) { return !is_about_views(finding); });

    auto& console = context.console;
    console.answer(context.wants_table() ? views_page(status, console.layout())
                                         : views_json(status, context.format() == output::Format::json));
    if (views_disagree(status)) {
        return base::ExitCode::no;
    }
    return views_complete(status) ? base::ExitCode::ok : base::ExitCode::partial;
}

} // namespace

void add_monitor_views(Command monitor)
{
    auto const command = monitor.add_command("views", "Compare which nodes each node considers to be running");
    command.set_examples({{"rmqha monitor views", "exits 0 if all agree, 1 if not, 3 if some did not answer"}});
    command.set_action({needs::k_probing, Effect::reads, Scope::cluster}, views);
}

} // namespace rmqha::cmd
