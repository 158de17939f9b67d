"""A cluster after years of use: about 250 queues in five vhosts, old dead letters, forgotten queues, and light, healthy traffic.

The mix is invented. The topologies follow those of Spring, NServiceBus and MassTransit; all clients are pika.
"""
import contextlib
import dataclasses
import itertools
import random
import threading

import pika

from lab.background import Background
from lab.wait import wait_until
from lab.witness import Vhost

PERSISTENT = pika.BasicProperties(delivery_mode=2)
BUSIEST, DEAD_LETTERS, ABANDONED, BATCH = "order.created", "order.paid.dlq", "search.indexer-old", "dwh.nightly"  # in "shop"
MIRRORED = {"ha-mode": "exactly", "ha-params": 2, "ha-sync-mode": "automatic"}


@dataclasses.dataclass
class Queue:
    vhost: str
    name: str
    worker: str = ""  # the service that consumes from it
    traffic: float = 0  # its share of its vhost's messages
    old: int = 0  # messages that are in it from the start
    arguments: dict = dataclasses.field(default_factory=dict)


def queues_of(draw):
    def leftovers(share):
        return int(draw.lognormvariate(2.5, 1.3)) % 500 + 1 if draw.random() < share else 0

    def dead_letters_to(name):
        return {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": name}

    for service, event in itertools.product(("order", "payment", "stock", "customer", "catalog"),
                                            ("created", "paid", "changed", "cancelled")):
        name = f"{service}.{event}"
        yield Queue("shop", name, name if name == BUSIEST else service, 6 if name == BUSIEST else 1, 0,
                    dead_letters_to(name + ".dlq"))
        yield Queue("shop", name + ".retry", traffic=.05, arguments={"x-message-ttl": 15000, **dead_letters_to(name)})
        yield Queue("shop", name + ".dlq", old=212 if name + ".dlq" == DEAD_LETTERS else leftovers(.6))
    yield Queue("shop", ABANDONED, traffic=2, old=6000)
    yield Queue("shop", BATCH, traffic=5)
    yield Queue("shop", "order.parking-lot", old=41)
    for number, name in enumerate("Invoicing Dunning Ledger Payouts Tax Sepa Statements Pricing".split()):
        yield Queue("billing", f"Billing.{name}", f"billing-{number % 2}", 1)
        yield from (Queue("billing", f"Billing.{name}.{kind}") for kind in ("Timeouts", "Retries"))
    for level in range(28):
        yield Queue("billing", f"nsb.delay-level-{level:02}", old=120 * (level == 20), arguments={
            "x-message-ttl": 1000 << level, **dead_letters_to(f"nsb.delay-level-{level - 1:02}" if level else "Billing.Dunning")})
    yield Queue("billing", "error", old=1340)
    for verb, noun in itertools.product("create update cancel track".split(), "shipment label pickup parcel route".split()):
        yield Queue("logistics", f"{verb}-{noun}", f"logistics-{verb}", 1)
        yield from (Queue("logistics", f"{verb}-{noun}_{kind}", old=leftovers(.4)) for kind in ("error", "skipped"))
    for name in "crm_sync ftp_upload csv_import geo_lookup sitemap cache_warm".split():
        yield Queue("legacy", name, "legacy", 1)
    for name in "hello test test2 task_queue tmp_debug mail_old orders_copy export_2021 export_2022 logstash poc.events".split():
        yield Queue("legacy", name, old=leftovers(.6))
    for _ in range(25):
        yield Queue("legacy", f"reply.{draw.getrandbits(32):08x}", old=draw.choice((0, 0, 0, 1)))
    yield Queue("iot", "telemetry.ingest", "ingest", 2)
    yield Queue("iot", "telemetry.last100", traffic=1, old=100, arguments={"x-max-length": 100})


class Service(Background):
    """Connects to any node, and again whenever it has lost its connection. It stays away while `is_down` is set."""

    def __init__(self, cluster, vhost, name):
        super().__init__()
        self.cluster, self.vhost, self.label, self.is_down = cluster, vhost, name, threading.Event()

    def is_wanted(self):
        return not self.stopping.is_set() and not self.is_down.is_set()

    def work(self):
        for node in itertools.cycle(random.Random(self.label).sample(self.cluster.nodes, len(self.cluster.nodes))):
            try:
                if self.is_wanted():
                    with self.cluster.connect(self.vhost, name=self.label, port=node["amqp_port"]) as connection:
                        self.serve(connection.channel())
            except (pika.exceptions.AMQPError, OSError):
                pass
            if self.stopping.wait(1):
                return


class Worker(Service):
    def __init__(self, cluster, name, queues):
        super().__init__(cluster, queues[0].vhost, name)
        self.queues = [queue.name for queue in queues]

    def serve(self, channel):
        channel.basic_qos(prefetch_count=20)
        for queue in self.queues:
            channel.basic_consume(queue, lambda _, method, *__: channel.basic_ack(method.delivery_tag))
        while self.is_wanted() and len(channel.consumer_tags) == len(self.queues):
            channel.connection.sleep(.5)


class Sender(Service):
    def __init__(self, cluster, queues, rate):
        super().__init__(cluster, queues[0].vhost, queues[0].vhost + "-api")
        self.queues, self.rate, self.draw = queues, rate, random.Random(self.label)

    def serve(self, channel):
        channel.confirm_delivery()
        while self.is_wanted():
            queue, = self.draw.choices(self.queues, [one.traffic for one in self.queues])
            channel.basic_publish("", queue.name, b"x" * 300, PERSISTENT)
            channel.connection.sleep(1 / self.rate)


class NightlyJob(Service):
    """Empties its queue every five minutes."""

    def serve(self, channel):
        if self.stopping.wait(300):
            return
        channel.basic_qos(prefetch_count=100)
        for method, _, _ in channel.consume(BATCH, inactivity_timeout=.2):
            if not method:
                return
            channel.basic_ack(method.delivery_tag)


class LivedIn:
    """Fills a cluster, and runs its services until the end of a `with` block. Other scenes take vhosts of their own.

    Queues are mirrored on RabbitMQ 3. On RabbitMQ 4, those of "shop" are quorum queues.
    """

    def __init__(self, cluster, seed):
        self.cluster, self.draw = cluster, random.Random(seed)
        self.queues = list(queues_of(self.draw))
        self.vhosts = {name: Vhost(cluster, name) for name in sorted({queue.vhost for queue in self.queues})}
        self.workers = {name: Worker(cluster, name, [queue for queue in self.queues if queue.worker == name])
                        for name in sorted({queue.worker for queue in self.queues} - {""})}
        self.services = [*self.workers.values(), NightlyJob(cluster, "shop", "dwh-load"), *(
            Sender(cluster, [queue for queue in self.queues if queue.vhost == vhost], 6 if vhost == "shop" else 1.5)
            for vhost in self.vhosts)]

    def __enter__(self):
        for vhost in self.vhosts.values():
            vhost.create()
            self.build(vhost.name)
        for service in self.services:
            service.start()
        wait_until("the workers consume", self.is_served)
        return self

    def __exit__(self, *_):
        for service in self.services:
            service.stopping.set()
        for service in self.services:
            service.stop()
        for vhost in self.vhosts.values():
            vhost.delete()

    def build(self, vhost):
        if self.cluster.version < (4, 0):
            self.cluster.api("PUT", f"policies/{vhost}/ha", {"pattern": ".*", "apply-to": "queues", "definition": MIRRORED})
        kind = "quorum" if self.cluster.version >= (4, 0) and vhost == "shop" else "classic"
        connections = [self.cluster.connect(vhost, port=node["amqp_port"]) for node in self.cluster.nodes]
        channels = [connection.channel() for connection in connections]
        for channel, queue in zip(itertools.cycle(channels), (one for one in self.queues if one.vhost == vhost)):
            channel.queue_declare(queue.name, durable=True, arguments={"x-queue-type": kind, **queue.arguments})
            channel.tx_select()
            for _ in range(queue.old):
                channel.basic_publish("", queue.name, b"x" * 300, PERSISTENT)
            channel.tx_commit()
        for connection in connections:
            connection.close()

    def is_served(self):
        """Whether the statistics show all queues, and a consumer wherever a worker runs."""
        counts = {(one["vhost"], one["name"]): one.get("consumers")
                  for one in self.cluster.api("GET", "queues?columns=vhost,name,consumers")}
        return all(counts.get((queue.vhost, queue.name)) is not None and
                   (counts[queue.vhost, queue.name] > 0 or not queue.worker) for queue in self.queues)

    @contextlib.contextmanager
    def deploy(self):
        """Two services are away for the block, which begins when the statistics show that."""
        restarted = self.draw.sample(list(self.workers.values()), 2)
        for worker in restarted:
            worker.is_down.set()
        try:
            wait_until("the consumers are gone", lambda: not self.is_served())
            yield
        finally:
            for worker in restarted:
                worker.is_down.clear()
