"""Many queues are migrated at once: on three nodes, beside a publisher, at limits, and with kills."""
import collections
import random
import signal
import threading

import pika
import pytest

from lab.cluster import Cluster
from lab.meter import Meter
from lab.program import Program
from lab.wait import wait_until
from lab.witness import Client, take_all

IN_PLACE = "queue migrate --in-place --yes --accept declare --delivery-limit unlimited"
BACKLOG = 20
PERSISTENT = pika.BasicProperties(delivery_mode=2)


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "migration", version, nodes=3, plugins=["rabbitmq_consistent_hash_exchange"]) as made:
        yield made


def fill(vhost, count, stem="q"):
    """Each queue gets the numbers below BACKLOG, by its name as the key."""
    names, channel = [f"{stem}{number}" for number in range(count)], vhost.client.channel
    channel.exchange_declare("events", durable=True)
    for name in names:
        channel.queue_declare(name, durable=True, arguments={"x-queue-type": "classic"})
        channel.queue_bind(name, "events", name)
        for number in range(BACKLOG):
            channel.basic_publish("events", name, str(number), PERSISTENT)
    return names


def numbers_in(vhost, name):
    return [int(body) for _, _, body in take_all(vhost.client.channel, name)]


def assert_intact(vhost, names, kind="quorum"):
    assert vhost.queue_types() == dict.fromkeys(names, kind)
    assert {name: numbers_in(vhost, name) for name in names} == dict.fromkeys(names, list(range(BACKLOG)))


def kill_after(process, text, times=1):
    """Returns whether it was still running."""
    process.prints(text, times)
    process.kill()
    return process.wait() == -signal.SIGKILL


class Publisher(threading.Thread):
    """Goes round the queues with confirms, and goes on with their numbers."""

    def __init__(self, vhost, names, pause=0.01):
        super().__init__(daemon=True)
        self.client, self.next, self.ended = Client(vhost), dict.fromkeys(names, BACKLOG), threading.Event()
        self.confirmed = {name: set(range(BACKLOG)) for name in names}
        self.pause = pause
        self.start()

    def run(self):
        while not self.ended.is_set():
            for name, number in self.next.items():
                self.next[name] += 1
                try:
                    self.client.channel.basic_publish("events", name, str(number), PERSISTENT, mandatory=True)
                    self.confirmed[name].add(number)
                except pika.exceptions.NackError:
                    pass
                self.ended.wait(self.pause)

    def stop(self):
        assert self.is_alive()  # a message without a route would have ended it
        self.ended.set()
        self.join()


def test_a_batch_keeps_order_and_exchange_spreads_its_leaders_and_can_be_undone(vhost):
    names = fill(vhost, 30)
    vhost.rmqha(IN_PLACE, "--all")
    assert len({queue["node"] for queue in vhost.cluster.api("GET", f"queues/{vhost.path}?disable_stats=true")}) == 3
    vhost.rmqha(IN_PLACE, "--rollback", *names)
    assert {method.exchange for method, _, _ in take_all(vhost.client.channel, names.pop())} == {"events"}
    vhost.client.channel.queue_delete("q29")
    assert_intact(vhost, names, "classic")


def test_ten_kills_at_random_moments_lose_nothing(vhost, seed):
    names, dice = fill(vhost, 50), random.Random(seed)
    publisher, kills = Publisher(vhost, names), 0
    while kills < 10:
        if kill_after(vhost.rmqha.start(IN_PLACE, "--all", "--accept", "default-exchange"), "\n", dice.randint(2, 220)):
            kills += 1
        else:
            vhost.rmqha(IN_PLACE, "--rollback", "--accept", "default-exchange", *names)
    vhost.rmqha(IN_PLACE, "--all", "--accept", "default-exchange")
    publisher.stop()
    assert vhost.queue_types() == dict.fromkeys(names, "quorum")
    assert not [line for line in vhost.definitions() if ".lock." in line or ".rmqha" in line or "rmqha-spare" in line]
    arrived = {name: collections.Counter(numbers_in(vhost, name)) for name in names}
    assert {name: publisher.confirmed[name] - arrived[name].keys() for name in names} == dict.fromkeys(names, set())
    repeating = [name for name in names if any(arrived[name][number] > 1 for number in range(BACKLOG))]
    print(sum(map(len, arrived.values())), "messages,", sum(one.total() - len(one) for one in arrived.values()), "repeats;",
          len(repeating), "queues repeat their backlog")
    # A kill repeats at most what the eight running moves have in flight.
    assert sum(max(arrived[name][number] for number in range(BACKLOG)).bit_length() - 1 for name in repeating) <= 8 * kills


def test_no_quorum_queue_is_deleted_over_http(vhost):
    """A kill during such a request leaves a queue without members, and the migration can be neither finished nor undone."""
    names = fill(vhost, 1)
    with Meter(vhost.cluster) as meter:
        vhost.rmqha(IN_PLACE, "--all", *meter.options)
        vhost.rmqha(IN_PLACE, "--rollback", *names, *meter.options)
        deletions = [request for request in meter.cost.requests if request.startswith("DELETE /api/queues")]
    assert deletions == [f"DELETE /api/queues/{vhost.path}/q0?if-empty=true&if-unused=true"]  # the classic one
    assert_intact(vhost, names, "classic")


@pytest.mark.parametrize("step, way, kind", [("moving messages to", [], "quorum"), ("quorum queue now", [], "quorum"),
                                             ("quorum queue now", ["--rollback"], "classic")])
def test_what_an_earlier_release_left_interrupted_is_finished_or_undone(vhost, pytestconfig, step, way, kind):
    if not pytestconfig.option.earlier:
        pytest.skip("needs the program of an earlier release: --earlier")
    names = fill(vhost, 1)
    earlier = Program(pytestconfig.option.earlier, *vhost.rmqha.command[1:])
    assert kill_after(earlier.start(IN_PLACE, "--all"), step)
    assert "q0.rmqha" in vhost.queue_types()
    vhost.rmqha(IN_PLACE, "--all", "--resume", *way)
    assert vhost.queue_types() == {"q0": kind}
    assert set(numbers_in(vhost, *names)) == set(range(BACKLOG))


@pytest.mark.parametrize("limit, value", [("max-connections", 6), ("max-queues", 14)])
def test_a_limit_of_the_vhost_only_slows_it_down(vhost, limit, value):
    names = fill(vhost, 12)
    vhost.cluster.api("PUT", f"vhost-limits/{vhost.path}/{limit}", {"value": value})
    vhost.rmqha(IN_PLACE, "--all")
    assert_intact(vhost, names)


def test_room_for_one_more_queue_is_enough_without_the_lock(vhost):
    names = fill(vhost, 12)
    vhost.cluster.api("PUT", f"vhost-limits/{vhost.path}/max-queues", {"value": 13})
    assert "--accept no-lock" in vhost.rmqha(IN_PLACE, "--all", exits=1).flat
    vhost.rmqha(IN_PLACE, "--all", "--accept", "no-lock")
    assert_intact(vhost, names)


def test_keys_stay_with_their_shards(vhost):
    names, channel = [f"shard{number}" for number in range(12)], vhost.client.channel
    channel.exchange_declare("ring", "x-consistent-hash", durable=True)
    for name in names:
        channel.queue_declare(name, durable=True, arguments={"x-queue-type": "classic"})
        channel.queue_bind(name, "ring", "1")

    def publish():
        for key in range(100):
            channel.basic_publish("ring", f"key{key}", str(key), PERSISTENT)

    publish()
    vhost.rmqha(IN_PLACE, "--all")
    publish()
    assert {count for name in names for count in collections.Counter(numbers_in(vhost, name)).values()} == {2}


def test_only_other_publishers_make_the_default_exchange_an_objection(vhost):
    def routed():
        return vhost.cluster.api("GET", f"exchanges/{vhost.path}/amq.default").get("message_stats", {}).get("publish_out", 0)

    names, channel = fill(vhost, 1), vhost.client.channel
    channel.queue_declare("twin", durable=True, arguments={"x-queue-type": "classic"})
    channel.queue_bind("twin", "events", "q0")  # so that no exchange leads to q0 alone
    vhost.rmqha(IN_PLACE, *names)
    own = wait_until("its own messages are counted", lambda: routed() >= BACKLOG and routed())
    vhost.rmqha(IN_PLACE, "--rollback", "--dry-run", *names)
    channel.basic_publish("", "q0", "0")
    wait_until("this one is counted", lambda: routed() > own)
    assert "--accept default-exchange" in vhost.rmqha(IN_PLACE, "--rollback", *names, exits=1).flat


def test_direct_replies_are_no_objection(vhost):
    names, channel, replies = fill(vhost, 1), vhost.client.channel, []
    channel.queue_purge("q0")
    channel.basic_consume("amq.rabbitmq.reply-to", lambda *delivery: replies.append(delivery), auto_ack=True)
    channel.basic_publish("events", "q0", "0", pika.BasicProperties(reply_to="amq.rabbitmq.reply-to"))
    channel.basic_publish("", channel.basic_get("q0", auto_ack=True)[1].fields()["reply-to"][1:], "reply")
    wait_until("it arrives", lambda: vhost.client.connection.process_data_events() or replies)
    wait_until("it is counted", lambda: vhost.cluster.api("GET", f"exchanges/{vhost.path}/amq.default").get("message_stats"))
    vhost.rmqha(IN_PLACE, *names)
    assert vhost.queue_types() == {"q0": "quorum"}


def test_an_interrupted_run_says_what_to_do_and_goes_on_with_its_own_check_of_the_default_exchange(vhost):
    names = fill(vhost, 1)
    run = vhost.rmqha.start(IN_PLACE, *names)
    assert run.prints("moving messages to")
    run.send_signal(signal.SIGINT)
    assert "keep the consumers stopped, and run" in run.finish(130).flat
    vhost.client.channel.basic_publish("", "q0", "0")  # as a killed move does, without counting it
    wait_until("it is counted", lambda: vhost.cluster.api("GET", f"exchanges/{vhost.path}/amq.default").get("message_stats"))
    vhost.rmqha(IN_PLACE, *names)
    assert "--accept default-exchange" in vhost.rmqha(IN_PLACE, "--rollback", *names, exits=1).flat


def test_a_relay_that_was_left_does_not_make_it_wait_for_a_slow_publisher(vhost):
    names, channel = fill(vhost, 1), vhost.client.channel
    for _ in range(200):
        channel.basic_publish("events", "q0", "0", PERSISTENT)
    channel.exchange_declare("rmqha.move.left", "fanout")
    channel.queue_bind("q0", "rmqha.move.left")
    publisher = Publisher(vhost, names, pause=0.3)
    said = vhost.rmqha(IN_PLACE, *names)
    publisher.stop()
    assert "moved 1,00" not in said
    assert set(numbers_in(vhost, "q0")) == publisher.confirmed["q0"]


def test_the_consumer_of_a_move_whose_node_has_died_does_not_keep_the_spare_queue(cluster, vhost):
    vhost.client.declare("q0", {"x-queue-type": "classic"})
    line = f"{IN_PLACE} q0 --accept default-exchange"
    assert kill_after(vhost.rmqha.start(line), "moving messages to")
    channel = cluster.connect(vhost.name, port=cluster.nodes[2]["amqp_port"]).channel()
    channel.basic_consume("q0.rmqha", print)
    cluster.control("kill", 3, "--yes")
    try:
        wait_until("it has a leader", lambda: vhost.client.channel.queue_declare("q0.rmqha", passive=True).method.consumer_count)
        vhost.rmqha(line)
        assert vhost.queue_types() == {"q0": "quorum"}
    finally:
        cluster.control("restart", 3)


def test_the_patterns_of_its_policies_are_short_enough_for_every_release(vhost):
    names = fill(vhost, 6, stem="long." * 40)
    vhost.rmqha(f"{IN_PLACE} --all")
    assert_intact(vhost, names)
    lengths = [len(policy["pattern"]) for policy in vhost.cluster.api("GET", f"policies/{vhost.path}")]
    assert len(lengths) > 1 and max(lengths) <= 1024
