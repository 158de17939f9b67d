"""Tokens, rotated passwords and tunnels, with pika as the witness.

RMQHA_TOKEN_SECONDS (default 8) is the lifetime of a token, RMQHA_TOKEN_COUNT (default 3) how many a run outlasts.
"""
import os
import re
import shutil
import signal
import time
from pathlib import Path

import pytest

from lab.cluster import Cluster, server_of
from lab.issuer import AUTH_BACKENDS, CLIENT, Issuer, broker_settings
from lab.program import ANY, Process
from lab.wait import DEADLINE, wait_until
from lab.witness import ALL_PERMISSIONS, HTTP, QUORUM, quoted, take_all
from system.access.gateways import HttpProxy, Socks, Ssh, descendants, free_port, listens

pytestmark = pytest.mark.main
LIFETIME = int(os.environ.get("RMQHA_TOKEN_SECONDS", "8"))
TOKENS = int(os.environ.get("RMQHA_TOKEN_COUNT", "3"))
# RabbitMQ 3.8 does not take these settings from rabbitmq.conf.
TRUST_KEY = """{ok, Pem} = file:read_file(_1), application:set_env([{rabbitmq_auth_backend_oauth2, [
    {resource_server_id, <<"rabbitmq">>}, {key_config, [{signing_keys, #{<<"k1">> => {pem, Pem}}}]}]}])."""


@pytest.fixture(scope="module")
def issuer(tmp_path_factory):
    return Issuer(tmp_path_factory.mktemp("issuer"), LIFETIME)


@pytest.fixture(scope="module")
def cluster(program, newest, issuer):
    option, directory = server_of(newest)
    root = directory if option == "--chroot" else ""  # the broker reads the key in its own root
    key = f"/var/tmp/rmqha-issuer-{os.getpid()}.pem"
    shutil.copy(issuer.public_key, root + key)
    conf = AUTH_BACKENDS if newest == "3.8" else broker_settings(key)
    with Cluster.up(program, "access", newest, plugins=["rabbitmq_auth_backend_oauth2"], conf=conf) as made:
        if newest == "3.8":
            made.ctl("rabbitmqctl", "eval", TRUST_KEY, "--", key)
        yield made
    os.remove(root + key)


class Scene:
    """rmqha runs with `options`."""

    def __init__(self, vhost, folder, cleanup):
        self.vhost, self.cluster, self.folder, self.cleanup, self.options = vhost, vhost.cluster, folder, cleanup, []
        for queue in ("in", "out"):
            vhost.client.declare(queue, QUORUM)

    def rmqha(self, line, exits=0):
        return self.vhost.rmqha(line, *self.options, exits=exits, timeout=DEADLINE)

    def start(self, line):
        return self.vhost.rmqha.start(line, *self.options)

    def secret_file(self, name, text):
        """Replaced in one step, as agents do it."""
        (self.folder / "new").touch(mode=0o600)
        (self.folder / "new").write_text(text + "\n")
        return (self.folder / "new").rename(self.folder / name)

    def allow_basic_auth(self, allowed):
        self.cluster.ctl("rabbitmqctl", "eval",
                         f"application:set_env(rabbitmq_management, disable_basic_auth, {str(not allowed).lower()}).")

    def disconnect(self, user):
        """Closes the connections of the user, and returns their names."""
        names = [one["name"] for one in self.cluster.api("GET", "connections") if one.get("user") == user]
        for name in names:
            self.cluster.api("DELETE", f"connections/{quoted(name)}")
        return names

    def publish(self, publisher, numbers):
        """Waits until the witness sees them."""
        before = self.vhost.client.ready("in")
        publisher.stdin.writelines(f"{number}\n" for number in numbers)
        wait_until("they arrive", lambda: self.vhost.client.ready("in") >= before + len(numbers))

    def numbers_in(self, queue):
        return {int(body) for _, _, body in take_all(self.vhost.client.channel, queue)}

    def serve(self):
        """Returns the process, and a function that gets its metrics, once they show the cluster."""
        port = free_port()
        process = self.start(f"monitor serve --listen 127.0.0.1:{port} --interval 1s")

        def metrics():
            with HTTP.open(f"http://127.0.0.1:{port}/metrics", timeout=DEADLINE) as answer:
                return answer.read().decode()

        wait_until("it serves", lambda: process.poll() is not None or (listens(port) and is_up(metrics())))
        assert process.poll() is None, process.err
        return process, metrics

    def gateways(self, **settings):
        for kind in (Ssh, Socks, HttpProxy):
            gateway = kind(self.folder).start(**settings)
            self.cleanup.callback(gateway.kill)
            self.options = gateway.options
            yield gateway

    def assert_unknown(self):
        findings = self.vhost.rmqha.json("monitor check", *self.options, exits=ANY)["findings"]
        assert [(one["code"], one["severity"].lower()) for one in findings] == [("NOT-CHECKED", "unknown")]
        assert "the tunnel (" in findings[0]["evidence"]


@pytest.fixture
def scene(vhost, tmp_path, cleanup):
    return Scene(vhost, tmp_path, cleanup)


def is_up(metrics):
    return any(line.startswith("rmqha_up") and line.endswith(" 1") for line in metrics.splitlines())


class TestLogins:
    def test_commands_outlast_their_tokens(self, scene, issuer):
        scene.allow_basic_auth(False)
        scene.cleanup.callback(scene.allow_basic_auth, True)
        assert scene.cluster.request("GET", "/api/whoami")[0] == 401
        scene.vhost.client.declare("read", {"x-queue-type": "quorum"})
        scene.options = ["--token-endpoint", issuer.url, "--user", CLIENT, "--password-file",
                         scene.secret_file("client", issuer.secret)]
        publishers = [scene.start(f"publish -r {queue} --lines") for queue in ("in", "read")]
        mover, consumer = scene.start("queue move in out --follow --yes"), scene.start("consume read")
        server, metrics = scene.serve()
        sent, end = 0, time.monotonic() + TOKENS * LIFETIME
        while time.monotonic() < end:
            for publisher in publishers:
                publisher.stdin.writelines(f"{number}\n" for number in range(sent, sent + 10))
            sent += 10
            wait_until("they are moved", lambda: scene.vhost.client.ready("out") >= sent or mover.poll() is not None)
            assert is_up(metrics()), server.err
            if sent == 50:  # the client's secret is rotated, too
                scene.secret_file("client", "rotated")
                issuer.secret = "rotated"
            time.sleep(0.1)  # the pace of the load
        for publisher in publishers:
            publisher.finish()
        wait_until("all are consumed", lambda: len(consumer.out.split()) >= sent)
        assert consumer.out.split() == [str(number) for number in range(sent)]
        assert scene.numbers_in("out") == set(range(sent))
        for process in (*publishers, mover, consumer, server):
            assert "lost " not in process.err
        assert not re.search(r"collection_failures_total\S* [1-9]", metrics())
        own_files = [*Path(os.environ["XDG_STATE_HOME"]).glob("rmqha/*/*.json"),
                     *(Path(f"/proc/{one.pid}/{name}") for one in (server, mover) for name in ("cmdline", "environ"))]
        seen = "".join([metrics(), *(one.out + one.err for one in Process.started), *map(Path.read_text, own_files)])
        assert not [token for token in issuer.issued if token.rpartition(".")[2] in seen]

    def test_a_token_file_is_followed(self, scene, issuer):
        scene.options = ["--token-file", scene.secret_file("token", issuer.token(lifetime=3))]
        publisher = scene.start("publish -r in --lines")
        scene.secret_file("token", issuer.token(lifetime=600))
        scene.publish(publisher, range(5))
        scene.options = ["--token-command", "echo " + issuer.issued[-2]]
        wait_until("the first token expires", lambda: scene.rmqha("connect", exits=ANY).code == 77)
        scene.publish(publisher, range(5, 10))
        publisher.finish()
        assert scene.numbers_in("in") == set(range(10))

    def test_a_reconnect_waits_for_a_valid_token(self, scene, issuer):
        scene.options = ["--token-file", scene.secret_file("token", issuer.token())]
        publisher = scene.start("publish -r in --lines --connection-attempts 0 --retry-delay 100ms")
        scene.publish(publisher, range(5))

        def is_refused():
            scene.disconnect(CLIENT)
            return "the token expired at" in publisher.err

        wait_until("its token expires", is_refused)
        scene.secret_file("token", issuer.token(lifetime=600))
        scene.publish(publisher, range(5, 10))
        publisher.finish()

    def test_a_refused_token_is_explained(self, scene, issuer):
        for option in ("--token-file", "--password-file"):
            scene.options = [option, scene.secret_file("token", issuer.token(lifetime=-60))]
            for command in ("connect", "policy list", "monitor status"):
                assert "the token expired at" in scene.rmqha(command, exits=77).flat
        scene.options = ["--token-file", scene.secret_file("token", issuer.token(lifetime=600, audience="other"))]
        assert "check its audience" in scene.rmqha("connect", exits=77).flat
        scene.options = ["--token-endpoint", issuer.url, "--user", CLIENT, "--password-file",
                         scene.secret_file("client", "wrong")]
        assert "refused: invalid_client" in scene.rmqha("connect", exits=77).flat
        scene.options = ["--token-command", "false s3cret"]
        assert "s3cret" not in scene.rmqha("connect", exits=78)

    def test_a_rotated_password_is_read_again(self, scene):
        def set_password(password):
            path = scene.secret_file("password", password)
            scene.cluster.api("PUT", "users/rotating", {"password": password, "tags": "administrator"})
            return path

        scene.options = ["--user", "rotating", "--password-file", set_password("first")]
        scene.cluster.api("PUT", f"permissions/{scene.vhost.name}/rotating", ALL_PERMISSIONS)
        publisher = scene.start("publish -r in --lines")
        _, metrics = scene.serve()
        scene.publish(publisher, range(5))
        set_password("second")
        wait_until("the broker closes it", lambda: scene.disconnect("rotating"))
        wait_until("it is disconnected", lambda: "lost " in publisher.err)
        scene.publish(publisher, range(5, 10))
        publisher.finish()
        assert scene.numbers_in("in") == set(range(10))
        scene.vhost.client.declare("added", {"x-queue-type": "classic"})
        scene.vhost.client.channel.basic_publish("", "added", b"x")
        wait_until("it goes on collecting", lambda: 'queue="added"' in metrics())


class TestTunnels:
    def test_a_tunnel_that_is_killed_loses_nothing_and_blames_no_node(self, scene):
        for gateway in scene.gateways():
            publisher = scene.start("publish -r in --lines --connection-attempts 0 --retry-delay 100ms")
            _, metrics = scene.serve()
            scene.publish(publisher, range(5))
            gateway.kill()
            publisher.stdin.writelines(f"{number}\n" for number in range(5, 10))
            wait_until("serve notices", lambda: not is_up(metrics()))
            assert "rmqha_node_up" not in metrics()
            scene.assert_unknown()
            assert "the tunnel (" in scene.rmqha("queue list", exits=69).flat
            assert "down" not in scene.rmqha("failover detect", exits=69)
            gateway.start()
            publisher.finish()
            assert scene.numbers_in("in") == set(range(10))
            assert "lost 127.0.0.1" not in publisher.err
            wait_until("serve recovers", lambda: is_up(metrics()))

    def test_a_frozen_tunnel_is_not_a_frozen_node(self, scene):
        for gateway in scene.gateways():
            server, metrics = scene.serve()
            gateway.signal(signal.SIGSTOP)
            wait_until("serve notices", lambda: not is_up(metrics()))
            assert "rmqha_node_up" not in metrics()
            assert "the tunnel (" in server.err
            server.kill()

    def test_a_tunnel_that_forbids_forwarding_is_named(self, scene):
        for _ in scene.gateways(forbids=True):
            scene.assert_unknown()
            assert "the tunnel (" in scene.rmqha("connect --connection-attempts 1", exits=69).flat

    def test_a_closed_port_behind_a_working_tunnel_is_the_node(self, scene):
        port = free_port()
        for _ in scene.gateways():
            said = scene.rmqha(f"monitor check --node 127.0.0.1:{port},management={port},prometheus={port}", exits=2)
            assert "UNREACHABLE" in said

    def test_a_forbidden_port_does_not_hide_a_dead_node(self, scene):
        port = free_port()
        gateway = Ssh(scene.folder).start(permits=f"127.0.0.1:{port}")
        scene.cleanup.callback(gateway.kill)
        scene.options = gateway.options
        assert "UNREACHABLE" in scene.rmqha(f"monitor check --node 127.0.0.1:{port},management={port}", exits=2)

    def test_ssh_ends_with_rmqha(self, scene):
        next(scene.gateways())
        server, _ = scene.serve()
        started = descendants(server.pid)
        assert [Path(f"/proc/{pid}/comm").read_text() for pid in started].count("ssh\n") == 1
        server.kill()
        wait_until("they end", lambda: not any(Path(f"/proc/{pid}/exe").exists() for pid in started))
