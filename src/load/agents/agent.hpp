#pragma once

#include "agents/post.hpp"

#include <functional>
#include <string>

namespace rmqha::agents {

struct AgentWorld {
    Reach reach;
    base::Stop& stop;
    std::function<void(std::string const&)> note; ///< what it does, and what happens to its connections; any thread
};

/// Waits until a run wants an agent of the group, and does its part in it. Runs that are gone by then, called off
/// before they begin, or of another release are passed over. Throws base::Error for what keeps it from waiting or ended
/// its part (which the run is told, too), Interrupted.
void take_part(std::string const& group, AgentWorld const& world);

/// After an error of take_part(): returns once it can be tried again. Throws Error(denied) when the cluster has refused
/// the agent for a quarter of a minute, as after a change of its password; Interrupted.
void come_back(std::string const& group, AgentWorld const& world);

} // namespace rmqha::agents
