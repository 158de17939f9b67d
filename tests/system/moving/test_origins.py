"""The exchange and key that a moved message shows, and where a failed one is sent back to."""
import json
import re

import pytest

from lab.cluster import Cluster
from lab.witness import QUORUM

IN_PLACE = "--in-place --yes --delivery-limit unlimited --accept declare,default-exchange"


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "origins", version) as made:
        yield made


def address_of_first(scene, queue):
    method, _, _ = scene.client.channel.basic_get(queue, auto_ack=True)
    return method.exchange, method.routing_key


@pytest.mark.parametrize("commands", [["queue move q other", "queue move other q"],
                                      ["queue purge q --yes --save FILE", "queue load FILE"],
                                      [f"queue migrate q {IN_PLACE}"],
                                      [f"queue migrate q {IN_PLACE}", f"queue migrate q {IN_PLACE} --rollback"]], ids=str)
def test_a_message_that_is_back_in_its_queue_shows_its_own_address(scene, commands):
    scene.queue("q", bind=("amq.topic", "order.*"))
    scene.queue("other")
    scene.client.publish("amq.topic", "order.new", b"x", {})
    scene.client.publish("", "q", b"y", {})
    for command in commands:
        scene.rmqha(command.replace("FILE", str(scene.folder / "file")))
    assert [address_of_first(scene, "q"), address_of_first(scene, "q")] == [("amq.topic", "order.new"), ("", "q")]


def test_an_exchange_that_cannot_be_kept_is_named_beforehand(scene):
    scene.queue("from", bind=("amq.direct", "job"))
    scene.queue("to")
    for _ in range(2):
        scene.client.publish("amq.direct", "job", b"x", {})
    for option in ("--dry-run", "-c 1"):
        assert "--replace-key" in scene.rmqha(f"queue move from to {option}")
    assert "--replace-key" not in scene.rmqha("queue move from to --replace-key")
    assert [address_of_first(scene, "to")[1], address_of_first(scene, "to")] == ["job", ("", "to")]


def test_a_parked_message_is_not_sent_into_its_delay_queue(scene):
    scene.queue("work", bind=("amq.direct", "job"))
    scene.queue("delay", {"x-dead-letter-exchange": "amq.direct", "x-dead-letter-routing-key": "job"})
    scene.queue("parked")
    scene.client.publish("", "delay", b"x", {"expiration": "1"})
    scene.holds({"work": 1})
    _, properties, body = scene.client.channel.basic_get("work", auto_ack=True)
    scene.client.channel.basic_publish("", "parked", body, properties)
    assert "--accept delay-queue" in scene.rmqha("queue retry parked", 3, scene.user("app"))
    scene.rmqha("queue retry parked")
    scene.holds({"work": 1, "delay": 0, "parked": 0})


@pytest.mark.parametrize("headers, option", [
    ({"x-original-exchange": "amq.direct", "x-original-routingKey": "job"}, ""),
    ({"MT-Fault-InputAddress": "rabbitmq://broker/shop/work?durable=true"}, ""),
    ({"NServiceBus.FailedQ": "work"}, ""),
    ({"came-from": "work"}, "--origin-header came-from")], ids=["Spring", "MassTransit", "NServiceBus", "own"])
def test_the_error_queues_of_frameworks_are_understood(scene, headers, option):
    scene.queue("work", bind=("amq.direct", "job"))
    scene.queue("errors", QUORUM)
    scene.client.channel.queue_bind("errors", "amq.fanout")
    scene.client.publish("amq.fanout", "", b"x", {"headers": headers})
    scene.rmqha(f"queue retry errors {option}")
    scene.holds({"work": 1, "errors": 0})
    scene.client.publish(*address_of_first(scene, "work"), b"again", {})
    scene.holds({"work": 1, "errors": 0})


@pytest.mark.parametrize("arguments", [{}, QUORUM], ids=["classic", "quorum"])
def test_a_purge_drops_and_saves_only_the_selected_messages(scene, arguments):
    scene.queue("q", arguments, messages=5000)
    assert re.search(r"drop 500 selected messages from queue", scene.rmqha("queue purge q --where body~7$", 64).flat)
    assert "purged 500 selected messages" in scene.rmqha("queue purge q --where body~7$ --yes")
    scene.rmqha(f"queue purge q --where body~3$ --yes --save {scene.folder}/file")
    assert scene.numbers("q") == [number for number in range(5000) if number % 10 not in (3, 7)]
    found = json.loads(scene.rmqha(f"queue inspect --file {scene.folder}/file --where body<100 --format json").out)
    assert (found["queue"], found["read"], found["messages"]) == ("q", 500, 10)


def test_a_finished_migration_is_undone_with_the_arguments_that_it_had_dropped(scene):
    arguments = {"x-max-priority": 5}
    scene.queue("q", arguments, messages=3)
    scene.rmqha(f"queue migrate q {IN_PLACE},x-max-priority")
    assert scene.client.declare("q", QUORUM) is None, "an unlimited queue must take a plain declare"
    assert "--accept default-exchange" in scene.rmqha("queue migrate q --in-place --rollback --yes", 1)
    scene.rmqha("queue migrate q --in-place --rollback --yes --accept default-exchange")
    assert scene.vhost.queue_types() == {"q": "classic"}
    assert scene.client.declare("q", arguments) is None
    assert scene.numbers("q") == [0, 1, 2]


class TestMisreadings:
    @pytest.fixture
    def dead(self, scene):
        scene.queue("other")
        scene.queue("dead")
        for kind in ("invoice", "invoice", "ping"):
            scene.client.publish("", "dead", b"x", {"type": kind})

    @pytest.mark.main
    @pytest.mark.parametrize("command", ["queue purge dead --yes", "queue move dead other"])
    def test_quotes_do_not_remove_what_was_to_stay(self, scene, dead, command):
        line = f"""{command} --where 'type!="invoice"'"""
        for words in (f"{line} --dry-run", line):
            assert "Did you mean --where 'type!=invoice'" in scene.rmqha(words, 64).flat
        scene.holds({"dead": 3})
        scene.client.publish("", "dead", b"x", {"type": '"invoice"'})
        scene.rmqha(f"{line} --literal")
        scene.holds({"dead": 1})
        assert "Did you mean" not in scene.rmqha(f"""{command} --where 'type!="ping"' --literal""")
        scene.holds({"dead": 0})

    @pytest.mark.parametrize("command", ["purge dead", "move dead other", "copy dead other", "retry dead",
                                         "inspect dead", "dump dead -o FILE"])
    def test_a_dry_run_takes_no_message_to_count_the_matches(self, scene, dead, command):
        line = f"queue {command} --where type=ping --dry-run".replace("FILE", str(scene.folder / "file"))
        assert "not counted: a dry run takes no message" in scene.rmqha(line).flat
        assert not scene.client.channel.basic_get("dead", auto_ack=True)[0].redelivered
