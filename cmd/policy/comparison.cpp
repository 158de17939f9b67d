#include "cmd/policy/comparison.hpp"

#include "cmd/page/policy.hpp"
#include "cmd/policy/commands.hpp"

#include "base/advice.hpp"
#include "config/configuration.hpp"
#include "config/document.hpp"
#include "output/json.hpp"
#include "policy/changing.hpp"
#include "policy/export.hpp"
#include "policy/rights.hpp"
#include "topology/pitfalls.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>
#include <utility>

namespace rmqha::cmd {

using base::Error;
using base::ExitCode;
using policy::Policy;

namespace {

/// Those of these vhosts, which are sorted.
std::vector<Policy> policies_of(session::Management& api, std::vector<Policy> policies,
                                std::vector<std::string> const& vhosts)
{
    std::erase_if(policies, [&](Policy const& one) { return !std::ranges::binary_search(vhosts, one.vhost); });
    if (auto const hidden = policy::hidden_vhosts(api, vhosts, policies); !hidden.empty()) {
        throw Error(ExitCode::denied, fmt::format("policies of vhost \"{}\": not visible to this user", hidden.front()),
                    "This requires a permission in the vhost.");
    }
    return policies;
}

/// The vhosts that the file may be about, of a cluster with these `policies`. While a node hangs, the others keep the
/// list of all back for a minute: those that have policies are known without.
std::vector<std::string> vhosts_for(session::Management& api, std::vector<Policy> const& policies,
                                    policy::DesiredState const& state)
{
    std::set<std::string> with_policies;
    for (auto const& one : policies) {
        with_policies.insert(one.vhost);
    }
    std::vector<std::string> vhosts(with_policies.begin(), with_policies.end());
    if (!policy::is_within(state, vhosts)) {
        vhosts.clear();
        for (auto const& one : api.get(management::path::k_vhosts, management::read_vhosts, "vhosts")) {
            vhosts.push_back(one.name);
        }
    }
    return vhosts;
}

/// Without those of operator policies that the user cannot make, which go into `skipped`.
std::vector<policy::Change> allowed_changes(Context& context, session::Management& api,
                                            PolicyFileOptions const& options, PolicyComparison& compared)
{
    auto actual = compared.actual;
    if (policy::changes_to(compared.desired, actual, true).empty()) {
        return {};
    }
    auto const& rights = compared.rights = policy::get_rights(api);
    if (auto const fixed = policy::set_aside_fixed(actual, compared.desired, rights); !fixed.empty() && options.prune) {
        context.console.note(policy::fixed_policies_text(fixed, rights));
    }
    if (!options.prune) {
        compared.not_in_file = policy::not_in_file(compared.desired, actual);
    }
    auto changes = policy::changes_to(compared.desired, actual, options.prune);
    auto const obstacle = rights.obstacle(policy::PolicyKind::operator_policy);
    compared.skipped = std::erase_if(changes, [&](policy::Change const& change) {
        bool const is_skipped = !obstacle.empty() && subject(change).kind == policy::PolicyKind::operator_policy;
        if (is_skipped) {
            context.console.warn(fmt::format("skipping {}: {}", policy::title_of(subject(change)), obstacle));
        }
        return is_skipped;
    });
    return changes;
}

/// Whether --allow-unknown is all that the file wants.
bool wants_unknown_keys(std::string const& text, policy::ReadOptions options)
{
    options.allow_unknown = true;
    try {
        auto const state = policy::parse_desired(text, options);
        return std::ranges::any_of(state.policies, [](policy::WantedPolicy const& one) {
            return policy::has_unknown_key(one.policy.definition);
        });
    } catch (Error const&) {
        return false;
    }
}

} // namespace

policy::DesiredState read_policy_file(Context& context, PolicyFileOptions const& options)
{
    auto const text = config::read_document(
        options.file, base::advice("Create one with `{}`.", base::command("rmqha policy export")));
    auto const& vhost = context.settings().vhost;
    policy::ReadOptions const reading{.path = config::document_name(options.file),
                                      .default_vhost = vhost,
                                      .vhost_given = vhost != "/" || context.settings().vhost_given,
                                      .allow_unknown = options.consent.allow_unknown};
    try {
        return policy::parse_desired(text, reading);
    } catch (Error const& error) {
        if (reading.allow_unknown || !wants_unknown_keys(text, reading)) {
            throw;
        }
        throw Error(error.code(), error.what(), k_unknown_key_hint);
    }
}

PolicyComparison compare_policies(Context& context, session::Management& api, PolicyFileOptions const& options,
                                  policy::DesiredState const& state)
{
    auto policies = policy::get_policies(api, std::nullopt);
    PolicyComparison made{.desired = policy::expanded(state, vhosts_for(api, policies, state)),
                          .actual = {},
                          .plan = {},
                          .not_in_file = {},
                          .kept = {}};
    if (!options.vhosts.empty()) {
        std::set<std::string> named(made.desired.vhosts.begin(), made.desired.vhosts.end());
        named.insert(made.desired.missing_vhosts.begin(), made.desired.missing_vhosts.end());
        report_left_out(context, options.vhosts, named);
        policy::keep_vhosts(made.desired, options.vhosts.as_set());
    }
    auto const out_of_scope = [&](auto const& one) {
        return !std::ranges::binary_search(made.desired.vhosts, one.vhost);
    };
    made.actual = policies_of(api, std::move(policies), made.desired.vhosts);
    auto changes = allowed_changes(context, api, options, made);
    if (!changes.empty()) {
        auto const rules = policy::get_rules(api);
        policy::refuse_untaken(changes, rules);
        policy::warn_of_lost(context, changes, rules);
        policy::warn_of_unreadable(context, made.actual, changes);
        made.kept = policy::restorable(made.actual, changes, rules);
        auto queues = policy::get_queues(api, std::nullopt);
        std::erase_if(queues, out_of_scope);
        made.plan =
            policy::plan_of(made.actual, std::move(changes), queues, rules, policy::checkpoint_of(context, api));
        made.consequences = consequences_of(context, api, made.plan.changes, options.consent);
        auto const pitfalls = topology::policy_pitfalls(made.plan.changes);
        made.consequences.differences.append_range(pitfalls);
        made.consequences.obstacles.append_range(
            topology::unaccepted(pitfalls, topology::Impact::loss, context.accepted()));
    }
    for (auto const& vhost : made.desired.missing_vhosts) {
        bool const is_listed = api.get(management::path::k_whoami, management::read_whoami, "login").may_monitor();
        context.console.warn(fmt::format(R"(no such vhost "{}"{}: skipping its policies)", vhost,
                                         is_listed ? "" : ", or this user has no permission in it"));
    }
    if (made.desired.vhosts.empty()) {
        context.console.warn_incomplete(fmt::format("{}: contains no vhost of this cluster", options.file));
    }
    return made;
}

void refuse_if_changed(session::Management& api, PolicyComparison const& compared)
{
    if (!policy::changes_between(compared.actual,
                                 policies_of(api, policy::get_policies(api, std::nullopt), compared.desired.vhosts))
             .empty()) {
        throw Error(ExitCode::unavailable, "the policies have changed since the plan was made",
                    "Nothing was changed. Try again.");
    }
}

void show_comparison(Context& context, PolicyComparison const& compared)
{
    auto& console = context.console;
    if (!context.wants_table()) {
        auto json = output::document();
        json.update(preview_json(compared.plan, compared.consequences));
        json["not_in_file"] = nlohmann::ordered_json::array();
        for (auto const& one : compared.not_in_file) {
            json["not_in_file"].push_back(policy_json(one));
        }
        json["missing_vhosts"] = compared.desired.missing_vhosts;
        answer_json(context, with_changed(context, json, false));
        return;
    }
    console.answer(preview_page(compared.plan, compared.consequences, console.layout()));
    if (!compared.not_in_file.empty()) {
        console.note(fmt::format("{} polic{} not in the file; --prune deletes them", compared.not_in_file.size(),
                                 compared.not_in_file.size() == 1 ? "y is" : "ies are"));
    }
}

} // namespace rmqha::cmd
