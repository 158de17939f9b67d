"""A local cluster of five nodes with zones in its context, and pika as the witness of what it serves."""
import base64
import json
import multiprocessing
import subprocess
import time
import urllib.request

import pika

TIMEOUT = 300  # seconds, for what must happen
GRACE = 20  # seconds that the other probes get, once those that must succeed have
CLUSTER = "(cluster)"  # in place of a queue's name: new queues can be declared and used


def node_name(number):
    return f"rabbit{number}@localhost"


def poll(what, condition):
    deadline = time.monotonic() + TIMEOUT
    while True:
        try:
            if value := condition():
                return value
        except (OSError, KeyError, pika.exceptions.AMQPError):
            pass
        if time.monotonic() > deadline:
            raise TimeoutError(what)
        time.sleep(1)  # between two polls


class Lab:
    def __init__(self, program, folder):
        self.program, self.folder = program, folder
        self.nodes = dict(enumerate(json.loads((folder / "manifest.json").read_text())["nodes"], 1))
        self.password = (folder / "password").read_text().strip()
        self.context = (folder / "context.toml").read_text()

    def rmqha(self, *words, exits=(0,)):
        done = subprocess.run([self.program, *map(str, words)], capture_output=True, text=True, check=False)
        if done.returncode not in exits:
            raise AssertionError(f"{words} exited with {done.returncode}:\n{done.stdout}{done.stderr}")
        return done.stdout

    def json(self, *words, **options):
        return json.loads(self.rmqha(*words, "--format", "json", **options))

    def set_zones(self, zones):
        text = self.context
        for zone, numbers in zones.items():
            for number in numbers:
                line = f'name = "{node_name(number)}"\n'
                text = text.replace(line, f'{line}zone = "{zone}"\n')
        (self.folder / "context.toml").write_text(text)

    def api(self, method, path, body=None):
        login = base64.b64encode(f"rmqha:{self.password}".encode()).decode()
        request = urllib.request.Request(f"http://127.0.0.1:{self.nodes[1]['management_port']}/api/{path}", method=method,
                                         data=body and json.dumps(body).encode(),
                                         headers={"Authorization": f"Basic {login}", "Content-Type": "application/json"})
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=TIMEOUT) as response:
            return json.loads(response.read() or "true")

    def queues(self):
        return {queue["name"]: queue for queue in self.api("GET", "queues?disable_stats=true")}

    def connect(self, number):
        return pika.BlockingConnection(pika.ConnectionParameters(
            "127.0.0.1", self.nodes[number]["amqp_port"], credentials=pika.PlainCredentials("rmqha", self.password), heartbeat=0))

    def declare(self, name, kind, members):
        """With members on exactly these nodes; the first leads."""
        size = {"quorum": {"x-quorum-initial-group-size": 1}, "stream": {"x-initial-cluster-size": 1}, "classic": {}}[kind]
        with self.connect(members[0]) as connection:
            connection.channel().queue_declare(name, durable=True, arguments={"x-queue-type": kind, **size})
        for node in map(node_name, members[1:]):
            if kind == "stream":
                self.rmqha("cluster", "ctl", members[0], "--", "rabbitmq-streams", "add_replica", name, node)
            else:
                poll("a member is added", lambda: self.api("POST", f"queues/quorum/%2F/{name}/replicas/add", {"node": node}))
        self.await_members()

    def await_members(self):
        def is_complete(queue):
            if queue["type"] == "quorum":
                return all(one["Membership"] == "voter" for one in self.api("GET", f"queues/quorum/%2F/{queue['name']}/status"))
            return queue["type"] == "classic" or set(queue["online"]) == set(queue["members"])
        poll("all members are online", lambda: all(map(is_complete, self.queues().values())))

    def publish(self, number, queue, bodies):
        """Returns when all are confirmed."""
        with self.connect(number) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            if queue == CLUSTER:
                queue = channel.queue_declare("", exclusive=True).method.queue
            for body in bodies:
                channel.basic_publish("", queue, body, pika.BasicProperties(delivery_mode=2), mandatory=True)
        return True

    def first_bodies(self, queue, kind, count):
        with self.connect(1) as connection:
            channel = connection.channel()
            channel.basic_qos(prefetch_count=count)
            messages = channel.consume(queue, arguments={"x-stream-offset": "first"} if kind == "stream" else {},
                                       inactivity_timeout=TIMEOUT)
            bodies = []
            while len(bodies) < count and (body := next(messages)[2]):
                bodies.append(body)
            return bodies

    def served(self, number, names, awaited):
        """Those of `names` that confirm a message through this node. `awaited` only decides how long all are tried."""
        def probe(name):
            poll(name, lambda: self.publish(number, name, [b"probe"]))

        confirmed = set()
        deadline = time.monotonic() + TIMEOUT
        while True:
            is_last = awaited <= confirmed or time.monotonic() > deadline
            probes = {name: multiprocessing.get_context("fork").Process(target=probe, args=(name,)) for name in names - confirmed}
            for process in probes.values():
                process.start()
            end = time.monotonic() + GRACE
            for name, process in probes.items():
                process.join(max(0, end - time.monotonic()))
                if process.exitcode == 0:
                    confirmed.add(name)
                process.kill()
                process.join()
            if is_last:
                return confirmed
