"""A command about one object asks no more of a large cluster than of a small one, unless its case says why it must."""
import collections
import uuid

import pika
import pytest

from lab.cluster import Cluster, series
from lab.meter import Meter
from lab.program import ANY, commands_of
from lab.wait import wait_until
from lab.witness import QUORUM, Vhost
from system.costs.cases import CASES, CHANNELS, OTHERS, QUEUES, VHOSTS

MANY = 300
SPARE_BYTES = 10_000  # samples come and go; but anything that is listed takes more than 50 bytes for each of MANY
SPARE_REQUESTS = 3
SPARE_REPEATS = MANY // 5  # polls come and go


def declare_many(vhost, count):
    for number in range(count):
        vhost.client.channel.queue_declare(f"unrelated-queue-{number}", durable=True)
        vhost.client.channel.queue_bind(f"unrelated-queue-{number}", "amq.topic", f"key.{number}")


class Scene:
    def __init__(self, meter, folder):
        self.cluster, self.meter, self.folder = meter.cluster, meter, folder
        self.vhost, self.clients = Vhost(self.cluster, "shop"), []
        self.vhost.create()
        self.renew()
        self.vhost.rmqha("queue dump classic -o", folder / "dump")

    def renew(self):
        """Puts back what a command has changed."""
        client, types = self.vhost.client, self.vhost.queue_types()
        for name, kind in (("new", None), ("classic", "classic")):
            if types.get(name) != kind:
                client.channel.queue_delete(name)
        client.channel.exchange_delete("new")
        client.channel.exchange_declare("events", durable=True)
        for name, arguments, messages in (("classic", {}, 2), ("quorum", QUORUM, 2), ("empty", QUORUM, 0), ("idle", {}, 0),
                                          ("target", {}, 0)):
            client.channel.queue_declare(name, durable=True, arguments=arguments)
            client.channel.queue_bind(name, "events", name)
            for _ in range(messages - client.ready(name)):
                client.channel.basic_publish("events", name, "text", pika.BasicProperties(delivery_mode=2))
        client.channel.queue_purge("target")
        client.channel.queue_unbind("target", "events", "new")
        self.cluster.add_user("intern", "secret", "shop")
        self.cluster.api("DELETE", "vhost-limits/shop/max-connections")
        self.cluster.api("PUT", "policies/shop/limit", {"pattern": "^classic$", "definition": {"max-length": 1000}})

    def has_statistics(self):
        return all(self.cluster.api("GET", f"queues/shop/{name}").get("messages") == messages
                   for name, messages in (("classic", 2), ("quorum", 2), ("empty", 0), ("idle", 0)))

    def cost_of(self, case):
        self.renew()
        if case.line.split()[1] in ("status", "why", "purge", "delete", "repair", "sync") and case.line.startswith("queue"):
            wait_until("the statistics have caught up", self.has_statistics)
        self.meter.reset()
        result = self.vhost.rmqha.using(*self.meter.options, "--yes")(
            case.line.format(file=self.folder / uuid.uuid4().hex, dump=self.folder / "dump", vhost="shop"), exits=ANY)
        return result, self.meter.cost

    def add_channels(self):
        other = Vhost(self.cluster, "clients")
        other.create()
        self.clients = [self.cluster.connect("clients") for _ in range(MANY // 3)]
        for connection in self.clients:
            for _ in range(3):
                connection.channel().basic_consume(connection.channel().queue_declare("q", durable=True).method.queue, print)
        for _ in range(250):  # beyond 200 on one connection, the cluster's clients are worth a look
            self.clients[0].channel()
        wait_until("the channels are listed", lambda: len(self.cluster.api("GET", "channels?columns=name")) > 2 * MANY + 250)

    def add_vhosts(self):
        for number in range(10):
            vhost = Vhost(self.cluster, f"unrelated-{number}")
            vhost.create()
            declare_many(vhost, MANY // 10)
            vhost.client.close()

    def add_queues(self):
        declare_many(self.vhost, MANY)


@pytest.fixture(scope="module")
def costs(program, version, tmp_path_factory):
    """For each line and each way to grow: its result and cost before and after."""
    found = collections.defaultdict(dict)
    with Cluster.up(program, "costs", version) as cluster, Meter(cluster) as meter:
        scene = Scene(meter, tmp_path_factory.mktemp("costs"))
        before = [scene.cost_of(case) for case in CASES]
        for way, grow in ((CHANNELS, scene.add_channels), (VHOSTS, scene.add_vhosts), (QUEUES, scene.add_queues)):
            grow()
            after = [scene.cost_of(case) for case in CASES]
            for case, pair in zip(CASES, zip(before, after)):
                found[case.line][way] = pair
            before = after
    return found


def test_every_command_is_listed(program):
    lines = [case.line for case in CASES] + OTHERS
    assert [command for command in commands_of(program)
            if not any(line.split()[:len(command)] == list(command) or line == command[0] for line in lines)] == []


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.line)
def test_the_cost_does_not_grow(costs, version, case):
    expected = 65 if case.needs_mirrors and series(version) >= (4, 0) else case.exits
    for way, ((_, few), (_, many)) in costs[case.line].items():
        print(f"{way}: {len(few.requests)} requests, {few.bytes} bytes; then {len(many.requests)}, {many.bytes}")
    print(*collections.Counter(many.requests).items(), sep="\n")
    for way, ((result, few), (later, many)) in costs[case.line].items():
        assert (result.code, later.code) == (expected, expected), f"{way}:\n{result}\n{later}"
        assert len(set(many.requests)) <= len(set(few.requests)) + SPARE_REQUESTS, way
        assert len(many.requests) <= len(few.requests) + SPARE_REPEATS, way
        assert len(many.connections) <= len(few.connections) + SPARE_REQUESTS, way
        grows = case.grows | (case.grows_from_4_4 if series(version) >= (4, 4) else {})
        assert way in grows or many.bytes <= few.bytes + SPARE_BYTES, way
