#pragma once

#include "cmd/cli/options.hpp"

namespace rmqha::cmd {

// The commands of `cluster` that have a file of their own.

void add_cluster_init(Command cluster); ///< files for Docker Compose, Kubernetes, hosts of one's own
void add_cluster_secure(Command cluster);
void add_cluster_form(Command cluster);
void add_cluster_dissolve(Command cluster);
void add_cluster_tls(Command cluster);
void add_cluster_tls_install(Command tls);
void add_cluster_join(Command cluster);
void add_cluster_forget(Command cluster);
void add_cluster_upgrade_check(Command cluster);
void add_cluster_enable_flags(Command cluster);
void add_cluster_drain(Command cluster);   ///< and revive
void add_cluster_rolling(Command cluster); ///< rolling-restart and rolling-upgrade

} // namespace rmqha::cmd
