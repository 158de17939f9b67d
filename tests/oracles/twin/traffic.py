"""The two twins, the messages that both are sent, and what each delivers."""
import itertools
import threading
from collections import Counter, defaultdict
from dataclasses import dataclass

from lab import links, wire
from lab.background import Background
from lab.topology import Flow
from lab.wait import DEADLINE, poll
from lab.witness import CONFIRMED, Client

_BROKER_HEADERS = ("header x-first-death-", "header x-last-death-", "header x-delivery-count", "header x-acquired-count",
                   "header x-received-from")


@dataclass
class Message:
    number: int
    flow: Flow
    phase: str  # backlog, rejected, live; after the command the name of a probe
    outcomes: dict  # by the name of the twin
    vhost: object = None  # of the subject, where it was published

    @property
    def body(self):
        return b"%d \0\xff" % self.number

    @property
    def is_probe(self):
        return self.phase not in ("backlog", "rejected", "live")


@dataclass
class Delivery:
    queue: str  # as the topology calls it
    place: tuple  # the vhost, and the queue's name there
    key: str
    fields: dict  # see wire.Properties.fields(); without what the broker adds
    deaths: list  # (queue, reason, routing key), the newest first
    body: bytes
    position: int

    @property
    def has_expired(self):
        return bool(self.deaths) and self.deaths[0][1] == "expired"


class Twin:
    """One of the two. The subject can spread over several vhosts."""

    def __init__(self, name, vhost, topology):
        self.name, self.topology = name, topology
        self.vhosts, self.home = [vhost], vhost  # home: where the applications are
        self.aliases = {}  # queues that stand for one of the topology
        self.auto_delete = {queue.name for queue in topology.queues if queue.auto_delete}
        self.deliveries = defaultdict(list)  # by the number of the message
        self.relayed = set()  # (place, exchange) of deliveries that rmqha has sent through an exchange of its own
        self.count = 0

    def logical(self, name):
        name = name.removesuffix(".rmqha")
        named = {actual: ours for vhost in self.vhosts for ours, actual in vhost.server_names.items()}
        return self.aliases.get(name) or named.get(name, name)

    def places(self):
        return [(vhost, name) for vhost in self.vhosts for name in vhost.queue_types()
                if not name.startswith((links.PREFIX, "rmqha.move.lock."))]

    def record(self, place, method, properties, body):
        fields = {name: value for name, value in properties.fields().items() if not name.startswith(_BROKER_HEADERS)}
        deaths = [(self.logical(wire.text_of(one["queue"])), wire.text_of(one["reason"]),
                   wire.text_of(wire.array_of(one["routing-keys"])[0]))
                  for one in map(wire.table_of, wire.array_of(fields.pop("header x-death", b"")))]
        self.count += 1
        if method.exchange.startswith("rmqha.move."):
            self.relayed.add((place, method.exchange))
        self.deliveries[number_of(body)].append(
            Delivery(self.logical(place[1]), place, method.routing_key, fields, deaths, body, self.count))

    def consume(self, place, reject=()):
        """Takes what is ready, and returns the numbers of the messages. Those in `reject` are rejected."""
        vhost, name = place
        taken = vhost.client.take(name, auto_delete=name in self.auto_delete)
        for method, properties, body in taken:
            if number_of(body) in reject:
                vhost.client.channel.basic_reject(method.delivery_tag, requeue=False)
            else:
                self.record(place, method, properties, body)
                vhost.client.channel.basic_ack(method.delivery_tag)
        return [number_of(body) for _, _, body in taken]


def number_of(body):
    word = body.split(b" ")[0]
    return int(word) if word.isdigit() else -1


class Traffic:
    def __init__(self, control, subject):
        self.control, self.subject, self.twins = control, subject, (control, subject)
        self.messages = []
        self._numbers = itertools.count()

    def send(self, flow, phase, client_of=lambda vhost: vhost.client):
        message = Message(next(self._numbers), flow, phase, {}, self.subject.home)
        for twin, vhost in ((self.control, self.control.home), (self.subject, message.vhost)):
            client, queue = client_of(vhost), twin.topology.queue(flow.queue)
            on_demand = queue and queue.on_demand
            if on_demand:
                client.declare(queue.name, queue.arguments)
                client.channel.queue_bind(queue.name, "amq.direct", queue.name)
            message.outcomes[twin.name] = client.publish(flow.exchange, flow.key, message.body, flow.properties)
            if on_demand:
                client.ready(queue.name)  # so it outlives the message, however long publishing has taken
        self.messages.append(message)
        return message

    def send_and_reject(self, flow, phase, count):
        """A busy quorum queue says that it is empty, so it is asked again."""
        sent = [self.send(flow, phase) for _ in range(count)]
        numbers = {one.number for one in sent}
        for twin in self.twins:
            due = {one.number for one in sent if one.outcomes[twin.name] == CONFIRMED}
            poll(lambda: due.difference_update(twin.consume((twin.home, flow.queue), reject=numbers)) or not due, DEADLINE / 8)


class Publisher(Background):
    """Sends to both twins until the block ends. It slows down, so that a slow command does not cost much more."""

    def __init__(self, traffic, flows, most=None):
        super().__init__()
        self.traffic, self.flows, self.most = traffic, flows, most
        self.start()

    def work(self):
        sent, clients = Counter(), {}
        for turn, flow in enumerate(itertools.islice(itertools.cycle(self.flows), self.most)):
            if self.stopping.wait(min(0.03 + 0.002 * turn, 0.4)):
                break
            sent[id(flow)] += 1
            if sent[id(flow)] <= flow.live:
                self.traffic.send(flow, "live", lambda vhost: clients.get(vhost) or clients.setdefault(vhost, Client(vhost)))
        for client in clients.values():
            client.close()


class Worker:
    """A consumer in each twin that holds messages, and then leaves without acknowledging them."""

    def __init__(self, twins, queue, cancelled):
        self.queue, self.cancelled = queue, cancelled
        self.clients, self.lock = [Client(twin.home) for twin in twins], threading.Lock()
        for client in self.clients:
            tag, received = client.subscribe(queue, 2)
            client.wait_for(received, 2, queue)
            self.held = {number_of(body) for _, _, body in received}  # the subject's, in the end
            if cancelled:
                client.channel.basic_cancel(tag)

    def leave(self):
        with self.lock:
            for client in self.clients:
                client.close()
            self.clients = []
