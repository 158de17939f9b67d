"""`cluster rolling-upgrade` between the releases that most users run, with pika as the witness."""
import json
import shlex

import pytest

from lab.cluster import Cluster
from lab.installation import Installation
from lab.wait import wait_until
from lab.witness import QUORUM, take_all

pytestmark = pytest.mark.main


def test_no_message_is_lost_from_3_13_to_4_2(program, cleanup):
    new = Installation("4.2")
    cluster = cleanup.enter_context(Cluster.up(program, "upgraded", "3.13", nodes=3))
    with cluster.connect() as connection:
        connection.channel().queue_declare("jobs", durable=True, arguments=QUORUM)
    cluster.ctl("rabbitmqctl", "enable_feature_flag", "all")
    wait_until("a node can be stopped", lambda: cluster.rmqha("failover can-stop rabbit1", exits=(0, 1, 3)).code == 0)

    # What a package does on a host: from now on, nodes start as the new version.
    manifest = cluster.folder / "manifest.json"
    old = json.loads(manifest.read_text())["server"]
    install = ["sed", "-i", f's#"{old["home"]}"#"{new.home}"#; s#"{old["version"]}"#"{new.version}"#', str(manifest)]
    publisher, sent = cluster.rmqha.start("publish -r jobs --lines --connection-attempts 0"), []
    upgrade = cluster.rmqha.start("cluster rolling-upgrade --to 4.2 --yes --format json --hook", shlex.join(install))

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
