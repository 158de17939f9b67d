"""On a cluster with old dead letters and forgotten queues, what has just broken comes first, and cron is quiet otherwise."""
import contextlib
import math
import os
import random
import time

import pytest

from lab import lived_in
from lab.cluster import Cluster
from lab.program import ANY
from lab.wait import wait_until
from lab.witness import Vhost
from system.flow.clients import Consumer, Publisher
from system.symptoms import scenes

TROUBLES = [scenes.DeadLettersMissTheirKey, scenes.DeadLettersAreHeld, scenes.ExpiryCycle, scenes.DeliveryLimit,
            scenes.RetriedForEver, scenes.RejectsEverything, scenes.ConnectionLimit, scenes.OtherArguments,
            scenes.AcknowledgesTwice, scenes.WrongPassword]
GROWS = "# It grows. To allow that, add: messages_max = NUMBER"
CRON_INTERVAL = 30  # seconds


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "lived-in", version, nodes=3) as made:
        yield made


@pytest.fixture(scope="module")
def life(cluster):
    def has_a_past():
        findings = cluster.rmqha.json("monitor status --deadline 60s", exits=ANY)["findings"]
        trends = {one["queue"]: one["trend"] for one in findings if "trend" in one}
        return {name for name, trend in trends.items() if trend != "resting"} == {lived_in.ABANDONED, lived_in.BATCH}

    with lived_in.LivedIn(cluster, seed=1) as made:
        wait_until("only two queues grow", has_a_past, 600)
        yield made


class Cron:
    """The line of the manual, with a baseline in which the queues that grow have got a limit."""

    def __init__(self, cluster, folder):
        self.rmqha, self.baseline, self.state = cluster.rmqha, folder / "baseline.toml", folder / "state"
        self.rmqha("monitor check --deadline 60s --write-baseline", self.baseline, exits=ANY)
        assert self.baseline.read_text().count(GROWS) <= 2
        self.baseline.write_text(self.baseline.read_text().replace(GROWS, "messages_max = 100000"))

    def run(self, exits=ANY):
        return self.rmqha("monitor check --logs --for 3 --changes-only --deadline 60s --baseline", self.baseline,
                          "--state-file", self.state, exits=exits)

    def mails(self, *words):
        wait_until(f"cron mails {words}", lambda: any(line.startswith("new: ") and all(word in line for word in words)
                                                      for line in self.run().out.splitlines()[:3]))

    def calms_down(self):
        def is_calm():
            return not self.run().code and not self.rmqha("monitor check --logs --deadline 60s --baseline", self.baseline,
                                                          exits=ANY).code

        wait_until("the check is OK", is_calm, 600)

    def stays_quiet(self, life, minutes):
        for run in range(int(minutes * 60 / CRON_INTERVAL)):
            with life.deploy() if run % 4 == 0 else contextlib.nullcontext():
                assert self.run(exits=0) == ""
            time.sleep(CRON_INTERVAL)


@pytest.fixture(scope="module")
def written(cluster, life, tmp_path_factory):
    return Cron(cluster, tmp_path_factory.mktemp("cron"))


@pytest.fixture
def cron(written):
    written.calms_down()
    return written


def screen(cluster, command):
    return cluster.rmqha(f"monitor {command} --deadline 60s", exits=ANY, env=os.environ | {"COLUMNS": "80"}).out.splitlines()


def comes_first(cluster, title, *words, options=""):
    """Prints how long each command took to name it."""
    begun, unseen, seconds = time.monotonic(), ["status", "check" + options], {}

    def look():
        for command in list(unseen):
            top = " ".join(line.split(" | ")[0] for line in screen(cluster, command)[:2])
            if all(word in top for word in words):
                unseen.remove(command)
                seconds[command] = round(time.monotonic() - begun)
        return not unseen

    wait_until(f"the first two lines name {words}", look)
    print("result:", cluster.version, title, seconds)


def test_the_status_fits_on_one_screen(cluster, life):
    lines = screen(cluster, "status")
    assert sum(max(1, math.ceil(len(line) / 80)) for line in lines) < 24  # the terminal wraps a long command
    assert lived_in.ABANDONED in " ".join(lines)


def test_a_migration_is_planned_for_all_vhosts(cluster, life):
    plan = cluster.rmqha.json("queue migrate --all-vhosts --plan --deadline 2m", exits=(0, 1))
    classic = {(name, queue) for name, vhost in life.vhosts.items()
               for queue, kind in vhost.queue_types().items() if kind == "classic"}
    assert {(one["vhost"], one["name"]) for one in plan["queues"]} == classic
    page = cluster.rmqha("queue migrate --all-vhosts --plan --deadline 2m", exits=(0, 1)).out
    totals = page.split("\n\n")[0].splitlines()[1:]
    assert sum(int(line.split()[0]) for line in totals) == len(classic)


@pytest.mark.main
def test_a_dead_consumer_comes_first(cluster, life, cron):
    worker = life.workers[lived_in.BUSIEST]
    worker.is_down.set()
    try:
        comes_first(cluster, "a dead consumer", "QUEUE-NO-CONSUMER", lived_in.BUSIEST)
        cron.mails("QUEUE-NO-CONSUMER", lived_in.BUSIEST)
    finally:
        worker.is_down.clear()


def test_a_work_queue_with_a_ttl_is_not_taken_for_a_delay_queue(cluster, cron):
    with Vhost(cluster, "new") as vhost:
        scene = scenes.Scene(vhost, random.Random(1))
        scene.queue("dead")
        scene.queue(messages=200, message_ttl=3_600_000, dead_letter_exchange="", dead_letter_routing_key="dead")
        with Consumer(vhost, "worker", "q"):
            wait_until("the worker has caught up", lambda: cluster.api("GET", "queues/new/q").get("messages") == 0)
        scene.fill("q", 30)
        comes_first(cluster, "a dead consumer of a queue with a TTL", "QUEUE-NO-CONSUMER", "new/q")


@pytest.mark.parametrize("kind", TROUBLES, ids=lambda kind: kind.__name__)
def test_a_new_trouble_comes_first(cluster, cron, kind):
    with Vhost(cluster, "new") as vhost, contextlib.ExitStack() as stack:
        scene = kind(vhost, random.Random(kind.__name__))
        stack.callback(scene.stop)
        scene.start()
        words = [kind.code, *["new"] * (kind.code != "LOGINS-FAILING")]
        comes_first(cluster, kind.__name__, *words, options=" --logs" * (kind.code == "CLIENTS-REFUSED"))
        cron.mails(kind.code)


def test_cron_is_quiet_through_deploys_and_after_a_rolling_restart(cluster, life, cron, pytestconfig):
    cron.stays_quiet(life, pytestconfig.option.minutes)
    cluster.rmqha("cluster rolling-restart --yes", exits=0)
    wait_until("the workers are back", life.is_served)
    assert all("NODE-RESTARTED" in line for line in cron.run().out.splitlines() if line.startswith("new: "))
    cron.run()  # the restarts are resolved
    cron.stays_quiet(life, pytestconfig.option.minutes)


def test_cron_reports_dead_letters_that_begin_to_grow(life, cron):
    with Publisher(life.vhosts["shop"], "failing", "", [lived_in.DEAD_LETTERS], 1):
        cron.mails("QUEUE-NO-CONSUMER", lived_in.DEAD_LETTERS, "the baseline allows 212")
