#pragma once

#include "cmd/cli/alerts.hpp"
#include "cmd/cli/rules.hpp"

#include "health/scope.hpp"

#include <optional>
#include <string>
#include <vector>

namespace rmqha::cmd {

enum class CheckFormat { nagios, json, prometheus };

struct CheckOptions {
    std::vector<std::string> checks;
    CheckFormat format = CheckFormat::nagios;
    health::Severity unreachable_as = health::Severity::critical;
    RuleOptions rules;
    alerts::Receivers alerts;
    std::optional<base::milliseconds> mirror_sync_delay_max;
    base::milliseconds observe{};
    std::string textfile;
    std::string state_file;
    int runs = 1;
    bool logs = false;
    bool changes_only = false;
    std::vector<std::string> queues;
    std::string pattern;
};

/// `options` must live as long as the option tree.
void add_check_options(Command command, CheckOptions& options);

/// Throws Error(usage) when options ask for what others would have to give.
void check(CheckOptions const& options);

/// Empty if the whole cluster is checked. `vhost` is for queues when no --only-vhost is given.
std::optional<health::Scope> scope_of(CheckOptions const& options, std::string const& vhost);

/// Warns of typed thresholds that none of the chosen checks reads.
void warn_of_unused_thresholds(Context& context, std::vector<health::Check> const& checks);

/// Whose runs are compared, for health::CheckStateFile: those that ask these nodes with the same options, whatever else
/// shares the file. A run that finds something else, or tells others, must not take news from them. Pure.
std::string state_key(std::vector<config::Node> const& nodes, CheckOptions const& options,
                      std::string const& vhost = "/");

} // namespace rmqha::cmd
