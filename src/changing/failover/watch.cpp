#include "failover/watch.hpp"

#include "health/detection.hpp"
#include "health/node_scores.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace rmqha::failover {

using namespace std::chrono_literals;

namespace {

constexpr std::array<std::pair<Standing, std::string_view>, 3> k_standing_words{{
    {Standing::up, "up"},
    {Standing::draining, "draining"},
    {Standing::down, "down"},
}};

Standing seen(health::Node const& node, health::Snapshot const& snapshot)
{
    if (health::refuses_login(node, snapshot)) {
        return Standing::down;
    }
    switch (node.state) {
    case health::NodeState::running:
        return Standing::up;
    case health::NodeState::draining:
        return Standing::draining;
    case health::NodeState::unreachable:
        return node.full() ? Standing::up : Standing::down;
    case health::NodeState::silent:
    case health::NodeState::down:
        break;
    }
    return Standing::down;
}

} // namespace

std::string_view to_string(Standing standing)
{
    return std::ranges::find(k_standing_words, standing, &std::pair<Standing, std::string_view>::first)->second;
}

std::optional<Standing> standing_of(std::string_view word)
{
    auto const* const found = std::ranges::find(k_standing_words, word, &std::pair<Standing, std::string_view>::second);
    return found == k_standing_words.end() ? std::nullopt : std::optional(found->first);
}

base::milliseconds login_time(base::milliseconds interval)
{
    return std::clamp<base::milliseconds>(interval, 1500ms, 5s);
}

Watch::Watch(WatchOptions const& options, std::vector<Watched> const& before) : m_options(options)
{
    for (Watched const& node : before) {
        m_nodes.emplace(node.address, node);
    }
}

Look Watch::look(health::Snapshot const& snapshot)
{
    Look look;
    auto const configured =
        std::ranges::count_if(snapshot.nodes, [](auto const& node) { return !node.address.empty(); });
    auto const answering =
        std::ranges::count_if(snapshot.nodes, [](auto const& node) { return !node.address.empty() && node.answers(); });
    if (snapshot.tunnel_failure) {
        look.held = snapshot.tunnel_failure->what();
    } else if (2 * answering <= configured) {
        look.held =
            fmt::format("only {} of {} nodes answer: this host may be the one that is cut off", answering, configured);
    }
    if (look.held.empty() && std::ranges::none_of(snapshot.nodes, [&](auto const& node) {
            return !node.address.empty() && seen(node, snapshot) != Standing::down;
        })) {
        look.held = "no node accepts a login: taking all of them out of service would not help";
    }
    auto const scores = health::node_scores_of(snapshot);
    for (std::size_t i = 0; i < snapshot.nodes.size(); ++i) {
        auto const& node = snapshot.nodes[i];
        if (node.address.empty()) {
            continue;
        }
        auto& watched = m_nodes[node.address];
        watched.address = node.address;
        watched.name = node.label();
        watched.state = node.state;
        watched.why = health::refuses_login(node, snapshot)
                          ? "refuses a login that other nodes accept: " + node.amqp.reason
                          : node.why;
        watched.score = scores[i].score;
        if (!look.held.empty()) {
            look.nodes.push_back(watched);
            continue;
        }
        auto const standing = seen(node, snapshot);
        if (standing == watched.standing) {
            watched.otherwise = 0;
            watched.otherwise_since.reset();
        } else {
            watched.otherwise_since = watched.otherwise_since.value_or(snapshot.taken);
            // Maintenance is what somebody wants: no need to see it twice.
            int const enough = standing == Standing::down       ? m_options.down_after
                               : standing == Standing::draining ? 1
                                                                : m_options.up_after;
            if (++watched.otherwise >= enough) {
                watched.standing = standing;
                watched.otherwise = 0;
            }
        }
        look.nodes.push_back(watched);
        if (watched.otherwise == 0) {
            watched.otherwise_since.reset(); // told once, with the change
        }
    }
    return look;
}

} // namespace rmqha::failover
