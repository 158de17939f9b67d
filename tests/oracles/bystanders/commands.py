"""The commands that disturb nodes or clients, with random options; and why each other command is not among them."""
import os
import re
from dataclasses import dataclass, field
from pathlib import Path
from typing import Callable

from lab.program import ANY
from lab.wait import wait_until

FAULTS = ("kill", "kill", "pause", "stop-app", "restart", "partition", "close-connections", "memory-alarm", "drain")


@dataclass
class Run:
    line: str
    is_for_breaking: bool = False  # a node of a local cluster, so it may lose what it has warned of
    may_accept: bool = True
    exits: tuple = (0,)
    restores: bool = True  # it leaves no queue weaker than it found it
    summarises: bool = True  # its answer names what was lost
    is_safe: bool = True  # for the robust queues, so it must not be refused for them
    then: list = field(default_factory=list)  # commands that bring the cluster back
    finish: Callable = None  # the same, as a function


def drill(scene):
    fault = scene.random.choice(FAULTS)
    rounds = 1 if fault == "partition" else scene.random.choice((1, 2, 3))
    on = scene.random.choice(("leader", "follower", "random", scene.node))
    return Run(f"failover drill --fault {fault} --on {on} --rounds {rounds} --rate 20 --hold 1s",
               is_safe=fault != "partition")


def stress(scene):
    fault = scene.random.choice(("kill", "stop-app", "close-connections", "drain"))
    return Run(f"bench stress --fault {fault} --fault-every 2s --fault-hold 1s --duration 25s --rate 20", exits=(0, 3))


def bench(subcommand):
    def make(scene):
        queue = scene.random.choice([kind for kind in ("persistent", "transient", "held") if kind in scene.kinds])
        more = "--queue-types classic --rounds 1" if subcommand == "compare" else ""
        return Run(f"bench {subcommand} --queue {queue} --count 50 {more}", may_accept=False, is_safe=False)
    return make


def rolling_restart(scene):
    return Run("cluster rolling-restart --anew" + scene.random.choice(("", f" --only {scene.node}")))


def rolling_upgrade(scene):
    """The hook installs nothing, so it ends after the first node."""
    history = Path(os.environ["XDG_STATE_HOME"], "rmqha/failover/events.ndjson")
    return Run(f"cluster rolling-upgrade --only {scene.node} --to {scene.series}.99 --hook true", exits=(1,),
               finish=lambda: history.unlink(missing_ok=True))


def drain(scene):
    return Run(f"cluster drain {scene.node}", restores=False, then=[f"cluster revive {scene.node}"])


def forget(scene):
    other = scene.cluster.nodes[scene.number % 3]["name"]
    return Run(f"cluster forget {scene.node}", summarises=False, is_safe=False, restores=False,
               then=[f"cluster join {scene.node} --to {other} --yes"])


def rebalance(_scene):
    return Run("queue rebalance --all-vhosts", exits=(0, 3))


def close(scene):
    holder = scene.random.choice([holder for _, holder in sorted(scene.bystanders.holders.items())])
    return Run(f"client close {holder.address}")


def delete_user(scene):
    return Run(f"setup delete user {scene.bystanders.user} --all-vhosts", summarises=False)


def local(verb):
    def make(scene):
        then = {"pause": [f"cluster resume {scene.number}"], "restart": []}.get(verb, [f"cluster restart {scene.number}"])
        return Run(f"cluster {verb} {scene.number}", is_for_breaking=True, restores=False, summarises=False, then=then)
    return make


def recover(scene):
    return Run(f"cluster kill {scene.number}", is_for_breaking=True, restores=False, summarises=False,
               then=[f"failover recover {scene.node}"])


def controller(scene):
    """It spreads the leaders once a node is back, and its mirrors are synchronised."""
    process = scene.rmqha.start("failover run --interval 1s --down-after 2 --up-after 1 --no-quarantine")
    assert process.prints("active"), process.err

    def has_spread_leaders():
        if scene.cluster.version < (4, 0):
            scene.rmqha("queue sync --all", exits=ANY)
        return re.search("rebalance queue leaders|leaders are not moved", process.err)

    def finish():
        wait_until("the controller has seen the failure", lambda: "up -> down" in process.err)
        scene.rmqha(f"cluster restart {scene.number}")
        wait_until("the controller has decided on the leaders", has_spread_leaders)
        process.terminate()
        print(process.finish())

    return Run(f"cluster kill {scene.number}", is_for_breaking=True, summarises=False, finish=finish)


COMMANDS = {
    "failover drill": drill, "cluster rolling-restart": rolling_restart, "queue rebalance": rebalance, "cluster drain": drain,
    "bench stress": stress, "client close": close, "cluster kill": local("kill"), "bench run": bench("run"),
    "cluster forget": forget, "setup delete": delete_user, "failover run": controller, "cluster restart": local("restart"),
    "cluster rolling-upgrade": rolling_upgrade, "failover recover": recover, "cluster stop": local("stop"),
    "cluster pause": local("pause"), "bench compare": bench("compare")}

NOT_DISTURBING = {
    "they only read, or write files on this host": """
        connect, completion, context list, context show, context use, context set, context delete, context import kubernetes,
        context import docker, client list, queue list, queue status, queue why, policy list, policy show, policy plan,
        policy export, policy explain, policy lint, setup list, setup plan, setup export, setup diff, setup backup, setup schema,
        monitor status, monitor check, monitor watch, monitor serve, monitor views, monitor audit, monitor usage, monitor bundle,
        monitor record, monitor diff, failover detect, failover can-stop, failover history, failover diagnose, site plan,
        site status, bench report, cluster list, cluster status, cluster upgrade-check, cluster tls check, cluster tls init,
        cluster init compose, cluster init kubernetes, cluster init operator, cluster init systemd, cluster init haproxy,
        cluster init firewall""",
    "they change only the queues, policies or links that they are given; the twin and the definitions oracle test that": """
        publish, consume, queue declare, queue delete, queue purge, queue move, queue copy, queue retry, queue inspect,
        queue dump, queue load, queue migrate, policy apply, policy set, policy delete, policy set-ha, setup set, setup restart,
        setup restore, site setup, site run, site remove""",
    "they add replicas, capacity or files, and stop no node that serves": """
        queue sync, queue repair, cluster up, cluster resume, cluster revive, cluster enable-flags, cluster tls install""",
    "they put load on queues of their own": "bench replication, bench connections, bench agent",
    "they delete all data of the nodes that they stop, and ask for that": """
        cluster down, cluster dissolve, cluster form, cluster join""",
    "it runs the user's own command": "cluster ctl"}

# These disconnect clients by the same call as `setup delete user`, but need what the oracle's cluster lacks. The tests:
TESTED_ELSEWHERE = {
    "setup apply": "system/bystanders/test_bystanders.py", "cluster secure": "system/bystanders/test_bystanders.py",
    "site switch": "system/sites/test_sites.py", "site rejoin": "system/sites/test_sites.py"}
