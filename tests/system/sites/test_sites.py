"""`rmqha site` on two clusters, with pika as the witness."""
import random
import re
import signal
import time

import pika
import pytest

from lab import links, wire
from lab.applications import Celery, Proton
from lab.program import Process
from lab.random_topology import Builder, federation
from lab.topology import Flow
from lab.wait import wait_until
from lab.witness import ALL_PERMISSIONS, Vhost, quoted
from system.sites.clients import Consumer, Publisher
from system.sites.pair import USER, VHOST


@pytest.mark.main
class TestMain:
    def test_a_held_message_survives_trimming_a_disaster_and_the_way_back(self, scene):
        scene.assert_only_plans("plan --accept delivery-limit", exits=1)  # a standby of RabbitMQ 4 has one by default
        scene.assert_only_plans("setup --accept delivery-limit")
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

    def test_naming_a_cluster_is_refused_while_its_own_link_has_a_backlog(self, scene):
        east, builder = scene.east, Builder(random.Random(1), scene.east)
        scene.cleanup.callback(east.api, "PUT", "cluster-name", east.api("GET", "cluster-name"))
        east.api("DELETE", "global-parameters/cluster_name")
        federation(builder)
        vhost = scene.running(Vhost(east, "linked"))
        vhost.build(builder.topology)
        links.wait_for_links(vhost, builder.topology)
        scene.cleanup.callback(links.hold_back(vhost).close)
        vhost.client.publish("far.news", "", b"", {})
        assert "with up to 1 message" in scene.site("plan --vhosts", f"^{VHOST}$", exits=(1, 3)).flat
        assert "--accept links" in scene.site("setup --yes", *scene.setup_words(), exits=1).flat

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
        for command in ("monitor audit", "setup export", "policy export --all-vhosts"):
            assert "rmqha.site" not in scene.rmqha("--context west " + command, exits=(0, 1, 2, 3)).out
        assert "skipping" in scene.rmqha(f"--context west --vhost {VHOST} queue purge --pattern ^.* --yes")
        file.write_text(f'[[policies]]\nname = "rmqha.site.links"\nvhost = "{VHOST}"\npattern = "old"\n'
                        'definition = {federation-upstream = "rmqha.site"}\n')
        scene.rmqha("--context west policy apply --yes", str(file))
        assert scene.findings() == {"SITE-NOT-TRIMMED"} and scene.status()["queues"][0]["copies"] == 1500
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


class TestCoverage:
    @staticmethod
    def row(answer, name):
        return next(queue for queue in answer["queues"] if queue["name"] == name)

    @pytest.fixture
    def celery(self, scene, tmp_path):
        with Celery(Vhost(scene.east, VHOST), tmp_path) as made:
            made.kinds = ("plain", "retrying")
            made.start()
            made.stop()
            yield made

    def test_celery_is_covered_once_it_has_the_printed_route(self, scene, celery):
        row = self.row(scene.set_up(), "celery")
        assert (row["covered"], row["coverage"]) == (False, "no")
        assert '{"exchange": "celery", "routing_key": "celery"}' in row["remedy"]
        celery.options["named"] = True
        celery.give(5)
        scene.await_copies(scene.west, celery=10)
        wait_until("traffic proves it", lambda: self.row(scene.status(), "celery")["coverage"] == "yes")

    def test_extra_bcc_copies_each_message_once_until_the_queue_is_declared_anew(self, scene, celery):
        def options(site):
            return site.ctl("rabbitmqctl", "eval", f'[amqqueue:get_options(Q) || Q <- rabbit_amqqueue:list(<<"{VHOST}">>)].')

        scene.set_up()
        scene.set_up("--extra-bcc", "^(celery|orders)$")
        celery.give(5)
        scene.publish("orders", range(3))
        scene.publish("orders", range(4), exchange="")
        scene.await_copies(scene.west, celery=10, orders=7)
        wait_until("the broker has counted Celery's messages", lambda: "SITE-UNCOVERED" in scene.findings())
        status = scene.status()
        assert status["at_risk"] == 0
        assert [(one["code"], one.get("queue")) for one in status["findings"]] == [
            ("SITE-NOT-TRIMMED", None), ("SITE-UNCOVERED", "mail")]  # Celery's other queue, which has no extra_bcc
        assert "UPGRADE-EXTRA-BCC" in scene.east.rmqha("cluster upgrade-check --to 4.3.99", exits=(0, 1, 3))
        scene.east.api("DELETE", f"queues/{VHOST}/orders")
        scene.declare("orders", {"x-queue-type": "quorum"})
        assert self.row(scene.status(), "orders")["coverage"] == "no"
        scene.set_up()
        scene.publish("orders", [1], exchange="")
        scene.await_copies(scene.west, orders=1)
        celery.stop("producer")
        scene.site("switch --yes")
        scene.await_copies(scene.east, celery=10, orders=1)
        assert "extra_bcc" in options(scene.west)
        scene.site("remove --yes --accept only-copies")  # those of the first queue "orders"
        assert "extra_bcc" not in options(scene.east) + options(scene.west)
        celery.connect_to(scene.west)
        celery.start()
        assert celery.unfinished() == set()

    def test_queues_with_names_in_other_scripts_are_copied(self, scene):
        for name in ("注文", "заказы"):
            scene.declare(name)
        scene.set_up("--extra-bcc", "^заказы$")
        scene.publish("注文", range(3))
        scene.publish("заказы", range(4), exchange="")
        scene.await_copies(scene.west, **{"注文": 3, "заказы": 4})
        assert (scene.findings(), scene.status()["at_risk"]) == ({"SITE-NOT-TRIMMED"}, 0)
        scene.site("switch --yes")
        scene.await_copies(scene.east, **{"注文": 3, "заказы": 4})
        assert scene.numbers(scene.west, "注文") == [0, 1, 2]

    def test_old_copies_do_not_hide_messages_without_one(self, scene):
        scene.set_up()
        scene.publish("mail", range(100))
        assert len(scene.numbers(scene.east, "mail")) == 100
        scene.publish("mail", range(30), exchange="")
        scene.await_copies(scene.west, mail=100)
        wait_until("status has counted them", lambda: scene.status()["at_risk"] == 30)
        assert "SITE-DEFAULT-EXCHANGE" in scene.findings()
        assert scene.status("--accept", "default-exchange")["at_risk"] == 30

    def test_other_traffic_of_the_exchange_does_not_hide_them_in_the_first_sample(self, scene):
        scene.set_up()
        scene.publish("orders", range(50))
        scene.publish("mail", range(100))
        assert len(scene.numbers(scene.east, "mail")) == 100
        scene.publish("mail", range(30), exchange="")
        scene.await_copies(scene.west, mail=100, orders=50)
        wait_until("status has counted them", lambda: scene.status()["at_risk"] == 30)
        wait_until("the other queue is proved", lambda: self.row(scene.status(), "orders")["coverage"] == "yes")
        assert self.row(scene.status(), "mail")["coverage"] == "partly"

    def test_a_backlog_from_before_the_link_is_not_called_covered(self, scene):
        scene.publish("mail", range(7))
        wait_until("the broker has counted them", lambda: scene.east.api("GET", f"queues/{VHOST}/mail").get("message_stats"))
        assert self.row(scene.set_up("--accept", "backlog"), "mail")["coverage"] == "partly"
        with scene.east.connect_application() as connection:
            assert connection.channel().basic_get("mail")[2] == b"0"
            scene.publish("mail", range(7, 30))
            assert len(scene.numbers(scene.east, "mail")) == 29
            scene.await_copies(scene.west, mail=23)
            assert self.row(scene.status(), "mail")["coverage"] == "unproved"
        assert scene.numbers(scene.east, "mail") == [0]
        wait_until("it is proved", lambda: self.row(scene.status(), "mail")["coverage"] == "yes")

    def test_a_local_shovel_that_delivers_to_the_queue_is_named(self, scene):
        if scene.east.version < (4, 2):
            pytest.skip("local shovels need RabbitMQ 4.2")
        scene.east.ctl("rabbitmq-plugins", "enable", "rabbitmq_shovel")
        scene.east.api("PUT", f"parameters/shovel/{VHOST}/in", {"value": {
            "src-protocol": "local", "src-uri": f"amqp:///{VHOST}", "src-queue": "orders",
            "dest-protocol": "local", "dest-uri": f"amqp:///{VHOST}", "dest-queue": "mail"}})
        row = self.row(scene.set_up(), "mail")
        assert (row["coverage"], row["note"]) == ("partly", 'shovel "in" delivers to it directly')

    def test_what_rmqha_moves_is_copied(self, scene):
        scene.set_up()
        scene.publish("orders", range(4))
        scene.publish("orders", range(3), exchange="")
        scene.east.rmqha(f"--vhost {VHOST} queue move orders mail --yes")
        scene.await_copies(scene.west, mail=7)

    def test_an_amqp10_sender_that_addresses_the_queue_is_named(self, scene, tmp_path):
        if scene.east.version < (4, 0):
            scene.east.ctl("rabbitmq-plugins", "enable", "rabbitmq_amqp1_0")
        with Proton(Vhost(scene.east, VHOST), tmp_path) as proton:
            scene.declare("jobs")
            proton.give()
            wait_until("the plan says so",
                       lambda: self.row(scene.json("plan", exits=(1, 3)), "jobs")["coverage"] in ("partly", "no"))

    def test_a_deleted_binding_stops_routing_and_what_it_swallowed_is_kept(self, scene):
        scene.set_up()
        scene.east.api("DELETE", f"bindings/{VHOST}/e/shop/q/mail/mail")
        scene.east.api("POST", f"bindings/{VHOST}/e/shop/q/mail", {"routing_key": "letters"})
        scene.publish("mail", range(5))
        assert scene.spawn("run --interval 1s").prints("5 messages may have reached no queue")
        with scene.east.connect_application() as connection, pytest.raises(pika.exceptions.UnroutableError):
            channel = connection.channel()
            channel.confirm_delivery()
            channel.basic_publish("shop", "mail", "", mandatory=True)
        scene.publish("letters", [5])
        wait_until("it is reported", lambda: "SITE-UNROUTED" in scene.findings())
        scene.west.rmqha(f"--vhost {VHOST} queue move rmqha.site.unrouted.mail mail --to-context east --yes")
        assert scene.numbers(scene.east, "mail") == [5, 0, 1, 2, 3, 4]
        scene.await_copies(scene.west, mail=0)

    def test_the_plan_compares_its_needs_with_the_limits_of_the_vhost(self, scene):
        for limit, needed in (("max-connections", 10), ("max-queues", 10)):
            scene.east.api("PUT", f"vhost-limits/{VHOST}/{limit}", {"value": needed - 1})
            obstacle, = scene.json("plan", "--vhosts", VHOST, exits=3)["obstacles"]
            scene.east.api("PUT", f"vhost-limits/{VHOST}/{limit}", {"value": int(re.search(r"\d+", obstacle["remedy"])[0])})
        scene.set_up()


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
        scene.set_up(exits=3)
        status = scene.status()
        assert status["at_risk"] == 7
        remedy, = [one["remedy"] for one in status["findings"] if one["code"] == "SITE-NOT-COPIED"]
        scene.rmqha(remedy.partition("rmqha ")[2])
        assert scene.status()["at_risk"] == 0
        scene.set_up()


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
        trimmer = scene.spawn("run --interval 1s --max-hold 6s --verbose --deadline 15m")
        publisher = scene.running(Publisher([scene.east], [Flow("shop", "orders", "", {"delivery-mode": 2}, live=10**6)], 20))
        consumer = scene.running(Consumer([scene.east], {"orders": "slow"}))
        # A message may be requeued behind the backlog, so that must pass twice. Many copies go in steps of 2,000.
        wait_until("more than the first backlog is trimmed", lambda: sum(
            int(count.replace(",", "")) for count in re.findall(r"trimmed ([\d,]+)", trimmer.err)) > 100, seconds=800)
        assert scene.east.lengths()["orders"] > 0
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

    def test_a_queue_that_is_not_durable_is_moved_or_named(self, scene):
        scene.set_up()
        scene.east.api("PUT", f"queues/{VHOST}/brief", {"durable": False})
        scene.publish("brief", [1], exchange="")
        if scene.west.version >= (4, 3):
            scene.assert_refused("--accept transient", "switch --yes")
        else:
            scene.site("switch --yes")
            assert scene.numbers(scene.west, "brief") == [1]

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
        scene.publish("events", range(3))
        scene.set_up("--accept", "stream")
        wait_until("its messages are counted", lambda: scene.status()["at_risk"] == 3)
        scene.assert_refused("--accept stream", "switch --yes")
        with scene.east.connect(VHOST):
            scene.assert_refused("cannot be fenced", "switch --yes --accept stream")

    def test_queues_that_go_with_fenced_clients_are_named(self, scene):
        def said_beside_replies(site, command):
            channel = site.connect_application().channel()
            channel.queue_declare("replies", exclusive=True)
            channel.confirm_delivery()
            channel.basic_publish("", "replies", b"a reply")
            return scene.site(command, "--yes", exits=1).flat

        scene.set_up()
        assert '1 message of queue "replies"' in said_beside_replies(scene.east, "switch --accept transient")
        scene.east.kill()
        scene.declare_disaster()
        scene.east.start()
        assert '1 message of queue "replies"' in said_beside_replies(scene.east, "rejoin")

    def test_a_client_that_has_just_connected_is_fenced(self, scene):
        scene.set_up()
        with pytest.raises(pika.exceptions.AMQPError):
            connection = scene.east.connect_application()
            scene.site("switch --yes")
            connection.channel()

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


def test_a_record_of_any_size_is_kept_and_removed(scene):
    names = [f"device-{number:05}" for number in range(1500)]
    for site in (scene.east, scene.west):
        scene.cleanup.callback(site.api, "POST", "users/bulk-delete", {"users": names})
    scene.east.api("POST", "definitions", {
        "users": [{"name": name, "password_hash": "", "tags": []} for name in names],
        "permissions": [{"user": name, "vhost": VHOST, "configure": name, "write": "", "read": name} for name in names]})
    scene.set_up()
    scene.site("switch --yes")
    assert len(scene.west.api("GET", f"vhosts/{VHOST}/permissions")) > len(names)
    scene.site("remove --yes", back=True)
    for site in (scene.east, scene.west):
        assert not [one["name"] for one in site.api("GET", "global-parameters") if one["name"].startswith("rmqha.site")]


def test_a_switch_leaves_scheduled_messages_only_with_consent(scene):
    if scene.east.version < (4, 4):
        pytest.skip("scheduled messages need RabbitMQ 4.4")
    scene.set_up()
    scene.publish("orders", [1], headers={"x-opt-delivery-time": int(time.time() + 3600) * 1000})
    scene.publish("orders", [2])
    wait_until("the statistics have it", lambda: scene.east.api("GET", f"queues/{VHOST}/orders").get("messages_delayed"))
    scene.assert_refused("1 scheduled or delayed message", "switch --yes")
    scene.site("switch --yes --accept unreadable-messages")
    assert (scene.numbers(scene.west, "orders"), scene.east.lengths()["orders"]) == ([2], 1)
