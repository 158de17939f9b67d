"""What a node is given before its upgrade, drawn from a seed: settings, plugins, policies, definitions and clients."""
import dataclasses
import json
import re

import pika

from lab.wait import wait_until
from oracles.upgrade.node import BROKER

BASE_PLUGINS = ["rabbitmq_management", "rabbitmq_prometheus"]
MORE_PLUGINS = ["rabbitmq_mqtt", "rabbitmq_stomp", "rabbitmq_shovel", "rabbitmq_federation", "rabbitmq_amqp1_0",
                "rabbitmq_stream",
                "rabbitmq_consistent_hash_exchange", "rabbitmq_top"]
OUTSIDE_PLUGIN = "acme_audit"
BASE_SETTINGS = ["collect_statistics_interval = 500", "management.rates_mode = basic"]
# Settings that keep this test's own clients from any broker, or that only work together with others.
LEFT_ALONE = re.compile(
    r"listener|port|^log\.|^auth_(backends|mech)|proxy_protocol|peer_discovery_backend|discovery_backend|disable|"
    r"definitions|^ssl_options$|^default_|loopback|^vm_memory|^disk_free|^tcp_listen|^management\.(tcp|ssl|oauth|"
    r"rates|sample|restrictions|path_prefix)|^prometheus\.|collect_statistics|deprecated_features|credential_validator|"
    r"hipe|^cluster_partition|^anonymous|heartbeat|message_size|^raft\.|^frame_max|initial_frame|password_hashing|"
    r"^sysmon|^net_ticktime|^distribution|prevent_startup")


def random_value(rng, mapping):
    """A value that the mapping takes; None if it wants a certain kind of file or something with a structure."""
    if '"file_accessible"' in mapping:
        return "/etc/passwd"
    if "file" in mapping:
        return None
    if choices := re.search(r"\{datatype,\[?\{enum,\[([^\]]*)\]", mapping):
        return rng.choice(choices[1].replace("'", "").split(","))
    if "{datatype,boolean}" in mapping:
        return rng.choice(["true", "false"])
    if re.search(r"\{datatype,[\[{]?integer", mapping):
        return "200" if "byte" in mapping else str(rng.choice([10000, 30000, 60000]))
    return "abc" if re.search(r"\{datatype,\[?string\]?\}", mapping) and "validators" not in mapping else None


def random_settings(rng, old, new, directory):
    """Any of the old version's settings, and more often those that the new one has not or has otherwise."""
    before, after = old.mappings(), new.mappings()
    usable = [key for key in before if not LEFT_ALONE.search(key)]
    changed = [key for key in usable
               if re.sub(r".*\{datatype,", "", before[key]) != re.sub(r".*\{datatype,", "", after.get(key, ""))]
    gone = [key for key in usable if key not in after]
    keys = rng.sample(usable, 12) + rng.sample(changed, min(3, len(changed))) + rng.sample(gone, min(rng.randrange(4), len(gone)))
    lines = {re.sub(r"\$\w+", "1", key): random_value(rng, before[key]) for key in keys}
    for key, value in [("classic_queue.default_version", rng.choice("12")), ("cluster_formation.node_type", "ram")]:
        lines[key] = value if rng.random() < 0.2 and (value != "1" or old.version < "4") else None
    # A few bytes of memory would block the clients, and a relative path leads elsewhere for a broker in a chroot.
    sensible = {"total_memory_available_override_value": "8000000000", "stream.data_dir": f"{directory}/data/streams"}
    lines |= {key: value for key, value in sensible.items() if key in lines}
    return old.accepted([f"{key} = {value}" for key, value in lines.items() if value is not None])


def random_policy(rng, old, name, pattern):
    keys = [{"max-length": 1000}, {"queue-master-locator": "client-local"}, {"queue-mode": "lazy"}, {"queue-version": 2}]
    if old.version < "4":
        keys += [{"ha-mode": "all"}, {"ha-mode": "exactly", "ha-params": 2, "ha-sync-mode": "automatic"}]
    definition = {key: value for chosen in rng.sample(keys, rng.randint(1, 2)) for key, value in chosen.items()}
    if definition.get("ha-mode") == "all":
        definition.pop("ha-params", None)
    return {"vhost": "/", "name": name, "pattern": pattern, "apply-to": "queues", "priority": 1, "definition": definition}


@dataclasses.dataclass
class Client:
    """An application that declares its queue whenever it connects."""
    queue: str
    durable: bool
    exclusive: bool
    arguments: dict
    frame_max: int
    global_prefetch: bool
    connection: object = dataclasses.field(default=None, repr=False)
    stored: int = 0

    def connect(self):
        self.close()
        self.connection = BROKER.connect(name="app " + self.queue, frame_max=self.frame_max)
        channel = self.connection.channel()
        channel.confirm_delivery()
        channel.basic_qos(prefetch_count=10, global_qos=self.global_prefetch)

        def count():
            return channel.queue_declare(self.queue, durable=self.durable, exclusive=self.exclusive,
                                         arguments=self.arguments).method.message_count

        kept = self.stored if self.durable and not self.exclusive else 0
        wait_until(f"{self.queue} has {kept} messages", lambda: count() >= kept, 60)  # the count of a stream lags
        channel.basic_publish("", self.queue, b"x" * 10000, pika.BasicProperties(delivery_mode=2), mandatory=True)
        self.stored = kept + 1

    def close(self):
        if self.connection and self.connection.is_open:
            self.connection.close()
            if self.exclusive:  # the broker deletes its queue a moment later
                wait_until("its queue is gone", lambda: not BROKER.api("GET", f"queues/%2F/{self.queue}"))

    def redeclare(self):
        self.close()
        if not self.exclusive:
            BROKER.api("DELETE", f"queues/%2F/{self.queue}")
        self.stored = 0
        self.connect()

    def definition(self):
        return {"vhost": "/", "name": self.queue, "durable": self.durable, "auto_delete": False, "arguments": self.arguments}


def random_client(rng, queue):
    kind = rng.choice(["classic"] * 4 + ["quorum", "stream"])
    odd = [{"x-queue-master-locator": "client-local"}, {"x-queue-version": 1}, {"x-queue-version": 2},
           {"x-queue-mode": "lazy"},
           {"x-max-priority": 5}, {"x-consumer-timeout": 600000}, {}, {}]
    classic = kind == "classic"
    return Client(queue, durable=not classic or rng.random() < 0.7, exclusive=classic and rng.random() < 0.2,
                  arguments=rng.choice(odd) if classic else {"x-queue-type": kind},
                  frame_max=rng.choice([4096, 8192, 131072, 131072]),
                  global_prefetch=classic and rng.random() < 0.3)


class Scenario:
    def __init__(self, rng, old, new, directory):
        self.directory = directory
        self.settings = random_settings(rng, old, new, directory)
        self.plugins = BASE_PLUGINS + rng.sample(MORE_PLUGINS, rng.randrange(3))
        self.few_flags = rng.random() < 0.4
        self.clients = [random_client(rng, f"q{number}") for number in range(4)]
        self.policies = [random_policy(rng, old, f"p{n}", rng.choice([f"^q{n}$", "^nothing"])) for n in range(rng.randrange(3))]
        self.definitions = None
        self.fixed_settings = list(BASE_SETTINGS)
        if rng.random() < 0.4:
            user = {"name": "guest", "password": "guest", "tags": "administrator"}
            self.definitions = {
                "vhosts": [{"name": "/"}], "users": [user],
                "permissions": [{"user": "guest", "vhost": "/", "configure": ".*", "write": ".*", "read": ".*"}],
                "policies": [random_policy(rng, old, "at-boot", "^boot")],
                "queues": [random_client(rng, "boot").definition()]}
            self.fixed_settings.append(
                f"{rng.choice(['load_definitions', 'management.load_definitions'])} = {directory}/definitions.json")
        if rng.random() < 0.2:
            self.plugins.append(OUTSIDE_PLUGIN)
            self.fixed_settings.append(f"{OUTSIDE_PLUGIN}.level = 3")

    def write(self):
        (self.directory / "rabbitmq.conf").write_text("".join(line + "\n" for line in self.fixed_settings))
        (self.directory / "conf.d/20-more.conf").write_text("".join(line + "\n" for line in self.settings))
        (self.directory / "enabled_plugins").write_text(f"[{','.join(self.plugins)}].\n")
        self.write_definitions()
        plugin = self.directory / "outside" / f"{OUTSIDE_PLUGIN}-1.0"
        for name, text in [
                (f"ebin/{OUTSIDE_PLUGIN}.app",
                 f'{{application, {OUTSIDE_PLUGIN}, [{{description, "x"}}, {{vsn, "1.0"}}, {{modules, []}}, '
                 '{applications, [rabbit]}]}.\n'),
                (f"priv/schema/{OUTSIDE_PLUGIN}.schema",
                 f'{{mapping, "{OUTSIDE_PLUGIN}.level", "{OUTSIDE_PLUGIN}.level", [{{datatype, integer}}]}}.\n')]:
            (plugin / name).parent.mkdir(parents=True, exist_ok=True)
            (plugin / name).write_text(text)

    def write_definitions(self):
        if self.definitions:
            (self.directory / "definitions.json").write_text(json.dumps(self.definitions))

    def __str__(self):
        parts = [*self.fixed_settings, *self.settings, self.plugins, f"few flags: {self.few_flags}", *self.policies,
                 *self.clients, self.definitions]
        return "\n".join(f"    {part}" for part in parts)
