#pragma once

#include "health/collect.hpp"
#include "maintenance/upgrade.hpp"
#include "runner/runner.hpp"

#include <string_view>

namespace rmqha::maintenance {

/// Asks the cluster for all that an upgrade depends on, but for the settings of rabbitmq.conf. Ends by the options'
/// deadline; `snapshot` gets how the nodes answered. Throws as health::collect.
UpgradeFacts collect_upgrade_facts(health::CollectOptions options, http::Transport& transport, base::Stop const& stop,
                                   health::Snapshot& snapshot);

/// All that the text of a rabbitmq.conf sets, in its order, with its secrets. Pure.
std::vector<Setting> settings_in(std::string const& node, std::string_view conf);

/// Of the text of a rabbitmq.conf, what some release no longer takes. Nothing else is kept: it holds secrets. Pure.
std::vector<Setting> removed_settings(std::string const& node, std::string_view conf);

/// The same of every node, which reads its files itself. Throws Interrupted.
Answer<std::vector<Setting>> read_settings(runner::Runner& runner, std::vector<std::string> const& nodes,
                                           base::TimePoint deadline, base::Stop const& stop);

} // namespace rmqha::maintenance
