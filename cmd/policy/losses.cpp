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

/// The action, and the messages that go at once. Empty without either.
std::string question_of(std::string const& action, PolicyConsequences const& consequences)
{
    std::vector<std::string> parts{
        action, consequences.known ? policy::losses_text(consequences.losses)
                                   : "possibly drop messages, because the contents of the queues are not known"};
    std::erase(parts, "");
    return fmt::format("{}", fmt::join(parts, " and "));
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
    auto accepted = consent.accepted.keys();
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
    found.obstacles = topology::unaccepted_unknowns(found.differences, accepted);
    found.losses = topology::count_losses(context, api, limits);
    found.limits = std::move(limits);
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

bool is_agreed(Context& context, std::string const& action, PolicyConsequences const& consequences)
{
    auto const question = question_of(action, consequences);
    if (!passes_gate(context, question, consequences.differences, consequences.obstacles)) {
        return false;
    }
    if (!question.empty() && !context.assumes_yes() && !consequences.limits.empty()) {
        session::Management api(context, policy::k_policy_time);
        policy::require_agreed(topology::count_losses(context, api, consequences.limits), consequences.losses);
    }
    return true;
}

bool is_agreed(Context& context, std::string const& action, std::vector<policy::Loss> const& losses)
{
    return is_agreed(context, action, PolicyConsequences{.losses = losses});
}

} // namespace rmqha::cmd
