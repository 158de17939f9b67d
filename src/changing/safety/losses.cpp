#include "safety/losses.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "management/own_queues.hpp"
#include "queues/members.hpp"
#include "release/features.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::safety {
namespace {

enum class Chance { no, maybe, yes };

/// Whether what the node keeps only in memory can be gone afterwards. It is, but for a partition, whose repair leaves
/// some nodes running.
bool restarts_node(StopQuestion const& question, std::string const& node)
{
    return can_restart_nodes(question.disturbance) &&
           (question.disturbance == Disturbance::partition || question.nodes.contains(node));
}

/// Whether a client loses its connection. That of a paused node ends if its heartbeat is short.
Chance disconnects(StopQuestion const& question, ConsumerPlace const& client)
{
    auto const kind = question.disturbance;
    if (kind == Disturbance::partition) {
        return Chance::maybe;
    }
    if (!client.node.empty() && !question.nodes.contains(client.node)) {
        return Chance::no;
    }
    if (!question.connections.empty()) {
        return client.connection.empty()                          ? Chance::maybe
               : question.connections.contains(client.connection) ? Chance::yes
                                                                  : Chance::no;
    }
    return client.node.empty() || kind == Disturbance::pause ? Chance::maybe : Chance::yes;
}

std::vector<Chance> disconnected_consumers(QueueUse const& use, StopQuestion const& question)
{
    std::vector<Chance> chances;
    for (auto const& consumer : use.consumers.known()) {
        chances.push_back(disconnects(question, consumer));
    }
    if (!use.consumers) {
        chances.push_back(Chance::maybe);
    }
    return chances;
}

bool disconnects_consumer(QueueUse const& use, StopQuestion const& question)
{
    return std::ranges::any_of(disconnected_consumers(use, question), [](Chance one) { return one != Chance::no; });
}

bool drops_while_unavailable(health::Snapshot const& snapshot)
{
    auto const drops = [](health::Node const& node) {
        return release::is_known_to_have(node.version, release::Feature::drops_for_unavailable_queues);
    };
    auto const has_version = [](health::Node const& node) { return release::parse_version(node.version).has_value(); };
    return std::ranges::any_of(snapshot.nodes, drops) || std::ranges::none_of(snapshot.nodes, has_version);
}

bool synchronises_by_itself(health::Queue const& queue, health::Snapshot const& snapshot)
{
    return snapshot.policies && std::ranges::any_of(*snapshot.policies, [&](management::Policy const& policy) {
               auto const mode = policy.definition.find("ha-sync-mode");
               return policy.vhost == queue.vhost && policy.name == queue.policy && mode != policy.definition.end() &&
                      mode->second == "\"automatic\"";
           });
}

/// The rules for one queue.
class LossRules {
public:
    LossRules(health::Queue const& queue, StopFacts const& facts, StopQuestion const& question)
        : m_queue(queue), m_snapshot(facts.snapshot), m_question(question), m_use(use_of(queue, facts))
    {
    }

    QueueLosses judge()
    {
        if (m_question.disturbance == Disturbance::move_leaders) {
            moved_leader();
        } else if (m_queue.type == "quorum") {
            held_messages();
        } else if (m_queue.exclusive) {
            exclusive();
        } else if (m_queue.type == "classic") {
            classic();
        } else if (m_queue.type != "stream") {
            unknown_type();
        }
        automatic_acknowledgements();
        return std::move(m_losses);
    }

private:
    bool is_split() const { return m_question.disturbance == Disturbance::partition; }

    void add(std::string const& code, std::string reason, base::Advice remedy, std::optional<Loss> loss)
    {
        bool const counts = loss.has_value() || (code != k_queue_exclusive && code != k_consumer_auto_ack &&
                                                 restarts_node(m_question, m_queue.leader));
        bool const is_refused =
            loss && m_question.accepted_losses && !m_question.accepted_losses->contains(key_of(loss->cause));
        if (loss) {
            loss->has_consumers = loss->cause != LossCause::unroutable && !m_use.consumers.known().empty();
        }
        m_losses.objections.push_back({.code = code,
                                       .severity = is_refused || (m_question.strict && counts)
                                                       ? health::Severity::critical
                                                       : health::Severity::warning,
                                       .object = health::queue_label(m_queue),
                                       .reason = std::move(reason),
                                       .remedy = std::move(remedy),
                                       .vhost = m_queue.vhost,
                                       .queue = m_queue.name,
                                       .loss = loss});
    }

    /// Of all that the queue holds; nothing if it is empty.
    std::optional<Loss> all_messages(LossCause cause, Chance chance) const
    {
        if (m_use.messages == 0U) {
            return std::nullopt;
        }
        return Loss{.cause = cause, .messages = m_use.messages, .certain = chance == Chance::yes};
    }

    void add_deletion(std::string const& code, std::optional<Loss> const& loss, Chance chance, base::Advice remedy)
    {
        if (chance == Chance::no || (chance == Chance::maybe && !loss)) {
            return;
        }
        add(code,
            fmt::format("it is {} and {} be deleted, with {}", code == k_queue_exclusive ? "exclusive" : "auto-delete",
                        chance == Chance::yes ? "will" : "may", amount_of({.messages = m_use.messages})),
            std::move(remedy), loss);
        m_losses.is_deleted = chance == Chance::yes;
    }

    /// It lives on the node of its connection, and only that connection can consume from it.
    void exclusive()
    {
        auto const& consumers = m_use.consumers.known();
        auto const owner = m_use.owner.empty() && !consumers.empty() ? consumers.front().connection : m_use.owner;
        auto const chance = disconnects(m_question, {.connection = owner, .node = m_queue.leader});
        add_deletion(k_queue_exclusive, all_messages(LossCause::exclusive, chance), chance,
                     "wait until its client has consumed the messages");
    }

    /// It goes with its last consumer, wherever the queue itself lives.
    void auto_delete()
    {
        auto const chances = disconnected_consumers(m_use, m_question);
        auto chance = chances.empty() ? Chance::no : std::ranges::min(chances);
        if (m_question.disturbance == Disturbance::kill && m_question.nodes.contains(m_queue.leader)) {
            chance = std::min(chance, Chance::maybe); // a killed queue sees no client leave
        }
        auto loss = all_messages(LossCause::auto_delete, chance);
        if (loss) {
            loss->awaits_statistics = !m_use.consumers && m_use.has_statistics;
        }
        add_deletion(k_queue_auto_delete, loss, chance,
                     "wait until it is empty, or start a consumer that stays connected");
    }

    void classic()
    {
        auto const copies = queues::copies(m_queue, m_snapshot.running, {});
        auto const is_hit = [&](queues::Copy const& copy) { return restarts_node(m_question, copy.node); };
        bool const is_lost =
            std::ranges::any_of(copies, &queues::Copy::good) &&
            std::ranges::all_of(copies, [&](auto const& copy) { return !copy.good() || is_hit(copy); });
        if (is_lost && !m_queue.durable && copies.size() == 1) {
            not_durable();
            return;
        }
        if (m_queue.auto_delete) {
            auto_delete();
        }
        if (!is_lost || m_losses.is_deleted) {
            return;
        }
        if (copies.size() > 1) {
            last_synchronised_copy();
        } else {
            transient_messages();
            unconfirmed_messages();
            unroutable_messages();
        }
    }

    /// Of a plugin.
    void unknown_type()
    {
        if (auto const loss = all_messages(LossCause::unchecked, Chance::maybe);
            loss && restarts_node(m_question, m_queue.leader)) {
            add(k_not_known,
                fmt::format("it may lose {} when {} stops: rmqha does not know the queue type {}", amount_of(*loss),
                            m_queue.leader, m_queue.type),
                "wait until it is empty", loss);
        }
    }

    void not_durable()
    {
        auto const loss = all_messages(LossCause::transient, is_split() ? Chance::maybe : Chance::yes);
        add(k_queue_deleted,
            fmt::format("it is not durable, and is deleted when {} stops, with {}", m_queue.leader,
                        amount_of({.messages = m_use.messages})),
            loss ? "wait until it is empty, or make it durable"
                 : "its clients must declare it again; make it durable if it should stay",
            loss);
        m_losses.objections.back().left = 0;
        m_losses.objections.back().needed = 1;
        m_losses.is_deleted = true;
    }

    void transient_messages()
    {
        if (m_use.messages == 0U || m_use.transient == 0U || m_queue.state == "down") { // they died with it
            return;
        }
        bool const is_known = m_use.transient.has_value();
        Loss const loss{.cause = LossCause::transient,
                        .messages = is_known ? m_use.transient : m_use.messages,
                        .certain = is_known && !is_split(),
                        .awaits_statistics = !is_known && m_use.has_statistics};
        add(k_messages_transient,
            is_known
                ? fmt::format("it {} {} when {} stops, because {} not persistent", loss.certain ? "loses" : "may lose",
                              amount_of(loss), m_queue.leader, loss.messages == 1U ? "it is" : "they are")
                : fmt::format("it may lose {} when {} stops: the broker has not reported how many are persistent",
                              amount_of(loss), m_queue.leader),
            "wait until they are consumed; publish with delivery mode 2, or use a quorum queue", loss);
    }

    /// Without a confirm to send, a classic queue writes its buffers only when they are full, or when it hibernates.
    void unconfirmed_messages()
    {
        if (m_question.disturbance == Disturbance::kill && m_use.received_unconfirmed && m_use.messages != 0U &&
            m_use.transient != m_use.messages) {
            Loss const loss{.cause = LossCause::unconfirmed,
                            .messages = m_use.messages,
                            .certain = false,
                            .awaits_statistics = m_use.awaits_counters};
            add(k_messages_unconfirmed,
                fmt::format("it may lose {} when {} is killed: it has received some within the last minute, and "
                            "those that were published without confirms may not be on disk yet",
                            amount_of(loss), m_queue.leader),
                "turn on publisher confirms, or use a quorum queue", loss);
        }
    }

    /// From 3.13 on, RabbitMQ refuses them, which only a publisher with confirms notices.
    void unroutable_messages()
    {
        bool const drops_all = drops_while_unavailable(m_snapshot);
        if (m_use.receives && (drops_all || m_use.received_unconfirmed)) {
            add(k_messages_unroutable,
                fmt::format("it is being published to, and while {} is down, {}", m_queue.leader,
                            drops_all ? "the broker confirms and drops new messages unless they are mandatory"
                                      : "messages that are published without confirms are dropped unnoticed"),
                drops_all ? "stop its publishers meanwhile, or use a quorum queue"
                          : "stop its publishers meanwhile, turn on publisher confirms, or use a quorum queue",
                Loss{.cause = LossCause::unroutable, .certain = false, .awaits_statistics = m_use.awaits_counters});
        } else if (std::ranges::any_of(m_use.delayed_on, [&](auto const& node) { return node != m_queue.leader; })) {
            add(k_messages_unroutable,
                fmt::format("a delayed exchange routes to it, and while {} is down, the messages that become due on "
                            "other nodes are dropped",
                            m_queue.leader),
                "wait until the exchange is empty, or use a quorum queue",
                Loss{.cause = LossCause::unroutable, .certain = false});
        } else if (m_use.may_receive_uncounted) {
            add(k_messages_unroutable,
                fmt::format(
                    "it is not known whether clients of AMQP 1.0, MQTT or STOMP publish to it; while {} is down, "
                    "messages that they send without acknowledgement are dropped unnoticed",
                    m_queue.leader),
                "stop those publishers meanwhile, or use a quorum queue", std::nullopt);
        }
    }

    /// The broker does not know what such a consumer still has to process, so this is never counted as a loss. The
    /// temporary queues of frameworks all have one.
    void automatic_acknowledgements()
    {
        bool const is_temporary = m_queue.exclusive || m_queue.auto_delete || !m_queue.durable;
        if (m_question.disturbance != Disturbance::move_leaders && (!is_temporary || !m_question.connections.empty()) &&
            std::ranges::any_of(m_use.consumers.known(), [&](ConsumerPlace const& consumer) {
                return !consumer.acknowledges && disconnects(m_question, consumer) == Chance::yes;
            })) {
            add(k_consumer_auto_ack,
                "a consumer without acknowledgements is disconnected: what it has received and not yet processed can "
                "be lost",
                "let it acknowledge messages", std::nullopt);
        }
    }

    void last_synchronised_copy()
    {
        auto loss = all_messages(LossCause::unsynchronised, Chance::maybe);
        if (!loss && is_split() && m_use.receives) {
            loss =
                Loss{.cause = LossCause::unsynchronised, .certain = false, .awaits_statistics = m_use.awaits_counters};
        }
        if (loss) {
            add(k_messages_unsynchronised,
                fmt::format("it may lose {}: {}", amount_of(*loss),
                            is_split() ? "both sides of a partition can lead it, and the repair discards one of them"
                                       : "no synchronised mirror is left to take over"),
                is_split() ? "use a quorum queue" : sync_command(), loss);
        }
    }

    /// RabbitMQ 3 promotes any mirror and drops the other replicas, which then start again empty
    /// (rabbit_mirror_queue_misc:transfer_leadership). Leaders of quorum queues and streams can always move.
    void moved_leader()
    {
        if (!health::unsynchronised_mirrors(m_queue).empty()) {
            add(k_messages_unsynchronised, "a mirror that lacks messages may become its leader", sync_command(),
                Loss{.cause = LossCause::unsynchronised, .messages = m_use.messages, .certain = false});
        } else if (!m_queue.mirrors.known().empty() && m_use.messages != 0U &&
                   !synchronises_by_itself(m_queue, m_snapshot)) {
            add(k_manual_sync, "moving its leader would leave its mirrors unsynchronised", {}, std::nullopt);
        }
    }

    /// The delivery count of a message cannot be seen. A low limit is reached by an ordinary redelivery. The default
    /// one is reached only by a message that fails again and again, or by this command's own disconnections.
    void held_messages()
    {
        if (!m_use.delivery_limit || !disconnects_consumer(m_use, m_question)) {
            return;
        }
        auto const limit = static_cast<std::uint64_t>(std::max<std::int64_t>(*m_use.delivery_limit, 0));
        bool const is_low = *m_use.delivery_limit < release::k_default_delivery_limit;
        bool const is_possible = m_use.redeliveries + m_use.disconnections >= limit;
        bool const is_loss = (is_low && is_possible) || m_use.disconnections >= limit;
        if (m_use.awaits_counters ? !is_loss : !(m_use.unacknowledged > 0U) || (!is_low && !is_possible)) {
            return;
        }
        Loss const loss{.cause = LossCause::delivery_limit,
                        .messages = m_use.awaits_counters ? base::Told<std::uint64_t>() : m_use.unacknowledged,
                        .certain = false,
                        .awaits_statistics = m_use.awaits_counters || (!m_use.consumers && m_use.has_statistics)};
        add(k_delivery_limit,
            fmt::format("its consumers hold {}; a disconnection counts as a failed delivery, and the queue drops a "
                        "message that exceeds its delivery limit of {}",
                        amount_of({.messages = loss.messages}), limit),
            "give it a dead-letter exchange, or a higher delivery-limit", is_loss ? std::optional(loss) : std::nullopt);
    }

    base::Advice sync_command() const
    {
        return base::command("rmqha queue sync --vhost {} {name}", m_queue.vhost, m_queue.name);
    }

    health::Queue const& m_queue;
    health::Snapshot const& m_snapshot;
    StopQuestion const& m_question;
    QueueUse const m_use;
    QueueLosses m_losses;
};

} // namespace

QueueLosses losses_at(health::Queue const& queue, StopFacts const& facts, StopQuestion const& question)
{
    return management::is_own_queue(queue.name) ? QueueLosses{} : LossRules(queue, facts, question).judge();
}

std::vector<Objection> delayed_messages_at(StopFacts const& facts, StopQuestion const& question)
{
    std::vector<Objection> objections;
    for (auto const& exchange : facts.delayed) {
        topology::Count count{0U, true};
        for (auto const& node : question.nodes) {
            count = count + topology::Count{exchange.on(node).lower_bound(), exchange.on(node).has_value()};
        }
        if (can_restart_nodes(question.disturbance) && !count.is_zero()) {
            objections.push_back(
                {.code = k_messages_delayed,
                 .severity = question.strict ? health::Severity::critical : health::Severity::warning,
                 .object = fmt::format("{} on {}", exchange.label(), fmt::join(question.nodes, ", ")),
                 .reason =
                     fmt::format("it has {} there, without a replica: none is delivered while the node is down{}",
                                 topology::delayed_text(count),
                                 question.disturbance == Disturbance::kill ? ", and a kill can lose the newest" : ""),
                 .remedy = "keep the stop short, and keep the node's data"});
        }
    }
    return objections;
}

QueueUse use_of(health::Queue const& queue, StopFacts const& facts)
{
    auto const found = facts.uses.find({queue.vhost, queue.name});
    return found != facts.uses.end() ? found->second : QueueUse{.messages = queue.messages};
}

bool is_deletion(Objection const& harm)
{
    return harm.code == k_queue_deleted || harm.code == k_queue_exclusive || harm.code == k_queue_auto_delete;
}

bool requeues_counted_messages(QueueUse const& use, StopQuestion const& question)
{
    return use.delivery_limit && use.unacknowledged > 0U && disconnects_consumer(use, question);
}

} // namespace rmqha::safety
