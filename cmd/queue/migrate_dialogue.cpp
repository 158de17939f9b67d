#include "cmd/queue/migrate_dialogue.hpp"

#include "cmd/cli/procedures.hpp"
#include "cmd/page/policy.hpp"
#include "cmd/queue/move_page.hpp"

#include "base/advice.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "config/configuration.hpp"
#include "dump/saving.hpp"
#include "migration/beside.hpp"
#include "migration/in_place.hpp"
#include "migration/run.hpp"
#include "output/json.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace rmqha::cmd {

namespace {

using migration::Verdict;

void answer_outcome(Context& context, MigrationTotals& totals, std::string const& queue, char const* outcome)
{
    ++totals.outcomes[outcome];
    if (context.wants_table()) {
        context.console.answer_line(fmt::format("{}: {}", queue, outcome));
    } else {
        context.console.answer(output::to_text(
            output::document(
                {{"vhost", context.settings().vhost}, {"name", queue}, {"outcome", outcome}, {"changed", true}}),
            false));
    }
}

std::vector<std::string> migration_steps(PlannedMigration const& planned, std::string const& queue)
{
    auto const& way = planned.way;
    if (way.rollback) {
        std::vector<std::string> steps{"move the messages back to the classic queue"};
        if (way.in_place) {
            steps.insert(steps.begin(),
                         "move the messages to the spare queue, and replace the quorum queue by a classic one");
        }
        return steps;
    }
    if (way.in_place) {
        auto const found = std::ranges::find(planned.plan.queues, queue, &migration::QueueVerdict::name);
        return migration::steps_to_replace(queue,
                                           found == planned.plan.queues.end() ? migration::Spare{} : found->spare);
    }
    auto steps = migration::steps_beside(queue);
    if (way.prepare) {
        steps.pop_back(); // messages stay
    }
    return steps;
}

void answer_steps(Context& context, std::string const& queue, std::vector<std::string> const& steps)
{
    if (!context.wants_table()) {
        context.console.answer(output::to_text(
            output::document(
                {{"vhost", context.settings().vhost}, {"name", queue}, {"steps", steps}, {"changed", false}}),
            false));
        return;
    }
    context.console.answer_line(queue + ":");
    for (auto const& step : steps) {
        context.console.answer_line("  " + step);
    }
}

/// Whether its messages stay in a vhost that the clients are leaving.
bool is_left_behind(migration::QueueVerdict const& queue, MigrationWay const& way)
{
    return way.elsewhere() && !way.prepare && !way.rollback && queue.verdict == Verdict::stays_classic &&
           !queue.follows && queue.messages != 0U;
}

/// What the run leaves out, so that nobody takes it for migrated.
void note_omissions(Context& context, PlannedMigration const& planned)
{
    for (auto const& one : planned.plan.queues) {
        if (is_left_behind(one, planned.way)) {
            auto const& reason = one.reasons.front();
            context.console.error(
                fmt::format("{} stays a classic queue, with {}: {}", one.name,
                            one.messages ? base::counted(*one.messages, "message") : "its messages", reason.text),
                reason.remedy.empty() ? base::advice("Let its consumers empty it, or move them with `{}`.",
                                                     base::command("rmqha queue move"))
                                      : reason.remedy);
        } else if (one.verdict == Verdict::stays_classic && !one.follows) {
            context.console.note(fmt::format("{} stays a classic queue: {}", one.name, one.reasons.front().text));
        } else if (one.verdict == Verdict::done && std::ranges::count(planned.begun, one.name) == 0) {
            context.console.note(fmt::format("{} is not a classic queue", one.name));
        } else if (one.is_down()) {
            context.console.warn(fmt::format("{} is skipped: the queue does not answer; is its node down?", one.name));
        }
    }
    std::set<std::string> resumed;
    std::ranges::transform(planned.begun, std::inserter(resumed, resumed.end()), migration::spare_name);
    if (!resumed.empty()) {
        context.console.note(
            fmt::format("an earlier run has left {} unfinished", base::counted(resumed.size(), "queue")));
    }
    for (auto const& one : planned.plan.differences) {
        if (one.key == "interrupted" && resumed.contains(one.object.name)) {
            continue;
        }
        auto const text = fmt::format("{}: {}", title_of(one.object), one.text);
        if (one.impact == topology::Impact::note && one.key != migration::k_left_behind) {
            context.console.note(text);
        } else {
            context.console.warn(text);
        }
    }
}

std::vector<std::string> queues_to_migrate(Context& context, PlannedMigration const& planned)
{
    auto queues = planned.begun;
    auto const add = [&](std::string const& name) {
        if (std::ranges::count(planned.begun, name) == 0) {
            queues.push_back(name);
        }
    };
    if (!planned.way.rollback || planned.way.in_place) {
        std::ranges::for_each(migration::ready_queues(planned.plan), add);
        note_omissions(context, planned);
        return queues;
    }
    for (auto const& one : planned.plan.queues) {
        if (one.verdict != Verdict::stays_classic || one.follows) {
            add(one.name);
        }
    }
    return queues;
}

std::string migration_question(std::vector<std::string> const& queues, MigrationWay const& way)
{
    auto const what = queues.size() == 1 ? fmt::format("queue \"{}\"", queues.front())
                                         : fmt::format("{} queues", base::format_count(queues.size()));
    return way.rollback ? "roll back " + what +
                              (way.in_place ? " to classic queues, which only a policy of RabbitMQ 3 replicates" : "")
           : way.in_place ? fmt::format("replace {} by quorum queues of the same name", what)
                          : fmt::format("migrate {}", what);
}

migration::Mover mover_for(output::Console& console, PlannedMigration const& planned, MigrationTotals& totals)
{
    return {.verify = planned.way.verify,
            .accepted = planned.accepted,
            .progress = [&console] { return progress_line(console, transfer::MoveOrder{}.window); },
            .report =
                [&console, &totals, &planned](transfer::MoveReport report) {
                    report.account = {.handled = report.account.handled}; // the next pass takes the rest
                    totals.moved += report.account.handled;
                    auto text = report_text(report, output::Format::table);
                    text.pop_back();
                    console.note(text);
                    warn_of_alterations(console, report, &planned.accepted);
                }};
}

std::optional<dump::Backup> backup_of(PlannedMigration const& planned, std::vector<std::string> const& queues,
                                      procedure::Journal const& journal)
{
    if (!planned.way.save) {
        return std::nullopt;
    }
    return dump::Backup{.file = *planned.way.save,
                        .queues = queues,
                        .begun = planned.begun,
                        .accepted = planned.accepted,
                        .continues = !planned.begun.empty() || journal.is_unfinished()};
}

bool leaves_messages(PlannedMigration const& planned)
{
    return std::ranges::any_of(planned.plan.queues, [&](auto const& one) { return is_left_behind(one, planned.way); });
}

/// Returns whether no message has stayed behind.
bool execute(Context& context, PlannedMigration const& planned, migration::Run& run,
             std::vector<std::string> const& queues, MigrationTotals& totals)
{
    auto const& way = planned.way;
    if (way.in_place) {
        try {
            return way.rollback ? run.restore(planned.plan, queues) : run.replace(planned.plan, queues);
        } catch (base::Interrupted const&) {
            context.console.warn("messages may wait in the spare queues QUEUE.rmqha: keep the consumers stopped, and "
                                 "run the same command again");
            throw;
        }
    }
    if (way.rollback) {
        bool const complete = run.move_back(*planned.target, planned.plan, queues);
        context.console.note(complete ? "the quorum queues are still there; delete them when nobody uses them"
                                      : "keep the quorum queues, and run the same command again");
        return complete;
    }
    run.prepare(*planned.target, planned.plan);
    if (way.prepare) {
        for (auto const& queue : queues) {
            answer_outcome(context, totals, queue, "prepared");
        }
        context.console.note(
            "next: switch the consumers, then the publishers; then run the same command without --prepare");
        return true;
    }
    bool const complete = run.move(*planned.target, planned.plan, queues) && !leaves_messages(planned);
    context.console.note(
        complete ? "run the same command again after the last publisher was switched; then delete the classic queues"
                 : "keep the classic queues, and run the same command again");
    return complete;
}

} // namespace

void add_plan(Context& context, MigrationReport& report, migration::Facts const& facts, migration::Plan plan)
{
    report.version = facts.target.version;
    report.sets_policies = facts.mode == migration::Mode::elsewhere;
    auto const cluster = report.sets_policies ? std::vector<std::string>{} : context.configuration().cluster_flags();
    for (auto const& split : plan.policies) {
        auto words = set_command(split.after);
        words.insert(words.end(), cluster.begin(), cluster.end());
        report.policy_commands.push_back(base::shell_line(words));
    }
    report.plans.push_back(std::move(plan));
}

base::ExitCode show_migration_plan(Context& context, MigrationReport const& report)
{
    auto& console = context.console;
    console.answer(context.wants_table() ? migration_page(report, console.layout())
                                         : migration_json(report, context.format() == output::Format::json));
    return !report.unread_vhosts.empty() ? base::ExitCode::partial
           : report.is_ready()           ? base::ExitCode::ok
                                         : base::ExitCode::no;
}

ExitStatus run_migration(Context& context, PlannedMigration const& planned)
{
    auto const& way = planned.way;
    auto& console = context.console;
    auto journal = journal_of(context, "migration " + context.settings().vhost);
    if (way.resume && planned.begun.empty() && !journal.is_unfinished()) {
        throw nothing_to_resume();
    }
    auto const queues = queues_to_migrate(context, planned);
    bool const skipped = !way.rollback && std::ranges::any_of(planned.plan.queues, &migration::QueueVerdict::is_down);
    if (queues.empty()) {
        console.note(way.rollback && way.in_place
                         ? "no interrupted migration to roll back; to undo a finished one, name its queues"
                     : leaves_messages(planned) ? "no queue was migrated"
                                                : "nothing to do");
        answer_changed(context, false);
        return skipped ? base::ExitCode::no : leaves_messages(planned) ? base::ExitCode::partial : base::ExitCode::ok;
    }
    auto const backup = backup_of(planned, queues, journal);
    bool const saves = backup && dump::check_backup(context, *backup);
    MigrationTotals totals{.queues = queues.size(), .counts_messages = way.elsewhere() && !way.prepare};
    migration::Run run(
        context, planned.lock, std::move(journal), mover_for(console, planned, totals),
        [&](std::string const& queue, char const* outcome) { answer_outcome(context, totals, queue, outcome); });
    bool is_first = true;
    auto const plan = [&] {
        if (way.in_place) {
            run.check_unused(planned.plan, queues, way.rollback ? "quorum" : "classic");
        }
        if (way.in_place && std::exchange(is_first, false)) {
            auto const time = duration_of(way.rollback ? migration::Way::rollback_in_place : migration::Way::in_place,
                                          queues, planned.plan.workload);
            console.note(fmt::format("keep the consumers stopped for about {}", base::format_duration(time)));
        }
        return ChangePlan{.question = migration_question(queues, way),
                          .obstacles = way.in_place && planned.lock != nullptr
                                           ? migration::lock_obstacles(*planned.lock)
                                           : std::vector<topology::Obstacle>{}};
    };
    auto const preview = [&] {
        for (auto const& queue : queues) {
            auto steps = migration_steps(planned, queue);
            if (saves) {
                steps.insert(steps.begin(), "save the messages in " + *way.save);
            }
            answer_steps(context, queue, steps);
        }
        return base::ExitCode::ok;
    };
    auto const note_totals = [&] {
        if (queues.size() > 1) {
            console.flush();
            console.note(totals_text(totals));
        }
    };
    auto const apply = [&] {
        if (backup) {
            dump::save_before_migration(context, *backup);
        }
        bool complete = false;
        try {
            complete = execute(context, planned, run, queues, totals);
        } catch (...) {
            note_totals();
            throw;
        }
        note_totals();
        if (!complete || skipped) {
            return base::ExitCode::partial;
        }
        run.finish();
        return base::ExitCode::ok;
    };
    auto const target = planned.target != nullptr ? config::cluster_label(planned.target->settings()) : "";
    auto const source = config::cluster_label(context.settings());
    return run_change(
        context,
        {.plan = plan,
         .preview = preview,
         .apply = apply,
         .declined = "nothing was changed",
         .cluster = target.empty() || target == source ? "" : fmt::format("clusters {} and {}", source, target),
         .has_own_keys = true});
}

} // namespace rmqha::cmd
