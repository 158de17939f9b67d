"""stream_client.py HOST USER PASSWORD: logs in with the stream protocol, prints "open", and ends when the broker closes."""
import socket
import struct
import sys

PEER_PROPERTIES, SASL_HANDSHAKE, SASL_AUTHENTICATE, TUNE, OPEN = range(0x11, 0x16)
OK = 1

host, user, password = sys.argv[1:]
connection = socket.create_connection((host, 5552)).makefile("rwb")


def string(text):
    return struct.pack(">H", len(text)) + text.encode()


def send(key, body):
    connection.write(struct.pack(">IHH", len(body) + 4, key, 1) + body)
    connection.flush()


def receive():
    return connection.read(struct.unpack(">I", connection.read(4))[0])


def call(key, body):
    send(key, struct.pack(">I", key) + body)
    assert struct.unpack(">HHIH", receive()[:10])[3] == OK, f"command {key} was refused"


login = f"\0{user}\0{password}".encode()
call(PEER_PROPERTIES, struct.pack(">I", 0))
call(SASL_HANDSHAKE, b"")
call(SASL_AUTHENTICATE, string("PLAIN") + struct.pack(">I", len(login)) + login)
receive()
send(TUNE, struct.pack(">II", 1 << 20, 0))  # no heartbeats
call(OPEN, string("/"))
print("open", flush=True)
connection.read()
