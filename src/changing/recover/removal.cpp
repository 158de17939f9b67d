#include "recover/removal.hpp"

#include "base/error.hpp"
#include "recover/lookout.hpp"
#include "recover/losses.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::recover {
namespace {

bool names_all_bindings(procedure::LostQueue const& lost, ReplicaGroup const& queue, Census const& census)
{
    return !lost.bindings ||
           (census.has_bindings && std::ranges::all_of(queue.details.bindings, [&](Binding const& binding) {
                return lost.bindings->contains({binding.exchange, binding.key_and_arguments});
            }));
}

} // namespace

std::vector<ReplicaGroup const*> unannounced_queues(Step const& step, Census const& census)
{
    std::map<QueueKey, procedure::LostQueue const*> named;
    for (auto const& lost : step.lost_queues) {
        if (lost.loss == Loss::queue) {
            named[{lost.vhost, lost.name}] = &lost;
        }
    }
    auto const unsynced = census.without_synced_mirror();
    auto queues = queues_only_on(census, removal_in(step).value().node);
    std::erase_if(queues, [&](ReplicaGroup const* queue) {
        auto const lost = named.find(queue->key());
        bool const fails_over = queue->details.mirrors > 0 && !unsynced.contains(queue->key());
        return fails_over || queue->details.definition.empty() ||
               (lost != named.end() && names_all_bindings(*lost->second, *queue, census));
    });
    return queues;
}

std::string run_step(Step const& step, procedure::World const& world, base::Stop const& stop)
{
    if (!step.lists_queues_again) {
        return procedure::run_commands(step.commands, world, stop);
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
                                      queues.empty() || !census.has_bindings
                                          ? "its queues or their bindings cannot be listed"
                                          : fmt::format("a client has just declared or bound {}", labels_of(queues))),
                          "Run the same command again, or bring the node back: " +
                              base::command("rmqha failover recover {}", removal.node));
    }
    return procedure::run_commands({rest, step.commands.end()}, world, stop);
}

} // namespace rmqha::recover
