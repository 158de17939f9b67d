"""What the tests of `rmqha site` do, and ask, at both sites."""
import pika
import pytest

from lab import wire
from lab.topology import Flow
from lab.wait import wait_until
from lab.witness import QUORUM, take_all
from system.sites.clients import Consumer, Publisher
from system.sites.pair import VHOST, Pair

COPIES = "rmqha.site.copy."
QUEUES = {"orders": QUORUM, "mail": {}}


class Scene(Pair):
    """Two queues at east, and what the application does with them."""

    def prepare(self, cleanup):
        self.cleanup, self.running = cleanup, cleanup.enter_context
        self.reset()
        for name, arguments in QUEUES.items():
            self.declare(name, arguments)

    def declare(self, name, arguments=None, bound=True):
        with self.east.connect_application() as connection:
            channel = connection.channel()
            channel.exchange_declare("shop", durable=True)
            channel.queue_declare(name, durable=True, arguments=arguments)
            if bound:
                channel.queue_bind(name, "shop", name)

    def publish(self, key, numbers, site=None, exchange="shop", **properties):
        with (site or self.east).connect_application() as connection:
            channel = connection.channel()
            channel.tx_select()
            for number in numbers:
                channel.basic_publish(exchange, key, str(number), wire.Properties({"delivery-mode": 2, **properties}))
            channel.tx_commit()

    def take(self, site, queue):
        """All that is ready, as (method, properties, body)."""
        with site.connect_application() as connection:
            return take_all(connection.channel(), queue)

    def numbers(self, site, queue):
        return [int(body) for _, _, body in self.take(site, queue)]

    def kept(self, site, queue, vhost=VHOST):
        """The same for an administrator, who is not fenced."""
        with site.connect(vhost) as connection:
            return [int(body) for _, _, body in take_all(connection.channel(), queue)]

    def await_copies(self, site, **counts):
        wait_until(f"copies: {counts}", lambda: all(site.lengths().get(COPIES + name) == count for name, count in counts.items()))

    def assert_fenced(self, site):
        with pytest.raises(pika.exceptions.ProbableAccessDeniedError):
            site.connect_application()

    def assert_refused(self, text, command, exits=1, **more):
        assert text in self.site(command, exits=exits, **more)

    def assert_only_plans(self, command, **more):
        def state():  # a link replaces its own bindings whenever it connects
            return {f"{site.context} {kind} {one}" for site in (self.east, self.west)
                    for kind, objects in site.api("GET", "definitions").items()
                    for one in objects if "federation: " not in str(one)}

        before = state()
        self.site(command, "--dry-run", "--yes", **more)
        assert state() == before

    def load(self):
        flows = [Flow(exchange, queue, queue, {"delivery-mode": 2}, live=10**9) for exchange in ("shop", "") for queue in QUEUES]
        self.publisher = self.running(Publisher([self.east, self.west], flows, 100))
        self.consumer = self.running(Consumer([self.east, self.west], {"orders": "slow", "mail": "uneven"}))
        self.await_traffic()

    def await_traffic(self):
        before = len(self.publisher.confirmed)
        wait_until("messages flow", lambda: len(self.publisher.confirmed) > before + 200)

    def assert_nothing_lost(self):
        self.publisher.stop()
        self.consumer.habits.update(dict.fromkeys(QUEUES, "quick"))
        confirmed, finished = set(self.publisher.confirmed), self.consumer.finished
        wait_until("all confirmed messages are consumed", lambda: confirmed <= {body for _, body in list(finished)})
        print(f"{len(confirmed)} confirmed, {sum(finished.values()) - len(finished)} repeated")
