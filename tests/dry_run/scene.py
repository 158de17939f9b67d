"""A user's home folder, and a vhost of a local cluster of three nodes that they reach through the witness."""
import base64
import json
import os
import shutil
import socket
import subprocess
import time
import urllib.request
import uuid
from pathlib import Path

import pika

from witness import amqp_frames, http_requests

HERE = Path(__file__).resolve().parent


def wait_until(what, holds, pause=0.1):
    deadline = time.monotonic() + 180
    while not holds():
        assert time.monotonic() < deadline, f"not in time: {what}"
        time.sleep(pause)


def idle_socket():
    """Its port refuses connections."""
    idle = socket.socket()
    idle.bind(("127.0.0.1", 0))
    return idle


class Scene:
    def __init__(self, rmqha, state, name, work, witness):
        self.rmqha, self.work = rmqha, Path(work)
        self.template, self.home = self.work / "template", self.work / "home"
        self.folder = Path(state) / "rmqha/clusters" / name
        manifest = json.loads((self.folder / "manifest.json").read_text())
        self.nodes = manifest["nodes"]
        self.version = manifest["server"]["version"]
        self.vhost = f"dry-run-{uuid.uuid4().hex[:8]}"
        self.refusing = idle_socket()
        self.runs, self.host_changes = 0, self.work / "changes"
        (self.work / "answers").mkdir()
        (self.work / "hosts.json").write_text(json.dumps({
            "rmqha": rmqha, "state": state, "name": name, "folder": str(self.folder),
            "answers": str(self.work / "answers"), "empty": str(self.work / "empty"),
            "pids": [node["pid"] for node in self.nodes]}))
        self._write_files(witness)
        with idle_socket() as free:
            self.words = {"vhost": self.vhost, "series": self.version.rpartition(".")[0], "data": HERE.parent / "data",
                          "free_port": free.getsockname()[1],
                          "alertmanager": f"http://127.0.0.1:{witness.proxy(self._management_port(), http_requests)}"}

    def __enter__(self):
        for vhost in (self.vhost, self.vhost + "-new"):
            self._api("PUT", f"vhosts/{vhost}", {})
            self._api("PUT", f"permissions/{vhost}/rmqha", {"configure": ".*", "write": ".*", "read": ".*"})
        return self

    def __exit__(self, *_):
        for vhost in (self.vhost, self.vhost + "-new"):
            self._api("DELETE", f"vhosts/{vhost}")

    def renew_home(self):
        for folder in (self.home, self.work / "state"):
            shutil.rmtree(folder, ignore_errors=True)
        shutil.copytree(self.template, self.home)
        # A new file for each run: the ssh of a command that was killed can outlive it.
        self.runs += 1
        self.host_changes = self.work / f"changes-{self.runs}"
        self.host_changes.write_text("")

    def environment(self, home):
        return {"HOME": str(home), "TMPDIR": str(home), "XDG_STATE_HOME": str(self.work / "state"), "TERM": "xterm",
                "PATH": f"{HERE}:{os.environ['PATH']}", "DRY_RUN_HOSTS": str(self.work / "hosts.json"),
                "DRY_RUN_CHANGES": str(self.host_changes)}

    def _management_port(self):
        return self.nodes[0]["management_port"]

    def _api(self, method, path, body=None):
        login = base64.b64encode(b"rmqha:" + (self.folder / "password").read_bytes().strip()).decode()
        request = urllib.request.Request(f"http://127.0.0.1:{self._management_port()}/api/{path}", method=method,
                                         data=None if body is None else json.dumps(body).encode(),
                                         headers={"Authorization": f"Basic {login}", "Content-Type": "application/json"})
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=180) as response:
            return json.loads(response.read() or "null")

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
        files = {
            ".config/rmqha/config.toml": f'current = "three"\n[contexts.three]\n{login}nodes = [{", ".join(nodes)}]\n'
                                         f'[contexts.zoned]\n{login}nodes = [{", ".join(zoned)}]\n'
                                         f'[contexts.four]\n{login}nodes = [{", ".join(nodes + [down])}]\n',
            "cluster.toml": '[cluster]\nname = "formed"\n',
            **{f"tls/{name}": "text\n" for name in ("ca.pem", "tls.conf", "127.0.0.1/cert.pem", "127.0.0.1/key.pem")},
            "policies.toml": '[[policies]]\nname = "limit"\npattern = "^jobs$"\ndefinition = {max-length = 1}\n',
            "setup.toml": f'vhosts = ["{self.vhost}"]\n[[queues]]\nvhost = "{self.vhost}"\nname = "spare"\ntype = "quorum"\n',
        }
        for name, text in files.items():
            (self.template / name).parent.mkdir(parents=True, exist_ok=True)
            (self.template / name).write_text(text)

    def _run_in_template(self, *words):
        subprocess.run([self.rmqha, *words], cwd=self.template, env=self.environment(self.template), check=True,
                       stdin=subprocess.DEVNULL, capture_output=True)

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
        self._run_in_template("monitor", "record", "--count", "2", "--interval", "100ms", "--output", "recording.ndjson")

    def back_up(self):
        self._run_in_template("setup", "backup", "--dir", "backups")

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

    def connect_a_client(self):
        """It ends when the vhost is deleted."""
        node = self.nodes[0]
        self.client = pika.BlockingConnection(pika.ConnectionParameters(
            "127.0.0.1", node["amqp_port"], self.vhost, pika.PlainCredentials("rmqha", (self.folder / "password").read_text().strip()),
            heartbeat=0, client_properties={"connection_name": "bystander"}))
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
