"""After any command that exits 0, a real application finishes the work that it had accepted, and new work too.

Each seed takes an application with work under way, and runs a random command on its queues, sometimes killed and run
again. The operator does only what rmqha has printed: a refusal whose remedy does not lead to success is a finding.
"""
import contextlib
import functools
import io
import random
import tempfile
import traceback
from pathlib import Path

import pytest

from lab.applications import PLUGINS, Celery, Mqtt, OsloMessaging, Rascal, Symfony
from lab.cluster import Cluster
from lab.parallel import side_by_side
from lab.program import ROOT
from lab.witness import Vhost
from oracles.applications import scenarios
from oracles.applications.trial import Trial

APPLICATIONS = [(Celery, {}), (Celery, {"topic": True}), (OsloMessaging, {}), (Symfony, {}), (Rascal, {}), (Mqtt, {})]
IN_PLACE = [scenarios.move_and_back, scenarios.retry, scenarios.save_and_load, scenarios.migrate_in_place,
            scenarios.migrate_elsewhere, scenarios.migrate_and_roll_back, scenarios.backup_and_restore, scenarios.set_limits,
            scenarios.cut_routes, scenarios.export_and_prune]
UPGRADE = [scenarios.migrate_elsewhere, scenarios.migrate_and_roll_back, scenarios.move_over, scenarios.backup_and_restore]
SEEDS_AT_ONCE = 4


def pytest_generate_tests(metafunc):
    """On each version, and from the oldest to the newest."""
    versions = metafunc.config.option.brokers
    ways = [(one,) for one in versions] + [(versions[0], versions[-1])] * (len(versions) > 1)
    metafunc.parametrize("way", ways, ids="-to-".join, scope="module")


@pytest.fixture(scope="module")
def cluster_of(program):
    with contextlib.ExitStack() as stack:
        yield functools.cache(lambda version: stack.enter_context(
            Cluster.up(program, f"work-{version}", version, plugins=PLUGINS[:1])))


def run_trial(source, target, name, choose):
    """Returns the log if the trial fails."""
    chance = random.Random(name)
    (kind, options), scenario = choose(chance)
    with contextlib.redirect_stdout(io.StringIO()) as log:
        print(kind.__name__, options, scenario.__name__)
        try:
            with tempfile.TemporaryDirectory() as folder, Vhost(source, name) as vhost, Vhost(target, f"{name}-new") as new, \
                    kind(vhost, folder, **options) as application:
                Trial(application, new, Path(folder), chance).run(scenario)
        except Exception:
            return log.getvalue() + traceback.format_exc()
    return None


def draw(is_upgrade, chance):
    scenario = chance.choice(UPGRADE if is_upgrade else IN_PLACE)
    sessions_stay = scenario in UPGRADE
    return chance.choice(APPLICATIONS[:-1] if sessions_stay else APPLICATIONS), scenario


@pytest.fixture(scope="module")
def failures(cluster_of, pytestconfig, way):
    seeds = pytestconfig.option.seeds
    trials = [(cluster_of(way[0]), cluster_of(way[-1]), f"work-{seed}-{'-'.join(way)}", functools.partial(draw, len(way) > 1))
              for seed in seeds]
    return dict(zip(seeds, side_by_side(run_trial, trials, SEEDS_AT_ONCE)))


def test_seed(failures, seed):
    if failures[seed]:
        pytest.fail(failures[seed], pytrace=False)


@pytest.mark.parametrize("kind, settings", [(Celery, ["worker_prefetch_multiplier = 0", "x-queue-type"]),
                                            (OsloMessaging, ["rabbit_quorum_queue = true"])])
def test_the_way_of_the_guide(cluster_of, way, kind, settings):
    guide = (ROOT / "docs/migrate-to-quorum-queues.md").read_text()
    assert all(setting in guide for setting in settings)
    if failure := run_trial(cluster_of(way[0]), cluster_of(way[-1]), f"guide-{kind.__name__}",
                            lambda _: ((kind, {}), scenarios.migrate_elsewhere)):
        pytest.fail(failure, pytrace=False)
