"""Queues with numbered messages."""
from lab.witness import take_all


def fill(vhost, queue, count, arguments=None):
    assert vhost.client.declare(queue, arguments or {}) is None
    for number in range(count):
        vhost.client.publish("", queue, b"%d" % number, {"delivery_mode": 2})


def numbers_in(vhost, queue):
    """Empties it."""
    return [int(body) for _, _, body in take_all(vhost.client.channel, queue)]
