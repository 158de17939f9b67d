#include "topology/model.hpp"

#include <algorithm>
#include <array>

namespace rmqha::topology {

namespace {

Topology with_builtin_exchanges(Topology topology)
{
    constexpr std::array<std::pair<char const*, char const*>, 5> k_builtin{{{"amq.direct", "direct"},
                                                                            {"amq.fanout", "fanout"},
                                                                            {"amq.headers", "headers"},
                                                                            {"amq.match", "headers"},
                                                                            {"amq.topic", "topic"}}};
    std::erase_if(topology.exchanges, [](Exchange const& one) { return one.name.empty(); });
    std::erase_if(topology.bindings, [](Binding const& one) { return one.source.empty(); });
    for (auto const& [name, type] : k_builtin) {
        if (!std::ranges::contains(topology.exchanges, name, &Exchange::name)) {
            topology.exchanges.push_back({.name = name, .type = type});
        }
    }
    return topology;
}

/// The management API shows a void value, which only asks for the header to be present, as "undefined".
bool headers_match(Arguments const& wanted, Arguments const& headers)
{
    auto const found = wanted.find("x-match");
    auto const mode = found == wanted.end() ? "all" : string_in(found->second);
    bool const any = mode.starts_with("any");
    for (auto const& [name, value] : wanted) {
        if (name == "x-match" || (name.starts_with("x-") && !mode.ends_with("-with-x"))) {
            continue;
        }
        auto const header = headers.find(name);
        bool const same =
            header != headers.end() && (header->second == value || value == R"("undefined")" || value == "null");
        if (same == any) {
            return any;
        }
    }
    return !any;
}

using Header = std::pair<std::string_view, std::string_view>;

/// A message that the binding matches has one of these headers; {"", ""} stands for any. `uses`: by all bindings.
std::vector<Header> telling_headers(Binding const& binding, std::map<Header, std::size_t> const& uses)
{
    auto const mode = binding.arguments.find("x-match");
    bool const any = mode != binding.arguments.end() && string_in(mode->second).starts_with("any");
    std::vector<Header> headers;
    for (auto const& [name, value] : binding.arguments) {
        if (!name.starts_with("x-") && value != R"("undefined")" && value != "null") {
            headers.emplace_back(name, value);
        } else if (any && name != "x-match") {
            return {Header()};
        }
    }
    if (headers.empty()) {
        return {Header()};
    }
    return any ? headers : std::vector{std::ranges::min(headers, {}, [&](Header const& one) { return uses.at(one); })};
}

} // namespace

Model::Model(Topology topology)
    : m_topology(with_builtin_exchanges(std::move(topology))),
      m_policies(m_topology.version, m_topology.vhost, m_topology.policies)
{
    for (auto const& one : m_topology.queues) {
        m_queues.emplace(one.name, &one);
    }
    for (auto const& one : m_topology.exchanges) {
        m_exchanges.emplace(one.name, &one);
    }
    for (auto const& one : m_topology.bindings) {
        auto& outgoing = m_outgoing[one.source];
        outgoing.all.push_back(&one);
        outgoing.by_key.emplace(one.routing_key, &one);
        if (one.routing_key.find_first_of("*#") != std::string::npos) {
            outgoing.wildcards.add(one);
        }
        m_incoming[one.destination].push_back(&one);
    }
    for (auto& [source, outgoing] : m_outgoing) {
        if (auto const* const one = exchange(std::string(source)); one == nullptr || routing_type(*one) != "headers") {
            continue;
        }
        std::map<Header, std::size_t> uses;
        for (auto const* const binding : outgoing.all) {
            for (auto const& [name, value] : binding->arguments) {
                ++uses[{name, value}];
            }
        }
        for (auto const* const binding : outgoing.all) {
            for (auto const& header : telling_headers(*binding, uses)) {
                outgoing.by_header.emplace(header, binding);
            }
        }
    }
}

Queue const* Model::queue(std::string const& name) const
{
    auto const found = m_queues.find(name);
    return found == m_queues.end() ? nullptr : found->second;
}

Exchange const* Model::exchange(std::string const& name) const
{
    auto const found = m_exchanges.find(name);
    return found == m_exchanges.end() ? nullptr : found->second;
}

std::span<Binding const* const> Model::bindings_to(Object const& destination) const
{
    auto const found = m_incoming.find(destination);
    return found == m_incoming.end() ? std::span<Binding const* const>() : found->second;
}

std::span<Binding const* const> Model::bindings_from(std::string const& exchange) const
{
    auto const found = m_outgoing.find(exchange);
    return found == m_outgoing.end() ? std::span<Binding const* const>() : found->second.all;
}

std::pair<std::vector<Binding const*>, bool> Model::matches(Exchange const& exchange, Message const& message) const
{
    auto const found = m_outgoing.find(exchange.name);
    if (found == m_outgoing.end()) {
        return {{}, false};
    }
    auto const& outgoing = found->second;
    auto const type = routing_type(exchange);
    std::vector<Binding const*> matching;
    if ((type == "direct" || type == "topic") && message.routing_key) {
        for (auto [one, end] = outgoing.by_key.equal_range(*message.routing_key); one != end; ++one) {
            matching.push_back(one->second);
        }
        if (type == "topic") {
            matching.append_range(outgoing.wildcards.matching(*message.routing_key));
        }
    } else if (type == "headers" && message.headers) {
        std::vector<Header> headers(message.headers->begin(), message.headers->end());
        headers.emplace_back();
        for (auto const& header : headers) {
            for (auto [one, end] = outgoing.by_header.equal_range(header); one != end; ++one) {
                if (headers_match(one->second->arguments, *message.headers)) {
                    matching.push_back(one->second);
                }
            }
        }
    } else {
        return {outgoing.all, type == "fanout" || (type == "topic" && outgoing.by_key.contains("#"))};
    }
    bool const sure = !matching.empty();
    return {std::move(matching), sure};
}

Route Model::route(Message const& message, std::vector<Hop>* hops) const
{
    Route result;
    std::set<std::string> visited; // exchanges
    std::vector<std::string> open{message.exchange};
    auto const follow = [&](std::string const& from, Object const& to, Binding const* binding) {
        if (to.kind == Kind::exchange) {
            open.push_back(to.name);
        } else if (queue(to.name) != nullptr) {
            result.queues.insert(to.name);
        } else {
            return;
        }
        if (hops != nullptr) {
            hops->push_back({from, to, binding});
        }
    };
    while (!open.empty()) {
        auto const name = std::move(open.back());
        open.pop_back();
        if (name.empty() && message.routing_key) {
            follow(name, {Kind::queue, *message.routing_key}, nullptr);
            std::ranges::for_each(message.more_keys, [&](auto const& key) {
                follow(name, {Kind::queue, key}, nullptr);
            });
        }
        auto const* const current = exchange(name);
        if (current == nullptr || !visited.insert(name).second) {
            continue;
        }
        auto [matching, sure] = matches(*current, message);
        for (auto const& key : message.more_keys) {
            auto const more = matches(*current, {name, key, message.headers});
            matching.insert(matching.end(), more.first.begin(), more.first.end());
            sure = sure || more.second;
        }
        for (auto const* const binding : matching) {
            follow(name, binding->destination, binding);
        }
        if (auto const alternate = sure ? std::nullopt : behavior(*current).alternate_exchange) {
            follow(name, {Kind::exchange, *alternate}, nullptr);
        }
    }
    return result;
}

bool Model::leads_to_queue(std::string const& exchange) const
{
    auto const is_to_queue = [this](Binding const* one) {
        return one->destination.kind == Kind::queue && queue(one->destination.name) != nullptr;
    };
    return (this->exchange(exchange) != nullptr && std::ranges::any_of(bindings_from(exchange), is_to_queue)) ||
           !route({exchange}).queues.empty();
}

std::optional<Message> Model::dead_letters(Queue const& queue) const
{
    auto settings = behavior(queue);
    if (!settings.dead_letter_exchange) {
        return std::nullopt;
    }
    return Message{.exchange = *settings.dead_letter_exchange, .routing_key = settings.dead_letter_routing_key};
}

} // namespace rmqha::topology
