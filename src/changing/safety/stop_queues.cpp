#include "base/advice.hpp"
#include "base/units.hpp"
#include "queues/members.hpp"
#include "safety/losses.hpp"
#include "safety/stop_answer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace rmqha::safety {
namespace {

using health::Queue;
using health::Severity;
using Names = std::vector<std::string>;

constexpr auto* k_one_by_one = "stop them one after the other, each when the one before is back and has caught up";

bool has_members(Queue const& queue)
{
    return queue.type == "quorum" || queue.type == "stream";
}

/// Whether the queue's replicas on the disturbed nodes stop working. Maintenance mode stops only those of quorum queues.
bool stops_replicas(Disturbance kind, Queue const& queue)
{
    return kind == Disturbance::stop || kind == Disturbance::kill || kind == Disturbance::pause ||
           kind == Disturbance::partition || (kind == Disturbance::drain && queue.type == "quorum");
}

/// Whether one queue stays available. What counts is the copies that are of use now: on nodes that run, online or synchronised.
class QueueStop {
public:
    QueueStop(Queue const& queue, StopFacts const& facts, StopQuestion const& question,
              std::set<std::string> const& stays)
        : m_queue(queue),
          m_facts(facts),
          m_question(question),
          m_copies(queues::copies(queue, facts.snapshot.running, {}))
    {
        for (queues::Copy const& copy : m_copies) {
            bool const stops = question.nodes.contains(copy.node);
            if (!copy.good()) {
                if (!stops) {
                    m_useless.push_back(copy.node);
                }
                m_stops_offline = m_stops_offline || (stops && copy.state == "offline");
                continue;
            }
            ++m_good;
            m_stopping += stops ? 1U : 0U;
            if (stays.contains(copy.node)) {
                m_left.push_back(copy.node);
            } else if (!stops) {
                m_draining.push_back(copy.node);
            }
        }
    }

    void judge(QueueLosses const& losses, std::vector<Objection>& out) const
    {
        if (has_members(m_queue) && m_queue.members.empty()) {
            out.push_back(make(
                "STOP-NOT-KNOWN", Severity::unknown, "the nodes of its members are not known",
                "ask again, with more time (--deadline), or the broker: " +
                    base::command("rabbitmq-streams stream_status --vhost {} {name}", m_queue.vhost, m_queue.name)));
        } else if (!has_members(m_queue) && m_queue.leader.empty()) {
            out.push_back(make("STOP-NOT-KNOWN", Severity::unknown, "its node is not known", {}));
        } else if (m_stopping == 0 && !(m_stops_offline && m_good < needed())) {
            return; // it loses nothing
        } else if (has_members(m_queue)) {
            majority(out);
        } else if (m_queue.mirrors && m_queue.wanted_replicas.value_or(2) > 1) {
            mirrors(out);
        } else if (!losses.is_deleted) {
            only_copy(out);
        }
    }

private:
    Objection make(char const* code, Severity severity, std::string reason, base::Advice remedy) const
    {
        return {.code = code,
                .severity = severity,
                .object = health::queue_label(m_queue),
                .reason = std::move(reason),
                .remedy = std::move(remedy),
                .vhost = m_queue.vhost,
                .queue = m_queue.name};
    }

    base::Advice command(std::string const& start) const
    {
        return base::command(start + " --vhost {} {name}", m_queue.vhost, m_queue.name);
    }

    std::string counted_out() const
    {
        return m_draining.empty()
                   ? std::string()
                   : fmt::format("; not counted, because in maintenance: {}", fmt::join(m_draining, ", "));
    }

    /// Members that are a majority.
    std::size_t needed() const { return m_queue.members.size() / 2 + 1; }

    void majority(std::vector<Objection>& out) const
    {
        auto const members = m_queue.members.size();
        if (m_left.size() < needed()) {
            auto objection = make("STOP-QUEUE-MAJORITY", Severity::critical,
                                  m_good < needed()
                                      ? fmt::format("it has no majority now: {} of {} members online, {} would be left",
                                                    m_good, members, m_left.size())
                                      : fmt::format("{} of {} members would be left online, majority is {}{}",
                                                    m_left.size(), members, needed(), counted_out()),
                                  remedy_of_majority());
            objection.lasting = needed() == members;
            objection.left = m_left.size();
            objection.needed = needed();
            out.push_back(std::move(objection));
            return;
        }
        if (m_queue.type == "quorum" && m_queue.leader.empty()) {
            out.push_back(make("STOP-NOT-KNOWN", Severity::unknown, "it has no leader, and the election may fail",
                               "ask again in a few seconds; what its members say: " + command("rmqha queue status")));
            return;
        }
        if (!m_queue.online) {
            out.push_back(make("STOP-NOT-KNOWN", Severity::unknown,
                               "the broker reported which nodes are running, but not which members are online",
                               "on each node to be stopped: " +
                                   base::command("rabbitmq-diagnostics check_if_node_is_quorum_critical")));
            return;
        }
        Names behind;
        for (std::string const& node : m_left) {
            auto const lag = m_queue.lags.find(node);
            if (lag != m_queue.lags.end() && lag->second > m_question.lag_max) {
                behind.push_back(fmt::format("{} by {} entries", node, base::format_count(lag->second)));
            }
        }
        if (m_left.size() - behind.size() < needed()) {
            auto objection =
                make("STOP-QUEUE-CATCHING-UP", Severity::critical,
                     fmt::format("members that would be left are behind the leader: {}", fmt::join(behind, ", ")),
                     "wait until they have caught up: " + command("rmqha queue status"));
            objection.left = m_left.size() - behind.size();
            objection.needed = needed();
            out.push_back(std::move(objection));
        }
    }

    base::Advice remedy_of_majority() const
    {
        if (m_stopping == 0) { // of those that have died on running nodes
            return "restart the nodes whose members are offline, one at a time, and wait for each: " +
                   command("rmqha queue status");
        }
        if (!m_useless.empty()) {
            return fmt::format("first bring back its members on {}", fmt::join(m_useless, ", "));
        }
        if (m_stopping > 1) {
            return k_one_by_one;
        }
        if (!m_draining.empty()) {
            return fmt::format("wait until the maintenance of {} is over", fmt::join(m_draining, ", "));
        }
        return "give it more members: " + command("rmqha queue repair");
    }

    void mirrors(std::vector<Objection>& out) const
    {
        if (!m_left.empty()) {
            return;
        }
        auto objection = make("STOP-LAST-MIRROR", Severity::critical,
                              m_useless.empty() ? fmt::format("no replica would be left{}", counted_out())
                                                : fmt::format("no synchronised replica would be left, only {}{}",
                                                              fmt::join(m_useless, ", "), counted_out()),
                              !m_useless.empty() ? command("rmqha queue sync")
                              : m_stopping > 1   ? k_one_by_one
                                                 : "add or bring back nodes for its mirrors");
        objection.left = 0;
        objection.needed = 1;
        out.push_back(std::move(objection));
    }

    /// Exclusive queues go with their connections, which the node's stop ends in any case.
    void only_copy(std::vector<Objection>& out) const
    {
        if (m_queue.exclusive) {
            return;
        }
        auto const use = use_of(m_queue, m_facts);
        auto const kept = use.messages && use.transient ? *use.messages - std::min(*use.messages, *use.transient) : 0;
        auto const what = kept == 0              ? std::string("the queue is")
                          : use.transient == 0U ? fmt::format("its messages ({}) are", base::format_count(kept))
                                                : fmt::format("its persistent messages ({}) are", base::format_count(kept));
        auto objection = make("STOP-QUEUE-OFFLINE", m_question.strict ? Severity::critical : Severity::warning,
                              fmt::format("{} is its only node: {} unavailable until it is back", m_queue.leader, what),
                              "declare it as a quorum queue, which is replicated");
        objection.left = 0;
        objection.needed = 1;
        out.push_back(std::move(objection));
    }

    Queue const& m_queue;
    StopFacts const& m_facts;
    StopQuestion const& m_question;
    std::vector<queues::Copy> const m_copies;
    std::size_t m_good = 0;       ///< copies of use, now
    std::size_t m_stopping = 0;   ///< of them, on nodes to be stopped
    bool m_stops_offline = false; ///< a member that is not online is on a running node to be stopped
    Names m_left;                 ///< of them, on nodes that stay
    Names m_draining;             ///< of them, on other nodes that are in maintenance
    Names m_useless;              ///< copies of no use now, on nodes that are not to be stopped
};

} // namespace

void add_queue_harms(StopFacts const& facts, StopQuestion const& question, std::vector<Objection>& out)
{
    auto const& snapshot = facts.snapshot;
    if (!snapshot.queues) {
        return; // add_unknown_objections says so
    }
    auto const stays = staying(snapshot, question);
    for (Queue const& queue : *snapshot.queues) {
        auto losses = losses_at(queue, facts, question);
        if (stops_replicas(question.disturbance, queue)) {
            QueueStop(queue, facts, question, stays).judge(losses, out);
        }
        std::ranges::move(losses.objections, std::back_inserter(out));
    }
    std::ranges::move(delayed_messages_at(facts, question), std::back_inserter(out));
}

void add_queue_objections(StopFacts const& facts, StopQuestion const& question, std::vector<Objection>& out)
{
    std::vector<Objection> harms;
    add_queue_harms(facts, question, harms);
    std::ranges::copy_if(harms, std::back_inserter(out),
                         [](Objection const& one) { return one.left || one.severity == Severity::unknown; });
}

} // namespace rmqha::safety
