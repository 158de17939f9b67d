#include "cmd/bench/commands.hpp"
#include "cmd/bench/existing_queues.hpp"
#include "cmd/bench/load.hpp"
#include "cmd/bench/stress_page.hpp"
#include "cmd/cli/drill_question.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/cli/scope.hpp"

#include "base/error.hpp"
#include "base/units.hpp"
#include "bench/verdict.hpp"
#include "workload/usage.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <thread>

namespace rmqha::cmd {

using base::ExitCode;
using namespace std::chrono_literals;

namespace {

struct StressOptions {
    BenchLoadOptions load;
    std::vector<std::string> faults;
    base::milliseconds fault_every = 1min;
    base::milliseconds fault_hold = 10s;
    std::vector<std::string> assertions;
    std::optional<double> growth_max;

    StressOptions() { load.usual_duration = "10m"; }
};

/// Looks at what is used, on a thread of its own, until the load is over.
class Watch {
public:
    explicit Watch(Context& context)
        : m_clock(context.clock),
          m_usage({context.settings(), context.credentials(), context.clock, m_over}),
          m_thread([this] { run(); })
    {
    }
    Watch(Watch const&) = delete;
    Watch& operator=(Watch const&) = delete;
    ~Watch() { end(); }

    workload::UsageSampler const& end()
    {
        m_over.request();
        if (m_thread.joinable()) {
            m_thread.join();
        }
        return m_usage;
    }

private:
    void run()
    {
        try {
            for (;;) {
                m_clock.sleep_until(m_clock.now() + k_pause, m_over);
                m_usage.look();
            }
        } catch (base::Interrupted const&) { // it is over
        }
    }

    static constexpr auto k_pause = 5s; // as often as nodes count what they use

    base::Clock& m_clock;
    base::Stop m_over;
    workload::UsageSampler m_usage;
    std::thread m_thread;
};

/// In words, what has grown by more than it may, or is not known.
std::vector<std::string> grown(workload::UsageSampler const& usage, double growth_max)
{
    auto grown = bench::grown_memory(usage.usages(), growth_max);
    if (std::ranges::all_of(usage.usages(),
                            [](auto const& one) { return one.who == workload::UsageSampler::k_client; })) {
        grown.push_back(fmt::format("memory use of the nodes is not known: {}",
                                    usage.problem().empty() ? "the run was too short" : usage.problem()));
    }
    return grown;
}

/// The options, and whether they fit each other.
void check(StressOptions const& options)
{
    check(options.load);
    auto const duration = duration_of(options.load);
    if (!options.faults.empty() && !options.load.count && duration <= options.fault_every) {
        throw base::Error(ExitCode::usage,
                          fmt::format("the load lasts {}, but the first fault comes after {}",
                                      base::format_duration(duration), base::format_duration(options.fault_every)),
                          "Use a longer --duration or a shorter --fault-every.");
    }
}

ExitCode stress(Context& context, StressOptions const& options)
{
    check(options);
    std::vector<bench::Assertion> assertions;
    for (auto const& text : options.assertions) {
        assertions.push_back(bench::parse_assertion(text));
    }
    auto const kinds = named_faults(context, options.faults);
    auto& console = context.console;
    if (!kinds.empty()) {
        require_within_fence(context, "");
    }
    if (!kinds.empty() &&
        !agree_to_step(context, {.question = breaking_question(
                                     context, fmt::format("break a node of the cluster every {}",
                                                          base::format_duration(options.fault_every)))})) {
        console.note("no fault was injected");
        return ExitCode::no;
    }
    auto load = options.load;
    drill::BystanderOptions bystanders{.accepted = context.accepted()};
    for (auto const& queue : agree_on_existing_queues(context, workload::target_of(context), load)) {
        if (load.consumers > 0) { // else what others have there is to stay
            bystanders.own.emplace(context.settings().vhost, queue);
        }
    }
    StressReport report;
    Watch watch(context);
    drill::RandomFaults faults(
        context, {.kinds = kinds, .every = options.fault_every, .hold = options.fault_hold, .bystanders = bystanders},
        runner_for_faults(context, kinds));
    auto const target = workload::target_of(context);
    // What is left can be read from all nodes once no fault is there any more.
    report.result = run_load(context, target, load, {.published = [&] { faults.end(); }});
    auto const& usage = watch.end();
    report.usages = usage.usages();
    report.faults = faults.faults();
    report.losses = faults.losses();
    answer(context, stress_page(report, console.layout()), with_changed(context, stress_json(report), true));
    auto failures = bench::broken_assertions(report.result, assertions);
    if (options.growth_max) {
        auto const more = grown(usage, *options.growth_max);
        failures.insert(failures.end(), more.begin(), more.end());
    }
    bool const unbroken = !kinds.empty() && report.faults.empty() && faults.problem().empty();
    if (unbroken && !context.stop.requested() && !report.result.met_foreign) { // --count may be done at any time
        failures.emplace_back("the load ended before the first fault");
    }
    for (auto const& failure : failures) {
        console.error(failure, "");
    }
    context.stop.throw_if_requested();
    require_complete(console, report.result);
    return !failures.empty() ? ExitCode::no : faults.problem().empty() ? ExitCode::ok : ExitCode::partial;
}

} // namespace

void add_bench_stress(Command bench)
{
    auto const options = std::make_shared<StressOptions>();
    auto const sub = bench.add_command(
        "stress", "Run a long load, optionally with random faults, and watch for memory and descriptor leaks");
    add_bench_kind(sub, options->load);
    add_bench_load(sub, options->load);
    auto const faults = sub.under("Faults");
    auto const fault = faults
                           .add_text("--fault", options->faults, fmt::format("{}", fmt::join(fault_words(), "|")),
                                     "break random nodes in these ways, one at a time (default none)")
                           .delimiter(',');
    faults.add_duration("--fault-every", options->fault_every, "time between recovery and the next fault (default 1m)")
        .needs(fault);
    faults.add_duration("--fault-hold", options->fault_hold, "how long a node stays broken (default 10s)").needs(fault);
    add_accepted_losses(faults, {k_foreign_messages_key});
    auto const verdict = sub.under("Checks");
    verdict.add_text("--assert", options->assertions, "CONDITION",
                     "exit with 1 unless this is true: p99<20ms, lost==0, publish_gap<30s; repeat for more");
    verdict.add_percent("--growth-max", options->growth_max,
                        "exit with 1 if the memory of this client or a node grows by more than this");
    sub.set_examples(
        {{"rmqha bench stress -x 4 --consumers 4 --rate 2000 -d 8h --growth-max 50%", "check for leaks overnight"},
         {"rmqha bench stress --fault kill,pause,partition -d 1h --assert lost==0",
          "break a node every minute, and check that no message is lost"}});
    sub.set_action({needs::k_load | Need::hosts, Effect::changes_at_once, Scope::vhost}, stress, options);
}

} // namespace rmqha::cmd
