#pragma once

#include "base/advice.hpp"
#include "runner/runner.hpp"

namespace rmqha::incident {

/// Why a node cannot connect to a peer.
struct Blockage {
    enum class Kind { unresolved, closed, unregistered };
    std::string node;
    std::string peer;
    Kind kind = Kind::closed;
    unsigned port = 0;
    std::string error{}; ///< in Erlang's words: "nxdomain", "timeout"
};

/// Both are about Blockage::node, without naming it first. Pure.
std::string reason_of(Blockage const& blockage);
base::Advice remedy_of(Blockage const& blockage);

struct Reach {
    std::vector<Blockage> blockages{};
    std::uint64_t bytes = 0; ///< that the node has read and written since it started
};

/// Has the node resolve the names of its peers, and try their ports. It may be booting. Nothing if it does not answer.
/// Throws Error if its host cannot be asked, and Interrupted.
std::optional<Reach> try_peers(runner::Runner& runner, std::string const& node, std::vector<std::string> const& peers,
                               base::TimePoint deadline, base::Stop const& stop);

} // namespace rmqha::incident
