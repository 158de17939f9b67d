"""Random topologies in the manner of real applications.

No outcome may depend on timing. So a TTL is either of seconds, in a queue that nobody consumes from, or an hour; a limit
that drops messages is out of reach of the traffic, even if all of it is doubled; and no queue with a limit receives
dead letters.
"""
import re

from lab import wire
from lab.names import names_for
from lab.topology import Binding, Exchange, Flow, Policy, Queue, Topology, Upstream

SHORT_TTL = 2000
LONG_TTL = 8000  # its messages still wait when a command begins
HOUR = 3600000
MIRRORED = {"ha-mode": "all", "ha-sync-mode": "automatic"}


class Builder:
    def __init__(self, random, cluster):
        self.random, self.cluster, self.topology = random, cluster, Topology()
        self.mirrors = cluster.version < (4, 0) and self.chance(0.7)

    def chance(self, probability):
        return self.random.random() < probability

    def exchange(self, name, kind, **more):
        self.topology.exchanges.append(Exchange(name, kind, **more))

    def bind(self, *words, **more):
        self.topology.bindings.append(Binding(*words, **more))

    def policy(self, *words, **more):
        self.topology.policies.append(Policy(*words, **more))

    def queue(self, name, role="work", settings=None, arguments=None, **more):
        """Each of the settings becomes an argument, or a key of the queue's policy or operator policy."""
        queue = Queue(name, role, dict(arguments or {}), settings or {}, **more)
        if "x-queue-type" not in queue.arguments and role != "session" and self.chance(0.3):
            queue.arguments["x-queue-type"] = "classic"
        by_policy, by_operator = {}, {}
        for key, value in queue.settings.items():
            place = self.random.random()
            if key.startswith("dead-letter-r"):  # as an argument, it needs the exchange as one
                place = 0 if "x-dead-letter-exchange" in queue.arguments else 0.6
            if place < 0.55:
                queue.arguments["x-" + key] = value
            else:
                (by_operator if place > 0.9 and key in ("max-length", "message-ttl") else by_policy)[key] = value
        pattern = "^" + re.escape(name) + self.random.choice(("", "$"))
        if by_policy:
            mirrored = MIRRORED if self.mirrors and queue.type == "classic" else {}
            self.policy(name, pattern, {**by_policy, **mirrored}, 10 + len(self.topology.policies))
        if by_operator:
            self.policy(name + "-cap", pattern, by_operator, 10 + len(self.topology.policies), operator=True)
        self.topology.queues.append(queue)
        return queue

    def flow(self, exchange, key, queue, headers=None, properties=None, **more):
        properties = {"delivery-mode": 2, **(properties or {})}
        if self.chance(0.3):
            headers = {**wire.EVERY_TYPE, **(headers or {})}
            properties = {"content-encoding": "identity", "timestamp": 1700000000, "type": "", "app-id": "twin",
                          "cluster-id": "east", "user-id": self.cluster.user, **properties}
        if headers:
            properties["headers"] = headers
        self.topology.flows.append(Flow(exchange, key, queue, properties, **more))

    def dead_letters(self, prefix):
        """The settings that lead to a new queue for dead letters."""
        self.exchange(prefix + ".dlx", "fanout")
        self.queue(prefix + ".dead", "dead")
        self.bind(prefix + ".dlx", prefix + ".dead")
        return {"dead-letter-exchange": prefix + ".dlx"}

    def outranked_limit(self, prefix):
        """A forgotten limit, behind a policy that only classic queues take."""
        self.policy(prefix + "-outranked", "^" + prefix, {"max-length": 3}, 1)
        if self.cluster.version < (4, 0):
            self.policy(prefix + "-classic", "^" + prefix, MIRRORED, 2)
        else:
            self.policy(prefix + "-classic", "^" + prefix, {"max-length-bytes": 10**9}, 2, "classic_queues")


def celery(b):
    priorities = b.chance(0.3)
    b.exchange("celery", "direct")
    b.queue("celery", arguments={"x-max-priority": 5} if priorities else {}, unusual=priorities)
    b.bind("celery", "celery", "celery")
    headers = {"lang": "py", "task": "shop.bill", "retries": 0, "eta": None, "timelimit": [None, None]}
    properties = {"content-type": "application/json", "correlation-id": "c1", "reply-to": "r1", "priority": 0}
    b.flow("celery", "celery", "celery", headers, properties)
    b.flow("", "celery", "celery", headers, properties)
    if b.chance(0.5):
        b.exchange("pidbox", "fanout")
        b.queue("worker1.pidbox", arguments={"x-message-ttl": HOUR, "x-expires": HOUR}, auto_delete=True, unusual=True)
        b.bind("pidbox", "worker1.pidbox")
        b.flow("pidbox", "", "worker1.pidbox", {"clock": 1}, {"delivery-mode": 1})


def spring(b):
    """Rejected messages wait in a queue, and return."""
    b.exchange("orders", "topic")
    b.exchange("orders.later", "topic")
    b.queue("orders.work", settings={"dead-letter-exchange": "orders.later"})
    back = b.random.choice(({"dead-letter-exchange": "orders"},) * 3 + (
        {"dead-letter-exchange": "orders", "dead-letter-routing-key": "order.again"},
        {"dead-letter-exchange": "", "dead-letter-routing-key": "orders.work"}))
    b.queue("orders.retry", "delay", {"message-ttl": SHORT_TTL, **back}, unusual=not back["dead-letter-exchange"])
    b.bind("orders", "orders.work", "order.*")
    b.bind("orders.later", "orders.retry", "#")
    headers = {"__TypeId__": "shop.Order", "attempt": 1}
    b.flow("orders", "order.created", "orders.work", headers, {"content-type": "application/json", "priority": 0})
    b.flow("orders.later", "order.paid", "orders.retry", headers)


def scheduler(b):
    """Each message brings its own delay."""
    b.exchange("mail", "direct")
    b.exchange("mail.later", "direct")
    b.queue("mail.send")
    b.queue("mail.wait", "delay", {"dead-letter-exchange": "mail", **b.random.choice(({}, {"dead-letter-routing-key": "send"}))})
    b.bind("mail", "mail.send", "send")
    b.bind("mail.later", "mail.wait", "send")
    b.flow("mail", "send", "mail.send")
    b.flow("mail.later", "send", "mail.wait", properties={"expiration": str(SHORT_TTL)})


def symfony(b):
    """The delay queue exists only while it is used."""
    by_name = b.chance(0.5)
    b.exchange("messages", "fanout")
    b.queue("messages", unusual=by_name)
    b.bind("messages", "messages")
    arguments = {"x-message-ttl": LONG_TTL, "x-expires": LONG_TTL + 2000, "x-dead-letter-exchange": "" if by_name else "messages",
                 "x-dead-letter-routing-key": "messages" if by_name else ""}
    b.queue("delay_messages", "delay", arguments=arguments, unusual=True, on_demand="messages")
    b.flow("messages", "", "messages", {"type": "Job"})
    b.flow("amq.direct", "delay_messages", "delay_messages", {"type": "Job"}, backlog=8, live=10)


def rascal(b):
    """Jobs keep their key on the way through one delay queue, or two in a row."""
    b.exchange("service", "topic")
    b.exchange("delay", "topic")
    b.queue("jobs")
    b.bind("service", "jobs", "job.*")
    b.queue("later", "delay", arguments={"x-message-ttl": LONG_TTL, "x-dead-letter-exchange": "service"})
    if b.chance(0.3):
        b.topology.queues[-1].arguments["x-dead-letter-exchange"] = "delay.end"
        b.exchange("delay.end", "topic")
        b.queue("soon", "delay", arguments={"x-message-ttl": SHORT_TTL, "x-dead-letter-exchange": "service"})
        b.bind("delay.end", "soon", "job.*")
    b.bind("delay", "later", "#")
    b.flow("service", "job.now", "jobs")
    b.flow("delay", "job.later", "later")


def federation(b):
    b.exchange("far.news", "fanout")
    b.exchange("news", "fanout")
    b.queue("news.inbox")
    b.bind("news", "news.inbox")
    b.policy("news", "^news$", {"federation-upstream-set": "all"}, 5, "exchanges")
    b.topology.upstreams.append(Upstream("far.news", "news"))
    b.flow("far.news", "", "news.inbox", via=("news",))


def masstransit(b):
    """An exchange for each type of message, bound to one for each endpoint."""
    b.exchange("Shop:Submitted", "fanout")
    outranked = b.chance(0.35)
    for name in ("mt-billing", "mt-shipping"):
        b.exchange(name, "fanout")
        b.queue(name, arguments={"x-single-active-consumer": True} if b.chance(0.3) else {}, unusual=outranked)
        b.bind(name, name)
        b.bind("Shop:Submitted", name, to_exchange=True)
    if outranked:
        b.outranked_limit("mt-")
    properties = {"content-type": "application/vnd.masstransit+json", "message-id": "m1"}
    b.flow("Shop:Submitted", "", "mt-billing", {"MT-Activity-Id": "00-1"}, properties, via=("mt-billing", "mt-shipping"))
    b.flow("mt-shipping", "", "mt-shipping", {"publishId": "7"}, properties, backlog=2)


def openstack(b):
    by_policy = b.chance(0.5)
    b.exchange("nova", "topic", arguments={} if by_policy else {"alternate-exchange": "nova.rest"})
    if by_policy:
        b.policy("nova-rest", "^nova$", {"alternate-exchange": "nova.rest"}, 5, "exchanges")
    b.exchange("nova.rest", "fanout")
    b.queue("unrouted", "alternate")
    b.bind("nova.rest", "unrouted")
    b.queue("conductor")
    b.bind("nova", "conductor", "conductor")
    properties = {"content-type": "application/json", "content-encoding": "utf-8", "expiration": str(HOUR)}
    b.flow("nova", "conductor", "conductor", properties=properties)
    b.flow("nova", "compute.gone", "unrouted", via=("nova.rest",), backlog=2)
    if b.chance(0.5):
        b.exchange("scheduler_fanout", "fanout", auto_delete=True)
        expires = b.chance(0.5)
        b.queue("scheduler_fanout_1", arguments={"x-expires": HOUR} if expires else {}, unusual=expires)
        b.bind("scheduler_fanout", "scheduler_fanout_1")
        b.flow("scheduler_fanout", "", "scheduler_fanout_1", backlog=2)


def mqtt(b):
    session = "mqtt-subscription-dev1qos1"
    b.queue(session, "session", arguments={"x-expires": 24 * HOUR}, unusual=True)
    b.queue("telemetry")
    b.queue("dashboard", "subscriber")
    b.bind("amq.topic", session, "plant.1.#")
    b.bind("amq.topic", "telemetry", "plant.*.temp")
    b.bind("amq.topic", "dashboard", "plant.2.*")
    headers = {"x-mqtt-publish-qos": wire.number("b", "b", 1), "x-mqtt-dup": False}
    b.flow("amq.topic", "plant.1.temp", session, headers, backlog=3)
    b.flow("amq.topic", "plant.2.temp", "telemetry", headers, backlog=3)


def ingest(b):
    """A headers exchange in front of a queue with a limit."""
    overflow = b.random.choice(("drop-head", "reject-publish", "reject-publish", "reject-publish-dlx"))
    drops = overflow == "drop-head"
    settings = {"max-length": 20 if drops else 8, **({} if drops else {"overflow": overflow})}
    if overflow == "reject-publish-dlx" or b.chance(0.4):
        settings.update(b.dead_letters("ingest"))
    bound, sent = b.random.choice((("acme", "acme"),) * 3 + ((7, 7), (None, "any"), (wire.EVERY_TYPE["latin1"],) * 2))
    b.exchange("ingest", "headers")
    b.queue("ingest.events", settings=settings, unusual=not drops or bound not in ("acme", 7))
    b.bind("ingest", "ingest.events", "", {"x-match": "all", "tenant": bound})
    b.flow("ingest", "event", "ingest.events", {"tenant": sent}, backlog=2 if drops else 4, live=3 if drops else 1000)


def payments(b):
    """Dead letters, copies by CC, and perhaps a quorum queue with a delivery limit."""
    settings, arguments = b.dead_letters("pay"), {}
    if b.chance(0.5):
        settings["delivery-limit"], arguments["x-queue-type"] = b.random.choice((2, 5)), "quorum"
    b.exchange("pay", "direct")
    b.queue("pay.audit", settings=settings, arguments=arguments, unusual=bool(arguments))
    b.queue("pay.book")
    b.bind("pay", "pay.audit", "audit")
    b.bind("pay", "pay.book", "book")
    b.flow("pay", "audit", "pay.audit", backlog=3)
    b.flow("pay", "book", "pay.audit", {"CC": ["audit"]}, backlog=3)


def shards(b):
    b.exchange("hash", "x-consistent-hash")
    for name in b.random.sample(("shard-1", "shard-2", "shard-3"), 3):
        b.queue(name, unusual=True)
        b.bind("hash", name, "1")
    for customer in range(6):
        b.flow("hash", f"customer{customer}", "", backlog=2)


def awkward(b):
    """Command lines get options appended, so no name begins with a dash."""
    name = b.random.choice([one for one in names_for(b.cluster.version) if not one.startswith("-")])
    b.exchange(name, "direct")
    b.queue(name, unusual=len(name) == 255)  # no room for the suffix of a spare queue
    b.bind(name, name, name)
    b.flow(name, name, name)


def impatient(b):
    """Its consumers have four seconds for a message."""
    b.exchange("reports", "fanout")
    b.queue("reports", arguments={"x-queue-type": "quorum", "x-consumer-timeout": 4000})
    b.bind("reports", "reports")
    b.flow("reports", "monthly", "reports", backlog=16)


def random_topology(random, cluster, needed=()):
    """`needed`: functions of this file whose queues it must have."""
    b = Builder(random, cluster)
    kinds = [celery, spring, scheduler, symfony, rascal, masstransit, openstack, mqtt, ingest, payments]
    chosen = random.sample(kinds, random.choice((1, 2, 2)))
    if b.chance(0.08) and "x-consistent-hash" in cluster.exchange_types:
        chosen[-1] = shards
    for application in dict.fromkeys([*needed, *chosen] + [awkward] * b.chance(0.5)):
        application(b)
    if b.mirrors:
        b.policy("ha-all", "^(?!amq\\.)", MIRRORED, 0, random.choice(("all", "queues")))
    if b.chance(0.25):
        b.policy("guard", "", {"max-length-bytes": 10**9}, operator=True)
    return b.topology
