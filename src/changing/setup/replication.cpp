#include "setup/replication.hpp"

#include "base/advice.hpp"
#include "policy/effective.hpp"
#include "policy/rules.hpp"
#include "release/features.hpp"
#include "setup/topologies.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::setup {
namespace {

bool is_durable_queue(Object const& object)
{
    return object.id.kind == Kind::queue && field_of(object, "durable") == "true" &&
           field_of(object, "auto_delete") == "false";
}

std::string vhost_default(Desired const& state, std::string const& name)
{
    auto const* const vhost = find_object(state.objects, {.kind = Kind::vhost, .vhost = name});
    return vhost == nullptr ? "" : text_of(*vhost, "default_queue_type");
}

policy::PolicyDefinition policy_as(char const* type, Identity const& queue, policy::Evaluator const& policies)
{
    return policies.effective({.vhost = queue.vhost, .name = queue.names.front(), .type = type}).definition;
}

bool has_value(policy::PolicyDefinition const& definition, char const* key, char const* value)
{
    return definition.contains(key) && definition.at(key) == value;
}

/// Those in force once `wanted` is applied, unless it prunes some.
std::vector<policy::Policy> merged_policies(Desired const& wanted, Desired const& actual)
{
    auto policies = wanted.policies.policies;
    std::set<policy::Identity> replaced;
    for (auto const& one : policies) {
        replaced.insert(policy::identity_of(one));
    }
    std::ranges::copy_if(actual.policies.policies, std::back_inserter(policies),
                         [&](policy::Policy const& one) { return !replaced.contains(policy::identity_of(one)); });
    return policies;
}

/// The setting that only a classic queue would honour; empty if there is none.
std::string classic_only_setting(Object const& queue, policy::Evaluator const& policies)
{
    constexpr auto* k_classic_overflow = R"("reject-publish-dlx")";
    for (auto const& [name, value] : queue_of(queue).arguments) {
        // Quorum queues take a single active consumer as an argument, if not from a policy.
        if ((name.starts_with("x-") && name != "x-single-active-consumer" &&
             policies.rules().refuses("quorum", name.substr(2))) ||
            name == "x-queue-version" || (name == "x-overflow" && value == k_classic_overflow)) {
            return "its argument " + name;
        }
    }
    auto const as_classic = policy_as("classic", queue.id, policies);
    auto const as_quorum = policy_as("quorum", queue.id, policies);
    auto const unused = policy::unused_keys(as_classic, "quorum", policies.rules());
    for (auto const& [key, value] : as_classic) {
        if ((!unused.contains(key) && !as_quorum.contains(key)) ||
            (key == "overflow" && has_value(as_quorum, "overflow", k_classic_overflow))) {
            return fmt::format("the {} of its policy", key);
        }
    }
    return "";
}

} // namespace

std::vector<std::string> default_to_quorum(Desired& wanted, Desired const& actual, QueueTypeOptions const& options)
{
    auto const is_open = [&](Object const& one) {
        return is_durable_queue(one) && !one.fields.contains("type") && options.is_new(one.id);
    };
    std::vector<std::string> notes;
    if (std::ranges::none_of(wanted.objects, is_open)) {
        return notes;
    }
    policy::Evaluator const policies(merged_policies(wanted, actual), policy::rules_of(options.version));
    bool const can_mirror = release::has(options.version, release::Feature::mirroring);
    for (auto& queue : wanted.objects) {
        if (!is_open(queue)) {
            continue;
        }
        // RabbitMQ 4 reports "classic" for a vhost without a default, so only a file can choose that.
        auto const inherited = vhost_default(actual, queue.id.vhost);
        if (!vhost_default(wanted, queue.id.vhost).empty() || (!inherited.empty() && inherited != "classic") ||
            (can_mirror && policy_as("classic", queue.id, policies).contains("ha-mode"))) {
            continue;
        }
        if (auto const setting = classic_only_setting(queue, policies); setting.empty()) {
            queue.fields["type"] = R"("quorum")";
        } else {
            notes.push_back(
                fmt::format("{}: a classic queue with one replica, because a quorum queue would not have {}",
                            title_of(queue.id), setting));
        }
    }
    return notes;
}

std::vector<topology::Difference> lost_replication(Plan const& plan, std::vector<policy::Policy> const& policies,
                                                   std::string const& version)
{
    constexpr auto* k_last_with_mirroring = "3.13.7";
    std::vector<topology::Difference> found;
    if (release::has(version, release::Feature::mirroring) ||
        std::ranges::none_of(policies, [](policy::Policy const& one) { return one.definition.contains("ha-mode"); })) {
        return found;
    }
    policy::Evaluator const evaluator(policies, policy::rules_of(k_last_with_mirroring));
    for (auto const& change : plan.changes) {
        auto const& queue = change.after;
        if (change.action != Action::make || !is_durable_queue(queue) || text_of(queue, "type") != "classic") {
            continue;
        }
        if (auto const keys = policy_as("classic", queue.id, evaluator);
            keys.contains("ha-mode") && !has_value(keys, "ha-params", "1")) {
            found.push_back({.impact = topology::Impact::loss,
                             .object = name_of(queue.id),
                             .key = "replication",
                             .text = "its policy mirrors it, but RabbitMQ 4 has no mirrors: it would have one replica, "
                                     "and lose its messages with that node",
                             .remedy = base::advice("`{}` makes quorum queues of those that can be.",
                                                    base::command("rmqha setup restore --quorum")),
                             .vhost = queue.id.vhost});
        }
    }
    return found;
}

} // namespace rmqha::setup
