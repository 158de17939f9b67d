#pragma once

#include "setup/setup.hpp"

#include <string>
#include <vector>

namespace rmqha::setup {

struct TranslateOptions {
    std::string from;          ///< version of the broker that the set-up is of
    std::string to;            ///< version that shall take it
    bool quorum = false;       ///< queues that were mirrored become quorum queues, as far as they can
    bool offers_quorum = true; ///< the command has --quorum
};

/// Makes of a set-up what a newer version takes: without the keys and arguments that it refuses, or with those that
/// came in their place. Returns what is different now, a line each.
std::vector<std::string> translate(Desired& state, TranslateOptions const& options);

/// Whether one version is of an older series than the other: "3.10.8" than "4.0.5". Of an odd version, no.
bool is_older(std::string const& version, std::string const& than);

} // namespace rmqha::setup
