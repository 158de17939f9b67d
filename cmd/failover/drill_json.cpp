#include "cmd/failover/drill_page.hpp"

#include "cmd/page/losses.hpp"

#include "base/units.hpp"
#include "output/json.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::cmd {
namespace {

using base::in_ms;
using nlohmann::ordered_json;

ordered_json maybe_ms(std::optional<base::Duration> const& duration)
{
    return duration ? ordered_json(in_ms(*duration)) : ordered_json(nullptr);
}

ordered_json publisher_json(DrillReport const& report, drill::RoundResult const& round, std::size_t place)
{
    auto const origin = round.phases.broken;
    auto const& trace = round.publishers[place];
    auto const& outage = round.outages[place];
    ordered_json silences = ordered_json::array();
    for (auto const& silence : trace.silences) {
        silences.push_back({{"began_ms", in_ms(silence.began - origin)}, {"ended_ms", in_ms(silence.ended - origin)}});
    }
    ordered_json changes = ordered_json::array();
    for (auto const& change : trace.changes) {
        changes.push_back({{"at_ms", in_ms(change.at - origin)},
                           {"event", change.lost ? "lost" : "connected"},
                           {"node", change.node},
                           {"reason", change.why}});
    }
    ordered_json samples = ordered_json::array();
    for (auto const& sample : trace.samples) {
        samples.push_back({in_ms(sample.at - origin), sample.confirmed});
    }
    auto const& ledger = trace.ledger;
    auto const& account = round.account.publishers[place];
    return {{"node", trace.home},
            {"detected_ms", maybe_ms(outage.detected)},
            {"back_ms", maybe_ms(report.by_confirms(outage.back))},
            {"downtime_ms", maybe_ms(report.by_confirms(outage.downtime))},
            {"mending_downtime_ms", maybe_ms(report.by_confirms(outage.mending))},
            {"confirmed", ledger.confirmed},
            {"unconfirmed", ledger.unconfirmed},
            {"lost", account.lost},
            {"duplicates", account.duplicates},
            {"reordered", account.reordered},
            {"resent", ledger.resent},
            {"maybe_duplicate", ledger.maybe_duplicate},
            {"nacked", ledger.nacked},
            {"returned", ledger.returned},
            {"refused", ledger.refused},
            {"unknown", ledger.unknown},
            {"reconnects", ledger.reconnects},
            {"error", trace.error.empty() ? ordered_json(nullptr) : ordered_json(trace.error)},
            {"silences", std::move(silences)},
            {"connections", std::move(changes)},
            {"confirmed_by_ms", std::move(samples)}};
}

ordered_json round_json(DrillReport const& report, drill::RoundResult const& round)
{
    auto const origin = round.phases.broken;
    ordered_json publishers = ordered_json::array();
    for (std::size_t i = 0; i < round.publishers.size(); ++i) {
        publishers.push_back(publisher_json(report, round, i));
    }
    ordered_json consumers = ordered_json::array();
    for (auto const& consumed : round.consumers) {
        consumers.push_back(
            {{"received", consumed.received}, {"reconnects", consumed.reconnects}, {"errors", consumed.errors}});
    }
    auto const& account = round.account;
    return {{"fault", to_string(round.fault)},
            {"node", round.node},
            {"zone", round.zone.empty() ? ordered_json() : ordered_json(round.zone)},
            {"mending_ms", in_ms(round.phases.mending - origin)},
            {"whole_ms", in_ms(round.phases.whole - origin)},
            {"went_on", round.went_on},
            {"downtime_ms", maybe_ms(report.by_confirms(drill::longest_downtime(round.outages)))},
            {"broker_downtime_ms", maybe_ms(report.by_confirms(drill::broker_downtime(round.outages)))},
            {"leader_moved_ms", maybe_ms(round.leader_moved)},
            {"confirmed", account.confirmed},
            {"received", account.distinct},
            {"lost", account.lost},
            {"left", account.left},
            {"unreachable", account.unknown},
            {"failed_but_came", account.failed_but_came},
            {"copies", account.copies},
            {"redelivered", account.redelivered},
            {"strangers", account.strangers},
            {"reordered", drill::reordered_of(account)},
            {"publishers", std::move(publishers)},
            {"consumers", std::move(consumers)}};
}

} // namespace

ordered_json drill_json(DrillReport const& report)
{
    ordered_json rounds = ordered_json::array();
    for (auto const& round : report.rounds) {
        rounds.push_back(round_json(report, round));
    }
    auto const totals = drill::totals_of(report.rounds);
    return output::document({{"cluster", report.cluster},
                             {"queue_type", report.queue_type},
                             {"confirms", report.confirms},
                             {"passed", report.passed()},
                             {"broken_limits", report.broken_limits},
                             {"confirmed", totals.confirmed},
                             {"lost", totals.lost},
                             {"left", totals.left},
                             {"unreachable", totals.unknown},
                             {"losses", bystander_losses_json(report.losses)},
                             {"duplicates", totals.duplicates},
                             {"reordered", totals.reordered},
                             {"failed", totals.failed},
                             {"longest_downtime_ms", maybe_ms(report.by_confirms(totals.downtime))},
                             {"longest_leader_moved_ms", maybe_ms(totals.leader_moved)},
                             {"rounds_not_gone_on", totals.stuck},
                             {"rounds", std::move(rounds)}});
}

} // namespace rmqha::cmd
