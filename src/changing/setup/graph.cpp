#include "setup/graph.hpp"

#include "base/units.hpp"
#include "management/fields.hpp"
#include "topology/dead_letters.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace rmqha::setup {
namespace {

using output::Graph;

/// "host:5672/vhost".
std::string address_in(std::string const& uri)
{
    auto const rest = uri.substr(0, uri.find('?'));
    auto const login = rest.rfind('@');
    return rest.substr(login != std::string::npos ? login + 1 : std::min(rest.find("://") + 3, rest.size()));
}

ShovelEnd shovel_end(nlohmann::json const& settings, std::string const& end, flow::Addresses const& local)
{
    auto const text = [&](char const* name) { return management::text(settings, (end + name).c_str()); };
    auto const queue = text("queue").empty() ? text("address") : text("queue");
    auto const uris = management::texts(settings, (end + "uri").c_str()).known();
    return {.object = {queue.empty() ? topology::Kind::exchange : topology::Kind::queue,
                       queue.empty() ? text("exchange") : queue},
            .vhost = text("address").empty() ? flow::local_vhost(settings, end + "uri", local) : std::nullopt,
            .address = address_in(uris.empty() ? text("uri") : uris.front()),
            .key = text("exchange-key")};
}

std::string binding_label(topology::Binding const& binding, std::string const& exchange_type)
{
    std::vector<std::string> parts;
    for (auto const& [name, value] : exchange_type == "headers" ? binding.arguments : topology::Arguments{}) {
        parts.push_back(fmt::format("{}={}", name, value));
    }
    return exchange_type == "fanout" || exchange_type == "headers" ? fmt::format("{}", fmt::join(parts, ", "))
           : binding.routing_key.empty()                           ? "(empty key)"
                                                                   : binding.routing_key;
}

class Drawing {
public:
    explicit Drawing(topology::Model const& model)
        : m_model(model), m_graph{.title = fmt::format(R"(vhost "{}")", model.topology().vhost)}
    {
    }

    Graph draw(std::vector<DrawnShovel> const& shovels) &&
    {
        auto const& topology = m_model.topology();
        for (auto const& exchange : topology.exchanges) {
            if (!exchange.name.empty() && !exchange.name.starts_with("amq.")) { // those only where they are used
                place_of({topology::Kind::exchange, exchange.name});
            }
            add_routes(exchange);
        }
        for (auto const& queue : topology.queues) {
            add_routes(queue);
        }
        add_bindings();
        std::ranges::for_each(shovels, [this](DrawnShovel const& one) { add_shovel(one); });
        mark_exchanges_without_a_way();
        return std::move(m_graph);
    }

private:
    std::size_t add_node(Graph::Node node)
    {
        m_graph.nodes.push_back(std::move(node));
        return m_graph.nodes.size() - 1;
    }

    void add_edge(std::size_t from, std::size_t to, std::vector<std::string> lines, Graph::Line line)
    {
        std::erase(lines, "");
        m_graph.edges.push_back({from, to, std::move(lines), line});
    }

    Graph::Node node_of(topology::Object const& object) const
    {
        if (object.kind == topology::Kind::exchange) {
            auto const* const exchange = m_model.exchange(object.name);
            return {{object.name, exchange != nullptr ? exchange->type + " exchange" : "dead end: no such exchange"},
                    Graph::Shape::rounded,
                    exchange == nullptr};
        }
        auto const* const queue = m_model.queue(object.name);
        if (queue == nullptr) {
            return {{object.name, "dead end: no such queue"}, Graph::Shape::box, true};
        }
        auto const behavior = m_model.behavior(*queue);
        auto kind = queue->type == "stream" ? queue->type : queue->type + " queue";
        if (behavior.message_ttl) {
            kind += ", TTL " + base::format_duration(base::milliseconds(*behavior.message_ttl));
        }
        return {{object.name, kind}};
    }

    std::size_t place_of(topology::Object const& object)
    {
        auto const found = m_places.find(object);
        return found != m_places.end() ? found->second : m_places[object] = add_node(node_of(object));
    }

    std::size_t outside(std::vector<std::string> const& lines)
    {
        auto const found = m_outside.find(lines);
        return found != m_outside.end() ? found->second : m_outside[lines] = add_node({lines, Graph::Shape::hexagon});
    }

    void add_federation(std::optional<std::string> const& upstream, topology::Object const& object)
    {
        if (upstream) {
            add_edge(outside({*upstream, "upstream"}), place_of(object), {"federation"}, Graph::Line::bold);
        }
    }

    void add_routes(topology::Exchange const& exchange)
    {
        topology::Object const object{topology::Kind::exchange, exchange.name};
        auto const behavior = m_model.behavior(exchange);
        if (exchange.name.empty() ||
            (exchange.name.starts_with("amq.") && m_model.bindings_from(exchange.name).empty())) {
            return;
        }
        if (behavior.alternate_exchange && !behavior.alternate_exchange->empty()) {
            auto const from = place_of(object);
            add_edge(from, place_of({topology::Kind::exchange, *behavior.alternate_exchange}), {"unroutable"},
                     Graph::Line::dashed);
        }
        add_federation(behavior.federation, object);
    }

    void add_routes(topology::Queue const& queue)
    {
        topology::Object const object{topology::Kind::queue, queue.name};
        auto const from = place_of(object);
        auto const behavior = m_model.behavior(queue);
        add_federation(behavior.federation, object);
        if (!behavior.dead_letter_exchange) {
            return;
        }
        auto const& exchange = *behavior.dead_letter_exchange;
        auto const key = behavior.dead_letter_routing_key;
        if (!exchange.empty()) {
            add_edge(from, place_of({topology::Kind::exchange, exchange}), {"dead letters", key.value_or("")},
                     Graph::Line::dashed);
        } else {
            for (auto const& target : topology::dead_letter_queues(m_model, queue)) {
                add_edge(from, place_of({topology::Kind::queue, target}), {"dead letters"}, Graph::Line::dashed);
            }
        }
        if (auto const end = topology::dead_end_of(m_model, queue)) {
            auto& node = m_graph.nodes[from];
            node.is_marked = true;
            node.lines.emplace_back(!end->cycle.empty() ? "dead end: expired messages are dropped in a cycle"
                                    : end->is_partial   ? "dead end: some dead letters reach no queue"
                                                        : "dead end: dead letters reach no queue");
        }
    }

    /// One arrow for all bindings between the same two.
    void add_bindings()
    {
        constexpr std::size_t k_most_keys = 5;
        std::map<std::pair<std::string, topology::Object>, std::vector<std::string>> labels;
        for (auto const& binding : m_model.topology().bindings) {
            auto const* const source = m_model.exchange(binding.source);
            labels[{binding.source, binding.destination}].push_back(
                binding_label(binding, source != nullptr ? source->type : ""));
        }
        for (auto& [ends, lines] : labels) {
            if (auto const all = lines.size(); all > k_most_keys + 1) {
                lines.resize(k_most_keys);
                lines.push_back(fmt::format("and {} more", base::format_count(all - k_most_keys)));
            }
            auto const from = place_of({topology::Kind::exchange, ends.first});
            add_edge(from, place_of(ends.second), std::move(lines), Graph::Line::solid);
        }
    }

    std::size_t place_of_end(ShovelEnd const& end)
    {
        bool const is_keyed_queue = end.object.name.empty() && !end.key.empty();
        auto const object = is_keyed_queue ? topology::Object{topology::Kind::queue, end.key} : end.object;
        if (end.vhost == m_model.topology().vhost && !object.name.empty()) {
            return place_of(object);
        }
        return outside({object.name.empty() ? "by each message's own route" : title_of(object),
                        end.vhost ? fmt::format(R"(vhost "{}")", *end.vhost) : end.address});
    }

    void add_shovel(DrawnShovel const& shovel)
    {
        auto const& vhost = m_model.topology().vhost;
        if (shovel.source.vhost == vhost || shovel.destination.vhost == vhost) {
            auto const from = place_of_end(shovel.source);
            add_edge(from, place_of_end(shovel.destination),
                     {"shovel " + shovel.name, shovel.destination.object.name.empty() ? "" : shovel.destination.key},
                     Graph::Line::bold);
        }
    }

    void mark_exchanges_without_a_way()
    {
        std::set<std::size_t> sources;
        std::ranges::transform(m_graph.edges, std::inserter(sources, sources.end()), &Graph::Edge::from);
        for (auto const& [object, place] : m_places) {
            if (auto& node = m_graph.nodes[place];
                object.kind == topology::Kind::exchange && !node.is_marked && !sources.contains(place)) {
                node.is_marked = true;
                node.lines.emplace_back("dead end: no bindings");
            }
        }
    }

    topology::Model const& m_model;
    Graph m_graph;
    std::map<topology::Object, std::size_t> m_places;
    std::map<std::vector<std::string>, std::size_t> m_outside;
};

} // namespace

management::Answer<std::vector<DrawnShovel>> read_drawn_shovels(http::Result const& result,
                                                                flow::Addresses const& local)
{
    return management::named_list_of<DrawnShovel>(result, [&](nlohmann::json const& item) {
        auto const& settings = management::object_in(item, "value");
        return DrawnShovel{management::text(item, "name"), shovel_end(settings, "src-", local),
                           shovel_end(settings, "dest-", local)};
    });
}

output::Graph graph_of(topology::Model const& model, std::vector<DrawnShovel> const& shovels)
{
    return Drawing(model).draw(shovels);
}

} // namespace rmqha::setup
