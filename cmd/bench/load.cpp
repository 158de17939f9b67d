#include "cmd/bench/load.hpp"

#include "cmd/cli/options.hpp"

#include "agents/crew.hpp"
#include "base/error.hpp"
#include "base/process.hpp"
#include "base/random.hpp"
#include "base/units.hpp"
#include "base/version.hpp"
#include "bench/load_text.hpp"
#include "bench/run.hpp"
#include "workload/contents.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <mutex>
#include <set>

namespace rmqha::cmd {

using base::Error;
using base::ExitCode;
using namespace std::chrono_literals;

namespace {

constexpr std::size_t k_most_producers = 65'536; // a stamp has 16 bits for them
constexpr std::size_t k_other_files = 256;

bench::Rate rate_of(BenchLoadOptions const& options)
{
    auto const ramp = options.ramp.value_or(0ms);
    if (options.own_rate) {
        auto rate = bench::parse_rate(*options.own_rate, ramp, "--producer-rate");
        rate.from *= static_cast<double>(options.producers);
        rate.to *= static_cast<double>(options.producers);
        return rate;
    }
    return options.rate ? bench::parse_rate(*options.rate, ramp, "--rate") : bench::Rate{};
}

bench::Load load_of(BenchLoadOptions const& options, std::vector<std::string> const& queues)
{
    // Before the aggregates: g++ 12 destroys members twice when the initialiser of a later one throws.
    auto const rate = rate_of(options);
    auto const sizes = bench::parse_body_sizes(options.size, "--size");
    bench::Load load{.producers = options.producers,
                     .consumers = options.consumers,
                     .queues = queues,
                     .threads = std::min(options.threads * std::max<std::size_t>(options.agents, 1),
                                         std::max(options.producers, options.consumers)),
                     .rate = rate,
                     .count = options.count,
                     .warm_up = options.warm_up.value_or(options.ramp ? 0ms : 1s),
                     .duration = duration_of(options),
                     .patience = options.drain / 4,
                     .drain = options.drain};
    auto const run = static_cast<std::uint16_t>(std::stoul(base::random_name().substr(0, 4), nullptr, 16));
    load.publishing = {.run = run,
                       .exchange = "",
                       .keys = queues,
                       .routing = {.queues = queues.size(), .in_turn = options.in_turn},
                       .sizes = sizes,
                       .window = options.no_confirm ? 0 : options.window,
                       .persistent = !options.transient_messages,
                       .mandatory = options.mandatory,
                       .consumed = options.consumers > 0};
    load.consuming = {.run = run,
                      .ack_every = options.no_ack ? 0 : options.ack,
                      .prefetch = options.prefetch,
                      .streams = options.queue.type == workload::QueueType::stream,
                      .producers = options.producers};
    load.consuming.spares_foreign = options.queue.names && !options.takes_foreign && !load.consuming.streams;
    return load;
}

std::vector<bench::Setting> settings_of(BenchLoadOptions const& options, bench::Load const& load)
{
    auto const number = [](auto value) { return static_cast<std::int64_t>(value); };
    std::vector<bench::Setting> settings{
        {"queue_type", options.queue.names ? std::string("existing") : std::string(to_string(options.queue.type))},
        {"queues", number(load.queues.size())},
        {"producers", number(load.producers)},
        {"consumers", number(load.consumers)},
        {"body_bytes", options.size},
        {"confirm_window", number(load.publishing.window)},
        {"ack_every", number(load.consuming.ack_every)},
        {"prefetch", number(load.consuming.prefetch)},
        {"persistent", load.publishing.persistent},
        {"mandatory", load.publishing.mandatory},
        {"queues_in_turn", load.publishing.routing.in_turn},
        {"threads", number(load.threads)}};
    if (options.agents > 0) {
        settings.push_back({"agents", number(options.agents)});
    }
    if (load.rate.limited()) {
        settings.push_back({"rate_per_s", load.rate.to});
    }
    if (load.rate.ramp > base::Duration::zero()) {
        settings.push_back({"rate_from_per_s", load.rate.from});
        settings.push_back({"ramp_s", std::chrono::duration<double>(load.rate.ramp).count()});
    }
    return settings;
}

/// What the nodes that were connected to say of themselves. Thread-safe.
class Brokers {
public:
    client::Dial watch(client::Dial dial)
    {
        return
            [this, dial = std::move(dial)](config::Node const& node, base::TimePoint deadline, base::Stop const& stop) {
                auto attempt = dial(node, deadline, stop);
                if (attempt.server) {
                    std::lock_guard const lock(m_mutex);
                    m_cluster = attempt.server->cluster_name;
                    m_versions.insert(attempt.server->version);
                }
                return attempt;
            };
    }
    void describe(bench::Result& result) const
    {
        result.cluster = m_cluster;
        result.broker_versions = {m_versions.begin(), m_versions.end()};
    }

private:
    std::mutex m_mutex;
    std::string m_cluster;
    std::set<std::string> m_versions;
};

std::string progress_of(bench::Interval const& interval, bench::Load const& load)
{
    auto const seconds = std::max(std::chrono::duration<double>(interval.length).count(), 1e-3);
    auto const rate = [&](std::uint64_t count) {
        return base::format_count(static_cast<std::uint64_t>(static_cast<double>(count) / seconds));
    };
    auto const& counts = interval.counts;
    auto text = base::format_duration(interval.at + interval.length);
    if (!load.count) {
        text += " of " + base::format_duration(load.duration);
    }
    if (load.producers > 0) {
        text += fmt::format(", {}/s published", rate(counts.published));
    }
    if (load.consumers > 0) {
        text += fmt::format(", {}/s consumed", rate(counts.consumed));
    }
    auto const& latency = load.consumers > 0 ? interval.consume : interval.confirm;
    if (latency.max > base::Duration::zero()) {
        text += fmt::format(", p99 {}, max {}", base::format_duration(latency.p99), base::format_duration(latency.max));
    }
    return text + (interval.blocked ? ", blocked by a broker alarm" : "");
}

} // namespace

base::milliseconds duration_of(BenchLoadOptions const& options)
{
    return options.duration.value_or(options.ramp.value_or(*base::parse_duration(options.usual_duration)));
}

void check(BenchLoadOptions const& options)
{
    if (options.producers == 0 && (options.consumers == 0 || !options.queue.names)) {
        throw Error(ExitCode::usage, "nothing to measure without producers",
                    "Add --producers, or consumers and a --queue that has messages.");
    }
    if (!options.no_ack && options.prefetch > 0 && options.ack > options.prefetch) {
        throw Error(ExitCode::usage,
                    fmt::format("--ack {} is greater than --prefetch {}: the consumer would never acknowledge",
                                options.ack, options.prefetch),
                    "Set --ack to at most --prefetch.");
    }
    if (options.queue.type == workload::QueueType::stream && (options.no_ack || options.prefetch == 0)) {
        throw Error(ExitCode::usage, "streams require acknowledgements and a prefetch limit",
                    "Omit --no-ack, and set --prefetch to at least 1.");
    }
    if (options.producers == 0 && options.count && (options.no_ack || options.agents > 0)) {
        throw Error(ExitCode::usage,
                    fmt::format("{}: would remove more than --count messages",
                                options.no_ack ? "--no-ack without producers" : "--agents without producers"),
                    "Omit it, or give a --duration instead.");
    }
    if (options.ramp && !options.rate && !options.own_rate) {
        throw Error(ExitCode::usage, "--ramp: no rate to increase", "Add one, such as --rate 0..50000");
    }
    if (options.agents > std::max(options.producers, std::min(options.consumers, options.queue.count))) {
        throw Error(ExitCode::usage, fmt::format("--agents {}: some agents would have nothing to do", options.agents),
                    fmt::format("Give each agent a producer (--producers {0}), or a queue to read (--consumers {0} "
                                "--queues {0}), or both.",
                                options.agents));
    }
    if (options.agent_patience > agents::k_longest_patience) {
        throw Error(ExitCode::usage, "--wait: must not exceed 30m", "Start the agents sooner.");
    }
    load_of(options, {""}); // reads sizes and rates
}

bench::Result run_load(Context& context, workload::Target const& target, BenchLoadOptions const& options,
                       BenchObserver const& observer)
{
    auto& console = target.console;
    Brokers brokers;
    auto const dial = brokers.watch(client::make_dial(target.settings, target.credentials, "bench"));
    auto const phase = [&](std::string const& text) { console.progress(text); };
    workload::Queues queues(target, options.queue);
    auto const load = load_of(options, queues.names());
    std::optional<agents::Crew> crew;
    if (options.agents > 0) {
        crew.emplace(
            agents::CrewOptions{
                .group = options.agent_group, .agents = options.agents, .patience = options.agent_patience},
            agents::Crew::World{.reach = {target.settings, dial, target.clock}, .stop = target.stop, .phase = phase});
        console.detail(fmt::format("sharing the load with: {}", fmt::join(crew->names(), ", ")));
    } else {
        base::allow_open_files(options.producers + options.consumers + k_other_files);
    }
    bench::RunWorld const world{.settings = target.settings,
                                .dial = dial,
                                .clock = target.clock,
                                .stop = target.stop,
                                .deadline = target.deadline,
                                .note = [&](std::string const& text) { console.note(text); },
                                .interval =
                                    [&](bench::Interval const& interval) {
                                        console.progress(progress_of(interval, load));
                                        observer.interval(interval);
                                    },
                                .phase = phase,
                                .published = observer.published,
                                .depth = [&](std::string const& queue) { return queues.depth(queue); },
                                .contents =
                                    [&](std::string const& queue) {
                                        return workload::count_contents(context, target, queue);
                                    },
                                .notice = crew ? agents::Crew::k_notice : 0s};
    auto result = crew ? bench::run(load, world, crew->share(load)) : bench::run(load, world);
    if (crew) {
        result.lost_agents = crew->lost();
        result.clock_error = crew->clock_error();
    }
    console.clear_progress();
    if (result.discarded > 0) {
        console.warn(fmt::format("consumed and discarded {} of other publishers", base::counted(result.discarded, "message")));
    }
    brokers.describe(result);
    result.client_version = base::version();
    result.settings = settings_of(options, load);
    return result;
}

void require_complete(output::Console& console, bench::Result const& result)
{
    if (result.met_foreign) {
        throw Error(ExitCode::no, "the run was cut short by a message of another publisher, which stays in its queue",
                    "Omit --queue to use a temporary queue, or add --accept foreign-messages to discard them.");
    }
    if (result.late) {
        throw Error(ExitCode::timeout, "the deadline passed before the run was complete",
                    "Allow more time with --deadline, or omit it.");
    }
    if (result.account && result.account->unreachable > 0) {
        console.warn_incomplete(fmt::format("{} may be lost: no node could count what is left in the queues",
                                            base::counted(result.account->unreachable, "message")));
    }
}

void add_bench_kind(Command command, BenchLoadOptions& options)
{
    command.add_choice("-t,--queue-type", options.queue.type,
                       {{"quorum", workload::QueueType::quorum},
                        {"classic", workload::QueueType::classic},
                        {"mirrored", workload::QueueType::mirrored},
                        {"stream", workload::QueueType::stream}},
                       "type of the temporary queues (default quorum)");
    auto const window = command.add_number("-w,--window", options.window, {.low = 1, .high = 1'000'000},
                                           "unconfirmed messages in flight per producer (default 1000)");
    command.add_flag("--no-confirm", options.no_confirm, "publish without confirms")
        .excludes(window)
        .unused_if([&options](Context& /*context*/) { return options.producers == 0; },
                   "it is for producers, and there are none");
}

void add_bench_load(Command command, BenchLoadOptions& options)
{
    auto const load = command.under("Load");
    load.add_number("-x,--producers", options.producers, {.high = k_most_producers},
                    "connections that publish (default 1)");
    load.add_number("--consumers", options.consumers, {.high = 1'000'000}, "connections that consume (default 1)");
    load.add_text("-s,--size", options.size, "SIZE",
                  "message size in bytes: 100, 16,1KiB,64KiB in turn, or 100..4KiB at random (default 100)");
    auto const rate = load.add_text(
        "-r,--rate", options.rate, "RATE",
        "messages per second of all producers together: 5000, or 0..50000 with --ramp (default: as fast as possible)");
    load.add_text("--producer-rate", options.own_rate, "RATE", "messages per second of each producer").excludes(rate);
    load.add_duration("--ramp", options.ramp, "time over which the rate increases");
    load.add_flag("--transient-messages", options.transient_messages, "publish transient messages");
    load.add_flag("--mandatory", options.mandatory, "have unroutable messages returned instead of dropped");
    auto const ack =
        load.add_number("--ack", options.ack, {.low = 1, .high = 65'535}, "messages per acknowledgement (default 100)");
    load.add_flag("--no-ack", options.no_ack, "consume without acknowledgements").excludes(ack);
    load.add_number(
        "--prefetch", options.prefetch, {.high = 65'535},
        "unacknowledged messages the broker may send ahead to each consumer; 0 for no limit (default 1000)");

    auto const queues = command.under("Queues");
    queues.add_number("--queues", options.queue.count, {.low = 1, .high = 100'000},
                      "number of queues, shared out among producers and consumers (default 1)");
    queues.add_text("--queue", options.queue.names, "QUEUE",
                    "use an existing queue, and ask if it is in use; with --queues, %d in the name stands for 1, 2, 3 ...");
    queues.add_flag("--transient", options.queue.transient, "use transient classic or mirrored queues");
    queues.add_flag("--in-turn", options.in_turn, "each producer publishes to all queues in turn, not only to one");

    auto const time = command.under("Time");
    auto const duration = time.add_duration(
        "-d,--duration", options.duration,
        fmt::format("how long to measure (default {}, or the time of --ramp)", options.usual_duration));
    time.add_number("--count", options.count, {.low = 1},
                    "publish N messages in total, however long it takes; with -x 0, consume N")
        .excludes(duration);
    time.add_duration("--warm-up", options.warm_up, "warm-up before measuring (default 1s; none with --ramp)");
    time.add_duration("--drain", options.drain,
                      "longest wait for consumers to receive the remaining messages at the end (default 1m)");
    time.add_number("--threads", options.threads, {.low = 1, .high = 1024},
                    "client threads that share the connections (default 1)");
    command.option("--warm-up")
        .unused_if(with({command.option("--count")}), "a run with --count measures from its start; use --duration");
    command.unused_if({"--size", "--rate", "--producer-rate", "--transient-messages", "--mandatory", "--in-turn"},
                      with_value(command.option("--producers"), {"0"}), "it is for producers, and there are none");
    command.unused_if({"--ack", "--no-ack", "--prefetch"}, with_value(command.option("--consumers"), {"0"}),
                      "it is for consumers, and there are none");
    command.option("--prefetch")
        .unused_if(with({command.option("--no-ack")}), "the broker ignores it without acknowledgements; omit --no-ack");
    command.option("--in-turn")
        .unused_if(without({command.option("--queues"), command.option("--queue")}),
                   "there is one queue; add --queues");
    command.option("--transient")
        .unused_if(with({command.option("--queue")}),
                   "the queue exists already; for messages, use --transient-messages");
}

} // namespace rmqha::cmd
