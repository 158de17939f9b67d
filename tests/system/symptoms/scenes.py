"""Troubles that one run of rmqha must find, and the healthy workloads that look most like them."""
import contextlib
import itertools

import pika

from lab.background import Background
from system.flow.clients import Consumer, Publisher
from system.flow.scenes import Scene as FlowScene


class Visitor(Background):
    """Connects, does its job and leaves, once a second, whatever the broker says."""

    def __init__(self, vhost, name, job=lambda channel: None, login=None):
        super().__init__()
        self.vhost, self.label, self.job, self.login = vhost, name, job, login
        self.start()

    def work(self):
        while not self.stopping.wait(1):
            with contextlib.suppress(pika.exceptions.AMQPError), \
                    self.vhost.cluster.connect(self.vhost.name, self.login) as connection:
                self.job(connection.channel())


def every_fourth(how):
    numbers = itertools.count()
    return lambda *_: "ack" if next(numbers) % 4 else how


class Scene(FlowScene):
    code = None  # of the warning of `monitor status`; None: it must give none
    needs_logs = False
    note = None  # what `monitor status` must show as a plain fact
    why = None  # what the answer of `queue why` must match
    since = (3, 10)

    def traffic(self, how="ack", seconds=0, prefetch=10, key="q", exchange=""):
        self.run(Consumer, "worker", "q", how, prefetch, seconds)
        self.run(Publisher, "sender", exchange, [key], 8)

    def bind(self, queue, exchange, key):
        self.vhost.client.channel.queue_bind(queue, exchange, key)

    def user(self):
        self.cluster.add_user(self.vhost.name, "right", self.vhost.name)
        return self.vhost.name


class DeadLettersMissTheirKey(Scene):
    code, why = "MESSAGES-DROPPED", r"stops at the limits: .* dropped"

    def start(self):
        self.queue(dead_letter_exchange="amq.direct")
        self.queue("dead")
        self.bind("q", "amq.topic", "order.#")
        self.bind("dead", "amq.direct", "order.paid")
        self.traffic(every_fourth("reject"), key="order.new", exchange="amq.topic")


class DeadLettersAreHeld(Scene):
    code, why = "QUEUE-DEAD-LETTERS", r"stops at the limits: it keeps"

    def start(self):
        self.queue(kind="quorum", dead_letter_exchange="amq.direct", dead_letter_strategy="at-least-once",
                   overflow="reject-publish")
        self.traffic(every_fourth("reject"))


class ExpiryCycle(Scene):
    code, why = "MESSAGES-DROPPED", r"^Stops at the limits"

    def start(self):
        self.queue(message_ttl=3000, dead_letter_exchange="", dead_letter_routing_key="back")
        self.queue("back", message_ttl=3000, dead_letter_exchange="", dead_letter_routing_key="q")
        self.run(Publisher, "sender", "", ["q"])


class DeliveryLimit(Scene):
    code, why = "MESSAGES-DROPPED", r"delivery limit"

    def start(self):
        self.queue(kind="quorum", delivery_limit=3)
        self.traffic(lambda method, _: "requeue" if method.redelivered or method.delivery_tag % 20 == 0 else "ack")


class RetriedForEver(Scene):
    code, why = "CONSUMER-FAILING", r"^Stops at the consumers: .* no acknowledgement"

    def start(self, how="reject"):
        self.queue(dead_letter_exchange="", dead_letter_routing_key="wait")
        self.queue("wait", message_ttl=5000, dead_letter_exchange="", dead_letter_routing_key="q")
        self.run(Consumer, "worker", "q", how)
        self.run(Publisher, "sender", "", ["q"], 1)


class RejectsEverything(Scene):
    code, why = "CONSUMER-FAILING", r"no acknowledgement; .* dropped \(rejected by consumers\)"

    def start(self):
        self.queue()
        self.run(Consumer, "worker", "q", "reject")
        self.run(Publisher, "sender", "", ["q"], 1)


class DelayedRetries(Scene):
    code, why, since = "CONSUMER-FAILING", r"wait for a delayed retry", (4, 3)

    def start(self):
        self.queue(kind="quorum", delayed_retry_type="all", delayed_retry_min=900_000)
        self.traffic("requeue")


class FullOfRetries(Scene):
    code, why, since = "QUEUE-FULL", r"^Stops at the", (4, 3)

    def start(self):
        self.queue(kind="quorum", delayed_retry_type="all", delayed_retry_min=900_000, max_length=10, overflow="reject-publish")
        self.traffic("requeue")


class ConnectionLimit(Scene):
    code = "LIMIT-REACHED"

    def start(self):
        self.queue()
        self.traffic()
        self.put("vhost-limits", "max-connections", {"value": 2})


class OtherArguments(Scene):
    code, needs_logs, why = "CLIENTS-REFUSED", True, r"^At risk: .* inequivalent arg"

    def start(self):
        self.queue()
        self.traffic()
        self.run(Visitor, "new", lambda channel: channel.queue_declare("q", durable=True, arguments={"x-max-length": 5}))


class AcknowledgesTwice(Scene):
    code, needs_logs, why = "QUEUE-NO-CONSUMER", True, r"unknown delivery tag"

    def start(self):
        self.queue(messages=5)
        with contextlib.suppress(pika.exceptions.ChannelClosedByBroker), self.cluster.connect(self.vhost.name) as connection:
            channel = connection.channel()
            channel.basic_ack(1)
            channel.basic_qos()


class WrongPassword(Scene):
    code = "LOGINS-FAILING"

    def start(self):
        self.queue()
        self.run(Visitor, "old", login=(self.user(), "wrong"))


class Worked(Scene):
    why = r"^OK: messages flow, acknowledged"

    def start(self):
        self.queue()
        self.traffic()


class Filter(Scene):
    note, why = "rejected", r"^Loses messages: .*rejected"

    def start(self):
        self.queue()
        self.traffic(every_fourth("reject"))


class Expiring(Scene):
    note, why = "expired", r"expired"

    def start(self):
        self.queue(message_ttl=3000)
        self.traffic(seconds=.5, prefetch=1)


class RetriedOnce(RetriedForEver):
    code, why = None, r"^(OK|Repeats messages): messages flow"

    def start(self):
        super().start(every_fourth("reject"))


class Polled(Scene):
    why = r"^OK: "

    def start(self):
        def empty(channel):
            while method := channel.basic_get("q")[0]:
                channel.basic_ack(method.delivery_tag)

        self.queue()
        self.run(Publisher, "sender", "", ["q"])
        self.run(Visitor, "job", empty)


class AsksWhetherItExists(Worked):
    def start(self):
        super().start()
        self.run(Visitor, "probe", lambda channel: channel.queue_declare("later", passive=True))


class LongJobs(Scene):
    why = r"^Possible cause \(consumers\)"

    def start(self):
        self.queue(messages=20)
        self.run(Consumer, "worker", "q", "hold", 1)


ALL = [DeadLettersMissTheirKey, DeadLettersAreHeld, ExpiryCycle, DeliveryLimit, RetriedForEver, DelayedRetries, FullOfRetries,
       ConnectionLimit, OtherArguments, AcknowledgesTwice, WrongPassword,
       Worked, Filter, Expiring, RetriedOnce, Polled, AsksWhetherItExists, LongJobs]
