#pragma once

#include "cmd/cli/differences.hpp"

#include "drill/fault.hpp"

#include <string>
#include <vector>

namespace rmqha::cmd {

class Context;

/// What --fault takes: "all", and every kind of a node's fault.
std::vector<std::string> fault_words();
/// The kinds that such words mean; "all" is each that the context's nodes allow, once. Throws Error(usage) for other
/// words, and for a pause of pods.
std::vector<drill::FaultKind> named_faults(Context& context, std::vector<std::string> const& words);

/// The way to break the context's nodes with these faults; null if none needs it. Unless in a dry run, throws Error(no)
/// if it leads to other nodes, or to containers that do not survive a restart.
std::unique_ptr<runner::Runner> runner_for_faults(Context& context, std::vector<drill::FaultKind> const& faults);

/// The question before a cluster is broken: `what`, or none for one that `rmqha cluster up` made.
std::string breaking_question(Context& context, std::string const& what);

/// What a person is asked before a drill: which node is broken, how, how often and long, and what that costs. Pure.
struct DrillQuestion {
    std::string node;
    std::vector<drill::FaultKind> faults;
    std::string command; ///< in place of them; empty: none
    int rounds = 1;
    base::milliseconds hold{0};
};
std::string text_of(DrillQuestion const& question);

} // namespace rmqha::cmd
