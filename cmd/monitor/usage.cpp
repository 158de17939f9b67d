#include "cmd/cli/options.hpp"
#include "cmd/monitor/commands.hpp"
#include "cmd/monitor/reports.hpp"

#include "health/snapshots.hpp"
#include "health/supervisors.hpp"
#include "output/console.hpp"
#include "session/management.hpp"
#include "usage/collect.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::cmd {
namespace {

struct UsageOptions {
    std::size_t rows = UsageReport().rows;
};

base::ExitCode show_usage(Context& context, UsageOptions const& options)
{
    auto report = collect_usage(context);
    report.rows = options.rows;
    answer(context, usage_page(report, context.console.layout()), usage_json(report));
    return report.facts.gaps.empty() ? base::ExitCode::ok : base::ExitCode::partial;
}

} // namespace

UsageReport collect_usage(Context& context)
{
    constexpr base::milliseconds k_usage_time = std::chrono::seconds(30);
    session::Management api(context, k_usage_time);
    api.get(management::path::k_whoami, management::read_whoami, "login");
    flow::Ask const ask = [&](std::vector<std::string> const& paths) {
        std::vector<http::Result> results;
        results.reserve(paths.size());
        for (auto const& path : paths) {
            results.push_back(api.get(path, k_usage_time / 3));
        }
        return results;
    };
    UsageReport report{usage::collect(ask), health::reach_of(context)};
    report.facts.churn = report.facts.opened >= 1.0 ? usage::find_churn(ask, report.facts.connections) : std::nullopt;
    health::add_hard_limits(context, report.facts, api.deadline());
    return report;
}

void add_monitor_usage(Command monitor)
{
    auto const options = std::make_shared<UsageOptions>();
    auto const command =
        monitor.add_command("usage", "Show what takes memory, disk and descriptors, and who makes the load");
    command.add_number("--limit", options->rows, {.low = 1, .high = 100'000},
                       "show the largest N of each list (default 5)");
    command.set_examples({{"rmqha monitor usage", "why is memory high?"},
                          {"rmqha monitor usage --format json | jq '.nodes[].memory_causes[0]'", "for scripts"}});
    command.set_action({needs::k_cluster, Effect::reads, Scope::nodes}, show_usage, options);
}

} // namespace rmqha::cmd
