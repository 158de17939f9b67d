"""A client of each protocol that logs in with a wrong password. Each returns when it has been refused."""
import socket
import struct

import pika
import proton
import pytest
from proton.utils import BlockingConnection

USER, PASSWORD = "till", "outdated"


def exchange(cluster, protocol, *requests):
    """The last answer."""
    with socket.create_connection((cluster.host, cluster.port_of(protocol)), 60) as connection:
        for request in requests:
            connection.sendall(request)
            answer = connection.recv(9999)
        return answer


def amqp(cluster):
    with pytest.raises(pika.exceptions.ProbableAuthenticationError):
        cluster.connect(login=(USER, PASSWORD))


def amqp10(cluster):
    with pytest.raises(proton.ProtonException):
        BlockingConnection(f"{cluster.host}:{cluster.port}", user=USER, password=PASSWORD, allowed_mechs="PLAIN",
                           allow_insecure_mechs=True, timeout=60)


def mqtt(cluster):
    body = b"\0\4MQTT\4\xc2\0\x3c" + b"".join(struct.pack(">H", len(one)) + one.encode() for one in ("c", USER, PASSWORD))
    assert exchange(cluster, "mqtt", bytes([16, len(body)]) + body)[3] == 4  # bad user name or password


def stomp(cluster):
    frame = f"CONNECT\naccept-version:1.0\nhost:/\nlogin:{USER}\npasscode:{PASSWORD}\n\n\0"
    assert exchange(cluster, "stomp", frame.encode()).startswith(b"ERROR")


def stream(cluster):
    login = f"\0{USER}\0{PASSWORD}".encode()
    commands = {0x11: struct.pack(">i", 0), 0x12: b"", 0x13: b"\0\5PLAIN" + struct.pack(">i", len(login)) + login}
    frames = [struct.pack(">IHHI", 8 + len(body), key, 1, 1) + body for key, body in commands.items()]
    assert exchange(cluster, "stream", *frames)[12:14] == b"\0\x08"  # authentication failure


CLIENTS = [amqp, amqp10, mqtt, stomp, stream]
