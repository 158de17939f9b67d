"""A local cluster with zones in its context, and pika as the witness of what it serves."""
import multiprocessing
import time

import pika

from lab.cluster import Cluster
from lab.wait import wait_until

TIMEOUT = 300  # seconds, for what must happen
GRACE = 20  # seconds that the other probes get, once those that must succeed have
CLUSTER = "(cluster)"  # in place of a queue's name: new queues can be declared and used
NOT_YET = (OSError, KeyError, RuntimeError, pika.exceptions.AMQPError)


def node_name(number):
    return f"rabbit{number}@localhost"


class ZonedCluster(Cluster):
    def __init__(self, program, name):
        super().__init__(program, name)
        self.unzoned = (self.folder / "context.toml").read_text()

    def set_zones(self, zones):
        text = self.unzoned
        for zone, numbers in zones.items():
            for number in numbers:
                line = f'name = "{node_name(number)}"\n'
                text = text.replace(line, f'{line}zone = "{zone}"\n')
        (self.folder / "context.toml").write_text(text)

    def queues(self):
        return {queue["name"]: queue for queue in self.api("GET", "queues?disable_stats=true")}

    def connect_to(self, number):
        return self.connect(port=self.nodes[number - 1]["amqp_port"])

    def declare(self, name, kind, members):
        """With members on exactly these nodes; the first leads."""
        size = {"quorum": {"x-quorum-initial-group-size": 1}, "stream": {"x-initial-cluster-size": 1}, "classic": {}}[kind]
        with self.connect_to(members[0]) as connection:
            connection.channel().queue_declare(name, durable=True, arguments={"x-queue-type": kind, **size})
        for node in map(node_name, members[1:]):
            if kind == "stream":
                self.ctl("rabbitmq-streams", "add_replica", name, node, node=members[0])
            else:
                path = f"queues/quorum/%2F/{name}/replicas/add"
                wait_until("a member is added", lambda: not self.api("POST", path, {"node": node}), ignoring=NOT_YET)
        self.await_members()

    def await_members(self):
        def is_complete(queue):
            if queue["type"] == "quorum":
                members = self.api("GET", f"queues/quorum/%2F/{queue['name']}/status")
                return members and all(one["Membership"] == "voter" for one in members)
            return queue["type"] == "classic" or set(queue["online"]) == set(queue["members"])
        wait_until("all members are online", lambda: all(map(is_complete, self.queues().values())), ignoring=NOT_YET)

    def publish(self, number, queue, bodies):
        """Returns when all are confirmed."""
        with self.connect_to(number) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            if queue == CLUSTER:
                queue = channel.queue_declare("", exclusive=True).method.queue
            for body in bodies:
                channel.basic_publish("", queue, body, pika.BasicProperties(delivery_mode=2), mandatory=True)
        return True

    def first_bodies(self, queue, kind, count):
        with self.connect_to(1) as connection:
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
            wait_until(name, lambda: self.publish(number, name, [b"probe"]), ignoring=NOT_YET)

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
