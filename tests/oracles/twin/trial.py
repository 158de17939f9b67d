"""One seed: builds the twins, lets a scenario change the subject, and compares."""
import random
import tempfile
import threading
import time
import traceback
from contextlib import closing, contextmanager
from dataclasses import dataclass

from lab import links
from lab.names import names_for
from lab.random_topology import random_topology
from lab.wait import DEADLINE, poll
from lab.witness import Vhost
from oracles.twin.comparison import Difference, Expectation, differences
from oracles.twin.probes import probe
from oracles.twin.traffic import Publisher, Traffic, Twin, Worker
from oracles.twin.user import NoEnd, User

PATIENCE = 30  # seconds until a missing message counts as lost


@dataclass
class Report:
    seed: int
    kind: str
    ordinary: bool  # the command should have gone through
    refusals: list
    findings: list
    allowed: int  # differences that rmqha had named
    log: list


class Trial:
    def __init__(self, options, seed, needed=(), disturbance=None):
        self.options, self.seed = options, seed
        self.random = random.Random(f"{options.mode} {seed}")
        self.topology = random_topology(self.random, options.source, needed)
        self.vhosts, self.found, self.lines = [], [], self.topology.lines()
        self.control = Twin("control", self.vhost("control"), self.topology)
        self.subject = Twin("subject", self.vhost("subject"), self.topology)
        self.source = self.subject.home
        self.traffic = Traffic(self.control, self.subject)
        self.expectation, self.user = Expectation(), User(self)
        self.kind, self.ordinary = "none", False
        self.touched = self.topology.queues  # those worth probing
        self.worker = self.publisher = self.directory = None
        self.disturbance = disturbance and disturbance(self)

    def log(self, text):
        self.lines.append(text)

    def chance(self, probability):
        return self.random.random() < probability

    def next_disturbance(self):
        return None if not self.disturbance or self.disturbance.has_struck else self.disturbance

    def vhost(self, role, cluster=None):
        names = names_for(self.options.source.version)
        name = f"twin-{self.seed}-{role} {names[self.seed % len(names)]}"[:255]
        self.vhosts.append(Vhost(cluster or self.options.source, name))
        return self.vhosts[-1]

    def here(self, *words):
        """A command line for the subject's first vhost."""
        return ["--context", self.source.cluster.context, "--vhost", self.source.name, *words]

    def definitions(self):
        """Without the queues that come and go by themselves."""
        return {line for vhost in self.subject.vhosts for line in vhost.definitions()
                if not any(queue.on_demand and queue.name in line for queue in self.topology.queues)}

    def require_unchanged(self, before, what):
        # The broker may still be at work on the last request of a command that was killed.
        if not self.user.has_killed and (changed := before ^ self.definitions()):
            self.found.append(Difference("changed", f"{what} changed: " + "; ".join(sorted(changed))))

    def fill(self):
        """The backlog, of which consumers have rejected some."""
        for flow in self.topology.flows:
            queue = self.topology.queue(flow.queue)
            if queue and queue.role == "work" and "dead-letter-exchange" in queue.settings:
                self.traffic.send_and_reject(flow, "rejected", 2)
        for flow in self.topology.flows:
            for _ in range(flow.backlog):
                self.traffic.send(flow, "backlog")

    @contextmanager
    def in_use(self, queues, paused=lambda flow: False, worker=0.25, most=None):
        """Publishers send during the block, mostly to these queues; with the probability `worker`, one of the queues
        has a consumer that holds messages for the first seconds."""
        names = [queue.name for queue in queues]
        flows = [flow for flow in self.topology.flows if not paused(flow)]
        held = [queue.name for queue in queues if queue.role == "work" and not queue.auto_delete]
        timer = threading.Timer(self.random.uniform(1, 8), self.dismiss_worker)
        if held and self.chance(worker) and not self.disturbance:
            self.worker = Worker(self.traffic.twins, self.random.choice(held), cancelled=self.chance(0.7))
            self.log(f'a worker holds messages of "{self.worker.queue}"'
                     + ", and has cancelled" * self.worker.cancelled)
            self.expectation.ordered = False
            timer.start()
        try:
            with Publisher(self.traffic, flows + 2 * [flow for flow in flows if flow.queue in names], most) as self.publisher:
                yield
        finally:
            timer.cancel()
            self.dismiss_worker()

    def dismiss_worker(self):
        if self.worker:
            self.worker.leave()

    def calm_down(self):
        """Publishers stop, and what can expire does, so that no more messages come."""
        self.publisher.stop()
        self._wait_for_expiry([(self.subject, place) for place in self.subject.places() if self._expires(self.subject, place[1])])

    def has_worker(self):
        return bool(self.worker and self.worker.clients)

    def switch_to(self, vhost, may_lack=("work", "delay", "session", "subscriber")):
        """The applications go on there. Queues with these roles are theirs to declare, if they have not come along."""
        present = vhost.queue_types()
        self.expectation.absent[vhost] = {queue.name for queue in self.topology.queues
                                          if (queue.on_demand or queue.name) not in present and queue.role in may_lack}
        self.subject.home = vhost

    def _expires(self, twin, name):
        queue = self.topology.queue(twin.logical(name))
        changed = twin is self.subject and queue and ("message-ttl", queue.name) in self.expectation.named
        return queue and queue.role == "delay" and not changed

    @staticmethod
    def _wait_for_expiry(places):
        return poll(lambda: not any(vhost.client.ready(name) for _, (vhost, name) in places), DEADLINE / 2)

    def _unexplained(self):
        return [one for one in differences(self.traffic, self.expectation) if not self.expectation.allows(one)]

    def settle(self, known=()):
        """Consumes until all that can expire has, and the twins agree, or nothing has come for a long time."""
        places = [(twin, place) for twin in self.traffic.twins for place in twin.places()]
        waiting = [(twin, place) for twin, place in places if self._expires(twin, place[1])]
        last_arrival = time.monotonic()

        def agree():
            nonlocal last_arrival, waiting
            if not self._wait_for_expiry(waiting):
                waiting = []
            if [twin for twin, place in places if (twin, place) not in waiting and twin.consume(place)]:
                last_arrival = time.monotonic()
                return False
            return (not any(one.may_pass and one not in known for one in self._unexplained())
                    or time.monotonic() - last_arrival > PATIENCE)

        if not poll(agree, 2 * DEADLINE + PATIENCE):
            self.found.append(Difference("no end", "messages keep coming"))
        return self._unexplained()

    def _lost_exchanges(self):
        """A consumer may publish a message again to the exchange that it came from."""
        return [Difference("exchange", f'"{name}" delivered messages of "{exchange}", which is gone')
                for (vhost, name), exchange in self.subject.relayed
                if not vhost.cluster.api("GET", f"exchanges/{vhost.path}/{exchange}") and not name.endswith(".rmqha")
                and name in vhost.queue_types()]

    def run(self, scenario):
        allowed = 0
        try:
            with tempfile.TemporaryDirectory() as self.directory:
                default_queue_type = self.random.choice((None, None, "classic"))
                self.log(f"default queue type: {default_queue_type}")
                for twin in self.traffic.twins:
                    twin.home.create(default_queue_type)
                    twin.home.build(self.topology)
                    links.wait_for_links(twin.home, self.topology)
                with closing(links.hold_back(self.source)):
                    scenario(self)
            links.wait_for_links(self.source, self.topology)
            known = self.settle()
            probed = probe(self.traffic, self.touched, self.random)
            self.found += self.settle(known) + probed + self._lost_exchanges()
            allowed = sum(map(self.expectation.allows, [*differences(self.traffic, self.expectation), *self.found]))
        except NoEnd as error:
            self.found.append(Difference("no end", str(error)))
        except Exception:  # a fault of the test or the broker is reported with the seed, too
            self.found.append(Difference("error of the twin", traceback.format_exc()))
        finally:
            for vhost in [] if self.options.keep else self.vhosts:
                for one in self.topology.upstreams:  # RabbitMQ 4.3 can fail to delete a vhost whose link starts again meanwhile
                    vhost.cluster.api("DELETE", f"parameters/federation-upstream/{vhost.path}/{vhost.upstream_name(one)}")
                vhost.delete()
        findings = [one for one in self.found if not self.expectation.allows(one)]
        kind = self.kind + ", killed" * self.user.has_killed
        if self.disturbance:
            kind += f", {type(self.disturbance).__name__}" + " missed" * (not self.disturbance.has_struck)
        return Report(self.seed, kind, self.ordinary, self.user.refusals, findings, allowed, self.lines)
