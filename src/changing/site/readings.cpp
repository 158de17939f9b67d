#include "site/readings.hpp"

#include "base/encoding.hpp"
#include "base/json.hpp"
#include "management/fields.hpp"
#include "site/site.hpp"
#include "topology/collect.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::site {
namespace {

/// The time allowed for a routed message to reach its queue. Its copy may be faster.
constexpr auto k_routing_delay = std::chrono::seconds(5);
constexpr auto k_collection_interval = std::chrono::seconds(5);

void add_consumer(nlohmann::json const& consumer, Statistics& queue)
{
    queue.consumers.insert(management::text(management::object_in(consumer, "channel_details"), "name") +
                           management::text(consumer, "consumer_tag"));
    queue.only_channels =
        queue.only_channels && management::number(management::object_in(consumer, "channel_details"), "number") > 0U;
    queue.has_own_timeouts =
        queue.has_own_timeouts || management::object_in(consumer, "arguments").contains("x-consumer-timeout");
    if (auto const timeout = management::number(consumer, "consumer_timeout")) {
        queue.consumer_timeout = base::milliseconds(std::min<std::uint64_t>(*timeout, std::uint64_t{1} << 40U));
    }
}

} // namespace

Readings get_readings(Site& site, std::string const& vhost)
{
    std::map<std::string, topology::Depth> depths;
    try {
        depths = topology::get_depths(site.api(), vhost);
    } catch (base::Error const& error) {
        throw base::Error(error.code(), fmt::format("{}: {}", site.title(), error.what()), error.hint());
    }
    Readings readings;
    for (auto const& [name, depth] : depths) {
        auto const count = topology::count_of({.depth = depth});
        bool const runs = depth.state == "running" || depth.state == "flow" || depth.state == "idle";
        if (runs && !depth.is_disputed && depth.ready && depth.unacknowledged && depth.total) {
            readings[name] = {.ready = *depth.ready,
                              .unacknowledged = *depth.unacknowledged,
                              .total = count.total.lower_bound(),
                              .is_current = count.total.exact,
                              .leader = depth.leader};
        }
    }
    return readings;
}

std::optional<std::uint64_t> total_of(Readings const& readings, std::string const& queue)
{
    auto const found = readings.find(queue);
    return found == readings.end() ? std::nullopt : std::optional(found->second.total);
}

bool is_on_stopped_node(Site& site, std::string const& vhost, std::string const& queue)
{
    auto const result = site.api().get(management::queue_path(vhost, queue) + "?disable_stats=true");
    auto const* const response = std::get_if<http::Response>(&result);
    auto const name =
        response == nullptr ? "" : management::text(base::parsed_json<nlohmann::json>(response->body), "node");
    return !name.empty() &&
           std::ranges::any_of(
               site.api().get(management::path::k_nodes, management::read_nodes, site.title() + ": nodes"),
               [&](management::Node const& node) { return node.name == name && !node.running; });
}

std::map<std::string, Statistics> get_statistics(Site& site, std::string const& vhost)
{
    std::map<std::string, Statistics> queues;
    auto const encoded = base::percent_encoded(vhost);
    auto const add_queue = [&](nlohmann::json const& queue) {
        auto const& counters = management::object_in(queue, "message_stats");
        queues[management::text(queue, "name")] = {.reductions = management::number(queue, "reductions"),
                                                   .has_counters = !counters.empty(),
                                                   .redeliveries = management::number(counters, "redeliver"),
                                                   .published = management::number(counters, "publish"),
                                                   .stream_length = management::text(queue, "type") == "stream"
                                                                        ? management::number(queue, "messages")
                                                                        : base::Told<std::uint64_t>{},
                                                   .last_due = management::number(queue, "last_delayed_at")};
    };
    bool const failed =
        management::for_each_item(
            site.api().get(
                "/api/queues/" + encoded +
                "?columns=name,type,messages,reductions,last_delayed_at,message_stats.redeliver,message_stats.publish"),
            add_queue) ||
        management::for_each_item(site.api().get("/api/consumers/" + encoded), [&](nlohmann::json const& consumer) {
            add_consumer(consumer, queues[management::text(management::object_in(consumer, "queue"), "name")]);
        });
    if (failed) {
        queues.clear();
    }
    return queues;
}

void add_streams(Readings& readings, std::map<std::string, Statistics> const& statistics)
{
    for (auto const& [name, queue] : statistics) {
        if (queue.stream_length) {
            readings[name] = {.ready = *queue.stream_length, .total = *queue.stream_length};
        }
    }
}

std::optional<base::TimePoint> Freshness::as_of(Reading const& reading, std::optional<std::uint64_t> reductions,
                                                base::TimePoint requested)
{
    constexpr int k_needed_ticks = 2; // the first may be the last one of the previous leader
    if (reading.is_current) {
        return requested - k_routing_delay;
    }
    if (reading.leader != m_leader || !reductions || !m_reductions || *reductions < *m_reductions) {
        m_ticks = 0;
    } else if (*reductions > *m_reductions) {
        m_ticks = std::min(m_ticks + 1, k_needed_ticks);
        m_before_tick = m_previous - k_collection_interval;
    }
    m_leader = reading.leader;
    m_reductions = reductions;
    m_previous = requested;
    return m_ticks < k_needed_ticks ? std::nullopt : std::optional(m_before_tick - k_routing_delay);
}

} // namespace rmqha::site
