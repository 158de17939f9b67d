#pragma once

#include "cmd/cli/options.hpp"

#include <string>
#include <vector>

namespace rmqha::transfer {
struct Misreading;
}

namespace rmqha::cmd {

/// The conditions of a transfer::Selection.
struct Where {
    std::vector<std::string> conditions;
    bool is_literal = false;

    /// None with --literal. Throws Error(usage) for a wrong condition.
    std::vector<transfer::Misreading> misreadings() const;
};

/// Also adds --literal, and a warning for each misreading.
Option add_where(Command command, Where& where);

} // namespace rmqha::cmd
