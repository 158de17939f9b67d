#pragma once

#include "policy/plan.hpp"
#include "session/management.hpp"
#include "session/session.hpp"

namespace rmqha::policy {

/// What the queues lose by these limits: see losses_of(). Asks the management API, whose figures may be seconds old,
/// and the queues themselves, a few seconds at most; what nobody said is not known.
std::vector<Loss> count_losses(session::Session& session, session::Management& api, std::vector<Loss> limits);

} // namespace rmqha::policy
