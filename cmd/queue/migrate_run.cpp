#include "cmd/queue/migrate_run.hpp"

#include "cmd/cli/procedures.hpp"
#include "cmd/policy/commands.hpp"
#include "cmd/queue/broker_site.hpp"
#include "cmd/queue/migrate_guards.hpp"
#include "migration/beside.hpp"
#include "procedure/lock.hpp"

#include "base/stop.hpp"
#include "base/units.hpp"
#include "output/json.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {

namespace {

using migration::Verdict;

/// The queues to be migrated, by name. What has to stay classic is noted.
std::vector<std::string> ready_queues(Context& context, migration::Plan const& plan)
{
    std::vector<std::string> ready;
    std::vector<std::string> obstacles;
    for (auto const& one : plan.queues) {
        auto const& name = one.facts->queue.name;
        if (one.verdict == Verdict::stays_classic) {
            context.console.note(fmt::format("{} stays a classic queue: {}", name, one.reasons.front().text));
        } else if (one.verdict == Verdict::done) {
            context.console.note(fmt::format("{} is not a classic queue", name));
        } else if (one.verdict == Verdict::ready) {
            ready.push_back(name);
        } else {
            obstacles.push_back(fmt::format("{} ({})", name, one.reasons.front().key));
        }
    }
    if (!obstacles.empty()) {
        throw base::Error(base::ExitCode::no, fmt::format("not ready: {}", fmt::join(obstacles, ", ")),
                          "Nothing was changed. See what they need with --plan, or override with --accept KEY.");
    }
    return ready;
}

/// What became of a queue, in the answer.
void tell_outcome(Context& context, std::string const& queue, char const* outcome)
{
    if (context.wants_table()) {
        context.console.answer_line(fmt::format("{}: {}", queue, outcome));
    } else {
        context.console.answer(output::to_text(
            {{"schema_version", 1}, {"vhost", context.settings().vhost}, {"name", queue}, {"outcome", outcome}},
            false));
    }
}

void show_steps(Context& context, std::string const& queue, std::vector<std::string> const& steps)
{
    if (!context.wants_table()) {
        context.console.answer(output::to_text(
            {{"schema_version", 1}, {"vhost", context.settings().vhost}, {"name", queue}, {"steps", steps}}, false));
        return;
    }
    context.console.answer_line(queue + ":");
    for (auto const& step : steps) {
        context.console.answer_line("  " + step);
    }
}

std::vector<std::string> steps_back(MigrationWay const& way)
{
    std::vector<std::string> steps{"move the messages back to the classic queue"};
    if (way.in_place) {
        steps.insert(steps.begin(), "declare the classic queue again if it is deleted already");
    }
    return steps;
}

/// Policies as the quorum queues need them. One of the same name that is there stays as it is.
void add_policies(session::Session& there, migration::Plan const& plan)
{
    auto wanted = plan.kept;
    for (auto const& split : plan.policies) {
        if (!split.after.definition.empty()) {
            wanted.push_back(split.after);
        }
    }
    session::Management api(there, std::chrono::seconds(30));
    for (auto& policy : wanted) {
        policy.vhost = there.settings().vhost;
        auto const found = policy::get_policy(api, policy);
        if (!found) {
            policy::carry_out(api, {.kind = policy::ChangeKind::make, .before = {}, .after = policy});
            there.console.note(fmt::format("added {}", policy::title_of(policy)));
        } else if (!policy::same_content(*found, policy)) {
            there.console.warn(
                fmt::format("{} exists with other content, and was not changed", policy::title_of(policy)));
        }
    }
}

/// One run over the chosen queues, written down in the journal.
class MigrationRun {
public:
    MigrationRun(Context& context, migration::Plan const& plan, MigrationWay const& way)
        : m_context(context),
          m_plan(plan),
          m_way(way),
          m_journal(journal_of(context, "migration " + context.settings().vhost))
    {
    }

    bool is_unfinished() const { return m_journal.is_unfinished(); }

    base::ExitCode run(std::vector<std::string> const& queues)
    {
        auto places = config::labels(m_context.settings().nodes);
        for (auto& place : places) { // not the nodes themselves: they may have to be recovered meanwhile
            place += fmt::format(", vhost \"{}\"", m_context.settings().vhost);
        }
        auto const locks = procedure::lock_out_others(base::state_home() / "failover", places);
        m_way.in_place ? run_in_place(queues) : run_elsewhere(queues);
        if (!m_complete) {
            return base::ExitCode::partial;
        }
        m_journal.write({.node = {}, .to = "finished", .state = "closed"}, m_context.clock.wall());
        return base::ExitCode::ok;
    }

private:
    void take(char const* step, std::string const& queue, std::function<void()> const& work)
    {
        auto const write = [&](char const* state, std::string const& end) {
            m_journal.write(
                {.node = {}, .to = step, .reason = fmt::format("queue \"{}\"{}", queue, end), .state = state},
                m_context.clock.wall());
        };
        m_context.stop.throw_if_requested();
        write("begun", "");
        try {
            work();
        } catch (base::Error const& error) {
            write("failed", fmt::format(" failed: {}", error.what()));
            throw;
        }
        write("done", " done");
    }

    void run_in_place(std::vector<std::string> const& queues)
    {
        BrokerSite site(m_context, {.verify = m_way.verify});
        for (auto const& queue : queues) {
            if (m_way.rollback) {
                take("rollback", queue, [&] { migration::restore_queue(site, queue, m_note); });
            } else {
                take("replace", queue, [&] {
                    migration::replace_queue(site, {queue, m_plan.added_arguments}, m_note);
                });
            }
            tell_outcome(m_context, queue, m_way.rollback ? "rolled back" : "replaced by a quorum queue");
        }
    }

    void move(session::Session& from, session::Session& to, std::string const& queue)
    {
        take(m_way.rollback ? "rollback" : "move", queue, [&] {
            base::Stop stop;
            session::OtherSession target(to, {}, stop);
            if (move_all(from, target, {.from = queue, .to = queue, .verify = m_way.verify}) == 0) {
                tell_outcome(m_context, queue, m_way.rollback ? "messages moved back" : "messages moved");
            } else {
                tell_outcome(m_context, queue, "some messages remain");
                m_complete = false;
            }
        });
    }

    void run_elsewhere(std::vector<std::string> const& queues)
    {
        session::OtherSession there(m_context, m_way.target, m_context.stop);
        if (session::same_place(m_context.settings(), there.settings())) {
            throw base::Error(base::ExitCode::usage, "queue migrate: the target is the vhost where the queues are",
                              "Name another vhost or cluster, or use --in-place.");
        }
        if (m_way.rollback) {
            return move_back(there, queues);
        }
        prepare(there, queues);
        if (m_way.prepare) {
            return m_note(
                "next: switch the consumers, then the publishers; then run the same command without --prepare");
        }
        for (auto const& queue : queues) {
            move(m_context, there, queue);
        }
        m_note("run the same command again after the last publisher was switched; then delete the classic queues");
    }

    void prepare(session::Session& there, std::vector<std::string> const& queues)
    {
        BrokerSite source(m_context);
        BrokerSite target(there);
        add_policies(there, m_plan);
        for (auto const& queue : queues) {
            take("prepare", queue, [&] {
                migration::prepare_beside(source, target, {queue, m_plan.added_arguments}, m_note);
            });
            if (m_way.prepare) {
                tell_outcome(m_context, queue, "prepared");
            }
        }
    }

    void move_back(session::Session& there, std::vector<std::string> const& queues)
    {
        BrokerSite site(there);
        for (auto const& queue : queues) {
            if (site.find(queue)) {
                move(there, m_context, queue);
            }
        }
        m_note("the quorum queues are still there; delete them when nobody uses them");
    }

    Context& m_context;
    migration::Plan const& m_plan;
    MigrationWay const& m_way;
    procedure::Journal m_journal;
    migration::Note m_note = [this](std::string const& text) { m_context.console.note(text); };
    bool m_complete = true; ///< no message has stayed behind
};

std::string question(std::vector<std::string> const& queues, MigrationWay const& way)
{
    auto const what = queues.size() == 1 ? fmt::format("queue \"{}\"", queues.front())
                                         : fmt::format("{} queues", base::format_count(queues.size()));
    return way.rollback   ? "roll back " + what
           : way.in_place ? fmt::format("replace {} by quorum queues of the same name", what)
                          : fmt::format("migrate {}", what);
}

} // namespace

std::vector<std::string> begun_queues(std::vector<migration::QueueFacts> const& queues, queues::Test const& meant)
{
    auto const suffix = migration::spare_name("");
    std::vector<std::string> begun;
    for (auto const& one : queues) {
        if (one.queue.name.ends_with(suffix) && one.queue.type == "quorum") {
            management::Queue original;
            original.vhost = one.queue.vhost;
            original.name = one.queue.name.substr(0, one.queue.name.size() - suffix.size());
            if (meant(original)) {
                begun.push_back(original.name);
            }
        }
    }
    return begun;
}

base::ExitCode carry_out(Context& context, migration::Plan const& plan, MigrationWay const& way,
                         std::vector<std::string> const& begun, std::set<std::string> const& accepted)
{
    MigrationRun run(context, plan, way);
    if (way.resume && begun.empty() && !run.is_unfinished()) {
        throw nothing_to_resume();
    }
    auto queues = begun;
    if (way.rollback && !way.in_place) {
        for (auto const& one : plan.queues) {
            queues.push_back(one.facts->queue.name);
        }
    } else if (!way.rollback) {
        for (auto const& name : ready_queues(context, plan)) {
            if (std::ranges::find(begun, name) == begun.end()) {
                queues.push_back(name);
            }
        }
    }
    auto& console = context.console;
    if (queues.empty()) {
        console.note("nothing to do");
        return base::ExitCode::ok;
    }
    if (way.in_place && !way.rollback) {
        check_in_place(context, plan, queues, accepted);
    }
    if (context.dry_run()) {
        for (auto const& queue : queues) {
            auto steps = way.rollback   ? steps_back(way)
                         : way.in_place ? migration::steps_to_replace(queue)
                                        : migration::steps_beside(queue);
            if (way.prepare) {
                steps.pop_back(); // messages stay
            }
            show_steps(context, queue, steps);
        }
        return base::ExitCode::ok;
    }
    if (!context.confirmed(question(queues, way))) {
        console.note("nothing was changed");
        return base::ExitCode::no;
    }
    return run.run(queues);
}

} // namespace rmqha::cmd
