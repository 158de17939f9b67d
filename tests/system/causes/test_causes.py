"""What `monitor usage`, `monitor bundle` and `failover diagnose` name as the cause, and that healthy work is no alarm."""
import contextlib
import os
import signal
import tarfile
import time

import pika
import pytest

from lab.applications import PLUGINS, Celery, Mqtt, OsloMessaging, Proton
from lab.cluster import Cluster
from lab.program import ANY, run
from lab.wait import wait_until


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "causes", version, plugins=[*PLUGINS, "rabbitmq_shovel"],
                    conf="ssl_options.password = planted-in-settings") as made:
        yield made


@pytest.mark.main
def test_a_bundle_has_no_secrets_and_shows_who_is_refused(cluster, vhost, program, tmp_path):
    cluster.add_user("shop", "planted-password", vhost.name, {"configure": "^$", "write": "^$", "read": "^$"})
    cluster.api("PUT", f"parameters/shovel/{vhost.path}/out", {"value": {
        "src-uri": "amqp://a:planted-in-uri@127.0.0.1:1", "src-queue": "a", "dest-uri": "amqp://", "dest-queue": "b"}})
    with cluster.connect(vhost.name, ("shop", "planted-password")) as connection:
        for _ in range(12):
            with pytest.raises(pika.exceptions.ChannelClosedByBroker):
                connection.channel().queue_declare("orders", durable=True)
    wait_until("the log has it", lambda: "CLIENTS-REFUSED" in cluster.rmqha("failover diagnose", exits=ANY))
    with (cluster.folder / "rabbit1.conf").open("a") as settings:
        print("\ninclude conf.d/more.conf", file=settings)  # the node has booted, and does not read it again
    said = cluster.rmqha.json("monitor bundle", tmp_path / "bundle.tar.gz", exits=(0, 3),
                              env=cluster.rmqha.options.get("env", os.environ) | {"SOME_TOKEN": "planted-in-environment"})
    assert said["left_out"] == ["conf.d/more.conf of rabbit1@localhost"]
    with tarfile.open(tmp_path / "bundle.tar.gz") as archive:
        text = b"".join(archive.extractfile(one).read() for one in archive if one.isfile()).decode()
    assert "ssl_options.password" in text and "src-uri" in text
    for secret in ("planted-", cluster.password, cluster.users()["shop"]["password_hash"]):
        assert secret not in text
    refusal, = [one for one in program.json("failover diagnose", tmp_path / "bundle.tar.gz", exits=ANY)["causes"]
                if one["code"] == "CLIENTS-REFUSED"]
    assert all(word in " ".join(refusal["evidence"]) for word in ("orders", "shop", "12 times"))


class Memory:
    """Each method takes some 100 MiB of a node in its way."""

    def __init__(self, cluster):
        self.cluster, self.connections = cluster, []

    def publish(self, queue, kind, count, size):
        self.cluster.rmqha(f"queue declare {queue} --type {kind}")
        self.cluster.rmqha(f"publish -r {queue} --lines", stdin=("x" * size + "\n") * count)

    def backlog(self):
        self.publish("jobs", "quorum", 1000, 100_000)

    def unacknowledged(self):
        self.publish("jobs", "classic", 1000, 150_000)
        self.connections.append(self.cluster.connect())
        self.connections[0].channel().basic_consume("jobs", lambda *_: None)  # and never reads

    def connections_and_channels(self):
        self.cluster.add_user("leaky", "secret", "/")
        for _ in range(20):
            self.connections.append(self.cluster.connect(login=("leaky", "secret")))
            for _ in range(300):
                self.connections[-1].channel()

    def queues(self):
        channel = self.cluster.connect().channel()
        for number in range(2500):
            channel.queue_declare(f"reply-{number}", durable=True)
        channel.connection.close()
        # Their statistics take a third of the memory, and come a few seconds later.
        wait_until("every queue has statistics",
                   lambda: sum("memory" in one for one in self.cluster.api("GET", "queues?columns=memory")) == 2500)

    def write_ahead_log(self):
        if self.cluster.version < (4, 1):
            self.backlog()
            self.cluster.rmqha("consume jobs --count 1000 --format {exchange} --no-separator")
            return
        # The log of later releases keeps no consumed messages. Beside a quorum queue, an idle process has as much garbage.
        self.publish("jobs", "quorum", 1, 1)
        self.cluster.ctl("rabbitmqctl", "eval", """
            spawn(fun() -> put(garbage, binary:copy(<<0>>, 100000000)),
                           [erlang:garbage_collect(self(), [{type, minor}]) || _ <- [1, 2]],
                           erase(garbage), timer:sleep(infinity) end).""")


@pytest.mark.parametrize("way", ["backlog", "unacknowledged", "connections_and_channels", "queues", "write_ahead_log"])
def test_the_first_cause_of_a_memory_alarm_is_right_and_its_remedy_ends_it(program, version, way, tmp_path):
    with Cluster.up(program, "memory", version, conf="vm_memory_calculation_strategy = allocated") as cluster:
        def node():
            return cluster.api("GET", "nodes")[0]

        def used():
            return int(cluster.ctl("rabbitmqctl", "eval", "vm_memory_monitor:get_process_memory().").out)

        # An alarm flushes the write-ahead log, unless it follows another within ten seconds. This makes it such a one.
        handler = "{rabbit_quorum_memory_manager, rabbit_quorum_queue}"
        cluster.ctl("rabbitmqctl", "eval", "rabbit_quorum_memory_manager:unregister()." if cluster.version < (4, 3)
                    else f"ok = gen_event:delete_handler(rabbit_alarm, {handler}, []).")
        before = used()
        memory = Memory(cluster)
        getattr(memory, way)()
        cluster.ctl("rabbitmqctl", "set_vm_memory_high_watermark", "absolute", before + (used() - before) * 4 // 5)
        wait_until("the alarm is raised", lambda: node()["mem_alarm"])
        kind = way.removesuffix("_and_channels").replace("_", "-")
        if way == "write_ahead_log" and cluster.version >= (4, 1):
            kind = "binaries"
        cause = wait_until(f"the cause is {kind}", lambda: [
            one for one in cluster.rmqha.json("monitor usage")["nodes"][0]["memory_causes"][:1] if one["kind"] == kind])[0]
        assert cause["remedy"].split(": ")[0] in cluster.rmqha("monitor status", exits=1).flat
        for part in cause["remedy"].split("; then "):
            line = part[part.index("rmqha ") + len("rmqha "):].replace("FILE", str(tmp_path / "saved"))
            run(f"{program.argv('')[0]} --yes {line}", **program.options)
        wait_until("the alarm has ended", lambda: not node()["mem_alarm"])


def test_healthy_applications_raise_no_alarm_and_a_frozen_worker_does(vhost, tmp_path, pytestconfig):
    def alarms(*more):
        answer = vhost.rmqha.json("monitor check --state-file", tmp_path / "state", *more,
                                  exits=ANY)
        return [one["code"] for one in answer["findings"] if one["severity"] in ("WARNING", "CRITICAL")]

    with contextlib.ExitStack() as stack:
        applications = [stack.enter_context(kind(vhost, tmp_path)) for kind in (Celery, OsloMessaging, Mqtt, Proton)]
        for application in applications:
            application.start()
        end = time.monotonic() + 60 * pytestconfig.option.minutes
        while time.monotonic() < end:
            for application in applications:
                application.give(2)
                assert application.unfinished() == set()
            assert alarms("--observe", "15s") == []
            for queue in vhost.queue_types():
                if answer := vhost.rmqha.json("queue why", queue, exits=ANY):
                    assert answer["verdict"] != "stopped" and "; but " not in answer["reason"]
                else:
                    wait_until(f"{queue} has vanished", lambda queue=queue: queue not in vhost.queue_types(), 30)
        since = f"{int(60 * pytestconfig.option.minutes)}s"
        assert vhost.rmqha.json("failover diagnose --since", since, exits=ANY)["causes"] == []
        os.killpg(applications[0].processes["worker"].pid, signal.SIGSTOP)
        applications[0].give(30, ["plain"])
        wait_until("the frozen worker is found", lambda: "CONSUMER-STUCK" in alarms("--stuck-after", "20s", "--observe", "5s"))
