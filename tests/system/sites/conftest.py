"""The two sites, which each file of tests starts for itself."""
import pytest

from system.sites.scene import Scene


@pytest.fixture(scope="module")
def pair(program, pytestconfig):
    with Scene.started(program, pytestconfig.option) as started:
        yield started


@pytest.fixture
def scene(pair, cleanup):
    pair.prepare(cleanup)
    return pair
