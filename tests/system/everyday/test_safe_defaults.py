"""The obvious `setup`, `policy` and `queue declare` commands give the safe result, or refuse."""
import pytest

from lab.cluster import Cluster

pytestmark = pytest.mark.main


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "defaults", version) as made:
        yield made


def test_a_new_queue_is_replicated_and_an_existing_one_is_kept(vhost):
    vhost.client.declare("old", {})
    file = 'queues = ["old", "new", { name = "ranked", arguments = { x-max-priority = 5 } }]'
    assert "x-max-priority" in vhost.rmqha("setup apply - --replace", stdin=file).err
    vhost.rmqha("setup set queue single")
    assert vhost.queue_types() == {"old": "classic", "new": "quorum", "ranked": "classic", "single": "quorum"}
    assert "nothing to change" in vhost.rmqha("setup plan -", stdin=file)
