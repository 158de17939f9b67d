"""Runs rmqha as a careful operator does: reads the plan, follows its advice, and sometimes accepts an objection."""
import json
import re
import shlex
import subprocess
from dataclasses import dataclass

from lab.wait import poll
from oracles.twin.comparison import Difference
from oracles.twin.disturbances import start

REFUSED, INCOMPLETE, ASKED, UNAVAILABLE, KILLED = 1, 3, 64, 69, -9
TIMEOUT = 240  # seconds, for one command


class NoEnd(Exception):
    """A command ran out of time, and was killed."""


@dataclass
class Result:
    status: int
    out: str
    err: str
    with_worker: bool  # one held messages when the command began


def named_in(plan):
    """(key, name of the queue or exchange) for each difference in the JSON of a plan or a dry run. A note promises that
    no message is treated worse, and so allows nothing."""
    for line in [plan, *plan.splitlines()]:
        try:
            document = json.loads(line)
        except ValueError:
            continue
        if isinstance(document, dict):
            yield from ((one["key"], one["name"]) for one in document.get("differences", ()) if one["impact"] != "note")
            yield from ((reason["key"], queue["name"]) for queue in document.get("queues", ())
                        if isinstance(queue, dict) for reason in queue.get("reasons", ()))
            notes = "\n".join(document.get("notes", ()))  # of a restore
            if "clients that declare these quorum queues as classic ones are refused" in notes:
                yield from (("declare", name) for name in re.findall(r'queue "(.+?)" in vhost .* becomes a quorum queue', notes))


class User:
    def __init__(self, trial):
        self.trial, self.random = trial, trial.random
        self.options = []  # added to the command line against objections
        self.routine = set()  # keys that this operator accepts as a matter of course
        self.refusals = []  # the keys of all others
        self.advice = {}  # key -> the options that the plan recommends against it
        self.has_killed = False
        self.plan, self._named = "", set()

    def run(self, words, kill_after=None, disturbance=None):
        """`kill_after`: lines of output, and seconds from there."""
        trial = self.trial
        with_worker = trial.has_worker()
        process = disturbance.run(words) if disturbance else start(trial, words)
        if kill_after:
            poll(lambda: (process.out + process.err).count("\n") >= kill_after[0] or process.poll() is not None, TIMEOUT)
        try:
            process.wait(kill_after[1] if kill_after else TIMEOUT)
        except subprocess.TimeoutExpired:
            process.kill()
        result = Result(process.wait(), process.out, process.err, with_worker)
        trial.log(f"$ rmqha {shlex.join(words)}\n{_compact(result.out)}{result.err}[exit {result.status}]")
        if disturbance:
            disturbance.end(result)
        if result.status == UNAVAILABLE and "still receives messages" in result.err:
            result.status = INCOMPLETE  # in place: it wants the publishers to the default exchange stopped
        if result.status == KILLED and not kill_after:
            raise NoEnd(f"still running after {TIMEOUT} s")
        self.has_killed |= result.status == KILLED
        return result

    def must(self, words):
        result = self.run(words)
        if result.status != 0:
            self.trial.found.append(Difference("failed", f"exit {result.status}: {result.err.strip()}"))
        return result

    def change(self, words, preview="--dry-run", kill_after=None, waits_for_question=False):
        """Previews a command, and runs it until it is not refused, or the operator gives up. Returns the result.

        `waits_for_question`: gives --yes only after a question, and does not always agree."""
        trial = self.trial
        before = trial.definitions()
        self._preview(words, preview)
        trial.require_unchanged(before, "the preview")
        yes = [] if waits_for_question else ["--yes"]
        while (result := self.run([*words, *self.options, *yes], kill_after,
                                  trial.next_disturbance())).status in (REFUSED, ASKED):
            trial.require_unchanged(before, "a refusal")
            if result.status == ASKED:
                if yes or "--yes" not in result.err:
                    break
                if self.random.random() < 0.15:
                    result.status = REFUSED
                    return result
                yes = ["--yes"]
            elif result.with_worker:
                trial.dismiss_worker()
            elif not self._overcome(result):
                return result
            self._preview(words, preview)
        trial.expectation.unasked = not yes and "--accept" not in self.options
        trial.expectation.agreed |= {word.removeprefix("x-") for word in self.options}
        for key, name in self._named:
            trial.expectation.name(key, trial.subject.logical(name))
        if result.status not in (0, INCOMPLETE, KILLED):
            trial.found.append(Difference("failed", f"exit {result.status}: {result.err.strip()}"))
        return result

    def _preview(self, words, preview):
        words = [word for word in words if word not in ("--prepare", "--verify", "--rollback")]
        self.plan = self.run([*words, *self.options, preview, "--format", "json"]).out
        # What has been accepted may not be listed again.
        self._named = {one for one in self._named if one[0] in self.options} | set(named_in(self.plan))

    def _overcome(self, refusal):
        """Adds options against the objections; False if the operator gives up."""
        objections = _objections(self.plan)
        if final := [reason["key"] for reason in objections if not reason.get("acceptable", True)]:
            self.refusals += final
            return False
        keys = re.findall(r"--accept\s+([a-z][\w-]*)", refusal.out + refusal.err) + [reason["key"] for reason in objections]
        keys = sorted(set(keys) - set(self.options))
        if advised := [key for key in keys if key.removeprefix("x-") in self.advice]:
            self.options += self.advice.pop(advised[0].removeprefix("x-"))
            return True
        serious = [key for key in keys if key not in self.routine] if keys else ["(no key)"]
        self.refusals += serious
        if not keys or serious and self.random.random() < 0.25:
            return False
        self.options += [word for key in keys for word in ("--accept", key)]
        return True


def _objections(plan):
    try:
        queues = json.loads(plan)["queues"]
        return [reason for queue in queues for reason in queue["reasons"]
                if reason["verdict"] not in ("ready", "done", "stays-classic")]
    except (ValueError, KeyError, TypeError):
        return []


def _compact(output):
    try:
        return json.dumps(json.loads(output)) + "\n"
    except ValueError:
        return output
