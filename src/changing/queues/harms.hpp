#pragma once

#include "management/types.hpp"
#include "queues/listing.hpp"

namespace rmqha::session {
class Session;
}

namespace rmqha::queues {

/// The policies of one vhost, and the release whose rules apply to them.
struct VhostPolicies {
    std::string version;
    std::vector<management::Policy> all;
};

/// Adds to the findings of these queues, which are of one vhost, what the audit, `policy lint` and the routes of their
/// dead letters have against them. Says on the console what it cannot check. Returns the policies, if it read them.
std::optional<VhostPolicies> add_harms(session::Session& session, std::vector<Listed>& queues);

} // namespace rmqha::queues
