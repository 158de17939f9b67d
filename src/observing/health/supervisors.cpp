#include "health/supervisors.hpp"

#include "base/advice.hpp"
#include "config/configuration.hpp"
#include "health/gap_reasons.hpp"
#include "runner/make.hpp"
#include "session/session.hpp"
#include "usage/facts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <map>

namespace rmqha::health {
namespace {

/// The ways to the supervisors of one context's nodes.
struct SupervisorAccess {
    config::Settings settings;
    std::optional<runner::Containers> containers;
    bool by_address = false; ///< a node's pod is the one that its address is forwarded to
    /// What the hosts last said. A service must not try to log in there every few seconds, which could get it banned.
    struct Units {
        base::TimePoint valid_until{};
        std::map<std::string, std::optional<HardMemoryLimit>> limits{}; ///< by node
        std::vector<Gap> gaps{};
    } units{};

    std::unique_ptr<runner::Runner> runner_for(Snapshot const& snapshot) const
    {
        if (containers) {
            return runner::make_container_runner(*containers);
        }
        auto named = settings;
        for (auto& node : named.nodes) {
            auto const seen = std::ranges::find(snapshot.nodes, config::label(node), &Node::address);
            node.name = seen == snapshot.nodes.end() ? node.name : seen->name;
        }
        return runner::make_host_runner(named, {}, runner::shared_ssh_masters());
    }

    /// For the runner.
    std::string name_of(Node const& node) const
    {
        bool const has_no_name = node.name.empty() || (by_address && !node.address.empty());
        return has_no_name ? "rabbit@" + node.address.substr(0, node.address.rfind(':')) : node.name;
    }

    void add_exclusions(Snapshot& snapshot, runner::Runner const& runner,
                        std::future<std::optional<runner::StatefulSet>> answer) const
    {
        try {
            auto const set = answer.get();
            for (auto& node : snapshot.nodes) {
                if (set && node.readiness && node.readiness->is_ready) {
                    node.readiness = exclusion_of(runner.pod(name_of(node)), *set).value_or(*node.readiness);
                }
            }
        } catch (base::Error const& error) {
            snapshot.gaps.push_back(
                skipped_gap_of(codes::Fact::readiness, "cluster",
                               fmt::format("which pods the Services select is not known: {}", error.what())));
        }
    }

    void ask_about(Node& node, runner::Runner& runner, base::TimePoint deadline, base::Stop const& stop) const
    {
        auto const name = name_of(node);
        try {
            auto const status = runner.status(name, deadline, stop);
            if (containers && status.process == runner::ProcessState::stopped) {
                throw base::Error(base::ExitCode::unavailable, "its container is not found running");
            }
            auto const supervision = status.supervision.value_or(runner::Supervision{});
            node.readiness = supervision.readiness;
            node.lost_on_stop = status.container ? status.container->lost_on_stop : "";
            if (supervision.memory_limit && !supervision.is_bypassed) {
                node.hard_memory_limit = {*supervision.memory_limit, containers ? "container" : "unit"};
            }
        } catch (base::Error const& error) {
            std::string_view const why = error.what();
            throw base::Error(error.code(),
                              std::string(why.substr(why.starts_with(name + ": ") ? name.size() + 2 : 0)));
        }
    }

    void operator()(Snapshot& snapshot, Supervisors which, base::TimePoint deadline, base::Stop const& stop)
    {
        if (which == Supervisors::none || std::ranges::none_of(snapshot.nodes, &Node::up)) {
            return;
        }
        if (containers) {
            ask(snapshot, deadline, stop);
        } else if (which == Supervisors::all) {
            add_limits_of_units(snapshot, deadline, stop);
        }
    }

    void add_limits_of_units(Snapshot& snapshot, base::TimePoint deadline, base::Stop const& stop)
    {
        constexpr auto k_host_time = std::chrono::seconds(3); // the watermark is checked in any case
        if (auto const now = std::chrono::steady_clock::now(); now >= units.valid_until) {
            Snapshot asked;
            asked.nodes = snapshot.nodes;
            ask(asked, std::min(deadline, now + k_host_time), stop);
            units = {.valid_until = now + std::chrono::minutes(10), .gaps = asked.gaps};
            for (auto const& node : asked.nodes) {
                units.limits[node.label()] = node.hard_memory_limit;
            }
        }
        for (auto& node : snapshot.nodes) {
            node.hard_memory_limit = units.limits[node.label()];
        }
        snapshot.gaps.insert(snapshot.gaps.end(), units.gaps.begin(), units.gaps.end());
    }

    void ask(Snapshot& snapshot, base::TimePoint deadline, base::Stop const& stop) const
    {
        auto const runner = runner_for(snapshot);
        auto set = std::async(std::launch::async, [&, first = name_of(snapshot.nodes.front())] {
            return runner->stateful_set(first, deadline, stop);
        });
        std::vector<std::pair<Node const*, std::future<void>>> answers;
        for (auto& node : snapshot.nodes) {
            if (node.up()) {
                answers.emplace_back(&node,
                                     std::async(std::launch::async, [&] { ask_about(node, *runner, deadline, stop); }));
            }
        }
        NodeGaps unknown;
        for (auto& [node, answer] : answers) {
            try {
                answer.get();
            } catch (base::Error const& error) {
                add_unknown(unknown, *node, error.what());
            }
        }
        auto const before = std::ssize(snapshot.gaps);
        unknown.move_to(snapshot.gaps);
        // Docker sends clients to an unhealthy container, and may run each node on another host.
        bool const is_needed = containers && containers->tool == runner::Containers::Tool::kubectl;
        std::for_each(snapshot.gaps.begin() + before, snapshot.gaps.end(), [&](Gap& gap) { gap.skipped = !is_needed; });
        add_exclusions(snapshot, *runner, std::move(set));
    }

    void add_unknown(NodeGaps& gaps, Node const& node, std::string const& why) const
    {
        constexpr auto* k_remedy = "check the runner's settings and rights: rmqha(1), NODE HOSTS";
        if (containers) {
            gaps.add(codes::Fact::readiness, "readiness not known: " + why, k_remedy, node);
        }
        gaps.add(codes::Fact::hard_memory_limit,
                 fmt::format("memory limit of the {} not known: {}", containers ? "container" : "unit", why), k_remedy,
                 node);
    }
};

} // namespace

AskSupervisors supervisors_of(session::Session& session)
{
    using Tool = runner::Containers::Tool;
    auto& configuration = session.configuration();
    auto const kind = configuration.text("runner.kind");
    bool const forwards = runner::forwards_to_pods(configuration);
    SupervisorAccess access{.settings = session.settings(), .containers = {}};
    if (kind == "docker" || kind == "kubectl" || forwards) {
        access.containers = runner::containers_of(configuration, kind == "docker" ? Tool::docker : Tool::kubectl);
        access.by_address = forwards && access.containers->pod.empty();
    } else if (!runner::is_configured(access.settings.runner) || !configuration.text("runner.start").empty()) {
        return [](Snapshot&, Supervisors, base::TimePoint, base::Stop const&) {};
    }
    return access;
}

void add_hard_limits(session::Session& session, usage::Facts& facts, base::TimePoint deadline)
{
    Snapshot snapshot;
    for (auto const& node : facts.nodes) {
        auto& asked = snapshot.nodes.emplace_back();
        asked.name = node.name;
        asked.state = node.running ? NodeState::running : NodeState::down;
        asked.memory_limit = node.memory_limit;
    }
    supervisors_of(session)(snapshot, Supervisors::all, deadline, session.stop);
    for (auto node = facts.nodes.begin(); auto const& asked : snapshot.nodes) {
        if (asked.hard_memory_limit) {
            node->hard_memory_limit = asked.hard_memory_limit->bytes;
            node->has_lower_hard_limit = asked.has_lower_hard_limit();
        }
        ++node;
    }
    for (auto const& gap : snapshot.gaps) {
        if (gap.fact == codes::Fact::hard_memory_limit && !gap.skipped) {
            facts.gaps.push_back(gap.reason);
        }
    }
}

std::optional<runner::Readiness> exclusion_of(std::string const& pod, runner::StatefulSet const& set)
{
    if (set.services.empty() || std::ranges::any_of(set.services, [&](auto const& one) {
            return one.only_pod.empty() || one.only_pod == pod;
        })) {
        return std::nullopt;
    }
    auto const& service = set.services.front();
    bool const has_none = set.member(service.only_pod).state == runner::SetMember::State::absent;
    return runner::Readiness{.is_ready = false,
                             .is_enforced = has_none,
                             .is_unselected = true,
                             .reason = fmt::format("Service {} selects {}", service.name,
                                                   has_none ? "no pod" : "only pod " + service.only_pod),
                             .status_command = base::command("rmqha failover recover --cluster --dry-run")};
}

Gap const* readiness_gap(Snapshot const& snapshot)
{
    auto const found =
        std::ranges::find_if(snapshot.gaps, [](Gap const& gap) { return gap.code == k_not_ready && !gap.skipped; });
    return found == snapshot.gaps.end() ? nullptr : &*found;
}

bool is_awaited(Node const& node, Snapshot const& snapshot)
{
    std::vector<runner::Readiness> all;
    for (auto const& one : snapshot.nodes) {
        all.push_back(one.readiness.value_or(runner::Readiness{}));
    }
    return node.is_unready() && !node.readiness->is_unselected && !runner::is_check_broken(all);
}

void add_readiness_finding(Node const& node, std::vector<Finding>& out)
{
    if (!node.is_unready()) {
        return;
    }
    auto const& readiness = *node.readiness;
    out.push_back(
        {.code = k_not_ready,
         .severity = readiness.is_enforced ? Severity::critical : Severity::warning,
         .object = node.object(),
         .evidence =
             (readiness.is_enforced ? "it runs, but gets no clients, because " : "it runs, but ") + readiness.reason,
         .remedy = (readiness.is_early ? "wait; if this lasts: " : "find out why: ") + readiness.status_command,
         .cause = "node " + node.label()});
}

} // namespace rmqha::health
