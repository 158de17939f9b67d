#include "bench/figures.hpp"

#include "base/units.hpp"

#include <fmt/format.h>

#include <array>
#include <charconv>
#include <cmath>

namespace rmqha::bench {
namespace {

using Of = std::optional<double> (*)(Result const&);

struct Known {
    std::string_view name;
    Unit unit;
    Of of;
};

template <std::uint64_t Account::*count>
std::optional<double> accounted(Result const& result)
{
    return result.account ? std::optional(static_cast<double>((*result.account).*count)) : std::nullopt;
}

/// Nothing while there are messages of which nobody knows: they may be lost, too.
std::optional<double> lost(Result const& result)
{
    return result.account && result.account->unreachable == 0 ? accounted<&Account::lost>(result) : std::nullopt;
}

template <std::uint64_t Counts::*count>
std::optional<double> counted(Result const& result)
{
    return static_cast<double>(result.totals.*count);
}

double in_ns(base::Duration duration)
{
    return static_cast<double>(duration.count());
}

/// Whether the run was told to have none of them.
bool is_none(Result const& result, char const* setting)
{
    auto const found = std::ranges::find(result.settings, setting, &Setting::name);
    return found != result.settings.end() && found->value == Setting::Value(std::int64_t{0});
}

/// What the run got done: confirmed; without confirms published; with nobody publishing, consumed.
std::optional<double> rate(Result const& result)
{
    return is_none(result, "producers")        ? result.consume_rate()
           : is_none(result, "confirm_window") ? result.publish_rate()
                                               : result.confirm_rate();
}

/// CPU that a million messages cost the client, those published and those consumed alike.
std::optional<double> cpu_per_million(Result const& result)
{
    auto const messages = static_cast<double>(result.totals.published + result.totals.consumed);
    return messages > 0 ? std::optional(in_ns(result.cpu) / messages * 1e6) : std::nullopt;
}

constexpr std::array k_known{
    Known{"rate", Unit::rate, rate},
    Known{"publish_rate", Unit::rate,
          [](Result const& result) -> std::optional<double> { return result.publish_rate(); }},
    Known{"consume_rate", Unit::rate,
          [](Result const& result) -> std::optional<double> { return result.consume_rate(); }},
    Known{"knee", Unit::rate, [](Result const& result) { return result.knee; }},
    Known{"published", Unit::count, counted<&Counts::published>},
    Known{"confirmed", Unit::count, counted<&Counts::confirmed>},
    Known{"nacked", Unit::count, counted<&Counts::nacked>},
    Known{"returned", Unit::count, counted<&Counts::returned>},
    Known{"consumed", Unit::count, counted<&Counts::consumed>},
    Known{"lost", Unit::count, lost},
    Known{"duplicated", Unit::count, accounted<&Account::duplicated>},
    Known{"reordered", Unit::count, accounted<&Account::reordered>},
    Known{"in_doubt", Unit::count, accounted<&Account::in_doubt>},
    Known{"left", Unit::count, accounted<&Account::left>},
    Known{"unreachable", Unit::count, accounted<&Account::unreachable>},
    Known{"reconnects", Unit::count,
          [](Result const& result) -> std::optional<double> { return static_cast<double>(result.reconnects); }},
    Known{"publish_gap", Unit::duration,
          [](Result const& result) -> std::optional<double> { return in_ns(result.longest_publish_gap); }},
    Known{"consume_gap", Unit::duration,
          [](Result const& result) -> std::optional<double> { return in_ns(result.longest_consume_gap); }},
    Known{"cpu_per_million", Unit::duration, cpu_per_million},
    Known{"cores", Unit::cores,
          [](Result const& result) -> std::optional<double> {
              return result.duration.count() > 0 ? std::optional(in_ns(result.cpu) / in_ns(result.duration))
                                                 : std::nullopt;
          }},
};

Known const* known(std::string_view name)
{
    auto const* const found = std::ranges::find(k_known, name, &Known::name);
    return found == k_known.end() ? nullptr : found;
}

/// Which latency of which histogram a name asks for.
struct Wanted {
    enum class Kind { percentile, min, mean };
    std::string_view histogram; ///< "confirm", "consume", "delay" or nothing
    Kind kind = Kind::percentile;
    double share = 1;
};

std::optional<Wanted> latency_named(std::string_view name)
{
    Wanted latency;
    for (std::string_view const histogram : {"confirm", "consume", "delay"}) {
        if (name.starts_with(histogram) && name.substr(histogram.size()).starts_with('.')) {
            latency.histogram = histogram;
            name.remove_prefix(histogram.size() + 1);
            break;
        }
    }
    if (name == "max") {
        return latency;
    }
    if (name == "min" || name == "mean") {
        latency.kind = name == "min" ? Wanted::Kind::min : Wanted::Kind::mean;
        return latency;
    }
    double percent = 0;
    auto const* const end = name.data() + name.size();
    if (name.size() < 2 || name.front() != 'p' ||
        std::from_chars(name.data() + 1, end, percent, std::chars_format::fixed).ptr != end || !(percent >= 0) ||
        percent > 100) {
        return std::nullopt;
    }
    latency.share = percent / 100;
    return latency;
}

Histogram const& histogram_of(Result const& result, std::string_view name)
{
    if (name == "delay") {
        return result.schedule_delay;
    }
    return name == "confirm" || (name.empty() && is_none(result, "consumers")) ? result.confirm_latency
                                                                               : result.consume_latency;
}

std::optional<Figure> figure_of(Histogram const& histogram, Wanted const& latency)
{
    if (histogram.empty()) {
        return std::nullopt;
    }
    switch (latency.kind) {
    case Wanted::Kind::min:
        return Figure{in_ns(histogram.min()), Unit::duration};
    case Wanted::Kind::mean:
        return Figure{in_ns(histogram.mean()), Unit::duration};
    case Wanted::Kind::percentile:
        break;
    }
    return Figure{in_ns(histogram.percentile(latency.share)), Unit::duration};
}

} // namespace

std::vector<std::string> figure_names()
{
    std::vector<std::string> names{"p50", "p99", "p99.9", "min", "mean", "max"};
    for (auto const& each : k_known) {
        names.emplace_back(each.name);
    }
    return names;
}

std::optional<Unit> unit_of(std::string_view name)
{
    if (auto const* const found = known(name)) {
        return found->unit;
    }
    return latency_named(name) ? std::optional(Unit::duration) : std::nullopt;
}

std::optional<Figure> figure_of(Result const& result, std::string_view name)
{
    if (auto const* const found = known(name)) {
        auto const value = found->of(result);
        return value ? std::optional(Figure{*value, found->unit}) : std::nullopt;
    }
    auto const latency = latency_named(name).value();
    return figure_of(histogram_of(result, latency.histogram), latency);
}

std::optional<Figure> latency_figure(Histogram const& histogram, std::string_view name)
{
    auto const latency = latency_named(name);
    return latency && latency->histogram.empty() ? figure_of(histogram, *latency) : std::nullopt;
}

std::string format_latency(base::Duration duration)
{
    auto value = static_cast<double>(duration.count()) / 1e3;
    for (auto const* const unit : {"µs", "ms", "s"}) {
        if (value < 999.5 && (*unit != 's' || value < 59.95)) {
            auto const digits = value < 9.995 ? 2 : value < 99.95 ? 1 : 0;
            return fmt::format("{:.{}f}{}", value, digits, unit);
        }
        value /= 1000;
    }
    return base::format_duration(duration);
}

std::string format_figure(Figure const& figure)
{
    switch (figure.unit) {
    case Unit::duration:
        return format_latency(base::Duration(std::llround(figure.value)));
    case Unit::rate:
        return base::format_count(static_cast<std::uint64_t>(std::llround(figure.value))) + "/s";
    case Unit::cores:
        return fmt::format("{:.2f}", figure.value);
    case Unit::count:
        break;
    }
    return base::format_count(static_cast<std::uint64_t>(std::llround(figure.value)));
}

} // namespace rmqha::bench
