"""The results of tests, in a file of JSON lines. Several processes append to it, so a run can be killed at any moment."""
import collections
import json
import os
import pathlib
import time

PASSED, SKIPPED, FAILED, WAITING, REMOVED = "passed", "skipped", "failed", "waiting", "removed"


def is_time_up():
    return time.time() >= float(os.environ.get("RMQHA_STOP_AT") or "inf")


def is_later(record, failure):
    """Without git there are no commits, and any later run counts."""
    return not record["commit"] or (record["commit"].rstrip("+") != failure["commit"].rstrip("+")
                                    and record["committed"] >= failure["committed"])


def open_failure(history):
    """The last failure, unless the test has passed on a later commit."""
    failure = None
    for record in history:
        if record["outcome"] == FAILED:
            failure = record
        elif failure and record["outcome"] == PASSED and is_later(record, failure):
            failure = None
    return failure


def outcome(history):
    return FAILED if open_failure(history) else history[-1]["outcome"] if history else WAITING


class Store:
    """A key is a test of ctest and one of its pytest cases, or "" for the test itself."""

    def __init__(self, path):
        self.path = pathlib.Path(path)
        commit, committed = (os.environ.get("RMQHA_COMMIT") or " 0").split(" ")  # "HASH SECONDS", with HASH+ for a changed tree
        self.source = {"commit": commit, "committed": int(committed)}

    def histories(self):
        histories = collections.defaultdict(list)
        for line in self.path.read_text().splitlines() if self.path.exists() else ():
            try:
                record = json.loads(line)
            except ValueError:  # cut short by a crash
                continue
            histories[record["test"], record["case"]].append(record)
            if record["outcome"] == REMOVED:
                del histories[record["test"], record["case"]]
        return histories

    def add(self, test, case, result, seconds=0.0):
        with self.path.open("a") as file:
            file.write(json.dumps({"test": test, "case": case, "outcome": result, "seconds": seconds, **self.source}) + "\n")

    def restart(self, tests):
        """Forgets all about these tests but their open failures."""
        kept = []
        for (test, _), history in self.histories().items():
            kept += history if test not in tests else filter(None, [open_failure(history)])
        self.path.parent.mkdir(parents=True, exist_ok=True)
        new = self.path.with_suffix(".new")
        new.write_text("".join(json.dumps(record) + "\n" for record in kept))
        new.replace(self.path)

    def has_passed(self, history):
        """Whether running it again would add nothing. An open failure needs another run once there is another commit."""
        return bool(history) and history[-1]["outcome"] == PASSED and (
            not open_failure(history) or history[-1]["commit"] == self.source["commit"])
