#pragma once

#include "topology/behavior.hpp"
#include "topology/topic_index.hpp"

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace rmqha::topology {

/// A message as far as routing looks at it.
struct Message {
    std::string exchange;
    std::optional<std::string> routing_key{}; ///< nothing: any key
    std::optional<Arguments> headers{};       ///< nothing: any headers
    std::vector<std::string> more_keys{};     ///< of the headers CC and BCC
};

/// Where a message goes. Where its key or headers are open, or an exchange's type is not known: where it can go.
struct Route {
    std::set<std::string> queues{};

    bool operator==(Route const&) const = default;
};

/// A step of a route.
struct Hop {
    std::string exchange;
    Object destination;
    Binding const* binding = nullptr; ///< null: to its alternate exchange, or from the default exchange
};

/// Answers what happens to a message in a topology. Pure; built in O(n log n). Pointers stay valid while it lives.
class Model {
public:
    explicit Model(Topology topology);
    Model(Model const&) = delete;
    Model& operator=(Model const&) = delete;
    ~Model() = default;

    Topology const& topology() const noexcept { return m_topology; }
    Policies const& policies() const noexcept { return m_policies; }

    /// Null when there is none. The amq.* exchanges are always there; the default exchange is not listed.
    Queue const* queue(std::string const& name) const;
    Exchange const* exchange(std::string const& name) const;
    std::span<Binding const* const> bindings_to(Object const& destination) const;
    std::span<Binding const* const> bindings_from(std::string const& exchange) const;

    QueueBehavior behavior(Queue const& queue) const { return m_policies.behavior(queue); }
    ExchangeBehavior behavior(Exchange const& exchange) const { return m_policies.behavior(exchange); }

    /// Follows bindings, also from exchange to exchange, and alternate exchanges. The default exchange with an open
    /// key reaches no queue in particular, and so none. Appends the steps to `hops`, each after one that leads to it.
    Route route(Message const& message, std::vector<Hop>* hops = nullptr) const;
    /// Whether a message with any key and headers can get from the exchange to a queue. Stops at the first.
    bool leads_to_queue(std::string const& exchange) const;
    /// The dead letters of a queue as they enter its dead-letter exchange; nothing when it has none.
    std::optional<Message> dead_letters(Queue const& queue) const;

private:
    /// The bindings of one exchange.
    struct Outgoing {
        std::vector<Binding const*> all;
        std::multimap<std::string_view, Binding const*> by_key;
        TopicIndex wildcards; ///< those whose key has "*" or "#"
        /// By name and value of a header without which they cannot match; {"", ""} for those that have none.
        std::multimap<std::pair<std::string_view, std::string_view>, Binding const*> by_header;
    };

    /// The second value: whether at least one of them is sure to match.
    std::pair<std::vector<Binding const*>, bool> matches(Exchange const& exchange, Message const& message) const;

    Topology m_topology;
    Policies m_policies;
    std::map<std::string_view, Queue const*> m_queues;
    std::map<std::string_view, Exchange const*> m_exchanges;
    std::map<std::string_view, Outgoing> m_outgoing;
    std::map<Object, std::vector<Binding const*>> m_incoming;
};

} // namespace rmqha::topology
