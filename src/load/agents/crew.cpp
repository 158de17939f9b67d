#include "agents/crew.hpp"

#include "base/error.hpp"
#include "base/process.hpp"
#include "base/units.hpp"
#include "base/version.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace rmqha::agents {

using base::Error;
using base::ExitCode;
using namespace std::chrono_literals;

namespace {

constexpr auto k_turn = 5ms;

/// Whether an agent gets messages that another has published.
bool mixes(bench::Load const& load, std::size_t agents)
{
    auto const agent_of = [&](std::size_t number) { return number % load.threads % agents; };
    if (load.publishing.routing.in_turn && load.queues.size() > 1) {
        return agents > 1;
    }
    for (std::size_t producer = 0; producer < load.producers; ++producer) {
        auto const queue = load.publishing.routing.queue_of(producer, 0);
        if (queue < load.consumers && agent_of(queue) != agent_of(producer)) {
            return true;
        }
    }
    return false;
}

} // namespace

Crew::Crew(CrewOptions const& options, World world)
    : m_world(std::move(world)), m_wanted(options.agents), m_post(m_world.reach, m_world.stop)
{
    try {
        gather(options);
        read_clocks();
    } catch (...) {
        dismiss();
        throw;
    }
}

Crew::~Crew()
{
    dismiss();
}

void Crew::dismiss()
{
    for (auto const& agent : m_agents) {
        m_post.send({.address = agent.address, .kind = "leave"});
    }
}

void Crew::gather(CrewOptions const& options)
{
    auto& clock = m_world.reach.clock;
    auto const queue = open_group(options.group, m_world.reach, m_world.stop);
    for (std::size_t i = 0; i < m_wanted; ++i) {
        invite(queue, options.patience);
    }
    for (auto const end = clock.now() + options.patience; m_agents.size() < m_wanted;) {
        m_world.phase(fmt::format("{} of {} agents connected", m_agents.size(), m_wanted));
        if (clock.now() >= end) {
            throw Error(
                ExitCode::timeout,
                fmt::format("only {} of {} agents connected within {}{}{}", m_agents.size(), m_wanted,
                            base::format_duration(options.patience), m_agents.empty() ? "" : ": ",
                            fmt::join(names(), ", ")),
                base::advice("Run \"{}\" on each host, with the same cluster and vhost, or wait longer with --wait.",
                             options.group == k_default_group
                                 ? base::command("rmqha bench agent")
                                 : base::command("rmqha bench agent --group {}", options.group)));
        }
        clock.sleep_until(clock.now() + k_turn, m_world.stop);
        attend();
        for (auto gone = std::erase_if(m_agents, [](auto const& one) { return !one.lost.empty(); }); gone > 0; --gone) {
            invite(queue, options.patience);
        }
    }
}

void Crew::invite(std::string const& group_queue, base::milliseconds patience)
{
    Presence const self{.version = std::string(base::version()), .name = base::this_process(), .clock = ""};
    m_post.send({.address = group_queue, .kind = "invitation", .content = pack(self), .lasts = patience});
}

void Crew::welcome(Letter const& letter)
{
    auto presence = unpack<Presence>(letter.content);
    if (presence.version != base::version()) {
        throw Error(ExitCode::protocol,
                    fmt::format("agent {} uses rmqha {}, this is {}", presence.name, presence.version, base::version()),
                    "Install the same release on all machines.");
    }
    m_agents.push_back({.address = letter.address, .presence = std::move(presence)});
}

void Crew::read_clocks()
{
    ClockAsker asker(m_world.reach, m_world.stop);
    for (auto& agent : m_agents) {
        auto const reading = asker.ask(agent.presence.clock);
        if (!reading) {
            throw Error(ExitCode::unavailable, fmt::format("agent {} does not answer", agent.presence.name),
                        "Check whether it is still running.");
        }
        agent.clock = *reading;
    }
}

base::Duration Crew::clock_error()
{
    std::vector<base::Duration> errors{{}, {}}; // a latency has those of two clocks
    base::Stop never;
    try {
        ClockAsker asker(m_world.reach, never);
        for (auto const& agent : m_agents) {
            auto const now = agent.lost.empty() ? asker.ask(agent.presence.clock) : std::nullopt;
            auto const drift = now ? std::chrono::abs(now->ahead - agent.clock.ahead) + now->error : base::Duration{};
            errors.push_back(std::max(agent.clock.error, drift));
        }
    } catch (Error const&) { // what was known at the beginning must do
        std::ranges::transform(m_agents, std::back_inserter(errors), [](auto const& one) { return one.clock.error; });
    }
    std::ranges::sort(errors, std::greater());
    return m_mixed ? errors[0] + errors[1] : base::Duration{};
}

std::vector<std::string> Crew::names() const
{
    std::vector<std::string> names;
    std::ranges::transform(m_agents, std::back_inserter(names), [](auto const& one) { return one.presence.name; });
    return names;
}

std::vector<std::string> Crew::lost() const
{
    std::vector<std::string> lost;
    for (auto const& agent : m_agents) {
        if (!agent.lost.empty()) {
            lost.push_back(agent.lost);
        }
    }
    return lost;
}

bench::Parts Crew::share(bench::Load const& load)
{
    m_mixed = mixes(load, m_agents.size());
    bench::Parts parts;
    std::vector<std::vector<std::size_t>> numbers(m_agents.size());
    for (std::size_t number = 0; number < load.threads; ++number) {
        auto const agent = number % m_agents.size();
        auto part = std::make_unique<Elsewhere>(
            m_agents[agent], Elsewhere::Place{.number = number, .of = load.threads},
            Elsewhere::World{.post = m_post, .clock = m_world.reach.clock, .attend = [this] { attend(); }});
        m_parts.push_back(part.get());
        parts.push_back(std::move(part));
        numbers[agent].push_back(number);
    }
    for (std::size_t i = 0; i < m_agents.size(); ++i) {
        Task const task{.load = load, .parts = numbers[i], .clock_ahead = m_agents[i].clock.ahead};
        m_post.send({.address = m_agents[i].address, .kind = "task", .content = pack(task)});
    }
    return parts;
}

/// Hears who has something to say, and says that the run is there.
void Crew::attend()
{
    for (auto const& letter : m_post.take()) {
        auto const agent = std::ranges::find(m_agents, letter.address, &Agent::address);
        if (agent != m_agents.end()) {
            take(*agent, letter);
        } else if (letter.kind == "here" && m_agents.size() < m_wanted) {
            welcome(letter);
        }
    }
    for (auto& agent : m_agents) {
        if (agent.lost.empty() && agent.pulse.due(m_world.reach.clock.now(), m_post.idle())) {
            m_post.send({.address = agent.address, .kind = "pulse"});
        }
        if (agent.lost.empty() && agent.pulse.gone()) {
            agent.lost = agent.presence.name + " does not respond";
            m_post.bury(agent.address);
        }
    }
}

void Crew::take(Agent& agent, Letter const& letter)
{
    agent.pulse.heard();
    if (letter.kind == "gone" || letter.kind == "returned") { // its queue is no more after either
        if (agent.lost.empty()) {
            agent.lost = agent.presence.name + (letter.kind == "gone" ? " was stopped" : " disconnected");
        }
    } else if (letter.kind == "complaint") {
        auto const complaint = unpack<Complaint>(letter.content);
        agent.complaint.emplace(static_cast<ExitCode>(complaint.code),
                                fmt::format("agent {}: {}", agent.presence.name, complaint.message), complaint.hint);
    } else if (letter.part < m_parts.size()) {
        m_parts[letter.part]->take(letter);
    }
}

} // namespace rmqha::agents
