#pragma once

#include "config/settings.hpp"
#include "failover/sightings.hpp"
#include "health/snapshot.hpp"

namespace rmqha::session {
class Session;
}

namespace rmqha::cmd {

struct SeenNodes {
    health::Snapshot snapshot;      ///< without queues; empty when nobody can be asked
    std::vector<std::string> names; ///< Erlang names, in the settings' order
};
/// What known_nodes() goes by, and the names that it finds. Throws as that does.
SeenNodes seen_nodes(session::Session& context, base::milliseconds timeout);

/// The settings with the Erlang names of their nodes, as far as they are known: as given; as the brokers tell; as they
/// told earlier. A single node that nobody names is the single member that is no other. Pure.
config::Settings with_names(config::Settings settings, health::Snapshot const& snapshot,
                            failover::Sightings const& earlier);

} // namespace rmqha::cmd
