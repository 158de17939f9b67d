#pragma once

#include "session/session.hpp"

#include "base/clock.hpp"
#include "management/types.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace rmqha::base {
class Stop;
}

namespace rmqha::workload {

/// What a broker's node uses, and may use, that connections take of.
struct Node {
    management::NodeMemory memory;
    std::optional<std::uint64_t> free_files; ///< descriptors it may open besides those it has
};

/// What the nodes say of themselves.
struct Nodes {
    std::map<std::string, Node> nodes; ///< by Erlang name; those that run
    std::string problem;               ///< why some or all are not there; else empty
};

/// Asks the management API, which counts memory when asked. What cannot be had is no error. Throws Interrupted.
Nodes ask_nodes(session::Session& session, base::Stop const& stop, base::TimePoint deadline);

} // namespace rmqha::workload
