"""Single objects, watching an exchange, and deleting on a condition. pika and the management API are the witnesses."""
import os
import pty
import shlex
import signal
import subprocess

import pytest

from lab.applications import Celery
from lab.cluster import Cluster
from lab.wait import wait_until

pytestmark = pytest.mark.main
PLUGINS = ["rabbitmq_shovel_management", "rabbitmq_federation_management", "rabbitmq_consistent_hash_exchange"]
PASSWORD_RULES = """password_hashing_module = rabbit_password_hashing_sha512
credential_validator.validation_backend = rabbit_credential_validator_min_password_length
credential_validator.min_length = 4"""


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "everyday", version, plugins=PLUGINS, conf=PASSWORD_RULES) as made:
        yield made


def watch(vhost, line, **options):
    tap = vhost.rmqha.start(f"consume --exchange {line}", **options)
    assert tap.prints("watching exchange"), tap.err
    return tap


class TestObjects:
    def test_a_user_from_creation_to_deletion(self, cluster, vhost, tmp_path):
        (tmp_path / "password").write_text("first secret\n")
        assert "secret" not in vhost.rmqha("setup set user ann password=secret", exits=64)
        vhost.rmqha("setup set user ann", exits=64, start_new_session=True)
        vhost.rmqha(f"setup set user ann password_file={tmp_path}/password tags=monitoring")
        vhost.rmqha("setup set permission ann read=.* write=^out")
        vhost.rmqha("setup set permission ann configure=^tmp")
        assert [user["tags"] for user in vhost.rmqha.json("setup list users ann")["objects"]] == [["monitoring"]]
        granted = cluster.api("GET", f"permissions/{vhost.path}/ann")
        assert [granted[key] for key in ("configure", "write", "read")] == ["^tmp", "^out", ".*"]
        connection = cluster.connect(vhost.name, ("ann", "first secret"))
        wait_until("it is counted", lambda: "1 connection" in cluster.rmqha("setup delete user ann --dry-run"))
        cluster.rmqha("setup delete user ann", exits=64)
        connection.close()
        cluster.rmqha("setup delete user ann --yes")
        assert cluster.api("GET", "users/ann") is None
        cluster.rmqha("setup delete user ann --yes", exits=1)
        assert "logged in" in cluster.rmqha(f"setup delete user {cluster.user} --yes", exits=3)

    def test_a_second_limit_of_a_user_changes_nothing_else(self, cluster, vhost, tmp_path):
        if cluster.version < (3, 9):
            pytest.skip("limits of users need RabbitMQ 3.8.10")
        (tmp_path / "password").write_text("first secret\n")
        vhost.rmqha(f"setup set user lim password_file={tmp_path}/password tags=monitoring max-connections=5")
        vhost.rmqha("setup set permission lim read=.*")
        vhost.rmqha("setup set user lim max-channels=9")
        assert vhost.rmqha.json("setup list users lim")["objects"] == [
            {"name": "lim", "tags": ["monitoring"], "limits": {"max-channels": 9, "max-connections": 5}}]
        assert cluster.api("GET", f"permissions/{vhost.path}/lim")["read"] == ".*"
        cluster.connect(vhost.name, ("lim", "first secret")).close()
        cluster.rmqha("setup delete user lim --yes")
        assert cluster.api("GET", "users/lim") is None

    def test_an_unset_variable_changes_no_password(self, cluster, vhost):
        cluster.add_user("bob", "as it was", vhost.name)
        for key in ("password_file", "password_command", "password_variable"):
            assert f"{key} is empty" in vhost.rmqha(f"setup set user bob {key}=", exits=65)
        cluster.connect(vhost.name, ("bob", "as it was")).close()

    def test_the_broker_checks_and_hashes_a_new_password(self, cluster, vhost):
        cluster.add_user("cy", "as it was", vhost.name, tags="monitoring")
        assert "broker's rules" in vhost.rmqha("setup set user cy password_file=-", stdin="abc\n", exits=3)
        cluster.connect(vhost.name, ("cy", "as it was")).close()
        vhost.rmqha("setup set user cy password_file=-", stdin="long enough\n")
        cluster.connect(vhost.name, ("cy", "long enough")).close()
        user = cluster.api("GET", "users/cy")
        assert user["hashing_algorithm"] == "rabbit_password_hashing_sha512" and "monitoring" in user["tags"]

    @pytest.mark.parametrize("field", ["", "password_file=-"])
    def test_a_typed_password_is_not_echoed(self, cluster, vhost, field):
        cluster.add_user("dee", "as it was", vhost.name)
        screen, terminal = pty.openpty()
        typing, shown = vhost.rmqha.start("setup set user dee " + field, stdin=terminal, stderr=terminal), b""
        os.close(terminal)
        for prompt in (b"new password", b"the same again"):
            while prompt not in shown:
                shown += os.read(screen, 4096)
            os.write(screen, b"typed in\n")
        typing.finish()
        assert b"typed in" not in shown + os.read(screen, 4096)
        cluster.connect(vhost.name, ("dee", "typed in")).close()

    def test_one_binding_of_several_is_deleted(self, cluster, vhost):
        vhost.rmqha("setup set exchange shop type=topic")
        vhost.rmqha("setup set queue mail x-message-ttl=1h")
        for key in "ab":
            vhost.rmqha(f"setup set binding shop destination=mail routing_key={key}")
        vhost.rmqha("setup delete binding shop destination=mail --yes", exits=64)
        assert "are dropped" in vhost.rmqha("setup delete binding shop routing_key=a --yes").flat
        assert [one["routing_key"] for one in cluster.api("GET", f"exchanges/{vhost.path}/shop/bindings/source")] == ["b"]
        assert cluster.api("GET", f"queues/{vhost.path}/mail")["arguments"]["x-message-ttl"] == 3_600_000
        assert "nothing to change" in vhost.rmqha("setup set exchange shop")

    def test_limits(self, cluster, vhost):
        for limit in ("max-queues=7", "max-connections=8"):
            vhost.rmqha("setup set limits", vhost.name, limit)
        assert cluster.api("GET", f"vhost-limits/{vhost.path}")[0]["value"] == {"max-queues": 7, "max-connections": 8}
        for other in ("description", "max-queue", "max-queues=9"):
            assert "no such vhost" not in vhost.rmqha("setup delete limits", vhost.name, other, exits=1)
        vhost.rmqha("setup delete limits", vhost.name, "max-queues=7")
        assert cluster.api("GET", f"vhost-limits/{vhost.path}")[0]["value"] == {"max-connections": 8}
        vhost.rmqha("setup delete limits", vhost.name)
        assert [one for one in cluster.api("GET", f"vhost-limits/{vhost.path}") if one["value"]] == []

    @pytest.mark.parametrize("file", ["team.toml", "team.json"])
    def test_the_export_of_one_vhost_prunes_no_other(self, cluster, vhost, tmp_path, file):
        vhost.rmqha("setup export --all-vhosts", tmp_path / "all.toml")
        assert vhost.rmqha("setup export", tmp_path / file) == ""
        assert "password_hash" not in (tmp_path / file).read_text()
        cluster.api("PUT", "queues/%2F/theirs", {"durable": True})
        cluster.rmqha("setup diff", tmp_path / "all.toml", cluster.context, "--only-vhost", vhost.name)
        assert "theirs" not in vhost.rmqha("setup plan --prune", tmp_path / "all.toml")
        assert "theirs" in vhost.rmqha("setup plan --prune --all-vhosts", tmp_path / "all.toml", exits=1)
        vhost.client.declare("ours", {})
        vhost.rmqha("setup apply --prune --yes", tmp_path / file)
        assert vhost.queue_types() == {} and cluster.api("GET", "queues/%2F/theirs")
        cluster.api("DELETE", "queues/%2F/theirs")

    def test_the_name_of_the_cluster_is_set_from_a_pipe(self, cluster):
        cluster.rmqha("setup set global-parameter cluster_name value=@/dev/stdin", stdin="renamed\r\n")
        assert cluster.api("GET", "cluster-name") == {"name": "renamed"}
        assert "cluster_name" not in cluster.rmqha("setup export")

    def test_a_shovel_and_a_link_keep_their_password_and_restart(self, cluster, vhost, tmp_path):
        uri = f"amqp://{cluster.user}:{cluster.password}@127.0.0.1:{cluster.port}/{vhost.path}"
        (tmp_path / "uri").write_text(uri + "\n")
        assert cluster.password not in vhost.rmqha(f"setup set shovel s src-uri={uri}", exits=64)
        vhost.rmqha(f"setup set shovel s src-uri=@{tmp_path}/uri dest-uri=@{tmp_path}/uri src-queue=a dest-queue=b")
        assert cluster.password not in vhost.rmqha("setup set shovel s dest-queue=c")
        vhost.rmqha(f"setup set upstream u uri=@{tmp_path}/uri exchange=amq.topic")
        vhost.rmqha("policy set f ^amq.fanout federation-upstream=u --apply-to exchanges")
        for kind, name in (("shovel", "s"), ("upstream", "u")):
            wait_until("it runs", lambda kind=kind: vhost.rmqha.json(f"setup list {kind}s")["objects"][0]["state"] == "running")
            assert cluster.password not in vhost.rmqha(f"setup list {kind}s")
            assert "would be restarted" in vhost.rmqha(f"setup restart {kind} {name} --dry-run")
            assert "restarted, now running" in vhost.rmqha(f"setup restart {kind} {name}")
        assert [one["name"] for one in vhost.rmqha.json("setup list links")["objects"]] == ["amq.fanout"]
        vhost.client.publish("", "a", b"x", {})
        wait_until("the shovel has moved it", lambda: vhost.client.ready("c") == 1)
        vhost.rmqha("setup set shovel s ack-mode=no-ack")
        assert "--accept links" in vhost.rmqha("setup restart shovel s --yes", exits=1).flat
        vhost.rmqha("setup delete shovel s --yes")
        assert cluster.api("GET", f"parameters/shovel/{vhost.path}") == []


class TestWatching:
    def test_celery_finishes_the_tasks_that_are_watched(self, vhost, tmp_path):
        with Celery(vhost, tmp_path, topic=True) as celery:
            celery.start()
            tap = watch(vhost, "tasks --binding-key mail.* --format {headers.task} --count 3")
            celery.give(3)
            assert tap.finish().out.split() == ["routed"] * 3
            assert celery.unfinished() == set()
        wait_until("its queues are gone", lambda: not [name for name in vhost.queue_types() if "rmqha.tap" in name])

    def test_the_alternate_exchange_keeps_its_messages(self, vhost):
        for line in ("exchange rest type=fanout", "exchange shop type=topic alternate-exchange=rest", "queue mail",
                     "queue unrouted", "binding rest destination=unrouted", "binding shop destination=mail routing_key=m.*"):
            vhost.rmqha("setup set " + line)
        for line in ("shop", "shop --binding-key other", "shop --binding-key m.1"):
            assert "alternate exchange" in vhost.rmqha("consume --yes --exchange " + line, exits=1).flat
        tap = watch(vhost, "shop --count 2 --accept route")
        for key in ("other", "m.1"):
            vhost.client.publish("shop", key, key.encode(), {})
        vhost.client.channel.queue_unbind("mail", "shop", "m.*")
        vhost.client.channel.queue_bind("mail", "shop", "n.*")
        wait_until("the tap has followed", lambda: [one["routing_key"] for one in vhost.cluster.api(
            "GET", f"exchanges/{vhost.path}/shop/bindings/source")] == ["n.*"] * 2)
        for key in ("m.2", "n.1"):
            vhost.client.publish("shop", key, key.encode(), {})
        assert tap.finish().out == "m.1\nn.1\n"
        assert (vhost.client.ready("mail"), vhost.client.ready("unrouted")) == (2, 2)
        wait_until("it has left nothing", lambda: not [line for line in vhost.definitions() if "rmqha.tap" in line])

    def test_an_exchange_that_shares_messages_out_is_refused(self, vhost):
        vhost.rmqha("setup set exchange hashed type=x-consistent-hash")
        assert "share" in vhost.rmqha("consume --exchange hashed", exits=1)

    def test_a_slow_reader_neither_holds_up_publishers_nor_fills_a_dead_letter_queue(self, vhost):
        vhost.rmqha("setup set queue dead")
        vhost.rmqha("policy set all ^rmqha overflow=reject-publish dead-letter-exchange= dead-letter-routing-key=dead")
        tap = watch(vhost, "amq.fanout --accept unroutable-messages", stdout=subprocess.PIPE)
        tap.send_signal(signal.SIGSTOP)
        vhost.rmqha("publish -e amq.fanout -r any --lines", stdin="x\n" * 11_000)
        tap.send_signal(signal.SIGCONT)
        assert tap.prints("cannot keep up")
        assert vhost.client.ready("dead") == 0


def test_a_conditional_deletion_takes_what_it_can(vhost):
    for kind in ("classic", "quorum"):
        for name in ("empty", "full", "used"):
            vhost.client.declare(f"{name}.{kind}", {"x-queue-type": kind})
        vhost.client.publish("", f"full.{kind}", b"x", {})
        vhost.client.subscribe(f"used.{kind}", 1)
    said = vhost.rmqha("queue delete --pattern ^.* --if-empty --if-unused --yes", exits=3)
    assert (said.count("not empty"), said.count("in use")) == (2, 2)
    assert sorted(vhost.queue_types()) == ["full.classic", "full.quorum", "used.classic", "used.quorum"]


def test_a_hint_reaches_the_same_nodes_and_vhost(cluster, vhost, program):
    vhost.client.declare("jobs", {})
    said = program("queue status job --node", cluster.address(), "--user", cluster.user, "--password-file",
                   cluster.password_file, "--vhost", vhost.name, exits=1)
    assert "jobs" in program(shlex.join(shlex.split(said.flat.split("`")[1])[1:]))


def test_long_connection_options_are_named_once_and_can_be_saved(cluster, vhost, program, tmp_path):
    vhost.client.declare("jobs", {})
    program = program.using(env=os.environ | {"XDG_CONFIG_HOME": str(tmp_path)})
    said = program("queue status job --node", cluster.address(), "--node", cluster.address("localhost"), "--user", cluster.user,
                   "--password-file", cluster.password_file, "--vhost", vhost.name, exits=1)
    assert said.count(cluster.address()) == 1
    hint = shlex.join(shlex.split(said.flat.split("`")[1])[1:])
    program(hint, exits=64)
    program(said.err.splitlines()[-1].strip().removeprefix("rmqha "))
    assert "jobs" in program(hint)


def test_another_default_queue_type_is_warned_of_where_it_can_refuse_clients(vhost):
    line = f"setup set vhost {vhost.name} default_queue_type=quorum"
    if vhost.cluster.version < (3, 11):
        assert "requires RabbitMQ 3.11" in vhost.rmqha(line, exits=3)
        return
    assert "warning" not in vhost.rmqha(line, "--dry-run")
    vhost.client.declare("jobs", {})
    assert "may be refused" in vhost.rmqha(line)
    assert "inequivalent arg 'x-queue-type'" in vhost.client.declare("jobs", {})


def test_a_second_key_after_drop_does_not_become_the_pattern(vhost):
    vhost.rmqha("policy set p ^orders$ max-length=5 overflow=reject-publish message-ttl=1h")
    for word in ("overflow", "overflw"):
        assert "repeat --drop" in vhost.rmqha("policy set p --drop max-length", word, exits=64).flat
    assert vhost.cluster.api("GET", f"policies/{vhost.path}/p")["pattern"] == "^orders$"
    vhost.rmqha("policy set p orders --drop max-length --drop overflow")
    assert vhost.cluster.api("GET", f"policies/{vhost.path}/p")["pattern"] == "orders"
