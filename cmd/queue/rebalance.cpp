#include "queues/rebalance.hpp"

#include "cmd/cli/options.hpp"
#include "cmd/queue/commands.hpp"

#include "base/units.hpp"
#include "output/json.hpp"
#include "output/table.hpp"
#include "session/connection.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::cmd {

namespace {

using queues::Leaders;

constexpr base::milliseconds k_rebalance_time = std::chrono::minutes(2); ///< when no --deadline says otherwise

std::string table_of(Context& context, Leaders const& before, std::map<std::string, std::size_t> const& after,
                     char const* heading)
{
    output::Table table(
        {{"NODE", output::Align::left, true}, {"LEADS", output::Align::right}, {heading, output::Align::right}});
    for (auto const& [node, count] : before.of_node) {
        auto const then = after.find(node);
        table.add({node, base::format_count(count), base::format_count(then == after.end() ? 0 : then->second)});
    }
    return table.render(context.console.layout());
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

void answer(Context& context, Leaders const& before, std::map<std::string, std::size_t> const& after,
            std::string const& outcome, char const* heading)
{
    answer(context, table_of(context, before, after, heading) + outcome + "\n", json_of(before, after, outcome));
}

base::ExitCode rebalance(Context& context)
{
    auto const deadline = deadline_after_login(context, k_rebalance_time);
    queues::Rebalancer rebalancer(context, deadline);
    auto const before = rebalancer.leaders();
    auto& console = context.console;
    if (!rebalancer.down().empty()) {
        console.warn(fmt::format("not running: {}; rebalance again when all nodes are back",
                                 fmt::join(rebalancer.down(), ", ")));
    }
    if (!rebalancer.drained().empty()) {
        console.warn(fmt::format("in maintenance mode, and left out: {}; rebalance again after rmqha cluster revive",
                                 fmt::join(rebalancer.drained(), ", ")));
    }
    if (before.moves() == 0) {
        answer(context, before, before.of_node, "already balanced", "AFTER");
        return base::ExitCode::ok;
    }
    auto const plan = fmt::format("about {} of {} leaders would move", base::format_count(before.moves()),
                                  base::format_count(before.total));
    if (context.dry_run()) {
        answer(context, before, before.balanced(), plan, "AFTER (ABOUT)");
        return base::ExitCode::ok;
    }
    rebalancer.check();
    console.note(plan + ":\n" + table_of(context, before, before.balanced(), "AFTER (ABOUT)"));
    if (!context.confirmed(fmt::format("move about {} of {} leaders", base::format_count(before.moves()),
                                       base::format_count(before.total)))) {
        console.note("nothing moved");
        return base::ExitCode::no;
    }
    auto const after = rebalancer.run(k_rebalance_time);
    if (after.even()) {
        auto const nearly = fmt::format("nearly balanced: the broker does not move the last {}",
                                        after.moves() == 1 ? "leader" : base::counted(after.moves(), "leader"));
        answer(context, before, after.of_node, after.moves() == 0 ? "balanced" : nearly, "NOW");
        return base::ExitCode::ok;
    }
    answer(
        context, before, after.of_node,
        fmt::format("partly balanced: {} more leaders should move, but the broker could not move them", after.moves()),
        "NOW");
    return base::ExitCode::partial;
}

} // namespace

void add_queue_rebalance(Command queue)
{
    auto const sub = queue.add_command(
        "rebalance", "Spread the leaders of replicated queues in all vhosts evenly over the nodes; asks first");
    sub.set_examples({{"rmqha queue rebalance --dry-run", "show the leaders of each node and how many would move"},
                      {"rmqha queue rebalance --yes", "after a node has come back"}});
    sub.set_action(Effect::plans, rebalance);
}

} // namespace rmqha::cmd
