#include "base/advice.hpp"
#include "base/json.hpp"
#include "base/shell.hpp"
#include "maintenance/upgrade_rules.hpp"
#include "policy/effective.hpp"
#include "topology/topology.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <set>

namespace rmqha::maintenance {
namespace {

using audit::Findings;
using audit::Seen;
using health::Severity;
using management::Policy;
using management::PolicyQueue;

constexpr auto* k_transient_queues = "transient_nonexcl_queues";
constexpr auto* k_master_locator = "queue_master_locator";

bool is_mirroring_key(std::string_view key)
{
    return key.starts_with("ha-");
}

/// The keys of a policy that the new release refuses, and the old one accepted.
std::vector<std::string> refused_keys_of(Policy const& policy, Crossing const& step, policy::Rules const& before,
                                         policy::Rules const& after)
{
    std::vector<std::string> keys;
    for (auto const& [key, value] : policy.definition) {
        if (after.unknown.contains(key) && !before.unknown.contains(key) &&
            (key != "queue-master-locator" || step.denies_here(k_master_locator))) {
            keys.push_back(key);
        }
    }
    return keys;
}

/// The command that leaves the policy as it is, but for these keys.
base::Advice command_without(Policy const& policy, std::vector<std::string> const& keys)
{
    std::vector<std::string> members;
    for (auto const& [key, value] : policy.definition) {
        if (std::ranges::count(keys, key) == 0) {
            members.push_back(fmt::format("{}:{}", base::json_text(nlohmann::json(key)), value));
        }
    }
    return audit::policy_command(policy, members.empty() ? "" : fmt::format("{{{}}}", fmt::join(members, ",")));
}

/// Policies with the same objection, and the command for the first of them.
struct RefusedPolicies {
    Seen policies;
    base::Advice command;
    std::set<std::string> vhosts;

    void add(Policy const& policy, std::vector<std::string> const& keys)
    {
        if (policies.empty()) {
            command = command_without(policy, keys);
        }
        vhosts.insert(policy.vhost);
        policies.add(audit::policy_label(policy));
    }
    base::Advice remedy(base::Advice advice) const
    {
        return base::advice("{}{}: {}", advice, policies.count() > 1 ? "; for the first policy" : "", command);
    }
};

/// Whether a policy with ha-mode is in force at a queue that it can mirror, or may be.
bool mirrors_a_queue(Policy const& policy, policy::Evaluator const& evaluator, UpgradeFacts const& facts)
{
    auto const* const queues = value_of(facts.queues);
    return queues == nullptr || std::ranges::any_of(*queues, [&](PolicyQueue const& queue) {
               return queue.vhost == policy.vhost && queue.type == "classic" && !queue.exclusive &&
                      std::ranges::count(evaluator.best(queue, policy.kind), policy.name, &Policy::name) > 0;
           });
}

void add_policies(Crossing const& step, std::vector<Policy> const& policies, Findings& out)
{
    policy::Evaluator const evaluator(policies, policy::rules_of(to_string(step.before.version())));
    auto const after = policy::rules_of(to_string(step.after.version()));
    RefusedPolicies mirroring;
    RefusedPolicies idle;
    std::map<std::string, RefusedPolicies> refused;
    for (auto const& policy : policies) {
        auto const keys = refused_keys_of(policy, step, evaluator.rules(), after);
        if (std::ranges::count(keys, "ha-mode") > 0) {
            (mirrors_a_queue(policy, evaluator, step.facts) ? mirroring : idle).add(policy, keys);
        }
        for (auto const& key : keys) {
            if (!is_mirroring_key(key)) {
                refused[key].add(policy, keys);
            }
        }
    }
    if (!mirroring.policies.empty()) {
        out.push_back(mirroring.policies.finding(
            "UPGRADE-MIRRORS", Severity::critical,
            "classic queues are no longer mirrored: each would be left with one replica",
            mirroring.remedy(base::advice(
                "move these queues to quorum queues ({}), then end mirroring",
                (mirroring.vhosts.size() > 1
                     ? base::command("rmqha queue migrate --plan --all-vhosts")
                     : base::command("rmqha queue migrate --plan --all --vhost {}", *mirroring.vhosts.begin()))))));
    }
    if (!idle.policies.empty()) {
        out.push_back(idle.policies.finding(
            "UPGRADE-MIRRORS", Severity::warning,
            fmt::format("it mirrors no queue, and {} ignores its ha- keys", step.name()), idle.remedy("remove them")));
    }
    for (auto const& [key, found] : refused) {
        out.push_back(found.policies.finding("UPGRADE-POLICY-KEY", Severity::critical,
                                             fmt::format("{} does not know the key {}", step.name(), key),
                                             found.remedy("remove it")));
    }
}

/// The plugin declares it, and makes it exclusive where that is demanded.
bool is_stomp_subscription(PolicyQueue const& queue)
{
    return topology::owner_of({.name = queue.name}) == topology::Owner::stomp;
}

/// A way to declare a classic queue that the new release refuses.
struct RefusedDeclaration {
    char const* code = "";
    char const* what = "";
    base::Advice remedy;
};

std::vector<RefusedDeclaration> refused_declarations(PolicyQueue const& queue, Crossing const& step, bool transient,
                                                     bool locator)
{
    constexpr auto* k_code = "UPGRADE-QUEUE-ARGUMENT";
    std::vector<RefusedDeclaration> refused;
    if (queue.type != "classic") {
        return refused;
    }
    if (transient && queue.durable != true && !queue.exclusive && !is_stomp_subscription(queue)) {
        refused.push_back({"UPGRADE-TRANSIENT-QUEUE", "as transient but not exclusive",
                           "declare it as durable or exclusive, " + permitted_by(k_transient_queues)});
    }
    if (locator && queue.arguments.contains("x-queue-master-locator")) {
        refused.push_back({k_code, "with x-queue-master-locator",
                           "declare it with x-queue-leader-locator instead, " + permitted_by(k_master_locator)});
    }
    if (step.changes(release::Feature::strict_classic_arguments)) {
        if (auto const version = queue.arguments.find("x-queue-version");
            version != queue.arguments.end() && version->second == "1") {
            refused.push_back({k_code, "with x-queue-version 1", "declare it without x-queue-version"});
        }
        if (queue.arguments.contains("x-consumer-timeout")) {
            refused.push_back({k_code, "with x-consumer-timeout", "declare it without x-consumer-timeout"});
        }
    }
    return refused;
}

/// The queues for each way of declaring that is refused.
std::vector<std::pair<RefusedDeclaration, Seen>> refused_queues(std::vector<PolicyQueue> const& queues,
                                                                Crossing const& step)
{
    bool const transient = step.denies_here(k_transient_queues);
    bool const locator = step.denies_here(k_master_locator);
    std::vector<std::pair<RefusedDeclaration, Seen>> found;
    for (auto const& queue : queues) {
        for (auto const& refused : refused_declarations(queue, step, transient, locator)) {
            auto same =
                std::ranges::find_if(found, [&](auto const& one) { return one.first.remedy == refused.remedy; });
            if (same == found.end()) {
                same = found.insert(same, {refused, {}});
            }
            same->second.add(audit::queue_label(queue));
        }
    }
    return found;
}

void add_boot_definition_findings(Crossing const& step, BootDefinitions const& definitions, Findings& out)
{
    auto const add = [&](Seen const& objects, std::string_view how, base::Advice remedy) {
        auto finding = objects.finding("UPGRADE-DEFINITIONS", Severity::critical,
                                       fmt::format("{} defines it {}; {} imports that file at boot, and fails",
                                                   definitions.file, how, step.name()),
                                       base::advice("in that file, {}", remedy));
        auto const same = [&](auto const& other) {
            return other.evidence == finding.evidence && other.objects == finding.objects;
        };
        if (std::ranges::none_of(out, same)) { // nodes usually have the same file
            out.push_back(std::move(finding));
        }
    };
    auto const before = policy::rules_of(to_string(step.before.version()));
    auto const after = policy::rules_of(to_string(step.after.version()));
    std::map<std::string, Seen> policies;
    for (auto const& policy : definitions.policies) {
        if (auto const keys = refused_keys_of(policy, step, before, after); !keys.empty()) {
            policies[fmt::format("{}", fmt::join(keys, ", "))].add(audit::policy_label(policy));
        }
    }
    for (auto const& [keys, found] : policies) {
        add(found, "with " + keys, fmt::format("remove {}, or the policy if it has no other keys", keys));
    }
    for (auto const& [refused, queues] : refused_queues(definitions.queues, step)) {
        add(queues, refused.what, refused.remedy);
    }
}

/// The broker's own list also counts what no other rule looks for, or can see.
void add_features_in_use(Crossing const& step, Findings& out)
{
    constexpr auto* k_code = "UPGRADE-DEPRECATED";
    auto const* const used = value_of(step.facts.deprecated_in_use);
    if (used == nullptr) {
        if (step.is_next) {
            out.push_back(
                audit::not_told(k_code, "the deprecated features in use", *problem_of(step.facts.deprecated_in_use)));
        }
        return;
    }
    auto const* const queues = value_of(step.facts.queues);
    bool const is_explained = std::ranges::count(out, "UPGRADE-TRANSIENT-QUEUE", &audit::Finding::code) > 0 ||
                              (queues != nullptr && std::ranges::any_of(*queues, is_stomp_subscription));
    for (auto const& feature : *used) {
        if (!step.denies_here(feature) || feature == "classic_queue_mirroring" || feature == "global_qos" ||
            (feature == k_transient_queues && is_explained)) {
            continue;
        }
        bool const removed = step.after.has(release::Item::removed, feature);
        out.push_back(about_cluster(k_code, Severity::critical,
                                    fmt::format("the broker reports the deprecated feature {} as in use, and {} {} it",
                                                feature, step.name(), removed ? "no longer has" : "denies"),
                                    "stop using it" + (removed ? "" : ", " + permitted_by(feature))));
    }
}

/// What nobody reported of policies and queues, or only in part.
void add_not_seen(UpgradeFacts const& facts, Findings& out)
{
    if (auto const* const problem = problem_of(facts.policies)) {
        out.push_back(audit::not_told("UPGRADE-POLICY-KEY", "the policies", *problem));
    }
    if (auto const* const problem = problem_of(facts.queues)) {
        out.push_back(audit::not_told("UPGRADE-QUEUE-ARGUMENT", "the queues", *problem));
    }
    if (auto const* const problem = problem_of(facts.hidden_vhosts)) {
        out.push_back(audit::not_told("UPGRADE-VHOSTS", "which vhosts this user may see", *problem));
    } else if (auto const& hidden = *value_of(facts.hidden_vhosts); !hidden.empty()) {
        Seen vhosts;
        std::ranges::for_each(hidden, [&](auto const& name) { vhosts.add(fmt::format("vhost \"{}\"", name)); });
        out.push_back(vhosts.finding("UPGRADE-VHOSTS", Severity::unknown,
                                     "this user may not see its policies and queues", "ask as an administrator"));
    }
}

} // namespace

void add_removed_features(Crossing const& step, Findings& out)
{
    bool const ends_a_feature =
        std::ranges::any_of(std::array{release::Item::denied, release::Item::removed},
                            [&](auto item) { return step.before.all(item) != step.after.all(item); });
    if (!ends_a_feature) {
        return;
    }
    add_not_seen(step.facts, out);
    if (auto const* const policies = value_of(step.facts.policies)) {
        add_policies(step, *policies, out);
    }
    if (auto const* const queues = value_of(step.facts.queues)) {
        for (auto const& [refused, found] : refused_queues(*queues, step)) {
            out.push_back(found.finding(refused.code, Severity::critical,
                                        fmt::format("{} refuses clients that declare it {}", step.name(), refused.what),
                                        "have its clients " + refused.remedy));
        }
    }
    add_features_in_use(step, out);
    if (auto const* const configs = value_of(step.facts.configs)) {
        for (auto const& config : *configs) {
            for (auto const& definitions : config.definitions) {
                add_boot_definition_findings(step, definitions, out);
            }
        }
    }
}

} // namespace rmqha::maintenance
