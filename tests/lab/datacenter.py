"""Clusters on the hosts of hosts.py, and an operator who reaches them by ssh."""
import json
from pathlib import Path

from lab.hosts import OPERATOR, Server
from lab.program import ANY, Program
from lab.wait import wait_until
from lab.witness import quoted

PASSWORD = "guides-secret"


class Datacenter:
    """The operator's host, with rmqha installed, and the servers that a test adds."""

    def __init__(self, network, program):
        self.network = network
        self.variables = {}  # of the reader's shell
        network.shared.add(Path(program).parent)
        self.operator = network.add_host("operator")
        self.operator.run('install "$PROGRAM" /usr/local/bin/rmqha', PROGRAM=program)
        self.rmqha = Program(*self.operator.argv(["rmqha"], OPERATOR))

    def as_operator(self, script):
        return self.operator.run(script, OPERATOR)

    def api(self, host, method, path, body=None):
        data = "--data-binary @-" if body is not None else ""
        answer = self.operator.run(f"curl -fsS -u ops:{PASSWORD} -H content-type:application/json -X {method} {data} "
                                   f"'http://{host}:15672/api/{path}'", stdin=json.dumps(body))
        return json.loads(answer) if answer else None

    def start_cluster(self, name, hosts, version, *, upgrades=(), plugins=(), conf=(), start=Server.start_broker):
        """A running cluster with the administrator ops, whose password is in the operator's file ops.password. Returns
        its servers. `conf`: lines of rabbitmq.conf, in place of the one for pause_minority."""
        settings = [f"cluster_name = {name}", "default_user = ops", f"default_pass = {PASSWORD}",
                    *(conf or ["cluster_partition_handling = pause_minority"]),
                    "cluster_formation.peer_discovery_backend = classic_config",
                    *(f"cluster_formation.classic_config.nodes.{i} = rabbit@{host}" for i, host in enumerate(hosts, 1))]
        servers = [self.network.add_server(host, version, upgrades) for host in hosts]
        plugins = ",".join(["rabbitmq_management", "rabbitmq_prometheus", *plugins])
        for server in servers:
            server.write("/etc/rabbitmq/rabbitmq.conf", "\n".join(settings) + "\n")
            server.write("/etc/rabbitmq/enabled_plugins", f"[{plugins}].\n")
            server.set_cookie(name + "cookie")
            start(server)
        for host in hosts:
            wait_until(f"{host} sees all nodes of {name}", lambda host=host: self.running_nodes(host) == len(hosts))
        self.as_operator(f"umask 077; echo {PASSWORD} >ops.password")
        return servers

    def install(self, *hosts, version):
        """As Debian's package leaves a host: a node runs, alone and without plugins."""
        servers = [self.network.add_server(host, version) for host in hosts]
        for server in servers:
            server.run("systemctl enable rabbitmq-server")
            server.start_broker()
        for server in servers:
            server.await_listener(5672)

    def hide_behind_bastion(self, servers):
        """From now on the operator has no route to them. Returns the host bastion."""
        bastion = self.network.add_host("bastion")
        self.open_gateways(bastion)
        for server in servers:
            self.operator.run(f"ip route add unreachable {server.address}")
        return bastion

    def open_gateways(self, host):
        """sshd, and a SOCKS proxy on port 1080."""
        host.run("systemctl restart ssh; microsocks >/dev/null 2>&1 &")
        host.await_listener(1080)

    def running_nodes(self, host):
        try:
            return sum(node["running"] for node in self.api(host, "GET", "nodes"))
        except AssertionError:  # it is still starting
            return 0

    def declare(self, host, queue, queue_type, vhost="/"):
        self.api(host, "PUT", f"queues/{quoted(vhost)}/{quoted(queue)}",
                 {"durable": True, "arguments": {"x-queue-type": queue_type}})

    def publish(self, host, queue, count):
        self.as_operator(f"seq {count} | rmqha publish --node {host} --user ops --password-file ops.password -r {queue} --lines")

    def expect_messages(self, host, expected):
        wait_until(f"the queues of {host} hold {expected}", lambda: self.network.hosts[host].lengths() == expected)

    def use_context(self, hosts, settings=""):
        self.rmqha(f"context set prod runner.user=admin runner.sudo=true {settings} -q", *(f"node={one}" for one in hosts))
        self.rmqha("context use prod -q")

    def three_nodes(self, version, settings="", **options):
        return self.nodes(3, version, settings, **options)

    def nodes(self, count, version, settings="", **options):
        """A running cluster, and its context. Returns the servers."""
        hosts = [f"rabbit{number + 1}" for number in range(count)]
        servers = self.start_cluster("prod", hosts, version, **options)
        self.use_context(hosts, f"user=ops password_file=~/ops.password {settings}")
        if count > 2:
            self.wait_until_spare(hosts[-1])
        return servers

    def wait_until_spare(self, node):
        wait_until(f"{node} can be stopped", lambda: self.rmqha("failover can-stop", node, exits=ANY).code == 0)
