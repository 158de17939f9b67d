#include "bench/comparison.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::bench {
namespace {

constexpr std::size_t k_fewest_rounds = 3;

/// "1.84 times the rate"; nothing when one of them has none.
std::string compared(Candidate const& candidate, Candidate const& first, std::string_view figure, char const* what)
{
    auto const own = spread_of(candidate, figure);
    auto const other = spread_of(first, figure);
    if (!own || !other || other->median.value <= 0) {
        return {};
    }
    if (own->low.value <= other->high.value && own->high.value >= other->low.value) {
        return fmt::format("no clear difference in {}", what);
    }
    return fmt::format("{:.3g} times the {}", own->median.value / other->median.value, what);
}

} // namespace

std::vector<std::size_t> order_in(std::size_t round, std::size_t candidates)
{
    std::vector<std::size_t> order;
    for (std::size_t i = 0; i < candidates; ++i) {
        order.push_back((round + i) % candidates);
    }
    return order;
}

std::optional<Spread> spread_of(Candidate const& candidate, std::string_view figure)
{
    std::vector<double> values;
    for (auto const& round : candidate.rounds) {
        if (auto const measured = figure_of(round, figure)) {
            values.push_back(measured->value);
        }
    }
    if (values.empty()) {
        return std::nullopt;
    }
    std::ranges::sort(values);
    auto const unit = unit_of(figure).value();
    auto const median = (values[(values.size() - 1) / 2] + values[values.size() / 2]) / 2;
    return Spread{.median = {median, unit}, .low = {values.front(), unit}, .high = {values.back(), unit}};
}

Result const& median_round(Candidate const& candidate)
{
    std::vector<Result const*> rounds;
    for (auto const& round : candidate.rounds) {
        rounds.push_back(&round);
    }
    auto const middle = rounds.begin() + static_cast<std::ptrdiff_t>((rounds.size() - 1) / 2);
    std::ranges::nth_element(rounds, middle, {}, [](auto const* round) { return figure_of(*round, "rate")->value; });
    return **middle;
}

std::vector<std::string> conclusions(std::vector<Candidate> const& candidates)
{
    std::vector<std::string> sentences;
    for (std::size_t i = 1; i < candidates.size(); ++i) {
        if (std::min(candidates[i].rounds.size(), candidates.front().rounds.size()) < k_fewest_rounds) {
            continue;
        }
        std::string sentence;
        for (auto const& [figure, what] : {std::pair{"rate", "rate"}, std::pair{"p99", "99th percentile"}}) {
            if (auto const part = compared(candidates[i], candidates.front(), figure, what); !part.empty()) {
                sentence += (sentence.empty() ? "" : ", ") + part;
            }
        }
        if (!sentence.empty()) {
            sentences.push_back(fmt::format("{} beside {}: {}", candidates[i].name, candidates.front().name, sentence));
        }
    }
    return sentences;
}

} // namespace rmqha::bench
