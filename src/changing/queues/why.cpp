#include "queues/why.hpp"

#include "base/advice.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "flow/balance_text.hpp"
#include "flow/behaviors.hpp"
#include "flow/phrases.hpp"
#include "topology/dead_letters.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace rmqha::queues {

namespace {

using Verdict = Explanation::Verdict;

/// Of the findings that stop messages; nothing for the others.
std::optional<Stage> stage_of(health::Finding const& finding)
{
    auto const* const row = codes::find(finding.code);
    return row == nullptr || finding.severity < health::Severity::warning ? std::nullopt : row->stage;
}

/// Deliveries that have not yet failed for long enough to be a finding, or have stopped.
std::optional<Explanation> why_failing(QueuePath const& path)
{
    auto const& queue = path.queue;
    auto const recent = flow::balance_of(queue, path.facts, std::chrono::minutes(1));
    if (!recent || queue.traffic.consumed().recent > 0 || !queue.counts_consumers()) {
        return std::nullopt;
    }
    bool const all_wait = queue.retries() > 0 && queue.ready == 0;
    if (!all_wait && (recent->failed == 0 || queue.traffic.delivered.rate == 0)) {
        return std::nullopt;
    }
    return Explanation{
        .verdict = Verdict::stopped,
        .stage = Stage::consumers,
        .reason = all_wait
                      ? fmt::format("{} failed, and wait for a delayed retry; none was acknowledged in the last minute",
                                    base::counted(queue.delayed, "message"))
                      : fmt::format("they reject every message: {} delivered and none acknowledged in the last minute",
                                    base::format_count(queue.traffic.delivered.recent)),
        .next =
            all_wait || recent->dropped == 0 ? "read the consumers' logs" : "stop the consumers, and read their logs"};
}

/// Nothing unless consumers were seen to take messages in the last minute.
std::optional<Explanation> why_consumed(QueuePath const& path)
{
    auto const& queue = path.queue;
    auto const& traffic = queue.traffic;
    auto const amount = [](flow::Counter const& counter, char const* what) {
        return counter.rate > 0 ? fmt::format("{} at {}", what, flow::rate_text(counter.rate))
                                : fmt::format("{} {} in the last minute", base::format_count(counter.recent), what);
    };
    if (traffic.acknowledged.recent > 0) {
        return Explanation{.reason = "messages flow, " + amount(traffic.acknowledged, "acknowledged")};
    }
    if (traffic.auto_acknowledged.recent > 0) {
        return Explanation{
            .reason = fmt::format(
                "messages are {}; with automatic acknowledgement, the broker cannot tell whether they are processed",
                amount(traffic.auto_acknowledged, "delivered"))};
    }
    if (queue.type != "stream" && !queue.counts_consumers() && traffic.published.recent > 0) {
        return Explanation{
            .verdict = Verdict::unknown,
            .reason = fmt::format("messages are {}, and {} in the queue; the broker does not count the "
                                  "acknowledgements of AMQP 1.0, MQTT and local shovels",
                                  amount(traffic.published, "published"),
                                  queue.length() == 0 ? "none stays" : base::format_count(queue.length()) + " are"),
            .next = "check in the application that they are processed"};
    }
    return std::nullopt;
}

/// Messages wait, and no finding says why.
Explanation why_waiting(QueuePath const& path)
{
    auto const& queue = path.queue;
    auto const& traffic = queue.traffic;
    if (queue.is_scheduled && queue.delayed == queue.length()) {
        auto const first = queue.next_due > path.facts.time
                               ? "; the first is due in " + flow::span_text(*queue.next_due - path.facts.time)
                               : "";
        return {.verdict = Verdict::idle,
                .reason = fmt::format("it holds {} (x-opt-delivery-time){}",
                                      base::counted(queue.delayed, "scheduled message"), first)};
    }
    auto const wait = path.facts.wait_of(queue.key);
    if (wait.delays) {
        return {.reason = "it is a delay queue: messages wait until their own TTL ends, and are then dead-lettered",
                .next = flow::head_remedy(queue.key)};
    }
    if (wait.is_polled && traffic.consumed().rate == 0) {
        return {.reason = fmt::format("a worker polls it with basic.get, and has taken {} in the last minute",
                                      base::counted(traffic.polled.recent, "message"))};
    }
    if (!queue.has_consumers && !wait.is_polled) {
        return {.reason = flow::is_session_queue(queue.key.second)
                              ? "its MQTT client is offline, and the session keeps the messages for it"
                          : flow::has_uuid_name(queue.key.second) && queue.behavior.expires
                              ? "it holds replies until their caller asks for them, and expires when it is not used"
                          : topology::is_delay_queue(queue.behavior)
                              ? "it is a delay queue: messages wait until they expire, and are then dead-lettered"
                              : "it has no consumers, and the context says that it needs none"};
    }
    if (auto const consumed =
            traffic.consumed().rate > 0 || !queue.counts_consumers() ? why_consumed(path) : std::nullopt) {
        if (queue.ready == 0 || !(queue.growth > 0.0) || traffic.published.rate <= traffic.consumed().rate ||
            !queue.counts_consumers()) {
            return *consumed;
        }
        return {.verdict = Verdict::stopped,
                .stage = Stage::consumers,
                .reason =
                    fmt::format("the consumers do not keep up: published {}, consumed {}",
                                flow::rate_text(traffic.published.rate), flow::rate_text(traffic.consumed().rate)),
                .next = "add consumers, or raise their prefetch"};
    }
    if (flow::may_hold_scheduled(queue)) {
        return {.reason = "no task waits; its workers hold the others while they run, or until their ETA"};
    }
    auto const holders = flow::idle_holders(queue, path.facts);
    auto const time = flow::span_text(path.limits.stuck_after);
    if (holders.empty() && queue.ready == 0 && traffic.delivered.rate > 0 && traffic.acknowledged.recent > 0) {
        return why_consumed(path).value(); // in batches
    }
    if (holders.empty()) {
        return {.verdict = Verdict::unknown,
                .stage = Stage::consumers,
                .reason = traffic.consumed().recent == 0
                              ? "its consumers have acknowledged no message in the last minute"
                              : "its consumers have taken too few messages in the last minute to show a rate",
                .next = flow::queue_command("rmqha queue why --observe 1m", queue.key)};
    }
    return {.verdict = Verdict::unknown,
            .stage = Stage::consumers,
            .reason =
                fmt::format("{} {} acknowledged none in the last minute: stuck, or at a long job; a consumer "
                            "counts as stuck after {} (stuck_after)",
                            flow::connections_text(holders, path.facts) + (holders.size() > 1 ? " hold" : " holds"),
                            holders.size() > 1 ? "messages and have" : "messages and has", time),
            .next = "if no job takes that long: " + flow::close_command(holders)};
}

/// The remedy of the finding leads here, so the next step is that for the consumers.
Explanation why_full(QueuePath const& path, health::Finding const& full)
{
    Explanation explanation{.verdict = Verdict::stopped,
                            .stage = Stage::limits,
                            .reason = full.evidence,
                            .next = path.queue.has_consumers ? "add consumers, or raise the limit"
                                                             : "start its consumers, or raise the limit"};
    if (!flow::idle_holders(path.queue, path.facts).empty()) {
        auto const consumers = why_waiting(path);
        explanation.reason += "; " + consumers.reason;
        explanation.next = consumers.next.empty() ? explanation.next : consumers.next;
    }
    return explanation;
}

/// A stream keeps what was read, so only its consumers show whether they have stopped.
std::optional<Explanation> why_unread(QueuePath const& path)
{
    auto waiting = flow::idle_holders(path.queue, path.facts);
    for (auto const& consumer : path.facts.stream_consumers) {
        if (consumer.stream == path.queue.key && consumer.active && consumer.lag > 0 && consumer.credits == 0U) {
            waiting.push_back(consumer.connection);
        }
    }
    if (waiting.empty()) {
        return std::nullopt;
    }
    return Explanation{.verdict = Verdict::unknown,
                       .stage = Stage::consumers,
                       .reason = flow::connections_text(waiting, path.facts) + (waiting.size() > 1 ? " ask" : " asks") +
                                 " for no more messages at the moment: stuck, or busy",
                       .next = flow::queue_command("rmqha queue why --observe 1m --stuck-after 1m", path.queue.key)};
}

/// The queue is empty, and nothing passes through it.
Explanation why_empty(QueuePath const& path)
{
    auto const list = base::command("rmqha setup set binding EXCHANGE --vhost {} destination={} routing_key=KEY",
                                    path.queue.key.first, path.queue.key.second);
    if (!path.delayed.empty()) {
        return {.verdict = Verdict::idle,
                .stage = Stage::bindings,
                .reason = fmt::format(R"(exchange "{}" has {} that may arrive in this queue)",
                                      path.delayed.front().exchange, delayed_text(path.delayed.front().total())),
                .next = "if they never do, compare their routing keys with the bindings above"};
    }
    auto const lost = std::ranges::find(path.findings, flow::k_messages_unroutable, &health::Finding::code);
    auto const busy = std::ranges::find_if(path.bindings, [&](topology::Binding const& binding) {
        auto const* const exchange = path.exchange(binding.source);
        return exchange != nullptr && exchange->received.rate > 0;
    });
    if (busy != path.bindings.end()) {
        // What an exchange gets and what it routes are sampled apart: around a burst, only one may have a rate.
        bool const others_get_them = path.exchange(busy->source)->routed.rate > 0 || path.facts.is_all_routed;
        return {.verdict = others_get_them ? Verdict::idle : Verdict::stopped,
                .stage = Stage::bindings,
                .reason = fmt::format(R"(exchange "{}" gets {}, but none matches a binding of this queue)",
                                      busy->source, flow::rate_text(path.exchange(busy->source)->received.rate)),
                .next = "if some should, compare the publishers' routing keys with the bindings above"};
    }
    if (lost != path.findings.end() && path.bindings.empty()) {
        return {.verdict = Verdict::unknown,
                .stage = Stage::bindings,
                .reason =
                    fmt::format("nothing arrives, and a binding to this queue may be missing: {}", lost->evidence),
                .next = lost->remedy};
    }
    for (auto const& [name, channel] : path.facts.channels) {
        // The broker counts a message as published when its transaction is committed.
        if (channel.vhost == path.queue.key.first && channel.uncommitted > 0 && channel.traffic.published.recent == 0) {
            return {.verdict = Verdict::unknown,
                    .stage = Stage::publishers,
                    .reason = fmt::format("nothing arrives, and {} holds {} in a transaction that it has not committed",
                                          flow::connections_text({channel.connection}, path.facts),
                                          base::counted(channel.uncommitted, "message")),
                    .next = "if they are for this queue, make the application commit (tx.commit); they are lost if "
                            "it disconnects first"};
        }
    }
    return {.verdict = Verdict::idle,
            .stage = Stage::publishers,
            .reason = path.bindings.empty() ? "nothing is published to it; it has no bindings, so only the default "
                                              "exchange with its name as the routing key reaches it"
                                            : "nothing is published to it, or to the exchanges that it is bound to",
            .next = path.bindings.empty()
                        ? "if you expect messages, start its publishers, or restore its binding: " + list
                        : "if you expect messages, check that its publishers are running: " +
                              base::command("rmqha client list")};
}

/// Its shovel acknowledges each message, which then reaches no queue.
bool is_shovelled_nowhere(QueuePath const& path)
{
    auto const empties_queue = [&](flow::Connection const& connection) {
        auto const shovel = flow::link_of(connection);
        return shovel && std::ranges::any_of(path.links(), [&](flow::Link const* link) {
                   return link->source == path.queue.key && link->name == shovel->name;
               });
    };
    return std::ranges::any_of(path.facts.channels, [&](auto const& entry) {
        auto const connection = path.facts.connections.find(entry.second.connection);
        return entry.second.traffic.unroutable.rate > 0 && connection != path.facts.connections.end() &&
               empties_queue(connection->second);
    });
}

Explanation verdict_of(QueuePath const& path)
{
    bool const has_timed_out = std::ranges::any_of(path.queue.consumers, [&](flow::Consumer const& one) {
        return flow::has_timed_out(one, path.queue, path.facts);
    });
    bool const has_stuck_consumer =
        std::ranges::count(path.findings, flow::k_consumer_stuck, &health::Finding::code) > 0;
    for (auto const& finding : path.findings) {
        if (has_stuck_consumer && stage_of(finding) == Stage::publishers) {
            continue; // an alarm keeps no queue from draining by itself
        }
        if (finding.code == "QUEUE-NO-CONSUMER" && has_timed_out) {
            return {.verdict = Verdict::stopped,
                    .stage = Stage::consumers,
                    .reason = base::counted(path.queue.ready, "message") +
                              " waiting, and the broker has cancelled its consumers after a consumer timeout",
                    .next = "restart the consumers; if their jobs take that long, raise consumer-timeout in a policy"};
        }
        if (finding.code == "QUEUE-NO-CONSUMER" && !path.queue.consumers.empty()) {
            return {.verdict = Verdict::unknown,
                    .stage = Stage::consumers,
                    .reason = "the broker lists a consumer that the queue does not count: it has just come or gone",
                    .next = "ask again in ten seconds"};
        }
        if (finding.code == flow::k_messages_unroutable && is_shovelled_nowhere(path)) {
            return {
                .verdict = Verdict::stopped, .stage = Stage::links, .reason = finding.evidence, .next = finding.remedy};
        }
        if (finding.code == flow::k_queue_full) {
            return why_full(path, finding);
        }
        if (auto const stage = stage_of(finding)) {
            return {.verdict = Verdict::stopped,
                    .stage = stage,
                    .partly =
                        (stage == Stage::consumers || stage == Stage::limits) && path.queue.traffic.consumed().rate > 0,
                    .reason = finding.evidence,
                    .next = finding.remedy};
        }
    }
    auto const& queue = path.queue;
    if (path.facts.unexamined.contains(queue.key) || !path.facts.queues.contains(queue.key)) {
        return {.verdict = Verdict::unknown,
                .reason = path.gaps.empty() ? "the broker reported no statistics of it" : path.gaps.front().evidence};
    }
    if (!queue.is_counted) {
        return {.verdict = Verdict::unknown,
                .reason = "the broker has no statistics of it yet",
                .next = "ask again in ten seconds"};
    }
    if (auto const failing = why_failing(path)) {
        return *failing;
    }
    auto const& traffic = queue.traffic;
    if (queue.type != "stream" && queue.length() > 0) {
        return why_waiting(path);
    }
    if (auto const unread = queue.type == "stream" ? why_unread(path) : std::nullopt) {
        return *unread;
    }
    auto const arrived = std::max(traffic.published.recent, traffic.consumed().recent);
    if (auto const& limits = queue.behavior; arrived > 0 && !queue.has_consumers && traffic.consumed().recent == 0 &&
                                             !limits.dead_letter_exchange &&
                                             (limits.message_ttl == 0 || limits.max_length == 0)) {
        return {.verdict = Verdict::stopped,
                .stage = Stage::limits,
                .reason = fmt::format("it keeps no message and has no consumers: {} dropped in the last minute",
                                      base::format_count(arrived)),
                .next = "start its consumers, or raise its message-ttl or max-length above 0"};
    }
    if (auto const consumed = why_consumed(path)) {
        return *consumed;
    }
    if (queue.type == "stream" && (arrived > 0 || queue.growth > 0.0)) {
        return {.reason = "messages are appended; a stream keeps them, whether or not they are read"};
    }
    if (path.fresh > 0) {
        return {.verdict = Verdict::unknown,
                .reason = fmt::format("it holds {}, which its statistics do not show yet",
                                      base::counted(path.fresh, "message")),
                .next = "ask again in ten seconds"};
    }
    if (arrived > 0 && path.balance && path.balance->dead_lettered > 0 && !queue.has_consumers) {
        return {.reason = "it is a delay queue: messages expire, and are then dead-lettered"};
    }
    if (arrived > 0 || queue.growth > 0.0) {
        return {.verdict = Verdict::unknown,
                .stage = Stage::consumers,
                .reason = "messages arrive, and none was acknowledged in the last minute",
                .next = "ask again in ten seconds"};
    }
    return why_empty(path);
}

/// No answer is given beside a loss that it does not mention.
void add_losses(Explanation& explanation, QueuePath const& path)
{
    constexpr std::uint64_t k_least_repeats = 5;
    if (!path.balance) {
        return;
    }
    auto const& balance = *path.balance;
    bool const is_fine = explanation.verdict == Verdict::flowing || explanation.verdict == Verdict::idle;
    auto const names_loss = [](health::Finding const& one) {
        return one.code == flow::k_messages_dropped || one.code == flow::k_queue_full ||
               one.code == flow::k_consumer_failing;
    };
    using enum Explanation::Caveat;
    auto const add = [&](Explanation::Caveat caveat, std::string const& text) {
        explanation.caveat = caveat;
        explanation.reason += "; " + text;
    };
    auto const window = flow::window_text(balance);
    if (balance.has_losses() && (is_fine || std::ranges::none_of(path.findings, names_loss))) {
        add(balance.dropped + balance.refused > 0 ? losses : unaccounted,
            fmt::format("{}, {}", window, flow::losses_text(balance, path.queue)));
    } else if (!is_fine) {
        return;
    } else if (balance.piled_up > 0 && !flow::may_hold_scheduled(path.queue)) {
        add(holding, flow::holding_text(balance, path.queue));
    } else if (balance.failed > 0) { // more than were published have been there before
        add(balance.failed > balance.published + balance.arrived && path.queue.traffic.published.recent > 0 ? repeats
                                                                                                            : none,
            fmt::format("{}, {}", window, flow::dead_letters_text(balance, path.queue)));
    } else if (balance.redelivered >= k_least_repeats) {
        add(repeats, fmt::format("{} redelivered {}", base::format_count(balance.redelivered), window));
    }
}

/// The log does not say which queue a client was going to use, unless its error names one. A refused login has not even
/// a vhost, so it matters only where nothing arrives.
void add_refusals(Explanation& explanation, QueuePath const& path)
{
    bool const is_idle = explanation.verdict == Verdict::idle;
    auto const error = std::ranges::find_if(path.logs.errors, [&](logs::ClientError const& one) {
        return one.is_trouble() && (is_idle || !one.vhost.empty());
    });
    bool const is_fine = is_idle || explanation.verdict == Verdict::flowing;
    if (error != path.logs.errors.end() &&
        (is_fine || (explanation.verdict == Verdict::stopped && explanation.stage == Stage::bindings))) {
        explanation.is_at_risk = is_fine && !error->vhost.empty();
        explanation.reason += "; the broker keeps logging: " + text_of(*error, path.logs.time);
        explanation.next = "if that is one of its clients: " + error->remedy;
    }
}

base::Duration time_for(double messages, double per_second)
{
    constexpr double k_longest_seconds = 1e9;
    return std::chrono::seconds(std::llround(std::min(messages / per_second, k_longest_seconds)));
}

void add_outlook(Explanation& explanation, flow::Queue const& queue)
{
    auto const ready = static_cast<double>(queue.ready);
    if (!queue.growth || queue.type == "stream" || queue.ready == 0) {
        return;
    }
    if (*queue.growth < 0) {
        explanation.empty_in = time_for(static_cast<double>(queue.length()), -*queue.growth);
    }
    if (*queue.growth <= 0 || !flow::reached_limit(queue).empty()) {
        return;
    }
    std::optional<double> most;
    if (queue.behavior.max_length) {
        most = static_cast<double>(*queue.behavior.max_length);
    }
    if (queue.behavior.max_length_bytes && queue.ready_bytes > 0U) {
        auto const fit =
            ready * static_cast<double>(*queue.behavior.max_length_bytes) / static_cast<double>(*queue.ready_bytes);
        most = std::min(most.value_or(fit), fit);
    }
    if (most) {
        explanation.full_in = time_for(*most - ready, *queue.growth);
    }
}

} // namespace

Explanation explanation_of(QueuePath const& path)
{
    auto explanation = verdict_of(path);
    add_outlook(explanation, path.queue);
    add_losses(explanation, path);
    add_refusals(explanation, path);
    auto const own = health::Object::of_queue(path.queue.key.first, path.queue.key.second);
    auto const risk = std::ranges::find(path.findings, own, &health::Finding::object);
    if (risk != path.findings.end() &&
        (explanation.verdict == Verdict::flowing || explanation.verdict == Verdict::idle)) {
        explanation.is_at_risk = true;
        explanation.reason += fmt::format("; but {}: {}", risk->code, risk->evidence);
        bool const leads_here =
            risk->backlog && risk->backlog->role == flow::Role::work && risk->code == health::k_backlog;
        explanation.next = leads_here ? "add consumers, or raise queue_backlog_max" : risk->remedy;
    }
    return explanation;
}

} // namespace rmqha::queues
