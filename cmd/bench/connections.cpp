#include "bench/connections.hpp"

#include "cmd/bench/commands.hpp"
#include "cmd/bench/connections_page.hpp"
#include "cmd/cli/options.hpp"

#include "base/error.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "output/json.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <fstream>
#include <future>
#include <utility>

namespace rmqha::cmd {

using base::Error;
using base::ExitCode;
using namespace std::chrono_literals;

namespace {

constexpr std::size_t k_files_beside = 256;
constexpr auto k_memory_time = 10s; ///< with nodes that count their memory: they look at every process
constexpr auto k_hurry = 2s;        ///< the same after a stop or the deadline

struct ConnectionsOptions {
    std::size_t count = 1000;
    int parallel = 32;
    std::uint32_t rate = 0;
    std::uint32_t churn = 0;
    base::milliseconds hold = 10s;
    std::vector<std::string> assertions;
};

/// Says beforehand what cannot go well.
void warn_of_limits(Context& context, std::size_t count, workload::Nodes const& brokers)
{
    auto const& addresses = context.settings().nodes;
    auto const each = count / addresses.size();
    std::uint64_t low = 0;
    std::uint64_t high = 0;
    if (std::ifstream("/proc/sys/net/ipv4/ip_local_port_range") >> low >> high && each > high - low) {
        context.console.warn(fmt::format(
            "this host has {} outgoing ports (net.ipv4.ip_local_port_range), but each node gets {} connections",
            base::format_count(high - low + 1), base::format_count(each)));
    }
    for (auto const& [name, node] : brokers.nodes) {
        if (node.free_files && each > *node.free_files) {
            context.console.warn(
                fmt::format("{} can open only {} more files, but may get {} connections (check \"ulimit -n\" there)",
                            name, base::format_count(*node.free_files), base::format_count(each)));
        }
    }
}

std::string progress_of(bench::ConnectionsResult const& result, ConnectionsOptions const& options)
{
    auto text = fmt::format("{} of {} open", base::format_count(result.open), base::format_count(result.wanted));
    if (result.held > base::Duration::zero()) {
        text +=
            fmt::format(", held {} of {}", base::format_duration(std::chrono::floor<std::chrono::seconds>(result.held)),
                        base::format_duration(options.hold));
    } else {
        text += fmt::format(", {:.0f}/s", result.opening_rate());
    }
    auto const add = [&](std::uint64_t count, std::string_view what) {
        text += count > 0 ? fmt::format(", {} {}", base::format_count(count), what) : "";
    };
    add(result.closed, "closed and reopened");
    add(result.missing, "lost and not reopened yet");
    return text;
}

/// Opens and holds the connections for as long as asked, or until a stop.
class Run {
public:
    Run(Context& context, ConnectionsOptions const& options)
        : m_context(context),
          m_options(options),
          m_deadline(context.settings().deadline ? context.deadline(*context.settings().deadline) : base::k_never),
          m_connections({.count = options.count,
                         .parallel = options.parallel,
                         .rate = static_cast<double>(options.rate),
                         .churn = static_cast<double>(options.churn)},
                        context.settings(),
                        client::make_dial(context.settings(), context.credentials(), "bench connections"),
                        context.clock)
    {
    }

    void finish(ConnectionsReport& report)
    {
        tend_until([this] { return m_connections.tried_all(); });
        if (m_options.hold > 0ms && !m_context.stop.requested()) {
            m_context.console.note(fmt::format("{} connections are open; holding them for {}",
                                               base::format_count(m_connections.result().open),
                                               base::format_duration(m_options.hold)));
        }
        m_connections.hold();
        auto const end = m_context.clock.now() + m_options.hold;
        tend_until([&] { return m_context.clock.now() >= end; });
        report.result = m_connections.result();
        report.with = ask_nodes();
        m_context.console.progress("closing connections");
        m_connections.close();
    }

private:
    template <typename Done>
    void tend_until(Done const& done)
    {
        constexpr auto k_turn = 100ms;
        while (!done() && !m_context.stop.requested() && m_context.clock.now() < m_deadline) {
            m_connections.tend(m_context.clock.now() + k_turn);
            auto const result = m_connections.result();
            if (bool const missing = result.missing > 0; std::exchange(m_missing, missing) != missing) {
                m_context.console.note(missing ? "connections were lost; reopening them"
                                               : "all connections are open again");
            }
            m_context.console.progress(progress_of(result, m_options));
        }
    }

    /// While the connections are kept; after a stop too.
    workload::Nodes ask_nodes()
    {
        m_context.console.progress("querying the nodes' memory use");
        auto const now = m_context.clock.now();
        auto const by = m_context.stop.requested() ? now + k_hurry : std::max(now + k_hurry, m_deadline);
        auto nodes = std::async(std::launch::async, [this, by, now] {
            return workload::ask_nodes(m_context, m_never, std::min(now + k_memory_time, by));
        });
        while (nodes.wait_for(0s) != std::future_status::ready) {
            m_connections.tend(m_context.clock.now() + 10ms);
        }
        return nodes.get();
    }

    Context& m_context;
    ConnectionsOptions const& m_options;
    base::Stop const m_never;
    base::TimePoint const m_deadline;
    bench::Connections m_connections;
    bool m_missing = false; ///< some are, as was told last
};

ExitCode open_connections(Context& context, ConnectionsOptions const& options)
{
    auto& console = context.console;
    std::vector<bench::Assertion> assertions;
    for (auto const& text : options.assertions) {
        assertions.push_back(bench::parse_assertion(text, bench::connections_vocabulary()));
    }
    base::allow_open_files(options.count + static_cast<std::size_t>(options.parallel) + k_files_beside);
    context.credentials(); // may ask for a password
    console.progress("querying the nodes' memory use");
    ConnectionsReport report;
    auto const time = context.settings().deadline;
    report.before = workload::ask_nodes(
        context, context.stop,
        context.clock.now() + std::min<base::Duration>(k_memory_time, time.value_or(2 * k_memory_time) / 2));
    warn_of_limits(context, options.count, report.before);
    Run(context, options).finish(report);
    console.clear_progress();
    report.client = base::own_usage();
    console.answer(context.wants_table() ? connections_page(report, console.layout())
                                         : output::to_text(with_changed(context, connections_json(report), false),
                                                           context.format() == output::Format::json));
    auto const& result = report.result;
    auto const broken =
        bench::broken_assertions(assertions, [&](auto const& name) { return bench::figure_of(result, name); });
    for (auto const& text : broken) {
        console.error(text, "");
    }
    context.stop.throw_if_requested();
    if (result.held < options.hold) {
        throw Error(ExitCode::timeout, "the deadline passed before the --hold time was over",
                    "Allow more time with --deadline, or omit it.");
    }
    if (!broken.empty()) {
        return ExitCode::no;
    }
    return result.opened == options.count && result.missing == 0 ? ExitCode::ok : ExitCode::partial;
}

} // namespace

void add_bench_connections(Command bench)
{
    auto const options = std::make_shared<ConnectionsOptions>();
    auto const command =
        bench.add_command("connections", "Measure how fast connections open, how many fail, and what they cost");
    command.add_number("-c,--count", options->count, {.low = 1, .high = 1'000'000},
                       "number of connections (default 1000)");
    command.add_number("-r,--rate", options->rate, {.low = 1, .high = 1'000'000},
                       "connection attempts per second (default: as fast as possible)");
    command.add_number("--parallel", options->parallel, {.low = 1, .high = 1000},
                       "connection attempts in parallel (default 32)");
    command.add_duration("-d,--hold", options->hold, "how long to hold the connections once open (default 10s)");
    command.add_number("--churn", options->churn, {.low = 1, .high = 100'000},
                       "connections to close and reopen per second meanwhile (default none)");
    command.add_text("--assert", options->assertions, "CONDITION",
                     "exit with 1 unless this is true: p99<50ms, rate>500, lost==0; repeat for more");
    command.set_examples(
        {{"rmqha bench connections", "measure the cost of a thousand connections"},
         {"rmqha bench connections -c 10000 --hold 5m",
          "restart a node meanwhile, and see how long reconnecting takes"},
         {"rmqha bench connections -c 500 --churn 100 --hold 1m", "simulate clients that connect for every message"}});
    command.option("--churn").unused_if(with_value(command.option("--hold"), {"0s"}), "no connection is held");
    command.set_action({needs::k_load, Effect::changes_at_once, Scope::vhost}, open_connections, options);
}

} // namespace rmqha::cmd
