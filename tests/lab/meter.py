"""Proxies in front of a node that count what rmqha asks of it, and can put it at a distance."""
import dataclasses
import re
import time

from lab.proxy import Proxy, as_it_comes


@dataclasses.dataclass
class Cost:
    requests: list = dataclasses.field(default_factory=list)  # over HTTP: method and path
    answers: list = dataclasses.field(default_factory=list)  # the sizes of the pieces that came back
    connections: list = dataclasses.field(default_factory=list)  # over AMQP

    @property
    def bytes(self):
        return sum(self.answers)


class Meter:
    """`round_trip`: seconds that it adds. `cost` is that since the last `reset()`."""

    def __init__(self, cluster, round_trip=0):
        self.cluster, self.delay, self.cost = cluster, round_trip / 2, Cost()
        self.amqp = Proxy(cluster.port, self._amqp, self._delayed)
        self.management = Proxy(cluster.management_port, self._requests, self._answers)
        self.prometheus = Proxy(cluster.nodes[0]["prometheus_port"], self._requests, self._answers)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for proxy in (self.amqp, self.management, self.prometheus):
            proxy.stop()

    @property
    def options(self):
        """Those that lead rmqha through it."""
        return ["--node", f"127.0.0.1:{self.amqp.port},management={self.management.port},prometheus={self.prometheus.port}",
                "--user", self.cluster.user, "--password-file", self.cluster.password_file]

    def reset(self):
        self.cost = Cost()

    def _delayed(self, stream):
        for piece in as_it_comes(stream):
            time.sleep(self.delay)
            yield piece

    def _amqp(self, stream):
        self.cost.connections.append(stream)
        return self._delayed(stream)

    def _requests(self, stream):
        for piece in self._delayed(stream):
            self.cost.requests += [line.decode() for line in re.findall(rb"^([A-Z]+ /\S*) HTTP/1", piece, re.MULTILINE)]
            yield piece

    def _answers(self, stream):
        for piece in self._delayed(stream):
            self.cost.answers.append(len(piece))
            yield piece
