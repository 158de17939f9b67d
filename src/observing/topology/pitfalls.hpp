#pragma once

#include "policy/pitfalls.hpp"
#include "policy/plan.hpp"
#include "topology/difference.hpp"

#include <set>
#include <string>
#include <vector>

// Settings that the broker accepts, and that lose messages or have no effect, as differences that need --accept. Pure.
namespace rmqha::topology {

/// Those that these changes bring into policies.
std::vector<Difference> policy_pitfalls(std::vector<policy::Change> const& changes);

/// Those of a new queue's own arguments. `policies` may supply what an argument needs.
std::vector<Difference> argument_pitfalls(policy::PolicyQueue const& queue, policy::Evaluator const& policies);

/// `owner` sends its dead letters, or as an exchange its unroutable messages, to an exchange that does not exist.
Difference missing_exchange(Object const& owner, std::string const& exchange, std::string const& vhost);

/// Throws Error(no), with the whole text, at the first of them that is not accepted.
void refuse_pitfalls(std::vector<Difference> const& pitfalls, std::set<std::string> const& accepted);

} // namespace rmqha::topology
