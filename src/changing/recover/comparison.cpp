#include "recover/comparison.hpp"

#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::recover {
namespace {

class Comparer {
public:
    Comparer(Inventory const& inventory, Census const& census, LostQueues lost)
        : m_census(census), m_lost(lost), m_has_bindings(inventory.has_bindings && census.has_bindings)
    {
    }

    void add_absent(Inventory::Entry const& entry)
    {
        if (entry.source == Inventory::Source::disk) {
            m_gaps["on a node's disk before, but not in the cluster now (perhaps temporary)"].push_back(&entry.queue);
        } else if (entry.loss == Loss::queue && m_lost == LostQueues::stay_deleted) {
            add(Kind::lost, entry.queue, "deleted with its messages");
        } else if (entry.loss == Loss::queue) {
            add(Kind::missing, entry.queue, "deleted, and could not be declared again; the nodes' logs say why");
        } else if (!entry.queue.details.is_temporary) {
            add(Kind::missing, entry.queue, "gone; check whether a client has deleted it");
        }
    }

    void add_present(Inventory::Entry const& entry, ReplicaGroup const& now)
    {
        auto const& before = entry.queue;
        // The step may have ended before it came to this queue.
        bool const is_spared =
            now.on(before.members.front().node) != nullptr && now.members.size() == 1 && now.details.messages > 0U;
        if (!now.has_leader() && !before.has_leader()) {
            m_gaps["down, as before"].push_back(&before);
        } else if (!now.has_leader()) {
            add(Kind::down, before, "does not answer");
        } else if (entry.loss == Loss::queue && !is_spared) {
            bool const is_deserted = before.details.has_consumers && !now.details.has_consumers;
            add(Kind::lost, before,
                fmt::format("declared again, empty{}", is_deserted ? "; its consumers have not come back" : ""));
        } else {
            compare_replicas(before, now);
            compare_lengths(entry, now.details);
        }
        if (auto const missing = missing_bindings(before, now); m_has_bindings && !missing.empty()) {
            add(Kind::unbound, before,
                fmt::format("lacks {}, such as one from exchange \"{}\"", base::counted(missing.size(), "binding"),
                            missing.front().exchange));
        }
    }

    Comparison result(std::size_t queues)
    {
        std::ranges::stable_sort(m_changes, {}, &Comparison::Change::kind);
        Comparison comparison{.queues = queues, .changes = std::move(m_changes)};
        for (auto const& [why, groups] : m_gaps) {
            comparison.gaps.push_back(fmt::format("{}: {}", why, labels_of(groups)));
        }
        if (!m_has_bindings && queues > 0) {
            comparison.gaps.emplace_back("the bindings could not be listed");
        }
        if (m_census.plugin_queues > 0) {
            comparison.gaps.push_back(base::counted(m_census.plugin_queues, "queue") + " of a plugin's type");
        }
        return comparison;
    }

private:
    using Kind = Comparison::Kind;

    void add(Kind kind, ReplicaGroup const& queue, std::string const& text)
    {
        m_changes.push_back({.kind = kind, .queue = queue.key(), .text = label_of(queue) + ": " + text});
    }

    void compare_replicas(ReplicaGroup const& before, ReplicaGroup const& now)
    {
        auto const working = [&](ReplicaGroup const& queue) {
            auto const members = std::ranges::count_if(queue.members, [&](Replica const& member) {
                return member.state >= Replica::State::syncing && contains(m_census.members, member.node);
            });
            return static_cast<std::size_t>(members) + std::min(queue.details.mirrors, now.details.wanted_mirrors);
        };
        if (working(now) < working(before)) {
            add(Kind::weaker, before, fmt::format("has {} of its {} replicas", working(now), working(before)));
        }
    }

    void compare_lengths(Inventory::Entry const& entry, QueueDetails const& now)
    {
        auto const& before = entry.queue.details;
        if (!before.messages || entry.source != Inventory::Source::before) {
            m_gaps["length not known before the first step"].push_back(&entry.queue);
        } else if (before.has_consumers) {
            m_gaps["length of a queue with consumers"].push_back(&entry.queue);
        } else if (!now.messages) {
            m_gaps["length not known now"].push_back(&entry.queue);
        }
        if (before.has_consumers || !now.messages || now.messages >= before.messages) {
            return;
        }
        std::string const why = entry.loss          ? "; as announced"
                                : now.has_consumers ? "; it has consumers now"
                                : before.transient > 0
                                    ? fmt::format("; {} not persistent", base::format_count(before.transient))
                                : before.has_retention ? "; its messages can expire"
                                                       : "";
        add(Kind::shorter, entry.queue,
            fmt::format("had {}, and has {}{}", base::counted(*before.messages, "message"),
                        base::format_count(*now.messages), why));
    }

    Census const& m_census;
    LostQueues m_lost;
    bool m_has_bindings;
    std::vector<Comparison::Change> m_changes;
    std::map<std::string, std::vector<ReplicaGroup const*>> m_gaps;
};

} // namespace

std::size_t Comparison::count(Kind kind) const
{
    return static_cast<std::size_t>(std::ranges::count(changes, kind, &Change::kind));
}

Comparison compare(Inventory const& inventory, Facts const& facts, LostQueues lost)
{
    if (!facts.census || !facts.census->has_queues) {
        return {.gaps = {fmt::format("the queues cannot be listed{}{}", facts.no_census.empty() ? "" : ": ",
                                     facts.no_census)}};
    }
    auto completed = inventory; // with the queues that no node could list before
    add_step(completed, facts, {});
    Comparer comparer(completed, *facts.census, lost);
    auto const current = facts.census->queues();
    std::size_t count = 0;
    for (auto const& [key, entry] : completed.queues) {
        count += entry.source == Inventory::Source::disk ? 0 : 1;
        if (auto const now = current.find(key); now != current.end()) {
            comparer.add_present(entry, *now->second);
        } else {
            comparer.add_absent(entry);
        }
    }
    return comparer.result(count);
}

} // namespace rmqha::recover
