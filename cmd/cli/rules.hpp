#pragma once

#include "cmd/cli/baseline.hpp"
#include "cmd/cli/flow_options.hpp"
#include "cmd/cli/only_vhosts.hpp"

#include "health/checks.hpp"
#include "health/flow_observer.hpp"

#include <optional>

namespace rmqha::cmd {

/// What a monitor command's own options say of when a figure is worth a finding.
struct RuleOptions {
    std::optional<int> cluster_health_min;
    std::optional<config::Levels> queue_backlog_max;
    std::optional<config::Levels> memory_usage_max;
    std::optional<config::Levels> disk_usage_max;
    std::optional<config::Levels> certificate_days_min;
    bool end_to_end = false; ///< send a message through every node
    health::Rules defaults;  ///< for what no context says; options of these are read right into it
    FlowThresholdOptions flow;
    std::vector<std::string> silences;
    BaselineOptions baseline;
    OnlyVhosts vhosts;
};

/// The heading of those that are thresholds.
inline constexpr auto* k_thresholds_heading = "Thresholds (override the context)";

/// `options` must live as long as the option tree.
void add_rule_options(Command command, RuleOptions& options);

/// For the commands that show all findings.
/// For the views that have --no-queues, after their other options: says which of those it leaves without effect.
void add_status_rules(Command command);
void add_status_vhosts(Command command, RuleOptions& options);

/// For the commands that apply silences.
void add_silence_option(Command command, RuleOptions& options);

/// Throws Error(usage) when a test message is asked for together with --dry-run, and Error(denied) if the context is
/// read-only.
void require_test_messages_allowed(Context& context, bool end_to_end);

/// The options over the context's thresholds over the defaults. Reads the baseline's file.
health::Rules rules_of(config::Settings const& settings, RuleOptions const& options);

/// For commands that take one snapshot after the other; nothing without `queues`.
std::optional<health::FlowOptions> followed_flow(config::Settings const& settings, RuleOptions const& options,
                                                 bool queues);

/// The checks of these names, see health::chosen_checks, and what the options ask for besides.
std::vector<health::Check> checks_of(std::vector<std::string> const& names, RuleOptions const& options);
/// All of them; without `queues` those that can do without knowing any, and the score, which is then that of the rest.
std::vector<health::Check> all_checks(RuleOptions const& options, bool queues);

/// If --vhost was typed, and a problem is about a queue in another vhost. `way` names how to see less.
void warn_of_findings_elsewhere(Context& context, std::vector<health::Finding> const& findings, std::string const& way);

} // namespace rmqha::cmd
