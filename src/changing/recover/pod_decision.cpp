#include "recover/pod_decision.hpp"

#include "base/advice.hpp"
#include "orchestrator/obstacles.hpp"
#include "recover/replica_decision.hpp"
#include "recover/stall.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

namespace rmqha::recover {

std::optional<Stuck> stuck_at_obstacle(Facts const& facts, Wanted const& wanted)
{
    for (auto const& obstacle : obstacles_in(facts.orchestrator)) {
        bool const is_meant = facts.missing({obstacle.node}).empty() && !contains(wanted.lost, obstacle.node) &&
                              (wanted.node.empty() || wanted.node == obstacle.node || facts.serving().empty());
        auto const earlier = std::ranges::find(facts.nodes, obstacle.waits_for, &Node::name);
        // With Mnesia, the node that stopped last boots without the others.
        bool const may_boot =
            earlier != facts.nodes.end() && (earlier->serves || (earlier->outlived_by && !earlier->life.awaits));
        if (is_meant && !may_boot) {
            auto remedy = obstacle.remedy.text();
            remedy.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(remedy.front())));
            return Stuck{obstacle.node, obstacle.reason,
                         base::advice("{}:{}\nThen: {}", remedy, orchestrator::shown(obstacle.commands),
                                      base::command("rmqha failover recover --cluster"))};
        }
    }
    return std::nullopt;
}

std::optional<Stuck> stuck_at_full_container(Facts const& facts)
{
    auto const full = std::ranges::find(facts.nodes, true, &Node::lacks_room);
    if (full == facts.nodes.end()) {
        return std::nullopt;
    }
    return Stuck{full->name,
                 "it cannot be checked, for lack of memory in its container, so no step is known to be safe",
                 runner::NoRoom::remedy() +
                     "\nWithout --dry-run and --yes, rmqha asks whether to run RabbitMQ's tools there all the same."};
}

std::optional<Wait> wait_for_pod(Facts const& facts, Node const& node)
{
    auto const* const member = facts.orchestrator.member(node.name);
    if (member == nullptr || (member->state != runner::SetMember::State::terminating &&
                              (node.process != runner::ProcessState::stopped || node.crash_loop))) {
        return std::nullopt;
    }
    auto const stage = orchestrator::progress_of(facts.orchestrator, node.name);
    return Wait{node.name, stage, Progress(stage, k_pod_patience)};
}

std::optional<Decision> wait_for_readiness(Facts const& facts)
{
    auto const nodes = facts.serving();
    std::vector<runner::Readiness> all;
    std::ranges::transform(nodes, std::back_inserter(all), [](Node const* node) {
        bool const is_drained = contains(node->drained.known(), node->name);
        return (node->supervision && !is_drained ? node->supervision->readiness : std::nullopt)
            .value_or(runner::Readiness{});
    });
    for (std::size_t i = 0; i < nodes.size() && !runner::is_check_broken(all); ++i) {
        if (all[i].is_early) {
            return Wait{nodes[i]->name, all[i].reason, Progress::limited()};
        }
        if (!all[i].is_ready) {
            return wait_or_stuck(
                facts, {nodes[i]->name, "it runs, but " + all[i].reason, "Find out why: " + all[i].status_command});
        }
    }
    return std::nullopt;
}

std::optional<Stuck> stuck_at_removed_pods(Facts const& facts, std::vector<std::string> const& given_up)
{
    auto removed = given_up;
    std::erase_if(removed, [&facts](std::string const& name) {
        auto const* const member = facts.orchestrator.member(name);
        return member == nullptr || facts.orchestrator.set->wants(member->ordinal);
    });
    if (removed.empty()) {
        return std::nullopt;
    }
    return Stuck{removed.front(), "it was given up, and its StatefulSet has no pod for it",
                 base::advice("It must return with an empty volume, so what is on its old one is lost. New pods may "
                              "form a cluster of their own at first, so clients are kept away from them:{}\nThen: {}",
                              orchestrator::shown(return_empty(facts.orchestrator, removed)),
                              base::command("rmqha failover recover --cluster"))};
}

std::string unready_survivors(Facts const& facts)
{
    std::string text;
    for (auto const* const node : facts.serving()) {
        auto const* const member = facts.orchestrator.member(node->name);
        if (auto const lines =
                member != nullptr ? pass_startup_probe(facts.orchestrator, node->name) : orchestrator::Lines{};
            !lines.empty()) {
            text +=
                fmt::format("Pod {} is not ready yet. Its startup probe waits for all nodes; until it passes, the pod "
                            "gets no clients, and may be restarted. If you have not done so:{}\n",
                            member->pod, orchestrator::shown(lines));
        }
    }
    return text;
}

base::Advice left_to_undo(Facts const& facts)
{
    auto lines = facts.orchestrator.set ? send_clients_to_all(facts.orchestrator) : orchestrator::Lines{};
    if (lines.empty()) {
        return {};
    }
    std::ranges::copy(resume_operator(facts.orchestrator), std::back_inserter(lines));
    return base::advice("All nodes are running, but clients cannot reach all pods. To send them to all pods "
                        "again:{}\nIf you have saved messages, put them back: {}\n",
                        orchestrator::shown(lines), base::command("rmqha queue load FILE"));
}

} // namespace rmqha::recover
