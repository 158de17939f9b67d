#include "health/findings.hpp"

#include "base/broker_tool.hpp"
#include "base/certificate_remedies.hpp"
#include "base/units.hpp"
#include "health/certificates.hpp"
#include "health/flow_findings.hpp"
#include "health/log_findings.hpp"
#include "health/supervisors.hpp"
#include "health/urgency.hpp"
#include "usage/causes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <climits>
#include <cstdlib>
#include <map>

namespace rmqha::health {
namespace {

/// Percentage, rounded to nearest.
double percent(std::uint64_t part, std::uint64_t whole)
{
    return 100.0 * static_cast<double>(part) / static_cast<double>(whole);
}

std::string host_of(Node const& node)
{
    auto const at = node.name.find('@');
    return at != std::string::npos ? node.name.substr(at + 1) : node.address.substr(0, node.address.rfind(':'));
}

/// Gathers the findings that are about one node.
class NodeRules {
public:
    NodeRules(Node const& node, Snapshot const& snapshot, Rules const& rules, std::vector<Finding>& out)
        : m_node(node), m_snapshot(snapshot), m_rules(rules), m_out(out)
    {
    }

    void apply()
    {
        state();
        add_readiness_finding(m_node, m_out);
        if (m_node.partitions && !m_node.partitions->empty()) {
            add("PARTITION", Severity::critical,
                fmt::format("partitioned from {}", fmt::join(*m_node.partitions, ", ")),
                base::advice("restart the smaller side (changes made only on that side are lost): {}; to discard "
                             "another side's changes instead, restart that side's nodes",
                             base::command("rmqha failover recover --cluster")),
                "partition");
        }
        listener();
        end_to_end();
        certificate();
        rejected_certificates();
        vhosts();
        alarms();
        pressure();
    }

private:
    Finding& add(char const* code, Severity severity, std::string evidence, base::Advice remedy, std::string cause)
    {
        return m_out.emplace_back(
            Finding{code, severity, m_node.object(), std::move(evidence), std::move(remedy), std::move(cause)});
    }

    std::string own_cause() const { return "node " + m_node.label(); }

    void down()
    {
        auto const recover = base::command("rmqha failover recover {}", m_node.label());
        if (m_node.name.empty() || !m_snapshot.members || m_snapshot.members->contains(m_node.name)) {
            add("NODE-DOWN", Severity::critical, m_node.why, recover, own_cause());
            return;
        }
        add("NODE-DOWN", Severity::critical, m_node.why + "; it is not a member of the cluster",
            "if it was removed, never start it with its old data, and take it out of the context. If the other nodes "
            "have lost their data, do not reset it. To bring it back in either case: " +
                recover,
            own_cause());
    }

    void state()
    {
        switch (m_node.state) {
        case NodeState::down:
            down();
            break;
        case NodeState::silent:
            add("NODE-SILENT", Severity::critical, m_node.why,
                fmt::format("on {}, check for a stopped process, swapping or an overloaded disk; restart the node if "
                            "it has hung for more than a minute",
                            host_of(m_node)),
                own_cause());
            break;
        case NodeState::unreachable:
            add("NODE-UNREACHABLE", Severity::warning, m_node.why,
                m_node.amqp.by_tls_server ? m_node.amqp.hint
                : m_node.address.empty()  ? "add it with --node"
                                          : base::command("rmqha connect --node {}", m_node.address),
                own_cause());
            break;
        case NodeState::draining:
            add("NODE-MAINTENANCE", Severity::warning, "in maintenance mode: accepts no client connections",
                "when maintenance is finished: " + base::command("rmqha cluster revive {}", m_node.label()),
                own_cause());
            break;
        case NodeState::running:
            break;
        }
    }

    /// Refused where the node itself says that it listens elsewhere, if at all.
    void listener()
    {
        bool const refused = m_node.amqp.outcome == Asked::Outcome::refused && m_node.state != NodeState::draining;
        if (!refused || !m_node.listening || m_node.listening->listening) {
            return;
        }
        add("LISTENER-MISSING", Severity::critical,
            fmt::format("no listener on port {}; the node listens on {}",
                        m_node.address.substr(m_node.address.rfind(':') + 1), fmt::join(m_node.listening->ports, ", ")),
            base::advice(
                "correct the port given with --node, or the listeners in the configuration of {}; to list them: {}",
                m_node.label(), base::command("rabbitmq-diagnostics -n {} listeners", m_node.label())),
            own_cause());
    }

    void end_to_end()
    {
        if (!m_node.end_to_end || m_node.end_to_end->asked.outcome == Asked::Outcome::denied) {
            return; // gaps.cpp has the latter
        }
        auto const& asked = m_node.end_to_end->asked;
        if (asked.answered() && asked.took <= m_rules.end_to_end_max) {
            return;
        }
        Finding& finding = add("END-TO-END", Severity::critical,
                               asked.answered() ? fmt::format("a test message took {} (end_to_end_max {})",
                                                              base::format_duration(asked.took),
                                                              base::format_duration(m_rules.end_to_end_max))
                                                : fmt::format("test message failed: {}", asked.reason),
                               base::advice("check for other problems: {}; then check the log of {}",
                                            base::command("rmqha monitor status --explain"), m_node.label()),
                               own_cause());
        if (asked.answered()) {
            finding.value = std::chrono::duration<double, std::milli>(asked.took).count();
            finding.limit = static_cast<double>(m_rules.end_to_end_max.count());
            finding.unit = "ms";
        }
    }

    static std::string name_of(TlsListener const& listener)
    {
        auto const& protocol = listener.protocol;
        return protocol == "amqp/ssl"           ? "AMQP"
               : protocol == "https"            ? "the management API"
               : protocol == "https/prometheus" ? "Prometheus"
                                                : protocol;
    }

    /// "A, B and C"
    static std::string listed(std::set<std::string> const& names)
    {
        auto const last = std::prev(names.end());
        return names.size() == 1 ? *last : fmt::format("{} and {}", fmt::join(names.begin(), last, ", "), *last);
    }

    void rejected_certificates()
    {
        std::map<std::pair<std::string, base::Advice>, std::set<std::string>> listeners; // by fault and remedy
        for (auto const& listener : m_node.tls_listeners) {
            for (auto const& fault : faults_of(listener, m_snapshot.taken)) {
                if (!fault.is_expiry) {
                    listeners[{fault.text, fault.remedy}].insert(name_of(listener));
                }
            }
        }
        if (!listeners.empty()) {
            auto const& [fault, names] = *listeners.begin();
            add(k_certificate_rejected, Severity::critical,
                fmt::format("certificate for {} {}", listed(names), fault.first),
                with_reload(fault.second, m_node.label()), "certificate " + m_node.label());
        }
    }

    /// The listeners may show different certificates; the one that ends first counts.
    void certificate()
    {
        std::map<std::string, int> left; // days, by listener
        for (auto const& [name, days] : {std::pair{"AMQP", m_node.amqp_certificate_days},
                                         std::pair{"the management API", m_node.management_certificate_days}}) {
            if (days) {
                left[name] = *days;
            }
        }
        for (auto const& listener : m_node.tls_listeners) {
            if (listener.served && listener.served->expires) {
                auto const days = std::chrono::floor<std::chrono::days>(*listener.served->expires - m_snapshot.taken);
                auto& least = left.try_emplace(name_of(listener), INT_MAX).first->second;
                least = std::min(least, static_cast<int>(days.count()));
            }
        }
        if (left.empty()) {
            return;
        }
        int const days = std::ranges::min_element(left, {}, [](auto const& one) { return one.second; })->second;
        auto const& levels = m_rules.certificate_days_min;
        if (days > levels.warning) {
            return;
        }
        bool const critical = days <= levels.critical.value_or(INT64_MIN);
        auto const limit = critical ? *levels.critical : levels.warning;
        std::set<std::string> where;
        for (auto const& [name, its_days] : left) {
            if (its_days <= days + 1) { // asked a moment apart
                where.insert(name);
            }
        }
        auto const when = days < 0 ? std::string("has expired") : fmt::format("expires in {} days", days);
        Finding& finding =
            add("CERTIFICATE-EXPIRES", critical ? Severity::critical : Severity::warning,
                fmt::format("certificate for {} {} (certificate_days_min {})", listed(where), when, limit),
                with_reload(base::k_renew_certificate, m_node.label()),
                "certificate " + m_node.label());
        finding.value = days;
        finding.limit = static_cast<double>(limit);
        finding.unit = "days";
    }

    void vhosts()
    {
        for (std::string const& vhost : m_node.stopped_vhosts.known()) {
            auto const restart = base::tool_line({"rabbitmqctl", "-n", m_node.label(), "restart_vhost", "-p", vhost});
            Finding& finding = add("VHOST-DOWN", Severity::critical,
                                   fmt::format("down on {}: its queues there are unavailable", m_node.label()),
                                   restart + "; the node's log has the reason",
                                   fmt::format("vhost {}", vhost));
            finding.object = Object::of_vhost(vhost, m_node.label());
        }
    }

    void alarms()
    {
        if (m_node.memory_alarm == true) {
            // Figures lag some seconds behind the alarm: those that contradict it would only confuse.
            bool const fresh = m_node.memory_used && m_node.memory_limit && *m_node.memory_used >= *m_node.memory_limit;
            add("ALARM-MEMORY", Severity::critical,
                "memory alarm: all publishers in the cluster are blocked" +
                    (fresh ? fmt::format(": {} used, limit {}", base::format_size(*m_node.memory_used),
                                         base::format_size(*m_node.memory_limit))
                           : std::string()),
                base::command("rmqha monitor usage"), "memory " + m_node.label());
            name_cause(usage::memory_causes);
        }
        if (m_node.disk_alarm == true) {
            bool const fresh = m_node.disk_free && m_node.disk_limit && *m_node.disk_free <= *m_node.disk_limit;
            add("ALARM-DISK", Severity::critical,
                "disk alarm: all publishers in the cluster are blocked" +
                    (fresh ? fmt::format(": {} free, limit {}", base::format_size(*m_node.disk_free),
                                         base::format_size(*m_node.disk_limit))
                           : std::string()),
                more_disk(), "disk " + m_node.label());
        }
    }

    /// Brokers do not tell the disk's size: the limit may be more than it holds, and then nothing else helps.
    base::Advice more_disk() const
    {
        constexpr std::uint64_t k_usual_limit = 2'000'000'000;
        auto const remedy =
            base::advice("free disk space in the node's data directory on {}; for the largest queues: {}",
                         host_of(m_node), base::command("rmqha monitor usage"));
        return !(m_node.disk_limit > k_usual_limit)
                   ? remedy
                   : base::advice("{}; if df shows a disk smaller than the limit, lower the limit: {}", remedy,
                                  base::command("rabbitmqctl -n {} set_disk_free_limit 2GB", m_node.label()));
    }

    /// In the last finding, as `monitor usage` does.
    void name_cause(std::vector<usage::Cause> (*causes_of)(usage::Facts const&, std::string const&))
    {
        if (auto const causes = m_snapshot.usage ? causes_of(*m_snapshot.usage, m_node.name) : std::vector<usage::Cause>{}; !causes.empty()) {
            m_out.back().evidence += "; the largest share: " + causes.front().text;
            m_out.back().remedy = causes.front().remedy;
        }
    }

    void memory()
    {
        auto const limit = m_node.first_memory_limit();
        double const used = m_node.memory_used && limit > 0U ? percent(*m_node.memory_used, *limit) : 0;
        auto const broken = used > 0 ? broken_level(used, m_rules.thresholds.memory_usage_max) : std::nullopt;
        if (!broken) {
            return;
        }
        bool const is_hard = m_node.has_lower_hard_limit();
        auto const what = is_hard ? fmt::format("its {}'s limit of {}, at which it is killed without an alarm",
                                                m_node.hard_memory_limit->owner, base::format_size(*limit))
                                  : "the high watermark";
        measured({.code = "MEMORY-HIGH", .cause = "memory ", .value = used, .broken = *broken},
                 fmt::format("memory at {:.0f} % of {} (memory_usage_max {} %)", used, what, broken->limit),
                 base::command("rmqha monitor usage"));
        name_cause(usage::memory_causes);
        if (is_hard) {
            // The remedy for its cause may be one of RabbitMQ's tools, for which there may be no room.
            m_out.back().remedy = "raise that limit, and set vm_memory_high_watermark.absolute to 60 % of it; to see "
                                  "what takes the memory: " +
                                  base::command("rmqha monitor usage");
        }
    }

    void pressure()
    {
        memory();
        // The API knows what is free and the limit below which the alarm goes off, not the disk's size. So "usage" is
        // how much of what is free the limit takes: 100 % is the alarm.
        if (auto const usage = disk_usage_of(m_node)) {
            double const used = *usage;
            if (auto const broken = broken_level(used, m_rules.thresholds.disk_usage_max)) {
                measured({.code = "DISK-LOW", .cause = "disk ", .value = used, .broken = *broken},
                         fmt::format("{} free, alarm limit {}: {:.0f} % of the free space (disk_usage_max {} %)",
                                     base::format_size(*m_node.disk_free), base::format_size(*m_node.disk_limit), used,
                                     broken->limit),
                         more_disk());
            }
        }
        if (m_node.fds_used && m_node.fds_total > 0U) {
            double const used = percent(*m_node.fds_used, *m_node.fds_total);
            if (auto const broken = broken_level(used, {m_rules.descriptors_max})) {
                measured({.code = "FDS-HIGH", .cause = "descriptors ", .value = used, .broken = *broken},
                         fmt::format("{} of {} file descriptors in use ({:.0f} %, limit {} %)", *m_node.fds_used,
                                     *m_node.fds_total, used, broken->limit),
                         "raise the limit of open files (LimitNOFILE with systemd), or close connections");
                name_cause(usage::descriptor_causes);
            }
        }
        if (m_node.sockets_used && m_node.sockets_total > 0U) {
            double const used = percent(*m_node.sockets_used, *m_node.sockets_total);
            if (auto const broken = broken_level(used, {m_rules.descriptors_max})) {
                measured({.code = "SOCKETS-HIGH", .cause = "descriptors ", .value = used, .broken = *broken},
                         fmt::format("{} of {} sockets in use ({:.0f} %, limit {} %)", *m_node.sockets_used,
                                     *m_node.sockets_total, used, broken->limit),
                         "raise the limit of open files (LimitNOFILE with systemd), or close connections");
            }
        }
    }

    /// A percentage that broke a level; its cause is completed with the node's name.
    struct Measured {
        char const* code;
        char const* cause;
        double value;
        BrokenLevel broken;
    };

    void measured(Measured const& what, std::string evidence, base::Advice remedy)
    {
        Finding& finding =
            add(what.code, what.broken.severity, std::move(evidence), std::move(remedy), what.cause + m_node.label());
        finding.value = what.value;
        finding.limit = static_cast<double>(what.broken.limit);
        finding.unit = "percent";
    }

    Node const& m_node;
    Snapshot const& m_snapshot;
    Rules const& m_rules;
    std::vector<Finding>& m_out;
};

/// A backlog follows from whatever is wrong with the queue's consumers, so it gets the same next step.
void share_next_steps(std::vector<Finding>& findings)
{
    std::map<Object, Finding const*> causes;
    for (auto const& finding : findings) {
        auto const* const row = codes::find(finding.code);
        if (finding.severity >= Severity::warning && row != nullptr && row->stage == codes::Stage::consumers) {
            causes.try_emplace(finding.object, &finding);
        }
    }
    for (auto& finding : findings) {
        auto const cause =
            finding.code == k_backlog && finding.remedy_kind.empty() ? causes.find(finding.object) : causes.end();
        if (cause != causes.end()) {
            finding.remedy = cause->second->remedy;
            finding.remedy_kind = cause->second->code + cause->second->remedy_kind;
        }
    }
}

} // namespace

bool is_caused_by_node(Finding const& finding)
{
    return finding.cause.starts_with("node ");
}

bool turns_clients_away(Finding const& finding)
{
    return finding.severity == Severity::critical &&
           (finding.code == k_certificate_rejected || (finding.code == k_certificate_expires && finding.value < 0.0));
}

std::optional<double> disk_usage_of(Node const& node)
{
    return node.disk_limit && node.disk_free > 0U ? std::optional(percent(*node.disk_limit, *node.disk_free))
                                                  : std::nullopt;
}

std::optional<BrokenLevel> broken_level(double value, config::Levels const& levels)
{
    if (levels.critical && value >= static_cast<double>(*levels.critical)) {
        return BrokenLevel{Severity::critical, *levels.critical};
    }
    if (value >= static_cast<double>(levels.warning)) {
        return BrokenLevel{Severity::warning, levels.warning};
    }
    return std::nullopt;
}

std::string_view to_string(Severity severity)
{
    static constexpr std::array<std::string_view, 5> k_names{"OK", "SKIPPED", "UNKNOWN", "WARNING", "CRITICAL"};
    return k_names.at(static_cast<std::size_t>(severity));
}

std::vector<Finding> findings_of(Snapshot const& snapshot, Rules const& rules)
{
    std::vector<Finding> findings;
    for (Node const& node : snapshot.nodes) {
        NodeRules(node, snapshot, rules, findings).apply();
    }
    add_cluster_findings(snapshot, findings);
    auto queues = queue_findings_of(snapshot, rules);
    std::move(queues.begin(), queues.end(), std::back_inserter(findings));
    add_coordinator_findings(snapshot, findings);
    add_client_findings(snapshot, rules, findings);
    add_flow_findings(snapshot, findings);
    add_log_findings(snapshot, findings);
    share_next_steps(findings);
    for (Gap const& gap : snapshot.gaps) {
        findings.push_back({gap.code, gap.skipped ? Severity::skipped : Severity::unknown, gap.object, gap.reason,
                            gap.remedy, gap.code});
        findings.back().also = gap.also;
        findings.back().partial = gap.partial;
        findings.back().nodes = gap.nodes;
        findings.back().missing = gap.fact;
    }
    sort_by_urgency(findings);
    make_typed(findings, snapshot.reach);
    return findings;
}

Rules rules_of(config::Settings const& settings)
{
    Rules rules;
    rules.thresholds = settings.thresholds;
    return rules;
}

} // namespace rmqha::health
