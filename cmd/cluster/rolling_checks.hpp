#pragma once

#include "cmd/cluster/upgrade_question.hpp"

#include "runner/runner.hpp"
#include "safety/stop_answer.hpp"
#include "topology/difference.hpp"

#include <set>
#include <string>
#include <vector>

// What a rolling restart or upgrade requires before it stops the first node. Each throws Error.
namespace rmqha::cmd {

/// A member that nobody has configured would not be restarted.
void require_all_members(safety::StopFacts const& facts, std::vector<std::string> const& known);

/// `stopped`: the nodes that an unfinished upgrade has stopped.
void require_upgradable(Context& context, UpgradeQuestion question, release::Version const& to,
                        std::set<std::string> const& stopped);

void refuse_upgrade_of_pods(runner::Runner const& runner, std::string const& node, std::string const& to);

/// Returns the nodes that rmqha does not drain: a preStop hook does, or there is no room for the tool. Throws Error(no)
/// if a node would lose its data when it stops.
std::set<std::string> inspect_containers(Context& context, runner::Runner& runner,
                                         std::vector<std::string> const& nodes, bool for_script);

/// A plan is shown even if the hosts cannot be reached.
/// Returns an obstacle for each node of which it is not known whether it will start with the same data.
std::vector<topology::Obstacle> require_restartable(Context& context, runner::Runner& runner,
                                                    std::vector<safety::StopQuestion> const& stops, bool is_plan);

} // namespace rmqha::cmd
