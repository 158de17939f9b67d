"""Helm releases with late probes, little memory, a log in a file or no cluster. test_containers.py runs this module."""
import contextlib
import os
import re
import socket
import tarfile
import threading
from pathlib import Path

import pytest

from lab.containers.images import MONITOR
from lab.page import File, read_page
from lab.program import ANY, ROOT, run
from lab.wait import wait_until
from lab.witness import Broker
from system.containers.charts import Chart, LikeBitnami, LikeCloudPirates, LikeGroundhog
from system.containers.deployments import rmqha
from system.containers.engine import start_engine
from system.containers.incidents import home, mend  # noqa: F401 (home is a fixture)
from system.containers.shapes import Publisher, run_rmqha_as_account
from system.dry_run.cases import CASES

LIMIT = 384 << 20


@pytest.fixture(scope="module", autouse=True)
def work():
    run_rmqha_as_account(start_engine(with_mnesia=True)[0])


@contextlib.contextmanager
def imported(release):
    with release:
        login = []
        if release.login_in != "Secret":
            Path("password").write_text(release.password)
            Path("password").chmod(0o600)
            login = ["--user", "admin", "--password-file", Path("password").resolve()]
        wait_until("the import", lambda: rmqha("context import kubernetes -n", release.space, *login, exits=ANY).code == 0)
        yield release


def statuses(release):
    return [pod["status"]["containerStatuses"][0] for pod in release.get("pods")["items"]]


@contextlib.contextmanager
def counting_pods(release):
    """Yields a list, which grows by the number of ready pods that accept a connection, again and again."""
    def accepts(address):
        with socket.socket() as connection:
            connection.settimeout(5)
            return connection.connect_ex((address, 5672)) == 0

    def count():
        while not ending.wait(0.5):
            counts.append(sum(map(accepts, release.endpoints())))

    counts, ending = [], threading.Event()
    (counter := threading.Thread(target=count, daemon=True)).start()
    yield counts
    assert counter.is_alive()
    ending.set()


def test_late_probe_and_log_in_a_file():
    with imported(LikeGroundhog(discovery=True, policy="Parallel")) as release, Publisher(release) as publisher:
        assert "not read" not in rmqha("failover diagnose", exits=(0, 1, 3)).flat
        rmqha("monitor bundle b.tar.gz")
        with tarfile.open("b.tar.gz") as bundle:
            logs = [bundle.extractfile(file).read() for file in bundle if file.name.endswith(".log")]
        assert [b"Server startup complete" in log for log in logs] == [True] * 3
        assert "nothing to do" in rmqha("failover recover --cluster --dry-run").flat

        before = {one["containerID"] for one in statuses(release)}
        with counting_pods(release) as counts:
            rmqha("cluster rolling-restart --yes")
        assert min(counts) == 2
        assert [one["ready"] and one["containerID"] not in before for one in statuses(release)] == [True] * 3

        release.lose_volumes(2)
        rmqha("failover recover --cluster --yes")
        assert [one["ready"] for one in statuses(release)] == [True] * 3
        assert publisher.lost() == set()


def test_pod_that_is_not_ready():
    probe = {"exec": {"command": ["sh", "-c", "test ! -e /tmp/off || { echo switched off; exit 1; }"]},
             "initialDelaySeconds": 30, "periodSeconds": 2}
    with imported(Chart(policy="Parallel", readiness=probe)) as release, Publisher(release) as publisher:
        release.kubectl("exec mq-0 -- touch /tmp/off")
        cause = "pod mq-0 is not ready: its readiness probe (test) last failed with: switched off"
        wait_until("status names the cause", lambda: cause in rmqha("monitor status", exits=ANY).flat)
        for command, code in (("monitor status", 1), ("monitor check nodes", 2), ("failover detect", 1), ("failover diagnose", 1),
                              ("failover can-stop mq-1", 1), ("failover recover --cluster --dry-run", 1),
                              ("failover drill --yes", 69), ("cluster rolling-restart --only mq-1 --yes", 1)):
            assert cause in rmqha(command, exits=code).flat
        rmqha("failover can-stop mq-0")
        for command in ("cluster rolling-restart --only mq-0 --anew", "failover drill --fault restart --rate 10 --hold 1s"):
            rmqha(command, "--yes")
            assert [one["ready"] for one in statuses(release)] == [True] * 3

        release.kubectl("""patch service mq -p '{"spec": {"selector": {"statefulset.kubernetes.io/pod-name": "mq-2"}}}'""")
        for command in ("monitor check nodes", "failover can-stop mq-2"):
            assert "Service mq selects only pod mq-2" in rmqha(command, exits=1).flat
        assert "clients cannot reach all pods" in mend(release, publisher)
        assert publisher.lost() == set()


def fill(release, status):
    """Returns a connection whose open transaction holds the pod at 85 % of its limit."""
    group = next(Path("/sys/fs/cgroup/memory").rglob(status["containerStatuses"][0]["containerID"].partition("://")[2]))

    def used():
        figures = dict(map(str.split, (group / "memory.stat").read_text().splitlines()))
        return int(figures["total_rss"]) + int(figures["total_shmem"])

    channel = Broker(status["podIP"], "admin", release.password).connect().channel()
    channel.tx_select()
    while used() < 0.85 * LIMIT:
        channel.basic_publish("amq.direct", "nowhere", os.urandom(1 << 20))
        channel.basic_qos()
    return channel.connection


def reading_commands():
    """Those that only read or write files, and the dry runs of those that would work on the nodes' hosts."""
    to_files = re.compile(r"monitor |setup (export|backup)|queue (inspect|dump)")
    on_hosts = re.compile(r"failover |queue (repair|rebalance)|cluster (drain|revive|rolling-restart|forget|enable-flags)")
    for case in CASES:
        line = re.sub(r" --(context|zone|alertmanager) \S+", "", case.line)
        line = line.format(series="4.2", free_port=15693, data="", vhost="")
        line = line.replace(" rabbit4", " rabbit2").replace(" rabbit", " mq-").replace("mq-3", "mq-2").replace(" three", " mq")
        if case.kind == "reads" or (case.kind == "plans" and to_files.match(line)):
            yield case, line + " --yes" * line.startswith(("queue", "setup export"))
        elif case.kind == "plans" and on_hosts.match(line):
            yield case, line + " --dry-run"


def set_up_standby(release, standby):
    """Returns the options that name the two sites."""
    Path("standby").write_text(standby.password)
    Path("standby").chmod(0o600)
    rmqha(f"context set west node={standby.endpoints()[0]} user=admin password_file={Path('standby').resolve()}")
    rmqha("context use mq")
    sites = "--active mq --standby west"
    rmqha(f"site setup {sites} --yes", *(f"--active-uri=amqp://{address}" for address in release.endpoints()))
    return sites


def test_full_pods():
    plugins = "rabbitmq_federation_management"
    with (LikeCloudPirates(replicas=1, plugins=plugins) as standby, imported(LikeBitnami(plugins=plugins)) as release,
          Publisher(release) as publisher):
        for line in ("queue declare lonely", "setup set binding amq.fanout destination=lonely",
                     "policy set limit ^none$ max-length=1", "setup export setup.toml"):
            rmqha(line)
        sites = set_up_standby(release, standby)
        Path("policies.toml").write_text(rmqha("policy export").out)
        fillers = [fill(release, pod["status"]) for pod in release.get("pods")["items"]]
        before = statuses(release)
        wait_until("a warning", lambda: "container's limit of 384" in rmqha("monitor check memory", exits=ANY).flat)

        for case, line in sorted(reading_commands(), key=lambda one: one[0].needs == "record"):
            if case.endless:  # script gives it a terminal
                run(["script", "-qec", f"timeout --foreground 10 rmqha {line}", "/dev/null"], exits=124,
                    env=os.environ | {"TERM": "xterm"})
            else:
                rmqha(line, exits=(0, 1, 2, 3, 69))
        for line in ("monitor bundle --dry-run", "cluster upgrade-check --to 4.2", "failover recover --cluster --dry-run"):
            assert "could get the node killed" in rmqha(line, exits=(1, 3)).flat
        assert "is active" in rmqha(f"site status {sites}", exits=(0, 1, 3)).flat
        assert "lonely" in rmqha(f"site plan {sites}", exits=(0, 1))
        assert "could get the node killed" in rmqha(f"site plan {sites} --extra-bcc ^lonely$", exits=3).flat
        rmqha("context import kubernetes -n", release.space, "--as", "again")
        rmqha(f"site remove {sites} --yes")
        assert "cannot ask for confirmation" in rmqha("cluster drain mq-1", exits=1).flat
        assert "lack of memory" in rmqha("failover recover --cluster --yes", exits=1).flat
        assert statuses(release) == before
        assert all(filler.channel().is_open for filler in fillers)

        with counting_pods(release) as counts:
            assert "lacks the memory for a drain" in rmqha("cluster rolling-restart --yes").flat
        assert min(counts) == 2
        rmqha("monitor check memory")
        assert publisher.lost() == set()


def test_all_pods_restart_on_mnesia():
    """The first pod has stopped first, so it waits for the others. Its volume is where older charts had it."""
    with imported(LikeBitnami()) as release, Publisher(release) as publisher:
        release.kubectl("exec mq-0 -- rabbitmqctl stop_app")
        publisher.await_progress()
        release.delete_pods("--all --grace-period 1")
        assert "OrderedReady" in mend(release, publisher)
        assert publisher.lost() == set()


def test_separate_brokers():
    """The guide's CronJob fails, and the remedy makes one cluster of them."""
    job = next(step.text for step in read_page((ROOT / "docs/kubernetes.md").read_text())[0] if isinstance(step, File))
    with imported(LikeCloudPirates()) as release:
        release.kubectl(f"create secret generic rmqha --from-literal password={release.password}")
        job = job.replace(".shop", f".{release.space}").replace("registry.example.com/rmqha:stable", MONITOR)
        release.kubectl("apply -f -", stdin=job.replace("value: monitor", "value: admin"))
        release.kubectl("create job first --from cronjob/rmqha-check")
        release.kubectl("wait --for condition=Failed job/first --timeout 2m")
        assert "a broker of its own" in release.kubectl("logs job/first").flat
        said = rmqha("monitor status", exits=1).flat
        assert "peer discovery" in said and "network" not in said
        for pod in ("mq-1", "mq-2"):
            rmqha("cluster join", pod, "--to", "mq-0", "--discard-data", "--yes")
        wait_until("one cluster", lambda: rmqha("monitor check nodes partitions views", exits=ANY).code == 0)
