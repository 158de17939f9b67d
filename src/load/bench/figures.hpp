#pragma once

#include "bench/result.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::bench {

/// What a figure counts.
enum class Unit { duration, rate, count, cores };

struct Figure {
    double value = 0; ///< durations in ns, rates per second
    Unit unit = Unit::count;
};

/// Names of figures: rates, counts, gaps, what the client cost, and latencies ("p99" is one of any percentile).
std::vector<std::string> figure_names();

/// What a name counts; nothing when it names no figure. Latencies are "p50", "p99.9", "min", "mean", "max", of the way
/// to the consumer when anything was consumed, else to the confirm; "confirm.p99" and "consume.p99" ask for one of
/// them, "delay.p99" for how late messages were published.
std::optional<Unit> unit_of(std::string_view name);

/// Nothing when the run did not measure it, as latencies of which there are none. `name` must be one that unit_of()
/// knows.
std::optional<Figure> figure_of(Result const& result, std::string_view name);

/// One of "p50", "p99.9", "min", "mean", "max"; nothing for other names, or when there are none.
std::optional<Figure> latency_figure(Histogram const& histogram, std::string_view name);

/// Three digits and a unit: "850µs", "1.23ms", "12.3s"; from a minute on "1m5s".
std::string format_latency(base::Duration duration);

/// For people: "1.23ms", "20,512/s", "1,234", "0.85".
std::string format_figure(Figure const& figure);

} // namespace rmqha::bench
