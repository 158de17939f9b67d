"""The files of `rmqha cluster init`, deployed by the commands that it prints."""
import json
import os
import subprocess
from pathlib import Path

from lab.containers import engines
from lab.program import ANY, Program, run
from lab.wait import wait_until
from lab.witness import HTTP, QUORUM, Broker

MESSAGES = 100
rmqha = Program("rmqha")


class Deployment:
    """Three nodes, which are called by their containers or pods. The working directory has the files."""
    target = ()  # the arguments of cluster init
    nodes = ()

    def __init__(self, work, series, monitor):
        self.work = work
        self.init = ["cluster init", *self.target, "--release", series, "--memory", "1GiB", "--monitor-image", monitor,
                     "--output", "."]

    def deploy(self):
        *deploying, status = rmqha.json(*self.init)["next"]
        self.fit_to_sandbox()
        for line in deploying:
            run(line, timeout=600)
        wait_until("a healthy cluster", lambda: run(status, ANY).code == 0)
        os.environ["RMQHA_CONFIG"] = str(Path("rmqha.toml").resolve())

    def await_health(self):
        wait_until("a healthy cluster", lambda: all(rmqha("failover can-stop", node, exits=ANY).code == 0
                                                    for node in self.nodes[:2]))

    def channel(self):
        return Broker(self.amqp_host, "admin", self.password()).connect().channel()

    def fill_queue(self):
        channel = self.channel()
        with channel.connection:
            channel.queue_declare("jobs", durable=True, arguments=QUORUM)
            channel.confirm_delivery()
            for number in range(MESSAGES):
                channel.basic_publish("", "jobs", str(number))

    def require_messages(self):
        channel = self.channel()
        with channel.connection:
            assert channel.queue_declare("jobs", passive=True).method.message_count == MESSAGES

    def monitor_metrics(self):
        with HTTP.open(f"http://{self.monitor_host()}:15693/metrics", timeout=10) as answer:
            return answer.read().decode()

    def corrupt(self, node):
        """Overwrites files of the node's metadata store, which it reads when it starts."""
        files = list(self.data_of(node).glob("coordination/*/*.dets"))
        assert files, f"no metadata store in {self.data_of(node)}"
        for file in files:
            owner = file.stat()
            file.unlink()  # the node may still write to it
            file.write_bytes(b"corrupt" * 1000)
            os.chown(file, owner.st_uid, owner.st_gid)


class Compose(Deployment):
    target = ("compose",)
    nodes = ("rabbitmq-1", "rabbitmq-2", "rabbitmq-3")
    amqp_host = "127.0.0.1"

    def fit_to_sandbox(self):
        limits = {"ulimits": {"nofile": min(65536, engines.OPEN_FILES)}}
        engines.write_yaml(Path("compose.override.yaml"), {"services": dict.fromkeys(self.nodes, limits)})

    def password(self):
        return Path("secrets/password").read_text().strip()

    def monitor_host(self):
        return "127.0.0.1"

    def inspect(self, node):
        return json.loads(run(["docker", "inspect", node]).out)[0]

    def run_of(self, node):
        return self.inspect(node)["State"]["StartedAt"]

    def save_log(self, node, file):
        subprocess.run(["docker", "logs", node], stdout=file, stderr=file, check=False)

    def data_of(self, node):
        home = next(mount for mount in self.inspect(node)["Mounts"] if mount["Destination"] == "/var/lib/rabbitmq")
        return Path(home["Source"], "mnesia", f"rabbit@{node}")

    def crash(self, node):
        """As the kernel does when memory runs out. After `docker kill` the container would not be restarted."""
        os.kill(self.inspect(node)["State"]["Pid"], 9)


class StatefulSet(Deployment):
    target = ("kubernetes", "--namespace", "mq")
    nodes = ("rabbitmq-0", "rabbitmq-1", "rabbitmq-2")
    amqp_host = "rabbitmq-0.rabbitmq-nodes.mq"

    def fit_to_sandbox(self):
        run("kubectl create namespace mq && kubectl label namespace mq pod-security.kubernetes.io/enforce=restricted")
        manifest = Path("rabbitmq.yaml")
        manifest.write_text(manifest.read_text().replace('cpu: "1"', "cpu: 50m"))

    def password(self):
        return Path("password").read_text().strip()

    def get(self, *what):
        return json.loads(run(["kubectl", "--context", engines.CONTEXT, "-n", "mq", "get", *what, "-o", "json"]).out)

    def monitor_host(self):
        return self.get("pods", "-l", "app.kubernetes.io/name=rmqha")["items"][0]["status"]["podIP"]

    def run_of(self, node):
        return self.get("pod", node)["status"]["containerStatuses"][0]["containerID"].partition("://")[2]

    def save_log(self, node, file):
        for which in ("--previous=true", "--previous=false"):
            subprocess.run(["kubectl", "-n", "mq", "logs", which, node], stdout=file, stderr=file, check=False)

    def data_of(self, node):
        volume = self.get("pv", self.get("pvc", f"data-{node}")["spec"]["volumeName"])
        return Path(volume["spec"]["local"]["path"], f"rabbit@{node}.rabbitmq-nodes.mq")

    def crash(self, node):
        run(["ctr", "--namespace", "k8s.io", "task", "kill", "--signal", "KILL", self.run_of(node)])
