#include "cmd/cli/drill_question.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/cli/zones.hpp"
#include "cmd/failover/commands.hpp"
#include "cmd/failover/drill_page.hpp"

#include "base/advice.hpp"
#include "base/file.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "drill/queue.hpp"
#include "drill/remains.hpp"
#include "drill/round.hpp"
#include "drill/target.hpp"
#include "drill/verdict.hpp"
#include "drill/zone.hpp"
#include "session/management.hpp"
#include "workload/contents.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <memory>
#include <optional>
#include <span>

namespace rmqha::cmd {

using base::Error;
using base::ExitCode;
using namespace std::chrono_literals;

namespace {

struct DrillOptions {
    std::vector<std::string> faults;
    drill::TargetOptions target;
    std::optional<std::string> zone;
    std::optional<int> rounds;
    drill::QueueOptions queue;
    drill::RoundOptions round;
    drill::Limits limits;
    bool no_confirm = false;
    bool no_mandatory = false;
    bool transient_messages = false;
    std::string report;

    DrillOptions()
    {
        auto& publish = round.load.publish;
        publish.rate = 200;
        publish.confirm_timeout = 5s;
        publish.nack_timeout = 1min;
    }
};

std::vector<drill::FaultKind> faults_of(Context& context, DrillOptions const& options)
{
    auto faults = named_faults(context, options.faults);
    if (!options.target.exec.empty()) {
        faults.push_back(drill::FaultKind::command);
    }
    return faults.empty() ? std::vector{drill::FaultKind::kill} : faults;
}

/// What can be known before anything is asked of the cluster.
void check(DrillOptions const& options)
{
    if (options.queue.transient && options.queue.type == workload::QueueType::quorum) {
        throw Error(ExitCode::usage, "--transient: a quorum queue is always durable", "Add --queue-type classic.");
    }
    if (!options.report.empty()) {
        base::require_writable(options.report);
    }
}

std::string await_leader(Context& context, drill::Queue const& queue)
{
    for (auto const deadline = context.clock.now() + 30s; context.clock.now() < deadline;
         context.clock.sleep_until(context.clock.now() + 200ms, context.stop)) {
        if (auto leader = queue.leader(); !leader.empty()) {
            return leader;
        }
    }
    throw Error(ExitCode::unavailable, "cannot find out which node leads the queue",
                "Check the health of the cluster: " + base::command("rmqha monitor status"));
}

/// Empty without --zone. Asked before each round: a pod may come back in another zone.
std::vector<std::string> zone_nodes(Context& context, DrillOptions const& options, drill::Target const& target)
{
    return options.zone ? drill::zone_to_break(zone_locator(context)(target.cluster()), *options.zone)
                        : std::vector<std::string>{};
}

/// For a zone: led there, and with a member on every node, because the broker might put two of three into that zone.
drill::QueueOptions drill_queue_for(drill::QueueOptions queue, health::Snapshot const& cluster,
                                    std::vector<std::string> const& zone)
{
    for (std::size_t i = 0; i < cluster.nodes.size() && !zone.empty(); ++i) {
        queue.members = cluster.nodes.size();
        if (!cluster.nodes[i].address.empty() && std::ranges::count(zone, cluster.nodes[i].name) > 0) {
            queue.leader = i;
        }
    }
    return queue;
}

drill::RoundResult run_round(Context& context, session::Management& api, DrillOptions const& options,
                             drill::Target& target, drill::FaultKind kind, std::string const& what)
{
    drill::Remains remains(context);
    auto nodes = zone_nodes(context, options, target);
    auto queue_options = drill_queue_for(options.queue, target.cluster(), nodes);
    auto const harmless = nodes.empty() ? target.harmless_nodes(kind) : std::vector<std::string>{};
    if (nodes.empty()) {
        queue_options.leader = target.leader_for(harmless);
    }
    drill::Queue const queue(context, api, queue_options);
    remains.set({queue.left_behind()});
    auto round = options.round;
    round.deadline = context.deadline(base::milliseconds::max());
    round.load.queue = queue.name();
    round.load.nodes = context.settings().nodes.size();
    round.load.persistent = !options.transient_messages;
    auto& publish = round.load.publish;
    publish.confirms = !options.no_confirm;
    publish.mandatory = !options.no_mandatory && !options.no_confirm;
    publish.blocked_timeout = context.settings().blocked_timeout;
    publish.connection_attempts = 0;
    publish.retry_delay = 200ms;
    if (kind == drill::FaultKind::pause) {
        round.patience = std::min<base::milliseconds>(round.patience, drill::k_longest_pause);
    }
    auto const leader = await_leader(context, queue);
    if (nodes.empty()) {
        nodes = {target.choose(leader, harmless)};
    }
    auto const node = fmt::format("{}", fmt::join(nodes, ", "));
    std::vector<base::Advice> while_broken;
    for (auto const& one : nodes) {
        while_broken.push_back(drill::broken_behind(kind, one));
    }
    while_broken.push_back(queue.left_behind());
    auto& console = context.console;
    console.note(fmt::format("{}: {} of {}", what, to_string(kind), node));
    auto const fault = target.fault(kind, nodes);
    drill::RoundObserver observer{
        .note = [&](auto const& text) { console.warn(text); },
        .progress = [&](auto const& text) { console.progress(what + ", " + text); },
        .broken = [&](bool broken) { remains.set(broken ? while_broken : std::vector{queue.left_behind()}); },
        .leader = {},
        .before_fault = [&] { target.bystanders().admit(kind, nodes); },
        .contents = [&] { return workload::count_contents(context, workload::target_of(context), queue.name()); }};
    if (std::ranges::count(nodes, leader) > 0) {
        observer.leader = [&] { return queue.leader(); };
    }
    drill::Memory const memory;
    auto result =
        drill::run_round(*fault, drill::make_connect(context, memory), round, observer, context.clock, context.stop);
    console.clear_progress();
    result.fault = kind;
    result.node = node;
    result.zone = options.zone.value_or("");
    return result;
}

void answer(Context& context, DrillReport const& report)
{
    auto& console = context.console;
    answer(context, drill_page(report, console.layout()),
           with_changed(context, drill_json(report), !report.rounds.empty()));
}

/// The verdict on the rounds there are, written out; one of fewer rounds than there were to be has not passed.
base::ExitCode conclude(Context& context, DrillOptions const& options, DrillReport& report, std::size_t rounds)
{
    report.broken_limits = drill::broken_limits(report.rounds, options.limits);
    report.doubt = drill::doubt_of(report.rounds, options.limits);
    if (report.rounds.size() < rounds) {
        report.broken_limits.push_back(
            fmt::format("only {} of {} rounds were completed", report.rounds.size(), rounds));
    }
    std::optional<Error> unwritten; // neither the page nor the answer is lost with the other
    try {
        if (!options.report.empty()) {
            base::write_file(options.report, drill_html(report), 0644);
        }
    } catch (Error const& error) {
        unwritten = error;
    }
    answer(context, report);
    if (unwritten) {
        throw *unwritten;
    }
    return report.passed() ? ExitCode::ok : report.broken_limits.empty() ? ExitCode::partial : ExitCode::no;
}

/// Before the question: throws Error(no) if one of the faults would have to cost others messages that were not
/// accepted.
void check_bystanders(Context& context, drill::Target& target, std::span<drill::FaultKind const> faults,
                      std::vector<std::string> const& zone)
{
    for (auto const kind : faults) {
        std::vector<drill::NodeGroup> groups;
        if (zone.empty()) {
            for (auto const& node : target.harmless_nodes(kind)) {
                groups.push_back({node});
            }
        } else {
            groups = target.bystanders().harmless(kind, {zone});
        }
        if (context.dry_run() || groups.size() == 1) { // else each round says it for its node
            std::ranges::for_each(groups, [&](auto const& group) { target.bystanders().announce(kind, group); });
        }
    }
}

ExitCode run_rounds(Context& context, DrillOptions const& options, drill::Target& target,
                    std::vector<drill::FaultKind> const& faults, DrillReport& report)
{
    auto const rounds = options.rounds.value_or(static_cast<int>(faults.size()));
    session::Management api(context,
                            base::k_never); // however long the drill is, and beyond the deadline, as mending may go
    try {
        for (int i = 0; i < rounds; ++i) {
            if (context.clock.now() >= context.deadline(base::milliseconds::max())) {
                throw Error(ExitCode::timeout, fmt::format("the deadline passed before round {} of {}", i + 1, rounds),
                            "Allow more time with --deadline.");
            }
            target.require_whole(context.stop);
            auto const kind = faults[static_cast<std::size_t>(i) % faults.size()];
            report.rounds.push_back(
                run_round(context, api, options, target, kind, fmt::format("round {} of {}", i + 1, rounds)));
        }
    } catch (...) { // an interruption, too: what the rounds before have shown is not lost
        report.losses = target.bystanders().losses();
        if (!report.rounds.empty()) {
            try {
                conclude(context, options, report, static_cast<std::size_t>(rounds));
            } catch (Error const& error) { // the first failure is the one to end with
                context.console.warn(error.what());
            }
        }
        throw;
    }
    report.losses = target.bystanders().losses();
    return conclude(context, options, report, report.rounds.size());
}

ExitStatus drill(Context& context, DrillOptions const& options)
{
    check(options);
    auto const faults = faults_of(context, options);
    auto const rounds = options.rounds.value_or(static_cast<int>(faults.size()));
    auto targeting = options.target;
    targeting.bystanders = {.accepted = context.accepted(),
                            .has_long_pause = options.round.hold > drill::k_longest_pause};
    drill::Target target(context, targeting, runner_for_faults(context, faults));
    auto const overview = session::Management(context, base::milliseconds::max())
                              .get(management::path::k_overview, management::read_overview, "cluster");
    DrillReport report{.cluster = overview.cluster_name,
                       .queue_type = std::string(to_string(options.queue.type)),
                       .confirms = !options.no_confirm,
                       .rounds = {},
                       .broken_limits = {}};
    std::vector<std::string> names;
    for (int i = 0; i < rounds; ++i) {
        names.emplace_back(to_string(faults[static_cast<std::size_t>(i) % faults.size()]));
    }
    // These throw for an unknown zone or node, in a dry run too.
    auto const zone = zone_nodes(context, options, target);
    auto const node =
        options.zone ? fmt::format("{} in zone {}", fmt::join(zone, " and "), *options.zone) : target.meant();
    auto const used = std::span(faults).first(std::min(faults.size(), static_cast<std::size_t>(rounds)));
    auto const plan = [&] {
        check_bystanders(context, target, used, zone);
        return ChangePlan{.question =
                              breaking_question(context, text_of(DrillQuestion{.node = node,
                                                                               .faults = {used.begin(), used.end()},
                                                                               .command = options.target.exec,
                                                                               .rounds = rounds,
                                                                               .hold = options.round.hold}))};
    };
    auto const preview = [&] {
        context.console.answer_line(fmt::format("would break nodes of cluster {} ({}): {}", report.cluster,
                                                options.zone ? node : options.target.on, fmt::join(names, ", ")));
        return ExitCode::ok;
    };
    return run_change(context, {.plan = plan,
                                .preview = preview,
                                .apply = [&] { return run_rounds(context, options, target, faults, report); },
                                .declined = "no fault was injected"});
}

/// Returns --no-confirm.
Option add_load(Command sub, DrillOptions& options)
{
    auto& load = options.round.load;
    sub.add_choice("--queue-type", options.queue.type,
                   {{"quorum", workload::QueueType::quorum},
                    {"classic", workload::QueueType::classic},
                    {"mirrored", workload::QueueType::mirrored}},
                   "type of the temporary queue to publish to (default quorum)");
    sub.add_flag("--transient", options.queue.transient, "make the classic or mirrored queue transient");
    sub.add_flag("--transient-messages", options.transient_messages, "publish transient messages");
    sub.add_flag("--late-consumers", options.round.late_consumers,
                 "start consuming only after the repair, so that all messages wait in the queue until then");
    sub.add_number("--rate", load.publish.rate, {.low = 1, .high = 100'000},
                   "messages per second of each publisher (default 200)");
    sub.add_number("--size", load.body_size, {.low = 1, .high = 1'000'000}, "message size in bytes (default 100)");
    auto const window = sub.add_number("--window", load.publish.window, {.low = 1, .high = 1'000'000},
                                       "unconfirmed messages in flight per publisher (default 1000)");
    auto const no_confirm =
        sub.add_flag("--no-confirm", options.no_confirm, "publish without confirms, and so risk losses");
    no_confirm.excludes(window);
    sub.add_flag("--no-mandatory", options.no_mandatory, "let the broker drop unroutable messages");
    sub.add_duration("--confirm-timeout", load.publish.confirm_timeout,
                     "publishers try another node after this long without a confirm (default 5s)");
    return no_confirm;
}

} // namespace

void add_failover_drill(Command failover)
{
    auto const options = std::make_shared<DrillOptions>();
    auto const sub = failover.add_command(
        "drill", "Break a node under load, repair it, and measure downtime, losses and duplicates");
    auto const fault = sub.add_text("--fault", options->faults, fmt::format("{}", fmt::join(fault_words(), "|")),
                                    "how to break the node; several are used in turn (default kill)")
                           .delimiter(',');
    auto const exec = sub.add_text("--exec", options->target.exec, "COMMAND",
                                   "break the node with this shell command; $RMQHA_DRILL_NODE holds its name");
    exec.excludes(fault);
    sub.add_text("--exec-mend", options->target.exec_mend, "COMMAND",
                 "repair the damage of --exec with this shell command")
        .needs(exec);
    auto const on = sub.add_text("--on", options->target.on, "leader|follower|random|NODE",
                                 "node to break: the queue's leader (default), a follower, a random node, or a name");
    sub.add_text("--zone", options->zone, "ZONE", "break all nodes of this zone at once").excludes(on);
    sub.add_number("--rounds", options->rounds, {.low = 1, .high = 10'000},
                   "number of rounds (default: one per fault)");
    sub.add_duration("--hold", options->round.hold, "keep the node broken for at least this long (default 5s)");
    sub.add_duration("--patience", options->round.patience,
                     "keep the node broken until publishing resumes, but no longer than this (default 1m)");
    auto const no_confirm = add_load(sub, *options);
    sub.add_duration("--max-downtime", options->limits.downtime,
                     "fail if a publisher got no confirms for longer than this")
        .excludes(no_confirm);
    sub.add_number("--max-lost", options->limits.lost, {.low = 0}, "fail if more messages are lost (default 0)");
    sub.add_number("--max-duplicates", options->limits.duplicates, {.low = 0},
                   "fail if more messages arrive more than once");
    add_accepted_losses(sub);
    sub.add_text("--report", options->report, "HTML", "write a report with timelines to this HTML file");
    sub.set_examples(
        {{"rmqha failover drill", "kill the node that leads a quorum queue in the local cluster"},
         {"rmqha failover drill --fault all --rounds 50 --max-downtime 30s", "use every fault in turn"},
         {"rmqha failover drill --fault pause,partition --on random --report drill.html", "create an HTML report"},
         {"rmqha failover drill --context staging --fault kill --on follower",
          "break a node of a remote cluster by ssh; asks first"},
         {"rmqha failover drill --exec 'docker kill $RMQHA_DRILL_NODE' --exec-mend 'docker start $RMQHA_DRILL_NODE' "
          "--on "
          "rabbit-2",
          "break and repair the node with your own commands"}});
    sub.set_action({needs::k_hosts | needs::k_amqp | Need::publishing | Need::streaming, Effect::changes, Scope::nodes},
                   drill, options);
}

} // namespace rmqha::cmd
