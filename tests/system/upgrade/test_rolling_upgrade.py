"""`cluster rolling-upgrade` between the releases that most users run, with pika as the witness."""
import json
import shlex

import pytest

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


def test_extra_bcc_lasts_through_an_upgrade_and_the_change_to_khepri(program, cleanup):
    """`site setup --extra-bcc` relies on this."""
    cluster = cleanup.enter_context(Cluster.up(program, "copying", "3.13", nodes=3))
    queues, sent = {"classic": {}, "quorum": QUORUM}, []
    with cluster.connect() as connection:
        for name, arguments in queues.items():
            connection.channel().queue_declare(name, durable=True, arguments=arguments)
            connection.channel().queue_declare(name + ".buffer", durable=True, arguments=QUORUM)
            cluster.ctl("rabbitmqctl", "eval", SET_EXTRA_BCC, "--", name, name + ".buffer")
    publishers = [cluster.rmqha.start(f"publish -r {name} --lines --connection-attempts 0") for name in queues]

    def publish():
        sent.append(str(len(sent)))
        for publisher in publishers:
            print(sent[-1], file=publisher.stdin)

    upgrade = start_upgrade(cluster, Installation("4.2"))
    wait_until("the upgrade ends", lambda: publish() or upgrade.poll() is not None, 1200)
    upgrade.finish()
    for flag in ("all", "khepri_db"):
        enabling = cluster.program.start("cluster ctl --name copying 1 -- rabbitmqctl enable_feature_flag", flag)
        wait_until("the flag is enabled", lambda: publish() or enabling.poll() is not None, 600)
        enabling.finish()
    assert {"name": "khepri_db", "state": "enabled"} in cluster.api("GET", "feature-flags?columns=name,state")
    publish()
    for publisher in publishers:
        publisher.finish((0, 3))  # a classic queue refuses messages while its node is down
    with cluster.connect() as connection:
        held = {name: {body.decode() for _, _, body in take_all(connection.channel(), name)}
                for queue in queues for name in (queue, queue + ".buffer")}
    print({name: len(bodies) for name, bodies in held.items()}, "of", len(sent))
    assert held["quorum"] == held["quorum.buffer"] == set(sent)
    assert sent[-1] in held["classic"] <= held["classic.buffer"]
