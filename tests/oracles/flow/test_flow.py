"""Each seed chooses two faults that stop messages, and two harmless scenes. See system/flow/rounds.py."""
import random

import pytest

from lab.cluster import Cluster
from system.flow import rounds, scenes

SEEDS_AT_ONCE = 4


def scenes_of(seed):
    chance = random.Random(seed)
    faults = [one for one in scenes.FAULTS if one is not scenes.DroppedAtLimit or seed % SEEDS_AT_ONCE == 0]
    return [(seed, kind) for kind in chance.sample(faults, 2) + chance.sample(scenes.HARMLESS, 2)]


@pytest.fixture(scope="module")
def failures(program, version, pytestconfig, tmp_path_factory):
    plans = {}
    for seed in pytestconfig.option.seeds:
        plans.setdefault((seed - 1) // SEEDS_AT_ONCE, []).extend(scenes_of(seed))
    with Cluster.up(program, "flow", version, plugins=rounds.PLUGINS) as cluster:
        return [one for plan in plans.values() for one in rounds.play(cluster, tmp_path_factory.mktemp("flow"), plan)]


def test_seed(failures, seed):
    found = [text for of_seed, text in failures if of_seed == seed]
    assert not found, "\n".join(found)
