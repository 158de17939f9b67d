#include "topology/dead_letters.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::topology {
namespace {

bool has_wildcard(std::string const& key)
{
    return key.find_first_of("*#") != std::string::npos;
}

/// Whether no message that comes over this binding can leave `exchange` with its own key.
bool loses_key(Model const& model, Binding const& binding, std::string const& exchange)
{
    auto const* const source = model.exchange(binding.source);
    auto const is_routed = [&](std::string const& key) { return !model.route({exchange, key}).queues.empty(); };
    if (source == nullptr || (routing_type(*source) != "direct" && routing_type(*source) != "topic") ||
        is_routed(binding.routing_key)) {
        return false;
    }
    if (routing_type(*source) == "direct" || !has_wildcard(binding.routing_key)) {
        return true;
    }
    auto const* const target = model.exchange(exchange);
    return target != nullptr && !model.behavior(*target).alternate_exchange &&
           std::ranges::none_of(model.bindings_from(exchange), [&](Binding const* next) {
               return (routing_type(*target) != "direct" &&
                       (routing_type(*target) != "topic" || has_wildcard(next->routing_key))) ||
                      topic_matches(binding.routing_key, next->routing_key);
           });
}

/// Of dead letters that keep their key.
std::optional<policy::DeadEnd> lost_keys(Model const& model, Queue const& queue, std::string const& exchange)
{
    std::set<std::string> keys;
    for (auto const* const binding : model.bindings_to({Kind::queue, queue.name})) {
        if (!exchange.empty() && loses_key(model, *binding, exchange)) {
            keys.insert(binding->routing_key);
        }
    }
    if (keys.empty()) {
        return std::nullopt;
    }
    return policy::DeadEnd{.key = "dead-letter-exchange",
                           .target = fmt::format(R"({}, which routes those with the key "{}"{} to no queue)",
                                                 title_of({Kind::exchange, exchange}), *keys.begin(),
                                                 keys.size() > 1 ? fmt::format(" and {} more", keys.size() - 1) : ""),
                           .is_partial = true};
}

/// Whether a message with this key can come over one of the queue's bindings.
bool may_get_key(Model const& model, std::string const& queue, std::string const& key)
{
    return std::ranges::any_of(model.bindings_to({Kind::queue, queue}), [&](Binding const* binding) {
        auto const* const source = model.exchange(binding->source);
        auto const type = source == nullptr ? "" : routing_type(*source);
        return type == "topic" ? topic_matches(binding->routing_key, key)
                               : type != "direct" || binding->routing_key == key;
    });
}

/// The broker drops a message that returns to a queue without having been rejected on the way.
std::optional<policy::DeadEnd> expiry_cycle(Model const& model, Queue const& queue, char const* setting)
{
    std::vector<std::string> way;
    std::set<std::string> seen;
    for (auto const* current = &queue; seen.insert(current->name).second;) {
        auto const next =
            model.behavior(*current).message_ttl ? dead_letter_queues(model, *current) : std::set<std::string>{};
        if (next.size() != 1) {
            break;
        }
        if (*next.begin() == queue.name) {
            return policy::DeadEnd{
                .key = setting,
                .target = way.empty()
                              ? "the queue that they have just expired in"
                              : fmt::format(R"(queue "{}", and from there back to the queue that they have expired in)",
                                            fmt::join(way, R"(", then ")")),
                .cycle = seen};
        }
        current = model.queue(way.emplace_back(*next.begin()));
    }
    return std::nullopt;
}

} // namespace

bool is_delay_queue(QueueBehavior const& behavior)
{
    return behavior.message_ttl && behavior.dead_letter_exchange;
}

bool expires_too_soon(QueueBehavior const& behavior)
{
    return is_delay_queue(behavior) && behavior.expires && behavior.expires <= behavior.message_ttl;
}

bool is_expiring_delay_queue(Queue const& queue)
{
    auto const& arguments = queue.arguments;
    return arguments.contains("x-expires") && arguments.contains("x-message-ttl") &&
           arguments.contains("x-dead-letter-exchange");
}

std::set<std::string> dead_letter_queues(Model const& model, QueueBehavior const& queue,
                                         std::optional<std::string> const& key)
{
    if (!queue.dead_letter_exchange) {
        return {};
    }
    auto const& own_key = queue.dead_letter_routing_key;
    return model.route({.exchange = *queue.dead_letter_exchange, .routing_key = own_key ? own_key : key}).queues;
}

bool may_keep_dead_letters(Model const& model, QueueBehavior const& queue)
{
    return queue.dead_letter_exchange && !queue.dead_letter_routing_key
               ? model.leads_to_queue(*queue.dead_letter_exchange)
               : !dead_letter_queues(model, queue, std::nullopt).empty();
}

std::vector<Message> dead_letters_of(Model const& model, Queue const& queue)
{
    auto const letter = model.dead_letters(queue);
    if (!letter || letter->routing_key) {
        return letter ? std::vector{*letter} : std::vector<Message>{};
    }
    // They keep the key that they came with: that of a binding, or the queue's name.
    std::set<std::optional<std::string>> keys;
    for (auto const* const binding : model.bindings_to({Kind::queue, queue.name})) {
        auto const* const source = model.exchange(binding->source);
        auto const type = source == nullptr ? "" : routing_type(*source);
        keys.emplace(binding->routing_key);
        if (type != "direct" && (type != "topic" || binding->routing_key.find_first_of("*#") != std::string::npos)) {
            keys.emplace(std::nullopt);
        }
    }
    if (keys.empty() || !letter->exchange.empty()) {
        keys.emplace(queue.name);
    }
    std::vector<Message> letters;
    letters.reserve(keys.size());
    for (auto const& key : keys) {
        letters.push_back({.exchange = letter->exchange, .routing_key = key});
    }
    return letters;
}

std::set<std::string> dead_letter_queues(Model const& model, Queue const& queue)
{
    std::set<std::string> queues;
    for (auto const& letter : dead_letters_of(model, queue)) {
        queues.merge(model.route(letter).queues);
    }
    return queues;
}

std::optional<policy::DeadEnd> dead_end_of(Model const& model, Queue const& queue)
{
    auto const behavior = model.behavior(queue);
    if (!behavior.dead_letter_exchange) {
        return std::nullopt;
    }
    auto const& exchange = *behavior.dead_letter_exchange;
    auto const& key = behavior.dead_letter_routing_key;
    auto const letters = dead_letters_of(model, queue);
    if (!letters.front().routing_key && (exchange.empty() || !model.bindings_from(exchange).empty())) {
        return lost_keys(model, queue, exchange); // others may have any key
    }
    auto const* const setting = key ? "dead-letter-routing-key" : "dead-letter-exchange";
    if (!dead_letter_queues(model, queue).empty()) {
        auto const cycle = expiry_cycle(model, queue, setting);
        return cycle || key ? cycle : lost_keys(model, queue, exchange);
    }
    if (exchange.empty()) {
        return policy::DeadEnd{
            setting, fmt::format(R"(queue "{}", which does not exist)", letters.front().routing_key.value_or(""))};
    }
    auto const title = title_of({Kind::exchange, exchange});
    if (model.bindings_from(exchange).empty()) {
        auto const* const lack = model.exchange(exchange) == nullptr ? "does not exist" : "has no bindings";
        return policy::DeadEnd{"dead-letter-exchange", fmt::format("{}, which {}", title, lack)};
    }
    return policy::DeadEnd{setting, fmt::format("{}, which routes their key{} to no queue", title,
                                                key ? fmt::format(R"( "{}")", *key) : "s")};
}

bool routes_every_dead_letter(Model const& model, Queue const& queue)
{
    return std::ranges::all_of(dead_letters_of(model, queue), [&](Message letter) {
        letter.routing_key = letter.routing_key.value_or("a key that no binding names");
        return !model.route(letter).queues.empty();
    });
}

std::optional<policy::DeadEnd> last_dead_end_of(Model const& model, Queue const& queue)
{
    std::set<std::string> seen;
    for (auto const* current = &queue; seen.insert(current->name).second;) {
        auto const behavior = model.behavior(*current);
        if (behavior.at_least_once || (current != &queue && !is_delay_queue(behavior))) {
            break;
        }
        if (auto end = dead_end_of(model, *current); end && !end->is_partial) {
            end->target = current == &queue
                              ? end->target
                              : fmt::format(R"(queue "{}", and from there to {})", current->name, end->target);
            return end;
        }
        auto const next = dead_letter_queues(model, *current);
        if (next.size() != 1) {
            break;
        }
        current = model.queue(*next.begin());
    }
    return std::nullopt;
}

std::optional<std::string> first_reached(Model const& model, QueueBehavior const& queue, std::string const& key,
                                         std::set<std::string> const& wanted)
{
    std::set<std::string> seen;
    std::vector<std::pair<QueueBehavior, std::string>> expiring{{queue, key}};
    while (!wanted.empty() && !expiring.empty()) {
        auto const [current, arrived_with] = expiring.back();
        expiring.pop_back();
        for (auto const& name : dead_letter_queues(model, current, arrived_with)) {
            if (wanted.contains(name)) {
                return name;
            }
            if (auto next = model.behavior(*model.queue(name)); seen.insert(name).second && next.message_ttl) {
                expiring.emplace_back(std::move(next), current.dead_letter_routing_key.value_or(arrived_with));
            }
        }
    }
    return std::nullopt;
}

bool has_retry_loop(Model const& model, Queue const& queue)
{
    return std::ranges::any_of(dead_letter_queues(model, queue), [&](std::string const& name) {
        return dead_letter_queues(model, *model.queue(name)).contains(queue.name);
    });
}

DeadLetterSources::DeadLetterSources(Model const& model) : m_model(model)
{
    for (auto const& queue : model.topology().queues) {
        for (auto const& letter : dead_letters_of(model, queue)) {
            m_users[{letter.exchange, letter.routing_key}].insert(queue.name);
        }
    }
    for (auto const& [way, users] : m_users) {
        for (auto const& queue : model.route({way.first, way.second}).queues) {
            m_ways.emplace(queue, &way);
        }
    }
}

std::set<std::string> DeadLetterSources::of(std::string const& queue) const
{
    std::set<std::string> sources;
    for (auto [way, end] = m_ways.equal_range(queue); way != end; ++way) {
        auto const& users = m_users.at(*way->second);
        sources.insert(users.begin(), users.end());
    }
    return sources;
}

std::set<std::string> DeadLetterSources::by_name(std::string const& queue) const
{
    auto const found = m_users.find({"", queue.empty() ? std::nullopt : std::optional(queue)});
    return found == m_users.end() ? std::set<std::string>{} : found->second;
}

std::set<std::string> DeadLetterSources::before(std::set<std::string> const& queues) const
{
    std::set<std::string> found;
    std::set<Way const*> followed;
    std::vector<std::string> open(queues.begin(), queues.end());
    auto const add = [&](std::string const& source) {
        if (!queues.contains(source) && found.insert(source).second &&
            m_model.behavior(*m_model.queue(source)).message_ttl) {
            open.push_back(source);
        }
    };
    auto with_any_key = by_name("");
    while (!open.empty()) {
        auto const name = std::move(open.back());
        open.pop_back();
        for (auto [way, end] = m_ways.equal_range(name); way != end; ++way) {
            if (followed.insert(way->second).second) {
                std::ranges::for_each(m_users.at(*way->second), add);
            }
        }
        for (auto source = with_any_key.begin(); source != with_any_key.end();) {
            if (may_get_key(m_model, *source, name)) {
                add(*source);
                source = with_any_key.erase(source);
            } else {
                ++source;
            }
        }
    }
    return found;
}

} // namespace rmqha::topology
