#include "migration/collect.hpp"

#include "base/encoding.hpp"
#include "management/request.hpp"
#include "release/features.hpp"
#include "session/management.hpp"
#include "topology/collect.hpp"
#include "transfer/queue_facts.hpp"
#include "transfer/router.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::migration {

namespace {

constexpr base::milliseconds k_planning_time = std::chrono::seconds(30);
constexpr auto k_subscribers =
    "/api/consumers?columns=queue.name,queue.vhost,prefetch_count,exclusive,arguments,channel_details.name,"
    "channel_details.user,consumer_tag";
constexpr auto k_node_settings = "/api/overview?columns=rates_mode,disable_stats,default_queue_type";

management::Answer<Links> get_links(session::Management& api, std::string const& vhost)
{
    auto const within = base::percent_encoded(vhost);
    return read_links(api.get("/api/parameters/shovel/" + within),
                      api.get("/api/parameters/federation-upstream/" + within));
}

/// Without the exchanges that an interrupted move has left.
topology::Topology lasting_topology(session::Management& api, std::string const& vhost)
{
    auto all = topology::get_topology(api, vhost);
    std::erase_if(all.exchanges, [](topology::Exchange const& one) { return transfer::is_relay(one.name); });
    std::erase_if(all.bindings, [](topology::Binding const& one) { return transfer::is_relay(one.source); });
    return all;
}

bool may_set_policies(session::Management& api)
{
    auto const tags = api.get(management::path::k_whoami, management::read_whoami, "user").tags;
    return std::ranges::any_of(tags, [](auto const& tag) { return tag == "policymaker" || tag == "administrator"; });
}

} // namespace

Facts get_facts(session::Session& source, Mode mode)
{
    session::Management api(source, k_planning_time);
    auto const& vhost = source.settings().vhost;
    Facts facts{.mode = mode, .source = lasting_topology(api, vhost)};
    facts.target = facts.source;
    facts.amqp10_clients = transfer::amqp10_connections(source);
    facts.messages =
        api.get(fmt::format("/api/queues/{}?disable_stats=true&enable_queue_totals=true", base::percent_encoded(vhost)),
                read_messages, "queues");
    auto const connections = api.get(std::string(management::path::k_connections) + ",client_properties.client_api");
    auto const settings = api.get(k_node_settings);
    facts.subscribers = read_subscribers(api.get(k_subscribers), api.get(management::path::k_channels), connections);
    facts.links = get_links(api, vhost);
    facts.default_queue_type = read_default_queue_type(api.get(management::path::k_vhosts), settings, vhost);
    if (mode == Mode::in_place) {
        facts.default_exchange_used = read_default_exchange_use(
            api.get(management::path_of("/api/exchanges", vhost, "amq.default")), settings, connections);
    }
    if (mode != Mode::elsewhere) {
        facts.may_set_policies = may_set_policies(api);
    } else if (!release::has(facts.source.version, release::Feature::small_default_message_size)) {
        facts.bytes =
            read_bytes(api.get(fmt::format("/api/queues/{}?columns=name,message_bytes", base::percent_encoded(vhost))));
    }
    return facts;
}

bool get_target(session::Session& target, Facts& facts)
{
    session::Management api(target, target.clock.now() + k_planning_time);
    api.allow(target, k_planning_time);
    auto const& vhost = target.settings().vhost;
    auto const vhosts = api.get(management::path::k_vhosts);
    facts.default_queue_type = read_default_queue_type(vhosts, api.get(k_node_settings), vhost);
    facts.may_set_policies = may_set_policies(api);
    auto const names = api.value(management::read_names(vhosts), "vhosts");
    if (std::ranges::find(names, vhost) == names.end()) {
        facts.target = {.version = api.get(management::path::k_overview, management::read_overview, "overview").version,
                        .vhost = vhost};
        return false;
    }
    facts.target = lasting_topology(api, vhost);
    if (auto const links = get_links(api, vhost); management::value_of(links) != nullptr) {
        facts.target_links = management::value_of(links)->names;
    }
    return true;
}

} // namespace rmqha::migration
