"""Watching exchanges, replaying what was seen, and drawing a vhost."""
import json
import re

import pika
import pytest

from system.scripts.queues import fill, numbers_in


def test_several_exchanges_are_watched_and_replayed_elsewhere(vhost):
    fill(vhost, "live", 0)
    fill(vhost, "scratch", 0)
    vhost.client.channel.queue_bind("live", "amq.topic", "#")
    tap = vhost.rmqha.start("consume --exchanges amq.topic,amq.fanout --where header.tenant=acme --count 2 --format ndjson",
                            "--accept", "unroutable-messages")
    assert tap.prints("atching")
    for number, exchange, tenant in ((0, "amq.topic", "other"), (1, "amq.topic", "acme"), (2, "amq.fanout", "acme")):
        vhost.client.publish(exchange, "key", b"%d" % number, {"headers": {"tenant": tenant}})
    seen = tap.finish().out
    assert [json.loads(line)["body"] for line in seen.splitlines()] == ["1", "2"]
    assert numbers_in(vhost, "live") == [0, 1]
    vhost.rmqha("publish --ndjson --override -e '' -r scratch", stdin=seen)
    assert (numbers_in(vhost, "scratch"), numbers_in(vhost, "live")) == ([1, 2], [])
    assert "--override" in vhost.rmqha("publish --ndjson -e '' -r scratch", stdin=seen, exits=64).err
    vhost.rmqha("publish --ndjson --override=false -e '' -r scratch", stdin=seen.splitlines()[0])
    assert (numbers_in(vhost, "scratch"), numbers_in(vhost, "live")) == ([], [1])


@pytest.mark.parametrize("keys", ["", "--binding-key *.new"])
def test_a_watched_exchange_still_returns_what_it_cannot_route(vhost, keys):
    fill(vhost, "mail", 0)
    vhost.client.channel.queue_bind("mail", "amq.topic", "user.*")
    tap = vhost.rmqha.start(f"consume --exchange amq.topic {keys} --count 1")
    assert tap.prints("atching")
    with pytest.raises(pika.exceptions.UnroutableError):
        vhost.client.channel.basic_publish("amq.topic", "order.new", "unroutable", mandatory=True)
    if keys:
        vhost.client.channel.basic_publish("amq.topic", "user.gone", "other")
    vhost.client.channel.basic_publish("amq.topic", "user.new", "wanted")
    assert tap.finish().out == "wanted\n"
    refused = vhost.rmqha("consume --exchange amq.topic --binding-key order.new --yes", exits=1)
    assert "--accept unroutable-messages" in refused.flat


def test_a_graph_has_all_routes_and_marks_dead_ends(cluster, vhost):
    vhost.client.channel.exchange_declare("events", "topic", arguments={"alternate-exchange": "unrouted"})
    vhost.client.channel.exchange_declare("unrouted", "fanout")
    fill(vhost, "orders", 0)
    fill(vhost, "dead", 0, {"x-dead-letter-exchange": "gone"})
    fill(vhost, "archive", 0)
    vhost.client.channel.queue_bind("orders", "events", "order")
    cluster.api("PUT", f"policies/{vhost.path}/p", {
        "pattern": "^orders$", "definition": {"dead-letter-exchange": "", "dead-letter-routing-key": "dead"}})
    uri = f"amqp:///{vhost.path}"
    cluster.api("PUT", f"parameters/shovel/{vhost.path}/s", {"value": {
        "src-uri": uri, "src-queue": "orders", "dest-uri": uri, "dest-queue": "archive"}})
    drawn = vhost.rmqha("setup export --graph mermaid").out
    nodes = {node: (name, bool(marked))
             for node, name, marked in re.findall(r'^  (n\d+)[([]+"(\w+).*?(:::marked)?$', drawn, re.M)}
    assert {name for name, marked in nodes.values() if marked} == {"unrouted", "dead", "gone"}
    assert {(nodes[a][0], label, nodes[b][0]) for a, label, b in re.findall(r'(n\d+) \S+\|"(.*)"\| (n\d+)', drawn)} == {
        ("events", "unroutable", "unrouted"), ("events", "order", "orders"), ("orders", "dead letters", "dead"),
        ("dead", "dead letters", "gone"), ("orders", "shovel s", "archive")}


def test_the_largest_group_is_shown_after_many_small_ones(vhost):
    fill(vhost, "dead", 0)
    for error in [*(f"order {number} not found" for number in range(1100)), *["database is down"] * 50]:
        vhost.client.publish("", "dead", b"", {"headers": {"error": error}})
    assert "database is down" in vhost.rmqha("queue inspect dead --by header.error --samples 0").out
