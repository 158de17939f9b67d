#include "config/option.hpp"

#include <algorithm>

namespace rmqha::config {

std::vector<Option> const& options()
{
    using enum OptionType;
    static std::string const nodes = "Nodes";
    static std::string const login = "Login";
    static std::string const tls = "TLS";
    static std::string const resilience = "Resilience";
    static std::string const hosts = "Node hosts";
    static std::vector<Option> const table{
        {"node", "HOST[:PORT][,management=PORT][,weight=N]", "cluster node; repeat for more", nodes, text, true},
        {"uri", "URI", "nodes as amqp[s]://user@host:port/vhost; repeat, or separate with commas", nodes, text, true},
        {"vhost", "NAME", "virtual host (default /)", nodes, text},
        {"via", "TUNNEL", "reach the nodes through ssh://[USER@]HOST, socks5://HOST, http://HOST:PORT or kubectl", nodes,
         text},
        {"strategy", "NAME",
         "how to choose a node: round_robin, weighted_round_robin, random, health_based (default), in_order", nodes,
         text},
        {"user", "NAME", "user name (default guest)", login, text},
        {"password_file", "FILE", "file with the password on its first line; - for standard input", login, text},
        {"password_command", "COMMAND", "shell command that prints the password on its first line", login, text},
        {"token_file", "FILE", "file with an OAuth 2 token, instead of a password; - for standard input", login, text},
        {"token_command", "COMMAND", "shell command that prints an OAuth 2 token", login, text},
        {"token_endpoint", "URL", "get OAuth 2 tokens here; user and password are the client's ID and secret", login,
         text},
        {"token_scope", "SCOPES", "scopes to ask the token endpoint for, separated by spaces", login, text},
        {"token_audience", "NAME", "audience to ask the token endpoint for", login, text},
        {"token_cacert", "FILE", "trusted CA certificates for the token endpoint (default: the system's)", login, text},
        {"tls", "", "use TLS for AMQP and the management API; implied by the options below", tls, toggle},
        {"cacert", "FILE", "trusted CA certificates, PEM (default: the system's)", tls, text},
        {"cert", "FILE", "client certificate, PEM; also used to log in if no user or password is given", tls, text},
        {"key", "FILE", "private key of the client certificate, PEM (default: in the certificate's file)", tls, text},
        {"server_name", "NAME", "name expected in the server certificate (default: the host)", tls, text},
        {"insecure", "", "do not verify the server certificate", tls, toggle},
        {"connection_attempts", "N", "rounds over all nodes before giving up; 0 retries forever (default 3)",
         resilience, number},
        {"retry_delay", "DURATION", "pause before the second round; grows, with jitter (default 1s)", resilience,
         duration},
        {"heartbeat", "DURATION", "AMQP heartbeat; 0s disables it (default 30s)", resilience, duration},
        {"connection_timeout", "DURATION", "time limit for each node to answer (default 3s)", resilience, duration},
        {"blocked_timeout", "DURATION", "longest wait while the broker blocks publishing (default 300s)", resilience,
         duration},
        {"deadline", "DURATION",
         "time limit for the whole command (default 10s for queries, none for streams of messages)", resilience,
         duration},
        {"runner.kind", "local|ssh|docker|kubectl",
         "how to reach the nodes' hosts: this host, ssh, docker or kubectl (default: ssh for other hosts)", hosts,
         text},
        {"runner.user", "NAME", "user for ssh (default: from the ssh configuration)", hosts, text},
        {"runner.ssh_config", "FILE", "configuration file for ssh, instead of the user's", hosts, text},
        {"runner.sudo", "", "run commands on the hosts with sudo, which must not ask for a password", hosts, toggle},
        {"runner.service", "NAME", "systemd unit of the broker (default rabbitmq-server)", hosts, text},
        {"runner.start", "COMMAND", "command that starts a node not managed by systemd; see rmqha(1)", hosts, text},
        {"runner.stop", "COMMAND", "command that stops a node not managed by systemd (default: send SIGTERM)", hosts,
         text},
        {"runner.container", "NAME", "container of a node; see rmqha(1) (default: the first part of its host name)",
         hosts, text},
        {"runner.pod", "NAME", "pod of a node, for kubectl (default: the first part of its host name)", hosts, text},
        {"runner.namespace", "NAME", "namespace of the pods (default: from the kubectl configuration)", hosts, text},
        {"runner.context", "NAME", "context of docker or kubectl (default: the one that is current there)", hosts, text},
        {"runner.log_folder", "FOLDER", "directory of the nodes' logs (default: where each node logs)", hosts, text},
        {"runner.home", "FOLDER", "home directory of RabbitMQ's user (default /var/lib/rabbitmq)", hosts,
         text},
    };
    return table;
}

std::vector<Option> const& threshold_options()
{
    using enum OptionType;
    static std::string const group = "Thresholds";
    static std::vector<Option> const table{
        {"thresholds.cluster_health_min", "PERCENT", "lowest score of a healthy cluster (default 80)", group, number},
        {"thresholds.queue_backlog_max", "N", "maximum number of messages in a queue (default 1000)", group, levels},
        {"thresholds.memory_usage_max", "PERCENT",
         "memory use as a percentage of the high watermark, or of a lower container or unit limit (default 85)", group,
         levels},
        {"thresholds.disk_usage_max", "PERCENT",
         "disk alarm limit as a percentage of free space; at 100 the alarm fires (default 90)", group, levels},
        {"thresholds.mirror_sync_delay_max", "DURATION", "longest time a mirror may be unsynchronised (default 300s)",
         group, duration},
        {"thresholds.stuck_after", "DURATION",
         "time without an acknowledgement after which a consumer is stuck (default 15m)", group, duration},
        {"thresholds.message_age_max", "DURATION",
         "maximum age of the message at the head of a classic queue (default: not checked)", group, duration},
        {"silence", "CODE[:OBJECT]", "findings that monitor check, status and serve do not report", group, text, true},
        {"baseline", "FILE", "warnings that monitor check, status, watch, serve and audit count as known", group, text},
        {"read_only", "", "refuse every command that would change the cluster, its messages or its hosts", group,
         toggle},
        {"only_vhost", "VHOST", "limit the commands that span vhosts to these", group, text, true},
    };
    return table;
}

Option const* find_option(std::string_view name)
{
    for (auto const* table : {&options(), &threshold_options()}) {
        auto const found = std::ranges::find(*table, name, &Option::name);
        if (found != table->end()) {
            return &*found;
        }
    }
    return nullptr;
}

std::string flag_name(std::string_view option)
{
    auto name = "--" + std::string(option);
    std::ranges::replace_if(
        name, [](char c) { return c == '_' || c == '.'; }, '-');
    return name;
}

std::string variable_name(std::string_view option)
{
    auto name = "RMQHA_" + std::string(option);
    std::ranges::transform(name, name.begin(), [](char c) {
        return c == '.' || c == '-' ? '_' : static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
    });
    return name;
}

} // namespace rmqha::config
