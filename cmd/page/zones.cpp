#include "cmd/page/zones.hpp"

#include "base/units.hpp"
#include "output/table.hpp"
#include "output/text.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {
namespace {

using zones::Survives;

output::Cell survives_cell(Survives survives)
{
    auto const otherwise = survives == Survives::no ? output::Style::bad : output::Style::warning;
    return {to_string(survives), survives == Survives::yes ? output::Style::good : otherwise};
}

std::string zone_table(zones::Report const& report, output::Layout const& layout)
{
    output::Table table({{"ZONE LOST"}, {"CLUSTER SURVIVES"}, {"QUEUES SURVIVE"}, {.heading = "NODES", .wraps = true}});
    auto const& survival = report.survival;
    for (auto const& [zone, cluster] : survival.cluster) {
        std::map<Survives, std::size_t> count;
        for (auto const& queue : survival.queues) {
            ++count[queue.without.at(zone).survives];
        }
        auto queues = fmt::format("{} of {}{}", base::format_count(count[Survives::yes]),
                                  base::format_count(survival.queues.size()), survival.unlisted.empty() ? "" : " seen");
        if (count[Survives::unknown] > 0) {
            queues += fmt::format(", {} unknown", base::format_count(count[Survives::unknown]));
        }
        table.add({zone, survives_cell(cluster.survives), queues,
                   fmt::format("{}", fmt::join(report.layout.nodes.at(zone), ", "))});
    }
    return table.render(layout) + "\n";
}

std::string zone_queue_table(zones::Survival const& survival, output::Layout const& layout)
{
    constexpr std::size_t k_rows = 20;
    output::Table table({{"QUEUE", output::Align::left, true},
                         output::Table::shared("VHOST"),
                         {"TYPE"},
                         {"SURVIVES"},
                         {"FAILS WITHOUT"},
                         {"UNKNOWN"}});
    std::size_t count = 0;
    for (auto const& queue : survival.queues) {
        std::map<Survives, std::vector<std::string>> names;
        for (auto const& [zone, outcome] : queue.without) {
            names[outcome.survives].push_back(zone);
        }
        auto const list = [&](Survives survives) {
            return names[survives].empty() ? "-" : fmt::format("{}", fmt::join(names[survives], ", "));
        };
        if (names[Survives::yes].size() < queue.without.size() && ++count <= k_rows) {
            table.add({queue.name, queue.vhost, queue.type, list(Survives::yes), list(Survives::no),
                       list(Survives::unknown)});
        }
    }
    auto const more =
        count > k_rows ? fmt::format("and {} more; --format json lists all\n", base::format_count(count - k_rows)) : "";
    return count == 0 ? "" : table.render(layout) + more + "\n";
}

std::string slowest_round_trip(std::vector<zones::RoundTrip> const& pairs)
{
    auto const slowest =
        std::max_element(pairs.begin(), pairs.end(), [](auto const& a, auto const& b) { return a.median < b.median; });
    if (slowest == pairs.end() || !slowest->median) {
        return {};
    }
    return fmt::format("slowest round trip: {}, {} to {}\n\n", base::format_duration(*slowest->median),
                       output::escaped(slowest->from), output::escaped(slowest->to));
}

nlohmann::ordered_json zone_outcome_json(std::string const& zone, zones::Outcome const& outcome)
{
    return {{"zone", zone}, {"survives", to_string(outcome.survives)}, {"reason", outcome.reason}};
}

} // namespace

std::string zones_page(zones::Report const& report, output::Layout const& layout)
{
    if (report.survival.cluster.empty()) {
        return {};
    }
    return zone_table(report, layout) + zone_queue_table(report.survival, layout) +
           (report.round_trips ? slowest_round_trip(report.round_trips->pairs) : "");
}

nlohmann::ordered_json zones_json(zones::Report const& report)
{
    auto const none = nlohmann::ordered_json::array();
    nlohmann::ordered_json json{{"zones", none}, {"zone_queues", none}, {"round_trips", none}};
    for (auto const& [zone, outcome] : report.survival.cluster) {
        json["zones"].push_back(zone_outcome_json(zone, outcome));
        json["zones"].back()["nodes"] = report.layout.nodes.at(zone);
    }
    for (auto const& queue : report.survival.queues) {
        auto losses = none;
        for (auto const& [zone, outcome] : queue.without) {
            losses.push_back(zone_outcome_json(zone, outcome));
        }
        json["zone_queues"].push_back(
            {{"vhost", queue.vhost}, {"name", queue.name}, {"type", queue.type}, {"zones", losses}});
    }
    auto const trips = report.round_trips.value_or(zones::RoundTrips{});
    for (auto const& pair : trips.pairs) {
        json["round_trips"].push_back({{"from", pair.from}, {"to", pair.to}, {"median_ms", nullptr}});
        if (pair.median) {
            json["round_trips"].back()["median_ms"] = std::chrono::duration<double, std::milli>(*pair.median).count();
        }
    }
    return json;
}

} // namespace rmqha::cmd
