"""Kills the active site at a random moment, on the twin's topologies, and accounts for every confirmed message.

Each must have been consumed, or be delivered at the standby, or come late from a buffer.
"""
import random
import re
import signal
import time

import pytest

from lab.program import ANY
from lab.random_topology import random_topology
from lab.wait import wait_until
from lab.witness import take_all
from system.sites.clients import Consumer, Publisher
from system.sites.pair import VHOST, Pair


@pytest.fixture(scope="module")
def pair(program, pytestconfig):
    with Pair.started(program, pytestconfig.option) as started:
        yield started


@pytest.fixture(scope="module")
def trims():
    counts = []
    yield counts
    assert any(counts) or not counts, "nothing was trimmed, so these seeds prove nothing"


def final_queues(vhost, topology):
    """Where the messages of each flow end up, as the broker shows it."""
    client, ends = vhost.client, [set() for _ in topology.flows]

    def collect():
        for queue in topology.queues:
            if queue.role not in ("delay", "subscriber"):
                for method, _, body in client.take(queue.name, auto_delete=True):
                    ends[int(body)].add(queue.name)
                    client.channel.basic_ack(method.delivery_tag)
        return all(ends)

    for index, flow in enumerate(topology.flows):
        client.publish(flow.exchange, flow.key, str(index), flow.properties)
    wait_until("every flow has arrived", collect)
    return ends


def habit_of(queue, dice, max_hold):
    if queue.name == "orders.work":
        return "retries"
    may_stick = not max_hold and "delivery-limit" not in queue.settings
    return dice.choice(["uneven", "slow"] + ["stuck", "quick"] * may_stick)


def drain(site, queues):
    """Delay queues give their messages to others, and quorum queues report late: so twice, a tick apart."""
    quiet_since = [time.monotonic()]

    def is_quiet():
        if any(length != 0 for name, length in site.lengths().items() if name in queues):
            quiet_since[0] = time.monotonic()
        return time.monotonic() > quiet_since[0] + 6

    wait_until("the queues are empty", is_quiet)


def undelivered(site):
    """Takes the messages that a rejoin has kept apart."""
    prefix = "rmqha.site.undelivered."
    with site.connect(VHOST) as connection:
        return {(name.removeprefix(prefix), body.decode()) for name in site.lengths() if name.startswith(prefix)
                for _, _, body in take_all(connection.channel(), name)}


def test_seed(pair, trims, seed, cleanup):
    dice, east, west = random.Random(seed), pair.east, pair.west
    vhost = pair.reset()
    topology = random_topology(dice, east)
    # Once mirroring is gone, this policy makes the applications' queues drop messages, as the plan says.
    topology.policies = [policy for policy in topology.policies if not policy.name.endswith("outranked")]
    topology.flows = [flow for flow in topology.flows if not getattr(topology.queue(flow.queue), "on_demand", False)]
    topology.queues = [queue for queue in topology.queues if not queue.on_demand]  # these publishers declare nothing
    vhost.build(topology)
    ends = final_queues(vhost, topology)
    vhost.client.close()
    plan = pair.set_up()
    # Celery's queue has a link, but counts as not covered until its traffic shows a named exchange.
    covered = {queue["name"] for queue in plan["queues"] if queue["covered"] or queue["note"].startswith("Celery ")}
    promised = {queue["name"] for queue in plan["queues"] if not queue["gap"]}
    expected = {queue.name for queue in topology.queues if not queue.unusual and queue.role != "subscriber"}
    assert expected <= covered, f"not covered: {expected - covered}"

    max_hold = ["--max-hold", f"{3 * Consumer.LONGEST_HOLD}s"] if seed % 2 else []
    trimmer = pair.spawn("run --interval 2s --verbose", *max_hold)
    habits = {queue.name: habit_of(queue, dice, max_hold) for queue in topology.queues if queue.role == "work"}
    before, publisher = map(cleanup.enter_context, (Consumer([east], habits, seed), Publisher([east], topology.flows, 50)))
    time.sleep(dice.uniform(15, 50))  # the random moment
    if pair.line and dice.random() < 0.4:
        pair.line.send_signal(signal.SIGSTOP)
        time.sleep(dice.uniform(0, 3))
    east.kill()
    if pair.line:
        pair.line.send_signal(signal.SIGCONT)
    publisher.stop()
    before.stop()

    after = Consumer([west], {queue.name: "quick"
                              for queue in topology.queues if queue.name in covered and queue.role != "delay"})
    cleanup.callback(after.stop)
    bound = pair.declare_disaster("--accept", "user-id")["bounds"]["repeats_max"]
    drain(west, covered)
    owed = {(queue, body) for body in publisher.confirmed for index in [int(body.split()[0])]
            if topology.flows[index].exchange for queue in ends[index] & promised}
    missing = owed - before.finished.keys() - after.finished.keys()
    repeats = sum(count - (message not in before.finished) for message, count in after.finished.items())
    assert repeats <= bound, f"{repeats} repeats, and at most {bound} were announced"

    east.start()
    late = pair.json("rejoin --yes --accept user-id", exits=(0, 3))["moved"]
    drain(west, covered)
    apart = undelivered(east)
    assert not apart & after.finished.keys(), f"delivered, and yet kept apart: {sorted(apart & after.finished.keys())[:5]}"
    pair.site("rejoin")
    lost = missing - after.finished.keys()
    assert not lost, f"{len(lost)} lost, such as {sorted(lost)[:5]}"
    trimmer.terminate()
    trimmed = sum(int(count.replace(",", "")) for count in re.findall(r"trimmed ([\d,]+)", trimmer.finish(ANY)))
    print(f"seed {seed}: {len(owed)} owed, {trimmed} trimmed, {len(missing)} only in the buffers, {late} late, "
          f"{len(apart)} kept apart, "
          f"{repeats} of at most {bound} repeated; {habits}", flush=True)
    trims.append(trimmed)
