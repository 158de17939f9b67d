#pragma once

#include "workload/queues.hpp"

#include "agents/post.hpp"
#include "bench/body_sizes.hpp"
#include "bench/result.hpp"
#include "bench/schedule.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace rmqha::cmd {

class Command;
class Context;

/// A load as options tell it.
struct BenchLoadOptions {
    std::size_t producers = 1;
    std::size_t consumers = 1;
    workload::QueueOptions queue;
    bool in_turn = false; ///< each producer publishes to all queues in turn
    std::string size = "100";
    std::optional<std::string> rate;     ///< of all producers together
    std::optional<std::string> own_rate; ///< of each
    std::optional<base::milliseconds> ramp;
    std::size_t window = 1000;
    bool no_confirm = false;
    std::size_t ack = 100;
    bool no_ack = false;
    std::uint16_t prefetch = 1000;
    bool transient_messages = false;
    bool mandatory = false;
    std::optional<base::milliseconds> duration;
    std::optional<std::uint64_t> count;
    std::optional<base::milliseconds> warm_up;
    base::milliseconds drain = std::chrono::seconds(60);
    std::size_t threads = 1;
    std::string usual_duration = "10s"; ///< when `duration` is not given, nor a ramp
    std::size_t agents = 0;             ///< that share it; 0: it is all this process's
    std::string agent_group = agents::k_default_group;
    base::milliseconds agent_patience = std::chrono::seconds(30); ///< with those who are not there yet
    bool takes_foreign = false; ///< the user has agreed that messages of others are consumed and discarded
};

/// Adds the queue's type and the window: what compares them has a way of its own to give those.
void add_bench_kind(Command command, BenchLoadOptions& options);
/// Adds all the rest.
void add_bench_load(Command command, BenchLoadOptions& options);

/// How long the load is measured, unless it is a number of messages.
base::milliseconds duration_of(BenchLoadOptions const& options);

/// Throws Error(usage) for what cannot be, before anything is connected to.
void check(BenchLoadOptions const& options);

/// Told on the caller's thread while the load runs.
struct BenchObserver {
    std::function<void(bench::Interval const&)> interval = [](auto const&) {};
    std::function<void()> published = [] {}; ///< as bench::RunWorld has it
};

/// Makes the queues, runs the load, and removes them. Progress is told on the target's console. Throws base::Error;
/// Interrupted when stopped before anything was published: later, what there is by then is the result.
bench::Result run_load(Context& context, workload::Target const& target, BenchLoadOptions const& options,
                       BenchObserver const& observer = {});

/// Throws Error(timeout) when the target's deadline has cut the load short, and Error(no) when a foreign message has.
void require_complete(output::Console& console, bench::Result const& result);

} // namespace rmqha::cmd
