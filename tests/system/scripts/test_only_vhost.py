"""--only-vhost, and only_vhost in a context, for an administrator."""
import os

import pytest

from lab.wait import wait_until
from system.scripts.queues import fill

FILES = """
vhosts = ["%s", "%s"]
queues = []
policies = []
"""


@pytest.fixture
def limited(cluster, vhost, other):
    """rmqha with a context that is limited to `vhost`. Both vhosts have a deep queue, a doubtful policy and a client."""
    other.create()
    for one in (vhost, other):
        fill(one, "deep", 30)
        cluster.api("PUT", f"policies/{one.path}/p", {"pattern": "^deep", "definition": {"dead-letter-exchange": "none"}})
    wait_until("the statistics have all", lambda: len(cluster.api("GET", "connections")) == 2 and sum(
        one.get("messages", 0) for one in cluster.api("GET", "queues") if one["name"] == "deep") == 60)
    cluster.program(f"context set limited user=rmqha only_vhost={vhost.name}", f"node={cluster.address()}",
                    f"password_file={cluster.password_file}")
    return cluster.program.using("--context", "limited")


def test_commands_that_read(cluster, vhost, other, limited):
    for line in ("monitor status --queue-backlog-max 10", "monitor check --queue-backlog-max 10", "monitor audit",
                 "monitor record --count 1", "client list", "queue list --all-vhosts", "policy list --all-vhosts",
                 "queue migrate --all-vhosts --plan --in-place", "policy lint --all-vhosts", "policy export --all-vhosts",
                 "setup list queues", "setup export"):
        def run(rmqha, *words, line=line):
            return rmqha(line, "--format", "json", *words, exits=(0, 1, 2, 3))

        assert other.name in run(cluster.rmqha).out
        for said in (run(limited), run(cluster.rmqha, "--only-vhost", vhost.name)):
            assert f'{vhost.name}' in said.out and other.name not in said, line
        assert "no such vhost" in run(cluster.rmqha, "--only-vhost", "shpo"), line


def test_commands_that_change(cluster, vhost, other, limited):
    before = other.definitions()
    for command in ("policy", "setup"):
        files = FILES % (vhost.name, other.name)
        files = files.replace("queues = []", "") if command == "policy" else files
        assert "leaving out" in limited(command, "apply", "-", "--prune", "--yes", "--accept=dead-letter-exchange",
                                        stdin=files).err
    assert not vhost.queue_types() and not cluster.api("GET", f"policies/{vhost.path}") and other.definitions() == before
    limited("setup apply - --to-vhost", other.name, stdin="queues = []", exits=77)
    limited("setup delete vhost --yes", other.name, exits=77)
    limited("setup set user rmqha tags=", exits=77)
    limited(f"setup set shovel s src-uri=amqp:///{other.path} src-queue=deep dest-uri=amqp:///{vhost.path} dest-queue=q",
            exits=77)
    limited("queue purge deep --yes", env=os.environ | {"RMQHA_ONLY_VHOST": other.name}, exits=77)
    other.client.subscribe("deep", 1)
    wait_until("its consumer is listed", lambda: other.name in limited("client list --queue deep --vhost", other.name).out)
    limited("queue rebalance --yes", exits=77)
    assert f'1 to vhost "{other.name}"' in cluster.rmqha("client close --of-user rmqha --dry-run").out
    assert f'closed 1 connection to vhost "{vhost.name}"' in limited("client close --of-user rmqha --yes").out
    assert other.client.ready("deep") == 29
    vhost.forget_client()


def test_a_narrow_audit_keeps_the_baseline_of_other_vhosts(cluster, vhost, other, limited, tmp_path):
    baseline = tmp_path / "baseline.toml"
    for rmqha in (cluster.rmqha, limited):
        rmqha("monitor audit --write-baseline", baseline, exits=(0, 1, 3))
        assert other.name in baseline.read_text()
