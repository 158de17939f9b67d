#include "cmd/bench/commands.hpp"
#include "cmd/bench/load.hpp"
#include "cmd/bench/replication_page.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/runner.hpp"

#include "base/error.hpp"
#include "base/stop.hpp"
#include "base/version.hpp"
#include "workload/mirror_policy.hpp"
#include "workload/new_replica.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <exception>

namespace rmqha::cmd {

using base::Error;
using base::ExitCode;

namespace {

struct ReplicationOptions {
    workload::QueueType type = workload::QueueType::quorum;
    std::uint64_t depth = 100'000;
    std::string size = "1kB";
    std::size_t rounds = 3;
};

/// What fills a queue that is there.
BenchLoadOptions filling(ReplicationOptions const& options, std::string const& queue)
{
    BenchLoadOptions load;
    load.consumers = 0;
    load.queue.names = queue;
    load.size = options.size;
    load.count = options.depth;
    load.window = 10'000; // it is not about latency
    return load;
}

/// One round, with a queue of its own.
void measure(Context& context, ReplicationOptions const& options, workload::Target const& target,
             bench::Replication& replication)
{
    bool const quorum = options.type == workload::QueueType::quorum;
    workload::Queues const queues(target, {.type = quorum ? workload::QueueType::quorum : workload::QueueType::classic,
                                           .members = quorum ? std::optional(1) : std::nullopt});
    auto const& queue = queues.names().front();
    auto const runner = make_runner(context);
    workload::NewReplica replica(context, *runner, {.type = options.type, .queue = queue, .deadline = target.deadline});
    if (replication.rounds.empty()) {
        replica.rehearse();
    }
    auto const filled = run_load(context, target, filling(options, queue));
    context.stop.throw_if_requested();
    if (filled.late) {
        throw Error(ExitCode::timeout, "the deadline passed while filling the queue",
                    "Allow more time with --deadline, or use fewer messages with --depth.");
    }
    auto const time = replica.catch_up();
    replication.broker_version = fmt::format("{}", fmt::join(filled.broker_versions, ", "));
    replication.rounds.push_back({.messages = filled.overall.confirmed,
                                  .bytes = filled.overall.published_bytes,
                                  .leader = replica.leader(),
                                  .replica = replica.node(),
                                  .time = time});
}

ExitCode replicate(Context& context, ReplicationOptions const& options)
{
    check(filling(options, ""));
    auto const target = workload::target_of(context);
    if (options.type == workload::QueueType::mirrored) {
        workload::MirrorPolicy::require_mirroring(target);
    }
    auto& console = context.console;
    bench::Replication replication{.queue_type = std::string(to_string(options.type)),
                                   .client_version = std::string(base::version())};
    std::exception_ptr failure; // after a round there is something to tell all the same
    try {
        while (replication.rounds.size() < options.rounds) {
            console.note(fmt::format("round {} of {}", replication.rounds.size() + 1, options.rounds));
            measure(context, options, target, replication);
        }
    } catch (...) {
        console.clear_progress();
        if (replication.rounds.empty()) {
            throw;
        }
        failure = std::current_exception();
    }
    answer(context, bench_replication_page(replication, console.layout()),
           with_changed(context, bench::replication_json(replication), true));
    if (failure) {
        std::rethrow_exception(failure);
    }
    return ExitCode::ok;
}

} // namespace

void add_bench_replication(Command bench)
{
    auto const options = std::make_shared<ReplicationOptions>();
    auto const command =
        bench.add_command("replication", "Measure how long a new replica of a queue takes to catch up");
    command.add_choice("-t,--queue-type", options->type,
                       {{"quorum", workload::QueueType::quorum}, {"mirrored", workload::QueueType::mirrored}},
                       "queue type: a quorum queue gets a second member, a classic queue a mirror (default quorum)");
    command.add_number("--depth", options->depth, {.low = 1}, "messages in the queue (default 100000)");
    command.add_text("-s,--size", options->size, "SIZE",
                     "message size in bytes: 100, 16,1KiB,64KiB in turn, or 100..4KiB at random (default 1kB)");
    command.add_number("--rounds", options->rounds, {.low = 1, .high = 1000},
                       "number of runs, each with a new queue (default 3)");
    command.set_examples(
        {{"rmqha bench replication", "replicate 100,000 messages of 1 kB in a quorum queue, three times"},
         {"rmqha bench replication --depth 1000000 --size 10kB --rounds 1",
          "estimate the time for a large queue after replacing a node"}});
    command.set_action({needs::k_load | Need::hosts, Effect::changes_at_once, Scope::vhost}, replicate, options);
}

} // namespace rmqha::cmd
