"""`failover recover --lost` on hosts that lose power. On RabbitMQ 3, Mnesia and mirrors have dangers of their own."""
import re

from lab.wait import wait_until


def test_the_mirrors_of_a_stopped_survivor_keep_their_messages(site):
    survivor, *lost = site.three_nodes("3.13")
    site.api("rabbit1", "PUT", "policies/%2F/mirrors", {"pattern": "^mirrored", "definition": {"ha-mode": "all"}})
    leaders = {"mirrored": "rabbit2", "mirrored-from-here": "rabbit1"}  # a former leader counts as no mirror for RabbitMQ

    def count(queue, mirrors):  # the statistics of an idle queue can be out of date
        return len(site.api("rabbit1", "GET", f"queues/%2F/{queue}?disable_stats=true").get(mirrors, ()))

    for queue, leader in leaders.items():
        site.declare(leader, queue, "classic")
        wait_until("it has its mirrors", lambda queue=queue: count(queue, "slave_nodes") == 2)
        site.api("rabbit1", "POST", f"queues/%2F/{queue}/actions", {"action": "sync"})
        wait_until("they are synchronised", lambda queue=queue: count(queue, "synchronised_slave_nodes") == 2)
        site.publish("rabbit2", queue, 50)
    survivor.run("systemctl stop rabbitmq-server")
    for server in lost:
        server.power_off()

    site.rmqha("failover recover --lost rabbit2 rabbit3 --yes --deadline 20m")
    site.expect_messages("rabbit1", dict.fromkeys(leaders, 50))


def test_given_up_nodes_that_rejoin_by_themselves_are_emptied(site):
    survivor, *lost = site.three_nodes("3.13")
    site.declare("rabbit1", "events", "stream")
    site.publish("rabbit1", "events", 50)
    for server in lost:
        server.run(f"touch {server.data}/rabbit@$(hostname)/old; sync")
        server.power_off()
    site.rmqha("failover recover --lost rabbit2 rabbit3 --yes --deadline 20m")
    for server in lost:
        server.boot()
        server.start_broker()
    wait_until("they have rejoined", lambda: site.running_nodes("rabbit1") == 3)
    survivor.run("rabbitmqctl eval 'ra:cast_aux_command({rabbit_stream_coordinator, node()}, maybe_resize_coordinator_cluster).'")
    wait_until("the stream coordinator counts one of them, as it does after up to a minute", lambda: int(survivor.run(
        "rabbitmqctl eval 'length(element(2, ra:members({rabbit_stream_coordinator, node()}))).'")) > 1)

    assert "with its old data" in site.rmqha("failover recover --cluster --yes --deadline 20m").flat
    for server in lost:
        server.run(f"test ! -e {server.data}/rabbit@$(hostname)/old")
    assert survivor.run("rabbitmqctl eval '[begin {ok, #{cluster := C}, _} = ra:member_overview({rabbit_stream_coordinator, N}), "
                        "maps:size(C) end || N <- [node() | nodes()]].'").strip() == "[3,3,3]"
    site.expect_messages("rabbit1", {"events": 50})


def test_the_advice_for_an_emptied_node_beside_a_dead_host_keeps_the_messages(site):
    _, emptied, dead = site.three_nodes("4.2")
    site.declare("rabbit1", "jobs", "quorum")
    site.publish("rabbit1", "jobs", 50)
    emptied.run(f"systemctl stop rabbitmq-server; rm -r {emptied.data}")
    dead.power_off()

    refused = site.rmqha("failover recover rabbit2 --yes --deadline 5m", exits=1)
    assert "Bring back rabbit@rabbit3 first" in refused.flat
    emptied.run(f"test ! -e {emptied.data}")  # it was not started

    give_up, bring_back = re.search(r"nodes: rmqha (.*) Then bring them back empty: rmqha (.*--cluster)", refused.flat).groups()
    site.rmqha(f"{give_up} --yes --deadline 20m")
    dead.boot()
    site.rmqha(f"{bring_back} --yes --deadline 20m")
    wait_until("all nodes run", lambda: site.running_nodes("rabbit1") == 3)
    site.expect_messages("rabbit2", {"jobs": 50})
