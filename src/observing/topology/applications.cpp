#include "topology/applications.hpp"

#include "topology/model.hpp"

#include <fnmatch.h>

#include <algorithm>
#include <array>

namespace rmqha::topology {

namespace {

/// Sources: Celery 5.2 and 5.5, app/task.py (signature_from_request), app/amqp.py (send_task_message) and
/// worker/consumer/tasks.py, worker/strategy.py; "Using RabbitMQ" in its manual.
constexpr Application k_celery{
    .name = "Celery",
    .queues = "celery",
    .companion = "celery.pidbox",
    .consumer_tags = "None[0-9]*",
    .republished = "argsrepr",
    .sets_global_prefetch = true,
    .holds_scheduled_work = true,
    .for_quorum = "With Celery 5.5 or later, set task_default_queue_type = \"quorum\". With earlier versions, set "
                  "worker_prefetch_multiplier = 0, and give each of task_queues the queue argument x-queue-type "
                  "quorum.",
    .for_named_exchange = R"(in task_routes, give its tasks {{"exchange": "{}", "routing_key": "{}"}})"};

/// Source: oslo.messaging 14, _drivers/impl_rabbit.py, and its release notes for Yoga.
constexpr Application k_openstack{
    .name = "OpenStack",
    .queues = "notifications.info notifications.warn notifications.error versioned_notifications.*",
    .exchanges = "openstack nova neutron cinder glance keystone heat ironic manila designate octavia",
    .for_quorum = "With oslo.messaging 12.13 (Yoga) or later, set rabbit_quorum_queue = true in the section "
                  "[oslo_messaging_rabbit], and do not set rabbit_ha_queues."};

/// Source: "MQTT Plugin" in RabbitMQ's documentation.
constexpr Application k_mqtt{
    .name = "MQTT",
    .queues = "mqtt-subscription-* mqtt-will-*",
    .for_quorum = "For new sessions to get quorum queues, set mqtt.durable_queue_type = quorum in rabbitmq.conf."};

/// Source: Spring AMQP's reference, on RepublishMessageRecoverer and QueueBuilder.
constexpr Application k_spring{
    .name = "Spring",
    .clients = "rabbitConnectionFactory#* SpringAMQP#*",
    .for_quorum = "With Spring AMQP 2.2.2 or later, declare the queue with QueueBuilder.durable(NAME).quorum().",
    .origin = {.exchange = "x-original-exchange", .routing_key = "x-original-routingKey"}};

/// Source: MassTransit's documentation, on exceptions and on the RabbitMQ transport.
constexpr Application k_masstransit{.name = "MassTransit",
                                    .clients = "*MassTransit*",
                                    .for_quorum = "Call SetQuorumQueue() on the receive endpoint.",
                                    .origin = {.address = "MT-Fault-InputAddress"}};

/// Source: NServiceBus's documentation, on message headers and on the RabbitMQ routing topology.
constexpr Application k_nservicebus{
    .name = "NServiceBus",
    .queues = "nsb.delay-level-* nsb.v2.*",
    .clients = "NServiceBus",
    .for_quorum = "With NServiceBus.RabbitMQ 7 or later, give the routing topology QueueType.Quorum.",
    .origin = {.queue = "NServiceBus.FailedQ"}};

/// Its workers hold the delayed jobs of queue NAME in NAME.DQ, unacknowledged, until they are due.
constexpr Application k_dramatiq{.name = "Dramatiq", .scheduled_queues = "*.DQ"};

constexpr std::array k_applications{k_celery, k_openstack, k_mqtt, k_spring, k_masstransit, k_nservicebus, k_dramatiq};

bool matches_any(std::string_view patterns, std::string const& name)
{
    for (std::size_t at = 0; at < patterns.size();) {
        auto const end = std::min(patterns.find(' ', at), patterns.size());
        if (::fnmatch(std::string(patterns.substr(at, end - at)).c_str(), name.c_str(), 0) == 0) {
            return true;
        }
        at = end + 1;
    }
    return false;
}

template <typename Test>
Application const* first_application(Test const& test)
{
    auto const* const found = std::ranges::find_if(k_applications, test);
    return found == k_applications.end() ? nullptr : found;
}

} // namespace

bool Application::has_queue(std::string const& queue) const
{
    return matches_any(queues, queue);
}

std::span<Application const> applications()
{
    return k_applications;
}

Application const& mqtt()
{
    return k_mqtt;
}

Application const* application_of(Model const& model, std::string const& queue)
{
    return first_application([&](Application const& one) {
        auto const is_its_binding = [&](Binding const* binding) {
            return matches_any(one.exchanges, binding->source) ||
                   (binding->source == queue && binding->routing_key == queue &&
                    model.exchange(std::string(one.companion)) != nullptr);
        };
        return one.has_queue(queue) || std::ranges::any_of(model.bindings_to({Kind::queue, queue}), is_its_binding);
    });
}

Application const* application_of(ClientMarks const& client)
{
    return first_application([&](Application const& one) {
        return matches_any(one.clients, client.product) || matches_any(one.clients, client.name) ||
               matches_any(one.clients, client.client_api) || matches_any(one.consumer_tags, client.consumer_tag);
    });
}

bool keeps_scheduled_work(std::string const& queue)
{
    return first_application([&](Application const& one) { return matches_any(one.scheduled_queues, queue); }) !=
           nullptr;
}

bool marks_republishing(std::string_view header)
{
    return !header.empty() && std::ranges::count(k_applications, header, &Application::republished) > 0;
}

} // namespace rmqha::topology
