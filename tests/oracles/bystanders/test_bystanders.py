"""No command costs a bystander's messages, unless --accept has allowed it.

Each disturbing command runs among bystanders; the seed chooses their nodes, and the command's options.
A command first runs with --yes alone, and must then lose nothing, whatever it warns of. If it refuses, it runs again with
the keys that it names, and may lose the messages of the queues that it has warned of. Among robust queues alone it must
not refuse.
"""
import random
import re
import uuid
from dataclasses import dataclass

import pytest

from lab.bystanders import FRAGILE, MIRRORED, ROBUST, Bystanders
from lab.cluster import Cluster
from lab.program import ANY, accept_options
from lab.wait import wait_until
from lab.witness import Vhost
from oracles.bystanders.commands import COMMANDS

REFUSED = (1, 64, 69)


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "bystanders", version, nodes=3) as made:
        yield made


@dataclass
class Scene:
    cluster: Cluster
    bystanders: Bystanders
    random: random.Random
    number: int  # of the node that commands are about

    def __post_init__(self):
        self.rmqha, self.kinds, self.replicas = self.bystanders.vhost.rmqha, self.bystanders.places, self.bystanders.replicas()
        self.node, self.series = self.cluster.nodes[self.number - 1]["name"], "%d.%d" % self.cluster.version

    def warned_of(self, text):
        """The queues of whose loss it speaks. To call one unavailable is not that."""
        return set(re.findall(r'^(?:rmqha: warning: |   )queue "([^"]+)" in vhost', text, re.MULTILINE))


def places_for(command, chance, number):
    """Half of the fragile queues are on the node that the command is about."""
    kinds = [kind for kind in FRAGILE if chance.random() < (0.2 if kind == "unsynchronised" else 0.7)] * (chance.random() < 0.8)
    places = {kind: chance.randint(1, 3) for kind in ROBUST}
    places |= {kind: chance.choice((number, chance.randint(1, 3))) for kind in kinds}
    if command == "queue rebalance":
        places |= dict.fromkeys(("mirrored", "mirrored-twice", "held", "stream"), number)
    if command == "cluster forget":  # it would refuse for a durable queue that has no replica
        places |= {kind: number % 3 + 1 for kind in ("persistent", "transient", "mixed") if places.get(kind) == number}
    return places


def run_command(scene, run):
    """Returns the answer of the run that counts, and the queues that it may have cost."""
    said, accepted = scene.rmqha(f"{run.line} --yes", exits=ANY), []
    if run.is_for_breaking:
        return said, scene.warned_of(said)
    warned = set()
    # A drill may choose another node each time, and a later step may cost more than the first.
    while said.code in REFUSED and run.may_accept and set(accept_options(said.flat)) - set(accepted):
        assert not run.is_safe or set(scene.kinds) & set(FRAGILE), "it refuses an ordinary job"
        accepted += accept_options(said.flat)
        warned |= scene.warned_of(said)
        said = scene.rmqha(f"{run.line} --yes", *accepted, exits=ANY)
        warned |= scene.warned_of(said.err)
    return said, warned


def try_command(cluster, command, chance):
    number = chance.randint(2 if command == "cluster forget" else 1, 3)  # the witness asks node 1
    with Vhost(cluster, f"test-{uuid.uuid4().hex[:8]}") as vhost, \
            Bystanders(vhost, places_for(command, chance, number)) as bystanders:
        print(f"{command}, about node {number}, among {bystanders.places}")
        bystanders.await_statistics()
        wait_until("each node can be judged", lambda: vhost.rmqha("failover can-stop", exits=ANY).code in (0, 1))
        scene = Scene(cluster, bystanders, chance, number)
        run = COMMANDS[command](scene)
        said, allowed = run_command(scene, run)
        is_done = said.code in run.exits
        assert is_done or (said.code in REFUSED and not (run.is_safe and not set(scene.kinds) & set(FRAGILE))), said
        if run.finish:
            run.finish()
        if is_done and (run.restores or command == "cluster forget"):
            now, most = bystanders.replicas(), 2 if command == "cluster forget" else 3
            weaker = {name for name, count in scene.replicas.items() if name in MIRRORED and now.get(name, 1) < min(count, most)}
            assert not weaker, "it has left mirrors unsynchronised"
        for line in run.then if is_done else ():
            scene.rmqha(line)
        missing = bystanders.missing(allowed)
        assert set(missing) <= allowed, f"lost without a warning, or without --accept: {missing}"
        if run.summarises:
            summary = " ".join(said.out.split())
            assert set(missing) <= set(re.findall(r'queue "([^"]+)" in vhost "[^"]+" (?:may have )?lost', summary))
            for name, count in re.findall(r'queue "([^"]+)" in vhost "[^"]+" lost (\d+) message', summary):
                assert missing.get(name) == int(count), f"{name} has not lost what the summary says"
        assert bystanders.current_policies() == bystanders.policies


@pytest.mark.parametrize("command", COMMANDS)
def test_every_loss_was_accepted(cluster, command, seed):
    try_command(cluster, command, random.Random(f"{command} {seed}"))
