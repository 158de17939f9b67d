#pragma once

#include "cmd/cli/options.hpp"

#include <string>
#include <vector>

namespace rmqha::cmd {

/// The conditions of a transfer::Selection.
inline Option add_where(Command command, std::vector<std::string>& conditions)
{
    return command.add_text("--where", conditions, "CONDITION",
                            "only messages that meet this condition, such as reason=expired, 'age>1h', "
                            "header.tenant=acme or body~timeout; repeat for more");
}

} // namespace rmqha::cmd
