"""Names reach RabbitMQ's tools unchanged, although Debian's wrapper passes root's arguments through a shell."""
import json
import re

import pytest

from lab.datacenter import PASSWORD
from lab.hosts import OPERATOR
from lab.names import AWKWARD_NAMES
from lab.program import ANY
from lab.wait import wait_until
from lab.witness import ALL_PERMISSIONS, quoted

VHOST = "-v $HOME `touch injected` \\ é"


def queues_in(site, vhost):
    return {queue["name"]: queue for queue in site.api("rabbit1", "GET", f"queues/{quoted(vhost)}")}


def add_vhost(site):
    site.api("rabbit1", "PUT", f"vhosts/{quoted(VHOST)}")
    site.api("rabbit1", "PUT", f"permissions/{quoted(VHOST)}/ops", ALL_PERMISSIONS)


def assert_no_command_ran(server):
    assert server.run("find /var/lib/rabbitmq /home -name injected") == ""


@pytest.mark.main
def test_a_rescue_deletes_and_keeps_exactly_the_queues_that_it_names(site, version):
    first, *lost = site.three_nodes(version)
    add_vhost(site)
    kept = {"/": ["billing"], VHOST: AWKWARD_NAMES[:-1] if version == "3.8" else AWKWARD_NAMES}  # too long for its quorum queues
    for vhost, names in kept.items():
        for name in names:
            site.declare("rabbit1", name, "quorum", vhost)
            site.rmqha("publish --lines", f"--vhost={vhost}", f"--routing-key={name}", stdin="1\n2\n3\n")
    for name in AWKWARD_NAMES:
        site.declare("rabbit2", name, "classic")
    wait_until("rabbit1 knows all queues", lambda: len(queues_in(site, "/")) == 1 + len(AWKWARD_NAMES))
    for server in lost:
        server.power_off()

    rescue = "failover recover --lost rabbit2 rabbit3 --yes --deadline 20m"
    if version == "3.8":
        assert "cannot continue a queue without a majority" in site.rmqha(rescue, exits=1).flat
        for vhost, names in kept.items():
            assert set(queues_in(site, vhost)) >= set(names)
        assert_no_command_ran(first)
        return
    changes = site.rmqha.json(rescue)["comparison"]["changes"]
    assert {one["name"] for one in changes if one["change"] == "lost"} == set(AWKWARD_NAMES)
    assert {one["node"] for one in queues_in(site, "/").values()} == {"rabbit@rabbit1"}  # they were declared again
    for vhost, names in kept.items():
        assert set(queues_in(site, vhost)) == {*names, *AWKWARD_NAMES}
        for name in names:
            held = site.api("rabbit1", "POST", f"queues/{quoted(vhost)}/{quoted(name)}/get",
                            {"count": 9, "ackmode": "ack_requeue_false", "encoding": "auto"})
            assert [message["payload"] for message in held] == ["1", "2", "3"]
    assert_no_command_ran(first)


def test_streams_are_repaired_and_remedies_can_be_pasted(site, version):
    first, _, last = site.three_nodes(version)
    add_vhost(site)
    for name in AWKWARD_NAMES[:-1]:  # the longest is too long for the directory of a stream
        site.api("rabbit1", "PUT", f"queues/{quoted(VHOST)}/{quoted(name)}",
                 {"durable": True, "arguments": {"x-queue-type": "stream", "x-initial-cluster-size": 2}})
    wait_until("their members are listed", lambda: all(one.get("online") for one in queues_in(site, VHOST).values()))
    site.rmqha("queue repair --all --target 3 --yes --deadline 20m", f"--vhost={VHOST}")
    wait_until("all have three members", lambda: all(len(one.get("members", ())) == 3 for one in queues_in(site, VHOST).values()))

    for name in AWKWARD_NAMES:
        site.declare("rabbit1", name, "quorum")
    last.run("rabbitmqctl eval '[ra:stop_server(quorum_queues, {element(1, amqqueue:get_pid(Q)), node()}) "
             "|| Q <- rabbit_amqqueue:list(), amqqueue:get_type(Q) == rabbit_quorum_queue].'")
    for name in AWKWARD_NAMES:
        def remedy():
            said = site.rmqha("queue status --format json --", name, exits=ANY).out
            return re.search(r'(sudo -u rabbitmq )?rabbitmq-queues quorum_status (\\.|[^"])*(?=; a stopped)', said)
        assert "rabbit@rabbit3" in first.run(json.loads(f'"{wait_until("a remedy", remedy)[0]}"'))
    assert_no_command_ran(first)


def test_the_first_administrator_gets_its_name_and_password(site, version):
    server = site.network.add_server("rabbit1", version)
    server.write("/etc/rabbitmq/enabled_plugins", "[rabbitmq_management].\n")
    server.start_and_wait()
    site.use_context(["rabbit1"])
    admin = "a$HOME `touch injected` \\ \"é"
    site.operator.run('umask 077; mkdir passwords; echo "$TEXT" >"passwords/$NAME.password"', OPERATOR,
                      NAME=admin, TEXT=PASSWORD + "$HOME `id` é")
    assert "for an option" in site.rmqha("cluster secure --yes --admin=-n", exits=78)
    site.rmqha("cluster secure --yes --dir passwords --admin", admin)
    assert {user["user"] for user in server.ctl("list_users")} == {admin, "monitor"}
    assert_no_command_ran(server)


def test_a_cluster_is_formed_with_the_name_and_settings_of_its_file(site, version):
    servers = [site.network.add_server(host, version) for host in ("rabbit1", "rabbit2")]
    # rabbitmq.conf takes "$(…)" for another key, and this key has no room for other scripts.
    name = " ".join(one for one in AWKWARD_NAMES[:-1] if "$(" not in one and one.isascii())
    site.operator.write("prod.toml", 'node = ["rabbit1", "rabbit2"]\n[runner]\nuser = "admin"\nsudo = true\n[cluster]\n'
                        f'name = "prod"\n[settings]\ncluster_name = {json.dumps(name)}\n', OPERATOR)
    site.rmqha("cluster form prod.toml")
    assert servers[1].ctl("cluster_status")["cluster_name"] == name
    assert_no_command_ran(servers[0])
