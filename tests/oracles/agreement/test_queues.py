"""Three nodes: queues that lack replicas, that the audit objects to, or whose messages do not flow."""
import concurrent.futures
import json

import pytest

from lab.cluster import Cluster
from lab.program import ANY
from lab.wait import wait_until
from lab.witness import QUORUM
from oracles.agreement import observers
from system.flow import rounds, scenes

QUEUE = ["queue why q", "queue status q"]
CLUSTER = ["monitor check", "monitor status", "failover recover --cluster --dry-run"]


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "agree", version, nodes=3, plugins=rounds.PLUGINS) as made:
        yield made


@pytest.mark.parametrize("members", [pytest.param(1, marks=pytest.mark.main), 2])
def test_a_quorum_queue_that_has_lost_members(cluster, vhost, members):
    def nodes_that_are(state):
        """The members in the management API are statistics, and can be five seconds old."""
        status = cluster.ctl("rabbitmq-queues", "quorum_status", "-p", vhost.name, "q", "--formatter", "json")
        return [one["Node Name"] for one in json.loads(status.out) if one["Raft State"] == state]

    assert vhost.client.declare("q", QUORUM) is None
    leader, = wait_until("it has a leader", lambda: nodes_that_are("leader"))
    for node in [one["name"] for one in cluster.nodes if one["name"] != leader][members - 1:]:
        cluster.ctl("rabbitmq-queues", "delete_member", "-p", vhost.name, "q", node)
    lines = [*QUEUE, *CLUSTER, "queue list --at-risk", f"failover can-stop {leader}"]
    remedy = observers.finding(vhost.rmqha, "QUEUE-.*")["remedy"]
    observers.none_calls_fine(vhost.rmqha, lines)
    observers.type_remedy(cluster, remedy)
    observers.await_fine(vhost.rmqha, lines)
    assert len(nodes_that_are("follower")) == 2


def test_a_repair_that_is_interrupted_is_finished_by_the_next(cluster, vhost):
    def members():
        return [len(one["members"]) for one in cluster.api("GET", f"queues/{vhost.path}") if "members" in one]

    for number in range(30):
        assert vhost.client.declare(f"q{number}", QUORUM | {"x-quorum-initial-group-size": 1}) is None
    wait_until("the queues are listed", lambda: members() == [1] * 30)
    log = next((cluster.folder / "log").glob("rabbit2*.log"))
    first = vhost.rmqha.start("queue repair --all --target 3 --yes")
    wait_until("a member is added", lambda: f"'q1' in vhost '{vhost.name}'" in log.read_text())
    first.kill()
    vhost.rmqha("queue repair --all --target 3 --yes")
    wait_until("all have three members", lambda: members() == [3] * 30)


def test_a_repair_removes_the_raft_server_that_a_killed_one_has_left(cluster, vhost):
    def members():
        return len(cluster.api("GET", f"queues/{vhost.path}/q").get("members", ()))

    assert vhost.client.declare("q", QUORUM | {"x-quorum-initial-group-size": 1}) is None
    wait_until("the queue is listed", lambda: members() == 1)
    cluster.ctl("rabbitmqctl", "eval", """
        {ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(_1, queue, <<"q">>)), {Name, Home} = amqqueue:get_pid(Q),
        [ok = ra:start_server(quorum_queues, Name, {Name, N}, {simple, fun erlang:max/2, 0}, [{Name, Home}])
         || N <- rabbit_nodes:list_running(), N /= Home].""", "--", vhost.name)
    vhost.rmqha("queue repair q --target 3 --yes")
    wait_until("it has three members", lambda: members() == 3)


def test_a_node_that_has_died(cluster, vhost):
    assert vhost.client.declare("q", QUORUM) is None
    observers.await_fine(vhost.rmqha, QUEUE)
    since = observers.now()
    cluster.control("kill", 3)
    remedy = observers.finding(vhost.rmqha, "NODE-DOWN")["remedy"]
    observers.none_calls_fine(vhost.rmqha, [*QUEUE, *CLUSTER, "failover detect", "failover can-stop 2"])
    observers.type_remedy(cluster, remedy)
    observers.causes(cluster.rmqha, since, "NODE-DIED")
    observers.await_fine(vhost.rmqha, [*QUEUE, *CLUSTER, "failover detect"])


@pytest.mark.main
def test_dead_letters_that_go_nowhere(vhost):
    assert vhost.client.declare("q", QUORUM | {"x-dead-letter-exchange": "missing"}) is None
    assert 'queue "q"' in vhost.rmqha("monitor audit", exits=(1, 2)).flat
    for answer in observers.none_calls_fine(vhost.rmqha, QUEUE).values():
        assert '"missing"' in answer.flat
    vhost.client.channel.exchange_declare("missing", "fanout", durable=True)
    assert vhost.client.declare("dead", QUORUM) is None
    vhost.client.channel.queue_bind("dead", "missing")
    observers.await_fine(vhost.rmqha, QUEUE)


class CrossExamination(rounds.Round):
    """The other commands have no history. Where they cannot know, they must say so."""

    def ask(self, scene, line):
        answer = scene.cluster.program(line, f"--vhost={scene.vhost.name}", env=self.operator.environment, exits=ANY)
        if observers.calls_fine(line, answer):
            self.fail(scene, f"{line} calls it fine:\n{answer}")

    def examine(self, found):
        questions = [(scene, f"queue {command} {finding['queue']} --observe 25s --deadline 2m")
                     for scene, finding in found.items() if finding.get("queue") for command in ("why", "status")]
        for scene in found:
            if isinstance(scene, scenes.FederationOutranked):
                questions += [(scene, "queue why q"), (scene, "policy lint")]
        with concurrent.futures.ThreadPoolExecutor(12) as askers:
            list(askers.map(lambda question: self.ask(*question), questions))
        observers.none_calls_fine(self.operator.cluster.rmqha, CLUSTER)


def test_the_faults_of_flow(cluster, tmp_path):
    failures = rounds.play(cluster, tmp_path, [(0, kind) for kind in scenes.FAULTS], CrossExamination)
    assert not failures, "\n".join(text for _, text in failures)
