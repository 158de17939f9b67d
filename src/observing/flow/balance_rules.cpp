// What the balances of queues show. A problem is only what no healthy workload looks like; the rest is a note.
#include "base/advice.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "flow/balance_text.hpp"
#include "flow/diagnosis.hpp"
#include "flow/phrases.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::flow {
namespace {

bool has_problem(std::vector<Problem> const& problems, QueueKey const& queue, std::string_view code)
{
    return std::ranges::any_of(problems, [&](Problem const& one) { return one.queue == queue && one.code == code; });
}

base::Advice target_remedy(QueueKey const& queue)
{
    return "create or bind the target, or correct dead-letter-exchange and dead-letter-routing-key: " +
           base::command("rmqha policy lint --vhost {}", queue.first);
}

std::optional<Problem> dropped(Queue const& queue, Balance const& balance, Evidence const& evidence)
{
    auto const recent = balance_of(queue, evidence.facts, std::chrono::minutes(1));
    bool const loses_dead_letters = queue.behavior.dead_letter_exchange && recent && recent->dropped > 0;
    bool const reaches_limit = !queue.behavior.dead_letter_exchange && balance.failed_at_limit &&
                               queue.traffic.redelivered.recent > 0 && evidence.history.drops.count == 0;
    if (balance.dropped == 0 || (!loses_dead_letters && !reaches_limit)) {
        return std::nullopt;
    }
    auto const text = fmt::format("{}, {}", window_text(balance), losses_text(balance, queue));
    return Problem{.code = k_messages_dropped,
                   .critical = reaches_limit,
                   .queue = queue.key,
                   .evidence = text,
                   .remedy =
                       loses_dead_letters
                           ? target_remedy(queue.key)
                           : "set a dead-letter exchange by policy, and check the log of the consumer that fails"};
}

/// At-least-once dead letters stay until their target confirms them.
std::optional<Problem> stranded(Queue const& queue)
{
    auto const& route = queue.dead_letter_route;
    auto const withheld = [](Sample const& one) { return one.messages > one.unacknowledged; };
    constexpr std::ptrdiff_t k_lasting_samples = 4;
    if (queue.dead_letters == 0 || route.dead_end.empty() ||
        std::ranges::count_if(queue.samples, withheld) < k_lasting_samples) {
        return std::nullopt;
    }
    return Problem{.code = "QUEUE-DEAD-LETTERS",
                   .queue = queue.key,
                   .evidence = fmt::format("it keeps {}, because they go to {}",
                                           base::counted(queue.dead_letters, "dead letter"), route.dead_end),
                   .remedy = target_remedy(queue.key),
                   .symptoms = {"QUEUE-BACKLOG", "QUEUE-DEAD-LETTERS"}};
}

/// It was full between two looks at its length.
std::optional<Problem> refusing(Queue const& queue, Evidence const& evidence)
{
    auto const recent = balance_of(queue, evidence.facts, std::chrono::minutes(1));
    if (!recent || recent->refused == 0 || queue.traffic.published.rate == 0) {
        return std::nullopt;
    }
    return Problem{.code = k_queue_full,
                   .queue = queue.key,
                   .evidence = fmt::format("full at times: it has refused at least {} in the last minute",
                                           base::counted(recent->refused, "message")),
                   .remedy =
                       "add consumers, or raise the limit; for details: " + queue_command("rmqha queue why", queue.key),
                   .brief = "the queue is full at times"};
}

/// Some keys may be meant to have no subscriber, and a publisher may use returns to learn that.
void add_unroutable(Evidence const& evidence, std::vector<Problem> const& problems, std::vector<Note>& notes)
{
    constexpr std::uint64_t k_least_messages = 5;
    struct Publishers {
        std::uint64_t messages = 0;
        std::vector<std::string> connections{};
    };
    std::map<std::pair<std::string, bool>, Publishers> groups; // by vhost, and whether the messages are returned
    for (auto const& [name, channel] : evidence.facts.channels) {
        if (channel.traffic.returned.recent + channel.traffic.unroutable.recent == 0 ||
            may_delay_messages(channel, evidence)) {
            continue;
        }
        bool const is_explained =
            may_send_replies(channel, evidence) || std::ranges::count(problems, channel.vhost, &Problem::vhost) > 0;
        for (bool const is_returned : {true, false}) {
            auto const count = is_returned    ? channel.traffic.returned.recent
                               : is_explained ? 0
                                              : channel.traffic.unroutable.recent;
            if (count > 0) {
                auto& group = groups[{channel.vhost, is_returned}];
                group.messages += count;
                group.connections.push_back(channel.connection);
            }
        }
    }
    for (auto const& [key, group] : groups) {
        if (group.messages >= k_least_messages) {
            notes.push_back({.subject = fmt::format(R"(vhost "{}")", key.first),
                             .text = fmt::format("in the last minute, {} from {} reached no queue, and were {}",
                                                 base::counted(group.messages, "message"),
                                                 connections_text(group.connections, evidence.facts),
                                                 key.second ? "returned" : "dropped"),
                             .vhost = key.first});
        }
    }
}

} // namespace

std::optional<Problem> failing_consumers(Queue const& queue, Evidence const& evidence)
{
    auto const failed = failed_deliveries(queue);
    auto const balance = balance_of(queue, evidence.facts);
    if (!failed || !balance) {
        return std::nullopt;
    }
    auto const fate = queue.retries() > 0    ? base::counted(queue.delayed, "message") + " wait for a delayed retry"
                      : balance->dropped > 0 ? losses_text(*balance, queue)
                      : balance->dead_lettered > 0 ? dead_letters_text(*balance, queue)
                      : failed->redelivered > 0    ? "the same messages are delivered again"
                                                   : "the consumers requeue them";
    return Problem{.code = k_consumer_failing,
                   .queue = queue.key,
                   .evidence = fmt::format("{} deliveries in {}, and no acknowledgement; {}",
                                           base::format_count(failed->count), span_text(failed->span), fate),
                   .remedy =
                       base::advice("read the consumers' logs; if they lose their connection: {}", read_the_log()),
                   .symptoms = {"QUEUE-BACKLOG", "QUEUE-NO-CONSUMER", k_queue_full, k_message_old}};
}

void add_balance_problems(Evidence const& evidence, std::vector<Problem>& out)
{
    for (auto const& [key, queue] : evidence.facts.queues) {
        auto const balance = balance_of(queue, evidence.facts);
        if (!balance || evidence.limits_of(key).may_drop == true) {
            continue;
        }
        for (auto const& problem : {dropped(queue, *balance, evidence), stranded(queue), refusing(queue, evidence)}) {
            if (problem && !has_problem(out, key, problem->code)) {
                out.push_back(*problem);
            }
        }
    }
}

void merge_failures_into_drops(std::vector<Problem>& problems)
{
    std::set<QueueKey> dropping;
    for (auto const& one : problems) {
        if (one.code == k_messages_dropped && one.critical && one.queue) {
            dropping.insert(*one.queue);
        }
    }
    std::erase_if(problems, [&](Problem const& one) {
        return one.code == k_consumer_failing && one.queue && dropping.contains(*one.queue);
    });
}

std::vector<Note> notes_of(Evidence const& evidence, std::vector<Problem> const& problems)
{
    std::vector<Note> notes;
    for (auto const& [key, queue] : evidence.facts.queues) {
        auto const balance = balance_of(queue, evidence.facts);
        if (!balance || evidence.limits_of(key).may_drop == true ||
            std::ranges::count(problems, std::optional(key), &Problem::queue) > 0) {
            continue;
        }
        auto const text = balance->has_losses() ? losses_text(*balance, queue)
                          : balance->failed > 0 ? dead_letters_text(*balance, queue)
                                                : "";
        if (!text.empty()) {
            notes.push_back({.queue = key, .text = fmt::format("{}, {}", window_text(*balance), text)});
        } else if (balance->piled_up > 0 && !may_hold_scheduled(queue)) {
            notes.push_back({.queue = key, .text = holding_text(*balance, queue)});
        } else if (queue.retries() > 0 && queue.traffic.consumed().recent == 0) {
            notes.push_back(
                {.queue = key,
                 .text = base::counted(queue.delayed, "message") + " failed, and wait for a delayed retry"});
        }
    }
    add_unroutable(evidence, problems, notes);
    return notes;
}

} // namespace rmqha::flow
