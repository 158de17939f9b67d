#include "recover/mirror_decision.hpp"

#include "base/advice.hpp"
#include "base/first_few.hpp"
#include "base/shell.hpp"
#include "erlang/eval.hpp"
#include "recover/replica_decision.hpp"
#include "recover/stall.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace rmqha::recover {
namespace {

using UnsyncedQueues = std::vector<UnsyncedQueue>;

template <typename Test>
UnsyncedQueues unsynced_where(Facts const& facts, Test test)
{
    UnsyncedQueues queues;
    if (facts.census) {
        auto const groups = facts.census->queues();
        std::ranges::copy_if(facts.census->unsynced, std::back_inserter(queues), [&](UnsyncedQueue const& queue) {
            auto const group = groups.find({queue.vhost, queue.name});
            return test(queue) && (group == groups.end() || !group->second->is_dead());
        });
    }
    return queues;
}

std::string text_of(UnsyncedQueues const& queues)
{
    std::vector<std::string> labels;
    std::ranges::transform(queues, std::back_inserter(labels), [](UnsyncedQueue const& queue) {
        return label_of({.vhost = queue.vhost, .name = queue.name});
    });
    return base::first_few(labels, 3);
}

} // namespace

std::optional<Decision> step_for_mirrors(Facts const& facts, Tried const& tried)
{
    constexpr int k_attempts = 3; // a mirror may join after the step
    auto const& node = facts.serving().front()->name;
    auto const lacking = facts.census->where([](ReplicaGroup const& queue) {
        return queue.has_leader() && queue.details.mirrors < queue.details.wanted_mirrors;
    });
    if (!lacking.empty() && facts.census->down_vhosts.empty()) {
        auto const reason = "mirrors are missing for " + labels_of(lacking);
        if (tried.times("mirror", node) >= k_attempts) {
            return wait_or_stuck(facts, {node, reason, "Check the nodes' logs, and run the same command again."});
        }
        return Step{.code = "mirror",
                    .node = node,
                    .reason = reason,
                    .loss = {},
                    .commands = {{node, erlang::eval_command(erlang::k_add_mirrors)}},
                    .finishing = true,
                    .is_checked = true,
                    .expects = {.tries = k_attempts}};
    }
    auto const short_ones = unsynced_where(facts, [](UnsyncedQueue const& queue) { return queue.is_short(); });
    if (!short_ones.empty() && tried.times("sync", node) < k_attempts) {
        return Step{.code = "sync",
                    .node = node,
                    .reason = "mirrors are not synchronised for " + text_of(short_ones),
                    .loss = {},
                    .commands = {{node, erlang::eval_command(erlang::k_sync_mirrors,
                                                             {std::to_string(UnsyncedQueue::k_most_messages),
                                                              std::to_string(UnsyncedQueue::k_most_bytes)})}},
                    .finishing = true,
                    .is_checked = true,
                    .expects = {.tries = k_attempts}};
    }
    auto const busy = unsynced_where(facts, [](UnsyncedQueue const& queue) { return !queue.messages; });
    auto synchronising = progress_of(facts.node(node));
    synchronising.counters[text_of(busy)] = 0;
    synchronising.patience = std::chrono::minutes(10); // messages that are copied from memory do not count as its I/O
    return busy.empty() ? std::nullopt
                        : std::optional<Decision>(Wait{
                              node, "synchronising mirrors, or too busy to answer: " + text_of(busy), synchronising});
}

std::optional<Stuck> stuck_at_mirrors(Facts const& facts)
{
    auto const alone = unsynced_where(facts, [](UnsyncedQueue const& queue) { return !queue.has_synced_mirror; });
    if (alone.empty()) {
        return std::nullopt;
    }
    return Stuck{facts.serving().front()->name,
                 fmt::format("all nodes run, but there is no synchronised mirror for {}", text_of(alone)),
                 base::advice("The next failure can empty such a queue. {}: {}",
                              alone[0].is_short()
                                  ? "Synchronising it had no effect. Check the nodes' logs, and try again"
                                  : "It accepts no messages while it synchronises, so choose the time",
                              base::command("rmqha queue sync --vhost {} {name}", alone[0].vhost, alone[0].name))};
}

} // namespace rmqha::recover
