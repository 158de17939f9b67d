#include "cmd/policy/losses.hpp"

#include "cmd/cli/command.hpp"
#include "cmd/cli/differences.hpp"
#include "cmd/page/policy.hpp"

#include "flow/link_backlog.hpp"
#include "policy/key.hpp"
#include "policy/losses.hpp"
#include "policy/requests.hpp"
#include "session/management.hpp"
#include "topology/collect.hpp"
#include "topology/losses.hpp"
#include "topology/policy_change.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>
#include <utility>

namespace rmqha::cmd {

namespace {

/// --allow-unknown vouches for the keys and patterns that rmqha does not know.
void accept_unknown_keys(std::set<std::string>& accepted, std::vector<policy::Policy> const& policies)
{
    accepted.insert("policy-pattern");
    for (auto const& one : policies) {
        for (auto const& [key, value] : one.definition) {
            if (policy::find_key(key) == nullptr) {
                accepted.insert(key);
            }
        }
    }
}

} // namespace

PolicyConsequences consequences_of(Context& context, session::Management& api,
                                   std::vector<policy::Change> const& changes, PolicyConsent const& consent)
{
    std::set<std::string> vhosts;
    for (auto const& change : changes) {
        vhosts.insert(policy::subject(change).vhost);
    }
    PolicyConsequences found;
    auto accepted = context.accepted();
    std::vector<policy::Loss> limits;
    for (auto const& vhost : vhosts) {
        api.allow(context, policy::k_policy_time);
        auto const now = topology::get_topology(api, vhost);
        auto effects = topology::effects_of(now, changes, policy::checkpoint_of(context, api));
        std::ranges::move(effects.differences, std::back_inserter(found.differences));
        std::ranges::move(flow::link_losses(context, api, vhost, {.exchanges = relinked_exchanges(now, changes)}),
                          std::back_inserter(found.differences));
        std::ranges::move(effects.limits, std::back_inserter(limits));
        if (consent.allow_unknown) {
            accept_unknown_keys(accepted, now.policies);
            accept_unknown_keys(accepted, policy::applied({}, changes));
        }
    }
    auto const is_stated = topology::stated_by(changes);
    found.obstacles = topology::unaccepted(topology::objections_among(found.differences, is_stated),
                                           topology::Impact::unknown, accepted);
    found.losses = topology::count_losses(context, api, limits);
    return found;
}

std::string preview_page(policy::Plan plan, PolicyConsequences const& consequences, output::Layout const& layout)
{
    plan.losses = consequences.losses;
    return plan_page(plan, layout) + differences_page(consequences.differences, consequences.obstacles, layout);
}

nlohmann::ordered_json preview_json(policy::Plan plan, PolicyConsequences const& consequences)
{
    plan.losses = consequences.losses;
    auto json = plan_json(plan);
    json["differences"] = differences_json(consequences.differences, consequences.obstacles);
    return json;
}

std::function<ChangePlan()> policy_planner(Context& context, std::string action, PolicyConsequences& consequences,
                                           std::function<PolicyConsequences()> recompute)
{
    return [&, action = std::move(action), recompute = std::move(recompute), is_first = true]() mutable {
        if (!std::exchange(is_first, false)) {
            auto now = recompute();
            policy::require_agreed(now.losses, consequences.losses);
            consequences = std::move(now);
        }
        std::vector<std::string> parts{action, policy::losses_text(consequences.losses)};
        std::erase(parts, "");
        auto plan = plan_with_waiting(context, fmt::format("{}", fmt::join(parts, " and ")), consequences.differences,
                                      consequences.obstacles);
        if (!consequences.why_unknown.empty()) {
            plan.obstacles.push_back(unchecked_effect(consequences.why_unknown));
        }
        return plan;
    };
}

} // namespace rmqha::cmd
