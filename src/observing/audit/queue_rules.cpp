#include "audit/judging.hpp"
#include "base/advice.hpp"
#include "base/units.hpp"
#include "management/own_queues.hpp"
#include "management/site_objects.hpp"
#include "policy/effective.hpp"
#include "policy/in_force.hpp"
#include "policy/pitfalls.hpp"
#include "release/features.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <set>

namespace rmqha::audit {
namespace {

constexpr std::size_t k_members_min = 3; ///< two survive the loss of none
constexpr std::size_t k_leaders_many = 5;         ///< fewer may be on one node by chance

Finding queues_not_told(char const* code, Facts const& facts)
{
    return not_told(code, "queues",
                    {management::Problem::Kind::failed,
                     facts.snapshot.queues_source.empty() ? "no node reported them" : facts.snapshot.queues_source});
}

bool has(management::PolicyQueue const& queue, policy::Effective const& effective, std::string const& key)
{
    return queue.arguments.contains("x-" + key) || effective.definition.contains(key);
}

/// What is in force at each queue.
template <typename Look>
void for_each_queue(Facts const& facts, Look const& look)
{
    policy::Evaluator const evaluator(*value_of(facts.policies), policy::rules_of(facts.version));
    for (auto const& queue : *value_of(facts.queues)) {
        if (!management::is_site_queue(queue.name) && !management::is_own_queue(queue.name)) { // rmqha sets their limits
            look(queue, evaluator.effective(queue));
        }
    }
}

/// The pitfalls of all queues that have one of these codes: a finding for all that are alike.
Findings pitfalls(Facts const& facts, char const* code, std::set<std::string> const& wanted)
{
    auto const rules = policy::rules_of(facts.version);
    std::map<std::string, std::pair<Seen, policy::Pitfall>> by_text;
    for_each_queue(facts, [&](auto const& queue, auto const& effective) {
        for (auto const& pitfall : policy::pitfalls_of(queue, effective.definition, rules, value_of(facts.targets))) {
            if (wanted.contains(pitfall.code)) {
                auto& [seen, first] = by_text[pitfall.text];
                seen.add(queue_label(queue));
                first = pitfall;
            }
        }
    });
    Findings findings;
    for (auto const& [text, found] : by_text) {
        auto const& [seen, pitfall] = found;
        findings.push_back(
            seen.finding(code, pitfall.fills_queue ? Severity::critical : Severity::warning, text, pitfall.remedy));
    }
    return findings;
}

std::optional<Finding> effective_not_told(char const* code, Facts const& facts)
{
    if (auto const* const problem = problem_of(facts.queues)) {
        return not_told(code, "queues", *problem);
    }
    if (auto const* const problem = problem_of(facts.policies)) {
        return not_told(code, "policies", *problem);
    }
    return std::nullopt;
}

/// From 4.0 on a quorum queue has a limit unless told otherwise.
std::optional<std::int64_t> default_limit(std::string const& version)
{
    if (release::is_known_to_have(version, release::Feature::default_delivery_limit)) {
        return release::k_default_delivery_limit;
    }
    return std::nullopt;
}

} // namespace

Findings quorum_members(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-QUORUM-MEMBERS";
    if (!facts.snapshot.queues) {
        return {queues_not_told(k_code, facts)};
    }
    Seen seen;
    base::Advice remedy;
    for (auto const& queue : *facts.snapshot.queues) {
        if (queue.type == "quorum" && !queue.members.empty() && queue.members.size() < k_members_min &&
            !(management::is_site_queue(queue.name) && facts.snapshot.running.size() < k_members_min)) {
            seen.add(health::queue_label(queue));
            if (remedy.empty()) {
                remedy =
                    std::string(facts.snapshot.running.size() < k_members_min ? "once three nodes are running: " : "") +
                    base::command("rmqha queue repair --target 3 {} {name}", vhost_option(queue.vhost), queue.name);
            }
        }
    }
    if (seen.empty()) {
        return {};
    }
    return {seen.finding(k_code, Severity::warning, "fewer than three members: it stops when one of their nodes fails",
                         remedy)};
}

Findings not_durable(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-NOT-DURABLE";
    if (!facts.snapshot.queues) {
        return {queues_not_told(k_code, facts)};
    }
    Seen seen;
    for (auto const& queue : *facts.snapshot.queues) {
        if (!queue.durable && !queue.exclusive && queue.mirrors && !queue.mirrors->empty()) {
            seen.add(health::queue_label(queue));
        }
    }
    if (seen.empty()) {
        return {};
    }
    return {seen.finding(k_code, Severity::warning,
                         "mirrored, but not durable: queue and messages are lost when its nodes restart",
                         "replace it with a durable queue, as this cannot be changed; to keep its messages: " +
                             base::command("rmqha queue delete QUEUE --save FILE"))};
}

Findings migration_unfinished(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-MIGRATION-UNFINISHED";
    constexpr auto k_spare = management::k_spare_suffix;
    if (!facts.snapshot.queues) {
        return {queues_not_told(k_code, facts)};
    }
    Seen seen;
    base::Advice remedy;
    for (auto const& queue : *facts.snapshot.queues) {
        if (queue.name.ends_with(k_spare)) {
            seen.add(health::queue_label(queue));
            if (remedy.empty()) {
                remedy = base::command("rmqha queue migrate --in-place {} {name}", vhost_option(queue.vhost),
                                       queue.name.substr(0, queue.name.size() - k_spare.size()));
            }
        }
    }
    if (seen.empty()) {
        return {};
    }
    return {seen.finding(k_code, Severity::warning,
                         "holds the messages of a queue whose migration was interrupted; no consumer receives them",
                         remedy)};
}

Findings delivery_limit(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-DELIVERY-LIMIT";
    if (auto finding = effective_not_told(k_code, facts)) {
        return {*finding};
    }
    auto const rules = policy::rules_of(facts.version);
    Seen missing;
    Seen negative;
    Seen short_lost;
    Seen short_kept;
    std::int64_t least_lost = k_deliveries_min;
    std::int64_t least_kept = k_deliveries_min;
    for_each_queue(facts, [&](auto const& queue, auto const& effective) {
        if (queue.type != "quorum") {
            return;
        }
        constexpr auto k_most = std::numeric_limits<std::int64_t>::max();
        auto const told = policy::value_at(queue, effective.definition, "delivery-limit", rules);
        bool const below_zero = told && told->starts_with('-');
        auto const limit = told ? base::parse_integer(*told, 0, k_most) : default_limit(facts.version);
        if (below_zero && !rules.unlimited_deliveries) {
            negative.add(queue_label(queue));
        } else if (!limit) {
            missing.add(queue_label(queue));
        } else if (*limit < k_deliveries_min) {
            bool const kept = has(queue, effective, "dead-letter-exchange");
            auto& least = kept ? least_kept : least_lost;
            (kept ? short_kept : short_lost).add(queue_label(queue));
            least = std::min(least, *limit);
        }
    });
    auto const remedy = policy_remedy("delivery-limit=20 dead-letter-exchange=EXCHANGE");
    Findings findings;
    if (!negative.empty()) {
        findings.push_back(negative.finding(
            k_code, Severity::critical,
            "negative delivery limit: before RabbitMQ 4 this drops every message that is requeued once",
            "delete the queue and declare it without x-delivery-limit"));
    }
    if (!short_lost.empty()) {
        findings.push_back(short_lost.finding(k_code, Severity::warning,
                                              fmt::format("delivery limit of {} without a dead letter exchange: a "
                                                          "message is dropped when that many consumers in a row fail",
                                                          least_lost),
                                              remedy));
    }
    if (!short_kept.empty()) {
        findings.push_back(short_kept.finding(
            k_code, Severity::warning,
            fmt::format("delivery limit of {}: a good message is dead-lettered when that many consumers in a row fail",
                        least_kept),
            remedy));
    }
    if (!missing.empty()) {
        findings.push_back(missing.finding(k_code, Severity::warning,
                                           "no delivery limit: a message that no consumer can handle is redelivered "
                                           "forever, and the queue's log keeps growing",
                                           remedy));
    }
    return findings;
}

Findings overflow(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-OVERFLOW";
    if (auto finding = effective_not_told(k_code, facts)) {
        return {*finding};
    }
    return pitfalls(facts, k_code, {"POLICY-OVERFLOW"});
}

Findings dead_letters(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-DEAD-LETTERS";
    if (auto finding = effective_not_told(k_code, facts)) {
        return {*finding};
    }
    auto findings = pitfalls(facts, k_code, {"POLICY-DEAD-LETTERS", "POLICY-AT-LEAST-ONCE"});
    if (auto const* const problem = problem_of(facts.targets)) {
        findings.push_back(not_told(k_code, "exchanges and bindings", *problem));
    }
    return findings;
}

Findings length_limit(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-LENGTH-LIMIT";
    if (auto finding = effective_not_told(k_code, facts)) {
        return {*finding};
    }
    Seen seen;
    Seen streams;
    for_each_queue(facts, [&](auto const& queue, auto const& effective) {
        bool const stream = queue.type == "stream";
        bool const limited =
            has(queue, effective, "max-length-bytes") || has(queue, effective, stream ? "max-age" : "max-length");
        if (!limited && !queue.exclusive) {
            (stream ? streams : seen).add(queue_label(queue));
        }
    });
    Findings findings;
    if (!seen.empty()) {
        findings.push_back(
            seen.finding(k_code, Severity::warning,
                         "no length limit: without consumers it grows until an alarm blocks all publishers",
                         policy_remedy("max-length=1000000 overflow=reject-publish")));
    }
    if (!streams.empty()) {
        findings.push_back(streams.finding(k_code, Severity::warning,
                                           "a stream without max-age or max-length-bytes grows until the disk is full",
                                           policy_remedy("max-length-bytes=50GB")));
    }
    return findings;
}

Findings leaders_on_one_node(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-LEADERS-ONE-NODE";
    if (!facts.snapshot.queues) {
        return {queues_not_told(k_code, facts)};
    }
    std::set<std::string> leaders;
    std::size_t led = 0;
    for (auto const& queue : *facts.snapshot.queues) {
        bool const replicated = queue.members.size() > 1 || (queue.mirrors && !queue.mirrors->empty());
        if (replicated && !queue.leader.empty()) {
            leaders.insert(queue.leader);
            ++led;
        }
    }
    if (leaders.size() != 1 || led < k_leaders_many || facts.snapshot.running.size() < 2) {
        return {};
    }
    return {{k_code,
             Severity::warning,
             {*leaders.begin()},
             1,
             fmt::format("leads all {} replicated queues: it does all the work, and if it fails they all elect a new "
                         "leader at once",
                         led),
             base::command("rmqha queue rebalance")}};
}

} // namespace rmqha::audit
