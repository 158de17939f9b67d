"""A vhost, an operator with contexts for it, and what tests of moving messages do there."""
import os

from lab import wire
from lab.program import run
from lab.wait import DEADLINE, poll

EVERY_PROPERTY = {"content-type": "a/b", "content-encoding": "e", "headers": wire.EVERY_TYPE, "delivery-mode": 2,
                  "priority": 3, "correlation-id": "c", "reply-to": "r", "message-id": "m", "timestamp": 1700000000,
                  "type": "t", "user-id": "rmqha", "app-id": "a", "cluster-id": "k"}


class Scene:
    def __init__(self, vhost, folder):
        self.vhost, self.cluster, self.client, self.folder = vhost, vhost.cluster, vhost.client, folder
        self.counts_returns = self.cluster.version < (4, 3)  # as failed deliveries, in a quorum queue
        self.program = self.cluster.program.using(env=dict(os.environ, XDG_CONFIG_HOME=str(folder), XDG_STATE_HOME=str(folder)))
        self.context("admin")

    def context(self, name, user=None, password_file=None, host="127.0.0.1"):
        self.program("context set", name, f"node={self.cluster.address(host)}", f"user={user or self.cluster.user}",
                     f"password_file={password_file or self.cluster.password_file}", f"vhost={self.vhost.name}")

    def user(self, name, tags=""):
        """A context whose user may read and write, and configure nothing."""
        user, file = f"{self.vhost.name}-{name}", self.folder / name
        file.touch(0o600)
        file.write_text(f"secret-{name}\n")
        self.cluster.add_user(user, f"secret-{name}", self.vhost.name, {"configure": "^$", "write": ".*", "read": ".*"}, tags)
        self.context(name, user, file)
        return name

    def rmqha(self, line, exits=0, context="admin", **options):
        return self.program(f"--context {context} {line}", exits=exits, timeout=2 * DEADLINE, **options)

    def paste(self, line):
        """Runs a printed command through a shell."""
        return run(["sh", "-ec", 'rmqha() { "$0" "$@"; }; ' + line, *self.program.command], **self.program.options)

    def start(self, line):
        return self.program.start(f"--context admin {line} --deadline {DEADLINE // 2}s")

    def queue(self, name, arguments=None, messages=0, bind=None, auto_delete=False):
        assert self.client.declare(name, arguments or {}, auto_delete) is None
        if bind:
            self.client.channel.queue_bind(name, *bind)
        with self.client.connection.channel() as channel:
            for number in range(messages):
                channel.basic_publish("", name, str(number), wire.Properties({}))
        self.holds({name: messages})

    def holds(self, expected):
        def depths():
            return {queue: self.client.ready(queue) for queue in expected}

        poll(lambda: depths() == expected, DEADLINE / 4)
        assert depths() == expected

    def first(self, queue):
        """Routing key, properties and body."""
        method, properties, body = self.client.channel.basic_get(queue, auto_ack=True)
        fields = {name: value for name, value in properties.fields().items()
                  if name not in ("header x-delivery-count", "header x-acquired-count")}
        return method.routing_key, fields, body

    def kill(self, queue):
        self.client.channel.basic_reject(self.client.channel.basic_get(queue)[0].delivery_tag, requeue=False)

    def wear(self, queue, times):
        """Gives its only message back so often."""
        for _ in range(times):
            self.client.channel.basic_reject(self.client.channel.basic_get(queue)[0].delivery_tag, requeue=True)
            self.holds({queue: 1})

    def relays(self):
        return [line for line in self.vhost.definitions() if "rmqha.move." in line]

    def numbers(self, queue):
        return [int(body) for _, _, body in self.client.take(queue)]
