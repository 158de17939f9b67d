#include "cmd/cli/options.hpp"
#include "cmd/cli/rules.hpp"
#include "cmd/queue/commands.hpp"
#include "queues/balance.hpp"
#include "session/connection.hpp"
#include "session/management.hpp"

#include "base/units.hpp"
#include "health/snapshots.hpp"
#include "output/table.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {

namespace {

using queues::Leaders;

constexpr base::milliseconds k_rebalance_time = std::chrono::minutes(2); ///< when no --deadline says otherwise
constexpr auto k_rebalance_pause = std::chrono::milliseconds(500);       ///< between two looks
/// RabbitMQ 3.10 moves mirrored queues first, one after the other, and quorum queues in the end.
constexpr auto k_settled = std::chrono::seconds(10); ///< without a move for so long

/// The leaders as they are now, asked for over connections kept open.
class Observer {
public:
    explicit Observer(Context& context)
        : m_context(context), m_rules(health::rules_of(context.settings())), m_snapshots(context, {})
    {
    }

    Leaders look(base::TimePoint deadline)
    {
        auto const by = std::min(deadline, m_context.clock.now() + std::chrono::seconds(10));
        auto const view = queues::view_of(m_snapshots.take(by), m_rules);
        check_all_visible(view);
        std::vector<health::Queue const*> queues;
        m_behind.clear();
        for (auto const& one : view.queues) {
            queues.push_back(&one.queue);
            if (!health::unsynchronised_mirrors(one.queue).empty()) {
                m_behind.push_back(health::queue_label(one.queue));
            }
        }
        m_down.clear();
        auto const& members = view.members.value_or(view.running);
        std::ranges::set_difference(members, view.running, std::back_inserter(m_down));
        std::set<std::string> running; // without a node that was reset, and is a cluster of its own
        std::ranges::set_intersection(members, view.running, std::inserter(running, running.end()));
        return queues::leaders_of(queues, running);
    }
    std::vector<std::string> const& down() const { return m_down; }
    std::vector<std::string> const& behind() const { return m_behind; }

private:
    Context& m_context;
    health::Rules m_rules;
    health::Snapshots m_snapshots;
    std::vector<std::string> m_down;   ///< members that do not run
    std::vector<std::string> m_behind; ///< queues with a mirror that is not synchronised
};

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
    nlohmann::ordered_json json{
        {"schema_version", 1}, {"outcome", outcome}, {"nodes", nlohmann::ordered_json::array()}};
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
    if (context.wants_table()) {
        context.console.answer(table_of(context, before, after, heading) + outcome + "\n");
    } else {
        answer_json(context, json_of(before, after, outcome));
    }
}

/// Until no leader has moved for a while, and either all is even or nothing moves.
Leaders await_settled(Context& context, Observer& observer, Leaders last, base::TimePoint deadline)
{
    auto moved = context.clock.now();
    for (;;) {
        context.clock.sleep_until(std::min(context.clock.now() + k_rebalance_pause, deadline), context.stop);
        auto const now = observer.look(deadline);
        if (now.of_node != last.of_node) {
            moved = context.clock.now();
            last = now;
        }
        context.console.progress(fmt::format("{} of {} leaders still to move", now.moves(), now.total));
        if (now.moves() == 0 || context.clock.now() - moved >= k_settled) {
            context.console.clear_progress();
            return now;
        }
        if (context.clock.now() >= deadline) {
            context.console.clear_progress();
            throw base::Error(base::ExitCode::timeout, "the deadline passed while leaders were still moving",
                              "The broker continues. Check progress with `rmqha queue rebalance --dry-run`.");
        }
    }
}

/// RabbitMQ 3 gives the lead to any mirror, and drops the other copies: what the new leader lacks is gone (measured
/// with 3.10: four of six queues lost all their messages).
void refuse_loss(Observer const& observer)
{
    auto const& behind = observer.behind();
    if (!behind.empty()) {
        throw base::Error(
            base::ExitCode::unavailable,
            fmt::format(
                "{} of the queues have an unsynchronised mirror, such as {}: moving their leaders would lose messages",
                base::format_count(behind.size()), behind.front()),
            "Synchronise them first, in each vhost: rmqha queue sync --all");
    }
}

base::ExitCode rebalance(Context& context)
{
    auto const deadline = deadline_after_login(context, k_rebalance_time);
    Observer observer(context);
    auto const before = observer.look(deadline);
    auto& console = context.console;
    if (!observer.down().empty()) {
        console.warn(fmt::format("not running: {}; to give leaders back to it, rebalance again once it runs",
                                 fmt::join(observer.down(), ", ")));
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
    refuse_loss(observer);
    context.clock.sleep_until(context.clock.now() + k_rebalance_pause, context.stop);
    auto const again = observer.look(deadline);
    if (again.of_node != before.of_node) { // a second one would be dropped by the broker without a word
        throw base::Error(base::ExitCode::unavailable,
                          "leaders are already moving, because of another rebalance or an election",
                          "Wait until it has finished, then try again.");
    }
    console.note(table_of(context, before, before.balanced(), "AFTER (ABOUT)"));
    if (!context.confirmed(fmt::format("move about {} of {} leaders", base::format_count(before.moves()),
                                       base::format_count(before.total)))) {
        console.note("nothing moved");
        return base::ExitCode::no;
    }
    observer.look(deadline); // the answer may have taken long
    refuse_loss(observer);
    session::Management api(context, k_rebalance_time);
    api.value(management::read_written(api.write({.method = "POST", .path = "/api/rebalance/queues", .body = "{}"})),
              "rebalance");
    auto const after = await_settled(context, observer, before, api.deadline());
    if (after.even()) {
        answer(context, before, after.of_node, after.moves() == 0 ? "balanced" : "balanced, within one queue per node",
               "NOW");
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
