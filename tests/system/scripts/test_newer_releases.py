"""What RabbitMQ 4.4 and the last patches of 4.3 do differently, put before any broker by a proxy."""
import json

from lab.front import Front
from lab.wait import wait_until


def reporting(version):
    def change(_, answer):
        if isinstance(answer, dict) and "rabbitmq_version" in answer:
            answer["rabbitmq_version"] = version
    return change


def test_a_missing_object_is_not_called_forbidden(vhost):
    vhost.client.declare("jobs", {"x-queue-type": "classic"})
    with Front(vhost) as front:
        front.rmqha("policy explain absent", exits=(1, 65))
        front.rmqha("queue migrate jobs --in-place --yes --accept declare,default-exchange --delivery-limit unlimited")
    assert vhost.queue_types() == {"jobs": "quorum"}


def test_a_change_of_permissions_asks_before_it_takes_an_exclusive_queue(vhost):
    user = vhost.name
    vhost.cluster.add_user(user, "secret", vhost.name, {"configure": "^a", "write": "^a", "read": "^a"})
    connection = vhost.cluster.connect(vhost.name, (user, "secret"))
    connection.channel().queue_declare("answers", exclusive=True)
    vhost.client.channel.basic_publish("", "answers", "x")
    line = f"setup set permission {user} read=.*"
    with Front(vhost, reporting("4.4.2")) as front:
        wait_until("the plan has the client",
                   lambda: "closes 1 connection" in front.rmqha(f"{line} --dry-run", exits=(0, 1, 3)).flat)
        assert "answers" in front.rmqha(line, exits=1).flat
        assert "answers" in front.rmqha(f"setup delete permission {user} --yes", exits=1).flat
        assert vhost.cluster.api("GET", f"permissions/{vhost.path}/{user}")["read"] == "^a"
        connection.close()
        wait_until("the queue is gone", lambda: not vhost.queue_types())
        front.rmqha(line)


def test_a_controller_leads_during_an_alarm(vhost, cleanup):
    cleanup.callback(vhost.cluster.ctl, "rabbitmqctl", "set_vm_memory_high_watermark", "0.6")
    vhost.cluster.ctl("rabbitmqctl", "set_vm_memory_high_watermark", "0.00001")
    wait_until("the alarm", lambda: vhost.cluster.request("GET", "/api/health/checks/alarms")[0] == 503)
    with Front(vhost) as front:
        front.refuses_publishing = True
        first = front.rmqha.start("failover run --interval 1s")
        wait_until("it leads", lambda: "rmqha: active" in first.err)
        second = front.rmqha.start("failover run --interval 1s")
        wait_until("another has joined", lambda: len(vhost.cluster.api("GET", f"consumers/{vhost.path}")) == 2)
        assert "rmqha: active" not in second.err
        first.kill()
        wait_until("that takes over", lambda: "rmqha: active" in second.err)


def test_the_export_of_a_user_with_a_hash_of_a_plugin_can_be_planned(vhost, tmp_path, cleanup):
    user = f"users/{vhost.name}"
    cleanup.callback(vhost.cluster.api, "DELETE", user)
    vhost.cluster.api("PUT", user, {"password_hash": "c2FsdGhhc2g=", "tags": ""})

    def change(_, answer):
        for one in answer.get("users", []) if isinstance(answer, dict) else []:
            if one["name"] == vhost.name:
                one["hashing_algorithm"] = "rabbit_password_hashing_bcrypt"

    with Front(vhost, change) as front:
        front.rmqha(f"setup export {tmp_path}/all.json --all-vhosts --password-hashes")
        assert "bcrypt" in json.dumps(json.loads((tmp_path / "all.json").read_text())["users"])
        front.rmqha(f"setup plan {tmp_path}/all.json --all-vhosts")
