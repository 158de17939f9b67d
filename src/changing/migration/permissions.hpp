#pragma once

#include "amqp/failure.hpp"
#include "session/amqp.hpp"
#include "topology/topology.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

// Whether the user may replace queues in place. Nothing here changes the broker.
namespace rmqha::migration {

/// The broker's refusal, unless the user may read and write the queue and its spare queue, and make these bindings.
std::optional<amqp::Failure> binding_refusal(session::Amqp& amqp, std::string const& queue,
                                             std::vector<topology::Binding> const& bindings);

/// Those of `queues` that the user may not replace, each with the reason. Only an administrator can read its
/// permissions; for any other user they are probed with requests that have no effect.
std::map<std::string, std::string> missing_permissions(session::Session& session, topology::Topology const& vhost,
                                                       std::vector<std::string> const& queues);

/// A full sentence.
std::string needed_permissions(std::string const& queue);

/// Error(denied), for a run that has not begun.
base::Error permission_error(std::string const& queue, std::string const& reason);

} // namespace rmqha::migration
