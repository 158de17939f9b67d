#pragma once

#include "site/drain.hpp"
#include "site/switchover.hpp"

namespace rmqha::site {

// Internal to src/site: what planned switches, disasters and rejoins share.

struct Handover {
    Pair& pair;
    Site& from;
    Site& to;
    SwitchOptions const& options;
};

/// Records that `to` is the active site. Keeps the permissions of the active site, if that answers.
Step decision_step(Handover const& handover, Phase phase);

void add_fence_hook(Handover const& handover, std::vector<Step>& steps);

/// Lets the clients in, and runs the hook.
void add_opening(Handover const& handover, std::vector<Step>& steps);

/// Delivers the copies at the active site until none is left.
void deliver_all_copies(Pair& pair, std::set<std::string> const& accepted, Outcome& outcome);

/// The buffers of a site from which the links of `downstream` consume. Pure.
std::vector<Place> buffers_of(Site& site, SiteFacts const& facts, SiteFacts const& downstream);

/// Throws Error(partial) if clients can still use the site.
void require_no_clients(Pair& pair, Site& site);

Switch plan_planned_switch(Handover const& handover);
Switch plan_disaster_switch(Handover const& handover);

} // namespace rmqha::site
