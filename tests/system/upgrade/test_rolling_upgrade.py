"""`cluster rolling-upgrade` between the releases that most users run, with pika as the witness."""
import contextlib
import itertools
import json
import shlex

import pika
import pytest
from pika.adapters.utils.connection_workflow import AMQPConnectorException
from pika.exceptions import AMQPError

from lab.background import Background
from lab.cluster import Cluster
from lab.installation import Installation
from lab.wait import wait_until
from lab.witness import QUORUM, take_all

SET_EXTRA_BCC = """rabbit_amqqueue:update(rabbit_misc:r(<<"/">>, queue, _1), fun(Q) ->
    amqqueue:set_options(Q, maps:put(extra_bcc, _2, amqqueue:get_options(Q))) end), ok."""


def start_upgrade(cluster, new):
    cluster.ctl("rabbitmqctl", "enable_feature_flag", "all")
    wait_until("a node can be stopped", lambda: cluster.rmqha("failover can-stop rabbit1", exits=(0, 1, 3)).code == 0)
    # What a package does on a host: from now on, nodes start as the new version.
    manifest = cluster.folder / "manifest.json"
    old = json.loads(manifest.read_text())["server"]
    install = ["sed", "-i", f's#"{old["home"]}"#"{new.home}"#; s#"{old["version"]}"#"{new.version}"#', str(manifest)]
    return cluster.rmqha.start("cluster rolling-upgrade --to 4.2 --yes --format json --hook", shlex.join(install))


@pytest.mark.main
def test_no_message_is_lost_from_3_13_to_4_2(program, cleanup):
    new = Installation("4.2")
    cluster = cleanup.enter_context(Cluster.up(program, "upgraded", "3.13", nodes=3))
    with cluster.connect() as connection:
        connection.channel().queue_declare("jobs", durable=True, arguments=QUORUM)
    publisher, sent = cluster.rmqha.start("publish -r jobs --lines --connection-attempts 0"), []
    upgrade = start_upgrade(cluster, new)

    def publishes_until_the_end():
        sent.append(str(len(sent)))
        print(sent[-1], file=publisher.stdin)
        return upgrade.poll() is not None

    wait_until("the upgrade ends", publishes_until_the_end, 1200)
    assert len(json.loads(upgrade.finish().out)["restarted"]) == 3
    publisher.finish()
    for node in cluster.nodes:
        with cluster.connect(port=node["amqp_port"]) as connection:
            assert connection._impl.server_properties["version"] == new.version
    with cluster.connect() as connection:
        assert {body.decode() for _, _, body in take_all(connection.channel(), "jobs")} == set(sent)


class NodePublisher(Background):
    """Publishes to one queue through one node, whenever that is up. Nothing is sent twice.

    It connects again when a confirm is overdue: RabbitMQ 4.2.5 may never confirm what a quorum queue gets while feature
    flags are enabled, with or without extra_bcc.
    """
    CONFIRM_TIMEOUT = 30  # seconds

    def __init__(self, cluster, port, queue):
        super().__init__()
        self.cluster, self.port, self.queue, self.confirmed = cluster, port, queue, []
        self.bodies = (f"{port} {number}" for number in itertools.count())
        self.start()

    def work(self):
        while not self.stopping.wait(0.1):
            with contextlib.suppress(AMQPError, AMQPConnectorException), self.cluster.connect(port=self.port) as connection:
                channel = connection.channel()
                channel.confirm_delivery()
                while not self.stopping.wait(0.05):
                    body = next(self.bodies)
                    timer = connection._impl.ioloop.call_later(self.CONFIRM_TIMEOUT, self.give_up)
                    channel.basic_publish("", self.queue, body, pika.BasicProperties(delivery_mode=2), mandatory=True)
                    connection._impl.ioloop.remove_timeout(timer)
                    self.confirmed.append(body)

    def give_up(self):
        print(f"{self.queue}: no confirm through port {self.port}")
        raise AMQPError()

    def goes_on(self):
        count = len(self.confirmed)
        wait_until(f"{self.queue} confirms through port {self.port}", lambda: len(self.confirmed) > count + 1)


def test_extra_bcc_lasts_through_an_upgrade_and_the_change_to_khepri(program, cleanup):
    """`site setup --extra-bcc` relies on this. A message that a stopping node has not confirmed may reach only one queue."""
    cluster = cleanup.enter_context(Cluster.up(program, "copying", "3.13", nodes=3))
    queues = {"classic": {}, "quorum": QUORUM}
    with cluster.connect() as connection:
        for name, arguments in queues.items():
            connection.channel().queue_declare(name, durable=True, arguments=arguments)
            connection.channel().queue_declare(name + ".buffer", durable=True, arguments=QUORUM)
            cluster.ctl("rabbitmqctl", "eval", SET_EXTRA_BCC, "--", name, name + ".buffer")
    publishers = [cleanup.enter_context(NodePublisher(cluster, node["amqp_port"], name))
                  for name in queues for node in cluster.nodes]
    start_upgrade(cluster, Installation("4.2")).finish()
    for flag in ("all", "khepri_db"):
        cluster.ctl("rabbitmqctl", "enable_feature_flag", flag)
    assert {"name": "khepri_db", "state": "enabled"} in cluster.api("GET", "feature-flags?columns=name,state")
    for publisher in publishers:
        publisher.goes_on()
        publisher.stop()
    with cluster.connect() as connection:
        for queue in queues:
            confirmed = {body for one in publishers if one.queue == queue for body in one.confirmed}
            held, copied = ({body.decode() for _, _, body in take_all(connection.channel(), name)}
                            for name in (queue, queue + ".buffer"))
            print(f"{queue}: {len(confirmed)} confirmed; unconfirmed and without a copy: {held - copied - confirmed}")
            assert (confirmed - held, confirmed - copied) == (set(), set())
