"""AMQP 1.0 by Qpid Proton. A job is in the subject, which AMQP 0-9-1 does not have."""
from proton import Message
from proton.utils import BlockingConnection

from common import SETTINGS, jobs, main, note

ADDRESS = "/queues/jobs" if SETTINGS["release"] >= 4 else "/amq/queue/jobs"
connection = BlockingConnection("{host}:{port}".format(**SETTINGS), timeout=None, user=SETTINGS["user"],
                                password=SETTINGS["password"], virtual_host="vhost:" + SETTINGS["vhost"],
                                allowed_mechs="PLAIN", allow_insecure_mechs=True)


def worker():
    receiver = connection.create_receiver(ADDRESS)
    note("ready", "worker")
    while True:
        note("finished", receiver.receive().subject)
        receiver.accept()


def producer():
    sender = connection.create_sender(ADDRESS)
    for kind, job in jobs():
        sender.send(Message(subject=job, body={"kind": kind}, durable=True))


main(worker=worker, producer=producer)
