#pragma once

#include "deploy/cluster.hpp"

namespace rmqha::deploy {

/// The settings by which nodes of these names find each other, also one that has lost its disk: keys with their values.
std::vector<std::pair<std::string, std::string>> peer_settings(std::vector<std::string> const& nodes,
                                                               release::Version const& version);

/// Whether its nodes have a choice of what to do in a network partition.
bool handles_partitions(release::Series series);

/// A rabbitmq.conf that all nodes share.
std::string broker_conf(Cluster const& cluster);

// Parts of it, for those who add them to another.
std::string queue_settings(Cluster const& cluster);
std::string disk_setting(Cluster const& cluster); ///< needs cluster.memory

/// The file enabled_plugins.
std::string enabled_plugins(Cluster const& cluster);

/// A file for rabbitmq.conf's folder conf.d: the first user of a new cluster, in place of "guest".
std::string administrator_conf(Secrets const& secrets);

} // namespace rmqha::deploy
