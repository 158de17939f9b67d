#include "health/flow_observer.hpp"

#include "flow/collect.hpp"
#include "flow/links.hpp"
#include "health/asker.hpp"
#include "health/findings.hpp"
#include "health/members.hpp"
#include "health/questions.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::health {

namespace {

constexpr std::size_t k_most_sampled_on_request = 1000;

/// A shovel may name a node as the context does, by the host in its Erlang name, or as localhost.
flow::Addresses addresses_of(Snapshot const& snapshot)
{
    flow::Addresses addresses;
    for (auto const& node : snapshot.nodes) {
        if (auto const colon = node.address.rfind(':'); colon != std::string::npos) {
            auto const port = node.address.substr(colon + 1);
            flow::add_address(addresses, node.address.substr(0, colon), port);
            if (auto const at = node.name.find('@'); at != std::string::npos) {
                flow::add_address(addresses, node.name.substr(at + 1), port);
            }
        }
    }
    return addresses;
}

flow::Cluster flow_cluster_of(Snapshot const& snapshot, FlowAnswers const& answers, config::Thresholds const& limits)
{
    flow::Cluster cluster{.time = snapshot.taken,
                          .policies = *value_of(answers.policies),
                          .addresses = addresses_of(snapshot),
                          .totals = answers.totals,
                          .running = snapshot.running};
    for (auto const& queue : *snapshot.queues) {
        cluster.queues.push_back(&queue);
    }
    for (auto const& node : snapshot.nodes) {
        cluster.version = cluster.version.empty() ? node.version : cluster.version;
        cluster.has_alarm = cluster.has_alarm || node.memory_alarm == true || node.disk_alarm == true;
        auto const usage = disk_usage_of(node);
        if (node.disk_alarm == true || (usage && broken_level(*usage, limits.disk_usage_max))) {
            cluster.short_of_disk.insert(node.name);
        }
        auto const uptime =
            node.up() && node.uptime ? std::chrono::floor<std::chrono::seconds>(*node.uptime) : std::chrono::seconds(0);
        if (node.up() && node.uptime) {
            cluster.uptime = std::min(cluster.uptime, uptime);
        }
        if (snapshot.nodes.size() > 1) {
            cluster.counted_for = std::min(cluster.counted_for, uptime);
        }
        if (node.counters && node.counters->dropped_at_limit) {
            cluster.dropped[node.label()] = *node.counters->dropped_at_limit;
        }
    }
    return cluster;
}

std::shared_ptr<flow::Report const> not_examined(flow::History const& history, flow::Gap::Kind kind,
                                                 std::string const& reason)
{
    flow::Gap gap{kind, codes::Fact::flow, "not known: " + reason};
    return std::make_shared<flow::Report>(flow::Report{.history = history, .gaps = {std::move(gap)}});
}

} // namespace

FlowAnswers::FlowAnswers(Answers const& answers)
    : has_hanging_node(one_hangs(answers.nodes)),
      totals(answers.cluster.client_totals.value_or(kept_waiting())),
      policies(answers.cluster.policies)
{
    for (auto const& node : answers.nodes) {
        nodes.nodes.push_back({.node = node.node, .login = node.login, .whoami = node.whoami, .nodes = node.nodes});
    }
    // Only some users may read operator policies; a limit that they set is then not seen.
    auto const& operators = answers.cluster.operator_policies;
    auto const* const more = operators ? value_of(*operators) : nullptr;
    if (auto* const all = std::get_if<std::vector<management::Policy>>(&policies); all != nullptr && more != nullptr) {
        all->insert(all->end(), more->begin(), more->end());
    }
}

FlowObserver::FlowObserver(FlowOptions options) : m_options(std::move(options)), m_thresholds(m_options.thresholds) {}

std::shared_ptr<flow::Report const> FlowObserver::examine(Snapshot const& snapshot, FlowAnswers const& answers,
                                                          CollectOptions const& collecting, http::Transport& transport,
                                                          base::Stop const& stop)
{
    auto& history = m_options.history;
    // In these cases another finding is UNKNOWN or CRITICAL already.
    if (!snapshot.queues) {
        return not_examined(history, flow::Gap::Kind::failed, snapshot.queues_source);
    }
    if (auto const* const problem = problem_of(answers.policies)) {
        return not_examined(history, flow::Gap::Kind::failed, problem->reason);
    }
    if (answers.has_hanging_node) {
        return not_examined(history, flow::Gap::Kind::failed, kept_waiting().reason);
    }
    auto cluster = flow_cluster_of(snapshot, answers, m_options.thresholds);
    cluster.user = collecting.access.credentials.user;
    flow::Request const request{
        .remembers = m_options.remembers || m_options.observe > base::milliseconds::zero(),
        .focus = m_options.focus,
        .with_publishers = m_options.with_publishers,
        .unroutable_max = static_cast<double>(collecting.clients.value_or(ClientLimits{}).unroutable.value_or(0)),
        .pause =
            [&](base::milliseconds time) {
                constexpr auto k_rest = std::chrono::seconds(2); // for the requests that follow
                auto& clock = base::system_clock();
                bool const has_time = clock.now() + time + k_rest < collecting.deadline;
                if (has_time) {
                    clock.sleep_until(clock.now() + time, stop);
                }
                return has_time;
            },
        .most_backlogs = m_options.samples_more ? k_most_sampled_on_request : flow::k_most_sampled_backlogs};

    // Only all of a node's metrics have this counter, and they take long on a large cluster.
    bool const has_quorum_queue = std::ranges::count(*snapshot.queues, "quorum", &Queue::type) > 0;
    cluster.read_dropped = [&] {
        std::map<std::string, std::uint64_t> dropped;
        Questions questions(collecting.access);
        for (auto const* const node : speakers_of(answers.nodes.nodes)) {
            questions.ask(node->node, management::path::k_metrics, [&](http::Result const& result) {
                auto const answer = management::read_metrics(result);
                auto const* const metrics = value_of(answer);
                if (metrics != nullptr && metrics->counters && metrics->counters->dropped_at_limit) {
                    dropped[metrics->node] = *metrics->counters->dropped_at_limit;
                }
            });
        }
        auto const now = std::chrono::steady_clock::now();
        questions.perform(transport, now + (collecting.deadline - now) / 2, stop);
        return dropped;
    };
    if (request.remembers && has_quorum_queue && !collecting.traffic) {
        cluster.dropped = cluster.read_dropped();
    }

    Asker asker(answers.nodes, collecting, transport, stop);
    for (auto const& node : snapshot.nodes) {
        cluster.login_failures.push_back(node.amqp.reason);
    }
    cluster.is_administrator = asker.has_tag("administrator");
    auto report = flow::examine(cluster, history, m_thresholds, request,
                                [&](std::vector<std::string> const& paths) { return asker.ask(paths); });
    if (has_quorum_queue && cluster.dropped.empty() && !report.facts.has_statistics) {
        report.gaps.push_back({flow::Gap::Kind::undecided, codes::Fact::drops,
                               request.remembers ? "no node reported the messages dropped at a delivery limit"
                                                 : "a single run cannot show drops at a delivery limit"});
    }
    if (!request.remembers && !request.focus && !report.facts.are_logins_failing) {
        report.gaps.push_back({flow::Gap::Kind::undecided, codes::Fact::logins,
                               "a single run cannot show whether logins keep failing: add --observe or --state-file"});
    }
    history = report.history;
    return std::make_shared<flow::Report>(std::move(report));
}

} // namespace rmqha::health
