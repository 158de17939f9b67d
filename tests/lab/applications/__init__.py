"""Real applications as witnesses: did they finish the work that they had accepted?

Each is a program here with two roles. The `producer` reads jobs from its input, one "KIND-NUMBER" in a line, and sends
them. The `worker` does them. Both append to a ledger: "accepted JOB", "finished JOB", and "ready ROLE" when they have
connected. Each logs in as a user who has only the permissions that it needs.
"""
import functools
import itertools
import json
import os
import signal
import sys
import tempfile
import time
from pathlib import Path

from lab.program import Process, Unavailable, run
from lab.wait import DEADLINE, poll, wait_until

HERE = Path(__file__).resolve().parent
PLUGINS = ["rabbitmq_mqtt", "rabbitmq_amqp1_0", "rabbitmq_stream"]
SETTLING = 5  # seconds for jobs that a later one has overtaken


@functools.cache
def installed(what):
    """The directory with the applications that Debian lacks."""
    done = run([HERE / "install", what], exits=(0, 77))
    if done.code:
        raise Unavailable(done.flat)
    return Path(done.out.strip())


class Application:
    """Its worker runs from start() to stop(). The end of a `with` block kills what still runs."""
    kinds = ("plain",)  # of its jobs
    queue = None  # where jobs of the first kind wait
    protocol = "amqp"
    permissions = {}
    quorum_advice = ()  # words of `queue migrate`, other than a setting of its own, that call for its option `quorum`

    def __init__(self, vhost, folder, **options):
        """`options` change its settings, also later: see the program."""
        self.options = options
        self.folder = Path(tempfile.mkdtemp(dir=folder))  # the jobs in another's ledger have the same names
        self.vhost, self.user = vhost, f"{vhost.name}-{type(self).__name__}"
        self.ledger, self.processes, self.numbers = self.folder / "ledger", {}, itertools.count()
        self.ledger.touch()
        self.switch_to(vhost)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for role, process in self.processes.items():
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGKILL)
            print(f"{role}:\n{process.out[-3000:]}{process.err[-3000:]}")

    def command(self, role):
        raise NotImplementedError

    def switch_to(self, vhost):
        """For the processes that start from now on."""
        self.vhost = vhost
        vhost.cluster.add_user(self.user, "secret", vhost.name, self.permissions)
        self.connect_to(vhost.cluster)

    def connect_to(self, cluster):
        """For the processes that start from now on."""
        port = cluster.port if self.protocol == "amqp" else cluster.port_of(self.protocol)
        self.settings = {"host": cluster.host, "port": port, "vhost": self.vhost.name, "user": self.user,
                         "password": "secret", "ledger": str(self.ledger), "release": cluster.version[0]}

    def entries(self, event):
        return [line.split()[1] for line in self.ledger.read_text().splitlines() if line.startswith(event + " ")]

    def start(self, role="worker"):
        before = self.entries("ready").count(role)
        process = self.processes[role] = Process(
            self.command(role), cwd=self.folder, start_new_session=True,
            env=dict(os.environ, APPLICATION=json.dumps(self.settings | self.options), PYTHONDONTWRITEBYTECODE="1",
                     PYTHONPATH=str(HERE)))
        wait_until(f"the {role} is ready", lambda: process.poll() is not None or self.entries("ready").count(role) > before)
        assert process.poll() is None, process.out + process.err

    def stop(self, role="worker"):
        """As a service manager does it."""
        self.processes[role].terminate()
        self.processes[role].wait(DEADLINE)

    def give(self, count=1, kinds=None):
        """So many jobs of each kind. Returns them once they are accepted."""
        if "producer" not in self.processes or self.processes["producer"].poll() is not None:
            self.start("producer")
        producer = self.processes["producer"]
        jobs = {f"{kind}-{next(self.numbers)}" for kind in kinds or self.kinds for _ in range(count)}
        producer.stdin.writelines(job + "\n" for job in sorted(jobs))
        wait_until("the jobs are accepted", lambda: producer.poll() is not None or jobs <= set(self.entries("accepted")))
        assert producer.poll() is None, producer.err
        return jobs

    def unfinished(self):
        """The accepted jobs that the running worker does not finish; empty if it has finished all.

        A job counts as lost when later ones of every kind have been finished, or when those do not finish either.
        """
        def left(jobs):
            return jobs - set(self.entries("finished"))

        assert "worker" in self.processes and self.processes["worker"].poll() is None, "the worker is not running"
        accepted = set(self.entries("accepted"))
        if not poll(lambda: not left(accepted), SETTLING):
            later = self.give()
            poll(lambda: not left(accepted) or not left(later))
            count, since = None, None
            while left(accepted) and (count != len(left(accepted)) or time.monotonic() < since + SETTLING):
                count, since = len(left(accepted)), time.monotonic()
                poll(lambda: len(left(accepted)) < count, SETTLING)
        return left(accepted)


class PythonApplication(Application):
    file = None

    def command(self, role):
        return [sys.executable, HERE / self.file, role]


class Celery(PythonApplication):
    file, queue = "celery_app.py", "celery"
    kinds = ("plain", "routed", "retrying", "eta", "result")
    # Its queues, those for remote control and events, and those for results, which are named by a UUID.
    _own = r"celery|mail|tasks|(reply\.)?celery\.pidbox|.*\.celery\.pidbox|celeryev(\..*)?|[0-9a-f-]{36}"
    permissions = {"configure": f"^({_own})$", "read": f"^({_own})$", "write": rf"^({_own}|amq\.default)$"}


class CurrentCelery(Celery):
    def command(self, role):
        return [installed("celery") / "bin/python", HERE / self.file, role]


class OsloMessaging(PythonApplication):
    file, queue = "oslo_app.py", "compute"
    kinds = ("cast", "call", "notification")
    _own = r"openstack|compute.*|notifications\..*|reply_.*"
    permissions = {"configure": f"^({_own})$", "read": f"^({_own})$", "write": rf"^({_own}|amq\.default)$"}


class Mqtt(PythonApplication):
    file, queue, protocol = "mqtt_app.py", "mqtt-subscription-workerqos1", "mqtt"
    _own = "mqtt-subscription-(worker|producer)qos[01]"
    permissions = {"configure": f"^{_own}$", **dict.fromkeys(("read", "write"), rf"^({_own}|amq\.topic)$")}


class Proton(PythonApplication):
    file, queue = "proton_app.py", "jobs"
    permissions = {"configure": "^$", "read": "^jobs$", "write": r"^amq\.default$"}

    def __init__(self, vhost, folder):
        super().__init__(vhost, folder)
        vhost.client.declare(self.queue, {})


class Symfony(Application):
    """Its jobs of the kind "failing" end in the queue `failed` until the file "mended" exists."""
    queue, failed, quorum_advice = "messages", "failed", ("programs that declare it",)
    kinds = ("plain", "delayed", "retrying")
    _own = "messages|failed|delays|delay_.*"
    permissions = {"configure": f"^({_own})$", "read": f"^({_own})$", "write": rf"^({_own}|amq\.default)$"}

    def command(self, role):
        installed("symfony")
        return ["php", HERE / "symfony_app.php", role]


class NodeApplication(Application):
    file = None

    def command(self, role):
        folder = installed("npm")
        return ["env", f"NODE_PATH={folder}/node_modules", folder / "node", HERE / self.file, role]


class NestJs(NodeApplication):
    file, queue = "nest_app.js", "default"
    kinds = ("event", "request")
    permissions = {"configure": "^default$", "read": r"^(default|amq\.rabbitmq\.reply-to)$", "write": r"^amq\.default$"}


class Rascal(NodeApplication):
    """With the kinds of jobs that Symfony has."""
    file, queue, failed = "rascal_app.js", "jobs", "dead"
    kinds, quorum_advice = Symfony.kinds, Symfony.quorum_advice
    permissions = dict.fromkeys(("configure", "read", "write"), "^(service|delay|retry|dead|jobs|later)$")


class StreamClient(NodeApplication):
    file, queue, protocol = "stream_app.js", "events", "stream"
    permissions = dict.fromkeys(("configure", "read", "write"), "^events$")
