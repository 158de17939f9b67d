#include "topology/trace.hpp"

#include "base/units.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::topology {
namespace {

/// What a binding asks of a message; empty if nothing.
std::string condition_of(Binding const& binding, std::string const& type)
{
    if (type != "headers") {
        return type == "fanout" ? "" : fmt::format(R"(key "{}")", binding.routing_key);
    }
    std::vector<std::string> headers;
    for (auto const& [name, value] : binding.arguments) {
        headers.push_back(fmt::format("{}={}", name, value));
    }
    return fmt::format("headers {}", fmt::join(headers, " "));
}

std::string hop_text(Model const& model, Hop const& hop)
{
    if (hop.exchange.empty()) {
        return "default exchange";
    }
    auto const type = routing_type(*model.exchange(hop.exchange));
    auto const condition = hop.binding != nullptr ? condition_of(*hop.binding, type) : "no binding matches";
    return fmt::format(R"(exchange "{}", {}{})", hop.exchange, condition.empty() ? type : condition,
                       hop.binding != nullptr ? "" : ", so its alternate exchange gets it");
}

std::string dead_end_text(Model const& model, std::string const& name)
{
    constexpr std::size_t k_most_named = 5;
    auto const* const exchange = model.exchange(name);
    if (exchange == nullptr) {
        return name.empty() ? "the default exchange routes by the names of queues, and no queue has this name"
                            : fmt::format(R"(there is no exchange "{}")", name);
    }
    auto const bindings = model.bindings_from(name);
    if (bindings.empty()) {
        return fmt::format(R"(exchange "{}" has no bindings)", name);
    }
    std::set<std::string> conditions;
    for (std::size_t i = 0; i < bindings.size() && conditions.size() <= k_most_named; ++i) {
        conditions.insert(condition_of(*bindings[i], routing_type(*exchange)));
    }
    return fmt::format(R"(no binding of {} exchange "{}" matches; it has {}{} {})", exchange->type, name,
                       base::counted(bindings.size(), "binding"), conditions.size() > k_most_named ? ", such as" : ":",
                       fmt::join(conditions, ", "));
}

} // namespace

Trace trace_of(Model const& model, Message const& message)
{
    Trace trace;
    if (auto const* const first = model.exchange(message.exchange); first != nullptr && first->internal) {
        return {.dead_ends = {fmt::format(R"(exchange "{}" is internal: clients cannot publish to it)", first->name)}};
    }
    std::vector<Hop> hops;
    model.route(message, &hops);
    std::map<Object, Arrival> reached{{{Kind::exchange, message.exchange}, {}}};
    std::map<std::string, bool> is_known; // how each exchange on the way routes
    for (auto const& hop : hops) {
        auto const* const exchange = model.exchange(hop.exchange);
        if (is_known.emplace(hop.exchange, true).second && exchange != nullptr) {
            for (auto const& unknown : model.behavior(*exchange).unknown) {
                is_known[hop.exchange] = false;
                trace.doubts.push_back(
                    fmt::format(R"(exchange "{}": {})", hop.exchange,
                                unknown.key == exchange->type && unknown.key.ends_with("-hash")
                                    ? "a hash selects one of its bindings, and rmqha cannot tell which"
                                    : unknown.text));
            }
        }
        auto arrival = reached.at({Kind::exchange, hop.exchange});
        arrival.queue = hop.destination.name;
        arrival.path.push_back(hop_text(model, hop));
        arrival.is_certain = arrival.is_certain && is_known[hop.exchange];
        if (auto const [place, is_new] = reached.emplace(hop.destination, arrival);
            arrival.is_certain && !place->second.is_certain) {
            place->second = arrival;
        }
    }
    for (auto const& [object, arrival] : reached) {
        if (object.kind == Kind::queue) {
            trace.arrivals.push_back(arrival);
        } else if (trace.arrivals.empty() && !is_known.contains(object.name)) { // queues come first
            auto const* const exchange = model.exchange(object.name);
            // A plugin's exchange may keep a message, or send it elsewhere.
            bool const is_plugins =
                exchange != nullptr && routing_type(*exchange).starts_with("x-") && !exchange->type.ends_with("-hash");
            auto steps = arrival.path;
            steps.push_back(dead_end_text(model, object.name));
            trace.dead_ends.push_back(fmt::format("{}", fmt::join(steps, "; then ")));
            if (is_plugins) {
                trace.doubts.push_back(
                    fmt::format("rmqha does not know how an exchange of type {} routes", exchange->type));
            }
        }
    }
    if (trace.arrivals.empty() && trace.dead_ends.empty()) {
        trace.dead_ends.emplace_back("its exchanges lead only to each other");
    }
    return trace;
}

} // namespace rmqha::topology
