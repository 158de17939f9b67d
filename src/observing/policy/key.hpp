#pragma once

#include "management/types.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::policy {

/// What a policy's key may hold.
enum class ValueKind {
    whole,  ///< a whole number, also below 0
    count,  ///< a whole number of at least 0
    amount, ///< a whole number of at least 1
    text,
    word,   ///< one of a few words
    age,    ///< "7D", "12h": a number with one of Y M D h m s
    params, ///< of ha-params: a number or a list of node names
};

/// How an operator policy's value and a policy's become one.
enum class Merge {
    lower, ///< but one below 0, which is no limit, gives way
    higher,
    mirrors,   ///< the one that asks for more copies, of ha-mode and ha-params
    operators, ///< the operator policy's counts
};

/// A key a policy's definition may have.
struct Key {
    std::string_view name;
    ValueKind kind;
    std::string_view words{};   ///< of kind word: "a|b"
    std::string_view used_by{}; ///< of c, q, s, x: classic, quorum queues, streams, exchanges
    bool for_operators = false; ///< operator policies may have it, in one version at least
    Merge merge = Merge::operators;
};

/// All keys that RabbitMQ 3.8 to 4.3 and their federation plugin know. Source: the brokers' policy_validator registry
/// and rabbit_policies.erl of the tags.
std::span<Key const> keys();
/// Null for one that is not known.
Key const* find_key(std::string_view name);
/// Whether it has a key that is not known, as plugins have them.
bool has_unknown_key(management::PolicyDefinition const& definition);
/// The member that lets a policy in a file have such keys. An export sets it, since the broker has taken them.
inline constexpr char const* k_allow_unknown = "allow_unknown";
/// Whether it asks for dead letters at least once without what that takes: overflow reject-publish and a dead-letter
/// exchange. The broker then does it at most once, and says so in its log only. `prefix`: "x-" for a queue's arguments.
/// Source: rabbit_quorum_queue.erl.
bool lacks_for_at_least_once(management::PolicyDefinition const& definition, std::string const& prefix = "");

/// What a written value is as JSON text: a number or a list where the key has one, else a string. `text` may be JSON
/// already. Throws Error(usage) when it cannot be, saying what the key takes.
std::string value_of(std::string const& key, std::string const& text);

/// A value in a file as the broker needs it: "1h", "5" and 5.0 become whole numbers where the key takes one. What
/// cannot be read so stays as it is, for problems_of().
nlohmann::json typed_value(std::string const& key, nlohmann::json const& value);

/// `"soon" is not a whole number`; empty if the key takes the value.
std::string value_problem(Key const& key, nlohmann::json const& value);

struct CheckOptions {
    management::PolicyKind kind = management::PolicyKind::policy;
    bool allow_unknown = false; ///< keys of plugins that we do not know
};

/// Every reason, in words, why no broker would take this definition: unknown keys with the nearest known one, values
/// that cannot be, ha-* and delayed-retry-* keys that do not go together. Empty: nothing is wrong as far as can be said
/// from here.
std::vector<std::string> problems_of(management::PolicyDefinition const& definition, CheckOptions const& options);

} // namespace rmqha::policy
