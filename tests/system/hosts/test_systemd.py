"""Under systemd: crash loops, logs and data in other places, hardened hosts, and the logins that rmqha makes."""
from lab.datacenter import PASSWORD
from lab.hosts import OPERATOR, power_off
from lab.program import ANY
from lab.wait import wait_until

TYPO = "vm_memory_high_watermark.relativ"
REFUSALS = f"""import pika, sys
connection = pika.BlockingConnection(pika.URLParameters(f"amqp://ops:{PASSWORD}@{{sys.argv[1]}}"))
connection.channel().queue_declare(sys.argv[2], durable=True)
for _ in range(12):
    try: connection.channel().queue_declare(sys.argv[2], durable=True, arguments={{"x-max-length": 1}})
    except pika.exceptions.ChannelClosedByBroker: pass
connection.close()
"""


def add_typo(server):
    server.run(f"echo '{TYPO} = 0.5' >>/etc/rabbitmq/rabbitmq.conf")


def remove_typo(server):
    server.run(f"sed -i '/{TYPO} /d' /etc/rabbitmq/rabbitmq.conf")


def causes_of(site, arguments="", exits=1):
    return {(cause["code"], cause["nodes"][-1]): cause["summary"]
            for cause in site.rmqha.json(f"failover diagnose {arguments}", exits=exits)["causes"]}


def test_a_mistyped_setting_is_named_after_a_failed_boot(site, version):
    servers = site.three_nodes(version)
    site.declare("rabbit1", "jobs", "quorum")
    site.publish("rabbit1", "jobs", 20)
    for server in servers:
        node = f"rabbit@{server.name}"
        site.wait_until_spare(server.name)
        add_typo(server)
        assert f"setting {TYPO}" in site.rmqha(f"cluster rolling-restart --only {node} --yes --deadline 10m", exits=1).flat
        assert f"setting {TYPO}" in site.rmqha(f"failover recover {node} --deadline 10m", exits=1).flat
        causes = causes_of(site)
        assert TYPO in causes["BOOT-FAILED", node] and ("NODE-DOWN", node) in causes
        site.rmqha(f"monitor bundle {server.name}.tar.gz")
        assert TYPO in causes_of(site, f"{server.name}.tar.gz")["BOOT-FAILED", node]

        wait_until("a boot has just failed", lambda server=server: server.unit("SubState") == "auto-restart")
        remove_typo(server)
        site.rmqha(f"failover recover {node} --deadline 10m")
    site.expect_messages("rabbit1", {"jobs": 20})


def test_a_unit_that_has_given_up_is_started(site, version):
    _, server, _ = site.three_nodes(version)
    server.run("printf '%s\\n' [Unit] StartLimitIntervalSec=1h StartLimitBurst=1 [Service] RestartSec=0 "
               ">/etc/systemd/system/rabbitmq-server.service.d/limit.conf; systemctl daemon-reload")
    add_typo(server)
    server.run("! systemctl restart rabbitmq-server")
    wait_until("systemd gives up", lambda: server.unit("ActiveState") == "failed")
    remove_typo(server)
    site.rmqha("failover recover rabbit2 --deadline 10m")
    assert server.unit("ActiveState") == "active"


def test_a_node_is_stopped_only_if_its_unit_would_bring_it_back(site, version):
    first, second, third = site.three_nodes(version)

    def refusal(server):
        pid = server.run("pgrep -f 's rabbit [b]oot'")
        said = site.rmqha(f"cluster rolling-restart --only {server.name} --yes --deadline 5m", exits=1).flat
        assert server.run("pgrep -f 's rabbit [b]oot'") == pid
        return said

    second.run("rm /etc/rabbitmq/rabbitmq-env.conf; install -d -o rabbitmq /var/lib/rabbitmq/mnesia")
    assert "its next start would use /var/lib/rabbitmq/mnesia/rabbit@rabbit2" in refusal(second)
    first.run("systemctl mask rabbitmq-server")
    assert "systemctl unmask" in refusal(first)
    first.run("systemctl stop rabbitmq-server")
    assert "systemctl unmask" in site.rmqha("failover recover rabbit1", exits=1).flat
    first.run("systemctl unmask rabbitmq-server; cd /etc/systemd/system; mkdir rabbitmq-server.service.d\n"
              "printf '%s\\n' [Unit] ConditionPathExists=/srv/mounted >rabbitmq-server.service.d/needs.conf\n"
              "systemctl daemon-reload")
    assert "ConditionPathExists=/srv/mounted" in site.rmqha("failover recover rabbit1 --deadline 5m", exits=1).flat
    first.run("touch /srv/mounted")
    site.rmqha("failover recover rabbit1 --deadline 10m")

    third.run("systemctl stop rabbitmq-server; setsid rabbitmq-server >/dev/null 2>&1 </dev/null &")
    site.wait_until_spare("rabbit1")
    assert "its unit has not started it" in refusal(third)
    assert third.unit("ActiveState") == "inactive"
    assert not site.rmqha.json("failover diagnose --since 1s", exits=ANY)["complete"]


def test_no_incident_needs_running_nodes_and_their_logs(site, version):
    servers = site.three_nodes(version)
    since = "--since " + site.as_operator("date -u +%FT%T.%NZ").strip()
    assert "no incident" in site.rmqha("failover diagnose", *since.split())

    for server in servers:
        site.operator.run(f'/usr/bin/python3 -c "$CODE" {server.name} of-{server.name}', CODE=REFUSALS)
        wait_until("it is logged", lambda server=server: server.run(server.print_log).count("inequivalent arg") >= 12)
    servers[0].run("(echo rotate 4; cat /etc/logrotate.d/rabbitmq-server) >/run/logrotate.conf")
    for _ in range(2):  # the refusals are in a compressed file then
        servers[0].run("logrotate -f /run/logrotate.conf; rabbitmqctl eval 'logger:notice(\"rotated\").'")
        wait_until("it has a new log", lambda: "rotated" in servers[0].run(servers[0].print_log + " || :"))
    servers[0].run("zgrep -q inequivalent /var/log/rabbitmq/rabbit@rabbit1.log.2.gz")
    site.rmqha("monitor bundle logs.tar.gz")
    for source in (since, "logs.tar.gz"):
        refusals = site.rmqha.json(f"failover diagnose {source}", exits=1)["refusals"]
        assert {node for one in refusals for node in one["nodes"]} == {f"rabbit@{server.name}" for server in servers}
    for server in servers:
        assert "inequivalent arg" in site.rmqha(f"queue why of-{server.name}", exits=ANY).flat
    servers[0].run("rm /var/log/rabbitmq/rabbit@rabbit1.log.*")
    assert "covers less than" in site.rmqha("queue why of-rabbit1", exits=ANY).flat

    servers[0].run("rabbitmqctl set_vm_memory_high_watermark 0.0001")
    wait_until("it is reported", lambda: site.api("rabbit1", "GET", "nodes/rabbit@rabbit1")["mem_alarm"])
    since = "--since " + site.as_operator("date -u +%FT%T.%NZ").strip()
    assert ("MEMORY-ALARM", "rabbit@rabbit1") in causes_of(site, since)

    power_off(*servers)
    for server in servers:
        server.boot()
    assert {node for code, node in causes_of(site, "--since 1s") if code == "NODE-DOWN"} == \
        {f"rabbit@{server.name}" for server in servers}


def test_a_node_is_asked_where_its_data_is(site, version):
    first, survivor, third = site.three_nodes(version)
    site.declare("rabbit2", "jobs", "quorum")
    site.publish("rabbit2", "jobs", 20)
    site.wait_until_spare("rabbit2")
    survivor.kill_broker()
    survivor.run("echo 'MNESIA_BASE=$ELSEWHERE/mnesia' >/etc/rabbitmq/rabbitmq-env.conf; "
                 "mkdir -p /var/lib/rabbitmq/mnesia/rabbit@rabbit2/msg_stores")  # left from before the move
    assert "where its data is" in site.rmqha("failover recover rabbit2", exits=1).flat
    survivor.run("echo MNESIA_BASE=/srv/rabbitmq/mistyped >/etc/rabbitmq/rabbitmq-env.conf")
    assert f"last ran with the data in {survivor.data}" in site.rmqha("failover recover rabbit2 --yes", exits=1).flat
    assert not survivor.runs_broker()
    survivor.run("echo 'MNESIA_BASE=/srv/$(id -un)/mnesia' >/etc/rabbitmq/rabbitmq-env.conf")
    site.rmqha("failover recover rabbit2 --deadline 10m")
    power_off(first, third)
    site.rmqha("failover recover --lost rabbit1 rabbit3 --yes --deadline 20m")
    survivor.run(f"ls -d {survivor.data}/rabbit@rabbit2.2*/msg_stores")  # the backup
    site.expect_messages("rabbit2", {"jobs": 20})


def test_one_login_for_each_host_that_ends_with_rmqha(site, version):
    servers = site.three_nodes(version)

    def logins_of(command, exits=0):
        before = [server.logins() for server in servers]
        site.rmqha(command, exits=exits)
        return [server.logins() - count for server, count in zip(servers, before)]

    def connections():
        return site.operator.run("ss -Htn state established dport = 22")

    servers[2].kill_broker()
    assert logins_of("failover recover rabbit3 --deadline 10m") == [1, 1, 1]
    assert logins_of("monitor bundle logs.tar.gz") == [1, 1, 1]
    servers[0].run("cd /etc/systemd/system; mkdir rabbitmq-server.service.d; printf '%s\\n' [Service] ExecStop= "
                   "'ExecStop=+/bin/sh -c \"ss -Htn state established sport = 15672 >/run/kept\"' "
                   ">rabbitmq-server.service.d/stop.conf; systemctl daemon-reload")
    assert logins_of("cluster rolling-restart --only rabbit1 --yes --deadline 10m") == [1, 1, 1]
    assert not servers[0].run("cat /run/kept")  # the node would wait for them
    assert not connections()

    servers[2].kill_broker()
    recovery = site.rmqha.start("failover recover rabbit3")
    assert recovery.prints("start rabbit@rabbit3") and connections()
    site.operator.run("pkill -KILL -x rmqha")
    wait_until("its connections have ended", lambda: not connections() and "rmqha-tunnel" not in site.operator.run("ls /tmp"))
    servers[2].start_and_wait()

    site.operator.write(".ssh/config", "ControlPath ~/.ssh/%C\n", OPERATOR)
    site.as_operator("ssh -MNf -l admin rabbit1 >/dev/null 2>&1")
    servers[0].run("rm /home/admin/.ssh/authorized_keys")  # as if that login had needed a second factor
    servers[1].run("echo MaxSessions 1 >>/etc/ssh/sshd_config; systemctl restart ssh")
    assert logins_of("failover diagnose", exits=1)[0] == 0
    assert site.rmqha.json("failover diagnose", exits=1)["complete"]


def test_a_hardened_host_runs_with_its_settings(site, version):
    server = site.network.add_server("rabbit1", version)
    site.operator.write("prod.toml", 'node = ["rabbit1"]\nrunner = {user = "admin", sudo = true}\n[cluster]\nname = "prod"\n'
                        'plugins = ["rabbitmq_management"]\n[settings]\nheartbeat = 17\n', OPERATOR)
    site.operator.write(".ssh/config", "StdinNull yes\nRequestTTY force\nRemoteCommand tmux attach\n", OPERATOR)
    site.rmqha("cluster form prod.toml --deadline 10m")
    server.run("systemctl restart rabbitmq-server")
    server.await_listener(15672)
    assert server.run("rabbitmqctl eval 'application:get_env(rabbit, heartbeat).'").strip() == "{ok,17}"
    site.rmqha("cluster status prod.toml")
    server.run("touch -d tomorrow /etc/rabbitmq/conf.d/90-rmqha.conf")
    assert "take effect at their next start" in site.rmqha("cluster form prod.toml").flat

    for fault, reason in (("chmod 700 .", "cannot read"), ("chmod 755 .; echo heartbeat = 5 >99.conf", "99.conf overrides")):
        server.run("cd /etc/rabbitmq/conf.d; " + fault)
        assert reason in site.rmqha("cluster form prod.toml", exits=1).flat
        site.rmqha("cluster status prod.toml", exits=1)

    server.run("echo 'admin ALL=(root) NOPASSWD: /usr/bin/systemctl' >/etc/sudoers.d/admin")
    assert "sudo does not run env" in site.rmqha("--context prod failover diagnose", exits=77)
    server.run("echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin")
    site.rmqha("cluster dissolve prod.toml --yes")
    assert server.unit("UnitFileState") == "disabled"


def test_the_audit_asks_the_hosts_how_partitions_are_handled(site):
    site.start_cluster("prod", ["rabbit1", "rabbit2"], "3.13", conf=["cluster_partition_handling = ignore"])
    site.use_context(["rabbit1", "rabbit2"], "user=ops password_file=~/ops.password")
    findings = site.rmqha.json("monitor audit", exits=ANY)["findings"]
    assert [one["severity"] for one in findings if one["code"] == "AUDIT-PARTITION-IGNORE"] == ["CRITICAL"]


def test_a_drill_says_that_systemd_was_sooner(site, newest):
    site.three_nodes(newest)
    assert "again before --hold was over" in site.rmqha("failover drill --fault kill --hold 30s --rate 20 --yes").flat


def test_memory_is_measured_against_the_limit_of_the_unit(site, version):
    server = site.three_nodes(version)[0]
    site.rmqha("monitor check memory")
    used = site.rmqha.json("monitor status", exits=ANY)["nodes"][0]["memory_used_bytes"]
    server.run(f"systemctl set-property --runtime rabbitmq-server MemoryMax={4 * used}")
    assert "of its unit's limit" in site.rmqha("monitor check memory --memory-usage-max 15", exits=1).flat
