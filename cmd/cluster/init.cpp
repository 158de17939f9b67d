#include "cmd/cluster/init.hpp"

#include "cmd/cli/embedded.hpp"
#include "cmd/cluster/commands.hpp"
#include "cmd/cluster/deployment.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "base/random.hpp"
#include "base/shell.hpp"
#include "base/spelling.hpp"
#include "config/configuration.hpp"
#include "deploy/deploy.hpp"
#include "deploy/names.hpp"
#include "deploy/template.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

namespace rmqha::cmd {
namespace {

using base::Error;
using base::ExitCode;

/// The first series whose rabbitmq.conf takes all that is written here.
release::Series oldest_series()
{
    return std::ranges::find_if(release::releases(),
                                [](release::Release const& one) {
                                    return has(release::Version{one.series}, release::Feature::leader_locator_setting);
                                })
        ->series;
}

release::Series series_wanted(std::string const& text)
{
    auto const all = release::releases();
    if (text.empty()) {
        return all.back().series;
    }
    auto const version = release::parse_version(text);
    if (!version || version->patch || release::find_release(version->series) == nullptr ||
        version->series < oldest_series()) {
        throw Error(ExitCode::usage,
                    fmt::format("--release \"{}\": not a release series from {} to {}", text,
                                to_string(oldest_series()), to_string(all.back().series)),
                    version && version->patch ? "Leave out the patch number: the newest patch is installed." : "");
    }
    return version->series;
}

/// Erlang finds the nodes by these names. An address would make another one.
std::vector<std::string> const& hosts_wanted(InitOptions const& options)
{
    for (auto const& host : options.hosts) {
        deploy::require_name("host", host, ".");
        if (host.find_first_not_of("0123456789.") == std::string::npos) {
            throw Error(ExitCode::usage, fmt::format("host \"{}\": an address, not a host name", host),
                        "Nodes are called by their host names, which all hosts must resolve.");
        }
        if (std::ranges::count(options.hosts, host) > 1) {
            throw Error(ExitCode::usage, fmt::format("host \"{}\": given twice", host));
        }
    }
    return options.hosts;
}

ExitCode init_compose(Context& context, InitOptions const& options)
{
    require_image(options.monitor_image);
    deploy::Compose wanted{.cluster = cluster_wanted(options, deploy::compose_hosts(options.name, options.nodes)),
                           .monitor_image = options.monitor_image,
                           .tool_context = tool_context(context, options)};
    set_memory(wanted.cluster);
    std::vector<std::string> next{tool_in("docker", wanted.tool_context) + " compose up -d"};
    if (wanted.tool_context.empty()) {
        next.push_back(pin_command(options, "docker context inspect -f '{{.Name}}'"));
    }
    next.emplace_back("rmqha --config rmqha.toml monitor status");
    return write_deployment(
        context, options.deployment,
        {.name = options.name,
         .files = files_of(wanted, new_secrets()),
         .notes = {deploy::survival(options.nodes), "All of them run on this host, and are lost with it."},
         .next = next});
}

ExitCode init_systemd(Context& context, InitOptions const& options)
{
    auto const cluster = cluster_wanted(options, hosts_wanted(options));
    auto const is_long = [](std::string const& host) { return host.contains('.'); };
    if (std::ranges::any_of(cluster.hosts, is_long) && !std::ranges::all_of(cluster.hosts, is_long)) {
        throw Error(ExitCode::usage, "some host names have a domain, and some do not",
                    "Erlang nodes with long and with short names cannot connect. Give all names in the same form.");
    }
    return write_deployment(
        context, options.deployment,
        {.name = options.name,
         .files = files_for_systemd(cluster, new_secrets()),
         .notes = {deploy::survival(static_cast<int>(cluster.hosts.size())),
                   fmt::format("The files are for RabbitMQ {}; for an older release, give --release.",
                               to_string(cluster.series))},
         .next = {fmt::format("scp -r . root@{}:{}   # and to the other hosts", cluster.hosts.front(), options.name),
                  fmt::format("ssh root@{0} ./{1}/install {0}", cluster.hosts.front(), options.name)}});
}

ExitCode init_haproxy(Context& context, InitOptions const& options)
{
    return write_deployment(context, options.deployment,
                            {.name = options.name,
                             .files = {deploy::haproxy_file(haproxy_example(), hosts_wanted(options))},
                             .notes = {},
                             .next = {"haproxy -c -f haproxy.cfg",
                                      base::command("rmqha monitor serve --agent-listen 127.0.0.1:15694").text()}});
}

ExitCode init_firewall(Context& context, InitOptions const& options)
{
    return write_deployment(
        context, options.deployment,
        {.name = options.name,
         .files = {deploy::firewall_file(
             {.nodes = options.hosts, .clients = options.clients, .operators = options.operators})},
         .notes = {"Streams replicate over ports 6000 to 6500. Other services there, such as Redis,",
                   "are cut off too: the file says how to narrow the range."},
         .next = {"nft -c -f rabbitmq.nft   # check it", "nft -f rabbitmq.nft      # on each node"}});
}

using Options = std::shared_ptr<InitOptions>;
using InitRun = ExitCode (*)(Context&, InitOptions const&);

struct Target {
    Command command;
    Options options;

    Target(Command init, std::string const& name, std::string const& help, InitRun run, Need needs = Need::json)
        : command(init.add_command(name, help)), options(std::make_shared<InitOptions>())
    {
        command.set_action({needs, Effect::writes_files, Scope::local}, run, options);
        command.add_text("-o,--output", options->deployment.folder, "DIR",
                         "Directory for the files (default: the name of the cluster); - prints a single file");
        command.add_flag("--force", options->deployment.force,
                         "Replace files that were changed; secrets are always kept");
        command.unused_if({"--force", "--format"}, with_value(command.option("--output"), {"-"}),
                          "--output - prints the file itself");
    }

    void add_broker() const
    {
        command.add_text("--name", options->name, "NAME", "Name of the cluster (default rabbitmq)");
        command.add_text("--release", options->release, "SERIES",
                         fmt::format("RabbitMQ release series, {0} to {1} (default {1})", to_string(oldest_series()),
                                     to_string(release::releases().back().series)));
        command
            .add_text("--plugins", options->plugins, "A,B",
                      "Plugins besides rabbitmq_management and rabbitmq_prometheus")
            .delimiter(',');
    }
    void add_nodes() const
    {
        command.add_number("--nodes", options->nodes, {.low = 1, .high = 9}, "Number of nodes, 1 to 9 (default 3)");
        command.add_size("--memory", options->memory, "Memory limit of each node (default 4GiB)");
    }
    void add_pods() const
    {
        add_nodes();
        command.add_text("--namespace", options->name_space, "NAME", "Namespace (default: default)");
        command.add_size("--disk", options->disk, "Volume of each node (default 20GiB)");
        command.add_text("--storage-class", options->storage_class, "NAME",
                         "Storage class (default: that of the Kubernetes cluster)");
        command
            .add_text("--zones", options->zones, "A,B,C",
                      "Spread the nodes evenly over these zones, and say which losses they survive")
            .delimiter(',');
    }
    void add_monitor() const
    {
        command.add_text("--monitor-image", options->monitor_image, "IMAGE",
                         "Also run \"rmqha monitor serve\", from this image");
    }
    void add_hosts(char const* metavar, char const* help) const
    {
        command.add_text("host", options->hosts, metavar, help).required();
    }
};

} // namespace

deploy::Cluster cluster_wanted(InitOptions const& options, std::vector<std::string> hosts)
{
    deploy::require_name("--name", options.name);
    for (auto const& plugin : options.plugins) {
        deploy::require_name("--plugins", plugin, "_");
    }
    return {.name = options.name,
            .series = series_wanted(options.release),
            .hosts = std::move(hosts),
            .plugins = options.plugins,
            .memory = options.memory};
}

void set_memory(deploy::Cluster& cluster)
{
    constexpr std::uint64_t k_usual = 4096 * deploy::k_mebibyte;
    constexpr std::uint64_t k_least = 512 * deploy::k_mebibyte;
    cluster.memory = cluster.memory.value_or(k_usual);
    if (*cluster.memory < k_least) {
        throw Error(ExitCode::usage, "--memory: RabbitMQ needs at least 512MiB");
    }
}

deploy::Secrets new_secrets()
{
    constexpr int k_cookie_length = 32;
    constexpr int k_password_length = 24;
    return {.cookie = base::random_word(k_cookie_length), .password = base::random_word(k_password_length)};
}

void require_image(std::string const& image)
{
    if (!image.empty() &&
        image.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./:@") !=
            std::string::npos) {
        throw Error(ExitCode::usage, fmt::format("--monitor-image \"{}\": not the name of an image", image));
    }
}

std::optional<std::string> earlier_file(InitOptions const& options, char const* name)
{
    return base::read_file(folder_of(options.deployment, options.name) / name, ExitCode::unavailable);
}

std::string tool_context(Context& context, InitOptions const& options)
{
    auto name = context.configuration().text("runner.context");
    if (name.find_first_of("\"\\\n") != std::string::npos) {
        throw Error(ExitCode::usage, fmt::format("--runner-context \"{}\": not the name of a context", name));
    }
    return name.empty() ? deploy::value_after(earlier_file(options, "rmqha.toml").value_or(""), "\ncontext = ") : name;
}

std::string tool_in(char const* tool, std::string const& tool_context)
{
    return tool_context.empty() ? tool : fmt::format("{} --context {}", tool, base::shell_word(tool_context));
}

std::string pin_command(InitOptions const& options, char const* current)
{
    return fmt::format("rmqha --config rmqha.toml context set {} runner.context=\"$({})\"", options.name, current);
}

void add_cluster_init(Command cluster)
{
    auto const init =
        cluster.add_command("init", "Write the files that deploy a cluster, each setting with its reason");

    Target const compose(init, "compose", "Docker Compose: all nodes on one host, for development and tests",
                         init_compose, Need::json | Need::hosts);
    compose.add_broker();
    compose.add_nodes();
    compose.add_monitor();
    compose.command.set_examples({{"rmqha cluster init compose --name dev", "then: cd dev && docker compose up -d"}});

    Target const kubernetes(init, "kubernetes", "Kubernetes, without an operator", init_kubernetes,
                            Need::json | Need::hosts);
    kubernetes.add_broker();
    kubernetes.add_pods();
    kubernetes.add_monitor();
    kubernetes.command.set_examples(
        {{"rmqha cluster init kubernetes --zones eu-1a,eu-1b,eu-1c", "a node in each zone"}});

    Target const by_operator(init, "operator", "Kubernetes with RabbitMQ's Cluster Operator", init_operator);
    by_operator.add_broker();
    by_operator.add_pods();
    by_operator.command.set_examples(
        {{"rmqha cluster init operator --name mq -o - | kubectl apply -f -", "deploy it at once"}});

    Target const systemd(init, "systemd", "Hosts with the package rabbitmq-server", init_systemd);
    systemd.add_broker();
    systemd.command.add_size("--memory", systemd.options->memory,
                             "Memory limit of each node (default: 60% of the host's)");
    systemd.add_hosts("HOST", "Host name of a node; repeat for more");
    systemd.command.set_examples(
        {{"rmqha cluster init systemd rabbit1 rabbit2 rabbit3", "then run rabbitmq/install on each"}});

    Target const haproxy(init, "haproxy", "HAProxy in front of a cluster", init_haproxy);
    haproxy.add_hosts("HOST", "Host name of a node; repeat for more");
    haproxy.command.set_examples(
        {{"rmqha cluster init haproxy rabbit1 rabbit2 rabbit3 -o - > haproxy.cfg", "one file"}});

    Target const firewall(init, "firewall", "Rules for nftables: who may reach RabbitMQ's ports", init_firewall);
    firewall.add_hosts("ADDRESS", "IP address of a node, or a network; repeat for more");
    firewall.command
        .add_text("--clients", firewall.options->clients, "ADDRESS,NETWORK",
                  "Who may connect with AMQP and other protocols (default: everybody)")
        .delimiter(',');
    firewall.command
        .add_text("--operators", firewall.options->operators, "ADDRESS,NETWORK",
                  "Who may use the management API and read metrics, besides the nodes")
        .delimiter(',');
    firewall.command.set_examples(
        {{"rmqha cluster init firewall 10.0.0.1 10.0.0.2 10.0.0.3 --operators 10.0.9.0/24", "clients from anywhere"}});
}

} // namespace rmqha::cmd
