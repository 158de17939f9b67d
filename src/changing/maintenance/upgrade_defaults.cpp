#include "base/advice.hpp"
#include "maintenance/upgrade_rules.hpp"
#include "policy/effective.hpp"
#include "policy/in_force.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace rmqha::maintenance {
namespace {

void add_new_delivery_limit(Crossing const& step, audit::Findings& out)
{
    auto const* const policies = value_of(step.facts.policies);
    auto const* const queues = value_of(step.facts.queues);
    if (policies == nullptr || queues == nullptr) {
        return; // add_removed_features() reports that
    }
    policy::Evaluator const evaluator(*policies, policy::rules_of(to_string(step.before.version())));
    audit::Seen unlimited;
    for (auto const& queue : *queues) {
        if (queue.type == "quorum" &&
            !policy::value_at(queue, evaluator.effective(queue).definition, "delivery-limit", evaluator.rules())) {
            unlimited.add(audit::queue_label(queue));
        }
    }
    if (!unlimited.empty()) {
        out.push_back(unlimited.finding(
            "UPGRADE-DELIVERY-LIMIT", health::Severity::warning,
            fmt::format("it has no delivery limit; {} drops or dead-letters a message after {} redeliveries",
                        step.name(), release::k_default_delivery_limit),
            "set a delivery-limit or a dead-letter-exchange in its policy: " + base::command("rmqha policy set")));
    }
}

void add_new_message_size(Crossing const& step, audit::Findings& out)
{
    auto const* const configs = value_of(step.facts.configs);
    auto const is_default = [](NodeConfig const& config) { return config.value_of("max_message_size").empty(); };
    if (configs == nullptr || std::ranges::any_of(*configs, is_default)) {
        out.push_back(
            about_cluster("UPGRADE-MESSAGE-SIZE", health::Severity::warning,
                          fmt::format("by default, {} refuses messages over 16 MiB instead of 128 MiB", step.name()),
                          "if yours can be larger, add to rabbitmq.conf of every node: max_message_size = 134217728"));
    }
}

void add_new_channel_max(Crossing const& step, audit::Findings& out)
{
    auto const* const configs = value_of(step.facts.configs);
    auto const* const channels = value_of(step.facts.channels);
    auto const is_default = [](NodeConfig const& config) {
        return config.value_of("channel_max").empty() && config.value_of("max_channels").empty();
    };
    if (configs != nullptr && std::ranges::none_of(*configs, is_default)) {
        return;
    }
    constexpr auto k_code = "UPGRADE-CHANNEL-MAX";
    if (channels == nullptr) {
        out.push_back(audit::not_told(k_code, "the clients' channels", *problem_of(step.facts.channels)));
        return;
    }
    std::map<std::string, std::size_t> counts; // a channel is named "CONNECTION (NUMBER)"
    audit::Seen crowded;
    for (auto const& channel : *channels) {
        if (auto const name = channel.name.substr(0, channel.name.rfind(" ("));
            counts[name]++ == release::k_small_channel_max) {
            crowded.add("connection " + name);
        }
    }
    if (!crowded.empty()) {
        out.push_back(crowded.finding(k_code,
                                      configs != nullptr ? health::Severity::critical : health::Severity::warning,
                                      fmt::format("it has more than {} channels, the most that {} allows by default",
                                                  release::k_small_channel_max, step.name()),
                                      "add to rabbitmq.conf of every node: channel_max = 2047"));
    }
}

void add_strict_discovery(Crossing const& step, audit::Findings& out)
{
    auto const* const configs = value_of(step.facts.configs);
    auto const discovers = [](NodeConfig const& config) {
        return std::ranges::any_of(config.settings, [](Setting const& one) {
            return one.key.starts_with("auth_oauth2.") && one.key.ends_with(".issuer");
        });
    };
    if (configs != nullptr && std::ranges::any_of(*configs, discovers)) {
        out.push_back(about_cluster("UPGRADE-OAUTH", health::Severity::warning,
                                    fmt::format("{} refuses an identity provider that names another issuer than the "
                                                "configured one, as UAA does, or endpoints without HTTPS",
                                                step.name()),
                                    "for such a provider, set auth_oauth2.discovery.verify_issuer or "
                                    "auth_oauth2.discovery.verify_https_endpoints to false as each node is upgraded"));
    }
}

} // namespace

void add_changed_defaults(Crossing const& step, audit::Findings& out)
{
    if (step.changes(release::Feature::default_delivery_limit)) {
        add_new_delivery_limit(step, out);
    }
    if (step.changes(release::Feature::small_default_message_size)) {
        add_new_message_size(step, out);
    }
    if (step.changes(release::Feature::small_default_channel_max)) {
        add_new_channel_max(step, out);
    }
    if (step.changes(release::Feature::strict_openid_discovery)) {
        add_strict_discovery(step, out);
    }
    if (step.to.series == release::Series{4, 3} && step.to.patch && *step.to.patch < 4) { // release notes of 4.3.4
        out.push_back(about_cluster("UPGRADE-VERSION", health::Severity::warning,
                                    "before 4.3.4, quorum queues that date from 3.13 can stop taking snapshots",
                                    "upgrade to 4.3.4 or later"));
    }
}

} // namespace rmqha::maintenance
