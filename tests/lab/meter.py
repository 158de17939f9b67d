"""Proxies in front of a node that count what rmqha asks of it, and can put it at a distance."""
import dataclasses
import re
import time

from lab.proxy import Proxy, as_it_comes


@dataclasses.dataclass
class Cost:
    requests: list = dataclasses.field(default_factory=list)  # over HTTP: method and path
    answers: dict = dataclasses.field(default_factory=dict)  # the size of the largest answer to each
    connections: list = dataclasses.field(default_factory=list)  # over AMQP

    @property
    def bytes(self):
        """A request that is repeated counts once: how often a command polls depends on the broker's speed."""
        return sum(self.answers.values())


class Meter:
    """`round_trip`: seconds that it adds. `cost` is that since the last `reset()`."""

    def __init__(self, cluster, round_trip=0):
        self.cluster, self.delay, self.cost = cluster, round_trip / 2, Cost()
        self.amqp = Proxy(cluster.port, self._amqp, self._delayed)
        self.management = self._http(cluster.management_port)
        self.prometheus = self._http(cluster.nodes[0]["prometheus_port"])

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

    def _http(self, port):
        latest = {}  # by connection: its request, and the bytes of the answer so far

        def requests(stream):
            for piece in self._delayed(stream):
                for line in re.findall(rb"^([A-Z]+ /\S*) HTTP/1", piece, re.MULTILINE):
                    self.cost.requests.append(line.decode())
                    latest[proxy.connection_of(stream)] = line.decode(), 0
                yield piece

        def answers(stream):
            connection = proxy.connection_of(stream)
            for piece in self._delayed(stream):
                request, size = latest[connection]
                latest[connection] = request, size + len(piece)
                self.cost.answers[request] = max(self.cost.answers.get(request, 0), size + len(piece))
                yield piece

        proxy = Proxy(port, requests, answers)
        return proxy
