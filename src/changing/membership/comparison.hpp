#pragma once

#include "base/told.hpp"
#include "membership/form.hpp"

#include <string>
#include <vector>

namespace rmqha::membership {

/// One thing that a cluster's file declares, beside what some of the nodes have.
struct Comparison {
    std::string what; ///< "member", "running", "starts at boot", "plugin NAME", or a key of rabbitmq.conf
    std::string declared;
    base::Told<std::string> found;
    std::vector<std::string> nodes; ///< all that have this value

    bool matches() const { return found == declared; }
};

/// The blueprint beside the nodes: membership, plugins, then settings. Settings are those in the file that `form`
/// writes on each host, as far as the node reads and uses them; the ones that it adds by itself are listed only where
/// they differ. Passwords are hidden. Pure.
std::vector<Comparison> compare(Blueprint const& cluster, FormFacts const& facts);

} // namespace rmqha::membership
