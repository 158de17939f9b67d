#pragma once

#include "queues/listing.hpp"

namespace rmqha::session {
class Session;
}

namespace rmqha::queues {

/// Adds to the findings of these queues, which are of one vhost, what the audit, `policy lint` and the routes of their
/// dead letters have against them. Says on the console what it cannot check.
void add_harms(session::Session& session, std::vector<Listed>& queues);

} // namespace rmqha::queues
