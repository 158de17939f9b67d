#pragma once

#include "audit/facts.hpp"
#include "base/advice.hpp"
#include "health/findings.hpp"

#include <functional>
#include <string>
#include <vector>

namespace rmqha::audit {

using health::Severity;

/// What one rule has to say. Of many objects with the same fault the first few are named and all are counted.
struct Finding {
    std::string code; ///< stable: AUDIT-NODES-EVEN, ...
    Severity severity = Severity::warning;
    std::vector<std::string> objects; ///< in order; findings_of() keeps at most k_most_named
    std::size_t count = 1;            ///< of all objects
    std::string evidence;
    base::Advice remedy; ///< a command where there is one
};

inline constexpr std::size_t k_most_named = 5;     ///< objects in one finding
inline constexpr std::size_t k_most_findings = 10; ///< findings of one rule; those beyond are told as one

struct Rule {
    std::string code;
    std::string about; ///< in a few words, what is found
    std::vector<Finding> (*judge)(Facts const& facts);
    bool by_vhost = false; ///< sees only what the user may see: vhosts hidden from it leave the rule UNKNOWN
};

/// All rules, as they are told: the cluster, policies, queues, access, clients.
std::vector<Rule> const& rules();

/// Those but the ones skipped. Throws Error(usage) for a code there is not, naming the nearest.
std::vector<Rule> rules_without(std::vector<std::string> const& skipped);

inline constexpr char const* k_zone_unknown = "AUDIT-ZONE-UNKNOWN";
inline constexpr char const* k_zone_round_trip = "AUDIT-ZONE-ROUND-TRIP";

/// Without the rules on zones if the cluster has none: it has not passed them. Pure.
std::vector<Rule> applicable_rules(std::vector<Rule> chosen, zones::Layout const& layout);
/// The same, and without the rules on containers if the nodes run on hosts.
std::vector<Rule> applicable_rules(std::vector<Rule> chosen, Facts const& facts);

/// Cuts the objects of each to k_most_named; their count stays.
void name_first_objects(std::vector<Finding>& findings);

/// What these rules find, the worst first. What could not be asked is UNKNOWN, what this broker does not tell is
/// SKIPPED; a rule that says nothing has looked and found nothing. `filter` gets the findings of each rule with
/// all their objects, and may remove some. Pure.
std::vector<Finding> findings_of(Facts const& facts, std::vector<Rule> const& chosen,
                                 std::function<void(std::vector<Finding>&)> const& filter = {});

/// How one rule came out: its worst finding, OK when it has none.
Severity state_of(Rule const& rule, std::vector<Finding> const& findings);

} // namespace rmqha::audit
