#include "failover/controller.hpp"

#include "base/units.hpp"
#include "health/findings.hpp"
#include "safety/rebalance.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace rmqha::failover {
namespace {

constexpr int k_noticeable = 5;                   // points of a score
constexpr auto k_ahead = std::chrono::minutes(1); // of our clock, another host's may be: further, and ours was set back

/// Counts as up, and is seen so now.
bool is_well(Watched const& node)
{
    return node.standing == Standing::up && node.otherwise == 0;
}

bool has(std::vector<std::string> const& names, std::string const& name)
{
    return std::ranges::find(names, name) != names.end();
}

} // namespace

std::optional<bool> replicas_current(std::string const& node, health::Snapshot const& snapshot)
{
    if (!snapshot.queues || !snapshot.hidden_vhosts.empty()) {
        return std::nullopt;
    }
    return std::ranges::all_of(*snapshot.queues, [&](health::Queue const& queue) {
        bool const member = has(queue.members, node);
        bool const mirror = queue.mirrors && has(*queue.mirrors, node);
        return (!member || (queue.online && has(*queue.online, node))) &&
               (!mirror || has(queue.synchronised_mirrors, node));
    });
}

Controller::Controller(ControllerOptions const& options, Ledger& ledger, Acts acts, std::vector<Watched> const& before)
    : m_options(options), m_ledger(ledger), m_acts(std::move(acts)), m_watch(options.watch, before)
{
    for (Watched const& node : before) {
        m_told[node.address] = node.standing;
    }
}

void Controller::tell_changes(Look const& look, std::chrono::system_clock::time_point now)
{
    if (look.held != m_held) {
        m_acts.tell({.at = now,
                     .kind = "held",
                     .node = {},
                     .from = {},
                     .to = look.held.empty() ? "judging again" : "holding",
                     .why = look.held,
                     .since = now});
        m_held = look.held;
    }
    for (Watched const& node : look.nodes) {
        auto& told = m_told.try_emplace(node.address, Standing::up).first->second;
        if (told != node.standing) {
            m_acts.tell({.at = now,
                         .kind = "standing",
                         .node = node.name,
                         .from = std::string(to_string(told)),
                         .to = std::string(to_string(node.standing)),
                         .why = node.why,
                         .since = node.otherwise_since.value_or(now)});
            told = node.standing;
        }
    }
}

void Controller::tell_lead(std::chrono::system_clock::time_point now)
{
    bool const leads = m_ledger.leading();
    auto const problem = leads ? std::string() : m_ledger.problem();
    bool const news = leads != m_led || problem != m_problem;
    if (news && (!leads || m_options.tell_lead)) {
        m_acts.tell({.at = now,
                     .kind = "leading",
                     .node = {},
                     .from = m_led ? "active" : "passive",
                     .to = leads ? "active" : "passive",
                     .why = problem,
                     .since = now});
    }
    m_problem = problem;
    if (leads != m_led) {
        m_weights.clear();
        m_moved.clear();
    }
    m_led = leads;
}

void Controller::tell_hidden(health::Snapshot const& snapshot)
{
    if (m_options.wait_for_replicas && !snapshot.hidden_vhosts.empty() && !std::exchange(m_told_hidden, true)) {
        m_acts.tell({.at = snapshot.taken,
                     .kind = "trouble",
                     .node = {},
                     .from = {},
                     .to = "trouble",
                     .why = fmt::format("this user may not list the queues of {}: recovered nodes get traffic again "
                                        "only after the full time for their replicas to catch up",
                                        fmt::join(snapshot.hidden_vhosts, ", ")),
                     .since = snapshot.taken});
    }
}

void Controller::move_traffic(Watched const& node)
{
    if (m_acts.traffic(node, m_ledger.token().nodes.at(node.address))) {
        m_moved.insert(node.address);
    } else {
        m_moved.erase(node.address);
    }
}

void Controller::weigh(Watched const& node)
{
    if (node.standing != Standing::up || !node.score) {
        return;
    }
    auto const told = m_weights.find(node.address);
    if ((told == m_weights.end() || std::abs(told->second - *node.score) >= k_noticeable) && m_acts.weigh(node)) {
        m_weights[node.address] = *node.score;
    }
}

void Controller::forget_returned()
{
    auto next = m_ledger.token();
    auto const forgotten = std::erase_if(
        next.nodes, [&](auto const& node) { return node.second.stage == Stage::up && m_moved.contains(node.first); });
    if (forgotten > 0) {
        m_ledger.record(std::move(next));
    }
}

bool Controller::wants_queues() const
{
    if (!m_ledger.leading()) {
        return false;
    }
    if (m_spreading_since) {
        return true;
    }
    return std::ranges::any_of(m_ledger.token().nodes, [this](auto const& node) {
        auto const seen = std::ranges::find(m_nodes, node.first, &Watched::address);
        bool const in_maintenance = seen != m_nodes.end() && seen->standing == Standing::draining;
        return node.second.stage == Stage::returning && !in_maintenance;
    });
}

bool Controller::caught_up(Watched const& node, health::Snapshot const& snapshot) const
{
    if (!m_options.wait_for_replicas) {
        return true;
    }
    auto const acted = m_ledger.token().nodes.find(node.address);
    if (acted == m_ledger.token().nodes.end() || acted->second.stage != Stage::returning) {
        return false;
    }
    auto const waited = snapshot.taken - acted->second.since;
    return waited >= m_options.catch_up || waited < -k_ahead || replicas_current(node.name, snapshot).value_or(false);
}

Stage Controller::next_stage(Watched const& node, health::Snapshot const& snapshot) const
{
    auto const now = m_ledger.token().stage(node.address);
    // One that begins to look otherwise than it counts stays where it is: a new controller knows nothing better.
    return node.otherwise > 0 ? now : wanted(now, node.standing, caught_up(node, snapshot));
}

void Controller::keep_one_in(std::vector<Watched> const& nodes, health::Snapshot const& snapshot)
{
    if (std::ranges::any_of(
            nodes, [&](Watched const& node) { return is_well(node) && next_stage(node, snapshot) == Stage::up; })) {
        return;
    }
    for (Watched const& node : nodes) {
        if (is_well(node) && !act(node, Stage::up, snapshot.taken)) {
            return;
        }
    }
}

bool Controller::act(Watched const& node, Stage to, std::chrono::system_clock::time_point now)
{
    auto const from = m_ledger.token().stage(node.address);
    auto next = m_ledger.token();
    next.set(node.address, to, now);
    next.nodes[node.address].name = node.name;
    if (!m_ledger.record(std::move(next))) {
        m_undone[node.address] = {from, now};
        return false;
    }
    carry_out(node, from, now);
    return true;
}

void Controller::carry_out(Watched const& node, Stage from, std::chrono::system_clock::time_point now)
{
    auto const to = m_ledger.token().stage(node.address);
    m_acts.tell({.at = now,
                 .kind = "acted",
                 .node = node.name,
                 .from = std::string(to_string(from)),
                 .to = std::string(to_string(to)),
                 .why = node.why,
                 .since = node.otherwise_since.value_or(now)});
    move_traffic(node);
    bool const returned = to == Stage::up && (from == Stage::down || from == Stage::returning);
    if (to == Stage::down || returned) {
        m_hooks.emplace_back(node, to);
    }
    m_rebalance_due = m_rebalance_due || (returned && m_options.rebalance);
}

void Controller::spread_leaders(health::Snapshot const& snapshot)
{
    m_spreading_since = m_spreading_since.value_or(snapshot.taken);
    // It must go on watching the nodes, so it does not wait for mirrors that it would have to synchronise.
    auto const verdict = safety::may_rebalance(snapshot, {.synchronises = false});
    if (verdict) {
        m_acts.rebalance();
    } else if (snapshot.taken - *m_spreading_since < m_options.catch_up && !safety::may_rebalance(snapshot)) {
        return;
    } else {
        m_acts.tell({.at = snapshot.taken,
                     .kind = "trouble",
                     .node = {},
                     .from = {},
                     .to = "trouble",
                     .why = "queue leaders are not moved: " + verdict.refusal,
                     .since = *m_spreading_since});
    }
    m_rebalance_due = false;
    m_spreading_since.reset();
}

void Controller::make_up_for_undone(Watched const& node, std::chrono::system_clock::time_point now)
{
    auto const undone = m_undone.extract(node.address);
    auto const& nodes = m_ledger.token().nodes;
    auto const written = nodes.find(node.address);
    if (undone.empty() || written == nodes.end()) {
        return;
    }
    auto const when = [](Acted const& acted) { // as exactly as a token tells it that has come back
        return std::chrono::floor<base::milliseconds>(acted.since);
    };
    if (when(written->second) == when(undone.mapped())) { // else another has led, and seen to the node
        carry_out(node, undone.mapped().stage, now);
    }
}

void Controller::tick(health::Snapshot const& snapshot)
{
    auto const look = m_watch.look(snapshot);
    m_nodes = look.nodes;
    tell_changes(look, snapshot.taken);
    tell_lead(snapshot.taken);
    tell_hidden(snapshot);
    if (!look.held.empty()) {
        return;
    }
    for (Watched const& node : look.nodes) {
        m_acts.quarantine(node);
        if (!m_ledger.leading()) {
            continue;
        }
        // What the leader before was about to do may not have been done, and balancers forget. Nodes that the token
        // does not mention are not ours to touch.
        if (m_ledger.token().nodes.contains(node.address)) {
            move_traffic(node);
        }
        make_up_for_undone(node, snapshot.taken);
    }
    if (m_ledger.leading()) {
        auto next = m_ledger.token();
        if (readdress(next, look.nodes)) {
            m_ledger.record(std::move(next));
        }
    }
    if (m_ledger.leading()) {
        keep_one_in(look.nodes, snapshot);
    }
    bool all_up = true;
    for (Watched const& node : look.nodes) {
        if (!m_ledger.leading()) {
            break;
        }
        auto const to = next_stage(node, snapshot);
        if (to != m_ledger.token().stage(node.address) && !act(node, to, snapshot.taken)) {
            break;
        }
        all_up = all_up && to == Stage::up && is_well(node);
    }
    for (auto const& [node, stage] : std::exchange(m_hooks, {})) { // they may take long: traffic goes first
        m_acts.hook(node, stage);
    }
    if (!m_ledger.leading()) {
        m_rebalance_due = false; // whoever leads now has not seen it return, or does it
        m_spreading_since.reset();
        tell_lead(snapshot.taken);
        return;
    }
    if (m_rebalance_due && all_up) {
        spread_leaders(snapshot);
    } else {
        m_spreading_since.reset();
    }
    for (Watched const& node : look.nodes) {
        weigh(node);
    }
    if (m_ledger.leading()) { // to spread leaders takes time
        forget_returned();
    }
}

} // namespace rmqha::failover
