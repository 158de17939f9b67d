"""After any incident on hosts, what rmqha prints leads back to full strength, and no message is lost unannounced."""
import random

import pytest

from lab.wait import wait_until
from oracles.incidents.faults import FAULTS, INCIDENTS, Scene, data_moved_aside, faults_for
from oracles.incidents.user import User


def recover_from(site, version, faults, size, draw):
    scene = Scene(site, version, faults, size)
    victims = draw.sample(scene.servers, len(faults))
    incident = " + ".join(f"{fault.__name__}({victim.name})" for fault, victim in zip(faults, victims))
    print("incident:", incident)
    for fault, victim in zip(faults, victims):
        fault(scene, victim)
    user = User(scene)
    user.recover()
    check(scene, user, victims + scene.victims)
    print(f"result: | {version} | {size} | {incident} | {'; '.join(user.runs)} | {' '.join(sorted(user.named))} |")


def check(scene, user, victims):
    for server in scene.servers:
        status = server.ctl("cluster_status")
        assert len(status["running_nodes"]) == len(status["disk_nodes"]) == len(scene.servers) and not status["partitions"]
    wait_until("RabbitMQ's tools show all replicas", lambda: not scene.ledger.weak_queues(), seconds=15)
    assert user.named <= {f"classic.{victim.name}" for victim in victims}, "a queue with a healthy replica was given up"
    for queue, numbers in scene.ledger.missing().items():
        if numbers <= scene.destroyed.get(queue, set()):
            assert "length not known before" in user.output
        elif numbers <= scene.losses.get(queue, set()):
            assert queue in user.output, f"the broker has dropped the messages of {queue}, and rmqha does not say so"
        else:
            assert queue in user.named, f"{queue} has lost {len(numbers)} messages unannounced"


@pytest.mark.parametrize("fault, size", INCIDENTS)
def test_one_fault(site, version, fault, size):
    if fault in FAULTS and fault not in faults_for(version):
        pytest.skip("only an upgrade from 3.13 fails in this way")
    recover_from(site, version, [fault], size, random.Random(f"{version} {fault.__name__}"))


def test_two_faults(site, version, seed):
    draw = random.Random(f"{version} {seed}")
    recover_from(site, version, sorted(draw.sample(faults_for(version), 2), key=FAULTS.index), draw.randint(3, 5), draw)


def test_an_emptied_node_costs_the_others_nothing(site, pytestconfig):
    """Once for each seed: on RabbitMQ 4.2.5, an empty node that boots as a member empties another in some tries only."""
    scene = Scene(site, "4.2", [])
    user = User(scene)
    for _ in pytestconfig.option.seeds:
        data_moved_aside(scene, scene.servers[0])
        user.recover()
    check(scene, user, scene.servers[:1])
