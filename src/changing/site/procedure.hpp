#pragma once

#include "safety/harms.hpp"
#include "site/fence.hpp"
#include "site/pair.hpp"
#include "topology/difference.hpp"

#include <functional>

namespace rmqha::site {

/// What a switch or a rejoin has done.
struct Outcome {
    std::uint64_t moved = 0;                  ///< into the queues of the active site
    std::uint64_t set_aside = 0;              ///< at the site that has rejoined
    std::uint64_t undelivered = 0;            ///< see count_undelivered()
    std::vector<std::string> missing_users{}; ///< whose clients the active site cannot admit
};

/// Each step looks at the brokers first, and can be repeated.
struct Step {
    std::string name; ///< for the journal and JSON
    std::string text; ///< "fence the clients of site "east""
    std::function<void(Outcome&)> work;
};

/// A switch or a rejoin, from where the record says that it stands. Its steps refer to the pair that it was made for.
struct Procedure {
    std::string target;                     ///< the site that is active afterwards
    std::vector<Step> steps{};              ///< none: there is nothing to do
    std::vector<Site*> sites{};             ///< that it locks
    std::string question{};                 ///< empty if it was agreed to in an earlier run
    std::function<safety::Harms()> harms{}; ///< of its fence, now; null as the question is empty
    std::vector<topology::Obstacle> obstacles{};
    bool is_rejoin = false;
};

/// Takes the steps under the lock, with a note and a journal line for each. Throws Error, whose hint says how to go on.
Outcome run(Pair& pair, Procedure const& procedure);

/// A step that only changes the phase of the record.
Step phase_step(Pair& pair, Phase phase, std::string text);

/// After a disaster, it also takes in the vhosts that the standby never got.
FenceScope fence_scope_of(Pair& pair, Site& site);
/// Throws Error.
void fence_site(Pair& pair, Site& site);
Step fence_step(Pair& pair, Site& site);

} // namespace rmqha::site
