#include "cmd/cli/options.hpp"
#include "cmd/cli/scope.hpp"
#include "cmd/setup/applying.hpp"
#include "cmd/setup/commands.hpp"
#include "cmd/setup/source.hpp"

#include "base/shell.hpp"
#include "setup/mistakes.hpp"
#include "setup/relocation.hpp"
#include "setup/selector.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::cmd {

namespace {

using base::ExitCode;

struct PlanRequest {
    SetupSource source;
    setup::PlanOptions planning;
    OnlyVhosts vhosts;
};

setup::Setup read_files(Context& context, SetupSource const& source)
{
    auto unused = typed_variables(context, source);
    auto files = read_setup(context, source, unused);
    refuse_unused_variables(unused);
    return files;
}

/// Whoever creates a vhost may use it, unless the files say what this user may do there.
void add_creator_permissions(setup::Desired& desired, SetupRun const& run)
{
    auto const& actual = run.actual.setup.objects;
    if (find_object(actual, {.kind = setup::Kind::user, .names = {run.options.user}}) == nullptr) {
        return; // the user of a token or of LDAP
    }
    for (auto const& vhost : vhosts_of(desired)) {
        auto permission = setup::creator_permission(vhost, run.options.user).object;
        if (find_object(actual, {.kind = setup::Kind::vhost, .vhost = vhost}) == nullptr &&
            find_object(desired.objects, permission.id) == nullptr) {
            auto const place = std::ranges::lower_bound(desired.objects, permission.id, {}, &setup::Object::id);
            desired.objects.insert(place, std::move(permission));
        }
    }
}

/// Only of what is about to change: a file that has been applied stays silent.
void warn_of_doubts(Context& context, SetupRun const& run)
{
    for (auto const& change : run.compared.plan.changes) {
        if (change.action != setup::Action::remove) {
            for (auto const& doubt : setup::doubts_about(change.after, run.actual.setup)) {
                context.console.warn(fmt::format("{}: {}", title_of(change.after.id), doubt));
            }
        }
    }
}

/// Under a given vhost, users and global parameters stay in `desired`: its objects may need them.
void limit_to_vhosts(Context& context, OnlyVhosts const& vhosts, setup::Desired& desired)
{
    std::set<std::string> named(desired.policies.vhosts.begin(), desired.policies.vhosts.end());
    std::vector<setup::Object> shared;
    for (auto const& one : desired.objects) {
        if (one.id.vhost.empty() && vhosts.is_given_vhost) {
            shared.push_back(one);
        } else {
            named.insert(one.id.vhost);
        }
    }
    if (!named.empty()) {
        report_left_out(context, vhosts, named);
    }
    setup::keep_vhosts(desired, vhosts.as_set());
    desired.objects.append_range(shared);
    std::ranges::sort(desired.objects, {}, &setup::Object::id);
}

SetupRun prepare(Context& context, session::Management& api, setup::Setup const& files, PlanRequest const& request)
{
    if (request.planning.prune_cluster && !request.vhosts.empty()) {
        require_within_fence(context, "");
        throw base::Error(ExitCode::usage,
                          fmt::format(R"(--prune-cluster: reaches beyond vhost "{}")", request.vhosts.names.front()),
                          request.vhosts.is_given_vhost ? "Use --prune, or add --all-vhosts." : "Use --prune.");
    }
    if (auto const& target = request.source.to_vhost; target && !request.vhosts.has(*target)) {
        throw base::Error(
            ExitCode::usage,
            fmt::format(R"(--to-vhost: "{}" is not among the vhosts of --only-vhost or only_vhost)", *target),
            "They limit where changes are made. Name it with --only-vhost too.");
    }
    auto run = begin_run(context, api, request.planning);
    run.notes = files.commands;
    run.options.requires_passwords = true;
    auto desired = setup::desired_of(context, files, run.actual, setup::Listing::partial);
    if (!request.vhosts.empty()) {
        limit_to_vhosts(context, request.vhosts, desired);
    }
    add_creator_permissions(desired, run);
    run.compared = setup::compare_with_cluster(context, api, std::move(desired), run.actual, run.options);
    if (files.version.empty()) { // exported definitions and backups are brought back as they were
        setup::check_for_mistakes(run.compared, run.actual, {.allow_unknown = request.source.allow_unknown});
    }
    warn_of_doubts(context, run);
    for (auto const& change : run.compared.plan.changes) {
        if (auto const& id = subject(change); !request.vhosts.has(id.vhost) && request.vhosts.is_given_vhost) {
            throw base::Error(
                ExitCode::usage,
                fmt::format(R"(vhost "{}" is given, but the files also change {})", context.settings().vhost,
                            title_of(id)),
                fmt::format("To apply all of them, add --all-vhosts. For that vhost alone, add --only-vhost {}.",
                            base::shell_word(context.settings().vhost)));
        }
    }
    return run;
}

ExitCode plan(Context& context, PlanRequest const& request)
{
    auto const files = read_files(context, request.source);
    session::Management api(context, setup::k_setup_time);
    auto const run = prepare(context, api, files, request);
    warn_of_messages_hit(context, run.compared.consequences.differences);
    auto const code = show_run(context, run);
    if (!files.commands.empty() && !run.compared.desired.is_partial) {
        context.console.warn_incomplete(k_passwords_not_compared);
    }
    return code == ExitCode::ok && !run.compared.empty() ? ExitCode::no : code;
}

ExitStatus apply(Context& context, PlanRequest const& request)
{
    auto files = read_files(context, request.source);
    run_password_commands(context, files);
    session::Management api(context, setup::k_setup_time);
    return apply_run(context, api, prepare(context, api, files, request));
}

void add_plan_options(Command command, PlanRequest& request)
{
    command
        .add_text("files", request.source.files, "FILE",
                  "TOML or JSON, including definitions exported by RabbitMQ; - for standard input")
        .required();
    add_variable_options(command, request.source);
    auto const to_vhost = command
                              .add_text("--to-vhost", request.source.to_vhost, "VHOST",
                                        "apply the definitions of one vhost to this other one, such as to clone it")
                              .changes_vhost()
                              .refuse_empty();
    add_vhost_limit(command, request.vhosts, "use only what the files say of this vhost", without({to_vhost}));
    command.add_flag("--prune", request.planning.prune,
                     "delete objects missing from the files (only in their vhosts, and of the kinds they define)");
    command.add_flag("--prune-cluster", request.planning.prune_cluster,
                     "like --prune, and also delete vhosts, users and global parameters");
    command
        .add_flag("--replace", request.planning.replace,
                  "delete queues and exchanges that cannot be changed, and declare them again")
        .consent();
    add_accept(command);
    command.option("--prune")
        .unused_if(with({command.option("--prune-cluster")}),
                   "--prune-cluster deletes more, in all vhosts; omit that to prune only the files' vhosts")
        .safeguard();
}

} // namespace

void add_setup_plan(Command setup)
{
    auto const request = std::make_shared<PlanRequest>();
    auto const planning = setup.add_command("plan", "Show what files would change in the cluster");
    add_plan_options(planning, *request);
    planning.set_examples({{"rmqha setup plan shop.toml", "exits 1 if there is something to change"},
                           {"rmqha setup plan shop.toml production.toml --set size=3", "two files, and a variable"}});
    planning.set_action({needs::k_api_and_amqp, Effect::reads, Scope::vhosts}, plan, request);

    auto const applying = setup.add_command("apply", "Apply definition files to the cluster");
    add_plan_options(applying, *request);
    applying.set_examples(
        {{"rmqha setup apply shop.toml", "create what is missing, and change what differs"},
         {"rmqha setup apply shop.toml --prune --dry-run", "also show what would be deleted"},
         {"rmqha setup export --only-vhost shop | rmqha setup apply - --to-vhost test", "clone a vhost"},
         {"rmqha setup apply definitions.json", "import definitions, and report what does not fit"}});
    applying.set_action({needs::k_api_and_amqp, Effect::changes, Scope::vhosts}, apply, request);
}

} // namespace rmqha::cmd
