#pragma once

#include "migration/plan.hpp"

namespace rmqha::migration {

/// Throws Error(no) when a policy would drop messages from the spare queue that the classic `queue` keeps: its other
/// name may match other patterns. Pure.
void check_spare_policies(management::PolicyQueue const& queue, policy::Evaluator const& evaluator);

/// Throws Error(no) when `queue` would lose keys of its policy, because the plan's replacement is not set yet. Pure.
void check_split_policies(management::PolicyQueue queue, Plan const& plan, policy::Evaluator const& evaluator);

} // namespace rmqha::migration
