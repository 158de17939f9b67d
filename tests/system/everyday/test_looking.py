"""The commands that only look: figures of queues, routes of messages, silences. pika and the management API are the witnesses."""
import itertools
import json

import pika
import proton.utils
import pytest

from lab.cluster import Cluster
from lab.wait import wait_until

pytestmark = pytest.mark.main


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "looking", version, plugins=["rabbitmq_consistent_hash_exchange"]) as made:
        yield made


def fill(vhost, queue, count, size=1):
    for _ in range(count):
        vhost.client.channel.basic_publish("", queue, b"x" * size)


def test_queues_are_sorted_by_their_figures(cluster, vhost):
    for queue, count, size in (("few", 2, 5000), ("held", 7, 10), ("none", 0, 0)):
        vhost.client.declare(queue, {"x-max-length": 50})
        fill(vhost, queue, count, size)
    cluster.api("PUT", f"policies/{vhost.path}/short", {"pattern": "few", "definition": {"message-ttl": 600000}})
    vhost.client.subscribe("held", 3)

    def listed(column, key):
        return [(one["name"], one[key]) for one in vhost.rmqha.json("queue list --sort", column)["queues"]]

    wait_until("sizes", lambda: listed("bytes", "message_bytes") == [("few", 10000), ("held", 70), ("none", 0)])
    wait_until("unacked", lambda: listed("unacked", "messages_unacknowledged") == [("held", 3), ("few", 0), ("none", 0)])
    wait_until("policies", lambda: listed("name", "policy") == [("few", "short"), ("held", ""), ("none", "")])
    wait_until("rates", lambda: fill(vhost, "few", 20) or listed("publish-rate", "published_per_second")[0][1] > 0)
    plain = vhost.rmqha.json("queue list")["queues"][0]
    assert plain["arguments"] == {"x-max-length": 50} and "memory_bytes" not in plain


def test_the_status_of_a_queue_has_its_settings_bindings_and_consumers(cluster, vhost):
    vhost.client.declare("jobs", {"x-max-length": 5, "x-max-priority": 3})
    vhost.client.declare("other", {})
    cluster.api("PUT", f"policies/{vhost.path}/all", {"pattern": "", "definition": {"max-length": 9, "message-ttl": 60000}})
    vhost.client.channel.queue_bind("jobs", "amq.topic", "job.*")
    tag, _ = vhost.client.subscribe("jobs", 4)
    for names in ("jobs", "jobs other"):
        wait_until("the consumer is reported", lambda: vhost.rmqha.json(f"queue status {names}")["queues"][0]["consumer_details"])
        status = vhost.rmqha.json(f"queue status {names}")["queues"][0]
        assert {one["key"]: (one["value"], one["origin"]) for one in status["settings"]} == {
            "max-length": (5, "argument"), "message-ttl": (60000, "policy all"), "max-priority": (3, "argument")}
        assert status["bindings"] == [{"source": "amq.topic", "routing_key": "job.*", "arguments": {}}]
        assert [(one["tag"], one["prefetch"]) for one in status["consumer_details"]] == [(tag, 4)]


def test_a_dry_run_names_the_queues_that_a_message_reaches(vhost):
    channel, queues = vhost.client.channel, ["eu", "pdf", "rest", "exact"]
    channel.exchange_declare("unrouted", "direct")
    channel.exchange_declare("shop", "topic", arguments={"alternate-exchange": "unrouted"})
    channel.exchange_declare("formats", "headers")
    for queue in queues:
        vhost.client.declare(queue, {})
    channel.queue_bind("eu", "shop", "eu.*")
    channel.exchange_bind("formats", "shop", "#.invoice")
    channel.queue_bind("pdf", "formats", arguments={"x-match": "all", "format": "pdf", "pages": 2})
    channel.queue_bind("rest", "unrouted", "us.new")
    channel.queue_bind("exact", "shop", "exact")
    headers = [{}, {"format": "pdf", "pages": 2}, {"format": "pdf", "pages": "2"}, {"CC": ["exact"]}]
    for exchange, key, own in itertools.product(["shop", ""], ["eu.new", "eu.invoice", "us.invoice", "us.new", "rest"], headers):
        line = json.dumps({"exchange": exchange, "routing_key": key, "body": "", "headers": own})
        said = vhost.rmqha("publish --ndjson --dry-run --format json", stdin=line, exits=(0, 1))
        assert [vhost.client.ready(queue) for queue in queues] == [0] * len(queues)
        channel.basic_publish(exchange, key, b"", pika.BasicProperties(headers=own))
        reached = sorted(queue for queue in queues if channel.queue_purge(queue).method.message_count)
        route, = json.loads(said.out)["routes"]
        assert ([one["name"] for one in route["queues"]], said.code) == (reached, 0 if reached else 1), line
        assert bool(route["dead_ends"]) != bool(reached)


def test_a_dry_run_says_where_it_cannot_tell(vhost):
    vhost.client.channel.exchange_declare("shards", "x-consistent-hash")
    for queue in ("a", "b"):
        vhost.client.declare(queue, {})
        vhost.client.channel.queue_bind(queue, "shards", "1")
    assert "cannot tell" in vhost.rmqha("publish -e shards -r k --dry-run", exits=3)
    assert 'no exchange "shard"' in vhost.rmqha("publish -e shard -r k --dry-run", exits=1)


def test_a_silenced_finding_is_counted_and_another_still_warns(cluster, vhost, program, tmp_path):
    for queue in ("dead", "jobs"):
        vhost.client.declare(queue, {})
        fill(vhost, queue, 1)
    check = "monitor check consumers --silence QUEUE-NO-CONSUMER:dead"
    wait_until("both are found", lambda: len(cluster.rmqha.json("monitor check consumers", exits=(0, 1, 3))["findings"]) == 2)
    said = cluster.rmqha(check, exits=1)
    assert "jobs" in said and "dead" not in said and "1 finding silenced" in said
    assert "2 silenced" in cluster.rmqha(check, "--silence", f"QUEUE-NO-CONSUMER:{vhost.name}/j*")
    assert cluster.rmqha.json("monitor status --silence QUEUE-NO-CONSUMER")["silenced"] == 2
    saved = program.using("--config", tmp_path / "config.toml", "--context", "saved")
    (tmp_path / "config.toml").touch()
    saved("context set saved", f"node={cluster.address()}", f"user={cluster.user}", f"password_file={cluster.password_file}",
          "silence=QUEUE-NO-CONSUMER:dead", "silence=QUEUE-BACKLOG")
    assert "1 finding silenced" in saved("monitor check consumers", exits=1)
    assert "2 silenced" in saved("monitor check consumers --silence QUEUE-NO-CONSUMER:jobs")


def test_a_monitoring_user_lists_what_an_administrator_does(cluster, vhost, tmp_path):
    cluster.add_user("reader", "secret", vhost.name, {"configure": "", "write": "", "read": ""}, "monitoring")
    (tmp_path / "password").write_text("secret\n")
    vhost.client.channel.exchange_declare("events", "topic")
    vhost.client.declare("jobs", {"x-max-length": 5})
    vhost.client.channel.queue_bind("jobs", "events", "a.*")
    reader = cluster.rmqha.using("--user", "reader", "--password-file", tmp_path / "password")
    for kind in ("exchanges", "queues", "bindings"):
        seen = reader.json("setup list", kind, "--vhost", vhost.name)["objects"]
        assert seen and seen == vhost.rmqha.json("setup list", kind)["objects"]
    assert vhost.name in reader("setup list vhosts", exits=3).out
    assert "no permission" in reader("setup list exchanges --vhost /", exits=77)
    assert "no permission" in reader("setup list shovels --vhost /", exits=77)
    assert "administrator" in reader("setup list users", exits=77)


def test_clients_are_sorted_by_their_channels(cluster, vhost):
    connections = [cluster.connect(vhost.name, name=name) for name in ("one", "three", "two")]
    for connection, count in zip(connections, (1, 3, 2)):
        for _ in range(count):
            connection.channel()
    wait_until("they are sorted", lambda: [one["client_name"] for one in cluster.rmqha.json("client list --sort channels")[
        "connections"]] == ["three", "two", "one"])
    for connection in connections:
        connection.close()


def test_feature_flags_are_listed(cluster):
    listed = cluster.rmqha.json("cluster status --feature-flags")["feature_flags"]
    reported = cluster.api("GET", "feature-flags")
    assert {one["name"]: one["state"] for one in listed} == {one["name"]: one["state"] for one in reported}


def test_a_queue_that_is_fed_without_a_channel_is_named_before_a_stop(cluster, vhost):
    if cluster.version < (4, 0):
        pytest.skip("before RabbitMQ 4.0, AMQP 1.0 is a plugin, whose sessions have channels")
    vhost.client.declare("fed", {})
    client = proton.utils.BlockingConnection(f"{cluster.host}:{cluster.port}", user=cluster.user, password=cluster.password,
                                             allowed_mechs="PLAIN", virtual_host=f"vhost:{vhost.name}")
    sender = client.create_sender("/queues/fed")

    def is_named():
        sender.send(proton.Message(body="m", durable=True))
        return "not known whether clients of AMQP 1.0" in vhost.rmqha("failover can-stop", cluster.nodes[0]["name"], exits=1).flat

    wait_until("the warning", is_named)
    client.close()
