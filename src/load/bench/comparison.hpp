#pragma once

#include "bench/figures.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::bench {

/// The same load in some rounds, beside others in a comparison; a single run is one with one round.
struct Candidate {
    std::string name;
    std::vector<Result> rounds; ///< one at least
};

/// Which candidate runs when in a round, from 0: each round begins with another one, so that what changes on the
/// machine meanwhile falls on all alike.
std::vector<std::size_t> order_in(std::size_t round, std::size_t candidates);

/// A figure over the rounds that measured it.
struct Spread {
    Figure median;
    Figure low;
    Figure high;
};
std::optional<Spread> spread_of(Candidate const& candidate, std::string_view figure);

/// The round of median rate, which stands for all where only one can be shown.
Result const& median_round(Candidate const& candidate);

/// How rate and 99th percentile of the others compare with the first one's, a sentence for each candidate. Two differ
/// only when all rounds of the one are above all of the other; by chance that happens once in 10 times with 3 rounds of
/// each, once in 126 with 5. Of those with fewer than 3 nothing is concluded.
std::vector<std::string> conclusions(std::vector<Candidate> const& candidates);

} // namespace rmqha::bench
