"""An ssh server, a SOCKS proxy and an HTTP proxy on 127.0.0.1, each a process of the test."""
import contextlib
import getpass
import os
import shutil
import signal
import socket
from pathlib import Path

from lab.program import Process, run
from lab.wait import wait_until


def free_port():
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        return listener.getsockname()[1]


def listens(port):
    with socket.socket() as client:
        return client.connect_ex(("127.0.0.1", port)) == 0


def descendants(pid):
    children = []
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # the process has ended
        for task in os.listdir(f"/proc/{pid}/task"):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # that thread has
                children += map(int, Path(f"/proc/{pid}/task/{task}/children").read_text().split())
    return [each for child in children for each in (child, *descendants(child))]


class Gateway:
    """`options` make rmqha go through it."""

    def __init__(self, directory):
        self.directory, self.port, self.process = directory, free_port(), None

    def start(self, **settings):
        self.process = Process(self.command(**settings))
        wait_until(f"{type(self).__name__} listens", lambda: listens(self.port))
        return self

    def signal(self, number):
        """Also to the processes that serve its connections."""
        for pid in [*descendants(self.process.pid), self.process.pid]:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    def kill(self):
        if self.process:
            self.signal(signal.SIGKILL)
            self.process.wait()
            self.process = None


class Ssh(Gateway):
    def __init__(self, directory):
        super().__init__(directory)
        self.key, config, known = directory / f"key{self.port}", directory / "ssh_config", directory / "known_hosts"
        run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.key])
        known.write_text(f"[127.0.0.1]:{self.port} {self.key.with_suffix('.pub').read_text()}")
        config.write_text(f"Host bastion\nHostName 127.0.0.1\nPort {self.port}\nUser {getpass.getuser()}\n"
                          f"IdentityFile {self.key}\nIdentitiesOnly yes\nUserKnownHostsFile {known}\n")
        self.options = ["--via", "ssh://bastion", "--runner-ssh-config", str(config)]

    def command(self, forbids=False, permits="any"):
        if os.geteuid() == 0:
            os.makedirs("/run/sshd", exist_ok=True)
        return [shutil.which("sshd", path="/usr/sbin"), "-D", "-f", "/dev/null", "-h", self.key, "-o", "StrictModes=no",
                "-o", f"ListenAddress=127.0.0.1:{self.port}", "-o", f"AuthorizedKeysFile={self.key}.pub", "-o",
                "UsePAM=no",
                "-o", "PidFile=none", "-o", f"PermitOpen={permits}", "-o",
                f"AllowTcpForwarding={'no' if forbids else 'yes'}"]


class Socks(Gateway):
    def __init__(self, directory):
        super().__init__(directory)
        self.options = ["--via", f"socks5://me:p%40ss@127.0.0.1:{self.port}"]

    def command(self, forbids=False):
        return ["microsocks", "-i", "127.0.0.1", "-p", str(self.port), "-u", "me", "-P", "other" if forbids else "p@ss"]


class HttpProxy(Gateway):
    def __init__(self, directory):
        super().__init__(directory)
        self.options = ["--via", f"http://me:pass@127.0.0.1:{self.port}"]

    def command(self, forbids=False):
        config = self.directory / "tinyproxy.conf"
        config.write_text(f"Listen 127.0.0.1\nPort {self.port}\nBasicAuth me pass\nTimeout 600\n"
                          + "ConnectPort 443\n" * forbids)
        return ["tinyproxy", "-d", "-c", config]
