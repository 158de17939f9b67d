#include "topology/message_count.hpp"

#include <algorithm>

namespace rmqha::topology {

Count operator+(Count const& left, Count const& right)
{
    return left.number && right.number ? Count{*left.number + *right.number, left.exact && right.exact} : Count{};
}

QueueCount count_of(CountEvidence const& evidence)
{
    using Probe = CountEvidence::Probe;
    auto const& [depth, declared, probe, ticks, may_withhold] = evidence;
    bool const is_classic = depth.type == "classic";
    bool const is_stream = depth.type == "stream";
    bool const is_complete = depth.ready && depth.unacknowledged && depth.total && !depth.is_down();
    auto const ready = depth.ready.lower_bound();
    auto const unacknowledged = depth.unacknowledged.lower_bound();
    auto const listed = std::max(depth.total.lower_bound(), ready + unacknowledged);
    auto const withheld = depth.ready && depth.unacknowledged ? listed - ready - unacknowledged : 0;
    auto const [ready_now, consumers] = declared.value_or(Declared{});

    QueueCount count{.unacknowledged = depth.unacknowledged, .is_ticked = is_stream || depth.type == "quorum"};
    if (is_complete || is_classic) {
        count.withheld = withheld;
    }
    if (declared) {
        count.consumers = consumers;
    }
    if (is_classic && is_complete) {
        count.ready = count.purged = {ready, true};
        count.total = {listed, true};
        return count;
    }
    bool const has_answered =
        declared && !is_stream && (is_classic || ready_now > 0 || consumers > 0 || probe == Probe::empty);
    bool const is_unused = declared && consumers == 0 && !is_stream;
    count.is_behind =
        is_unused && is_complete &&
        (unacknowledged > 0 || (ready_now < ready && probe != Probe::empty) || (withheld > 0 && ready_now != ready));
    bool const is_at_rest =
        is_unused && !count.is_behind && depth.type == "quorum" && (has_answered || probe == Probe::not_wanted);
    bool const knows_withheld = !may_withhold || depth.type != "quorum" || ticks > 0;
    count.is_behind = count.is_behind || (!knows_withheld && is_at_rest); // for all that is known
    bool const is_alive = has_answered || listed > 0 || depth.state == "running";
    bool const is_current =
        is_complete && is_alive && ((is_at_rest && knows_withheld) || ticks >= (count.is_behind ? 2 : 1));
    if (!has_answered && listed + ready_now == 0 && (!depth.total || depth.is_down())) {
        return count;
    }
    count.ready = {has_answered ? ready_now : std::max(ready, ready_now), has_answered || is_current};
    count.purged = {*count.ready.number + withheld, count.ready.exact && count.withheld && knows_withheld};
    count.total = {std::max(is_at_rest ? 0 : listed, ready_now + unacknowledged + withheld), is_current};
    return count;
}

} // namespace rmqha::topology
