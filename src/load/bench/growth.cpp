#include "bench/growth.hpp"

#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

namespace rmqha::bench {
namespace {

std::uint64_t median(std::span<std::uint64_t const> samples)
{
    std::vector<std::uint64_t> sorted(samples.begin(), samples.end());
    auto const middle = sorted.begin() + static_cast<std::ptrdiff_t>(sorted.size() / 2);
    std::ranges::nth_element(sorted, middle);
    return *middle;
}

} // namespace

double Growth::share() const noexcept
{
    return early == 0 ? 0 : static_cast<double>(late) / static_cast<double>(early) - 1;
}

Growth growth_of(std::vector<std::uint64_t> const& samples)
{
    if (samples.empty()) {
        return {};
    }
    std::span const all(samples);
    auto const quarter = std::max<std::size_t>(all.size() / 4, 1);
    return {
        .early = median(all.first(quarter)), .late = median(all.last(quarter)), .most = *std::ranges::max_element(all)};
}

std::vector<std::string> grown_memory(std::vector<Usage> const& usages, double share)
{
    std::vector<std::string> grown;
    for (auto const& usage : usages) {
        auto const growth = growth_of(usage.samples);
        if (usage.what == "memory" && growth.share() > share) {
            grown.push_back(fmt::format("{}: memory grew from {} to {}, by {:.0f}%", usage.who,
                                        base::format_size(growth.early), base::format_size(growth.late),
                                        100 * growth.share()));
        }
    }
    return grown;
}

} // namespace rmqha::bench
