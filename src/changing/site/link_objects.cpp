#include "site/link_objects.hpp"

#include "base/encoding.hpp"
#include "base/json.hpp"
#include "site/extra_bcc.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::site {
namespace {

using topology::json_of;

/// No limit in effect. With a limit, RabbitMQ 3.13 also keeps returned messages in order.
constexpr char const* k_no_delivery_limit = "1000000000";
constexpr char const* k_thirty_days = "2592000000";

topology::Queue quorum_queue(std::string name, topology::Arguments arguments = {})
{
    arguments.emplace("x-queue-type", json_of("quorum"));
    arguments.emplace("x-delivery-limit", k_no_delivery_limit);
    return {.name = std::move(name), .type = "quorum", .arguments = std::move(arguments)};
}

void add_path(LinkObjects& objects, QueueCoverage const& covered, Slot slot, std::string const& peer_cluster)
{
    using topology::Kind;
    auto const& name = covered.name;
    auto const fanout_to = [&](std::string const& exchange, std::string const& queue) {
        objects.exchanges.push_back({{.name = exchange, .type = "fanout"}, Stage::declare, name});
        objects.bindings.push_back({{exchange, {Kind::queue, queue}}, Stage::bind, name});
    };
    auto const outgoing = link_exchange(slot, name);
    auto const incoming = link_exchange(other_slot(slot), name);
    auto const buffer = buffer_queue(slot, name, peer_cluster);

    // The link declares and binds the buffer too. But its own binding is replaced each time it connects, and can be
    // missing after two failures in a row.
    objects.queues.push_back(
        {{.name = buffer,
          .type = "quorum",
          .arguments = {{"x-queue-type", json_of("quorum")}, {"x-internal-purpose", json_of("federation")}}},
         Stage::declare,
         name});
    fanout_to(outgoing, buffer);
    if (!covered.uses_extra_bcc) {
        objects.exchanges.push_back({{.name = tap_exchange(name),
                                      .auto_delete = true,
                                      .arguments = {{"alternate-exchange", json_of(outgoing)}}},
                                     Stage::declare,
                                     name});
        objects.bindings.push_back({{tap_exchange(name), {Kind::queue, name}, k_site_name}, Stage::bind, name});
    }
    for (auto tap : covered.bindings) {
        tap.destination = {Kind::exchange, tap_exchange(name)};
        objects.bindings.push_back({std::move(tap), Stage::tap, name});
    }

    // Probes match the only binding of the incoming exchange. All else takes its alternate exchange.
    objects.exchanges.push_back(
        {{.name = incoming, .type = "headers", .arguments = {{"alternate-exchange", json_of(copy_queue(name))}}},
         Stage::receive,
         name});
    objects.bindings.push_back({{incoming, {Kind::exchange, k_probe_exchange}, "", {{k_probe_header, json_of("yes")}}},
                                Stage::start_links,
                                name});
    objects.queues.push_back({quorum_queue(copy_queue(name), {{"x-dead-letter-exchange", json_of(expired_queue(name))},
                                                              {"x-queue-leader-locator", json_of("balanced")}}),
                              Stage::declare, name});
    fanout_to(copy_queue(name), copy_queue(name));
    if (covered.behavior.dead_letter_exchange) {
        objects.queues.push_back({quorum_queue(expired_queue(name)), Stage::declare, name});
        fanout_to(expired_queue(name), expired_queue(name));
    }

    fanout_to(inlet_exchange(name), name);
    if (covered.uses_extra_bcc) {
        objects.bindings.push_back({extra_bcc_mark(name, peer_cluster), Stage::mark, name});
    } else {
        objects.bindings.push_back({{inlet_exchange(name), {Kind::exchange, outgoing}}, Stage::bind, name});
    }
}

} // namespace

LinkObjects link_objects(LinkQuestion const& question, Slot slot, std::string const& vhost)
{
    LinkObjects objects;
    objects.queues.push_back({quorum_queue(k_anchor)});
    objects.exchanges.push_back({{.name = k_anchor, .type = "fanout"}}); // use of the default exchange is a finding
    objects.bindings.push_back({{k_anchor, {topology::Kind::queue, k_anchor}}, Stage::bind});
    objects.exchanges.push_back({{.name = k_probe_exchange, .type = "fanout"}});
    for (auto const& queue : question.queues) {
        if (queue.vhost == vhost && queue.is_covered()) {
            add_path(objects, queue, slot, question.sites.at(other_slot(slot))->cluster_name);
        }
    }

    // These two outrank the policies that would put a TTL or a length limit on our queues.
    management::Policy shield{.vhost = vhost,
                              .name = k_queue_policy,
                              .kind = management::PolicyKind::operator_policy,
                              .pattern = R"(^(federation: )?rmqha\.site\.|\.before-switch$)",
                              .apply_to = "quorum_queues",
                              .priority = k_policy_priority,
                              .definition = {{"delivery-limit", k_no_delivery_limit}}};
    objects.policies.push_back({shield, Stage::access});
    shield.kind = management::PolicyKind::policy;
    shield.definition.emplace("consumer-timeout", k_thirty_days);
    objects.policies.push_back({shield, Stage::access});
    objects.policies.push_back({{.vhost = vhost,
                                 .name = k_link_policy,
                                 .pattern = fmt::format(R"(^rmqha\.site\.from-{}\.)", other_slot(slot) + 1),
                                 .apply_to = "exchanges",
                                 .priority = k_policy_priority,
                                 .definition = {{"federation-upstream", json_of(k_site_name)}}},
                                Stage::start_links});
    return objects;
}

std::string upstream_json(LinkQuestion const& question, Slot slot, std::string const& vhost)
{
    std::vector<std::string> uris;
    for (auto uri : question.record.members.at(other_slot(slot)).uris) {
        uri.insert(std::min(uri.find('?'), uri.size()), "/" + base::percent_encoded(vhost));
        uri.insert(uri.find("://") + 3, fmt::format("{}:{}@", link_user(vhost), question.passwords.at(vhost)));
        uris.push_back(std::move(uri));
    }
    // max-hops lets messages pass that came to the active site over other links. Ours form no loop.
    return base::json_text(nlohmann::json{{"uri", uris},
                                          {"ack-mode", "on-confirm"},
                                          {"prefetch-count", 1000},
                                          {"reconnect-delay", 2},
                                          {"max-hops", 100},
                                          {"trust-user-id", true},
                                          {"queue-type", "quorum"},
                                          {"resource-cleanup-mode", "never"}});
}

Permission link_permission(std::string const& vhost)
{
    constexpr char const* k_own = R"(^federation: rmqha\.site\.from-)";
    return {vhost, link_user(vhost), k_own, k_own, R"(^(federation: )?rmqha\.site\.from-)"};
}

} // namespace rmqha::site
