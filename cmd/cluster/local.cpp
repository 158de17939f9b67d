#include "cmd/cluster/local.hpp"

#include "cmd/cli/change.hpp"
#include "cmd/cli/lists.hpp"
#include "cmd/cluster/file_view.hpp"
#include "cmd/cluster/losses.hpp"
#include "cmd/cluster/members_view.hpp"
#include "cmd/cluster/name.hpp"

#include "base/advice.hpp"
#include "base/file.hpp"
#include "config/configuration.hpp"
#include "local/manifest.hpp"
#include "local/ports.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>
#include <unistd.h>

#include <algorithm>

namespace rmqha::cmd {

using base::Error;
using base::ExitCode;

namespace {

/// Text for rabbitmq.conf: whether its keys and values are right is for the broker to say.
std::string read_settings(std::string const& path)
{
    auto const text = base::read_file(path);
    if (!text) {
        throw Error(ExitCode::config, fmt::format("cannot read {}: no such file", path),
                    "--conf takes a file with lines as in rabbitmq.conf.");
    }
    if (text->contains('\0')) {
        throw Error(ExitCode::data, fmt::format("cannot use {}: it is not a text file", path),
                    "--conf takes a file with lines as in rabbitmq.conf.");
    }
    return *text + (text->ends_with('\n') ? "" : "\n");
}

/// The cluster of this name, if it serves and has what the options ask for.
std::optional<local::LocalCluster> already_up(Context& context, local::UpOptions const& wanted)
{
    auto cluster = local::load_manifest(wanted.name);
    if (!cluster || (context.is_typed("--nodes") && std::ssize(cluster->nodes) != wanted.nodes) ||
        (wanted.tls && !cluster->tls) || !wanted.more_settings.empty() ||
        (wanted.base_port != 0 && wanted.base_port != cluster->base_port) ||
        !std::ranges::all_of(wanted.plugins,
                             [&](auto const& one) { return std::ranges::contains(cluster->plugins, one); }) ||
        (!(wanted.server.path.empty() && wanted.server.chroot.empty()) &&
         cluster->server.version != local::find_server(wanted.server).version)) {
        return std::nullopt;
    }
    return in_world(context, [&](auto const& world) { return local::status_of(*cluster, world).whole(); })
               ? cluster
               : std::nullopt;
}

ExitCode up(Context& context, LocalOptions const& options)
{
    auto wanted = options.up;
    wanted.name = new_cluster_name(context, options.name);
    wanted.patience = options.wait;
    if (!options.conf.empty()) {
        wanted.more_settings = read_settings(options.conf);
    }
    auto const start = context.clock.now();
    local::check_cluster_name(wanted.name);
    if (auto const running = already_up(context, wanted)) {
        context.console.answer(started_view(*running, std::nullopt, context.format()).text());
        return ExitCode::ok;
    }
    auto const cluster = in_world(context, [&](auto const& world) { return local::bring_up(wanted, world); });
    context.console.answer(started_view(cluster, context.clock.now() - start, context.format()).text());
    return ExitCode::ok;
}

/// False when there was no such cluster.
bool take_down(Context& context, std::string const& name)
{
    bool const was_there = in_world(context, [&](auto const& world) { return local::take_down(name, world); });
    if (was_there) {
        context.console.note(fmt::format("cluster \"{}\" is stopped and removed", name));
    }
    return was_there;
}

ExitCode down(Context& context, LocalOptions const& options)
{
    if (!options.all) {
        auto const name = changed_cluster_name(context, options.name);
        if (!take_down(context, name)) {
            local::require_manifest(name); // throws what names the clusters there are
        }
        answer_changed(context, true);
        return ExitCode::ok;
    }
    auto const names = local::cluster_names();
    // Scripts that clean up after themselves have no terminal, and know what they do.
    auto const losses = ::isatty(STDIN_FILENO) == 1 ? losses_of(context, names) : "";
    if (!losses.empty() && !agree_to_step(context, {.question = "remove " + losses}, "this host")) {
        context.console.note("nothing was removed");
        return ExitCode::no;
    }
    auto result = ExitCode::ok;
    for (auto const& name : names) {
        try {
            take_down(context, name);
        } catch (Error const& error) {
            context.console.error(error.what(), error.hint());
            result = ExitCode::partial;
        }
    }
    answer_changed(context, !names.empty());
    return result;
}

/// What a local cluster's members say of each other; nothing when not all of them answer, or another context is in
/// force.
std::optional<MembersView> members_of_local(Context& context, local::ClusterStatus const& status)
{
    auto const* const entry = context.configuration().context();
    bool const in_force = entry != nullptr && entry->local && entry->name == status.cluster.name;
    if (!in_force || !status.whole()) {
        return std::nullopt;
    }
    return view_members(context, context.clock.now() + std::chrono::seconds(5));
}

ExitCode status(Context& context, LocalOptions const& options)
{
    if (!options.file.empty()) {
        return show_beside_file(context, options.file);
    }
    if (options.feature_flags || !means_local_cluster(context, options.name)) {
        return show_members(context, {.feature_flags = options.feature_flags});
    }
    auto name = cluster_name(context, options.name);
    if (auto const* const entry = options.name ? nullptr : context.configuration().context();
        entry != nullptr && entry->local && !local::load_manifest(name)) {
        name = entry->name; // it only reads, so the current context will do
    }
    auto const cluster = local::require_manifest(name);
    auto const status = in_world(context, [&](auto const& world) { return local::status_of(cluster, world); });
    auto const members = members_of_local(context, status);
    context.console.answer(
        status_view(status, context.format(), context.console,
                    members ? members_json(*members) : nlohmann::ordered_json::object()) +
        (members && context.wants_table() ? "\n" + members_table(*members, context.console.layout()) : ""));
    return status.whole() ? ExitCode::ok : ExitCode::no;
}

ExitCode list(Context& context, ListStyle const& style)
{
    std::vector<local::ClusterStatus> clusters;
    for (auto const& name : local::cluster_names()) {
        try {
            if (auto const cluster = local::load_manifest(name)) {
                clusters.push_back(
                    in_world(context, [&](auto const& world) { return local::status_of(*cluster, world); }));
            } else {
                context.console.warn(base::advice("cluster \"{}\" was never started; remove what is left of it: {}",
                                                  name, base::command("rmqha cluster down --name {}", name)));
            }
        } catch (Error const& error) { // the others are told all the same
            context.console.warn_incomplete(error.what());
        }
    }
    if (context.wants_table()) {
        answer_list(context, cluster_list(clusters), style, "no local clusters");
    } else {
        answer_json(context, clusters_json(clusters));
    }
    return ExitCode::ok;
}

void add_up(LocalGroup const& group)
{
    auto const sub = group.add("up", "Start a local cluster of real RabbitMQ nodes", up,
                               {needs::k_local | Need::deadline, Effect::changes_at_once, Scope::local});
    sub.set_spares_own_context([](Context& /*context*/) { return true; });
    auto& wanted = group.options->up;
    group.add_name(sub);
    sub.add_number("--nodes", wanted.nodes, {.low = 1, .high = 9}, "Number of nodes, 1 to 9 (default 3)");
    sub.add_number("--base-port", wanted.base_port,
                   {.low = local::k_lowest_base_port, .high = local::k_highest_base_port},
                   "First of 120 ports to choose from (default: a free range)");
    sub.add_text("--plugins", wanted.plugins, "A,B",
                 "Plugins to enable besides rabbitmq_management and rabbitmq_prometheus")
        .delimiter(',');
    sub.add_flag("--tls", wanted.tls,
                 "Add TLS listeners with certificates of a private CA; the cluster's context uses them");
    sub.add_text("--conf", group.options->conf, "FILE", "Append this file to rabbitmq.conf of every node");
    sub.add_text("--server", wanted.server.path, "PATH",
                 "Directory of the RabbitMQ server, or one above it (default: the installed one)");
    sub.add_text("--chroot", wanted.server.chroot, "DIR",
                 "Run the server of another Debian system, in this directory; needs root");
    group.add_wait(sub);
    sub.set_examples({{"rmqha cluster up", "three nodes, ready for rmqha connect"},
                      {"rmqha cluster up --name five --nodes 5 --plugins rabbitmq_stream", "five nodes with streams"},
                      {"rmqha cluster up --name secure --nodes 1 --tls", "one node, for trying AMQPS and HTTPS"}});
}

void add_down(LocalGroup const& group)
{
    auto const sub = group.add("down", "Stop a local cluster and delete all its data", down,
                               {needs::k_local, Effect::changes_at_once, Scope::local});
    auto const name = group.add_name(sub);
    auto const all = sub.add_flag("--all", group.options->all, "All local clusters of this user").excludes(name);
    sub.option("--context")
        .unused_if(with({all}), "--all removes every local cluster; for one, omit --all")
        .safeguard();
    sub.add_if_exists("cluster");
}

} // namespace

base::TimePoint deadline_of_local(Context& context)
{
    auto const given = context.configuration().given_deadline();
    return given ? context.clock.now() + *given : base::k_never;
}

Command LocalGroup::add(std::string const& name, std::string const& help, Run run, Traits traits) const
{
    auto const sub = cluster.add_command(name, help);
    sub.set_action(traits, run, options);
    return sub;
}

Option LocalGroup::add_name(Command sub) const
{
    return sub.add_text("--name", options->name, "NAME", "Local cluster (default: that of --context, else local)");
}

Option LocalGroup::add_wait(Command sub) const
{
    return sub.add_duration("--wait", options->wait, "Longest wait until all nodes accept clients (default 3m)");
}

void add_local_clusters(LocalGroup const& group)
{
    add_up(group);
    add_down(group);
    auto const style = std::make_shared<ListStyle>();
    auto const sub = group.cluster.add_command("list", "List the local clusters of this user");
    add_list_options(sub, *style, cluster_list({}).names());
    sub.set_action({Need::json, Effect::reads, Scope::local}, list, style);
}

void add_cluster_status(LocalGroup const& group)
{
    auto const sub = group.add("status", "Show the members of a cluster, their versions, and where they disagree",
                               status, {needs::k_hosts, Effect::reads, Scope::nodes});
    auto const name = group.add_name(sub);
    auto const file =
        sub.add_text("file", group.options->file, "[FILE]", "Compare the hosts with this file of rmqha cluster form")
            .excludes(name);
    sub.add_flag("--feature-flags", group.options->feature_flags,
                 "Also list the feature flags, the disabled ones first")
        .excludes(name)
        .excludes(file);
    sub.set_examples({{"rmqha cluster status", "members, versions, memory and disk"},
                      {"rmqha cluster status prod.toml", "what the file declares, beside what the hosts have"}});
}

} // namespace rmqha::cmd
