#include "deploy/broker_conf.hpp"
#include "deploy/deploy.hpp"
#include "deploy/template.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::deploy {
namespace {

constexpr std::string_view k_install = R"sh(#!/bin/sh
# Makes this host a node of the cluster %name%. Install the package rabbitmq-server (RabbitMQ %series%) on each host, copy this
# folder there, and run this script as root, with the name of the host if that is not its host name:
#
#     install [--discard-data] [%choices%]
#
# The order does not matter: nodes that start later join the others. Run it again to install changed settings; they take effect
# when the node restarts (rmqha cluster rolling-restart).
set -eu
umask 022
cd "$(dirname "$0")"
home=/var/lib/rabbitmq

discard=
names="$(hostname) $(hostname -s) $(hostname -f 2>/dev/null || true)"
for word; do
    if [ "$word" = --discard-data ]; then discard=yes; else names=$word; fi
done
# The nodes look for each other by these names. One that is called otherwise would start a cluster of its own.
host=
for listed in %hosts%; do
    case " $names " in *" $listed "*) host=$listed ;; esac
done
if [ -z "$host" ]; then
    echo "$0: ${names%% *} is none of the hosts of this cluster: %hosts%" >&2
    echo "Say which one this is: $0 HOST" >&2
    exit 1
fi

installed=$(rabbitmqctl version | tail -n 1)
if [ "$(printf '%s\n' %series% "$installed" | sort -V | head -n 1)" != %series% ]; then
    echo "$0: these files are for RabbitMQ %series% or later, and this host has ${installed:-none}" >&2
    echo "Write them for that release: rmqha cluster init systemd --release $(echo "${installed:-%series%}" | cut -d. -f1,2) %hosts%" >&2
    exit 1
fi

new=yes
if cmp -s cookie "$home/.erlang.cookie" && [ -d "$home/mnesia/rabbit@$host" ]; then
    new=
elif [ -n "$(ls -A "$home/mnesia" 2>/dev/null)" ] && [ -z "$discard" ]; then
    # Packages start a node as soon as they are installed. One that has data does not look for peers.
    echo "$0: RabbitMQ has run on this host before, and its data would be lost: $home/mnesia" >&2
    echo "If you do not need it: $0 --discard-data $host" >&2
    exit 1
fi

if [ -n "$new" ]; then
    systemctl stop rabbitmq-server
    rm -rf "$home/mnesia"
    install -o rabbitmq -g rabbitmq -m 400 cookie "$home/.erlang.cookie"
fi
install -d /etc/rabbitmq/conf.d /etc/systemd/system/rabbitmq-server.service.d
install -m 644 rabbitmq.conf enabled_plugins /etc/rabbitmq/
%environment%
touch /etc/rabbitmq/rabbitmq-env.conf
chmod 644 /etc/rabbitmq/rabbitmq-env.conf
sed -i -e '/^\(RABBITMQ_\)\{0,1\}NODENAME=/d' -e '$a\' /etc/rabbitmq/rabbitmq-env.conf
echo "NODENAME=rabbit@$host" >>/etc/rabbitmq/rabbitmq-env.conf
install -o root -g rabbitmq -m 640 administrator.conf /etc/rabbitmq/conf.d/20-administrator.conf
install -m 644 service.conf /etc/systemd/system/rabbitmq-server.service.d/%name%.conf
systemctl daemon-reload
systemctl enable rabbitmq-server
if [ -n "$new" ]; then
    systemctl start rabbitmq-server
fi
)sh";

constexpr std::string_view k_service = R"(# Adds to the unit that the package installs.
[Service]
# After a power failure a node may wait long for the others, and is not ready until then.
TimeoutStartSec=1h
# Every connection and every queue needs file descriptors.
LimitNOFILE=200000
Restart=on-failure
RestartSec=10s
)";

} // namespace

std::vector<File> files_for_systemd(Cluster const& cluster, Secrets const& secrets)
{
    // Erlang takes a name with dots only when all nodes use long names.
    bool const long_names = std::ranges::any_of(cluster.hosts, [](auto const& host) { return host.contains('.'); });
    std::vector<File> files{
        {"install",
         filled(k_install, {{"name", cluster.name},
                            {"series", to_string(cluster.series)},
                            {"hosts", fmt::format("{}", fmt::join(cluster.hosts, " "))},
                            {"choices", fmt::format("{}", fmt::join(cluster.hosts, " | "))},
                            {"environment", long_names ? "install -m 644 rabbitmq-env.conf /etc/rabbitmq/" : ""}}),
         0755},
        {"rabbitmq.conf", broker_conf(cluster)},
        {"enabled_plugins", enabled_plugins(cluster)},
        {"service.conf", std::string(k_service)},
        {"cookie", secrets.cookie, 0600},
        {"administrator.conf", administrator_conf(secrets), 0600},
    };
    if (long_names) {
        files.push_back({"rabbitmq-env.conf", "# The nodes are called by their full host names: rabbit@HOST.DOMAIN\n"
                                              "USE_LONGNAME=true\n"});
    }
    return files;
}

File haproxy_file(std::string_view example, std::vector<std::string> const& hosts)
{
    constexpr std::string_view k_server = "    server ";
    std::string text;
    bool listed = false;
    while (!example.empty()) {
        auto const end = std::min(example.find('\n'), example.size() - 1) + 1;
        auto const line = example.substr(0, end);
        example.remove_prefix(end);
        if (!line.starts_with(k_server)) {
            text += line;
        } else if (!listed) {
            listed = true;
            for (auto const& host : hosts) {
                text += fmt::format("{0}{1} {1}:5672 agent-send \"rabbit@{1}\\n\"\n", k_server, host);
            }
        }
    }
    return {"haproxy.cfg", text};
}

} // namespace rmqha::deploy
