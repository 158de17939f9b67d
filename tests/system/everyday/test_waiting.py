"""Messages on their way: in delay queues, and in the queues of shovels and federation links."""
import re

import pika
import pytest

from lab.cluster import Cluster
from lab.meter import Meter
from lab.program import ANY
from lab.wait import wait_until
from lab.witness import QUORUM, Vhost, take_all

pytestmark = pytest.mark.main
HOUR = 3_600_000
TO_JOBS = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "jobs"}


@pytest.fixture(scope="module")
def cluster(program, version):
    plugins = ["rabbitmq_shovel_management", "rabbitmq_federation_management"]
    with Cluster.up(program, "waiting", version, plugins=plugins) as made:
        yield made


@pytest.fixture
def other(cluster, vhost):
    with Vhost(cluster, vhost.name + "-other") as made:
        yield made


def needs_quorum_queues_that_expire(vhost):
    if vhost.cluster.version < (3, 9):
        pytest.skip("x-expires on a quorum queue needs RabbitMQ 3.8.10")


def fill(vhost, queue, count, arguments=None, **properties):
    assert vhost.client.declare(queue, arguments or {}) is None
    for number in range(count):
        vhost.client.publish("", queue, b"%d" % number, properties)


def findings(vhost, queue):
    """Of `monitor check`, by code."""
    return {one["code"]: one for one in vhost.rmqha.json("monitor check", exits=ANY)["findings"]
            if (one.get("vhost"), one.get("queue")) == (vhost.name, queue) and one["severity"] in ("WARNING", "CRITICAL")}


class TestGate:
    def test_a_cut_route_is_refused_with_the_messages_that_wait_before_it(self, vhost):
        fill(vhost, "jobs", 0)
        vhost.client.channel.queue_bind("jobs", "amq.topic", "jobs.#")
        fill(vhost, "minute", 0, {"x-message-ttl": HOUR, "x-dead-letter-exchange": "amq.topic"})
        fill(vhost, "hour", 3, TO_JOBS | {"x-message-ttl": HOUR, "x-dead-letter-routing-key": "minute"})
        cuts = ("policy set p ^minute dead-letter-routing-key=dead", "setup delete binding amq.topic", "queue delete jobs")
        for line in cuts:
            assert 'drop 3 messages of queue "hour"' in vhost.rmqha(line, "--yes", exits=1).flat
            assert 'would drop 3 messages of queue "hour"' in vhost.rmqha(line, "--dry-run", exits=(1, 3)).flat
        assert vhost.cluster.api("GET", f"policies/{vhost.path}") == []
        vhost.client.channel.queue_purge("hour")
        assert "are dropped" in vhost.rmqha(cuts[0], "--yes", exits=1).flat
        vhost.rmqha(cuts[0], "--accept", "dead-letters")

    def test_a_policy_that_loses_its_dead_letter_key_is_refused(self, vhost):
        fill(vhost, "jobs", 0)
        vhost.client.channel.queue_bind("jobs", "amq.direct", "job")
        line = "policy set p ^later dead-letter-exchange=amq.direct"
        vhost.rmqha(line, "dead-letter-routing-key=job")
        fill(vhost, "later", 3, {"x-message-ttl": HOUR})
        assert 'drop 3 messages of queue "later"' in vhost.rmqha(line, "--yes", exits=1).flat

    def test_a_tap_does_not_take_the_dead_letters_that_a_queue_keeps(self, cluster, vhost):
        if cluster.version < (3, 10):
            pytest.skip("at-least-once dead-lettering needs RabbitMQ 3.10")
        fill(vhost, "safe", 0, QUORUM | {"x-dead-letter-exchange": "amq.topic", "x-overflow": "reject-publish",
                                         "x-dead-letter-strategy": "at-least-once"})
        assert "a quorum queue keeps" in vhost.rmqha("consume --exchange amq.topic --yes", exits=1).flat

    def test_a_byte_limit_above_what_has_just_arrived_is_not_asked_about(self, vhost):
        fill(vhost, "jobs", 3)
        vhost.rmqha("policy set p ^jobs max-length-bytes=10MB")

    def test_a_byte_limit_is_not_asked_about_for_a_queue_whose_length_goes_up_and_down(self, cluster, vhost):
        fill(vhost, "jobs", 1)
        wait_until("it is counted", lambda: cluster.api("GET", f"queues/{vhost.path}/jobs").get("messages") == 1)
        fill(vhost, "jobs", 2)
        with Meter(cluster) as meter:
            change = vhost.rmqha.start("policy set p ^jobs max-length-bytes=10MB", *meter.options)
            wait_until("it has counted three", lambda: any("message_bytes_ready" in one for one in meter.cost.requests))
            vhost.client.channel.basic_get("jobs", auto_ack=True)
            change.finish()

    def test_deleting_a_local_shovel_names_the_queue_that_it_leaves(self, cluster, vhost):
        if cluster.version < (4, 3):
            pytest.skip("a local shovel has a durable queue from RabbitMQ 4.3 on")
        fill(vhost, "copy", 0)
        uri = f"amqp://{cluster.user}:{cluster.password}@127.0.0.1:{cluster.port}/{vhost.path}"
        cluster.api("PUT", f"parameters/shovel/{vhost.path}/feed", {"value": {
            "src-protocol": "local", "src-uri": uri, "src-exchange": "amq.topic", "src-exchange-key": "#",
            "dest-protocol": "local", "dest-uri": uri, "dest-queue": "copy"}})
        [binding] = wait_until("it runs", lambda: cluster.api("GET", f"exchanges/{vhost.path}/amq.topic/bindings/source"))
        said = vhost.rmqha("setup delete shovel feed --yes").flat
        assert binding["destination"] in said and "stays bound" in said and "deletes its queue" not in said
        assert binding["destination"] in vhost.queue_types()

    @pytest.mark.parametrize("kind", ["upstream", "shovel"])
    def test_a_link_keeps_its_backlog(self, cluster, vhost, other, kind):
        def uri(place):
            return f"amqp://{cluster.user}:{cluster.password}@127.0.0.1:{cluster.port}/{place.path}"

        fill(vhost, "work", 1, {"x-max-length": 1, "x-overflow": "reject-publish"})  # full, so the link's queue keeps them
        vhost.client.channel.queue_bind("work", "amq.fanout")
        lines = [f"setup restart {kind} link", f"setup set {kind} link reconnect-delay=7"]
        if kind == "upstream":
            cluster.api("PUT", f"parameters/federation-upstream/{vhost.path}/link",
                        {"value": {"uri": uri(other), "prefetch-count": 1}})
            vhost.rmqha("policy set f ^amq.fanout federation-upstream=link --apply-to exchanges")
            lines.append("policy set f ^amq.fanout federation-upstream=link --apply-to exchanges --priority 1")
            lines += ["setup set global-parameter cluster_name value=renamed", "policy set cap . max-length=1000 --operator",
                      f"setup set upstream link uri=amqp:// --vhost {other.name}",
                      """setup set parameter s component=federation-upstream-set 'value=[{"upstream": "u"}]'"""]
        else:
            cluster.api("PUT", f"parameters/shovel/{vhost.path}/link", {"value": {
                "src-uri": uri(other), "src-exchange": "amq.fanout", "src-exchange-key": "", "dest-uri": uri(vhost),
                "dest-queue": "work", "src-prefetch-count": 1}})
        lines.append(f"setup delete vhost {vhost.name}")
        wait_until("it runs", lambda: vhost.rmqha.json(f"setup list {kind}s")["objects"][0]["state"] == "running"
                   and cluster.api("GET", f"exchanges/{other.path}/amq.fanout/bindings/source"))
        for number in range(20):
            other.client.publish("amq.fanout", "", b"link %d" % number, {})
        for line in lines:
            rmqha = cluster.rmqha if "vhost" in line else vhost.rmqha
            assert "deletes its queue at the source, with up to" in rmqha(line, "--yes", exits=1).flat
        for line in ("queue delete work", "setup delete queue work") * (kind == "shovel"):
            assert "would go on to drop all its messages" in vhost.rmqha(line, "--yes", exits=1).flat
        remedy = wait_until("the loop is reported", lambda: [
            one["remedy"] for one in other.rmqha.json("monitor check flow", exits=ANY)["findings"]
            if one["code"] == "QUEUE-POISON" and one.get("vhost") == other.name])[0]
        assert "make room" in remedy
        arrived = set()
        wait_until("all arrive", lambda: arrived.update(one[2] for one in take_all(vhost.client.channel, "work"))
                   or len(arrived) == 21)
        wait_until("nothing is refused any more", lambda: vhost.rmqha(lines[0], exits=(0, 1)).code == 0)


class TestTransfers:
    DELAY = TO_JOBS | {"x-message-ttl": 5000, "x-expires": 10_000}

    def test_a_target_outlasts_its_expiry(self, vhost):
        fill(vhost, "jobs", 0)
        fill(vhost, "parked", 14)
        fill(vhost, "delay", 0, self.DELAY)
        vhost.rmqha("queue move parked delay --rate 1 --accept expires")
        wait_until("all jobs are due", lambda: vhost.client.ready("jobs") == 14, seconds=60)

    def test_a_quorum_queue_that_expires_is_objected_to(self, vhost):
        needs_quorum_queues_that_expire(vhost)
        fill(vhost, "parked", 1, {"x-expires": HOUR})
        fill(vhost, "target", 0, QUORUM | {"x-expires": HOUR})
        assert "cannot renew" in vhost.rmqha("queue move parked target", exits=1).flat

    def test_an_origin_that_expires_is_kept_alive_or_objected_to(self, vhost):
        fill(vhost, "dead", 0)
        to_dead = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dead"}

        def die(queue, count, arguments):
            fill(vhost, queue, count, to_dead | arguments)
            for _ in range(count):
                vhost.client.channel.basic_reject(vhost.client.channel.basic_get(queue)[0].delivery_tag, requeue=False)
            wait_until("they are dead", lambda: vhost.client.ready("dead") == count)

        die("classic", 14, {"x-expires": 10_000})
        vhost.rmqha("queue retry dead --rate 1")
        assert vhost.client.ready("classic") == 14
        needs_quorum_queues_that_expire(vhost)
        die("quorum", 1, QUORUM | {"x-expires": HOUR})
        said = vhost.rmqha("queue retry dead", exits=3).flat
        assert "cannot renew" in said and "--accept expires" in said
        vhost.client.subscribe("quorum", 1)
        vhost.rmqha("queue retry dead")

    def test_a_queue_that_expires_lives_until_its_turn_in_a_migration(self, vhost):
        needs_quorum_queues_that_expire(vhost)
        for number in range(20):  # empty ones come first
            fill(vhost, f"empty{number}", 0)
        fill(vhost, "last", 1, {"x-expires": 10_000})
        said = vhost.rmqha("queue migrate --all --in-place --delivery-limit unlimited --yes",
                           "--accept", "declare,x-expires,default-exchange")
        assert "last: replaced by a quorum queue" in said

    def test_the_hint_of_load_declares_the_delay_queue_as_it_was(self, vhost, tmp_path):
        fill(vhost, "jobs", 0)
        fill(vhost, "delay", 3, self.DELAY | {"x-message-ttl": HOUR, "x-expires": 2 * HOUR})
        before = vhost.cluster.api("GET", f"queues/{vhost.path}/delay")["arguments"]
        vhost.rmqha("queue delete delay --yes --save", tmp_path / "saved")
        hint = re.search("`rmqha (queue declare [^`]*)`", vhost.rmqha("queue load", tmp_path / "saved", exits=1).flat)[1]
        fill(vhost, "delay", 0)
        assert "--accept delay-queue" in vhost.rmqha("queue load", tmp_path / "saved", exits=1).flat
        vhost.client.channel.queue_delete("delay")
        vhost.cluster.program(hint)
        vhost.rmqha("queue load", tmp_path / "saved")
        assert vhost.cluster.api("GET", f"queues/{vhost.path}/delay")["arguments"] == before | {"x-queue-type": "classic"}

    def test_a_failed_job_is_retried_after_its_delay_queue_has_gone(self, vhost):
        fill(vhost, "jobs", 0)
        fill(vhost, "failed", 0)
        vhost.client.channel.queue_bind("failed", "amq.fanout")
        fill(vhost, "delay", 3, TO_JOBS | {"x-message-ttl": 1})
        wait_until("they are due", lambda: vhost.client.ready("jobs") == 3)
        vhost.client.channel.queue_delete("delay")
        for method, properties, body in take_all(vhost.client.channel, "jobs"):
            vhost.client.channel.basic_publish("amq.fanout", method.routing_key, body, properties)
        vhost.rmqha("queue retry failed")
        assert vhost.client.ready("jobs") == 3

    def test_a_queue_that_gets_everything_is_not_where_a_republished_message_has_failed(self, vhost):
        for queue, key in (("jobs", "job.*"), ("audit", "#")):
            fill(vhost, queue, 0)
            vhost.client.channel.queue_bind(queue, "amq.topic", key)
        fill(vhost, "errors", 2, headers={"x-original-exchange": "amq.topic", "x-original-routingKey": "job.new"})
        vhost.rmqha("queue retry errors")
        assert (vhost.client.ready("jobs"), vhost.client.ready("audit")) == (2, 0)

    def test_a_move_goes_around_a_topic_permission(self, cluster, vhost):
        for queue in ("work", "parked"):
            fill(vhost, queue, 0)
        vhost.client.channel.queue_bind("parked", "amq.topic", "order.*")
        vhost.client.publish("amq.topic", "order.new", b"", {})
        vhost.client.channel.queue_unbind("parked", "amq.topic", "order.*")
        vhost.client.channel.queue_bind("work", "amq.topic", "order.*")
        cluster.api("PUT", f"topic-permissions/{vhost.path}/{cluster.user}",
                    {"exchange": "amq.topic", "write": "^$", "read": ".*"})
        vhost.forget_client()  # from RabbitMQ 4.3.9 on, that closes it
        vhost.rmqha("queue move parked work")
        assert [one[0].routing_key for one in take_all(vhost.client.channel, "work")] == ["order.new"]

    def test_a_move_to_another_vhost_names_what_is_still_to_come(self, vhost, other):
        for place in (vhost, other):
            fill(place, "jobs", 1)
        fill(vhost, "later", 3, TO_JOBS | {"x-message-ttl": HOUR})
        assert '3 messages of queue "later"' in vhost.rmqha("queue move jobs --to-vhost", other.name, exits=3).flat

    def test_delayed_jobs_are_not_moved_into_a_namesake_without_a_delay(self, vhost, other):
        fill(vhost, "later", 3, TO_JOBS | {"x-message-ttl": HOUR})
        fill(other, "later", 0)
        assert "--accept delay-queue" in vhost.rmqha("queue move later --to-vhost", other.name, exits=1).flat

    def test_a_migration_is_not_done_while_delayed_jobs_wait_on_the_abandoned_side(self, vhost, other):
        fill(vhost, "jobs", 3)
        line = f"queue migrate jobs --to-vhost {other.name} --delivery-limit unlimited --yes"
        for side, way in ((vhost, line), (other, line + " --rollback")):
            fill(side, "later", 2, TO_JOBS | {"x-message-ttl": HOUR})
            assert '2 messages of queue "later"' in vhost.rmqha(way, exits=3).flat
            side.client.channel.queue_purge("later")
            vhost.rmqha(way)
        assert vhost.client.ready("jobs") == 3

    def test_a_delay_queue_that_expires_stays_classic(self, vhost, other):
        fill(vhost, "jobs", 1)
        fill(vhost, "delay", 0, self.DELAY | {"x-expires": HOUR})
        vhost.rmqha(f"queue migrate --all --to-vhost {other.name} --delivery-limit unlimited --yes")
        assert other.queue_types() == {"jobs": "quorum"}


class TestVerdicts:
    def test_a_delay_queue_that_leads_nowhere(self, vhost):
        fill(vhost, "jobs", 0)
        vhost.client.channel.queue_bind("jobs", "amq.topic", "jobs.#")
        fill(vhost, "later", 3, {"x-message-ttl": HOUR, "x-dead-letter-exchange": "amq.topic",
                                 "x-dead-letter-routing-key": "lost"})
        wait_until("check reports it", lambda: list(findings(vhost, "later")) == ["MESSAGES-DROPPED"])
        wait_until("the statistics count them", lambda: "3 ready" in vhost.rmqha("queue why later", exits=ANY))
        for line in ("queue why later", "policy lint", "monitor audit"):
            assert 'routes their key "lost" to no queue' in vhost.rmqha(line, exits=(1, 2)).flat
        vhost.client.channel.queue_bind("jobs", "amq.topic", "lost")
        assert findings(vhost, "later") == {}
        assert "delay queue" in vhost.rmqha("queue why later")

    def test_a_delay_queue_that_expires_before_its_messages(self, vhost):
        fill(vhost, "jobs", 0)
        fill(vhost, "later", 3, TO_JOBS | {"x-message-ttl": 2 * HOUR, "x-expires": HOUR})
        wait_until("check reports it", lambda: list(findings(vhost, "later")) == ["MESSAGES-DROPPED"])
        wait_until("why says so", lambda: "deleted with the queue" in vhost.rmqha("queue why later", exits=ANY).flat)

    def test_a_worker_that_polls_is_a_consumer(self, vhost):
        def works_unblamed():
            vhost.client.channel.basic_ack(vhost.client.channel.basic_get("jobs")[0].delivery_tag)
            return findings(vhost, "jobs") == {}

        fill(vhost, "jobs", 500)
        wait_until("nobody takes them", lambda: "QUEUE-NO-CONSUMER" in findings(vhost, "jobs"))
        wait_until("the worker counts", works_unblamed)
        vhost.rmqha("queue why jobs")

    def test_a_retry_loop_with_a_ttl_on_each_message_and_a_dead_letter_queue(self, vhost):
        fill(vhost, "jobs", 0, TO_JOBS | {"x-dead-letter-routing-key": "later"})
        fill(vhost, "later", 3, TO_JOBS, expiration=str(HOUR))
        fill(vhost, "mail", 0, TO_JOBS | {"x-dead-letter-routing-key": "dead"})
        fill(vhost, "dead", 1)
        unsure = wait_until("it has no consumer", lambda: findings(vhost, "later").get("QUEUE-NO-CONSUMER"))
        assert "unless it is a delay queue" in unsure["remedy"]
        for queue in ("jobs", "mail"):
            vhost.client.subscribe(queue, 1)
        wait_until("it is a delay queue", lambda: findings(vhost, "later") == {})
        hint = re.search("rmqha (consume .*)", vhost.rmqha.json("queue why later")["next"])[1]
        assert vhost.cluster.rmqha(hint).out == f"{HOUR}\n"
        wait_until("it is a dead-letter queue", lambda: "queue retry" in findings(vhost, "dead")["QUEUE-NO-CONSUMER"]["remedy"])


def test_a_tap_warns_when_it_cannot_follow_the_bindings(cluster, vhost, tmp_path):
    vhost.client.channel.exchange_declare("shop", "fanout", arguments={"alternate-exchange": "amq.fanout"})
    fill(vhost, "jobs", 0)
    vhost.client.channel.queue_bind("jobs", "shop")
    cluster.add_user("watcher", "secret", vhost.name, tags="management")
    (tmp_path / "password").write_text("secret")
    tap = vhost.rmqha.start("consume --exchange shop --accept route --user watcher --password-file", tmp_path / "password")
    assert tap.prints("watching exchange")
    cluster.add_user("watcher", "secret", vhost.name)
    wait_until("it warns", lambda: vhost.client.publish("shop", "", b"", {}) and "cannot read the exchange's bindings" in tap.err)
    tap.terminate()


def test_temporary_queues_are_neither_exported_nor_pruned(vhost, tmp_path):
    fill(vhost, "jobs", 0)
    vhost.client.declare("reply", {}, auto_delete=True)
    vhost.rmqha("setup export", tmp_path / "shop.toml", "--only-vhost", vhost.name)
    assert "reply" not in (tmp_path / "shop.toml").read_text()
    fill(vhost, "delay", 3, TO_JOBS | {"x-message-ttl": HOUR, "x-expires": 2 * HOUR})
    vhost.client.channel.queue_bind("delay", "amq.direct", "delay")
    before = vhost.definitions()
    vhost.rmqha("setup apply --prune --yes", tmp_path / "shop.toml")
    assert vhost.definitions() == before


def test_a_framework_is_recognised_by_its_client_api(cluster, vhost):
    fill(vhost, "jobs", 0)
    with pika.BlockingConnection(pika.ConnectionParameters(
            cluster.host, cluster.port, vhost.name, pika.PlainCredentials(cluster.user, cluster.password), heartbeat=0,
            client_properties={"client_api": "MassTransit"})) as connection:
        connection.channel().basic_consume("jobs", print)
        wait_until("the plan has its advice", lambda: "SetQuorumQueue" in vhost.rmqha("queue migrate jobs --plan", exits=(0, 1)))


class TestWaitEmpty:
    def test_a_delay_queue_that_is_declared_meanwhile_is_waited_for(self, vhost):
        fill(vhost, "jobs", 1)
        waiting = vhost.rmqha.start("queue status jobs --wait empty --deadline 5m")
        waiting.prints('queue "jobs" has 1 message')
        fill(vhost, "retry", 1, TO_JOBS | {"x-message-ttl": HOUR})
        vhost.client.channel.queue_purge("jobs")
        waiting.prints('delay queue "retry" has 1 message')
        vhost.client.channel.queue_purge("retry")
        waiting.finish()

    @pytest.mark.parametrize("exchange, key, exits", [("amq.fanout", "", 75), ("amq.topic", "*", 75), ("amq.topic", "mail.*", 0)])
    def test_dead_letters_may_return_by_their_own_key(self, vhost, exchange, key, exits):
        fill(vhost, "jobs", 0)
        fill(vhost, "retry", 1, {"x-message-ttl": HOUR, "x-dead-letter-exchange": ""})
        vhost.client.channel.queue_bind("retry", exchange, key)
        said = vhost.rmqha("queue status jobs --wait empty --deadline", "5s" if exits else "5m", exits=exits)
        assert ('delay queue "retry"' in said) == bool(exits)


def test_messages_that_a_consumer_has_just_taken_are_in_the_depth(vhost):
    fill(vhost, "work", 0, QUORUM)
    with vhost.cluster.connect(vhost.name) as worker:
        worker.channel().basic_consume("work", lambda *_: None)
        wait_until("the first tick", lambda: vhost.cluster.api("GET", f"queues/{vhost.path}/work").get("consumers") == 1)
        fill(vhost, "work", 50, QUORUM)
        assert vhost.rmqha("queue list ^work$ --columns messages --no-headers").out.strip() == "50"


def test_consumers_behind_a_single_active_one_are_counted(vhost):
    fill(vhost, "single", 0, QUORUM | {"x-single-active-consumer": True})
    with vhost.cluster.connect(vhost.name) as workers:
        for _ in range(3):
            workers.channel().basic_consume("single", lambda *_: None)
        vhost.rmqha("queue status single --wait consumers --min-consumers 3 --deadline 2m")
        assert vhost.rmqha("queue list ^single$ --columns consumers --no-headers").out.strip() == "3"


@pytest.mark.parametrize("line", ["queue delete old", "setup delete queue old"])
def test_a_quorum_queue_is_not_deleted_by_a_request_that_a_kill_would_cut_short(cluster, vhost, line):
    fill(vhost, "old", 0, QUORUM)
    with Meter(cluster) as meter:
        cluster.program(line, "--yes", f"--vhost={vhost.name}", *meter.options)
        assert [one for one in meter.cost.requests if one.startswith("DELETE")] == []
    assert vhost.queue_types() == {}
