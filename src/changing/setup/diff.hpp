#pragma once

#include "setup/comparison.hpp"

#include <variant>

namespace rmqha::setup {

/// A file, or what a cluster has.
using DiffSide = std::variant<Setup, Desired>;

/// Every difference between two set-ups, as changes from the first to the second; swapping them reverses each. What a
/// file leaves out counts as it would be on a new object. What belongs to clients and plugins is ignored. Throws
/// Error(data) as expanded() does. Pure but for the salt of passwords. With `only_vhosts`, see keep_vhosts(); throws
/// Error(no) for one that neither side has.
SetupComparison diff_of(DiffSide before, DiffSide after, std::set<std::string> const& only_vhosts = {});

} // namespace rmqha::setup
