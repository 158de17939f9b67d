#include "cmd/cluster/file_view.hpp"

#include "cmd/cli/runner.hpp"
#include "cmd/cluster/cluster_file.hpp"

#include "base/units.hpp"
#include "membership/comparison.hpp"
#include "membership/forming.hpp"
#include "output/json.hpp"
#include "output/or_null.hpp"
#include "output/table.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {
namespace {

constexpr base::milliseconds k_hosts_time = std::chrono::minutes(2); ///< when no --deadline says otherwise

struct FileView {
    membership::Blueprint const& cluster;
    std::string const& path;
    std::vector<membership::Comparison> rows;

    std::size_t differences() const
    {
        return static_cast<std::size_t>(
            std::ranges::count_if(rows, [](auto const& row) { return row.found && !row.matches(); }));
    }
    bool matches() const { return std::ranges::all_of(rows, &membership::Comparison::matches); }
};

std::string file_page(FileView const& view, output::Layout layout)
{
    using output::Style;
    output::Table table({{.heading = "WHAT", .wraps = true},
                         {.heading = "IN THE FILE", .wraps = true},
                         {.heading = "FOUND", .wraps = true},
                         {.heading = "ON", .wraps = true}});
    for (auto const& row : view.rows) {
        auto const style = row.matches() ? Style::plain : row.found ? Style::bad : Style::warning;
        table.add({row.what, row.declared, output::Cell(row.found ? *row.found : "unknown", style),
                   row.nodes == view.cluster.nodes ? "all nodes" : fmt::format("{}", fmt::join(row.nodes, ", "))});
    }
    auto const differences = view.differences();
    auto const verdict = differences > 0  ? base::counted(differences, "difference") + " from"
                         : view.matches() ? "matches"
                                          : "not known whether it matches";
    return fmt::format("cluster \"{}\": {} {}\n\n{}", view.cluster.name, verdict, view.path, table.render(layout));
}

nlohmann::ordered_json file_json(FileView const& view)
{
    using nlohmann::ordered_json;
    auto rows = ordered_json::array();
    for (auto const& row : view.rows) {
        rows.push_back({{"what", row.what},
                        {"declared", row.declared},
                        {"found", output::or_null<ordered_json>(row.found)},
                        {"nodes", row.nodes}});
    }
    auto const* const state = view.differences() > 0 ? "differs" : view.matches() ? "matches" : "unknown";
    return output::document({{"name", view.cluster.name}, {"state", state}, {"comparison", rows}});
}

} // namespace

base::ExitCode show_beside_file(Context& outer, std::string const& path)
{
    ClusterFile file(outer, path);
    auto& context = file.context();
    require_hosts(context);
    auto const& cluster = file.blueprint();
    auto const runner = make_runner(context, cluster.nodes);
    procedure::World const world{
        .runner = *runner, .clock = context.clock, .stop = context.stop, .deadline = context.deadline(k_hosts_time)};
    recover::Lookout lookout(world);
    auto facts = membership::look_for_form(cluster, lookout, world);
    membership::add_running_settings(facts, world);
    for (auto const& node : facts.nodes.nodes) {
        if (!node.unreached.empty()) {
            context.console.warn(fmt::format("{}: {}", node.name, node.unreached));
        }
    }
    FileView const view{cluster, path, membership::compare(cluster, facts)};
    answer(context, file_page(view, context.console.layout()), file_json(view));
    return view.differences() > 0 ? base::ExitCode::no : view.matches() ? base::ExitCode::ok : base::ExitCode::partial;
}

} // namespace rmqha::cmd
