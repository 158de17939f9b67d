#include "local/local.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "base/process.hpp"
#include "base/random.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "local/boot.hpp"
#include "local/certificates.hpp"
#include "local/manifest.hpp"
#include "local/plan.hpp"
#include "local/ports.hpp"
#include "local/processes.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <set>
#include <sstream>
#include <system_error>
#include <utility>

namespace rmqha::local {

namespace fs = std::filesystem;
using base::Error;
using base::ExitCode;
using namespace std::chrono_literals;

namespace {

constexpr char const* k_external_plugin = "rabbitmq_auth_mechanism_ssl"; // logins by client certificate

/// Ports that the user's other clusters have, also while their nodes are down.
std::set<std::uint16_t> reserved_ports()
{
    std::set<std::uint16_t> reserved;
    for (auto const& name : cluster_names()) {
        try {
            auto const other = load_manifest(name);
            for (int offset = 0; other && offset < k_port_block; ++offset) {
                reserved.insert(static_cast<std::uint16_t>(other->base_port + offset));
            }
        } catch (Error const&) { // a damaged cluster keeps nobody from having another
        }
    }
    return reserved;
}

void refuse_existing(std::string const& name)
{
    auto const down = base::command("rmqha cluster down --name {}", name);
    auto const existing = load_manifest(name);
    if (existing && !processes_of(existing->id).empty()) {
        throw Error(
            ExitCode::unavailable,
            fmt::format("cluster \"{}\" already exists, with other options or with a node that does not serve", name),
            base::advice("Show it with \"{}\", stop it with \"{}\", or choose another --name.",
                         base::command("rmqha cluster status --name {}", name), down));
    }
    base::Advice start;
    if (existing) {
        start = "Start it again: " + base::command("rmqha cluster restart --name {}", name);
        for (auto const& node : existing->nodes) {
            start += fmt::format(" {}", node.number);
        }
        start += "\n";
    }
    throw Error(ExitCode::unavailable,
                fmt::format("cluster \"{}\" is there, but stopped: its processes are gone", name),
                base::advice("{}Remove it with all its data: {}", start, down));
}

/// Chooses the cluster's ports and holds them as long as nobody listens there.
base::Fd choose_ports(LocalCluster& cluster, std::uint16_t wanted)
{
    auto const reserved = reserved_ports();
    auto const is_free = [&](std::uint16_t port) { return !reserved.contains(port) && port_is_free(port); };
    for (;;) { // somebody else may take them between the look and the hold
        if (wanted != 0) {
            check_base_port(wanted, is_free);
        }
        cluster.base_port = wanted != 0 ? wanted : find_base_port(cluster.folder.string(), is_free);
        if (auto held = hold_ports(cluster.base_port)) {
            return held;
        }
    }
}

/// Fresh containers may have no /etc/hosts, and a name server need not know the name.
bool names_localhost(std::string const& hosts)
{
    std::istringstream lines(hosts);
    for (std::string line; std::getline(lines, line);) {
        std::istringstream words(line.substr(0, line.find('#')));
        std::string address;
        words >> address;
        for (std::string name; words >> name;) {
            if (name == "localhost") {
                return true;
            }
        }
    }
    return false;
}

struct Claim {
    LocalCluster cluster;
    base::Fd ports; ///< held until its nodes listen there
};

/// Creates the folder, which claims the name, and the manifest, so that take_down finds whatever is started from now
/// on.
Claim claim(UpOptions const& options, Server const& server, base::Clock const& clock)
{
    LocalCluster cluster;
    cluster.name = options.name;
    cluster.id = base::random_word(20);
    cluster.folder = clusters_home() / options.name;
    cluster.created = base::format_time(clock.wall());
    cluster.server = server;
    auto plugins = options.plugins;
    if (options.tls) {
        plugins.emplace_back(k_external_plugin);
    }
    cluster.plugins = plugins_with(plugins);
    cluster.tls = options.tls;
    cluster.own_hosts = !names_localhost(base::read_file("/etc/hosts").value_or(""));
    auto const lock = lock_clusters(); // no two clusters may choose the same ports
    std::error_code unknown;           // then mkdir tells why
    if (fs::exists(cluster.folder, unknown)) {
        refuse_existing(options.name);
    }
    auto ports = choose_ports(cluster, options.base_port);
    cluster.nodes = nodes_of(options.nodes, cluster.base_port, cluster.plugins);
    if (cluster.tls) {
        for (auto& node : cluster.nodes) {
            add_tls_ports(node.ports, cluster.base_port, node.number);
        }
    }
    if (::mkdir(cluster.folder.c_str(), 0700) != 0) {
        base::fail(ExitCode::unavailable, "cannot create directory {}: {}", cluster.folder.string(),
                   std::generic_category().message(errno));
    }
    try {
        write_manifest(cluster);
    } catch (...) {
        fs::remove_all(cluster.folder, unknown);
        throw;
    }
    return {std::move(cluster), std::move(ports)};
}

void make_certificates(LocalCluster const& cluster, World const& world)
{
    base::make_folders(cluster.folder / "tls");
    for (auto const& command : certificate_commands(cluster)) {
        make_certificate(command, world.clock.now() + 30s, world.stop);
    }
}

void write_files(LocalCluster const& cluster, std::string const& more_settings)
{
    for (auto const* const folder : {"data", "log"}) {
        base::make_folders(cluster.folder / folder);
    }
    for (auto const& file : files_of(cluster, {base::random_word(32), base::random_word(32)}, more_settings)) {
        base::write_file(cluster.folder / file.path, file.content, file.mode);
    }
}

/// Without any patience: what failed or was interrupted has nothing worth an orderly end. Not to be interrupted itself.
void undo(LocalCluster const& cluster, base::Clock& clock)
{
    base::Stop const never;
    stop_processes(cluster.id, {}, clock, never);
    remove_folder(cluster);
}

} // namespace

LocalCluster bring_up(UpOptions const& options, World const& world)
{
    check_cluster_name(options.name);
    auto const server = find_server(options.server);
    check_plugins(server, options.plugins);
    auto [cluster, ports] = claim(options, server, world.clock);
    try {
        write_files(cluster, options.more_settings);
        if (cluster.tls) {
            make_certificates(cluster, world);
        }
        start_epmd(cluster, world);
        auto const deadline = world.clock.now() + options.patience;
        for (auto& node : cluster.nodes) {
            start_node(cluster, node);
            if (node.number == 1 && needs_first_node_alone(server)) {
                await_nodes(cluster, {node}, deadline, world);
            }
        }
        await_nodes(cluster, cluster.nodes, deadline, world);
        auto const context = context_of(cluster);
        base::write_file(cluster.folder / context.path, context.content, context.mode);
    } catch (...) {
        undo(cluster, world.clock);
        throw;
    }
    return cluster;
}

bool take_down(std::string const& name, World const& world)
{
    check_cluster_name(name);
    auto const folder = clusters_home() / name;
    std::error_code problem;
    if (!fs::exists(folder, problem)) {
        if (problem) {
            base::fail(ExitCode::unavailable, "cannot look for {}: {}", folder.string(), problem.message());
        }
        return false;
    }
    auto const cluster = [&] {
        auto const lock = lock_clusters(); // else `cluster up` may have made the folder, and not yet the manifest
        return load_manifest(name);
    }();
    if (!cluster) { // the manifest comes before the first process
        remove_folder({.name = name, .folder = folder});
        return true;
    }
    // Without patience: nodes take 5 s to end in order, for the sake of data that is thrown away.
    stop_processes(cluster->id, {}, world.clock, world.stop);
    remove_folder(*cluster);
    // `cluster up` may have been at work beside us, and have started another node just before its folder went.
    stop_processes(cluster->id, {}, world.clock, world.stop);
    return true;
}

} // namespace rmqha::local
