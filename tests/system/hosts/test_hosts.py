"""What only real hosts show: processes, services, files and logins. RabbitMQ's own tools are the witnesses."""
from pathlib import Path

from lab import stream
from lab.datacenter import PASSWORD
from lab.hosts import OPERATOR
from lab.program import ANY, Process
from lab.wait import wait_until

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
partition_handling = "autoheal"  # with pause_minority, restarting one of two nodes restarts the other
"""

COUNT_NUMBERS = f"""import pika
login = pika.PlainCredentials("ops", "{PASSWORD}")
channel = pika.BlockingConnection(pika.ConnectionParameters(credentials=login)).channel()
print(len({{int(body) for body in iter(lambda: channel.basic_get("jobs", auto_ack=True)[2], None)}}))
"""


def disabled_flags(server):
    return {flag["name"] for flag in server.ctl("list_feature_flags") if flag["state"] != "enabled"}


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
    assert "4.2" not in last.run(f"{last.print_log} | grep 'Starting RabbitMQ' | cut -d'>' -f2")

    last.run("mkdir -p /etc/rabbitmq/conf.d; echo 'no.such.key = 1' >/etc/rabbitmq/conf.d/bad.conf")
    assert "no.such.key" in site.rmqha(upgrade.format(installs("4.1")), exits=1)

    last.run("rm /etc/rabbitmq/conf.d/bad.conf")
    assert "waiting: rabbit@rabbit3" in site.rmqha(upgrade.format(installs("4.1")))
    assert last.ctl("status")["rabbitmq_version"].startswith("4.1.")


def test_stream_clients_do_not_hold_up_a_restart(site):
    site.three_nodes("3.13", plugins=["rabbitmq_stream"])
    client = Process(site.operator.argv(["/usr/bin/python3", "-c", Path(stream.__file__).read_text(), "rabbit3", "ops",
                                         PASSWORD]))
    assert client.prints("open")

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
        server.set_cookie("cookie")
        server.start_and_wait()
    site.use_context(["rabbit1"])
    assert "cannot be upgraded" in site.rmqha("cluster enable-flags khepri_db --yes", exits=1)
    old.run("systemctl stop rabbitmq-server")
    old.install("4.2")
    old.start_and_wait()
    assert "khepri_db" not in disabled_flags(new)

    site.rmqha("cluster join rabbit2 --to rabbit1 --no-replicas")
    assert sorted(old.ctl("cluster_status")["running_nodes"]) == ["rabbit@rabbit1", "rabbit@rabbit2"]
    assert disabled_flags(new) > {"khepri_db"}

    site.use_context(["rabbit1", "rabbit2"])
    site.rmqha("cluster enable-flags --yes")
    site.rmqha("cluster enable-flags khepri_db", exits=64)  # nobody to ask
    assert disabled_flags(new) == {"khepri_db"}
    site.rmqha("cluster enable-flags khepri_db --yes")
    assert disabled_flags(new) == set()


def test_hosts_that_never_ran_rabbitmq_become_a_secure_cluster(site):
    servers = [site.network.add_server(host, "4.1") for host in ("rabbit1", "rabbit2")]
    site.operator.write("prod.toml", CLUSTER_FILE, OPERATOR)

    site.rmqha("cluster form prod.toml")
    assert len(servers[0].ctl("cluster_status")["disk_nodes"]) == 2
    for server in servers:
        assert server.run("systemctl is-enabled rabbitmq-server") == "enabled\n"
        assert "Server startup complete" in server.run(f"{server.print_log} | sed '/SIGTERM\\|asked to stop/q'"), \
            "first boot cut short"

    site.rmqha("context use prod")
    site.rmqha("cluster secure --dry-run")
    assert [user["user"] for user in servers[1].ctl("list_users")] == ["guest"]
    site.rmqha("cluster secure --yes")
    assert {user["user"]: user["tags"] for user in servers[1].ctl("list_users")} == \
        {"admin": ["administrator"], "monitor": ["monitoring"]}
    site.rmqha("connect")
    site.rmqha("cluster secure --node rabbit1 --runner-user admin --runner-sudo --admin other --yes", exits=77)

    site.rmqha("cluster tls init rabbit1 rabbit2")
    assert "PRIVATE KEY" not in site.rmqha("cluster tls install --dry-run -v")
    site.rmqha("cluster tls install")
    assert "already" in site.rmqha("cluster tls install")
    assert servers[1].run("stat -c '%a %U' /etc/rabbitmq/tls/key.pem") == "600 rabbitmq\n"
    servers[1].run("systemctl stop rabbitmq-server")
    servers[1].start_and_wait()
    assert "no listener with TLS" in site.rmqha("cluster tls check --authority tls/ca.pem", exits=1)
    site.as_operator("openssl s_client -connect rabbit2:5671 -CAfile tls/ca.pem -verify_hostname rabbit2 -verify_return_error")

    servers[1].run("systemctl disable rabbitmq-server")
    assert "1 difference" in site.rmqha("cluster status prod.toml", exits=1)


def test_a_reinstalled_node_loses_its_new_messages_only_with_consent(site, version):
    reinstalled, *_ = site.three_nodes(version)
    site.declare("rabbit2", "jobs", "quorum")
    site.publish("rabbit2", "jobs", 50)
    reinstalled.run("systemctl stop rabbitmq-server; rm -r /var/lib/rabbitmq/mnesia /var/lib/rabbitmq/.erlang.cookie\n"
                    "sed -i /^cluster_formation/d /etc/rabbitmq/rabbitmq.conf")
    reinstalled.start_and_wait()
    site.declare("rabbit1", "jobs", "quorum")
    site.publish("rabbit1", "jobs", 9)

    planned = site.rmqha.json("failover recover rabbit1 --dry-run")["steps"]
    assert 'it has queue "jobs"' in planned[0]["loss"]
    site.rmqha("failover recover rabbit1", exits=64)
    assert reinstalled.lengths() == {"jobs": 9}

    taken = site.rmqha.json("failover recover rabbit1 --yes --accept lost-queues --deadline 20m")["steps"]
    assert [step["step"] for step in taken] == [step["step"] for step in planned]
    site.expect_messages("rabbit1", {"jobs": 50})


def test_a_restart_compares_the_queues_with_those_before_a_kill(site, version):
    first, *_ = site.three_nodes(version)
    for queue in ("kept", "purged", "deleted"):
        site.declare("rabbit1", queue, "quorum")
        site.publish("rabbit1", queue, 5)
    site.wait_until_spare("rabbit3")
    restart = "cluster rolling-restart --only rabbit3 --yes"
    process = site.rmqha.start(restart)
    assert process.prints("rmqha: rabbit@rabbit3: ")
    site.operator.run("pkill -KILL -x rmqha")
    process.wait()
    first.run("rabbitmqctl purge_queue purged; rabbitmqctl delete_queue deleted")

    changes = site.rmqha.json(restart, exits=3)["comparison"]["changes"]
    assert {one["name"]: one["change"] for one in changes} == {"deleted": "missing", "purged": "shorter"}


def test_an_emptied_member_joins_after_its_queues_are_named(site, version):
    *_, emptied = site.three_nodes(version)
    site.declare("rabbit1", "jobs", "quorum")
    site.declare("rabbit3", "invoices", "classic")
    site.api("rabbit3", "PUT", "exchanges/%2F/billing", {"type": "headers", "durable": True, "auto_delete": True})
    site.api("rabbit3", "POST", "bindings/%2F/e/billing/q/invoices", {"arguments": {"year": 2027}})
    site.api("rabbit3", "POST", "bindings/%2F/e/amq.fanout/e/billing", {})
    bindings = sorted(map(str, site.api("rabbit3", "GET", "bindings")))
    emptied.run("systemctl stop rabbitmq-server; rm -r /var/lib/rabbitmq/mnesia")

    assert 'queue "invoices"' in site.rmqha("cluster join rabbit3 --to rabbit1 --dry-run")
    site.rmqha("cluster join rabbit3 --to rabbit1", exits=64)
    assert "declared again" in site.rmqha("cluster join rabbit3 --to rabbit1 --yes --accept lost-queues")
    assert sorted(map(str, site.api("rabbit3", "GET", "bindings"))) == bindings
    assert len(site.api("rabbit3", "GET", "queues/%2F/jobs?disable_stats=true")["members"]) == 3


def declare_before(server, command, queue):
    """A client declares a classic queue on the server just before rmqha runs `command` there, once."""
    program, argument = command.split()
    server.run(f"mkdir /var/real; cp $(command -v {program}) /var/real")
    server.write(f"/usr/local/sbin/{program}", f"""#!/bin/sh
case " $* " in *" {argument} "*) ! mkdir /run/once 2>/dev/null ||
    curl -fsS -u ops:{PASSWORD} -X PUT -d '{{"durable": true}}' http://localhost:15672/api/queues/%2F/{queue} ;;
esac
exec /var/real/{program} "$@"
""")
    server.run(f"chmod 755 /usr/local/sbin/{program}")


def test_a_queue_that_is_declared_after_the_question_is_not_deleted_unannounced(site, version):
    first, _, third = site.three_nodes(version)
    declare_before(third, "systemctl stop", "late")
    result = site.rmqha("failover recover rabbit3 --replace --yes --deadline 20m")
    assert 'will be lost from queue "late"' in result.err
    assert first.lengths() == {"late": 0}

    declare_before(first, "rabbitmqctl stop_app", "later")
    assert 'will be lost from queue "later"' in site.rmqha("cluster forget rabbit1 --force --yes").err


def test_forget_does_not_wait_for_the_mirrors_of_the_removed_node(site):
    first, *_ = site.three_nodes("3.13")
    site.api("rabbit1", "PUT", "policies/%2F/mirrors", {"pattern": "", "definition": {"ha-mode": "all"}})
    site.declare("rabbit2", "mirrored", "classic")
    site.publish("rabbit2", "mirrored", 15)
    site.wait_until_spare("rabbit2")
    assert "no loss found" in site.rmqha("cluster forget rabbit2 --yes")
    assert first.lengths() == {"mirrored": 15}


def test_restart_fails_while_a_link_stays_down(site):
    first, *_ = site.three_nodes("4.2", plugins=["rabbitmq_shovel", "rabbitmq_shovel_management"])
    for queue in ("from", "to"):
        site.declare("rabbit1", queue, "quorum")
    first.run("rabbitmqctl add_user mover old && rabbitmqctl set_permissions mover '.*' '.*' '.*'")
    site.api("rabbit1", "PUT", "parameters/shovel/%2F/mover",
             {"value": {"src-uri": "amqp://", "src-queue": "from", "dest-uri": "amqp://mover:old@rabbit3", "dest-queue": "to"}})
    wait_until("the shovel runs", lambda: [one.get("state") for one in site.api("rabbit1", "GET", "shovels")] == ["running"])
    site.rmqha("cluster rolling-restart --only rabbit3 --yes")

    site.wait_until_spare("rabbit3")
    first.run("rabbitmqctl change_password mover new")  # its connection lasts until the node stops
    assert 'shovel "mover"' in site.rmqha("cluster rolling-restart --only rabbit3 --yes --wait 90s", exits=1)


def test_tunnels_from_a_host_without_a_route(site):
    servers = site.three_nodes("4.2", "strategy=in_order")
    first, witness, _ = servers
    site.declare("rabbit2", "jobs", "quorum")
    bastion = site.hide_behind_bastion(servers)
    site.rmqha("monitor status", exits=69)

    for via in ("ssh://admin@bastion", "socks5://bastion"):
        site.rmqha(f"context set prod via={via} -q")
        site.wait_until_spare("rabbit1")
        site.rmqha("monitor status")
        controller = site.rmqha.start("failover run --alone --interval 1s --on-down 'echo $RMQHA_NODE_NAME >>down'")
        publisher = site.rmqha.start("publish -r jobs --lines --connection-attempts 0")

        def publish(thousand):
            publisher.stdin.writelines(f"{number}\n" for number in range(1000 * thousand, 1000 * thousand + 1000))

        publish(0)
        wait_until("they arrive", lambda: witness.lengths()["jobs"] == 1000)
        publish(1)
        bastion.run("systemctl stop ssh; pkill -KILL 'sshd|microsocks'")  # else systemd restarts it at once
        publish(2)
        assert "the tunnel (" in site.rmqha("monitor check", exits=3)
        assert publisher.prints("trying again", times=3)
        site.open_gateways(bastion)
        wait_until("they arrive", lambda: witness.lengths()["jobs"] >= 3000)
        assert "rabbit" not in publisher.err and site.as_operator("cat down || :") == "", "a node was blamed"

        publish(3)
        first.kill_broker()
        publish(4)
        publisher.finish()
        wait_until("the dead node is named", lambda: "NODE-DOWN rabbit@rabbit1" in site.rmqha("monitor status", exits=ANY))
        wait_until("the controller acts", lambda: site.as_operator("cat down || :").split() == ["rabbit@rabbit1"])
        assert witness.run('/usr/bin/python3 -c "$CODE"', CODE=COUNT_NUMBERS).strip() == "5000"
        site.as_operator("pkill -x rmqha; rm down")
        controller.wait()
        site.as_operator("rm -r .local/state/rmqha")
        first.start_and_wait()
