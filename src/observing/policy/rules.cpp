#include "policy/rules.hpp"

#include "release/features.hpp"

#include <fmt/format.h>

#include <array>

namespace rmqha::policy {
namespace {

using release::Version;

constexpr Version k_oldest{{3, 8}};
constexpr Version k_never{{99, 0}};

/// The versions that know a key, where those are not all.
struct Span {
    std::string_view key;
    Version first;
    Version first_operators = k_never; ///< in operator policies
    Version last = k_never;            ///< the series after it has it no more
};

// Source: the validators that 3.8.9, 3.10.8, 4.0.5 and 4.3.6 register; for the series between, release notes and pull
// requests of rabbitmq-server: 7368 (ha-*), 7981, 8218, 9541 and 9639.
constexpr std::array k_spans{
    Span{"consumer-disconnected-timeout", {{4, 3}}},
    Span{"consumer-timeout", {{3, 12}}},
    Span{"dead-letter-strategy", {{3, 10}}},
    Span{"delayed-retry-max", {{4, 3}}, {{4, 3}}},
    Span{"delayed-retry-min", {{4, 3}}, {{4, 3}}},
    Span{"delayed-retry-type", {{4, 3}}, {{4, 3}}},
    Span{"ha-mode", k_oldest, {{3, 11}, 10}, {{3, 13}}},
    Span{"ha-params", k_oldest, {{3, 11}, 10}, {{3, 13}}},
    Span{"ha-promote-on-failure", k_oldest, k_never, {{3, 13}}},
    Span{"ha-promote-on-shutdown", k_oldest, k_never, {{3, 13}}},
    Span{"ha-sync-batch-size", k_oldest, {{3, 11}, 10}, {{3, 13}}},
    Span{"ha-sync-mode", k_oldest, {{3, 11}, 10}, {{3, 13}}},
    Span{"initial-cluster-size", {{3, 9}}},
    Span{"max-age", {{3, 9}}},
    Span{"member-placement-tag", {{4, 4}}, {{4, 4}}},
    Span{"overflow", k_oldest, {{3, 12}}},
    Span{"queue-leader-locator", {{3, 9}}},
    Span{"queue-master-locator", k_oldest, {{3, 11}}, {{4, 2}}}, // operators: not yet in 3.10.8
    Span{"queue-version", {{3, 10}}, {{3, 12}}},
    Span{"stream-filter-size-bytes", {{3, 13}}},
    Span{"stream-max-segment-size-bytes", {{3, 9}}},
    Span{"target-group-size", {{3, 12}, 7}, {{3, 12}, 7}},
};

/// What policies may say to a broker of this version.
void add_vocabulary(Rules& rules, Version version)
{
    auto const from = [](Version first) { return fmt::format("from RabbitMQ {} on", to_string(first)); };
    for (auto const& span : k_spans) {
        std::string const key(span.key);
        if (version < span.first) {
            rules.unknown[key] = from(span.first);
        } else if (version.series > span.last.series) {
            rules.unknown[key] = "up to RabbitMQ " + to_string(span.last);
        } else if (span.first_operators != k_never && version < span.first_operators) {
            rules.unknown_to_operators[key] = from(span.first_operators);
        }
    }
    rules.applies_to_types = version >= Version{{3, 12}};
}

/// What queues make of the keys that they take.
void add_meanings(Rules& rules, Version version)
{
    if (version >= Version{{3, 12}}) {
        rules.idle_classic.insert("queue-mode");
    }
    if (version >= Version{{4, 3}}) {
        rules.idle_classic.insert("consumer-timeout");
    }
    if (version >= Version{{3, 10}}) {
        rules.idle_quorum = {"max-in-memory-bytes", "max-in-memory-length"};
    }
    rules.quorum_policy_first = {"overflow", "delayed-retry-type"};
    if (version < Version{{4, 0}}) {
        rules.quorum_policy_first.insert("expires");
        rules.unlimited_deliveries = false;
    }
}

/// Of the type with this letter in Key::used_by, which has no use for `idle` ones either.
std::set<std::string, std::less<>> unused(management::PolicyDefinition const& definition, char letter,
                                          Rules::Keys const& idle)
{
    std::set<std::string, std::less<>> found;
    for (auto const& [name, value] : definition) {
        auto const* const key = find_key(name);
        if (idle.contains(name) || (key != nullptr && key->used_by.find(letter) == std::string_view::npos)) {
            found.insert(name);
        }
    }
    return found;
}

} // namespace

bool Rules::refuses(std::string_view type, std::string_view key) const
{
    if (type == "quorum") {
        return quorum.contains(key) || (!quorum_only.empty() && !quorum_only.contains(key));
    }
    return (type == "classic" && classic.contains(key)) || (type == "stream" && stream.contains(key));
}

Rules rules_of(std::string_view version)
{
    auto const v = release::version_or_newest(version);
    Rules rules;
    add_vocabulary(rules, v);
    add_meanings(rules, v);
    if (v < Version{{3, 8}, 13}) { // a classic queue took everything, and streams came later
        rules.quorum_only = {"dead-letter-exchange", "dead-letter-routing-key", "delivery-limit",
                             "max-in-memory-bytes",  "max-in-memory-length",    "max-length",
                             "max-length-bytes"};
        return rules;
    }
    rules.quorum = {"max-priority",
                    "queue-mode",
                    "ha-mode",
                    "ha-params",
                    "ha-sync-mode",
                    "ha-promote-on-shutdown",
                    "ha-promote-on-failure",
                    "queue-master-locator",
                    "max-age",
                    "stream-max-segment-size-bytes",
                    "initial-cluster-size"};
    if (v < Version{{4, 1}}) {
        rules.quorum.insert("single-active-consumer");
    }
    if (v < Version{{3, 10}}) {
        rules.quorum.insert("message-ttl");
    }
    if (v < Version{{3, 9}}) {
        return rules;
    }
    rules.classic = {"max-age", "stream-max-segment-size-bytes", "initial-cluster-size"};
    if (v < Version{{4, 0}}) {
        rules.classic.insert("queue-leader-locator");
    }
    if (v >= Version{{3, 10}}) {
        rules.classic.insert({"delivery-limit", "dead-letter-strategy"});
    }
    rules.stream = {"expires",
                    "message-ttl",
                    "dead-letter-exchange",
                    "dead-letter-routing-key",
                    "max-length",
                    "max-in-memory-length",
                    "max-in-memory-bytes",
                    "max-priority",
                    "overflow",
                    "queue-mode",
                    "delivery-limit",
                    "ha-mode",
                    "ha-params",
                    "ha-sync-mode",
                    "ha-promote-on-shutdown",
                    "ha-promote-on-failure",
                    "queue-master-locator"};
    if (v < Version{{4, 1}}) {
        rules.stream.insert("single-active-consumer");
    }
    if (v >= Version{{3, 10}}) {
        rules.stream.insert("dead-letter-strategy");
    }
    if (v >= Version{{3, 12}, 7}) {
        rules.classic.insert({"max-in-memory-length", "max-in-memory-bytes", "target-group-size"});
        rules.stream.insert("target-group-size");
    }
    return rules;
}

std::vector<std::string> refusals_of(management::Policy const& policy, Rules const& rules)
{
    std::vector<std::string> refusals;
    for (auto const& [key, value] : policy.definition) {
        if (auto const found = rules.unknown.find(key); found != rules.unknown.end()) {
            refusals.push_back(fmt::format("{} is supported {}", key, found->second));
        } else if (auto const operators = rules.unknown_to_operators.find(key);
                   policy.kind == management::PolicyKind::operator_policy &&
                   operators != rules.unknown_to_operators.end()) {
            refusals.push_back(fmt::format("operator policies support {} {}", key, operators->second));
        }
    }
    bool const of_a_type = policy.apply_to != "all" && policy.apply_to != "queues" && policy.apply_to != "exchanges";
    if (of_a_type && !rules.applies_to_types) {
        refusals.push_back(fmt::format(
            "apply-to {} requires RabbitMQ 3.12; older brokers accept only all, queues or exchanges", policy.apply_to));
    }
    return refusals;
}

bool applies_to(std::string_view apply_to, std::string_view type)
{
    return apply_to == "all" || apply_to == "queues" || (apply_to == "classic_queues" && type == "classic") ||
           (apply_to == "quorum_queues" && type == "quorum") || (apply_to == "streams" && type == "stream");
}

std::set<std::string, std::less<>> unused_keys(management::PolicyDefinition const& definition, std::string_view type,
                                               Rules const& rules)
{
    static Rules::Keys const k_none;
    return type == "classic"    ? unused(definition, 'c', rules.idle_classic)
           : type == "quorum"   ? unused(definition, 'q', rules.idle_quorum)
           : type == "stream"   ? unused(definition, 's', k_none)
           : type == "exchange" ? unused(definition, 'x', k_none)
                                : std::set<std::string, std::less<>>{};
}

} // namespace rmqha::policy
