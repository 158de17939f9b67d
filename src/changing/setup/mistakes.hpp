#pragma once

#include "setup/comparison.hpp"

// What the broker accepts in a user's own definitions, though it cannot be what the user wants.
namespace rmqha::setup {

struct MistakeOptions {
    bool allow_unknown = false; ///< arguments and tags are meant as they are spelt
};

/// Looks only at what the plan brings in, so a file that has been applied passes. Throws Error(usage) for an argument
/// or tag that looks misspelt. Adds an objection for each setting that loses messages or has no effect. Pure.
void check_for_mistakes(SetupComparison& compared, ClusterState const& actual, MistakeOptions const& options);

} // namespace rmqha::setup
