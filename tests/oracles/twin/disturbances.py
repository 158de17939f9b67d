"""What happens to a command while it runs. Each `run` starts it, disturbs it, and returns the process."""
import os
import subprocess
import threading

from lab.program import Process
from lab.proxy import Proxy, as_it_comes
from lab.wait import DEADLINE, poll
from oracles.twin.comparison import Difference
from oracles.twin.traffic import Worker

PUBLISH = b"\0\x3c\0\x28\0\0"  # how the method basic.publish begins


def start(trial, words, port=None, **options):
    """With a `port`, it uses no context, and so no state directory either."""
    cluster = trial.options.source
    if port:
        at = words.index("--context")
        words = [*words[:at], *words[at + 2:], "--node", f"127.0.0.1:{port},management={cluster.management_port}",
                 "--user", cluster.user, "--password-file", cluster.password_file]
    return Process(cluster.program.argv("", *words), stdin=subprocess.DEVNULL, **options)


class Disturbance:
    options = ()  # for `queue move` and `copy`
    has_struck = False

    def __init__(self, trial):
        self.trial = trial

    def end(self, result):
        """After the command."""


class AtPublish(Disturbance):
    """Strikes when the command is about to publish one of its first messages, which waits meanwhile."""
    options = ("--rate", "10")

    def run(self, words):
        self.left, self.reached, self.go_on = self.trial.random.randint(2, 4), threading.Event(), threading.Event()
        self.proxy = Proxy(self.trial.options.source.port, self._watch)
        process = start(self.trial, words, self.proxy.port)
        poll(lambda: self.reached.is_set() or process.poll() is not None, DEADLINE)
        if self.reached.is_set():
            self.has_struck = True
            self.strike(words)
        self.go_on.set()
        return process

    def _watch(self, stream):
        for piece in as_it_comes(stream):
            self.left -= piece.count(PUBLISH)
            if self.left <= 0 and PUBLISH in piece:
                self.reached.set()
                self.go_on.wait()
            yield piece

    def end(self, result):
        self.proxy.stop()


class Close(AtPublish):
    """All its connections."""

    def strike(self, words):
        self.trial.log("its connections are closed")
        self.trial.expectation.duplicates, self.trial.expectation.ordered = True, False
        self.proxy.cut()


class Rival(AtPublish):
    """The same command from a second state directory, as from another host."""

    def strike(self, words):
        trial = self.trial
        rival = start(trial, words, trial.options.source.port, env=dict(os.environ, XDG_STATE_HOME=trial.directory))
        status = rival.wait(2 * DEADLINE)
        trial.log(f"meanwhile, the same from another state directory:\n{rival.out}{rival.err}[exit {status}]")
        if status != 69 or "(pid " not in rival.err:
            trial.found.append(Difference("two at once", f"the second run exits with {status}, and is not told of the first"))


class Timeout(Disturbance):
    """For the queue of random_topology.impatient(), whose consumer timeout is shorter than the command."""
    options = ("--rate", "2")

    def run(self, words):
        self.has_struck = True
        self.trial.expectation.duplicates, self.trial.expectation.ordered = True, False
        return start(self.trial, words)


class Hold(Disturbance):
    """A consumer holds messages from before its start until after its end."""

    def run(self, words):
        trial = self.trial
        self.has_struck, trial.expectation.ordered = True, False
        self.worker = Worker(trial.traffic.twins, trial.touched[0].name, cancelled=trial.chance(0.5))
        trial.log(f"a worker holds {self.worker.held}" + ", and has cancelled" * self.worker.cancelled)
        return start(trial, words)

    def end(self, result):
        self.worker.leave()
        if result.status == 0 and self.worker.held:
            self.trial.found.append(Difference("false done", "exit 0, although a consumer held messages all the time"))
