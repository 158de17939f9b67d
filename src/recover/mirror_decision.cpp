#include "recover/mirror_decision.hpp"

#include "base/shell.hpp"
#include "base/units.hpp"
#include "recover/erlang.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace rmqha::recover {
namespace {

using UnsyncedQueues = std::vector<UnsyncedQueue>;

/// One call for all queues, since the tool takes a second to start. One that fails does not hold up the others.
constexpr auto* k_sync_mirrors = R"erl(
case [{{amqqueue:get_name(Q), Result}}
      || Q <- rabbit_amqqueue:list(),
         Mirrors = [_ | _] <- [amqqueue:get_slave_pids(Q)], Mirrors -- amqqueue:get_sync_slave_pids(Q) /= [],
         [{{_, Count}}, {{_, Bytes}}] <- [catch rabbit_amqqueue:info(Q, [messages, message_bytes])],
         Count =< {}, Bytes =< {},
         Result <- [catch rabbit_amqqueue:sync_mirrors(amqqueue:get_pid(Q))], Result /= ok] of
    [] -> ok;
    [First | _] -> error(First) end.
)erl";

template <typename Test>
UnsyncedQueues unsynced_where(Facts const& facts, Test test)
{
    UnsyncedQueues queues;
    if (facts.census) {
        std::ranges::copy_if(facts.census->unsynced, std::back_inserter(queues), test);
    }
    return queues;
}

std::string text_of(UnsyncedQueues const& queues)
{
    auto const first =
        label_of({.kind = ReplicaGroup::Kind::classic, .vhost = queues[0].vhost, .name = queues[0].name});
    return queues.size() == 1 ? first : fmt::format("{}, such as {}", base::counted(queues.size(), "queue"), first);
}

} // namespace

std::optional<Decision> step_for_mirrors(Facts const& facts, Tried const& tried)
{
    constexpr int k_attempts = 3; // a mirror may join after the step
    auto const& node = facts.serving().front()->name;
    auto const short_ones = unsynced_where(facts, [](UnsyncedQueue const& queue) { return queue.is_short(); });
    if (!short_ones.empty() && tried.times("sync", node) < k_attempts) {
        return Step{
            .code = "sync",
            .node = node,
            .reason = "mirrors are not synchronised for " + text_of(short_ones),
            .loss = {},
            .commands = {{node, eval_command(fmt::format(fmt::runtime(k_sync_mirrors), UnsyncedQueue::k_most_messages,
                                                         UnsyncedQueue::k_most_bytes))}},
            .finishing = true};
    }
    auto const busy = unsynced_where(facts, [](UnsyncedQueue const& queue) { return !queue.messages; });
    return busy.empty()
               ? std::nullopt
               : std::optional<Decision>(Wait{node, "synchronising mirrors, or too busy to answer: " + text_of(busy)});
}

std::optional<Stuck> stuck_at_mirrors(Facts const& facts)
{
    auto const alone = unsynced_where(facts, [](UnsyncedQueue const& queue) { return !queue.has_synced_mirror; });
    if (alone.empty()) {
        return std::nullopt;
    }
    return Stuck{facts.serving().front()->name,
                 fmt::format("all nodes run, but there is no synchronised mirror for {}", text_of(alone)),
                 fmt::format("The next failure can empty such a queue. {}: rmqha queue sync --vhost {} -- {}",
                             alone[0].is_short()
                                 ? "Synchronising it had no effect. Check the nodes' logs, and try again"
                                 : "It accepts no messages while it synchronises, so choose the time",
                             base::shell_word(alone[0].vhost), base::shell_word(alone[0].name))};
}

} // namespace rmqha::recover
