#include "base/advice.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "flow/diagnosis.hpp"
#include "flow/links.hpp"
#include "flow/phrases.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::flow {

namespace {

constexpr std::size_t k_most_closed = 5; ///< connections in one remedy

void add_once(std::vector<std::string>& names, std::string const& name)
{
    if (!name.empty() && !std::ranges::contains(names, name)) {
        names.push_back(name);
    }
}

Channel const* channel_of(Consumer const& consumer, Facts const& facts)
{
    auto const found = facts.channels.find(consumer.channel);
    return found == facts.channels.end() ? nullptr : &found->second;
}

/// The rules for the consumers of one queue.
class ConsumerRules {
public:
    ConsumerRules(Queue const& queue, Evidence const& evidence)
        : m_queue(queue), m_evidence(evidence), m_stuck_after(evidence.limits_of(queue.key).stuck_after)
    {
    }

    /// Under an alarm, the broker stops reading from a connection that publishes, and so misses its acknowledgements.
    std::optional<Problem> blocked() const
    {
        auto const& facts = m_evidence.facts;
        Problem problem{.code = k_consumer_stuck,
                        .queue = m_queue.key,
                        .remedy = "clear the alarm; then let the application publish on a connection of its own, so "
                                  "that it can go on consuming during an alarm",
                        .cause = "blocked consumers",
                        .symptoms = {"QUEUE-BACKLOG", k_queue_full, k_message_old}};
        for (auto const& consumer : m_queue.consumers) {
            if (consumer.active && consumer.acknowledges &&
                std::ranges::count(facts.blocked, consumer.connection, &Connection::name) > 0) {
                add_once(problem.connections, consumer.connection);
            }
        }
        if (problem.connections.empty() || m_queue.unacknowledged == 0) {
            return std::nullopt;
        }
        problem.evidence = fmt::format("the alarm has blocked {}, which both publishes and consumes, so its "
                                       "acknowledgements are not read; {}",
                                       connections_text(problem.connections, facts), depth_text(true));
        return problem;
    }

    /// A lost connection has each of its messages redelivered once, and they are then consumed. In a loop the same
    /// ones come back again and again.
    std::optional<Problem> poison() const
    {
        constexpr std::uint64_t k_fast_rounds = 5;
        constexpr std::uint64_t k_slow_rounds = 3;
        auto const& traffic = m_queue.traffic;
        auto const held = std::max<std::uint64_t>(m_queue.unacknowledged, 1);
        auto const* const loop = m_evidence.history.find(loop_progress_key(m_queue.key));
        auto const* const progress = m_evidence.history.find(queue_progress_key(m_queue.key));
        std::string seen;
        if (traffic.redelivered.rate > 0 &&
            traffic.redelivered.recent >= k_fast_rounds * (traffic.consumed().recent + m_queue.shrunk + held)) {
            seen = fmt::format("{} redelivered and {} acknowledged in the last minute",
                               base::format_count(traffic.redelivered.recent),
                               base::format_count(traffic.consumed().recent));
        } else if (is_stalled(loop) && !is_stalled(progress) &&
                   traffic.redelivered.total >= loop->redelivered + k_slow_rounds * held) {
            seen = fmt::format("{} redelivered and none acknowledged in {}",
                               base::format_count(traffic.redelivered.total - loop->redelivered),
                               span_text(loop->stalled_for()));
        }
        if (seen.empty() || m_queue.consumers.empty() || m_queue.delayed > 0 ||
            m_queue.ready + m_queue.unacknowledged == 0) {
            return std::nullopt;
        }
        bool const blocks = traffic.consumed().rate == 0 && m_queue.ready > 0;
        Problem problem{.code = k_queue_poison,
                        .critical = blocks,
                        .queue = m_queue.key,
                        .remedy = poison_remedy(),
                        .connections = requeueing(),
                        .symptoms = {k_messages_dropped}};
        problem.evidence = fmt::format(
            "{} {} requeueing the same messages: {}",
            problem.connections.empty() ? "a consumer" : connections_text(problem.connections, m_evidence.facts),
            problem.connections.size() > 1 ? "keep" : "keeps", seen);
        if (blocks) {
            problem.symptoms.insert(problem.symptoms.end(), {"QUEUE-BACKLOG", k_queue_full, k_message_old});
        }
        return problem;
    }

    /// One consumer has taken the whole backlog, and will need minutes for it, while others get nothing.
    std::optional<Problem> hoarding() const
    {
        constexpr double k_long_seconds = 120;
        std::vector<Consumer const*> holders;
        std::uint64_t idle = 0;
        for (auto const& consumer : m_queue.consumers) {
            auto const* const channel = channel_of(consumer, m_evidence.facts);
            if (channel != nullptr && consumer.active && channel->unacknowledged == 0U &&
                channel->traffic.delivered.recent == 0) {
                ++idle;
            } else if (consumer.active) {
                holders.push_back(&consumer);
            }
        }
        auto const rate = m_queue.traffic.consumed().rate;
        if (idle == 0 || holders.size() != 1 || holders.front()->prefetch > 0 || !holders.front()->acknowledges ||
            holders.front()->may_hold_scheduled || m_queue.ready > 0 || rate == 0 ||
            static_cast<double>(m_queue.unacknowledged) < rate * k_long_seconds) {
            return std::nullopt;
        }
        std::vector<std::string> const connections{holders.front()->connection};
        return Problem{.code = k_consumer_prefetch,
                       .queue = m_queue.key,
                       .evidence =
                           fmt::format("{} has no prefetch limit, and holds all {}, while {} idle",
                                       connections_text(connections, m_evidence.facts),
                                       base::counted(m_queue.unacknowledged, "message"),
                                       idle == 1 ? "another consumer is" : fmt::format("{} other consumers are", idle)),
                       .remedy = "give the consumers a prefetch limit (basic.qos), and restart them",
                       .connections = connections,
                       .symptoms = {"QUEUE-BACKLOG"}};
    }

    /// From RabbitMQ 4.3 on, a single active consumer that has timed out stays subscribed. The broker may also call one
    /// "waiting" that gets messages, so none may hold any, or have got any lately.
    std::optional<Problem> inactive() const
    {
        if (m_queue.ready == 0 || m_queue.consumers.empty() || m_queue.unacknowledged > 0 ||
            m_queue.traffic.delivered.rate > 0 || m_queue.traffic.delivered.recent > 0 ||
            std::ranges::any_of(m_queue.consumers, &Consumer::active)) {
            return std::nullopt;
        }
        Problem problem{.code = k_consumer_stuck,
                        .critical = true,
                        .queue = m_queue.key,
                        .symptoms = {"QUEUE-BACKLOG", k_queue_full, k_message_old}};
        add_once(problem.connections, m_queue.consumers.front().connection);
        problem.evidence = fmt::format("{} waiting, and none of its consumers is active, as after a consumer timeout",
                                       base::counted(m_queue.ready, "message"));
        problem.remedy =
            "restart the consumers" +
            (problem.connections.empty() ? "" : ", or make one subscribe again: " + close_command(problem.connections));
        return problem;
    }

    /// A channel that consumes from several queues does not say whose messages it holds. With `shared`, it is blamed
    /// here although this queue moves.
    std::optional<Problem> stuck(std::function<bool(Consumer const&)> const& shared) const
    {
        auto const* const progress = m_evidence.history.find(queue_progress_key(m_queue.key));
        bool const stands = is_stalled(progress);
        Problem problem{.code = k_consumer_stuck, .critical = stands && m_queue.ready > 0, .queue = m_queue.key};
        auto longest = Time::duration::zero();
        bool works_elsewhere = false;
        for (auto const& consumer : m_queue.consumers) {
            auto const* const channel = channel_of(consumer, m_evidence.facts);
            auto const* const own = m_evidence.history.find(channel_progress_key(consumer.channel));
            if (channel == nullptr || own == nullptr || !consumer.active || !consumer.acknowledges ||
                (consumer.may_hold_scheduled && m_queue.ready == 0)) {
                continue;
            }
            bool const only_here = channel->consumers <= 1;
            bool const holds_these = m_queue.ready > 0 || m_queue.consumers.size() == 1;
            if (is_stalled(own) && (only_here || stands || (m_queue.unacknowledged > 0 && shared(consumer)))) {
                longest = std::max(longest, own->stalled_for());
            } else if (stands && !only_here && holds_these && own->seen - own->first >= m_stuck_after) {
                longest = std::max(longest, progress->stalled_for());
                works_elsewhere = true;
            } else {
                continue;
            }
            add_once(problem.connections, consumer.connection);
        }
        if (problem.connections.empty()) {
            return std::nullopt;
        }
        problem.cause = "connection " + problem.connections.front();
        problem.symptoms = {k_queue_disk, k_message_old};
        if (stands) {
            problem.symptoms.insert(problem.symptoms.end(), {"QUEUE-BACKLOG", k_queue_full});
        }
        describe_stuck(problem, fmt::format("{}for {} (stuck_after {}); {}", works_elsewhere ? "from this queue " : "",
                                            span_text(longest), span_text(m_stuck_after), depth_text(stands)));
        return problem;
    }

private:
    bool is_stalled(Progress const* progress) const
    {
        return progress != nullptr && progress->stalled_for() >= m_stuck_after;
    }

    std::string depth_text(bool stands) const
    {
        if (m_queue.type == "stream") {
            return "it gets no further messages once its prefetch is full";
        }
        return stands ? fmt::format("{} unacknowledged, {} waiting", base::format_count(m_queue.unacknowledged),
                                    base::format_count(m_queue.ready))
                      : "other consumers are working";
    }

    void describe_stuck(Problem& problem, std::string const& details) const
    {
        auto const& facts = m_evidence.facts;
        auto const known = facts.connections.find(problem.connections.front());
        auto const link = known == facts.connections.end() ? std::nullopt : link_of(known->second);
        if (link) {
            bool const shovel = link->kind == Link::Kind::shovel;
            auto const local = std::ranges::find_if(facts.links, [&](Link const& one) {
                return shovel && one.kind == link->kind && one.name == link->name && one.source == m_queue.key;
            });
            problem.code = k_link_stalled;
            problem.evidence =
                fmt::format(R"({} "{}" is connected, but has moved nothing {})",
                            shovel ? "its shovel" : "the federation link for upstream", link->name, details);
            if (shovel && m_queue.key.second.starts_with("amq.gen-")) {
                problem.remedy = "check its destination; do not restart the shovel or close its connection, because "
                                 "that deletes this queue with its messages";
                return;
            }
            problem.remedy =
                "check that its destination answers, then restart it, which may duplicate the "
                "unacknowledged messages: " +
                (local != facts.links.end() ? restart_command(*local) : close_command({problem.connections.front()}));
            return;
        }
        auto const several = problem.connections.size() > 1;
        problem.evidence = fmt::format("{} {} acknowledged nothing {}", connections_text(problem.connections, facts),
                                       several ? "have" : "has", details);
        auto closed = problem.connections;
        closed.resize(std::min(closed.size(), k_most_closed));
        problem.remedy = "restart the consumer, or have its messages redelivered: " + close_command(closed);
    }

    /// Of a channel that also consumes from other queues, it is not known where its redeliveries come from. One that
    /// has just replaced the culprit has none.
    std::vector<std::string> requeueing() const
    {
        std::vector<std::string> names;
        for (auto const& consumer : m_queue.consumers) {
            auto const* const channel = channel_of(consumer, m_evidence.facts);
            if (channel == nullptr || !consumer.active) {
                continue;
            }
            auto const& own = channel->traffic;
            bool const alone = m_queue.consumers.size() == 1;
            bool const loops = own.redelivered.rate > 0 &&
                               (alone || (channel->consumers <= 1 && own.redelivered.recent > own.acknowledged.recent));
            if (loops || (alone && own.redelivered.total > 0 && own.acknowledged.total == 0)) {
                add_once(names, consumer.connection);
            }
        }
        return names;
    }

    base::Advice poison_remedy() const
    {
        auto const& [vhost, name] = m_queue.key;
        if (topology::owner_of({.name = name}) == topology::Owner::federation ||
            std::ranges::any_of(m_queue.consumers, [&](Consumer const& one) {
                auto const connection = m_evidence.facts.connections.find(one.connection);
                return connection != m_evidence.facts.connections.end() && link_of(connection->second);
            })) {
            return "make room in the queues that its shovel or link delivers to, which refuse the messages; do not "
                   "stop "
                   "the shovel or link, as that can delete this queue";
        }
        QueueKey const parked{vhost, name + ".parked"};
        return base::advice("stop its consumers, and set the message at the head aside: {}; {}",
                            queue_command("rmqha queue declare", parked),
                            base::command("rmqha queue move --vhost {} {name} {name} --count 1", m_queue.key.first,
                                          m_queue.key.second, parked.second));
    }

    Queue const& m_queue;
    Evidence const& m_evidence;
    base::milliseconds m_stuck_after;
};

std::optional<Problem> stream_lag(StreamConsumer const& consumer, Evidence const& evidence)
{
    auto const limits = evidence.limits_of(consumer.stream);
    auto const* const progress = evidence.history.find(stream_progress_key(consumer));
    if (progress == nullptr || progress->stalled_for() < limits.stuck_after) {
        return std::nullopt;
    }
    // An idle consumer has a lag, too: its offset is that of the last chunk's first message.
    bool const stopped = consumer.consumed == progress->delivered && consumer.credits == 0U;
    bool const falls_behind =
        consumer.lag > progress->held && consumer.lag > static_cast<std::uint64_t>(limits.backlog_max.warning);
    if (!stopped && !falls_behind) {
        return std::nullopt;
    }
    std::vector<std::string> const connections{consumer.connection};
    return Problem{.code = k_stream_lag,
                   .queue = consumer.stream,
                   .evidence = fmt::format("{} is {} behind, and has {} for {} (stuck_after {})",
                                           connections_text(connections, evidence.facts),
                                           base::counted(consumer.lag, "message"),
                                           stopped ? "read nothing" : "been falling behind",
                                           span_text(progress->stalled_for()), span_text(limits.stuck_after)),
                   .remedy = stopped ? "restart the consumer, or make it reconnect: " + close_command(connections)
                                     : "speed the consumer up before retention deletes what it has not read",
                   .cause = "connection " + consumer.connection,
                   .connections = connections};
}

} // namespace

void add_consumer_problems(Evidence const& evidence, std::vector<Problem>& out)
{
    std::set<std::string> named;
    std::vector<Queue const*> undecided;
    auto const add = [&](std::optional<Problem> problem) {
        if (problem) {
            named.insert(problem->connections.begin(), problem->connections.end());
            out.push_back(std::move(*problem));
        }
        return problem.has_value();
    };
    for (auto const& [key, queue] : evidence.facts.queues) {
        ConsumerRules const rules(queue, evidence);
        if (!add(rules.blocked()) && !add(rules.poison()) && !add(failing_consumers(queue, evidence)) &&
            !add(rules.inactive()) && !add(rules.hoarding()) &&
            !add(rules.stuck([](Consumer const&) { return false; }))) {
            undecided.push_back(&queue);
        }
    }
    for (auto const* const queue : undecided) {
        add(ConsumerRules(*queue, evidence).stuck([&](Consumer const& one) {
            return !named.contains(one.connection);
        }));
    }
    for (auto const& consumer : evidence.facts.stream_consumers) {
        add(stream_lag(consumer, evidence));
    }
}

bool has_timed_out(Consumer const& consumer, Queue const& queue, Facts const& facts)
{
    constexpr std::ptrdiff_t k_quiet_samples = 4; // the count lags behind a consumer that has just subscribed
    auto const* const channel = channel_of(consumer, facts);
    auto const delivered = queue.samples.empty() ? 0 : queue.samples.back().delivered;
    return queue.type == "quorum" && queue.serves_nobody && queue.ready > 0 && queue.unacknowledged == 0 &&
           delivered > 0 && std::ranges::count(queue.samples, delivered, &Sample::delivered) >= k_quiet_samples &&
           channel != nullptr && channel->unacknowledged > 0U;
}

bool may_hold_scheduled(Queue const& queue)
{
    return queue.ready == 0 && !queue.consumers.empty() &&
           std::ranges::all_of(queue.consumers, &Consumer::may_hold_scheduled);
}

std::vector<std::string> idle_holders(Queue const& queue, Facts const& facts)
{
    std::vector<std::string> names;
    for (auto const& consumer : queue.consumers) {
        auto const* const channel = channel_of(consumer, facts);
        if (channel != nullptr && consumer.active && channel->unacknowledged > 0U &&
            channel->traffic.acknowledged.recent == 0 && channel->traffic.redelivered.rate == 0) {
            add_once(names, consumer.connection);
        }
    }
    return names;
}

} // namespace rmqha::flow
