#include "topology/deletion.hpp"

#include <algorithm>

namespace rmqha::topology {

std::vector<Difference> differences_by_deleting(Topology const& topology, std::vector<std::string> const& queues)
{
    std::vector<Object> objects;
    objects.reserve(queues.size());
    for (auto const& name : queues) {
        objects.push_back({Kind::queue, name});
    }
    auto rest = topology;
    remove(rest, objects);
    Model const before(topology);
    auto found = differences(before, Model(std::move(rest)));
    auto const add_unknown = [&](Object const& object, std::vector<Unknown> unknown, std::string const& key) {
        std::erase_if(unknown, [&](Unknown const& one) { return one.key != key; });
        for (auto& one : unknowns_of(object, unknown)) {
            one.vhost = topology.vhost;
            found.push_back(std::move(one));
        }
    };
    std::set<std::string> sources;
    for (auto const& object : objects) {
        if (auto const* const queue = before.queue(object.name)) {
            add_unknown(object, before.behavior(*queue).unknown, "plugin-queue");
        }
        for (auto const* const binding : before.bindings_to(object)) {
            sources.insert(binding->source);
        }
    }
    for (auto const& name : sources) {
        if (auto const* const exchange = before.exchange(name)) {
            add_unknown({Kind::exchange, name}, before.behavior(*exchange).unknown, exchange->type);
        }
    }
    return found;
}

} // namespace rmqha::topology
