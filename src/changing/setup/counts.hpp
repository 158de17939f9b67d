#pragma once

#include "setup/plan.hpp"
#include "topology/counter.hpp"

namespace rmqha::setup {

/// Counts the messages of the queues and vhosts that the plan deletes or replaces, and their consumers and connections.
void count_deletions(session::Session& session, session::Management& api, Plan& plan, std::string const& version);

/// Of one queue or vhost; one that does not exist has none.
topology::Count count_messages(topology::Counter& counter, Identity const& id,
                               topology::CountOptions const& options = {});

} // namespace rmqha::setup
