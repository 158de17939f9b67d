#include "cmd/cluster/upgrade_question.hpp"

#include "cmd/cli/command.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/runner.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "base/saved_text.hpp"
#include "health/snapshots.hpp"
#include "health/unreached.hpp"
#include "maintenance/upgrade_facts.hpp"
#include "session/connection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

namespace rmqha::cmd {
namespace {

using base::Error;
using base::ExitCode;
using maintenance::Upgrade;

constexpr base::milliseconds k_upgrade_time = std::chrono::minutes(1); ///< tools on the nodes' hosts take seconds

bool has_upgrade_finding(Upgrade const& upgrade, std::string_view code)
{
    return std::ranges::any_of(upgrade.steps, [code](auto const& step) {
        return std::ranges::count(step.findings, code, &audit::Finding::code) > 0;
    });
}

std::vector<std::string> names_of_nodes(maintenance::UpgradeFacts const& facts)
{
    std::vector<std::string> names;
    if (auto const* const nodes = value_of(facts.nodes)) {
        std::ranges::transform(*nodes, std::back_inserter(names), &maintenance::UpgradeFacts::Node::name);
    }
    return names;
}

/// The runner names nodes by the settings, which may have fewer of them than the cluster.
void ask_hosts(Context& context, Upgrade const& so_far, maintenance::UpgradeFacts& facts, base::TimePoint deadline)
{
    try {
        auto const runner = make_runner(context, known_names(context));
        facts.configs = maintenance::read_node_configs(*runner, names_of_nodes(facts), deadline, context.stop);
        if (value_of(facts.configs) != nullptr && has_upgrade_finding(so_far, "UPGRADE-GLOBAL-PREFETCH")) {
            maintenance::add_channels_from_host(facts, *runner, deadline, context.stop);
        }
    } catch (Error const& error) {
        facts.configs = management::Problem{management::Problem::Kind::unreachable, error.what()};
    }
}

} // namespace

release::Version version_wanted(std::string const& text)
{
    auto const version = release::parse_version(text);
    if (!version) {
        throw Error(ExitCode::usage, fmt::format("--to: \"{}\" is not a version", text),
                    "Write it as 4.2, or 4.2.1 for one release.");
    }
    auto const known = release::releases();
    if (release::find_release(version->series) == nullptr && version->series < known.back().series) {
        throw Error(ExitCode::usage, fmt::format("--to: RabbitMQ {} is not known to this rmqha", text),
                    fmt::format("It knows the releases from {} to {}.", to_string(known.front().series),
                                to_string(known.back().series)));
    }
    return *version;
}

void add_upgrade_options(Command command, UpgradeQuestion& question)
{
    command.add_text("--conf", question.conf, "FILE",
                     "A node's rabbitmq.conf to check, if the nodes' hosts cannot be reached");
    command
        .add_text(
            "--accept", question.accepted, "KEY",
            "Vouch for a plugin, file or release that rmqha cannot check, or accept a loss by its key; repeat for more")
        .consent();
}

UpgradeReport ask_for_upgrade(Context& context, UpgradeQuestion const& question)
{
    std::optional<std::string> conf;
    if (!question.conf.empty()) {
        conf = base::read_file(question.conf);
        if (!conf) {
            throw Error(ExitCode::config, fmt::format("cannot read {}: no such file", question.conf),
                        "--conf takes a node's rabbitmq.conf.");
        }
    }
    auto const deadline = deadline_after_login(context, k_upgrade_time);
    auto collecting = health::collect_options(context, {});
    collecting.deadline = std::min(deadline, context.clock.now() + k_upgrade_time / 2) - health::k_last_words;
    health::Snapshot snapshot;
    auto facts = maintenance::collect_upgrade_facts(collecting, context.transport(), context.stop, snapshot);
    fail_unless_reached(snapshot);
    facts.delayed = maintenance::count_delayed_messages(context);
    if (auto* const nodes = std::get_if<std::vector<maintenance::UpgradeFacts::Node>>(&facts.nodes)) {
        std::erase_if(*nodes, [&](auto const& node) { return !node.running && question.without.contains(node.name); });
    }
    if (conf) {
        facts.configs = std::vector{maintenance::config_in(question.conf, base::saved_text(*conf))};
    }
    maintenance::Accepted accepted;
    for (auto const& word : question.accepted) { // a file's name may have a comma
        accepted.insert(word);
        std::istringstream parts(word);
        for (std::string part; std::getline(parts, part, ',');) {
            accepted.insert(part);
        }
    }
    auto upgrade = maintenance::upgrade_of(facts, question.to, accepted);
    if (!conf && has_upgrade_finding(upgrade, "UPGRADE-SETTING")) {
        ask_hosts(context, upgrade, facts, deadline);
        upgrade = maintenance::upgrade_of(facts, question.to, accepted);
    }
    auto const reach = health::reach_of(context);
    health::make_typed(upgrade.findings, reach);
    for (auto& step : upgrade.steps) {
        health::make_typed(step.findings, reach);
    }
    return {.cluster = snapshot.cluster_name.empty() ? context.settings().context : snapshot.cluster_name,
            .taken = context.clock.wall(),
            .upgrade = std::move(upgrade),
            .reach = reach,
            .in_pods = runs_in_pods(context)};
}

} // namespace rmqha::cmd
