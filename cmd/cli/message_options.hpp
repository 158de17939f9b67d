#pragma once

#include "cmd/cli/options.hpp"

#include <string>
#include <vector>

namespace rmqha::cmd {

/// The conditions of a transfer::Selection.
struct Where {
    std::vector<std::string> conditions;
    bool is_literal = false;
};

/// Also adds --literal, without which a doubtful condition is refused.
Option add_where(Command command, Where& where);

} // namespace rmqha::cmd
