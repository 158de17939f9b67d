#include "maintenance/drain.hpp"

#include "base/error.hpp"
#include "base/json.hpp"
#include "base/last_line.hpp"
#include "base/units.hpp"
#include "erlang/eval.hpp"
#include "management/fields.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::maintenance {
namespace {

using base::Error;
using base::ExitCode;
using namespace std::chrono_literals;

constexpr auto k_between_looks = 1s;
constexpr auto k_least_tool_time = 30s; // on a busy machine a tool takes seconds to start

std::string run_tool(std::string const& node, std::vector<std::string> argv, DrainWorld const& world)
{
    auto const deadline = std::max(world.deadline, world.clock.now() + k_least_tool_time);
    runner::Job const job{.argv = std::move(argv), .input = {}, .deadline = deadline};
    auto finished = world.runner.run(node, job, world.stop);
    if (finished.status != 0 && world.runner.state(node, deadline, world.stop) == runner::ProcessState::stopped) {
        throw Error(ExitCode::unavailable, node + ": it is not running",
                    fmt::format("Bring it back: rmqha failover recover {}", node));
    }
    runner::require_success(finished, node, job.argv, world.runner.describe(node, job.argv));
    return std::move(finished.output);
}

/// What the node itself says: in maintenance mode its management API is closed.
nlohmann::json status_of(std::string const& node, DrainWorld const& world)
{
    return base::parsed_json<nlohmann::json>(run_tool(node, {"rabbitmqctl", "status", "--formatter", "json"}, world));
}

/// From RabbitMQ 3.12 on, the node's count of connections includes them. Before, the expression fails.
std::uint64_t stream_connections_on(std::string const& node, DrainWorld const& world)
{
    auto const deadline = std::max(world.deadline, world.clock.now() + k_least_tool_time);
    auto const counted = world.runner.run(
        node, {.argv = erlang::eval_command(erlang::k_count_stream_connections), .input = {}, .deadline = deadline},
        world.stop);
    auto const count = base::parse_integer(base::last_line(counted.output), 0, INT64_MAX);
    return counted.status == 0 && count ? static_cast<std::uint64_t>(*count) : 0;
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
    run_tool(node, drain_command(), world);
    for (;;) {
        auto const status = status_of(node, world);
        if (management::truth(status, "is_under_maintenance") == false) { // of RabbitMQ 4.3 it ends well in any case
            throw Error(ExitCode::unavailable, node + ": it did not go into maintenance mode",
                        "Its log says why; on RabbitMQ 3.8 the feature flag maintenance_mode_status must be enabled.");
        }
        auto load = queues_on(world.look(), node);
        if (auto const* const totals = management::member(status, "totals")) {
            load.connections = management::number(*totals, "connection_count");
        }
        if (load.connections && *load.connections > 0) {
            load.stream_connections = std::min(*load.connections, stream_connections_on(node, world));
            load.connections = *load.connections - load.stream_connections;
        }
        if (load.gone() || world.clock.now() >= world.deadline) {
            return load;
        }
        world.waits(fmt::format("{} still has {}", node, text_of(load)));
        world.clock.sleep_until(world.clock.now() + k_between_looks, world.stop);
    }
}

void revive(std::string const& node, DrainWorld const& world)
{
    run_tool(node, revive_command(), world);
    for (;;) {
        auto const snapshot = world.look();
        auto const found = std::ranges::find(snapshot.nodes, node, &health::Node::name);
        if (found != snapshot.nodes.end() && found->state == health::NodeState::running) {
            return;
        }
        if (world.clock.now() >= world.deadline) {
            throw Error(ExitCode::timeout, node + ": maintenance mode has ended, but it does not accept clients yet",
                        "Check it with: rmqha failover detect");
        }
        world.waits(node + " does not accept clients yet");
        world.clock.sleep_until(world.clock.now() + k_between_looks, world.stop);
    }
}

} // namespace rmqha::maintenance
