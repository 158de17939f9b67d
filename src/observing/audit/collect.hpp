#pragma once

#include "audit/facts.hpp"

#include "health/collect.hpp"

namespace rmqha::audit {

/// Asks the cluster all that the rules judge by: its health, as health::collect() does, within the first half of the
/// time, then one of the nodes that answered for everything else, and another when that one falls silent. Ends by
/// `options.deadline`; what was not answered by then is a Problem. `now`, environments, `deep` and zones are left to
/// the caller. Throws as health::collect() does.
Facts collect(health::CollectOptions options, http::Transport& transport, base::Stop const& stop);

/// Removes what is in other vhosts than these, which the user must be known to see. Pure.
void narrow(Facts& facts, std::set<std::string> const& vhosts);

} // namespace rmqha::audit
