#pragma once

#include "drill/round.hpp"

#include <optional>
#include <string>
#include <vector>

namespace rmqha::drill {

/// What a drill may cost.
struct Limits {
    std::optional<base::milliseconds> downtime; ///< of any publisher, in any round
    std::uint64_t lost = 0;                     ///< messages, of all rounds
    std::optional<std::uint64_t> duplicates;    ///< messages that came more than once, of all rounds
};

/// All rounds together.
struct Totals {
    std::uint64_t confirmed = 0;
    std::uint64_t lost = 0; ///< confirmed, or sent without confirms, and never received
    std::uint64_t left = 0;    ///< not received either, but still in the queue
    std::uint64_t unknown = 0; ///< not received either, and the queue could not be counted
    std::uint64_t duplicates = 0;
    std::uint64_t reordered = 0;
    std::uint64_t failed = 0;                   ///< the publishers know that these did not make it
    base::Duration downtime{};                  ///< the longest
    std::optional<base::Duration> leader_moved; ///< the longest
    std::size_t stuck = 0;                      ///< rounds in which not every publisher went on before the mending
};
Totals totals_of(std::vector<RoundResult> const& rounds);

std::uint64_t duplicates_of(Account const& account);
std::uint64_t reordered_of(Account const& account);

/// The limits that were broken, each in words; empty: passed. A publisher that ended early breaks one too.
std::vector<std::string> broken_limits(std::vector<RoundResult> const& rounds, Limits const& limits);

/// Why it is not known whether the limit of lost messages was kept; empty if it is known.
std::string doubt_of(std::vector<RoundResult> const& rounds, Limits const& limits);

} // namespace rmqha::drill
