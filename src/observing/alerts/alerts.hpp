#pragma once

#include "health/report.hpp"

#include <map>
#include <string>
#include <tuple>

namespace rmqha::alerts {

/// With `each`, only the queues that one node has taken down still share an alert.
enum class QueueAlerts { shared, each };

/// What counts in a report, what is held, and what has gone, as Alertmanager's API takes it (v2, POST /api/v2/alerts):
/// an alert for each finding, named by its code, with the labels cluster, object and severity; queues with one cause
/// share an alert, see alert_object(). It starts when the problem did, as far as that is known, and ends `lifetime`
/// after the report unless it is sent again; what has gone ends at the report. Skipped findings are none. Pure.
std::string alerts_json(health::Report const& report, base::milliseconds lifetime,
                        QueueAlerts queue_alerts = QueueAlerts::shared);

/// What the alert of a finding is about: the finding's own object, but of queues what they have in common, the node
/// that took them down or just "queues". One dead node would make thousands of alerts otherwise. Pure.
std::string alert_object(health::Object const& object, std::string const& cause);

struct CountedFinding {
    health::Finding finding;
    std::chrono::system_clock::time_point since{}; ///< whatever severity it had then
    std::string cluster{};                         ///< as it was called when this was first reported
};
/// By code, object and severity: another severity is another alert.
using CountedFindings = std::map<std::tuple<std::string, health::Object, health::Severity>, CountedFinding>;

/// Says in the report what has begun and what has gone since `counted`, what counted up to now, and brings that up to
/// date, since when problems have been there, too. What nobody could look for this time is held: it has not gone,
/// and while no node was `reached` nothing has. Pure.
void compare(CountedFindings& counted, health::Report& report, bool reached);

/// For Snapshot::unsynced_since: what has counted up to now. Pure.
health::UnsyncedSince unsynced_since(CountedFindings const& counted);

/// Whether anybody is told of it: skipped findings are none.
bool counts(health::Finding const& finding);

} // namespace rmqha::alerts
