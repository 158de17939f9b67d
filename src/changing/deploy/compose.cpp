#include "deploy/broker_conf.hpp"
#include "deploy/deploy.hpp"
#include "deploy/template.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace rmqha::deploy {
namespace {

constexpr std::string_view k_compose = R"(# %name%: RabbitMQ %series% on %count% nodes, for Docker Compose.
# All nodes run on this host and are lost with it: this is for development and tests, not for production.
#
#     docker compose up -d

x-node: &node
  image: rabbitmq:%series%-management
  restart: unless-stopped
  # A node takes its time to hand over its queues. Docker would kill it after 10 seconds.
  stop_grace_period: 5m
  mem_limit: %memory%m
  # Every connection and every queue needs file descriptors.
  ulimits:
    nofile: 65536
  # RabbitMQ's user may not read the secrets on this host, and Erlang wants a cookie that only its owner can read. So root
  # copies them; then the image starts RabbitMQ as its own user.
  entrypoint:
    - bash
    - -ec
    - |
      install -o rabbitmq -g rabbitmq -m 400 /run/secrets/cookie /var/lib/rabbitmq/.erlang.cookie
      install -o rabbitmq -g rabbitmq -m 400 /run/secrets/administrator /etc/rabbitmq/conf.d/20-administrator.conf
      exec docker-entrypoint.sh rabbitmq-server
  secrets: [cookie, administrator]
  # Checking the port costs nothing. rabbitmq-diagnostics would start an Erlang VM each time.
  healthcheck:
    test: [CMD, bash, -c, "</dev/tcp/127.0.0.1/5672"]
    interval: 10s
    timeout: 5s
    retries: 3
    start_period: 2m

services:
  # No depends_on: after all nodes were stopped, each may have to wait for any other.
  %nodes%
  %monitor%

volumes:
  %volumes%

secrets:
  cookie:
    file: secrets/cookie
  administrator:
    file: secrets/administrator.conf
  %monitor_secret%
)";

// The node's name, and with it the folder of its data, comes from the host name: it must not change.
constexpr std::string_view k_node = R"(%host%:
  <<: *node
  hostname: %host%
  container_name: %host%
  ports:
    - "127.0.0.1:%amqp%:5672"
    - "127.0.0.1:%management%:15672"
    - "127.0.0.1:%metrics%:15692"
  volumes:
    - %host%:/var/lib/rabbitmq
    - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
    - ./enabled_plugins:/etc/rabbitmq/enabled_plugins:ro
)";

constexpr std::string_view k_monitor_service = R"(
# Metrics of the whole cluster for Prometheus, at http://127.0.0.1:15693/metrics
monitor:
  image: %image%
  restart: unless-stopped
  # The secret keeps the owner and mode that it has on this host: only root can read it, and may do nothing else.
  user: "0"
  cap_drop: [ALL]
  cap_add: [DAC_OVERRIDE]
  security_opt: ["no-new-privileges:true"]
  command: [monitor, serve, --listen, "0.0.0.0:15693"]
  environment:
    RMQHA_NODE: "%hosts%"
    RMQHA_USER: admin
    RMQHA_PASSWORD_FILE: /run/secrets/password
  secrets: [password]
  ports:
    - "127.0.0.1:15693:15693"
)";

/// For rmqha on the same host.
constexpr std::string_view k_context = R"(# rmqha --config rmqha.toml monitor status
current = "%name%"
[contexts.%name%]
user = "admin"
password_file = "secrets/password"
%nodes%
[contexts.%name%.runner] # how "rmqha failover recover" and others reach the nodes
kind = "docker"
%context%
)";

constexpr std::string_view k_context_node = R"([[contexts.%name%.nodes]]
host = "127.0.0.1"
port = %amqp%
management_port = %management%
prometheus_port = %metrics%
name = "rabbit@%host%"
)";

std::string joined_parts(std::vector<std::string> const& parts)
{
    return without_last_line_end(fmt::format("{}", fmt::join(parts, "")));
}

} // namespace

std::vector<std::string> compose_hosts(std::string const& name, int nodes)
{
    std::vector<std::string> hosts;
    hosts.reserve(static_cast<std::size_t>(nodes));
    for (int i = 1; i <= nodes; ++i) {
        hosts.push_back(fmt::format("{}-{}", name, i));
    }
    return hosts;
}

std::vector<File> files_of(Compose const& wanted, Secrets const& secrets)
{
    auto const& cluster = wanted.cluster;
    std::vector<std::string> services;
    std::vector<std::string> volumes;
    std::vector<std::string> context_nodes;
    for (std::size_t i = 0; i < cluster.hosts.size(); ++i) {
        Values const values{{"name", cluster.name},
                            {"host", cluster.hosts[i]},
                            {"amqp", std::to_string(5672 + i)},
                            {"management", std::to_string(15672 + i)},
                            {"metrics", std::to_string(15700 + i)}};
        services.push_back(filled(k_node, values));
        volumes.push_back(cluster.hosts[i] + ":\n");
        context_nodes.push_back(filled(k_context_node, values));
    }
    bool const monitored = !wanted.monitor_image.empty();
    auto const monitor = filled(k_monitor_service, {{"image", wanted.monitor_image},
                                                    {"hosts", fmt::format("{}", fmt::join(cluster.hosts, " "))}});
    return {{"compose.yaml",
             filled(k_compose, {{"name", cluster.name},
                                {"series", to_string(cluster.series)},
                                {"count", std::to_string(cluster.hosts.size())},
                                {"memory", std::to_string(cluster.memory.value_or(0) / k_mebibyte)},
                                {"nodes", joined_parts(services)},
                                {"monitor", monitored ? joined_parts({monitor}) : ""},
                                {"volumes", joined_parts(volumes)},
                                {"monitor_secret", monitored ? "password:\n  file: secrets/password" : ""}})},
            {"rabbitmq.conf", broker_conf(cluster)},
            {"enabled_plugins", enabled_plugins(cluster)},
            {"rmqha.toml", filled(k_context, {{"name", cluster.name},
                                              {"nodes", joined_parts(context_nodes)},
                                              {"context", context_setting(wanted.tool_context)}})},
            {"secrets/cookie", secrets.cookie, 0600},
            {"secrets/administrator.conf", administrator_conf(secrets), 0600},
            {"secrets/password", secrets.password + "\n", 0600}};
}

} // namespace rmqha::deploy
