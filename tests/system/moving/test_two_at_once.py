"""A second run of a change in several steps, from another host, is refused or waits; and a lock ends with its holder."""
import os
import signal

import pytest

from lab.cluster import Cluster
from lab.wait import wait_until
from lab.witness import QUORUM

IN_PLACE = "queue migrate q --in-place --yes --accept declare,default-exchange --delivery-limit unlimited"


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "two-at-once", version, nodes=3) as made:
        yield made


def locks_in(scene):
    return [one for one in scene.cluster.api("GET", f"queues/{scene.vhost.path}?disable_stats=true") if ".lock." in one["name"]]


def elsewhere(scene, line, exits=0, context="admin"):
    return scene.rmqha(line, exits, context, env=dict(scene.program.options["env"], XDG_STATE_HOME=str(scene.folder / "other")))


def stopped_with_lock(scene, line):
    first = scene.start(line)
    wait_until("it has its lock", lambda: locks_in(scene))
    first.send_signal(signal.SIGSTOP)
    return first


@pytest.mark.parametrize("line", ["queue move q to --rate 50", "queue copy q to --rate 50", "queue load FILE to --rate 50"])
def test_a_second_run_is_told_of_the_first(scene, line):
    scene.queue("q", messages=200)
    scene.queue("to")
    scene.rmqha(f"queue dump q -o {scene.folder}/file")
    line = line.replace("FILE", f"{scene.folder}/file")
    first = stopped_with_lock(scene, line)
    assert f"(pid {first.pid})" in elsewhere(scene, line, 69).flat
    first.send_signal(signal.SIGCONT)
    first.finish()
    assert scene.numbers("to") == list(range(200))
    assert locks_in(scene) == []


def test_a_migration_keeps_out_a_tenants_migration_and_a_replacement(scene):
    scene.queue("q", {"x-queue-type": "classic"}, messages=200)
    scene.queue("other", {"x-queue-type": "classic"})
    tenant = scene.user("tenant", "policymaker")
    scene.cluster.api("PUT", f"permissions/{scene.vhost.path}/{scene.vhost.name}-tenant",
                      dict.fromkeys(("configure", "write", "read"), ".*"))
    first = stopped_with_lock(scene, IN_PLACE)
    assert f"(pid {first.pid})" in elsewhere(scene, IN_PLACE, 69, tenant).flat
    assert "`queue migrate`" in elsewhere(scene, "setup set queue other type=quorum --replace --yes --accept replace", 69).flat
    first.kill()
    elsewhere(scene, IN_PLACE, 0, tenant)
    assert scene.vhost.queue_types() == {"q": "quorum", "other": "classic"}
    assert set(scene.numbers("q")) == set(range(200))


def test_an_unfinished_migration_is_neither_pruned_nor_dumped_as_whole(scene):
    scene.queue("q", {"x-queue-type": "classic"}, messages=20000)
    scene.rmqha(f"setup export {scene.folder}/setup.toml")
    first = scene.start(IN_PLACE)
    wait_until("the spare queue has messages", lambda: scene.client.ready("q.rmqha"))
    first.kill()
    wait_until("its connections are gone", lambda: not locks_in(scene))
    assert "q.rmqha" not in scene.rmqha("setup export").out
    scene.rmqha(f"setup apply {scene.folder}/setup.toml --prune --yes", (0, 1))
    assert "is being migrated" in scene.rmqha(f"queue dump q -o {scene.folder}/file", 3).flat
    scene.rmqha(IN_PLACE)
    assert set(scene.numbers("q")) == set(range(20000))


def test_a_migration_that_cannot_lock_needs_consent(scene):
    scene.queue("q", {"x-queue-type": "classic"})
    narrow = scene.user("narrow", "policymaker")
    scene.cluster.api("PUT", f"permissions/{scene.vhost.path}/{scene.vhost.name}-narrow",
                      {"configure": "^q", "write": ".*", "read": ".*"})
    assert "--accept no-lock" in scene.rmqha(IN_PLACE, 1, narrow).flat
    assert scene.vhost.queue_types() == {"q": "classic"}
    scene.rmqha(f"{IN_PLACE} --accept no-lock", 0, narrow)
    assert scene.vhost.queue_types() == {"q": "quorum"}


def test_a_lock_is_taken_again_after_its_connection_is_closed(scene):
    scene.queue("q")
    scene.queue("to")
    first = scene.start("queue move q to --follow")
    wait_until("it has its lock", lambda: locks_in(scene))
    first.send_signal(signal.SIGSTOP)
    scene.cluster.ctl("rabbitmqctl", "close_all_connections", "--global", "test")
    scene.vhost.forget_client()
    wait_until("the lock is gone", lambda: not locks_in(scene))
    first.send_signal(signal.SIGCONT)
    wait_until("it has a new lock", lambda: locks_in(scene))
    assert f"(pid {first.pid})" in elsewhere(scene, "queue move q to", 69).flat


def test_keys_that_are_added_at_the_same_time_all_stay(scene):
    keys = {"max-length": 5000, "max-length-bytes": 10**9, "overflow": "reject-publish", "queue-leader-locator": "balanced"}
    for turn in range(5):
        scene.rmqha(f"policy set p{turn} ^none$ delivery-limit=50")
        for run in [scene.start(f"policy set p{turn} --add {key}={value}") for key, value in keys.items()]:
            run.finish()
        assert scene.cluster.api("GET", f"policies/{scene.vhost.path}/p{turn}")["definition"] == {"delivery-limit": 50, **keys}


def test_checks_that_overlap_run_their_command_once(scene):
    scene.queue("q", messages=2000)
    calls, gate = scene.folder / "calls", scene.folder / "gate"
    os.mkfifo(gate)
    line = (f"monitor check backlog --only-vhost {scene.vhost.name} --state-file {scene.folder}/state "
            f"--exec 'echo >>{calls}; cat {gate}' --exec-timeout 2m --deadline 5m")
    wait_until("the backlog is seen", lambda: scene.rmqha(line.split(" --state-file")[0], (0, 1)).code)
    first = scene.program.start(f"--context admin {line}")
    wait_until("the command runs", calls.exists)
    scene.rmqha(line, 1)
    gate.write_text("")
    first.finish(1)
    scene.rmqha(line, 1)
    assert calls.read_text() == "\n"


def test_the_lock_of_a_dead_node_keeps_nobody_out(scene):
    cluster = scene.cluster
    scene.queue("q", QUORUM, messages=20)
    scene.queue("to", QUORUM)
    third = cluster.nodes[2]
    first = scene.start(f"queue move q to --rate 1 --node 127.0.0.1:{third['amqp_port']},management={third['management_port']}")
    wait_until("it has its lock", lambda: locks_in(scene))
    first.send_signal(signal.SIGSTOP)
    cluster.control("kill", 3)
    try:
        first.kill()
        wait_until("all is moved", lambda: elsewhere(scene, "queue move q to", (0, 3)).code == 0)
        assert set(scene.numbers("to")) == set(range(20))
    finally:
        cluster.control("restart", 3)
