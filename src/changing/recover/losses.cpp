#include "recover/losses.hpp"

#include "base/units.hpp"
#include "procedure/procedure.hpp"
#include "recover/backup.hpp"
#include "recover/declarations.hpp"
#include "recover/given_up.hpp"
#include "recover/replica_decision.hpp"
#include "recover/sides_advice.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::recover {
namespace {

using Groups = std::vector<ReplicaGroup const*>;

/// Null unless the command is `rabbitmqctl SUBCOMMAND ARGUMENT`.
std::string const* argument_of(Command const& command, std::string_view subcommand)
{
    auto const* const argv = std::get_if<std::vector<std::string>>(&command.what);
    return argv != nullptr && argv->size() == 3 && argv->at(1) == subcommand ? &argv->back() : nullptr;
}

/// Step::loss gets no numbers of messages, which change while the question is asked.
void add_to_loss(Step& step, std::string_view what, Groups const& queues)
{
    if (!queues.empty()) {
        step.loss += fmt::format("{}{} {}", step.loss.empty() ? "" : "; ", what, labels_of(queues));
    }
}

/// Whether `own`, as `node` knows it, is the cluster's queue of that name.
bool is_same_queue(ReplicaGroup const& own, ReplicaGroup const& kept, Facts const& facts, Node const& node)
{
    auto const is_separate = [&](std::string const& name) {
        return facts.missing({name}).empty() && classify(facts, facts.node(name)).is_separate();
    };
    if (!node.serves) {
        return !is_separate(node.name);
    }
    return std::ranges::any_of(own.members, [&](Replica const& member) {
        return kept.on(member.node) != nullptr && !is_separate(member.node);
    });
}

void add_own_queues(Step& step, Facts const& facts, Node const& node, Census const& cluster)
{
    auto const kept = cluster.queues();
    Groups named;
    for (auto const& own : node.serves ? node.queues.known() : node.stored_queues) {
        auto const other = kept.find(own.key());
        bool const is_known = other != kept.end();
        if (is_known && (own.details.messages == 0U || is_same_queue(own, *other->second, facts, node))) {
            continue;
        }
        step.lost_queues.push_back(lost_queue(own, node.name, is_known || !node.serves ? Loss::copy : Loss::queue));
        if (own.details.messages != 0U || !step.loss.empty()) { // an empty queue alone is no loss
            named.push_back(&own);
        }
    }
    add_to_loss(step, node.name == step.node ? "it has" : node.name + " has", named);
}

/// A classic queue without mirrors keeps only its persistent messages when its node stops.
void add_transient_messages(Step& step, Census const& census)
{
    auto const stopped = procedure::nodes_stopped_by(step);
    auto const queues = census.where([&](ReplicaGroup const& queue) {
        return queue.details.transient > 0 && queue.details.mirrors == 0 &&
               stopped.contains(queue.members.front().node);
    });
    for (auto const* const queue : queues) {
        step.lost_queues.push_back(lost_queue(*queue, queue->members.front().node, Loss::messages));
    }
    for (auto const* const queue : census.where(std::mem_fn(&ReplicaGroup::is_dead))) {
        step.dead_queues.insert(queue->key());
    }
    add_to_loss(step, "the non-persistent messages of", queues);
}

/// A group can only remove a member while it has a majority without it.
std::optional<Stuck> stuck_at_majority(Facts const& facts, Step const& step, Removal const& removal)
{
    for (auto const& group : facts.census->groups) {
        std::vector gone{removal.node};
        for (auto const& member : group.members) {
            if (member.node != removal.node &&
                (member.is_lost || !contains(facts.node(removal.peer).running, member.node))) {
                gone.push_back(member.node);
            }
        }
        if (group.on(removal.node) != nullptr && group.members.size() > 1 && 2 * gone.size() >= group.members.size()) {
            return without_emptied(facts, gone,
                                   fmt::format("{}, and without it {} has no majority", step.reason, label_of(group)),
                                   advice_to_save(facts, facts.node(removal.node)));
        }
    }
    return std::nullopt;
}

} // namespace

procedure::LostQueue lost_queue(ReplicaGroup const& queue, std::string const& node, Loss loss)
{
    auto const& details = queue.details;
    auto const all = details.messages ? base::counted(*details.messages, "message") + " so far" : "all messages";
    auto const what = loss == Loss::queue     ? all
                      : loss == Loss::copy    ? fmt::format("{} on {}", all, node)
                      : details.transient > 0 ? base::counted(details.transient, "non-persistent message")
                                              : "messages that had not reached the survivors";
    return {.vhost = queue.vhost,
            .name = queue.name,
            .node = node,
            .loss = loss,
            .text = fmt::format("{}: {}", label_of(queue), what)};
}

std::string loss_of_missing_data(std::string const& node)
{
    return fmt::format("the old data of {} (if its volume is only unmounted, mount it instead)", node);
}

std::optional<Removal> removal_in(Step const& step)
{
    for (auto const& command : step.commands) {
        if (auto const* const node = argument_of(command, "forget_cluster_node")) {
            return Removal{.node = *node, .peer = command.node, .place = &command - step.commands.data()};
        }
    }
    return std::nullopt;
}

Groups queues_only_on(Census const& census, std::string const& node)
{
    auto const unsynced = census.without_synced_mirror();
    return census.where([&](ReplicaGroup const& queue) {
        bool const fails_over = queue.has_leader() && queue.details.mirrors > 0 && !unsynced.contains(queue.key());
        return queue.is_queue() && queue.members.size() == 1 && queue.on(node) != nullptr && !fails_over;
    });
}

void add_delayed_messages(Step& step, std::string const& node, Census const& census)
{
    if (census.has_delayed_exchanges) {
        step.loss +=
            fmt::format("{}any messages that wait on {} in delayed exchanges", step.loss.empty() ? "" : "; ", node);
    }
}

void add_removed_queues(Step& step, Removal const& removal, Census const& census)
{
    auto const queues = queues_only_on(census, removal.node);
    std::vector<ReplicaGroup> durable;
    for (auto const* const queue : queues) {
        auto& lost = step.lost_queues.emplace_back(lost_queue(*queue, removal.node, Loss::queue));
        if (census.has_bindings) {
            auto& bindings = lost.bindings.emplace();
            for (auto const& binding : queue->details.bindings) {
                bindings.emplace(binding.exchange, binding.key_and_arguments);
            }
        }
        if (!queue->details.definition.empty()) {
            durable.push_back(*queue);
        }
    }
    add_to_loss(step, census.has_bindings ? "the messages of" : "the messages and bindings of", queues);
    step.loss += durable.empty() ? "" : " (each durable queue is declared again, empty)";
    add_delayed_messages(step, removal.node, census);
    auto const commands = declare_commands(durable, removal.peer, removal.node);
    step.commands.insert(step.commands.begin() + removal.place, commands.begin(), commands.end());
}

void add_discarded_queues(Step& step, Facts const& facts)
{
    static Census const unknown{.groups = {}};
    auto const stopped = procedure::nodes_stopped_by(step);
    for (auto const& name : stopped) {
        auto const& node = facts.node(name);
        auto const discards = [&](Command const& command) {
            return command.node == name && (argument_of(command, "join_cluster") != nullptr ||
                                            command.what == move_data_aside(node, facts.stamp).what);
        };
        auto const winner = std::ranges::find_if(facts.nodes, [&](Node const& other) {
            return other.queues && !stopped.contains(other.name) && contains(node.members, other.name);
        });
        if (std::ranges::none_of(step.commands, discards)) {
            if (node.serves && winner != facts.nodes.end()) { // at its boot, it takes over that one's metadata
                add_own_queues(step, facts, node, {.groups = *winner->queues});
            }
        } else if (!classify(facts, node).is_separate() && contains(given_up_nodes(facts), name)) {
            continue; // its queues were named then
        } else if (facts.census && facts.census->has_queues) {
            add_own_queues(step, facts, node, *facts.census);
        } else if (classify(facts, node).is_separate()) {
            add_own_queues(step, facts, node, unknown);
        }
    }
}

Decision with_losses(Step step, Facts const& facts)
{
    if (step.starts_empty && facts.serving().empty()) { // no cluster is known to have removed it
        step.loss = loss_of_missing_data(step.node);
    }
    add_discarded_queues(step, facts);
    auto const removal = removal_in(step);
    if (!removal) {
        if (facts.census) {
            add_transient_messages(step, *facts.census);
        }
        return step;
    }
    if (!facts.census || !facts.census->has_queues) {
        return wait_or_stuck(facts, {removal->peer,
                                     fmt::format("cannot list the queues that the removal of {} would delete{}{}",
                                                 removal->node, facts.no_census.empty() ? "" : ": ", facts.no_census),
                                     "Check the node's log, and run the same command again."});
    }
    if (auto const stuck = stuck_at_majority(facts, step, *removal)) {
        return *stuck;
    }
    add_removed_queues(step, *removal, *facts.census);
    step.lists_queues_again =
        facts.is_seen_running(removal->node) && procedure::nodes_stopped_by(step).contains(removal->node);
    return step;
}

} // namespace rmqha::recover
