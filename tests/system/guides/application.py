"""application.py USER PASSWORD_FILE HOST...: a client that shares no code with rmqha, and runs until its host ends.

It publishes numbers to the exchange "shop" with confirms, and consumes the queue "orders". The queue "archive" keeps
all messages. While the file no-ROLE exists, that role rests, and writes ROLE-rests. Each role appends its numbers to
ROLE.log.
"""
import itertools
import random
import sys
import threading
import time
from pathlib import Path

import pika

user, password_file, *hosts = sys.argv[1:]
LOGIN = pika.PlainCredentials(user, Path(password_file).read_text(encoding="utf-8").strip())
PERSISTENT = pika.BasicProperties(delivery_mode=2)
NUMBERS = itertools.count(1)


def connect():
    return pika.BlockingConnection(pika.ConnectionParameters(random.choice(hosts), credentials=LOGIN, heartbeat=30))


def publish(channel):
    channel.confirm_delivery()
    for number in NUMBERS:
        channel.basic_publish("shop", "", str(number), PERSISTENT, mandatory=True)
        yield number
        channel.connection.sleep(0.2)


def consumer_of(queue):
    def consume(channel):
        channel.basic_qos(prefetch_count=100)
        for delivery, _, body in channel.consume(queue, inactivity_timeout=1):
            yield int(body) if delivery else None
            if delivery:
                channel.basic_ack(delivery.delivery_tag)
    return consume


def keep_up(role, work):
    off, rests = Path(f"no-{role}"), Path(f"{role}-rests")
    with open(f"{role}.log", "a", buffering=1, encoding="utf-8") as log:
        while True:
            if off.exists():
                rests.touch()
            else:
                rests.unlink(missing_ok=True)
                try:
                    with connect() as connection:
                        for number in work(connection.channel()):
                            if number:
                                print(number, file=log)
                            if off.exists():
                                break
                except (pika.exceptions.AMQPError, OSError) as error:
                    print(f"{role}: {error!r}", file=sys.stderr, flush=True)
            time.sleep(0.5)  # between two attempts


with connect() as first:
    topology = first.channel()
    topology.exchange_declare("shop", "fanout", durable=True)
    for name in ("orders", "archive"):
        topology.queue_declare(name, durable=True)
        topology.queue_bind(name, "shop")
threads = [threading.Thread(target=keep_up, args=role)
           for role in (("publisher", publish), ("orders", consumer_of("orders")), ("archive", consumer_of("archive")))]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
