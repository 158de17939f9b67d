"""A user's home folder, and a vhost of a local cluster of three nodes that they reach through the witness."""
import json
import os
import re
import shutil
import socket
from pathlib import Path

from lab.wait import wait_until
from lab.witness import Vhost
from system.dry_run.proxies import amqp_frames, http_requests

HERE = Path(__file__).resolve().parent


def idle_socket():
    """Its port refuses connections."""
    idle = socket.socket()
    idle.bind(("127.0.0.1", 0))
    return idle


class Scene:
    def __init__(self, cluster, work, witness):
        self.cluster, self.work, self.witness, self.vhost = cluster, work, witness, "dry-run"
        self.template, self.home = work / "template", work / "home"
        self.folder, self.nodes, self._api = cluster.folder, cluster.nodes, cluster.api
        for name in (self.vhost, self.vhost + "-new"):
            Vhost(cluster, name).create()
            cluster.add_user("tenant", cluster.password, name, tags="management")
        self.refusing = idle_socket()
        self.runs, self.host_changes = 0, self.work / "changes"
        (self.work / "answers").mkdir()
        (self.work / "hosts.json").write_text(json.dumps({
            "rmqha": cluster.program.command[0], "state": os.environ["XDG_STATE_HOME"], "name": cluster.context,
            "folder": str(self.folder),
            "answers": str(self.work / "answers"), "empty": str(self.work / "empty"),
            "pids": [node["pid"] for node in self.nodes]}))
        self._write_files(witness)
        with idle_socket() as free:
            self.words = {"vhost": self.vhost, "series": "%d.%d" % cluster.version, "data": HERE.parents[1] / "data",
                          "free_port": free.getsockname()[1],
                          "alertmanager": f"http://127.0.0.1:{witness.proxy(cluster.management_port, http_requests)}"}

    def renew_home(self):
        shutil.rmtree(self.work / "state", ignore_errors=True)
        # New paths for each run: the ssh or openssl of a command that was killed can outlive it.
        self.runs += 1
        self.home, self.host_changes = self.work / f"home-{self.runs}", self.work / f"changes-{self.runs}"
        shutil.copytree(self.template, self.home)
        self.host_changes.write_text("")

    def environment(self, home):
        return {"HOME": str(home), "TMPDIR": str(home), "XDG_STATE_HOME": str(self.work / "state"), "TERM": "xterm",
                "PATH": f"{HERE}:{os.environ['PATH']}", "DRY_RUN_HOSTS": str(self.work / "hosts.json"),
                "DRY_RUN_CHANGES": str(self.host_changes)}

    def _write_files(self, witness):
        def node(number, amqp, management, prometheus):
            return (f'{{host = "127.0.0.1", port = {amqp}, management_port = {management}, '
                    f'prometheus_port = {prometheus}, name = "rabbit{number}@localhost", ssh = "mq{number}"}}')

        nodes = [node(i + 1, witness.proxy(one["amqp_port"], amqp_frames),
                      witness.proxy(one["management_port"], http_requests),
                      witness.proxy(one["prometheus_port"], http_requests)) for i, one in enumerate(self.nodes)]
        down = node(4, *[self.refusing.getsockname()[1]] * 3)
        zoned = [f'{one[:-1]}, zone = "{zone}"}}' for one, zone in zip(nodes, "abc")]
        login = f'user = "rmqha"\npassword_file = "{self.folder}/password"\nvhost = "{self.vhost}"\n'
        contexts = (f'current = "three"\n[contexts.three]\n{login}nodes = [{", ".join(nodes)}]\n'
                    f'[contexts.zoned]\n{login}nodes = [{", ".join(zoned)}]\n'
                    f'[contexts.four]\n{login}nodes = [{", ".join(nodes + [down])}]\n')
        files = {
            ".config/rmqha/config.toml": contexts,
            "read-only.toml": contexts.replace(login, login + "read_only = true\n"),
            "fenced.toml": contexts.replace(login, login + f'only_vhost = ["{self.vhost}-new"]\n'),
            "tenant.toml": re.sub(r"mq\d", "provider", contexts.replace('user = "rmqha"', 'user = "tenant"')),
            "cluster.toml": '[cluster]\nname = "formed"\n',
            **{f"tls/{name}": "text\n" for name in ("ca.pem", "tls.conf", "127.0.0.1/cert.pem", "127.0.0.1/key.pem")},
            "policies.toml": '[[policies]]\nname = "limit"\npattern = "^jobs$"\ndefinition = {max-length = 1}\n',
            "setup.toml": f'vhosts = ["{self.vhost}"]\n[[queues]]\nvhost = "{self.vhost}"\n'
                          'name = "spare"\ntype = "quorum"\n',
        }
        for name, text in files.items():
            (self.template / name).parent.mkdir(parents=True, exist_ok=True)
            (self.template / name).write_text(text)

    def _run_in_template(self, line):
        self.cluster.program(line, cwd=self.template, env=self.environment(self.template))

    def _declare(self, name, **arguments):
        self._api("PUT", f"queues/{self.vhost}/{name}",
                  {"durable": True, "arguments": {"x-" + key.replace("_", "-"): value for key, value in arguments.items()}})

    def _publish(self, queue):
        self._api("POST", f"exchanges/{self.vhost}/amq.default/publish",
                  {"routing_key": queue, "payload": "x", "payload_encoding": "string", "properties": {}})

    def _wait_for_queues(self, what, holds):
        wait_until(what, lambda: holds({queue["name"]: queue for queue in self._api("GET", f"queues/{self.vhost}")}))

    # What cases need.

    def record(self):
        self._run_in_template("monitor record --count 2 --interval 100ms --output recording.ndjson")

    def back_up(self):
        self._run_in_template("setup backup --dir backups")

    def export_with_one_more_vhost(self):
        definitions = self._api("GET", "definitions")
        definitions["vhosts"].append({"name": self.vhost + "-restored"})
        (self.template / "definitions.json").write_text(json.dumps(definitions))

    def make_queues(self):
        for name in ("jobs", "spare"):
            self._declare(name, queue_type="classic")
        for _ in range(3):
            self._publish("jobs")
        self._api("PUT", f"policies/{self.vhost}/limit", {"pattern": "^jobs$", "definition": {"max-length": 100}})
        self._wait_for_queues("statistics", lambda queues: all("messages" in queue for queue in queues.values()))

    def dump_a_queue(self):
        self.cluster.rmqha("queue dump jobs --vhost", self.vhost, "-o", self.template / "saved.dump")

    def connect_a_client(self):
        self.client = self.cluster.connect(self.vhost, name="bystander")
        wait_until("the connection is listed", lambda: any(one.get("user_provided_name") == "bystander"
                                                           for one in self._api("GET", "connections")))

    def make_leaders_uneven(self):
        names = [f"led-{i}" for i in range(4)]
        for name in names:
            self._declare(name, queue_type="quorum")
        self._wait_for_queues("leaders", lambda queues: all(len(queues[name].get("online", [])) == 3 for name in names))

    def make_lonely_queue(self):
        self._declare("lonely", queue_type="quorum", quorum_initial_group_size=1)
        self._wait_for_queues("a leader", lambda queues: queues["lonely"].get("online"))

    def make_unsynchronised_mirror(self):
        self._declare("mirrored", queue_type="classic")
        self._publish("mirrored")
        self._api("PUT", f"policies/{self.vhost}/mirror", {"pattern": "^mirrored$", "definition": {"ha-mode": "all"}})
        self._wait_for_queues("mirrors", lambda queues: queues["mirrored"].get("slave_nodes"))
