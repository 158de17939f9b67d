#include "health/exposition.hpp"
#include "health/report.hpp"
#include "site/findings.hpp"

namespace rmqha::site {

std::string metrics_of(Status const& status, std::vector<health::Finding> const& findings)
{
    // The label stays the same after a switch.
    auto const [first, second] = std::minmax(status.active.name, status.standby.name);
    health::Exposition out(first + "+" + second);
    out.family("site_state", "gauge", "State of the pair: 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN.");
    out.sample(health::nagios_code(health::state_of(findings)));
    out.family("site_check_timestamp_seconds", "gauge", "When the pair was checked.");
    out.sample(std::chrono::system_clock::to_time_t(status.time));
    if (status.record.vhosts.empty()) {
        return out.take();
    }
    out.family("site_up", "gauge", "Whether the site could be checked.");
    for (auto const* const site : {&status.active, &status.standby}) {
        out.sample(site->failure.empty() ? 1 : 0, {{"site", site->name}});
    }
    out.family("site_active", "gauge", "Whether the site is the active one.");
    out.sample(1, {{"site", status.active.name}});
    out.sample(0, {{"site", status.standby.name}});

    auto const by_queue = [&](std::string_view name, std::string_view help, auto const& value) {
        out.family(name, "gauge", help);
        for (auto const& queue : status.queues) {
            if (queue.is_covered) {
                out.maybe(std::invoke(value, queue), {{"vhost", queue.vhost}, {"queue", queue.name}});
            }
        }
    };
    by_queue("site_lag_messages", "Messages in the queue's buffer at the active site.", &QueueStatus::buffered);
    by_queue("site_lag_seconds", "How far the queue's copies are behind.", [](QueueStatus const& queue) {
        return queue.lag ? std::optional(health::in_seconds(queue.lag->time)) : std::nullopt;
    });
    by_queue("site_copies", "Copies of the queue's messages at the standby.", &QueueStatus::copies);
    by_queue("site_probe_success", "Whether a probe got through the queue's link.", [](QueueStatus const& queue) {
        bool const is_known = queue.probe != ProbeResult::not_sent || (queue.link && !queue.link->is_running());
        return is_known ? std::optional(queue.probe == ProbeResult::passed ? 1 : 0) : std::nullopt;
    });
    out.family("site_at_risk_messages", "gauge", "Messages that would be lost if the active site died now.");
    out.maybe(status.total(&QueueStatus::lost), {});
    out.family("site_repeat_messages", "gauge", "Messages that would be delivered again if the active site died now.");
    out.maybe(status.total(&QueueStatus::repeated), {});
    if (status.drift) {
        out.family("site_drifted_objects", "gauge", "Objects that site setup would change.");
        out.sample(status.drift->size());
        out.family("site_orphaned_buffers", "gauge", "Buffers for a cluster name that the other site does not have.");
        out.sample(status.orphans.size());
    }
    if (status.trim) {
        out.family("site_trim_timestamp_seconds", "gauge", "When site run last completed a round.");
        out.sample(std::chrono::system_clock::to_time_t(status.trim->time));
    }
    return out.take();
}

} // namespace rmqha::site
