#pragma once

#include "health/findings.hpp"
#include "policy/targets.hpp"

namespace rmqha::audit {

/// What the audit and `policy lint` find of one queue that loses or strands its messages, the worst first; no advice.
/// `policies` are those of its vhost. Pure.
std::vector<health::Finding> harms_of(health::Queue const& queue, std::string const& version,
                                      std::vector<management::Policy> const& policies, policy::Targets const& targets);

} // namespace rmqha::audit
