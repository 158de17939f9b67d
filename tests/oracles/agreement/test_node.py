"""One node: healthy, with refused logins, and with a boot that fails."""
import concurrent.futures
import itertools
import re
import socket

import pytest

from lab.applications import PLUGINS
from lab.cluster import Cluster
from lab.program import ANY
from lab.wait import wait_until
from oracles.agreement import logins, observers
from system.flow import rounds

NODE = ["monitor check", "monitor status", "failover detect", "failover recover --cluster --dry-run"]
READING = [*NODE, "connect", "monitor audit", "monitor usage", "monitor views", "monitor bundle {folder}/bundle.tar.gz",
           "queue list", "queue status q", "queue why q", "queue migrate --plan --all", "client list", "policy list",
           "policy lint", "policy explain q", "policy export", "setup list queues", "setup list users", "setup list shovels",
           "setup export", "cluster upgrade-check --to 4.3", "cluster tls check", "failover can-stop", "failover diagnose"]


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "agree", version, plugins=[*PLUGINS, *rounds.PLUGINS, "rabbitmq_stomp"]) as made:
        made.was_incident = made.rmqha.json("failover diagnose", exits=ANY)["incident"]
        yield made


def log_of(cluster):
    """All of it: the node writes with a delay."""
    mark, file = observers.now(), next((cluster.folder / "log").glob("*.log"))
    cluster.ctl("rabbitmqctl", "eval", f'logger:notice("{mark}").')
    return wait_until("the log is written", lambda: mark in (text := file.read_text()) and text)


@pytest.mark.main
@pytest.mark.parametrize("tags", ["administrator", "monitoring"])
def test_reading_a_healthy_cluster_leaves_no_error_in_its_log(cluster, vhost, tmp_path, tags):
    assert not cluster.was_incident
    vhost.rmqha("queue declare q")
    vhost.rmqha("policy set cap ^q$ max-length=1000")
    for one in ("/", vhost.name):
        cluster.add_user(tags, "secret", one, dict.fromkeys(("configure", "write", "read"), ".*" * (tags != "monitoring")), tags)
    (tmp_path / "password").write_text("secret")
    (tmp_path / "password").chmod(0o600)
    rmqha = vhost.rmqha.using("--user", tags, "--password-file", tmp_path / "password")
    before = len(log_of(cluster))
    for line in READING:
        answer = rmqha(line.format(folder=tmp_path), exits=(0, 1, 2, 3, 77))
        assert answer.code == 0 or answer.strip(), f"{line} fails without a word"
    logged = re.findall(r".*\[(?:warning|error|critical)\].*", log_of(cluster)[before:])
    observers.await_fine(rmqha, [*NODE, "queue status q", "queue why q"])
    if cluster.version < (3, 12):  # now and then, its own supervisor of channels logs an error after an orderly close
        reports = ["\n".join(lines) for _, lines in itertools.groupby(logged, lambda line: line.partition(">")[0])]
        logged = [one for one in reports if not ("rabbit_channel_sup_sup" in one and "shutdown_error" in one)]
    assert not logged


@pytest.mark.parametrize("client", logins.CLIENTS, ids=lambda client: client.__name__)
def test_wrong_passwords_of_clients(cluster, client):
    since = observers.now()
    with concurrent.futures.ThreadPoolExecutor(12) as clients:  # the broker delays each refusal
        list(clients.map(client, [cluster] * 12))
    causes = observers.causes(cluster.rmqha, since, "LOGINS-REFUSED")
    assert f'user "{logins.USER}"' in " ".join(causes[0]["evidence"])


@pytest.mark.main
def test_the_login_of_the_context_is_refused(cluster, tmp_path):
    (tmp_path / "password").write_text("outdated")
    (tmp_path / "password").chmod(0o600)
    answers = observers.none_calls_fine(cluster.rmqha.using("--password-file", tmp_path / "password"), NODE)
    for line, answer in answers.items():
        assert answer.code != 0 and "refused" in answer.flat, line


def unknown_setting(cluster, cleanup):
    conf = cluster.folder / "rabbit1.conf"
    cleanup.callback(conf.write_text, conf.read_text())
    conf.write_text(conf.read_text() + "\nno_such.setting = 1\n")
    return "BOOT-FAILED", "no_such.setting"


def wrong_value(cluster, cleanup):
    conf = cluster.folder / "rabbit1.conf"
    cleanup.callback(conf.write_text, conf.read_text())
    conf.write_text(conf.read_text() + "\nheartbeet = 5\n")
    cluster.rmqha("failover recover 1 --yes", exits=1)
    conf.write_text(conf.read_text().replace("heartbeet = 5", "channel_max = lots"))
    return "BOOT-FAILED", "channel_max"


def taken_port(cluster, cleanup):
    cleanup.enter_context(socket.create_server(("127.0.0.1", cluster.port)))
    return "PORT-TAKEN", f"port {cluster.port}"


@pytest.mark.parametrize("plant", [unknown_setting, wrong_value, taken_port], ids=lambda plant: plant.__name__)
def test_a_boot_that_fails(cluster, cleanup, plant):
    cluster.control("stop", 1)
    try:
        since, (code, words) = observers.now(), plant(cluster, cleanup)
        said = cluster.rmqha("failover recover 1 --yes", exits=1)
        assert words in said.flat and "heartbeet" not in said
        assert words in observers.causes(cluster.rmqha, since, code, leads_to="NODE-DOWN")[0]["summary"]
        assert f"recover --context {cluster.context}" in observers.none_calls_fine(cluster.rmqha, NODE)["monitor check"]
    finally:
        cleanup.close()
        cluster.rmqha("failover recover 1 --yes")
    observers.await_fine(cluster.rmqha, NODE)
