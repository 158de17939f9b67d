#include "cmd/setup/applying.hpp"

#include "cmd/page/setup.hpp"
#include "cmd/page/setup_answer.hpp"

#include "base/units.hpp"
#include "policy/losses.hpp"
#include "policy/requests.hpp"
#include "safety/gate.hpp"
#include "setup/pending.hpp"
#include "setup/tenant.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::cmd {

namespace {

using base::ExitCode;

std::vector<topology::Difference> objections_of(SetupRun const& run, Accepted const& accepted)
{
    return topology::unaccepted(run.compared.consequences.objections, topology::Impact::change, accepted.keys());
}

/// Empty when nothing is deleted, and no message is dropped at once. Warns of the queues that go with the connections
/// of deleted users.
std::string question_of(Context& context, setup::SetupComparison const& compared)
{
    std::vector<std::string> parts{deletions_text(compared), policy::losses_text(compared.policies.losses)};
    std::erase(parts, "");
    auto question = fmt::format("{}", fmt::join(parts, " and "));
    std::set<std::string> users;
    for (auto const& change : compared.plan.changes) {
        if (setup::is_deletion(change) && change.before.id.kind == setup::Kind::user) {
            users.insert(change.before.id.names.front());
        }
    }
    return users.empty() ? question
                         : safety::with_losses_of_closing(context, question, users, [&](auto const& connection) {
                               return users.contains(connection.user);
                           });
}

/// Notes how many objects the cluster has besides those of the files, and which option would delete them.
void note_unlisted(Context& context, SetupRun const& run)
{
    auto const count =
        static_cast<std::size_t>(std::ranges::count_if(run.compared.plan.not_in_files,
                                                       [&](auto const& id) {
                                                           return !run.actual.tenant ||
                                                                  (id.kind != setup::Kind::vhost && !id.vhost.empty());
                                                       })) +
        run.compared.policies_not_in_files;
    if (count == 0 || !context.wants_table()) {
        return;
    }
    auto const* const rest = run.is_restore ? "backup, and will be kept"
                             : run.options.prune
                                 ? "file; deleting vhosts, users and global parameters requires "
                                   "--prune-cluster"
                                 : "file; --prune deletes those in its vhosts, --prune-cluster deletes all";
    auto const text =
        fmt::format("{} {} not in the {}", base::counted(count, "object"), count == 1 ? "is" : "are", rest);
    // Every cluster has other users and vhosts.
    bool const is_in_its_vhosts = run.compared.policies_not_in_files > 0 ||
                                  std::ranges::any_of(run.compared.plan.not_in_files, [](setup::Identity const& id) {
                                      return id.kind != setup::Kind::vhost && !id.vhost.empty();
                                  });
    run.is_restore || is_in_its_vhosts ? context.console.note(text) : context.console.detail(text);
}

} // namespace

SetupRun begin_run(Context& context, session::Management& api, setup::PlanOptions options,
                   std::optional<setup::Scope> const& scope)
{
    auto const user = api.get(management::path::k_whoami, management::read_whoami, "login");
    setup::require_tag(!options.prune_cluster || user.is_administrator(), "--prune-cluster", setup::Kind::vhost);
    options.user = user.name;
    options.within_counts = !context.assumes_yes();
    SetupRun run{.actual = setup::get_visible_setup(api, user, scope, policy::checkpoint_of(context, api)),
                 .options = std::move(options)};
    run.actual.abilities = setup::get_abilities(api);
    return run;
}

ExitCode show_run(Context& context, SetupRun const& run, Accepted const& accepted)
{
    auto const objections = objections_of(run, accepted);
    answer_plan(context, run.compared, run.notes, objections);
    warn_of_messages_hit(context, run.compared.consequences.differences);
    note_unlisted(context, run);
    return run.compared.plan.obstacles.empty() && objections.empty() ? ExitCode::ok : ExitCode::partial;
}

ExitCode apply_run(Context& context, session::Management& api, SetupRun run, Accepted const& accepted)
{
    auto const& compared = run.compared;
    auto const question = question_of(context, compared);
    if (context.dry_run()) {
        return show_run(context, run, accepted);
    }
    if (!passes_gate(context, question, compared.consequences.differences, objections_of(run, accepted))) {
        context.console.note("nothing changed");
        return ExitCode::no;
    }
    if (auto const deletions = deletions_text(compared); !deletions.empty() && context.assumes_yes()) {
        context.console.note("about to " + deletions);
    }
    if (compared.resumed.empty()) { // nothing of an earlier run is missing any more
        setup::write_pending(run.actual, {});
    }
    if (compared.empty()) {
        return show_run(context, run, accepted);
    }
    answer_done(context, compared, setup::carry_out(context, api, compared, std::move(run.actual), run.options),
                run.notes);
    return compared.plan.obstacles.empty() ? ExitCode::ok : ExitCode::partial;
}

} // namespace rmqha::cmd
