"""Twenty ordinary jobs of scripts, each without jq, sed or a loop, and with the broker as the witness."""
import csv
import json

import pika
import pytest

from lab.applications import Celery
from lab.wait import wait_until
from lab.witness import QUORUM, Client, take_all
from system.scripts.queues import fill, numbers_in

APPLICATION = """
vhost = "${name}"
vhosts = ["${name}"]
exchanges = [{ name = "events", type = "topic" }]
queues = [{ name = "orders", type = "quorum", arguments = { x-message-ttl = "1h" } }]
bindings = [{ source = "events", destination = "orders", routing_key = "order.*" }]
policies = [{ name = "limit", pattern = "^orders$", definition = { max-length = "1000" } }]
"""


def test_wait_for_the_broker(cluster):
    cluster.kill()
    cluster.rmqha("queue list --wait-for-broker 1s", exits=75)
    waiting = [cluster.rmqha.start(line, "--wait-for-broker", "10m") for line in ("queue declare first", "setup set vhost first")]
    assert all(one.prints("waiting: ") for one in waiting)
    cluster.start()
    for one in waiting:
        one.finish()
    assert cluster.api("GET", "queues/%2F/first") and cluster.api("GET", "vhosts/first")


class TestDrain:
    def test_celery_has_finished_its_work(self, vhost, tmp_path):
        with Celery(vhost, tmp_path) as celery:
            celery.start()
            celery.stop()
            jobs = celery.give(20, ["plain", "eta", "retrying"])
            vhost.rmqha(f"queue status {celery.queue} --wait empty --deadline 2s", exits=75)
            waiting = vhost.rmqha.start(f"queue status {celery.queue} --wait empty --deadline 5m")
            celery.start()
            waiting.finish()
            celery.stop()  # it acknowledges a task as it begins, and finishes that one
            assert set(celery.entries("finished")) == jobs

    @pytest.mark.parametrize("arguments", [{}, QUORUM], ids=["classic", "quorum"])
    def test_held_messages_count(self, vhost, arguments):
        fill(vhost, "jobs", 3, arguments)
        held = vhost.client.take("jobs")
        assert "3 messages" in vhost.rmqha("queue status jobs --wait empty --deadline 10s", exits=75).flat
        vhost.client.channel.basic_ack(held[-1][0].delivery_tag, multiple=True)
        vhost.rmqha("queue status jobs --wait empty --deadline 2m")

    def test_delayed_messages_count(self, vhost):
        fill(vhost, "jobs", 0)
        fill(vhost, "later", 2, {"x-message-ttl": 3_600_000, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "jobs"})
        assert '"later"' in vhost.rmqha("queue status jobs --wait empty --deadline 5s", exits=75).flat
        vhost.client.channel.queue_purge("later")
        vhost.rmqha("queue status jobs --wait empty --deadline 2m")

    def test_messages_with_a_ttl_of_their_own_count(self, vhost):
        fill(vhost, "jobs", 0)
        fill(vhost, "later", 0, {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "jobs"})
        vhost.client.publish("", "later", b"0", {"expiration": "3600000"})
        assert '"later"' in vhost.rmqha("queue status jobs --wait empty --deadline 5s", exits=75).flat
        vhost.client.subscribe("later", 1)  # then it is a work queue, and "jobs" has its dead letters
        vhost.rmqha("queue status jobs --wait empty --deadline 2m")

    def test_a_misspelt_queue_is_not_empty(self, vhost):
        vhost.rmqha("queue status jbos --wait empty", exits=1)
        vhost.rmqha("queue status --pattern jbos --wait empty", exits=1)


def test_wait_for_consumers(vhost, tmp_path):
    with Celery(vhost, tmp_path) as celery:
        line = f"queue status {celery.queue} --wait consumers"
        vhost.rmqha(line, "--deadline", "2s", exits=75)
        waiting = vhost.rmqha.start(line, "--deadline", "5m")
        celery.start()
        waiting.finish()
        assert vhost.client.channel.queue_declare(celery.queue, passive=True).method.consumer_count == 1
        vhost.rmqha(line, "--min-consumers", 2, "--deadline", "2s", exits=75)


def test_depth_as_a_number(vhost):
    fill(vhost, "deep", 1200)
    assert vhost.rmqha("queue list ^deep$ --columns messages --no-headers").out == "1200\n"


@pytest.mark.parametrize("arguments", [{}, QUORUM], ids=["classic", "quorum"])
def test_consumers_of_a_new_queue(vhost, arguments):
    fill(vhost, "used", 0, arguments)
    fill(vhost, "unused", 0, arguments)
    vhost.client.subscribe("used", 1)
    assert vhost.rmqha("queue list ^used --columns consumers --no-headers").out == "1\n"
    assert vhost.rmqha("queue list used --unused --columns name --no-headers").out == "unused\n"


def test_check_one_queue(cluster, vhost):
    fill(vhost, "deep", 30)
    fill(vhost, "calm", 0)
    check = "monitor check backlog --queue-backlog-max 10,20"
    assert '"deep"' in vhost.rmqha(check, "--queue", "deep", exits=2).out
    assert "deep" not in vhost.rmqha(check, "--queue", "calm").out
    assert "UNKNOWN" in vhost.rmqha(check, "--queue", "clam", exits=3).out
    wait_until("the statistics have both", lambda: [
        one.get("messages") for one in cluster.api("GET", f"queues/{vhost.path}?sort=name")] == [0, 30])
    cluster.rmqha(check, "--only-vhost", vhost.name, exits=2)
    cluster.rmqha(check, "--only-vhost", "/")
    cluster.rmqha(check, "--only-vhost", "nowhere", exits=3)


def test_provision_twice(cluster, other):
    line = f"setup apply - --set name={other.name}"
    assert [cluster.rmqha.json(line, stdin=APPLICATION)["changed"] for _ in range(2)] == [True, False]
    other.client.publish("events", "order.new", b"7", {})  # whoever made the vhost may use it
    assert numbers_in(other, "orders") == [7]
    assert cluster.api("GET", f"queues/{other.path}/orders")["arguments"]["x-message-ttl"] == 3_600_000


def test_find_drift(cluster, vhost):
    plan = f"setup plan - --prune --set name={vhost.name}"
    cluster.rmqha(f"setup apply - --set name={vhost.name}", stdin=APPLICATION)
    cluster.rmqha(plan, stdin=APPLICATION)
    fill(vhost, "by-hand", 0)
    assert "by-hand" in cluster.rmqha(plan, stdin=APPLICATION, exits=1).out


def test_delete_if_it_exists(cluster, vhost):
    fill(vhost, "old", 1)
    vhost.client.channel.exchange_declare("old")
    cluster.api("PUT", f"policies/{vhost.path}/old", {"pattern": "^none", "definition": {"max-length": 1}})
    cluster.add_user("old", "secret", vhost.name)
    for line, path in (("queue delete", f"queues/{vhost.path}"), ("policy delete", f"policies/{vhost.path}"),
                       ("setup delete exchange", f"exchanges/{vhost.path}"), ("setup delete user --all-vhosts", "users")):
        assert [vhost.rmqha.json(line, "old", "--if-exists", "--yes")["changed"] for _ in range(2)] == [True, False]
        assert cluster.api("GET", path + "/old") is None
        vhost.rmqha(line, "old", "--yes", exits=1)
        vhost.rmqha(line, "old", "--if-exists", "--yes", "--node", cluster.address(management_port=1), exits=(68, 69))


def test_nightly_clean_up(vhost):
    for kind, arguments in (("classic", {}), ("quorum", QUORUM)):
        for name, count in (("old", 0), ("full", 1), ("held", 1), ("used", 0)):
            fill(vhost, f"{name}.{kind}", count, arguments)
        vhost.client.channel.basic_get("held." + kind)
        vhost.client.subscribe("used." + kind, 1)
    fill(vhost, "stream", 0, {"x-queue-type": "stream"})
    vhost.client.channel.queue_declare("private", exclusive=True)
    before = set(vhost.queue_types())
    line = "queue delete --pattern ^.* --only-empty --only-unused --yes"
    wait_until("the statistics have the consumers", lambda: all(
        vhost.cluster.api("GET", f"queues/{vhost.path}/used.{kind}").get("consumers") for kind in ("classic", "quorum")))
    assert {one["name"] for one in vhost.rmqha.json(line, "--dry-run")["queues"]} == {"old.classic", "old.quorum"}
    assert [vhost.rmqha.json(line)["changed"] for _ in range(2)] == [True, False]
    assert before - set(vhost.queue_types()) == {"old.classic", "old.quorum"}


def test_purge_a_vhost(vhost):
    fill(vhost, "a", 3)
    fill(vhost, "b", 3, QUORUM)
    assert [vhost.rmqha.json("queue purge --pattern ^.* --yes")["changed"] for _ in range(2)] == [True, False]
    assert (vhost.client.ready("a"), vhost.client.ready("b")) == (0, 0)


def test_export_without_passwords(cluster, vhost):
    cluster.add_user("exported", "secret", vhost.name)
    before = cluster.users()["exported"]
    assert before["password_hash"] in cluster.rmqha("setup export --password-hashes").out
    exported = cluster.rmqha("setup export").out
    assert exported == cluster.rmqha("setup export --no-passwords").out
    assert '"exported"' in exported and before["password_hash"] not in exported
    assert not cluster.rmqha.json("setup apply -", stdin=exported)["changed"]
    assert cluster.users()["exported"] == before


def test_clone_a_vhost(cluster, vhost, other):
    cluster.rmqha(f"setup apply - --set name={vhost.name}", stdin=APPLICATION)
    exported = cluster.rmqha("setup export --only-vhost", vhost.name).out
    assert "--to-vhost" in other.rmqha("setup apply -", stdin=exported, exits=65).err
    cluster.rmqha("setup apply - --to-vhost", other.name, stdin=exported)
    assert {line.replace(other.name, vhost.name) for line in other.definitions()} == vhost.definitions()


def test_classic_to_quorum(vhost):
    fill(vhost, "orders", 50)
    vhost.rmqha("queue migrate orders --in-place --yes --accept default-exchange,declare,x-delivery-limit")
    assert vhost.queue_types() == {"orders": "quorum"} and numbers_in(vhost, "orders") == list(range(50))


def test_rename_a_queue(vhost):
    fill(vhost, "old", 5)
    vhost.client.channel.queue_bind("old", "amq.topic", "a.#")
    for line in ("queue declare new --type classic", "setup set binding amq.topic destination=new routing_key=a.#",
                 "setup delete binding amq.topic destination=old --yes", "queue move old new --yes", "queue delete old --yes"):
        vhost.rmqha(line)
    vhost.client.publish("amq.topic", "a.b", b"5", {})
    assert list(vhost.queue_types()) == ["new"] and numbers_in(vhost, "new") == list(range(6))


def test_publish_a_file_with_headers(vhost, tmp_path):
    fill(vhost, "in", 0)
    (tmp_path / "order").write_bytes(b"\0\xff\n")
    vhost.rmqha("publish -r in --header tenant=acme --file", tmp_path / "order")
    [(_, properties, body)] = take_all(vhost.client.channel, "in")
    assert properties.fields()["header tenant"].endswith(b"acme") and body == b"\0\xff\n"


def test_await_a_message(vhost):
    fill(vhost, "replies", 0)
    vhost.rmqha("consume replies --count 1 --deadline 1s", exits=75)
    waiting = vhost.rmqha.start("consume replies --count 1 --deadline 5m")
    fill(vhost, "replies", 2)
    assert waiting.finish().out == "0\n" and numbers_in(vhost, "replies") == [1]


def test_dump_and_load(vhost, tmp_path):
    fill(vhost, "a", 20)
    fill(vhost, "b", 0)
    vhost.rmqha(f"queue dump a -o {tmp_path}/saved --yes")
    vhost.rmqha(f"queue load {tmp_path}/saved b --yes")
    assert numbers_in(vhost, "a") == numbers_in(vhost, "b") == list(range(20))


def test_deepest_queues_as_csv(cluster, vhost):
    for name, count in (("=1+1", 1100), ('a,"b"', 20), ("c", 1)):
        fill(vhost, name, count)
    wait_until("the statistics have all", lambda: sum(
        one.get("messages", 0) for one in cluster.api("GET", f"queues/{vhost.path}")) == 1121)
    listed = vhost.rmqha("queue list --sort messages --limit 2 --columns name,messages --format csv").out
    assert list(csv.reader(listed.splitlines())) == [["name", "messages"], ["'=1+1", "1100"], ['a,"b"', "20"]]


def test_add_a_key_to_a_policy(cluster, vhost):
    path = f"policies/{vhost.path}/p"
    cluster.api("PUT", path, {"pattern": "^q", "priority": 7, "apply-to": "queues", "definition": {"message-ttl": 3_600_000}})
    before = cluster.api("GET", path)
    fill(vhost, "q", 10)
    assert [vhost.rmqha.json("policy set p --add max-length=100")["changed"] for _ in range(2)] == [True, False]
    assert cluster.api("GET", path) == before | {"definition": {"message-ttl": 3_600_000, "max-length": 100}}
    vhost.rmqha("policy set p --add max-length=2", exits=64)
    vhost.rmqha("policy set p --drop max-length")
    vhost.rmqha("policy set p --priority 9")
    assert cluster.api("GET", path) == before | {"priority": 9} and vhost.client.ready("q") == 10


def test_memory_of_a_queue(cluster, vhost):
    fill(vhost, "q", 0)

    def agrees():
        listed = vhost.rmqha("queue list --columns memory --no-headers").out
        return listed == f"{cluster.api('GET', f'queues/{vhost.path}/q').get('memory')}\n"

    wait_until("it is the broker's figure, in bytes", agrees)


def test_close_idle_connections(cluster, vhost, cleanup):
    fill(vhost, "quiet", 0)
    fill(vhost, "work", 1)
    vhost.client.close()
    forgotten, worker, holder, writer, busy = clients = [Client(vhost) for _ in range(5)]
    holder.channel.basic_get("work")
    transaction = writer.connection.channel()
    transaction.tx_select()
    transaction.basic_publish("", "work", b"")
    worker.subscribe("quiet", 1)
    forgotten.ready("quiet")

    def publishes_until(condition):
        def step():
            busy.publish("amq.topic", "key", b"", {})
            return condition()
        wait_until("the others are idle", step)

    publishes_until(lambda: len(vhost.rmqha.json("client list --idle-for 20s")["connections"]) >= 2)
    assert vhost.rmqha.json("client close --idle-for 20s --yes")["changed"]
    with pytest.raises(pika.exceptions.ConnectionClosedByBroker):
        wait_until("it is closed", lambda: forgotten.connection.process_data_events(1))
    for client in clients[1:]:
        assert client.ready("work") == 0
        cleanup.callback(client.close)
    assert vhost.rmqha("client list --consumers --columns queue --no-headers").out == "quiet\n"
    assert len(json.loads(vhost.rmqha("client close --idle-for 1h --yes --format json").out)["connections"]) == 0
