#include "setup/comparison.hpp"

#include "setup/password.hpp"
#include "topology/policy_change.hpp"

#include "policy/loss_figures.hpp"
#include "policy/requests.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::setup {

namespace {

/// The changes of policies, without those that the broker would refuse.
std::vector<policy::Change> policy_changes(SetupComparison& compared, ClusterState const& actual,
                                           PlanOptions const& options)
{
    auto const& there = actual.setup.policies.policies;
    bool const prune = options.prune || options.prune_cluster;
    auto pruned = compared.desired.policies;
    pruned.vhosts = compared.desired.pruned_policies;
    auto changes = policy::changes_to(pruned, there, prune);
    auto const rules = options.version.empty() ? policy::Rules{} : policy::rules_of(options.version);
    std::erase_if(changes, [&](policy::Change const& change) {
        auto const reasons = change.kind == policy::ChangeKind::remove ? std::vector<std::string>{}
                                                                       : policy::refusals_of(change.after, rules);
        if (!reasons.empty()) {
            compared.plan.obstacles.push_back({policy::title_of(change.after),
                                               fmt::format("{}", fmt::join(reasons, ", ")),
                                               "This broker does not accept it. Remove it from the policy."});
        }
        return !reasons.empty();
    });
    if (!prune) {
        compared.policies_not_in_files = policy::not_in_file(pruned, there).size();
    }
    for (auto const& vhost : compared.desired.policies.missing_vhosts) {
        compared.plan.obstacles.push_back({fmt::format("policies of vhost \"{}\"", vhost), "no such vhost",
                                           "Add the vhost to the file, or correct its name."});
    }
    return changes;
}

} // namespace

SetupComparison compare_setups(Desired wanted, ClusterState const& actual, PlanOptions options)
{
    SetupComparison compared{.desired = std::move(wanted)};
    options.version = actual.version;
    settle_passwords(compared.desired.objects, actual.setup.objects);
    compared.plan = plan_of(compared.desired, actual.setup, options);
    if (compared.desired.has_policies) {
        compared.policies.changes = policy_changes(compared, actual, options);
    }
    refuse_without_plugins(compared.plan, compared.policies.changes, actual.abilities);
    return compared;
}

SetupComparison compare_with_cluster(session::Session& session, session::Management& api, Setup const& wanted,
                                     ClusterState const& actual, PlanOptions const& options)
{
    auto compared = compare_setups(expanded(wanted, vhosts_of(actual.setup)), actual, options);
    auto const& changes = compared.plan.changes;
    if (std::ranges::any_of(changes, [](auto const& change) {
            return change.action == Action::remove || change.action == Action::replace;
        })) {
        add_usage(compared.plan, get_usage(api));
    }
    if (!compared.policies.empty()) {
        auto const& vhosts = compared.desired.policies.vhosts;
        auto const elsewhere = [&vhosts](auto const& one) { return !std::ranges::binary_search(vhosts, one.vhost); };
        auto policies = actual.setup.policies.policies;
        auto queues = policy::get_queues(api, std::nullopt);
        std::erase_if(policies, elsewhere);
        std::erase_if(queues, elsewhere);
        auto const rules = policy::rules_of(actual.version);
        policy::warn_of_unreadable(session, policies, compared.policies.changes);
        compared.policies = policy::plan_of(policies, std::move(compared.policies.changes), queues, rules,
                                            policy::checkpoint_of(session, api));
        compared.policies.losses =
            policy::count_losses(session, api, topology::limits_of(compared.policies, policies, actual.version));
    }
    return compared;
}

} // namespace rmqha::setup
