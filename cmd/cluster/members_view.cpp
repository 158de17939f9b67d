#include "cmd/cluster/members_view.hpp"

#include "cmd/cli/command.hpp"
#include "cmd/page/parts.hpp"
#include "cmd/page/parts_json.hpp"

#include "base/units.hpp"
#include "health/finding_json.hpp"
#include "health/findings.hpp"
#include "health/snapshots.hpp"
#include "health/unreached.hpp"
#include "output/json.hpp"
#include "output/or_null.hpp"
#include "output/table.hpp"
#include "session/connection.hpp"
#include "session/management.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace rmqha::cmd {
namespace {

using nlohmann::ordered_json;

constexpr base::milliseconds k_status_time = std::chrono::seconds(10); ///< when no --deadline says otherwise

std::string or_unknown(std::string const& text)
{
    return text.empty() ? "-" : text;
}

std::string size_text(base::Told<std::uint64_t> const& bytes)
{
    return bytes ? base::format_size(*bytes) : "-";
}

/// "2 of 3": members that this one sees running.
std::string sees_text(health::Node const& node, health::Snapshot const& snapshot)
{
    return !node.view         ? "-"
           : snapshot.members ? fmt::format("{} of {}", node.view->running.size(), snapshot.members->size())
                              : std::to_string(node.view->running.size());
}

/// Whether all members run and agree.
bool is_whole(MembersView const& view)
{
    return std::ranges::all_of(view.status.snapshot.nodes,
                               [](auto const& node) { return node.state == health::NodeState::running; }) &&
           std::ranges::none_of(view.status.findings,
                                [](auto const& one) { return one.severity == health::Severity::critical; });
}

std::string members_page_of(MembersView const& view, output::Layout layout)
{
    auto const& snapshot = view.status.snapshot;
    auto const& name = snapshot.cluster_name.empty() ? view.status.context : snapshot.cluster_name;
    auto const running = std::ranges::count(snapshot.nodes, health::NodeState::running, &health::Node::state);
    auto text = fmt::format("cluster{}: {} of {} nodes running\n\n", name.empty() ? "" : fmt::format(" \"{}\"", name),
                            running, snapshot.nodes.size());
    text += members_table(view, layout) + findings_list(view.status, {.layout = layout});
    return snapshot.disabled_flags ? text : text + "\nfeature flags: not known\n";
}

} // namespace

std::string members_table(MembersView const& view, output::Layout layout)
{
    auto const& snapshot = view.status.snapshot;
    using output::Align;
    output::Table table({output::Table::nodes("NODE"),
                         {"STATE"},
                         output::Table::shared("RABBITMQ"),
                         output::Table::shared("ERLANG"),
                         {"MEMORY", Align::right},
                         {"DISK FREE", Align::right},
                         {"SEES", Align::right}});
    for (auto const& node : snapshot.nodes) {
        table.add({node.label(), state_cell(node), or_unknown(node.version), or_unknown(node.erlang),
                   size_text(node.memory_used), size_text(node.disk_free), sees_text(node, snapshot)});
    }
    return table.render(layout);
}

MembersView view_members(Context& context, base::TimePoint deadline)
{
    health::SnapshotOptions const options{.queues = false, .traffic = false};
    MembersView view{.status = {.context = context.settings().context,
                                .snapshot = health::Snapshots(context, options).take(deadline),
                                .findings = {},
                                .score = {}}};
    health::add_cluster_findings(view.status.snapshot, view.status.findings);
    return view;
}

ordered_json members_json(MembersView const& view)
{
    auto const& snapshot = view.status.snapshot;
    ordered_json json{{"members", ordered_json::array()},
                      {"feature_flags_off", output::or_null<ordered_json>(snapshot.disabled_flags)},
                      {"differences", ordered_json::array()}};
    for (auto const& node : snapshot.nodes) {
        json["members"].push_back(
            {{"name", node.name},
             {"address", node.address},
             {"state", state_text(node.state)},
             {"version", node.version},
             {"erlang_version", node.erlang.empty() ? ordered_json(nullptr) : ordered_json(node.erlang)},
             {"memory_used_bytes", output::or_null<ordered_json>(node.memory_used)},
             {"memory_limit_bytes", output::or_null<ordered_json>(node.memory_limit)},
             {"disk_free_bytes", output::or_null<ordered_json>(node.disk_free)},
             {"disk_limit_bytes", output::or_null<ordered_json>(node.disk_limit)},
             {"sees_running", node.view ? ordered_json(node.view->running) : ordered_json(nullptr)}});
    }
    for (auto const& finding : view.status.findings) {
        json["differences"].push_back(finding_json(finding));
    }
    return json;
}

base::ExitCode show_members(Context& context, MembersOptions const& options)
{
    auto const view = view_members(context, deadline_after_login(context, k_status_time));
    fail_unless_reached(view.status.snapshot);
    auto& console = context.console;
    std::vector<management::FeatureFlag> flags;
    if (options.feature_flags) {
        session::Management api(context, 2 * k_status_time);
        flags = api.get(management::path::k_feature_flags, management::read_feature_flags, "feature flags");
        std::ranges::sort(flags, {}, [](auto const& one) { return std::pair(one.state == "enabled", one.name); });
    }
    if (context.wants_table()) {
        output::Table table({{"FEATURE FLAG"}, {"STATE"}, {"STABILITY"}});
        for (auto const& flag : flags) {
            table.add({flag.name, flag.state, or_unknown(flag.stability)});
        }
        console.answer(members_page_of(view, console.layout()) +
                       (table.empty() ? "" : "\n" + table.render(console.layout())));
    } else {
        auto const& snapshot = view.status.snapshot;
        auto json =
            output::document({{"name", snapshot.cluster_name.empty() ? view.status.context : snapshot.cluster_name},
                              {"state", is_whole(view) ? "running" : "degraded"}});
        json.update(members_json(view));
        for (auto const& flag : flags) {
            json["feature_flags"].push_back(
                {{"name", flag.name}, {"state", flag.state}, {"stability", flag.stability}});
        }
        answer_json(context, json);
    }
    return is_whole(view) ? base::ExitCode::ok : base::ExitCode::no;
}

} // namespace rmqha::cmd
