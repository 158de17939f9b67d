#include "bench/connections_result.hpp"

#include <algorithm>
#include <array>

namespace rmqha::bench {

namespace {

struct KnownFigure {
    std::string_view name;
    Unit unit;
    double (*of)(ConnectionsResult const&);
};
constexpr std::array k_known_figures{
    KnownFigure{"open", Unit::count, [](auto const& result) { return static_cast<double>(result.open); }},
    KnownFigure{"opened", Unit::count, [](auto const& result) { return static_cast<double>(result.opened); }},
    KnownFigure{"failed", Unit::count, [](auto const& result) { return static_cast<double>(sum_of(result.failures)); }},
    KnownFigure{"lost", Unit::count, [](auto const& result) { return static_cast<double>(sum_of(result.losses)); }},
    KnownFigure{"missing", Unit::count, [](auto const& result) { return static_cast<double>(result.missing); }},
    KnownFigure{"longest_missing", Unit::duration,
          [](auto const& result) { return static_cast<double>(result.longest_missing.count()); }},
    KnownFigure{"rate", Unit::rate, [](auto const& result) { return result.opening_rate(); }},
};

} // namespace

std::uint64_t sum_of(Troubles const& troubles)
{
    std::uint64_t sum = 0;
    for (auto const& [trouble, times] : troubles) {
        sum += times;
    }
    return sum;
}

std::optional<Figure> figure_of(ConnectionsResult const& result, std::string_view name)
{
    auto const* const found = std::ranges::find(k_known_figures, name, &KnownFigure::name);
    return found != k_known_figures.end() ? Figure{found->of(result), found->unit} : latency_figure(result.first_times, name);
}

Vocabulary connections_vocabulary()
{
    Vocabulary vocabulary{.names = {"p50", "p99", "max"},
                          .unit_of = [](std::string_view name) -> std::optional<Unit> {
                              ConnectionsResult any;
                              any.first_times.record({});
                              auto const figure = figure_of(any, name);
                              return figure ? std::optional(figure->unit) : std::nullopt;
                          },
                          .more = " and any other percentile"};
    for (auto const& each : k_known_figures) {
        vocabulary.names.emplace_back(each.name);
    }
    return vocabulary;
}

} // namespace rmqha::bench
