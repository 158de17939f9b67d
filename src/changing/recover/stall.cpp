#include "recover/stall.hpp"

#include "base/advice.hpp"

#include <fmt/format.h>

namespace rmqha::recover {
namespace {

void add_counters(Progress& progress, Node const& node)
{
    constexpr std::uint64_t k_io_unit = 16U << 20U; // an idle node takes many minutes for it
    progress.counters[node.name + " log"] = node.life.lines;
    progress.counters[node.name + " io"] = node.io_bytes / k_io_unit;
}

/// A peer that is down, or only just starting, has closed ports for a good reason. A new pod's name may not resolve
/// yet.
std::optional<Stuck> stuck_at_network(Facts const& facts, bool is_over)
{
    for (auto const& node : facts.nodes) {
        for (auto const& blockage : node.blockages) {
            auto const& peer = facts.node(blockage.peer);
            bool const may_pass = node.places.platform == runner::Platform::kubernetes ||
                                  blockage.kind == incident::Blockage::Kind::unregistered ||
                                  (!peer.serves && blockage.error == "econnrefused");
            if ((peer.serves || !peer.is_unresponsive) && (is_over || !may_pass)) {
                return Stuck{node.name, reason_of(blockage),
                             remedy_of(blockage) + ". Then run the same command again."};
            }
        }
    }
    return std::nullopt;
}

Decision step_for_hung(Facts const& facts, Node const& node, Wanted const& wanted, Tried const& tried)
{
    std::string const reason = "its process is running, but does not answer";
    Command const kill{node.name, runner::Act::kill};
    if (node.places.platform == runner::Platform::kubernetes) { // a kill there is an evaluation
        return Stuck{node.name, reason,
                     "Delete its pod with --grace-period=1, and try again. To see it: " + node.places.status_command};
    }
    if (tried.contains("kill", node.name)) {
        return Stuck{node.name, reason + ", even after a kill",
                     "Its disk may hang. Check the kernel's log there, or reboot its host, and try again."};
    }
    if (facts.is_seen_running(node.name) || wanted.seen.contains(node.name)) {
        return Stuck{node.name,
                     "it serves its peers or clients, but does not answer its tools: " + node.no_answer,
                     "If it hangs all the same, kill it, and try again:",
                     {kill}};
    }
    return Step{.code = "kill",
                .node = node.name,
                .reason = reason,
                .loss = fmt::format("what {} has only in memory, such as non-persistent messages", node.name),
                .commands = {kill}};
}

/// A node waits five or ten minutes for its peers, and then exits. What would follow from that is known now.
std::optional<Decision> after_timeouts(Facts facts, Stall const& stall)
{
    auto tried = stall.tried;
    std::set<std::string> waiting;
    for (auto& node : facts.nodes) {
        if (classify(facts, node).process == Process::starting && node.life.state == Life::State::boots) {
            waiting.insert(node.name);
            node.process = runner::ProcessState::stopped;
            node.has_data = true;
            node.life.state = Life::State::failed;
            node.life.trouble.emplace().kind = logs::Kind::peers_timeout;
            tried.started[node.name] = std::nullopt;
        }
    }
    facts.settled = true;
    auto decision = stall.decide(facts, tried);
    if (auto* const stuck = std::get_if<Stuck>(&decision)) {
        stuck->reason = waiting.contains(stuck->node) ? "its boot does not end" : stuck->reason;
        return decision;
    }
    auto const* const step = std::get_if<Step>(&decision);
    return step != nullptr && (!step->loss.empty() || !waiting.contains(step->node)) ? std::optional(decision)
                                                                                     : std::nullopt;
}

} // namespace

Progress progress_of(Node const& node)
{
    Progress progress(node.name);
    add_counters(progress, node);
    return progress;
}

Progress progress_of_boots(Facts const& facts)
{
    Progress progress("boots");
    for (auto const& node : facts.nodes) {
        if (!node.serves) {
            add_counters(progress, node);
        }
        if (facts.orchestrator.member(node.name) != nullptr && node.process == runner::ProcessState::stopped) {
            progress.patience = k_pod_patience;
        }
    }
    return progress;
}

std::vector<std::string> peers_to_try(Facts const& facts, Node const& node)
{
    std::vector<std::string> names;
    for (auto const& other : facts.nodes) {
        if (other.name != node.name && other.unreached.empty() && other.process == runner::ProcessState::running &&
            !other.crash_loop && !see_each_other(node, other)) {
            names.push_back(other.name);
        }
    }
    return names;
}

std::optional<Decision> step_for_stall(Facts const& facts, Stall const& stall)
{
    auto const& wanted = stall.wanted;
    if (auto const stuck = stuck_at_network(facts, stall.is_over)) {
        return *stuck;
    }
    if (!stall.is_over) {
        return std::nullopt;
    }
    for (auto const& node : facts.nodes) {
        if (node.is_unresponsive && !node.serves && !node.crash_loop) {
            if (wanted.node.empty() || wanted.node == node.name) {
                return step_for_hung(facts, node, wanted, stall.tried);
            }
            return Stuck{node.name, "its process is running, but does not answer",
                         "Recover it, too: " + base::command("rmqha failover recover --cluster")};
        }
    }
    return after_timeouts(facts, stall);
}

} // namespace rmqha::recover
