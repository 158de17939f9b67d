#pragma once

#include "session/session.hpp"

#include <optional>

namespace rmqha::session {

/// Whether both name the same vhost, and a node by the same host and port. Pure.
bool share_a_node(config::Settings const& a, config::Settings const& b);

/// Whether an exclusive queue may be declared for a moment, where the IDs of two clusters do not tell them apart.
enum class Probe { allowed, forbidden };

/// Whether both lead to the same vhost of the same cluster, whatever the hosts are called. Nothing when that cannot be
/// found out. Throws Error when one of them cannot be reached.
std::optional<bool> same_vhost(Session& a, Session& b, Probe probe = Probe::allowed);

} // namespace rmqha::session
