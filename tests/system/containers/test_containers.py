"""Runs scenarios.py, incidents.py and releases.py on a real Docker and a real Kubernetes, in sandboxes. See README.md here."""
import os
import shutil
import sys
import tempfile
from pathlib import Path

import pytest

from lab.cluster import server_of
from lab.containers import sandbox
from lab.program import ROOT, Unavailable, run
from system.containers import engine, incidents, releases, scenarios


@pytest.mark.parametrize("module, platform, other", [
    (scenarios, "docker", "kubernetes"), (scenarios, "kubernetes", "docker"), (incidents, "kubernetes", "docker"),
    (releases, "kubernetes", "docker")], ids=["docker", "kubernetes", "incidents", "releases"])
def test_scenarios(pytestconfig, module, platform, other):
    if os.geteuid() != 0:
        raise Unavailable("the sandbox needs root")
    tools = Path(run([ROOT / "tests/lab/containers/tools"]).out.strip())
    sandbox.require_kernel()
    work = Path(tempfile.mkdtemp(prefix="rmqha-containers-"))
    for name in ("bin", "home"):
        (work / name).mkdir()
    shutil.copy(pytestconfig.option.program, work / "bin/rmqha")
    if pytestconfig.option.image:
        shutil.copy(pytestconfig.option.image, work / "given.image")
    # Nothing of the caller's environment, which may name a Docker host or a Kubernetes cluster.
    path = f"{work}/bin:{tools}/debian/usr/bin:{tools}/debian/usr/sbin:{tools}/conda/bin:/usr/sbin:/usr/bin"
    environment = {"PATH": path, "HOME": work / "home", "KUBECONFIG": work / "kubeconfig", "LANG": "C.UTF-8",
                   "WORK": work, "TOOLS": tools, "BROKER": server_of(engine.SERIES)[1], "PLATFORM": platform,
                   "MNESIA_BROKER": server_of(engine.MNESIA_SERIES)[1]}
    status = 1
    try:
        status = sandbox.run_inside(
            ["env", "-i", *(f"{name}={value}" for name, value in environment.items()), sys.executable, "-B", "-m",
             "pytest", "-v", f"--capture={pytestconfig.option.capture}", "--show-capture=stdout", module.__file__,
             "-m", f"not {other}", "-k", pytestconfig.option.scenario or ""],
            init=tools / "debian/usr/bin/catatonit")
    finally:
        run(["rm", "-rf", "--one-file-system", *([*work.glob("*.image"), work / "lib", work / "bin"] if status else [work])])
    assert status == 0, f"the logs of daemons and nodes are in {work}"
