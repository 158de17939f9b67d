"""One node that is started without rmqha, from the files in a directory."""
import os
import signal
import subprocess

from lab.wait import poll
from lab.witness import Broker

NODE = "rabbit@localhost"
BROKER = Broker("127.0.0.1", "guest", "guest")


class Node:
    """Uses the default ports: run it in a network namespace of its own."""

    def __init__(self, directory):
        self.directory = directory
        self.process = None
        self.environment = {
            "RABBITMQ_NODENAME": NODE, "RABBITMQ_CONFIG_FILE": f"{directory}/rabbitmq",
            "RABBITMQ_CONFIG_FILES": f"{directory}/conf.d",
            "RABBITMQ_ADVANCED_CONFIG_FILE": f"{directory}/advanced.config",
            "RABBITMQ_CONF_ENV_FILE": f"{directory}/none",
            "RABBITMQ_ENABLED_PLUGINS_FILE": f"{directory}/enabled_plugins",
            "RABBITMQ_MNESIA_BASE": f"{directory}/data",
            "RABBITMQ_LOG_BASE": f"{directory}/log",
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": "+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none"}
        (directory / "conf.d").mkdir()

    def start(self, installation, **more):
        """Whether it came up."""
        log = self.directory / "log" / f"{NODE}.log"
        log.unlink(missing_ok=True)
        with open(self.directory / "output", "w") as output:
            self.process = subprocess.Popen(installation.command(["rabbitmq-server"], self.directory, self.environment | more),
                                            stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                                            start_new_session=True,
                                            cwd=self.directory)
        poll(lambda: self.process.poll() is not None or (log.exists() and b"Server startup complete" in log.read_bytes()), 300)
        return self.process.poll() is None and b"Server startup complete" in log.read_bytes()

    def stop(self):
        if self.process and self.process.poll() is None:
            self.process.send_signal(signal.SIGTERM)
            if not poll(lambda: self.process.poll() is not None):
                os.killpg(self.process.pid, signal.SIGKILL)

    def output(self):
        files = [self.directory / "output", *self.directory.glob("log/*.log")]
        return "\n".join(file.read_text(errors="replace")[-3000:] for file in files)
