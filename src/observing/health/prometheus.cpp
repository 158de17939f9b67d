#include "health/prometheus.hpp"

#include "flow/codes.hpp"
#include "health/exposition.hpp"
#include "health/node_scores.hpp"
#include "health/out_of_sight.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <numeric>
#include <tuple>

namespace rmqha::health {
namespace {

/// So that an alert can name the queue or link. The worst come first, and their number is bounded.
void add_flow_problems(Exposition& out, std::vector<Finding> const& findings)
{
    constexpr std::size_t k_most_flow_series = 100;
    out.family("flow_problem", "gauge", "A place where messages stop or are lost; at most 100.");
    std::size_t count = 0;
    for (Finding const& finding : findings) {
        if (flow::is_flow_code(finding.code) && finding.severity >= Severity::warning && count++ < k_most_flow_series) {
            out.sample(1, {{"code", finding.code}, {"object", finding.object.text()}, {"cause", finding.cause}});
        }
    }
}

void add_run(Exposition& out, Report const& report, bool up)
{
    out.family("up", "gauge", "Whether the cluster could be reached.");
    out.sample(up ? 1 : 0);
    out.family("last_run_timestamp_seconds", "gauge", "When the check ran, in seconds since 1970.");
    out.sample(fmt::format("{:.3f}", std::chrono::duration<double>(report.time.time_since_epoch()).count()));
    out.family("run_duration_seconds", "gauge", "How long the check took.");
    out.sample(fmt::format("{:.6f}", in_seconds(report.took)));
    out.family("status", "gauge", "Worst result of all checks: 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN.");
    // What could not be looked for this time is there as before: rules wait for findings that last.
    auto findings = report.findings;
    findings.insert(findings.end(), report.held.begin(), report.held.end());
    auto const worst = state_of(findings);
    out.sample(nagios_code(worst));
    out.family("check_status", "gauge", "Result of each check: 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN.");
    for (Check const& check : report.checks) {
        auto const state = up ? state_of(check, findings) : worst;
        out.sample(nagios_code(state), {{"check", check.name}});
    }
    out.family("findings", "gauge", "Findings by code and severity.");
    std::map<std::pair<std::string, std::string>, int> counts;
    for (Finding const& finding : findings) {
        ++counts[{finding.code, std::string(to_string(finding.severity))}];
        for (auto const& code : finding.covers) { // rules that wait for a backlog do not depend on its cause
            ++counts[{code, std::string(to_string(finding.severity))}];
        }
    }
    for (auto const& [key, count] : counts) {
        out.sample(count, {{"code", key.first}, {"severity", key.second}});
    }
    if (!report.rules.silences.empty()) {
        out.family("findings_silenced", "gauge", "Findings that were silenced, and count nowhere else.");
        out.sample(report.silenced);
    }
    if (report.rules.baseline) {
        out.family("findings_known", "gauge", "Findings that the baseline accepts, and that count nowhere else.");
        out.sample(report.known);
    }
    add_flow_problems(out, findings);
    if (report.score) {
        out.family("score", "gauge", "Health of the cluster from 0 to 100.");
        out.sample(report.score->value);
    }
}

/// One figure of every node that has it.
template <typename Figure>
void add_figure(Exposition& out, Snapshot const& snapshot, Figure figure)
{
    for (Node const& node : snapshot.nodes) {
        out.maybe(figure(node), {{"node", node.label()}});
    }
}

std::optional<int> as_number(std::optional<bool> const& value)
{
    return value ? std::optional(*value ? 1 : 0) : std::nullopt;
}

void add_nodes(Exposition& out, Snapshot const& snapshot)
{
    out.family("node_up", "gauge", "Whether the node is running and answers.");
    add_figure(out, snapshot, [](Node const& node) { return std::optional(node.up() ? 1 : 0); });
    static constexpr std::array k_states{"running", "draining", "unreachable", "silent", "down"};
    out.family("node_state", "gauge", "State of the node: 1 for the current one, 0 for the others.");
    for (Node const& node : snapshot.nodes) {
        for (std::size_t state = 0; state < k_states.size(); ++state) {
            out.sample(static_cast<std::size_t>(node.state) == state ? 1 : 0,
                       {{"node", node.label()}, {"state", k_states.at(state)}});
        }
    }
    out.family("node_info", "gauge", "Address and RabbitMQ version of the node.");
    for (Node const& node : snapshot.nodes) {
        out.sample(1, {{"node", node.label()}, {"address", node.address}, {"version", node.version}});
    }
    out.family("node_score", "gauge", "The node's own score from 0 to 100.");
    auto const scores = node_scores_of(snapshot);
    for (std::size_t i = 0; i < scores.size(); ++i) {
        out.sample(scores[i].score, {{"node", snapshot.nodes[i].label()}});
    }
    out.family("node_amqp_login_seconds", "gauge", "How long an AMQP login took.");
    add_figure(out, snapshot, [](Node const& node) {
        return node.amqp.answered() ? std::optional(fmt::format("{:.6f}", in_seconds(node.amqp.took))) : std::nullopt;
    });
    out.family("node_end_to_end_seconds", "gauge", "How long a test message through the node took.");
    add_figure(out, snapshot, [](Node const& node) {
        bool const came = node.end_to_end && node.end_to_end->asked.answered();
        return came ? std::optional(fmt::format("{:.6f}", in_seconds(node.end_to_end->asked.took))) : std::nullopt;
    });
    out.family("node_memory_used_bytes", "gauge", "Memory the node uses.");
    add_figure(out, snapshot, [](Node const& node) { return node.memory_used; });
    out.family("node_memory_limit_bytes", "gauge", "Memory high watermark; publishers are blocked above it.");
    add_figure(out, snapshot, [](Node const& node) { return node.memory_limit; });
    if (std::ranges::any_of(snapshot.nodes, [](Node const& node) { return node.hard_memory_limit.has_value(); })) {
        out.family("node_memory_hard_limit_bytes", "gauge",
                   "Memory limit of its container or unit; it is killed there.");
        add_figure(out, snapshot, [](Node const& node) {
            return node.hard_memory_limit ? std::optional(node.hard_memory_limit->bytes) : std::nullopt;
        });
    }
    out.family("node_disk_free_bytes", "gauge", "Free disk space.");
    add_figure(out, snapshot, [](Node const& node) { return node.disk_free; });
    out.family("node_disk_limit_bytes", "gauge", "Free disk space below which publishers are blocked.");
    add_figure(out, snapshot, [](Node const& node) { return node.disk_limit; });
    out.family("node_memory_alarm", "gauge", "Whether the node has a memory alarm: publishers are blocked.");
    add_figure(out, snapshot, [](Node const& node) { return as_number(known_alarm(node, node.memory_alarm)); });
    out.family("node_disk_alarm", "gauge", "Whether the node has a disk alarm: publishers are blocked.");
    add_figure(out, snapshot, [](Node const& node) { return as_number(known_alarm(node, node.disk_alarm)); });
    out.family("node_file_descriptors_used", "gauge", "File descriptors in use.");
    add_figure(out, snapshot, [](Node const& node) { return node.fds_used; });
    out.family("node_file_descriptors_limit", "gauge", "File descriptors the node may use.");
    add_figure(out, snapshot, [](Node const& node) { return node.fds_total; });
    out.family("node_connections", "gauge", "Client connections.");
    add_figure(out, snapshot, [](Node const& node) { return node.connections; });
    out.family("node_certificate_days_left", "gauge", "Days until the certificate expires, negative once it has.");
    for (Node const& node : snapshot.nodes) {
        out.maybe(node.amqp_certificate_days, {{"node", node.label()}, {"protocol", "amqp"}});
        out.maybe(node.management_certificate_days, {{"node", node.label()}, {"protocol", "management"}});
    }
    out.family("node_uptime_seconds", "gauge", "How long the node has been running.");
    add_figure(out, snapshot,
               [](Node const& node) { return node.uptime ? std::optional(in_seconds(*node.uptime)) : std::nullopt; });
}

void add_clients(Exposition& out, management::ClientTotals const& totals)
{
    out.family("connections", "gauge", "Client connections of all nodes.");
    out.maybe(totals.connections, {});
    out.family("channels", "gauge", "Channels of all connections.");
    out.maybe(totals.channels, {});
    out.family("connections_opened_per_second", "gauge", "New client connections.");
    out.maybe(totals.opened, {});
    out.family("messages_redelivered_per_second", "gauge", "Messages delivered again.");
    out.maybe(totals.redelivered, {});
    out.family("messages_unroutable_per_second", "gauge", "Messages that reached no queue.");
    out.maybe(totals.unroutable, {});
}

void add_leaders(Exposition& out, Snapshot const& snapshot)
{
    std::map<std::string, std::uint64_t> leaders;
    for (Queue const& queue : *snapshot.queues) {
        ++leaders[queue.leader];
    }
    out.family("node_queue_leaders", "gauge", "Queues and streams the node leads.");
    add_figure(out, snapshot,
               [&](Node const& node) { return node.name.empty() ? std::nullopt : std::optional(leaders[node.name]); });
}

template <typename Figure>
void add_queue_figure(Exposition& out, std::vector<Queue const*> const& queues, Figure figure)
{
    for (Queue const* queue : queues) {
        out.maybe(figure(*queue), {{"vhost", queue->vhost}, {"queue", queue->name}});
    }
}

void add_queues(Exposition& out, Snapshot const& snapshot, std::size_t most)
{
    auto const& queues = *snapshot.queues;
    std::vector<Queue const*> longest;
    std::uint64_t messages = 0;
    for (Queue const& queue : queues) {
        if (queue.messages > 0U) {
            messages += *queue.messages;
            longest.push_back(&queue);
        }
    }
    most = std::min(most, longest.size());
    std::partial_sort(longest.begin(), longest.begin() + static_cast<std::ptrdiff_t>(most), longest.end(),
                      [](auto const* a, auto const* b) {
                          return std::tie(*b->messages, a->vhost, a->name) < std::tie(*a->messages, b->vhost, b->name);
                      });
    longest.resize(most);
    auto const of_longest = std::accumulate(longest.begin(), longest.end(), std::uint64_t{0},
                                            [](auto sum, auto const* queue) { return sum + *queue->messages; });
    out.family("queues", "gauge", "Number of queues this user can see.");
    out.sample(queues.size());
    if (all_counted(snapshot)) {
        out.family("messages", "gauge", "Messages in all queues and streams, ready and unacknowledged.");
        out.sample(messages);
        out.family("other_queues_messages", "gauge",
                   "Messages in the queues and streams that have no per-queue metrics.");
        out.sample(messages - of_longest);
    }
    out.family("queue_messages", "gauge", "Messages of the longest queues and streams.");
    add_queue_figure(out, longest, [](Queue const& queue) { return queue.messages; });
    out.family("queue_messages_ready", "gauge", "Ready messages of the longest queues.");
    add_queue_figure(out, longest, [](Queue const& queue) { return queue.messages_ready; });
    out.family("queue_consumers", "gauge", "Consumers of the longest queues and streams.");
    add_queue_figure(out, longest, [](Queue const& queue) { return queue.consumers; });
}

} // namespace

std::string prometheus_text(Report const& report, PrometheusOptions const& options)
{
    Exposition out(report.context);
    add_run(out, report, report.snapshot && options.reached);
    if (report.snapshot && !report.snapshot->tunnel_failure) {
        auto const& snapshot = *report.snapshot;
        if (!snapshot.cluster_name.empty()) {
            out.family("cluster_info", "gauge", "Name of the cluster.");
            out.sample(1, {{"name", snapshot.cluster_name}});
        }
        add_nodes(out, snapshot);
        if (snapshot.clients) {
            add_clients(out, snapshot.clients->totals);
        }
        if (snapshot.queues) {
            add_leaders(out, snapshot);
            add_queues(out, snapshot, options.top_queues);
        }
    }
    return out.take();
}

} // namespace rmqha::health
