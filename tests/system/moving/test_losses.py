"""What a command could lose without noticing: messages at a delivery limit, and those that AMQP 0-9-1 does not show."""
import re
import resource
import shlex
import signal

import pytest
from proton import Message
from proton.utils import BlockingConnection

from lab.cluster import Cluster
from lab.names import names_for
from lab.stream import StreamReader
from lab.wait import wait_until
from lab.witness import QUORUM

LIMITED = {**QUORUM, "x-delivery-limit": 10}
STREAM = {"x-queue-type": "stream"}


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "losses", version, plugins=["rabbitmq_stream"]) as made:
        yield made


def safety_copies(scene):
    return list(scene.folder.glob("rmqha/safety-copies/*"))


@pytest.mark.parametrize("command", ["queue inspect q", "queue retry q", "queue move q full", "consume q --peek -c 1",
                                     "queue move q full --where body=other", "queue copy q full --where body=other"])
def test_a_message_that_its_queue_drops_is_put_back(scene, command):
    scene.queue("q", LIMITED, messages=1)
    scene.queue("full", {"x-max-length": 0, "x-overflow": "reject-publish"})
    scene.wear("q", 10)
    said = scene.rmqha(command, (0, 3), scene.user("app") if "full" in command else "admin")
    if not scene.client.ready("q"):  # a user without the management API cannot know that it was dropped
        assert "full" in command and said.code == 3 and "stayed" not in said
        assert [file.stat().st_mode & 0o777 for file in safety_copies(scene)] == [0o600]
        scene.paste(re.search("`(rmqha queue load .*?)`", said.err)[1])
    else:
        assert safety_copies(scene) == []
    assert scene.numbers("q") == [0]


@pytest.mark.parametrize("line", ["consume q | head -n 1", "consume q -- false || :"])
def test_what_a_consumer_gives_back_at_the_limit_can_be_put_back(scene, line):
    scene.queue("q", {**QUORUM, "x-delivery-limit": 1}, messages=5)
    said = [scene.paste(f"rmqha --context admin {line}") for _ in range(2)]
    scene.paste(re.search("`(rmqha queue load .*?)`", said[1].err)[1])
    assert "stays in the queue" not in said[1]
    assert {*scene.numbers("q"), *(int(word) for one in said for word in one.out.split())} == set(range(5))


def test_a_raised_delivery_limit_lets_a_queue_be_read_again(scene):
    scene.queue("q", QUORUM, messages=1)
    scene.rmqha("policy set p ^q$ delivery-limit=10 --yes")
    scene.wear("q", 8)
    scene.rmqha("queue inspect q")
    scene.rmqha("queue inspect q", 1 * scene.counts_returns)
    scene.rmqha("policy set p ^q$ delivery-limit=100 --yes")
    scene.rmqha("queue inspect q")


def test_a_stream_of_many_segments_is_saved_and_deleted(scene):
    scene.queue("events", {**STREAM, "x-stream-max-segment-size-bytes": 4096})
    for _ in range(30):
        scene.client.publish("", "events", b"x" * 2000, {})
    wait_until("the stream reports its length", lambda: scene.client.ready("events") >= 30)
    scene.rmqha(f"queue dump events -o {scene.folder}/dump")
    scene.rmqha(f"queue delete events --yes --save {scene.folder}/file")


def test_without_room_for_a_safety_copy_the_queue_is_not_read(scene):
    scene.queue("q", LIMITED, messages=1)
    (scene.folder / "rmqha").mkdir(exist_ok=True)
    (scene.folder / "rmqha/safety-copies").touch()
    assert "no safety copy" in scene.rmqha("queue inspect q", 69)
    assert not scene.client.channel.basic_get("q")[0].redelivered
    scene.client.renew_channel()
    scene.holds({"q": 1})
    scene.rmqha("queue inspect q --accept unsaved-messages")


def test_saving_to_a_full_disk_does_not_use_up_the_delivery_limit(scene):
    def fill_disk():
        signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
        resource.setrlimit(resource.RLIMIT_FSIZE, (20000, 20000))

    scene.queue("q", {**QUORUM, "x-delivery-limit": 1}, messages=3000)
    purge = f"queue purge q --yes --save {scene.folder}/file"
    for _ in range(3):
        scene.rmqha(purge, 69, preexec_fn=fill_disk)
    scene.rmqha(purge)
    scene.rmqha(f"queue load {scene.folder}/file")
    assert set(scene.numbers("q")) == set(range(3000))


def test_a_stream_with_compressed_batches_is_not_deleted_as_saved(scene):
    cluster = scene.cluster
    scene.queue("events", STREAM)
    client = StreamReader((cluster.host, cluster.port_of("stream")), cluster.user, cluster.password, scene.vhost.name)
    client.publish_compressed("events", [b"%d" % number for number in range(500)])
    client.stop()
    delete = f"queue delete events --yes --save {scene.folder}/file --accept amqp-1.0"
    if cluster.version < (4, 0):  # it closes the connection of a consumer that meets such a batch
        scene.rmqha(delete, 69)
    else:
        assert "lacks 500 of its 500 messages" in scene.rmqha(delete, 1).flat
        assert "not dumped: 500 messages" in scene.rmqha(f"queue dump events -o {scene.folder}/dump", 3).flat
    assert "events" in scene.vhost.queue_types()


def test_stored_offsets_are_not_missing_messages(scene):
    cluster = scene.cluster
    if cluster.version < (4, 0):
        pytest.skip("it closes the connection of a consumer that meets a compressed batch")
    scene.queue("events", STREAM)
    client = StreamReader((cluster.host, cluster.port_of("stream")), cluster.user, cluster.password, scene.vhost.name)
    for length in (2, 4):
        scene.client.channel.basic_publish("", "events", "text")
        client.store_offset("events", length)
        wait_until("the offset is stored", lambda: scene.client.ready("events") == length)
    assert "dumped 2 messages" in scene.rmqha(f"queue dump events -o {scene.folder}/whole")
    client.publish_compressed("events", [b"alone"])  # it leaves the same gap as an offset
    client.stop()
    scene.client.channel.basic_publish("", "events", "text")
    wait_until("both are counted", lambda: scene.client.ready("events") == 6)
    assert "not dumped: 1 message " in scene.rmqha(f"queue dump events -o {scene.folder}/part", 3).flat


def test_max_age_asks_only_about_messages_that_may_be_so_old(scene):
    scene.queue("events", {**STREAM, "x-stream-max-segment-size-bytes": 4096})
    for _ in range(20):
        scene.client.channel.basic_publish("", "events", "x" * 2000)
    scene.rmqha("policy set week ^events$ max-age=7D --apply-to queues")
    assert "drop " in scene.rmqha("policy set week ^events$ max-age=1s --apply-to queues", 64).flat


def test_a_dump_counts_the_messages_that_wait_for_a_delayed_retry(scene):
    if scene.cluster.version < (4, 3):
        pytest.skip("delayed retries need RabbitMQ 4.3")
    scene.queue("q", {**QUORUM, "x-delayed-retry-type": "all", "x-delayed-retry-min": 600000}, messages=3)
    scene.client.channel.basic_reject(scene.client.channel.basic_get("q")[0].delivery_tag, requeue=True)
    scene.holds({"q": 2})
    said = scene.rmqha(f"queue dump q -o {scene.folder}/dump --accept delayed-retry", 3)
    assert "not dumped: 1 message waiting for a delayed retry" in said.flat
    scene.queue("other", QUORUM)
    assert re.search(r"not moved: \d messages? waiting for a delayed retry", scene.rmqha("queue move q other", 3).flat)
    scene.rmqha("queue move q other --accept unreadable-messages")
    scene.rmqha(f"queue delete q --yes --save {scene.folder}/file", 1)
    assert "q" in scene.vhost.queue_types()


@pytest.mark.parametrize("command", ["queue inspect q", "queue dump q -o {folder}/dump", "queue copy q other",
                                     "queue move q other --where body=none", "consume q --peek"])
def test_reading_does_not_put_a_backlog_out_of_reach(scene, command):
    if scene.cluster.version < (4, 3):
        pytest.skip("delayed retries need RabbitMQ 4.3")
    scene.queue("q", {**QUORUM, "x-delayed-retry-type": "all", "x-delayed-retry-min": 600000}, messages=3)
    scene.queue("other", QUORUM)
    assert "--accept delayed-retry" in scene.rmqha(command.format(folder=scene.folder), 1).flat
    assert scene.numbers("q") == [0, 1, 2]


def test_messages_of_amqp_1_0_are_not_removed_as_saved(scene):
    cluster = scene.cluster
    if cluster.version < (4, 0):
        pytest.skip("before RabbitMQ 4.0, AMQP 1.0 needs a plugin")
    scene.queue("q")
    connection = BlockingConnection(f"{cluster.host}:{cluster.port}", user=cluster.user, password=cluster.password,
                                    allowed_mechs="PLAIN", allow_insecure_mechs=True, virtual_host=f"vhost:{scene.vhost.name}")
    connection.create_sender("/queues/q").send(Message(body="x", subject="created", durable=True))
    wait_until("the connection is listed", lambda: any(
        one.get("protocol") == "AMQP 1-0" for one in cluster.api("GET", f"vhosts/{scene.vhost.path}/connections")))
    assert "--accept amqp-1.0" in scene.rmqha(f"queue purge q --yes --save {scene.folder}/file", 1)
    assert connection.create_receiver("/queues/q").receive(60).subject == "created"
    connection.close()


def test_a_policy_that_would_drop_what_is_there_needs_an_answer(scene):
    scene.queue("idle", messages=100)
    scene.queue("events", {**STREAM, "x-stream-max-segment-size-bytes": 4096})
    for _ in range(100):
        scene.client.publish("", "events", b"x" * 2000, {})
    for queue, limit in (("idle", "expires=5000"), ("events", "max-length-bytes=2000"), ("events", "max-age=5s")):
        assert re.search(r"drop (up to )?1\d\d messages", scene.rmqha(f"policy set p ^{queue}$ {limit}", 64).flat)
    assert scene.cluster.api("GET", f"policies/{scene.vhost.path}") == []


def test_printed_commands_act_on_the_queue_that_they_name(scene):
    names = names_for(scene.cluster.version)
    for number, name in enumerate(names):
        scene.queue(name, messages=1)
        scene.rmqha(f"queue delete --yes --save {scene.folder}/{number} -- {shlex.quote(name)}")
        said = scene.rmqha(f"queue load {scene.folder}/{number}", 1).err
        scene.paste(re.search(r"`(rmqha queue declare .*)`", said)[1])
        scene.rmqha(f"queue load {scene.folder}/{number}")
    scene.holds(dict.fromkeys(names, 1))
    assert set(scene.vhost.queue_types()) == set(names)
