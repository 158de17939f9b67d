import pytest

from lab.cluster import Cluster
from lab.witness import Vhost


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "scripts", version, plugins=["rabbitmq_shovel_management"]) as made:
        yield made


@pytest.fixture
def other(cluster, vhost):
    """A second vhost, which does not exist yet."""
    made = Vhost(cluster, vhost.name + "-other")
    yield made
    made.delete()
