#include "cmd/cli/differences.hpp"
#include "cmd/cli/environment_files.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/cli/zones.hpp"
#include "cmd/failover/can_stop_page.hpp"
#include "cmd/failover/commands.hpp"

#include "base/broker_tool.hpp"
#include "health/named_node.hpp"
#include "health/snapshots.hpp"
#include "health/unreached.hpp"
#include "maintenance/brokers.hpp"
#include "queues/listing.hpp"
#include "safety/observation.hpp"
#include "safety/zone_loss.hpp"
#include "session/connection.hpp"

#include <algorithm>
#include <memory>

namespace rmqha::cmd {
namespace {

using base::ExitCode;
using safety::Verdict;

/// Listing ten thousand queues takes longer than a question of health, and with a node that hangs ten seconds more.
constexpr base::milliseconds k_can_stop_time = std::chrono::seconds(20);

struct CanStopOptions {
    std::vector<std::string> nodes;
    std::vector<std::string> zones;
    safety::StopQuestion question;
    std::vector<std::string> environments;
    std::size_t limit = 10;
};

/// What one of the broker's tools prints on a node that runs. Of a cluster that `cluster up` made they are at hand.
std::optional<std::string> ask_local_node(Context& context, health::Snapshot const& snapshot,
                                          std::vector<std::string> const& argv)
{
    if (snapshot.running.empty() || !runs_local_cluster(context)) {
        return std::nullopt;
    }
    try {
        runner::Job const job{.argv = argv, .input = {}, .deadline = context.deadline(k_can_stop_time)};
        auto const told = make_runner(context)->run(*snapshot.running.begin(), job, context.stop);
        return told.status == 0 ? std::optional(told.output) : std::nullopt;
    } catch (base::Error const& error) { // then it is not known, and the answer says so
        context.console.detail(error.what());
        return std::nullopt;
    }
}

/// Without the management statistics no other place has them, up to RabbitMQ 3.10.
void ask_for_stream_members(Context& context, health::Snapshot& snapshot)
{
    if (!snapshot.queues) {
        return;
    }
    for (health::Queue& queue : *snapshot.queues) {
        if (!queues::lacks_members(queue)) {
            continue;
        }
        auto const told = ask_local_node(
            context, snapshot,
            base::tool_argv({"rabbitmq-streams", "-q", "stream_status", "--formatter", "json", "--vhost", queue.vhost},
                            {queue.name}));
        if (!told || !safety::read_stream_status(*told, queue)) {
            return; // nor would it be of the next one
        }
    }
}

bool depends_on_partition_handling(safety::Survival const& survival, std::vector<safety::StopAnswer> const& answers)
{
    auto const open = [](std::vector<safety::Objection> const& objections) {
        return std::ranges::any_of(objections, [](safety::Objection const& one) {
            return one.code == safety::k_partition_handling && one.severity == health::Severity::unknown;
        });
    };
    return std::ranges::any_of(survival.losses, open, &safety::Survival::Loss::objections) ||
           std::ranges::any_of(answers, open, &safety::StopAnswer::objections);
}

/// Which nodes are asked about, each set of them on its own.
std::vector<std::set<std::string>> chosen_nodes(health::Snapshot const& snapshot, zones::Layout const& layout,
                                                CanStopOptions const& options)
{
    std::vector<std::set<std::string>> chosen;
    if (options.nodes.empty() && options.zones.empty()) {
        for (health::Node const& node : snapshot.nodes) {
            std::set<std::string> const alone{node.label()};
            if (std::ranges::find(chosen, alone) == chosen.end()) { // two addresses may lead to one node
                chosen.push_back(alone);
            }
        }
        return chosen;
    }
    chosen.emplace_back();
    for (std::string const& zone : options.zones) {
        chosen.front().merge(zones::nodes_in(layout, zone));
    }
    for (std::string const& word : options.nodes) {
        chosen.front().insert(health::named_node(snapshot, word).label());
    }
    return chosen;
}

void judge(CanStopReport& report, safety::StopFacts const& facts, zones::Layout const& layout,
           CanStopOptions const& options, std::set<std::string> const& accepted)
{
    auto question = options.question;
    question.accepted_losses = accepted;
    question.ends_containers = true;
    report.answers.clear();
    for (auto const& nodes : chosen_nodes(facts.snapshot, layout, options)) {
        question.nodes = nodes;
        report.answers.push_back(safety::zone_answer_of(facts, question, layout));
    }
    report.survival = safety::survival_of(facts, options.question);
}

ExitCode can_stop(Context& context, CanStopOptions const& options)
{
    auto const start = context.clock.now();
    auto const deadline = deadline_after_login(context, k_can_stop_time); // a password is first on standard input
    auto collecting = health::collect_options(context, {.extends = true});
    std::vector<audit::Environment> environments;
    for (auto const& path : options.environments) {
        environments.push_back(read_environment(context, path, deadline));
    }
    collecting.deadline = deadline - health::k_last_words;
    collecting.counts_clients = true;
    auto const taken = context.clock.wall();
    auto facts = safety::collect_stop_facts(collecting, context.transport(), context.stop);
    fail_unless_reached(facts.snapshot);
    facts.partition_handling = audit::partition_handling(environments);
    ask_for_stream_members(context, facts.snapshot);

    CanStopReport report{.context = context.settings().context,
                         .cluster = facts.snapshot.cluster_name,
                         .taken = taken,
                         .each = options.nodes.empty() && options.zones.empty(),
                         .strict = options.question.strict,
                         .answers = {},
                         .survival = {},
                         .limit = options.limit,
                         .reach = health::reach_of(context)};
    auto const layout = options.zones.empty() ? zones::Layout{} : zone_locator(context)(facts.snapshot);
    std::vector<safety::StopQuestion> stops;
    for (auto const& nodes : chosen_nodes(facts.snapshot, layout, options)) {
        stops.push_back({.nodes = nodes});
    }
    auto const half = std::chrono::floor<base::milliseconds>(collecting.deadline - context.clock.now()) / 2;
    safety::add_uses(context, facts, stops, {.timeout = half, .wait = std::min(half, safety::UseQuery{}.wait)});
    judge(report, facts, layout, options, context.accepted());
    if (!facts.partition_handling && !facts.snapshot.running.empty() && has_runner(context) &&
        depends_on_partition_handling(report.survival, report.answers)) {
        facts.partition_handling = maintenance::ask_for_partition_handling(
            *make_runner(context, known_nodes(context).names), *facts.snapshot.running.begin(),
            context.deadline(k_can_stop_time), context.stop);
        judge(report, facts, layout, options, context.accepted());
    }
    for (auto& one : report.answers) {
        health::make_typed(one.objections, report.reach);
    }
    report.took = context.clock.now() - start;
    auto& console = context.console;
    console.answer(context.wants_table() ? can_stop_page(report, console.layout())
                                         : can_stop_json(report, context.format() == output::Format::json));
    auto const verdict = verdict_of(report);
    return verdict == Verdict::yes ? ExitCode::ok : verdict == Verdict::no ? ExitCode::no : ExitCode::partial;
}

} // namespace

void add_failover_can_stop(Command failover)
{
    auto const options = std::make_shared<CanStopOptions>();
    auto const command = failover.add_command(
        "can-stop", "Check whether nodes can be stopped now, and which queues would lose their majority");
    command.add_text("node", options->nodes, "NODE",
                     "node to stop: Erlang name, host, or host:port; several nodes are stopped together (default: each "
                     "node on its own)");
    command.add_text("--zone", options->zones, "ZONE", "check all nodes of this zone together; repeat for more");
    command.add_flag("--strict", options->question.strict,
                     "also treat queues without replicas as a reason not to stop");
    add_accepted_losses(command);
    command.add_number("--replica-lag-max", options->question.lag_max, {.low = 0},
                       "log entries a member may lag behind its leader and still count (default 100000)");
    add_environment_option(command, options->environments);
    command.add_number("--limit", options->limit, {.low = 1, .high = 1'000'000},
                       "queues to list per problem (default 10); JSON lists all");
    command.set_examples(
        {{"rmqha failover can-stop rabbit@b", "exits 0 for yes, 1 for no, 3 if not all data was available"},
         {"rmqha failover can-stop rabbit@b rabbit@c", "both nodes at the same time"},
         {"rmqha failover can-stop --zone eu-1a", "all nodes of a zone"},
         {"rmqha failover can-stop", "each node on its own"},
         {"until rmqha failover can-stop b >/dev/null; do sleep 10; done",
          "wait before the next node of a rolling restart"}});
    command.option("--limit").unused_if(with_value(command.option("--format"), {"json", "ndjson"}), "JSON lists all");
    command.set_action({needs::k_hosts, Effect::reads, Scope::nodes}, can_stop, options);
}

} // namespace rmqha::cmd
