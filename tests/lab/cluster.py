"""RabbitMQ in the versions of scripts/brokers, and local clusters of it."""
import functools
import json
import os
import shutil
import signal
import tempfile
from pathlib import Path

from lab.program import ROOT, Unavailable, run
from lab.witness import Broker


def series(version):
    """(4, 2) for "4.2" and "4.2.5"."""
    return tuple(int(part) for part in version.split(".")[:2])


@functools.cache
def server_of(version):
    """The option of `cluster up` for this version, --server or --chroot, and its directory."""
    done = run([ROOT / "scripts/brokers", version], exits=(0, 69))
    if done.code and not (os.environ.get("RMQHA_MICROMAMBA") or shutil.which("micromamba")):
        raise Unavailable(f"RabbitMQ {version} comes from conda-forge, and there is no micromamba on the PATH")
    assert not done.code, done
    return tuple(done.out.strip().split(" ", 1))


class Cluster(Broker):
    """A running cluster of `rmqha cluster up`. The end of a `with` block takes it down. `rmqha` has its context."""

    def __init__(self, program, name):
        self.program, self.context, self.rmqha = program, name, program.using("--context", name)
        self.password_file = self.rmqha.json("context show")["settings"]["password_file"]
        self.folder, self.is_up = Path(self.password_file).parent, True
        super().__init__("127.0.0.1", "rmqha", Path(self.password_file).read_text().strip(),
                         self.nodes[0]["amqp_port"], self.nodes[0]["management_port"])
        overview = self.api("GET", "overview")
        self.version = series(overview["rabbitmq_version"])
        self.exchange_types = {kind["name"] for kind in overview["exchange_types"]}

    @classmethod
    def up(cls, program, name, version, nodes=1, plugins=(), conf="", tls=False):
        """`conf`: more lines for rabbitmq.conf. RabbitMQ 3.8 has no streams, and starts without their plugins."""
        plugins = [one for one in plugins if not (version == "3.8" and one.startswith("rabbitmq_stream"))]
        with tempfile.NamedTemporaryFile("w", buffering=1) as settings:
            print(conf, file=settings)
            # Celery needs them. Debian's build of 4.3 permits them too.
            if version != "system" and series(version) >= (4, 4) and "transient_nonexcl_queues" not in conf:
                print("deprecated_features.permit.transient_nonexcl_queues = true", file=settings)
            program("cluster up --wait 10m -q", "--name", name, "--nodes", nodes, "--conf", settings.name,
                    *["--plugins", ",".join(plugins)] * bool(plugins), *["--tls"] * tls, *server_of(version))
        made = cls(program, name)
        if version == "3.8":  # it leaves these off: `monitor check` would warn, and no unroutable message would be counted
            for flag in ("drop_unroutable_metric", "empty_basic_get_metric"):
                made.api("PUT", f"feature-flags/{flag}/enable", {})
        return made

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.control("down --yes -q")

    @property
    def nodes(self):
        """Their names, ports and process ids."""
        return json.loads((self.folder / "manifest.json").read_text())["nodes"]

    def address(self, host="127.0.0.1", management_port=None):
        """The first node, as --node takes it."""
        return (f"{host}:{self.port},management={management_port or self.management_port},"
                f"prometheus={self.nodes[0]['prometheus_port']}")

    def control(self, command, *words):
        """Runs `cluster kill`, `restart` or the like on this cluster."""
        return self.program(f"cluster {command} --name", self.context, *words)

    def ctl(self, *argv, node=1):
        """Runs one of RabbitMQ's tools."""
        return self.control("ctl", node, "--", *argv)

    def signal(self, number):
        for node in self.nodes:
            os.kill(node["pid"], number)

    def kill(self):
        self.signal(signal.SIGKILL)
        self.is_up = False

    def start(self):
        self.control("restart", *range(1, len(self.nodes) + 1))
        self.is_up = True
