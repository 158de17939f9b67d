"""Stands between rmqha and a cluster: lets reading through, and stops and notes whatever would change something."""
import collections
import json
import os
import re
import struct

from lab.proxy import Proxy


class Change(Exception):
    pass


def http_requests(stream):
    """Yields each request that only reads, and its first line."""
    while line := stream.readline():
        method, path = line.decode().split()[:2]
        request = line
        while line not in (b"\r\n", b""):
            line = stream.readline()
            request += line
        if (method, path) == ("POST", "/api/definitions"):
            body = json.loads(stream.read(int(re.search(rb"content-length: (\d+)", request, re.I)[1])))
            path += " in /%s/" % ",".join(sorted({one.get("vhost", "") for entries in body.values() for one in entries}))
        if method not in ("GET", "HEAD") or path.startswith("/api/aliveness-test"):
            raise Change(f"HTTP {method} {path}")
        yield request, path


CONNECTION, CHANNEL = 10, 20
OPEN, QOS, CONFIRM_SELECT = (10, 40), (60, 10), (85, 10)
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
    vhost = None
    while len(head := stream.read(7)) == 7:
        kind, _, size = struct.unpack(">BHI", head)
        rest = stream.read(size + 1)
        if kind == 1 and len(rest) > size and struct.unpack_from(">HH", rest) == OPEN:
            vhost = rest[5:5 + rest[4]].decode()
        if kind == 1 and len(rest) > size and not amqp_method_reads(rest):
            raise Change("AMQP method %d.%d in /%s/" % (*struct.unpack_from(">HH", rest), vhost))
        yield head + rest, None


class Witness:
    def __init__(self):
        self.reset()

    def reset(self):
        self.changes, self.requests = [], collections.Counter()  # by port and path

    def proxy(self, port, protocol):
        """Returns the port of a new proxy to this one."""
        def requests(stream):
            changes, counts = self.changes, self.requests  # of the run that has connected
            try:
                for data, name in protocol(stream):
                    counts[port, name] += 1
                    yield data
            except Change as change:
                changes.append(str(change))

        return Proxy(port, requests).port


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
