#include "base/advice.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "flow/diagnosis.hpp"
#include "flow/phrases.hpp"

#include <fmt/format.h>

namespace rmqha::flow {

namespace {

/// A queue that drops its head is a bounded buffer, unless a policy has imposed the limit on a queue with consumers.
bool drops_by_design(Queue const& queue, Limits const& limits)
{
    return limits.may_drop.value_or(queue.chose_to_drop || !queue.has_consumers ||
                                    queue.behavior.dead_letter_exchange.has_value());
}

std::optional<Problem> full_queue(Queue const& queue, Limits const& limits, Facts const& facts)
{
    auto const limit = reached_limit(queue);
    bool const refuses = queue.behavior.overflow != topology::Overflow::drop_head;
    auto const arriving = queue.traffic.published.rate;
    bool const intended = refuses ? limits.may_drop == true : drops_by_design(queue, limits) || arriving == 0;
    if (limit.empty() || intended) {
        return std::nullopt;
    }
    auto const leaving = queue.traffic.consumed().rate;
    bool const unconsumed = !queue.has_consumers;
    auto const rates = fmt::format("; published {}, {}", rate_text(arriving),
                                   unconsumed ? "no consumers" : "consumed " + rate_text(leaving));
    auto const state =
        fmt::format("full ({}): it {}", limit, refuses ? "rejects new messages" : "drops its oldest messages");
    return Problem{.code = k_queue_full,
                   .critical = refuses && arriving > 0 && leaving == 0,
                   .queue = queue.key,
                   .evidence = state + (facts.has_statistics ? rates : ""),
                   .remedy = base::advice("{}, or raise the limit; for details: {}",
                                          unconsumed     ? "start its consumers"
                                          : leaving == 0 ? "check its consumers"
                                                         : "add consumers",
                                          queue_command("rmqha queue why", queue.key)),
                   .symptoms = {"QUEUE-BACKLOG", "QUEUE-NO-CONSUMER", k_message_old},
                   .brief = "the queue is " + state};
}

std::optional<Problem> old_message(Queue const& queue, Limits const& limits, Time now)
{
    if (!limits.message_age_max || !queue.head_timestamp || now - *queue.head_timestamp <= *limits.message_age_max) {
        return std::nullopt;
    }
    return Problem{.code = k_message_old,
                   .queue = queue.key,
                   .evidence = fmt::format("the message at its head has a timestamp of {} ago (message_age_max {})",
                                           span_text(now - *queue.head_timestamp), span_text(*limits.message_age_max)),
                   .remedy = queue_command("rmqha queue why", queue.key)};
}

std::optional<Problem> dropped_messages(Evidence const& evidence)
{
    auto const& drops = evidence.history.drops;
    auto const& suspects = drops.suspects;
    bool const allowed = !suspects.empty() && std::ranges::all_of(suspects, [&](QueueKey const& queue) {
        return evidence.limits_of(queue).may_drop == true;
    });
    if (drops.count == 0 || allowed) {
        return std::nullopt;
    }
    Problem problem{.code = k_messages_dropped,
                    .critical = true,
                    .subject = "quorum queues",
                    .evidence = fmt::format("{} lost at the delivery limit in the last {}: no dead-letter exchange",
                                            base::counted(drops.count, "message"),
                                            span_text(evidence.facts.time - drops.since)),
                    .remedy = "set a dead-letter exchange by policy, and check the log of the consumer that requeues; "
                              "to list the queues without one: " +
                              base::command("rmqha monitor audit")};
    if (suspects.size() == 1) {
        problem.queue = suspects.front();
    } else if (!suspects.empty()) {
        problem.evidence += fmt::format(R"(; it may be any of {} queues with redeliveries, such as "{}" in vhost "{}")",
                                        suspects.size(), suspects.front().second, suspects.front().first);
    }
    return problem;
}

} // namespace

std::string reached_limit(Queue const& queue)
{
    auto const& behavior = queue.behavior;
    auto const waiting = queue.ready + queue.delayed;
    if (queue.type == "stream" || waiting == 0) {
        return {};
    }
    if (behavior.max_length && waiting >= static_cast<std::uint64_t>(*behavior.max_length)) {
        return "max-length " + base::format_count(static_cast<std::uint64_t>(*behavior.max_length));
    }
    if (behavior.max_length_bytes && queue.ready_bytes) { // full when one more of the usual size does not fit
        auto const limit = static_cast<std::uint64_t>(*behavior.max_length_bytes);
        if (*queue.ready_bytes + *queue.ready_bytes / waiting > limit) {
            return "max-length-bytes " + base::format_size(limit);
        }
    }
    return {};
}

void add_limit_problems(Evidence const& evidence, std::vector<Problem>& out)
{
    for (auto const& [key, wait] : evidence.facts.waits) {
        if (!wait.dead_end.empty()) {
            out.push_back(
                {.code = k_messages_dropped,
                 .critical = true,
                 .queue = key,
                 .evidence = fmt::format("its {} will be dropped on expiry: dead letters go to {}",
                                         base::counted(evidence.facts.unconsumed.at(key), "message"), wait.dead_end),
                 .remedy = "create or bind the target, or correct dead-letter-exchange and dead-letter-routing-key; to "
                           "see which policy sets them: " +
                           base::command("rmqha policy lint --vhost {}", key.first)});
        } else if (wait.expires_too_soon) {
            out.push_back({.code = k_messages_dropped,
                           .queue = key,
                           .evidence = fmt::format("its {} can be deleted with the queue, which has no consumers, and "
                                                   "whose expires is not longer than its message-ttl",
                                                   base::counted(evidence.facts.unconsumed.at(key), "message")),
                           .remedy = "raise expires, or keep the policy that sets it off this queue: " +
                                     queue_command("rmqha queue status", key)});
        }
    }
    auto const add = [&](std::optional<Problem> problem) {
        if (problem) {
            out.push_back(std::move(*problem));
        }
    };
    for (auto const& [key, queue] : evidence.facts.queues) {
        auto const limits = evidence.limits_of(key);
        add(full_queue(queue, limits, evidence.facts));
        add(old_message(queue, limits, evidence.facts.time));
    }
    add(dropped_messages(evidence));
}

} // namespace rmqha::flow
