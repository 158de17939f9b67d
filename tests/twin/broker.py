"""The witness: a cluster's management API, and an AMQP client in one vhost."""
import base64
import json
import subprocess
import time
import urllib.error
import urllib.request

import pika

import wire

DEADLINE = 120  # seconds, for what is sure to happen
CONFIRMED, REFUSED, NO_EXCHANGE = "confirmed", "refused", "no exchange"
_HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def poll(condition, seconds):
    """Whether the condition came true in time."""
    end, pause = time.monotonic() + seconds, 0.02
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(pause)
        pause = min(2 * pause, 0.5)
    return True


class Cluster:
    """The first node of a context of rmqha, with an administrator whose password is in a file."""

    def __init__(self, program, context):
        shown = json.loads(subprocess.check_output([program, "--context", context, "context", "show", "--format", "json"]))
        self.context, self.node = context, shown["nodes"][0]
        self.user, self.password_file = shown["settings"]["user"], shown["settings"]["password_file"]
        with open(self.password_file) as file:
            self.password = file.readline().strip()
        overview = self.api("GET", "overview")
        self.version = tuple(int(part) for part in overview["rabbitmq_version"].split(".")[:2])
        self.exchange_types = {kind["name"] for kind in overview["exchange_types"]}
        self.relaxed = False

    def request(self, method, path, body=None):
        """The status and the body of the answer."""
        login = base64.b64encode(f"{self.user}:{self.password}".encode()).decode()
        request = urllib.request.Request(
            f"http://{self.node['host']}:{self.node['management_port']}{path}", body, method=method,
            headers={"content-type": "application/json", "authorization": "Basic " + login})
        try:
            with _HTTP.open(request, timeout=DEADLINE) as answer:
                return answer.status, answer.read()
        except urllib.error.HTTPError as error:
            return error.code, error.read()

    def api(self, method, path, body=None):
        """None for 404."""
        status, text = self.request(method, "/api/" + path, None if body is None else json.dumps(body).encode())
        if status >= 400 and status != 404:
            raise RuntimeError(f"{method} {path}: {status} {text!r}")
        return json.loads(text) if text and status != 404 else None

    def detect_relaxed(self, prefix):
        """Finds out whether a quorum queue may be declared again as a classic one."""
        vhost = Vhost(self, prefix + "-relaxed")
        try:
            vhost.create()
            vhost.client.declare("q", {"x-queue-type": "quorum"})
            self.relaxed = vhost.client.declare("q", {"x-queue-type": "classic"}) is None
        finally:
            vhost.delete()


class Client:
    """A connection, for one thread."""

    def __init__(self, vhost):
        cluster = vhost.cluster
        self.connection = pika.BlockingConnection(pika.ConnectionParameters(
            cluster.node["host"], cluster.node["port"], vhost.name, pika.PlainCredentials(cluster.user, cluster.password),
            heartbeat=0, socket_timeout=DEADLINE, stack_timeout=DEADLINE))
        self._channel = None

    @property
    def channel(self):
        if not (self._channel and self._channel.is_open):
            self._channel = self.connection.channel()
            self._channel.confirm_delivery()
        return self._channel

    def renew_channel(self):
        """Returns what is unacknowledged. A quorum queue that was full may also still refuse the old channel."""
        if self._channel and self._channel.is_open:
            self._channel.close()

    def close(self):
        if self.connection.is_open:
            self.connection.close()

    def declare(self, queue, arguments, auto_delete=False):
        """The broker's reason if it refuses."""
        try:
            self.channel.queue_declare(queue, durable=True, auto_delete=auto_delete, arguments=arguments)
            return None
        except pika.exceptions.ChannelClosedByBroker as error:
            return error.reply_text

    def ready(self, queue):
        """The number of ready messages; 0 if there is no such queue."""
        try:
            return self.channel.queue_declare(queue, passive=True).method.message_count
        except pika.exceptions.ChannelClosedByBroker as error:
            if error.reply_code != 404:
                raise
            return 0

    def publish(self, exchange, key, body, properties):
        try:
            self.channel.basic_publish(exchange, key, body, wire.Properties(properties))
            return CONFIRMED
        except pika.exceptions.NackError:
            return REFUSED
        except pika.exceptions.ChannelClosedByBroker as error:
            if error.reply_code != 404:
                raise
            return NO_EXCHANGE

    def subscribe(self, queue, prefetch):
        """The consumer's tag, and the list that (method, properties, body) are added to."""
        received = []
        self.channel.basic_qos(prefetch_count=prefetch)
        return self.channel.basic_consume(queue, lambda _, *delivery: received.append(delivery)), received

    def wait_for(self, received, count, queue):
        """Returns when so many have come, or the queue has no more to give."""
        end = time.monotonic() + DEADLINE
        while len(received) < count and time.monotonic() < end:
            before = len(received)
            self.connection.process_data_events(1)
            if len(received) == before and not self.ready(queue):
                self.connection.process_data_events(0)
                return

    def take(self, queue, auto_delete=False):
        """The ready messages of a queue, unacknowledged."""
        count = self.ready(queue)
        if auto_delete or not count:  # a consumer would take such a queue along when it leaves
            return [got for got in (self.channel.basic_get(queue) for _ in range(count)) if got[0]]
        tag, received = self.subscribe(queue, count)
        self.wait_for(received, count, queue)
        self.channel.basic_cancel(tag)
        return received


class Vhost:
    def __init__(self, cluster, name):
        self.cluster, self.name = cluster, name
        self.server_names = {}  # of the queues that the broker has named
        self._client = None

    def __str__(self):
        return f"{self.cluster.context}/{self.name}"

    @property
    def client(self):
        self._client = self._client or Client(self)
        return self._client

    def create(self, default_queue_type=None):
        self.delete()
        self.cluster.api("PUT", f"vhosts/{self.name}", {"default_queue_type": default_queue_type} if default_queue_type else {})
        self.permit()

    def permit(self):
        self.cluster.api("PUT", f"permissions/{self.name}/{self.cluster.user}", dict(configure=".*", write=".*", read=".*"))

    def delete(self):
        try:
            if self._client:
                self._client.close()
        finally:
            self._client = None
            self.cluster.api("DELETE", f"vhosts/{self.name}")

    def _list(self, kind):
        return self.cluster.api("GET", f"{kind}/{self.name}?disable_stats=true") or []

    def queue_types(self):
        return {queue["name"]: queue["type"] for queue in self._list("queues")}

    def definitions(self):
        """All that is declared here, as a set of lines."""
        members = ("name", "type", "durable", "auto_delete", "arguments", "source", "destination", "routing_key",
                   "pattern", "apply-to", "priority", "definition")
        return {f"{self} {kind} " + json.dumps({key: one[key] for key in members if key in one}, sort_keys=True)
                for kind in ("queues", "exchanges", "bindings", "policies", "operator-policies") for one in self._list(kind)}

    def build(self, topology):
        for policy in topology.policies:
            self.cluster.api("PUT", f"{'operator-' * policy.operator}policies/{self.name}/{policy.name}", policy.body())
        for exchange in topology.exchanges:
            self.client.channel.exchange_declare(exchange.name, exchange.type, durable=True,
                                                 auto_delete=exchange.auto_delete, arguments=exchange.arguments)
        for queue in topology.queues:
            self.add_queue(queue)
        for one in topology.bindings:
            if one.to_exchange:
                self.client.channel.exchange_bind(one.destination, one.source, one.key, one.arguments)
            else:
                name = self.server_names.get(one.destination, one.destination)
                self.client.channel.queue_bind(name, one.source, one.key, one.arguments)

    def add_queue(self, queue):
        if queue.role == "subscriber":
            self.server_names[queue.name] = self.client.channel.queue_declare("", exclusive=True).method.queue
        elif reason := self.client.declare(queue.name, queue.arguments, queue.auto_delete):
            raise RuntimeError(f"{self}: {reason}")
