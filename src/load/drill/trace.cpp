#include "drill/trace.hpp"

#include <algorithm>

namespace rmqha::drill {

Outage outage_of(Trace const& trace, Phases const& phases)
{
    Outage outage;
    auto const lost = std::ranges::find_if(trace.changes, [&](Change const& change) {
        return change.lost && change.at >= phases.broken && change.at < phases.mending;
    });
    if (lost != trace.changes.end()) {
        outage.detected = lost->at - phases.broken;
        // Whoever was silent for less than is noted went on at once.
        outage.back = outage.detected;
    }
    for (Silence const& silence : trace.silences) {
        if (silence.ended < phases.broken) {
            continue;
        }
        if (silence.began >= phases.mending) {
            outage.mending = std::max(outage.mending, silence.ended - silence.began);
            continue;
        }
        outage.downtime = std::max(outage.downtime, silence.ended - std::max(silence.began, phases.broken));
        if (lost != trace.changes.end() && silence.began <= lost->at && silence.ended >= lost->at) {
            outage.back = silence.ended - phases.broken;
        }
    }
    return outage;
}

std::optional<base::Duration> broker_downtime(std::vector<Outage> const& outages)
{
    std::optional<base::Duration> longest;
    for (Outage const& outage : outages) {
        if (!outage.detected) {
            longest = std::max(longest.value_or(base::Duration{}), outage.downtime);
        }
    }
    return longest;
}

base::Duration longest_downtime(std::vector<Outage> const& outages)
{
    base::Duration longest{};
    for (Outage const& outage : outages) {
        longest = std::max(longest, outage.downtime);
    }
    return longest;
}

base::Duration election_time(base::Duration seen, std::vector<Outage> const& outages)
{
    constexpr base::Duration k_unnoticed = std::chrono::milliseconds(50); // a shorter silence is not recorded
    for (auto const& outage : outages) {
        seen = std::min(seen, std::max(outage.downtime, k_unnoticed));
    }
    return seen;
}

} // namespace rmqha::drill
