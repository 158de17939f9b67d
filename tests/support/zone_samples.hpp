#pragma once

#include "support/stop_samples.hpp"
#include "zones/layout.hpp"

namespace rmqha::test {

/// Healthy nodes with these names, each in the zone of its first letter; Khepri, and no queues.
inline safety::StopFacts zone_facts(std::set<std::string> const& names = {"a1", "a2", "b1", "b2", "c1"})
{
    auto facts = stop_facts();
    auto& snapshot = facts.snapshot;
    facts.members = snapshot.running = names;
    snapshot.members = names;
    snapshot.khepri = true;
    snapshot.queues->clear();
    snapshot.nodes.clear();
    for (auto const& name : names) {
        auto& node = snapshot.nodes.emplace_back(healthy_node(1));
        node.name = node.address = name;
        node.view->running = names;
        node.configured_zone = name.substr(0, 1);
    }
    return facts;
}

/// A quorum queue that its first member leads.
inline health::Queue queue_on(std::vector<std::string> const& members)
{
    auto queue = healthy_queue("orders");
    queue.leader = members.front();
    queue.online = queue.members = members;
    return queue;
}

} // namespace rmqha::test
