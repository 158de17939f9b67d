"""What only real hosts show: processes, services, files and logins. RabbitMQ's own tools are the witnesses."""
import subprocess
from pathlib import Path

from hosts import OPERATOR, wait_until
from scenes import PASSWORD
from site_under_test import ctl, disabled_flags, start_and_wait

# Keeps the node's main supervisor from ending for some seconds after the pid file is gone, as much data would.
SLOW_SHUTDOWN = """spawn(fun Poll() ->
    case prim_file:read_file_info("/var/lib/rabbitmq/mnesia/rabbit@rabbit3.pid") of
        {ok, _} -> timer:sleep(2), Poll();
        _ -> erlang:suspend_process(whereis(rabbit_sup)), timer:sleep(8000)
    end
end)."""

CLUSTER_FILE = """node = ["rabbit1", "rabbit2"]
[runner]
user = "admin"
sudo = true
[cluster]
name = "prod"
plugins = ["rabbitmq_management"]
"""


def installs(version):
    return f"ssh admin@$RMQHA_NODE_HOST sudo apt-get install -y rabbitmq-server={version}.\\*"


def test_hook_never_runs_beside_the_broker(site):
    *_, last = site.three_nodes("4.2", "'runner.start=rabbitmq-server -detached'",
                                start=lambda server: server.run("rabbitmq-server -detached"))
    last.run('rabbitmqctl eval "$CODE"', CODE=SLOW_SHUTDOWN)
    upgrade = "cluster rolling-upgrade --to 4.2.99 --only rabbit3 --yes --hook 'ssh admin@rabbit3 pgrep beam >seen; {}'"

    assert "the hook failed" in site.rmqha(upgrade.format("false"), exits=1)
    assert site.as_operator("cat seen; rm seen") == "", "the hook ran while the broker was shutting down"

    assert "still runs RabbitMQ 4.2" in site.rmqha(upgrade.format("true"), exits=1)
    assert site.as_operator("cat seen") == "", "the hook ran while the broker was booting"


def test_failed_upgrade_says_why(site):
    *_, last = site.three_nodes("3.13", upgrades=["4.1", "4.2"])
    upgrade = 'cluster rolling-upgrade --to 4.1 --only rabbit3 --yes --hook "{}"'

    assert "the hook installed RabbitMQ 4.2" in site.rmqha(upgrade.format(installs("4.2")), exits=1)
    assert "4.2" not in last.run("grep 'Starting RabbitMQ' /var/log/rabbitmq/rabbit@rabbit3.log | cut -d'>' -f2")

    last.run("mkdir -p /etc/rabbitmq/conf.d; echo 'no.such.key = 1' >/etc/rabbitmq/conf.d/bad.conf")
    assert "no.such.key" in site.rmqha(upgrade.format(installs("4.1")), exits=1)

    last.run("rm /etc/rabbitmq/conf.d/bad.conf")
    assert "waiting: rabbit@rabbit3" in site.rmqha(upgrade.format(installs("4.1")))
    assert ctl(last, "status")["rabbitmq_version"].startswith("4.1.")


def test_stream_clients_do_not_hold_up_a_restart(site):
    site.three_nodes("3.13", plugins=["rabbitmq_stream"])
    client = subprocess.Popen(site.operator.argv(["/usr/bin/python3", "-c", Path(__file__).with_name("stream_client.py").read_text(),
                                                  "rabbit3", "ops", PASSWORD]), stdout=subprocess.PIPE, text=True)
    assert client.stdout.readline() == "open\n"

    assert "stream protocol, which close when it stops: 1" in site.rmqha("cluster drain rabbit3 --wait 1m")
    assert client.poll() is None
    site.rmqha("cluster revive rabbit3")
    site.wait_until_spare("rabbit3")
    site.declare("rabbit3", "lonely", "classic")
    assert "1 queue without a replica" in site.rmqha("cluster rolling-restart --only rabbit3 --yes")
    wait_until("the client is disconnected", lambda: client.poll() is not None)


def test_new_node_joins_a_cluster_on_mnesia(site):
    old = site.network.add_server("rabbit1", "3.13", upgrades=["4.2"])
    new = site.network.add_server("rabbit2", "4.2")
    for server in (old, new):
        server.run("cd /var/lib/rabbitmq; printf cookie >.erlang.cookie; chown rabbitmq: .erlang.cookie; chmod 400 .erlang.cookie")
        start_and_wait(server)
    site.use_context(["rabbit1"])
    assert "cannot be upgraded" in site.rmqha("cluster enable-flags khepri_db --yes", exits=1)
    old.run("systemctl stop rabbitmq-server")
    old.install("4.2")
    start_and_wait(old)
    assert "khepri_db" not in disabled_flags(new)

    site.rmqha("cluster join rabbit2 --to rabbit1 --no-replicas")
    assert sorted(ctl(old, "cluster_status")["running_nodes"]) == ["rabbit@rabbit1", "rabbit@rabbit2"]
    assert disabled_flags(new) > {"khepri_db"}

    site.use_context(["rabbit1", "rabbit2"])
    site.rmqha("cluster enable-flags")
    site.rmqha("cluster enable-flags khepri_db", exits=64)  # nobody to ask
    assert disabled_flags(new) == {"khepri_db"}
    site.rmqha("cluster enable-flags khepri_db --yes")
    assert disabled_flags(new) == set()


def test_hosts_that_never_ran_rabbitmq_become_a_secure_cluster(site):
    servers = [site.network.add_server(host, "4.1") for host in ("rabbit1", "rabbit2")]
    site.operator.write("prod.toml", CLUSTER_FILE, OPERATOR)

    site.rmqha("cluster form prod.toml")
    assert len(ctl(servers[0], "cluster_status")["disk_nodes"]) == 2
    for server in servers:
        assert server.run("systemctl is-enabled rabbitmq-server") == "enabled\n"
        assert "Server startup complete" in server.run("sed /SIGTERM/q /var/log/rabbitmq/rabbit@*.log"), "first boot cut short"

    site.rmqha("context use prod")
    site.rmqha("cluster secure --dry-run")
    assert [user["user"] for user in ctl(servers[1], "list_users")] == ["guest"]
    site.rmqha("cluster secure --yes")
    assert {user["user"]: user["tags"] for user in ctl(servers[1], "list_users")} == {"admin": ["administrator"],
                                                                                      "monitor": ["monitoring"]}
    site.rmqha("connect")
    site.rmqha("cluster secure --node rabbit1 --runner-user admin --runner-sudo --admin other --yes", exits=77)

    site.rmqha("cluster tls init rabbit1 rabbit2")
    assert "PRIVATE KEY" not in site.rmqha("cluster tls install --dry-run -v")
    site.rmqha("cluster tls install")
    assert "already" in site.rmqha("cluster tls install")
    assert servers[1].run("stat -c '%a %U' /etc/rabbitmq/tls/key.pem") == "600 rabbitmq\n"
    servers[1].run("systemctl stop rabbitmq-server")
    start_and_wait(servers[1])
    site.as_operator("openssl s_client -connect rabbit2:5671 -CAfile tls/ca.pem -verify_hostname rabbit2 -verify_return_error")

    servers[1].run("rm /etc/systemd/system/*.wants/rabbitmq-server.service")
    assert "1 difference" in site.rmqha("cluster status prod.toml", exits=1)
