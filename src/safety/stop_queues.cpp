#include "queues/members.hpp"

#include "base/units.hpp"
#include "safety/stop_answer.hpp"

#include <fmt/format.h>

#include <algorithm>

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

/// The rules for one queue. What counts is the copies that are of use now: on nodes that run, online or synchronised.
class QueueStop {
public:
    QueueStop(Queue const& queue, health::Snapshot const& snapshot, StopQuestion const& question,
              std::set<std::string> const& stays)
        : m_queue(queue), m_question(question), m_copies(queues::copies(queue, snapshot.running, {}))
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

    void judge(std::vector<Objection>& out) const
    {
        if (has_members(m_queue) && m_queue.members.empty()) {
            out.push_back(make("STOP-NOT-KNOWN", Severity::unknown, "the nodes of its members are not known",
                               fmt::format("ask again, with more time (--deadline), or the broker: rabbitmq-streams "
                                           "stream_status --vhost {} {}",
                                           health::shell_word(m_queue.vhost), health::shell_word(m_queue.name))));
        } else if (!has_members(m_queue) && m_queue.leader.empty()) {
            out.push_back(make("STOP-NOT-KNOWN", Severity::unknown, "its node is not known", {}));
        } else if (m_stopping == 0 && !(m_stops_offline && m_good < needed())) {
            return; // it loses nothing
        } else if (has_members(m_queue)) {
            majority(out);
        } else if (m_queue.mirrors && m_queue.wanted_replicas.value_or(2) > 1) {
            mirrors(out);
        } else {
            only_copy(out);
        }
    }

private:
    Objection make(char const* code, Severity severity, std::string reason, std::string remedy) const
    {
        return {.code = code,
                .severity = severity,
                .object = health::queue_label(m_queue),
                .reason = std::move(reason),
                .remedy = std::move(remedy),
                .vhost = m_queue.vhost,
                .queue = m_queue.name};
    }

    std::string command(char const* verb) const
    {
        return fmt::format("rmqha queue {} --vhost {} {}", verb, health::shell_word(m_queue.vhost),
                           health::shell_word(m_queue.name));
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
            objection.left = m_left.size();
            objection.needed = needed();
            out.push_back(std::move(objection));
            return;
        }
        if (m_queue.type == "quorum" && m_queue.leader.empty()) {
            out.push_back(make("STOP-NOT-KNOWN", Severity::unknown, "it has no leader, and the election may fail",
                               "ask again in a few seconds; what its members say: " + command("status")));
            return;
        }
        if (!m_queue.online) {
            out.push_back(make("STOP-NOT-KNOWN", Severity::unknown,
                               "the broker reported which nodes are running, but not which members are online",
                               "on each node to be stopped: rabbitmq-diagnostics check_if_node_is_quorum_critical"));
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
                     "wait until they have caught up: " + command("status"));
            objection.left = m_left.size() - behind.size();
            objection.needed = needed();
            out.push_back(std::move(objection));
        }
    }

    std::string remedy_of_majority() const
    {
        if (m_stopping == 0) { // of those that have died on running nodes
            return "restart the nodes whose members are offline, one at a time, and wait for each: " +
                   command("status");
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
        return "give it more members: " + command("repair");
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
                              !m_useless.empty() ? command("sync")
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
        auto const severity = m_question.strict ? Severity::critical : Severity::warning;
        auto const messages = m_queue.messages ? fmt::format("its messages ({})", base::format_count(*m_queue.messages))
                                               : std::string("its messages");
        auto objection =
            m_queue.durable
                ? make(
                      "STOP-QUEUE-OFFLINE", severity,
                      fmt::format("{} is its only node: {} are unavailable until it is back", m_queue.leader, messages),
                      "declare it as a quorum queue, which is replicated")
                : make("STOP-QUEUE-DELETED", severity,
                       fmt::format("it is not durable: deleted with {}, and with {}", m_queue.leader, messages),
                       "its clients must declare it again; make it durable if it should stay");
        objection.left = 0;
        objection.needed = 1;
        out.push_back(std::move(objection));
    }

    Queue const& m_queue;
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

void add_queue_objections(StopFacts const& facts, StopQuestion const& question, std::vector<Objection>& out)
{
    auto const& snapshot = facts.snapshot;
    if (!snapshot.queues) {
        return; // add_unknown_objections says so
    }
    auto const stays = staying(snapshot, question);
    for (Queue const& queue : *snapshot.queues) {
        QueueStop(queue, snapshot, question, stays).judge(out);
    }
}

} // namespace rmqha::safety
