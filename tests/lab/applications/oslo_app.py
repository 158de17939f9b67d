"""OpenStack's oslo.messaging with its default settings: RPC casts and calls, and notifications.

The option `quorum` has the setting that `queue migrate` advises.
"""
import signal
import threading

import oslo_messaging as messaging
from oslo_config import cfg

from common import ADDRESS, SETTINGS, jobs, main, note

with open("oslo.conf", "w") as file:
    file.write(f"[oslo_messaging_rabbit]\nrabbit_quorum_queue = {bool(SETTINGS.get('quorum'))}\n")
cfg.CONF(["--config-file", "oslo.conf"])
rpc = messaging.get_rpc_transport(cfg.CONF, "rabbit://" + ADDRESS)
notifications = messaging.get_notification_transport(cfg.CONF, "rabbit://" + ADDRESS)


class Endpoint:
    def work(self, _context, job):
        note("finished", job)

    def echo(self, _context, job):
        return job

    def info(self, _context, _publisher, _event, payload, _metadata):
        note("finished", payload["job"])


def worker():
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    servers = [messaging.get_rpc_server(rpc, messaging.Target(topic="compute", server="one"), [Endpoint()], "threading"),
               messaging.get_notification_listener(notifications, [messaging.Target(topic="notifications")],
                                                   [Endpoint()], "threading")]
    for server in servers:
        server.start()
    note("ready", "worker")
    signal.sigwait([signal.SIGTERM])
    for server in servers:
        server.stop()
        server.wait()


def producer():
    client = getattr(messaging, "get_rpc_client", messaging.RPCClient)(rpc, messaging.Target(topic="compute"))
    notifier = messaging.Notifier(notifications, "shop", driver="messagingv2", topics=["notifications"])
    for kind, job in jobs():
        if kind == "cast":
            client.cast({}, "work", job=job)
        elif kind == "call":  # it blocks until the answer comes, for up to a minute
            threading.Thread(target=lambda job=job: note("finished", client.call({}, "echo", job=job)), daemon=True).start()
        else:
            notifier.info({}, "job", {"job": job})


main(worker=worker, producer=producer)
