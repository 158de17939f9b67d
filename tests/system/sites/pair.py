"""Two local clusters, east and west, and rmqha as an operator runs it on them."""
import contextlib
import datetime
import json
import os
import pty
import subprocess
import sys
import time
from pathlib import Path

import pika
import pytest

from lab.cluster import Cluster, series, server_of
from lab.namespace import own_network
from lab.wait import wait_until
from lab.witness import Vhost, quoted
from system.sites import line

VHOST = USER = PASSWORD = "shop"
PLUGINS = ["rabbitmq_federation", "rabbitmq_federation_management", "rabbitmq_consistent_hash_exchange",
           "rabbitmq_recent_history_exchange"]
FOR_CELERY = "deprecated_features.permit.transient_nonexcl_queues = true\ndeprecated_features.permit.global_qos = true"


class Site(Cluster):
    def connect_application(self):
        return self.connect(VHOST, (USER, PASSWORD))

    def lengths(self):
        """With unacknowledged messages. Those of quorum queues are up to 5 s old."""
        return {queue["name"]: queue.get("messages")
                for queue in self.api("GET", f"queues/{VHOST}?disable_stats=true&enable_queue_totals=true")}

    @contextlib.contextmanager
    def without_node(self, name):
        number = [node["name"] for node in self.nodes].index(name)
        self.control("kill", name)
        ports, other = (self.port, self.management_port), self.nodes[number - 1]
        self.port, self.management_port = other["amqp_port"], other["management_port"]
        try:
            yield
        finally:
            self.control("restart", name)
            self.port, self.management_port = ports

    def wipe(self):
        if not self.is_up:
            self.start()
        self.api("DELETE", f"policies/{VHOST}/rmqha.site.links")
        for kind in ("vhosts", "users", "global-parameters"):
            for one in self.api("GET", kind):
                if one["name"].startswith((VHOST, "rmqha.site")):
                    self.api("DELETE", f"{kind}/{quoted(one['name'])}")

    def cpu_seconds(self):
        """Of the first node."""
        fields = Path(f"/proc/{self.nodes[0]['pid']}/stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def admits(self, user, password, vhost=VHOST):
        try:
            self.connect(vhost, (user, password)).close()
            return True
        except (pika.exceptions.ProbableAuthenticationError, pika.exceptions.ProbableAccessDeniedError):
            return False

    def report(self, name):
        """What rmqha has stored in the global parameter rmqha.site.NAME, with its time in seconds."""
        value = (self.api("GET", "global-parameters/rmqha.site." + name) or {}).get("value", {})
        return {**value, "time": datetime.datetime.fromisoformat(value["time"]).timestamp() if value else 0}


class Pair:
    @classmethod
    @contextlib.contextmanager
    def started(cls, program, options, standby_nodes=1):
        """East has the oldest of --brokers that can be a site, west the newest."""
        versions = [version for version in options.brokers if series(version) >= (3, 13)]
        if not versions:
            pytest.skip("sites need RabbitMQ 3.13.1")
        with contextlib.ExitStack() as stack:
            if options.line:
                for version in versions:
                    server_of(version)  # while there is a network to get it from
                stack.enter_context(own_network())
            east = stack.enter_context(Site.up(program, "east", versions[0], options.nodes, PLUGINS, FOR_CELERY))
            west = stack.enter_context(Site.up(program, "west", versions[-1], standby_nodes, PLUGINS, FOR_CELERY))
            yield cls(program, east, west, options.line)

    def __init__(self, program, east, west, has_line):
        self.rmqha, self.east, self.west, self.line = program, east, west, None
        if has_line:
            ports = [str(node[port]) for node in east.nodes + west.nodes for port in ("amqp_port", "management_port")]
            self.line = subprocess.Popen([sys.executable, "-B", line.__file__, *ports], stdout=subprocess.PIPE)
            assert self.line.stdout.readline()
            # rmqha runs at west, so it reaches east over the line too.
            nodes = [f"node={line.FAR}:{node['amqp_port']},management={node['management_port']}" for node in east.nodes]
            program("context set far-east", *nodes, f"user={east.user}", f"password_file={east.password_file}")

    def reset(self):
        """Returns the empty vhost of the application at east, with the connection of an administrator."""
        self.west.wipe()
        self.east.wipe()
        vhost = Vhost(self.east, VHOST)
        vhost.create()
        self.east.add_user(USER, PASSWORD, VHOST)
        return vhost

    def _roles(self, back):
        names = ["far-east" if self.line else "east", "west"]
        return ["--active", names[back], "--standby", names[not back]]

    def site(self, command, *words, back=False, **options):
        return self.rmqha("site " + command, *words, *self._roles(back), **options)

    def json(self, command, *words, **options):
        return json.loads(self.site(command, *words, "--format", "json", **options).out)

    def spawn(self, command, *words, back=False, **options):
        return self.rmqha.start("site " + command, *words, *self._roles(back), **options)

    def setup_words(self, *words):
        """They accept what the newer version does differently."""
        words = ["--vhosts", f"^{VHOST}", *words]
        if self.line:
            words += ["--standby-uri", f"amqp://{line.FAR}:{self.west.port}"]
        for difference in self.json("plan", *words, exits=(0, 1, 3))["definitions"]["differences"]:
            words += ["--accept", difference["key"]]
        return words

    def set_up(self, *words, **options):
        """Returns the plan."""
        return self.json("setup --yes", *self.setup_words(*words), **options)

    def await_round(self):
        """Until `site run` has finished a round that began after now. Returns what it has not carried over."""
        now = time.time()
        return wait_until("a round of site run", lambda: (report := self.west.report("sync"))["time"] > now and report)["pending"]

    def status(self, *words):
        return self.json("status", *words, exits=(0, 1, 2, 3))

    def findings(self, *words):
        return {finding["code"] for finding in self.status(*words)["findings"]}

    def declare_disaster(self, *words, exits=0):
        """In a terminal, because only a person may."""
        keyboard, terminal = pty.openpty()
        process = self.spawn("switch --disaster --format json", *words, stdin=terminal, stderr=terminal)
        os.close(terminal)
        shown = b""
        with contextlib.suppress(OSError):  # it has closed the terminal
            while text := os.read(keyboard, 4096):
                shown += text
                if shown.rstrip().endswith(b"[y/N]"):
                    os.write(keyboard, b"y\n")
        os.close(keyboard)
        assert process.wait() == exits and b"Repeated: at most" in shown.partition(b"[y/N]")[0], shown.decode()
        self.question = " ".join(shown.decode().partition("[y/N]")[0].split())
        return json.loads(process.out)
