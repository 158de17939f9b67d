"""Celery with its default settings, one route, and results by RPC.

Options: `topic` routes the tasks through a topic exchange; `quorum` has the settings that `queue migrate` advises;
`named` has the routes that `site plan` advises; `confirms` waits for the broker to have each task.
"""
import queue
import threading

from celery import VERSION, Celery, signals
from kombu import Exchange, Queue

from common import ADDRESS, SETTINGS, jobs, main, note

app = Celery("shop", broker="amqp://" + ADDRESS, backend="rpc://")
app.conf.task_routes = {"routed": {"queue": "mail"}}
arguments = {"x-queue-type": "quorum"} if SETTINGS.get("quorum") else None
if SETTINGS.get("topic"):
    app.conf.task_queues = [Queue(name, Exchange("tasks", "topic"), f"{name}.#", queue_arguments=arguments)
                            for name in ("celery", "mail")]
    app.conf.task_routes = {"routed": {"queue": "mail", "routing_key": "mail.job"},
                            "*": {"queue": "celery", "routing_key": "celery.job"}}
elif arguments and VERSION < (5, 5):
    app.conf.task_queues = [Queue(name, Exchange(name), name, queue_arguments=arguments) for name in ("celery", "mail")]
if SETTINGS.get("named"):
    app.conf.task_routes = {"routed": {"queue": "mail", "exchange": "mail", "routing_key": "mail"},
                            "*": {"exchange": "celery", "routing_key": "celery"}}
if SETTINGS.get("confirms"):
    app.conf.broker_transport_options = {"confirm_publish": True}
if arguments:
    app.conf.update({"worker_prefetch_multiplier": 0} if VERSION < (5, 5) else {"task_default_queue_type": "quorum"})


@app.task(name="plain", ignore_result=True)
def plain(job):
    note("finished", job)


@app.task(name="routed", ignore_result=True)
def routed(job):
    note("finished", job)


@app.task(name="retrying", ignore_result=True, bind=True)
def retrying(self, job):
    if not self.request.retries:
        raise self.retry(countdown=1)
    note("finished", job)


@app.task(name="result")
def result(job):
    return job


def worker():
    signals.worker_ready.connect(lambda **_: note("ready", "worker"), weak=False)
    app.worker_main(["worker", "--queues", "celery,mail", "--concurrency", "2"])


def ask(wanted, sent):
    """Results come to the thread that has sent the task."""
    pending = []
    while True:
        try:
            pending.append(result.delay(wanted.get(timeout=0.2)))
            sent.put(True)
        except queue.Empty:
            for one in [one for one in pending if one.ready()]:
                pending.remove(one)
                note("finished", one.result)


def producer():
    wanted, sent = queue.Queue(), queue.Queue()
    threading.Thread(target=ask, args=(wanted, sent), daemon=True).start()
    for kind, job in jobs():
        if kind == "result":
            wanted.put(job)
            sent.get(timeout=120)
        elif kind == "eta":
            plain.apply_async([job], countdown=3)
        else:
            app.tasks[kind].delay(job)


main(worker=worker, producer=producer)
