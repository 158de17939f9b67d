#pragma once

#include "policy/plan.hpp"
#include "session/management.hpp"

namespace rmqha::topology {

/// What the queues lose by these limits: see policy::losses_of(). What could not be counted is not known.
std::vector<policy::Loss> count_losses(session::Session& session, session::Management& api,
                                       std::vector<policy::Loss> limits);

} // namespace rmqha::topology
