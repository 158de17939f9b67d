#include "cmd/bench/connections_page.hpp"

#include "cmd/bench/latency_table.hpp"

#include "base/units.hpp"
#include "bench/figures.hpp"
#include "output/table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <utility>
#include <vector>

namespace rmqha::cmd {
namespace {

using base::format_count;
using base::format_duration;
using base::format_size;
using bench::ConnectionsResult;
using output::Align;

std::string nodes_table(ConnectionsResult const& result, output::Layout layout)
{
    output::Table table({output::Table::nodes("NODE"),
                         {"OPEN", Align::right},
                         {"OPENED", Align::right},
                         {"LOST", Align::right},
                         {"FAILED", Align::right}});
    for (auto const& [label, node] : result.nodes) {
        table.add({label, format_count(node.open), format_count(node.opened), format_count(node.lost),
                   format_count(node.failed)});
    }
    return table.render(layout);
}

std::string memory_table(ConnectionsReport const& report, output::Layout layout)
{
    output::Table table({{"BROKER MEMORY"},
                         {"BEFORE", Align::right},
                         {"WITH CONNECTIONS", Align::right},
                         {"FOR CONNECTIONS", Align::right}});
    for (auto const& [name, node] : report.with.nodes) {
        auto const before = report.before.nodes.find(name);
        table.add({name, before == report.before.nodes.end() ? "-" : format_size(before->second.memory.total),
                   format_size(node.memory.total), format_size(node.memory.connections)});
    }
    return table.empty() ? "" : "\n" + table.render(layout);
}

/// What went wrong, the most frequent first, and no more than anybody reads.
std::string troubles_table(ConnectionsResult const& result, output::Layout layout)
{
    constexpr int k_most = 12;
    std::multimap<std::uint64_t, std::vector<output::Cell>, std::greater<>> rows;
    for (auto const& [what, troubles] : {std::pair("failed", &result.failures), std::pair("lost", &result.losses)}) {
        for (auto const& [trouble, times] : *troubles) {
            rows.emplace(times, std::vector<output::Cell>{format_count(times), trouble.node, what, trouble.reason});
        }
    }
    output::Table table(
        {{"TIMES", Align::right}, output::Table::nodes("NODE"), {"WHAT"}, {.heading = "WHY", .wraps = true}});
    for (auto row = rows.begin(); row != rows.end() && std::distance(rows.begin(), row) < k_most; ++row) {
        table.add(row->second);
    }
    return table.empty() ? "" : "\n" + table.render(layout);
}

std::string held_text(ConnectionsResult const& result)
{
    auto text = format_count(result.open) + " open";
    if (result.held >= std::chrono::milliseconds(1)) {
        text += " after " + format_duration(result.held);
    }
    if (result.closed > 0) {
        auto const seconds = std::chrono::duration<double>(result.held).count();
        text += fmt::format(", {} closed and reopened ({:.0f}/s)", format_count(result.closed),
                            static_cast<double>(result.closed) / std::max(seconds, 1e-3));
    }
    if (auto const lost = sum_of(result.losses); lost > 0) {
        text += fmt::format(", {} lost: ", format_count(lost));
        text += result.missing > 0 ? fmt::format("{} not reopened", format_count(result.missing))
                                   : "all reopened after " + format_duration(result.longest_missing);
    } else if (result.missing > 0) {
        text += fmt::format(", {} of them not reopened", format_count(result.missing));
    }
    return text + "\n";
}

std::string memory_text(ConnectionsReport const& report)
{
    auto const& problem = report.before.problem.empty() ? report.with.problem : report.before.problem;
    if (!problem.empty()) {
        return fmt::format("broker memory used by the connections is not known: {}\n", output::escaped(problem));
    }
    auto const memory = memory_of_connection(report);
    if (!memory) {
        return "";
    }
    auto const processes = format_size(memory->processes);
    return memory->growth ? fmt::format("each connection uses {} of broker memory, {} of it in its own processes\n",
                                        format_size(*memory->growth), processes)
                          : fmt::format("each connection uses {} of broker memory in its own processes\n", processes);
}

} // namespace

std::optional<ConnectionMemory> memory_of_connection(ConnectionsReport const& report)
{
    std::int64_t processes = 0;
    std::int64_t growth = 0;
    for (auto const& [name, node] : report.with.nodes) {
        if (auto const before = report.before.nodes.find(name); before != report.before.nodes.end()) {
            processes += static_cast<std::int64_t>(node.memory.connections - before->second.memory.connections);
            growth += static_cast<std::int64_t>(node.memory.total - before->second.memory.total);
        }
    }
    if (report.result.open == 0 || processes <= 0) {
        return std::nullopt;
    }
    auto const open = report.result.open;
    ConnectionMemory memory{.processes = static_cast<std::uint64_t>(processes) / open, .growth = std::nullopt};
    if (growth > processes) {
        memory.growth = static_cast<std::uint64_t>(growth) / open;
    }
    return memory;
}

std::string connections_page(ConnectionsReport const& report, output::Layout layout)
{
    auto const& result = report.result;
    LatencyTable const times{.heading = "TIME TO OPEN",
                             .shares = {0.5, 0.9, 0.99, 0.999},
                             .rows = {{"first time", result.first_times}, {"again", result.later_times}}};
    auto text = nodes_table(result, layout) + times.render(layout) + memory_table(report, layout) +
                troubles_table(result, layout) + "\n";
    text +=
        fmt::format("{} of {} connections opened in {}, {}\n", format_count(result.opened), format_count(result.wanted),
                    format_duration(result.opening), bench::format_figure({result.opening_rate(), bench::Unit::rate}));
    text += held_text(result);
    text += memory_text(report);
    return text + fmt::format("the client used {} of CPU time and {} of memory\n", format_duration(report.client.cpu),
                              format_size(report.client.most_memory));
}

} // namespace rmqha::cmd
