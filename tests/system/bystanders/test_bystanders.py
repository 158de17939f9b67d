"""What drills, loads, restarts and failover do to others, in the cases that random commands do not reach."""
import json
import re

import pytest

from lab.applications import Celery
from lab.bystanders import PERSISTENT, SIZE, Bystanders, Holder
from lab.cluster import Cluster
from lab.program import ANY, ROOT, commands_of
from lab.wait import wait_until
from lab.witness import QUORUM, take_all
from oracles.bystanders.commands import COMMANDS, NOT_DISTURBING, TESTED_ELSEWHERE
from system.flow.clients import Application, Consumer


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "disturbed", version, nodes=3) as made:
        yield made


@pytest.fixture
def plant(vhost, cleanup):
    """List it after `vhost`."""
    return lambda **places: cleanup.enter_context(
        Bystanders(vhost, {kind.replace("_", "-"): node for kind, node in places.items()}))


class Sender(Application):
    def __init__(self, vhost, queue, confirms):
        super().__init__(vhost, "sender")
        self.queue = queue
        if confirms:
            self.channel.confirm_delivery()
        self.start()

    def step(self):
        self.channel.basic_publish("", self.queue, b"x", PERSISTENT)
        self.connection.sleep(0.2)


def node_name(cluster, number):
    return cluster.nodes[number - 1]["name"]


@pytest.mark.main
def test_every_command_is_in_the_oracle_or_disturbs_nobody(program):
    listed = [*COMMANDS, *TESTED_ELSEWHERE, *(name.strip() for names in NOT_DISTURBING.values() for name in names.split(","))]
    assert sorted(listed) == sorted(" ".join(words) for words in commands_of(program))
    assert all((ROOT / "tests" / path).exists() for path in TESTED_ELSEWHERE.values())


class TestAnswers:
    @pytest.mark.main
    def test_messages_that_have_just_arrived_are_known_to_be_lost(self, vhost, plant):
        plant(persistent=2, mixed=2, exclusive=2, far_auto_delete=1, empty_exclusive=2)
        answer, = vhost.rmqha.json("failover can-stop 2", exits=1)["answers"]
        assert {one["queue"]: one["loss"] for one in answer["objections"] if one["loss"]} == {
            "mixed": {"key": "transient-messages", "messages": SIZE // 2, "certain": True},
            "exclusive": {"key": "exclusive-queues", "messages": SIZE, "certain": True},
            "far-auto-delete": {"key": "auto-delete", "messages": SIZE, "certain": True}}
        vhost.rmqha("failover can-stop 2 --accept transient-messages,exclusive-queues,auto-delete")
        assert "not persistent: 10 messages" in vhost.rmqha("queue status mixed", exits=ANY)
        finding, = [one for one in vhost.rmqha.json("monitor audit", exits=ANY)["findings"]
                    if one["code"] == "AUDIT-TRANSIENT-MESSAGES"]
        assert finding["objects"] == [f'queue "mixed" in vhost "{vhost.name}"']

    def test_can_stop_does_not_count_its_own_connections(self, cluster):
        def counts():
            return [one["nodes"][0]["connections"] for one in cluster.rmqha.json("failover can-stop")["answers"]]
        wait_until("no client is left", lambda: not cluster.api("GET", "connections?disable_stats=true"))
        assert [counts() for _ in range(10)] == [[0, 0, 0]] * 10

    def test_closing_spares_the_exclusive_queue_of_another_client_on_any_node(self, vhost, plant):
        others = plant(exclusive=2, held=2, empty_exclusive=3)
        others.await_statistics()
        vhost.rmqha(f"client close {others.holders['exclusive'].address} --yes", exits=1)
        assert "exclusive" not in vhost.rmqha(f"client close {others.holders['held'].address} --yes")
        assert others.missing() == {}

    def test_pruning_a_user_names_the_queues_that_go_with_its_connections(self, vhost, plant, tmp_path):
        others = plant(exclusive=2)
        definitions = vhost.cluster.api("GET", "definitions")
        for kind, key in (("users", "name"), ("permissions", "user")):
            definitions[kind] = [one for one in definitions[kind] if one[key] != others.user]
        (tmp_path / "definitions.json").write_text(json.dumps(definitions))
        said = vhost.cluster.rmqha(f"setup apply {tmp_path}/definitions.json --prune-cluster --yes", exits=1)
        assert re.search(f'queue "exclusive".* (up to )?{SIZE} messages.*--accept exclusive-queues', said.flat)

    def test_held_messages_are_counted_at_every_node(self, vhost, plant):
        plant(held=2).await_statistics()
        for node in vhost.cluster.nodes:
            address = f"{vhost.cluster.host}:{node['amqp_port']},management={node['management_port']}"
            assert f"{SIZE} messages" in vhost.rmqha(f"queue delete held --node {address}", exits=64).flat

    def test_held_messages_are_known_right_after_an_election(self, vhost, plant):
        plant(held_at_limit=2).await_statistics()
        vhost.cluster.ctl("rabbitmqctl", "eval", f'rabbit_quorum_queue:transfer_leadership(element(2, rabbit_amqqueue:lookup('
                          f'rabbit_misc:r(<<"{vhost.name}">>, queue, <<"held-at-limit">>))), \'{node_name(vhost.cluster, 3)}\').')
        assert "its consumers hold 5 messages" in vhost.rmqha("failover can-stop 2", exits=1).flat

    def test_a_rolling_restart_does_not_begin_if_it_could_not_end(self, vhost, plant):
        others = plant()
        with others.connect(3) as connection:
            connection.channel().queue_declare("lonely", durable=True, arguments=QUORUM | {"x-quorum-initial-group-size": 1})
        wait_until("it bars its node", lambda: vhost.rmqha("failover can-stop 3", exits=ANY).code == 1)
        answer = vhost.rmqha.json("cluster rolling-restart --yes --anew", exits=1)
        assert answer["restarted"] == [] and "lonely" in answer["problem"]["reason"]


class TestDrills:
    @pytest.mark.main
    def test_a_drill_goes_to_the_node_where_it_costs_nothing(self, vhost, plant):
        others = plant(transient=1, exclusive=2, persistent=3, mirrored=3, empty_auto_delete=3)
        before = others.replicas()
        assert "--accept transient-messages" in vhost.rmqha("failover drill --on 1", exits=1).flat
        answer = vhost.rmqha.json("failover drill --rate 20 --hold 1s")
        assert [one["node"] for one in answer["rounds"]] == [node_name(vhost.cluster, 3)] and answer["losses"] == []
        assert others.replicas() == before
        assert others.missing() == {}

    def test_a_drill_names_a_node_in_maintenance(self, vhost, cleanup):
        cleanup.callback(vhost.rmqha, "cluster revive 3")
        vhost.rmqha("cluster drain 3")
        said = vhost.rmqha("failover drill", exits=69).flat
        assert f"{node_name(vhost.cluster, 3)}: in maintenance mode" in said and "rmqha cluster revive" in said

    def test_celery_finishes_its_work_after_a_drill_that_asks_nothing(self, vhost, tmp_path):
        with Celery(vhost, tmp_path, confirms=True) as celery:
            celery.start()
            celery.stop()
            celery.give(10, ["plain", "routed"])
            vhost.rmqha("failover drill --on 1 --fault kill --rate 20 --hold 1s")
            celery.start()
            assert celery.unfinished() == set()

    @pytest.mark.parametrize("has_left", [False, True])
    def test_a_kill_spares_tasks_that_may_not_be_on_disk(self, vhost, tmp_path, has_left):
        with Celery(vhost, tmp_path) as celery:
            celery.start()
            celery.stop()
            celery.give(10, ["plain"])
            if has_left:
                celery.stop("producer")
            assert "--accept unconfirmed-messages" in vhost.rmqha("failover drill --on 1 --fault kill", exits=1).flat
            celery.start()
            assert celery.unfinished() == set()

    @pytest.mark.parametrize("confirms", [False, True])
    def test_a_drill_spares_what_would_be_dropped_for_a_queue_that_is_down(self, vhost, plant, confirms):
        plant(persistent=2)
        with Sender(vhost, "persistent", confirms):
            wait_until("it is seen to be published to", lambda: vhost.cluster.api(
                "GET", f"queues/{vhost.path}/persistent").get("message_stats", {}).get("publish", 0) > SIZE)
            is_noticed = confirms and vhost.cluster.version >= (3, 13)
            said = vhost.rmqha("failover drill --on 2 --fault restart --dry-run", exits=0 if is_noticed else 1)
            assert is_noticed or "--accept unroutable-messages" in said.flat

    def test_a_consumer_without_acknowledgements_is_warned_of(self, vhost, plant):
        others = plant(persistent=2)
        with Holder(others.connect(3)) as consumer:
            consumer.channel.basic_consume("persistent", lambda *_: None, auto_ack=True)
            consumer.start()
            wait_until("it is listed", lambda: any(
                one["channel_details"] for one in vhost.cluster.api("GET", f"consumers/{vhost.path}")))
            for line in ("failover drill --on 3 --fault close-connections", f"client close {consumer.address}"):
                assert "a consumer without acknowledgements" in vhost.rmqha(line + " --dry-run").flat

    @pytest.mark.parametrize("how", ["ack", "hold"])
    def test_only_messages_that_are_gone_are_lost(self, vhost, how):
        drill = vhost.rmqha.start("failover drill --exec true --on follower --hold 5s --patience 15s --format json")
        queue, = wait_until("the drill has its queue", lambda: [one for one in vhost.queue_types() if one.startswith("rmqha.")])
        with Consumer(vhost, "thief", queue, how) as thief:
            answer = json.loads(drill.finish(1 if how == "ack" else 3).out)
        assert thief.received > 0
        assert (answer["lost"], answer["left"]) == ((thief.received, 0) if how == "ack" else (0, thief.received))


class TestLoads:
    @pytest.mark.main
    def test_a_load_asks_before_it_takes_the_messages_of_others(self, vhost, plant):
        others = plant(persistent=1)
        for command in ("run", "stress"):
            said = vhost.rmqha(f"bench {command} --queue persistent", exits=64)
            assert 'discard the messages of queue "persistent"' in said.flat
        assert others.missing() == {}
        assert vhost.rmqha.json("bench run --queue persistent --count 100")["account"]["lost"] == 0
        assert "--dry-run" not in vhost.rmqha("bench run --queue persistent --count 100 --no-ack", exits=64)
        vhost.client.channel.basic_publish("", "persistent", b"an order")
        wait_until("it has arrived", lambda: vhost.client.ready("persistent"))
        line = "bench run --queue persistent --count 100 --yes"
        vhost.rmqha(line, exits=1)
        assert "discarded 1 message of other publishers" in vhost.rmqha(line, "--accept", "foreign-messages").flat

    @pytest.mark.main
    def test_a_foreign_message_ends_the_run_and_stays(self, vhost):
        assert vhost.client.declare("orders", QUORUM) is None
        load = vhost.rmqha.start("bench run --queue orders --rate 200 --duration 10m")
        wait_until("the load runs", lambda: vhost.client.channel.queue_declare("orders", passive=True).method.consumer_count)
        for number in range(5):
            vhost.client.channel.basic_publish("", "orders", b"an order, number %d" % number, PERSISTENT)
        assert "another publisher" in load.finish(1).flat
        wait_until("the orders are back", lambda: vhost.client.ready("orders") >= 5)
        assert sorted(body for _, _, body in take_all(vhost.client.channel, "orders")) == [
            b"an order, number %d" % number for number in range(5)]

    def test_messages_that_a_consumer_holds_are_not_lost(self, vhost):
        assert vhost.client.declare("orders", QUORUM) is None
        with Consumer(vhost, "holder", "orders", "hold"):
            line = "bench run --queue orders --count 500 --drain 4s --yes --accept foreign-messages"
            account = vhost.rmqha.json(line)["account"]
        assert (account["lost"], account["left"], account["held"]) == (0, 10, 10)


def test_a_recovery_synchronises_the_mirrors_that_a_failure_has_emptied(vhost, plant):
    if vhost.cluster.version >= (4, 0):
        pytest.skip("RabbitMQ 4 has no mirrors")
    others = plant(mirrored=1, mirrored_twice=2)
    before = others.replicas()
    for node in (3, 1):
        vhost.cluster.control("kill", node_name(vhost.cluster, node))
        vhost.rmqha(f"failover recover {node} --yes")
        assert others.replicas() == before
    assert others.missing() == {}


def test_one_of_two_controllers_acts_during_an_alarm(vhost, cleanup, tmp_path):
    cluster, hook = vhost.cluster, tmp_path / "down"
    hook.touch()
    line = f"failover run --interval 1s --down-after 2 --no-quarantine --no-rebalance --on-down 'echo $RMQHA_NODE_NAME >>{hook}'"
    controllers = [vhost.rmqha.start(line)]
    assert controllers[0].prints("active")
    cleanup.callback(cluster.ctl, "rabbitmqctl", "set_vm_memory_high_watermark", "0.6", node=1)
    cluster.ctl("rabbitmqctl", "set_vm_memory_high_watermark", "0.00001", node=1)
    wait_until("the alarm is on", lambda: any(node.get("mem_alarm") for node in cluster.api("GET", "nodes")))
    controllers.append(vhost.rmqha.start(line))  # it has to join during the alarm, and takes over from the first
    wait_until("both have joined", lambda: len(cluster.api("GET", f"consumers/{vhost.path}")) == 2)
    cleanup.callback(cluster.control, "restart", 3)
    cluster.control("kill", 3)
    wait_until("the hook has run", hook.read_text)
    acting, = [one for one in controllers if "up -> down" in one.err]
    acting.terminate()
    other, = [one for one in controllers if one is not acting]
    wait_until("the other one takes over", lambda: is_active(other))
    cluster.control("restart", 3)
    wait_until("it has the node back in service", lambda: "-> up" in other.err)
    assert hook.read_text().split() == [node_name(cluster, 3)]


def is_active(controller):
    return re.findall(r"^rmqha: (active|passive)", controller.err, re.MULTILINE)[-1:] == ["active"]


def test_securing_a_cluster_names_the_queues_that_go_with_guest(program, version, tmp_path):
    with Cluster.up(program, "unsecured", version) as cluster:
        cluster.add_user("guest", "guest", "/")
        with Holder(cluster.connect(login=("guest", "guest"))) as guest:
            guest.channel.queue_declare("replies", exclusive=True)
            guest.channel.confirm_delivery()
            guest.channel.basic_publish("", "replies", b"a reply")
            guest.start()
            line = f"cluster secure --dir {tmp_path} --yes"
            assert 'queue "replies" in vhost "/": it is exclusive' in cluster.rmqha(line, exits=1).flat
            cluster.rmqha(line, "--accept", "exclusive-queues")
