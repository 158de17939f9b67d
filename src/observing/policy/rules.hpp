#pragma once

#include "policy/key.hpp"

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::policy {

/// What of policies differs from version to version. Measured with the brokers' own is_policy_applicable() on 3.8.9,
/// and capabilities() on 3.10.8 and 4.0.5; the steps between and beyond them are from the sources.
struct Rules {
    using Keys = std::set<std::string, std::less<>>;
    /// Keys, each with the versions that take it: "from RabbitMQ 3.13 on".
    using Elsewhere = std::map<std::string, std::string, std::less<>>;

    /// Keys of which one is enough that a policy does not apply to a queue of this type at all.
    Keys classic;
    Keys quorum;
    Keys stream;
    /// The only ones that a quorum queue takes, where these and not the others are listed; empty: all others.
    Keys quorum_only;
    /// Keys that other versions take, and this one refuses in any policy, or in operator policies.
    Elsewhere unknown;
    Elsewhere unknown_to_operators;
    bool applies_to_types = true; ///< apply-to may name one type of queue
    /// Keys that queues of this type took once and now make nothing of.
    Keys idle_classic;
    Keys idle_quorum;
    /// Keys of which a quorum queue takes the policy's value, whatever it was declared with.
    Keys quorum_policy_first;
    /// A delivery limit below 0 means none. Before RabbitMQ 4 it drops each message that is returned once.
    bool unlimited_deliveries = true;

    /// Whether this key keeps a policy off a queue of this type as the management API names it; an unknown type
    /// refuses nothing.
    bool refuses(std::string_view type, std::string_view key) const;
};

/// The rules of a broker by its version, "3.10.8". An odd version has those of the newest.
Rules rules_of(std::string_view version);

/// Every reason, in words, why a broker with these rules refuses a policy that another version takes. Of keys that are
/// not known nothing is said.
std::vector<std::string> refusals_of(management::Policy const& policy, Rules const& rules);

/// Whether a queue of this type is meant by a policy's apply-to.
bool applies_to(std::string_view apply_to, std::string_view type);

/// Keys of a policy in force that a queue of this type, or an "exchange", makes nothing of.
std::set<std::string, std::less<>> unused_keys(management::PolicyDefinition const& definition, std::string_view type,
                                               Rules const& rules = {});

} // namespace rmqha::policy
