#include "recover/removal.hpp"

#include "base/error.hpp"
#include "recover/lookout.hpp"
#include "recover/losses.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::recover {

std::vector<ReplicaGroup const*> unannounced_queues(Step const& step, Census const& census)
{
    std::map<QueueKey, std::size_t> bindings;
    for (auto const& named : step.lost_queues) {
        if (named.loss == Loss::queue) {
            bindings[{named.vhost, named.name}] = named.bindings;
        }
    }
    auto queues = queues_only_on(census, removal_in(step).value().node);
    std::erase_if(queues, [&](ReplicaGroup const* queue) {
        auto const named = bindings.find(queue->key());
        bool const is_announced = named != bindings.end() && named->second >= queue->details.bindings.size();
        return is_announced || queue->details.definition.empty() || queue->details.mirrors > 0; // a mirror takes over
    });
    return queues;
}

void run_step(Step const& step, procedure::World const& world, base::Stop const& stop)
{
    if (!step.removes_running_node) {
        procedure::run_commands(step.commands, world, stop);
        return;
    }
    auto const removal = removal_in(step).value();
    auto const rest = std::next(std::ranges::find_if(step.commands, [&](Command const& command) {
        return command.node == removal.node && procedure::stops_node(command);
    }));
    procedure::run_commands({step.commands.begin(), rest}, world, stop);
    auto const census = take_inventory(world.runner, removal.peer, world.clock.now() + k_look_time, stop);
    auto const queues = unannounced_queues(step, census);
    if (!census.has_queues || !queues.empty()) {
        throw base::Error(base::ExitCode::no,
                          fmt::format("{}: stopped, but not removed, because {}", removal.node,
                                      queues.empty()
                                          ? "its queues cannot be listed"
                                          : fmt::format("a client has just declared or bound {}", labels_of(queues))),
                          "Run the same command again, or bring the node back: rmqha failover recover " + removal.node);
    }
    procedure::run_commands({rest, step.commands.end()}, world, stop);
}

} // namespace rmqha::recover
