#include "bench/limit.hpp"

#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::bench {

namespace {

std::string per_second(double rate)
{
    return base::format_count(static_cast<std::uint64_t>(rate)) + "/s";
}

/// What the load asked for over the measured time, on average.
double asked_rate(Result const& result, Load const& load)
{
    auto const until = result.warm_up + result.duration;
    auto const ramp = std::clamp(load.rate.ramp, result.warm_up, until);
    auto const seconds = [](base::Duration duration) { return std::chrono::duration<double>(duration).count(); };
    auto const ramped = (load.rate.after(result.warm_up) + load.rate.after(ramp)) / 2 * seconds(ramp - result.warm_up);
    return (ramped + load.rate.to * seconds(until - ramp)) / std::max(seconds(result.duration), 1e-9);
}

} // namespace

std::optional<double> knee_of(Result const& result, Load const& load)
{
    constexpr double k_kept = 0.95;
    constexpr int k_behind = 2; // seconds in a row: one alone is a hiccup
    int behind = 0;
    double knee = 0;
    for (auto const& interval : result.intervals) {
        auto const begin = result.warm_up + interval.at;
        if (begin >= load.rate.ramp) {
            break;
        }
        auto const asked = (load.rate.after(begin) + load.rate.after(begin + interval.length)) / 2;
        auto const count = load.consumers > 0 ? std::min(interval.counts.published, interval.counts.consumed)
                                              : interval.counts.published;
        auto const seconds = std::chrono::duration<double>(interval.length).count();
        if (static_cast<double>(count) >= k_kept * asked * seconds) {
            behind = 0;
            knee = load.rate.after(begin + interval.length);
        } else if (++behind == k_behind) {
            break;
        }
    }
    return knee > 0 || behind == k_behind ? std::optional(knee) : std::nullopt;
}

Limiting limit_of(Result const& result, Load const& load, double busy)
{
    constexpr double k_busy = 0.9;
    constexpr double k_kept = 0.98; // of the rate asked for: the rest is rounding
    auto const blocked = std::ranges::count_if(result.intervals, &Interval::blocked);
    if (blocked > 0) {
        return {Limit::blocked,
                fmt::format("an alarm blocked publishers in {} of {} seconds", blocked, result.intervals.size())};
    }
    bool const measured = result.duration > base::Duration::zero(); // else it was stopped while it warmed up
    if (measured && load.rate.limited() && !load.count && result.publish_rate() >= k_kept * asked_rate(result, load)) {
        return {Limit::rate, fmt::format("it reached the requested {}", per_second(asked_rate(result, load)))};
    }
    if (busy >= k_busy) {
        return {Limit::client, fmt::format("one of its threads was busy {:.0f}% of the time", 100 * busy)};
    }
    if (load.producers == 0 || result.totals.published == 0) {
        return {};
    }
    if (load.publishing.window == 0) {
        return {Limit::broker, fmt::format("it accepted {}, and the client waited {:.0f}% of the time",
                                           per_second(result.publish_rate()), 100 * (1 - busy))};
    }
    // A window that is too small leaves the broker idle between confirms: then hardly any takes longer than the
    // fastest.
    auto const fastest = result.confirm_latency.percentile(0.01);
    auto const median = result.confirm_latency.percentile(0.5);
    if (median <= 2 * fastest) {
        return {Limit::window, fmt::format("the median confirm took {}, close to the fastest: try a larger window; if "
                                           "that only raises the latency, the broker is the limit",
                                           base::format_duration(median))};
    }
    return {Limit::broker, fmt::format("the median confirm took {}, the fastest {}: messages waited in the broker",
                                       base::format_duration(median), base::format_duration(fastest))};
}

} // namespace rmqha::bench
