"""Exchanges of the type x-delayed-message. RabbitMQ does not ship their plugin, so a proxy gives an ordinary exchange the
answer that was recorded from it."""
import json
import pathlib

import pytest

from lab.cluster import Cluster
from lab.front import Front
from lab.program import ANY
from lab.wait import wait_until
from lab.witness import QUORUM, Vhost

RECORDED = json.loads((pathlib.Path(__file__).parents[2] / "data/management/3.13/delayed-exchange.json").read_text())


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "delayed", version, conf="collect_statistics_interval = 1000") as made:
        yield made


class Plugin(Front):
    """The exchange "later" holds `waiting` messages. `strangers`: further members of the cluster, which cannot be asked."""

    def __init__(self, vhost):
        super().__init__(vhost, self.answer)
        self.waiting, self.strangers = 50, []

    def answer(self, path, answer):
        if path == "/api/nodes" and answer and list(answer[0]) == ["name"]:
            answer += [{"name": name} for name in self.strangers]
        lists = answer.get("exchanges", [answer]) if isinstance(answer, dict) else answer
        for item in lists if path.startswith(("/api/exchanges", "/api/definitions")) else []:
            if item.get("name") == "later":
                item.update(type=RECORDED["type"], arguments=RECORDED["arguments"])
                if path.startswith("/api/exchanges"):
                    item["messages_delayed"] = self.waiting * RECORDED["messages_delayed"]


@pytest.fixture
def plugin(vhost):
    vhost.client.channel.exchange_declare("later", "direct", durable=True)
    for queue in ("jobs", "other"):
        vhost.client.declare(queue, QUORUM)
    vhost.client.channel.queue_bind("jobs", "later", "job")
    with Plugin(vhost) as front:
        yield front


@pytest.mark.main
def test_a_queue_is_not_empty_while_its_exchange_may_hold_messages(plugin):
    wait = "queue status jobs --wait empty --deadline"
    assert 'exchange "later" has 50 delayed messages' in plugin.rmqha(wait, "3s", exits=75).flat
    plugin.rmqha("queue status other --wait empty --deadline 5m")
    plugin.waiting, plugin.strangers = 0, ["rabbit@far"]
    assert "an unknown number of delayed messages" in plugin.rmqha(wait, "3s", exits=75).flat
    plugin.strangers = []
    plugin.rmqha(wait, "5m")


@pytest.mark.parametrize("line", ["queue delete jobs", "setup delete binding later", "setup delete exchange later"])
def test_a_deletion_is_refused_with_their_number(plugin, line):
    assert 'drop up to 50 delayed messages of exchange "later"' in plugin.rmqha(line, "--yes", exits=1).flat
    plugin.waiting = 0
    assert "delayed" not in plugin.rmqha(line, "--dry-run").flat.replace("x-delayed-message", "")


def test_they_are_among_the_messages_of_their_vhost_and_node(cluster, vhost, plugin):
    assert "50 messages" in plugin.rmqha("setup delete vhost", vhost.name, "--dry-run").flat
    assert "it has 50 delayed messages" in plugin.rmqha("failover can-stop", cluster.nodes[0]["name"], exits=1).flat


def test_a_migration_is_not_complete_before_they_are_due(cluster, vhost, plugin):
    vhost.client.declare("old", {})
    vhost.client.channel.queue_bind("old", "later", "old")
    with Vhost(cluster, vhost.name + "-new") as new:
        new.client.channel.exchange_declare("later", "direct", durable=True)
        line = f"queue migrate old --to-vhost {new.name} --delivery-limit unlimited --yes"
        assert '50 delayed messages of exchange "later"' in plugin.rmqha(line, exits=3).flat
        plugin.waiting = 0
        plugin.rmqha(line)


def test_they_are_not_reported_as_dropped(vhost, plugin):
    """The broker counts them like messages whose key has no binding."""
    def says(rmqha):
        for _ in range(10):
            publisher.basic_publish("later", "unbound", b"x")
        return rmqha("monitor status", exits=ANY).flat

    with vhost.cluster.connect(vhost.name) as connection:
        publisher = connection.channel()
        wait_until("an ordinary exchange is reported", lambda: "routes them to no queue" in says(vhost.rmqha))
        assert "no queue" not in says(plugin.rmqha)


def test_a_returned_message_with_a_delay_is_not_called_lost(plugin):
    said = plugin.rmqha("publish --exchange later --routing-key k -H x-delay=5 x", exits=ANY)
    assert "although it keeps the message" in said.flat


def test_a_queue_that_they_wait_for_is_not_deleted_as_empty(vhost, plugin):
    assert "50 delayed messages that may arrive" in plugin.rmqha("queue delete jobs other --if-empty --yes", exits=3).flat
    assert list(vhost.queue_types()) == ["jobs"]


def test_they_explain_an_empty_queue(plugin):
    wait_until("the explanation",
               lambda: 'exchange "later" has 50 delayed messages' in plugin.rmqha("queue why jobs", exits=ANY).flat)
