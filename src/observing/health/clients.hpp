#pragma once

#include "health/answers.hpp"
#include "health/client_limits.hpp"
#include "management/clients.hpp"

#include <vector>

namespace rmqha::health {

class Asker;

/// Whether all clients together do so much that one of them may be beyond the limits. Pure.
bool may_exceed(management::ClientTotals const& totals, ClientLimits const& limits);
/// Whether so many deliveries are repeats that some messages go round in circles. Pure.
bool repeats_itself(management::ClientTotals const& totals, ClientLimits const& limits);

/// By user and address, those with the most connections first. Pure.
std::vector<Client> clients_of(std::vector<management::ConnectionUse> const& connections,
                               std::vector<management::ChannelUse> const& channels);

/// Fills in who the clients are, when the totals leave something to explain. Throws Interrupted.
void ask_for_clients(ClusterAnswers& cluster, ClientLimits const& limits, Asker& asker);

} // namespace rmqha::health
