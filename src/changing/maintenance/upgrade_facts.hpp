#pragma once

#include "health/collect.hpp"
#include "maintenance/upgrade.hpp"
#include "runner/runner.hpp"
#include "session/session.hpp"

namespace rmqha::maintenance {

/// Asks the cluster for all that an upgrade depends on, but for the files on its hosts. Ends by the options'
/// deadline; `snapshot` gets how the nodes answered. Throws as health::collect.
UpgradeFacts collect_upgrade_facts(health::CollectOptions options, http::Transport& transport, base::Stop const& stop,
                                   health::Snapshot& snapshot);

/// Of all vhosts; nothing if no delayed exchange is seen. Throws Interrupted.
std::optional<topology::Count> count_delayed_messages(session::Session& session);

/// Asks a node on its host for the global prefetch of all channels, unless the management API has reported it, which
/// that of RabbitMQ 4.2 does not. Leaves `facts` as they are when that fails. Throws Interrupted.
void add_channels_from_host(UpgradeFacts& facts, runner::Runner& runner, base::TimePoint deadline,
                            base::Stop const& stop);

} // namespace rmqha::maintenance
