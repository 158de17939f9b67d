"""Queues of each type on each node, with numbered and confirmed messages. pika and RabbitMQ's tools are the witnesses."""
import json

from lab.datacenter import PASSWORD
from lab.wait import wait_until

BATCH = 20

# Messages go through a binding, so a queue that has lost it fails, too.
CLIENT = f"""import json, pika
def channel_to(host):
    login = pika.PlainCredentials("ops", "{PASSWORD}")
    channel = pika.BlockingConnection(pika.ConnectionParameters(host, credentials=login)).channel()
    channel.confirm_delivery()
    return channel
def send(channel, queue, body):
    channel.basic_publish("ledger", queue, body, pika.BasicProperties(delivery_mode=2), mandatory=True)
def declare(channel, queue, replicas):
    channel.exchange_declare("ledger", durable=True)
    kind = queue.split(".")[0].replace("mirrored", "classic")
    size = {{"x-quorum-initial-group-size": replicas}} if kind == "quorum" and replicas > 3 else {{}}
    channel.queue_declare(queue, durable=True, arguments={{"x-queue-type": kind, **size}})
    channel.queue_bind(queue, "ledger")
def read(channel, queue):
    send(channel, queue, "end")
    channel.basic_qos(prefetch_count=1000)
    for _, _, body in channel.consume(queue, arguments={{"x-stream-offset": "first"}} if "stream" in queue else None):
        if body == b"end":
            return
        yield int(body)
def for_each(queues, work, host):
    results = {{}}
    for queue in queues:
        print(queue, flush=True)
        channel = channel_to(host or queue.split(".")[1])
        results[queue] = work(channel, queue)
        channel.connection.close()
    print(json.dumps(results))
"""


class Ledger:
    """A queue is called TYPE.HOST, after the node on which it was declared."""

    def __init__(self, site, servers, has_mirrors):
        self.site, self.servers, self.count = site, servers, 0
        self.more = {}  # numbers that only some queues have got
        types = ["classic", "quorum", "stream", *["mirrored"] * has_mirrors]
        self.queues = [f"{kind}.{server.name}" for kind in types for server in servers]
        if has_mirrors:
            site.api(servers[0].name, "PUT", "policies/%2F/mirrors", {"pattern": "^mirrored", "definition": {"ha-mode": "all"}})
        self._for_each(f"lambda *to: declare(*to, {len(servers)})")
        wait_until("all queues have their replicas", lambda: not self.weak_queues())
        self.publish()
        for server in servers:  # a node that dies at once forgets what was just declared
            server.run("rabbitmqctl eval '[dets:sync(Table) || Table <- dets:all()], catch mnesia:sync_log().'")

    def _for_each(self, work, queues=None, host=None):
        program = f"{CLIENT}for_each({queues or self.queues}, {work}, {host!r})"
        output = self.site.operator.run("timeout 300 /usr/bin/python3", stdin=program)
        return json.loads(output.splitlines()[-1])

    def publish(self):
        self._for_each(f"lambda *to: [send(*to, str(n)) for n in range({self.count}, {self.count + BATCH})]")
        self.count += BATCH

    def publish_apart(self, winner, loser):
        """On both sides of a partition. Only what the winner has confirmed must stay."""
        kept = [queue for queue in self.queues if queue in (f"mirrored.{winner.name}", f"quorum.{winner.name}")]
        self._for_each("lambda *to: [send(*to, str(n)) for n in range(1000, 1020)]", kept)
        self._for_each("lambda *to: send(*to, '2000')", kept[1:] or [f"classic.{loser.name}"], loser.name)
        self.more = dict.fromkeys(kept, range(1000, 1020))

    def missing(self):
        """The numbers that each queue lacks, if any. Fails unless each queue also takes and delivers a new message."""
        found = self._for_each("lambda *source: list(read(*source))")
        return {queue: lost for queue in self.queues
                if (lost := {*range(self.count), *self.more.get(queue, ())} - set(found[queue]))}

    def weak_queues(self):
        """The replicated queues that lack a working replica on some node."""
        mirrors = "synchronised_slave_pids" * any("mirrored" in queue for queue in self.queues)
        replicas = {row["name"]: len(row[mirrors]) + 1 if "mirrored" in row["name"] else len(row["online"])
                    for row in self.servers[0].ctl(f"list_queues name online {mirrors}") if "classic" not in row["name"]}
        return [queue for queue in self.queues if "classic" not in queue and replicas.get(queue) != len(self.servers)]
