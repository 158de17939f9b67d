#include "cmd/monitor/check_options.hpp"

#include "cmd/cli/options.hpp"
#include "cmd/cli/unused_input.hpp"

#include "base/digest.hpp"
#include "base/error.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace rmqha::cmd {
namespace {

using base::Error;
using base::ExitCode;

/// All options that decide what a run finds and whom it tells.
std::string purpose_of(CheckOptions const& options)
{
    auto const& rules = options.rules;
    auto const& defaults = rules.defaults;
    std::vector<std::int64_t> numbers{options.runs,
                                      options.changes_only,
                                      static_cast<int>(options.format),
                                      static_cast<int>(options.unreachable_as),
                                      options.mirror_sync_delay_max.value_or(base::milliseconds(-1)).count(),
                                      rules.end_to_end,
                                      rules.cluster_health_min.value_or(-1),
                                      defaults.end_to_end_max.count(),
                                      defaults.replicas,
                                      defaults.descriptors_max,
                                      defaults.replica_lag_max.value_or(-1),
                                      defaults.leaders_skew_max};
    for (auto const& levels :
         {rules.queue_backlog_max, rules.memory_usage_max, rules.disk_usage_max, rules.certificate_days_min}) {
        numbers.push_back(levels ? levels->warning : -1);
        numbers.push_back(levels ? levels->critical.value_or(-1) : -1);
    }
    // Later ones only when they were given: state files of earlier versions stay in use.
    auto const& clients = defaults.clients;
    health::ClientLimits const usual;
    if (clients != usual) {
        for (auto const limit : {clients.connections, clients.channels, clients.opened,
                                 static_cast<std::uint64_t>(clients.redelivered), clients.unroutable.value_or(0)}) {
            numbers.push_back(static_cast<std::int64_t>(limit));
        }
        numbers.push_back(clients.unroutable.has_value());
    }
    if (rules.flow.stuck_after || rules.flow.message_age_max) {
        for (auto const& limit : {rules.flow.stuck_after, rules.flow.message_age_max}) {
            numbers.push_back(limit.value_or(base::milliseconds(-1)).count());
        }
    }
    std::set<std::string> checks(options.checks.begin(), options.checks.end());
    if (options.logs) {
        checks.insert("+logs");
    }
    if (!rules.baseline.path.empty() || rules.baseline.is_off) {
        checks.insert("+baseline " + rules.baseline.path);
    }
    if (options.alerts.per_queue) {
        checks.insert("+alert-per-queue");
    }
    for (auto const& silence : rules.silences) {
        checks.insert("-" + silence);
    }
    return fmt::format("{}\n{}\n{}\n{}", fmt::join(numbers, " "), fmt::join(checks, " "),
                       fmt::join(options.alerts.alertmanagers, " "), fmt::join(options.alerts.commands, "\n"));
}

} // namespace

void add_check_options(Command command, CheckOptions& options)
{
    std::vector<std::string> topics;
    for (auto const& check : health::checks()) {
        topics.push_back(check.name);
    }
    command.add_text("checks", options.checks, fmt::format("{}", fmt::join(topics, "|")),
                     fmt::format("what to check (default all): {}; or the code of a finding, such as NODE-DOWN",
                                 fmt::join(topics, ", ")));
    add_only_vhost(command, options.rules.vhosts, "check only this vhost: its queues, links and limits, and alarms",
                   [&options](Context&) { return options.queues.empty() && options.pattern.empty(); });
    command.add_text("--queue", options.queues, "QUEUE", "check only this queue, and alarms; repeat for more")
        .refuse_empty();
    command
        .add_text("--pattern", options.pattern, "PATTERN",
                  "check only the queues whose name matches this regular expression, anywhere in the name")
        .refuse_empty();
    command.add_choice(
        "--format", options.format,
        {{"nagios", CheckFormat::nagios}, {"json", CheckFormat::json}, {"prometheus", CheckFormat::prometheus}},
        "output format (default nagios)");
    command.add_choice("--unreachable-as", options.unreachable_as,
                       {{"critical", health::Severity::critical}, {"unknown", health::Severity::unknown}},
                       "state to report when no node answers (default critical)");
    command.add_text("--textfile", options.textfile, "FILE", "also write Prometheus metrics to this file, atomically");
    command.add_text("--state-file", options.state_file, "FILE", "remember results between runs in this file");
    command.add_number("--for", options.runs, {1, 1000}, "report a problem only after N runs in a row have seen it");
    command.add_flag("--changes-only", options.changes_only, "print nothing if nothing has changed since the last run");
    command.add_flag("--logs", options.logs,
                     "also read the last minutes of the nodes' logs, for clients that are refused");
    add_observe(command, options.observe);
    add_silence_option(command, options.rules);
    add_baseline_options(command, options.rules.baseline, "today's warnings about queues");
    add_rule_options(command, options.rules);
    add_alert_options(command, options.alerts);
    add_alert_per_queue(command, options.alerts);
    // Only a check has a memory to judge it by.
    command.under(k_thresholds_heading)
        .add_duration(
            "--mirror-sync-delay-max", options.mirror_sync_delay_max,
            "longest time a mirror may be unsynchronised before it is critical; needs --state-file (default 300s)");
    command.option("--stuck-after")
        .unused_if(without({command.option("--state-file"), command.option("--observe")}),
                   "a single run cannot measure a time; add --state-file or --observe");
}

void check(CheckOptions const& options)
{
    if (options.state_file.empty() && (options.runs > 1 || options.changes_only)) {
        throw Error(ExitCode::usage,
                    fmt::format("{}: no earlier runs to compare with", options.runs > 1 ? "--for" : "--changes-only"),
                    "Add --state-file, to remember what earlier runs have seen.");
    }
    auto const& names = options.checks;
    if (!options.rules.baseline.to_write.empty() && !names.empty()) {
        throw Error(ExitCode::usage, "--write-baseline: a baseline needs all checks",
                    "Name no checks. For a part of the cluster, use --only-vhost, --queue or --pattern.");
    }
    if (options.state_file.empty() && std::find(names.begin(), names.end(), "NODE-RESTARTED") != names.end()) {
        throw Error(ExitCode::usage, "NODE-RESTARTED: no earlier runs to compare with",
                    "Add --state-file, to remember how long the nodes had been up.");
    }
    if (!options.rules.defaults.replica_lag_max &&
        std::find(names.begin(), names.end(), "REPLICA-LAGGING") != names.end()) {
        throw Error(ExitCode::usage, "REPLICA-LAGGING: no limit to compare with",
                    "Add --replica-lag-max, the number of log entries by which a member may lag.");
    }
    if (options.observe > base::milliseconds::zero() &&
        !health::needs(health::chosen_checks(names), codes::Source::flow)) {
        throw Error(ExitCode::usage, "--observe: none of these checks compares counters",
                    "Add the check flow or links.");
    }
    if (options.state_file.empty() && options.mirror_sync_delay_max) {
        throw Error(ExitCode::usage, "--mirror-sync-delay-max: cannot measure the time",
                    "Add --state-file, to remember when mirrors became unsynchronised.");
    }
}

std::optional<health::Scope> scope_of(CheckOptions const& options, std::string const& vhost)
{
    health::Scope scope{.vhosts = options.rules.vhosts.as_set(),
                        .queues = {options.queues.begin(), options.queues.end()},
                        .login_vhost = vhost};
    if (!options.pattern.empty()) {
        scope.pattern.emplace(options.pattern);
    }
    if (scope.vhosts.empty() && scope.is_of_queues()) {
        scope.vhosts.insert(vhost);
    }
    return scope.vhosts.empty() ? std::nullopt : std::optional(scope);
}

void warn_of_unused_thresholds(Context& context, std::vector<health::Check> const& checks)
{
    struct Threshold {
        char const* option;
        std::vector<char const*> codes; ///< the first one is named
    };
    static std::vector<Threshold> const k_thresholds{
        {"--cluster-health-min", {"SCORE-LOW"}},
        {"--memory-usage-max", {"MEMORY-HIGH"}},
        {"--disk-usage-max", {"DISK-LOW", "QUEUE-FILLS-DISK"}},
        {"--descriptor-usage-max", {"FDS-HIGH", "SOCKETS-HIGH"}},
        {"--certificate-days-min", {"CERTIFICATE-EXPIRES"}},
        {"--queue-backlog-max", {"QUEUE-BACKLOG", "QUEUE-DEAD-LETTERS", "QUEUE-NO-CONSUMER", "STREAM-LAG"}},
        {"--stuck-after", {"CONSUMER-STUCK", "LINK-STALLED", "STREAM-LAG"}},
        {"--message-age-max", {"MESSAGE-OLD"}},
        {"--replicas", {"QUEUE-UNDER-REPLICATED", "STREAM-ONE-REPLICA"}},
        {"--replica-lag-max", {"REPLICA-LAGGING"}},
        {"--mirror-sync-delay-max", {"MIRROR-UNSYNCED"}},
        {"--leader-skew-max", {"LEADERS-SKEWED"}},
        {"--client-connections-max", {"CLIENT-CONNECTIONS"}},
        {"--connection-channels-max", {"CLIENT-CHANNELS"}},
        {"--connection-churn-max", {"CLIENT-CHURN"}},
        {"--redelivery-max", {"CLIENT-REDELIVERIES"}},
        {"--unroutable-max", {"CLIENT-UNROUTABLE", "MESSAGES-UNROUTABLE"}},
        {"--end-to-end-max", {"END-TO-END"}}};
    auto const chosen = health::codes_of(checks);
    for (auto const& [option, read_by] : k_thresholds) {
        bool const is_scored = chosen.contains("SCORE-LOW") && read_by.front() != std::string_view("END-TO-END");
        if (!is_scored && std::ranges::none_of(read_by, [&](char const* code) { return chosen.contains(code); })) {
            warn_if_typed(context, option,
                          fmt::format("add the check {}", codes::find(read_by.front())->topics.front()));
        }
    }
}

std::string state_key(std::vector<config::Node> const& nodes, CheckOptions const& options, std::string const& vhost)
{
    auto words = config::labels(nodes);
    std::ranges::sort(words);
    auto purpose = purpose_of(options);
    if (auto const scope = scope_of(options, vhost)) {
        purpose += fmt::format("\n{}\n{}\n{}", fmt::join(scope->vhosts, "\t"), fmt::join(scope->queues, "\t"),
                               options.pattern);
    }
    words.push_back(fmt::format("{:016x}", base::digest(purpose))); // commands and URLs may hold secrets
    return fmt::format("{}", fmt::join(words, " "));
}

} // namespace rmqha::cmd
