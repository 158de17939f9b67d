#include "base/advice.hpp"
#include "base/broker_tool.hpp"
#include "base/first_few.hpp"
#include "base/units.hpp"
#include "base/utf8.hpp"
#include "flow/phrases.hpp"
#include "flow/thresholds.hpp"
#include "health/findings.hpp"
#include "health/queues.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace rmqha::health {
namespace {

bool has_members(Queue const& queue)
{
    return queue.type == "quorum" || queue.type == "stream";
}

/// Copies there are, on nodes running or not; the leader's own included.
std::size_t replicas_of(Queue const& queue)
{
    if (has_members(queue)) {
        return queue.members.size();
    }
    return 1 + (queue.mirrors ? queue.mirrors->size() : 0);
}

/// The rules for one queue. A queue is judged by where its copies are and which nodes run, not by the `state` a broker
/// gives it: 3.10 says "running" of quorum queues without majority, 4.0 says it of classic queues whose node is dead.
class QueueRules {
public:
    QueueRules(Queue const& queue, Snapshot const& snapshot, Rules const& rules, std::vector<Finding>& out)
        : m_queue(queue), m_snapshot(snapshot), m_rules(rules), m_out(out)
    {
        auto const& online = taking_part(queue);
        for (std::string const& member : queue.members) {
            if (!runs(member)) {
                m_missing.push_back(member);
            } else if (std::ranges::find(online, member) == online.end()) {
                m_useless.push_back(member);
            }
        }
        if (!queue.leader.empty() && !runs(queue.leader) &&
            std::find(m_missing.begin(), m_missing.end(), queue.leader) == m_missing.end()) {
            m_missing.push_back(queue.leader);
        }
        // A mirrored queue forgets its mirror on a node that went away: any node that is down may be the one.
        for (Node const& node : snapshot.nodes) {
            if (queue.mirrors && m_missing.empty() && !node.up() && wants_more_mirrors()) {
                m_missing.push_back(node.label());
            }
        }
    }

    void apply()
    {
        if (!down() && !unusable()) {
            critical();
        }
        under_replicated();
        unsynced();
        lagging();
    }

private:
    bool runs(std::string const& node) const { return m_queue.reaches(node, m_snapshot.running); }

    bool wants_more_mirrors() const
    {
        return static_cast<int>(replicas_of(m_queue)) < std::max(m_queue.wanted_replicas.value_or(0), m_rules.replicas);
    }

    base::Advice command(char const* tool, char const* verb) const
    {
        return base::tool_line({tool, verb, "--vhost", m_queue.vhost}, {m_queue.name});
    }

    base::Advice own_command(char const* pattern) const
    {
        return flow::queue_command(pattern, {m_queue.vhost, m_queue.name});
    }

    /// Shows what its members say of themselves.
    base::Advice show_members() const
    {
        return m_queue.type == "stream" ? command("rabbitmq-streams", "stream_status")
                                        : command("rabbitmq-queues", "quorum_status");
    }

    /// Gives it as many members as that.
    base::Advice add_members(std::size_t wanted) const
    {
        return base::command("rmqha queue repair --vhost {} {name} --target {}", m_queue.vhost, m_queue.name, wanted);
    }

    /// A missing node explains what is wrong with all queues that had a copy there; without one the queues with the
    /// same trouble share it.
    std::string cause(char const* code) const { return m_missing.empty() ? code : "node " + m_missing.front(); }

    /// It runs, and the nodes that the queue is looked at from do not see it.
    bool cut_off(std::string const& name) const
    {
        auto const node = std::ranges::find(m_snapshot.nodes, name, &Node::name);
        return node != m_snapshot.nodes.end() && node->up() && !runs(name);
    }

    base::Advice bring_back(base::Advice otherwise) const
    {
        if (!m_missing.empty() && std::ranges::all_of(m_missing, [&](auto const& name) { return cut_off(name); })) {
            return "end the partition: " + base::command("rmqha failover recover --cluster");
        }
        return m_missing.empty() ? std::move(otherwise) : fmt::format("bring back {}", fmt::join(m_missing, ", "));
    }

    /// Its missing members are on nodes that have left the cluster, and the others can go on without them.
    bool has_left_members() const
    {
        auto const has_left = [&](std::string const& node) { return !m_snapshot.members->contains(node); };
        return m_snapshot.members && !m_missing.empty() && std::ranges::all_of(m_missing, has_left) &&
               online() > m_queue.members.size() / 2;
    }

    /// The same where members are of no use though their nodes run: in maintenance, without a vote, or dead.
    base::Advice bring_back_members(base::Advice otherwise) const
    {
        auto const drained = std::ranges::find_if(m_snapshot.nodes, [&](Node const& node) {
            return node.state == NodeState::draining && std::ranges::count(m_useless, node.name) > 0;
        });
        if (has_left_members()) {
            return base::advice("{} {} no longer in the cluster, and must not be started with the old data; remove or "
                                "replace the member: {}",
                                base::first_few(m_missing, m_missing.size()), m_missing.size() > 1 ? "are" : "is",
                                own_command("rmqha queue repair"));
        }
        if (m_missing.empty() && drained != m_snapshot.nodes.end()) {
            return "when maintenance is finished: " + base::command("rmqha cluster revive {}", drained->name);
        }
        if (m_missing.empty() && !m_useless.empty()) {
            return base::advice("check its members on {}: {}; a stopped member starts again with its node",
                                fmt::join(m_useless, ", "), show_members());
        }
        return bring_back(std::move(otherwise));
    }

    Finding& add(char const* code, Severity severity, std::string evidence, base::Advice remedy)
    {
        return m_out.emplace_back(
            Finding{code, severity, queue_object(m_queue), std::move(evidence), std::move(remedy), cause(code)});
    }

    static void measure(Finding& finding, std::size_t value, std::size_t limit, char const* unit)
    {
        finding.value = static_cast<double>(value);
        finding.limit = static_cast<double>(limit);
        finding.unit = unit;
    }

    /// Members on running nodes that also take part, as far as the broker tells who is online.
    std::size_t online() const
    {
        auto const& told = taking_part(m_queue);
        return static_cast<std::size_t>(std::count_if(told.begin(), told.end(), [&](std::string const& member) {
            auto const& all = m_queue.members;
            return runs(member) && std::find(all.begin(), all.end(), member) != all.end();
        }));
    }

    bool down()
    {
        std::size_t const members = m_queue.members.size();
        std::size_t const majority = members / 2 + 1;
        if (members > 0 && online() < majority) {
            measure(add("QUEUE-DOWN", Severity::critical,
                        fmt::format("{} of {} members online, majority is {}", online(), members, majority),
                        bring_back_members(show_members()) + (m_missing.empty() ? "" : if_lost_for_good(m_snapshot))),
                    online(), majority, "members");
            return true;
        }
        if (m_queue.type == "quorum" && m_queue.leader.empty() && !m_queue.state.empty() &&
            m_queue.state != "running") {
            add("QUEUE-DOWN", Severity::critical,
                fmt::format("no leader elected, though {} of {} members are online", online(), members),
                bring_back_members(show_members()));
            return true;
        }
        if (!m_queue.leader.empty() && !runs(m_queue.leader)) {
            add("QUEUE-DOWN", Severity::critical,
                fmt::format("{} {} is {}", has_members(m_queue) ? "leader" : "its node", m_queue.leader,
                            cut_off(m_queue.leader) ? "cut off from the other nodes" : "not running"),
                bring_back({}));
            return true;
        }
        static constexpr std::array<std::string_view, 5> k_dead{"down", "crashed", "stopped", "terminated", "minority"};
        if (std::find(k_dead.begin(), k_dead.end(), m_queue.state) != k_dead.end()) {
            add("QUEUE-DOWN", Severity::critical, fmt::format("the broker reports it as {}", m_queue.state),
                bring_back("check the log of " + (m_queue.leader.empty() ? "its node" : m_queue.leader) +
                           (m_queue.mirrors ? "; a restart of that node may help: " +
                                                  base::command("rmqha failover recover --cluster")
                                            : "")));
            return true;
        }
        return false;
    }

    bool unusable()
    {
        auto finding = unusable_stream(m_queue, m_snapshot);
        if (finding) {
            m_out.push_back(std::move(*finding));
        }
        return finding.has_value();
    }

    void critical()
    {
        std::size_t const members = m_queue.members.size();
        std::size_t const majority = members / 2 + 1;
        if (members > 1 && online() == majority) {
            measure(add("QUEUE-CRITICAL", Severity::warning,
                        fmt::format("{} of {} members online: losing one more stops the queue", online(), members),
                        bring_back_members("add a member: " + add_members(members + 1))),
                    online(), majority, "members");
        }
        auto const& synchronised = m_queue.synchronised_mirrors;
        bool const mirrored = m_queue.mirrors && m_queue.wanted_replicas.value_or(2) > 1;
        if (mirrored &&
            std::none_of(synchronised.begin(), synchronised.end(), [&](auto const& m) { return runs(m); })) {
            add("QUEUE-CRITICAL", Severity::warning,
                fmt::format("no synchronised mirror: {} holds the only replica", m_queue.leader),
                m_queue.mirrors->empty() ? "add nodes for its mirrors, or bring failed ones back"
                                         : own_command("rmqha queue sync"))
                .remedy_for_vhost =
                m_queue.mirrors->empty()
                    ? ""
                    : base::command("rmqha queue sync --all --vhost {}", m_queue.vhost).reaching(m_snapshot.reach);
        }
    }

    void under_replicated()
    {
        bool const counts = m_queue.durable && !m_queue.exclusive;
        int const wanted = std::max(m_queue.wanted_replicas.value_or(0), counts ? m_rules.replicas : 0);
        std::size_t const have = replicas_of(m_queue);
        // Streams of RabbitMQ up to 3.10 do not tell their members in the listing without statistics.
        if (wanted <= 0 || have >= static_cast<std::size_t>(wanted) || (has_members(m_queue) && have == 0)) {
            return;
        }
        base::Advice remedy = "replace it with a quorum queue, which is replicated";
        if (has_members(m_queue)) {
            remedy = add_members(static_cast<std::size_t>(wanted));
        } else if (m_queue.mirrors) {
            remedy = bring_back("add a node; RabbitMQ then adds the mirror itself");
        }
        measure(add("QUEUE-UNDER-REPLICATED", Severity::warning, fmt::format("{} of {} replicas", have, wanted),
                    std::move(remedy)),
                have, static_cast<std::size_t>(wanted), "replicas");
        if (has_members(m_queue) && wanted == m_rules.replicas) { // else each queue may ask for another number
            m_out.back().remedy_for_vhost =
                base::command("rmqha queue repair --target {} --all --vhost {}", wanted, m_queue.vhost)
                    .reaching(m_snapshot.reach);
        }
    }

    void unsynced()
    {
        auto const behind = unsynchronised_mirrors(m_queue);
        if (behind.empty()) {
            return;
        }
        Finding& finding =
            add(k_mirror_unsynced, Severity::warning, fmt::format("not synchronised: {}", fmt::join(behind, ", ")),
                own_command("rmqha queue sync"));
        finding.remedy_for_vhost =
            base::command("rmqha queue sync --all --vhost {}", m_queue.vhost).reaching(m_snapshot.reach);
        auto const since = m_snapshot.unsynced_since.find(base::valid_utf8(finding.object.text()));
        auto const most = m_rules.thresholds.mirror_sync_delay_max;
        if (since != m_snapshot.unsynced_since.end() && m_snapshot.taken - since->second >= most) {
            finding.severity = Severity::critical;
            finding.evidence +=
                fmt::format(" for {} (mirror_sync_delay_max {})",
                            base::format_duration(m_snapshot.taken - since->second), base::format_duration(most));
        }
    }

    void lagging()
    {
        auto const worst = std::max_element(m_queue.lags.begin(), m_queue.lags.end(),
                                            [](auto const& a, auto const& b) { return a.second < b.second; });
        if (!m_rules.replica_lag_max || worst == m_queue.lags.end() ||
            worst->second <= static_cast<std::uint64_t>(*m_rules.replica_lag_max)) {
            return;
        }
        auto const most = static_cast<std::uint64_t>(*m_rules.replica_lag_max);
        measure(add("REPLICA-LAGGING", Severity::warning,
                    fmt::format("{} is {} log entries behind the leader {} (replica_lag_max {})", worst->first,
                                base::format_count(worst->second), m_queue.leader, base::format_count(most)),
                    base::advice("check the load and the disk of {}; to compare the members: {}", worst->first,
                                 command("rabbitmq-queues", "quorum_status"))),
                worst->second, most, "entries");
    }

    Queue const& m_queue;
    Snapshot const& m_snapshot;
    Rules const& m_rules;
    std::vector<Finding>& m_out;
    std::vector<std::string> m_missing; ///< nodes with a copy that do not run
    std::vector<std::string> m_useless; ///< nodes that run, and whose member does not take part
};

} // namespace

Object queue_object(management::Queue const& queue)
{
    return Object::of_queue(queue.vhost, queue.name);
}

std::string queue_label(management::Queue const& queue)
{
    return queue_object(queue).text();
}

std::vector<std::string> unsynchronised_mirrors(management::Queue const& queue)
{
    auto mirrors = queue.mirrors.known();
    auto const& good = queue.synchronised_mirrors;
    std::erase_if(mirrors, [&](auto const& mirror) { return std::ranges::find(good, mirror) != good.end(); });
    return mirrors;
}

std::vector<Finding> queue_findings_of(Snapshot const& snapshot, Rules const& rules)
{
    std::vector<Finding> findings;
    if (snapshot.queues) {
        flow::Thresholds const thresholds(rules.thresholds);
        for (Queue const& queue : *snapshot.queues) {
            QueueRules(queue, snapshot, rules, findings).apply();
            add_backlog_findings(queue, snapshot, thresholds, rules.baseline.get(), findings);
            add_stream_findings(queue, snapshot, findings);
        }
        add_leak_findings(*snapshot.queues, thresholds, findings);
        add_leader_findings(snapshot, rules, findings);
    }
    make_typed(findings, snapshot.reach);
    return findings;
}

} // namespace rmqha::health
