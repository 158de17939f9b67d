"""An operator's host with rmqha, and the servers that a case adds."""
import json
import shlex
import subprocess

from hosts import OPERATOR, wait_until
from scenes import Scene


class Site(Scene):
    def rmqha(self, line, exits=0):
        """Runs rmqha without a terminal, and returns all that it wrote."""
        print(f"$ rmqha {line}", flush=True)
        done = subprocess.run(self.operator.argv(["rmqha", *shlex.split(line)], OPERATOR), stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=1500, check=False)
        print(done.stdout, end="", flush=True)
        assert done.returncode == exits, f"exit code {done.returncode}, not {exits}"
        return done.stdout

    def use_context(self, hosts, settings=""):
        nodes = " ".join(f"node={host}" for host in hosts)
        self.rmqha(f"context set prod {nodes} runner.user=admin runner.sudo=true {settings} -q")
        self.rmqha("context use prod -q")

    def three_nodes(self, version, settings="", **options):
        """A running cluster, and its context. Returns the servers."""
        hosts = ["rabbit1", "rabbit2", "rabbit3"]
        servers = self.start_cluster("prod", hosts, version, **options)
        self.use_context(hosts, f"user=ops password_file=~/ops.password {settings}")
        self.wait_until_spare("rabbit3")
        return servers

    def wait_until_spare(self, node):
        wait_until(f"{node} can be stopped", lambda: self.as_operator(f"rmqha failover can-stop {node} >&2 && echo yes || :"))


def ctl(server, command):
    """The answer of RabbitMQ's own tool."""
    return json.loads(server.run(f"rabbitmqctl -q {command} --formatter json"))


def disabled_flags(server):
    return {flag["name"] for flag in ctl(server, "list_feature_flags") if flag["state"] != "enabled"}


def start_and_wait(server):
    server.start_broker()
    wait_until(f"{server.name} listens", lambda: server.run("ss -Hltn sport = 5672"))
    server.run("rabbitmqctl await_startup")
