#pragma once

#include "orchestrator/facts.hpp"

namespace rmqha::session {
class Session;
}

namespace rmqha::cmd {

/// Of the context's nodes, within a few seconds; empty if they run on hosts. Throws only Interrupted.
orchestrator::Facts orchestrator_facts(session::Session& session, orchestrator::Depth depth);

/// For a command that shows no nodes, or has reached none.
void warn_of_obstacles(session::Session& session, orchestrator::Facts const& facts);

} // namespace rmqha::cmd
