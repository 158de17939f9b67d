#pragma once

#include "base/clock.hpp"
#include "runner/runner.hpp"
#include "safety/stop_facts.hpp"

#include <optional>
#include <string>

namespace rmqha::maintenance {

/// What the node does in a partition: only its own tools report it. Nothing when they do not. Throws Interrupted.
std::optional<std::string> ask_for_partition_handling(runner::Runner& runner, std::string const& node,
                                                      base::TimePoint deadline, base::Stop const& stop);

/// Asks the brokers for all that `failover can-stop` judges by, as often as wanted. Not thread-safe.
class Brokers {
public:
    /// What it acts in; outlives it.
    struct World {
        http::Transport& transport;
        runner::Runner& runner;
        base::Clock& clock;
        base::Stop const& stop;
    };

    /// The options' nodes have their Erlang names; their deadline is not used.
    Brokers(health::CollectOptions options, World world) : m_options(std::move(options)), m_world(world) {}

    /// Nodes that do not answer are part of it. Throws Interrupted.
    safety::StopFacts ask();
    /// Before a node is stopped: see http::Transport::disconnect().
    void disconnect();

private:
    health::CollectOptions m_options;
    World m_world;
    std::optional<std::string> m_partition_handling; ///< only nodes' own tools report it
    bool m_asked = false;
};

} // namespace rmqha::maintenance
