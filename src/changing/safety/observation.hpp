#pragma once

#include "base/clock.hpp"
#include "management/clients.hpp"
#include "safety/harms.hpp"

#include <functional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::session {
class Session;
}

/// Asks the management API what queues hold, and who uses them. A request that fails makes an answer less certain, and
/// does not throw. All of it throws Interrupted.
namespace rmqha::safety {

struct UseQuery {
    std::set<std::string> vhosts{};                        ///< empty: all
    base::milliseconds timeout = std::chrono::seconds(20); ///< of one round of requests
    /// How long to wait for statistics that may rule out a loss. Brokers collect them every 5 s, in up to three stages.
    base::milliseconds wait = std::chrono::seconds(20);
};

/// collect_stop_facts() of the session's cluster, from any thread. Throws Error(config) for unusable settings.
StopFacts collect_stop_facts(session::Session& session);

/// Fills in StopFacts::uses. Waits for statistics only where the answer for one of `steps` depends on them.
void add_uses(session::Session& session, StopFacts& facts, std::vector<StopQuestion> const& steps,
              UseQuery const& query = {});

/// What one step deletes, by the word of a single node. It is quicker than collect_stop_facts() and needs no tag, but
/// does not show whether queues stay available, or which vhosts this user may not see.
Harms deletions_by(session::Session& session, StopQuestion const& step, UseQuery const& query = {});

/// The same for closing these connections.
Harms deletions_by_closing(session::Session& session, std::vector<management::ClientConnection> const& connections);
/// The same for those of the current connections that `closes` chooses; see flow::current_connections().
Harms deletions_by_closing(session::Session& session, std::set<std::string> const& users,
                           std::function<bool(management::ClientConnection const&)> const& closes);

} // namespace rmqha::safety
