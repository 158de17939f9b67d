#include "cmd/cli/options.hpp"
#include "cmd/cli/orchestrator.hpp"
#include "cmd/failover/commands.hpp"
#include "cmd/failover/detect_page.hpp"

#include "base/event_log.hpp"
#include "failover/event_text.hpp"
#include "health/obstacles.hpp"
#include "health/snapshots.hpp"
#include "health/unreached.hpp"

#include <memory>

namespace rmqha::cmd {
namespace {

using base::ExitCode;

struct DetectOptions {
    bool explain = false;
};

/// Several processes at once remember one after the other, each in no time.
constexpr base::milliseconds k_lock_time{1000};

/// What controllers have seen since the last call; only failed nodes ask for it.
failover::SeenUp seen_up(DetectReport const& report)
{
    try {
        return any_failed(report) ? failover::seen_up(base::History(base::History::default_file()))
                                  : failover::SeenUp{};
    } catch (base::Error const&) { // nobody has written it, or not for us
        return {};
    }
}

/// Of several processes the first that sees a change tells it: to the others it is none.
void record_changes(Context& context, DetectReport const& report)
{
    try {
        base::History const history(base::History::default_file());
        for (auto const& event : failover::changes_in(report.sightings, report.detection.nodes, report.taken)) {
            history.append(failover::event_line(event, cluster_label(context.settings())));
        }
    } catch (base::Error const& error) {
        context.console.warn(error.what());
    }
}

ExitCode detect(Context& context, DetectOptions const& options)
{
    auto snapshot = health::take_snapshot(
        context, {.queues = false, .certificates = true, .supervisors = health::Supervisors::of_containers});
    auto const orchestrated =
        health::lacks_a_node(snapshot) ? orchestrator_facts(context, orchestrator::Depth::set) : orchestrator::Facts{};
    if (snapshot.tunnel_failure) { // nothing was seen
        warn_of_obstacles(context, orchestrated);
        fail_unless_reached(snapshot);
    }
    health::mark_replaced_nodes(snapshot, orchestrated);
    auto const& settings = context.settings();
    DetectReport report{.context = settings.context,
                        .cluster = snapshot.cluster_name,
                        .taken = snapshot.taken,
                        .took = snapshot.took,
                        .detection = health::detect(snapshot),
                        .sightings = {}};
    health::explain(report.detection, orchestrated, snapshot.reach);
    failover::SightingsFile file(failover::SightingsFile::path_for(settings.nodes));
    report.sightings =
        file.add(report.detection.nodes, snapshot.taken, context.clock.now() + k_lock_time, seen_up(report));
    for (std::string const& note : file.notes()) {
        context.console.warn(note);
    }
    record_changes(context, report);
    auto& console = context.console;
    console.answer(context.wants_table() ? detect_page(report, {.layout = console.layout(), .explain = options.explain})
                                         : detect_json(report, context.format() == output::Format::json));
    fail_unless_reached(snapshot); // what was seen is told all the same: most of all then
    if (any_failed(report)) {
        return ExitCode::no;
    }
    // Nothing is known to have failed, but not everything is known: neither yes nor no.
    return all_run(report) ? ExitCode::ok : ExitCode::partial;
}

} // namespace

void add_failover_detect(Command failover)
{
    auto const options = std::make_shared<DetectOptions>();
    auto const command =
        failover.add_command("detect", "Show which nodes are down, silent, cut off or in maintenance, and since when");
    command.add_flag("--explain", options->explain, "show the result of each check, and what the other nodes report");
    command.set_examples(
        {{"rmqha failover detect", "exits 0 if all nodes run, 1 if one has failed, 3 if some data is missing"},
         {"rmqha failover detect --explain", "show the evidence"},
         {"rmqha failover detect --format json | jq -r '.nodes[] | select(.failed).name'",
          "list the failed nodes, for scripts"}});
    command.option("--explain")
        .unused_if(with_value(command.option("--format"), {"json", "ndjson", "prometheus"}), "it is for the table");
    command.set_action({needs::k_probing, Effect::reads, Scope::nodes}, detect, options);
}

} // namespace rmqha::cmd
