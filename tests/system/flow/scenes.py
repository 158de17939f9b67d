"""Faults that stop messages, and the harmless scenes that look like them. Each has a vhost of its own."""
import contextlib
import time
from urllib.parse import quote

import pika

from lab.proxy import Proxy
from lab.stream import StreamReader
from lab.wait import DEADLINE, wait_until
from system.flow.clients import PERSISTENT, Consumer, OneEachSecond, Publisher

# The context of the oracle: its jobs take seconds, but for those of the queue "long".
THRESHOLDS = """
[contexts.flow.thresholds]
stuck_after = "20s"
[[contexts.flow.queues]]
pattern = "^long$"
stuck_after = "15m"
[[contexts.flow.queues]]
pattern = "^night$"
needs_consumers = false
queue_backlog_max = 100000
[[contexts.flow.queues]]
pattern = "^fresh$"
needs_consumers = false
message_age_max = "10m"
"""


class Scene:
    code = None  # of the one finding that it must cause; None: it must cause none
    names = ()  # what that finding must name
    culprit = None

    def __init__(self, vhost, random):
        self.vhost, self.random, self.cluster, self.running = vhost, random, vhost.cluster, []

    def __str__(self):
        return f"{type(self).__name__} in {self.vhost.name}"

    def innocent(self):
        return [one for one in self.running if one is not self.culprit and not isinstance(one, Proxy)]

    def mend(self, remedy):
        """Follows the remedy: `remedy()` runs its commands, and a scene does what its words say."""
        remedy()

    def is_free(self):
        return self.ready("q") == 0

    def stop(self):
        for one in self.running:
            one.stop()

    def run(self, kind, name, *arguments, **more):
        self.running.append(kind(self.vhost, name, *arguments, **more))
        return self.running[-1]

    def queue(self, name="q", kind=None, messages=0, **arguments):
        arguments = {"x-" + key.replace("_", "-"): value for key, value in arguments.items()}
        needs_classic = self.cluster.version < (3, 10) and arguments.keys() & {"x-overflow", "x-message-ttl"}
        arguments["x-queue-type"] = kind or ("classic" if needs_classic else self.random.choice(["classic", "quorum"]))
        refusal = self.vhost.client.declare(name, arguments)
        assert refusal is None, refusal
        self.fill(name, messages)

    def fill(self, queue, count, properties=PERSISTENT):
        """Waits for the answer to the last message: a channel that is closed earlier may lose some."""
        with self.vhost.client.connection.channel() as channel, contextlib.suppress(pika.exceptions.NackError):
            for number in range(count):
                if number == count - 1:
                    channel.confirm_delivery()
                channel.basic_publish("", queue, str(number), properties)

    def ready(self, queue):
        return self.vhost.client.ready(queue)

    def put(self, kind, name, body):
        self.cluster.api("PUT", f"{kind}/{self.vhost.name}/{name}", body)

    def uri(self, port=None, password=None):
        cluster = self.cluster
        return (f"amqp://{cluster.user}:{password or quote(cluster.password, safe='')}@127.0.0.1:"
                f"{port or cluster.port}/{self.vhost.name}?heartbeat=600")

    def shovel(self, destination, **more):
        value = {"src-uri": f"amqp:///{self.vhost.name}", "src-queue": "q", "dest-uri": destination,
                 "reconnect-delay": 2,
                 "src-prefetch-count": 10, **(more or {"dest-queue": "far"})}
        self.put("parameters/shovel", "carrier", {"value": value})

    def await_link(self, path, key):
        wait_until("the link runs", lambda: any(one.get(key) == "running"
                                                for one in self.cluster.api("GET", f"{path}/{self.vhost.name}")))

    def read_stream(self, name, keeps_up):
        cluster = self.cluster
        self.running.append(StreamReader((cluster.host, cluster.port_of("stream")), cluster.user, cluster.password,
                                         self.vhost.name, name, "q", keeps_up))
        return self.running[-1]

    def federate(self, upstream_uri):
        for name in ("near", "far"):
            self.put("exchanges", name, {"type": "fanout", "durable": True})
        if upstream_uri:
            self.define_upstream(upstream_uri)
        self.put("policies", "fed", {"pattern": "^near$", "apply-to": "exchanges",
                                     "definition": {"federation-upstream": "origin"}})

    def define_upstream(self, uri):
        self.put("parameters/federation-upstream", "origin", {"value": {"uri": uri, "exchange": "far", "reconnect-delay": 2}})


class Stuck(Scene):
    code, names = "CONSUMER-STUCK", ['"q"', '"faulty"']

    def start(self):
        self.queue(messages=self.random.choice([30, 1500]))
        self.culprit = self.run(Consumer, "faulty", "q", "hold", self.random.choice([1, 10, 0]))

    def mend(self, remedy):
        remedy()
        assert self.culprit.closed.wait(DEADLINE)
        self.run(Consumer, "restarted", "q", prefetch=100)


class StuckAndFull(Stuck):
    def start(self):
        self.queue(max_length=20, overflow="reject-publish")
        self.culprit = self.run(Consumer, "faulty", "q", "hold", 5)
        self.run(Publisher, "sender", "", ["q"], 10)


class StuckAmongWorkers(Stuck):
    def start(self):
        self.queue(messages=5)
        self.culprit = self.run(Consumer, "faulty", "q", "hold", 3)
        self.run(Consumer, "worker", "q")
        self.run(Publisher, "sender", "", ["q"])


class StuckSingleActive(Scene):
    code, names = Stuck.code, Stuck.names

    def start(self):
        self.queue(messages=50, single_active_consumer=True)
        self.culprit = self.run(Consumer, "faulty", "q", "hold")
        self.run(Consumer, "standby", "q")


class StuckOnOneQueueOfTwo(Stuck):
    def start(self):
        self.queue(messages=50)
        self.queue("other")
        self.culprit = self.run(Consumer, "faulty", ["q", "other"], lambda method, _: "hold"
                                if method.routing_key == "q" else "ack")
        self.run(Publisher, "sender", "", ["other"])

    def mend(self, remedy):
        super().mend(remedy)
        self.run(Consumer, "neighbour", "other")


class StuckOnStream(Scene):
    code, names = Stuck.code, Stuck.names

    def start(self):
        self.queue(kind="stream", messages=50)
        self.culprit = self.run(Consumer, "faulty", "q", "hold", arguments={"x-stream-offset": "first"})

    def is_free(self):
        return self.culprit.closed.is_set()


class Refusing(Scene):
    code, names = "QUEUE-FULL", ['"q"', "rejects"]

    def start(self):
        self.queue(messages=30, overflow="reject-publish", **self.random.choice([{"max_length": 20}, {"max_length_bytes": 25}]))
        self.run(Publisher, "sender", "", ["q"])

    def mend(self, _):
        self.run(Consumer, "worker", "q")


class DroppingByPolicy(Refusing):
    names = ['"q"', "drops"]

    def start(self):
        self.put("operator-policies", "cap", {"pattern": "^q$", "apply-to": "queues", "definition": {"max-length": 20}})
        self.queue(messages=30)
        self.run(Consumer, "slow", "q", prefetch=1, seconds=3)
        self.run(Publisher, "sender", "", ["q"], 10)


class Poison(Scene):
    code, names = "QUEUE-POISON", ['"q"', '"faulty"']

    def start(self):
        # RabbitMQ 3.13 puts what a quorum queue without a limit gets back at its end, where it stops nothing.
        self.queue(messages=20, **self.random.choice([{"kind": "classic"}, {"kind": "quorum", "delivery_limit": 1000000}]))
        self.culprit = self.consume("faulty")

    def consume(self, name):
        return self.run(Consumer, name, "q", lambda _, body: "requeue" if body == b"0" else "ack", 1)

    def mend(self, remedy):
        self.culprit.stop()
        wait_until("its message is back", lambda: self.ready("q") == 20)
        remedy()
        self.consume("restarted")

    def is_free(self):
        return self.ready("q") == 0 and self.ready("q.parked") == 1


class DroppedAtLimit(Scene):
    """The broker counts these for a whole node, so only one such scene runs at a time."""
    code, names = "MESSAGES-DROPPED", ['"q"']

    def start(self):
        self.queue(kind="quorum", delivery_limit=2)
        self.culprit = self.run(Consumer, "faulty", "q", "requeue", 1)
        self.run(Publisher, "sender", "", ["q"], 1)

    def mend(self, _):
        self.queue("dead", "classic", message_ttl=1)
        self.put("policies", "keep", {"pattern": "^q$", "apply-to": "queues",
                                      "definition": {"dead-letter-exchange": "", "dead-letter-routing-key": "dead"}})
        self.culprit.how = "ack"


class LostBinding(Scene):
    code, names = "MESSAGES-UNROUTABLE", ['exchange "shop"', '"faulty"']

    def start(self):
        self.put("exchanges", "shop", {"type": self.random.choice(["direct", "topic"]), "durable": True})
        self.queue()
        self.worker = self.run(Consumer, "worker", "q")
        self.culprit = self.run(Publisher, "faulty", "shop", ["order"])
        self.queue("other", "classic")
        self.run(Consumer, "neighbour", "other")
        self.run(Publisher, "sender", "", ["other"])

    def mend(self, _):
        self.vhost.client.channel.queue_bind("q", "shop", "order")

    def is_free(self):
        return self.worker.received > 0


class OldMessage(Scene):
    code, names = "MESSAGE-OLD", ['"fresh"']

    def start(self):
        self.queue("fresh", "classic")
        self.fill("fresh", 5, pika.BasicProperties(timestamp=int(time.time()) - 3600))

    def mend(self, _):
        self.run(Consumer, "worker", "fresh")

    def is_free(self):
        return self.ready("fresh") == 0


class ShovelWithoutLogin(Scene):
    code, names = "LINK-DOWN", ['"q"', '"carrier"']

    def start(self):
        self.queue(messages=1500)
        self.queue("far", "classic", message_ttl=0)
        self.shovel(self.uri(password="wrong-secret"))

    def mend(self, _):
        self.shovel(self.uri())


class ShovelIntoSilence(Scene):
    code, names = "LINK-STALLED", ShovelWithoutLogin.names

    def start(self):
        self.queue()
        self.queue("far", "classic", message_ttl=0)
        relay = Proxy(self.cluster.port)
        self.running.append(relay)
        self.shovel(self.uri(relay.port))
        self.await_link("shovels", "state")
        relay.freeze()
        self.fill("q", 50)


class ShovelIntoNothing(Scene):
    code, names = "MESSAGES-UNROUTABLE", ['exchange "shop"', 'shovel "carrier"']

    def start(self):
        self.queue()
        self.queue("far", "classic")
        self.worker = self.run(Consumer, "worker", "far")
        self.put("exchanges", "shop", {"type": "fanout", "durable": True})
        self.shovel(self.uri(), **{"dest-exchange": "shop"})
        self.await_link("shovels", "state")
        self.run(Publisher, "sender", "", ["q"])

    def mend(self, _):
        self.vhost.client.channel.queue_bind("far", "shop", "")

    def is_free(self):
        return self.worker.received > 0


class FederationWithoutLogin(Scene):
    code, names = "LINK-DOWN", ['"origin"', 'exchange "near"']

    def start(self):
        self.federate(self.uri(password="wrong-secret"))

    def mend(self, _):
        self.define_upstream(self.uri())

    def is_free(self):
        return [one["status"] for one in self.cluster.api("GET", f"federation-links/{self.vhost.name}")] == ["running"]


class FederationWithoutUpstream(FederationWithoutLogin):
    def start(self):
        self.federate(None)


class FederationOutranked(FederationWithoutLogin):
    def start(self):
        self.put("policies", "all", {"pattern": ".*", "priority": 5, "definition": {"max-length": 100000}})
        self.federate(self.uri())
        self.queue()
        self.vhost.client.channel.queue_bind("q", "near", "")

    def mend(self, _):
        self.put("policies", "all", {"pattern": ".*", "priority": 5, "apply-to": "queues", "definition": {"max-length": 100000}})


class Hoarding(Scene):
    code, names = "CONSUMER-PREFETCH", Stuck.names

    def start(self):
        self.queue(messages=900)
        self.culprit = self.run(OneEachSecond, "faulty", "q", prefetch=0)
        wait_until("it holds all", lambda: self.culprit.received == 900)
        self.run(Consumer, "worker", "q")

    def mend(self, _):
        self.culprit.stop()


class StreamReaderBehind(Scene):
    code, names = "STREAM-LAG", Stuck.names

    def start(self):
        self.queue(kind="stream")
        self.run(Publisher, "sender", "", ["q"])
        self.culprit = self.read_stream("faulty", keeps_up=False)
        self.read_stream("reader", keeps_up=True)

    is_free = StuckOnStream.is_free


class LongJob(Scene):
    def start(self):
        self.queue("long", messages=20)
        self.run(Consumer, "worker", "long", prefetch=1, seconds=600)


class SlowWorker(Scene):
    def start(self):
        self.queue(messages=200)
        self.run(Consumer, "worker", "q", prefetch=self.random.choice([1, 5]), seconds=8)


class NightBatch(Scene):
    def start(self):
        self.queue("night", messages=1500)
        self.run(Publisher, "sender", "", ["night"])


class DelayQueue(Scene):
    def start(self):
        self.queue("due")
        self.run(Consumer, "worker", "due")
        self.queue(messages=1500, message_ttl=600000, dead_letter_exchange="", dead_letter_routing_key="due")


class BoundedBuffer(Scene):
    def start(self):
        self.queue(messages=20, max_length=10)
        self.run(Consumer, "sampler", "q", prefetch=1, seconds=3)
        self.run(Publisher, "sender", "", ["q"], 10)


class AfterReconnect(Scene):
    def start(self):
        self.queue(messages=400)
        crashed = Consumer(self.vhost, "crashed", "q", "hold", 0)
        wait_until("it holds all", lambda: crashed.received == 400)
        crashed.stop()
        self.run(Consumer, "worker", "q", prefetch=4, seconds=1)


class UnwantedTopics(Scene):
    def start(self):
        self.put("exchanges", "events", {"type": "topic", "durable": True})
        self.queue()
        self.vhost.client.channel.queue_bind("q", "events", "order.*")
        self.run(Consumer, "worker", "q")
        self.run(Publisher, "sender", "events", ["order.new", "user.seen"], 6)


class WorkingShovel(Scene):
    def start(self):
        self.queue()
        self.queue("far")
        self.run(Consumer, "worker", "far")
        self.shovel(self.uri())
        self.await_link("shovels", "state")
        self.run(Publisher, "sender", "", ["q"])


class WorkingFederation(Scene):
    def start(self):
        self.federate(self.uri())
        self.await_link("federation-links", "status")


class IdleStreamReader(Scene):
    def start(self):
        self.queue(kind="stream", messages=3000)
        self.read_stream("reader", keeps_up=True)
        self.run(Consumer, "amqp-reader", "q", prefetch=500, arguments={"x-stream-offset": "first"})


def _all(scene):
    return [one for child in scene.__subclasses__() for one in (child, *_all(child))]


FAULTS = [one for one in _all(Scene) if one.code]
HARMLESS = [one for one in _all(Scene) if not one.code]
