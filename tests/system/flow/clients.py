"""Applications, sound and faulty, made of pika. Each runs in a thread until it is stopped."""
import threading

import pika

from lab.background import Background

PERSISTENT = pika.BasicProperties(delivery_mode=2)


class Application(Background):
    """A named connection. `closed` is set when the broker has closed it."""

    def __init__(self, vhost, name):
        super().__init__()
        self.label, self.closed = name, threading.Event()
        self.connection = vhost.cluster.connect(vhost.name, name=name)
        self.channel = self.connection.channel()
        self.address = "%s:%d" % self.connection._impl._transport._sock.getsockname()

    def step(self):
        self.connection.process_data_events(0.2)

    def work(self):
        try:
            while not self.stopping.is_set():
                self.step()
            self.connection.close()
        except pika.exceptions.AMQPError:
            self.closed.set()


class Consumer(Application):
    """Settles each message after `seconds`, by "ack", "reject" or "requeue"; with "hold" it never does."""

    def __init__(self, vhost, name, queues, how="ack", prefetch=10, seconds=0, arguments=None):
        super().__init__(vhost, name)
        self.how, self.seconds, self.received = how, seconds, 0
        self.channel.basic_qos(prefetch_count=prefetch)
        for queue in [queues] if isinstance(queues, str) else queues:
            self.channel.basic_consume(queue, self.take, arguments=arguments)
        self.start()

    def take(self, channel, method, _properties, body):
        self.received += 1
        how, tag = self.how(method, body) if callable(self.how) else self.how, method.delivery_tag
        if how == "ack":
            self.connection.call_later(self.seconds, lambda: channel.basic_ack(tag))
        elif how != "hold":
            self.connection.call_later(self.seconds or 0.1, lambda: channel.basic_reject(tag, requeue=how == "requeue"))


class OneEachSecond(Consumer):
    def take(self, *delivery):
        self.seconds += 1
        super().take(*delivery)


class Publisher(Application):
    """Publishes with each of the keys in turn."""

    def __init__(self, vhost, name, exchange, keys, rate=4):
        super().__init__(vhost, name)
        self.exchange, self.keys, self.pause = exchange, keys, 1 / rate
        self.start()

    def step(self):
        for key in self.keys:
            self.channel.basic_publish(self.exchange, key, b"x", PERSISTENT)
            self.connection.sleep(self.pause)
