#include "queues/member_changer.hpp"

#include "base/broker_tool.hpp"
#include "base/json.hpp"
#include "base/shell.hpp"
#include "erlang/eval.hpp"
#include "health/findings.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <utility>

namespace rmqha::queues {

std::vector<std::string> command_of(management::Queue const& queue, RepairStep const& step)
{
    if (queue.type == "stream" && step.kind == RepairStep::Kind::add) {
        return base::tool_argv({"rabbitmq-streams", "add_replica", "--vhost", queue.vhost}, {queue.name, step.node});
    }
    if (queue.type == "stream") { // on RabbitMQ 3.10, `delete_replica` refuses a node that does not run
        return erlang::eval_command(erlang::k_delete_stream_replica, {queue.vhost, queue.name, step.node});
    }
    auto const* const verb = step.kind == RepairStep::Kind::add ? "add_member" : "delete_member";
    return base::tool_argv({"rabbitmq-queues", verb, "--vhost", queue.vhost}, {queue.name, step.node});
}

std::vector<StreamReplica> stream_replicas_in(std::string_view status)
{
    std::vector<StreamReplica> replicas;
    auto const rows = base::parsed_json<nlohmann::json>(status);
    for (auto const& row : rows.is_array() ? rows : nlohmann::json::array()) {
        if (!row.is_object() || !row.value("node", nlohmann::json()).is_string()) {
            return {};
        }
        auto const offset = row.value("offset", nlohmann::json());
        replicas.push_back(
            {.node = row.at("node").get<std::string>(),
             .writes = row.value("role", nlohmann::json()) == "writer",
             .offset = offset.is_number_integer() ? std::optional(offset.get<std::int64_t>()) : std::nullopt});
    }
    return replicas;
}

MemberChanger::MemberChanger(session::Session& session, session::Management& api, runner::Runner& runner)
    : m_session(session), m_api(api), m_runner(runner)
{
}

std::optional<base::Error> MemberChanger::take(management::Queue const& queue, RepairStep const& step)
{
    if (queue.type == "stream") {
        return run_tool(queue, command_of(queue, step));
    }
    bool const adding = step.kind == RepairStep::Kind::add;
    // The broker abandons this request when its client leaves, and may leave a stray Raft server behind.
    if (!m_writer || m_writer->deadline() < m_api.deadline()) {
        m_writer = std::make_unique<session::Management>(session::Management::unstoppable(
            m_session, std::chrono::ceil<base::milliseconds>(m_api.deadline() - m_session.clock.now())));
    }
    auto const written =
        m_writer->write({.method = adding ? "POST" : "DELETE",
                         .path = members_path_of(queue) + (adding ? "/replicas/add" : "/replicas/delete"),
                         .body = base::json_text(nlohmann::json{{"node", step.node}})});
    auto const answer = management::read_written(written);
    auto const* const problem = management::problem_of(answer);
    if (problem == nullptr) {
        return std::nullopt;
    }
    auto const* const response = std::get_if<http::Response>(&written);
    constexpr int k_not_found = 404;
    constexpr int k_not_allowed = 405;
    // With a reason it is the operator's ban on changes over the API, which is no reason to go another way.
    bool const absent = response != nullptr && (response->status == k_not_found ||
                                                (response->status == k_not_allowed && response->body.empty()));
    if (problem->reason.find("cluster_change_not_permitted") != std::string::npos) {
        return base::Error(base::ExitCode::unavailable, problem->reason); // the step before is not committed yet
    }
    if (!absent) {
        m_writer->fail(*problem, health::queue_label(queue));
    }
    return run_tool(queue, command_of(queue, step));
}

void MemberChanger::remove_stray_server(management::Queue const& queue, std::string const& node)
{
    auto const argv = erlang::eval_command(erlang::k_delete_stray_server, {queue.vhost, queue.name, node});
    if (auto const problem = run_tool(queue, argv)) {
        throw base::Error(
            base::ExitCode::no,
            fmt::format("{}: the broker fails to add a member on {}", health::queue_label(queue), node),
            fmt::format("A run that was killed may have left a Raft server there that is not a member. rmqha could "
                        "not remove it: {}\nRun this on one of the nodes, and then repair the queue again:\n{}",
                        problem->what(), base::shell_line(argv)));
    }
}

std::vector<StreamReplica> MemberChanger::replicas_of(management::Queue const& stream)
{
    auto const argv = base::tool_argv(
        {"rabbitmq-streams", "stream_status", "--formatter", "json", "--vhost", stream.vhost}, {stream.name});
    auto const finished =
        m_runner.run(stream.leader, {.argv = argv, .input = {}, .deadline = m_api.deadline()}, m_session.stop);
    return stream_replicas_in(finished.output);
}

std::optional<base::Error> MemberChanger::run_tool(management::Queue const& queue, std::vector<std::string> const& argv)
{
    if (m_check) {
        std::exchange(m_check, nullptr)();
    }
    try {
        runner::run_well(m_runner, queue.leader, {.argv = argv, .input = {}, .deadline = m_api.deadline()},
                         m_session.stop);
    } catch (base::Error const& error) {
        return error;
    }
    return std::nullopt;
}

} // namespace rmqha::queues
