"""One vhost on somebody else's broker."""
import uuid

import pytest

from lab.cluster import Cluster
from lab.hosted import LIMITS, PROVIDER_CONF, HostedVhost
from lab.wait import wait_until
from lab.witness import Vhost
from system.scripts.queues import fill, numbers_in
from system.scripts.test_jobs import (  # noqa: F401; these jobs stay within a vhost, and run here too
    APPLICATION, TestDrain, test_add_a_key_to_a_policy, test_await_a_message, test_classic_to_quorum,
    test_consumers_of_a_new_queue, test_deepest_queues_as_csv, test_depth_as_a_number, test_dump_and_load,
    test_memory_of_a_queue, test_nightly_clean_up, test_publish_a_file_with_headers, test_purge_a_vhost,
    test_rename_a_queue, test_wait_for_consumers)

POLICIES = 'policies = [{ name = "limit", pattern = "^orders$", definition = { max-length = 1000 } }]\n'


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "hosted", version, plugins=["rabbitmq_shovel_management"], conf=PROVIDER_CONF) as made:
        yield made


@pytest.fixture
def vhost(cluster):
    with HostedVhost(cluster, f"shop-{uuid.uuid4().hex[:8]}") as made:
        yield made


def set_shovel(vhost, line):
    """From RabbitMQ 4.4 on, only an administrator may leave the password out of its URIs."""
    is_tenant = vhost.cluster.version < (4, 4)
    (vhost.rmqha if is_tenant else vhost.cluster.rmqha.using("--vhost", vhost.name))("setup set shovel " + line)


@pytest.mark.parametrize("command", ["policy", "setup"])
def test_the_providers_policy_is_not_pruned(cluster, vhost, command):
    administrator = cluster.rmqha.using("--vhost", vhost.name)
    for rmqha in (administrator, vhost.rmqha):
        assert 'keeping operator policy "provider"' in rmqha(command, "apply", "-", "--prune", "--yes", stdin=POLICIES).err
        rmqha(command, "plan", "-", "--prune", stdin=POLICIES)
    changed = administrator("policy export").out.replace("8000000", "5").replace("1000", "2000")
    assert "allows no changes" in administrator(command, "apply", "-", "--yes", stdin=changed, exits=3).flat
    assert cluster.api("GET", f"policies/{vhost.path}/limit")["definition"] == {"max-length": 2000}


@pytest.fixture
def neighbour(cluster, vhost):
    """Somebody else's vhost."""
    with Vhost(cluster, vhost.name + "-neighbour") as made:
        fill(made, "theirs", 1)
        yield made


def test_provision_find_drift_and_prune(vhost, neighbour):
    files = f"- --prune --set name={vhost.name}"
    assert [vhost.rmqha.json("setup apply " + files, stdin=APPLICATION)["changed"] for _ in range(2)] == [True, False]
    vhost.client.publish("events", "order.new", b"7", {})
    fill(vhost, "by-hand", 2)
    assert "by-hand" in vhost.rmqha("setup plan " + files, stdin=APPLICATION, exits=1).out
    assert "2 messages" in vhost.rmqha(f"setup apply {files} --yes", stdin=APPLICATION).flat
    assert list(vhost.queue_types()) == ["orders"] and numbers_in(vhost, "orders") == [7]
    assert numbers_in(neighbour, "theirs") == [0]


@pytest.mark.parametrize("tag", ["management", "policymaker"])
@pytest.mark.parametrize("file", ["shop.toml", "shop.json"])
def test_an_export_prunes_nothing_that_was_hidden(cluster, vhost, neighbour, tmp_path, tag, file):
    vhost.rmqha(f"setup apply - --set name={vhost.name}", stdin=APPLICATION)
    set_shovel(vhost, f"out src-uri=amqp:///{vhost.path} src-queue=orders dest-uri=amqp://127.0.0.1:1 dest-queue=far")
    tenant = vhost.login(tag)
    assert "leaving out what this user may not read: users" in tenant("setup export", tmp_path / file).flat
    exported = (tmp_path / file).read_text()
    assert "order.*" in exported and neighbour.name not in exported and ("far" in exported) == (tag == "policymaker")
    for rmqha in (tenant, cluster.rmqha):
        rmqha("setup plan --prune", tmp_path / file)
    assert "not compared" in tenant("setup diff", cluster.context, f"{vhost.name}-{tag}", exits=3).out
    tenant("setup diff", f"{vhost.name}-{tag}", f"{vhost.name}-{tag}")
    assert "orders" in tenant("setup export --graph dot", exits=0 if tag == "policymaker" else 3).out
    assert tenant("setup list bindings --columns routing_key --no-headers").out == "order.*\n"


def test_what_is_hidden_is_named_once(cluster, vhost, neighbour):
    everything = cluster.rmqha("setup export --only-vhost", vhost.name, "--only-vhost", neighbour.name).out
    fill(vhost, "later", 0)
    before = cluster.api("GET", "permissions"), neighbour.definitions()
    said = vhost.rmqha("setup apply - --prune --yes", stdin=everything, exits=3).flat
    assert said.count("not compared") == 3 and "topic permissions" in said and "theirs" not in said
    assert not vhost.queue_types() and (cluster.api("GET", "permissions"), neighbour.definitions()) == before
    vhost.rmqha("setup apply - --prune-cluster --yes", stdin=everything, exits=77)
    fill(vhost, "own", 0)
    vhost.rmqha("queue list --vhost", neighbour.name, exits=77)
    for line in ("setup delete queue theirs", "queue delete theirs", "policy delete theirs",
                 "setup delete user rmqha --all-vhosts"):
        vhost.rmqha(line, "--vhost", neighbour.name, "--if-exists", "--yes", exits=77)


def test_delete_if_it_exists(cluster, vhost):
    fill(vhost, "old", 1)
    vhost.rmqha("setup set exchange old")
    vhost.rmqha("policy set old ^none max-length=1")
    for line, kind in (("queue delete", "queues"), ("policy delete", "policies"), ("setup delete exchange", "exchanges")):
        assert [vhost.rmqha.json(line, "old", "--if-exists", "--yes")["changed"] for _ in range(2)] == [True, False]
        assert cluster.api("GET", f"{kind}/{vhost.path}/old") is None


def test_a_replacement_keeps_the_bindings_or_does_not_begin(vhost):
    fill(vhost, "q", 0)
    vhost.client.channel.queue_bind("q", "amq.headers", arguments={"size": 1 << 40})
    before = vhost.definitions()
    replace = "setup set queue q --replace --yes"
    cannot_bind = vhost.login("management", {"configure": ".*", "write": ".*", "read": "^q"})
    assert "cannot restore" in cannot_bind(replace, "x-max-length=9", exits=3).flat
    assert "not replaced" in vhost.rmqha(replace, "type=quorum", "auto_delete=true", exits=3).flat
    wait_until("the lock has gone, and nothing else has changed", lambda: vhost.definitions() == before)
    vhost.rmqha(replace, "x-max-length=9")
    vhost.client.publish("amq.headers", "", b"3", {"headers": {"size": 1 << 40}})
    wait_until("the lock has gone", lambda: list(vhost.queue_types()) == ["q"])
    assert numbers_in(vhost, "q") == [3] and vhost.definitions() != before


def test_a_shovel_into_a_deleted_queue(cluster, vhost):
    fill(vhost, "from", 0)
    fill(vhost, "to", 0)
    uri = f"amqp:///{vhost.path}"
    set_shovel(vhost, f"in src-uri={uri} src-queue=from dest-uri={uri} dest-queue=to")
    wait_until("it runs", lambda: [one for one in cluster.api("GET", f"shovels/{vhost.path}") if one["state"] == "running"])
    assert "delivers to it" in vhost.rmqha("queue delete to --dry-run", exits=1).flat
    assert "not checked whether a shovel" in vhost.login("management")("queue delete to --dry-run").flat


def test_check_one_queue(vhost, neighbour):
    fill(vhost, "deep", 30)
    fill(vhost, "calm", 0)
    check = "monitor check --queue-backlog-max 10,20"
    assert '"deep"' in vhost.rmqha(check, "--queue", "deep", exits=2).out
    vhost.rmqha(check, "--queue", "calm")
    vhost.rmqha(check, "--only-vhost", neighbour.name, exits=3)


def test_a_healthy_vhost_is_ok_even_without_queues(vhost, neighbour):
    for command in ("check", "status"):
        vhost.rmqha("monitor", command, "--only-vhost", vhost.name)
    vhost.rmqha("monitor audit --skip AUDIT-POLICY-LINT --only-vhost", vhost.name)  # the provider's policy matches nothing
    for line in ("queue list", "policy list", "setup export", "monitor audit"):
        vhost.rmqha(line, "--only-vhost", neighbour.name, exits=77)


def test_hidden_connections_are_not_gone(cluster, vhost, cleanup):
    user = f"{vhost.name}-policymaker"
    cleanup.callback(cluster.connect(vhost.name, name="theirs").close)
    cluster.connect(vhost.name, (user, "secret"), name="own")
    wait_until("both are listed", lambda: len(cluster.api("GET", f"vhosts/{vhost.path}/connections")) == 2)
    vhost.rmqha("client close theirs --if-exists --yes", exits=77)
    vhost.rmqha("client close --idle-for 1h --yes", exits=77)
    assert "administrator" in vhost.login("monitoring")("client close theirs --yes", exits=77).flat
    assert "own" in vhost.rmqha("client list --of-user", user).out
    assert [vhost.rmqha.json("client close --if-exists --yes --of-user", user)["changed"] for _ in range(2)] == [True, False]


def test_the_summary_names_no_fault(vhost, neighbour):
    fill(vhost, "orders", 0)
    summary = " ".join(vhost.rmqha("monitor status", exits=3).out.split("\n\n")[0].split())
    assert "1 node up, 1 queue" in summary and "not checked: partitions" in summary and "--only-vhost" in summary
    assert "PARTITION" not in summary and "QUEUE-DOWN" not in summary


MIGRATE = "queue migrate --all --in-place --yes --accept default-exchange,declare,x-delivery-limit"


def test_migration_at_the_clusters_limit_of_queues(cluster, vhost, cleanup):
    names = [f"q{number}" for number in range(20)]
    for name in names:
        fill(vhost, name, 3)
    limit = len(cluster.api("GET", "queues?disable_stats=true")) + 6
    cleanup.callback(cluster.ctl, "rabbitmqctl", "eval", "application:unset_env(rabbit, cluster_queue_limit).")
    cluster.ctl("rabbitmqctl", "eval", f"application:set_env(rabbit, cluster_queue_limit, {limit}).")
    assert "smaller batches" in vhost.rmqha(MIGRATE).err
    assert vhost.queue_types() == dict.fromkeys(names, "quorum")
    assert all(numbers_in(vhost, name) == [0, 1, 2] for name in names)


def test_migration_leaves_room_for_an_application(cluster, vhost, cleanup):
    names = [f"q{number}" for number in range(80)]
    for name in names:
        fill(vhost, name, 3)
    for _ in range(8):
        cleanup.callback(cluster.connect(vhost.name).close)
    migration = vhost.rmqha.start(MIGRATE)
    assert migration.prints("moving messages")
    requests = 0
    while migration.poll() is None:  # each takes two connections and a queue, and raises if it is refused
        with cluster.connect(vhost.name) as first, cluster.connect(vhost.name):
            first.channel().queue_declare("", exclusive=True)
        requests += 1
    migration.finish()
    assert requests and all(vhost.queue_types()[name] == "quorum" and numbers_in(vhost, name) == [0, 1, 2] for name in names)


def test_connections_of_others_reach_the_limit(cluster, vhost, cleanup):
    for _ in range(LIMITS["max-connections"]):
        cleanup.callback(cluster.connect(vhost.name).close)
    assert "LIMIT-REACHED" in vhost.rmqha("monitor check --only-vhost", vhost.name, exits=1).out


def test_migration_does_not_begin_without_the_right_to_bind(vhost):
    fill(vhost, "app.q", 3)
    vhost.client.channel.queue_bind("app.q", "amq.topic", "key")
    before = vhost.definitions()
    narrow = vhost.login("management", {"configure": ".*", "write": ".*", "read": "^(app|rmqha)"})
    assert "amq.topic" in narrow(MIGRATE, exits=77).flat
    assert vhost.definitions() == before and numbers_in(vhost, "app.q") == [0, 1, 2]
