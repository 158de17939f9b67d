#include "membership/work.hpp"

#include "base/error.hpp"
#include "erlang/eval.hpp"
#include "recover/look.hpp"
#include "recover/removal.hpp"
#include "recover/replica_decision.hpp"
#include "runner/question.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::membership {

using namespace std::chrono_literals;
using procedure::Step;
using recover::k_look_time;

namespace {

constexpr int k_attempts = 3; // a node that has just died still runs by its peers' word

} // namespace

std::optional<procedure::Stuck> MemberWork::take(Step const& step)
{
    recover::run_step(step, m_world, step.code == "grow" ? m_world.stop : m_never);
    return std::nullopt;
}

procedure::Decision Joining::next()
{
    auto facts = look();
    auto decision = join_step(facts, m_wanted, m_lookout.tried());
    if (std::holds_alternative<procedure::Done>(decision) && !recover::contains(facts.peer.drained.known(), m_joiner)) {
        return complete_members(facts.peer.running);
    }
    auto const* const step = std::get_if<Step>(&decision);
    if (step == nullptr || step->code != "join") {
        return decision;
    }
    facts.reached = reaches_peer();
    return join_step(facts, m_wanted, m_lookout.tried());
}

std::optional<procedure::Stuck> Joining::take(Step const& step)
{
    try {
        return MemberWork::take(step);
    } catch (base::Error const& error) {
        if (step.code != "join") {
            throw;
        }
        throw base::Error(error.code(), fmt::format("{}\n{}", error.what(), undo().text()), error.hint());
    }
}

JoinFacts Joining::look()
{
    auto const nodes = m_lookout.look({m_joiner, m_peer});
    JoinFacts facts{.joiner = nodes.node(m_joiner), .peer = nodes.node(m_peer), .stamp = nodes.stamp};
    if (!facts.joiner.serves || recover::contains(facts.joiner.members, m_peer)) {
        return facts;
    }
    try {
        facts.holdings = ask_for_holdings(m_world, m_joiner);
    } catch (base::Error const& error) {
        procedure::throw_if_late(m_world, error.what());
        facts.no_holdings = error.what();
    }
    return facts;
}

/// The stream coordinator gives a new node no member while it still counts that of an earlier node with this name. No
/// stream can be read there until it has one. The census asks the coordinator's leader, on whichever node it runs,
/// because a former member may still count itself.
procedure::Decision Joining::complete_members(std::vector<std::string> const& running) const
{
    std::vector nodes{m_peer, m_joiner};
    std::ranges::copy_if(running, std::back_inserter(nodes),
                         [&](auto const& node) { return node != m_peer && node != m_joiner; });
    recover::Facts facts;
    m_lookout.add_census(facts, nodes, recover::CensusDepth::states);
    auto const step = facts.census ? recover::restore_step(*facts.census, m_joiner) : std::nullopt;
    if (facts.census && !step) {
        return procedure::Done{};
    }
    if (step && !m_lookout.tried().expectations.was_in_vain(*step)) {
        return *step;
    }
    return procedure::Stuck{
        m_joiner, "it is a member, but " + (step ? step->reason : "its replicas cannot be checked: " + facts.no_census),
        "Check the node's log, and run the same command again."};
}

/// Nodes of two clusters that have met stay connected, and mix their figures: so only those that fit are to meet.
bool Joining::reaches_peer() const
{
    auto const answer = m_world.runner.run(
        m_joiner, runner::question(erlang::eval_command(erlang::k_ping, {m_peer}), m_world.clock.now() + k_look_time),
        m_world.stop);
    return answer.output.starts_with("pong");
}

/// Returns how the joiner was left.
base::Advice Joining::undo() const
{
    auto step = undo_step(m_joiner, m_peer);
    auto const seen = recover::look_at(m_world.runner, m_peer, m_world.clock.now() + k_look_time, m_never);
    bool const member = !seen.serves || recover::contains(seen.members, m_joiner);
    if (member) { // started again, it might find the cluster by itself, and join it
        step.commands.pop_back();
    } else { // it was refused, and has what it had
        step.commands.erase(step.commands.begin(), step.commands.end() - 1);
    }
    m_world.begins(step);
    std::string problem;
    for (auto const& command : step.commands) { // whatever fails, the next ones help all the same
        if (auto const failure = try_repeatedly(command); !failure.empty()) {
            problem = failure;
        }
    }
    if (!problem.empty()) {
        return base::advice("the join could not be undone completely ({}): remove it with {}", problem,
                            base::command("rmqha cluster forget {}", m_joiner));
    }
    return member ? m_joiner + " was removed again; it is empty, and RabbitMQ is stopped there"
                  : m_joiner + " runs again as before";
}

/// Returns why the last attempt failed; empty: one did not.
std::string Joining::try_repeatedly(procedure::Command const& command) const
{
    std::string problem;
    for (int attempt = 0; attempt < k_attempts; ++attempt) {
        try {
            procedure::run_commands({command}, m_world, m_never);
            return {};
        } catch (base::Error const& error) {
            problem = error.what();
        }
        m_world.clock.sleep_until(m_world.clock.now() + 1s, m_never);
    }
    return problem;
}

} // namespace rmqha::membership
