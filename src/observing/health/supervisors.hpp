#pragma once

#include "health/findings.hpp"

#include <functional>

namespace rmqha::runner {
struct StatefulSet;
}
namespace rmqha::session {
class Session;
}
namespace rmqha::usage {
struct Facts;
}

/// What Kubernetes, Docker or systemd knows of the nodes that are up, and the nodes themselves do not.
namespace rmqha::health {

enum class Supervisors { none, of_containers, all };

/// Fills in Node::readiness and Node::hard_memory_limit, or adds their gaps. Throws only Interrupted.
using AskSupervisors = std::function<void(Snapshot&, Supervisors, base::TimePoint deadline, base::Stop const&)>;

/// For the session's nodes. It asks nobody if the context does not say how to reach their hosts or pods.
AskSupervisors supervisors_of(session::Session& session);

/// Asks them for the memory limits alone.
void add_hard_limits(session::Session& session, usage::Facts& facts, base::TimePoint deadline);

/// Of a ready pod, if the Services for clients have all been narrowed to something else, as a recovery does. Pure.
std::optional<runner::Readiness> exclusion_of(std::string const& pod, runner::StatefulSet const& set);

/// Why it is not known whether the nodes are ready; null if it is. Pure.
Gap const* readiness_gap(Snapshot const& snapshot);

/// Whether a command that has started the node is to wait for it yet. Pure.
bool is_awaited(Node const& node, Snapshot const& snapshot);

/// NODE-NOT-READY. Appends.
void add_readiness_finding(Node const& node, std::vector<Finding>& out);

} // namespace rmqha::health
