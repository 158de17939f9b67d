"""The flow findings of `monitor check`; `client close`, `queue why` and `queue status`. pika is the witness."""
import re

import pytest

from lab.cluster import Cluster
from lab.program import ANY
from lab.wait import DEADLINE, poll, wait_until
from system.flow import rounds, scenes
from system.flow.clients import Application, Consumer, Publisher

MAIN_SCENES = [scenes.StuckAndFull, scenes.StuckSingleActive, scenes.Refusing, scenes.LostBinding, scenes.LongJob,
               scenes.SlowWorker, scenes.DelayQueue, scenes.BoundedBuffer]
OTHER_SCENES = [kind for kind in scenes.FAULTS + scenes.HARMLESS if kind not in MAIN_SCENES]


@pytest.fixture(scope="module")
def cluster(program, newest):
    with Cluster.up(program, "flow", newest, nodes=3, plugins=rounds.PLUGINS) as made:
        yield made


@pytest.fixture
def scene(vhost):
    made = scenes.Scene(vhost, None)
    yield made
    made.stop()


def eventually(vhost, line, holds):
    """The JSON answer, once the broker's statistics have caught up."""
    return wait_until(line, lambda: (answer := vhost.rmqha.json(line, exits=ANY)) and holds(answer) and answer)


def owner_of_replies(scene):
    vhost = scene.vhost
    owner = Application(vhost, vhost.name)
    owner.channel.queue_declare("replies", exclusive=True)
    owner.channel.confirm_delivery()
    owner.channel.basic_publish("", "replies", b"x")
    owner.start()
    scene.running.append(owner)
    return owner


@pytest.mark.parametrize("kinds", [pytest.param(MAIN_SCENES, marks=pytest.mark.main), OTHER_SCENES], ids=["main", "others"])
def test_each_fault_is_named_once_and_its_remedy_works(cluster, tmp_path, kinds):
    failures = rounds.play(cluster, tmp_path, [(0, kind) for kind in kinds])
    assert not failures, "\n".join(text for _, text in failures)


@pytest.mark.main
class TestCommands:
    def test_closing_by_queue_frees_its_messages_and_spares_other_clients(self, scene, vhost):
        scene.queue(kind="quorum", messages=30)
        scene.queue("other", "classic")
        holder = scene.run(Consumer, "holder", "q", "hold")
        other = scene.run(Consumer, "other", "other")
        eventually(vhost, "client list --queue q",
                   lambda answer: [one["unacknowledged"] for one in answer["connections"]] == [10])
        vhost.rmqha("client close --queue q", exits=64)  # nobody can be asked
        vhost.rmqha("client close --queue q --dry-run")
        assert scene.ready("q") == 20
        vhost.rmqha("client close --queue q --yes")
        assert holder.closed.wait(DEADLINE) and poll(lambda: scene.ready("q") == 30)
        assert not other.closed.is_set()

    def test_closing_is_refused_if_it_would_delete_messages(self, scene, vhost):
        owner = owner_of_replies(scene)
        eventually(vhost, f"client list {owner.address}", lambda answer: answer["connections"])
        assert 'queue "replies"' in vhost.rmqha(f"client close {owner.address} --yes", exits=1).err
        vhost.rmqha(f"client close {owner.address} --yes --force")
        assert owner.closed.wait(DEADLINE)

    def test_the_exclusive_queue_of_another_connection_does_not_prevent_closing(self, scene, vhost):
        owner = owner_of_replies(scene)
        scene.queue(kind="classic", messages=1)
        holder = scene.run(Consumer, "holder", "q", "hold")
        eventually(vhost, "client close --queue q --dry-run", lambda answer: answer["connections"])
        vhost.rmqha("client close --queue q --yes")
        assert holder.closed.wait(DEADLINE)
        assert not owner.closed.is_set()
        vhost.rmqha("client list --queue missing", exits=1)

    def test_why_follows_messages_from_a_wrong_key_to_a_full_queue(self, scene, vhost):
        scene.queue(kind="classic", max_length=60, overflow="reject-publish")
        vhost.client.channel.queue_bind("q", "amq.topic", "order.*")
        publisher = scene.run(Publisher, "sender", "amq.topic", ["orders.new"], 5)
        eventually(vhost, "queue why q", lambda answer: (answer["verdict"], answer["stops_at"]) == ("stopped", "bindings"))
        publisher.keys = ["order.new"]
        eventually(vhost, "queue why q", lambda answer: answer["stops_at"] == "limits")
        assert "QUEUE-FULL" in vhost.rmqha("queue status q", exits=1).out
        scene.run(Consumer, "worker", "q")
        eventually(vhost, "queue why q", lambda answer: answer["verdict"] == "flowing")

    def test_why_does_not_call_dropped_messages_flowing(self, scene, vhost):
        scene.queue(kind="classic", message_ttl=0)
        scene.run(Publisher, "sender", "", ["q"], 10)
        eventually(vhost, "queue why q", lambda answer: (answer["verdict"], answer["stops_at"]) == ("stopped", "limits"))

    @pytest.mark.parametrize("arguments, reason", [
        ({}, r"at least \d+ dropped \(rejected by consumers\): it has no dead-letter exchange$"),
        ({"dead_letter_exchange": "", "dead_letter_routing_key": "typo"},
         r'at least \d+ dropped \(rejected by consumers\): dead letters go to queue "typo", which does not exist$')])
    def test_why_does_not_call_rejected_messages_consumed(self, scene, vhost, arguments, reason):
        scene.queue(kind="classic", **arguments)
        scene.run(Publisher, "sender", "", ["q"], 10)
        scene.run(Consumer, "worker", "q", "reject")
        answer = eventually(vhost, "queue why q", lambda answer: answer["stops_at"] == "consumers"
                            and answer["verdict"] == "stopped")
        assert re.search(reason, answer["reason"])
