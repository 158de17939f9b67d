"""The obvious command is the safe one: where a script would lose something unawares, the exit code is not 0."""
import json
import os

import pika
import pytest

from lab.applications import Celery
from lab.cluster import server_of
from lab.program import accept_options
from lab.wait import wait_until
from system.scripts.queues import fill

DEAD_LETTERING = {"dead-letter-exchange": "", "dead-letter-routing-key": "dead"}


def publish(vhost, queue, body=b"x", **properties):
    vhost.client.channel.basic_publish("", queue, body, pika.BasicProperties(delivery_mode=2, **properties))


def policy(vhost, name):
    return (vhost.cluster.api("GET", f"policies/{vhost.path}/{name}") or {}).get("definition")


@pytest.fixture
def orders(vhost):
    """A queue whose policy sends its dead letters to the queue "dead". Both are empty."""
    for name in ("orders", "dead"):
        vhost.client.declare(name, {})
    vhost.cluster.api("PUT", f"policies/{vhost.path}/orders", {"pattern": "^orders$", "definition": DEAD_LETTERING})


@pytest.mark.parametrize("line, variables", [
    ("queue purge jobs --context ''", {}),
    ("queue purge jobs", {"RMQHA_DRYRUN": "true"}),
    ("queue purge jobs", {"RMQHA_QUEUE_PURGE_WHERE": ""}),
    ("queue purge jobs --where type!=", {}),
    ("queue purge jobs --where header.tenent!=acme", {}),
    ("queue purge jobs --accept no-such-key --where size>0", {}),
    ("queue delete --pattern jo*", {}),
    ("queue purge --pattern ^", {}),
    ("policy set cap '' max-length=0", {}),
    ("queue delete --pattern ^mail --pattern ^jobs", {})])
def test_doubtful_input_removes_nothing(vhost, line, variables):
    vhost.client.declare("jobs", {})
    publish(vhost, "jobs", headers={"tenant": "acme"})
    vhost.rmqha(line, "--yes", env=os.environ | variables, exits=64)
    wait_until("the message is there", lambda: vhost.client.ready("jobs") == 1)


def test_a_negation_removes_the_others_if_some_message_has_the_field(vhost):
    vhost.client.declare("jobs", {})
    for headers in ({}, {"tenant": "acme"}, {"tenant": "other"}):
        publish(vhost, "jobs", headers=headers)
    vhost.rmqha("queue purge jobs --where header.tenant!=acme --yes")
    wait_until("one message is left", lambda: vhost.client.ready("jobs") == 1)


def test_a_message_on_which_the_pattern_gives_up_stays(vhost):
    vhost.client.declare("jobs", {})
    for body in (b'{"items":[{"sku":1,"kind":"gift"}%s]}' % (b',{"sku":"A1","qty":1,"name":"thing"}' * 1500), b"ping"):
        publish(vhost, "jobs", body)
    vhost.rmqha("queue purge jobs --yes --where", 'body!~"items".*"sku".*"gift"', exits=3)
    wait_until("the large message is left", lambda: vhost.client.ready("jobs") == 1)


def test_a_dry_run_takes_no_message(vhost):
    fill(vhost, "jobs", 1)
    vhost.rmqha("queue purge jobs --where size>0 --dry-run")
    assert not vhost.client.channel.basic_get("jobs", auto_ack=True)[0].redelivered


def test_a_replay_goes_where_it_is_told_to_or_nowhere(vhost):
    for name in ("payments", "scratch"):
        vhost.client.declare(name, {})
    envelope = json.dumps({"exchange": "", "routing_key": "payments", "body": "x"})
    vhost.rmqha("publish --ndjson -r scratch", stdin=envelope, exits=64)
    vhost.rmqha("publish --ndjson -r scratch --override", stdin=envelope)
    assert (vhost.client.ready("payments"), vhost.client.ready("scratch")) == (0, 1)
    vhost.rmqha("publish --ndjson -r scratch --override=false", stdin=envelope)
    assert vhost.client.ready("payments") == 1


@pytest.mark.parametrize("line, key", [
    ("policy set orders ^orders$ max-length=5000", "dead-letter-exchange"),
    ("policy set higher ^orders$ max-length=5000 --priority 1", "dead-letter-exchange"),
    ("policy delete orders", "dead-letter-exchange"),
    ("queue delete dead", "dead-letters"),
    ("setup delete queue dead", "dead-letters")])
def test_yes_does_not_agree_to_losing_dead_letters(vhost, orders, line, key):
    before = vhost.definitions()
    vhost.rmqha(line, "--dry-run", exits=(1, 3))
    assert accept_options(vhost.rmqha(line, "--yes", exits=1).flat)[-2:] == ["--accept", key]
    assert vhost.definitions() == before
    assert vhost.rmqha.json(line, "--yes", "--accept", key)["changed"]


def test_the_limit_that_a_policy_sets_needs_no_key(vhost):
    vhost.client.declare("jobs", {})
    vhost.rmqha("policy set limit ^jobs$ max-length=5000")
    assert policy(vhost, "limit") == {"max-length": 5000}


def test_a_policy_sends_no_dead_letters_to_a_missing_exchange(vhost):
    vhost.client.declare("jobs", {})
    line = "policy set dead ^jobs$ dead-letter-exchange=dead --yes"
    assert "--accept dead-letters" in vhost.rmqha(line, exits=1).flat
    assert policy(vhost, "dead") is None
    vhost.client.channel.exchange_declare("dead", "fanout")
    vhost.rmqha(line)


def test_pruning_spares_what_celery_uses(cluster, vhost, tmp_path):
    files = f'vhosts = ["{vhost.name}"]\nexchanges = []\nqueues = []\n'
    with Celery(vhost, tmp_path) as celery:
        celery.start()
        wait_until("its consumer is listed", lambda: cluster.api("GET", f"queues/{vhost.path}/{celery.queue}").get("consumers"))
        assert "--accept in-use" in vhost.rmqha("setup apply - --prune --yes", stdin=files, exits=1).flat
        celery.give(3)
        assert celery.unfinished() == set()
        celery.stop()
    vhost.rmqha("setup apply - --prune --yes --accept in-use", stdin=files)
    assert celery.queue not in vhost.queue_types()


def test_a_move_is_not_done_while_a_consumer_holds_messages(vhost):
    fill(vhost, "a", 5)
    fill(vhost, "b", 0)
    vhost.client.subscribe("a", 2)
    wait_until("it holds two", lambda: vhost.client.ready("a") == 3)
    vhost.rmqha("queue move a b", exits=3)
    assert vhost.client.ready("b") == 3


def test_a_context_holds_no_consent(cluster, vhost, orders, tmp_path):
    (config := tmp_path / "config.toml").write_text('[policy.delete]\naccept = ["dead-letter-exchange"]\n')
    assert "is ignored" in vhost.rmqha("policy delete orders --yes --config", config, exits=1).err
    assert policy(vhost, "orders") == DEAD_LETTERING


def test_a_question_names_the_cluster(cluster, vhost):
    vhost.client.declare("jobs", {})
    assert f"cluster {cluster.context}: delete" in vhost.rmqha("queue delete jobs", exits=64).err


def test_can_stop_says_no_to_a_loss(cluster, vhost):
    vhost.client.declare("jobs", {})
    vhost.client.channel.basic_publish("", "jobs", b"not persistent")

    def severities(*words):
        answer = cluster.rmqha.json("failover can-stop", cluster.nodes[0]["name"], *words, exits=(1, 3))
        return [one["severity"] for one in answer["answers"][0]["objections"]
                if one["code"] == "STOP-MESSAGES-TRANSIENT" and vhost.name in one["object"]]

    wait_until("the statistics have the message", severities)
    assert (severities(), severities("--accept", "transient-messages")) == (["CRITICAL"], ["WARNING"])


def test_a_move_keeps_the_user_id_or_leaves_the_message(cluster, vhost, cleanup):
    for name in ("a", "b"):
        vhost.client.declare(name, {})
    cluster.add_user(sender := vhost.name + "-sender", "secret", vhost.name)
    cleanup.callback(cluster.api, "DELETE", f"users/{sender}")
    with cluster.connect(vhost.name, (sender, "secret")) as connection:
        connection.channel().basic_publish("", "a", b"x", pika.BasicProperties(user_id=sender))
    wait_until("it has arrived", lambda: vhost.client.ready("a") == 1)
    assert "--accept user-id" in vhost.rmqha("queue move a b", exits=3).flat
    assert vhost.client.ready("b") == 0
    vhost.rmqha("queue move a b --accept user-id")
    assert vhost.client.ready("b") == 1


def test_a_move_does_not_begin_a_long_delay_again(vhost):
    for name in ("a", "b"):
        vhost.client.declare(name, {"x-message-ttl": 86_400_000, "x-dead-letter-exchange": "",
                                    "x-dead-letter-routing-key": "due"})
    vhost.client.declare("due", {})
    publish(vhost, "a")
    assert "--accept delay-queue" in vhost.rmqha("queue move a b", exits=1).flat
    assert vhost.client.ready("b") == 0


def test_a_given_vhost_limits_changes_and_exports(cluster, vhost, other, tmp_path):
    other.create()
    fill(other, "jobs", 1)
    given = cluster.rmqha.using(env=os.environ | {"RMQHA_VHOST": vhost.name})
    files = f'vhosts = ["{vhost.name}", "{other.name}"]\nqueues = []\n'
    given("setup apply - --prune --yes", stdin=files, exits=3)
    vhost.rmqha("setup apply - --prune --yes", stdin=files)
    given("setup delete vhost --yes", other.name, exits=64)
    wait_until("its client is listed", lambda: any(one["vhost"] == other.name for one in cluster.api("GET", "connections")))
    given("client close --of-user rmqha --if-exists --yes")
    assert other.client.ready("jobs") == 1
    assert other.name not in given("setup export").out and other.name in given("setup export --all-vhosts").out

    other.rmqha("queue dump jobs -o", dump := tmp_path / "jobs.dump")
    vhost.client.declare("jobs", {})
    given("queue load", dump, exits=64)
    assert vhost.client.ready("jobs") == 0
    vhost.rmqha("queue load", dump)
    assert vhost.client.ready("jobs") == 1


def test_a_second_cluster_up_changes_nothing(cluster, version):
    assert not cluster.program.json("cluster up --nodes 1 --name", cluster.context, *server_of(version))["changed"]
    cluster.program("cluster up --name", cluster.context)
    cluster.program("cluster up --nodes 3 --name", cluster.context, *server_of(version), exits=69)
