#pragma once

#include "setup/changer.hpp"

#include <string>
#include <vector>

namespace rmqha::cmd {

class Context;

/// Shows what would be done, as a page or JSON, after the notes. `objections` still need --accept.
void answer_plan(Context& context, setup::SetupComparison const& compared, std::vector<std::string> const& notes = {},
                 std::vector<topology::Difference> const& objections = {});

/// Shows what was done. Throws Error(partial) when something was refused.
void answer_done(Context& context, setup::SetupComparison const& compared, std::vector<setup::Refusal> const& refusals,
                 std::vector<std::string> const& notes = {});

} // namespace rmqha::cmd
