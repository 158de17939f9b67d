#include "cmd/bench/commands.hpp"
#include "cmd/bench/existing_queues.hpp"
#include "cmd/bench/html.hpp"
#include "cmd/bench/load.hpp"
#include "cmd/bench/result_page.hpp"
#include "cmd/cli/differences.hpp"
#include "cmd/cli/options.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "bench/result_json.hpp"
#include "bench/verdict.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <fstream>

namespace rmqha::cmd {

using base::Error;
using base::ExitCode;

namespace {

struct RunOptions {
    BenchLoadOptions load;
    std::vector<std::string> assertions;
    std::optional<std::string> baseline;
    double tolerance = 0.1;
    std::optional<std::string> csv;
    std::optional<std::string> report;
};

/// What the result is held against, read before the load begins.
struct Demands {
    std::vector<bench::Assertion> assertions;
    std::optional<bench::Result> baseline;
};

Demands demands_of(RunOptions const& options)
{
    Demands demands;
    for (auto const& text : options.assertions) {
        demands.assertions.push_back(bench::parse_assertion(text));
    }
    if (options.baseline) {
        auto const text = base::read_file(*options.baseline, ExitCode::data);
        if (!text) {
            throw Error(ExitCode::data, fmt::format("--baseline: no such file \"{}\"", *options.baseline),
                        "Create one with: " + base::command("rmqha bench run --format json > FILE"));
        }
        demands.baseline = bench::read_result(*text, *options.baseline);
    }
    return demands;
}

/// A line for each second, there for others to read as soon as it is over.
class Lines {
public:
    /// Throws as require_written().
    Lines(std::optional<std::string> const& path, output::Console& console)
        : m_path(path.value_or("")), m_console(console)
    {
        if (path) {
            m_file.open(m_path, std::ios::trunc);
            m_file << bench::csv_heading() << std::flush;
            require_written();
        }
    }
    /// A run is worth more than its lines: when one cannot be written, it is the last.
    void add(bench::Interval const& interval)
    {
        if (m_file.is_open() && m_file) {
            m_file << bench::csv_line(interval) << std::flush;
            if (!m_file) {
                m_console.warn_incomplete(fmt::format("\"{}\": writing failed; the run continues", m_path));
            }
        }
    }
    /// Throws Error(unavailable) when a line could not be written.
    void require_written() const
    {
        if (!m_file) {
            throw Error(ExitCode::unavailable, fmt::format("\"{}\": cannot write", m_path),
                        "Check that the directory exists, that you may write to it, and that the disk is not full.");
        }
    }

private:
    std::string const m_path;
    output::Console& m_console;
    std::ofstream m_file;
};

/// What the result fails at, each in words.
std::vector<std::string> failures_of(bench::Result const& result, Demands const& demands, double tolerance)
{
    auto failures = bench::broken_assertions(result, demands.assertions);
    if (demands.baseline) {
        auto const worse = bench::regressions(result, *demands.baseline, tolerance);
        failures.insert(failures.end(), worse.begin(), worse.end());
    }
    return failures;
}

ExitCode run(Context& context, RunOptions const& options)
{
    check(options.load);
    auto const demands = demands_of(options);
    if (options.report) {
        base::require_writable(*options.report);
    }
    auto& console = context.console;
    Lines lines(options.csv, console);
    auto load = options.load;
    agree_on_existing_queues(context, workload::target_of(context), load);
    auto const target = workload::target_of(context); // the question does not count towards its deadline
    auto const result =
        run_load(context, target, load, {.interval = [&](bench::Interval const& interval) { lines.add(interval); }});
    answer(context, bench_page(result, console.layout()), with_changed(context, bench::result_json(result), true));
    if (options.report) {
        auto const name = options.load.queue.names.value_or(std::string(to_string(options.load.queue.type)));
        base::write_file(*options.report, bench_html({{name, {result}}}), 0644);
    }
    if (demands.baseline) {
        for (auto const& name : bench::differing_settings(result, *demands.baseline)) {
            console.warn(fmt::format("the baseline was measured with a different {}", name));
        }
    }
    auto const failures = failures_of(result, demands, options.tolerance);
    for (auto const& failure : failures) {
        console.error(failure, "");
    }
    for (auto const& agent : result.lost_agents) {
        console.error(fmt::format("agent {}: its last data is missing from the result", agent), "");
    }
    context.stop.throw_if_requested();
    require_complete(console, result);
    lines.require_written();
    if (!result.lost_agents.empty()) {
        return ExitCode::partial;
    }
    return failures.empty() ? ExitCode::ok : ExitCode::no;
}

} // namespace

void add_bench_run(Command bench)
{
    auto const options = std::make_shared<RunOptions>();
    auto const sub = bench.add_command("run", "Publish and consume; measure rates, latencies and losses");
    add_bench_kind(sub, options->load);
    add_bench_load(sub, options->load);
    auto const machines = sub.under("Several hosts");
    auto const agents = machines.add_number("--agents", options->load.agents, {.low = 1, .high = 1000},
                                            "share the load among N \"rmqha bench agent\" processes, one per host");
    machines.add_text("--group", options->load.agent_group, "NAME", "use only agents of this group").needs(agents);
    machines.add_duration("--wait", options->load.agent_patience, "longest wait for the agents (default 30s)")
        .needs(agents);
    auto const verdict = sub.under("Checks and reports");
    verdict.add_text("--assert", options->assertions, "CONDITION",
                     "exit with 1 unless this is true: p99<20ms, rate>20000, lost==0, publish_gap<1s; repeat for more");
    auto const baseline =
        verdict.add_text("--baseline", options->baseline, "FILE",
                         "exit with 1 if the result is worse than this earlier one, saved with --format json");
    verdict
        .add_percent("--tolerance", options->tolerance,
                     "how much worse than the baseline the result may be (default 10%)")
        .needs(baseline);
    verdict.add_text("--csv", options->csv, "FILE", "also write a line for each second to this file");
    verdict.add_text("--report", options->report, "FILE", "write a report with charts to this HTML file");
    add_accept(sub, {k_foreign_messages_key}, "let the load discard the messages of other publishers in --queue");
    sub.set_examples({{"rmqha bench run", "one producer and one consumer on a quorum queue, as fast as possible"},
                      {"rmqha bench run -t classic --no-confirm --no-ack -x 4 --consumers 4 --queues 4",
                       "measure without confirms and acknowledgements"},
                      {"rmqha bench run --rate 5000 --duration 10m --assert 'p99<20ms' --assert lost==0",
                       "keep a steady load and set limits, for example during a rolling restart"},
                      {"rmqha bench run --rate 0..50000 --ramp 60s", "find the rate at which latency rises"},
                      {"rmqha bench run --agents 3 -x 12 --consumers 12 --queues 12",
                       "share the load among three hosts that each run: rmqha bench agent"},
                      {"rmqha bench run --format json > before.json; rmqha bench run --baseline before.json",
                       "compare before and after a change"}});
    sub.set_action({needs::k_load, Effect::changes_at_once, Scope::vhost}, run, options);
}

} // namespace rmqha::cmd
