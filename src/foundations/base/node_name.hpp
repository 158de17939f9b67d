#pragma once

#include "base/error.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::base {

/// What a node can be called. Each part may be missing.
struct NodeIdentity {
    std::string name{};    ///< Erlang name: "rabbit@a"
    std::string address{}; ///< as configured: "a:5672"
    int number = 0;        ///< in a local cluster, from 1
};

struct ResolveOptions {
    bool allow_unknown = false;     ///< return nothing instead of throwing when no node matches
    bool exact = false;             ///< accept no short forms
    ExitCode code = ExitCode::data; ///< of the errors
};

/// Index of the node that a user means by `word`: its name, address or number; else a short form that only one node
/// has, which is the part before or after the "@", or the host without the port. Throws Error that lists the nodes if
/// none matches, or the candidates if several do. Pure.
std::optional<std::size_t> resolve_node(std::vector<NodeIdentity> const& nodes, std::string const& word,
                                        ResolveOptions const& options = {});

/// Whether `word` is `label` ("rabbit@a" or "a:5672") or one of its short forms. Pure.
bool may_mean(std::string const& word, std::string const& label);

} // namespace rmqha::base
