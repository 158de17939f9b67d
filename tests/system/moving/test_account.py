"""Exit code 0 means that every message was handled, or left on purpose."""
import gzip
import json
import signal
import zlib

import pytest

from lab.cluster import Cluster
from lab.wait import wait_until
from lab.witness import QUORUM, Client

NONE = dict.fromkeys(("handled", "left", "remaining", "undecided", "unreadable", "held", "unknown", "lost"), 0)
KINDS = pytest.mark.parametrize("arguments", [{}, QUORUM], ids=["classic", "quorum"])


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "account", version) as made:
        yield made


def account_in(answer):
    document = json.loads(answer.out)
    account = document.get("account") or document["queues"][0]["account"]
    assert account.pop("settled") == (answer.code == 0)
    return {key: count for key, count in account.items() if count != NONE[key]}


@KINDS
@pytest.mark.parametrize("line", ["move q to", "copy q to", "inspect q", "dump q -o FILE", "purge q --where body=1 --yes"])
def test_messages_that_a_consumer_holds_are_named(scene, arguments, line):
    scene.queue("q", arguments, messages=4)
    scene.queue("to")
    worker = Client(scene.vhost)
    worker.wait_for(worker.subscribe("q", 4)[1], 4, "q")
    account = account_in(scene.rmqha(f"queue {line.replace('FILE', str(scene.folder / 'file'))} --format json", 3))
    worker.close()
    assert account == {"held": 4}


@KINDS
def test_an_idle_consumer_is_no_reason_for_doubt(scene, arguments):
    scene.queue("q", arguments)
    scene.queue("to")
    worker = Client(scene.vhost)
    worker.subscribe("q", 1)
    assert account_in(scene.rmqha("queue move q to --format json")) == {}
    worker.close()


def test_messages_that_vanish_during_a_move_are_unknown(scene):
    scene.queue("q", messages=40)
    scene.queue("to")
    moving = scene.start("queue move q to --rate 10 --window 1 --format json")
    wait_until("it has begun", lambda: scene.client.ready("to"))
    moving.send_signal(signal.SIGSTOP)
    purged = scene.client.channel.queue_purge("q").method.message_count
    moving.send_signal(signal.SIGCONT)
    assert account_in(moving.finish(3)) == {"handled": 40 - purged, "unknown": purged}


@KINDS
@pytest.mark.parametrize("line", ["move q to", "purge q --yes", "copy q to", "inspect q"])
def test_what_is_not_selected_is_left_on_purpose_and_in_order(scene, arguments, line):
    """Of a classic queue, so many are kept over several channels."""
    scene.queue("q", arguments, messages=3000)
    scene.queue("to")
    assert account_in(scene.rmqha(f"queue {line} --where body~[13579]$ --format json")) == {"handled": 1500, "left": 1500}
    removes = line.startswith(("move", "purge"))
    scene.holds({"q": 1500 if removes else 3000})
    assert scene.numbers("q") == list(range(0, 3000, 2 if removes else 1))
    assert scene.numbers("to") == list(range(1, 3000, 2)) * ("to" in line)


def test_a_limit_of_channels_only_slows_a_selection_down(scene):
    scene.queue("q", messages=3000)
    user = scene.user("limited", "management")
    scene.cluster.api("PUT", f"user-limits/{scene.vhost.name}-limited/max-channels", {"value": 4})
    scene.rmqha("queue purge q --where body~[13579]$ --yes", context=user)
    scene.holds({"q": 1500})
    assert scene.numbers("q") == list(range(0, 3000, 2))


def test_a_condition_on_the_body_sees_through_compression(scene):
    scene.queue("q")
    for body, properties in ((gzip.compress(b"keep"), {}), (gzip.compress(b"drop"), {"content-encoding": "gzip"}),
                             (zlib.compress(b"keep"), {"headers": {"compression": "application/x-gzip"}}),
                             (b"\x28\xb5\x2f\xfd", {"content-encoding": "zstd"}), (b"drop", {})):
        scene.client.publish("", "q", body, properties)
    said = scene.rmqha("queue purge q --where body!=keep --yes --format json", 3)
    assert account_in(said) == {"handled": 2, "left": 2, "undecided": 1}
    scene.holds({"q": 3})


def test_an_interrupted_purge_says_how_far_it_came(scene):
    scene.queue("q", messages=60000)
    purging = scene.start("queue purge q --where body~[13579]$ --yes")
    wait_until("it has begun", lambda: scene.client.ready("q") < 55000)
    purging.send_signal(signal.SIGINT)
    assert "dropped before it stopped" in purging.finish(130).flat


def test_a_stream_that_cannot_be_verified_gets_nothing(scene):
    scene.queue("q", messages=1)
    scene.queue("events", {"x-queue-type": "stream"})
    assert "Leave out --verify" in scene.rmqha("queue move q events --verify", 64).flat
    scene.holds({"q": 1})


def test_an_error_about_the_target_names_its_context(scene):
    scene.queue("q", messages=1)
    scene.context("there")
    said = scene.rmqha("queue move q missing --to-context there", 1).flat
    assert "queue list --context there" in said and "--context admin" not in said
