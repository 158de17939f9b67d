#include "migration/reach.hpp"

#include <map>
#include <set>

namespace rmqha::migration {

using topology::Kind;
using topology::Object;

namespace {

/// An alternate exchange leads to the exchange that has it, and back.
std::multimap<std::string, std::string> alternates_in(topology::Model const& model)
{
    std::multimap<std::string, std::string> pairs;
    for (auto const& exchange : model.topology().exchanges) {
        if (auto const alternate = model.behavior(exchange).alternate_exchange) {
            pairs.emplace(exchange.name, *alternate);
            pairs.emplace(*alternate, exchange.name);
        }
    }
    return pairs;
}

/// A federation link makes its own exchanges again.
bool can_come_along(topology::Exchange const* exchange)
{
    return exchange != nullptr && !exchange->arguments.contains("x-internal-purpose");
}

} // namespace

Reach reach_of(topology::Model const& model, std::vector<std::string> const& queues)
{
    auto const alternates = alternates_in(model);
    std::set<std::string> const chosen(queues.begin(), queues.end());
    std::vector<Object> open;
    open.reserve(queues.size());
    for (auto const& name : queues) {
        open.push_back({Kind::queue, name});
    }
    Reach reach;
    for (std::set<Object> seen; !open.empty();) {
        auto const object = std::move(open.back());
        open.pop_back();
        if (!seen.insert(object).second) {
            continue;
        }
        if (object.kind == Kind::exchange) {
            if (!can_come_along(model.exchange(object.name))) {
                continue;
            }
            reach.exchanges.push_back(model.exchange(object.name));
            for (auto const* const binding : model.bindings_from(object.name)) {
                open.push_back(binding->destination);
            }
            for (auto [one, end] = alternates.equal_range(object.name); one != end; ++one) {
                open.push_back({Kind::exchange, one->second});
            }
        } else if (auto const* const queue = model.queue(object.name); queue == nullptr) {
            continue;
        } else {
            bool const companion =
                (queue->type == "quorum" || queue->type == "stream") && owner_of(*queue) == topology::Owner::nobody;
            if (!chosen.contains(queue->name)) {
                (companion ? reach.companions : reach.left_behind).push_back(queue);
                if (!companion) {
                    continue;
                }
            }
            if (auto const dead = model.dead_letters(*queue)) {
                open.push_back(dead->exchange.empty() ? Object{Kind::queue, dead->routing_key.value_or("")}
                                                      : Object{Kind::exchange, dead->exchange});
            }
        }
        for (auto const* const binding : model.bindings_to(object)) {
            if (can_come_along(model.exchange(binding->source))) {
                reach.bindings.push_back(binding);
                open.push_back({Kind::exchange, binding->source});
            }
        }
    }
    return reach;
}

} // namespace rmqha::migration
