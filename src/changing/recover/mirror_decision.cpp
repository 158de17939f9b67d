#include "recover/mirror_decision.hpp"

#include "base/first_few.hpp"
#include "base/shell.hpp"
#include "recover/erlang.hpp"
#include "recover/replica_decision.hpp"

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

/// A queue that starts before the vhosts of the other nodes gets no mirrors there, and does not try again. It does when
/// the version of its policy has risen. The call to each queue returns when it has handled that.
constexpr auto* k_add_mirrors = R"erl(
Raise = fun(Q) -> amqqueue:set_policy_version(Q, amqqueue:get_policy_version(Q) + 1) end,
[begin try rabbit_amqqueue:update(amqqueue:get_name(Q), Raise)
       catch exit:{aborted, no_transaction} -> mnesia:sync_transaction(fun() -> rabbit_amqqueue:update(amqqueue:get_name(Q), Raise) end) end,
       rabbit_amqqueue:update_mirroring(Pid), catch gen_server2:call(Pid, {info, [name]}, 5000) end
 || Q <- rabbit_amqqueue:list(), Pid <- [amqqueue:get_pid(Q)], amqqueue:get_type(Q) == rabbit_classic_queue,
    {_, Wanted} <- [rabbit_mirror_queue_misc:suggested_queue_nodes(Q)], length(amqqueue:get_slave_pids(Q)) < length(Wanted)], ok.
)erl";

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
                    .commands = {{node, eval_command(k_add_mirrors)}},
                    .finishing = true,
                    .is_checked = true};
    }
    auto const short_ones = unsynced_where(facts, [](UnsyncedQueue const& queue) { return queue.is_short(); });
    if (!short_ones.empty() && tried.times("sync", node) < k_attempts) {
        return Step{
            .code = "sync",
            .node = node,
            .reason = "mirrors are not synchronised for " + text_of(short_ones),
            .loss = {},
            .commands = {{node, eval_command(fmt::format(fmt::runtime(k_sync_mirrors), UnsyncedQueue::k_most_messages,
                                                         UnsyncedQueue::k_most_bytes))}},
            .finishing = true,
            .is_checked = true};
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
