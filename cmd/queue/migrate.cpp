#include "cmd/cli/options.hpp"
#include "cmd/cli/procedures.hpp"
#include "cmd/policy/commands.hpp"
#include "cmd/queue/commands.hpp"
#include "cmd/queue/migrate_page.hpp"
#include "cmd/queue/migrate_run.hpp"
#include "maintenance/releases.hpp"

#include "base/shell.hpp"
#include "base/spelling.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "config/configuration.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <memory>
#include <set>

namespace rmqha::cmd {

namespace {

struct MigrateOptions {
    queues::Choice choice;
    bool plan = false;
    bool relaxed = false;
    MigrationWay way;
    std::string version;
    std::string delivery_limit;
    std::vector<std::string> accepted;
};

constexpr base::milliseconds k_planning_time = std::chrono::seconds(30);

void check(MigrateOptions const& options)
{
    check_queue_choice(options.choice);
    if (!options.plan && !options.way.in_place && !options.way.elsewhere()) {
        throw base::Error(base::ExitCode::usage, "queue migrate: no action given",
                          "Start with --plan; then choose --in-place, --to-vhost or --to-context.");
    }
    if (!options.version.empty() && !maintenance::parse_version(options.version)) {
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

std::string version_of(session::Management& api)
{
    return api.get(management::path::k_overview, management::read_overview, "overview").version;
}

/// Of the cluster where the quorum queues will be.
std::string version_there(Context& context, session::Management& api, MigrateOptions const& options)
{
    if (!options.version.empty() || options.way.target.context.empty()) {
        return options.version.empty() ? version_of(api) : options.version;
    }
    session::OtherSession there(context, options.way.target, context.stop);
    session::Management other(there, k_planning_time);
    return version_of(other);
}

migration::Facts collect(Context& context, session::Management& api, MigrateOptions const& options)
{
    auto const& vhost = context.settings().vhost;
    auto const within = [&](std::string path) {
        return path.insert(path.find('?'), "/" + management::percent_encoded(vhost));
    };
    migration::Facts facts;
    facts.policies = policy::get_policies(api, vhost);
    facts.version = version_there(context, api, options);
    facts.queues = api.value(migration::read_queues(api.get(within(management::path::k_queues)),
                                                    api.get(within(management::path::k_queue_statistics))),
                             "queues");
    facts.subscribers =
        migration::read_subscribers(api.get(migration::k_subscribers), api.get(management::path::k_channels),
                                    api.get(management::path::k_connections));
    facts.quorum_vhosts = migration::read_quorum_vhosts(api.get(management::path::k_vhosts));
    facts.relaxed = options.relaxed;
    return facts;
}

/// Leaves the queues that are meant. `known`: others that may be named.
void choose(Context& context, queues::Choice const& choice, std::vector<std::string> known,
            std::vector<migration::QueueFacts>& queues)
{
    for (auto const& one : queues) {
        known.push_back(one.queue.name);
    }
    for (auto const& name : choice.names) {
        if (std::ranges::find(known, name) == known.end()) {
            throw base::Error(base::ExitCode::no,
                              fmt::format(R"(queue "{}" in vhost "{}": no such queue)", name, context.settings().vhost),
                              "See `rmqha queue list`, or choose the vhost with --vhost." +
                                  base::did_you_mean(name, known));
        }
    }
    auto const meant = meant_by(context, choice);
    std::erase_if(queues, [&](migration::QueueFacts const& one) {
        management::Queue queue;
        queue.vhost = one.queue.vhost;
        queue.name = one.queue.name;
        return !meant(queue) || (choice.names.empty() && one.queue.type != "classic");
    });
}

void show_plan(Context& context, std::string const& version, migration::Plan plan, MigrationWay const& way)
{
    MigrationReport report{
        .version = version, .plan = std::move(plan), .policy_commands = {}, .sets_policies = way.elsewhere()};
    auto const cluster = way.elsewhere() ? std::vector<std::string>{} : context.configuration().cluster_flags();
    for (auto const& split : report.plan.policies) {
        if (!split.after.definition.empty()) {
            auto words = set_command(split.after);
            words.insert(words.end(), cluster.begin(), cluster.end());
            report.policy_commands.push_back(base::shell_line(words));
        }
    }
    auto& console = context.console;
    if (!context.wants_table()) {
        console.answer(migration_json(report, context.format() == output::Format::json));
    } else if (!report.plan.queues.empty()) {
        console.answer(migration_page(report, console.layout()));
    }
}

base::ExitCode migrate(Context& context, MigrateOptions const& options)
{
    check(options);
    auto const delivery_limit = delivery_limit_of(options.delivery_limit);
    session::Management api(context, k_planning_time);
    auto facts = collect(context, api, options);
    facts.delivery_limit = delivery_limit;
    auto const begun = options.way.in_place ? begun_queues(facts.queues, meant_by(context, options.choice))
                                            : std::vector<std::string>{};
    choose(context, options.choice, begun, facts.queues);
    if (facts.queues.empty() && begun.empty()) {
        context.console.note("no classic queue matches: nothing to migrate");
    }
    std::set<std::string> accepted(options.accepted.begin(), options.accepted.end());
    if (options.way.elsewhere()) {
        accepted.insert("declare"); // clients change the vhost or cluster, and so what they declare
    }
    auto plan = plan_of(facts, {.accepted = accepted});
    if (!options.plan) {
        return carry_out(context, plan, options.way, begun, accepted);
    }
    bool const ready = plan.ready();
    show_plan(context, facts.version, std::move(plan), options.way);
    return ready ? base::ExitCode::ok : base::ExitCode::no;
}

} // namespace

void add_queue_migrate(Command queue)
{
    auto const options = std::make_shared<MigrateOptions>();
    auto const sub =
        queue.add_command("migrate", "Replace classic and mirrored queues by quorum queues without losing messages");
    add_queue_choice(sub, options->choice, "all classic queues of the vhost");
    auto& way = options->way;
    auto const plan = sub.add_flag("--plan", options->plan, "show what each queue needs, and change nothing");
    auto const in_place =
        sub.add_flag("--in-place", way.in_place, "replace each queue under its name; its consumers must be stopped");
    sub.add_text("--to-vhost", way.target.vhost, "VHOST",
                 "declare the quorum queues in this vhost, and move the messages there")
        .excludes(in_place);
    sub.add_text("--to-context", way.target.context, "CONTEXT",
                 "declare the quorum queues in this cluster, and move the messages there")
        .excludes(in_place);
    auto const prepare = sub.add_flag("--prepare", way.prepare,
                                      "with --to-vhost or --to-context: declare everything, and move no messages yet")
                             .excludes(in_place)
                             .excludes(plan);
    sub.add_flag("--verify", way.verify, "read the queues afterwards, and check that they hold every message")
        .excludes(plan)
        .excludes(prepare);
    sub.add_flag("--rollback", way.rollback, "move the messages back to the classic queues")
        .excludes(prepare)
        .excludes(plan);
    add_resume(sub, way.resume).excludes(plan);
    sub.add_text("--delivery-limit", options->delivery_limit, "N|unlimited",
                 "declare the quorum queues with this delivery limit; classic queues have none");
    sub.add_text("--to-version", options->version, "VERSION",
                 "plan for a cluster with this RabbitMQ version (default: this cluster's)");
    sub.add_flag("--relaxed", options->relaxed,
                 "all nodes already accept declares with other arguments (relaxed_checks_on_redeclaration)");
    sub.add_text("--accept", options->accepted, "KEY", "migrate despite this objection of the plan; repeat for more");
    sub.set_examples({{"rmqha queue migrate --all --plan", "exits 0 if all classic queues of the vhost are ready"},
                      {"rmqha queue migrate --all --plan --to-version 4.3", "plan the move to a new cluster"},
                      {"rmqha queue migrate jobs --in-place --dry-run", "show the steps"},
                      {"rmqha queue migrate --all --to-context new --prepare",
                       "declare the queues in the cluster new; then switch the clients"},
                      {"rmqha queue migrate --all --to-context new", "move the messages; run it again for the rest"}});
    sub.set_action(Effect::plans, migrate, options);
}

} // namespace rmqha::cmd
