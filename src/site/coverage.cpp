#include "site/coverage.hpp"

#include "policy/pattern.hpp"
#include "site/names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace rmqha::site {
namespace {

/// One more binding on an exchange of another type, such as x-consistent-hash, can take messages away from a queue.
bool routes_to_every_match(std::string const& type)
{
    return type == "direct" || type == "fanout" || type == "topic" || type == "headers";
}

void set_gap(QueueCoverage& queue, Gap gap, std::string note)
{
    queue.gap = gap;
    queue.note = std::move(note);
}

void add_bindings(topology::Model const& model, QueueCoverage& queue)
{
    for (auto const* const binding : model.bindings_to({topology::Kind::queue, queue.name})) {
        auto const* const exchange = model.exchange(binding->source);
        if (exchange == nullptr || is_site_local(binding->source)) {
            continue;
        }
        if (!routes_to_every_match(exchange->type)) {
            set_gap(queue, Gap::exchange_type,
                    fmt::format("messages from the {} exchange \"{}\" are not copied", exchange->type, exchange->name));
        } else {
            queue.bindings.push_back(*binding);
        }
    }
    if (queue.bindings.empty() && queue.gap == Gap::none) {
        set_gap(queue, Gap::default_exchange, "it has no binding, and the default exchange cannot be federated");
    }
}

QueueCoverage coverage_of_queue(topology::Model const& model, topology::Queue const& queue,
                                policy::Pattern const& pattern)
{
    QueueCoverage result{.vhost = model.topology().vhost,
                         .name = queue.name,
                         .behavior = model.behavior(queue),
                         .movable = outlives_clients(queue) && queue.type != "stream"};
    if (queue.type == "stream") {
        set_gap(result, Gap::stream, "the messages and offsets of a stream stay at their site");
    } else if (is_transient(queue, result.behavior)) {
        set_gap(result, Gap::transient, "it is transient, expires, or belongs to one client");
    } else if (!pattern.matches(queue.name)) {
        set_gap(result, Gap::excluded, "it does not match --queues");
    } else if (queue.name.size() > k_longest_queue_name) {
        set_gap(result, Gap::name, fmt::format("its name is longer than {} bytes", k_longest_queue_name));
    } else {
        if (queue.arguments.contains("x-max-priority")) {
            result.note = "with mixed priorities, copies are not trimmed during a backlog";
        } else if (result.behavior.max_length) {
            result.note = "after a disaster, copies beyond its length limit wait for its consumers";
        }
        add_bindings(model, result);
    }
    return result;
}

} // namespace

std::string_view to_string(Gap gap)
{
    constexpr std::array k_words{"", "default-exchange", "exchange-type", "stream", "transient", "name", "excluded"};
    return k_words.at(static_cast<std::size_t>(gap));
}

bool has_inlet(topology::Model const& model, std::string const& queue)
{
    return model.route({.exchange = inlet_exchange(queue)}).queues.contains(queue);
}

bool outlives_clients(topology::Queue const& queue)
{
    return queue.durable && !queue.auto_delete && owner_of(queue) != topology::Owner::connection && !queue.exclusive &&
           (queue.type == "classic" || queue.type == "quorum" || queue.type == "stream");
}

bool is_transient(topology::Queue const& queue, topology::QueueBehavior const& behavior)
{
    return !outlives_clients(queue) || behavior.expires || owner_of(queue) != topology::Owner::nobody;
}

std::vector<QueueCoverage> coverage_of(topology::Model const& model, std::string const& pattern)
{
    policy::Pattern const compiled(pattern);
    std::vector<QueueCoverage> queues;
    std::map<std::string, std::string> dead_letter_sources; // by the queue that they reach through the default exchange
    for (auto const& queue : model.topology().queues) {
        if (is_site_local(queue.name)) {
            continue;
        }
        auto const& behavior = queues.emplace_back(coverage_of_queue(model, queue, compiled)).behavior;
        if (!behavior.dead_letter_exchange || !behavior.dead_letter_exchange->empty()) {
            continue;
        }
        if (behavior.dead_letter_routing_key) {
            dead_letter_sources[*behavior.dead_letter_routing_key] = queue.name;
        } else {
            for (auto const* const binding : model.bindings_to({topology::Kind::queue, queue.name})) {
                dead_letter_sources[binding->routing_key] = queue.name;
            }
        }
    }
    for (auto& queue : queues) {
        if (auto const source = dead_letter_sources.find(queue.name);
            source != dead_letter_sources.end() && queue.gap == Gap::none) {
            set_gap(queue, Gap::default_exchange,
                    fmt::format("dead letters from \"{}\" come through the default exchange, and are not copied",
                                source->second));
        }
    }
    std::ranges::sort(queues, {}, &QueueCoverage::name);
    return queues;
}

} // namespace rmqha::site
