"""The commands about one object, and why some of them have to read more of a larger cluster."""
from dataclasses import dataclass, field

CHANNELS, VHOSTS, QUEUES = "channels of another vhost", "other vhosts and their queues", "other queues of its vhost"

HASHES = dict.fromkeys((VHOSTS, QUEUES), "only the definitions of the whole cluster have the password hashes")


@dataclass
class Case:
    line: str
    grows: dict = field(default_factory=dict)  # why, by what it grows with
    exits: int = 0
    needs_mirrors: bool = False  # without them it is refused, with 65
    grows_from_4_4: dict = field(default_factory=dict)


UNCONSUMED = {QUEUES: "messages without a consumer may be the dead letters of any other queue"}
ROUTES = {QUEUES: "it checks what the change does to the routes and dead letters of the others"}
PLACEMENT = dict.fromkeys((VHOSTS, QUEUES), "new members go to the nodes that have the fewest")

CASES = [
    Case("queue status classic", UNCONSUMED),
    Case("queue status quorum", UNCONSUMED),
    Case("queue status empty"),
    Case("queue status idle"),
    Case("queue why classic", UNCONSUMED, exits=1),
    Case("queue why quorum", UNCONSUMED, exits=1),
    Case("queue why empty"),
    Case("queue why idle"),
    Case("queue list", {QUEUES: "it shows them"}),
    Case("queue declare new"),
    Case("queue inspect classic"),
    Case("queue dump classic -o {file}"),
    Case("queue load {dump} target"),
    Case("queue copy classic target"),
    Case("queue move classic target"),
    Case("queue retry target"),
    Case("queue purge classic"),
    Case("queue purge quorum"),
    Case("queue delete classic", ROUTES),
    Case("queue delete quorum", ROUTES),
    Case("queue repair quorum --target 1", PLACEMENT),
    Case("queue sync classic", {QUEUES: "only the list shows which mirrors are synchronised"}, needs_mirrors=True),
    Case("queue migrate classic --in-place --accept declare --accept default-exchange --delivery-limit 5", ROUTES),
    Case("publish -r classic text"),
    Case("consume classic --count 1"),
    Case("policy show limit"),
    Case("policy explain classic"),
    Case("policy set limit '^classic$' max-length=2000", ROUTES),
    Case("policy set-ha limit '^classic$' --mode all --dry-run", ROUTES, needs_mirrors=True),
    Case("policy delete limit", ROUTES),
    Case("setup set user intern tags=monitoring", grows_from_4_4=HASHES),
    Case("setup set permission intern configure=a write=b read=c",
         grows_from_4_4={CHANNELS: "it counts the connections that end"}),
    Case("setup set limits {vhost} max-connections=500"),
    Case("setup set exchange new type=topic", ROUTES),
    Case("setup set binding events destination=target routing_key=new", ROUTES),
    Case("setup delete user intern --all-vhosts", {CHANNELS: "it counts the connections of the user"}, grows_from_4_4=HASHES),
    Case("setup delete binding events destination=classic", ROUTES),
]

# The first words of all other commands: they are about a cluster, a vhost or a file, or have to find their object.
OTHERS = ["bench", "client", "cluster", "completion", "connect", "context", "failover", "monitor", "site",
          "queue rebalance", *(f"policy {word}" for word in ("list", "lint", "export", "plan", "apply")),
          *(f"setup {word}" for word in ("list", "restart", "schema", "plan", "diff", "apply", "export", "backup", "restore"))]
