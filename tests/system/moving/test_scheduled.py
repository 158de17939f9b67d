"""Messages that a quorum queue has only just begun to withhold: no figure but that of its next tick shows them."""
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from proton import symbol, timestamp
from proton.utils import BlockingConnection

from lab import wire
from lab.cluster import Cluster
from lab.wait import wait_until
from lab.witness import QUORUM

IN_PLACE = "queue migrate jobs --in-place --yes --accept declare,default-exchange --delivery-limit unlimited"


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "scheduled", version) as made:
        yield made


def in_seconds(seconds):
    return int((time.time() + seconds) * 1000)


def publish_for_later(scene, queue, seconds):
    headers = {"x-opt-delivery-time": in_seconds(seconds)}
    scene.client.channel.basic_publish("", queue, "later", wire.Properties({"headers": headers}))


def schedule(scene, queue):
    """On RabbitMQ 4.3, only a consumer of AMQP 1.0 can."""
    cluster = scene.cluster
    if cluster.version >= (4, 4):
        return publish_for_later(scene, queue, 3600)
    scene.client.channel.basic_publish("", queue, "later")
    connection = BlockingConnection(f"127.0.0.1:{cluster.port}", user=cluster.user, password=cluster.password,
                                    virtual_host=f"vhost:{scene.vhost.name}", allowed_mechs="PLAIN")
    receiver = connection.create_receiver(f"/queues/{queue}", credit=1)
    receiver.receive(timeout=60)
    delivery = receiver.fetcher.unsettled.popleft()
    delivery.local.annotations = {symbol("x-opt-delivery-time"): timestamp(in_seconds(3600))}
    delivery.update(delivery.MODIFIED)
    delivery.settle()
    receiver.close()
    connection.close()


@pytest.mark.main
def test_no_command_succeeds_without_a_message_that_was_just_scheduled(scene):
    if scene.cluster.version < (4, 3):
        pytest.skip("scheduled messages need RabbitMQ 4.3")
    commands = {"a": ("delete a --if-empty --yes", 65), "b": (f"delete b --save {scene.folder}/b --yes", 1),
                "c": ("status c --wait empty --deadline 10s", (1, 75)), "d": (f"dump d -o {scene.folder}/d", 3),
                "e": ("move e target", 3), "f": (f"purge f --save {scene.folder}/f --yes", 1)}
    for queue in (*commands, "target"):
        scene.queue(queue, QUORUM)
    with ThreadPoolExecutor(len(commands)) as pool:
        runs = []
        for queue, (line, exits) in commands.items():
            schedule(scene, queue)
            runs.append(pool.submit(scene.rmqha, f"queue {line}", exits))
        for run in runs:
            run.result()
    assert set(scene.vhost.queue_types()) == {*commands, "target"}
    wait_until("the statistics have it", lambda: "1 scheduled" in scene.rmqha("queue status a", (0, 1)).flat)
    assert "it holds 1 scheduled message" in scene.rmqha("queue why a").flat


@pytest.mark.parametrize("command", ["dump q -o FILE", "move q target", "copy q target"])
def test_a_message_that_is_due_meanwhile_is_taken_or_named(scene, command):
    if scene.cluster.version < (4, 4):
        pytest.skip("scheduled messages need RabbitMQ 4.4")
    scene.queue("target", QUORUM)
    scene.queue("q", QUORUM, messages=1)
    publish_for_later(scene, "q", 2)
    said = scene.rmqha("queue " + command.replace("FILE", f"{scene.folder}/dump"), (0, 3)).flat
    assert "2 messages" in said or "1 message waiting" in said or "still has 1 message" in said


def test_a_migration_takes_messages_with_a_delivery_time_along(scene):
    if scene.cluster.version < (4, 4):
        pytest.skip("scheduled messages need RabbitMQ 4.4")
    scene.queue("jobs", {"x-queue-type": "classic"}, messages=5)
    publish_for_later(scene, "jobs", 45)
    assert "not found" not in scene.rmqha(f"{IN_PLACE} --verify", 3).flat  # the new queue withholds it
    assert scene.numbers("jobs") == list(range(5))
    wait_until("it is due", lambda: scene.client.ready("jobs") == 1)
    _, fields, body = scene.first("jobs")
    assert body == b"later" and "header x-opt-delivery-time" in fields
    assert scene.vhost.queue_types() == {"jobs": "quorum"}
