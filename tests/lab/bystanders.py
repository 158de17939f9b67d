"""Other people's queues and clients, for tests of commands that disturb nodes. Shares no code with rmqha."""
import contextlib

import pika

from lab.background import Background
from lab.wait import DEADLINE, poll, wait_until
from lab.witness import QUORUM, quoted, take_all

SIZE = 20  # messages in each queue
HELD = 5  # of them, by a consumer
PERSISTENT = pika.BasicProperties(delivery_mode=2)

# These lose nothing when a single node fails, but for mirrors in a partition,
ROBUST = ("persistent", "mirrored", "mirrored-twice", "held", "stream", "empty-exclusive", "empty-auto-delete")
# and these can.
FRAGILE = ("transient", "mixed", "exclusive", "auto-delete", "far-auto-delete", "unsynchronised", "held-at-limit")
MIRRORED = ("mirrored", "mirrored-twice", "unsynchronised")


class Holder(Background):
    """A client that stays connected, acknowledges nothing, and does not come back. It logs in as `Bystanders.user`."""

    def __init__(self, connection):
        super().__init__()
        self.connection, self.channel, self.held = connection, connection.channel(), set()
        self.address = "%s:%d" % connection._impl._transport._sock.getsockname()

    def hold(self, queue):
        self.channel.basic_qos(prefetch_count=HELD)
        self.channel.basic_consume(queue, lambda _channel, _method, _properties, body: self.held.add(body))

    def work(self):
        try:
            while not self.stopping.is_set():
                self.connection.process_data_events(0.2)
            self.connection.channel().close()  # a node that was killed may not have been missed yet
        except pika.exceptions.AMQPError:
            self.held.clear()


class Bystanders:
    """Plants one queue for each entry of `places`, which gives the number of its node by its kind. Kinds that the broker
    does not have are left out. The end of a `with` block disconnects the clients."""

    def __init__(self, vhost, places):
        self.vhost, self.cluster, self.user = vhost, vhost.cluster, f"{vhost.name}-user"
        version = self.cluster.version
        self.places = {kind: node for kind, node in places.items()
                       if not (kind in MIRRORED and version >= (4, 0)) and not (kind == "stream" and version < (3, 9))}
        self.holders, self.sent = {}, {}
        self.cluster.add_user(self.user, "secret", vhost.name)
        self.add_policy("limit", "^persistent$", {"max-length": 1000})
        for kind, node in self.places.items():
            with self.connect(node) as connection:
                channel = connection.channel()
                channel.confirm_delivery()
                self.plant(kind, node, channel)
        self.policies = self.current_policies()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for holder in self.holders.values():
            holder.stop()
            if holder.connection.is_open:
                with contextlib.suppress(pika.exceptions.AMQPError):  # the broker has just closed it
                    holder.connection.close()
        self.cluster.api("DELETE", f"users/{quoted(self.user)}")

    def connect(self, node, login=None):
        return self.cluster.connect(self.vhost.name, login, port=self.cluster.nodes[node - 1]["amqp_port"])

    def add_policy(self, name, pattern, definition):
        self.cluster.api("PUT", f"policies/{self.vhost.path}/{name}", {"pattern": pattern, "definition": definition})

    def current_policies(self):
        return {one["name"]: one["definition"] for one in self.cluster.api("GET", f"policies/{self.vhost.path}")}

    def listed(self, totals=False):
        """With `totals`, the mirrors can be out of date."""
        path = f"queues/{self.vhost.path}?disable_stats=true" + "&enable_queue_totals=true" * totals
        return {queue["name"]: queue for queue in self.cluster.api("GET", path)}

    def mirror(self, kind, count):
        """With the default of manual synchronisation."""
        self.add_policy(kind, f"^{kind}$", {"ha-mode": "exactly", "ha-params": count + 1})
        wait_until(f"{kind} has its mirrors", lambda: len(self.listed()[kind].get("slave_nodes", ())) == count)

    def plant(self, kind, node, channel):
        if "exclusive" in kind or "auto-delete" in kind or "held" in kind:
            at = node % len(self.cluster.nodes) + 1 if kind == "far-auto-delete" else node
            self.holders[kind] = Holder(self.connect(at, (self.user, "secret")))
        arguments = {"held": QUORUM, "held-at-limit": QUORUM | {"x-delivery-limit": 0}, "stream": {"x-queue-type": "stream"}}
        if "exclusive" in kind:
            self.holders[kind].channel.queue_declare(kind, exclusive=True)
        else:
            channel.queue_declare(kind, durable=True, auto_delete="auto-delete" in kind, arguments=arguments.get(kind))
        if kind in ("mirrored", "mirrored-twice"):
            count = 1 if kind == "mirrored" else 2
            self.mirror(kind, count)
            self.cluster.api("POST", f"queues/{self.vhost.path}/{kind}/actions", {"action": "sync"})
            wait_until(f"{kind} is synchronised", lambda: self.replicas()[kind] == count + 1)
        self.sent[kind] = set() if kind.startswith("empty") else {b"%d" % number for number in range(SIZE)}
        for body in sorted(self.sent[kind]):
            is_transient = kind in ("transient", "mirrored") or (kind == "mixed" and int(body) % 2)
            channel.basic_publish("", kind, body, None if is_transient else PERSISTENT)
        if kind == "unsynchronised":
            self.mirror(kind, 1)
        if holder := self.holders.get(kind):
            if "exclusive" not in kind:
                holder.hold(kind)
            holder.start()
            wait_until(f"{kind} is held", lambda: len(holder.held) == (HELD if self.sent[kind] and kind != "exclusive" else 0))

    def await_statistics(self):
        """Until the broker reports what was planted. rmqha does not need that, but for quorum queues."""
        def are_reported():
            queues = {queue["name"]: queue for queue in self.cluster.api("GET", f"queues/{self.vhost.path}")}
            consumers = {one["queue"]["name"] for one in self.cluster.api("GET", f"consumers/{self.vhost.path}")}
            return all(queues[kind].get("messages") == len(self.sent[kind]) for kind in self.places if kind != "stream") and all(
                kind in consumers and queues[kind].get("messages_unacknowledged") == len(holder.held)
                for kind, holder in self.holders.items() if "exclusive" not in kind)
        wait_until("the statistics have the bystanders", are_reported)

    def replicas(self):
        """For each replicated queue, how many are online or synchronised."""
        return {name: len(queue.get("online") or ()) or 1 + len(queue["synchronised_slave_nodes"])
                for name, queue in self.listed().items() if queue.get("online") or "synchronised_slave_nodes" in queue}

    def read(self, kind, channel):
        if kind != "stream":
            return {body for _, _, body in take_all(channel, kind)}
        channel.basic_qos(prefetch_count=SIZE)
        bodies = set()
        for _, _, body in channel.consume(kind, arguments={"x-stream-offset": "first"}, inactivity_timeout=1):
            if body is None or len(bodies := bodies | {body}) == SIZE:
                return bodies

    def missing(self, doomed=()):
        """How many messages each queue has lost, if any. This empties the queues. It waits for messages that may still
        come back, but only briefly for those of the `doomed` queues."""
        found = {kind: set() for kind in self.places}
        for kind, holder in self.holders.items():
            holder.stop()
            found[kind] |= holder.held

        def is_complete(kind):
            if found[kind] >= self.sent[kind]:
                return True
            owner = self.holders[kind].connection if "exclusive" in kind else None
            if kind not in self.listed() or (owner and not owner.is_open):
                return True
            try:
                if owner:
                    found[kind] |= self.read(kind, owner.channel())
                else:
                    with self.connect(1) as connection:
                        found[kind] |= self.read(kind, connection.channel())
            except pika.exceptions.AMQPError as error:
                print(f"{kind}: {error!r}")
                return False
            return found[kind] >= self.sent[kind] or (kind in doomed and not self.listed(True).get(kind, {}).get("messages"))

        for kind in self.places:
            poll(lambda kind=kind: is_complete(kind), 15 if kind in doomed else DEADLINE)
        return {kind: len(sent - found[kind]) for kind, sent in self.sent.items() if sent - found[kind]}
