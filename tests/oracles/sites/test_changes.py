"""Changes the definitions of the active site at random while `site run` follows, and then kills the site.

No access that was withdrawn before the last round may come back, and the disaster must announce at least what it loses.
"""
import random
import time

import pika
import pytest

from lab.wait import wait_until
from lab.witness import ALL_PERMISSIONS, QUORUM, take_all
from system.sites.pair import PASSWORD, USER, VHOST, Pair

TICK = 6  # seconds, until a quorum queue reports its length


@pytest.fixture(scope="module")
def pair(program, pytestconfig):
    with Pair.started(program, pytestconfig.option) as started:
        yield started


class Operator:
    """Each method is one change at east. `waiting` has the confirmed messages that nobody has consumed or deleted."""

    def __init__(self, site, dice):
        self.site, self.dice, self.serial = site, dice, 0
        self.vhosts, self.forbidden, self.users, self.logins = [VHOST], set(), [], set()
        self.keys, self.waiting, self.policies = {}, {}, []

    def name(self, prefix):
        self.serial += 1
        return f"{prefix}-{self.serial}"

    def pick(self, things):
        return self.dice.choice(sorted(things)) if things else None

    def add_user(self):
        self.users.append(self.name(USER))
        self.set_password(self.users[-1])
        self.set_permission(self.users[-1])

    def set_password(self, user=None):
        if user := user or self.pick(self.users):
            password = self.name("password")
            self.site.api("PUT", "users/" + user, {"password": password, "tags": self.dice.choice(["", "management"])})
            self.logins.add((user, password))

    def set_permission(self, user=None):
        if user := user or self.pick(self.users):
            self.site.api("PUT", f"permissions/{self.pick(self.vhosts)}/{user}",
                          {right: self.dice.choice([".*", "^q", "^$"]) for right in ALL_PERMISSIONS})

    def revoke(self):
        if user := self.pick(self.users):
            for one in self.site.api("GET", f"users/{user}/permissions")[:1]:
                self.site.api("DELETE", f"permissions/{one['vhost']}/{user}")

    def delete_user(self):
        if user := self.pick(self.users):
            self.site.api("DELETE", "users/" + user)
            self.users.remove(user)

    def add_vhost(self):
        vhost = self.name(VHOST)
        self.site.api("PUT", "vhosts/" + vhost, {})
        if self.dice.random() < 0.3:  # as rabbitmqctl leaves it
            self.site.api("DELETE", f"permissions/{vhost}/{self.site.user}")
            self.forbidden.add(vhost)
        self.site.api("PUT", f"permissions/{vhost}/{USER}", ALL_PERMISSIONS)
        self.vhosts.append(vhost)
        self.add_queue(vhost)

    def delete_vhost(self):
        if vhost := self.pick(self.vhosts[1:]):
            self.site.api("DELETE", "vhosts/" + vhost)
            self.vhosts.remove(vhost)
            for queue in [queue for queue in self.keys if queue[0] == vhost]:
                del self.keys[queue], self.waiting[queue]

    def channel(self, vhost):
        channel = self.site.connect(vhost, (USER, PASSWORD)).channel()
        channel.confirm_delivery()
        return channel

    def on_queue(self, work, queue=None):
        if queue := queue or self.pick(self.keys):
            channel = self.channel(queue[0])
            work(channel, queue)
            channel.connection.close()
        return queue

    def add_queue(self, vhost=None, name=None):
        queue = (vhost or self.pick(self.vhosts), name or self.name("q"))
        self.keys[queue], self.waiting[queue] = set(), set()
        arguments = self.dice.choice([{}, {**QUORUM, "x-delivery-limit": 50}, {"x-max-length": 10**6}])
        self.on_queue(lambda channel, _: channel.queue_declare(queue[1], durable=True, arguments=arguments), queue)
        self.bind(queue)

    def delete_queue(self):
        if queue := self.on_queue(lambda channel, queue: channel.queue_delete(queue[1])):
            del self.keys[queue], self.waiting[queue]
        return queue

    def declare_again(self):
        if queue := self.delete_queue():
            self.add_queue(*queue)

    def bind(self, queue=None):
        key = self.name("key")
        if queue := self.on_queue(lambda channel, queue: channel.queue_bind(queue[1], "amq.direct", key), queue):
            self.keys[queue].add(key)
            self.publish(queue, key)

    def unbind(self):
        if queue := self.pick([queue for queue, keys in self.keys.items() if keys]):
            key = self.pick(self.keys[queue])
            self.on_queue(lambda channel, _: channel.queue_unbind(queue[1], "amq.direct", key), queue)
            self.keys[queue].remove(key)

    def set_policy(self):
        if queue := self.pick(self.keys):
            self.policies.append(f"policies/{queue[0]}/{self.name('p')}")
            self.site.api("PUT", self.policies[-1], {
                "pattern": f"^{queue[1]}$", "priority": self.serial, "apply-to": "queues",
                "definition": self.dice.choice([{"expires": 3_600_000}, {"max-length": 10**5}, {"message-ttl": 3_000_000}])})

    def delete_policy(self):
        if self.policies:
            self.site.api("DELETE", self.policies.pop(self.dice.randrange(len(self.policies))))

    def publish(self, queue=None, key=None):
        def work(channel, queue):
            by_name = not key and (not self.keys[queue] or self.dice.random() < 0.1)
            route = ("", queue[1]) if by_name else ("amq.direct", key or self.pick(self.keys[queue]))
            for _ in range(self.dice.randint(1, 30)):
                body = self.name("message")
                channel.basic_publish(*route, body, pika.BasicProperties(delivery_mode=2), mandatory=True)
                self.waiting[queue].add(body)

        self.on_queue(work, queue)

    def consume(self):
        """Some, and not the oldest."""
        def work(channel, queue):
            taken = [channel.basic_get(queue[1]) for _ in range(min(len(self.waiting[queue]), 20))]
            for method, _, body in taken[self.dice.randint(0, 3):]:
                if method:
                    channel.basic_ack(method.delivery_tag)
                    self.waiting[queue].remove(body.decode())

        self.on_queue(work)

    def change(self):
        change = self.dice.choice([
            self.add_user, self.set_password, self.set_permission, self.revoke, self.delete_user, self.add_vhost,
            self.delete_vhost, self.add_queue, self.delete_queue, self.declare_again, self.bind, self.unbind, self.set_policy,
            self.delete_policy])
        change()
        self.publish()
        if self.dice.random() < 0.4:
            self.consume()
        return change.__name__


def access(site, operator):
    """Every login that ever was, and every permission and tag."""
    return ({(user, password, vhost) for user, password in operator.logins for vhost in operator.vhosts
             if site.admits(user, password, vhost)}
            | {tuple(sorted(one.items())) for one in site.api("GET", "permissions") if one["user"].startswith(USER)}
            | {(one["name"], tag) for one in site.api("GET", "users") if one["name"].startswith(USER)
               for tag in ["", *one["tags"]]})


def take(site, queues):
    """The bodies of those that exist."""
    bodies = set()
    for vhost, queue in queues:
        if site.api("GET", f"queues/{vhost}/{queue}"):
            with site.connect(vhost) as connection:
                bodies |= {body.decode() for _, _, body in take_all(connection.channel(), queue)}
    return bodies


def test_seed(pair, seed):
    dice, east, west = random.Random(seed), pair.east, pair.west
    pair.reset().client.close()
    operator = Operator(east, dice)
    for change in (operator.add_user, operator.add_queue) * 3:
        change()
    pair.set_up("--accept", "backlog")
    pair.spawn("run --interval 2s")
    changes = []
    for _ in range(20):
        changes.append(operator.change())
        if dice.random() < 0.5:
            pair.await_round()
    counted = time.time() + TICK
    wait_until("a check that has seen the last message", lambda: west.report("trim")["time"] > counted)
    for withdrawal in dice.sample([operator.set_password, operator.set_permission, operator.revoke, operator.delete_user], 2):
        withdrawal()
    pending = pair.await_round()
    allowed = access(east, operator)
    east.kill()

    seen = pair.declare_disaster()["bounds"]["last_check"]
    granted = access(west, operator)
    assert not granted - allowed, f"has come back: {granted - allowed}"
    missing = [one for one in allowed - granted if len(one) > 2 and not any(vhost in str(one) for vhost in operator.forbidden)]
    assert not missing, f"is missing: {missing}"
    lost = set().union(*operator.waiting.values()) - take(west, operator.waiting)
    announced = seen["buffered"] + seen["uncovered"]
    assert announced >= len(lost), f"{announced} announced, {len(lost)} lost: {sorted(lost)}"

    east.start()
    for vhost in operator.forbidden & set(operator.vhosts):
        east.api("PUT", f"permissions/{vhost}/{east.user}", ALL_PERMISSIONS)
    rejoined = pair.site("rejoin --yes", exits=(0, 3))
    lost -= take(west, operator.waiting)
    kept = take(east, [(vhost, "rmqha.site.undelivered." + queue) for vhost, queue in operator.waiting])
    # A killed classic queue can lose what it has confirmed, but not what it has had for seconds.
    assert lost <= kept and (rejoined.code == 3 or not kept), f"not kept apart: {sorted(lost - kept)}"
    print(f"seed {seed}: {len(lost)} lost, {announced} announced, {len(kept)} kept apart; pending {pending}; {changes}",
          flush=True)
