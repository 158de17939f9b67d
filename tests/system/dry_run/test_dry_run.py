"""Runs every command of rmqha with --dry-run, and fails when one changes anything outside rmqha's own state.

The commands come from the program itself: each needs a case in cases.py. A case that plans also runs without --dry-run,
and must then try to change something: that proves its arguments, and that the witness sees such a change.
"""
import fcntl
import os
import pty
import signal
import struct
import subprocess
import termios

import pytest

from lab.cluster import Cluster
from lab.program import commands_of
from lab.proxy import in_background
from lab.wait import wait_until
from system.dry_run.cases import CASES
from system.dry_run.proxies import Witness, files_in
from system.dry_run.scene import Scene

pytestmark = pytest.mark.main


def open_terminal():
    master, line = pty.openpty()
    fcntl.ioctl(line, termios.TIOCSWINSZ, struct.pack("HHHH", 24, 80, 0, 0))

    def drain():
        while os.read(master, 65536):
            pass

    in_background(drain)
    return line


def try_case(scene, case, *flags):
    """Returns the exit code (None when it had to be stopped), the output, and the changes that it tried."""
    witness = scene.witness
    scene.renew_home()
    witness.reset()
    before = files_in(scene.home)

    def changes():
        after = files_in(scene.home)
        files = sorted(f"file {path}" for path in before.keys() | after.keys() if before.get(path) != after.get(path))
        return witness.changes + scene.host_changes.read_text().splitlines() + files

    def has_looked_thrice():
        return case.endless and any(count >= 3 for (_, path), count in list(witness.requests.items()) if path == "AMQP")

    terminal = dict.fromkeys(("stdin", "stdout"), open_terminal()) if case.terminal else {"stdin": subprocess.DEVNULL}
    process = scene.cluster.program.using("--yes", *flags).start(
        case.line.format(**scene.words), cwd=scene.home, env=scene.environment(scene.home), start_new_session=True,
        **terminal)
    wait_until(case.line, lambda: process.poll() is not None or changes() or has_looked_thrice())
    if (status := process.poll()) is None:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()
    return status, process.out + process.err, changes()


@pytest.fixture(scope="module")
def scene(program, pytestconfig, tmp_path_factory):
    """On the oldest version, where mirrors give the most commands something to change."""
    with Cluster.up(program, "dry-run", pytestconfig.option.brokers[0], nodes=3) as cluster:
        made = Scene(cluster, tmp_path_factory.mktemp("dry-run"), Witness())
        made.unmet_needs = [case for case in CASES if case.needs]
        yield made


def test_every_command_has_a_case(program):
    assert [command for command in commands_of(program)
            if not any(tuple(case.line.split()[:len(command)]) == command for case in CASES)] == []


@pytest.mark.parametrize("case", [case for case in CASES if case.kind != "elsewhere"], ids=lambda case: case.line)
def test_nothing_changes(scene, case):
    if case.mirrors and scene.cluster.version >= (4, 0):
        pytest.skip("RabbitMQ 4 has no mirrors")
    while scene.unmet_needs and CASES.index(scene.unmet_needs[0]) <= CASES.index(case):
        getattr(scene, scene.unmet_needs.pop(0).needs)()
    status, output, changes = try_case(scene, case, "--dry-run")
    assert not changes
    if case.kind == "refuses":
        assert status and "--dry-run" in output, output
        return
    assert status in (None, 0, 1, 2, 3) and "support --dry-run" not in output, output
    if case.kind == "plans":
        status, output, changes = try_case(scene, case)
        assert changes, f"has nothing to change without --dry-run either ({status}):\n{output}"
