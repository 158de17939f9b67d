"""What a broker really holds: its management API, and pika. Shares no code with rmqha."""
import base64
import json
import time
import urllib.error
import urllib.parse
import urllib.request
import zlib

import pika

from lab import wire
from lab.wait import DEADLINE, wait_until

CONFIRMED, REFUSED, NO_EXCHANGE = "confirmed", "refused", "no exchange"
ALL_PERMISSIONS = {"configure": ".*", "write": ".*", "read": ".*"}
QUORUM = {"x-queue-type": "quorum"}
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def quoted(name):
    return urllib.parse.quote(name, safe="")


def take_all(channel, queue):
    """Removes the ready messages. Returns them as (method, properties, body)."""
    return list(iter(lambda: channel.basic_get(queue, auto_ack=True), (None, None, None)))


class Broker:
    """One node, with the login of an administrator."""

    def __init__(self, host, user, password, port=5672, management_port=15672):
        self.host, self.user, self.password = host, user, password
        self.port, self.management_port = port, management_port

    def connect(self, vhost="/", login=None, name=None, port=None, **more):
        """`login`: another user and password. `name`: that of the connection."""
        return pika.BlockingConnection(pika.ConnectionParameters(
            self.host, port or self.port, vhost, pika.PlainCredentials(*login or (self.user, self.password)),
            heartbeat=0, socket_timeout=DEADLINE, stack_timeout=DEADLINE,
            client_properties={"connection_name": name} if name else None, **more))

    def request(self, method, path, body=None):
        """The status and the body of the answer."""
        login = base64.b64encode(f"{self.user}:{self.password}".encode()).decode()
        request = urllib.request.Request(
            f"http://{self.host}:{self.management_port}{path}", body, method=method,
            headers={"content-type": "application/json", "authorization": "Basic " + login})
        try:
            with HTTP.open(request, timeout=DEADLINE) as answer:
                return answer.status, answer.read()
        except urllib.error.HTTPError as error:
            return error.code, error.read()

    def api(self, method, path, body=None):
        """None for 404. Raises RuntimeError for other errors."""
        status, text = self.request(method, "/api/" + path, None if body is None else json.dumps(body).encode())
        if status >= 400 and status != 404:
            raise RuntimeError(f"{method} {path}: {status} {text!r}")
        return json.loads(text) if text and status != 404 else None

    def users(self):
        """By name, with their password hashes, which RabbitMQ 4.4 has only in its definitions."""
        hashes = {one["name"]: one["password_hash"] for one in self.api("GET", "definitions")["users"]}
        return {one["name"]: {**one, "password_hash": hashes[one["name"]]} for one in self.api("GET", "users")}

    def add_user(self, name, password, vhost, permissions=ALL_PERMISSIONS, tags=""):
        self.api("PUT", f"users/{quoted(name)}", {"password": password, "tags": tags})
        self.api("PUT", f"permissions/{quoted(vhost)}/{quoted(name)}", permissions)

    def port_of(self, protocol):
        return wait_until(f"the listener for {protocol} is listed", lambda: [
            one["port"] for one in self.api("GET", "overview")["listeners"] if one["protocol"] == protocol])[0]


class Client:
    """A connection, for one thread."""

    def __init__(self, vhost):
        self.connection = vhost.cluster.connect(vhost.name)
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
    """As the subject of a `with` block, it is created and deleted."""

    def __init__(self, cluster, name):
        self.cluster, self.name, self.path = cluster, name, quoted(name)
        self.server_names = {}  # of the queues that the broker has named
        self._client = None

    def __str__(self):
        return f"{self.cluster.context}/{self.name}"

    def __enter__(self):
        self.create()
        return self

    def __exit__(self, *_):
        self.delete()

    @property
    def rmqha(self):
        return self.cluster.rmqha.using(f"--vhost={self.name}")

    @property
    def client(self):
        self._client = self._client or Client(self)
        return self._client

    def create(self, default_queue_type=None):
        self.delete()
        metadata = {"default_queue_type": default_queue_type} if default_queue_type else {}
        self.cluster.api("PUT", f"vhosts/{self.path}", metadata)
        self.permit()

    def forget_client(self):
        """After the broker has closed its connection."""
        self._client = None

    def permit(self):
        self.cluster.api("PUT", f"permissions/{self.path}/{self.cluster.user}", ALL_PERMISSIONS)

    def delete(self):
        try:
            if self._client:
                self._client.close()
        finally:
            self._client = None
            self.cluster.api("DELETE", f"vhosts/{self.path}")

    def _list(self, kind):
        return self.cluster.api("GET", f"{kind}/{self.path}?disable_stats=true") or []

    def queue_types(self):
        return {queue["name"]: queue["type"] for queue in self._list("queues")}

    def definitions(self):
        """All that is declared here, as a set of lines."""
        members = ("name", "type", "durable", "auto_delete", "arguments", "source", "destination", "routing_key",
                   "pattern", "apply-to", "priority", "definition")
        return {f"{self} {kind} " + json.dumps({key: one[key] for key in members if key in one}, sort_keys=True)
                for kind in ("queues", "exchanges", "bindings", "policies", "operator-policies")
                for one in self._list(kind)}

    def build(self, topology):
        for policy in topology.policies:
            self.cluster.api("PUT", f"{'operator-' * policy.operator}policies/{self.path}/{quoted(policy.name)}",
                             policy.body())
        for exchange in topology.exchanges:
            self.client.channel.exchange_declare(exchange.name, exchange.type, durable=True,
                                                 auto_delete=exchange.auto_delete, arguments=exchange.arguments)
        for queue in topology.queues:
            if not queue.on_demand:
                self.add_queue(queue)
        for one in topology.bindings:
            if one.to_exchange:
                self.client.channel.exchange_bind(one.destination, one.source, one.key, one.arguments)
            else:
                name = self.server_names.get(one.destination, one.destination)
                self.client.channel.queue_bind(name, one.source, one.key, one.arguments)
        for one in topology.upstreams:
            self.cluster.api("PUT", f"parameters/federation-upstream/{self.path}/{self.upstream_name(one)}",
                             {"value": {"uri": f"amqp:///{self.path}", "exchange": one.exchange}})

    def upstream_name(self, upstream):
        """No other vhost has it: setting an upstream restarts the links of all its namesakes."""
        return f"{upstream.exchange}-{zlib.crc32(self.name.encode())}"

    def add_queue(self, queue):
        if queue.role == "subscriber":
            self.server_names[queue.name] = self.client.channel.queue_declare("", exclusive=True).method.queue
        elif reason := self.client.declare(queue.name, queue.arguments, queue.auto_delete):
            raise RuntimeError(f"{self}: {reason}")
