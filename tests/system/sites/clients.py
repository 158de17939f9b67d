"""A pika application that uses whichever site lets it in, and accounts for its messages."""
import collections
import itertools
import random

import pika

from lab import wire
from lab.background import Background
from system.sites.pair import USER


class Worker(Background):
    """Calls use() with a connection, and again with a new one whenever that is lost."""

    def __init__(self, sites):
        super().__init__()
        self.sites = sites

    def work(self):
        for turn in itertools.count():
            try:
                with self.sites[turn % len(self.sites)].connect_application() as connection:
                    self.use(connection)
            except (pika.exceptions.AMQPError, pika.adapters.utils.connection_workflow.AMQPConnectorException):
                pass
            if self.stopping.wait(0.3):
                return


class Publisher(Worker):
    """The body of a message is "FLOW NUMBER"."""

    def __init__(self, sites, flows, rate):
        super().__init__(sites)
        self.flows, self.rate, self.confirmed = flows, rate, []
        self.turns = ((index, number) for number in itertools.count() for index in range(len(flows)))
        self.start()

    def use(self, connection):
        channel = connection.channel()
        channel.confirm_delivery()
        while not self.stopping.wait(1 / self.rate):
            index, number = next(self.turns)
            flow, body = self.flows[index], f"{index} {number}"
            properties = {**flow.properties, **({"user-id": USER} if "user-id" in flow.properties else {})}
            try:
                if number < flow.live:
                    channel.basic_publish(flow.exchange, flow.key, body, wire.Properties(properties))
                    self.confirmed.append(body)
            except pika.exceptions.NackError:
                pass


class Consumer(Worker):
    """`habits` has one of these for each queue:

    quick    acknowledges at once
    uneven   requeues some messages once, and takes up to LONGEST_HOLD for others, while it acknowledges newer ones
    slow     the same, and too slowly for the publisher
    stuck    never finishes the first message, and keeps requeueing the second
    retries  rejects some messages once, for a queue whose dead letters come back
    """
    LONGEST_HOLD = 2  # seconds

    def __init__(self, sites, habits, seed=0):
        super().__init__(sites)
        self.habits, self.dice = habits, random.Random(seed)
        self.finished, self.seen, self.first = collections.Counter(), set(), collections.defaultdict(list)
        self.start()

    def use(self, connection):
        for queue, habit in self.habits.items():
            channel = connection.channel()
            channel.basic_qos(prefetch_count=3 if habit == "slow" else 20)
            channel.basic_consume(queue, lambda channel, method, _, body,
                                  queue=queue: self.take(channel, method, (queue, body.decode())))
        while not self.stopping.is_set():
            connection.process_data_events(0.1)

    def take(self, channel, method, message):
        def finish():
            self.finished[message] += 1
            channel.basic_ack(method.delivery_tag)

        habit, first, later = self.habits[message[0]], self.first[message[0]], channel.connection.call_later
        is_new = message not in self.seen
        self.seen.add(message)
        if is_new and len(first) < 2:
            first.append(message)
        if habit == "stuck" and message in first:
            if message != first[0]:
                later(0.5, lambda: channel.basic_nack(method.delivery_tag))
        elif habit == "quick":
            finish()
        elif is_new and self.dice.random() < 0.1:
            channel.basic_nack(method.delivery_tag, requeue=habit != "retries")
        else:
            later(self.dice.uniform(0, self.LONGEST_HOLD) if self.dice.random() < 0.03 else 0.2 * (habit == "slow"), finish)
