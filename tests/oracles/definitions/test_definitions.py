"""A command changes what it names, what --dry-run announced and what it reported, and nothing else.

Each seed builds random definitions, and runs seventeen random `setup` and `policy` commands on them, one after the other.
Before each request that follows a change, the witness reads the users' rights: they are never wider than before or after
the command. The administrator who runs it is exempt from that, since `apply` lends it permissions in order to delete.
A command runs with --yes alone, and may then take no dead-letter exchange from a queue; if it refuses, it gets --accept.
"""
import json
import random
import re

import pytest

from lab.cluster import Cluster
from lab.program import accept_options
from lab.proxy import Proxy
from lab.witness import quoted
from oracles.definitions import state as witness
from oracles.definitions.commands import Generator

pytestmark = pytest.mark.main


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "definitions", version, plugins=["rabbitmq_federation"]) as made:
        yield made


class Observer(Proxy):
    """In front of the management API. `seen` gets the rights after each change."""

    def __init__(self, cluster):
        self.cluster, self.seen, self.has_changed = cluster, [], False
        super().__init__(cluster.management_port, self.requests)

    def requests(self, stream):
        for piece in iter(stream.read1, b""):
            if method := re.match(rb"(GET|PUT|POST|DELETE) /api/", piece):
                if self.has_changed:
                    self.seen.append(witness.read_rights(self.cluster))
                self.has_changed = method[1] != b"GET"
            yield piece


def changes_in(answer):
    """What rmqha's JSON says that it changes: for each key the action, and for "change" the fields."""
    changes = {}
    if "outcome" in answer:  # of `policy set` and `delete`
        action = {"made": "make", "changed": "change", "deleted": "delete"}.get(answer["outcome"])
        return {(answer["kind"], answer["vhost"], answer["name"]): (action, None)} if action else {}
    for one in answer.get("changes", []) + answer.get("policies", {}).get("changes", []):
        if policy := one.get("after") or one.get("before"):
            changes[policy["kind"], policy["vhost"], policy["name"]] = one["action"], None
        else:
            changes[one["kind"], one["vhost"], *one["names"]] = one["action"].replace("replace", "change"), {
                field["name"] for field in one["fields"]}
    return changes


def changes_between(before, after):
    """The same of two states. What goes with its vhost, user, exchange or queue needs no line of its own."""
    changes = {}
    for key in before.keys() | after.keys():
        old, new = before.get(key), after.get(key)
        if old != new and all(owner in after for owner in witness.owners_of(key)):
            fields = set() if None in (old, new) else {name for name in old | new if old.get(name) != new.get(name)}
            action = "make" if old is None else "delete" if new is None else "change"
            changes[key] = action, None if key[0].endswith("policy") else fields
    return changes


def lifted_by(plan, before):
    """The topic permissions that the plan says will go with their exchange."""
    return {key for key in before for one in plan.get("differences", []) if key[0] == "topic permission"
            and (one["vhost"], one["name"]) == (key[1], key[3]) and f'topic permissions of user "{key[2]}"' in one["text"]}


def dead_lettering(state, queue):
    """Whether the policies that may apply to the queue give it a dead-letter exchange: {True}, {False}, or both in a tie."""
    policies = [fields for key, fields in state.items()
                if key[:2] == ("policy", queue[1]) and re.search(fields["pattern"], queue[2])]
    highest = max((one["priority"] for one in policies), default=0)
    return {"definition.dead-letter-exchange" in one for one in policies if one["priority"] == highest} or {False}


def dropping_dead_letters(before, after):
    """The queues that have begun to."""
    return [key for key in before.keys() & after.keys()
            if key[0] == "queue" and (dead_lettering(before, key), dead_lettering(after, key)) == ({True}, {False})]


def accepted_for(command, rmqha):
    """The command's words, with the keys that its dry runs ask for."""
    words = command.words
    while (said := rmqha.using("--dry-run")("", *words, exits=(0, 1, 3))).code:
        assert set(accept_options(said.flat)) - set(words), "it is refused, and names no key"
        words = [*words[:2], *accept_options(said.flat), *words[2:]]
    return words


def check(command, before, cluster, rmqha, observer, names):
    words = accepted_for(command, rmqha)
    if words != command.words:
        rmqha.using("--yes")("", *command.words, exits=1)
    plan = rmqha.using("--dry-run", "--format", "json")("", *words)
    assert witness.read(cluster) == before, "--dry-run or a refusal has changed something"
    observer.seen.clear()
    report = rmqha.using("--yes", "--format", "json")("", *words)
    after = witness.read(cluster)
    assert "dead-letter-exchange" in words or not dropping_dead_letters(before, after), "a loss without --accept"
    plan, report = (json.loads(one.out) for one in (plan, report))
    assert (plan["changed"], report["changed"]) == (False, after != before)
    lifted = lifted_by(plan, before) - after.keys()
    named = {key: fields for key, fields in command.wanted.items() if key not in lifted}
    assert changes_between(named, after) == {} and after == named, "other than the command line has named"
    made = {key: change for key, change in changes_between(before, after).items() if key not in lifted - changes_in(plan).keys()}
    assert changes_in(plan) == made, "other than --dry-run has announced"
    assert changes_in(report) == made, "other than the run has reported"
    most = witness.allowed(before, names) | witness.allowed(after, names)
    for rights in observer.seen:
        wider = {one for one in witness.allowed(rights, names) - most if one[1] != cluster.user}
        assert wider == set(), "wider rights in between"
    return after


def test_seed(cluster, seed, tmp_path, cleanup):
    generator = Generator(random.Random(seed), cluster, tmp_path)
    for kind, names in (("global-parameters", generator.names), ("users", generator.users), ("vhosts", generator.vhosts)):
        for name in names:
            cleanup.callback(cluster.api, "DELETE", f"{kind}/{quoted(name)}")
    definitions = generator.state()
    for key, fields in definitions.items():
        witness.create(cluster, key, fields)
    state = witness.read(cluster)
    assert state.items() >= definitions.items()
    observer = Observer(cluster)
    cleanup.callback(observer.stop)
    rmqha = cluster.rmqha.using("--node", cluster.address(management_port=observer.port))
    for make in generator.commands():
        if command := make(state):
            state = check(command, state, cluster, rmqha, observer, generator.names)
