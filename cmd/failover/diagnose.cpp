#include "cmd/cli/options.hpp"
#include "cmd/cli/orchestrator.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/failover/commands.hpp"
#include "cmd/failover/diagnose_page.hpp"

#include "base/units.hpp"
#include "bundle/archive.hpp"
#include "health/snapshots.hpp"
#include "incident/log_source.hpp"
#include "incident/present.hpp"
#include "logs/diagnosis.hpp"
#include "orchestrator/causes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>

namespace rmqha::cmd {
namespace {

using base::Error;
using base::ExitCode;

constexpr std::size_t k_default_rows = 50;

struct DiagnoseOptions {
    std::vector<std::string> logs;
    std::string since;
    std::string until;
    std::optional<std::size_t> limit;
};

/// The time meant by "2026-01-31T12:00:00Z", or by "2h": so long ago.
std::optional<logs::Time> time_of(char const* option, std::string const& text, Context& context)
{
    if (text.empty()) {
        return std::nullopt;
    }
    auto time = base::parse_time(text);
    if (auto const ago = base::parse_duration(text)) {
        time = context.clock.wall() - *ago;
    }
    if (!time) {
        throw Error(ExitCode::usage, fmt::format("{}: \"{}\" is not a time", option, text),
                    "Use a time (2026-01-31T12:00:00Z), a date or an age (90s, 2h, 1d).");
    }
    return std::chrono::floor<std::chrono::microseconds>(*time);
}

/// Kubernetes keeps the logs of a pod's current and previous container only.
void warn_of_restarts(Context& context, runner::Runner const& runner, std::vector<incident::Present> const& nodes)
{
    for (auto const& one : nodes) {
        auto const& supervision = one.status.supervision;
        if (supervision && supervision->restarts > 1 && runner.platform(one.node) == runner::Platform::kubernetes) {
            context.console.warn(
                fmt::format("{}: restarted {} times; Kubernetes keeps the logs of the last two runs only", one.node,
                            supervision->restarts));
        }
    }
}

/// Of the context's nodes: their logs, and the state that they are in.
logs::Diagnosis diagnosis_of_nodes(Context& context, logs::DiagnoseOptions const& wanted, logs::LogReader::Patience patience)
{
    bool const is_about_now = !wanted.until || *wanted.until >= wanted.now;
    auto const known = is_about_now ? known_nodes(context) : KnownNodes{.names = known_names(context), .serving = {}};
    std::shared_ptr<runner::Runner> const runner = make_runner(context, known.names);
    auto const orchestrated = orchestrator_facts(context, orchestrator::Depth::containers);
    auto nodes = incident::presents_of(*runner, known.names, known.serving, patience);
    for (auto& one : nodes) {
        one.has_memory_alarm = known.with_memory_alarm.contains(one.node);
        one.has_disk_alarm = known.with_disk_alarm.contains(one.node);
    }
    auto inputs = incident::logs_of(runner, known.names, {.since = wanted.since}, patience);
    for (auto& input : inputs) {
        auto const& supervision = std::ranges::find(nodes, input.node, &incident::Present::node)->status.supervision;
        if (input.container && supervision) {
            input.container->out_of_memory = supervision->out_of_memory;
        }
    }
    auto diagnosis = logs::diagnose(inputs, wanted, patience);
    if (is_about_now) {
        incident::add_cookies(nodes, *runner, diagnosis.causes, patience);
        incident::add_present(diagnosis, nodes, wanted.now);
    }
    orchestrator::explain(diagnosis.causes, orchestrated, context.clock.wall());
    if (!orchestrated.gap.empty() && diagnosis.not_read() < diagnosis.logs.size()) {
        context.console.warn("the state of the containers is not known: " + orchestrated.gap);
    }
    health::make_typed(diagnosis.causes, health::reach_of(context));
    warn_of_restarts(context, *runner, nodes);
    return diagnosis;
}

std::vector<logs::LogInput> named_logs(DiagnoseOptions const& options, base::Stop const& stop)
{
    if (std::count(options.logs.begin(), options.logs.end(), "-") > 1) {
        throw Error(ExitCode::usage, "-: given twice", "Standard input can only be used for one log.");
    }
    std::vector<logs::LogInput> inputs;
    for (auto const& path : options.logs) {
        auto const logs = path == "-" ? std::nullopt : bundle::logs_in(path, stop);
        std::ranges::copy(logs.value_or(std::vector<logs::LogInput>{{path, {}}}), std::back_inserter(inputs));
    }
    return inputs;
}

/// What kept a log from being read, and of which.
std::string text_of(logs::LogReport const& log)
{
    return log.problem->whole
               ? log.problem->reason
               : fmt::format("{}: {}", log.path == "-" ? "standard input" : log.path, log.problem->reason);
}

/// Logs that told nothing are told of; it is an error when none told anything.
void tell_problems(Context& context, logs::Diagnosis const& diagnosis)
{
    if (diagnosis.not_read() == diagnosis.logs.size() && diagnosis.timeline.empty() && diagnosis.causes.empty()) {
        auto const& log = diagnosis.logs.front();
        auto const others = diagnosis.logs.size() - 1;
        throw Error(log.problem->code,
                    text_of(log) + (others == 0 ? "" : fmt::format("; the other {} could not be read either", others)),
                    !log.problem->hint.empty() || log.problem->code == ExitCode::unavailable
                        ? log.problem->hint
                        : "Use a log of RabbitMQ 3.8 or later: a file such as /var/log/rabbitmq/rabbit@host.log, or "
                          "the output of journalctl -u rabbitmq-server, docker logs or kubectl logs.");
    }
    for (auto const& log : diagnosis.logs) {
        if (log.problem) {
            context.console.warn(text_of(log));
        }
    }
    for (auto const& gap : diagnosis.gaps) {
        if (std::ranges::none_of(diagnosis.logs, [&](auto const& log) { return log.problem && log.problem->reason == gap; })) {
            context.console.warn(gap);
        }
    }
}

/// Of what was asked for, a part may have been logged before the logs begin.
void tell_begun_late(Context& context, logs::Diagnosis const& diagnosis, logs::Time since, bool is_fetched)
{
    for (auto const& log : logs::begun_after(diagnosis.logs, since)) {
        if (log.container) {
            context.console.warn(fmt::format("{}: its log begins at {}, after --since; the logs of earlier containers "
                                             "are not kept",
                                             log.node, base::format_time(*log.first)));
            continue;
        }
        if (is_fetched) {
            context.console.warn(fmt::format("{}: its log begins at {}, after --since; no older one could be read", log.node,
                                             base::format_time(*log.first)));
            continue;
        }
        auto const older = log.path.ends_with(".log") ? fmt::format(", such as {}.1,", log.path) : std::string();
        context.console.warn(fmt::format("{}: begins at {}, after --since; older logs{} were not read",
                                         log.path == "-" ? "standard input" : log.path, base::format_time(*log.first),
                                         older));
    }
}

ExitCode diagnose(Context& context, DiagnoseOptions const& options)
{
    logs::DiagnoseOptions const wanted{.since = time_of("--since", options.since, context),
                                       .until = time_of("--until", options.until, context),
                                       .current = options.logs.empty()};
    if (wanted.since && wanted.until && *wanted.since > *wanted.until) {
        throw Error(ExitCode::usage, "--until: earlier than --since", "Swap the two times.");
    }
    logs::LogReader::Patience const patience{.deadline = context.deadline(base::milliseconds::max()), .stop = context.stop};
    auto const diagnosis = options.logs.empty() ? diagnosis_of_nodes(context, wanted, patience)
                                                : logs::diagnose(named_logs(options, context.stop), wanted, patience);
    tell_problems(context, diagnosis);
    if (wanted.since) {
        tell_begun_late(context, diagnosis, *wanted.since, options.logs.empty());
    }
    auto& console = context.console;
    switch (context.format()) {
    case output::Format::table:
        console.answer(
            diagnose_page(diagnosis, {.layout = console.layout(), .rows = options.limit.value_or(k_default_rows)}));
        break;
    case output::Format::json:
        console.answer(diagnose_json(diagnosis, options.limit.value_or(0)));
        break;
    case output::Format::ndjson:
        console.answer(diagnose_ndjson(diagnosis, options.limit.value_or(0)));
        break;
    }
    if (diagnosis.incident()) {
        return ExitCode::no;
    }
    // Nothing is known to be wrong, but not everything is known.
    return diagnosis.is_complete() ? ExitCode::ok : ExitCode::partial;
}

} // namespace

void add_failover_diagnose(Command failover)
{
    auto const options = std::make_shared<DiagnoseOptions>();
    auto const command =
        failover.add_command("diagnose", "Find out from the nodes' logs what happened, why, and what to do");
    command.add_text(
        "log", options->logs, "FILE",
        "log of a node, - for standard input, or a bundle; give one log per node (default: fetch the logs of the "
        "context's nodes)");
    command.add_text("--since", options->since, "WHEN", "ignore entries before this time or age (2h)");
    command.add_text("--until", options->until, "WHEN", "ignore entries after this time or age");
    command.add_number("--limit", options->limit, {.low = 0, .high = 1'000'000},
                       "show the latest N rows of the timeline; 0 shows all (default 50; all for json and ndjson)");
    command.set_examples({{"rmqha failover diagnose /var/log/rabbitmq/*.log",
                           "logs of this node; exits 0 if no problem is found, 1 if one is"},
                          {"rmqha failover diagnose rabbit@a.log rabbit@b.log rabbit@c.log --since 2h",
                           "combine the logs of three nodes"},
                          {"rmqha failover diagnose --node a --node b,ssh=admin@b.example.com --runner-sudo --since 2h",
                           "fetch the logs by ssh"},
                          {"kubectl logs --prefix -l app=rabbitmq --tail=-1 | rmqha failover diagnose -",
                           "logs of all pods; also works with docker compose logs and journalctl"},
                          {"docker logs rabbit-1 | rmqha failover diagnose - --format json", "for scripts"}});
    command.set_action({needs::k_hosts, Effect::reads, Scope::nodes}, diagnose, options);
}

} // namespace rmqha::cmd
