"""What a twin is built from, and the ways in which its publishers send."""
from dataclasses import dataclass, field, replace


@dataclass
class Exchange:
    name: str
    type: str
    arguments: dict = field(default_factory=dict)
    auto_delete: bool = False


@dataclass
class Queue:
    """The roles:

    work        an application consumes from it
    delay       nobody does: every message expires within seconds, and is dead-lettered
    dead        it collects dead letters
    alternate   it collects unroutable messages
    session     the MQTT plugin would own it
    subscriber  exclusive, and named by the broker
    """
    name: str
    role: str = "work"
    arguments: dict = field(default_factory=dict)
    settings: dict = field(default_factory=dict)  # those in force, from arguments or policies, without "x-"
    auto_delete: bool = False
    unusual: bool = False  # rmqha has a good reason to refuse a migration or a move
    # Of a delay queue that expires soon, the queue that it feeds. Publishers declare it for each message, bound to amq.direct.
    on_demand: str = ""

    @property
    def type(self):
        return self.arguments.get("x-queue-type", "classic")


@dataclass
class Binding:
    source: str
    destination: str
    key: str = ""
    arguments: dict = field(default_factory=dict)
    to_exchange: bool = False


@dataclass
class Policy:
    name: str
    pattern: str
    definition: dict
    priority: int = 0
    apply_to: str = "queues"
    operator: bool = False

    def body(self):
        return {"pattern": self.pattern, "definition": self.definition, "priority": self.priority, "apply-to": self.apply_to}


@dataclass
class Flow:
    """Messages that take the same way. `queue` is one that they reach first."""
    exchange: str
    key: str
    queue: str
    properties: dict = field(default_factory=dict, repr=False)
    backlog: int = 5  # messages before the command
    live: int = 1000  # the most during the command
    via: tuple = ()  # further exchanges on the way


@dataclass
class Upstream:
    """A federation upstream in the same vhost. A policy links `downstream` to `exchange`."""
    exchange: str
    downstream: str


@dataclass
class Topology:
    exchanges: list = field(default_factory=list)
    queues: list = field(default_factory=list)
    bindings: list = field(default_factory=list)
    policies: list = field(default_factory=list)
    flows: list = field(default_factory=list)
    upstreams: list = field(default_factory=list)

    def queue(self, name):
        return next((queue for queue in self.queues if queue.name == name), None)

    def without_mirroring(self):
        """As an operator would set it up on RabbitMQ 4."""
        policies = [replace(one, definition={k: v for k, v in one.definition.items() if not k.startswith("ha-")})
                    for one in self.policies if not one.name.endswith("outranked")]
        return replace(self, policies=[one for one in policies if one.definition])

    def lines(self):
        return [repr(one) for one in self.exchanges + self.queues + self.bindings + self.policies + self.flows + self.upstreams]
