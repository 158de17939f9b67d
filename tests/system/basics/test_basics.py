"""The main promise of each top-level command, on the RabbitMQ of this system. pika and the management API are the witnesses."""
import json
import os
import re
import shutil
import tempfile

import pytest

from lab.cluster import Cluster
from lab.program import Program, run
from lab.wait import wait_until
from lab.witness import QUORUM

FEDERATION = ["rabbitmq_federation", "rabbitmq_federation_management"]


@pytest.fixture(scope="module")
def cluster(program):
    with Cluster.up(program, "basics", "system", nodes=3, plugins=FEDERATION) as made:
        yield made


def bodies(vhost, queue):
    return [body.decode() for _, _, body in vhost.client.take(queue)]


def test_cluster_and_context(cluster, program):
    assert [node["running"] for node in cluster.api("GET", "nodes")] == [True] * 3
    program("context set saved", f"node={cluster.address()}", f"user={cluster.user}", f"password_file={cluster.password_file}")
    assert len(program.json("--context saved cluster status")["members"]) == 3


def test_completion(cluster, vhost, program):
    vhost.client.declare("orders", {})
    script = (f"source <(rmqha completion bash); COMP_WORDS=(rmqha --context basics --vhost {vhost.name} queue status or); "
              'COMP_LINE="${COMP_WORDS[*]}" COMP_CWORD=7; _rmqha rmqha; echo "${COMPREPLY[*]}"')
    path = f"{os.path.dirname(program.command[0])}:{os.environ['PATH']}"
    wait_until("the queue is offered", lambda: run(["bash", "-c", script], env=os.environ | {"PATH": path}).out == "orders\n")


def test_setup_and_policy(cluster, vhost, tmp_path):
    definitions = {"exchanges": [{"name": "shop", "type": "topic"}], "queues": [{"name": "orders", "type": "classic"}],
                   "bindings": [{"source": "shop", "destination": "orders", "routing_key": "order.*"}]}
    (tmp_path / "shop.json").write_text(json.dumps(definitions))
    vhost.rmqha("setup apply", tmp_path / "shop.json")
    assert "nothing to change" in vhost.rmqha("setup apply", tmp_path / "shop.json")
    vhost.rmqha("policy set short ^orders$ max-length=2 --yes")
    wait_until("the policy applies", lambda: cluster.api("GET", f"queues/{vhost.path}/orders").get("policy") == "short")
    for body in "abc":
        vhost.client.channel.basic_publish("shop", "order.new", body)
    assert bodies(vhost, "orders") == ["b", "c"]


def test_queue_moves_messages_and_asks_before_it_deletes(vhost):
    for name in ("from", "to"):
        vhost.rmqha("queue declare", name)
    for number in range(100):
        vhost.client.channel.basic_publish("", "from", str(number))
    vhost.rmqha("queue delete from", exits=64)
    vhost.rmqha("queue move from to --yes")
    assert bodies(vhost, "to") == [str(number) for number in range(100)]
    vhost.rmqha("queue delete from --yes")
    assert vhost.queue_types() == {"to": "quorum"}


def test_client_close_frees_the_messages_of_a_consumer(cluster, vhost):
    vhost.client.declare("jobs", {})
    vhost.client.channel.basic_publish("", "jobs", "held")
    cluster.connect(vhost.name, name="worker").channel().basic_consume("jobs", print)
    wait_until("it is listed", lambda: "worker" in vhost.rmqha("client list --queue jobs"))
    vhost.rmqha("client close worker --yes")
    wait_until("the message is back", lambda: vhost.client.ready("jobs") == 1)


def test_bench_accounts_for_every_message(vhost):
    said = vhost.rmqha("bench run --duration 2s --rate 200 --assert lost=0")
    assert "lost" in said


def test_site_keeps_copies_at_a_standby(cluster, vhost, program):
    vhost.client.channel.exchange_declare("shop", "direct", durable=True)
    vhost.client.declare("orders", QUORUM)
    vhost.client.channel.queue_bind("orders", "shop", "new")
    with Cluster.up(program, "standby", "system", plugins=FEDERATION) as standby:
        setup = f"site setup --active basics --standby standby --vhosts ^{vhost.name}$ --yes"
        if cluster.version < (3, 13):  # Debian 12's
            assert "3.13" in program(setup, exits=(1, 65, 78))
            assert standby.api("GET", f"vhosts/{vhost.path}") is None
            return
        program(setup)
        vhost.client.channel.basic_publish("shop", "new", "order")
        wait_until("the standby has the copy",
                   lambda: any(queue.get("messages") for queue in standby.api("GET", f"queues/{vhost.path}")))
        program("site remove --active basics --standby standby --yes")


def test_a_node_dies_and_nothing_is_lost(cluster, vhost):
    """publish, connect, monitor, failover and consume."""
    vhost.client.declare("jobs", QUORUM)
    wait_until("the cluster is healthy", lambda: cluster.rmqha("monitor check nodes queues", exits=(0, 1, 2, 3)).code == 0)
    second = cluster.nodes[1]
    nodes = [f"--node=127.0.0.1:{node['amqp_port']},management={node['management_port']}" for node in (second, cluster.nodes[0])]
    publisher = vhost.rmqha.start("publish -r jobs --lines --strategy in_order", *nodes)
    sent = [str(number) for number in range(2000)]
    print(*sent[:1000], sep="\n", file=publisher.stdin, flush=True)
    wait_until("messages arrive", lambda: vhost.client.ready("jobs") > 0)
    cluster.control("kill", 2)
    print(*sent[1000:], sep="\n", file=publisher.stdin, flush=True)
    publisher.finish()

    assert f"127.0.0.1:{cluster.port}" in vhost.rmqha("connect --strategy in_order", *nodes)
    wait_until("the check sees it", lambda: "NODE-DOWN rabbit2" in cluster.rmqha("monitor check", exits=(0, 1, 2, 3)))
    cluster.rmqha("failover can-stop rabbit3", exits=1)
    assert set(vhost.rmqha("consume jobs --count", vhost.client.ready("jobs")).out.split()) == set(sent)
    cluster.rmqha("failover recover rabbit2 --yes")
    assert cluster.ctl("rabbitmq-diagnostics", "check_running", node=2).code == 0


@pytest.mark.parametrize("mode", [0o555, 0o000], ids=["read-only", "closed"])
def test_a_home_that_cannot_be_used(cluster, vhost, mode):
    with tempfile.TemporaryDirectory() as work:
        os.chmod(work, 0o777)
        os.mkdir(f"{work}/home", mode)
        nobody = {"user": 65534, "group": 65534, "extra_groups": []} if os.getuid() == 0 else {}
        rmqha = Program(shutil.copy(cluster.program.command[0], work), cwd=work, **nobody, env={
            "HOME": f"{work}/home", "TMPDIR": work, "RMQHA_NODE": cluster.address(), "RMQHA_VHOST": vhost.name,
            "RMQHA_USER": cluster.user, "RMQHA_PASSWORD": cluster.password})
        assert rmqha("queue declare jobs --type classic").err == ""
        applied = rmqha("policy apply -", stdin='policies = [{name = "p", pattern = "^jobs", definition = {max-length = 5}}]')
        assert cluster.api("GET", f"policies/{vhost.path}/p")
        rmqha("policy apply", re.search(r"policy apply (\S+)", applied.err)[1], "--prune", "--yes")
        assert cluster.api("GET", f"policies/{vhost.path}/p") is None
