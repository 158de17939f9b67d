#include "cmd/page/audit.hpp"

#include "cmd/cli/baseline.hpp"
#include "cmd/cli/environment_files.hpp"
#include "cmd/cli/only_vhosts.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/orchestrator.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/cli/zones.hpp"
#include "cmd/monitor/commands.hpp"
#include "cmd/monitor/reports.hpp"

#include "audit/baseline.hpp"
#include "audit/collect.hpp"
#include "health/baseline_file.hpp"
#include "health/report.hpp"
#include "health/snapshots.hpp"
#include "health/unreached.hpp"
#include "maintenance/brokers.hpp"
#include "orchestrator/remedies.hpp"
#include "safety/zone_loss.hpp"
#include "session/connection.hpp"
#include "zones/round_trips.hpp"

#include <algorithm>
#include <future>
#include <memory>
#include <set>

namespace rmqha::cmd {
namespace {

using base::ExitCode;
using health::Severity;

/// Listing ten thousand queues, connections and consumers takes longer than a question of health.
constexpr base::milliseconds k_audit_time = std::chrono::seconds(20);
constexpr base::milliseconds k_zone_audit_time = std::chrono::minutes(1); ///< for all of it, with tools on a host

struct AuditOptions {
    std::vector<std::string> skipped;
    std::vector<std::string> environments;
    BaselineOptions baseline;
    OnlyVhosts vhosts;
};

ExitCode code_of(std::vector<audit::Finding> const& findings)
{
    auto const any = [&findings](auto const& wanted) {
        return std::any_of(findings.begin(), findings.end(),
                           [&wanted](audit::Finding const& finding) { return wanted(finding.severity); });
    };
    if (any([](Severity severity) { return severity >= Severity::warning; })) {
        return ExitCode::no;
    }
    // Nothing is known to be wrong, but not everything is known: neither yes nor no.
    return any([](Severity severity) { return severity == Severity::unknown; }) ? ExitCode::partial : ExitCode::ok;
}

/// Only Mnesia has this setting, and HTTP does not report it. Nothing is added unless all nodes answer.
void add_partition_handling(Context& context, audit::Facts& facts)
{
    auto const* const khepri = value_of(facts.snapshot.khepri);
    auto const& nodes = facts.snapshot.running;
    if (!facts.environments.empty() || (khepri != nullptr && *khepri) || nodes.size() < 2 || !has_host_access(context)) {
        return;
    }
    auto const runner = make_runner(context);
    auto const deadline = context.deadline(k_zone_audit_time) - health::k_last_words;
    std::map<std::string, std::future<std::optional<std::string>>> answers;
    for (auto const& node : nodes) {
        answers[node] = std::async(std::launch::async, [&] {
            return maintenance::ask_for_partition_handling(*runner, node, deadline, context.stop);
        });
    }
    for (auto& [node, answer] : answers) {
        auto const handling = answer.get();
        if (!handling) {
            facts.partition_handling.clear();
            return;
        }
        facts.partition_handling[node] = *handling;
    }
}

zones::Report zone_report(Context& context, audit::Facts const& facts, AuditOptions const& options)
{
    zones::Report report{.layout = zone_locator(context)(facts.snapshot)};
    if (report.layout.nodes.empty()) {
        return report;
    }
    auto const deadline = context.deadline(k_zone_audit_time) - health::k_last_words;
    auto collecting = health::collect_options(context, {.extends = true});
    collecting.deadline = std::min(deadline, context.clock.now() + k_audit_time);
    auto replicas = safety::collect_stop_facts(collecting, context.transport(), context.stop);
    replicas.partition_handling = audit::partition_handling(facts.environments);
    if (!replicas.partition_handling && !facts.partition_handling.empty()) {
        replicas.partition_handling = facts.partition_handling.begin()->second;
    }
    if (has_host_access(context) && std::ranges::count(options.skipped, audit::k_zone_round_trip) == 0) {
        report.round_trips = zones::measure_round_trips(replicas.snapshot, *make_runner(context), deadline, context.stop);
    }
    report.survival = safety::zone_survival_of(replicas, report.layout);
    return report;
}

/// Fills in the findings, without those that the baseline accepts.
void add_findings(Context& context, audit::Facts const& facts, AuditOptions const& given, Audit& audit)
{
    auto const& options = given.baseline;
    auto baseline = baseline_of(context.settings(), options);
    if (!options.to_write.empty()) {
        auto const update = audit::updated_baseline(health::baseline_to_replace(options.to_write), facts, audit.rules,
                                                    given.vhosts.as_set());
        for (auto const& note : save_baseline(context, options.to_write, update)) {
            context.console.note(note);
        }
        baseline = std::make_shared<health::Baseline>(update.baseline);
    }
    bool const is_unreadable = baseline && !baseline->problem.empty();
    audit.findings = audit::findings_of(facts, audit.rules, [&](std::vector<audit::Finding>& findings) {
        for (auto& finding : findings) {
            if (is_unreadable && finding.severity == Severity::warning) { // it may be known
                finding.severity = Severity::unknown;
            }
        }
        audit.known += baseline ? audit::remove_known(findings, *baseline) : 0;
    });
    if (is_unreadable) {
        auto const place =
            std::ranges::find_if(audit.findings, [](auto const& one) { return one.severity < Severity::critical; });
        audit.findings.insert(place,
                              {.code = health::k_baseline_unreadable,
                               .severity = Severity::unknown,
                               .objects = {health::k_check_itself},
                               .evidence = baseline->problem,
                               .remedy = "correct the baseline, or restore it; until then, warnings are UNKNOWN"});
    }
}

Audit audit_of(Context& context, AuditOptions const& options)
{
    auto const start = context.clock.now();
    Audit audit;
    audit.rules = audit::rules_without(options.skipped);
    std::set<std::string> const left_out(options.skipped.begin(), options.skipped.end());
    audit.left_out.assign(left_out.begin(), left_out.end());
    auto const& settings = context.settings();
    auto const deadline = deadline_after_login(context, k_audit_time); // a password is first on standard input
    auto collecting = health::collect_options(context, {.extends = true});
    std::vector<audit::Environment> environments;
    for (auto const& path : options.environments) {
        environments.push_back(read_environment(context, path, deadline));
    }
    collecting.deadline = deadline - health::k_last_words;
    auto facts = audit::collect(collecting, context.transport(), context.stop);
    fail_unless_reached(facts.snapshot);
    facts.now = audit.time = context.clock.wall();
    facts.environments = std::move(environments);
    facts.deep = static_cast<std::uint64_t>(settings.thresholds.queue_backlog_max.warning);
    if (options.vhosts.empty()) {
        add_partition_handling(context, facts);
        facts.zones = zone_report(context, facts, options);
        facts.orchestrator = orchestrator_facts(context, orchestrator::Depth::containers);
    } else {
        require_permissions(context, options.vhosts);
        audit::narrow(facts, options.vhosts.as_set());
        std::erase_if(audit.rules, [](audit::Rule const& rule) { return !rule.by_vhost; });
    }
    if (auto const home = facts.orchestrator.set ? home_of_settings(facts.orchestrator) : ""; !home.empty()) {
        context.console.note("where a remedy says rabbitmq.conf, change " + home);
    }

    audit.context = settings.context;
    audit.cluster = facts.snapshot.cluster_name;
    audit.rules = audit::applicable_rules(audit.rules, facts);
    add_findings(context, facts, options, audit);
    audit.zones = std::move(facts.zones);
    audit.took = context.clock.now() - start;
    return audit;
}

ExitCode run(Context& context, AuditOptions const& options)
{
    auto const audit = audit_of(context, options);
    auto& console = context.console;
    switch (context.format()) {
    case output::Format::table:
        console.answer(audit_page(audit, console.layout()));
        break;
    case output::Format::json:
        console.answer(audit_json(audit));
        break;
    case output::Format::ndjson:
        console.answer(audit_ndjson(audit));
        break;
    }
    return code_of(audit.findings);
}

} // namespace

Audit collect_audit(Context& context)
{
    return audit_of(context, {.baseline = {.is_off = true}});
}

void add_monitor_audit(Command monitor)
{
    auto const options = std::make_shared<AuditOptions>();
    auto const command = monitor.add_command("audit", "Check the configuration for availability risks");
    command.add_text("--skip", options->skipped, "CODE", "skip the rule with this code; repeat for more");
    add_only_vhost(command, options->vhosts, "apply only the rules for the queues and policies of this vhost");
    add_environment_option(command, options->environments);
    add_baseline_options(command, options->baseline, "today's warnings");
    command.set_examples(
        {{"rmqha monitor audit", "exits 0 if all rules pass, 1 if not, 3 if some could not be checked"},
         {"rmqha monitor audit --skip AUDIT-NODES-EVEN --skip AUDIT-LENGTH-LIMIT", "skip two rules"},
         {"rabbitmqctl environment --formatter json | rmqha monitor audit --environment -",
          "include settings that only rabbitmqctl reports"}});
    command.set_action({needs::k_hosts, Effect::writes_files, Scope::cluster}, run, options);
}

} // namespace rmqha::cmd
