#pragma once

#include "policy/effective.hpp"
#include "policy/targets.hpp"
#include "topology/topology.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::topology {

/// A delivery limit that stands for none. RabbitMQ 3 has no word for that, and 4 takes a missing limit for 20.
inline constexpr std::int64_t k_endless_deliveries = 1'000'000'000;

/// Something about a queue or an exchange whose effect on messages rmqha does not know.
struct Unknown {
    std::string key;  ///< what --accept names: the argument, the policy key or the type
    std::string text; ///< "rmqha does not know the argument x-foo"

    bool operator==(Unknown const&) const = default;
};

enum class Overflow { drop_head, reject_publish, reject_publish_dlx };
/// "drop-head", "reject-publish", "reject-publish-dlx".
std::string_view to_string(Overflow overflow);

/// What a queue does with messages: its arguments, its policy, its operator policy and the broker's defaults together.
/// An empty optional means no such limit.
struct QueueBehavior {
    std::optional<std::int64_t> message_ttl{}; ///< in milliseconds
    std::optional<std::int64_t> expires{};     ///< in milliseconds
    std::optional<std::int64_t> max_length{};
    std::optional<std::int64_t> max_length_bytes{};
    bool counts_properties = false; ///< max_length_bytes is about whole messages, not only their bodies
    std::optional<std::int64_t> delivery_limit{};
    Overflow overflow = Overflow::drop_head; ///< what the queue really does, which may not be what it was told
    std::optional<std::string> dead_letter_exchange{};
    std::optional<std::string> dead_letter_routing_key{};
    bool at_least_once = false; ///< dead letters are kept until their target has confirmed them
    int priorities = 1;         ///< levels that it tells apart
    bool single_active_consumer = false;
    std::optional<std::string> max_age{};    ///< of streams: "7D"
    std::optional<std::string> federation{}; ///< the upstream, set or pattern that feeds it
    std::vector<Unknown> unknown{};

    bool operator==(QueueBehavior const&) const = default;

    bool has_length_limit() const { return max_length || max_length_bytes; }
};

struct ExchangeBehavior {
    std::optional<std::string> alternate_exchange{};
    std::optional<std::string> federation{};
    std::vector<Unknown> unknown{};

    bool operator==(ExchangeBehavior const&) const = default;
};

/// The policies of one vhost on a broker of one version. All of it is pure.
class Policies {
public:
    Policies(std::string const& version, std::string vhost, std::vector<management::Policy> policies);

    /// Also of a queue that does not exist yet. Tied policies that would treat it differently make it unknown.
    /// Source: args_policy_lookup() and its callers in RabbitMQ 3.8.9 to 4.3.6.
    QueueBehavior behavior(Queue const& queue) const;
    ExchangeBehavior behavior(Exchange const& exchange) const;
    /// One for each of the tied policies that the broker may apply; without a tie, the only one.
    std::vector<QueueBehavior> possible_behaviors(Queue const& queue) const;

    policy::Effective effective(Queue const& queue) const;
    /// The policies that may be in force: one, unless they are tied.
    std::vector<management::Policy const*> best(Queue const& queue, management::PolicyKind kind) const;
    std::vector<management::Policy const*> best(Exchange const& exchange, management::PolicyKind kind) const;
    /// All that apply to the queue, outranked or not.
    std::vector<management::Policy const*> candidates(Queue const& queue, management::PolicyKind kind) const;
    std::vector<management::Policy const*> candidates(Exchange const& exchange) const;
    policy::Rules const& rules() const noexcept { return m_evaluator.rules(); }

private:
    management::PolicyQueue subject(Queue const& queue) const;
    QueueBehavior behavior(management::PolicyQueue const& queue, Arguments const& definition) const;

    std::string m_vhost;
    policy::Evaluator m_evaluator;
    policy::Evaluator m_exchange_evaluator; ///< the policies for exchanges, made to look like policies for queues
    int m_quorum_priorities;
    bool m_quorum_counts_properties;
    std::vector<Unknown> m_unreadable; ///< patterns that could match anything
};

/// The policies that would federate some of these exchanges, and are in force at none. Pure.
std::vector<policy::Outranked> outranked_federations(Policies const& policies, std::vector<Exchange> const& exchanges);

} // namespace rmqha::topology
