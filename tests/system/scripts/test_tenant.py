"""One vhost on somebody else's broker."""
import uuid

import pytest

from lab.cluster import Cluster
from lab.hosted import PROVIDER_CONF, HostedVhost

POLICIES = 'policies = [{ name = "limit", pattern = "^orders$", definition = { max-length = 1000 } }]\n'


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "hosted", version, plugins=["rabbitmq_shovel_management"], conf=PROVIDER_CONF) as made:
        yield made


@pytest.fixture
def vhost(cluster):
    with HostedVhost(cluster, f"shop-{uuid.uuid4().hex[:8]}") as made:
        yield made


@pytest.mark.parametrize("command", ["policy", "setup"])
def test_the_providers_policy_is_not_pruned(cluster, vhost, command):
    administrator = cluster.rmqha.using("--vhost", vhost.name)
    for rmqha in [administrator] + [vhost.rmqha] * (command == "policy"):
        assert 'keeping operator policy "provider"' in rmqha(command, "apply", "-", "--prune", "--yes", stdin=POLICIES).err
        rmqha(command, "plan", "-", "--prune", stdin=POLICIES)
    changed = administrator("policy export").out.replace("8000000", "5").replace("1000", "2000")
    assert "allows no changes" in administrator(command, "apply", "-", "--yes", stdin=changed, exits=3).flat
    assert cluster.api("GET", f"policies/{vhost.path}/limit")["definition"] == {"max-length": 2000}
