#include "queues/rebalance.hpp"

#include "cmd/cli/change.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/own_nodes.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/cli/zones.hpp"
#include "cmd/queue/commands.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "output/json.hpp"
#include "output/table.hpp"
#include "safety/rebalance.hpp"
#include "session/connection.hpp"
#include "session/tags.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::cmd {

namespace {

using queues::Leaders;

constexpr base::milliseconds k_rebalance_time = std::chrono::minutes(2);       ///< when no --deadline says otherwise
constexpr base::milliseconds k_zone_rebalance_time = std::chrono::minutes(10); ///< a tool runs for each leader

struct RebalanceOptions {
    bool ignore_zones = false;
};

std::string table_of(output::Layout layout, Leaders const& before, std::map<std::string, std::size_t> const& after,
                     char const* heading)
{
    output::Table table(
        {output::Table::nodes("NODE"), {"LEADS", output::Align::right}, {heading, output::Align::right}});
    for (auto const& [node, count] : before.of_node) {
        auto const then = after.find(node);
        table.add({node, base::format_count(count), base::format_count(then == after.end() ? 0 : then->second)});
    }
    return table.render(layout);
}

nlohmann::ordered_json json_of(Leaders const& before, std::map<std::string, std::size_t> const& after,
                               std::string const& outcome)
{
    auto json = output::document({{"outcome", outcome}, {"nodes", nlohmann::ordered_json::array()}});
    for (auto const& [node, count] : before.of_node) {
        auto const then = after.find(node);
        json["nodes"].push_back(
            {{"name", node}, {"leads", count}, {"leads_after", then == after.end() ? 0 : then->second}});
    }
    return json;
}

/// What is shown at the end.
struct RebalanceResult {
    Leaders before;
    Leaders after;
    std::string outcome;
    char const* heading; ///< of `after`
    bool has_moved = false;
};

void answer_rebalance(Context& context, RebalanceResult const& result, zones::Layout const& layout)
{
    auto page = table_of(context.console.layout(), result.before, result.after.of_node, result.heading);
    auto json = json_of(result.before, result.after.of_node, result.outcome);
    auto after = leaders_by_zone(result.after, layout);
    output::Table table({{"ZONE"}, {"LEADS", output::Align::right}, {result.heading, output::Align::right}});
    for (auto const& [name, zone] : leaders_by_zone(result.before, layout)) {
        table.add({name, base::format_count(zone.leads), base::format_count(after[name].leads)});
        json["zones"].push_back({{"name", name}, {"leads", zone.leads}, {"leads_after", after[name].leads}});
    }
    page += after.empty() ? "" : "\n" + table.render(context.console.layout());
    answer(context, page + result.outcome + "\n", with_changed(context, json, result.has_moved));
}

/// A failure is only reported: the leaders that the broker has moved are still to be shown.
void spread_leaders(Context& context, queues::Rebalancer& rebalancer)
{
    try {
        auto const runner = make_runner(context);
        require_own_nodes(context, *runner);
        rebalancer.spread_over_zones(*runner, context.deadline(k_zone_rebalance_time));
    } catch (base::Error const& error) {
        if (error.code() == base::ExitCode::timeout) {
            throw;
        }
        context.console.clear_progress();
        context.console.error(fmt::format("cannot move leaders to other zones: {}", error.what()),
                              "This needs RabbitMQ's tools: see NODE HOSTS in rmqha(1), or use --ignore-zones.");
    }
}

void note_unmovable(output::Console& console, Leaders const& leaders)
{
    std::vector<std::string> counts;
    for (auto const& [node, count] : leaders.unmovable) {
        counts.push_back(fmt::format("{} on {}", base::format_count(count), node));
    }
    if (!counts.empty()) {
        console.note(fmt::format("classic queues without mirrors cannot move, and are not counted: {}",
                                 fmt::join(counts, ", ")));
    }
}

ExitStatus rebalance(Context& context, RebalanceOptions const& options)
{
    auto const deadline = deadline_after_login(context, k_rebalance_time);
    queues::Rebalancer rebalancer(context, deadline, options.ignore_zones ? nullptr : zone_locator(context));
    auto const& layout = rebalancer.layout();
    auto const before = rebalancer.leaders();
    auto& console = context.console;
    if (!rebalancer.down().empty()) {
        console.warn(fmt::format("not running: {}; rebalance again when all nodes are back",
                                 fmt::join(rebalancer.down(), ", ")));
    }
    if (!rebalancer.drained().empty()) {
        console.warn(base::advice("in maintenance mode, and left out: {}; rebalance again after {}",
                                  fmt::join(rebalancer.drained(), ", "), base::command("rmqha cluster revive")));
    }
    if (!layout.unknown.empty()) {
        console.error("leaders are not spread over zones: " + layout.unknown_text(),
                      fmt::format("Use --ignore-zones, or {}.", zones::k_zone_remedy));
    }
    auto const success = layout.unknown.empty() ? base::ExitCode::ok : base::ExitCode::partial;
    auto const finish = [&](std::string outcome, char const* heading) {
        auto const& after = rebalancer.leaders();
        bool const is_skewed = zone_skew(after, layout) > 0;
        if (!after.even()) {
            outcome = fmt::format("partly balanced: {} more leaders should move, but the broker could not move them",
                                  after.moves());
        } else if (is_skewed) {
            outcome = "partly balanced: not every zone has its share of the leaders";
        }
        if (is_skewed && rebalancer.transfers().empty()) {
            console.note("no quorum queue has an online member where a leader is missing: see " +
                         base::command("rmqha queue repair"));
        }
        note_unmovable(console, after);
        answer_rebalance(context, {before, after, outcome, heading, after.of_node != before.of_node}, layout);
        return after.even() && !is_skewed ? success : base::ExitCode::partial;
    };
    auto const moves = std::max(before.moves(), rebalancer.transfers().size());
    if (moves == 0) {
        return finish("already balanced", "AFTER");
    }
    auto const share =
        fmt::format("about {} of {} leaders", base::format_count(moves), base::format_count(before.total));
    auto const expected = balanced_over_zones(before, layout);
    auto const preview = [&] {
        answer_rebalance(context, {before, expected, share + " would move", "AFTER (ABOUT)"}, layout);
        return success;
    };
    if (!context.dry_run()) {
        session::require_tag(context, "moving leaders", "administrator");
        console.note(share + " would move:\n" +
                     table_of({.width = console.width()}, before, expected.of_node, "AFTER (ABOUT)"));
    }
    auto const plan = [&] {
        if (!context.dry_run()) {
            safety::require_safe_move(context);
            rebalancer.check();
        }
        return ChangePlan{.question = "move " + share};
    };
    auto const apply = [&] {
        if (before.moves() > 0) {
            safety::move_leaders(context, rebalancer, k_rebalance_time);
        }
        if (!rebalancer.transfers().empty()) {
            spread_leaders(context, rebalancer);
        }
        auto const left = rebalancer.leaders().moves();
        return finish(left == 0 ? "balanced"
                                : fmt::format("nearly balanced: the broker does not move the last {}",
                                              left == 1 ? "leader" : base::counted(left, "leader")),
                      "NOW");
    };
    return run_change(context, {.plan = plan, .preview = preview, .apply = apply, .declined = "nothing moved"});
}

} // namespace

void add_queue_rebalance(Command queue)
{
    auto const options = std::make_shared<RebalanceOptions>();
    auto const sub = queue.add_command(
        "rebalance", "Spread the leaders of replicated queues in all vhosts evenly over the nodes; asks first");
    sub.add_flag("--ignore-zones", options->ignore_zones, "do not spread the leaders over the zones of the nodes");
    sub.set_examples({{"rmqha queue rebalance --dry-run", "show the leaders of each node and how many would move"},
                      {"rmqha queue rebalance --yes", "after a node has come back"}});
    sub.set_action({needs::k_api | Need::heartbeat | Need::hosts, Effect::changes, Scope::cluster}, rebalance, options);
}

} // namespace rmqha::cmd
