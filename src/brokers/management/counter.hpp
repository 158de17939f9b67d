#pragma once

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <map>
#include <string>

namespace rmqha::management {

/// The query that makes the broker add its samples of each counter, for the last minute.
inline constexpr char const* k_with_samples = "msg_rates_age=60&msg_rates_incr=5";

/// One counter of message_stats. The broker's own rate is that of its last two samples, and is often 0 under steady
/// load, so the rate here comes from the samples.
struct Counter {
    std::uint64_t total = 0;
    std::uint64_t recent = 0; ///< growth within the last minute
    double rate = 0;          ///< per second; 0 after a single burst, and once the growth has ended
    std::uint64_t latest = 0; ///< growth from the last sample but one to the last

    Counter operator+(Counter const& other) const
    {
        return {total + other.total, recent + other.recent, rate + other.rate, latest + other.latest};
    }
};

using CounterSamples = std::map<std::uint64_t, std::uint64_t>; ///< by milliseconds since 1970

/// Those of the figure `name` of an object, if the query asked for samples.
CounterSamples samples_of(nlohmann::json const& object, std::string const& name);

/// The counter `name` of a message_stats object; 0 where it is missing. Without samples, the rate is the broker's.
Counter counter_in(nlohmann::json const& statistics, std::string const& name);

} // namespace rmqha::management
