"""The jobs of waits_bench. Each does the same work twice, by plain requests and by rmqha, and checks both results."""
import contextlib
import functools
import json
import re
import statistics
import threading
import time
from typing import NamedTuple

import pika

from lab.cluster import Cluster
from lab.meter import Meter
from lab.wait import wait_until
from lab.witness import Broker, Vhost, quoted

PLUGINS = ["rabbitmq_shovel", "rabbitmq_shovel_management", "rabbitmq_federation", "rabbitmq_federation_management"]
MIGRATE = "queue migrate --yes --accept declare --accept default-exchange"
MESSAGES = 10


class Row(NamedTuple):
    name: str
    plain: float
    rmqha: float
    planned: int = 0


class Lab:
    def __init__(self, program, version, folder):
        self.program, self.version, self.folder = program, version, folder

    @functools.cached_property
    def cluster(self):
        return Cluster.up(self.program, "east", self.version, plugins=PLUGINS)

    @functools.cached_property
    def standby(self):
        return Cluster.up(self.program, "west", self.version, plugins=PLUGINS)

    @contextlib.contextmanager
    def vhost(self, name, queues=0, kind="classic", messages=MESSAGES):
        with Vhost(self.cluster, name) as vhost:
            self.cluster.api("POST", f"definitions/{name}", definitions(queues, kind))
            channel = vhost.client.connection.channel()
            channel.tx_select()
            for queue in names(queues) * messages:
                channel.basic_publish("events", queue, "text", pika.BasicProperties(delivery_mode=2))
            channel.tx_commit()
            yield vhost


def seconds(work, *arguments):
    start = time.monotonic()
    work(*arguments)
    return time.monotonic() - start


def names(count):
    return [f"q{number}" for number in range(count)]


def definitions(count, kind, **place):
    plain = {"durable": True, "auto_delete": False, **place}
    return {"exchanges": [{"name": "events", "type": "direct", "arguments": {}, **plain}] * bool(count),
            "queues": [{"name": name, "arguments": {"x-queue-type": kind}, **plain} for name in names(count)],
            "bindings": [{"source": "events", "destination": name, "destination_type": "queue", "routing_key": name,
                          "arguments": {}, **place} for name in names(count)]}


def check(vhost, count, kind, messages=MESSAGES):
    assert vhost.queue_types() == dict.fromkeys(names(count), kind)
    assert all(vhost.client.ready(name) == messages for name in names(count))


def start_shovel(broker, source, old, target, new):
    broker.api("PUT", f"parameters/shovel/{source}/{old}", {"value": {
        "src-uri": f"amqp:///{source}", "src-queue": old, "dest-uri": f"amqp:///{target}", "dest-queue": new,
        "src-delete-after": "queue-length"}})


def shovel(vhost, old, new, messages=MESSAGES):
    start_shovel(vhost.cluster, vhost.name, old, vhost.name, new)
    while vhost.client.ready(new) < messages or vhost.cluster.api("GET", f"parameters/shovel/{vhost.name}/{old}"):
        time.sleep(0.02)


def replace_by_hand(vhost, count, kind, messages=MESSAGES):
    channel = vhost.client.channel
    for name in names(count):
        for old, new, new_kind in ((name, name + ".spare", "quorum"), (name + ".spare", name, kind)):
            channel.queue_declare(new, durable=True, arguments={"x-queue-type": new_kind})
            channel.queue_bind(new, "events", name)
            channel.queue_unbind(old, "events", name)
            shovel(vhost, old, new, messages)
            channel.queue_delete(old)


def in_place(lab, count, messages=MESSAGES, title="migrate --all --in-place"):
    with lab.vhost("plain", count, messages=messages) as vhost:
        plain = [seconds(replace_by_hand, vhost, count, kind, messages) for kind in ("quorum", "classic")]
        check(vhost, count, "classic", messages)
    with lab.vhost("rmqha", count, messages=messages) as vhost:
        line = f"{MIGRATE} --all --in-place --delivery-limit unlimited"
        planned = vhost.rmqha.json(line, "--plan")["time_to_move_s"]
        yield Row(title, plain[0], seconds(vhost.rmqha, line), planned)
        check(vhost, count, "quorum", messages)
        line = f"{MIGRATE} --in-place --rollback {' '.join(names(count))}"
        planned = re.search(r"about (?:(\d+)m)?([\d.]+)?", vhost.rmqha(line, "--dry-run"))
        yield Row("its --rollback", plain[1], seconds(vhost.rmqha, line),
                  planned and round(60 * int(planned[1] or 0) + float(planned[2] or 0)))
        check(vhost, count, "classic", messages)


def in_place_long(lab, messages):
    return in_place(lab, 1, messages, "migrate --in-place, N messages")


def to_vhost(lab, count):
    with Meter(lab.cluster, round_trip=0.02) as meter:
        far = Broker("127.0.0.1", lab.cluster.user, lab.cluster.password, meter.amqp.port, meter.management.port)

        def by_hand():
            far.api("POST", "definitions/new", definitions(count, "quorum"))
            for name in names(count):
                start_shovel(far, "old", name, "new", name)
            with far.connect("new") as connection:
                channel = connection.channel()
                for name in names(count):
                    wait_until("it is moved", lambda: channel.queue_declare(name, passive=True).method.message_count == MESSAGES)

        with lab.vhost("old", count), lab.vhost("new"):
            plain = seconds(by_hand)
        with lab.vhost("old", count) as old, lab.vhost("new") as new:
            rmqha, line = old.rmqha.using(*meter.options), f"{MIGRATE} --all --to-vhost new --delivery-limit unlimited"
            planned = rmqha.json(line, "--plan")["time_to_move_s"]
            yield Row("migrate --all --to-vhost, 20 ms away", plain, seconds(rmqha, line), planned)
            check(new, count, "quorum")


def one_object(lab, count):
    """The plain way is the same command on a broker without the others. Medians of five."""
    def times(vhost):
        wait_until("it has statistics", lambda: lab.cluster.api("GET", "queues/shop/one").get("messages") == 0)
        vhost.rmqha("setup set user intern password_hash=")
        lines = {"queue status": lambda _: "queue status one", "queue why": lambda _: "queue why one",
                 "setup set user": lambda turn: f"setup set user intern tags=tag{turn}"}
        return {name: statistics.median(seconds(functools.partial(vhost.rmqha, exits=(0, 1, 3)), line(turn)) for turn in range(5))
                for name, line in lines.items()}

    with lab.vhost("shop") as vhost, contextlib.ExitStack() as stack:
        vhost.client.declare("one", {})
        alone = times(vhost)
        lab.cluster.api("POST", "definitions/shop", definitions(count, "classic"))
        for _ in range(count * 3 // 100):
            connection = stack.enter_context(lab.cluster.connect("shop"))
            for _ in range(50):
                connection.channel().basic_publish("events", "q0", "text")
        wait_until("the channels are counted",
                   lambda: lab.cluster.api("GET", "overview")["object_totals"]["channels"] >= count * 3 // 2)
        time.sleep(15)  # until the new queues and channels are idle
        for name, took in times(vhost).items():
            yield Row(f"{name}, among N queues and 1.5 N channels", alone[name], took)


def set_up(lab, count, kind="classic"):
    file = lab.folder / "definitions.json"
    wanted = definitions(count, kind, vhost="shop")
    with lab.vhost("shop") as vhost:
        plain = seconds(lab.cluster.api, "POST", "definitions", wanted)
        file.write_text(json.dumps(lab.cluster.api("GET", "definitions")))
    for command in ("apply", "restore"):
        with lab.vhost("shop") as vhost:
            yield Row(f"setup {command}, {kind}", plain, seconds(vhost.rmqha, f"setup {command} --yes", file))
            check(vhost, count, kind, 0)


def set_up_quorum(lab, count):
    return set_up(lab, count, "quorum")


def remove(lab, count, kind="classic"):
    def by_hand(path):
        for name in names(count):
            lab.cluster.api("DELETE", f"queues/shop/{name}{path}")

    with lab.vhost("shop", count, kind):
        plain = [seconds(by_hand, path) for path in ("/contents", "")]
    with lab.vhost("shop", count, kind) as vhost:
        yield Row(f"queue purge --pattern, {kind}", plain[0], seconds(vhost.rmqha, "queue purge --pattern ^.* --yes"))
        check(vhost, count, kind, 0)
        yield Row(f"queue delete --pattern, {kind}", plain[1], seconds(vhost.rmqha, "queue delete --pattern ^.* --yes"))
        check(vhost, 0, kind)


def remove_quorum(lab, count):
    return remove(lab, count, "quorum")


def policy(lab, count):
    with lab.vhost("shop", count) as vhost:
        plain = seconds(lab.cluster.api, "PUT", "policies/shop/cap", {"pattern": ".", "definition": {"max-length": 1000}})
        yield Row("policy set, for N queues", plain, seconds(vhost.rmqha, "policy set cap . max-length=2000 --yes"))


def move(lab, messages):
    with lab.vhost("shop", 1, messages=messages) as vhost:
        vhost.client.declare("other", {})
        plain = seconds(shovel, vhost, "q0", "other", messages)
        yield Row("queue move, N messages", plain, seconds(vhost.rmqha, "queue move other q0 --yes"))
        assert vhost.client.ready("q0") == messages


def close(lab, count):
    def listed():
        return [one["name"] for one in lab.cluster.api("GET", "vhosts/shop/connections") if one.get("user") == "intern"]

    def by_hand():
        for name in listed():
            lab.cluster.api("DELETE", "connections/" + quoted(name))
        while listed():
            time.sleep(0.02)

    def answer(clients):
        while any(client.is_open for client in clients):
            time.sleep(0.05)
            for client in clients:
                with contextlib.suppress(pika.exceptions.AMQPError, ValueError):  # the last: it is closed
                    client.process_data_events()

    with lab.vhost("shop") as vhost:
        lab.cluster.add_user("intern", "secret", "shop")
        took = []
        for work in (by_hand, functools.partial(vhost.rmqha, "client close --of-user intern --yes")):
            clients = [lab.cluster.connect("shop", ("intern", "secret")) for _ in range(count)]
            wait_until("they are listed", lambda: len(listed()) == len(clients))
            threading.Thread(target=answer, args=[clients], daemon=True).start()
            took.append(seconds(work))
            assert not listed()
        yield Row("client close", *took)


def site(lab, count):
    """The plain way imports at each site what `site setup` has left there."""
    sites = (lab.cluster, lab.standby)

    def wipe():
        for one in sites:
            for path in ("policies/shop/rmqha.site.links", "vhosts/shop", "global-parameters/rmqha.site"):
                one.api("DELETE", path)

    with lab.vhost("shop", count, messages=0) as vhost:
        vhost.client.close()  # rmqha would wait for the name of a new connection with its own login
        took = seconds(lab.program, "site setup --active east --standby west --vhosts ^shop$ --yes")
        exported = [one.api("GET", "definitions") for one in sites]
    wipe()
    with lab.vhost("shop", count, messages=0):
        yield Row("site setup", sum(seconds(one.api, "POST", "definitions", its) for one, its in zip(sites, exported)), took)
    wipe()


JOBS = [(in_place, (20, 200)), (in_place_long, (5_000, 50_000)), (to_vhost, (10, 100)), (one_object, (200, 2_000)),
        (set_up, (200, 2_000)), (set_up_quorum, (10, 100)), (remove, (200, 2_000)), (remove_quorum, (10, 100)),
        (policy, (200, 2_000)), (move, (5_000, 50_000)), (close, (20, 200)), (site, (5, 50))]
