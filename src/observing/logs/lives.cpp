#include "logs/lives.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace rmqha::logs {
namespace {

constexpr auto k_long_boot = std::chrono::minutes(1);
/// What shows that it serves, or has a cause of its own.
constexpr std::array k_ends_of_start{Kind::ready, Kind::boot, Kind::stop_asked, Kind::stopped, Kind::boot_failed, Kind::killed,
    Kind::database_corrupt, Kind::peers_awaited, Kind::peers_timeout, Kind::client_vanished, Kind::heartbeat_missed,
    Kind::send_timeout, Kind::login_refused, Kind::client_refused, Kind::consumer_timeout};

Event waited(std::size_t node, Time from, Time until)
{
    return {from, until, Kind::peers_awaited, node, {}, " (startup did not finish)", std::nullopt};
}

} // namespace

std::optional<Event> Lives::see(Event const& event)
{
    auto& life = m_nodes[event.node];
    auto const was = life.state;
    bool const goes_back = event.time < life.latest; // several logs may have been put together
    life.latest = event.time;
    life.is_empty = is_empty_after(event.kind, life.is_empty);
    if (event.kind == Kind::start) {
        life.starting = event.time;
    } else if (std::ranges::count(k_ends_of_start, event.kind) > 0) {
        life.starting.reset();
    }
    switch (event.kind) {
    case Kind::stop_asked:
        life.state = State::stopped;
        if (was == State::boots && event.time >= life.booted + k_long_boot) {
            return waited(event.node, life.booted, event.time);
        }
        return std::nullopt;
    case Kind::stopped:
    case Kind::boot_failed:
    case Kind::database_corrupt: // not all failed boots are called so
        life.state = State::stopped;
        return was == State::boots && life.early ? death(life, event) : std::nullopt;
    case Kind::boot:
        return boot(life, event);
    case Kind::start:
        m_starts_told = true;
        life.state = State::runs;
        if (was == State::boots) {
            return life.early ? death(life, event) : std::nullopt;
        }
        life.booted = event.time; // its log was cut off before
        life.unended = was != State::stopped;
        life.farewell = event.before;
        return death(life, event);
    case Kind::identity: {
        auto const before = std::exchange(life.name, event.subject);
        if (before.empty() || before == event.subject || goes_back) {
            return std::nullopt;
        }
        return Event{event.time, event.time, Kind::renamed, event.node, event.subject, before, std::nullopt};
    }
    case Kind::raft_start:
        life.raft_started = true;
        life.logged = true;
        return std::nullopt;
    default:
        // What is told while it stops or starts does not make it run.
        life.state = was == State::unknown ? State::runs : was;
        life.logged = true;
        return std::nullopt;
    }
}

/// A node first writes to its output and then opens its log, which may be another: only that tells what it said last.
std::optional<Event> Lives::boot(Life& life, Event const& event)
{
    if (!event.subject.empty() && life.state == State::boots && event.time < life.booted + k_long_boot) {
        return std::nullopt; // the same boot
    }
    bool const goes_on = life.state == State::boots && life.early && event.time < life.booted + k_long_boot;
    if (!goes_on) {
        life.booted = event.time;
        life.unended = life.state != State::stopped;
        life.farewell = event.before;
    }
    life.state = State::boots;
    life.early = !event.detail.empty();
    life.logged = false;
    life.raft_started = false;
    return life.early ? std::nullopt : death(life, event);
}

std::optional<Event> Lives::death(Life& life, Event const& event)
{
    life.early = false;
    auto last = life.farewell;
    if (event.before && *event.before < life.booted) {
        last = std::max(last.value_or(*event.before), *event.before);
    }
    if (!std::exchange(life.unended, false) || !last || *last > life.booted) {
        return std::nullopt;
    }
    return Event{*last, life.booted, Kind::died, event.node, {}, {}, last};
}

std::vector<Event> Lives::end(Time last, std::optional<Time> now) const
{
    std::vector<Event> events;
    for (auto const& [node, life] : m_nodes) {
        bool const logs_starts = m_starts_told || life.raft_started; // else the logs may have warnings alone
        auto const until = life.raft_started ? std::max(last, now.value_or(last)) : last;
        if (life.state == State::boots && !life.early && logs_starts && until >= life.booted + k_long_boot) {
            events.push_back(waited(node, life.booted, until));
        } else if (auto const end = std::max(last, now.value_or(last)); life.starting && end >= *life.starting + k_long_boot) {
            events.push_back({*life.starting, end, Kind::boot_unfinished, node, {}, {}, std::nullopt});
        }
    }
    return events;
}

bool Lives::may_be_new(std::size_t node) const
{
    auto const life = m_nodes.find(node);
    return life == m_nodes.end() || life->second.is_empty || !life->second.farewell;
}

bool Lives::logs_elsewhere(std::size_t node) const
{
    auto const life = m_nodes.find(node);
    return life != m_nodes.end() && life->second.state == State::boots && life->second.early && !life->second.logged;
}

} // namespace rmqha::logs
