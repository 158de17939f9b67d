#include "base/advice.hpp"
#include "base/units.hpp"
#include "flow/behaviors.hpp"
#include "flow/collect.hpp"
#include "flow/phrases.hpp"
#include "flow/thresholds.hpp"
#include "health/baseline.hpp"
#include "health/findings.hpp"
#include "management/own_queues.hpp"
#include "management/site_objects.hpp"
#include "usage/families.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::health {
namespace {

base::Advice take_dead_letters()
{
    return "check that the dead-letter target exists, is up and is not full; to find missing ones: " +
           base::command("rmqha policy lint");
}

/// Null when it holds none back, or that is not known.
management::DeadLetters const* dead_letters_of(Queue const& queue)
{
    return queue.dead_letters ? value_of(*queue.dead_letters) : nullptr;
}

/// A few are always on their way. With half of a limit they are not, and beyond it the queue rejects all publishers.
std::optional<Finding> dead_letters(Queue const& queue)
{
    if (dead_letters_of(queue) == nullptr) {
        return std::nullopt;
    }
    auto const& letters = *dead_letters_of(queue);
    auto const exceed = [&](std::uint64_t parts) -> std::string {
        if (letters.max_length && letters.messages > *letters.max_length / parts) {
            return "max-length " + base::format_count(*letters.max_length);
        }
        if (letters.max_length_bytes && letters.bytes > *letters.max_length_bytes / parts) {
            return "max-length-bytes " + base::format_size(*letters.max_length_bytes);
        }
        return {};
    };
    bool const full = !exceed(1).empty();
    auto const limit = exceed(full ? 1 : 2);
    if (limit.empty()) {
        return std::nullopt;
    }
    return Finding{.code = k_dead_letters,
                   .severity = full ? Severity::critical : Severity::warning,
                   .object = queue_object(queue),
                   .evidence = fmt::format("{} not accepted by the target: the queue is {} ({})",
                                           base::counted(letters.messages, "dead letter"),
                                           full ? "full and rejects publishers" : "more than half full", limit),
                   .remedy = take_dead_letters(),
                   .cause = k_dead_letters};
}

std::optional<Finding> backlog(Queue const& queue, flow::Limits const& limits)
{
    // As many as the limit are still allowed: the level is reached by one more.
    auto const all = *queue.messages;
    auto const broken = broken_level(static_cast<double>(all) - 1, limits.backlog_max);
    if (!broken) {
        return std::nullopt;
    }
    auto const ready = queue.messages_ready ? std::min(*queue.messages_ready, all) : all;
    auto const* const letters = dead_letters_of(queue);
    auto const dead = letters != nullptr ? std::min(letters->messages, all - ready) : 0;
    auto const others = all - ready - dead;
    auto const held = queue.type == "quorum" && queue.messages_unacknowledged
                          ? std::min(others, *queue.messages_unacknowledged)
                          : others;
    auto parts = ready == all ? std::string()
                              : fmt::format(": {} ready, {} unacknowledged", base::format_count(ready),
                                            base::format_count(held));
    if (others > held) {
        parts += fmt::format(", {} delayed", base::format_count(others - held));
    }
    if (dead > 0) {
        parts += ", " + base::counted(dead, "dead letter");
    }
    auto remedy = "add consumers, or raise queue_backlog_max if this is expected; for the cause: " +
                  flow::queue_command("rmqha queue why", {queue.vhost, queue.name});
    bool const is_withheld = std::max(dead, held) > ready;
    if (dead > std::max(ready, held)) {
        remedy = take_dead_letters();
    } else if (held > ready) {
        remedy = "find the consumers that hold these messages unacknowledged (adding consumers would not help): " +
                 base::command("rmqha client list --vhost {} --queue {}", queue.vhost, queue.name);
    }
    return Finding{.code = "QUEUE-BACKLOG",
                   .severity = broken->severity,
                   .object = queue_object(queue),
                   .evidence = fmt::format("{}{} (queue_backlog_max {})", base::counted(all, "message"), parts,
                                           base::format_count(static_cast<std::uint64_t>(broken->limit))),
                   .remedy = remedy,
                   .cause = "QUEUE-BACKLOG",
                   .value = static_cast<double>(all),
                   .limit = static_cast<double>(broken->limit),
                   .unit = "messages",
                   .remedy_kind = is_withheld ? "withheld" : ""};
}

std::string minutes_text(std::chrono::minutes span)
{
    return span.count() > 1 ? fmt::format("in the last {} minutes", span.count()) : "in the last minute";
}

/// The end of the evidence.
std::string trend_text(flow::Backlog const& backlog)
{
    auto redelivered = backlog.redelivered == 0
                           ? ""
                           : fmt::format("; {} redelivered {}", base::format_count(backlog.redelivered),
                                         minutes_text(flow::k_backlog_window));
    switch (backlog.trend) {
    case flow::Trend::deserted:
        return "; it was still consumed " + minutes_text(backlog.age) + redelivered;
    case flow::Trend::growing:
        return fmt::format("; at least {} more {}{}", base::format_count(backlog.growth), minutes_text(backlog.age),
                           redelivered);
    default:
        return redelivered;
    }
}

base::Advice unconsumed_advice(flow::QueueKey const& queue, flow::Backlog const& backlog,
                               std::string const& dead_letters_of)
{
    if (constexpr auto k_spare = management::k_spare_suffix; queue.second.ends_with(k_spare)) {
        return "it holds the messages of a queue that is being migrated; if that was interrupted, finish it: " +
               base::command("rmqha queue migrate --in-place --vhost {} {name}", queue.first,
                             queue.second.substr(0, queue.second.size() - k_spare.size()));
    }
    auto const inspect = flow::queue_command("rmqha queue inspect", queue);
    if (backlog.redelivered > 0) {
        return base::advice("its consumers take messages and leave without acknowledging them; read their logs, and "
                            "the broker's: {}; to see whether one message makes them fail: {}",
                            flow::read_the_log(), inspect);
    }
    switch (backlog.role) {
    case flow::Role::dead_letters:
    case flow::Role::errors:
        return base::advice(
            "{}: {}; then send them back: {}",
            dead_letters_of.empty()
                ? "see why these messages failed"
                : fmt::format(R"(it gets the dead letters of "{}"; see why they failed)", dead_letters_of),
            inspect, flow::queue_command("rmqha queue retry", queue));
    case flow::Role::buffer:
        return "nobody has consumed it since its node started, and it drops its oldest messages; start its "
               "consumers, or if it needs none, set needs_consumers = false for it";
    case flow::Role::batch:
        return "it is emptied in batches; check that this job still runs";
    case flow::Role::abandoned:
        return "nobody has consumed it since its node started; start its consumers, or if it is no longer needed: " +
               base::command("rmqha queue delete --save FILE --vhost {} {name}", queue.first, queue.second);
    case flow::Role::work:
        break;
    }
    return "start its consumers; if they are running, the broker may have refused them: " + flow::read_the_log();
}

base::Advice unconsumed_remedy(flow::QueueKey const& queue, flow::Backlog const& backlog, Snapshot const& snapshot)
{
    auto const wait = snapshot.flow ? snapshot.flow->facts.wait_of(queue) : flow::Wait{};
    if (wait.may_delay && backlog.trend != flow::Trend::deserted) {
        return (wait.delays ? "" : "start its consumers, unless it is a delay queue: ") + flow::head_remedy(queue);
    }
    return unconsumed_advice(queue, backlog, wait.dead_letters_of);
}

flow::Backlog sampled_backlog(Queue const& queue, Snapshot const& snapshot)
{
    flow::QueueKey const key{queue.vhost, queue.name};
    auto backlog = snapshot.flow && snapshot.flow->facts.backlogs.contains(key)
                       ? snapshot.flow->facts.backlogs.at(key)
                       : flow::backlog_of({.name = queue.name, .has_consumers = queue.consumers != 0U});
    backlog.messages = *queue.messages;
    return backlog;
}

} // namespace

void add_leak_findings(std::vector<Queue> const& queues, flow::Thresholds const& thresholds, std::vector<Finding>& out)
{
    constexpr std::uint64_t k_leak = 1000;
    usage::Families families;
    for (auto const& queue : queues) {
        if (queues.size() >= k_leak && thresholds.of(queue.vhost, queue.name).needs_consumers != false) {
            families.add({.key = {queue.vhost, queue.name}, .type = queue.type, .consumers = queue.consumers});
        }
    }
    for (auto const& family : families.of_at_least(k_leak)) {
        out.push_back({.code = "QUEUE-LEAK",
                       .severity = Severity::warning,
                       .object = Object::described_as(family.title()),
                       .evidence = fmt::format("{} queues without consumers, each of which takes memory and files",
                                               base::format_count(family.count)),
                       .remedy = family.remedy(),
                       .cause = "QUEUE-LEAK"});
    }
}

void add_backlog_findings(Queue const& queue, Snapshot const& snapshot, flow::Thresholds const& thresholds,
                          Baseline const* baseline, std::vector<Finding>& out)
{
    if (queue.type == "stream" || !queue.messages) {
        return; // a stream keeps what was consumed: its length is no backlog
    }
    if (management::is_site_object(queue.name)) {
        return; // `site status` judges the copies at a standby
    }
    auto const limits = thresholds.of(queue.vhost, queue.name);
    flow::QueueKey const key{queue.vhost, queue.name};
    auto const wait = snapshot.flow ? snapshot.flow->facts.wait_of(key) : flow::Wait{};
    bool const is_delay_queue = queue.delays && !wait.is_worked;
    bool const needs_consumers = limits.needs_consumers.value_or(!is_delay_queue && !wait.delays) && !wait.is_polled;
    auto const waiting = queue.messages_ready ? *queue.messages_ready : *queue.messages;
    bool const is_ours =
        queue.name == management::k_failover_queue; // keeps what controllers have done, while none runs, too
    bool const waits_for_owner = flow::is_session_queue(queue.name) ||
                                 (flow::has_uuid_name(queue.name) && queue.arguments.contains("x-expires"));
    bool const had_consumers = baseline != nullptr && queue.consumers == 0U && !wait.is_polled &&
                               limits.needs_consumers != false && (waiting > 0 || queue.messages == 0U) &&
                               baseline->expects_consumers(queue);
    bool const lacks_consumers = had_consumers || (waiting > 0 && queue.consumers == 0U && needs_consumers &&
                                                   !is_ours && (limits.needs_consumers || !waits_for_owner));
    auto sampled = sampled_backlog(queue, snapshot);
    auto trend = trend_text(sampled);
    if (had_consumers && sampled.trend != flow::Trend::deserted) {
        trend = ", though the baseline expects them" + trend;
        sampled.role = flow::Role::work;
        sampled.trend = flow::Trend::deserted;
    }
    if (lacks_consumers) {
        out.push_back({.code = k_no_consumer,
                       .severity = Severity::warning,
                       .object = queue_object(queue),
                       .evidence = base::counted(waiting, "message") + " waiting, no consumers" + trend,
                       .remedy = unconsumed_remedy(key, sampled, snapshot),
                       .cause = k_no_consumer,
                       .backlog = sampled,
                       .remedy_kind = sampled.redelivered > 0 ? "redelivered"
                                      : wait.may_delay        ? "delay"
                                                              : ""});
    }
    if (auto finding = limits.needs_consumers == true || !is_delay_queue ? backlog(queue, limits) : std::nullopt) {
        if (finding->remedy_kind.empty() && (lacks_consumers || wait.may_delay || sampled.role != flow::Role::work)) {
            finding->remedy = unconsumed_remedy(key, sampled, snapshot);
        }
        finding->evidence += had_consumers ? "" : trend;
        finding->backlog = sampled;
        out.push_back(std::move(*finding));
    }
    if (auto finding = dead_letters(queue)) {
        out.push_back(std::move(*finding));
    }
}

} // namespace rmqha::health
