#include "recover/lookout.hpp"

#include "recover/look.hpp"

#include <algorithm>

namespace rmqha::recover {
namespace {

using namespace std::chrono_literals;

constexpr auto k_look_time = 1min; // for all that is asked of a host
constexpr auto k_least_look_time = 3s;
constexpr auto k_pause = 1s;
constexpr int k_looks = 5;
constexpr int k_looks_at_failed = 2; ///< systemd starts it again after 10 s: that is not the boot that was asked for

} // namespace

Facts Lookout::look(std::vector<std::string> const& nodes)
{
    auto facts = look_at_all(m_world.runner, nodes, look_until(), m_world.clock, m_world.stop);
    for (auto& node : facts.nodes) {
        make_sure(node);
        m_booted[node.name] = node.life.booted;
    }
    return facts;
}

void Lookout::ended(Step const& step)
{
    m_tried.add(step.code, step.node, m_booted[step.node]);
    m_gone.erase(step.node);
}

base::TimePoint Lookout::look_until() const
{
    auto const now = m_world.clock.now();
    return std::max(now + k_least_look_time, std::min(now + k_look_time, m_world.deadline));
}

void Lookout::make_sure(Node& node)
{
    auto const gone = [&] { return node.unreached.empty() && node.process == runner::ProcessState::stopped; };
    if (!m_tried.started.contains(node.name) || m_gone.contains(node.name)) {
        return;
    }
    auto const failed = [&] { return node.life.state == Life::State::failed && !m_tried.outdated(node); };
    for (int looks = 1; gone() && looks < (failed() ? k_looks_at_failed : k_looks); ++looks) {
        m_world.clock.sleep_until(m_world.clock.now() + k_pause, m_world.stop);
        node = look_at(m_world.runner, node.name, look_until(), m_world.stop);
    }
    if (gone()) {
        m_gone.insert(node.name);
    }
}

} // namespace rmqha::recover
