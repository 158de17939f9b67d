"""Checks upgrade-check against real upgrades.

Each seed starts a node of the old version with random settings, plugins, policies, definitions and clients, and follows
the remedy of each objection, which must lift it. Once rmqha says "ready", the node is upgraded. It must boot, serve the
same clients and still have their messages.
"""
import json
import pathlib
import random
import shutil
import tempfile

import pytest

from lab.installation import Installation
from lab.namespace import own_network
from lab.program import run
from lab.wait import wait_until
from oracles.upgrade import remedies
from oracles.upgrade.node import BROKER, Node
from oracles.upgrade.scenario import Scenario

MOST_OBJECTIONS = 30


class Trial:
    def __init__(self, program, old, new, seed, directory):
        self.old, self.new, self.directory = old, new, directory
        self.rng = random.Random(f"{old.version} {seed}")
        self.scenario = Scenario(self.rng, old, new, directory)
        self.node = Node(directory)
        self.lifted = []
        self.plugins = {"RABBITMQ_PLUGINS_DIR": f"{old.home}/plugins:{directory}/outside"}
        (directory / "bin").mkdir()
        (directory / "bin/rmqha").symlink_to(program)
        self.shell = self.node.environment | self.plugins | {
            "PATH": f"{directory}/bin:{old.path}", "HOME": str(directory), "LANG": "C.UTF-8",
            "RMQHA_RUNNER_KIND": "local"}

    def type(self, line, exits=0):
        answered = line + " --yes" if line.startswith("rmqha") and "upgrade-check" not in line else line
        return run(answered, exits, env=self.shell).out

    def objections(self):
        answer = json.loads(self.type(f"rmqha cluster upgrade-check --to {self.new.version} --format json", (0, 1, 3)))
        self.findings = answer["findings"] + [finding for step in answer["steps"][:1] for finding in step["findings"]]
        found = [finding for finding in self.findings if finding["severity"] in ("CRITICAL", "UNKNOWN")]
        assert (answer["verdict"] == "yes") != bool(found), f"the verdict does not match the findings: {answer}"
        return found

    def start_old(self):
        """Settings that the old version refuses together are halved until it starts."""
        flags = {"RABBITMQ_FEATURE_FLAGS": "quorum_queue"} if self.scenario.few_flags else {}
        while True:
            self.scenario.write()
            if self.node.start(self.old, **self.plugins, **flags):
                break
            assert self.scenario.settings, "the old version does not boot:\n" + self.node.output()
            print("the old version does not boot with", self.scenario.settings, flush=True)
            self.scenario.settings = self.rng.sample(self.scenario.settings, len(self.scenario.settings) // 2)
            shutil.rmtree(self.directory / "data", ignore_errors=True)
        for policy in self.scenario.policies:
            BROKER.api("PUT", f"policies/%2F/{policy['name']}", policy)
        for client in self.scenario.clients:
            if self.old.version >= "4.1":
                client.frame_max = max(client.frame_max, 8192)
            client.connect()

    def await_statistics(self):
        wanted = sorted(client.frame_max for client in self.scenario.clients)
        wait_until("the statistics show the clients", lambda: BROKER.api("GET", "nodes")[0].get("applications")
                   and sorted(one.get("frame_max", 0) for one in BROKER.api("GET", "connections")) == wanted)

    def lift_objections(self):
        self.await_statistics()
        found = self.objections()
        while found:
            objection = found[0]
            assert len(self.lifted) < MOST_OBJECTIONS, f"the objections do not end: {found}"
            remedies.follow(objection, self.scenario, self.rng, self.type)
            self.await_statistics()
            found = self.objections()
            assert objection not in found, "the remedy does not lift the objection"
            self.lifted.append(objection["code"])
        named = any(finding["code"] == "UPGRADE-GLOBAL-PREFETCH" for finding in self.findings)
        if self.new.version >= "4.3":
            assert named == any(client.global_prefetch for client in self.scenario.clients), self.findings

    def upgrade(self):
        for client in self.scenario.clients:
            client.close()
        self.node.stop()
        permit = "deprecated_features.permit.transient_nonexcl_queues"
        if self.new.version >= "4.3" and permit not in (self.directory / "rabbitmq.conf").read_text():
            # Debian patches the denial out.
            (self.directory / "conf.d/10-upstream.conf").write_text(permit + " = false\n")
        assert self.node.start(self.new), '"ready", but the new version does not boot:\n' + self.node.output()
        for client in self.scenario.clients:
            client.connect()
            client.close()


@pytest.mark.parametrize("step", ["3.12-to-3.13", "3.13-to-4.2", "4.2-to-4.3"])
def test_seed(pytestconfig, cleanup, step, seed):
    old, new = map(Installation, step.split("-to-"))
    directory = pathlib.Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="upgrade-", dir="/tmp")))
    cleanup.enter_context(own_network())
    trial = Trial(pytestconfig.option.program, old, new, seed, directory)
    cleanup.callback(trial.node.stop)
    cleanup.callback(lambda: print(trial.scenario, "lifted:", *trial.lifted))
    trial.start_old()
    trial.lift_objections()
    trial.upgrade()
