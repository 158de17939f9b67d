"""How nodes are asked, and what keeps a recovery from waiting or working in vain."""

COUNT_EVALUATIONS = """mv /usr/local/sbin/rabbitmqctl /usr/local/bin
printf '%s\\n' '#!/bin/sh' 'echo "$*" >>/tmp/calls' 'exec /usr/local/bin/rabbitmqctl "$@"' >/usr/local/sbin/rabbitmqctl
chmod 755 /usr/local/sbin/rabbitmqctl; install -m 666 /dev/null /tmp/calls"""

TLS_BETWEEN_NODES = """cd /etc/rabbitmq
cat >both.pem; chown rabbitmq both.pem
options='{certfile, "/etc/rabbitmq/both.pem"}, {keyfile, "/etc/rabbitmq/both.pem"}, {verify, verify_none}'
echo "[{server, [$options]}, {client, [$options]}]." >tls.config; chmod 644 tls.config
for name in SERVER_ADDITIONAL_ERL_ARGS CTL_ERL_ARGS; do
    echo "$name='-proto_dist inet_tls -ssl_dist_optfile /etc/rabbitmq/tls.config'" >>rabbitmq-env.conf
done
chmod 644 rabbitmq-env.conf"""


def test_only_a_host_without_erl_call_starts_a_tool_to_answer(site, version):
    servers = site.three_nodes(version)
    site.declare("rabbit1", "jobs", "quorum")
    for server in servers:
        server.run(COUNT_EVALUATIONS)
    servers[1].run("systemctl stop rabbitmq-server")
    assert "has recovered" in site.rmqha("failover recover rabbit2")
    assert [" eval " in server.run("cat /tmp/calls") for server in servers] == [True, False, False]
    assert not [server for server in servers if "prodcookie" in server.run("journalctl; cat /tmp/calls")]


def test_nodes_with_tls_between_them_are_recovered(site, version):
    pem = site.operator.run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=rabbit -keyout - 2>/dev/null")

    def start(server):
        server.run(TLS_BETWEEN_NODES, stdin=pem)
        server.start_broker()

    *_, last = site.three_nodes(version, start=start)
    site.declare("rabbit3", "jobs", "quorum")
    site.publish("rabbit3", "jobs", 5)
    last.run("systemctl stop rabbitmq-server")
    assert "has recovered" in site.rmqha("failover recover rabbit3")
    assert last.lengths() == {"jobs": 5}
    assert "TLS" not in site.rmqha("failover diagnose", exits=(0, 1)), "rmqha's own questions look like a fault"


def test_a_name_that_does_not_resolve_is_named_and_a_second_operator_is_refused(site, version):
    *others, last = site.three_nodes(version)
    last.run("systemctl stop rabbitmq-server; cp /etc/hosts /run/hosts; grep -v ' rabbit[12]$' /run/hosts >/etc/hosts")
    for server in others:
        server.run("grep -v ' rabbit3$' /etc/hosts >/run/new; cp /etc/hosts /run/hosts; cat /run/new >/etc/hosts")
    first = site.rmqha.start("failover recover rabbit3")
    assert first.prints("start rabbit@rabbit3")
    second = "XDG_STATE_HOME=$HOME/other rmqha failover recover --cluster 2>&1 || echo exit $?"
    assert "another rmqha command" in (said := site.as_operator(second)) and said.endswith("exit 69\n")
    assert "cannot resolve" in first.finish(exits=1).flat
    assert "cannot resolve" in site.rmqha("failover recover rabbit3 --dry-run", exits=1).flat
    assert "PEER-UNREACHABLE" in site.rmqha("failover diagnose", exits=1)
    for server in (*others, last):
        server.run("cat /run/hosts >/etc/hosts")
    site.rmqha("failover recover --cluster")


def test_an_incident_that_was_mended_by_hand_is_not_compared_with_the_next(site, version):
    first, _, last = site.three_nodes(version)
    site.declare("rabbit1", "old", "classic")
    last.run("systemctl stop rabbitmq-server; echo 'heartbeet = 5' >>/etc/rabbitmq/rabbitmq.conf")
    site.rmqha("failover recover rabbit3", exits=1)
    last.run("systemctl stop rabbitmq-server; sed -i /heartbeet/d /etc/rabbitmq/rabbitmq.conf")
    last.start_and_wait()
    first.run("rabbitmqctl delete_queue old")
    site.declare("rabbit1", "new", "classic")
    last.run("systemctl stop rabbitmq-server")
    comparison = site.rmqha.json("failover recover rabbit3")["comparison"]
    assert (comparison["queues"], comparison["changes"]) == (1, [])
