"""Runs every command of rmqha with --dry-run, and fails when one changes anything outside rmqha's own state.

The commands come from the program itself: each needs a case in cases.py. A case that plans also runs without --dry-run,
and must then try to change something: that proves its arguments, and that the witness sees such a change.

The same cases run without --dry-run in a read-only context, and as a user with the tag management and no
way to the hosts. Those that change the cluster also run with another vhost given, and fenced into that one.
"""
import fcntl
import os
import pty
import re
import signal
import struct
import subprocess
import termios

import pytest

from lab.cluster import Cluster
from lab.program import ROOT, commands_of
from lab.proxy import in_background
from lab.wait import wait_until
from system.dry_run.cases import CASES, WITHOUT_VHOST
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


def listed_rights():
    """By the words that begin a command: what the table of rmqha(1) says that it needs."""
    section = (ROOT / "man/rmqha.1.scd").read_text().split("\n# RIGHTS\n")[1].split("\n# ")[0]
    return {tuple(command.split()): right for right, text in re.findall(r"^_(\w+)_\n((?:\t.*\n)+)", section, re.MULTILINE)
            for command in re.findall(r"\*([a-z][a-z\s-]+)\*", text)}


def right_for(words):
    rights = listed_rights()
    return rights[max((command for command in rights if tuple(words[:len(command)]) == command), key=len)]


def test_the_manual_has_the_rights_of_every_command(program):
    commands = commands_of(program)
    assert all(right_for(command) for command in commands)
    assert [listed for listed in listed_rights() if not any(one[:len(listed)] == listed for one in commands)] == []


@pytest.fixture(params=CASES, ids=lambda case: case.line, scope="module")
def case(request, scene):
    """All tests of one case run before the next, which may need a cluster that has changed."""
    case = request.param
    if case.mirrors and scene.cluster.version >= (4, 0):
        pytest.skip("RabbitMQ 4 has no mirrors")
    while scene.unmet_needs and CASES.index(scene.unmet_needs[0]) <= CASES.index(case):
        getattr(scene, scene.unmet_needs.pop(0).needs)()
    return case


def in_cluster(changes):
    """Without files and alerts."""
    return [change for change in changes if not change.startswith(("file ", "HTTP POST /api/v2/alerts"))]


def check_read_only(scene, case):
    status, output, changes = try_case(scene, case, "--config", "read-only.toml")
    assert not in_cluster(changes)
    assert status != 77 or ("is read-only" in output and not scene.witness.requests), output
    assert status != 77 or case.kind != "reads"
    return status == 77


def check_scope(scene, case):
    """The case is about the context's vhost. It changes nothing outside another that is given, or says why it has none."""
    reason = next((reason for reason, commands in WITHOUT_VHOST.items()
                   if any(case.line.startswith(command.strip()) for command in commands.split(","))), "")
    status, output, changes = try_case(scene, case, "--config", "fenced.toml", *["--vhost", scene.vhost] * (not reason))
    assert status == 77 and "only_vhost" in output and reason in output and not in_cluster(changes), output
    if "nodes" not in reason:
        status, output, changes = try_case(scene, case, "--vhost", scene.vhost + "-new")
        assert [one for one in in_cluster(changes) if not re.search(f"/{scene.vhost}-new(/|$)", one)] == [], output
        assert not reason or status == 64, output


def check_rights(scene, case):
    right = right_for(case.line.split())
    status, output, changes = try_case(scene, case, "--config", "tenant.toml")
    if right in ("nothing", "management"):
        assert (status == 77) == case.is_hidden, output
    else:
        assert not in_cluster(changes) and status, output
        assert re.search(r"\b(monitoring|policymaker|administrator)\b|Permission denied", output), output


def test_command(scene, case):
    if case.line != "cluster up":  # it would start one
        if check_read_only(scene, case):
            check_scope(scene, case)
        check_rights(scene, case)
    if case.kind != "elsewhere":
        check_dry_run(scene, case)


def check_dry_run(scene, case):
    status, output, changes = try_case(scene, case, "--dry-run")
    assert not changes
    if case.kind == "refuses":
        assert status and "--dry-run" in output, output
        return
    assert status in (None, 0, 1, 2, 3) and "support --dry-run" not in output, output
    if case.kind == "plans":
        status, output, changes = try_case(scene, case)
        assert changes, f"has nothing to change without --dry-run either ({status}):\n{output}"
