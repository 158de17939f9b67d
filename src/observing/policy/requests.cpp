#include "policy/requests.hpp"

#include "base/advice.hpp"
#include "base/encoding.hpp"
#include "base/json.hpp"
#include "base/not_found.hpp"
#include "base/stop.hpp"
#include "management/fields.hpp"
#include "management/own_queues.hpp"
#include "output/console.hpp"
#include "policy/export.hpp"
#include "policy/refusal.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <set>

namespace rmqha::policy {

namespace {

std::string base_path(PolicyKind kind)
{
    return kind == PolicyKind::policy ? management::path::k_policies : management::path::k_operator_policies;
}

/// `path` for all vhosts or one: "/api/queues?x" becomes "/api/queues/%2F?x".
std::string within(std::string path, std::optional<std::string> const& vhost)
{
    if (vhost) {
        path.insert(std::min(path.find('?'), path.size()), "/" + base::percent_encoded(*vhost));
    }
    return path;
}

void check_vhost(management::Problem const* problem, std::optional<std::string> const& vhost)
{
    if (problem != nullptr && problem->kind == management::Problem::Kind::not_supported && vhost) {
        throw base::NotFound(base::ExitCode::no, fmt::format("no such vhost \"{}\"", *vhost),
                             "Choose the vhost with --vhost.");
    }
}

std::vector<Policy> get_policies(session::Management& api, PolicyKind kind, std::optional<std::string> const& vhost)
{
    auto const result = api.get(within(base_path(kind), vhost));
    auto answer = management::read_policies(result, kind);
    management::for_each_item(result, [&](nlohmann::json const& item) {
        constexpr std::array k_fields{"vhost", "pattern", "definition", "apply-to", "priority"};
        if (auto const missing = management::missing_field(item, k_fields); !missing.empty()) {
            answer = management::unreadable(fmt::format(R"(a list of policies with the field "{}")", missing));
        }
    });
    check_vhost(management::problem_of(answer), vhost);
    return api.value(std::move(answer), "policies");
}

std::string body_of(Policy const& one)
{
    nlohmann::ordered_json body{{"pattern", one.pattern}, {"definition", nlohmann::ordered_json::object()}};
    for (auto const& [key, value] : one.definition) {
        body["definition"][key] = base::required_json<nlohmann::ordered_json>(value);
    }
    body["priority"] = number_json(one.priority);
    body["apply-to"] = one.apply_to;
    return base::json_text(body);
}

} // namespace

management::Write request_of(Change const& change)
{
    auto const& policy = subject(change);
    bool const removing = change.kind == ChangeKind::remove;
    return {.method = removing ? "DELETE" : "PUT",
            .path = management::path_of(base_path(policy.kind), policy.vhost, policy.name),
            .body = removing ? "" : body_of(policy),
            .repeatable = true};
}

std::string title_of(Policy const& policy)
{
    return fmt::format("{} \"{}\" in vhost \"{}\"", policy.kind == PolicyKind::policy ? "policy" : "operator policy",
                       policy.name, policy.vhost);
}

std::vector<Policy> get_policies(session::Management& api, std::optional<std::string> const& vhost)
{
    std::vector<Policy> all;
    for (auto const kind : {PolicyKind::policy, PolicyKind::operator_policy}) {
        auto list = get_policies(api, kind, vhost);
        std::move(list.begin(), list.end(), std::back_inserter(all));
    }
    return all;
}

std::vector<std::string> hidden_vhosts(session::Management& api, std::vector<std::string> const& vhosts,
                                       std::vector<Policy> const& told)
{
    std::vector<std::string> hidden;
    auto const who = management::read_whoami(api.get(management::path::k_whoami));
    auto const* const user = management::value_of(who);
    if (user != nullptr && std::ranges::find(user->tags, "administrator") != user->tags.end()) {
        return hidden; // they see everything, and may have very many vhosts
    }
    for (auto const& vhost : vhosts) {
        if (std::ranges::find(told, vhost, &Policy::vhost) != told.end() || !management::has_address(vhost)) {
            continue;
        }
        auto const answer = management::read_policies(api.get(within(base_path(PolicyKind::policy), vhost)), {});
        auto const* const problem = management::problem_of(answer);
        if (problem != nullptr && problem->kind == management::Problem::Kind::permission) {
            hidden.push_back(vhost);
        } else if (problem != nullptr) {
            api.fail(*problem, fmt::format("policies of vhost \"{}\"", vhost));
        }
    }
    return hidden;
}

std::optional<Policy> get_policy(session::Management& api, Policy const& wanted)
{
    auto const all = get_policies(api, wanted.kind, wanted.vhost);
    auto const found = std::ranges::find(all, wanted.name, &Policy::name);
    return found == all.end() ? std::nullopt : std::optional(*found);
}

std::vector<PolicyQueue> get_queues(session::Management& api, std::optional<std::string> const& vhost)
{
    auto answer = management::read_policy_queues(api.get(within(management::path::k_queues, vhost)));
    check_vhost(management::problem_of(answer), vhost);
    auto queues = api.value(std::move(answer), "queues");
    std::erase_if(queues, [](PolicyQueue const& one) { return management::is_lock_queue(one.name); });
    return queues;
}

Checkpoint checkpoint_of(session::Session& session, session::Management const& api)
{
    return [&session, &api] {
        session.stop.throw_if_requested();
        if (session.clock.now() >= api.deadline()) {
            throw base::Error(base::ExitCode::timeout, "the plan was not ready in time",
                              "Allow more time with --deadline.");
        }
    };
}

Rules get_rules(session::Management& api)
{
    return rules_of(api.get(management::path::k_overview, management::read_overview, "overview").version);
}

void refuse_untaken(std::vector<Change> const& changes, Rules const& rules)
{
    std::vector<std::string> refusals;
    bool mirrors = false;
    for (auto const& change : changes) {
        if (change.kind == ChangeKind::remove) {
            continue;
        }
        if (auto const reasons = refusals_of(change.after, rules); !reasons.empty()) {
            refusals.push_back(fmt::format("{}: {}", title_of(change.after), fmt::join(reasons, ", ")));
            mirrors = mirrors || (change.after.definition.contains("ha-mode") && rules.unknown.contains("ha-mode"));
        }
    }
    if (!refusals.empty()) {
        throw base::Error(base::ExitCode::data, fmt::format("{}", fmt::join(refusals, "; ")),
                          std::string("This broker does not accept it. Nothing was changed; remove it and try again.") +
                              (mirrors ? base::advice(" Use quorum queues in place of mirrored ones: see `{}`.",
                                                      base::command("rmqha policy set-ha"))
                                       : ""));
    }
}

void warn_of_unreadable(session::Session& session, std::vector<Policy> const& policies,
                        std::vector<Change> const& changes)
{
    std::set<std::string> patterns;
    for (auto const& one : policies) {
        patterns.insert(one.pattern);
    }
    for (auto const& change : changes) {
        patterns.insert(subject(change).pattern);
    }
    for (auto const& pattern : patterns) {
        try {
            Pattern const readable(pattern);
        } catch (base::Error const& error) {
            session.console.warn(fmt::format(
                "{}; the broker may accept it, but rmqha treats this policy as matching no queue", error.what()));
        }
    }
}

Plan preview(session::Session& session, session::Management& api, Change const& change)
{
    auto const rules = get_rules(api);
    refuse_untaken({change}, rules);
    auto const& vhost = subject(change).vhost;
    auto const policies = get_policies(api, vhost);
    auto const queues = get_queues(api, vhost);
    warn_of_unreadable(session, policies, {change});
    return plan_of(policies, {change}, queues, rules, checkpoint_of(session, api));
}

void carry_out(session::Management& api, Change const& change)
{
    auto const& policy = subject(change);
    bool const removing = change.kind == ChangeKind::remove;
    auto const answer = management::read_written(api.write(request_of(change)));
    auto const* const problem = management::problem_of(answer);
    if (problem == nullptr) {
        return;
    }
    using Kind = management::Problem::Kind;
    if (problem->kind == Kind::not_supported) {
        if (removing) {
            return; // somebody else was faster
        }
        check_vhost(problem, policy.vhost);
    }
    if (problem->kind == Kind::permission) {
        bool const operators = policy.kind == PolicyKind::operator_policy;
        throw base::Error(base::ExitCode::denied, fmt::format("{}: {}", title_of(policy), problem->reason),
                          fmt::format("This requires a user with the tag {}{}.",
                                      operators ? "administrator" : "policymaker",
                                      operators ? "" : " and a permission in the vhost"));
    }
    if (problem->kind == Kind::failed) {
        throw base::Error(base::ExitCode::data, fmt::format("{}: refused by the broker: {}", title_of(policy),
                                                            refusal_in_words(problem->reason)));
    }
    api.fail(*problem, title_of(policy));
}

} // namespace rmqha::policy
