"""Stands between rmqha and a cluster: lets reading through, and stops and notes whatever would change something."""
import collections
import os
import socket
import struct
import threading


class Change(Exception):
    pass


def http_requests(stream):
    """Yields each request that only reads, and its first line."""
    while line := stream.readline():
        method, path = line.decode().split()[:2]
        if method not in ("GET", "HEAD") or path.startswith("/api/aliveness-test"):
            raise Change(f"HTTP {method} {path}")
        request = line
        while line not in (b"\r\n", b""):
            line = stream.readline()
            request += line
        yield request, path


CONNECTION, CHANNEL = 10, 20
QOS, CONFIRM_SELECT = (60, 10), (85, 10)
NAMES_BEFORE_PASSIVE = {(40, 10): 2, (50, 10): 1}  # exchange.declare, queue.declare


def amqp_method_reads(payload):
    method = struct.unpack_from(">HH", payload)
    if method in NAMES_BEFORE_PASSIVE:
        at = 6
        for _ in range(NAMES_BEFORE_PASSIVE[method]):
            at += 1 + payload[at]
        return bool(payload[at] & 1)
    # Getting or consuming is a change too: a message that is given back counts as redelivered.
    return method[0] in (CONNECTION, CHANNEL) or method in (QOS, CONFIRM_SELECT)


def amqp_frames(stream):
    """Yields the protocol header, and each frame that only reads."""
    yield stream.read(8), "AMQP"
    while len(head := stream.read(7)) == 7:
        kind, _, size = struct.unpack(">BHI", head)
        rest = stream.read(size + 1)
        if kind == 1 and len(rest) > size and not amqp_method_reads(rest):
            raise Change("AMQP method %d.%d" % struct.unpack_from(">HH", rest))
        yield head + rest, None


class Witness:
    def __init__(self):
        self.changes = []
        self.requests = collections.Counter()  # by port and path

    def reset(self):
        self.changes, self.requests = [], collections.Counter()

    def proxy(self, port, protocol):
        """Returns the port of a new proxy to this one."""
        listener = socket.create_server(("127.0.0.1", 0))

        def accept():
            while True:
                in_background(self._serve, listener.accept()[0], port, protocol, self.changes, self.requests)

        in_background(accept)
        return listener.getsockname()[1]

    @staticmethod
    def _serve(client, port, protocol, changes, requests):
        with client, socket.create_connection(("127.0.0.1", port)) as server:
            for end in (client, server):
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            in_background(pass_on, server, client)
            try:
                for data, name in protocol(client.makefile("rb")):
                    if name:
                        requests[port, name] += 1
                    server.sendall(data)
            except Change as change:
                changes.append(str(change))
            except OSError:
                pass
            hang_up(server)


def in_background(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def hang_up(end):
    try:
        end.shutdown(socket.SHUT_RDWR)
    except OSError:
        pass


def pass_on(source, target):
    try:
        while data := source.recv(65536):
            target.sendall(data)
    except OSError:
        pass
    hang_up(target)


def files_in(folder):
    """What tells each file and folder below this one from a changed one, by path."""
    found = {}
    for parent, folders, files in os.walk(folder):
        for name in folders + files:
            path = os.path.join(parent, name)
            try:
                info = os.lstat(path)
            except FileNotFoundError:
                continue
            found[os.path.relpath(path, folder)] = info.st_mode if name in folders else (info.st_ino, info.st_ctime_ns)
    return found
