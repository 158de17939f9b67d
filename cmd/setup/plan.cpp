#include "cmd/cli/options.hpp"
#include "cmd/policy/losses.hpp"
#include "cmd/setup/answer.hpp"
#include "cmd/setup/commands.hpp"
#include "cmd/setup/page.hpp"
#include "cmd/setup/source.hpp"

#include "policy/requests.hpp"

#include <fmt/format.h>

namespace rmqha::cmd {

namespace {

using base::ExitCode;

struct PlanRequest {
    SetupSource source;
    setup::PlanOptions planning;
};

setup::PlanOptions options_for(session::Management& api, PlanRequest const& request)
{
    auto options = request.planning;
    options.user = api.get(management::path::k_whoami, management::read_whoami, "login").name;
    return options;
}

ExitCode plan(Context& context, PlanRequest const& request)
{
    auto const wanted = read_setup(context, request.source);
    session::Management api(context, setup::k_setup_time);
    auto actual = setup::get_setup(api);
    actual.abilities = setup::get_abilities(api);
    auto const compared = setup::compare_with_cluster(context, api, wanted, actual, options_for(api, request));
    answer_plan(context, compared);
    return !compared.plan.obstacles.empty() ? ExitCode::partial : compared.empty() ? ExitCode::ok : ExitCode::no;
}

/// "delete vhost "a" (12 messages, 1 connection), queue "b" in vhost "/" (...) and 30 more"; empty when nothing goes.
std::string deletions_text(setup::SetupComparison const& compared)
{
    constexpr std::size_t k_most = 5;
    std::vector<std::string> names;
    std::size_t count = 0;
    for (auto const& change : compared.plan.changes) {
        if (change.action != setup::Action::remove && change.action != setup::Action::replace) {
            continue;
        }
        if (++count <= k_most) {
            auto const usage = usage_text(change);
            names.push_back(title_of(change.before.id) + (usage.empty() ? "" : fmt::format(" ({})", usage)));
        }
    }
    for (auto const& change : compared.policies.changes) {
        if (change.kind == policy::ChangeKind::remove && ++count <= k_most) {
            names.push_back(policy::title_of(change.before));
        }
    }
    return count == 0 ? ""
                      : fmt::format("delete {}{}", fmt::join(names, ", "),
                                    count > k_most ? fmt::format(" and {} more", count - k_most) : "");
}

ExitCode apply(Context& context, PlanRequest const& request)
{
    auto const wanted = read_setup(context, request.source);
    session::Management api(context, setup::k_setup_time);
    auto actual = setup::get_setup(api);
    actual.abilities = setup::get_abilities(api);
    auto const options = options_for(api, request);
    auto const compared = setup::compare_with_cluster(context, api, wanted, actual, options);
    bool const complete = compared.plan.obstacles.empty();
    if (context.dry_run() || compared.empty()) {
        answer_plan(context, compared);
        return complete ? ExitCode::ok : ExitCode::partial;
    }
    if (!is_agreed(context, deletions_text(compared), compared.policies.losses)) {
        context.console.note("nothing changed");
        return ExitCode::no;
    }
    answer_done(context, compared, setup::carry_out(context, api, compared, actual, options));
    return complete ? ExitCode::ok : ExitCode::partial;
}

void add_plan_options(Command command, PlanRequest& request)
{
    command
        .add_text("files", request.source.files, "FILE",
                  "TOML (*.toml) or JSON, including definitions exported by RabbitMQ")
        .required();
    add_variable_options(command, request.source);
    command.add_flag("--prune", request.planning.prune,
                     "delete what the files leave out, in the vhosts that they list and for the lists that they have");
    command.add_flag("--prune-cluster", request.planning.prune_cluster,
                     "like --prune, and also delete vhosts, users and global parameters");
    command.add_flag("--replace", request.planning.replace,
                     "delete queues and exchanges that cannot be changed, and declare them again");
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

    auto const applying = setup.add_command("apply", "Apply set-up files to the cluster");
    add_plan_options(applying, *request);
    applying.set_examples({{"rmqha setup apply shop.toml", "create what is missing, and change what differs"},
                           {"rmqha setup apply shop.toml --prune --dry-run", "also show what would be deleted"},
                           {"rmqha setup apply definitions.json", "import definitions, and report what does not fit"}});
    applying.set_action(Effect::plans, apply, request);
}

} // namespace rmqha::cmd
