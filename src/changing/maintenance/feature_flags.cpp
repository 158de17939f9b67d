#include "maintenance/feature_flags.hpp"

#include "base/error.hpp"
#include "base/json.hpp"
#include "base/spelling.hpp"
#include "management/fields.hpp"
#include "recover/lookout.hpp"
#include "release/features.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::maintenance {
namespace {

using base::Error;
using base::ExitCode;
using procedure::Stuck;

constexpr auto k_flag_time = std::chrono::minutes(30); // a flag may migrate data

bool needs_opt_in(FeatureFlag const& flag)
{
    return flag.name == k_khepri_flag || flag.stability == "experimental";
}

std::vector<FeatureFlag> chosen_flags(std::vector<FeatureFlag> flags, std::vector<std::string> const& named)
{
    std::vector<std::string> known;
    std::ranges::transform(flags, std::back_inserter(known), &FeatureFlag::name);
    for (auto const& name : named) {
        if (!recover::contains(known, name)) {
            throw Error(ExitCode::data, fmt::format("the cluster has no feature flag \"{}\"", name),
                        base::advice("`{}` lists the disabled ones.{}", base::command("rmqha cluster status"),
                                     base::did_you_mean(name, known)));
        }
    }
    std::erase_if(flags, [&](FeatureFlag const& flag) {
        return named.empty() ? needs_opt_in(flag) : !recover::contains(named, flag.name);
    });
    return flags;
}

/// RabbitMQ enables a flag on all members at once, and only if each of them has it.
std::optional<Stuck> flags_blocker(recover::Facts const& nodes)
{
    auto const serving = nodes.serving();
    auto const& first = *serving.front();
    for (auto const& member : first.members) {
        if (!recover::contains(first.running, member)) {
            return Stuck{member, "it is not running, and feature flags can only be enabled on all members at once",
                         "Bring it back first: " + base::command("rmqha failover recover {}", member)};
        }
    }
    for (auto const* const node : serving) {
        if (!recover::contains(first.members, node->name)) {
            return Stuck{node->name, fmt::format("it is not in the cluster of {}", first.name),
                         "Name the nodes of one cluster only."};
        }
        if (release::series_text(node->version) != release::series_text(first.version)) {
            return Stuck{node->name,
                         fmt::format("it runs RabbitMQ {}, and {} runs {}", node->version, first.name, first.version),
                         "Finish the upgrade first: " + base::command("rmqha cluster rolling-upgrade")};
        }
    }
    return std::nullopt;
}

procedure::Command enabling_command(FeatureFlag const& flag, std::string const& node)
{
    std::vector<std::string> argv{"rabbitmqctl", "enable_feature_flag", flag.name};
    if (flag.stability == "experimental") {
        argv.insert(std::prev(argv.end()), "--experimental"); // later releases call it --opt-in, and accept both
    }
    return {.node = node, .what = argv, .time = k_flag_time};
}

/// The flags that a step enables.
std::vector<std::string> flags_of_step(procedure::Step const& step)
{
    std::vector<std::string> names;
    for (auto const& command : step.commands) {
        names.push_back(std::get<std::vector<std::string>>(command.what).back());
    }
    return names;
}

procedure::Decision enabling_step(std::vector<FeatureFlag> flags, recover::Node const& node,
                                  recover::Tried const& tried)
{
    for (auto const& flag : flags) {
        if (tried.contains(flag.name, node.name)) {
            return Stuck{node.name, fmt::format("feature flag {} is still disabled", flag.name),
                         fmt::format("Its log says why: {}", node.places.log)};
        }
        if (flag.name == k_khepri_flag && !release::has(node.version, release::Feature::supported_khepri)) {
            return Stuck{node.name,
                         fmt::format("a cluster that uses Khepri on RabbitMQ {} cannot be upgraded", node.version),
                         "Upgrade to 4.2 first, and enable it there."};
        }
    }
    procedure::Step step{.code = "enable", .node = node.name, .reason = {}, .loss = {}, .commands = {}};
    if (std::ranges::all_of(flags, needs_opt_in)) {
        flags.resize(1);
        step.loss = flags.front().name == k_khepri_flag
                        ? "moves the metadata store to Khepri for good; it then needs a majority of the nodes"
                        : "is experimental, and cannot be disabled again";
    } else {
        std::erase_if(flags, needs_opt_in);
        step.loss = "cannot be undone, and rules out a rollback to an earlier version";
    }
    for (auto const& flag : flags) {
        step.commands.push_back(enabling_command(flag, node.name));
    }
    step.reason = fmt::format("{}", fmt::join(flags_of_step(step), ", "));
    return step;
}

std::vector<std::string> names_of_disabled(std::vector<FeatureFlag> const& flags)
{
    std::vector<std::string> names;
    for (auto const& flag : flags) {
        if (flag.state != "enabled") {
            names.push_back(flag.name);
        }
    }
    return names;
}

class FlagEnabling final : public procedure::Work {
public:
    FlagEnabling(std::vector<std::string> const& nodes, std::vector<std::string> const& named,
                 procedure::World const& world)
        : m_nodes(nodes), m_named(named), m_world(world), m_lookout(world)
    {
    }

    procedure::Decision next() override
    {
        m_facts = {.nodes = m_lookout.look(m_nodes), .flags = {}};
        if (auto const serving = m_facts.nodes.serving(); !serving.empty()) {
            m_facts.flags = parse_feature_flags(runner::run_well(
                m_world.runner, serving.front()->name,
                {.argv = {"rabbitmqctl", "list_feature_flags", "name", "state", "stability", "--formatter", "json"},
                 .input = {},
                 .deadline = m_lookout.look_until()},
                m_world.stop));
        }
        return enable_flags_step(m_facts, m_named, m_tried);
    }

    std::optional<Stuck> take(procedure::Step const& step) override
    {
        procedure::run_commands(step.commands, m_world, m_world.stop);
        return std::nullopt;
    }

    void ended(procedure::Step const& step) override
    {
        for (auto const& name : flags_of_step(step)) {
            m_tried.steps.emplace(name, step.node);
        }
    }

    /// Adds the steps that would follow the one with which a dry run has ended.
    void foresee(procedure::Outcome& outcome)
    {
        while (!outcome.taken.empty()) {
            expect_enabled(flags_of_step(outcome.taken.back().step));
            auto const decision = enable_flags_step(m_facts, m_named, m_tried);
            auto const* const step = std::get_if<procedure::Step>(&decision);
            if (step == nullptr) {
                return;
            }
            outcome.taken.push_back({*step});
        }
    }

    std::vector<FeatureFlag> const& flags() const { return m_facts.flags; }

private:
    void expect_enabled(std::vector<std::string> const& names)
    {
        for (auto const& name : names) {
            std::ranges::find(m_facts.flags, name, &FeatureFlag::name)->state = "enabled";
            for (auto& node : m_facts.nodes.nodes) {
                node.feature_flags[name] = true;
            }
        }
    }

    std::vector<std::string> const& m_nodes;
    std::vector<std::string> const& m_named;
    procedure::World const& m_world;
    recover::Lookout m_lookout;
    recover::Tried m_tried; ///< flag and node
    FlagFacts m_facts;
};

} // namespace

std::vector<FeatureFlag> parse_feature_flags(std::string const& output)
{
    auto const listed = base::parsed_json<nlohmann::json>(output);
    if (!listed.is_array() || listed.empty()) {
        throw Error(ExitCode::protocol, "cannot read the feature flags that rabbitmqctl lists");
    }
    std::vector<FeatureFlag> flags;
    for (auto const& flag : listed) {
        flags.push_back({.name = management::text(flag, "name"),
                         .state = management::text(flag, "state"),
                         .stability = management::text(flag, "stability")});
    }
    return flags;
}

procedure::Decision enable_flags_step(FlagFacts const& facts, std::vector<std::string> const& named,
                                      recover::Tried const& tried)
{
    auto const serving = facts.nodes.serving();
    if (serving.empty()) {
        auto const& node = facts.nodes.nodes.front();
        auto const& why = node.unreached.empty() ? node.no_answer : node.unreached;
        return Stuck{node.name, why.empty() ? "RabbitMQ is not running there" : why,
                     "No node answers on its host. Check the cluster: " + base::command("rmqha failover detect")};
    }
    auto const& first = *serving.front();
    auto flags = chosen_flags(facts.flags, named);
    for (auto const& flag : flags) {
        for (auto const* const node : serving) {
            auto const there = node->feature_flags.find(flag.name);
            bool const lags = flag.state == "enabled" && recover::contains(first.members, node->name) &&
                              there != node->feature_flags.end() && !there->second;
            if (lags || flag.state == "state_changing") {
                return procedure::Wait{node->name, fmt::format("{} is enabling {}", node->name, flag.name),
                                       procedure::Progress(node->name + flag.name, std::chrono::minutes(10))};
            }
        }
    }
    std::erase_if(flags, [](FeatureFlag const& flag) { return flag.state == "enabled"; });
    if (flags.empty()) {
        return procedure::Done{};
    }
    auto const blocker = flags_blocker(facts.nodes);
    return blocker ? *blocker : enabling_step(flags, first, tried);
}

FlagsOutcome enable_flags(std::vector<std::string> const& nodes, std::vector<std::string> const& named,
                          procedure::World const& world)
{
    FlagEnabling enabling(nodes, named, world);
    FlagsOutcome outcome{{procedure::run(enabling, world)}, {}, {}};
    if (world.dry_run) {
        enabling.foresee(outcome);
    }
    for (auto const& taken : outcome.taken) {
        std::ranges::copy(flags_of_step(taken.step), std::back_inserter(outcome.enabled));
    }
    outcome.disabled = names_of_disabled(enabling.flags());
    std::erase_if(outcome.enabled, [&](auto const& name) { return recover::contains(outcome.disabled, name); });
    return outcome;
}

} // namespace rmqha::maintenance
