#pragma once

#include "membership/dissolve.hpp"
#include "membership/form.hpp"
#include "membership/work.hpp"

#include <optional>

namespace rmqha::membership {

/// Asks the hosts for all that FormFacts have; each question costs a second of processor time. Throws Error when
/// something is not known, and Interrupted.
FormFacts look_for_form(Blueprint const& cluster, recover::Lookout& lookout, procedure::World const& world);
/// Asks the running nodes which settings they use, and whether they were started after those were written.
void add_running_settings(FormFacts& facts, procedure::World const& world);

struct Formed {
    procedure::Outcome outcome;
    std::vector<std::string> not_restarted; ///< nodes that were not seen to have booted with their settings
};

/// Makes the nodes one cluster, as the blueprint has it. Throws as procedure::run() does; Interrupted between two
/// steps.
Formed form(Blueprint const& cluster, JoinWanted const& wanted, procedure::World const& world);

/// The steps of form(), as far as they can be foreseen.
std::vector<procedure::Decision> plan_form(Blueprint const& cluster, JoinWanted const& wanted,
                                           procedure::World const& world);

/// Ends the cluster of these nodes, and deletes all that it has.
procedure::Outcome dissolve(std::vector<std::string> const& nodes, procedure::World world);
std::vector<procedure::Decision> plan_dissolve(std::vector<std::string> const& nodes, procedure::World const& world);

} // namespace rmqha::membership
