"""`rmqha site` on two clusters, with pika as the witness."""
import re
import signal
import time

import pytest

from lab import wire
from lab.program import Process
from lab.topology import Flow
from lab.wait import wait_until
from lab.witness import ALL_PERMISSIONS, quoted
from system.sites.clients import Consumer, Publisher
from system.sites.pair import USER, VHOST
from system.sites.scene import Scene


@pytest.fixture(scope="module")
def pair(program, pytestconfig):
    with Scene.started(program, pytestconfig.option) as started:
        yield started


@pytest.fixture
def scene(pair, cleanup):
    pair.prepare(cleanup)
    return pair


@pytest.mark.main
class TestMain:
    def test_a_held_message_survives_trimming_a_disaster_and_the_way_back(self, scene):
        scene.assert_only_plans("plan", exits=1)
        scene.assert_only_plans("setup")
        scene.set_up()
        scene.site("plan")
        scene.assert_fenced(scene.west)
        scene.assert_only_plans("switch")
        scene.assert_only_plans("remove")
        scene.assert_only_plans("status", exits=(1, 3))
        scene.spawn("run --interval 1s")
        properties = {"headers": wire.EVERY_TYPE, "priority": 3, "message-id": "m"}
        scene.publish("mail", range(50), **properties)
        scene.publish("orders", range(50))
        holder = scene.east.connect_application().channel()
        original = holder.basic_get("mail")[1].fields()
        assert scene.numbers(scene.east, "mail") == list(range(1, 50))
        scene.await_copies(scene.west, orders=50, mail=50)
        assert len(scene.numbers(scene.east, "orders")) == 50
        scene.await_copies(scene.west, orders=0)
        status = scene.status()
        assert (status["findings"], status["at_risk"], status["repeats"]) == ([], 0, 49)
        scene.assert_refused("still answers", "switch --disaster")

        scene.east.kill()
        assert scene.declare_disaster()["bounds"]["repeats_max"] == 50
        Process.kill_all()
        delivered = scene.take(scene.west, "mail")
        assert [int(body) for _, _, body in delivered] == list(range(50))
        assert (delivered[0][0].routing_key, delivered[0][1].fields()) == ("mail", original)

        scene.publish("orders", [100], scene.west, exchange="")
        scene.east.start()
        scene.publish("orders", [101])  # a client that has not heard of the switch
        scene.assert_refused("has not rejoined", "switch --yes", back=True)
        scene.assert_only_plans("rejoin")
        scene.site("rejoin --yes")
        scene.assert_fenced(scene.east)
        scene.site("switch --yes", back=True)
        scene.assert_fenced(scene.west)
        assert scene.numbers(scene.east, "orders") == [100, 101]
        assert 0 in scene.numbers(scene.east, "mail.before-switch")  # a killed classic queue may forget acknowledgements

        scene.site("remove --yes")
        for site in (scene.east, scene.west):
            assert "rmqha.site" not in str([site.api("GET", path) for path in ("definitions", "exchanges", "operator-policies")])


class TestSetup:
    def test_changes_are_carried_over_and_deletions_need_a_yes(self, scene):
        scene.declare("old")
        scene.set_up()
        scene.declare("neue Bestellungen/ü")
        scene.east.api("DELETE", f"queues/{VHOST}/old")
        scene.east.api("PUT", f"policies/{VHOST}/short", {"pattern": "", "definition": {"max-length": 2}, "apply-to": "queues"})
        scene.west.api("PUT", f"permissions/{VHOST}/{USER}", ALL_PERMISSIONS)
        assert {"SITE-DRIFT", "SITE-UNFENCED"} <= scene.findings()
        scene.assert_refused("drifted", "switch --yes")
        scene.assert_refused("--yes", "setup", exits=64)
        assert "old" in scene.west.lengths()
        scene.set_up()
        assert [name for site in (scene.east, scene.west) for name in site.lengths() if "old" in name] == []
        scene.assert_fenced(scene.west)
        scene.publish("neue Bestellungen/ü", range(5))
        scene.await_copies(scene.west, **{"neue Bestellungen/ü": 5})
        assert scene.findings() == {"SITE-NOT-TRIMMED"}

    def test_a_cluster_with_clients_does_not_become_the_standby(self, scene):
        scene.west.api("PUT", f"vhosts/{VHOST}", {})
        with scene.east.connect_application():
            scene.assert_refused("it has clients", "setup --yes", back=True)

    def test_a_setup_in_the_wrong_direction_does_not_lock_the_application_out(self, scene):
        scene.set_up()
        scene.site("remove --yes")
        scene.assert_refused("locked out of both", "setup --yes", back=True)
        scene.publish("mail", [1])
        scene.assert_refused("is not empty", "setup --yes", back=True)

    def test_a_queue_that_is_unbound_keeps_the_copies_of_its_backlog(self, scene):
        scene.set_up()
        scene.publish("mail", range(7))
        scene.east.api("DELETE", f"bindings/{VHOST}/e/shop/q/mail/mail")
        scene.set_up()
        scene.await_copies(scene.west, mail=7)
        assert "mail" not in str(scene.east.api("GET", f"exchanges/{VHOST}/shop/bindings/source"))

    def test_pruning_and_monitoring_leave_the_links_alone(self, scene, tmp_path):
        scene.set_up()
        scene.publish("mail", range(1500))
        scene.await_copies(scene.west, mail=1500)
        file = tmp_path / "empty.toml"
        file.write_text(f'vhosts = ["{VHOST}"]\nqueues = []\nexchanges = []\npolicies = []\nparameters = []\npermissions = []\n')
        planned = scene.rmqha("--context west setup plan", str(file), "--prune", exits=(1, 3)).out
        assert re.search(r'(?m)^(-|delete).*"mail"', planned)
        assert not re.search(r'(?m)^(-|delete).*"rmqha\.site', planned)
        assert "rmqha.site.expired" not in scene.rmqha("--context west monitor audit", exits=(0, 1, 2, 3)).out
        assert "rmqha.site" not in scene.rmqha("--context west monitor check", exits=(0, 1)).out

    def test_the_buffers_of_a_renamed_standby_are_found_and_deleted(self, scene):
        scene.set_up()
        scene.cleanup.callback(scene.west.api, "PUT", "cluster-name", {"name": "west"})
        scene.west.api("PUT", "cluster-name", {"name": "renamed"})
        assert "SITE-ORPHAN" in scene.findings()
        scene.set_up()
        assert {name.partition(" -> ")[2] for name in scene.east.lengths()} == {"", "renamed"}

    def test_an_empty_cluster_replaces_a_lost_site(self, scene):
        scene.set_up()
        scene.publish("mail", range(5))
        scene.await_copies(scene.west, mail=5)
        scene.east.wipe()
        scene.assert_refused("rebuilt", "setup --yes")
        scene.declare_disaster()
        scene.site("setup --yes", back=True)
        scene.site("switch --yes", back=True)
        assert scene.numbers(scene.east, "mail") == list(range(5))


class TestStatus:
    def test_the_lag_behind_a_frozen_standby(self, scene):
        scene.set_up()
        scene.west.signal(signal.SIGSTOP)
        scene.cleanup.callback(scene.west.signal, signal.SIGCONT)
        scene.publish("mail", range(700))
        published = time.monotonic()
        wait_until("the lag is reported", lambda: "SITE-LAG" in scene.findings("--lag-max", "20s"))
        status = scene.status()
        mail = status["queues"][0]
        print(f"lag: {mail['lag_ms'] / 1000:.1f} s reported, {time.monotonic() - published:.1f} s true")
        assert (status["state"], mail["buffered"], mail["copies"]) == ("CRITICAL", 700, None)

    def test_the_probe_finds_a_running_link_without_a_binding(self, scene):
        scene.set_up()
        for one in scene.east.api("GET", f"exchanges/{VHOST}/rmqha.site.from-1.mail/bindings/source"):
            scene.east.api("DELETE", f"bindings/{VHOST}/e/{one['source']}/{one['destination_type'][0]}/"
                                     f"{quoted(one['destination'])}/{quoted(one['properties_key'])}")
        assert [(queue["link"], queue["probe_passed"]) for queue in scene.status()["queues"]] == \
            [("running", False), ("running", True)]
        scene.set_up()
        assert scene.findings() == {"SITE-NOT-TRIMMED"}

    def test_messages_without_a_copy_are_at_risk(self, scene):
        scene.publish("mail", range(7))
        scene.set_up()
        status = scene.status()
        assert status["at_risk"] == 7
        remedy, = [one["remedy"] for one in status["findings"] if one["code"] == "SITE-NOT-COPIED"]
        scene.rmqha(remedy.partition("rmqha ")[2])
        assert scene.status()["at_risk"] == 0


class TestTrimming:
    def test_one_instance_acts_and_copies_keep_their_order_through_kills(self, scene):
        scene.set_up()
        scene.publish("mail", range(7000))
        first = scene.spawn("run --interval 1s")
        assert first.prints("trimming the copies")
        second = scene.spawn("run --interval 1s")
        assert second.prints("another instance")
        scene.await_copies(scene.west, mail=7000)
        first.kill()
        assert second.prints("trimming the copies")
        scene.east.kill()
        assert second.prints("keeping")
        scene.assert_refused("a person", "switch --disaster --yes", exits=64)
        scene.declare_disaster()
        assert scene.numbers(scene.west, "mail") == list(range(7000))
        scene.east.start()
        assert second.prints("is back, and fenced")
        scene.assert_fenced(scene.east)

    def test_a_site_that_has_lost_its_data_does_not_empty_the_standby(self, scene):
        scene.set_up()
        scene.publish("mail", range(10))
        scene.await_copies(scene.west, mail=10)
        for queue in ("mail", "rmqha.site.anchor"):
            scene.east.api("DELETE", f"queues/{VHOST}/{queue}/contents")
        assert "lost its data" in scene.site("run --interval 1s --deadline 20s").out
        assert "SITE-DATA-LOST" in scene.findings()
        scene.assert_refused("lost its messages", "setup --yes")
        scene.declare_disaster("--force")
        assert scene.numbers(scene.west, "mail") == list(range(10))

    def test_a_queue_with_a_lasting_backlog_is_trimmed_with_max_hold(self, scene):
        scene.set_up()
        scene.publish("orders", range(60))
        trimmer = scene.spawn("run --interval 1s --max-hold 6s --verbose --deadline 5m")
        publisher = scene.running(Publisher([scene.east], [Flow("shop", "orders", "", {"delivery-mode": 2}, live=10**6)], 25))
        consumer = scene.running(Consumer([scene.east], {"orders": "slow"}))
        assert trimmer.prints("trimmed", times=3)
        scene.declare_disaster("--force")
        delivered = {body.decode() for _, _, body in scene.take(scene.west, "orders")}
        assert set(publisher.confirmed) - delivered - {body for _, body in consumer.finished} == set()

    def test_a_delayed_message_whose_copy_has_expired_is_delivered(self, scene):
        scene.declare("later", {"x-dead-letter-exchange": "shop", "x-dead-letter-routing-key": "mail"})
        scene.set_up()
        channel = scene.east.connect_application().channel()
        channel.basic_consume("later", lambda *_: None)  # holds the original
        scene.publish("later", [1], expiration="3000")
        wait_until("the copy has expired", lambda: scene.west.lengths()["rmqha.site.expired.later"] == 1)
        scene.east.kill()
        scene.declare_disaster()
        wait_until("it is due", lambda: scene.west.lengths()["mail"] == 1)
        assert b"rmqha.site.copy" not in scene.take(scene.west, "mail")[0][1].data


class TestSwitch:
    def test_there_and_back_under_load_with_a_kill_at_every_step(self, scene):
        if scene.east.version < (4, 0):
            scene.east.api("PUT", f"policies/{VHOST}/ha", {"pattern": "", "definition": {"ha-mode": "all"}})
        scene.set_up()
        policies = scene.east.api("GET", "policies")
        scene.spawn("run")
        scene.load()
        switch = "switch --yes --hook true --fence-hook true"
        for back in (False, True):
            for step in scene.json(switch, "--dry-run", back=back)["steps"]:
                process = scene.spawn(switch, back=back)
                assert process.prints(step["text"]) or process.wait() == 0, process.out + process.err
                process.kill()
                process.wait()
            scene.site(switch, back=back)
            scene.assert_fenced(scene.west if back else scene.east)
            scene.await_traffic()
        scene.assert_nothing_lost()
        assert scene.east.api("GET", "policies") == policies

    def test_a_backlog_moves_in_order_without_repeats_and_is_copied_again(self, scene):
        scene.set_up()
        scene.publish("mail", range(300))
        assert len(scene.numbers(scene.east, "mail")) == 300
        scene.publish("orders", range(300))
        scene.declare("session", {"x-expires": 3600000})
        scene.publish("session", [7])
        scene.site("switch --yes")
        scene.await_copies(scene.east, orders=300)
        assert "nothing to do" in scene.site("switch").out
        scene.site("switch --yes", back=True)
        assert [scene.numbers(scene.east, queue) for queue in ("mail", "orders", "session")] == [[], list(range(300)), [7]]

    def test_a_switch_whose_hook_fails_can_be_undone(self, scene):
        scene.set_up()
        scene.load()
        scene.assert_refused("status 9: west", "switch --yes --hook 'echo $RMQHA_TO_SITE >&2; exit 9'", exits=3)
        scene.assert_refused("--hook", "switch --resume", exits=64)
        assert "SITE-SWITCHING" in scene.findings()
        scene.site("switch --yes", back=True)
        scene.assert_fenced(scene.west)
        scene.assert_nothing_lost()

    def test_what_would_stay_behind_stops_a_switch(self, scene):
        scene.declare("events", {"x-queue-type": "stream"})
        scene.set_up()
        scene.assert_refused("--accept stream", "switch --yes")
        with scene.east.connect(VHOST):
            scene.assert_refused("cannot be fenced", "switch --yes --accept stream")

    def test_late_messages_arrive_once_and_the_rest_is_set_aside(self, scene):
        scene.set_up()
        scene.publish("orders", range(20))
        scene.await_copies(scene.west, orders=20)
        wait_until("the buffer is empty", lambda: scene.status()["queues"][1]["buffered"] == 0)
        scene.west.kill()
        scene.publish("orders", range(20, 50))
        scene.east.kill()
        scene.west.start()
        scene.declare_disaster()
        assert scene.numbers(scene.west, "orders") == list(range(20))
        scene.east.start()
        scene.site("rejoin --yes")
        scene.assert_fenced(scene.east)
        assert sorted(scene.numbers(scene.west, "orders")) == list(range(20, 50))
        scene.site("switch --yes", back=True)
        assert [scene.numbers(scene.east, queue) for queue in ("orders", "orders.before-switch")] == [[], list(range(50))]
