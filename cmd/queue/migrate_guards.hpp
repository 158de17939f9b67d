#pragma once

#include "cmd/cli/command.hpp"
#include "migration/plan.hpp"

#include <set>
#include <string>
#include <vector>

namespace rmqha::cmd {

/// Throws Error(no) when replacing these queues of the plan in place could lose messages, unless the risk is
/// `accepted`.
void check_in_place(Context& context, migration::Plan const& plan, std::vector<std::string> const& queues,
                    std::set<std::string> const& accepted);

} // namespace rmqha::cmd
