"""The files of `rmqha cluster init`, deployed by the commands that it prints."""
import json
import os
import subprocess
import urllib.request
from pathlib import Path

import pika

import engines
from sandbox import Failure, sh, until

MESSAGES = 100


def rmqha(*words, status=0):
    """Runs rmqha, and returns all that it has printed. `status`: what it must exit with, or a tuple of those."""
    done = subprocess.run(["rmqha", *words], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, check=False, timeout=1500)
    with open("transcript.log", "a", encoding="utf-8") as transcript:
        print("$ rmqha", *words, f"\n{done.stdout}[{done.returncode}]", file=transcript)
    if done.returncode not in (status if isinstance(status, tuple) else (status,)):
        raise Failure(f"rmqha {' '.join(words)} ended with {done.returncode}, not {status}:\n{done.stdout}")
    return done.stdout


class Deployment:
    """Three nodes, which are called by their containers or pods. The working directory has the files."""
    target = ()  # the arguments of cluster init
    nodes = ()

    def __init__(self, work, series, monitor):
        self.work = work
        self.init = ["cluster", "init", *self.target, "--release", series, "--memory", "1GiB", "--monitor-image", monitor,
                     "--output", "."]

    def deploy(self):
        *deploying, status = json.loads(rmqha(*self.init, "--format", "json"))["next"]
        self.fit_to_sandbox()
        for line in deploying:
            sh(line, timeout=600)
        until("a healthy cluster", lambda: sh(status))
        os.environ["RMQHA_CONFIG"] = str(Path("rmqha.toml").resolve())

    def await_health(self):
        until("a healthy cluster", lambda: all(rmqha("failover", "can-stop", node) for node in self.nodes[:2]))

    def channel(self):
        """Of a client that shares no code with rmqha."""
        login = pika.PlainCredentials("admin", self.password())
        host, port = self.amqp_address()
        return pika.BlockingConnection(pika.ConnectionParameters(host, port, credentials=login)).channel()

    def fill_queue(self):
        channel = self.channel()
        with channel.connection:
            channel.queue_declare("jobs", durable=True, arguments={"x-queue-type": "quorum"})
            channel.confirm_delivery()
            for number in range(MESSAGES):
                channel.basic_publish("", "jobs", str(number))

    def require_messages(self):
        channel = self.channel()
        with channel.connection:
            if (count := channel.queue_declare("jobs", passive=True).method.message_count) != MESSAGES:
                raise Failure(f"the queue has {count} of {MESSAGES} messages")

    def monitor_metrics(self):
        with urllib.request.urlopen(f"http://{self.monitor_host()}:15693/metrics", timeout=10) as answer:
            return answer.read().decode()

    def corrupt(self, node):
        """Overwrites files of the node's metadata store, which it reads when it starts."""
        files = list(self.data_of(node).glob("coordination/*/*.dets"))
        if not files:
            raise Failure(f"no metadata store in {self.data_of(node)}")
        for file in files:
            owner = file.stat()
            file.unlink()  # the node may still write to it
            file.write_bytes(b"corrupt" * 1000)
            os.chown(file, owner.st_uid, owner.st_gid)


class Compose(Deployment):
    target = ("compose",)
    nodes = ("rabbitmq-1", "rabbitmq-2", "rabbitmq-3")

    def fit_to_sandbox(self):
        limits = {"ulimits": {"nofile": min(65536, engines.OPEN_FILES)}}
        engines.write_yaml(Path("compose.override.yaml"), {"services": dict.fromkeys(self.nodes, limits)})

    def password(self):
        return Path("secrets/password").read_text().strip()

    def amqp_address(self):
        return "127.0.0.1", 5672

    def monitor_host(self):
        return "127.0.0.1"

    def inspect(self, node):
        return json.loads(sh(["docker", "inspect", node]))[0]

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

    def fit_to_sandbox(self):
        sh("kubectl create namespace mq && kubectl label namespace mq pod-security.kubernetes.io/enforce=restricted")
        manifest = Path("rabbitmq.yaml")
        manifest.write_text(manifest.read_text().replace('cpu: "1"', "cpu: 50m"))

    def password(self):
        return Path("password").read_text().strip()

    def amqp_address(self):
        return "rabbitmq-0.rabbitmq-nodes.mq", 5672

    def get(self, *what):
        return json.loads(sh(["kubectl", "--context", engines.CONTEXT, "-n", "mq", "get", *what, "-o", "json"]))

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
        sh(["ctr", "--namespace", "k8s.io", "task", "kill", "--signal", "KILL", self.run_of(node)])
