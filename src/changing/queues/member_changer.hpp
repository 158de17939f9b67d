#pragma once

#include "base/broker_tool.hpp"
#include "base/error.hpp"
#include "queues/repair.hpp"
#include "runner/runner.hpp"
#include "session/management.hpp"
#include "session/session.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::queues {

/// The tool that takes a step, as a person would run it on one of the nodes.
std::vector<std::string> command_of(management::Queue const& queue, RepairStep const& step);

struct StreamReplica {
    std::string node;
    bool writes = false;
    std::optional<std::int64_t> offset; ///< of its last message, -1 if it has none; nothing: it does not run
};

/// Reads the JSON of `rabbitmq-streams stream_status`; none if it is something else. Pure.
std::vector<StreamReplica> stream_replicas_in(std::string_view status);

/// Changes members of quorum queues over HTTP from RabbitMQ 3.13 on. Before, and for streams, it uses the tools on the
/// leader's host.
class MemberChanger {
public:
    /// `runner` must outlive it.
    MemberChanger(session::Session& session, session::Management& api, runner::Runner& runner);

    /// `check` is called once, before the first tool is run on a host. What it throws ends the work.
    void before_tools(std::function<void()> check) { m_check = std::move(check); }

    /// Why the tools could not be run, and it has to be done by hand; nothing when it is done. Throws what the broker
    /// says against it.
    std::optional<base::Error> take(management::Queue const& queue, RepairStep const& step);

    /// Deletes the queue's Raft server on `node`, unless it is a member. While one runs there, no member can be added.
    /// Throws Error with the command to run when the tools cannot be run.
    void remove_stray_server(management::Queue const& queue, std::string const& node);

    /// Asks the tools for the queue's members: what keeps them from running shows before anything is changed.
    std::optional<base::Error> try_tools(management::Queue const& queue)
    {
        return run_tool(queue,
                        base::tool_argv({"rabbitmq-queues", "quorum_status", "--vhost", queue.vhost}, {queue.name}));
    }

    /// Asks the tools; none while the stream does not answer. Throws Error when they cannot be run.
    std::vector<StreamReplica> replicas_of(management::Queue const& stream);

private:
    std::optional<base::Error> run_tool(management::Queue const& queue, std::vector<std::string> const& argv);

    session::Session& m_session;
    session::Management& m_api;
    std::unique_ptr<session::Management> m_writer; ///< not stopped by a signal
    runner::Runner& m_runner;
    std::function<void()> m_check;
};

} // namespace rmqha::queues
