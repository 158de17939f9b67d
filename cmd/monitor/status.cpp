#include "cmd/page/status.hpp"

#include "cmd/cli/options.hpp"
#include "cmd/cli/orchestrator.hpp"
#include "cmd/cli/recent_logs.hpp"
#include "cmd/cli/rules.hpp"
#include "cmd/monitor/commands.hpp"
#include "cmd/monitor/reports.hpp"

#include "health/obstacles.hpp"
#include "health/prometheus.hpp"
#include "health/snapshots.hpp"
#include "health/unreached.hpp"

#include <memory>
#include <optional>

namespace rmqha::cmd {
namespace {

enum class StatusFormat { table, json, ndjson, prometheus };

struct StatusOptions {
    std::optional<StatusFormat> format; ///< nothing: as for all commands
    bool explain = false;
    bool no_queues = false;
    bool no_logs = false;
    bool applies_silences = true;
    base::milliseconds observe{};
    RuleOptions rules;
};

std::string text_of(Context& context, StatusOptions const& options, Status const& status, health::Rules const& rules)
{
    auto const common = context.wants_table()                      ? StatusFormat::table
                        : context.format() == output::Format::json ? StatusFormat::json
                                                                   : StatusFormat::ndjson;
    switch (options.format.value_or(common)) {
    case StatusFormat::json:
        return status_json(status, output::Format::json);
    case StatusFormat::ndjson:
        return status_json(status, output::Format::ndjson);
    case StatusFormat::prometheus: {
        auto report = health::make_report(status.snapshot, all_checks(options.rules, !options.no_queues), rules);
        report.context = cluster_label(context.settings());
        report.snapshot = status.snapshot;
        return health::prometheus_text(report);
    }
    case StatusFormat::table:
        break;
    }
    return status_page(status, {.layout = context.console.layout(), .explain = options.explain});
}

Status status_of(Context& context, StatusOptions const& options)
{
    require_test_messages_allowed(context, options.rules.end_to_end);
    if (options.no_queues && options.observe > base::milliseconds::zero()) {
        throw base::Error(base::ExitCode::usage, "--observe: there is nothing to observe with --no-queues");
    }
    auto const& settings = context.settings();
    auto const rules = rules_of(settings, options.rules);
    health::FlowOptions const flow{.thresholds = rules.thresholds, .observe = options.observe, .samples_more = true};

    Status status;
    status.snapshot = health::take_snapshot(
        context,
        {.extends = true,
         .queues = !options.no_queues,
         .replica_lag = options.rules.defaults.replica_lag_max.has_value(),
         .clients = options.rules.defaults.clients,
         .end_to_end = options.rules.end_to_end,
         .flow = options.no_queues ? std::nullopt : std::optional(flow),
         .names_causes = true,
         .certificates = true,
         .logs = options.no_logs || !options.rules.vhosts.empty() ? health::LogSource{} : available_logs(context),
         .supervisors = health::Supervisors::all,
         .vhosts = options.rules.vhosts.as_set()});
    auto const orchestrated = health::lacks_a_node(status.snapshot)
                                  ? orchestrator_facts(context, orchestrator::Depth::set)
                                  : orchestrator::Facts{};
    if (why_not_reached(status.snapshot)) {
        warn_of_obstacles(context, orchestrated);
    }
    fail_unless_reached(status.snapshot);
    require_vhosts(context, options.rules.vhosts);
    health::mark_replaced_nodes(status.snapshot, orchestrated);

    status.context = settings.context;
    status.score_min = rules.thresholds.cluster_health_min;
    status.findings = health::findings_of(status.snapshot, rules);
    health::explain(status.findings, orchestrated, status.snapshot.reach);
    status.silenced = options.applies_silences ? health::silence(status.findings, rules.silences) : 0;
    status.known = health::apply_baseline(status.findings, status.snapshot, rules);
    status.score = health::score_of(status.snapshot, status.findings);

    return status;
}

base::ExitCode status(Context& context, StatusOptions const& options)
{
    auto const status = status_of(context, options);
    if (options.rules.vhosts.empty()) {
        warn_of_findings_elsewhere(context, status.findings, "for one vhost, use --only-vhost");
    }
    context.console.answer(text_of(context, options, status, rules_of(context.settings(), options.rules)));
    if (status.score.state == health::Severity::critical || status.score.value < status.score_min) {
        return base::ExitCode::no;
    }
    // Nothing is known to be wrong, but not everything is known: neither yes nor no.
    return status.score.partial ? base::ExitCode::partial : base::ExitCode::ok;
}

} // namespace

Status collect_status(Context& context)
{
    StatusOptions options;
    options.applies_silences = false;
    options.rules.baseline.is_off = true;
    options.no_logs = true;
    return status_of(context, options);
}

void add_monitor_status(Command monitor)
{
    auto options = std::make_shared<StatusOptions>();
    auto const command = monitor.add_command("status", "Show health score, nodes, alarms and queues at risk");
    command.add_choice("--format", options->format,
                       {{"table", StatusFormat::table},
                        {"json", StatusFormat::json},
                        {"ndjson", StatusFormat::ndjson},
                        {"prometheus", StatusFormat::prometheus}},
                       "output format (default table)");
    command.add_flag("--explain", options->explain,
                     "show how the score is calculated, the sources, and what was skipped");
    command.add_flag("--no-queues", options->no_queues, "do not check queues");
    add_no_logs(command, options->no_logs);
    add_observe(command, options->observe);
    add_silence_option(command, options->rules);
    add_baseline_options(command, options->rules.baseline);
    add_status_vhosts(command, options->rules);
    add_rule_options(command, options->rules);
    command.set_examples(
        {{"rmqha monitor status", "exits 0 if healthy, 1 if not, 3 if some data is missing"},
         {"rmqha monitor status --explain", "show how the score is calculated"},
         {"rmqha monitor status --format json | jq .score_value", "for scripts"},
         {"rmqha monitor status --replicas 3", "also report durable queues with fewer than 3 replicas"}});
    command.option("--stuck-after")
        .unused_if(without({command.option("--observe")}),
                   "a single look cannot measure a time; add --observe with at least that duration");
    command.option("--explain")
        .unused_if(with_value(command.option("--format"), {"json", "ndjson", "prometheus"}), "it is for the table");
    add_status_rules(command);
    command.set_action({needs::k_hosts, Effect::reads, Scope::cluster}, status, options);
}

} // namespace rmqha::cmd
