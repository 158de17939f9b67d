"""The obvious `setup`, `policy` and `queue declare` commands give the safe result, or refuse."""
import json

import pytest

from lab.cluster import Cluster

pytestmark = pytest.mark.main


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "defaults", version) as made:
        yield made


def test_a_new_queue_is_replicated_and_an_existing_one_is_kept(vhost):
    vhost.client.declare("old", {})
    file = 'queues = ["old", "new", { name = "ranked", arguments = { x-max-priority = 5 } }]'
    assert "x-max-priority" in vhost.rmqha("setup apply - --replace", stdin=file).err
    vhost.rmqha("setup set queue single")
    assert vhost.queue_types() == {"old": "classic", "new": "quorum", "ranked": "classic", "single": "quorum"}
    assert "nothing to change" in vhost.rmqha("setup plan -", stdin=file)


def test_mirrored_queues_lose_their_replicas_only_with_consent(cluster, vhost, tmp_path):
    if cluster.version < (4, 0):
        pytest.skip("this broker has mirrored queues")
    file = tmp_path / "backup.json"
    file.write_text(json.dumps({
        "rabbitmq_version": "3.13.7", "vhosts": [{"name": vhost.name}], "users": [],
        "queues": [{"name": "orders", "vhost": vhost.name, "durable": True, "auto_delete": False, "arguments": {}}],
        "policies": [{"name": "ha", "vhost": vhost.name, "pattern": "^orders$", "definition": {"ha-mode": "all"}}]}))
    for command in ("restore", "apply"):
        assert "--accept replication" in cluster.rmqha("setup", command, file, "--yes", exits=1).flat
    assert vhost.queue_types() == {}
    cluster.rmqha("setup restore", file, "--accept", "replication", "--dry-run")
    assert "--accept delivery-limit" in cluster.rmqha("setup restore", file, "--quorum", exits=1).flat
    cluster.rmqha("setup restore", file, "--quorum", "--accept", "delivery-limit")
    assert vhost.queue_types() == {"orders": "quorum"}


def test_only_apply_runs_a_password_command(cluster, tmp_path):
    mark = tmp_path / "ran"
    file = f'users = [{{ name = "commanded", password_command = "touch {mark}; echo secret" }}]'
    for line, code in (("plan -", 1), ("apply - --dry-run", 0), (f"diff - {cluster.context}", 1)):
        assert "not compared" in cluster.rmqha("setup " + line, stdin=file, exits=code).out
    assert not mark.exists()
    cluster.rmqha("setup apply -", stdin=file)
    mark.unlink()
    assert "nothing to change" in cluster.rmqha("setup plan -", stdin=file, exits=3)
    assert not mark.exists()


@pytest.mark.parametrize("name", ["all.toml", "all.json"])
def test_an_export_has_no_hashes_and_changes_no_password(cluster, vhost, tmp_path, name):
    cluster.add_user("exported", "secret", vhost.name)
    before, file = cluster.users()["exported"], tmp_path / name
    cluster.rmqha("setup export", file)
    assert before["password_hash"] not in file.read_text()
    cluster.rmqha("setup diff", file, cluster.context)
    cluster.rmqha("setup plan --prune-cluster", file)
    if name.endswith(".json"):
        cluster.api("POST", "definitions", json.loads(file.read_text()))
    assert cluster.users()["exported"] == before
    cluster.api("DELETE", "users/exported")
    assert "a new user needs a password" in cluster.rmqha("setup apply", file, exits=3).flat
    assert cluster.api("GET", "users/exported") is None


@pytest.mark.parametrize("words", [["a.toml"], ["a.json"], ["a.dot", "--graph", "dot"], ["a.mmd", "--graph", "mermaid"]])
def test_an_export_replaces_only_an_export(cluster, tmp_path, words):
    file = tmp_path / words[0]
    file.write_text("# mine\n")
    cluster.rmqha("setup export", file, *words[1:], "--yes", exits=64)
    assert file.read_text() == "# mine\n"
    cluster.rmqha("setup export", file, *words[1:], "--force")
    cluster.rmqha("setup export", file, *words[1:])


def test_apply_stops_when_the_interim_permissions_are_refused(cluster, vhost):
    cluster.add_user("narrow", "secret", vhost.name)
    cluster.api("PUT", f"topic-permissions/{vhost.path}/narrow", {"exchange": "amq.topic", "write": "^a", "read": "^a"})
    before = cluster.api("GET", "topic-permissions"), cluster.api("GET", "permissions")
    file = """permissions = [{ user = "narrow", write = "[z-a]" }]
topic_permissions = [{ user = "narrow", exchange = "amq.topic", write = ".*", read = ".*" }]"""
    assert "interim permissions" in vhost.rmqha("setup apply - --yes", stdin=file, exits=3).flat
    assert (cluster.api("GET", "topic-permissions"), cluster.api("GET", "permissions")) == before


@pytest.mark.parametrize("tags", ["policymaker,monitoring", "administrator"])
def test_the_plan_of_a_migration_checks_the_permissions(cluster, vhost, tmp_path, tags):
    vhost.client.declare("orders", {})
    cluster.add_user("team", "secret", vhost.name, tags=tags)
    (tmp_path / "password").write_text("secret\n")
    (tmp_path / "password").chmod(0o600)
    line = (f"queue migrate orders --in-place --delivery-limit 100 --accept default-exchange,declare --user team "
            f"--password-file {tmp_path}/password")
    vhost.rmqha(line, "--plan")
    cluster.api("PUT", f"permissions/{vhost.path}/team", {"configure": "^orders$", "write": ".*", "read": ".*"})
    assert "orders.rmqha" in vhost.rmqha(line, "--plan", exits=1).flat
    vhost.rmqha(line, "--yes", exits=77)
    assert vhost.queue_types() == {"orders": "classic"}


def test_a_setting_without_effect_is_not_declared(vhost):
    line = "queue declare safe --dead-letter-strategy at-least-once --dead-letter-exchange"
    assert "--accept dead-letter-strategy" in vhost.rmqha(line, "amq.fanout", exits=1).flat
    assert "--accept dead-letters" in vhost.rmqha(line, "absent", "--overflow", "reject-publish", exits=1).flat
    vhost.rmqha("setup set queue typo x-dead-letter-exchnage=amq.fanout", exits=64)
    vhost.rmqha("setup set queue lost x-dead-letter-exchange=absent", exits=1)
    file = 'policies = [{ name = "p", pattern = "", definition = { overflow = "reject-publish-dlx" } }]'
    assert "--accept overflow" in vhost.rmqha("policy apply -", stdin=file, exits=1).flat
    assert vhost.queue_types() == {}
    vhost.rmqha("policy set p ^safe overflow=reject-publish")
    vhost.rmqha(line, "amq.fanout")
    for consent in (["--accept", "dead-letters"], []):  # the second time, nothing is declared
        vhost.rmqha("queue declare early --dead-letter-exchange later", *consent)
