#pragma once

#include "health/findings.hpp"

#include <vector>

/// The one order of findings. It needs no earlier run: the broker's samples show what is new. Pure.
namespace rmqha::health {

/// By severity. Within one: trouble of nodes; queues that have just lost their consumers; other trouble that is going
/// on; backlogs that grow, the newest first; what can last for months; resting queues.
bool is_more_urgent(Finding const& a, Finding const& b);

/// Findings of equal urgency keep their order.
void sort_by_urgency(std::vector<Finding>& findings);

/// Whether it is a warning about a queue that nobody is expected to read, and that was not seen to grow.
bool is_resting(Finding const& finding);

} // namespace rmqha::health
