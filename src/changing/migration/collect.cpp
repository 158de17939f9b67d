#include "migration/collect.hpp"

#include "base/encoding.hpp"
#include "management/fields.hpp"
#include "management/request.hpp"
#include "migration/own_messages.hpp"
#include "release/features.hpp"
#include "session/management.hpp"
#include "topology/collect.hpp"
#include "transfer/queue_facts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace rmqha::migration {

namespace {

constexpr base::milliseconds k_planning_time = std::chrono::seconds(30);
constexpr auto k_subscribers =
    "?columns=queue.name,queue.vhost,prefetch_count,exclusive,arguments,channel_details.name,"
    "channel_details.user,consumer_tag";
constexpr auto k_node_settings = "/api/overview?columns=rates_mode,disable_stats,default_queue_type,listeners";

management::Answer<Links> get_links(session::Management& api, std::string const& vhost)
{
    auto const within = base::percent_encoded(vhost);
    return read_links(api.get("/api/parameters/shovel/" + within),
                      api.get("/api/parameters/federation-upstream/" + within));
}

bool may_set_policies(session::Management& api)
{
    return api.get(management::path::k_whoami, management::read_whoami, "user").is_policymaker();
}

/// Lowers `room` to what max-connections of the vhost and of the user leave.
void heed_connection_limits(session::Management& api, std::string const& vhost, std::optional<std::uint64_t>& room)
{
    auto const user = api.get(management::path::k_whoami, management::read_whoami, "user");
    auto const heed = [&](char const* key, std::string const& name, bool sees_all) {
        auto const limit = management::has_address(name)
                               ? read_limit(api.get(fmt::format("/api/{}-limits/{}", key, base::percent_encoded(name))),
                                            "max-connections")
                               : std::nullopt;
        if (!limit) {
            return;
        }
        std::uint64_t used = 0;
        auto const problem =
            management::for_each_item(api.get("/api/connections?columns=vhost,user"), [&](nlohmann::json const& one) {
                used += management::text(one, key) == name ? 1U : 0U;
            });
        room = std::min(room.value_or(UINT64_MAX), problem || !sees_all ? 0 : *limit - std::min(*limit, used));
    };
    heed("vhost", vhost, user.may_monitor());
    heed("user", user.name, true);
}

/// The middle one of three.
base::Duration measure_round_trip(session::Management& api)
{
    std::array<base::Duration, 3> times{};
    for (auto& time : times) {
        auto const result = api.get(management::path::k_whoami);
        auto const* const response = std::get_if<http::Response>(&result);
        time = response != nullptr ? response->took : base::Duration{};
    }
    std::ranges::sort(times);
    return times[1];
}

} // namespace

Facts get_facts(session::Session& source, Mode mode)
{
    session::Management api(source, k_planning_time);
    auto const& vhost = source.settings().vhost;
    Facts facts{.mode = mode};
    facts.source = topology::get_topology(api, vhost);
    facts.round_trip = measure_round_trip(api);
    facts.target = facts.source;
    facts.amqp10_clients = transfer::amqp10_connections(source);
    facts.messages =
        api.get(fmt::format("/api/queues/{}?disable_stats=true&enable_queue_totals=true", base::percent_encoded(vhost)),
                read_messages, "queues");
    auto const within = [&](std::string list) {
        return list.insert(list.find('/', 1), "/vhosts/" + base::percent_encoded(vhost));
    };
    auto const connections = api.get(within(management::path::k_connections) + ",client_properties.client_api");
    auto const settings = api.get(k_node_settings);
    facts.subscribers = read_subscribers(api.get("/api/consumers/" + base::percent_encoded(vhost) + k_subscribers),
                                         api.get(within(management::path::k_channels)), connections);
    facts.links = get_links(api, vhost);
    heed_connection_limits(api, vhost, facts.connection_room);
    facts.nodes = std::max(read_node_count(settings), source.settings().nodes.size());
    facts.default_queue_type = read_default_queue_type(api.get(management::path::k_vhosts), settings, vhost);
    if (mode == Mode::in_place) {
        auto const routed = read_default_exchange_use(
            api.get(management::path_of("/api/exchanges", vhost, "amq.default")), settings, connections);
        OwnMessages const own(source.settings());
        if (routed) {
            facts.default_exchange_used = *routed > 0 && *routed != own.count() && !own.has_unfinished_run();
        }
        if (routed == 0U) { // the broker has begun to count anew
            own.reset();
        }
        if (auto const most = read_limit(api.get("/api/vhost-limits/" + base::percent_encoded(vhost)), "max-queues")) {
            facts.queue_room = *most - std::min<std::uint64_t>(*most, facts.source.queues.size() + 1); // and its lock
        }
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
    auto const settings = api.get(k_node_settings);
    facts.default_queue_type = read_default_queue_type(vhosts, settings, vhost);
    facts.nodes = std::max(read_node_count(settings), target.settings().nodes.size());
    facts.may_set_policies = may_set_policies(api);
    auto const names = api.value(management::read_names(vhosts), "vhosts");
    if (!std::ranges::contains(names, vhost)) {
        facts.target = {.version = api.get(management::path::k_overview, management::read_overview, "overview").version,
                        .vhost = vhost};
        return false;
    }
    facts.target = topology::get_topology(api, vhost);
    heed_connection_limits(api, vhost, facts.connection_room);
    facts.round_trip = (facts.round_trip + measure_round_trip(api)) / 2;
    if (auto const links = get_links(api, vhost); management::value_of(links) != nullptr) {
        facts.target_links = management::value_of(links)->names;
    }
    return true;
}

} // namespace rmqha::migration
