#include "health/tunnels.hpp"

#include "management/request.hpp"

#include <algorithm>

namespace rmqha::health {

namespace {

using management::Problem;

/// Of every question that a node's state or figures rest on; the metrics are optional.
std::optional<Problem> tunnel_problem(NodeAnswers const& node)
{
    if (node.login.no_tunnel) {
        return Problem{Problem::Kind::unreachable, node.login.asked.reason, Problem::Cause::tunnel,
                       node.login.asked.hint};
    }
    auto const* const problem = problem_of(node.whoami);
    return problem != nullptr && problem->cause == Problem::Cause::tunnel ? std::optional(*problem) : std::nullopt;
}

/// As when a pod is lost together with its host, to which Kubernetes then cannot forward.
bool peers_report_stopped(Answers const& answers, std::string const& name)
{
    bool listed = false;
    for (auto const& node : answers.nodes) {
        if (auto const* const members = value_of(node.nodes)) {
            auto const member = std::ranges::find(*members, name, &management::Node::name);
            if (member != members->end() && member->running) {
                return false;
            }
            listed = listed || member != members->end();
        }
    }
    return listed;
}

NodeAnswers unanswered(config::Node const& node, Problem const& problem)
{
    return {.node = node,
            .login = {.asked = {.outcome = Asked::Outcome::failed, .reason = problem.reason}, .no_tunnel = true},
            .whoami = problem,
            .overview = problem,
            .nodes = problem,
            .alarms = problem,
            .stopped_vhosts = problem,
            .listening = problem,
            .metrics = problem,
            .depths = problem};
}

} // namespace

void open_tunnels(std::vector<config::Node> const& nodes, base::TimePoint deadline, base::Stop const& stop)
{
    std::vector<http::Route> routes;
    for (auto const& node : nodes) {
        if (node.tunnel) {
            routes.insert(routes.end(), {{.tunnel = node.tunnel, .target = {node.host, node.port}},
                                         management::get(node, {}, management::path::k_whoami).route,
                                         management::get_metrics(node, {}, management::path::k_metrics).route});
        }
    }
    for (auto const& route : routes) {
        route.tunnel->prepare(route.target);
    }
    for (auto const& route : routes) {
        try {
            route.tunnel->entry(route.target, deadline, stop);
        } catch (base::TunnelError const&) { // see the declaration
        }
    }
}

void discard_if_tunnel_failed(Answers& answers)
{
    for (auto const& one : answers.nodes) {
        auto const problem = tunnel_problem(one);
        if (problem && !peers_report_stopped(answers, one.node.name)) {
            answers.tunnel_failure.emplace(base::ExitCode::unavailable, problem->reason, problem->hint);
            for (auto& node : answers.nodes) {
                node = unanswered(node.node, *problem);
            }
            return;
        }
    }
}

} // namespace rmqha::health
