#pragma once

#include "site/switch_steps.hpp"

// What a planned switch checks before it disconnects the clients. Internal to src/site.
namespace rmqha::site {

/// Fills in the question, the harms and the obstacles. Throws Error(no) for what has to be mended first.
void check_readiness(Handover const& handover, Procedure& procedure);

/// Those that `to` cannot declare are not movable. Pure.
std::vector<QueueCoverage> queues_to_move(SiteFacts const& from, SiteFacts const& to, Record const& record);

} // namespace rmqha::site
