#include "flow/answers.hpp"

#include "base/encoding.hpp"
#include "base/json.hpp"
#include "flow/balance.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"
#include "management/request.hpp"
#include "topology/applications.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::flow {

namespace {

using management::counter_in;
using management::k_with_samples;
using management::member;
using management::number;
using management::object_in;
using management::text;
using management::truth;
using nlohmann::json;

/// For counts that the broker leaves out while they are 0.
std::uint64_t count_in(json const& object, char const* key)
{
    auto const count = number(object, key);
    return count ? *count : 0;
}

template <typename Value, typename Read>
Answer<Value> named_object_of(http::Result const& result, Read const& read)
{
    if (auto problem = management::problem_in(result)) {
        return *problem;
    }
    auto const body = base::parsed_json<json>(std::get<http::Response>(result).body);
    if (!management::has_name(body)) {
        return management::unreadable("an object with a name");
    }
    return read(body);
}

QueueKey queue_key_in(json const& item)
{
    return {text(item, "vhost"), text(item, "name")};
}

Consumer consumer_of(json const& item)
{
    auto const consumer = management::consumer_in(item);
    auto const* const application = topology::application_of({.consumer_tag = text(item, "consumer_tag")});
    return {.queue = {consumer.vhost, consumer.queue},
            .channel = consumer.channel,
            .connection = consumer.connection,
            .prefetch = consumer.prefetch.lower_bound(),
            .acknowledges = consumer.acknowledges,
            .active = !consumer.is_waiting,
            .may_hold_scheduled = (application != nullptr && application->holds_scheduled_work) ||
                                  topology::keeps_scheduled_work(consumer.queue)};
}

std::vector<Consumer> consumers_in(json const& item)
{
    std::vector<Consumer> consumers;
    if (auto const* const list = member(item, "consumer_details"); list != nullptr && list->is_array()) {
        std::transform(list->begin(), list->end(), std::back_inserter(consumers), consumer_of);
    }
    return consumers;
}

/// The samples of a queue's length come with the newest first, five seconds apart.
void add_trend(Queue& queue, json const& details)
{
    constexpr std::size_t k_trend_samples = 4;
    constexpr std::size_t k_minute_samples = 13;
    constexpr double k_sample_seconds = 5;
    auto const* const samples = member(details, "samples");
    if (samples == nullptr || !samples->is_array() || samples->size() <= k_trend_samples) {
        return;
    }
    auto const now = count_in(samples->front(), "sample");
    for (std::size_t age = 0; age < std::min(samples->size(), k_minute_samples); ++age) {
        queue.shrunk = std::max(queue.shrunk, std::max(now, count_in(samples->at(age), "sample")) - now);
    }
    auto const length = [&](std::size_t age) { return static_cast<double>(count_in(samples->at(age), "sample")); };
    auto age = k_trend_samples;
    while (age > 1 && length(age) == 0) { // the step from nothing is a burst, or the queue is new
        --age;
    }
    queue.growth = (length(0) - length(age)) / (k_sample_seconds * static_cast<double>(age));
}

/// The broker's last sample of a length is at the next full minute, and that of a counter at the one before.
std::vector<MinuteSample> minute_samples_in(json const& queue)
{
    auto const lengths = management::samples_of(queue, "messages");
    auto const messages = number(queue, "messages");
    if (lengths.empty() || !messages) {
        return {};
    }
    std::vector<MinuteSample> samples;
    for (auto const& [time, length] : lengths) {
        samples.push_back({.messages = static_cast<std::int64_t>(length)});
    }
    samples.back().messages = static_cast<std::int64_t>(*messages);
    auto const& statistics = object_in(queue, "message_stats");
    auto const add = [&](char const* name, std::int64_t MinuteSample::*counter) {
        auto const series = management::samples_of(statistics, name);
        auto sample = samples.begin();
        for (auto const& [time, length] : lengths) {
            auto const found = time == lengths.rbegin()->first ? series.end() : series.lower_bound(time);
            *sample++.*counter +=
                static_cast<std::int64_t>(found != series.end() ? found->second : count_in(statistics, name));
        }
    };
    add("publish", &MinuteSample::published);
    add("redeliver", &MinuteSample::redelivered);
    for (auto const* const name : {"ack", "deliver_no_ack", "get_no_ack"}) {
        add(name, &MinuteSample::consumed);
    }
    return samples;
}

Channel channel_of(json const& item)
{
    return {.name = text(item, "name"),
            .connection = text(object_in(item, "connection_details"), "name"),
            .vhost = text(item, "vhost"),
            .consumers = count_in(item, "consumer_count"),
            .unacknowledged = number(item, "messages_unacknowledged"),
            .traffic = traffic_in(item),
            .uncommitted = count_in(item, "messages_uncommitted")};
}

} // namespace

Traffic traffic_in(json const& item)
{
    auto const& statistics = object_in(item, "message_stats");
    auto const counter = [&](char const* name) { return counter_in(statistics, name); };
    return {.published = counter("publish"),
            .delivered = counter("deliver") + counter("get"),
            .auto_acknowledged = counter("deliver_no_ack") + counter("get_no_ack"),
            .redelivered = counter("redeliver"),
            .acknowledged = counter("ack"),
            .unroutable = counter("drop_unroutable"),
            .polled = counter("get") + counter("get_no_ack"),
            .returned = counter("return_unroutable")};
}

std::string queue_details_path(Queue const& queue)
{
    auto const age = queue.needs_balance ? k_balance_window : std::chrono::minutes(1);
    return fmt::format("{0}?msg_rates_age={1}&msg_rates_incr={2}&lengths_age={1}&lengths_incr={2}",
                       management::queue_path(queue.key.first, queue.key.second), age.count(),
                       k_sample_interval.count());
}

std::string queue_history_path(QueueKey const& queue)
{
    return fmt::format("{0}?msg_rates_age={1}&msg_rates_incr=60&lengths_age={1}&lengths_incr=60",
                       management::queue_path(queue.first, queue.second),
                       std::chrono::seconds(k_backlog_window).count());
}

std::vector<MinuteSample> read_minute_samples(http::Result const& result)
{
    auto const answer = named_object_of<std::vector<MinuteSample>>(result, minute_samples_in);
    return value_of(answer) != nullptr ? *value_of(answer) : std::vector<MinuteSample>{};
}

std::string current_length_path(QueueKey const& queue)
{
    return management::queue_path(queue.first, queue.second) + "?disable_stats=true&enable_queue_totals=true";
}

Answer<Queue> read_queue_details(http::Result const& result, Queue listed)
{
    return named_object_of<Queue>(result, [&](json const& body) {
        constexpr std::uint64_t k_year_2100 = 4'102'444'800; // some publishers stamp in milliseconds
        auto const ready = number(body, "messages_ready");
        auto const unacknowledged = number(body, "messages_unacknowledged");
        listed.is_counted = (ready && unacknowledged) || listed.length() > 0;
        if (ready && unacknowledged) {
            listed.ready = *ready;
            listed.unacknowledged = *unacknowledged;
            listed.delayed = count_in(body, "messages_delayed");
            listed.dead_letters = count_in(body, "messages_dlx");
            listed.is_scheduled = text(body, "delayed_retry") == "disabled";
        }
        if (auto const due = number(body, "next_delayed_at"); due > 0U && *due / 1000 < k_year_2100) {
            listed.next_due = Time(base::milliseconds(*due));
        }
        if (auto const stamp = number(body, "head_message_timestamp"); stamp > 0U && *stamp < k_year_2100) {
            listed.head_timestamp = Time(std::chrono::seconds(*stamp));
        }
        listed.ready_bytes = number(body, "message_bytes_ready");
        add_trend(listed, object_in(body, "messages_details"));
        listed.traffic = traffic_in(body);
        listed.samples = samples_in(body);
        listed.consumers = consumers_in(body);
        listed.serves_nobody = number(body, "consumers") == 0U;
        listed.has_consumers = listed.has_consumers || !listed.consumers.empty();
        return std::move(listed);
    });
}

std::string channel_path(std::string const& name)
{
    return fmt::format("/api/channels/{}?{}", base::percent_encoded(name), k_with_samples);
}

Answer<Channel> read_channel(http::Result const& result)
{
    return named_object_of<Channel>(result, channel_of);
}

Answer<std::vector<Consumer>> read_channel_consumers(http::Result const& result)
{
    return named_object_of<std::vector<Consumer>>(result, consumers_in);
}

std::string channels_path(ChannelsQuery const& query)
{
    return fmt::format("/api/{}channels?columns=name,vhost,connection_details.name,consumer_count,"
                       "messages_unacknowledged,messages_uncommitted{}",
                       query.vhost ? "vhosts/" + base::percent_encoded(*query.vhost) + "/" : "",
                       query.sampled ? fmt::format(",message_stats&{}", k_with_samples) : "");
}

Answer<std::vector<Channel>> read_channels(http::Result const& result)
{
    return management::list_of<Channel>(result, channel_of);
}

Answer<std::vector<Consumer>> read_consumers(http::Result const& result)
{
    return management::list_of<Consumer>(result, consumer_of);
}

std::string connection_path(std::string const& name)
{
    return "/api/connections/" + base::percent_encoded(name);
}

Answer<Connection> read_connection(http::Result const& result)
{
    return named_object_of<Connection>(result, management::connection_in);
}

Answer<std::vector<Connection>> read_connections(http::Result const& result)
{
    return management::named_list_of<Connection>(result, management::connection_in);
}

std::string exchanges_path(std::string const& vhost)
{
    return fmt::format("/api/exchanges/{}?{}", base::percent_encoded(vhost), k_with_samples);
}

Answer<std::vector<Exchange>> read_exchanges(http::Result const& result)
{
    return management::list_of<Exchange>(result, [](json const& item) {
        auto const& statistics = object_in(item, "message_stats");
        return Exchange{.vhost = text(item, "vhost"),
                        .definition = {.name = text(item, "name"),
                                       .type = text(item, "type"),
                                       .internal = truth(item, "internal") == true},
                        .received = counter_in(statistics, "publish_in"),
                        .routed = counter_in(statistics, "publish_out")};
    });
}

Answer<std::vector<StreamConsumer>> read_stream_consumers(http::Result const& result)
{
    return management::list_of<StreamConsumer>(result, [](json const& item) {
        return StreamConsumer{.stream = queue_key_in(object_in(item, "queue")),
                              .connection = text(object_in(item, "connection_details"), "name"),
                              .subscription = count_in(item, "subscription_id"),
                              .consumed = count_in(item, "consumed"),
                              .lag = count_in(item, "offset_lag"),
                              .credits = number(item, "credits"),
                              .active = truth(item, "active") != false};
    });
}

Answer<std::vector<DiskUse>> read_disk_use(http::Result const& result)
{
    return management::named_list_of<DiskUse>(result, [](json const& item) {
        return DiskUse{.queue = queue_key_in(item),
                       .type = text(item, "type"),
                       .messages = count_in(item, "messages"),
                       .bytes = number(item, "message_bytes"),
                       .segments = number(item, "segments")};
    });
}

Answer<std::uint64_t> read_failed_logins(http::Result const& result)
{
    std::uint64_t failed = 0;
    auto const problem = management::for_each_item(
        result, [&](json const& protocol) { failed += count_in(protocol, "auth_attempts_failed"); });
    return problem ? Answer<std::uint64_t>(*problem) : failed;
}

std::string permissions_path(std::string const& user)
{
    return fmt::format("/api/users/{}/permissions", base::percent_encoded(user));
}

Answer<std::vector<std::string>> read_permitted_vhosts(http::Result const& result)
{
    return management::list_of<std::string>(result, [](json const& item) { return text(item, "vhost"); });
}

std::string log_status_path(QueueKey const& queue)
{
    return management::path_of("/api/queues/quorum", queue.first, queue.second) + "/status";
}

Answer<std::uint64_t> read_log_entries(http::Result const& result)
{
    std::uint64_t most = 0;
    auto const problem = management::for_each_item(result, [&](json const& member_status) {
        auto const last = count_in(member_status, "Last Log Index");
        // Before the first snapshot, its index is "undefined" or -1.
        most = std::max(most, last - std::min(last, count_in(member_status, "Snapshot Index")));
    });
    return problem ? Answer<std::uint64_t>(*problem) : most;
}

} // namespace rmqha::flow
