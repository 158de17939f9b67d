#include "cmd/cli/options.hpp"
#include "cmd/cli/recent_logs.hpp"
#include "cmd/cli/unused_input.hpp"
#include "cmd/monitor/check_json.hpp"
#include "cmd/monitor/check_options.hpp"
#include "cmd/monitor/commands.hpp"

#include "alerts/notices.hpp"
#include "base/advice.hpp"
#include "base/file.hpp"
#include "base/units.hpp"
#include "health/baseline_file.hpp"
#include "health/check_state_file.hpp"
#include "health/nagios.hpp"
#include "health/prometheus.hpp"
#include "health/snapshots.hpp"
#include "health/unreached.hpp"
#include "queues/choice.hpp"
#include "queues/counts.hpp"
#include "queues/view.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>

namespace rmqha::cmd {
namespace {

using base::Error;
using base::ExitCode;
using health::Report;
using health::Severity;

/// Nagios and its kin give a plugin ten seconds.
constexpr base::milliseconds k_check_time = std::chrono::seconds(9);

base::TimePoint deadline_of(Context& context, CheckOptions const& options)
{
    return context.deadline(k_check_time + options.observe);
}

std::string text_of(Report const& report, CheckFormat format)
{
    switch (format) {
    case CheckFormat::json:
        return check_json(report);
    case CheckFormat::prometheus:
        return health::prometheus_text(report);
    case CheckFormat::nagios:
        break;
    }
    return health::nagios_text(report);
}

bool wants_metrics(CheckOptions const& options)
{
    return options.format == CheckFormat::prometheus || !options.textfile.empty();
}

/// Kept back for reading what came, judging and writing: on a busy machine that takes long, and who waits for the
/// answer gives up.
base::milliseconds time_to_judge(Context& context, CheckOptions const& options)
{
    constexpr int k_share = 8;
    auto const all = std::min<base::Duration>(deadline_of(context, options) - options.observe - context.clock.now(),
                                              std::chrono::minutes(1));
    return std::chrono::duration_cast<base::milliseconds>(std::max(all, base::Duration::zero()) / k_share);
}

/// Throws Error(no) for a vhost or queue that does not exist.
void require_scope(Context& context, health::Snapshot const& snapshot, health::Scope const& scope)
{
    for (auto const& vhost : scope.vhosts) {
        if (!snapshot.queues || std::ranges::count(*snapshot.queues, vhost, &health::Queue::vhost) == 0) {
            queues::require_vhost(context, vhost);
        }
    }
    health::require_queues(snapshot, scope);
}

/// A deploy gate asks right after publishing, before the statistics know. Only if time is left for a silent node.
void count_named(Context& context, CheckOptions const& options, health::Snapshot& snapshot)
{
    constexpr auto k_counting_time = std::chrono::seconds(6);
    if (snapshot.queues && snapshot.queues->size() <= queues::k_most_counted &&
        context.clock.now() + k_counting_time < deadline_of(context, options)) {
        auto view = queues::view_of(health::Snapshot(snapshot), {});
        std::vector<queues::Listed*> named;
        std::ranges::transform(view.queues, std::back_inserter(named), [](auto& one) { return &one; });
        queues::refresh_counts(context, named, queues::Counted::all);
        std::ranges::transform(view.queues, snapshot.queues->begin(), &queues::Listed::queue);
    }
}

auto is_in(std::optional<health::Scope> const& scope)
{
    return [&scope](health::QueueName const& name) { return !scope || scope->has(name.first, name.second); };
}

/// For --write-baseline. The rest of the run goes by the new baseline.
void accept_warnings(Context& context, std::string const& path, health::Snapshot const& snapshot,
                     std::optional<health::Scope> const& scope, Report& report)
{
    if (!snapshot.queues || !std::ranges::all_of(snapshot.gaps, [](health::Gap const& gap) {
            return gap.partial || gap.fact != codes::Fact::lengths;
        })) {
        throw Error(ExitCode::unavailable, path + " was not written: the queues and their lengths are not known",
                    base::advice("See why with `{}`.", base::command("rmqha monitor status --explain")));
    }
    auto const update = health::updated_baseline(
        health::baseline_to_replace(path), health::make_report(snapshot, report.checks, report.rules).findings,
        snapshot, is_in(scope));
    report.notes = save_baseline(context, path, update);
    report.rules.baseline = std::make_shared<health::Baseline>(update.baseline);
}

std::vector<health::Finding> ask(Context& context, CheckOptions const& options, Report& report)
{
    auto const& settings = context.settings();
    report.rules = rules_of(settings, options.rules);
    auto& delay = report.rules.thresholds.mirror_sync_delay_max;
    delay = options.mirror_sync_delay_max.value_or(delay);
    report.context = cluster_label(settings);
    auto const before =
        options.state_file.empty()
            ? health::CheckState{}
            : health::CheckStateFile(options.state_file).recall(state_key(settings.nodes, options, settings.vhost));
    auto const scope = scope_of(options, settings.vhost);
    bool const is_by_name = scope && scope->vhosts.size() == 1 && !scope->queues.empty() && !scope->pattern;
    health::FlowOptions flow{.thresholds = report.rules.thresholds,
                             .remembers = !options.state_file.empty(),
                             .history = before.flow,
                             .observe = options.observe,
                             .samples_more = !options.rules.baseline.to_write.empty()};
    if (is_by_name) {
        flow.focus = [&scope](management::Queue const& queue) { return scope->has(queue.vhost, queue.name); };
    }
    using codes::Source;
    auto const needs = [&](Source source) { return health::needs(report.checks, source); };
    auto snapshot = health::take_snapshot(
        context, {.default_deadline = k_check_time,
                  .kept_back = time_for(options.alerts) + time_to_judge(context, options),
                  .queues = needs(Source::queues),
                  .traffic = wants_metrics(options),
                  .replica_lag = report.rules.replica_lag_max.has_value(),
                  .clients = needs(Source::clients) ? std::optional(report.rules.clients) : std::nullopt,
                  .end_to_end = needs(Source::test_message),
                  .names = before.names,
                  .flow = needs(Source::flow) ? std::optional(flow) : std::nullopt,
                  .only_vhost = is_by_name ? std::optional(*scope->vhosts.begin()) : std::nullopt,
                  .names_causes = true,
                  .certificates = needs(Source::certificates),
                  .logs = needs(Source::logs) ? std::optional(required_logs(context)) : std::nullopt,
                  .supervisors = needs(Source::memory_limits) ? health::Supervisors::all
                                 : needs(Source::readiness)   ? health::Supervisors::of_containers
                                                              : health::Supervisors::none});
    snapshot.unsynced_since = health::unsynced_since(before);
    if (auto const why = why_not_reached(snapshot)) {
        std::vector findings{unreached(*why, snapshot, options.unreachable_as, report.checks)};
        health::make_typed(findings, snapshot.reach);
        return findings;
    }
    if (scope) {
        health::narrow(snapshot, *scope);
        require_scope(context, snapshot, *scope);
    }
    if (is_by_name) {
        count_named(context, options, snapshot);
    }
    if (auto const& path = options.rules.baseline.to_write; !path.empty()) {
        accept_warnings(context, path, snapshot, scope, report);
    }
    auto made = health::make_report(snapshot, report.checks, report.rules);
    if (!scope) {
        warn_of_findings_elsewhere(context, made.findings, "to check one vhost, use --only-vhost");
    }
    report.score = std::move(made.score);
    report.silenced = made.silenced;
    report.known = made.known;
    if (report.rules.baseline) {
        report.stale = health::stale_entries(*report.rules.baseline, snapshot, is_in(scope));
    }
    report.snapshot = std::move(snapshot);
    return std::move(made.findings);
}

health::Finding state_file_trouble(Error const& error)
{
    return {"STATE-FILE", Severity::unknown, health::k_check_itself, error.what(), error.hint(), "check"};
}

/// What a run has to do with those before and after it.
struct Memory {
    std::string key; ///< of its state in the file; empty: it goes by itself
    bool changed = true;
    bool has_turn = true; ///< to run the commands
    std::optional<base::FileLock> turn{};
};

/// What counts, by what earlier runs saw. Without its state file a check goes by this run alone, and says so. Throws
/// what reading the settings does.
Memory judge(Context& context, CheckOptions const& options, std::vector<health::Finding> findings, Report& report)
{
    if (options.state_file.empty()) {
        report.findings = std::move(findings);
        report.begun = report.findings;
        return {};
    }
    health::JudgeOptions judging{.runs = options.runs, .codes = health::codes_of(report.checks), .now = report.time};
    judging.cluster = report.label();
    if (report.snapshot) {
        judging.out_of_sight = health::OutOfSight(*report.snapshot);
    }
    judging.silences = report.rules.silences;
    judging.codes.insert({"UNREACHABLE", "NOT-CHECKED", health::k_baseline_unreadable});
    auto const key = state_key(context.settings().nodes, options, context.settings().vhost);
    try {
        health::CheckStateFile file(options.state_file, context.dry_run() ? health::CheckStateFile::Access::read_only
                                                                          : health::CheckStateFile::Access::read_write);
        Memory memory{.key = key};
        memory.has_turn = options.alerts.commands.empty() || file.take_turn(key, memory.turn);
        auto judgement = file.judge(key, findings, report.snapshot ? &*report.snapshot : nullptr, judging,
                                    deadline_of(context, options));
        report.findings = std::move(judgement.counting);
        report.begun = std::move(judgement.begun);
        report.pending = std::move(judgement.pending);
        report.gone = std::move(judgement.gone);
        report.untold = std::move(judgement.untold);
        report.since = std::move(judgement.since);
        report.silenced += judgement.silenced;
        std::ranges::copy(file.notes(), std::back_inserter(report.notes));
        report.leads_with_changes = options.changes_only;
        if (report.score && report.state() == Severity::critical) {
            health::count_critical(*report.score); // what could not be asked now may have been critical before
        }
        memory.changed = judgement.changed;
        return memory;
    } catch (Error const& error) {
        report.findings = std::move(findings);
        report.findings.push_back(state_file_trouble(error));
        report.begun = report.findings;
        return {};
    }
}

/// Whether something is wrong with the check itself that is not compared with the run before, as NOT-CHECKED is.
bool has_own_trouble(Report const& report, Memory const& memory)
{
    return std::ranges::any_of(report.findings, [&](health::Finding const& finding) {
        bool const compared =
            (finding.code == "NOT-CHECKED" || finding.code == health::k_baseline_unreadable) && !memory.key.empty();
        return finding.object == health::k_check_itself && !compared;
    });
}

/// Leaves to the next run what commands have not taken yet.
void keep_untold(Context& context, CheckOptions const& options, std::string const& key, Report& report)
{
    try {
        health::CheckStateFile(options.state_file).keep_untold(key, report.untold, deadline_of(context, options));
    } catch (Error const& error) {
        auto const trouble = state_file_trouble(error);
        if (std::ranges::find(report.findings, trouble.code, &health::Finding::code) == report.findings.end()) {
            report.findings.push_back(trouble);
        }
    }
}

void tell(Context& context, CheckOptions const& options, std::string const& key, Report& report,
          base::TimePoint deadline)
{
    bool const any_before = !report.untold.empty();
    alerts::add_notices(report, options.alerts.commands);
    bool const remembered = !key.empty() && (any_before || !report.untold.empty());
    if (remembered) { // before, too: this run may be killed while it tells
        keep_untold(context, options, key, report);
    }
    auto const failed = tell(context, options.alerts, report, deadline);
    if (remembered) {
        keep_untold(context, options, key, report);
    }
    report.findings.insert(report.findings.end(), failed.begin(), failed.end());
}

void write_textfile(CheckOptions const& options, Report& report)
{
    namespace fs = std::filesystem;
    try {
        fs::path const path = options.textfile;
        std::error_code ignored;
        auto const kind = fs::status(path, ignored).type();
        if (kind == fs::file_type::none) {
            base::fail(ExitCode::unavailable, "cannot write {}: {}", path.string(), ignored.message());
        }
        if (kind != fs::file_type::regular && kind != fs::file_type::not_found) {
            base::fail(ExitCode::unavailable, "cannot write {}: not a regular file", path.string());
        }
        if (path.has_parent_path() && !fs::is_directory(path.parent_path(), ignored)) {
            base::fail(ExitCode::unavailable, "cannot write {}: no such directory", path.string());
        }
        base::write_file(path, health::prometheus_text(report), 0644);
    } catch (Error const& error) {
        report.findings.push_back(
            {"TEXTFILE", Severity::unknown, health::k_check_itself, error.what(), error.hint(), "check"});
    }
}

/// What --dry-run leaves out.
void note_withheld(output::Console& console, CheckOptions options)
{
    withhold_alerts(options.alerts, console);
    for (auto const& file : {options.state_file, options.textfile}) {
        if (!file.empty()) {
            console.note("would write " + file);
        }
    }
}

ExitStatus check(Context& context, CheckOptions const& options)
{
    auto const start = context.clock.now();
    check(options);
    check_receivers(options.alerts, context.console);
    auto const deadline = deadline_of(context, options) - health::k_last_words;
    if (auto const telling = time_for(options.alerts); telling > telling.zero() && start + telling >= deadline) {
        throw Error(ExitCode::usage, "--deadline: leaves no time to check the cluster",
                    fmt::format("Sending alerts and running commands may take {}. Allow more than that.",
                                base::format_duration(telling + health::k_last_words)));
    }
    Report report;
    auto const scope = scope_of(options, "/"); // any vhost will do, and the settings may be wrong
    report.checks =
        checks_of(scope && options.checks.empty() ? health::default_checks(*scope) : options.checks, options.rules);
    for (auto& one : report.checks) {
        one.named = one.named && (!options.checks.empty() || one.on_request);
    }
    if (options.logs && !health::needs(report.checks, codes::Source::logs)) {
        report.checks.push_back(health::chosen_checks({"logs"}).front());
    }
    warn_of_unused_thresholds(context, report.checks);
    require_test_messages_allowed(context, health::codes_of(report.checks).contains("END-TO-END"));
    report.time = context.clock.wall();
    report.runs_wanted = options.runs;
    Memory memory;
    try {
        std::vector<health::Finding> findings;
        try {
            findings = ask(context, options, report);
        } catch (Error const& error) {
            findings.push_back(health::not_checked(error, report.checks));
        }
        memory = judge(context, options, std::move(findings), report);
    } catch (Error const& error) { // not even settings
        report.findings = {health::not_checked(error, report.checks)};
        report.begun = report.findings;
    }
    if (context.dry_run()) {
        note_withheld(context.console, options);
    } else if (!memory.has_turn) {
        context.console.detail("an earlier check is still running its commands; the next one tells the news");
    } else {
        tell(context, options, memory.key, report, deadline);
    }
    report.took = context.clock.now() - start;
    if (!options.textfile.empty() && !context.dry_run()) {
        write_textfile(options, report);
    }
    if (!options.changes_only || memory.changed || has_own_trouble(report, memory) || !report.notes.empty()) {
        std::ranges::copy(report.stale, std::back_inserter(report.notes));
        context.console.answer(text_of(report, options.format));
    }
    return ExitStatus(health::nagios_code(report.state()));
}

/// What ends the command before it could begin, or while it writes its answer.
ExitStatus failed(output::Console& console, Error const& error, CheckOptions const& options)
{
    Report report;
    report.time = std::chrono::system_clock::now();
    report.findings = {health::not_checked(error, {})};
    bool const stdout_failed = console.closed();
    try {
        console.clear_progress();
        console.answer(text_of(report, options.format));
        console.flush();
    } catch (...) { // no more than said below
    }
    if (stdout_failed) {
        console.error(error.what(), error.hint());
    }
    return ExitStatus(health::nagios_code(report.state()));
}

} // namespace

void add_monitor_check(Command monitor)
{
    auto options = std::make_shared<CheckOptions>();
    auto const command = monitor.add_command(
        "check", "Check the cluster from Nagios or cron: exits 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN");
    add_check_options(command, *options);
    command.set_examples(
        {{"rmqha monitor check", "check everything; prints a summary, performance data and the problems"},
         {"rmqha monitor check nodes queues --memory-usage-max 80,90",
          "check some topics, with a warning and a critical threshold"},
         {"rmqha monitor check --queue orders --queue-backlog-max 500,5000", "check one queue"},
         {"rmqha monitor check --silence QUEUE-NO-CONSUMER:dead-letters", "leave out a finding that you know of"},
         {"rmqha monitor check --write-baseline known.toml", "accept old dead letters and forgotten queues"},
         {"rmqha monitor check --textfile /var/lib/node_exporter/rmqha.prom",
          "write metrics for Prometheus, from cron"},
         {"rmqha monitor check --state-file ~/.rmqha.json --for 3 --changes-only",
          "from cron: report a problem after three runs, and again when it is resolved"}});
    command.set_action({needs::k_hosts, Effect::writes_files, Scope::cluster},
                       [options](Context& context) { return check(context, *options); });
    command.set_failed(
        [options](output::Console& console, Error const& error) { return failed(console, error, *options); });
}

} // namespace rmqha::cmd
