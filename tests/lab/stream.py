"""A client of the stream protocol.

As a program, `stream.py HOST USER PASSWORD` logs in, prints "open", and ends when the broker closes the connection.
"""
import contextlib
import gzip
import socket
import struct
import sys
import threading


class StreamReader(threading.Thread):
    """Logs in, and reads `stream` from its beginning. Unless it `keeps_up`, it never renews its credit."""
    PEER_PROPERTIES, SASL_HANDSHAKE, SASL_AUTHENTICATE, TUNE, OPEN = range(0x11, 0x16)
    DECLARE_PUBLISHER, PUBLISH, CONFIRM = 0x01, 0x02, 0x03
    SUBSCRIBE, DELIVER, CREDIT, STORE_OFFSET, CLOSE = 0x07, 0x08, 0x09, 0x0A, 0x16

    def __init__(self, address, user, password, vhost="/", name="", stream=None, keeps_up=True):
        super().__init__(daemon=True)
        self.label, self.keeps_up, self.closed = name, keeps_up, threading.Event()
        self.confirmed = threading.Event()
        self.socket = socket.create_connection(address)
        self.address, self.input = "%s:%d" % self.socket.getsockname(), self.socket.makefile("rb")
        login = f"\0{user}\0{password}".encode()
        self.call(self.PEER_PROPERTIES, struct.pack(">I", 1) + self.string("connection_name") + self.string(name))
        self.call(self.SASL_HANDSHAKE, b"")
        self.call(self.SASL_AUTHENTICATE, self.string("PLAIN") + struct.pack(">I", len(login)) + login)
        self.receive()
        self.send(self.TUNE, struct.pack(">II", 1 << 20, 0))
        self.call(self.OPEN, self.string(vhost))
        if stream:
            self.call(self.SUBSCRIBE, b"\0" + self.string(stream) + struct.pack(">HHI", 1, 1, 0))
        self.start()

    def publish_compressed(self, stream, bodies):
        """As one batch. Returns when it is confirmed."""
        messages = [b"\0\x53\x75\xa0" + bytes([len(body)]) + body for body in bodies]  # a data section of AMQP 1.0
        plain = b"".join(struct.pack(">I", len(message)) + message for message in messages)
        packed = gzip.compress(plain)
        self.send(self.DECLARE_PUBLISHER, struct.pack(">IB", 1, 0) + self.string("") + self.string(stream))
        self.send(self.PUBLISH, struct.pack(">BIQBHII", 0, 1, 1, 0x90, len(bodies), len(plain), len(packed)) + packed)
        assert self.confirmed.wait(60)

    def store_offset(self, stream, offset):
        self.send(self.STORE_OFFSET, self.string("reader") + self.string(stream) + struct.pack(">Q", offset))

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
                if key == self.CONFIRM:
                    self.confirmed.set()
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


if __name__ == "__main__":
    reader = StreamReader((sys.argv[1], 5552), *sys.argv[2:])
    print("open", flush=True)
    reader.join()
