#include "drill/verdict.hpp"

#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

namespace rmqha::drill {

std::uint64_t duplicates_of(Account const& account)
{
    return account.copies + account.redelivered;
}

std::uint64_t reordered_of(Account const& account)
{
    return std::accumulate(account.publishers.begin(), account.publishers.end(), std::uint64_t{0},
                           [](auto sum, auto const& one) { return sum + one.reordered; });
}

Totals totals_of(std::vector<RoundResult> const& rounds)
{
    Totals totals;
    for (RoundResult const& round : rounds) {
        totals.confirmed += round.account.confirmed;
        totals.lost += round.account.lost;
        totals.left += round.account.left;
        totals.unknown += round.account.unknown;
        totals.duplicates += duplicates_of(round.account);
        totals.reordered += reordered_of(round.account);
        for (Trace const& trace : round.publishers) {
            totals.failed += trace.ledger.failed();
        }
        totals.downtime = std::max(totals.downtime, longest_downtime(round.outages));
        totals.leader_moved = std::max(totals.leader_moved, round.leader_moved); // nothing is less than any
        totals.stuck += round.went_on ? 0U : 1U;
    }
    return totals;
}

std::vector<std::string> broken_limits(std::vector<RoundResult> const& rounds, Limits const& limits)
{
    auto const totals = totals_of(rounds);
    std::vector<std::string> broken;
    if (totals.lost > limits.lost) {
        broken.push_back(fmt::format("{} of {} messages were lost, at most {} allowed", base::format_count(totals.lost),
                                     base::format_count(totals.confirmed), base::format_count(limits.lost)));
    }
    if (limits.downtime && totals.downtime > *limits.downtime) {
        broken.push_back(fmt::format("the longest downtime was {}, at most {} allowed",
                                     base::format_duration(totals.downtime), base::format_duration(*limits.downtime)));
    }
    if (limits.duplicates && totals.duplicates > *limits.duplicates) {
        broken.push_back(fmt::format("{} messages were delivered more than once, at most {} allowed",
                                     base::format_count(totals.duplicates), base::format_count(*limits.duplicates)));
    }
    for (RoundResult const& round : rounds) {
        for (Trace const& trace : round.publishers) {
            if (!trace.error.empty()) {
                broken.push_back(fmt::format("the publisher at {} ended early: {}", trace.home, trace.error));
            }
        }
    }
    return broken;
}

std::string doubt_of(std::vector<RoundResult> const& rounds, Limits const& limits)
{
    auto const totals = totals_of(rounds);
    auto const missing = totals.left + totals.unknown;
    if (missing == 0 || totals.lost + missing <= limits.lost) {
        return {};
    }
    return fmt::format("{} could not be received and checked", base::counted(missing, "message"));
}

} // namespace rmqha::drill
