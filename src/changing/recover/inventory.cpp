#include "recover/inventory.hpp"

#include "management/own_queues.hpp"

#include <algorithm>
#include <iterator>

namespace rmqha::recover {
namespace {

/// False while only standalone nodes serve, and one that does not may have the cluster's data.
bool is_cluster_serving(Facts const& facts)
{
    auto const may_have_data = [&](bool serves) {
        return std::ranges::any_of(facts.nodes, [&](Node const& node) {
            return node.serves == serves && !classify(facts, node).lacks_cluster_data();
        });
    };
    return may_have_data(true) || !may_have_data(false);
}

void add_listed(Inventory& inventory, Census const& census)
{
    auto const source = inventory.has_begun ? Inventory::Source::later : Inventory::Source::before;
    for (auto const& queue : census.groups) {
        if (queue.details.definition.empty() || management::is_own_queue(queue.name)) {
            continue;
        }
        auto const known = inventory.queues.find(queue.key());
        if (!inventory.is_listed) {
            inventory.queues[queue.key()] = {.queue = queue, .source = source};
        } else if (known != inventory.queues.end() && !known->second.loss && !known->second.queue.details.messages) {
            auto& entry = known->second;
            entry.source = source;
            entry.queue.details.messages = queue.details.messages;
            entry.queue.details.has_consumers = queue.details.has_consumers;
        }
    }
    inventory.has_bindings = inventory.is_listed ? inventory.has_bindings : census.has_bindings;
    inventory.is_listed = true;
}

void add_lost(Inventory& inventory, Facts const& facts, Step const& step)
{
    auto current = facts.census ? facts.census->queues() : std::map<QueueKey, ReplicaGroup const*>{};
    for (auto const& node : facts.nodes) {
        for (auto const& queue : node.queues.known()) {
            current.emplace(queue.key(), &queue);
        }
    }
    for (auto const& lost : step.lost_queues) {
        auto const found = current.find({lost.vhost, lost.name});
        if (lost.loss != Loss::copy && found != current.end() && !found->second->details.definition.empty()) {
            auto& entry = inventory.queues.try_emplace(found->first, Inventory::Entry{*found->second}).first->second;
            if (entry.loss != Loss::queue) {
                entry.queue = lost.loss == Loss::queue ? *found->second : entry.queue;
                entry.loss = lost.loss;
            }
        }
    }
}

} // namespace

void add_step(Inventory& inventory, Facts const& facts, Step const& step)
{
    if (facts.census && facts.census->has_queues && is_cluster_serving(facts)) {
        add_listed(inventory, *facts.census);
    }
    for (auto const& node : facts.nodes) {
        if (!inventory.is_listed && classify(facts, node).data == Data::clustered) {
            for (auto const& queue : node.stored_queues) {
                inventory.queues.emplace(queue.key(), Inventory::Entry{queue, Inventory::Source::disk});
            }
        }
    }
    if (!step.lost_queues.empty()) {
        add_lost(inventory, facts, step);
    }
    inventory.has_begun = true;
}

void add_expectations(Facts& facts, Inventory const& inventory)
{
    facts.undeclared.clear();
    if (!facts.census || !facts.census->has_queues) {
        return;
    }
    for (auto& group : facts.census->groups) {
        auto const before = inventory.queues.find(group.key());
        if (before != inventory.queues.end() && before->second.queue.members.size() > group.members.size()) {
            group.declared_size = before->second.queue.members.size();
        }
    }
    auto const current = facts.census->queues();
    for (auto const& [key, entry] : inventory.queues) {
        auto const now = current.find(key);
        if (entry.loss == Loss::queue &&
            (now == current.end() || !missing_bindings(entry.queue, *now->second).empty())) {
            facts.undeclared.push_back(entry.queue);
        }
    }
}

std::vector<ReplicaGroup const*> vanished_queues(Inventory const& inventory, Census const& before, Facts const& now)
{
    if (!now.census || !now.census->has_queues || !is_cluster_serving(now)) {
        return {};
    }
    auto const current = now.census->queues();
    return before.where([&](ReplicaGroup const& queue) {
        auto const entry = inventory.queues.find(queue.key());
        return queue.is_queue() && entry != inventory.queues.end() && !entry->second.loss &&
               !queue.details.is_temporary && !current.contains(queue.key());
    });
}

std::vector<Binding> missing_bindings(ReplicaGroup const& before, ReplicaGroup const& now)
{
    std::vector<Binding> missing;
    std::ranges::set_difference(before.details.bindings, now.details.bindings, std::back_inserter(missing),
                                std::less());
    return missing;
}

} // namespace rmqha::recover
