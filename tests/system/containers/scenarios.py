"""What operators do with a cluster in containers or pods. test_containers.py runs this module in the sandbox."""
import os
import re
import shlex
import subprocess
from pathlib import Path
from unittest import mock

import pytest

from lab.containers import engines
from lab.page import read_page
from lab.program import ROOT, run
from lab.wait import wait_until
from lab.witness import take_all
from system.containers.deployments import Compose, StatefulSet, rmqha
from system.containers.engine import SERIES, start_engine

NOT_YET = (AssertionError, OSError)
docker, kubernetes = pytest.mark.docker, pytest.mark.kubernetes  # only there


@pytest.fixture(scope="module")
def deployment():
    work, monitor = start_engine()
    cluster = (Compose if os.environ["PLATFORM"] == "docker" else StatefulSet)(work, SERIES, monitor)
    cluster.deploy()
    cluster.fill_queue()
    cluster.await_health()
    return cluster


@pytest.fixture
def cluster(deployment, request):
    """Each scenario begins and ends with a healthy cluster that has all its messages."""
    failures = request.session.testsfailed
    yield deployment
    for node in deployment.nodes if request.session.testsfailed > failures else ():
        with open(deployment.work / f"{request.node.name}.{node}.log", "wb") as file:
            deployment.save_log(node, file)
    deployment.await_health()
    deployment.require_messages()


def expect(pattern, text):
    assert re.search(pattern, text, re.DOTALL), text


def runs_of(cluster):
    return [cluster.run_of(node) for node in cluster.nodes]


def refused(cluster, pattern, *words, exits=1):
    """The command fails for that reason, and has restarted no node."""
    before = runs_of(cluster)
    expect(pattern, rmqha(*words, exits=exits))
    assert runs_of(cluster) == before, f"rmqha {' '.join(words)} has restarted a node"


def test_monitor(cluster):
    """It can log in, and may see all that it checks."""
    def sees_all():
        metrics = cluster.monitor_metrics()
        return 'code="QUEUE-NO-CONSUMER"' in metrics and 'severity="UNKNOWN"' not in metrics

    wait_until("the monitor", sees_all, 120, ignoring=NOT_YET)


def test_init_again(cluster):
    """The context that was set after the first run stays."""
    expect(r"rmqha.toml +unchanged", rmqha(*cluster.init, "--force", "--dry-run"))
    expect(r"\ncontext = ", Path("rmqha.toml").read_text())


def test_drain(cluster):
    first, second, _ = cluster.nodes
    rmqha("cluster drain", second)
    rmqha("failover can-stop", first, exits=1)
    rmqha("cluster revive", second)


@kubernetes
def test_evict_drained(cluster):
    """The preStop hook does not wait for the replicas that the drain has stopped."""
    rmqha("cluster drain rabbitmq-1")
    engines.delete_pods("mq", "rabbitmq-1", seconds=180)


def test_rolling_restart(cluster):
    before = runs_of(cluster)
    rmqha("cluster rolling-restart --yes")
    assert not set(before) & set(runs_of(cluster)), "a node was not restarted"


@kubernetes
def test_rolling_upgrade(cluster):
    refused(cluster, "Set an image", "cluster rolling-upgrade --to 4.3 --hook true --yes", exits=(1, 64))


@docker
def test_other_cluster(cluster):
    """Containers with nodes of the same names, as in staging and production."""
    image = cluster.inspect("rabbitmq-1")["Config"]["Image"]
    run(["docker", "run", "--detach", "--name", "other-rabbitmq-1", "--hostname", "rabbitmq-1", "--network", "none",
        "--add-host", "rabbitmq-1:127.0.0.1", image])
    wait_until("the other node", lambda: "Server startup complete" in run("docker logs other-rabbitmq-1"))
    started = cluster.run_of("other-rabbitmq-1")
    for command in ("failover drill --on rabbitmq-1", "cluster drain rabbitmq-1", "failover recover rabbitmq-1"):
        refused(cluster, "container runs a node of another cluster", command, "--runner-container", "other-{host}", "--yes")
    assert cluster.run_of("other-rabbitmq-1") == started, "the other cluster's node was restarted"
    run("docker rm --force --volumes other-rabbitmq-1")


@kubernetes
def test_other_context(cluster):
    """kubectl is set to another cluster, which does not answer. rmqha stays with its own."""
    run("kubectl config set-cluster other --server https://127.0.0.1:1 && "
        "kubectl config set-context other --cluster other --user tester && kubectl config use-context other")
    try:
        rmqha("cluster revive rabbitmq-0")
        refused(cluster, "cannot confirm", "failover drill --runner-context other --yes")
    finally:
        run(["kubectl", "config", "use-context", engines.CONTEXT])


@docker
def test_drill(cluster):
    rmqha("failover drill --fault kill,pause,restart --rate 10 --hold 2s --yes")


@kubernetes
def test_drill_all(cluster):
    refused(cluster, "cannot pause", "failover drill --fault kill,pause --yes", exits=64)
    expect("leaving out the fault pause", rmqha("failover drill --fault all --rate 10 --hold 2s --yes"))


def test_diagnose(cluster):
    """All nodes are killed at once, so no other node has seen it."""
    before = runs_of(cluster)
    for node in cluster.nodes:
        cluster.crash(node)
    wait_until("new containers", lambda: not set(before) & set(runs_of(cluster)), ignoring=NOT_YET)
    cluster.await_health()
    expect("NODE-DIED", rmqha("failover diagnose --since 5m", exits=1))


@docker
def test_recover_stopped(cluster):
    run("docker stop rabbitmq-2")
    rmqha("failover recover rabbitmq-2")


def begin_crash_loop(cluster, node, restarts):
    before = restarts()
    cluster.corrupt(node)
    cluster.crash(node)
    wait_until("a crash loop", lambda: restarts() >= before + 2, ignoring=NOT_YET)


@docker
def test_recover_corrupt(cluster):
    begin_crash_loop(cluster, "rabbitmq-3", lambda: cluster.inspect("rabbitmq-3")["RestartCount"])
    expect("cannot read its data.*--volumes-from", rmqha("failover recover rabbitmq-3 --dry-run", exits=(0, 1)))
    rmqha("failover recover rabbitmq-3 --yes")
    assert list(cluster.data_of("rabbitmq-3").parent.glob("rabbit@rabbitmq-3.2*/coordination")), "its old data was not kept"


@kubernetes
def test_recover_by_new_volume(cluster):
    """The remedy is typed as it is printed."""
    begin_crash_loop(cluster, "rabbitmq-2",
                     lambda: cluster.get("pod", "rabbitmq-2")["status"]["containerStatuses"][0]["restartCount"])
    said = rmqha("failover recover rabbitmq-2 --yes", exits=1)
    expect("cannot read its data.*delete pvc data-rabbitmq-2", said)
    for line in re.findall(r"^  (kubectl .*)$", said, re.MULTILINE):  # the steps that it has taken are indented further
        run(line, timeout=300)
    rmqha("failover recover rabbitmq-2 --yes")


def from_outside(cluster):
    """Without the context of `cluster init`."""
    return mock.patch.dict(os.environ, {"XDG_CONFIG_HOME": str(cluster.work / "outside"), "RMQHA_CONFIG": ""})


def test_import_as_printed(cluster):
    """The blocks of the guide for this platform."""
    platform = cluster.target[0].replace("compose", "docker")
    before = runs_of(cluster)
    with from_outside(cluster):
        for command in read_page((ROOT / "docs/reaching-your-cluster.md").read_text(), platform)[0]:
            output = rmqha("", *shlex.split(command.text, comments=True)[1:], exits=command.exit_code, stderr=subprocess.STDOUT)
            assert command.missing_line(output) is None
    assert cluster.password() not in (cluster.work / "outside/rmqha/config.toml").read_text()
    assert platform != "kubernetes" or not set(before) & set(runs_of(cluster)), "a node was not restarted"
    run(["pgrep", "-af", "port-forward"], exits=1)


@kubernetes
def test_forwards_follow_their_pods(cluster):
    with from_outside(cluster):
        rmqha("context import kubernetes")
        rmqha("queue declare numbers")
        publisher = rmqha.start("publish -r numbers --lines --strategy in_order")
        channel = cluster.channel()
        with channel.connection:
            publisher.stdin.writelines(f"{number}\n" for number in range(100))
            wait_until("they arrive", lambda: channel.queue_declare("numbers", passive=True).method.message_count == 100)
        rmqha("cluster drain rabbitmq-0")
        expect("draining", rmqha("monitor status", exits=(0, 1, 3)))
        engines.delete_pods("mq", "rabbitmq-0", seconds=180)
        expect("NODE-(DOWN|UNREACHABLE) rabbit@rabbitmq-0", rmqha("monitor status", exits=1))
        publisher.stdin.writelines(f"{number}\n" for number in range(100, 200))
        publisher.finish()
        cluster.await_health()
        channel = cluster.channel()
        with channel.connection:
            found = {body for _, _, body in take_all(channel, "numbers")}
            channel.queue_delete("numbers")
        assert len(found) == 200


@docker
def test_compose_without_hostname(cluster, tmp_path, monkeypatch):
    """A new container is a new node. The remedy is followed as it is printed."""
    def bring_up(**more):
        service = {"image": f"rabbitmq:{SERIES}-management", "pull_policy": "never", "volumes": ["data:/var/lib/rabbitmq"],
                   "ports": ["5772:5672", "15772:15672"], "ulimits": {"nofile": min(65536, engines.OPEN_FILES)}}
        engines.write_yaml(Path("compose.yaml"), {"name": "plain", "services": {"mq": service | more}, "volumes": {"data": {}}})
        run("docker compose down && docker compose up -d")
        wait_until("the node", lambda: "startup complete" in run("docker compose logs"))

    monkeypatch.chdir(tmp_path)
    with from_outside(cluster):
        bring_up()
        rmqha("context import docker plain")
        plain = rmqha.using("--context", "plain")
        plain("queue declare orders")
        plain("publish -r orders kept")
        expect("AUDIT-CONTAINER-HOST-NAME", plain("monitor audit", exits=1))
        bring_up()
        assert "orders" not in plain("queue list").out
        name = re.search(r'NODE-RENAMED.*?"hostname: (\w+)"', plain("failover diagnose", exits=1).flat)[1]
        for command in ("monitor status", "failover detect", "failover recover --cluster"):
            expect(f"hostname: {name}", plain(command, exits=1).flat)
        expect(f"hostname: {name}", rmqha("context import docker plain --dry-run").flat)
        bring_up(hostname=name)
        assert plain("consume orders --count 1").out == "kept\n"
        assert not [one for one in plain.json("monitor audit", exits=1)["findings"] if "CONTAINER" in one["code"]]
        run("docker compose down --volumes")


@docker
def test_unhealthy_container(cluster, tmp_path, monkeypatch):
    run(["docker", "run", "--detach", "--name", "lone", "--hostname", "lone", "--memory", "384m", "-p", "5772:5672",
         "-p", "15772:15672", "--health-cmd", "curl -f localhost:15672", "--health-interval", "1s",
         f"rabbitmq:{SERIES}-management"])
    monkeypatch.chdir(tmp_path)
    with from_outside(cluster):
        wait_until("the node", lambda: "startup complete" in run("docker logs lone"))
        rmqha("context import docker lone")
        lone = rmqha.using("--context", "lone")
        expect(r"unhealthy: its health check \(curl\) last failed with: .*not found", lone("monitor check nodes", exits=1).flat)
        expect("container's limit of 384", lone("monitor check memory --memory-usage-max 10", exits=1).flat)
        lone("failover recover --cluster")  # it is the check that is wrong
    run("docker rm --force --volumes lone")
