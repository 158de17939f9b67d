#include "maintenance/upgrade_rules.hpp"
#include "policy/effective.hpp"
#include "policy/in_force.hpp"

#include <fmt/format.h>

#include <algorithm>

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
            "set a delivery-limit or a dead-letter-exchange in its policy: rmqha policy set"));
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

} // namespace

void add_changed_defaults(Crossing const& step, audit::Findings& out)
{
    if (step.changes(release::Feature::default_delivery_limit)) {
        add_new_delivery_limit(step, out);
    }
    if (step.changes(release::Feature::small_default_message_size)) {
        add_new_message_size(step, out);
    }
    if (step.to.series == release::Series{4, 3} && step.to.patch && *step.to.patch < 4) { // release notes of 4.3.4
        out.push_back(about_cluster("UPGRADE-VERSION", health::Severity::warning,
                                    "before 4.3.4, quorum queues that date from 3.13 can stop taking snapshots",
                                    "upgrade to 4.3.4 or later"));
    }
}

} // namespace rmqha::maintenance
