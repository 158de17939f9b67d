#include "audit/judging.hpp"
#include "maintenance/upgrade.hpp"
#include "policy/rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace rmqha::maintenance {
namespace {

using audit::Finding;
using audit::Seen;
using health::Severity;

/// How policies are judged by a release: as by its latest patch.
policy::Rules rules_of(release::Release const& release)
{
    return policy::rules_of(to_string(release.series) + ".99");
}

/// Whether `release` is the first that `series` holds for, on the way from `before`.
bool begins(release::Series series, release::Release const& before, release::Release const& release)
{
    return before.series < series && series <= release.series;
}

void add_mirrors(std::vector<management::Policy> const& policies, std::vector<Finding>& out)
{
    Seen mirrored;
    for (auto const& policy : policies) {
        if (policy.definition.contains("ha-mode")) {
            mirrored.add(audit::policy_label(policy));
        }
    }
    if (!mirrored.empty()) {
        out.push_back(mirrored.finding("UPGRADE-MIRRORS", Severity::critical,
                                       "classic queues are no longer mirrored: each would be left with one replica",
                                       "move these queues to quorum queues, then delete the ha- keys or the policy: "
                                       "rmqha policy delete"));
    }
}

void add_policy_keys(UpgradeFacts const& facts, release::Release const& before, release::Release const& release,
                     std::vector<Finding>& out)
{
    auto const now = rules_of(before);
    auto const then = rules_of(release);
    std::map<std::string, Seen> refused;
    for (auto const& policy : *value_of(facts.policies)) {
        for (auto const& [key, value] : policy.definition) {
            if (!key.starts_with("ha-") && then.unknown.contains(key) && !now.unknown.contains(key)) {
                refused[key].add(audit::policy_label(policy));
            }
        }
    }
    for (auto const& [key, policies] : refused) {
        out.push_back(policies.finding("UPGRADE-POLICY-KEY", Severity::critical,
                                       fmt::format("{} does not know the key {}", to_string(release.series), key),
                                       key == "queue-master-locator"
                                           ? "set the policy without it, or with queue-leader-locator: rmqha policy set"
                                           : "set the policy without it: rmqha policy set"));
    }
}

void add_queue_arguments(UpgradeFacts const& facts, std::vector<Finding>& out)
{
    Seen located;
    Seen old_storage;
    for (auto const& queue : *value_of(facts.queues)) {
        auto const version = queue.arguments.find("x-queue-version");
        if (queue.arguments.contains("x-queue-master-locator")) {
            located.add(audit::queue_label(queue));
        }
        if (version != queue.arguments.end() && version->second == "1") {
            old_storage.add(audit::queue_label(queue));
        }
    }
    auto const add = [&](Seen const& queues, char const* argument, char const* instead) {
        if (!queues.empty()) {
            out.push_back(queues.finding("UPGRADE-QUEUE-ARGUMENT", Severity::critical,
                                         fmt::format("clients that declare it with {} are refused", argument),
                                         fmt::format("have its clients {}, and declare the queue again", instead)));
        }
    };
    add(located, "x-queue-master-locator", "use x-queue-leader-locator instead");
    add(old_storage, "x-queue-version 1", "leave x-queue-version out");
}

std::string permitted_by(char const* feature)
{
    return fmt::format("or permit it for now in rabbitmq.conf of every node: deprecated_features.permit.{} = true",
                       feature);
}

void add_global_prefetch(UpgradeFacts const& facts, std::vector<Finding>& out)
{
    auto const* const channels = value_of(facts.channels);
    if (channels == nullptr) {
        out.push_back(
            audit::not_told("UPGRADE-GLOBAL-PREFETCH", "what channels prefetch", *problem_of(facts.channels)));
        return;
    }
    Seen global;
    for (auto const& channel : *channels) {
        if (channel.global > 0U) {
            global.add("channel " + channel.name);
        }
    }
    if (!global.empty()) {
        out.push_back(
            global.finding("UPGRADE-GLOBAL-PREFETCH", Severity::critical, "basic.qos with global=true is refused",
                           "have these clients set a prefetch for each consumer, " + permitted_by("global_qos")));
    }
}

/// Which addresses these clients use, no broker reports.
void add_amqp_1_0(UpgradeFacts const& facts, std::vector<Finding>& out)
{
    auto const* const connections = value_of(facts.connections);
    if (connections == nullptr) {
        return; // as the channels, which say so
    }
    Seen clients;
    for (auto const& connection : *connections) {
        if (connection.protocol.starts_with("AMQP 1")) {
            clients.add("connection " + connection.name);
        }
    }
    if (!clients.empty()) {
        out.push_back(clients.finding(
            "UPGRADE-AMQP-1.0", Severity::warning, "AMQP 1.0 clients with addresses of version 1 are refused",
            "make sure that they use version 2 (/queues/NAME), " + permitted_by("amqp_address_v1")));
    }
}

bool is_removed(Setting const& setting, release::RemovedSetting const& removed)
{
    bool const same =
        removed.key.starts_with('*') ? setting.key.ends_with(removed.key.substr(1)) : setting.key == removed.key;
    return same && (removed.value.empty() || setting.value == removed.value);
}

void add_settings(UpgradeFacts const& facts, release::Release const& before, release::Release const& release,
                  std::vector<Finding>& out)
{
    auto const* const settings = value_of(facts.settings);
    for (auto const& one : release::releases()) {
        if (one.settings.empty() || !begins(one.series, before, release)) {
            continue;
        }
        if (settings == nullptr) {
            auto finding = audit::not_told("UPGRADE-SETTING", "the nodes' rabbitmq.conf", *problem_of(facts.settings));
            finding.remedy = "give a node's file: --conf FILE";
            out.push_back(std::move(finding));
            return;
        }
        for (auto const& removed : one.settings) {
            Seen nodes;
            for (auto const& setting : *settings) {
                if (is_removed(setting, removed)) {
                    nodes.add(setting.node);
                }
            }
            if (!nodes.empty()) {
                out.push_back(nodes.finding("UPGRADE-SETTING", Severity::critical,
                                            fmt::format("its rabbitmq.conf has {}{}{}, and {} does not start with that",
                                                        removed.key, removed.value.empty() ? "" : " = ", removed.value,
                                                        to_string(release.series)),
                                            std::string(removed.instead)));
            }
        }
    }
}

/// What nobody reported of policies and queues, or only in part.
void add_not_seen(UpgradeFacts const& facts, std::vector<Finding>& out)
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

void add_removed_features(UpgradeFacts const& facts, release::Release const& before, release::Release const& release,
                          std::vector<Finding>& out)
{
    add_settings(facts, before, release, out);
    auto const changes = [&](release::Feature feature) {
        return has(release::Version{before.series}, feature) != has(release::Version{release.series}, feature);
    };
    bool const drops_mirrors = changes(release::Feature::mirroring);
    bool const denies = changes(release::Feature::denies_deprecated_features);
    if (!drops_mirrors && !denies) {
        return;
    }
    add_not_seen(facts, out);
    if (value_of(facts.policies) != nullptr) {
        if (drops_mirrors) {
            add_mirrors(*value_of(facts.policies), out);
        }
        add_policy_keys(facts, before, release, out);
    }
    if (denies) {
        if (value_of(facts.queues) != nullptr) {
            add_queue_arguments(facts, out);
        }
        add_global_prefetch(facts, out);
        add_amqp_1_0(facts, out);
    }
}

} // namespace rmqha::maintenance
