#include "health/collect.hpp"

#include "base/encoding.hpp"
#include "base/stop.hpp"
#include "health/asker.hpp"
#include "health/dead_letters.hpp"
#include "health/dead_queues.hpp"
#include "health/hidden_vhosts.hpp"
#include "health/members.hpp"
#include "health/questions.hpp"
#include "health/stream_coordinator.hpp"
#include "health/tunnels.hpp"
#include "health/witnesses.hpp"
#include "management/problem.hpp"

#include <algorithm>
#include <functional>
#include <future>
#include <set>
#include <utility>

namespace rmqha::health {
namespace {

using management::Answer;
using management::Problem;
namespace path = management::path;

base::Duration took(http::Result const& result)
{
    return std::visit([](auto const& end) { return end.took; }, result);
}

void ask_all_metrics(NodeAnswers& answers, Questions& questions)
{
    questions.ask(answers.node, path::k_metrics, [&answers](http::Result const& result) {
        auto metrics = management::read_metrics(result);
        if (value_of(metrics) != nullptr || value_of(answers.metrics) == nullptr) {
            answers.metrics = std::move(metrics);
            answers.metrics_took = took(result);
        }
    });
}

std::string figures_and_depths(CollectOptions const& options)
{
    return path::k_figures_and_depths +
           (options.only_vhost ? "&vhost=" + base::percent_encoded(*options.only_vhost) : "");
}

void ask_figures(NodeAnswers& answers, CollectOptions const& options, Questions& questions)
{
    bool const with_depths = options.queues && !options.only_queue;
    auto const figures = with_depths ? figures_and_depths(options) : path::k_figures;
    questions.ask(answers.node, figures, [&answers, with_depths](http::Result const& result) {
        answers.metrics_took = took(result);
        answers.metrics = management::read_metrics(result);
        if (with_depths) {
            answers.depths = management::read_queue_depths(result);
        }
    });
}

void ask_node(NodeAnswers& answers, CollectOptions const& options, Questions& questions)
{
    auto const& node = answers.node;
    questions.ask(node, path::k_whoami, [&answers](http::Result const& result) {
        answers.management_took = took(result);
        if (auto const* response = std::get_if<http::Response>(&result)) {
            answers.certificate_days_left = response->certificate_days_left;
        }
        answers.whoami = management::read_whoami(result);
    });
    questions.ask(node, path::k_overview, answers.overview, management::read_overview);
    questions.ask(node, path::k_nodes, answers.nodes, management::read_nodes);
    questions.ask(node, path::k_alarms, answers.alarms, management::read_alarms);
    questions.ask(node, path::k_stopped_vhosts, answers.stopped_vhosts, management::read_stopped_vhosts);
    questions.ask(node, path::k_port_listener + std::to_string(node.port), answers.listening,
                  management::read_listening);
    ask_figures(answers, options, questions);
    if (options.traffic) {
        ask_all_metrics(answers, questions);
    }
    if (options.replica_lag) {
        questions.ask(node, path::k_raft_indexes, answers.raft.emplace(), management::read_raft_logs);
    }
}

/// Whether only all of its metrics tell what there is to know: those of a broker that does not divide them, and the
/// peers of a node whose management API is kept waiting by one of them.
bool needs_all_metrics(NodeAnswers const& answers)
{
    auto const* const problem = problem_of(answers.metrics);
    return problem != nullptr ? problem->kind == Problem::Kind::not_supported : value_of(answers.nodes) == nullptr;
}

/// Whether another node might still tell what this one did not.
template <typename Value>
bool is_open(Answer<Value> const& answer)
{
    auto const* const problem = problem_of(answer);
    return problem != nullptr && problem->kind != Problem::Kind::permission &&
           problem->kind != Problem::Kind::not_supported;
}

/// Whether a node runs whose own metrics do not tell the depths of the queues it leads, though others might: one that
/// has no metrics, or that nobody configured. While a node `hangs`, others would wait for it.
bool lacks_depths(std::vector<NodeAnswers> const& nodes, bool hangs)
{
    std::set<std::string> told;
    for (NodeAnswers const& node : nodes) {
        if (value_of(node.depths) != nullptr) {
            auto const* const metrics = value_of(node.metrics);
            told.insert(metrics != nullptr && !metrics->node.empty() ? metrics->node : config::label(node.node));
        } else if (value_of(node.whoami) != nullptr) {
            return true;
        }
    }
    return !hangs && running_members(nodes).size() > told.size();
}

/// Only the list shows that a queue is down, so this succeeds only for one that is running, among running nodes.
bool ask_for_only_queue(Answers& answers, CollectOptions const& options, http::Transport& transport,
                        base::Stop const& stop)
{
    auto const is_well = [](NodeAnswers const& one) {
        auto const* const nodes = value_of(one.nodes);
        auto const* const stopped = value_of(one.stopped_vhosts);
        return nodes != nullptr && (stopped == nullptr || stopped->empty()) &&
               std::ranges::all_of(*nodes, [](auto const& node) { return node.running; });
    };
    if (!std::ranges::all_of(answers.nodes, is_well) || !management::has_address(options.only_queue->second)) {
        return false;
    }
    auto const path = management::queue_path(options.only_queue->first, options.only_queue->second);
    auto const results = Asker(answers, options, transport, stop).ask({path + "?disable_stats=true", path});
    auto const listed = management::read_queue(results.at(0));
    auto const counted = management::read_queue(results.at(1));
    auto const* const queue = value_of(counted);
    if (value_of(listed) == nullptr || queue == nullptr || queue->state != "running" || !queue->messages) {
        return false;
    }
    std::vector queues{*value_of(listed)};
    queues.front().policy = queue->policy;
    answers.cluster.queues = std::move(queues);
    answers.cluster.statistics = std::vector{*queue};
    answers.cluster.queues_asked = config::label(answers.nodes.front().node);
    return true;
}

/// Leaves a node that hangs, and a user who may not see the vhost, to the questions about the whole cluster.
bool ask_for_only_vhost(Answers& answers, CollectOptions const& options, http::Transport& transport,
                        base::Stop const& stop)
{
    if (one_hangs(answers.nodes) || speakers_of(answers.nodes).empty() ||
        !management::has_address(*options.only_vhost)) {
        return false;
    }
    auto const within = [&](std::string list) {
        return list.insert(list.find('?'), "/" + base::percent_encoded(*options.only_vhost));
    };
    std::vector paths{within(path::k_queues)};
    if (lacks_depths(answers.nodes, false)) {
        paths.push_back(within(path::k_queue_statistics));
    }
    auto const results = Asker(answers, options, transport, stop).ask(paths);
    auto queues = management::read_queues(results.front());
    if (value_of(queues) == nullptr) {
        return false;
    }
    answers.cluster.queues = std::move(queues);
    if (results.size() > 1) {
        answers.cluster.statistics = management::read_queues(results.back());
    }
    answers.cluster.queues_asked = config::label(speakers_of(answers.nodes).front()->node);
    return true;
}

void ask_cluster(Answers& answers, CollectOptions const& options, http::Transport& transport, base::Stop const& stop)
{
    auto const& nodes = answers.nodes;
    auto& cluster = answers.cluster;
    auto const speakers = speakers_of(nodes);
    auto const nobody = speakers.empty()
                            ? why_nobody(nodes)
                            : Problem{Problem::Kind::silent, "the deadline passed before the request was sent"};
    // Flags wait for every peer, longer than anybody has time: 10 s on RabbitMQ 4.0, more on 3.10.
    bool const hangs = one_hangs(nodes);
    cluster.flags = hangs ? kept_waiting() : nobody;
    cluster.policies = nobody;
    if (options.operator_policies) {
        cluster.operator_policies = nobody;
    }
    if (options.queues && !cluster.queues) {
        cluster.queues = nobody;
        // Metrics are the cheap way to depths, and the only one that works while a peer hangs.
        if (lacks_depths(nodes, hangs)) {
            cluster.statistics = nobody;
        }
    }
    if (options.clients) {
        cluster.client_totals = hangs ? kept_waiting() : nobody;
    }
    for (NodeAnswers const* one : speakers) {
        Questions questions(options.access);
        auto const ask = [&](char const* path, auto& answer, auto read) {
            if (auto denial = denial_of(*value_of(one->whoami), path, version_told(*one)); denial && is_open(answer)) {
                answer = read(*denial);
            } else if (is_open(answer)) {
                questions.ask(one->node, path, [&answer, read](http::Result const& result) { answer = read(result); });
            }
        };
        if (!hangs) {
            ask(path::k_feature_flags, cluster.flags, management::read_feature_flags);
            if (cluster.client_totals) {
                ask(path::k_client_totals, *cluster.client_totals, management::read_client_totals);
            }
        }
        ask(path::k_policies, cluster.policies, [](auto const& result) { return management::read_policies(result); });
        if (cluster.operator_policies) {
            ask(path::k_operator_policies, *cluster.operator_policies, [](auto const& result) {
                return management::read_policies(result, management::PolicyKind::operator_policy);
            });
        }
        if (cluster.queues && is_open(*cluster.queues)) {
            cluster.queues_asked = config::label(one->node);
            ask(path::k_queues, *cluster.queues, management::read_queues);
        }
        if (cluster.statistics) {
            ask(path::k_queue_statistics, *cluster.statistics, management::read_queues);
        }
        if (questions.empty() || std::chrono::steady_clock::now() >= options.deadline) {
            break;
        }
        answers.received += questions.perform(transport, options.deadline, stop);
    }
}

void ask_for_stream_members(Answers& answers, CollectOptions const& options, http::Transport& transport,
                            base::Stop const& stop)
{
    auto& told = answers.cluster.queues;
    auto* const queues = told ? std::get_if<std::vector<management::Queue>>(&*told) : nullptr;
    // Their statistics come from every node, and so not while one is silent.
    if (!options.stream_members || queues == nullptr || one_hangs(answers.nodes)) {
        return;
    }
    std::vector<management::Queue*> meant;
    for (auto& queue : *queues) {
        if (options.stream_members(queue)) {
            meant.push_back(&queue);
        }
    }
    Asker asker(answers, options, transport, stop);
    add_stream_members(meant, asker);
}

/// While most nodes hang it matters whether the store is Khepri. RabbitMQ 4.2 then reports its feature flags at once,
/// and older versions wait for the peers: so this is a short try.
void ask_for_metadata_store(Answers& answers, CollectOptions options, http::Transport& transport,
                            base::Stop const& stop)
{
    auto const khepri = khepri_of(answers);
    bool const minority = 2 * speakers_of(answers.nodes).size() <= answers.nodes.size();
    if (!minority || !one_hangs(answers.nodes) || value_of(khepri) != nullptr) {
        return;
    }
    options.deadline = std::min(options.deadline, std::chrono::steady_clock::now() + std::chrono::seconds(1));
    Asker asker(answers, options, transport, stop);
    auto flags = management::read_feature_flags(asker.ask({path::k_feature_flags}).front());
    if (value_of(flags) != nullptr) {
        answers.cluster.flags = std::move(flags);
    }
}

base::TimePoint half_way_to(base::TimePoint deadline)
{
    auto const now = std::chrono::steady_clock::now();
    return std::max(now, now + (deadline - now) / 2);
}

/// Returns the time that it took, if the deadline may move by that.
base::milliseconds time_for_tunnels(CollectOptions const& options, base::Stop const& stop)
{
    constexpr std::chrono::seconds k_longest_opening{10};
    bool const extends = options.per_queue > base::milliseconds::zero();
    auto const start = std::chrono::steady_clock::now();
    open_tunnels(options.nodes, extends ? start + k_longest_opening : half_way_to(options.deadline), stop);
    return extends ? std::chrono::floor<base::milliseconds>(std::chrono::steady_clock::now() - start)
                   : base::milliseconds::zero();
}

} // namespace

Answers collect(CollectOptions options, http::Transport& transport, base::Stop const& stop)
{
    Answers answers;
    answers.user = options.access.credentials.user;
    answers.reach = options.reach;
    for (config::Node const& node : options.nodes) {
        answers.nodes.emplace_back().node = node;
    }
    answers.added = time_for_tunnels(options, stop);
    options.deadline += answers.added;
    auto const until = options.cluster ? half_way_to(options.deadline) : options.deadline;
    std::vector<std::future<Login>> logins;
    std::vector<NodeChecks> checks(answers.nodes.size());
    Questions questions(options.access);
    for (std::size_t i = 0; i < answers.nodes.size(); ++i) {
        auto& node = answers.nodes[i];
        logins.push_back(std::async(std::launch::async, options.log_in, std::cref(node.node), until));
        ask_node(node, options, questions);
    }
    auto const logins_end = std::min(half_way_to(until), std::chrono::steady_clock::now() + std::chrono::seconds(1));
    for (std::size_t i = 0; options.counts_clients && i < logins.size(); ++i) {
        logins[i].wait_until(logins_end);
    }
    answers.received += questions.perform(transport, until, stop);
    for (std::size_t i = 0; i < answers.nodes.size(); ++i) {
        answers.nodes[i].login = logins[i].get();
    }
    bool const needs_depths = options.only_queue && !ask_for_only_queue(answers, options, transport, stop);
    Questions more(options.access);
    for (std::size_t i = 0; i < answers.nodes.size(); ++i) {
        if (auto& node = answers.nodes[i]; needs_depths && value_of(node.metrics) != nullptr) {
            more.ask(node.node, figures_and_depths(options),
                     [&node](http::Result const& result) { node.depths = management::read_queue_depths(result); });
        }
        if (auto const& node = answers.nodes[i]; options.cluster && options.queues && may_run_checks(answers, node)) {
            more.ask(node.node, path::k_quorum_critical, checks[i].critical.emplace(), management::read_queue_check);
            more.ask(node.node, path::k_without_leader, checks[i].without_leader.emplace(),
                     management::read_queue_check);
        }
        if (!options.traffic && needs_all_metrics(answers.nodes[i])) {
            ask_all_metrics(answers.nodes[i], more);
        }
    }
    discard_if_tunnel_failed(answers);
    if (!more.empty() && !answers.tunnel_failure) {
        answers.received += more.perform(transport, half_way_to(options.deadline), stop);
    }
    for (std::size_t i = 0; i < answers.nodes.size(); ++i) {
        answers.nodes[i].streams_need_it = is_coordinator_critical(checks[i]);
    }
    if (!options.cluster) {
        answers.cluster.flags = Problem{Problem::Kind::silent, "not asked"};
        answers.cluster.policies = Problem{Problem::Kind::silent, "not asked"};
        return answers;
    }
    if (options.queues) {
        base::milliseconds const for_queues = options.per_queue * queues_counted(answers);
        answers.added += for_queues;
        options.deadline += for_queues;
    }
    bool const has_vhost =
        options.only_vhost && (answers.cluster.queues || ask_for_only_vhost(answers, options, transport, stop));
    ask_cluster(answers, options, transport, stop);
    if (!has_vhost) {
        ask_for_hidden_vhosts(answers, options, transport, stop);
    }
    ask_for_stream_members(answers, options, transport, stop);
    Asker asker(answers, options, transport, stop);
    hear_members(answers, checks, asker);
    ask_for_stream_coordinator(answers, checks, asker);
    ask_for_metadata_store(answers, options, transport, stop);
    ask_for_dead_letters(answers, asker);
    if (options.clients && options.lists_clients) {
        ask_for_clients(answers.cluster, *options.clients, asker);
    }
    find_dead_queues(answers, asker);
    return answers;
}

Answers collect_first(CollectOptions& options, http::Transport& transport, base::Stop const& stop)
{
    auto first = options;
    first.deadline = half_way_to(options.deadline);
    auto answers = collect(std::move(first), transport, stop);
    options.deadline += answers.added;
    return answers;
}

} // namespace rmqha::health
