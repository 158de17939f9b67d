"""Finds the ways in which rmqha's changing commands lose or alter messages.

Each seed builds a random topology twice, gives both twins the same traffic, and runs a random command on one.
Afterwards both must deliver the same messages and accept the same declares, unless rmqha refused, or named that very
difference; comparison.py says what each key allows. A message may be lost only by what the command is for, or after
--accept: naming it is not enough. They are compared when the delays have run out, and the links have passed
on their backlog. Each seed also runs a command that moves messages, and disturbs it. The moment of a kill, and what is
in flight then, varies from run to run.
"""
import contextlib
import functools
import random
from types import SimpleNamespace

import pytest

from lab.cluster import Cluster, series
from lab.parallel import side_by_side
from lab.random_topology import federation, impatient, rascal, symfony
from lab.witness import QUORUM, Vhost
from oracles.twin import changes, moves, waiting
from oracles.twin.disturbances import Close, Hold, Rival, Timeout
from oracles.twin.trial import Trial

UPGRADE = {moves.migrate_elsewhere: 10, moves.move: 3, moves.copy: 2, changes.restore: 4, waiting.migrate_past_delay: 2}
IN_PLACE = {moves.migrate_in_place: 10, moves.migrate_elsewhere: 4, moves.move: 3, moves.copy: 2,
            moves.move_to_origin: 2,
            changes.policy: 3, changes.delete: 1, changes.prune: 2, changes.replace: 2,
            moves.inspect: 1, moves.retry: 2, moves.dump_and_load: 2,
            waiting.cut_route: 3, waiting.restart_link: 3, waiting.move_slowly: 3, waiting.migrate_past_delay: 3}
# One of these joins the topology. A link cannot follow to another vhost.
NEEDS = {waiting.cut_route: [rascal], waiting.restart_link: [federation], waiting.move_slowly: [symfony],
         waiting.migrate_past_delay: [rascal, symfony],
         **dict.fromkeys((changes.policy, changes.delete, moves.migrate_in_place), [federation, None, None])}
SCENARIOS = {scenario.__name__: scenario for scenario in (*UPGRADE, *IN_PLACE, changes.nothing)}
# The seeds take these in turn.
DISTURBED = [(moves.copy_reports, Timeout), (moves.copy, Close), (moves.migrate_in_place, Rival), (moves.move, Hold),
             (moves.move, Close), (moves.dump_and_load, Rival), (moves.migrate_in_place, Close), (moves.move_reports, Timeout),
             (moves.copy, Hold), (moves.move, Rival), (moves.dump_and_load, Hold), (moves.migrate_elsewhere, Close),
             (moves.dump_and_load, Close), (moves.migrate_elsewhere, Rival)]
SEEDS_AT_ONCE = 6
ORDINARY_CASES, MOST_REFUSED = 10, 2


def pytest_generate_tests(metafunc):
    """In place on each version, and from the oldest to the newest."""
    versions = metafunc.config.option.brokers
    ways = [(one,) for one in versions] + [(versions[0], versions[-1])] * (len(versions) > 1)
    metafunc.parametrize("way", ways, ids="-to-".join, scope="module")


def is_relaxed(cluster):
    """Whether a quorum queue may be declared again as a classic one."""
    with Vhost(cluster, "relaxed") as vhost:
        vhost.client.declare("q", QUORUM)
        return vhost.client.declare("q", {"x-queue-type": "classic"}) is None


def run_seed(options, seed):
    chance = random.Random(f"scenario {options.mode} {seed}")
    weights = UPGRADE if options.target else IN_PLACE
    scenario = SCENARIOS[options.scenario] if options.scenario else chance.choices(list(weights), list(weights.values()))[0]
    needed = chance.choice(NEEDS.get(scenario, [None]))
    return Trial(options, seed, [needed] if needed else []).run(scenario)


def run_disturbed_seed(options, seed):
    scenario, disturbance = DISTURBED[(seed - 1) % len(DISTURBED)]
    return Trial(options, seed, [impatient] * (disturbance is Timeout), disturbance).run(scenario)


@pytest.fixture(scope="module")
def cluster_of(program, pytestconfig):
    """One cluster for each version, started when it is first asked for."""
    with contextlib.ExitStack() as stack:
        @functools.cache
        def start(version):
            cluster = Cluster.up(program, f"twin-{version}", version, nodes=3, plugins=["rabbitmq_federation_management"])
            cluster.relaxed = is_relaxed(cluster if pytestconfig.option.keep else stack.enter_context(cluster))
            return cluster
        yield start


@pytest.fixture(scope="module")
def options(cluster_of, pytestconfig, way):
    given = pytestconfig.option
    if series(way[0]) < (3, 12):
        pytest.skip("its topologies have policies for one type of queue, which need RabbitMQ 3.12")
    if given.scenario == "restore" and len(way) == 1:
        pytest.skip("restore needs two versions")
    return SimpleNamespace(source=cluster_of(way[0]), target=cluster_of(way[1]) if way[1:] else None, mode=" to ".join(way),
                           scenario=given.scenario, keep=given.keep)


def run_seeds(options, seeds):
    return side_by_side(run_seed, [(options, seed) for seed in seeds], SEEDS_AT_ONCE)


@pytest.fixture(scope="module")
def reports(options, pytestconfig):
    return dict(zip(pytestconfig.option.seeds, run_seeds(options, pytestconfig.option.seeds)))


@pytest.fixture(scope="module")
def disturbed_reports(options, pytestconfig):
    seeds = [] if options.target else pytestconfig.option.seeds
    # Before RabbitMQ 4.3, channels look for a consumer timeout once a minute.
    options.source.ctl("rabbitmqctl", "eval", "rpc:multicall(application, set_env, [rabbit, channel_tick_interval, 500]).")
    return dict(zip(seeds, side_by_side(run_disturbed_seed, [(options, seed) for seed in seeds], SEEDS_AT_ONCE)))


def check(report):
    print(*report.log, f"{report.kind}; refused: {report.refusals}; {report.allowed} named differences", sep="\n")
    assert not report.findings, "\n".join(f"{one.aspect}: {one.text}" for one in report.findings[:20])


@pytest.mark.main
def test_seed(reports, seed):
    check(reports[seed])


def test_disturbed_seed(disturbed_reports, seed):
    if not disturbed_reports:
        pytest.skip("the commands are disturbed within one cluster")
    check(disturbed_reports[seed])


def test_few_ordinary_cases_are_refused(options):
    """Only its run shows whether a case is ordinary. The seeds are its own, and the same in every run."""
    ordinary = []
    for first in range(1001, 1100, SEEDS_AT_ONCE):
        if len(ordinary) < ORDINARY_CASES:
            ordinary += [report for report in run_seeds(options, range(first, first + SEEDS_AT_ONCE)) if report.ordinary]
    assert len(ordinary) >= ORDINARY_CASES
    refused = {report.seed: report.refusals for report in ordinary[:ORDINARY_CASES] if report.refusals}
    assert len(refused) <= MOST_REFUSED, refused
