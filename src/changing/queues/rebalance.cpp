#include "queues/rebalance.hpp"

#include "base/advice.hpp"
#include "output/console.hpp"
#include "queues/view.hpp"
#include "runner/tool.hpp"
#include "session/management.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

namespace rmqha::queues {
namespace {

constexpr auto k_rebalance_poll = std::chrono::milliseconds(500);
constexpr auto k_leaders_timeout = std::chrono::seconds(10); ///< for one snapshot
/// Time without a move after which the broker has finished. RabbitMQ 3.10 moves mirrored queues first, one after the
/// other, and quorum queues last.
constexpr auto k_leaders_settled = std::chrono::seconds(10);

} // namespace

void rebalance(session::Management& api)
{
    api.value(management::read_written(api.write({.method = "POST", .path = "/api/rebalance/queues", .body = "{}"})),
              "rebalance");
}

Rebalancer::Rebalancer(session::Session& session, base::TimePoint deadline, zones::Locator locate)
    : m_session(session),
      m_deadline(deadline),
      m_rules(health::rules_of(session.settings())),
      m_snapshots(session, {}),
      m_locate(std::move(locate))
{
    refresh(deadline);
}

void Rebalancer::check()
{
    auto const before = m_leaders;
    m_session.clock.sleep_until(m_session.clock.now() + k_rebalance_poll, m_session.stop);
    refresh(m_deadline);
    if (m_leaders.of_node != before.of_node) { // the broker would silently drop a second request
        throw base::Error(base::ExitCode::unavailable,
                          "leaders are already moving, because of another rebalance or an election",
                          "Wait until it has finished, then try again.");
    }
}

Leaders Rebalancer::run(base::milliseconds default_timeout)
{
    session::Management api(m_session, default_timeout);
    rebalance(api);
    return await_settled(api.deadline(), [this] { return m_leaders.moves(); });
}

void Rebalancer::spread_over_zones(runner::Runner& runner, base::TimePoint deadline)
{
    refresh(deadline);
    for (auto const& transfer : m_transfers) {
        m_session.console.progress(fmt::format("moving the leader of \"{}\" to {}", transfer.queue, transfer.to));
        runner::run_well(runner, transfer.from, {.argv = command_of(transfer), .input = {}, .deadline = deadline},
                         m_session.stop);
    }
    auto const total = m_leaders.total; // a queue is not counted while it elects
    await_settled(deadline, [&] { return m_transfers.size() + total - std::min(total, m_leaders.total); });
}

void Rebalancer::refresh(base::TimePoint deadline)
{
    auto snapshot = m_snapshots.take(std::min(deadline, m_session.clock.now() + k_leaders_timeout));
    if (m_locate) {
        m_layout = std::exchange(m_locate, nullptr)(snapshot);
    }
    auto const view = view_of(std::move(snapshot), m_rules);
    check_all_visible(view);
    std::vector<health::Queue const*> queues;
    queues.reserve(view.queues.size());
    for (auto const& one : view.queues) {
        queues.push_back(&one.queue);
    }
    auto const members = view.members.value_or(view.running);
    m_down.clear();
    std::ranges::set_difference(members, view.running, std::back_inserter(m_down));
    std::set<std::string> running; // without a node that was reset, and is a cluster of its own
    std::ranges::set_intersection(members, view.running, std::inserter(running, running.end()));
    m_drained = view.drained;
    std::erase_if(running, [&](auto const& node) { return m_drained.contains(node); });
    m_leaders = leaders_of(queues, running);
    m_transfers = zone_transfers(queues, m_leaders, m_layout);
}

Leaders Rebalancer::await_settled(base::TimePoint deadline, std::function<std::size_t()> const& to_move)
{
    auto& clock = m_session.clock;
    auto& console = m_session.console;
    for (auto moved = clock.now();;) {
        clock.sleep_until(std::min(clock.now() + k_rebalance_poll, deadline), m_session.stop);
        auto const last = m_leaders.of_node;
        refresh(deadline);
        if (m_leaders.of_node != last) {
            moved = clock.now();
        }
        console.progress(fmt::format("{} of {} leaders still to move", to_move(), m_leaders.total));
        if (to_move() == 0 || clock.now() - moved >= k_leaders_settled) {
            console.clear_progress();
            return m_leaders;
        }
        if (clock.now() >= deadline) {
            console.clear_progress();
            throw base::Error(base::ExitCode::timeout, "the deadline passed while leaders were still moving",
                              base::advice("The broker continues. Check progress with `{}`.",
                                           base::command("rmqha queue rebalance --dry-run")));
        }
    }
}

} // namespace rmqha::queues
