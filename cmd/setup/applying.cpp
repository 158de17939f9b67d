#include "cmd/setup/applying.hpp"

#include "cmd/cli/scope.hpp"
#include "cmd/page/setup.hpp"
#include "cmd/page/setup_answer.hpp"

#include "base/units.hpp"
#include "policy/losses.hpp"
#include "policy/requests.hpp"
#include "safety/observation.hpp"
#include "setup/pending.hpp"
#include "setup/reach.hpp"
#include "setup/tenant.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::cmd {

namespace {

using base::ExitCode;

std::vector<topology::Difference> objections_of(Context& context, SetupRun const& run)
{
    return topology::unaccepted(run.compared.consequences.objections, topology::Impact::change, context.accepted());
}

/// It asks if something is deleted, or messages are dropped at once. The harms are those to the clients that the
/// broker disconnects.
ChangePlan plan_of(Context& context, setup::SetupComparison const& compared)
{
    std::vector<std::string> parts{deletions_text(compared), policy::losses_text(compared.policies.losses)};
    std::erase(parts, "");
    auto plan = plan_with_waiting(context, fmt::format("{}", fmt::join(parts, " and ")),
                                  compared.consequences.differences, compared.consequences.objections);
    std::set<std::string> users;
    std::set<std::pair<std::string, std::optional<std::string>>> closed; // a user, in one vhost or in all
    for (auto const& change : compared.plan.changes) {
        plan.subjects.insert(title_of(subject(change)));
        if (setup::is_deletion(change) && change.before.id.kind == setup::Kind::user) {
            closed.emplace(*users.insert(change.before.id.names.front()).first, std::nullopt);
        } else if (change.closes_connections) {
            closed.emplace(*users.insert(subject(change).names.front()).first, subject(change).vhost);
        }
    }
    for (auto const& change : compared.policies.changes) {
        plan.subjects.insert(policy::title_of(policy::subject(change)));
    }
    if (!users.empty()) {
        plan.harms = safety::deletions_by_closing(context, users, [&](auto const& one) {
            return closed.contains({one.user, std::nullopt}) || closed.contains({one.user, one.vhost});
        });
    }
    return plan;
}

setup::SetupComparison compare_again(Context& context, session::Management& api, SetupRun const& run)
{
    api.allow(context, setup::k_setup_time);
    auto now = begin_run(context, api, run.options, run.scope);
    return setup::compare_with_cluster(context, api, run.compared.desired, now.actual, now.options);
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
                 .options = std::move(options),
                 .scope = scope};
    run.actual.abilities = setup::get_abilities(api);
    return run;
}

ExitCode show_run(Context& context, SetupRun const& run)
{
    auto const objections = objections_of(context, run);
    answer_plan(context, run.compared, run.notes, objections);
    note_unlisted(context, run);
    return run.compared.plan.obstacles.empty() && objections.empty() ? ExitCode::ok : ExitCode::partial;
}

ExitStatus apply_run(Context& context, session::Management& api, SetupRun run)
{
    auto const& compared = run.compared;
    for (auto const& vhost : setup::linked_vhosts(compared.plan, flow::addresses_of(context.settings().nodes))) {
        require_within_fence(context, vhost);
    }
    bool is_first = true;
    auto const plan = [&] {
        return std::exchange(is_first, false) ? plan_of(context, compared)
                                              : plan_of(context, compare_again(context, api, run));
    };
    auto const apply = [&] {
        if (auto const deletions = deletions_text(compared); !deletions.empty() && context.assumes_yes()) {
            context.console.note("about to " + deletions);
        }
        for (auto const& change : compared.plan.changes) {
            if (change.closes_connections && change.connections > 0U) {
                context.console.note(fmt::format("{}: the change closes {}", title_of(subject(change)),
                                                 base::counted(*change.connections, "connection")));
            }
        }
        if (compared.resumed.empty()) { // nothing of an earlier run is missing any more
            setup::write_pending(run.actual, {});
        }
        if (compared.empty()) {
            return show_run(context, run);
        }
        answer_done(context, compared, setup::carry_out(context, api, compared, std::move(run.actual), run.options),
                    run.notes);
        return compared.plan.obstacles.empty() ? ExitCode::ok : ExitCode::partial;
    };
    return run_change(context, {.plan = plan,
                                .preview = [&] { return show_run(context, run); },
                                .apply = apply,
                                .has_own_keys = compared.empty()});
}

} // namespace rmqha::cmd
