#include "base/error.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "discovery/reading.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <filesystem>
#include <map>
#include <sstream>

namespace rmqha::discovery {

namespace {

using nlohmann::json;

/// As `docker container inspect` shows it.
class Container {
public:
    explicit Container(json const& inspected) : m_json(&inspected) {}

    std::string name() const { return text_at(*m_json, "/Name").erase(0, 1); }
    std::string project() const { return text_at(*m_json, "/Config/Labels/com.docker.compose.project"); }
    std::string host_name() const { return text_at(*m_json, "/Config/Hostname"); }
    bool is_running() const { return at(*m_json, "/State/Running") == true; }
    bool is_bitnami() const { return variable("BITNAMI_APP_NAME") == "rabbitmq"; }

    /// Images that are built on the official one inherit its variables and its entry point. An application may have
    /// RABBITMQ_VERSION too, and a job the image.
    bool is_broker() const
    {
        std::string command;
        for (auto const* const part : {"/Config/Entrypoint", "/Config/Cmd"}) {
            for (auto const& word : at(*m_json, part)) {
                command += text_at(word, "") + " ";
            }
        }
        auto const has = [&](char const* word) { return command.contains(word); };
        if (has("rabbitmq-server") || has("rabbitmq/run.sh")) {
            return true;
        }
        bool const has_server =
            is_broker_image(text_at(*m_json, "/Config/Image")) || is_bitnami() ||
            (!variable("RABBITMQ_VERSION").empty() && (command.empty() || !variable("RABBITMQ_HOME").empty()));
        bool const has_finished = text_at(*m_json, "/State/Status") == "exited" && !command.empty() &&
                                  published(5672).second == 0 && at(*m_json, "/State/ExitCode") == 0;
        return has_server && !has_finished && !has("rabbitmqadmin") && !has("rabbitmqctl");
    }

    std::string variable(std::string const& name) const
    {
        for (auto const& entry : at(*m_json, "/Config/Env")) {
            if (auto const text = text_at(entry, ""); text.starts_with(name + "=")) {
                return text.substr(name.size() + 1);
            }
        }
        return {};
    }

    std::string node_name() const
    {
        auto name = variable(is_bitnami() ? "RABBITMQ_NODE_NAME" : "RABBITMQ_NODENAME");
        name = !name.empty() ? name : is_bitnami() ? "rabbit@localhost" : "rabbit";
        auto const host = host_name();
        bool const is_long = variable("RABBITMQ_USE_LONGNAME") == "true";
        return name.contains('@') ? name : name + "@" + (is_long ? host : host.substr(0, host.find('.')));
    }

    /// Host and port at which Docker publishes a port; the host is empty for all of them, the port 0 if it does not.
    std::pair<std::string, std::uint16_t> published(std::uint16_t port) const
    {
        if (text_at(*m_json, "/HostConfig/NetworkMode") == "host") {
            return {"", port};
        }
        for (auto const* const table : {"/NetworkSettings/Ports", "/HostConfig/PortBindings"}) {
            auto const& binding = at(*m_json, fmt::format("{}/{}~1tcp/0", table, port));
            if (auto const number = base::parse_integer(text_at(binding, "/HostPort"), 1, UINT16_MAX)) {
                auto const host = text_at(binding, "/HostIp");
                return {host == "0.0.0.0" || host == "::" ? "" : host, static_cast<std::uint16_t>(*number)};
            }
        }
        return {};
    }

    /// Empty while it is stopped.
    std::string own_address() const
    {
        auto const& networks = at(*m_json, "/NetworkSettings/Networks");
        return networks.empty() ? "" : text_at(networks.front(), "/IPAddress");
    }

    /// The file on the host that is mounted there; empty if none is.
    std::filesystem::path source_of(std::string const& destination) const
    {
        for (auto const& mount : at(*m_json, "/Mounts")) {
            if (text_at(mount, "/Destination") == destination) {
                return text_at(mount, "/Source");
            }
        }
        return {};
    }

private:
    json const* m_json;
};

/// By its published ports, at `docker_host`, if AMQP and the management API have such; else by its own address.
config::Node container_node(Container const& container, std::string const& docker_host, Cluster& cluster)
{
    constexpr std::uint16_t k_amqp = 5672;
    constexpr std::uint16_t k_management = 15672;
    constexpr std::uint16_t k_prometheus = 15692;
    auto const [host, port] = container.published(k_amqp);
    auto const management = container.published(k_management).second;
    auto const address = container.own_address();
    if (port != 0 && (management != 0 || address.empty())) {
        auto const metrics = container.published(k_prometheus).second;
        // Without a published port, the default one might be that of another node.
        return {.host = host.empty() ? docker_host : host,
                .port = port,
                .management_port = management,
                .prometheus_port = metrics,
                .name = container.node_name(),
                .prometheus = {.host = metrics == 0 ? address : ""}};
    }
    if (address.empty()) {
        throw base::Error(base::ExitCode::no,
                          fmt::format("container {} is stopped, and publishes no AMQP port", container.name()),
                          "Start it, so that it has an address.");
    }
    cluster.warnings.push_back(
        fmt::format("container {} does not publish both {} and {}: its address {} is used, which "
                    "may change when it restarts",
                    container.name(), k_amqp, k_management, address));
    return {.host = address, .name = container.node_name()};
}

/// What runner.container must be for all nodes; empty if no pattern fits.
std::string container_pattern(std::vector<Container> const& containers)
{
    auto const host_of = [](Container const& one) { return one.node_name().substr(one.node_name().find('@') + 1); };
    auto first = containers.front().name();
    if (containers.size() == 1) {
        return first;
    }
    auto const host = host_of(containers.front());
    for (auto i = first.find(host); !host.empty() && i != std::string::npos; i = first.find(host, i + 1)) {
        auto const around = [&](std::string const& middle) {
            return std::string(first).replace(i, host.size(), middle);
        };
        if (std::ranges::all_of(containers, [&](Container const& one) { return one.name() == around(host_of(one)); })) {
            return around("{host}");
        }
    }
    return {};
}

config::Values container_login(Container const& container, std::string const& context)
{
    // That of `cluster init compose`.
    if (auto const conf = container.source_of("/run/secrets/administrator"); !conf.empty()) {
        return {{"user", {"admin"}}, {"password_file", {(conf.parent_path() / "password").string()}}};
    }
    // Bitnami's image reads the usual variables when its own are not set.
    auto const variable = [&](std::string const& bitnami, std::string const& usual) {
        return container.is_bitnami() && !container.variable(bitnami).empty() ? bitnami : usual;
    };
    auto const password = variable("RABBITMQ_PASSWORD", "RABBITMQ_DEFAULT_PASS");
    auto const user = container.variable(variable("RABBITMQ_USERNAME", "RABBITMQ_DEFAULT_USER"));
    if (container.variable(password).empty()) {
        if (user.empty() && container.is_bitnami()) {
            return {{"user", {"user"}}};
        }
        return user.empty() ? config::Values{} : config::Values{{"user", {user}}};
    }
    // Unlike `docker exec`, this works while the container is stopped.
    std::vector<std::string> const inspect{"docker",
                                           "--context",
                                           context,
                                           "container",
                                           "inspect",
                                           "-f",
                                           "{{range .Config.Env}}{{println .}}{{end}}",
                                           container.name()};
    auto const* const default_user = container.is_bitnami() ? "user" : "guest";
    return {{"user", {user.empty() ? default_user : user}},
            {"password_command", {fmt::format("{} | sed -n s/^{}=//p", base::shell_line(inspect), password)}}};
}

json inspected_containers(std::string const& context, Tool const& tool)
{
    std::vector<std::string> inspect{"docker", "--context", context, "container", "inspect"};
    auto const words = inspect.size();
    std::istringstream ids(tool({"docker", "--context", context, "ps", "--all", "--quiet"}));
    inspect.insert(inspect.end(), std::istream_iterator<std::string>(ids), {});
    return inspect.size() == words ? json::array() : json_from(tool, inspect);
}

/// By the name of their project, or their own. Without a name, only clusters that run are found.
std::pair<std::string, std::vector<Container>> chosen_containers(json const& inspected, Search const& search,
                                                                 std::string const& context)
{
    std::map<std::string, std::vector<Container>> groups;
    for (auto const& one : inspected) {
        if (Container const container(one); container.is_broker()) {
            groups[container.project().empty() ? container.name() : container.project()].push_back(container);
        }
    }
    std::vector<std::string> all;
    std::vector<std::string> found;
    for (auto& [name, containers] : groups) {
        std::ranges::sort(containers, {}, &Container::name);
        all.push_back(name);
        if (search.name.empty()
                ? std::ranges::any_of(containers, &Container::is_running)
                : name == search.name || std::ranges::count(containers, search.name, &Container::name) > 0) {
            found.push_back(name);
        }
    }
    require_one(found, all, search, fmt::format(R"(Docker context "{}")", context));
    return *groups.find(found.front());
}

} // namespace

Cluster find_in_docker(Search const& search, Tool const& tool)
{
    constexpr std::string_view k_tcp = "tcp://";
    std::vector<std::string> describe{"docker", "context", "inspect"};
    describe.insert(describe.end(), search.context.empty() ? 0 : 1, search.context);
    auto const described = json_from(tool, describe);
    auto const context = text_at(described, "/0/Name");
    auto const daemon = text_at(described, "/0/Endpoints/docker/Host");
    auto const inspected = inspected_containers(context, tool);
    auto const [name, containers] = chosen_containers(inspected, search, context);
    auto const& first = containers.front();
    Cluster cluster{.name = name,
                    .description =
                        fmt::format(R"({} "{}" of Docker context "{}")",
                                    first.project().empty() ? "container" : "Compose project", name, context),
                    .place = {{"runner.kind", {"docker"}}, {"runner.context", {context}}},
                    .login = container_login(first, context)};
    auto const host =
        daemon.starts_with(k_tcp) ? daemon.substr(k_tcp.size(), daemon.rfind(':') - k_tcp.size()) : "127.0.0.1";
    for (auto const& container : containers) {
        cluster.nodes.push_back(container_node(container, host, cluster));
    }
    if (daemon.starts_with("ssh://")) {
        cluster.access["via"] = {daemon};
    }
    if (auto const pattern = container_pattern(containers); !pattern.empty()) {
        cluster.access["runner.container"] = {pattern};
    } else {
        cluster.warnings.emplace_back("the containers are not named after their nodes: commands that start, stop or "
                                      "diagnose nodes may need runner.container; see rmqha(1)");
    }
    if (first.is_bitnami()) {
        cluster.access["runner.home"] = {"/opt/bitnami/rabbitmq/.rabbitmq"};
    }
    return cluster;
}

} // namespace rmqha::discovery
