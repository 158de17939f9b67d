#include "base/error.hpp"
#include "base/json.hpp"
#include "base/units.hpp"
#include "bench/result_json.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <charconv>
#include <cmath>

namespace rmqha::bench {
namespace {

using Json = nlohmann::ordered_json;

constexpr double k_most_ms = 9e12; // what a base::Duration holds

/// A value and where it stands in its file, so that what is wrong can be named.
class JsonPart {
public:
    JsonPart(Json const& json, std::string file, std::string path = {})
        : m_json(json), m_file(std::move(file)), m_path(std::move(path))
    {
    }

    [[noreturn]] void refuse(std::string const& why) const
    {
        throw base::Error(base::ExitCode::data,
                          fmt::format("\"{}\" is not a benchmark result: {}{}", m_file,
                                      m_path.empty() ? "" : fmt::format("\"{}\" ", m_path), why),
                          base::advice("Results are written by \"{}\" and \"{}\".",
                                       base::command("rmqha bench run --format json"),
                                       base::command("rmqha bench compare --format json")));
    }
    bool has(char const* key) const { return m_json.is_object() && m_json.contains(key); }
    bool is_null() const { return m_json.is_null(); }
    JsonPart at(std::string const& key) const
    {
        if (!m_json.is_object()) {
            refuse("is not an object");
        }
        JsonPart part(m_json.contains(key) ? m_json.at(key) : m_json, m_file,
                      m_path.empty() ? key : m_path + "." + key);
        if (!m_json.contains(key)) {
            part.refuse("is missing");
        }
        return part;
    }
    std::vector<JsonPart> list() const
    {
        if (!m_json.is_array()) {
            refuse("is not a list");
        }
        std::vector<JsonPart> parts;
        for (auto const& entry : m_json) {
            parts.emplace_back(entry, m_file, fmt::format("{}[{}]", m_path, parts.size()));
        }
        return parts;
    }
    std::string text() const
    {
        if (!m_json.is_string()) {
            refuse("is not a string");
        }
        return m_json.get<std::string>();
    }
    bool truth() const
    {
        if (!m_json.is_boolean()) {
            refuse("must be true or false");
        }
        return m_json.get<bool>();
    }
    std::uint64_t count() const
    {
        if (!m_json.is_number_unsigned()) {
            refuse("is not a whole number");
        }
        return m_json.get<std::uint64_t>();
    }
    double number() const
    {
        if (!m_json.is_number() || m_json.get<double>() < 0) {
            refuse("is not a number of at least 0");
        }
        return m_json.get<double>();
    }
    base::Duration ms() const
    {
        if (number() > k_most_ms) {
            refuse("is too long");
        }
        return base::Duration(std::llround(number() * 1e6));
    }
    Setting::Value value() const
    {
        if (m_json.is_boolean()) {
            return truth();
        }
        if (m_json.is_number_integer()) {
            return m_json.get<std::int64_t>();
        }
        return m_json.is_number() ? Setting::Value(m_json.get<double>()) : Setting::Value(text());
    }
    Json const& json() const { return m_json; }

private:
    Json const& m_json;
    std::string m_file;
    std::string m_path;
};

std::vector<Histogram::Bucket> read_buckets(JsonPart const& part)
{
    auto const text = part.text();
    std::vector<Histogram::Bucket> buckets;
    auto const* at = text.data();
    auto const* const end = at + text.size();
    while (at != end) {
        std::int64_t least = 0;
        std::uint64_t times = 0;
        auto const first = std::from_chars(at, end, least);
        if (first.ec != std::errc{} || first.ptr == end || *first.ptr != ':' || least < 0) {
            part.refuse("is not a list of buckets");
        }
        auto const second = std::from_chars(first.ptr + 1, end, times);
        if (second.ec != std::errc{} || (second.ptr != end && *second.ptr != ' ')) {
            part.refuse("is not a list of buckets");
        }
        buckets.emplace_back(least, times);
        at = second.ptr == end ? end : second.ptr + 1;
    }
    return buckets;
}

Histogram read_histogram(JsonPart const& part)
{
    return Histogram::from(read_buckets(part.at("buckets_ns")), part.at("min_ms").ms(), part.at("max_ms").ms());
}

Counts read_counts(JsonPart const& part)
{
    return {.published = part.at("published").count(),
            .confirmed = part.at("confirmed").count(),
            .nacked = part.at("nacked").count(),
            .returned = part.at("returned").count(),
            .consumed = part.at("consumed").count(),
            .published_bytes = part.at("published_bytes").count(),
            .consumed_bytes = part.at("consumed_bytes").count()};
}

Latency read_latency(JsonPart const& part)
{
    return {.p50 = part.at("p50_ms").ms(), .p99 = part.at("p99_ms").ms(), .max = part.at("max_ms").ms()};
}

Interval read_interval(JsonPart const& part)
{
    return {.at = part.at("at_ms").ms(),
            .length = part.at("length_ms").ms(),
            .counts = read_counts(part),
            .confirm = read_latency(part.at("confirm_latency")),
            .consume = read_latency(part.at("consume_latency")),
            .cores = part.at("cores").number(),
            .blocked = part.at("blocked").truth()};
}

Limit read_limit(std::string const& word)
{
    for (auto const limit : {Limit::rate, Limit::client, Limit::broker, Limit::window, Limit::blocked}) {
        if (word == to_string(limit)) {
            return limit;
        }
    }
    return Limit::unknown;
}

Result result_in(JsonPart const& part)
{
    Result result;
    result.name = part.at("name").text();
    auto const started = base::parse_time(part.at("started").text());
    if (!started) {
        part.at("started").refuse("is not a time");
    }
    result.started = *started;
    result.warm_up = part.at("warm_up_ms").ms();
    result.duration = part.at("duration_ms").ms();
    result.stopped_by = part.at("stopped_by").text();
    result.client_version = part.at("client_version").text();
    result.cluster = part.at("cluster").text();
    for (auto const& version : part.at("broker_versions").list()) {
        result.broker_versions.push_back(version.text());
    }
    auto const settings = part.at("settings");
    for (auto const& [name, value] : settings.json().items()) {
        result.settings.push_back({name, settings.at(name).value()});
    }
    result.totals = read_counts(part.at("totals"));
    result.overall = read_counts(part.at("overall"));
    if (auto const knee = part.at("knee_per_s"); !knee.is_null()) {
        result.knee = knee.number();
    }
    result.confirm_latency = read_histogram(part.at("confirm_latency"));
    result.consume_latency = read_histogram(part.at("consume_latency"));
    result.schedule_delay = read_histogram(part.at("schedule_delay"));
    if (auto const account = part.at("account"); !account.is_null()) {
        result.account = {.lost = account.at("lost").count(),
                          .duplicated = account.at("duplicated").count(),
                          .reordered = account.at("reordered").count(),
                          .in_doubt = account.at("in_doubt").count(),
                          .left = account.at("left").count(),
                          .unreachable = account.at("unreachable").count(),
                          .held = account.has("held") ? account.at("held").count() : 0};
    }
    result.longest_publish_gap = part.at("longest_publish_gap_ms").ms();
    result.longest_consume_gap = part.at("longest_consume_gap_ms").ms();
    for (auto const& outage : part.at("outages").list()) {
        result.outages.push_back(
            {.side = outage.at("side").text() == "publish" ? Outage::Side::publish : Outage::Side::consume,
             .at = outage.at("at_ms").ms(),
             .length = outage.at("length_ms").ms()});
    }
    result.reconnects = part.at("reconnects").count();
    for (auto const& agent : part.at("lost_agents").list()) {
        result.lost_agents.push_back(agent.text());
    }
    result.clock_error = part.at("clock_error_ms").ms();
    result.cpu = part.at("cpu_ms").ms();
    result.limit = read_limit(part.at("limit").text());
    result.limit_reason = part.at("limit_reason").text();
    for (auto const& interval : part.at("intervals").list()) {
        result.intervals.push_back(read_interval(interval));
    }
    return result;
}

} // namespace

std::vector<Candidate> read_results(std::string_view text, std::string const& file)
{
    auto const json = base::parsed_json<Json>(text);
    JsonPart const whole(json, file);
    if (json.is_discarded()) {
        whole.refuse("invalid JSON");
    }
    if (auto const version = whole.at("schema_version"); version.json() != k_result_schema) {
        version.refuse(fmt::format("is {}, but this rmqha reads {}", base::json_text(version.json()), k_result_schema));
    }
    if (!whole.has("candidates")) {
        auto result = result_in(whole);
        auto name = result.name.empty() ? file : result.name;
        return {{.name = std::move(name), .rounds = {std::move(result)}}};
    }
    std::vector<Candidate> candidates;
    for (auto const& part : whole.at("candidates").list()) {
        Candidate candidate{.name = part.at("name").text(), .rounds = {}};
        for (auto const& round : part.at("rounds").list()) {
            candidate.rounds.push_back(result_in(round));
        }
        if (candidate.rounds.empty()) {
            part.at("rounds").refuse("is empty");
        }
        candidates.push_back(std::move(candidate));
    }
    return candidates;
}

Result read_result(std::string_view text, std::string const& file)
{
    auto candidates = read_results(text, file);
    if (candidates.size() != 1 || candidates.front().rounds.size() != 1) {
        throw base::Error(base::ExitCode::data,
                          fmt::format("\"{}\" contains several results, but only one is allowed", file),
                          "To write one: " + base::command("rmqha bench run --format json"));
    }
    return std::move(candidates.front().rounds.front());
}

} // namespace rmqha::bench
