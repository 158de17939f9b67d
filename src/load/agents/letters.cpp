#include "agents/letters.hpp"

#include "base/error.hpp"
#include "base/json.hpp"

#include <nlohmann/json.hpp>

namespace nlohmann {

template <typename Rep, typename Period>
struct adl_serializer<std::chrono::duration<Rep, Period>> {
    static void to_json(json& out, std::chrono::duration<Rep, Period> const& duration) { out = duration.count(); }
    static void from_json(json const& in, std::chrono::duration<Rep, Period>& duration)
    {
        duration = std::chrono::duration<Rep, Period>(in.get<Rep>());
    }
};

template <>
struct adl_serializer<rmqha::base::TimePoint> {
    static void to_json(json& out, rmqha::base::TimePoint const& time) { out = time.time_since_epoch(); }
    static void from_json(json const& in, rmqha::base::TimePoint& time)
    {
        time = rmqha::base::TimePoint(in.get<rmqha::base::Duration>());
    }
};

template <typename T>
struct adl_serializer<std::optional<T>> {
    static void to_json(json& out, std::optional<T> const& value) { out = value ? json(*value) : json(nullptr); }
    static void from_json(json const& in, std::optional<T>& value)
    {
        value = in.is_null() ? std::nullopt : std::optional<T>(in.get<T>());
    }
};

} // namespace nlohmann

namespace rmqha::bench { // where nlohmann looks for them

inline void to_json(nlohmann::json& out, Histogram const& histogram)
{
    out["buckets"] = histogram.buckets();
    out["min"] = histogram.min();
    out["max"] = histogram.max();
}

inline void from_json(nlohmann::json const& in, Histogram& histogram)
{
    histogram = Histogram::from(in.at("buckets").get<std::vector<Histogram::Bucket>>(),
                                in.at("min").get<base::Duration>(), in.at("max").get<base::Duration>());
}

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(BodySizes, sizes, random)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Routing, queues, in_turn)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Publishing, run, exchange, keys, routing, sizes, window, persistent, mandatory,
                                   consumed)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Consuming, run, ack_every, prefetch, streams, spares_foreign, producers)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Rate, from, to, ramp)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Load, producers, consumers, queues, threads, publishing, consuming, rate, count,
                                   warm_up, duration, patience, drain)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Times, begin, measured, end)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(NumberRange, first, count)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Claim, count, failed)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Counts, published, confirmed, nacked, returned, consumed, published_bytes,
                                   consumed_bytes)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Measures, counts, confirm, consume, delay, busy, cpu, blocked)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Outage, side, at, length)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Part::State, open, counts, arrived, settled, missing, failed, lost, foreign)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Part::Finished, interval, measures)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Part::Findings, reconnects, in_doubt, duplicated, reordered, missing, outages,
                                   longest_publish_gap, longest_consume_gap, last_silence)

} // namespace rmqha::bench

namespace rmqha::agents {

// Of another release: what it does not know stays empty.
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Presence, version, name, clock)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Task, load, parts, clock_ahead)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Report, state, intervals)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Complaint, code, message, hint)

template <typename T>
std::string pack(T const& value)
{
    return base::json_text(nlohmann::json(value));
}

template <typename T>
T unpack(std::string const& text)
{
    try {
        return base::parsed_json<nlohmann::json>(text).get<T>();
    } catch (nlohmann::json::exception const&) {
        throw base::Error(base::ExitCode::protocol, "invalid message between a run and its agents",
                          "Install the same rmqha release on all machines, and make sure that nothing else publishes "
                          "to queues whose names begin with rmqha.bench.");
    }
}

template std::string pack(Presence const&);
template std::string pack(Task const&);
template std::string pack(Report const&);
template std::string pack(Complaint const&);
template std::string pack(bench::Times const&);
template std::string pack(bench::Part::Findings const&);
template std::string pack(std::vector<bench::Claim> const&);
template Presence unpack(std::string const&);
template Task unpack(std::string const&);
template Report unpack(std::string const&);
template Complaint unpack(std::string const&);
template bench::Times unpack(std::string const&);
template bench::Part::Findings unpack(std::string const&);
template std::vector<bench::Claim> unpack(std::string const&);

} // namespace rmqha::agents
