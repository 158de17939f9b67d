#include "base/advice.hpp"
#include "orchestrator/remedies.hpp"
#include "recover/declarations.hpp"
#include "recover/given_up.hpp"
#include "recover/recency.hpp"
#include "recover/replica_decision.hpp"
#include "recover/rescue_steps.hpp"
#include "recover/sides_advice.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::recover {
namespace {

using runner::ProcessState;

/// A node that runs is not lost: forcing the others would make two clusters of one.
std::optional<Stuck> stuck_at_living(Facts const& facts, Facts const& survivors, RescueOptions const& options)
{
    for (auto const& name : options.lost) {
        auto const node = std::ranges::find(facts.nodes, name, &Node::name);
        bool const known = node != facts.nodes.end();
        bool const managed = known && node->unreached.empty() && node->is_active();
        bool const seen = options.seen.contains(name) || std::ranges::any_of(survivors.nodes, [&](Node const& other) {
                              return contains(other.running, name);
                          });
        if (!managed && !seen) {
            continue;
        }
        Stuck stuck{name,
                    managed && node->is_backing_off() ? node->supervision->supervisor + " is about to start it again"
                                                      : "it is running, so it is not lost",
                    base::advice("To bring it back into the cluster: {}\n{}To give it up all the same, stop it first",
                                 base::command("rmqha failover recover --cluster"),
                                 known && !survivors.is_seen_running(name) ? advice_to_save(facts, *node) : "")};
        if (managed && node->places.platform != runner::Platform::kubernetes) {
            stuck.remedy += ":";
            for (auto const& one : facts.nodes) {
                if (contains(options.lost, one.name) && one.unreached.empty() && one.is_active()) {
                    stuck.commands.push_back({one.name, runner::Act::stop});
                }
            }
        } else if (managed && facts.orchestrator.set) {
            std::vector<std::string> kept;
            std::ranges::transform(survivors.nodes, std::back_inserter(kept), &Node::name);
            auto const lines = keep_only(facts.orchestrator, kept);
            stuck.remedy += lines.empty() ? ". A StatefulSet cannot leave out a pod between two others."
                                          : ":" + orchestrator::shown(lines);
        } else {
            stuck.remedy += managed ? ": remove its pod, and keep Kubernetes from creating it again." : ".";
        }
        return stuck;
    }
    return std::nullopt;
}

/// The members of the cluster, by the account of any survivor.
std::vector<std::string> known_members(Facts const& survivors)
{
    std::vector<std::string> names;
    for (auto const& node : survivors.nodes) {
        names.insert(names.end(), node.members.begin(), node.members.end());
    }
    if (auto const* const metadata =
            survivors.census ? survivors.census->find(ReplicaGroup::Kind::metadata) : nullptr) {
        std::ranges::transform(metadata->members, std::back_inserter(names), &Replica::node);
    }
    return names;
}

/// Each member must be either lost or looked at: any other may have more recent data, or be running.
std::optional<Stuck> stuck_at_roster(Facts const& facts, Facts const& survivors, RescueOptions const& options)
{
    auto members = known_members(survivors);
    for (auto const& name : options.lost) {
        if (!members.empty() && !contains(members, name) && !contains(given_up_nodes(facts), name) &&
            !facts.missing({name}).empty()) {
            return Stuck{name, "neither a member of the cluster nor among the nodes given",
                         "Check the name: " + base::command("rmqha cluster status")};
        }
    }
    std::erase_if(members, [&](std::string const& name) { return contains(options.lost, name); });
    if (auto const missing = survivors.missing(members); !missing.empty()) {
        return Stuck{missing, "member of the cluster, but not among the nodes given: it may have more recent data",
                     "Name all nodes of the cluster (--node). If it is lost too, add it to --lost."};
    }
    for (auto const& node : survivors.nodes) {
        if (auto const& why = node.unreached.empty() ? node.no_database : node.unreached;
            !why.empty() && node.process == ProcessState::stopped) {
            return Stuck{node.name, why,
                         "It may have more recent data than the others. Let rmqha reach it, and try again.\nIf it is "
                         "lost too, add it to --lost."};
        }
    }
    return std::nullopt;
}

/// A node that has lost its data is no survivor: it takes clients into a new cluster, and helps no other node to boot.
std::optional<Stuck> stuck_at_emptied(Facts const& facts, Facts const& survivors, RescueOptions const& options,
                                      Tried const& tried)
{
    for (auto const& node : survivors.nodes) {
        if (tried.renewed.contains(node.name)) {
            continue;
        }
        auto const state = classify(survivors, node);
        if (state.is_empty() && state.process != Process::stopped) {
            return Stuck{
                node.name, "it is starting with an empty database, so it is not a survivor",
                "Stop it. If its data is elsewhere, start it with that. If it is gone, add the node to --lost."};
        }
        if (state.is_empty()) {
            return Stuck{node.name, fmt::format("it has no data in {}, so it is not a survivor", node.places.data),
                         "If the data is elsewhere, start the node yourself. If it is gone, add the node to --lost."};
        }
        auto const peer = std::ranges::find_if(survivors.nodes, [&node](Node const& other) {
            return other.name != node.name && (contains(other.members, node.name) || began_after(node, other));
        });
        if (!node.serves && state.is_separate() && peer != survivors.nodes.end()) {
            return Stuck{node.name, fmt::format("its data is that of a separate cluster, without {}", peer->name),
                         fmt::format("If it was reset or lost its data, add it to --lost. If it has removed {0} from "
                                     "the cluster, add {0} instead.",
                                     peer->name)};
        }
    }
    for (auto const& side : sides_of(survivors)) {
        if (auto const* const older = older_outsider(survivors, side, tried)) {
            return Stuck{
                side.front()->name,
                fmt::format("it runs in a new cluster, so it is not a survivor. {} has older data", older->name),
                base::advice("Do not reset {}. For the next steps: {}", older->name,
                             base::command("rmqha failover recover --cluster --lost {}", options.lost))};
        }
    }
    for (auto const& node : survivors.nodes) {
        auto const state = classify(facts, node);
        std::string const why = is_damaged(node, tried)       ? "its data is damaged"
                                : state.data == Data::foreign ? "its data is that of a new cluster"
                                : classify(survivors, node).membership == Membership::removed && !node.serves
                                    ? "the cluster has removed it"
                                    : "";
        if (!why.empty() && !tried.renewed.contains(node.name)) {
            return Stuck{node.name, why + ", so it is not a survivor",
                         advice_to_save(facts, node) + "Stop it, and restore its data or add it to --lost."};
        }
    }
    return std::nullopt;
}

/// An upgrade that the running cluster has refused can succeed while the peers boot, too. Afterwards, no node of the
/// old release can join. So such a node starts after the others, if Mnesia lets them boot without it.
bool starts_later(Facts const& survivors, Node const& node, Tried const& tried)
{
    return node.life.is_half_upgraded() && node.process == ProcessState::stopped &&
           !tried.started.contains(node.name) && survivors.serving().empty() && survivors.nodes.size() > 1 &&
           std::ranges::all_of(survivors.nodes, [&](Node const& other) {
               return &other == &node ||
                      (!other.life.is_half_upgraded() && other.outlived_by && !contains(*other.outlived_by, node.name));
           });
}

/// With Mnesia, whether they seem to be snapshots of different ages. They would all boot at once, and the older ones
/// could win. So the newest is forced before the others start.
bool are_snapshots(Facts const& survivors)
{
    auto const* const latest = last_to_stop(survivors);
    auto const names = by_recency(survivors);
    return latest != nullptr && latest->name == names.front() && must_start_in_order(survivors) &&
           !advantage_of(survivors, *latest, names, k_mnesia_log_interval).empty();
}

/// The first step for any survivor, else what keeps one, else what to wait for. `size`: of the cluster with the lost
/// nodes.
Decision step_for_survivors(Facts const& survivors, std::size_t size, Tried const& tried)
{
    Decision found = Done{};
    std::size_t booting = 0;
    for (auto const& name : by_recency(survivors)) {
        if (starts_later(survivors, survivors.node(name), tried)) {
            continue;
        }
        auto decision = step_for_node(survivors, name, tried);
        if (auto const* const step = std::get_if<Step>(&decision)) {
            if ((booting > 0 && are_snapshots(survivors)) || has_newer_majority(survivors, *step, booting, size)) {
                continue;
            }
            return wait_for_newer(survivors, *step)
                .transform([](auto const& wait) { return Decision(wait); })
                .value_or(with_losses(*step, survivors));
        }
        booting += std::holds_alternative<Wait>(decision) ? 1U : 0U;
        if (std::holds_alternative<Done>(found) || std::holds_alternative<Stuck>(decision)) {
            found = std::move(decision);
        }
    }
    return found;
}

/// With Mnesia, a node does not boot before those that ran when it stopped. Forcing it holds for one boot, and with
/// pause_minority it stops again whenever another survivor does.
std::optional<Step> mnesia_boot_step(Facts const& facts, Facts const& survivors, RescueOptions const& options,
                                     Tried const& tried)
{
    constexpr int k_most_forced_boots = 3;
    auto const* const latest = last_to_stop(survivors);
    if (latest == nullptr || !survivors.serving().empty() || wait_for_silent(survivors, {}, {})) {
        return std::nullopt;
    }
    bool const outlived = std::ranges::any_of(outliving(survivors, *latest),
                                              [&](std::string const& name) { return contains(options.lost, name); });
    bool const all_wait = std::ranges::all_of(survivors.nodes, [&](Node const& node) {
        return (node.process == ProcessState::running && node.life.awaits && !tried.outdated(node)) ||
               starts_later(survivors, node, tried);
    });
    if (was_forced(tried) && (!all_wait || tried.times("force-boot", latest->name) >= k_most_forced_boots)) {
        return std::nullopt;
    }
    bool const runs = latest->process == ProcessState::running;
    // Mirrors are promoted while it waits for its peers. That it gets so far also shows that its data can be read,
    // before that of a lost node is moved aside.
    bool const moves_data = std::ranges::any_of(facts.nodes, [&](Node const& node) {
        return contains(options.lost, node.name) && classify(facts, node).data == Data::clustered;
    });
    bool const can_force = latest->may_have_mirrors || moves_data
                               ? runs && latest->life.awaits
                               : runs || latest->places.platform != runner::Platform::kubernetes;
    if ((!outlived && !all_wait && !are_snapshots(survivors)) || !can_force) {
        return std::nullopt;
    }
    auto step_options = options;
    step_options.backup = options.backup && !was_forced(tried); // a second copy would overwrite the first
    auto step = force_mnesia_boot(facts, step_options, *latest);
    step.expects.tries = k_most_forced_boots;
    return step;
}

std::optional<Stuck> stuck_at_release(Facts const& survivors, RescuePlan const& plan)
{
    bool const needs_force = std::ranges::any_of(plan, [](GroupPlan const& one) {
        return one.outcome == GroupPlan::Outcome::forced || one.outcome == GroupPlan::Outcome::unavailable;
    });
    if (!needs_force || survivors.census->can_force) {
        return std::nullopt;
    }
    return Stuck{survivors.nodes.front().name,
                 "this RabbitMQ cannot continue a queue without a majority of its members",
                 "Bring back one of the lost nodes. Otherwise remove them, and declare those queues again: " +
                     base::command("rmqha cluster forget NODE --force")};
}

/// The steps call RabbitMQ's internal functions, and must not fail half-way for lack of one.
std::optional<Stuck> stuck_at_functions(Facts const& survivors, std::vector<Step> const& steps)
{
    for (auto const& step : steps) {
        for (auto const& command : step.commands) {
            auto const* const argv = std::get_if<std::vector<std::string>>(&command.what);
            for (auto const& function : survivors.census->missing_functions) {
                auto const name = function.substr(function.find(':') + 1); // some are called through rpc:call()
                if (argv != nullptr && argv->size() > 2 && argv->at(2).contains(name)) {
                    return Stuck{step.node,
                                 fmt::format("this RabbitMQ lacks the function {}, which the step \"{}\" needs",
                                             function, step.code),
                                 "Bring back one of the lost nodes. Otherwise remove them, and declare their queues "
                                 "and streams again: " +
                                     base::command("rmqha cluster forget NODE --force")};
                }
            }
        }
    }
    return std::nullopt;
}

/// While a survivor does not serve.
Decision boot_step(Facts const& facts, Facts const& survivors, RescueOptions const& options, Tried const& tried)
{
    if (auto step = mnesia_boot_step(facts, survivors, options, tried)) {
        return *std::move(step);
    }
    if (was_forced(tried)) {
        return step_for_survivors(survivors, survivors.nodes.size() + options.lost.size(), tried);
    }
    auto const serving = survivors.serving();
    auto const has_stopped_mirrors = [](Node const& node) {
        return node.may_have_mirrors && node.process == ProcessState::stopped;
    };
    if (!serving.empty() && std::ranges::any_of(survivors.nodes, has_stopped_mirrors) &&
        std::ranges::none_of(tried.steps, [](auto const& step) { return step.first == "promote-mirrors"; })) {
        return promote_mirrors(facts, options, *serving.front());
    }
    auto decision = step_for_survivors(survivors, survivors.nodes.size() + options.lost.size(), tried);
    if (std::holds_alternative<Wait>(decision) && survivors.census) {
        for (auto const& plan : plan_rescue(*survivors.census, options.lost)) {
            if (plan.group.kind == ReplicaGroup::Kind::metadata && plan.outcome == GroupPlan::Outcome::forced) {
                return force_khepri_boot(facts, options, plan);
            }
        }
    }
    return decision;
}

/// After all steps: nothing counts a lost node, and what is left works.
Decision check_rescue(Facts const& survivors, RescueOptions const& options, Tried const& tried)
{
    auto const& speaker = survivors.nodes.front();
    for (auto const& lost : options.lost) {
        if (contains(speaker.members, lost)) {
            return wait_or_stuck(survivors, {lost, "still a member of the cluster", "Run the same command again."});
        }
    }
    if (auto const left = plan_rescue(*survivors.census, options.lost); !left.empty()) {
        return wait_or_stuck(survivors,
                             {speaker.name,
                              fmt::format("{}{} still {} a member on a lost node", label_of(left.front().group),
                                          left.size() > 1 ? fmt::format(" and {} more", left.size() - 1) : "",
                                          left.size() > 1 ? "have" : "has"),
                              "Check the node's log, restart it, and run the same command again."});
    }
    if (auto const step = declare_step(survivors, tried)) {
        return *step;
    }
    if (auto const decision = step_for_members(survivors, tried)) {
        return *decision;
    }
    // A mirrored queue can stay stopped when its nodes boot together. A restart needs the other mirrors synchronised
    // first.
    if (auto const dead = survivors.census->where(std::mem_fn(&ReplicaGroup::is_dead)); !dead.empty()) {
        auto const& node = dead.front()->members.front().node;
        return wait_or_stuck(survivors, {node, "no process is running for " + label_of(*dead.front()),
                                         "The lost nodes are given up. To start that queue: " +
                                             base::command("rmqha failover recover {}", node)});
    }
    return Done{};
}

} // namespace

Decision rescue_step(Facts const& facts, RescueOptions const& options, Tried const& tried)
{
    auto const survivors = survivors_in(facts, options);
    if (survivors.nodes.empty()) {
        return Stuck{options.lost.front(), "no node would be left",
                     "Name the nodes that have survived, in the context or by --node."};
    }
    if (auto const stuck = stuck_at_living(facts, survivors, options)) {
        return *stuck;
    }
    if (auto const stuck = stuck_at_roster(facts, survivors, options)) {
        return *stuck;
    }
    if (auto const stuck = stuck_at_emptied(facts, survivors, options, tried)) {
        return *stuck;
    }
    if (auto const decision = step_for_partition(survivors, {}, tried)) {
        auto const* const step = std::get_if<Step>(&*decision);
        return step != nullptr ? with_losses(*step, survivors) : *decision;
    }
    if (survivors.serving().size() < survivors.nodes.size()) {
        return boot_step(facts, survivors, options, tried);
    }
    if (auto decision = step_for_survivors(survivors, survivors.nodes.size() + options.lost.size(), tried);
        !std::holds_alternative<Done>(decision)) {
        return decision;
    }
    for (auto const& node : survivors.nodes) { // its members of quorum queues are stopped, and cannot be compared
        if (contains(node.drained.known(), node.name)) {
            return revive_step(node.name, tried);
        }
    }
    if (!survivors.census || !survivors.census->has_queues) {
        return *step_for_members(survivors, tried);
    }
    if (auto const stuck = stuck_at_release(survivors, plan_rescue(*survivors.census, options.lost))) {
        return *stuck;
    }
    auto const steps = rescue_steps(facts, options, tried);
    if (auto const stuck = stuck_at_functions(survivors, steps)) {
        return *stuck;
    }
    auto const given_up = given_up_nodes(facts);
    bool const is_over = steps.size() == 1 && !was_forced(tried) &&
                         std::ranges::all_of(options.lost, [&](auto const& name) { return contains(given_up, name); });
    for (auto const& step : steps) {
        if (!is_over && !tried.contains(step.code, step.node)) {
            return step;
        }
    }
    return check_rescue(survivors, options, tried);
}

} // namespace rmqha::recover
