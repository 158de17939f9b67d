"""Incidents in which Kubernetes is the obstacle. test_containers.py runs this module in the sandbox."""
import functools
import os
import re
import subprocess
from pathlib import Path

import pytest

from lab.containers.images import MONITOR
from lab.page import Command, File, read_page
from lab.program import ANY, ROOT, run
from lab.wait import wait_until
from system.containers.charts import Chart
from system.containers.deployments import rmqha
from system.containers.engine import start_engine
from system.containers.shapes import Operator, Publisher, run_rmqha_as_account

PRINTED = re.compile(r"^  ((?:kubectl|rmqha) .*)$|^When nothing there is needed any more: (rmqha .*)$", re.MULTILINE)


@pytest.fixture(scope="module")
def work():
    directory = start_engine()[0]
    run_rmqha_as_account(directory)
    return directory


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path))


@pytest.fixture(params=[Operator, Chart])
def shape(work, request):
    failures = request.session.testsfailed
    with request.param() as made:
        wait_until("the import", lambda: rmqha("context import kubernetes -n", made.space, exits=ANY).code == 0)
        yield made
        for ordinal in range(3) if request.session.testsfailed > failures else ():
            (work / f"{request.node.name}.{ordinal}.log").write_text(made.kubectl(f"logs {made.name}-{ordinal}", exits=ANY))


@pytest.fixture
def publisher(shape):
    with Publisher(shape) as made:
        yield made


def mend(shape, publisher):
    """Pastes what recover prints, and answers yes, until it has recovered. Returns all that it has said."""
    said = ""
    for _ in range(9):
        result = rmqha("failover recover --cluster --yes --deadline 10m", exits=(0, 1))
        assert result.code == 0 or PRINTED.search(result.out), "it prints no remedy"
        said += result
        claims = shape.claims()
        for line in map("".join, PRINTED.findall(result.out if result.code else "")):
            print("$", line, flush=True)
            print(run(line, timeout=900, env=os.environ | {"RMQHA_YES": "true"}), flush=True)
            if " --lost " in line:
                publisher.await_progress()
        assert "delete pvc" in result.out or claims <= shape.claims()
        shape.after_change()
        if result.code == 0:
            break
    assert result.code == 0
    shape.after_recovery(said)
    shape.await_pods()
    for dump in Path().glob("saved-*.dump"):
        rmqha("queue load --yes", dump, "jobs")
    publisher.await_progress()
    rmqha("queue status jobs --wait healthy --deadline 2m")
    assert rmqha("queue list jobs --columns copies --no-headers").out == "3/3\n"
    return said


def test_all_pods_restart(shape, publisher):
    is_ordered = isinstance(shape, Chart)
    assert ("AUDIT-CONTAINER-ORDER" in rmqha("monitor audit", exits=1).out) == is_ordered
    if is_ordered:
        shape.delete_pods("--all")
    else:
        shape.kubectl("delete pod --all --wait=false")  # their hooks wait for each other
    assert ("OrderedReady" in mend(shape, publisher)) == is_ordered
    assert publisher.lost() == set()


def test_scaled_to_one(shape, publisher):
    shape.kubectl(f"scale statefulset {shape.name} --replicas 1")
    wait_until("status names the cause", lambda: "is scaled to 1 replica" in rmqha("monitor status", exits=ANY).flat)
    assert "scale it up" in rmqha("failover detect", exits=1).flat
    assert "POD-BLOCKED" in rmqha("failover diagnose", exits=1).out
    assert "would be healthy" not in rmqha("failover recover --cluster --dry-run", exits=1)
    assert "--lost" not in mend(shape, publisher)
    assert publisher.lost() == set()


def test_one_volume_is_lost(shape, publisher):
    shape.lose_volumes(0)
    assert "--lost" not in mend(shape, publisher)
    assert publisher.lost() == set()


@pytest.mark.parametrize("survivor", [0, 2])
def test_two_volumes_are_lost(shape, publisher, survivor):
    """The survivor may lack the last messages before the loss, and no others."""
    shape.make_follower(survivor)
    replicated = len(publisher.confirmed)
    publisher.await_progress()
    shape.lose_volumes(*{0, 1, 2} - {survivor})
    last = set(publisher.confirmed[replicated:])
    said = mend(shape, publisher)
    assert not re.search(f"delete pvc .*{shape.name}-{survivor}", said)
    lost = publisher.lost()
    print(f"the survivor lacked {len(lost)} of {len(publisher.confirmed)} confirmed messages")
    assert lost <= last


@pytest.mark.parametrize("shape", [Operator], indirect=True)
def test_first_pod_has_begun_a_cluster(shape, publisher):
    """When the others are back, their Khepri leader takes it over, but it keeps its own first entries."""
    with shape.stopped(1, 2):
        shape.lose_volumes(0)
        shape.await_boot(0)
    assert "--lost" not in mend(shape, publisher)
    rmqha("monitor check views")
    assert publisher.lost() == set()


@pytest.mark.parametrize("shape", [Operator], indirect=True)
def test_survivor_in_the_middle_has_restarted(shape, publisher):
    """Its startup probe waits for three nodes, and the others form a cluster without it."""
    replicated = len(publisher.confirmed)
    publisher.await_progress()
    with shape.stopped(1):
        shape.lose_volumes(0, 2)
        last = set(publisher.confirmed[replicated:])
        shape.await_boot(2)
    assert "back empty" not in rmqha("monitor status", exits=ANY).flat
    assert "--lost" in mend(shape, publisher)
    assert publisher.lost() <= last


@pytest.mark.parametrize("shape", [functools.partial(Chart, when_scaled="Delete")], ids=["Chart"], indirect=True)
def test_clients_have_used_the_empty_cluster(shape, publisher):
    """The survivor is down meanwhile, and so lacks what was confirmed between its stop and the loss. When it is back,
    it looks for the queue's leader on an emptied pod, and finds that of the new queue."""
    shape.make_follower(2)
    replicated = len(publisher.confirmed)
    publisher.await_progress()
    with shape.stopped(2):
        shape.lose_volumes(0, 1)
        last = set(publisher.confirmed[replicated:])
        shape.await_boot(1)
        publisher.await_progress()
    assert "rmqha queue dump" in mend(shape, publisher)
    lost = publisher.lost()
    print(f"the survivor lacked {len(lost)} of {len(publisher.confirmed)} confirmed messages")
    assert lost <= last


def test_guide_as_printed(work):
    def scaled_down():
        shape.kubectl("scale statefulset mq --replicas 1")
        shape.kubectl("wait --for delete pod/mq-1 pod/mq-2 --timeout 5m")

    def all_pods_restart():
        shape.await_pods()
        shape.delete_pods("-l app.kubernetes.io/name=mq")
        wait_until("the first pod", lambda: "starting Ra system" in shape.kubectl("logs mq-0", exits=ANY))

    events = {"scaled down": scaled_down, "all pods restart": all_pods_restart}
    steps, names = read_page((ROOT / "docs/kubernetes.md").read_text())
    for name in names:
        run(f"rmqha {name} --help")
    run(["ctr", "--namespace", "k8s.io", "images", "tag", f"docker.io/library/{MONITOR}", "registry.example.com/rmqha:stable"])
    with Chart("shop") as shape, Publisher(shape) as publisher:
        for step in steps:
            if isinstance(step, File):
                Path(step.name).write_text(step.text)
            elif isinstance(step, Command):
                output = run(step.text, step.exit_code, timeout=600, stderr=subprocess.STDOUT)
                print(f"$ {step.text}\n{output}", flush=True)
                assert step.missing_line(output) is None
            else:
                events[step.text]()
        shape.after_recovery((ROOT / "docs/kubernetes.md").read_text())
        publisher.await_progress()
        assert publisher.lost() == set()
