#include "orchestrator/obstacles.hpp"

#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::orchestrator {
namespace {

using runner::SetMember;
using PodState = SetMember::State;

/// A hook that finds a majority takes seconds.
constexpr std::chrono::seconds k_long_hook{30};

std::optional<Obstacle> renaming(std::string const& node, runner::Container const& container)
{
    auto const host = node.substr(node.find('@') + 1);
    auto const& now = container.random_host_name;
    if (now.empty() || now == host || now.size() != host.size() ||
        host.find_first_not_of("0123456789abcdef") != std::string::npos) {
        return std::nullopt;
    }
    return Obstacle{
        Obstacle::Kind::renamed, node,
        fmt::format("its container was created again with the host name {}, and runs a new, empty node", now),
        base::advice("if the container has the same volume, the data is still there: add \"hostname: {}\" to its "
                     "Compose service and run {}, or use {}",
                     host, base::command("docker compose up -d"), base::command("docker run --hostname {}", host))};
}

/// With OrderedReady, the first wanted pod before this one that is not ready; null if there is none.
std::string const* node_in_the_way(Facts const& facts, SetMember const& member)
{
    std::string const* first = nullptr;
    for (auto const& [node, other] : facts.members) {
        if (facts.set->is_ordered && facts.set->wants(other.ordinal) && other.ordinal < member.ordinal &&
            other.state != PodState::ready && (first == nullptr || other.ordinal < facts.members.at(*first).ordinal)) {
            first = &node;
        }
    }
    return first;
}

std::optional<Obstacle> deadlock(Facts const& facts, std::string const& node, SetMember const& member)
{
    auto const& set = *facts.set;
    auto const* const earlier = member.state == PodState::absent ? node_in_the_way(facts, member) : nullptr;
    auto const existing =
        std::ranges::count_if(set.members, [](auto const& one) { return one.state != PodState::absent; });
    // Without a claim it has never run, and nobody waits for it.
    if (earlier == nullptr || facts.members.at(*earlier).state != PodState::starting || !set.readiness_needs_peers ||
        !member.claim_age || 2 * existing > std::ssize(facts.members)) {
        return std::nullopt;
    }
    return Obstacle{
        .kind = Obstacle::Kind::deadlock,
        .node = node,
        .reason = fmt::format("StatefulSet {} is OrderedReady: it creates this pod only when {} is ready, "
                              "which it is not while it waits for the other nodes",
                              set.name, facts.members.at(*earlier).pod),
        .remedy = fmt::format(
            "create the StatefulSet again with podManagementPolicy Parallel, which keeps "
            "its pods and claims; {}",
            set.helm_release.empty()
                ? "set that in your manifest, too"
                : fmt::format("from then on, upgrade Helm release {} with --set podManagementPolicy=Parallel",
                              set.helm_release)),
        .commands = make_parallel(facts),
        .waits_for = *earlier};
}

/// While another pod is on its way back, or has just arrived, the hook does what it is for.
std::optional<Obstacle> waiting_hook(Facts const& facts, std::string const& node, SetMember const& member)
{
    std::vector<std::string> terminating;
    for (auto const& [name, other] : facts.members) {
        if (other.state == PodState::terminating) {
            terminating.push_back(name);
        } else if ((other.state != PodState::ready || other.ready_for < k_long_hook) &&
                   facts.set->wants(other.ordinal) && node_in_the_way(facts, other) == nullptr) {
            return std::nullopt;
        }
    }
    if (member.state != PodState::terminating || !facts.set->hook_needs_peers || member.terminating_for < k_long_hook) {
        return std::nullopt;
    }
    return Obstacle{Obstacle::Kind::hook, node,
                    fmt::format("pod {} was deleted {} ago, and its preStop hook waits until each queue has a majority "
                                "without it",
                                member.pod, base::format_duration(member.terminating_for)),
                    "to go on without that, stop the node; it keeps its data, but such queues are unavailable until it "
                    "is back",
                    end_hooks(facts, terminating)};
}

std::optional<Obstacle> obstacle_of_pod(Facts const& facts, std::string const& node, SetMember const& member)
{
    auto const& set = *facts.set;
    if (!set.wants(member.ordinal)) {
        auto const claim = member.claim.empty() ? ""
                           : member.claim_age   ? fmt::format("; its claim {} is still there", member.claim)
                                                : fmt::format("; its claim {} is gone", member.claim);
        return Obstacle{Obstacle::Kind::scaled_down, node,
                        fmt::format("StatefulSet {} is scaled to {}, without pod {}{}", set.name,
                                    base::counted(static_cast<std::uint64_t>(set.replicas), "replica"), member.pod,
                                    claim),
                        "scale it up", scale_up(facts)};
    }
    // A new claim is unbound for a moment.
    if (!member.blocked_by.empty() && member.claim_age.value_or(k_long_hook) >= k_long_hook) {
        return Obstacle{Obstacle::Kind::pending,
                        node,
                        fmt::format("pod {} is pending: {}", member.pod, member.blocked_by),
                        "see its events",
                        {fmt::format("{} describe pod {}", set.kubectl, member.pod)}};
    }
    auto found = deadlock(facts, node, member);
    return found ? found : waiting_hook(facts, node, member);
}

} // namespace

std::vector<Obstacle> obstacles_in(Facts const& facts)
{
    std::vector<Obstacle> obstacles;
    for (auto const& [node, container] : facts.containers) {
        if (auto found = renaming(node, container)) {
            obstacles.push_back(*std::move(found));
        }
    }
    for (auto const& [node, member] : facts.members) {
        if (auto found = obstacle_of_pod(facts, node, member)) {
            obstacles.push_back(*std::move(found));
        }
    }
    std::ranges::stable_sort(obstacles, {}, &Obstacle::kind);
    return obstacles;
}

base::Advice short_remedy(Obstacle const& obstacle)
{
    // Scaling up must not bring back a node that was given up, which only recover knows.
    auto const* const unless = obstacle.kind == Obstacle::Kind::scaled_down ? ", unless the node was given up" : "";
    return obstacle.commands.empty()
               ? obstacle.remedy
               : obstacle.remedy + unless +
                     "; for the commands: " + base::command("rmqha failover recover --cluster --dry-run");
}

std::string progress_of(Facts const& facts, std::string const& node)
{
    auto const& member = facts.members.at(node);
    auto const* const earlier = member.state == PodState::absent ? node_in_the_way(facts, member) : nullptr;
    if (earlier != nullptr) {
        return fmt::format("Kubernetes creates pod {} when {} is ready", member.pod, facts.members.at(*earlier).pod);
    }
    return fmt::format("pod {} {}", member.pod,
                       member.state == PodState::absent        ? "is yet to be created"
                       : member.state == PodState::terminating ? "is being deleted"
                       : member.state == PodState::pending     ? "is being scheduled, or runs its init containers"
                                                               : "is not ready");
}

} // namespace rmqha::orchestrator
