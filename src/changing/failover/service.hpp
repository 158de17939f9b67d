#pragma once

#include "alerts/sending.hpp"
#include "failover/actor.hpp"
#include "failover/controller.hpp"
#include "session/session.hpp"

namespace rmqha::failover {

/// How `failover run` watches the nodes, and what it does.
struct ServiceOptions {
    base::milliseconds interval = std::chrono::seconds(5);
    ControllerOptions controller;
    bool no_wait_for_replicas = false;
    bool no_rebalance = false;
    bool alone = false;
    bool once = false;
    ActOptions acts;
    alerts::Receivers alerts;
};

/// Looks at the nodes, decides and acts, until a stop: throws Interrupted then. With --dry-run it only tells.
[[noreturn]] void run_service(session::Session& session, ServiceOptions const& options);

/// The same once, for cron: whether all nodes are up. What it saw is remembered for the next time.
bool look_once(session::Session& session, ServiceOptions const& options);

} // namespace rmqha::failover
