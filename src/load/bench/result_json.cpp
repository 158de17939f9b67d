#include "bench/result_json.hpp"

#include "base/units.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::bench {

using base::in_ms;
using Json = nlohmann::ordered_json;

namespace {

/// "least in ns:times", with blanks between: a fifth of what arrays of numbers take when they are indented.
std::string buckets_text(Histogram const& histogram)
{
    std::string text;
    for (auto const& [least, times] : histogram.buckets()) {
        text += fmt::format("{}{}:{}", text.empty() ? "" : " ", least.count(), times);
    }
    return text;
}

Json counts_json(Counts const& counts)
{
    return {{"published", counts.published},
            {"confirmed", counts.confirmed},
            {"nacked", counts.nacked},
            {"returned", counts.returned},
            {"consumed", counts.consumed},
            {"published_bytes", counts.published_bytes},
            {"consumed_bytes", counts.consumed_bytes}};
}

Json latency_json(Latency const& latency)
{
    return {{"p50_ms", in_ms(latency.p50)}, {"p99_ms", in_ms(latency.p99)}, {"max_ms", in_ms(latency.max)}};
}

Json intervals_json(std::vector<Interval> const& intervals)
{
    Json list = Json::array();
    for (auto const& interval : intervals) {
        Json entry{{"at_ms", in_ms(interval.at)}, {"length_ms", in_ms(interval.length)}};
        entry.update(counts_json(interval.counts));
        entry["confirm_latency"] = latency_json(interval.confirm);
        entry["consume_latency"] = latency_json(interval.consume);
        entry["cores"] = interval.cores;
        entry["blocked"] = interval.blocked;
        list.push_back(std::move(entry));
    }
    return list;
}

Json account_json(std::optional<Account> const& account)
{
    if (!account) {
        return nullptr;
    }
    return {{"lost", account->lost},           {"duplicated", account->duplicated},
            {"reordered", account->reordered}, {"in_doubt", account->in_doubt},
            {"left", account->left},           {"unreachable", account->unreachable},
            {"held", account->held}};
}

Json outages_json(std::vector<Outage> const& outages)
{
    Json list = Json::array();
    for (auto const& outage : outages) {
        list.push_back({{"side", outage.side == Outage::Side::publish ? "publish" : "consume"},
                        {"at_ms", in_ms(outage.at)},
                        {"length_ms", in_ms(outage.length)}});
    }
    return list;
}

} // namespace

Json histogram_json(Histogram const& histogram)
{
    return {{"count", histogram.count()},
            {"min_ms", in_ms(histogram.min())},
            {"mean_ms", in_ms(histogram.mean())},
            {"p50_ms", in_ms(histogram.percentile(0.5))},
            {"p90_ms", in_ms(histogram.percentile(0.9))},
            {"p99_ms", in_ms(histogram.percentile(0.99))},
            {"p99_9_ms", in_ms(histogram.percentile(0.999))},
            {"p99_99_ms", in_ms(histogram.percentile(0.9999))},
            {"max_ms", in_ms(histogram.max())},
            {"buckets_ns", buckets_text(histogram)}};
}

Json result_json(Result const& result)
{
    Json settings = Json::object();
    for (auto const& [name, value] : result.settings) {
        std::visit([&settings, &name = name](auto const& known) { settings[name] = known; }, value);
    }
    return {{"schema_version", k_result_schema},
            {"name", result.name},
            {"started", base::format_time(result.started)},
            {"warm_up_ms", in_ms(result.warm_up)},
            {"duration_ms", in_ms(result.duration)},
            {"stopped_by", result.stopped_by},
            {"client_version", result.client_version},
            {"cluster", result.cluster},
            {"broker_versions", result.broker_versions},
            {"settings", settings},
            {"totals", counts_json(result.totals)},
            {"overall", counts_json(result.overall)},
            {"published_per_s", result.publish_rate()},
            {"confirmed_per_s", result.confirm_rate()},
            {"consumed_per_s", result.consume_rate()},
            {"knee_per_s", result.knee ? Json(*result.knee) : Json(nullptr)},
            {"confirm_latency", histogram_json(result.confirm_latency)},
            {"consume_latency", histogram_json(result.consume_latency)},
            {"schedule_delay", histogram_json(result.schedule_delay)},
            {"account", account_json(result.account)},
            {"longest_publish_gap_ms", in_ms(result.longest_publish_gap)},
            {"longest_consume_gap_ms", in_ms(result.longest_consume_gap)},
            {"outages", outages_json(result.outages)},
            {"reconnects", result.reconnects},
            {"lost_agents", result.lost_agents},
            {"clock_error_ms", in_ms(result.clock_error)},
            {"cpu_ms", in_ms(result.cpu)},
            {"limit", to_string(result.limit)},
            {"limit_reason", result.limit_reason},
            {"intervals", intervals_json(result.intervals)}};
}

Json comparison_json(std::vector<Candidate> const& candidates)
{
    Json list = Json::array();
    for (auto const& candidate : candidates) {
        Json rounds = Json::array();
        for (auto const& round : candidate.rounds) {
            rounds.push_back(result_json(round));
        }
        list.push_back({{"name", candidate.name}, {"rounds", std::move(rounds)}});
    }
    return {{"schema_version", k_result_schema}, {"candidates", std::move(list)}};
}

std::string csv_heading()
{
    return "at_s,length_s,published,confirmed,nacked,returned,consumed,published_bytes,consumed_bytes,"
           "confirm_p50_ms,confirm_p99_ms,confirm_max_ms,consume_p50_ms,consume_p99_ms,consume_max_ms,cores,blocked\n";
}

std::string csv_line(Interval const& interval)
{
    auto const& counts = interval.counts;
    auto const latency = [](Latency const& of) {
        return fmt::format("{:.3f},{:.3f},{:.3f}", in_ms(of.p50), in_ms(of.p99), in_ms(of.max));
    };
    return fmt::format("{:.3f},{:.3f},{},{},{},{},{},{},{},{},{},{:.2f},{}\n", in_ms(interval.at) / 1000,
                       in_ms(interval.length) / 1000, counts.published, counts.confirmed, counts.nacked,
                       counts.returned, counts.consumed, counts.published_bytes, counts.consumed_bytes,
                       latency(interval.confirm), latency(interval.consume), interval.cores, interval.blocked ? 1 : 0);
}

} // namespace rmqha::bench
