"""AMQP 0-9-1 field tables and message properties as bytes. pika's own decoding hides the types, so it is replaced."""
import struct

import pika

PROPERTIES = ("content-type", "content-encoding", "headers", "delivery-mode", "priority", "correlation-id", "reply-to",
              "expiration", "message-id", "timestamp", "type", "user-id", "app-id", "cluster-id")
_NUMERIC_PROPERTIES = {"delivery-mode": ">B", "priority": ">B", "timestamp": ">Q"}
_FIELD_SIZES = dict(zip(b"VtbBsuIifDldT", (0, 1, 1, 1, 2, 2, 4, 4, 4, 5, 8, 8, 8)))


class Field(bytes):
    """An encoded field value: its type letter, then its bytes."""


def number(kind, layout, *values):
    return Field(kind.encode() + struct.pack(">" + layout, *values))


def sized(kind, data):
    return Field(kind.encode() + struct.pack(">I", len(data)) + data)


def encode(value):
    pieces = []
    pika.data.encode_value(pieces, value)
    return Field(b"".join(pieces))


EVERY_TYPE = {
    "bool": True, "void": None, "int8": number("b", "b", -5), "uint8": number("B", "B", 200),
    "int16": number("s", "h", -300), "uint16": number("u", "H", 60000), "int32": number("I", "i", 3),
    "uint32": number("i", "I", 4000000000), "int64": number("l", "q", -2**60), "float": number("f", "f", 0.1),
    "double": number("d", "d", -0.0), "decimal": number("D", "BI", 2, 1999), "time": number("T", "Q", 1700000000),
    "text": "grüße", "latin1": sized("S", b"gr\xfc\xdfe"), "bytes": b"\0\xff",
    "array": [1, "two", number("s", "h", 3)], "table": {"z": number("f", "f", 1.5), "a": {"deep": None}},
}


def _field_end(data, at):
    size = _FIELD_SIZES.get(data[at])
    return at + 1 + (4 + struct.unpack_from(">I", data, at + 1)[0] if size is None else size)


def table_of(field):
    """The members of a table, still encoded."""
    members, at = {}, 5
    while at < len(field):
        start = at + 1 + field[at]
        end = _field_end(field, start)
        members[field[at + 1:start].decode(errors="replace")], at = Field(field[start:end]), end
    return members


def array_of(field):
    """The elements of an array, still encoded."""
    elements, at = [], 5
    while at < len(field):
        end = _field_end(field, at)
        elements.append(Field(field[at:end]))
        at = end
    return elements


def text_of(field):
    return field[5:].decode(errors="replace")


class Properties(pika.spec.BasicProperties):
    """What pika sends and receives in place of its own. It checks the type of those that the broker returns."""

    def __init__(self, values=None):
        flags, self.data = 0, b""
        for index, name in enumerate(PROPERTIES):
            if name not in (values or {}):
                continue
            flags |= 0x8000 >> index
            if name == "headers":
                self.data += encode(values[name])[1:]
            elif name in _NUMERIC_PROPERTIES:
                self.data += struct.pack(_NUMERIC_PROPERTIES[name], values[name])
            else:
                self.data += bytes([len(values[name].encode())]) + values[name].encode()
        self.data = struct.pack(">H", flags) + self.data

    def encode(self):
        return [self.data]

    def decode(self, encoded, offset=0):
        self.data = bytes(encoded[offset:])
        return self

    def fields(self):
        """The bytes of each property, and of each header under "header NAME"."""
        found, at, (flags,) = {}, 2, struct.unpack_from(">H", self.data)
        for index, name in enumerate(PROPERTIES):
            if not flags & 0x8000 >> index:
                continue
            if name == "headers":
                end = at + 4 + struct.unpack_from(">I", self.data, at)[0]
                found.update(("header " + key, value) for key, value in table_of(b"F" + self.data[at:end]).items())
            else:
                layout = _NUMERIC_PROPERTIES.get(name)
                end = at + (struct.calcsize(layout) if layout else 1 + self.data[at])
                found[name] = self.data[at:end]
            at = end
        return found


def _encode_value(pieces, value, encode_with_pika=pika.data.encode_value):
    if not isinstance(value, Field):
        return encode_with_pika(pieces, value)
    pieces.append(value)
    return len(value)


pika.data.encode_value = _encode_value
pika.spec.props[Properties.INDEX] = Properties
