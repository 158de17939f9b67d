#pragma once

#include <map>
#include <string>
#include <vector>

namespace rmqha::membership {

/// A cluster as it is meant to be.
struct Blueprint {
    std::string name;
    std::vector<std::string> nodes;   ///< Erlang names; the others join the first, unless there is a cluster already
    std::vector<std::string> plugins; ///< that must be enabled; others may be, too
    std::string partition_handling = "pause_minority"; ///< until RabbitMQ 4.2: later versions have no choice
    std::map<std::string, std::string> settings{};     ///< of rabbitmq.conf: these win over all that is made here
};

/// The file of settings that every node gets. With it a node that has lost its disk finds its cluster again. `version`
/// is the node's: it does not start with keys that it does not know. Pure.
std::string settings_text(Blueprint const& cluster, std::string const& version);

} // namespace rmqha::membership
