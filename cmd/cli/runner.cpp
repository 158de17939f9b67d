#include "cmd/cli/runner.hpp"

#include "cmd/cli/node_naming.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "base/node_name.hpp"
#include "config/configuration.hpp"
#include "failover/sightings.hpp"
#include "health/snapshots.hpp"
#include "local/manifest.hpp"
#include "output/console.hpp"
#include "runner/host_access.hpp"
#include "runner/make.hpp"
#include "runner/ssh.hpp"
#include "session/session.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::cmd {
namespace {

using namespace std::chrono_literals;

constexpr auto k_runner_time = 5s; // for the brokers to tell; they are not needed

/// What the nodes were called when somebody told; nothing when that cannot be read.
failover::Sightings remembered(config::Settings const& settings)
{
    try {
        auto const text = base::read_file(failover::SightingsFile::path_for(settings.nodes));
        return failover::parse_sightings(text.value_or("")).value_or(failover::Sightings{});
    } catch (base::Error const&) {
        return {};
    }
}

/// The nodes as the brokers see them; none when nobody can be asked, as without a password.
health::Snapshot seen(session::Session& context, base::milliseconds timeout)
{
    try {
        return health::Snapshots(context, {.queues = false, .traffic = false}).take(context.clock.now() + timeout);
    } catch (base::Error const& error) {
        context.console.detail(fmt::format("brokers not asked: {}", error.what()));
        return {};
    }
}

KnownNodes known_by(config::Settings const& settings, health::Snapshot const& snapshot)
{
    auto const named = with_names(settings, snapshot, remembered(settings));
    KnownNodes known{.names = runner::node_names(named), .serving = {}};
    for (std::size_t i = 0; i < known.names.size(); ++i) {
        auto const node = std::ranges::find(snapshot.nodes, config::label(settings.nodes[i]), &health::Node::address);
        if (node != snapshot.nodes.end() && node->up()) {
            known.serving.insert(known.names[i]);
            if (node->memory_alarm == true) {
                known.with_memory_alarm.insert(known.names[i]);
            }
            if (node->disk_alarm == true) {
                known.with_disk_alarm.insert(known.names[i]);
            }
        }
    }
    return known;
}

std::unique_ptr<runner::Runner> host_runner(session::Session& context, config::Settings const& settings)
{
    auto& configuration = context.configuration();
    auto const kind = configuration.text("runner.kind");
    runner::OwnCommands const own{.start = configuration.text("runner.start"),
                                  .stop = configuration.text("runner.stop")};
    if (kind != "docker" && kind != "kubectl") {
        return runner::make_host_runner(settings, own, runner::shared_ssh_masters());
    }
    if (!own.start.empty() || !own.stop.empty()) {
        throw base::Error(base::ExitCode::usage,
                          fmt::format("--runner-start, --runner-stop: {} starts and stops nodes", kind),
                          "Leave these options out.");
    }
    using Tool = runner::Containers::Tool;
    auto containers = runner::containers_of(configuration, kind == "docker" ? Tool::docker : Tool::kubectl);
    containers.warn = [&console = context.console](std::string const& text) { console.warn(text); };
    return runner::make_container_runner(containers);
}

/// The context's nodes, which are called `names`; those of a local cluster with their numbers.
std::vector<base::NodeIdentity> node_identities(session::Session& context, std::vector<std::string> const& names)
{
    auto const& settings = context.settings();
    auto const cluster = runs_local_cluster(context) ? local::load_manifest(settings.context) : std::nullopt;
    std::vector<base::NodeIdentity> nodes;
    for (std::size_t i = 0; i < names.size(); ++i) {
        nodes.push_back({.name = names[i], .address = config::label(settings.nodes.at(i))});
        if (cluster) {
            auto const node = std::ranges::find(cluster->nodes, names[i], &local::LocalNode::name);
            nodes.back().number = node == cluster->nodes.end() ? 0 : node->number;
        }
    }
    return nodes;
}

} // namespace

bool runs_local_cluster(session::Session& context)
{
    auto const* const entry = context.configuration().context();
    return entry != nullptr && entry->local &&
           context.settings().runner.kind == config::RunnerSettings::Kind::automatic;
}

bool has_runner(session::Session& context)
{
    return runs_local_cluster(context) || runner::is_configured(context.settings().runner);
}

bool runs_in_pods(session::Session& context)
{
    return context.configuration().text("runner.kind") == "kubectl";
}

std::unique_ptr<runner::Runner> make_runner(session::Session& context)
{
    return runs_local_cluster(context) ? runner::make_cluster_runner(context.settings().context)
                                       : host_runner(context, context.settings());
}

std::unique_ptr<runner::Runner> make_runner(session::Session& context, std::vector<std::string> const& names)
{
    if (runs_local_cluster(context)) {
        return make_runner(context);
    }
    auto settings = context.settings();
    for (std::size_t i = 0; i < settings.nodes.size(); ++i) {
        settings.nodes[i].name = names.at(i);
    }
    return host_runner(context, settings);
}

KnownNodes known_nodes(session::Session& context)
{
    auto const& settings = context.settings();
    return runs_local_cluster(context) ? KnownNodes{.names = runner::node_names(settings), .serving = {}}
                                       : known_by(settings, seen(context, k_runner_time));
}

SeenNodes seen_nodes(session::Session& context, base::milliseconds timeout)
{
    auto snapshot = seen(context, timeout);
    auto names = known_by(context.settings(), snapshot).names;
    return {.snapshot = std::move(snapshot), .names = std::move(names)};
}

std::string known_node(session::Session& context, std::vector<std::string> const& names, std::string const& word)
{
    return names[base::resolve_node(node_identities(context, names), word).value()];
}

std::string known_or_new_node(session::Session& context, std::vector<std::string> const& names, std::string const& word)
{
    if (runs_local_cluster(context)) { // it has no other nodes
        auto cluster = local::require_manifest(context.settings().context);
        return local::find_node(cluster, word).name;
    }
    if (auto const found = base::resolve_node(node_identities(context, names), word, {.allow_unknown = true})) {
        return names[*found];
    }
    constexpr auto* k_allowed = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-.@";
    if (word.empty() || word.starts_with('-') || word.find_first_not_of(k_allowed) != std::string::npos) {
        throw base::Error(base::ExitCode::usage, fmt::format("\"{}\" is not a node name", word),
                          "Give the node's Erlang name or its host: rabbit@rabbit4, rabbit4");
    }
    return word.find('@') != std::string::npos ? word : runner::node_name({.host = word}, runner::own_host_name());
}

std::vector<std::string> known_names(session::Session& context)
{
    auto const& settings = context.settings();
    bool const given = std::ranges::none_of(settings.nodes, [](auto const& node) { return node.name.empty(); });
    return given ? runner::node_names(settings) : known_nodes(context).names;
}

} // namespace rmqha::cmd
