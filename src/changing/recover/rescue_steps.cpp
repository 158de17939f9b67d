#include "recover/rescue_steps.hpp"

#include "base/units.hpp"
#include "erlang/eval.hpp"
#include "recover/backup.hpp"
#include "recover/given_up.hpp"
#include "recover/losses.hpp"
#include "release/releases.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace rmqha::recover {
namespace {

using GroupKind = ReplicaGroup::Kind;
using Argv = std::vector<std::string>;
using Plans = std::vector<GroupPlan const*>;
using PlanOutcome = GroupPlan::Outcome;

constexpr std::size_t k_queues_in_command = 50; ///< their names fit into one argument

std::vector<std::string> surviving_nodes(GroupPlan const& plan)
{
    std::vector<std::string> names;
    std::ranges::transform(plan.survivors, std::back_inserter(names), &Replica::node);
    return names;
}

template <typename Test>
Plans plans_where(RescuePlan const& plan, Test test)
{
    Plans plans;
    for (auto const& one : plan) {
        if (test(one)) {
            plans.push_back(&one);
        }
    }
    return plans;
}

Plans plans_of(RescuePlan const& plan, ReplicaGroup::Kind kind, PlanOutcome outcome)
{
    return plans_where(plan, [&](GroupPlan const& one) { return one.group.kind == kind && one.outcome == outcome; });
}

/// Runs the script for batches of the queues. Its last argument is JSON: [[vhost, name, survivors], ...].
void add_batches(Step& step, erlang::Script script, Plans const& queues, Argv arguments = {})
{
    arguments.emplace_back();
    for (std::size_t first = 0; first < queues.size(); first += k_queues_in_command) {
        auto batch = nlohmann::json::array();
        for (std::size_t i = first; i < std::min(first + k_queues_in_command, queues.size()); ++i) {
            auto const& group = queues[i]->group;
            batch.push_back(nlohmann::json::array({group.vhost, group.name, surviving_nodes(*queues[i])}));
        }
        arguments.back() = batch.dump(-1, ' ', true); // ASCII, whatever the host's locale
        step.commands.push_back({step.node, erlang::eval_command(script, arguments)});
    }
}

void add_deletions(Step& step, Plans const& queues)
{
    add_batches(step, erlang::k_delete_lost_queues, queues);
}

/// Of a group that is no queue.
std::string raft_name(ReplicaGroup const& group)
{
    return group.kind == GroupKind::metadata      ? "rabbitmq_metadata"
           : group.kind == GroupKind::coordinator ? "rabbit_stream_coordinator"
                                                  : group.name;
}

Command force_command(GroupPlan const& plan)
{
    auto const nodes = surviving_nodes(plan);
    return {nodes.front(),
            erlang::eval_command(erlang::k_force_named_group, {raft_name(plan.group), erlang::list(nodes)})};
}

/// For the groups that keep their majority; nothing if none has a member on `lost`.
std::optional<Argv> drop_command(RescuePlan const& plan, std::string const& lost)
{
    auto const kept = plans_where(plan, [&](GroupPlan const& one) {
        auto const kind = one.group.kind;
        return (kind == GroupKind::quorum || kind == GroupKind::coordinator || kind == GroupKind::service) &&
               one.outcome == PlanOutcome::kept && one.group.on(lost) != nullptr;
    });
    std::vector<std::string> names;
    for (auto const* const one : kept) {
        if (!one->group.is_queue()) {
            names.push_back(raft_name(one->group));
        }
    }
    if (kept.empty()) {
        return std::nullopt;
    }
    return erlang::eval_command(erlang::k_drop_lost_members, {lost, erlang::list(names)});
}

void add_backups(Step& step, Facts const& facts, RescueOptions const& options)
{
    auto survivors = survivors_in(facts, options).nodes;
    // A run that has written the record has made its copy before.
    std::erase_if(survivors, [&](Node const& node) {
        return std::ranges::all_of(options.lost, [&](auto const& name) { return contains(node.gave_up, name); });
    });
    if (!options.backup || survivors.empty()) {
        return;
    }
    for (auto const& survivor : survivors) {
        step.commands.push_back(backup_command(survivor, facts.stamp));
    }
    step.loss += fmt::format("; the survivors' data directories are copied first, with the suffix .{}", facts.stamp);
}

/// Keeps the lost nodes from running with their old data: where their hosts can be reached, and for later recoveries.
void add_fencing(Step& step, Facts const& facts, RescueOptions const& options)
{
    for (auto const& survivor : survivors_in(facts, options).nodes) {
        std::set<std::string> names(survivor.gave_up.begin(), survivor.gave_up.end());
        names.insert(options.lost.begin(), options.lost.end());
        std::ranges::copy(record_given_up(survivor, {names.begin(), names.end()}), std::back_inserter(step.commands));
    }
    for (auto const& node : facts.nodes) {
        if (contains(options.lost, node.name) && node.has_data &&
            node.places.platform != runner::Platform::kubernetes) {
            step.commands.push_back({node.name, runner::Act::stop}); // something may be about to start it again
            step.commands.push_back(move_data_aside(node, facts.stamp));
        }
    }
    add_discarded_queues(step, facts);
}

Step force_boot_step(Facts const& facts, RescueOptions const& options, std::string const& node)
{
    Step step{.code = "force-boot",
              .node = node,
              .reason = fmt::format("cannot boot without {}", fmt::join(options.lost, ", ")),
              .loss = fmt::format("changes to queues, bindings, users and policies that had not reached {}", node),
              .commands = {}};
    add_backups(step, facts, options);
    add_fencing(step, facts, options);
    return step;
}

std::string mirror_loss(RescueOptions const& options)
{
    return fmt::format("messages of mirrored queues that only {} had", fmt::join(options.lost, ", "));
}

/// For the survivors that do not serve; `first` has precedence, and runs the command.
Command promote_command(Facts const& facts, RescueOptions const& options, Node const& first)
{
    std::vector<std::string> holders;
    for (auto const& node : survivors_in(facts, options).nodes) {
        if (node.may_have_mirrors) {
            holders.insert(node.name == first.name ? holders.begin() : holders.end(), node.name);
        }
    }
    return {first.name,
            erlang::eval_command(erlang::k_promote_mirrors, {erlang::list(options.lost), erlang::list(holders)})};
}

/// Has no numbers of messages, which change while the question is asked.
std::string loss_summary(RescuePlan const& plan, RescueOptions const& options)
{
    auto const queues = [&](PlanOutcome outcome) {
        return plans_where(plan, [&](GroupPlan const& one) { return one.group.is_queue() && one.outcome == outcome; })
            .size();
    };
    auto text = fmt::format("the data of {}", fmt::join(options.lost, ", "));
    if (auto const forced = queues(PlanOutcome::forced); forced > 0) {
        text += fmt::format(", messages that had not reached the survivors in {}", base::counted(forced, "queue"));
    }
    if (auto const deleted = queues(PlanOutcome::deleted); deleted > 0) {
        text += fmt::format(", and {} with no other replica", base::counted(deleted, "queue"));
    }
    return text;
}

Step give_up_step(Facts const& facts, RescueOptions const& options, RescuePlan const& plan, Tried const& tried)
{
    Step step{.code = "give-up",
              .node = survivors_in(facts, options).nodes.front().name,
              .reason = fmt::format("goes on without {}", fmt::join(options.lost, ", ")),
              .loss = loss_summary(plan, options),
              .commands = {}};
    for (auto const& one : plan) {
        if (one.group.is_queue() && (one.outcome == PlanOutcome::deleted || one.outcome == PlanOutcome::forced)) {
            step.lost_queues.push_back(lost_queue(one.group, one.group.members.front().node,
                                                  one.outcome == PlanOutcome::deleted ? Loss::queue : Loss::messages));
        }
    }
    if (facts.census) {
        add_delayed_messages(step, fmt::format("{}", fmt::join(options.lost, ", ")), *facts.census);
    }
    auto const version = release::parse_version(facts.node(step.node).version);
    if (version && release::find_release(version->series) == nullptr) { // the steps call its internal functions
        step.loss += "; possibly more, as this has not been tested with RabbitMQ " + to_string(version->series);
    }
    if (!was_forced(tried) && std::ranges::contains(plan, PlanOutcome::forced, &GroupPlan::outcome)) {
        add_backups(step, facts, options);
    }
    add_fencing(step, facts, options);
    return step;
}

} // namespace

std::vector<Command> delete_commands(std::vector<ReplicaGroup const*> const& queues, std::string const& node)
{
    RescuePlan plan;
    std::ranges::transform(queues, std::back_inserter(plan), [](auto const* queue) { return GroupPlan{*queue}; });
    Step step{.code = {}, .node = node, .reason = {}, .loss = {}, .commands = {}};
    add_deletions(step, plans_where(plan, [](GroupPlan const& /*one*/) { return true; }));
    return step.commands;
}

bool was_forced(Tried const& tried)
{
    return std::ranges::any_of(tried.steps, [](auto const& step) { return step.first == "force-boot"; });
}

Facts survivors_in(Facts const& facts, RescueOptions const& options)
{
    return without(without(facts, given_up_nodes(facts)), options.lost);
}

void ask_survivors(Facts const& facts, RescueOptions const& options,
                   std::function<void(std::vector<std::string> const&)> const& ask)
{
    std::vector<std::string> names;
    for (auto const& node : survivors_in(facts, options).nodes) {
        if (node.process == runner::ProcessState::running) {
            names.insert(node.serves ? names.begin() : names.end(), node.name); // only such a one lists the queues
        }
    }
    ask(names);
    for (auto const& plan : facts.census ? plan_rescue(*facts.census, options.lost) : RescuePlan{}) {
        if (plan.group.kind == GroupKind::metadata && !plan.group.has_leader() && !plan.survivors.empty() &&
            plan.survivors.front().node != names.front()) {
            std::stable_partition(names.begin(), names.end(),
                                  [&](auto const& name) { return name == plan.survivors.front().node; });
            ask(names);
        }
    }
}

Step force_mnesia_boot(Facts const& facts, RescueOptions const& options, Node const& latest)
{
    auto step = force_boot_step(facts, options, latest.name);
    if (latest.may_have_mirrors) {
        step.loss = mirror_loss(options) + "; " + step.loss;
        step.commands.push_back(promote_command(facts, options, latest));
    }
    add_force_boot(step.commands, latest);
    return step;
}

Step promote_mirrors(Facts const& facts, RescueOptions const& options, Node const& serving)
{
    return {.code = "promote-mirrors",
            .node = serving.name,
            .reason = "stopped nodes would erase their mirrors of the lost nodes' queues when they boot",
            .loss = mirror_loss(options),
            .commands = {promote_command(facts, options, serving)}};
}

Step force_khepri_boot(Facts const& facts, RescueOptions const& options, GroupPlan const& metadata)
{
    auto step = force_boot_step(facts, options, metadata.survivors.front().node);
    step.commands.push_back(force_command(metadata));
    return step;
}

std::vector<Step> rescue_steps(Facts const& facts, RescueOptions const& options, Tried const& tried)
{
    auto const plan = plan_rescue(*facts.census, options.lost);
    auto const survivors = survivors_in(facts, options);
    auto const& speaker = survivors.nodes.front();
    std::vector<Step> steps{give_up_step(facts, options, plan, tried)};
    auto const add = [&](char const* code, std::string reason) -> Step& {
        return steps.emplace_back(
            Step{.code = code, .node = speaker.name, .reason = std::move(reason), .loss = {}, .commands = {}});
    };
    for (auto const* const metadata : plans_of(plan, GroupKind::metadata, PlanOutcome::forced)) {
        add("force-metadata", "the metadata store has lost its majority").commands = {force_command(*metadata)};
    }
    add_batches(add("force-queues", "quorum queues have lost their majority"), erlang::k_force_quorum_queues,
                plans_of(plan, GroupKind::quorum, PlanOutcome::forced));
    for (auto const* const coordinator : plans_of(plan, GroupKind::coordinator, PlanOutcome::forced)) {
        add("force-coordinator", "the stream coordinator has lost its majority").commands = {
            force_command(*coordinator)};
    }
    auto const services = plans_of(plan, GroupKind::service, PlanOutcome::forced);
    std::ranges::transform(
        services, std::back_inserter(add("force-services", "other Raft groups have lost their majority").commands),
        [](GroupPlan const* service) { return force_command(*service); });
    auto const streams = plans_where(plan, [](GroupPlan const& one) {
        return one.group.kind == GroupKind::stream &&
               (one.outcome == PlanOutcome::forced || one.outcome == PlanOutcome::kept);
    });
    if (facts.census->find(GroupKind::coordinator) != nullptr) {
        add_batches(add("shrink-streams", "streams still count the lost replicas"), erlang::k_shrink_lost_streams,
                    streams, {erlang::list(options.lost)});
    }
    add_deletions(add("delete-queues", "queues have no replica left"),
                  plans_where(plan, [](GroupPlan const& one) { return one.outcome == PlanOutcome::deleted; }));
    bool const dropped = !plans_of(plan, GroupKind::metadata, PlanOutcome::forced).empty();
    auto& forget = add("forget", "the cluster still counts the lost nodes");
    for (auto const& lost : options.lost) {
        if (auto const drop = drop_command(plan, lost)) {
            forget.commands.push_back({speaker.name, *drop});
        }
        if (!dropped && contains(speaker.members, lost)) {
            forget.commands.push_back({speaker.name, Argv{"rabbitmqctl", "forget_cluster_node", lost}});
        }
    }
    std::erase_if(steps, [](Step const& step) { return step.commands.empty(); });
    return steps;
}

} // namespace rmqha::recover
