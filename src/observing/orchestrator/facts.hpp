#pragma once

#include "runner/runner.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

/// What Kubernetes or Docker wants of the nodes, where that is the obstacle, and the commands that remove it.
namespace rmqha::orchestrator {

struct Facts {
    std::optional<runner::StatefulSet> set{};
    std::map<std::string, runner::SetMember> members{};    ///< of that set, by node
    std::map<std::string, runner::Container> containers{}; ///< by node, of those that have one
    std::string gap{};                                     ///< why something could not be read; empty: all could

    /// Null if the node is in no StatefulSet, or that is not known.
    runner::SetMember const* member(std::string const& node) const;
};

enum class Depth { set, containers };

/// Asks nothing for nodes on hosts. Throws only Interrupted.
Facts collect(runner::Runner& runner, std::vector<std::string> const& nodes, Depth depth, base::TimePoint deadline,
              base::Stop const& stop);

} // namespace rmqha::orchestrator
