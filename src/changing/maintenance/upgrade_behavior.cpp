// What the same queues and clients meet differently after an upgrade. Source: the release notes of 4.0 to 4.3.
#include "base/advice.hpp"
#include "maintenance/upgrade_rules.hpp"
#include "topology/behavior.hpp"

#include <fmt/format.h>

#include <array>

namespace rmqha::maintenance {
namespace {

using management::PolicyQueue;
using release::Feature;
using topology::QueueBehavior;

struct QueueChange {
    Feature feature{};
    char const* code = nullptr;
    bool (*meets)(PolicyQueue const&, QueueBehavior const&) = nullptr;
    char const* effect = nullptr; ///< follows "in VERSION, "
    base::Advice remedy;
};

bool is_quorum(PolicyQueue const& queue, QueueBehavior const& /*behavior*/)
{
    return queue.type == "quorum";
}

bool expects_priorities(PolicyQueue const& queue, QueueBehavior const& /*behavior*/)
{
    return queue.type == "quorum" && queue.arguments.contains("x-max-priority");
}

std::array const k_queue_changes{
    QueueChange{Feature::ignores_published_x_death, "UPGRADE-X-DEATH",
                [](auto const&, auto const& behavior) { return behavior.dead_letter_exchange.has_value(); },
                "the counts in x-death begin anew when a client publishes a message again",
                "if clients count retries by x-death and publish again, have them use a header of their own"},
    QueueChange{Feature::active_consumer_priority, "UPGRADE-PRIORITIES",
                [](auto const& queue, auto const& behavior) {
                    return queue.type == "quorum" && behavior.single_active_consumer;
                },
                "a consumer with a higher priority takes over as its single active consumer",
                "check whether its consumers set x-priority"},
    QueueChange{Feature::two_quorum_priorities, "UPGRADE-PRIORITIES", expects_priorities,
                "messages with a priority above 4 overtake the others",
                "if their order matters, have publishers set no priority"},
    QueueChange{Feature::new_raft_metrics, "UPGRADE-METRICS", is_quorum,
                "many of its Prometheus metrics rabbitmq_raft_* are renamed or gone",
                "update the dashboards and alerts that use them"},
    QueueChange{Feature::strict_quorum_priorities, "UPGRADE-PRIORITIES", expects_priorities,
                "it has 32 strict priorities: a message waits for as long as one with a higher priority does",
                "check that messages with a low priority may wait"},
    QueueChange{Feature::uncounted_nacks, "UPGRADE-NACKS",
                [](auto const& queue, auto const& behavior) {
                    return queue.type == "quorum" && behavior.delivery_limit.has_value();
                },
                "basic.nack does not count towards its delivery limit: a poison message that is requeued that way "
                "comes back for ever",
                "have consumers requeue failed messages with basic.reject"},
    QueueChange{Feature::quorum_counts_properties, "UPGRADE-LENGTH-BYTES",
                [](auto const& queue, auto const& behavior) {
                    return queue.type == "quorum" && behavior.max_length_bytes.has_value();
                },
                "max-length-bytes also counts properties and headers, so it is full sooner",
                "raise max-length-bytes by their share"},
    QueueChange{Feature::timeouts_in_quorum_queues, "UPGRADE-CONSUMER-TIMEOUT",
                [](auto const& queue, auto const&) { return queue.type != "quorum" && !queue.exclusive; },
                "it has no consumer timeout: a stuck consumer keeps its messages until it disconnects",
                "use a quorum queue, or watch for stuck consumers: " +
                    base::command("rmqha monitor check flow --state-file FILE")},
    QueueChange{Feature::timeouts_in_quorum_queues, "UPGRADE-CONSUMER-TIMEOUT", is_quorum,
                "a consumer timeout cancels the consumer, and leaves its channel open",
                "make sure that clients subscribe again when they are cancelled"},
};

struct ClientChange {
    Feature feature;
    char const* code;
    std::string_view protocol; ///< a part of its name
    char const* effect;
    base::Advice remedy;
};

std::array const k_client_changes{
    ClientChange{Feature::native_amqp10, "UPGRADE-AMQP-1.0", "AMQP 1",
                 "AMQP 1.0 messages need a body, and the keys of their annotations must begin with x-",
                 "check what these clients send"},
    ClientChange{Feature::small_default_mqtt_packet, "UPGRADE-MESSAGE-SIZE", "MQTT",
                 "MQTT packets over 16 MiB are refused by default",
                 "if yours can be larger, raise mqtt.max_packet_size_authenticated and max_message_size"},
    ClientChange{Feature::transient_amqp10_default, "UPGRADE-AMQP-1.0", "AMQP 1",
                 "an AMQP 1.0 message without a header section is not durable",
                 "have these clients set durable in the header"},
};

template <typename Change>
void add(Change const& change, audit::Seen const& objects, Crossing const& step, audit::Findings& out)
{
    if (!objects.empty()) {
        out.push_back(objects.finding(change.code, health::Severity::warning,
                                      fmt::format("in {}, {}", step.name(), change.effect), change.remedy));
    }
}

void add_queue_changes(Crossing const& step, std::vector<PolicyQueue> const& queues,
                       std::vector<management::Policy> const& policies, audit::Findings& out)
{
    std::map<std::string, std::vector<management::Policy>> by_vhost;
    for (auto const& policy : policies) {
        by_vhost[policy.vhost].push_back(policy);
    }
    std::map<std::string, topology::Policies> compiled;
    std::array<audit::Seen, k_queue_changes.size()> met;
    auto const version = to_string(step.after.version());
    for (auto const& queue : queues) {
        auto const& in_force =
            compiled.try_emplace(queue.vhost, version, queue.vhost, by_vhost[queue.vhost]).first->second;
        auto const behavior = in_force.behavior(topology::Queue{
            .name = queue.name, .type = queue.type, .exclusive = queue.exclusive, .arguments = queue.arguments});
        for (std::size_t i = 0; i < met.size(); ++i) {
            if (k_queue_changes.at(i).meets(queue, behavior)) {
                met.at(i).add(audit::queue_label(queue));
            }
        }
    }
    for (std::size_t i = 0; i < met.size(); ++i) {
        if (step.changes(k_queue_changes.at(i).feature)) {
            add(k_queue_changes.at(i), met.at(i), step, out);
        }
    }
}

} // namespace

void add_changed_behavior(Crossing const& step, audit::Findings& out)
{
    auto const* const queues = value_of(step.facts.queues);
    auto const* const policies = value_of(step.facts.policies);
    if (queues != nullptr && policies != nullptr) { // else add_removed_features() reports the gap
        add_queue_changes(step, *queues, *policies, out);
    }
    auto const* const connections = value_of(step.facts.connections);
    for (auto const& change : k_client_changes) {
        if (connections == nullptr || !step.changes(change.feature)) {
            continue;
        }
        audit::Seen clients;
        for (auto const& connection : *connections) {
            if (connection.protocol.contains(change.protocol)) {
                clients.add(client_label(connection));
            }
        }
        add(change, clients, step, out);
    }
}

} // namespace rmqha::maintenance
