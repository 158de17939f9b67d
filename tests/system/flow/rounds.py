"""Plays scenes side by side, and holds `monitor check` against what they made.

A scene fails for a fault without its finding, a second finding for one fault, a finding in a harmless scene, an
innocent client that is named, a password in the output, and a remedy after which messages do not flow.
"""
import json
import os
import random
import re
import time

from lab.program import ANY, run
from lab.wait import DEADLINE, wait_until
from lab.witness import Vhost
from system.flow import scenes

PLUGINS = ["rabbitmq_shovel_management", "rabbitmq_federation_management", "rabbitmq_stream_management"]
WATCHED = 30  # seconds, at least: longer than stuck_after, so that a false alarm has its chance


class Operator:
    def __init__(self, cluster, folder):
        self.cluster, self.folder, self.reported = cluster, folder, []
        (folder / "config.toml").write_text(
            f'current = "flow"\n[contexts.flow]\nuser = "{cluster.user}"\npassword_file = "{cluster.password_file}"\n'
            f'node = "{cluster.address()}"\n{scenes.THRESHOLDS}')
        self.environment = dict(os.environ, RMQHA_CONFIG=str(folder / "config.toml"), RMQHA_YES="true")

    def check(self):
        done = run(self.cluster.program.argv("monitor check --format json --deadline 60s --state-file",
                                             self.folder / "state"), ANY, env=self.environment)
        assert "wrong-secret" not in done and self.cluster.password not in done, done
        self.reported = [one for one in json.loads(done.out)["findings"] if one["severity"] in ("WARNING", "CRITICAL")]

    def findings(self, scene):
        return [one for one in self.reported if f'vhost "{scene.vhost.name}"' in one["object"] + one["evidence"]]

    def follow(self, remedy):
        """Types the commands of a remedy."""
        commands = re.findall(r"(?:^|: |; )((?:rmqha|rabbitmqctl) [^;]*)", remedy)
        assert commands, f"no command in: {remedy}"
        for command in commands:
            tool = command.startswith("rabbitmqctl")
            line = f"rmqha cluster ctl --name {self.cluster.context} -- {command}" if tool else command
            run(["bash", "-c", f'rmqha() {{ "$0" "$@"; }}; {line}', *self.cluster.program.command],
                env=os.environ if tool else self.environment)


def is_diagnosed(scene, found):
    return (len(found) == 1 and scene.code in [found[0]["code"], *found[0].get("covers", [])] and
            all(name in found[0]["object"] + found[0]["evidence"] for name in scene.names))


class Round:
    """Scenes that run at the same time."""

    def __init__(self, operator, running):
        self.operator, self.running, self.failures = operator, running, {}
        self.faults = [scene for scene in running if scene.code]

    def fail(self, scene, what):
        self.failures.setdefault(scene, f"{what}: {json.dumps(self.operator.findings(scene), indent=1)}")

    def look(self):
        self.operator.check()
        for scene in self.running:
            text = json.dumps(self.operator.findings(scene), ensure_ascii=False).replace('\\"', '"')
            if not scene.code and self.operator.findings(scene):
                self.fail(scene, "false alarm")
            if any(f'"{one.label}" (' in text or re.search(re.escape(one.address) + r"\b", text) for one in scene.innocent()):
                self.fail(scene, "innocent client named")

    def watch(self, holds, at_least=0):
        """Returns the faults for which it does not come to hold."""
        start = time.monotonic()
        while True:
            self.look()
            left = [scene for scene in self.faults if scene not in self.failures and not holds(scene)]
            passed = time.monotonic() - start
            if passed > DEADLINE or (not left and passed > at_least):
                return left
            time.sleep(2)  # the pace of the checks

    def await_statistics(self):
        """Until then, a queue may be reported without its consumers."""
        for scene in self.running:
            consumers = sum(isinstance(one, scenes.Consumer) for one in scene.running)
            wait_until(f"statistics of {scene}", lambda: (
                (queues := scene.cluster.api("GET", f"queues/{scene.vhost.name}")) is not None
                and all("consumers" in queue for queue in queues)
                and sum(queue["consumers"] for queue in queues) >= consumers))

    def examine(self, found):
        """For further questions, once the check has found the faults. `found` has the finding of each scene."""

    def play(self):
        self.await_statistics()
        findings = self.operator.findings
        for scene in self.watch(lambda scene: is_diagnosed(scene, findings(scene)), WATCHED):
            self.fail(scene, f"expected one {scene.code} that names {scene.names}")
        self.examine({scene: findings(scene)[0] for scene in self.faults if scene not in self.failures})
        for scene in self.faults:
            if scene not in self.failures:
                found = findings(scene)[0]
                print(*(found[key] for key in ("severity", "code", "object", "evidence", "remedy")))
                try:
                    scene.mend(lambda: self.operator.follow(found["remedy"]))
                except AssertionError as error:
                    self.fail(scene, f"the remedy failed: {error}")
        parked = ("q.parked", "QUEUE-NO-CONSUMER")  # the poison message, set aside
        for scene in self.watch(lambda scene: scene.is_free() and all((one.get("queue"), one["code"]) == parked
                                                                      for one in findings(scene))):
            self.fail(scene, "the remedy did not free it")


def play(cluster, folder, plan, kind_of_round=Round):
    """`plan` has the seed and the class of each scene. Returns the seed and the text of each failure."""
    running = {}
    try:
        for seed, kind in plan:
            vhost = Vhost(cluster, f"flow-{seed}-{kind.__name__}")
            vhost.create()
            running[scene := kind(vhost, random.Random(vhost.name))] = seed
            scene.start()
        current = kind_of_round(Operator(cluster, folder), running)
        current.play()
    finally:
        for scene in running:
            scene.stop()
            scene.vhost.delete()
    return [(running[scene], f"{scene}: {text}") for scene, text in current.failures.items()]
