"""Real applications finish their work after a disaster at a random moment, and after a planned switch.

Celery is covered by extra_bcc with odd seeds, and by its routes with even ones. With --line, only the line is cut.
"""
import contextlib
import os
import random
import signal
import time

import pytest

from lab.applications import Celery, OsloMessaging
from lab.wait import wait_until
from system.sites.pair import Pair


@pytest.fixture(scope="module")
def pair(program, pytestconfig):
    with Pair.started(program, pytestconfig.option, pytestconfig.option.standby_nodes) as started:
        yield started


@pytest.fixture
def applications(pair, seed, tmp_path, cleanup):
    """At work, with a standby that calls their queues covered."""
    vhost = pair.reset()
    celery = cleanup.enter_context(Celery(vhost, tmp_path, confirms=True, named=seed % 2 == 0))
    oslo = cleanup.enter_context(OsloMessaging(vhost, tmp_path, quorum=True))
    celery.kinds, oslo.kinds = ("plain", "routed", "retrying", "eta"), ("cast", "notification")
    for application in (celery, oslo):
        application.start()
        application.give()
        assert application.unfinished() == set()
    pair.set_up(*["--extra-bcc", "^(celery|mail)$"] * (seed % 2))
    pair.spawn("run --interval 1s")
    for application in (celery, oslo):
        application.give()
    wait_until("traffic proves the coverage", lambda: {"celery", "mail", "compute", "notifications.info"} <= {
        queue["name"] for queue in pair.status()["queues"] if queue["coverage"] == "yes"})
    return celery, oslo


def build_backlog(applications, dice):
    """The workers stop in good order: Celery acknowledges a task before it has finished it."""
    for application in applications:
        application.give(dice.randint(1, 5))
        application.stop()
        application.give(dice.randint(1, 10))


def continue_at(site, applications):
    for application in applications:
        os.killpg(application.processes["producer"].pid, signal.SIGKILL)
        application.processes["producer"].wait()
        application.connect_to(site)
        application.start()


def test_disaster(pair, applications, seed):
    dice, east, west = random.Random(seed), pair.east, pair.west
    build_backlog(applications, dice)
    for application in applications:  # these are under way
        application.processes["producer"].stdin.writelines(
            f"{dice.choice(application.kinds)}-{next(application.numbers)}\n" for _ in range(300))
    time.sleep(dice.uniform(0, 1))  # the random moment
    if pair.line:
        pair.line.send_signal(signal.SIGSTOP)
    else:
        east.kill()
    with west.without_node(dice.choice(west.nodes)["name"]) if len(west.nodes) > 1 else contextlib.nullcontext():
        pair.declare_disaster()
        continue_at(west, applications)
    if pair.line:
        pair.line.send_signal(signal.SIGCONT)
    else:
        east.start()
    pair.site("rejoin --yes")
    assert [application.unfinished() for application in applications] == [set(), set()]


def test_planned_switch(pair, applications, seed):
    build_backlog(applications, random.Random(seed))
    pair.site("switch --yes --accept transient")
    pair.site("remove --yes")
    continue_at(pair.west, applications)
    assert [application.unfinished() for application in applications] == [set(), set()]
