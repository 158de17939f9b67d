#include "maintenance/drain.hpp"

#include "base/error.hpp"
#include "base/units.hpp"
#include "erlang/eval.hpp"
#include "runner/question.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

namespace rmqha::maintenance {
namespace {

using base::Error;
using base::ExitCode;
using namespace std::chrono_literals;

constexpr auto k_between_looks = 1s;
constexpr auto k_least_tool_time = 30s; // on a busy machine a tool takes seconds to start

std::string run_tool(std::string const& node, runner::Job job, DrainWorld const& world)
{
    auto const deadline = job.deadline = std::max(world.deadline, world.clock.now() + k_least_tool_time);
    auto finished = world.runner.run(node, job, world.stop);
    if (finished.status != 0 && world.runner.state(node, deadline, world.stop) == runner::ProcessState::stopped) {
        throw Error(ExitCode::unavailable, node + ": it is not running",
                    "Bring it back: " + base::command("rmqha failover recover {}", node));
    }
    runner::require_success(finished, node, job.argv, world.runner.describe(node, job.argv));
    return std::move(finished.output);
}

/// The node is asked itself: in maintenance mode its management API is closed.
Load connections_on(std::string const& node, DrainWorld const& world)
{
    auto const output = run_tool(node, runner::question(erlang::eval_command(erlang::k_drain_state), {}), world);
    std::istringstream words(output.substr(std::min(output.find("drained: "), output.size())));
    std::string is_drained;
    words >> is_drained >> is_drained;
    if (is_drained == "false") { // of RabbitMQ 4.3 a drain ends well in any case
        throw Error(ExitCode::unavailable, node + ": it did not go into maintenance mode",
                    "Its log says why; on RabbitMQ 3.8 the feature flag maintenance_mode_status must be enabled.");
    }
    Load load;
    if (std::uint64_t all = 0, streams = 0; words >> all >> streams) {
        load.stream_connections = std::min(all, streams);
        load.connections = all - load.stream_connections;
    }
    return load;
}

std::string counted_text(std::size_t count, char const* one, char const* many)
{
    return fmt::format("{} {}", base::format_count(count), count == 1 ? one : many);
}

} // namespace

Load queues_on(health::Snapshot const& snapshot, std::string const& node)
{
    Load load;
    if (!snapshot.queues) {
        return load;
    }
    std::size_t leaders = 0;
    for (auto const& queue : *snapshot.queues) {
        if (queue.leader != node || queue.exclusive) {
            continue;
        }
        bool const alone = queue.members.size() < 2 && (!queue.mirrors || queue.mirrors->empty());
        if (alone) {
            ++load.single;
        } else {
            ++(queue.type == "quorum" ? leaders : load.late_leaders);
        }
    }
    load.leaders = leaders;
    return load;
}

std::string text_of(Load const& load)
{
    std::vector<std::string> parts;
    if (!load.connections) {
        parts.emplace_back("an unknown number of connections");
    } else if (*load.connections > 0) {
        parts.push_back(counted_text(*load.connections, "connection", "connections"));
    }
    if (!load.leaders) {
        parts.emplace_back("an unknown number of leaders");
    } else if (*load.leaders > 0) {
        parts.push_back(counted_text(*load.leaders, "leader of a quorum queue", "leaders of quorum queues"));
    }
    return parts.empty() ? "nothing" : fmt::format("{}", fmt::join(parts, ", "));
}

std::vector<std::string> drain_command()
{
    return {"rabbitmq-upgrade", "drain"};
}

std::vector<std::string> revive_command()
{
    return {"rabbitmq-upgrade", "revive"};
}

Load drain(std::string const& node, DrainWorld const& world)
{
    run_tool(node, {drain_command(), {}, {}}, world);
    for (;;) {
        auto const clients = connections_on(node, world);
        auto load = queues_on(world.look(), node);
        load.connections = clients.connections;
        load.stream_connections = clients.stream_connections;
        if (load.gone() || world.clock.now() >= world.deadline) {
            return load;
        }
        world.waits(fmt::format("{} still has {}", node, text_of(load)));
        world.clock.sleep_until(world.clock.now() + k_between_looks, world.stop);
    }
}

void revive(std::string const& node, DrainWorld const& world)
{
    run_tool(node, {revive_command(), {}, {}}, world);
    for (;;) {
        auto const snapshot = world.look();
        auto const found = std::ranges::find(snapshot.nodes, node, &health::Node::name);
        if (found != snapshot.nodes.end() && found->state == health::NodeState::running) {
            return;
        }
        if (world.clock.now() >= world.deadline) {
            throw Error(ExitCode::timeout, node + ": maintenance mode has ended, but it does not accept clients yet",
                        "Check it with: " + base::command("rmqha failover detect"));
        }
        world.waits(node + " does not accept clients yet");
        world.clock.sleep_until(world.clock.now() + k_between_looks, world.stop);
    }
}

} // namespace rmqha::maintenance
