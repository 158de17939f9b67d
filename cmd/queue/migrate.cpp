#include "cmd/cli/differences.hpp"
#include "cmd/cli/only_vhosts.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/procedures.hpp"
#include "cmd/queue/commands.hpp"
#include "cmd/queue/migrate_dialogue.hpp"

#include "base/advice.hpp"
#include "base/spelling.hpp"
#include "base/units.hpp"
#include "migration/collect.hpp"
#include "migration/in_place.hpp"
#include "migration/permissions.hpp"
#include "migration/run.hpp"
#include "policy/requests.hpp"
#include "session/identity.hpp"
#include "session/lock.hpp"
#include "session/management.hpp"
#include "transfer/hint.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <memory>

namespace rmqha::cmd {

namespace {

constexpr auto k_nothing_to_migrate = "no classic queue matches: nothing to migrate";

struct MigrateOptions {
    queues::Choice choice;
    bool plan = false;
    bool all_vhosts = false;
    OnlyVhosts vhosts;
    bool relaxed = false;
    MigrationWay way;
    std::string version;
    std::string delivery_limit;
    std::set<std::string> accepted;
};

void check(MigrateOptions const& options)
{
    check_queue_choice(options.choice);
    std::string const spanning = options.vhosts.empty() ? "--all-vhosts" : "--only-vhost";
    if (options.all_vhosts && !options.choice.names.empty()) {
        throw base::Error(base::ExitCode::usage, spanning + ": a queue's name belongs to one vhost",
                          "Omit the names, or use --pattern.");
    }
    if (options.all_vhosts && !options.plan) {
        throw base::Error(base::ExitCode::usage, spanning + ": it is for --plan",
                          "Migrate one vhost at a time, with --vhost: its clients have to be stopped or switched.");
    }
    if (!options.plan && !options.way.in_place && !options.way.elsewhere()) {
        throw base::Error(base::ExitCode::usage, "queue migrate: no action given",
                          "Start with --plan; then choose --in-place, --to-vhost or --to-context.");
    }
    if (!options.version.empty() && !release::parse_version(options.version)) {
        throw base::Error(base::ExitCode::usage,
                          fmt::format("--to-version: \"{}\" is not a RabbitMQ version", options.version),
                          "Write it as 4.3 or 4.3.6.");
    }
}

std::optional<std::int64_t> delivery_limit_of(std::string const& text)
{
    if (text == "unlimited" || text == "-1") {
        return migration::k_unlimited;
    }
    auto const limit = base::parse_integer(text, 1, std::numeric_limits<std::int32_t>::max());
    if (!limit && !text.empty()) {
        throw base::Error(base::ExitCode::usage, fmt::format("--delivery-limit: \"{}\" is not a limit", text),
                          "Use a number from 1, or unlimited.");
    }
    return limit;
}

/// `target` is null unless the quorum queues will be in another vhost or cluster.
migration::Facts facts_for(session::Session& source, session::Session* target, MigrateOptions const& options)
{
    using migration::Mode;
    auto const delivery_limit = delivery_limit_of(options.delivery_limit);
    bool const unnamed_cluster = !options.way.in_place && target == nullptr && !options.version.empty();
    auto facts = migration::get_facts(source, options.way.in_place                   ? Mode::in_place
                                              : target != nullptr || unnamed_cluster ? Mode::elsewhere
                                                                                     : Mode::undecided);
    if (unnamed_cluster) {
        facts.target = {.version = {}, .vhost = facts.source.vhost};
        facts.default_queue_type.clear();
    }
    try {
        if (target != nullptr && !migration::get_target(*target, facts) && !options.plan) {
            throw base::Error(base::ExitCode::no, fmt::format("the target has no vhost \"{}\"", facts.target.vhost),
                              base::advice("Create it, and give this user permissions in it: see `{}`.",
                                           base::command("rmqha setup apply")));
        }
    } catch (base::Error const& error) {
        throw transfer::about_target(error, source, *target);
    }
    if (options.plan && !options.version.empty()) {
        facts.target.version = options.version;
    }
    facts.relaxed = options.relaxed;
    facts.delivery_limit = delivery_limit;
    return facts;
}

/// Fills in Facts::queues, and returns the queues among those meant whose replacement in place was interrupted.
std::vector<std::string> choose(session::Session& source, queues::Choice const& choice, migration::Facts& facts)
{
    auto const test = meant_by(source, choice);
    auto const meant = [&](std::string const& name) { return test({.vhost = facts.source.vhost, .name = name}); };
    auto begun =
        facts.mode == migration::Mode::in_place ? migration::begun_queues(facts.source) : std::vector<std::string>{};
    std::erase_if(begun, std::not_fn(meant));
    auto known = begun;
    for (auto const& queue : facts.source.queues) {
        known.push_back(queue.name);
        if (meant(queue.name) && (queue.type == "classic" || !choice.names.empty())) {
            facts.queues.push_back(queue.name);
        } else if (meant(queue.name)) {
            facts.others.push_back(queue.name);
        }
    }
    facts.is_whole_vhost = choice.all;
    for (auto const& name : choice.names) {
        if (!std::ranges::contains(known, name)) {
            throw base::Error(
                base::ExitCode::no, fmt::format(R"(queue "{}" in vhost "{}": no such queue)", name, facts.source.vhost),
                base::advice("See `{}`, or choose the vhost with --vhost.", base::command("rmqha queue list")) +
                    base::did_you_mean(name, known));
        }
    }
    return begun;
}

/// Throws Error(usage) if `target` is the vhost of `source`.
void check_target(Context& context, session::Session& source, session::Session& target)
{
    if (session::same_vhost(source, target, context.dry_run() ? session::Probe::forbidden : session::Probe::allowed) ==
        true) {
        throw base::Error(base::ExitCode::usage, "queue migrate: the target is the vhost where the queues are",
                          "Name another vhost or cluster, or use --in-place.");
    }
}

migration::Plan plan_for(migration::Facts const& facts, MigrateOptions const& options)
{
    return plan_of(facts, {.accepted = options.accepted, .named = !options.choice.names.empty()});
}

/// The plan, with the user's permissions on the queues that it would replace in place. Unless it is only shown, a
/// missing permission throws Error(denied).
migration::Plan checked_plan(session::Session& source, migration::Facts& facts, MigrateOptions const& options)
{
    auto plan = plan_for(facts, options);
    std::vector<std::string> replaced;
    for (auto const& queue : plan.queues) {
        if (options.way.in_place && queue.is_candidate() && !queue.is_down()) {
            replaced.push_back(queue.name);
        }
    }
    facts.denied = migration::missing_permissions(source, facts.source, replaced);
    if (facts.denied.empty()) {
        return plan;
    }
    if (!options.plan) {
        throw migration::permission_error(facts.denied.begin()->first, facts.denied.begin()->second);
    }
    return plan_for(facts, options);
}

/// With --to-context, each vhost goes to the vhost of its name there.
base::ExitCode plan_all_vhosts(Context& context, MigrateOptions const& options)
{
    MigrationReport report;
    session::Management api(context, policy::k_policy_time);
    require_permissions(context, options.vhosts);
    auto vhosts = api.get(management::path::k_vhosts, management::read_vhosts, "vhosts");
    std::erase_if(vhosts, [&](auto const& one) { return !options.vhosts.has(one.name); });
    for (auto const& vhost : vhosts) {
        session::OtherSession source(context, {.vhost = vhost.name, .context = ""}, context.stop);
        std::optional<session::OtherSession> target;
        if (options.way.elsewhere()) {
            target.emplace(context, session::Elsewhere{vhost.name, options.way.target.context}, context.stop);
        }
        try {
            if (target) {
                check_target(context, source, *target);
            }
            auto facts = facts_for(source, target ? &*target : nullptr, options);
            choose(source, options.choice, facts);
            add_plan(context, report, facts, checked_plan(source, facts, options));
        } catch (base::Error const& error) {
            if (error.code() == base::ExitCode::usage) {
                throw;
            }
            context.console.error(fmt::format("vhost \"{}\" is not in the plan: {}", vhost.name, error.what()),
                                  error.hint());
            report.unread_vhosts.push_back(vhost.name);
        }
    }
    if (report.unread_vhosts.empty() &&
        std::ranges::all_of(report.plans, [](auto const& plan) { return plan.queues.empty(); })) {
        context.console.note(k_nothing_to_migrate);
    }
    return show_migration_plan(context, report);
}

ExitStatus migrate(Context& context, MigrateOptions options)
{
    options.choice.all = options.choice.all || (options.all_vhosts && options.choice.pattern.empty());
    options.accepted = context.accepted();
    check(options);
    if (options.all_vhosts) {
        return plan_all_vhosts(context, options);
    }
    std::optional<session::OtherSession> other;
    if (options.way.elsewhere()) {
        check_target(context, context, other.emplace(context, options.way.target, context.stop));
    }
    auto* const target = other ? &*other : nullptr;
    auto const lock = options.plan || context.dry_run() ? nullptr : migration::lock_vhost(context);
    auto facts = facts_for(context, target, options);
    if (lock && facts.queue_room == 0U) {
        lock->give_up({base::ExitCode::no, "max-queues leaves no room for a lock beside a spare queue"});
    }
    auto const begun = choose(context, options.choice, facts);
    if (facts.queues.empty() && begun.empty() && !options.way.rollback) {
        context.console.note(k_nothing_to_migrate);
    }
    auto const plan = options.way.rollback && options.way.in_place ? plan_of_undoing(facts, begun, options.accepted)
                                                                   : checked_plan(context, facts, options);
    if (!options.plan) {
        return run_migration(context, {.plan = plan,
                                       .way = options.way,
                                       .target = target,
                                       .begun = begun,
                                       .accepted = context.accepted(),
                                       .lock = lock.get()});
    }
    MigrationReport report;
    add_plan(context, report, facts, plan);
    return show_migration_plan(context, report);
}

} // namespace

void add_queue_migrate(Command queue)
{
    auto const options = std::make_shared<MigrateOptions>();
    auto const sub =
        queue.add_command("migrate", "Replace classic and mirrored queues by quorum queues without losing messages");
    add_queue_choice(sub, options->choice, "all classic queues of the vhost");
    auto& way = options->way;
    auto const plan =
        sub.add_flag("--plan", options->plan, "show what each queue needs, and change nothing").only_reads();
    auto const in_place =
        sub.add_flag("--in-place", way.in_place, "replace each queue under its name; its consumers must be stopped");
    auto const all_vhosts = add_all_vhosts(sub, options->all_vhosts, options->vhosts, "with --plan: include");
    sub.add_text("--to-vhost", way.target.vhost, "VHOST",
                 "declare the quorum queues in this vhost, and move the messages there")
        .changes_vhost()
        .excludes(in_place)
        .excludes(all_vhosts);
    sub.add_text("--to-context", way.target.context, "CONTEXT",
                 "declare the quorum queues in this cluster, and move the messages there")
        .changes_context()
        .excludes(in_place);
    auto const prepare = sub.add_flag("--prepare", way.prepare,
                                      "with --to-vhost or --to-context: declare everything, and move no messages yet")
                             .excludes(in_place)
                             .excludes(plan);
    sub.add_flag("--verify", way.verify, "read the queues afterwards, and check that they hold every message")
        .excludes(plan)
        .excludes(prepare);
    auto const save = sub.add_text("--save", way.save, "FILE", "save the messages in this new dump file first")
                          .refuse_empty()
                          .excludes(plan)
                          .excludes(prepare);
    sub.add_flag("--rollback", way.rollback, "move the messages back to the classic queues")
        .excludes(save)
        .excludes(prepare)
        .excludes(plan);
    add_resume(sub, way.resume).excludes(plan);
    sub.add_text("--delivery-limit", options->delivery_limit, "N|unlimited",
                 "give the quorum queues this delivery limit; classic queues have none");
    sub.add_text("--to-version", options->version, "VERSION",
                 "plan for a cluster with this RabbitMQ version (default: this cluster's)");
    sub.add_flag("--relaxed", options->relaxed,
                 "all nodes already accept declares with other arguments (relaxed_checks_on_redeclaration)");
    add_accept(sub);
    sub.set_examples({{"rmqha queue migrate --all --plan", "exits 0 if all classic queues of the vhost are ready"},
                      {"rmqha queue migrate --all-vhosts --plan --to-version 4.3", "plan the move to a new cluster"},
                      {"rmqha queue migrate jobs --in-place --dry-run", "show the steps"},
                      {"rmqha queue migrate --all --to-context new --prepare",
                       "declare the queues in the cluster new; then switch the clients"},
                      {"rmqha queue migrate --all --to-context new", "move the messages; run it again for the rest"}});
    sub.option("--to-version").unused_if(without({plan}), "it is for --plan").safeguard();
    sub.option("--delivery-limit")
        .unused_if(with({sub.option("--rollback")}), "a rollback makes classic queues, which have no such limit");
    sub.option("--relaxed")
        .unused_if(both(with({sub.option("--rollback")}), with({in_place})),
                   "it is for the migration, not for its rollback");
    sub.set_spares_own_context(both(with({prepare}), with({sub.option("--to-context")})));
    sub.set_action({needs::k_transfer, Effect::changes, Scope::vhost}, migrate, options);
}

} // namespace rmqha::cmd
