#include "cmd/cli/rules.hpp"

#include "cmd/cli/options.hpp"
#include "cmd/cli/scope.hpp"
#include "cmd/cli/unused_input.hpp"

namespace rmqha::cmd {

void add_rule_options(Command command, RuleOptions& options)
{
    command.add_flag("--end-to-end", options.end_to_end,
                     "send a test message through every node and consume it, using a temporary queue");
    auto const thresholds = command.under(k_thresholds_heading);
    auto& defaults = options.defaults;
    thresholds.add_number("--cluster-health-min", options.cluster_health_min, {0, 100},
                          "lowest score of a healthy cluster (default 80)");
    thresholds.add_levels(
        "--memory-usage-max", options.memory_usage_max, config::k_percent_levels,
        "memory use as a percentage of the high watermark, or of a lower container or unit limit; two values set "
        "warning and critical (default 85)");
    thresholds.add_levels("--disk-usage-max", options.disk_usage_max, config::k_percent_levels,
                          "disk alarm limit as a percentage of free space; at 100 the alarm fires (default 90)");
    thresholds.add_number("--descriptor-usage-max", defaults.descriptors_max, {1, 100},
                          "file descriptors or sockets in use, in percent (default 85)");
    thresholds.add_levels("--queue-backlog-max", options.queue_backlog_max, config::k_count_levels,
                          "maximum number of messages in a queue (default 1000)");
    add_flow_thresholds(thresholds, options.flow);
    thresholds.add_levels("--certificate-days-min", options.certificate_days_min, config::k_days_left_levels,
                          "days until a certificate expires; two values set warning and critical (default 30,7)");
    thresholds.add_number(
        "--replica-lag-max", defaults.replica_lag_max, {0, INT64_MAX},
        "log entries that a member of a quorum queue may lag behind its leader (default: not checked)");
    thresholds.add_duration("--end-to-end-max", defaults.end_to_end_max,
                            "longest round trip of the --end-to-end test message (default 1s)");
    thresholds.add_number("--replicas", defaults.replicas, {1, 100},
                          "minimum number of replicas of a durable queue (default: not checked)");
    auto& clients = defaults.clients;
    thresholds.add_number("--client-connections-max", clients.connections, {0, INT64_MAX},
                          "maximum connections of one user from one address (default 1000)");
    thresholds.add_number("--connection-channels-max", clients.channels, {0, INT64_MAX},
                          "maximum channels on one connection (default 200)");
    thresholds.add_number("--connection-churn-max", clients.opened, {0, INT64_MAX},
                          "maximum new connections per second, over all clients (default 100)");
    thresholds.add_number("--redelivery-max", clients.redelivered, {1, 100},
                          "maximum percentage of redeliveries (default 50); under 10 per second are never reported");
    thresholds.add_number("--unroutable-max", clients.unroutable, {0, INT64_MAX},
                          "maximum unroutable messages per second (default: not checked)");
    thresholds.add_number("--leader-skew-max", defaults.leaders_skew_max, {0, 1'000'000},
                          "percentage by which a node may exceed its share of leaders (default 50); up to 9 extra "
                          "leaders are never reported");
}

void add_status_rules(Command command)
{
    command.option("--end-to-end-max").unused_if(without({command.option("--end-to-end")}), "add --end-to-end");
    command.unused_if({"--queue-backlog-max", "--stuck-after", "--message-age-max", "--replica-lag-max", "--replicas",
                       "--leader-skew-max", "--baseline"},
                      with({command.option("--no-queues")}), "it is about queues; omit --no-queues");
}

void add_status_vhosts(Command command, RuleOptions& options)
{
    add_only_vhost(command, options.vhosts, "show only the queues, links and limits of this vhost");
}

void add_silence_option(Command command, RuleOptions& options)
{
    command.add_text("--silence", options.silences, "CODE[:OBJECT]",
                     "do not report findings with this code, or only those about this queue or node; repeat for more");
    command.add_check([&options](Context& /*context*/) { health::parse_silences(options.silences); });
}

void require_test_messages_allowed(Context& context, bool end_to_end)
{
    if (context.dry_run() && end_to_end) {
        throw base::Error(base::ExitCode::usage, "--dry-run: --end-to-end only works by sending messages",
                          "Run it without --dry-run (RMQHA_DRY_RUN) to send a test message through every node.");
    }
    if (end_to_end) {
        require_writable_context(context, "--end-to-end");
    }
}

health::Rules rules_of(config::Settings const& settings, RuleOptions const& options)
{
    auto rules = options.defaults;
    rules.thresholds = with_options(settings.thresholds, options.flow);
    auto& thresholds = rules.thresholds;
    thresholds.cluster_health_min = options.cluster_health_min.value_or(thresholds.cluster_health_min);
    thresholds.memory_usage_max = options.memory_usage_max.value_or(thresholds.memory_usage_max);
    thresholds.disk_usage_max = options.disk_usage_max.value_or(thresholds.disk_usage_max);
    thresholds.queue_backlog_max = options.queue_backlog_max.value_or(thresholds.queue_backlog_max);
    rules.certificate_days_min = options.certificate_days_min.value_or(rules.certificate_days_min);
    auto silences = settings.silences;
    silences.insert(silences.end(), options.silences.begin(), options.silences.end());
    rules.silences = health::parse_silences(silences);
    rules.baseline = baseline_of(settings, options.baseline);
    return rules;
}

std::optional<health::FlowOptions> followed_flow(config::Settings const& settings, RuleOptions const& options,
                                                 bool queues)
{
    health::FlowOptions const flow{.thresholds = rules_of(settings, options).thresholds, .remembers = true};
    return queues ? std::optional(flow) : std::nullopt;
}

std::vector<health::Check> checks_of(std::vector<std::string> const& names, RuleOptions const& options)
{
    auto checks = health::chosen_checks(names);
    if (options.end_to_end && !health::codes_of(checks).contains("END-TO-END")) {
        checks.push_back(health::chosen_checks({"end-to-end"}).front());
    }
    return checks;
}

std::vector<health::Check> all_checks(RuleOptions const& options, bool queues)
{
    auto checks = checks_of({}, options);
    std::erase_if(checks, [&](health::Check const& check) {
        return !queues && check.name != "score" && health::needs({check}, codes::Source::queues);
    });
    return checks;
}

void warn_of_findings_elsewhere(Context& context, std::vector<health::Finding> const& findings, std::string const& way)
{
    if (std::ranges::any_of(findings, [&](health::Finding const& one) {
            return one.severity >= health::Severity::warning && !one.object.vhost().empty() &&
                   one.object.vhost() != context.settings().vhost;
        })) {
        warn_of_unused_vhost(context, "it only sets where rmqha logs in; " + way);
    }
}

} // namespace rmqha::cmd
