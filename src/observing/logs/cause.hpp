#pragma once

#include "base/advice.hpp"
#include "logs/reader.hpp"
#include "logs/repeats.hpp"
#include "logs/timeline.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::logs {

enum class Certainty {
    certain,  ///< a node says so
    probable, ///< what the nodes say fits nothing else as well
    possible, ///< it is one explanation
};
std::string_view to_string(Certainty certainty);

/// What is behind some of a timeline.
struct Cause {
    std::string code; ///< stable: NETWORK-PARTITION, NODE-DIED, ...
    Certainty certainty = Certainty::certain;
    Time first;
    Time last;
    std::vector<std::string> nodes;    ///< those at which to look
    std::string summary;               ///< what happened
    std::vector<std::string> evidence; ///< what that is taken from, and what came of it
    base::Advice remedy;               ///< a command where there is one
};

/// What the rules judge. References stay the caller's.
struct Facts {
    std::vector<Episode> const& timeline; ///< by their beginning
    std::vector<std::string> const& nodes;
    std::vector<LogReport> const& logs;
    std::span<Repeat const> repeats{};

    std::string const& node_of(Episode const& episode) const { return nodes.at(episode.node); }
};

/// Rewrites a COOKIE-MISMATCH: `node`, one of its nodes, is the one whose cookie differs. It comes last among them.
void blame_cookie_on(Cause& cause, std::string const& node);

/// What the rules find, the likeliest root first: in the order of the rules, which goes from what keeps a node from
/// running over what parts nodes to what troubles clients, then certain before possible, then by time. What an earlier
/// rule explains has no cause of its own. Pure.
std::vector<Cause> causes_of(Facts const& facts);

} // namespace rmqha::logs
