#include "site/taps.hpp"

#include "site/extra_bcc.hpp"

#include <set>
#include <tuple>

namespace rmqha::site {
namespace {

using Source = std::tuple<std::string, std::string, topology::Arguments>;

Source source_of(topology::Binding const& binding)
{
    return {binding.source, binding.routing_key, binding.arguments};
}

std::set<Source> sources_of(topology::Model const& model, topology::Kind kind, std::string const& name)
{
    std::set<Source> sources;
    for (auto const* const binding : model.bindings_to({kind, name})) {
        sources.insert(source_of(*binding));
    }
    return sources;
}

} // namespace

std::vector<topology::Binding const*> taps_of(topology::Model const& model, Slot slot, std::string const& queue)
{
    std::vector<topology::Binding const*> taps;
    for (auto const& exchange : {tap_exchange(queue), link_exchange(slot, queue)}) {
        taps.append_range(model.bindings_to({topology::Kind::exchange, exchange}));
    }
    std::erase_if(taps, [](topology::Binding const* one) { return management::is_site_object(one->source); });
    return taps;
}

std::vector<topology::Binding const*> stale_taps(topology::Model const& model, Slot slot, std::string const& queue)
{
    auto const bound = sources_of(model, topology::Kind::queue, queue);
    auto taps = taps_of(model, slot, queue);
    std::erase_if(taps, [&](topology::Binding const* one) { return bound.contains(source_of(*one)); });
    return taps;
}

bool is_tapped_exactly(topology::Model const& model, Slot slot, std::string const& queue)
{
    auto tapped = sources_of(model, topology::Kind::exchange, link_exchange(slot, queue));
    tapped.merge(sources_of(model, topology::Kind::exchange, tap_exchange(queue)));
    auto bound = sources_of(model, topology::Kind::queue, queue);
    bound.erase({tap_exchange(queue), k_site_name, {}});
    return has_extra_bcc(model, queue) ? tapped.empty() : tapped == bound;
}

bool match_alike(topology::Binding const& one, topology::Binding const& other)
{
    return source_of(one) == source_of(other);
}

} // namespace rmqha::site
