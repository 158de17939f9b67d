"""Scenarios that change definitions: policies, queue delete, setup apply, backup and restore."""
import json
import os
import re
import time

from lab.random_topology import HOUR
from lab.witness import Vhost
from oracles.twin.single_vhost import SingleVhost
from oracles.twin.user import KILLED, REFUSED


def nothing(trial):
    """The control run: the same traffic and consumers, and no command."""
    trial.fill()
    with trial.in_use(trial.topology.queues):
        time.sleep(trial.random.uniform(0.1, 3))  # as long as a command might take


def change(trial, words, wishes=(), kill_after=None, purpose=()):
    """`wishes`: the differences that the command line itself asks for. `purpose`: the keys of those, if rmqha names them."""
    trial.fill()
    with trial.in_use(trial.topology.queues, worker=0.1):
        result = trial.user.change(words, kill_after=kill_after, waits_for_question=not kill_after)
        if result.status == KILLED:
            result = trial.user.change(words)
    if result.status != REFUSED or trial.user.has_killed:
        trial.expectation.named.update(wishes)
        trial.expectation.agreed |= {*purpose, *(key for key, _ in wishes)}
    return result


def _declared_queues(trial):
    return [queue for queue in trial.topology.queues if queue.role not in ("session", "subscriber") and not queue.on_demand]


def _declared_queue(trial):
    return trial.random.choice(_declared_queues(trial))


def policy(trial):
    policies = trial.topology.policies
    if policies and trial.chance(0.45):
        trial.kind, one = "policy delete", trial.random.choice(policies)
        change(trial, trial.here("policy", "delete", one.name) + ["--operator"] * one.operator)
        return
    trial.kind = "policy set"
    pattern = trial.random.choice(("^" + re.escape(_declared_queue(trial).name), "."))
    definition = trial.random.choice((["max-length=3"], ["max-length=3", "overflow=reject-publish"],
                                      [f"expires={HOUR}"],
                                      [f"expires={HOUR}"], ["dead-letter-exchange=nowhere"]))
    operator = len(definition) == 1 and not definition[0].startswith("dead") and trial.chance(0.3)
    change(trial, trial.here("policy", "set", "new", pattern, *definition, "--priority", "99") + ["--operator"] * operator,
           purpose=[word.split("=")[0] for word in definition if not word.startswith("dead")])


def delete(trial):
    trial.kind, queue = "queue delete", _declared_queue(trial)
    change(trial, trial.here("queue", "delete", queue.name), {("deleted", queue.name)}, purpose=["route"])


def _definitions_file(trial, edit):
    """What the applications declare, as an operator would keep it in a file; `edit` changes it first."""
    vhost = trial.source
    exported = vhost.cluster.api("GET", "definitions")  # RabbitMQ 4.3 cannot export one vhost whose name is not ASCII
    document = {kind: [one for one in exported[kind] if one["vhost"] == vhost.name]
                for kind in ("exchanges", "queues", "bindings")}
    ours = {queue.name for queue in _declared_queues(trial)}
    lists = {
        "exchanges": document["exchanges"],
        "queues": [one for one in document["queues"] if one["name"] in ours],
        "bindings": [one for one in document["bindings"] if one["destination_type"] != "queue"
                     or one["destination"] in ours]}
    for ones in lists.values():
        ones.sort(key=lambda one: json.dumps(one, sort_keys=True))
    edit(lists)
    path = os.path.join(trial.directory, "setup.json")
    with open(path, "w") as file:
        json.dump({kind: [{**one, "vhost": vhost.name} for one in ones] for kind, ones in lists.items()}, file)
    return path


def prune(trial):
    trial.kind, queue = "setup apply --prune", _declared_queue(trial).name
    what = trial.random.choice(("nothing", "queue", "binding"))
    trial.log(f'the file leaves out: {what}, of "{queue}"')

    def edit(lists):
        if what == "queue":
            lists["queues"] = [one for one in lists["queues"] if one["name"] != queue]
        if what != "nothing":
            lists["bindings"] = [one for one in lists["bindings"]
                                 if (one["destination_type"], one["destination"]) != ("queue", queue)]

    with SingleVhost(trial.source) as cluster:
        change(trial, [*cluster, "setup", "apply", _definitions_file(trial, edit), "--prune"],
               {("deleted", queue)} if what == "queue" else (), purpose=["route"])


def replace(trial):
    kind = "exchanges" if trial.topology.exchanges and trial.chance(0.35) else "queues"
    name = (trial.random.choice(trial.topology.exchanges) if kind == "exchanges" else _declared_queue(trial)).name
    trial.kind = "setup apply --replace"
    # The file keeps every route.
    trial.expectation.passing = ("route", "alternate-exchange", "dead-letters", "auto-delete")
    is_valid = trial.random.choice((True, True, True, False))
    trial.log(f'the file changes "{name}" of the {kind}')

    def edit(lists):
        one = next(one for one in lists[kind] if one["name"] == name)
        if kind == "queues":
            one["arguments"] |= {"x-max-length-bytes": 10**8} if is_valid else {"x-message-ttl": 10**15}  # too long for a broker
        else:
            one["auto_delete"] = not one["auto_delete"]

    wishes = {("replaced", name)} if kind == "queues" and is_valid else ()
    kill_after = (0, trial.random.uniform(0.05, 0.4)) if trial.chance(0.2) else None
    with SingleVhost(trial.source) as cluster:
        change(trial, [*cluster, "setup", "apply", _definitions_file(trial, edit), "--replace"], wishes, kill_after,
               purpose=["replace", "route"])


def restore(trial):
    """The messages stay in the old cluster; the applications go on in the new one."""
    quorum = trial.chance(0.6)
    trial.kind = "setup restore" + " --quorum" * quorum
    trial.ordinary = not any(queue.unusual for queue in trial.topology.queues)
    if not trial.options.target.relaxed:
        trial.user.routine.add("declare")
    target = Vhost(trial.options.target, trial.source.name)
    target.delete()
    trial.vhosts.append(target)
    trial.subject.vhosts.append(target)
    with SingleVhost(trial.source) as old, SingleVhost(target) as new:
        if trial.user.must([*old, "setup", "backup", "--dir", trial.directory]).status != 0:
            return
        words = [*new, "setup", "restore", os.path.join(trial.directory, *os.listdir(trial.directory))] + ["--quorum"] * quorum
        result = change(trial, words, kill_after=(0, trial.random.uniform(0.1, 0.6)) if trial.chance(0.2) else None)
    if result.status == 0:
        target.permit()
        trial.switch_to(target, may_lack=("subscriber", "session"))
    elif not trial.user.refusals:
        trial.user.refusals.append("(incomplete)")
