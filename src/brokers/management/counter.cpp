#include "management/counter.hpp"

#include "management/fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <ranges>
#include <vector>

namespace rmqha::management {

namespace {

/// A counter grows in steps, one for each collect_statistics_interval. The rate is that of the last steps that came
/// without a break, so that it depends neither on that interval nor on what happened before.
void add_growth(Counter& counter, CounterSamples const& samples)
{
    constexpr std::uint64_t k_shortest_break_ms = 10'000;
    constexpr std::size_t k_most_steps = 6;
    struct Step {
        std::uint64_t time = 0;
        std::uint64_t growth = 0; ///< up to and including it
    };
    std::vector<Step> steps; // the latest first
    constexpr std::uint64_t k_minute_ms = 60'000;
    auto const latest = samples.rbegin()->first;
    auto const oldest = samples.lower_bound(latest - std::min(latest, k_minute_ms));
    std::uint64_t before = oldest->second;
    for (auto const& [time, value] : std::ranges::subrange(oldest, samples.end())) {
        counter.latest = value - std::min(value, before);
        if (counter.latest > 0) {
            counter.recent += counter.latest;
            steps.insert(steps.begin(), {time, counter.recent});
        }
        before = value;
    }
    if (steps.size() < 2) {
        return;
    }
    auto const longest = std::max(k_shortest_break_ms, 2 * (steps[0].time - steps[1].time));
    std::size_t first = 1;
    while (first + 1 < std::min(steps.size(), k_most_steps) && steps[first].time - steps[first + 1].time <= longest) {
        ++first;
    }
    if (samples.rbegin()->first - steps[0].time <= longest) {
        counter.rate = 1000.0 * static_cast<double>(steps[0].growth - steps[first].growth) /
                       static_cast<double>(steps[0].time - steps[first].time);
    }
}

} // namespace

CounterSamples samples_of(nlohmann::json const& object, std::string const& name)
{
    CounterSamples samples;
    auto const* const list = member(object_in(object, (name + "_details").c_str()), "samples");
    if (list != nullptr && list->is_array()) {
        for (auto const& item : *list) {
            auto const time = number(item, "timestamp");
            auto const value = number(item, "sample");
            if (time && value) {
                samples[*time] = *value;
            }
        }
    }
    return samples;
}

Counter counter_in(nlohmann::json const& statistics, std::string const& name)
{
    Counter counter;
    if (auto const total = number(statistics, name.c_str())) {
        counter.total = *total;
    }
    auto const& details = object_in(statistics, (name + "_details").c_str());
    if (auto const samples = samples_of(statistics, name); !samples.empty()) {
        add_growth(counter, samples);
    } else if (auto const* const rate = member(details, "rate"); rate != nullptr && rate->is_number()) {
        counter.rate = std::max(0.0, rate->get<double>());
    }
    return counter;
}

} // namespace rmqha::management
