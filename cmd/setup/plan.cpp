#include "cmd/cli/options.hpp"
#include "cmd/cli/unused_input.hpp"
#include "cmd/setup/applying.hpp"
#include "cmd/setup/commands.hpp"
#include "cmd/setup/source.hpp"

namespace rmqha::cmd {

namespace {

using base::ExitCode;

struct PlanRequest {
    SetupSource source;
    setup::PlanOptions planning;
    Accepted accepted;
};

SetupRun prepare(Context& context, session::Management& api, setup::Setup const& files, PlanRequest const& request)
{
    auto run = begin_run(context, api, request.planning);
    run.notes = files.commands;
    run.compared = setup::compare_with_cluster(
        context, api, setup::desired_of(context, files, run.actual, setup::Listing::partial), run.actual, run.options);
    std::set<std::string> vhosts;
    for (auto const& change : run.compared.plan.changes) {
        vhosts.insert(subject(change).vhost);
    }
    for (auto const& change : run.compared.policies.changes) {
        vhosts.insert(policy::subject(change).vhost);
    }
    warn_of_other_vhosts(context, vhosts);
    return run;
}

ExitCode plan(Context& context, PlanRequest const& request)
{
    auto const files = read_setup(context, request.source);
    session::Management api(context, setup::k_setup_time);
    auto const run = prepare(context, api, files, request);
    auto const code = show_run(context, run, request.accepted);
    return code == ExitCode::ok && !run.compared.empty() ? ExitCode::no : code;
}

ExitCode apply(Context& context, PlanRequest const& request)
{
    auto const files = read_setup(context, request.source);
    session::Management api(context, setup::k_setup_time);
    return apply_run(context, api, prepare(context, api, files, request), request.accepted);
}

void add_plan_options(Command command, PlanRequest& request)
{
    command
        .add_text("files", request.source.files, "FILE",
                  "TOML (*.toml) or JSON, including definitions exported by RabbitMQ")
        .required();
    add_variable_options(command, request.source);
    command.add_flag("--prune", request.planning.prune,
                     "delete objects missing from the files (only in their vhosts, and of the kinds they define)");
    command.add_flag("--prune-cluster", request.planning.prune_cluster,
                     "like --prune, and also delete vhosts, users and global parameters");
    command.add_flag("--replace", request.planning.replace,
                     "delete queues and exchanges that cannot be changed, and declare them again");
    add_accept(command, request.accepted);
}

} // namespace

void add_setup_plan(Command setup)
{
    auto const request = std::make_shared<PlanRequest>();
    auto const planning = setup.add_command("plan", "Show what files would change in the cluster");
    add_plan_options(planning, *request);
    planning.set_examples({{"rmqha setup plan shop.toml", "exits 1 if there is something to change"},
                           {"rmqha setup plan shop.toml production.toml --set size=3", "two files, and a variable"}});
    planning.set_action(Effect::reads, plan, request);

    auto const applying = setup.add_command("apply", "Apply definition files to the cluster");
    add_plan_options(applying, *request);
    applying.set_examples({{"rmqha setup apply shop.toml", "create what is missing, and change what differs"},
                           {"rmqha setup apply shop.toml --prune --dry-run", "also show what would be deleted"},
                           {"rmqha setup apply definitions.json", "import definitions, and report what does not fit"}});
    applying.set_action(Effect::plans, apply, request);
}

} // namespace rmqha::cmd
