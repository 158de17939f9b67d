#pragma once

#include "management/request.hpp"
#include "setup/plan.hpp"

#include <string>
#include <vector>

namespace rmqha::setup {

enum class StepKind {
    request,
    deletion,   ///< of a queue, an exchange or a vhost
    binding,    ///< over AMQP, since JSON cannot carry its arguments; it has no request
    parameters, ///< starts shovels and federation links
    grant,      ///< permissions that must not be given without their topic permissions
    interim,    ///< permissions without which the later steps would widen a user's rights: see rights.hpp
};

/// What makes, changes or deletes something.
struct Step {
    StepKind kind = StepKind::request;
    management::Write write{};
    std::vector<Object> objects{};                  ///< that it is about; several only when they are imported together
    std::optional<std::uint64_t> agreed_messages{}; ///< the most that a deletion may take along
    bool needs_amqp = false;                        ///< to restore what a deletion takes along
};

Step import_step(std::vector<Object> objects, std::string const& version);

/// Makes one exchange, queue, binding or parameter, which takes no administrator.
Step declare_step(Object const& object, std::string const& version);

/// Where the bindings between the two ends of this one are listed.
std::string bindings_path(Identity const& binding);

/// All that a plan takes, in order. Policies are changed after the first part, or after the second.
struct Steps {
    std::vector<Step> first;  ///< vhosts, users, permissions, global parameters, higher limits
    std::vector<Step> second; ///< new exchanges, queues and bindings; then replacements; see also rights.hpp
    std::vector<Step> third;  ///< parameters; then deletions; then lower limits
    std::vector<Step> last;   ///< gives the user back its own permissions; also when others before were not taken
};

/// The broker lets the user of the options delete queues only with permissions in their vhost, and gives it some in
/// each vhost that it makes. Afterwards it has those that the files want, or had before.
Steps steps_of(Plan const& plan, Desired const& desired, Desired const& actual, PlanOptions const& options);

} // namespace rmqha::setup
