#include "audit/judging.hpp"
#include "base/advice.hpp"
#include "base/units.hpp"
#include "management/own_queues.hpp"
#include "management/site_objects.hpp"
#include "policy/in_force.hpp"
#include "release/features.hpp"
#include "topology/behavior.hpp"

#include <fmt/format.h>

#include <limits>
#include <set>

namespace rmqha::audit {
namespace {

/// Reads what is in force at one queue.
struct InForce {
    management::PolicyQueue const& queue;
    policy::PolicyDefinition definition;
    policy::Rules const& rules;

    std::optional<std::string> text(std::string const& key) const
    {
        return policy::value_at(queue, definition, key, rules);
    }
    /// Nothing when it is negative.
    std::optional<std::int64_t> number(std::string const& key, std::optional<std::int64_t> otherwise) const
    {
        auto const value = text(key);
        return value ? base::parse_integer(*value, 0, std::numeric_limits<std::int64_t>::max()) : otherwise;
    }
};

/// A finding about the queues of this type that have the fault.
template <typename HasFault>
Findings queues_with(Facts const& facts, std::string_view type, Finding const& finding, HasFault const& has_fault)
{
    if (auto const* const problem = problem_of(facts.queues)) {
        return {not_told(finding.code, "queues", *problem)};
    }
    if (auto const* const problem = problem_of(facts.policies)) {
        return {not_told(finding.code, "policies", *problem)};
    }
    policy::Evaluator const evaluator(*value_of(facts.policies), policy::rules_of(facts.version));
    Seen seen;
    for (auto const& queue : *value_of(facts.queues)) {
        if (queue.type == type && !management::is_site_queue(queue.name) && !management::is_own_queue(queue.name) &&
            has_fault(InForce{queue, evaluator.effective(queue).definition, evaluator.rules()})) {
            seen.add(queue_label(queue));
        }
    }
    if (seen.empty()) {
        return {};
    }
    return {seen.finding(finding.code, finding.severity, finding.evidence, finding.remedy)};
}

} // namespace

Findings poison_dropped(Facts const& facts)
{
    std::optional<std::int64_t> by_default;
    if (release::is_known_to_have(facts.version, release::Feature::default_delivery_limit)) {
        by_default = release::k_default_delivery_limit;
    }
    return queues_with(facts, "quorum",
                       {.code = "AUDIT-POISON-DROPPED",
                        .evidence = "a delivery limit, but no dead letter exchange: a message that its consumers "
                                    "keep failing on is dropped",
                        .remedy = policy_remedy("dead-letter-exchange=EXCHANGE")},
                       [&](InForce const& queue) { // a lower limit is a finding of AUDIT-DELIVERY-LIMIT
                           auto const limit = queue.number("delivery-limit", by_default);
                           return limit >= k_deliveries_min && limit < topology::k_endless_deliveries &&
                                  !queue.text("dead-letter-exchange");
                       });
}

Findings transient_messages(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-TRANSIENT-MESSAGES";
    if (auto const* const problem = problem_of(facts.transient_messages)) {
        return {not_told(k_code, "statistics of queues", *problem)};
    }
    Seen seen;
    for (auto const& queue : *value_of(facts.transient_messages)) {
        seen.add(queue_label(queue));
    }
    if (seen.empty()) {
        return {};
    }
    return {seen.finding(k_code, Severity::warning,
                         "durable, but holds messages that are not persistent: a restart of its node deletes them",
                         "publish with delivery mode 2, or use a quorum queue, which stores every message")};
}

Findings stream_segment(Facts const& facts)
{
    constexpr std::int64_t k_default_segment = 500'000'000; // RabbitMQ's documentation of streams
    return queues_with(
        facts, "stream",
        {.code = "AUDIT-STREAM-SEGMENT",
         .evidence = "max-length-bytes is less than half of the segment size: only whole segments are "
                     "removed, so the stream grows far beyond its limit",
         .remedy = "declare it anew with a smaller segment size, which a policy cannot change afterwards: " +
                   base::command("rmqha queue declare NAME --type stream --segment-size SIZE")},
        [&](InForce const& stream) {
            auto const limit = stream.number("max-length-bytes", std::nullopt);
            auto const segment = stream.number("stream-max-segment-size-bytes", k_default_segment);
            return limit && segment && *limit < *segment / 2;
        });
}

Findings transient_exchange(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-TRANSIENT-EXCHANGE";
    if (auto const* const khepri = value_of(facts.snapshot.khepri); khepri != nullptr && *khepri) {
        return {}; // it stores every exchange on disk
    }
    if (auto const* const problem = problem_of(facts.queues)) {
        return {not_told(k_code, "queues", *problem)};
    }
    if (auto const* const problem = problem_of(facts.transient_bindings)) {
        return {not_told(k_code, "exchanges and bindings", *problem)};
    }
    std::set<std::pair<std::string, std::string>> durable;
    for (auto const& queue : *value_of(facts.queues)) {
        if (queue.durable && *queue.durable && !queue.exclusive) {
            durable.emplace(queue.vhost, queue.name);
        }
    }
    std::set<std::string> exchanges;
    Seen seen;
    for (auto const& binding : *value_of(facts.transient_bindings)) {
        auto const label = fmt::format(R"(exchange "{}" in vhost "{}")", binding.exchange, binding.vhost);
        if (durable.contains({binding.vhost, binding.queue}) && exchanges.insert(label).second) {
            seen.add(label);
        }
    }
    if (seen.empty()) {
        return {};
    }
    return {seen.finding(k_code, Severity::warning,
                         "not durable, but bound to a durable queue: after a restart of the cluster the queue is "
                         "there without its binding, and receives nothing",
                         "delete the exchange, declare it as durable, and bind the queues again")};
}

} // namespace rmqha::audit
