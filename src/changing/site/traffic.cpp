#include "site/traffic.hpp"

#include "base/encoding.hpp"
#include "management/clients.hpp"
#include "management/fields.hpp"
#include "release/features.hpp"
#include "site/site.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::site {
namespace {

std::map<std::string, Traffic::Counter> get_counters(Site& site, std::string const& path, char const* name,
                                                     std::chrono::seconds age)
{
    std::map<std::string, Traffic::Counter> counters;
    auto const query =
        fmt::format("?msg_rates_age={0}&msg_rates_incr=15&columns=name,message_stats.{1},message_stats.{1}_details",
                    age.count(), name);
    auto const problem = management::for_each_item(site.api().get(path + query), [&](nlohmann::json const& one) {
        auto const& statistics = management::object_in(one, "message_stats");
        if (auto const total = management::number(statistics, name); total > 0U) {
            counters[management::text(one, "name")] = {*total, management::samples_of(statistics, name)};
        }
    });
    if (problem) {
        site.api().fail(*problem, site.title() + ": message counters");
    }
    return counters;
}

/// Source: "AMQP 1.0" in RabbitMQ's documentation, on addresses of both versions.
void add_address(Traffic& traffic, std::string const& address)
{
    for (std::string_view const prefix : {"/queues/", "/queue/", "/amq/queue/"}) {
        if (address.starts_with(prefix)) {
            auto const name = address.substr(prefix.size());
            traffic.addressed.insert({name, base::percent_decoded(name).value_or(name)});
            return;
        }
    }
    if (address.empty() || address == "/queue" || address.starts_with("/exchange//")) {
        traffic.has_open_addresses = true;
    } else if (!address.starts_with('/')) {
        traffic.addressed.insert(address);
    }
}

/// RabbitMQ reports the links of a session from 4.1 on.
void add_amqp10_senders(Site& site, std::string const& vhost, Traffic& traffic)
{
    constexpr int k_most_asked = 200;
    int asked = 0;
    auto const add_session = [&](nlohmann::json const& session) {
        if (auto const* const links = management::member(session, "incoming_links")) {
            for (auto const& link : *links) {
                add_address(traffic, management::text(link, "target_address"));
            }
        }
    };
    auto const path = management::path_of("/api/vhosts", vhost, "connections") + "?columns=name,protocol";
    for (auto const& connection : site.api().get(path, management::read_connections, site.title() + ": connections")) {
        if (connection.uses_amqp10() &&
            (++asked > k_most_asked ||
             management::for_each_item(
                 site.api().get(management::path_of("/api/connections", connection.name, "sessions")), add_session))) {
            traffic.has_open_addresses = true;
        }
    }
}

} // namespace

Traffic get_traffic(Site& site, topology::Model const& model)
{
    auto const& vhost = model.topology().vhost;
    auto const encoded = base::percent_encoded(vhost);
    // In this order, and over this time, the exchanges have counted all that the queues have.
    Traffic traffic{.queues = get_counters(site, "/api/queues/" + encoded, "publish", k_traffic_time),
                    .exchanges = get_counters(site, "/api/exchanges/" + encoded, "publish_in",
                                              k_traffic_time + std::chrono::minutes(1))};
    if (release::has(model.topology().version, release::Feature::native_amqp10)) {
        add_amqp10_senders(site, vhost, traffic);
    }
    return traffic;
}

} // namespace rmqha::site
