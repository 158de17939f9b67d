#include "cmd/bench/connections_page.hpp"

#include "base/units.hpp"
#include "bench/result_json.hpp"
#include "output/json.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::cmd {
namespace {

using base::in_ms;
using nlohmann::ordered_json;

ordered_json json_of(bench::Troubles const& troubles)
{
    auto list = ordered_json::array();
    for (auto const& [trouble, times] : troubles) {
        list.push_back({{"node", trouble.node}, {"reason", trouble.reason}, {"times", times}});
    }
    return list;
}

ordered_json memory_json(ConnectionsReport const& report)
{
    auto nodes = ordered_json::array();
    for (auto const& [name, node] : report.with.nodes) {
        auto const before = report.before.nodes.find(name);
        nodes.push_back(
            {{"node", name},
             {"before_bytes",
              before == report.before.nodes.end() ? ordered_json(nullptr) : ordered_json(before->second.memory.total)},
             {"with_bytes", node.memory.total},
             {"connections_bytes", node.memory.connections}});
    }
    auto const each = memory_of_connection(report);
    return {{"problem", report.before.problem.empty() ? report.with.problem : report.before.problem},
            {"connection_processes_bytes", each ? ordered_json(each->processes) : ordered_json(nullptr)},
            {"connection_growth_bytes", each && each->growth ? ordered_json(*each->growth) : ordered_json(nullptr)},
            {"nodes", nodes}};
}

} // namespace

ordered_json connections_json(ConnectionsReport const& report)
{
    auto const& result = report.result;
    auto nodes = ordered_json::array();
    for (auto const& [label, node] : result.nodes) {
        nodes.push_back({{"node", label},
                         {"open", node.open},
                         {"opened", node.opened},
                         {"lost", node.lost},
                         {"failed", node.failed}});
    }
    return output::document(
        {{"wanted", result.wanted},
         {"opened", result.opened},
         {"opening_ms", in_ms(result.opening)},
         {"opened_per_s", result.opening_rate()},
         {"time_to_open", bench::histogram_json(result.first_times)},
         {"held_ms", in_ms(result.held)},
         {"open", result.open},
         {"closed", result.closed},
         {"lost", bench::sum_of(result.losses)},
         {"missing", result.missing},
         {"longest_missing_ms", in_ms(result.longest_missing)},
         {"time_to_open_again", bench::histogram_json(result.later_times)},
         {"nodes", nodes},
         {"failures", json_of(result.failures)},
         {"losses", json_of(result.losses)},
         {"memory", memory_json(report)},
         {"client", {{"cpu_ms", in_ms(report.client.cpu)}, {"memory_bytes", report.client.most_memory}}}});
}

} // namespace rmqha::cmd
