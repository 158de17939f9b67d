"""The sweep for commands that read an object and write it back: each field of each answer is left out in turn. The command
may refuse or succeed, but all that it leaves behind must be as it was before, or as an undisturbed run leaves it."""
import base64
import hashlib

import pytest

from lab.cluster import Cluster
from lab.front import Front
from lab.program import ANY
from lab.witness import Vhost

USER, SALT = "swept", b"salt"
HASH = base64.b64encode(SALT + hashlib.sha512(SALT + USER.encode()).digest()).decode()
FIELDS = ("name", "user", "password_hash", "hashing_algorithm", "tags", "limits", "description", "default_queue_type", "metadata",
          "configure", "write", "read", "exchange", "component", "value", "pattern", "apply-to", "priority", "definition", "type",
          "durable", "auto_delete", "internal", "arguments", "source", "destination", "destination_type", "routing_key", "vhost")
MIGRATE = "queue migrate q --delivery-limit unlimited --accept declare,default-exchange"
COMMANDS = {
    "tags": f"setup set user {USER} tags=monitoring",
    "password": f"setup set user {USER} password_variable=SWEPT_PASSWORD",
    "vhost": "setup set vhost a description=new",
    "permission": f"setup set permission {USER} read=new",
    "topic-permission": f"setup set topic-permission {USER} exchange=amq.topic read=new",
    "upstream": "setup set upstream up max-hops=3",
    "exchange": "setup set exchange x alternate-exchange=amq.fanout --replace",
    "queue": "setup set queue q x-max-length=7 --replace",
    "apply": "setup apply FILE --all-vhosts",
    "policy": "policy set p --add max-length-bytes=1000000",
    "in-place": f"{MIGRATE} --in-place",
    "to-vhost": f"{MIGRATE} --to-vhost b",
}


@pytest.fixture(scope="module")
def cluster(program, newest):
    with Cluster.up(program, "swept", newest, plugins=["rabbitmq_federation_management"]) as made:
        yield made


def build(cluster):
    """Each field has another value than its default."""
    for name in "ba":
        Vhost(cluster, name).create()
    for path, body in {
        "vhosts/a": {"description": "old", "tags": "one,two", "default_queue_type": "quorum"},
        f"users/{USER}": {"password_hash": HASH, "hashing_algorithm": "rabbit_password_hashing_sha512", "tags": "management"},
        f"user-limits/{USER}/max-connections": {"value": 9},
        "vhost-limits/a/max-queues": {"value": 90},
        f"permissions/a/{USER}": {"configure": "c", "write": "w", "read": "r"},
        f"topic-permissions/a/{USER}": {"exchange": "amq.topic", "write": "w", "read": "r"},
        "parameters/federation-upstream/a/up": {"value": {"uri": "amqp://", "expires": 60000}},
        "policies/a/p": {"pattern": "^q$", "apply-to": "queues", "priority": 3, "definition": {"message-ttl": 3600000}},
        "exchanges/a/x": {"type": "topic", "durable": False, "arguments": {"note": "kept"}},
        "exchanges/a/y": {"type": "headers", "durable": True, "auto_delete": True, "arguments": {"note": "kept"}},
        "queues/a/q": {"durable": True, "arguments": {"x-queue-type": "classic", "x-max-length": 50}},
    }.items():
        cluster.api("PUT", path, body)
    cluster.api("POST", "bindings/a/e/x/q/q", {"routing_key": "key"})
    cluster.api("POST", "bindings/a/e/y/q/q", {"routing_key": "", "arguments": {"tenant": "acme"}})


def state_of(cluster):
    """The value of each field of each object. A binding has only its identity."""
    state = {}
    for kind, items in cluster.api("GET", "definitions").items():
        for item in items if isinstance(items, list) and kind != "global_parameters" else []:
            name = str(item) if kind == "bindings" else tuple(item.get(key) for key in ("vhost", "component", "name", "user"))
            state |= {(kind, name, key): value for key, value in item.items() if key != "metadata"}
    vhost = cluster.api("GET", "vhosts/a")
    state |= {("vhost", "a", key): vhost.get(key) for key in ("description", "tags", "default_queue_type")}
    hashed = ("users", (None, None, USER, None), "password_hash")
    return state | {hashed: state.get(hashed) if state.get(hashed) in (HASH, "", None) else "another"}


def places_in(answer):
    """The objects of an answer, each with the name of its list."""
    for item in answer if isinstance(answer, list) else [answer]:
        if not isinstance(item, dict):  # an object without fields can be written as []
            continue
        yield "", item
        for key, inner in item.items():
            if isinstance(inner, list):
                yield from ((key, one) for one in inner if isinstance(one, dict))


@pytest.mark.parametrize("name", COMMANDS)
def test_an_absent_field_destroys_nothing(cluster, name, tmp_path, monkeypatch):
    monkeypatch.setenv("SWEPT_PASSWORD", "another")
    (tmp_path / "setup.toml").write_text(
        f'[[users]]\nname = "{USER}"\ntags = ["monitoring"]\n[[vhosts]]\nname = "a"\ntags = ["three"]\n')
    line = COMMANDS[name].replace("FILE", str(tmp_path / "setup.toml")) + " --yes --deadline 20s"
    fields = set()

    def note(path, answer):
        for place, item in places_in(answer) if not path.startswith(("/api/overview", "/api/nodes", "/api/whoami")) else []:
            fields.update((path, place, key) for key, value in item.items()
                          if key in FIELDS or ("definitions" in path and isinstance(value, list)))

    def leave_out(field):
        return lambda path, answer: [item.pop(field[2], None) for place, item in list(places_in(answer))
                                     if (path, place) == field[:2]]

    build(cluster)
    before = state_of(cluster)
    with Front(Vhost(cluster, "a"), note) as front:
        front.rmqha(line)
        after = intended = state_of(cluster)
        assert intended != before
        destroyed = {}
        for number, field in enumerate(sorted(fields)):
            monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / str(number)))  # an interrupted migration would be continued
            if after != before:
                build(cluster)
            front.change = leave_out(field)
            result = front.rmqha(line, exits=ANY)
            after = state_of(cluster)
            wrong = [key for key in {*after, *before, *intended}
                     if after.get(key) not in (before.get(key), intended.get(key)) and "q.rmqha" not in str(key)]
            if wrong:
                destroyed[field] = wrong[0], after.get(wrong[0]), result.code
    assert not destroyed, "\n".join(map(str, destroyed.items()))


def as_a_later_release(path, answer):
    for _, item in places_in(answer):
        if "rabbitmq_version" in item:
            item["rabbitmq_version"] = "9.0.0"
        if path.startswith("/api/users") and "password_hash" in item:
            item["has_password"] = bool(item.pop("password_hash"))


@pytest.mark.main
def test_hashes_that_only_the_definitions_have_are_kept_and_audited(cluster):
    build(cluster)
    with Front(Vhost(cluster, "a"), as_a_later_release) as front:
        assert front.rmqha(COMMANDS["tags"]).flat.count("RabbitMQ 9.0.0 is newer than this rmqha") == 1
        assert cluster.users()[USER]["password_hash"] == HASH
        for line in ("monitor audit", "cluster secure --check"):
            findings = front.rmqha.json(line, exits=1)["findings"]
            assert [one["severity"] for one in findings if one["code"] == "AUDIT-DEFAULT-PASSWORD"] == ["CRITICAL"]
        assert "newer" not in front.rmqha("setup list users")
