"""Applications, sound and faulty, made of pika and of sockets. Each runs in a thread until it is stopped."""
import contextlib
import select
import socket
import struct
import threading

import pika

PERSISTENT = pika.BasicProperties(delivery_mode=2)


class Application(threading.Thread):
    """A named connection. `closed` is set when the broker has closed it."""

    def __init__(self, vhost, name):
        super().__init__(daemon=True)
        cluster = vhost.cluster
        self.label, self.stopping, self.closed = name, threading.Event(), threading.Event()
        self.connection = pika.BlockingConnection(pika.ConnectionParameters(
            cluster.node["host"], cluster.node["port"], vhost.name, pika.PlainCredentials(cluster.user, cluster.password),
            heartbeat=0, client_properties={"connection_name": name}))
        self.channel = self.connection.channel()
        self.address = "%s:%d" % self.connection._impl._transport._sock.getsockname()

    def step(self):
        self.connection.process_data_events(0.2)

    def run(self):
        try:
            while not self.stopping.is_set():
                self.step()
            self.connection.close()
        except pika.exceptions.AMQPError:
            self.closed.set()

    def stop(self):
        self.stopping.set()
        self.join()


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


class StreamReader(threading.Thread):
    """Reads a stream from its beginning over the stream protocol. Unless it `keeps_up`, it never renews its credit."""
    PEER_PROPERTIES, SASL_HANDSHAKE, SASL_AUTHENTICATE, TUNE, OPEN = range(0x11, 0x16)
    SUBSCRIBE, DELIVER, CREDIT, CLOSE = 0x07, 0x08, 0x09, 0x16

    def __init__(self, vhost, name, stream, keeps_up):
        super().__init__(daemon=True)
        cluster = vhost.cluster
        port = next(one["port"] for one in cluster.api("GET", "overview")["listeners"] if one["protocol"] == "stream")
        self.label, self.keeps_up, self.closed = name, keeps_up, threading.Event()
        self.socket = socket.create_connection((cluster.node["host"], port))
        self.address, self.input = "%s:%d" % self.socket.getsockname(), self.socket.makefile("rb")
        login = f"\0{cluster.user}\0{cluster.password}".encode()
        self.call(self.PEER_PROPERTIES, struct.pack(">I", 1) + self.string("connection_name") + self.string(name))
        self.call(self.SASL_HANDSHAKE, b"")
        self.call(self.SASL_AUTHENTICATE, self.string("PLAIN") + struct.pack(">I", len(login)) + login)
        self.receive()
        self.send(self.TUNE, struct.pack(">II", 1 << 20, 0))
        self.call(self.OPEN, self.string(vhost.name))
        self.call(self.SUBSCRIBE, b"\0" + self.string(stream) + struct.pack(">HHI", 1, 1, 0))
        self.start()

    @staticmethod
    def string(text):
        return struct.pack(">H", len(text)) + text.encode()

    def send(self, key, body):
        self.socket.sendall(struct.pack(">IHH", len(body) + 4, key, 1) + body)

    def receive(self):
        return self.input.read(struct.unpack(">I", self.input.read(4))[0])

    def call(self, key, body):
        self.send(key, struct.pack(">I", key) + body)
        assert struct.unpack(">HHIH", self.receive()[:10])[3] == 1, f"command {key} was refused"

    def run(self):
        try:
            while (key := struct.unpack(">H", self.receive()[:2])[0]) != self.CLOSE:
                if key == self.DELIVER and self.keeps_up:
                    self.send(self.CREDIT, struct.pack(">BH", 0, 1))
        except (OSError, struct.error):
            pass
        self.closed.set()
        self.input.close()
        self.socket.close()

    def stop(self):
        with contextlib.suppress(OSError):
            self.socket.shutdown(socket.SHUT_RDWR)
        self.join()


class Relay(threading.Thread):
    """Passes connections on to the broker. Those that are open at freeze() carry nothing from then on."""

    def __init__(self, cluster):
        super().__init__(daemon=True)
        self.target, self.peers, self.frozen, self.stopping = (cluster.node["host"], cluster.node["port"]), {}, set(), False
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        self.start()

    def freeze(self):
        self.frozen = set(self.peers)

    def run(self):
        while not self.stopping:
            for ready in select.select([self.listener, *(set(self.peers) - self.frozen)], [], [], 0.2)[0]:
                if ready is self.listener:
                    near, far = self.listener.accept()[0], socket.create_connection(self.target)
                    self.peers.update({near: far, far: near})
                elif ready in self.peers and ready not in self.frozen:
                    self.forward(ready)
        for one in [self.listener, *self.peers]:
            one.close()

    def forward(self, source):
        try:
            if data := source.recv(65536):
                return self.peers[source].sendall(data)
        except OSError:
            pass
        for one in (source, self.peers[source]):
            del self.peers[one]
            one.close()

    def stop(self):
        self.stopping = True
        self.join()
