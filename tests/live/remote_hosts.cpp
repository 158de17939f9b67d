#include "live/remote_hosts.hpp"

#include "base/file.hpp"
#include "base/shell.hpp"
#include "config/node.hpp"
#include "local/plan.hpp"
#include "support/brokers.hpp"

#include <fmt/format.h>

namespace rmqha::test {

namespace {

// As systemd's, for what rmqha asks of it.
constexpr char const* k_systemctl = R"sh(
pid() {
    "$rmqha" cluster status --name "$cluster" --format json | tr -d ' \n' | tr '}' '\n' |
        sed -n "s/.*\"name\":\"$node@localhost\".*\"pid\":\([0-9]*\).*/\1/p"
}
act() { exec "$rmqha" cluster "$@" --name "$cluster" "$node"; }
case "$*" in
"start --no-block rabbitmq-server") [ -n "$(pid)" ] || act restart --no-wait ;;
"stop rabbitmq-server") act stop ;;
"kill --signal=KILL rabbitmq-server") act kill ;;
"kill --signal=STOP rabbitmq-server") act pause ;;
"kill --signal=CONT rabbitmq-server") act resume ;;
"show --property=MainPID"*" rabbitmq-server") pid=$(pid) && echo "MainPID=${pid:-0}" ;;
*) echo "systemctl: not known here: $*" >&2 && exit 64 ;;
esac
)sh";

constexpr char const* k_sudo = R"sh(
[ "$1" = -n ] && shift
exec unshare --mount --propagation private sh -c '
    mount --bind "$1" /var/lib/rabbitmq && mount --bind "$2" /etc/rabbitmq && shift 2 && exec "$@"
' sh "$folder/home/$node" "$etc" "$@"
)sh";

} // namespace

RemoteHosts::RemoteHosts(std::vector<local::LocalCluster> clusters)
    : m_clusters(std::move(clusters)), m_server(m_folder.path().string())
{
    std::string hosts;
    for (auto const& cluster : m_clusters) {
        for (auto const& node : cluster.nodes) {
            auto const etc = m_folder / fmt::format("etc{}", node.number);
            auto const settings = cluster.folder / local::settings_folder_of(node);
            std::filesystem::create_directories(etc);
            std::filesystem::create_directories(settings);
            std::filesystem::create_directory_symlink(settings, etc / "conf.d");
            std::error_code exists; // from an earlier test
            std::filesystem::create_directory_symlink(
                cluster.folder / "data", cluster.folder / fmt::format("home/rabbit{}/mnesia", node.number), exists);
            hosts += fmt::format("mq{}) cluster={} folder={} ;;\n", node.number, cluster.name,
                                 base::shell_word(cluster.folder));
        }
    }
    auto const start = fmt::format("#!/bin/sh\nexport XDG_STATE_HOME={} XDG_CONFIG_HOME=/nowhere\n"
                                   "rmqha={} number=${{RMQHA_TEST_HOST#mq}}\nnode=rabbit$number\n"
                                   "case $RMQHA_TEST_HOST in\n{}esac\n",
                                   base::shell_word(base::environment("XDG_STATE_HOME").value_or("")),
                                   base::shell_word(rmqha_binary()), hosts);
    auto const add = [&](std::string const& name, std::string const& script) {
        base::write_file(m_folder / name, start + script, 0700);
    };
    add("systemctl", k_systemctl);
    add("sudo", fmt::format("etc={}/etc$number\n{}", base::shell_word(m_folder.path()), k_sudo));
    for (auto const* const tool :
         {"rabbitmqctl", "rabbitmq-queues", "rabbitmq-upgrade", "rabbitmq-diagnostics", "rabbitmq-plugins"}) {
        add(tool, fmt::format("exec \"$rmqha\" cluster ctl --name \"$cluster\" \"$node\" -- {} \"$@\"\n", tool));
    }
}

std::vector<std::string> RemoteHosts::options(int gone) const
{
    std::string hosts;
    std::vector<std::string> options{"--runner-sudo", "--user", local::k_user};
    for (auto const& cluster : m_clusters) {
        for (auto const& node : cluster.nodes) {
            auto const host = fmt::format("mq{}", node.number);
            hosts += fmt::format("Host {0}\nSetEnv RMQHA_TEST_HOST={0}\n{1}", host,
                                 node.number == gone ? "ProxyCommand false\n" : "");
            options.insert(options.end(), {"--node", config::to_text({.host = "127.0.0.1",
                                                                      .port = node.ports.amqp,
                                                                      .management_port = node.ports.management,
                                                                      .prometheus_port = node.ports.prometheus,
                                                                      .name = node.name,
                                                                      .ssh = host})});
        }
    }
    auto const& folder = m_clusters.front().folder;
    for (auto const& word :
         {std::string("--runner-ssh-config"), m_server.client_configuration(hosts), std::string("--runner-log-folder"),
          (folder / "log").string(), std::string("--password-file"), (folder / local::k_password_file).string()}) {
        options.push_back(word);
    }
    return options;
}

} // namespace rmqha::test
