"""Two local clusters, east and west, and rmqha as an operator runs it on them."""
import argparse
import json
import os
import pty
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent / "twin"))
import line
from broker import Cluster, Vhost, poll

VHOST = USER = PASSWORD = "shop"
PLUGINS = "rabbitmq_federation,rabbitmq_federation_management,rabbitmq_consistent_hash_exchange"
ALL = {"configure": ".*", "write": ".*", "read": ".*"}


def wait_until(what, condition, seconds=180):
    assert poll(condition, seconds), f"not in time: {what}"


def parse_arguments(description):
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument("program", type=os.path.abspath)
    parser.add_argument("versions", nargs=2, help="of RabbitMQ at east and west")
    parser.add_argument("chosen", nargs="*")
    parser.add_argument("--nodes", type=int, default=1, help="at east")
    parser.add_argument("--line", action="store_true", help="50 ms round trips and 1 %% loss between the sites; needs root")
    arguments = parser.parse_args()
    arguments.servers = [subprocess.check_output([HERE.parent.parent / "scripts/brokers", version], text=True).split()
                         for version in arguments.versions]
    if arguments.line and "SITES_NAMESPACE" not in os.environ:
        os.execvpe("unshare", ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "-", *sys.argv],
                   {**os.environ, "SITES_NAMESPACE": "1"})
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    return arguments


class Site(Cluster):
    def __init__(self, lab, name, server, nodes):
        self.lab, self.is_up = lab, True
        lab.rmqha("cluster", "up", "--name", name, "--nodes", str(nodes), "--plugins", PLUGINS, *server)
        super().__init__(lab.program, name)

    def nodes(self):
        return json.loads((Path(self.password_file).parent / "manifest.json").read_text())["nodes"]

    def signal(self, number):
        for node in self.nodes():
            os.kill(node["pid"], number)

    def kill(self):
        self.signal(signal.SIGKILL)
        self.is_up = False

    def start(self):
        self.lab.rmqha("cluster", "restart", "--name", self.context, *(str(number + 1) for number in range(len(self.nodes()))))
        self.is_up = True

    def lengths(self):
        """With unacknowledged messages. Those of quorum queues are up to 5 s old."""
        return {queue["name"]: queue.get("messages")
                for queue in self.api("GET", f"queues/{VHOST}?disable_stats=true&enable_queue_totals=true")}

    def wipe(self):
        if not self.is_up:
            self.start()
        for path in (f"policies/{VHOST}/rmqha.site.links", f"vhosts/{VHOST}", f"users/{USER}", "global-parameters/rmqha.site",
                     "global-parameters/rmqha.site.trim"):
            self.api("DELETE", path)


class Lab:
    def __init__(self, arguments):
        self.arguments, self.program = arguments, arguments.program
        self.directory = tempfile.TemporaryDirectory(prefix="sites-")
        self.line, self.background = None, []
        os.environ.update(XDG_STATE_HOME=self.directory.name, XDG_CONFIG_HOME=self.directory.name + "/config")

    def start(self):
        self.east = Site(self, "east", self.arguments.servers[0], self.arguments.nodes)
        self.west = Site(self, "west", self.arguments.servers[1], 1)
        if self.arguments.line:
            ports = [str(node[port]) for node in self.east.nodes() + self.west.nodes() for port in ("amqp_port", "management_port")]
            self.line = subprocess.Popen([sys.executable, "-B", line.__file__, *ports], stdout=subprocess.PIPE)
            assert self.line.stdout.readline()
            # rmqha runs at west, so it reaches east over the line too.
            nodes = [f"node={line.FAR}:{node['amqp_port']},management={node['management_port']}" for node in self.east.nodes()]
            self.rmqha("context", "set", "far-east", *nodes, f"user={self.east.user}", f"password_file={self.east.password_file}")

    def close(self):
        self.stop_background()
        if self.line:
            self.line.kill()
            self.line.communicate()
        self.rmqha("cluster", "down", "--all")
        self.directory.cleanup()

    def stop_background(self):
        while self.background:
            process = self.background.pop()
            process.kill()
            process.communicate()

    def reset(self):
        """Returns the empty vhost of the application at east, with the connection of an administrator."""
        self.stop_background()
        self.west.wipe()
        self.east.wipe()
        vhost = Vhost(self.east, VHOST)
        vhost.create()
        self.east.api("PUT", f"users/{USER}", {"password": PASSWORD, "tags": ""})
        self.east.api("PUT", f"permissions/{VHOST}/{USER}", ALL)
        return vhost

    def rmqha(self, *words, codes=(0,), stdin=subprocess.DEVNULL):
        result = subprocess.run([self.program, *words], stdin=stdin, capture_output=True, text=True, timeout=900, check=False)
        assert result.returncode in codes, f"rmqha {' '.join(words)}: exit code {result.returncode}\n{result.stdout}{result.stderr}"
        return result

    def pair(self, back=False):
        names = ["far-east" if self.line else "east", "west"]
        return ["--active", names[back], "--standby", names[not back]]

    def site(self, *words, back=False, **more):
        return self.rmqha("site", *words, *self.pair(back), **more)

    def json(self, *words, **more):
        return json.loads(self.site(*words, "--format", "json", **more).stdout)

    def spawn(self, *words, back=False):
        self.background.append(subprocess.Popen([self.program, "site", *words, *self.pair(back)], stdin=subprocess.DEVNULL,
                                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        return self.background[-1]

    def set_up(self):
        """Accepts what the newer version does differently. Returns the plan."""
        words = ["--vhosts", f"^{VHOST}$"]
        if self.line:
            words += ["--standby-uri", f"amqp://{line.FAR}:{self.west.node['port']}"]
        for difference in self.json("plan", *words, codes=(0, 1, 3))["definitions"]["differences"]:
            words += ["--accept", difference["key"]]
        return self.json("setup", "--yes", *words)

    def status(self, *words):
        return self.json("status", *words, codes=(0, 1, 2, 3))

    def findings(self, *words):
        return {finding["code"] for finding in self.status(*words)["findings"]}

    def declare_disaster(self, *words, **more):
        keyboard, terminal = pty.openpty()
        try:
            process = subprocess.Popen([self.program, "site", "switch", "--disaster", "--format", "json", *words, *self.pair(**more)],
                                       stdin=terminal, stdout=subprocess.PIPE, stderr=terminal)
            os.close(terminal)
            shown = b""
            try:
                while text := os.read(keyboard, 4096):
                    shown += text
                    if shown.rstrip().endswith(b"[y/N]"):
                        os.write(keyboard, b"y\n")
            except OSError:  # it has closed the terminal
                pass
            output = process.communicate()[0]
            assert process.returncode == 0 and b"Repeated: at most" in shown.partition(b"[y/N]")[0], shown.decode()
            return json.loads(output)
        finally:
            os.close(keyboard)


def read_until(process, text):
    """Returns whether a line with this text came before the process ended. All lines are added to process.lines."""
    process.lines = getattr(process, "lines", [])
    for printed in process.stdout:
        process.lines.append(printed)
        if text in printed:
            return True
    return False
