#include "setup/reach.hpp"

#include "base/json.hpp"
#include "base/units.hpp"
#include "setup/topologies.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::setup {

std::vector<topology::Difference> pruned_in_use(Plan const& plan, Desired const& actual)
{
    std::set<Identity> bound;
    for (auto const& object : actual.unmanaged) {
        if (object.id.kind == Kind::binding) {
            bound.insert({.kind = Kind::exchange, .vhost = object.id.vhost, .names = {object.id.names.front()}});
        }
    }
    std::vector<topology::Difference> found;
    for (auto const& change : plan.changes) {
        auto const& id = subject(change);
        auto const consumers = id.kind == Kind::queue ? change.connections.value_or(0) : 0;
        if (change.action == Action::remove && (consumers > 0 || bound.contains(id))) {
            found.push_back({.impact = topology::Impact::loss,
                             .object = name_of(id),
                             .key = "in-use",
                             .text = fmt::format("it is not in the files, but {}",
                                                 consumers > 0 ? "has " + base::counted(consumers, "consumer")
                                                               : "a client's temporary queue is bound to it"),
                             .remedy = "Add it to the files, or stop its clients first.",
                             .vhost = id.vhost});
        }
    }
    return found;
}

std::set<std::string> linked_vhosts(Plan const& plan, flow::Addresses const& local)
{
    std::set<std::string> vhosts;
    for (auto const& change : plan.changes) {
        if (change.action == Action::remove || change.after.id.kind != Kind::parameter) {
            continue;
        }
        auto const settings = base::parsed_json<nlohmann::json>(field_of(change.after, "value"));
        for (auto const* const key : {"src-uri", "dest-uri", "uri"}) {
            if (auto const vhost = settings.contains(key) ? flow::local_vhost(settings, key, local) : std::nullopt) {
                vhosts.insert(*vhost);
            }
        }
    }
    return vhosts;
}

} // namespace rmqha::setup
