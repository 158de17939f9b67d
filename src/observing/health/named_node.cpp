#include "health/named_node.hpp"

namespace rmqha::health {

std::vector<base::NodeIdentity> identities_of(Snapshot const& snapshot)
{
    std::vector<base::NodeIdentity> identities;
    identities.reserve(snapshot.nodes.size());
    for (Node const& node : snapshot.nodes) {
        identities.push_back({.name = node.name, .address = node.address});
        auto const digit = node.name.find_first_of("123456789");
        if (!snapshot.reach.local.empty() && digit != std::string::npos) { // its nodes are rabbit1 to rabbit9
            identities.back().number = node.name[digit] - '0';
        }
    }
    return identities;
}

Node const& named_node(Snapshot const& snapshot, std::string const& word)
{
    return snapshot.nodes[base::resolve_node(identities_of(snapshot), word).value()];
}

} // namespace rmqha::health
