"""Five nodes in three zones. The audit must say what killing each zone shows."""
import pytest

from lab.cluster import series
from lab.wait import wait_until
from system.zones.zoned_cluster import CLUSTER, NOT_YET, ZonedCluster, node_name

NODES = range(1, 6)
ZONES = {"a": [1, 4], "b": [2, 5], "c": [3]}
ZONE_OF = {node_name(number): zone for zone, numbers in ZONES.items() for number in numbers}
QUEUES = {"in-a": ("quorum", [1, 4, 2]), "in-b": ("quorum", [3, 2, 5]), "spread": ("quorum", [1, 2, 3]),
          "alone": ("quorum", [3]),
          "half-moved": ("quorum", [4, 1, 5, 3]), "stream-in-b": ("stream", [2, 5, 1]), "classic": ("classic", [3])}


@pytest.fixture(scope="module")
def five_nodes(program, newest):
    if series(newest) < (3, 13):
        pytest.skip("zones need RabbitMQ 3.13.7")
    conf = "cluster_partition_handling = pause_minority" if series(newest) < (4, 2) else ""
    with ZonedCluster.up(program, "zones", newest, nodes=len(NODES), conf=conf) as made:
        yield made


@pytest.fixture
def cluster(five_nodes):
    five_nodes.set_zones(ZONES)
    for name, queue in five_nodes.queues().items():
        if not queue["exclusive"]:
            five_nodes.api("DELETE", f"queues/%2F/{name}")
    return five_nodes


def audit_of(cluster, *options):
    return cluster.rmqha.json("monitor audit --deadline 3m", *options, exits=(0, 1, 3))


def verdicts_on(cluster, zone):
    audit = audit_of(cluster, "--skip", "AUDIT-ZONE-ROUND-TRIP")
    subjects = {CLUSTER: audit["zones"], **{queue["name"]: queue["zones"] for queue in audit["zone_queues"]}}
    return {name: one["survives"] for name, zones in subjects.items() for one in zones if one["zone"] == zone}


def lose(cluster, zone, numbers):
    """Compares the audit and can-stop with what killing the zone shows. Returns what was not served."""
    verdicts = wait_until("the audit knows", ignoring=NOT_YET,
                          condition=lambda: "unknown" not in (found := verdicts_on(cluster, zone)).values() and found)
    promised = {name for name, verdict in verdicts.items() if verdict == "yes"}
    can_stop = cluster.rmqha.json("failover can-stop --strict --zone", zone, "--deadline", "3m", exits=(0, 1))
    for number in numbers:
        cluster.control("kill", number)
    try:
        served = cluster.served(min(set(NODES) - set(numbers)), set(verdicts), promised)
    finally:
        for number in numbers:
            cluster.control("restart --no-wait", number)
        wait_until("all nodes serve", lambda: all(cluster.publish(number, CLUSTER, [b"back"]) for number in NODES),
                   ignoring=NOT_YET)
        cluster.await_members()
    failed = set(verdicts) - served
    print(f"\nwithout zone {zone}: served {sorted(served)}, not {sorted(failed)}", flush=True)
    assert promised == served
    assert can_stop["verdict"] == ("no" if failed else "yes")
    return failed


def test_audit_equals_the_loss_of_each_zone_before_and_after_repair(cluster):
    bodies = [str(i).encode() for i in range(200)]
    for name, (kind, members) in QUEUES.items():
        cluster.declare(name, kind, members)
        cluster.publish(1, name, bodies)
    assert {zone: lose(cluster, zone, numbers) for zone, numbers in ZONES.items()} == \
        {"a": {"in-a", "half-moved"}, "b": {"in-b", "stream-in-b"}, "c": {"alone", "classic"}}
    assert "remove" not in cluster.rmqha("queue repair --all --dry-run --ignore-zones").out
    assert "remove" in cluster.rmqha("queue repair --all --dry-run").out
    cluster.rmqha("queue repair --all --yes")
    assert "would" not in cluster.rmqha("queue repair --all --dry-run").out
    assert {zone: lose(cluster, zone, numbers) for zone, numbers in ZONES.items()} == {"a": set(), "b": set(), "c": {"classic"}}
    for name, (kind, _) in QUEUES.items():
        assert cluster.first_bodies(name, kind, len(bodies)) == bodies, name


def test_drill_breaks_the_whole_zone(cluster):
    drill = cluster.rmqha.json("failover drill --zone b --rate 20 --patience 3m")
    (result,) = drill["rounds"]
    assert (result["zone"], result["lost"], result["went_on"]) == ("b", 0, True)
    uptimes = wait_until("uptimes", lambda: {node["name"]: node["uptime"] for node in cluster.api("GET", "nodes")},
                         ignoring=NOT_YET)
    assert [ZONE_OF[node] for node in sorted(uptimes, key=uptimes.get)[:2]] == ["b", "b"]


def test_node_without_a_zone_leaves_all_unknown(cluster):
    cluster.declare("in-a", *QUEUES["in-a"])
    cluster.set_zones({**ZONES, "b": [2]})
    assert verdicts_on(cluster, "c") == {CLUSTER: "unknown", "in-a": "unknown"}
    cluster.rmqha("failover can-stop --zone c", exits=3)
    cluster.rmqha("failover drill --zone c", exits=1)
    cluster.rmqha("queue repair --all --yes", exits=3)
    assert set(cluster.queues()["in-a"]["members"]) == set(map(node_name, QUEUES["in-a"][1]))


def test_rebalance_moves_leaders_that_the_broker_would_leave(cluster):
    for number in ZONES["a"]:
        cluster.declare(f"led-by-{number}", "quorum", [number, 2, 3])
    assert "already balanced" in cluster.rmqha("queue rebalance --yes --ignore-zones").out
    cluster.rmqha("queue rebalance --yes")
    assert len({ZONE_OF[queue["leader"]] for queue in cluster.queues().values()}) == 2


def test_rolling_restart_goes_zone_by_zone(cluster):
    report = cluster.rmqha.json("cluster rolling-restart --yes --only 1 --only 2 --only 4")
    assert report["restarted"] == [node_name(number) for number in (1, 4, 2)]


def test_round_trips_are_measured_between_all_nodes(cluster):
    assert [pair["median_ms"] is not None for pair in audit_of(cluster)["round_trips"]] == [True] * 10


def test_zone_with_the_majority_takes_the_cluster_with_it(cluster):
    cluster.set_zones({"a": [1], "b": [2], "c": [3, 4, 5]})
    cluster.rmqha("failover drill --zone c", exits=1)
    assert lose(cluster, "c", [3, 4, 5]) == {CLUSTER}
