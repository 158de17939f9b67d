"""What a planned switch checks first, and what a rejoin sorts."""
import signal

import pytest

from lab.wait import wait_until
from lab.witness import QUORUM
from system.sites.pair import USER, VHOST

TO_MAIL = {"x-dead-letter-exchange": "shop", "x-dead-letter-routing-key": "mail"}
DAY = 86_400_000  # ms


def assert_refused_in_time(scene, key, previews=True):
    for words in ["--dry-run"] * previews + ["--yes"]:
        assert f"--accept {key}" in scene.site("switch", words, exits=1).flat
    scene.east.connect_application().close()


class TestGate:
    @pytest.mark.parametrize("arguments, properties", [({"x-message-ttl": 14 * DAY}, {}), ({}, {"expiration": str(DAY)})])
    def test_a_long_delay_does_not_start_again_unasked(self, scene, arguments, properties):
        scene.declare("later", {**TO_MAIL, **arguments})
        scene.set_up()
        scene.site("switch --dry-run")
        scene.publish("later", [1], **properties)
        scene.await_copies(scene.west, later=1)
        assert_refused_in_time(scene, "delay-queue")
        scene.site("switch --yes --accept delay-queue")
        assert scene.numbers(scene.west, "later") == [1]

    def test_what_an_exchange_retains_does_not_stay_behind_unasked(self, scene):
        scene.east.api("PUT", f"exchanges/{VHOST}/prices", {"type": "x-recent-history", "durable": True})
        scene.set_up()
        scene.publish("", [1], exchange="prices")
        assert_refused_in_time(scene, "retained-messages")
        scene.site("switch --yes --accept retained-messages")
        scene.assert_fenced(scene.east)

    def test_a_queue_with_consumers_is_no_delay_queue(self, scene):
        scene.declare("work", {**TO_MAIL, "x-message-ttl": DAY})
        scene.set_up()
        channel = scene.east.connect_application().channel()
        channel.basic_qos(prefetch_count=1)
        channel.basic_consume("work", lambda *_: None)
        scene.publish("work", range(3))
        scene.site("switch --yes")
        assert sorted(scene.numbers(scene.west, "work")) == [0, 1, 2]

    @pytest.mark.parametrize("seen", ["in the copies", "by run", "in the queue"])
    def test_a_user_id_is_kept_or_needs_consent(self, scene, seen):
        scene.set_up()
        scene.publish("mail", [1], exchange="" if seen == "in the queue" else "shop", **{"user-id": USER})
        if seen == "by run":
            scene.spawn("run --interval 1s")
            wait_until("it has seen the copy", lambda: scene.west.report("trim").get("traits"))
        scene.await_copies(scene.west, mail=int(seen != "in the queue"))
        assert_refused_in_time(scene, "user-id", previews=seen != "in the queue")
        login = scene.west.users()[scene.west.user]
        scene.cleanup.callback(scene.west.api, "PUT", "users/" + scene.west.user, login)
        scene.west.api("PUT", "users/" + scene.west.user, {**login, "tags": "administrator,impersonator"})
        scene.site("switch --yes")
        assert scene.take(scene.west, "mail")[0][1].fields()["user-id"]

    def test_a_message_that_comes_after_the_check_is_not_altered(self, scene, tmp_path):
        scene.set_up()
        switch = scene.spawn("switch --yes --fence-hook", f"until test -e {tmp_path}/go; do sleep 0.1; done")
        assert switch.prints("run --fence-hook")
        scene.publish("orders", [1], **{"user-id": USER})
        scene.publish("mail", [2])
        (tmp_path / "go").touch()
        assert "--accept user-id" in switch.finish(exits=3).flat
        assert scene.numbers(scene.west, "mail") == [2]
        scene.site("switch --yes --accept user-id")
        assert scene.numbers(scene.west, "orders") == [1]

    def test_a_link_that_a_large_message_has_stopped(self, scene):
        def limit(size):
            scene.west.ctl("rabbitmqctl", "eval", f"application:set_env(rabbit, max_message_size, {size}), "
                                                  f"persistent_term:put(max_message_size, {size}).")

        scene.cleanup.callback(limit, 16 * 2**20)
        limit(100_000)
        scene.set_up()
        scene.publish("mail", ["1" * 200_000])
        wait_until("status names the cause", lambda: "raise max_message_size" in str(scene.status("--probe-timeout", "1s")))
        assert_refused_in_time(scene, "broken-links")

    def test_continuing_does_not_grant_again_what_was_revoked_meanwhile(self, scene):
        scene.set_up()
        scene.site("switch --yes --hook false", exits=3)
        scene.west.api("DELETE", f"permissions/{VHOST}/{USER}")
        scene.site("switch --yes --hook true")
        scene.assert_fenced(scene.west)

    def test_its_own_moves_raise_no_finding(self, scene):
        scene.declare("both")
        scene.east.api("POST", f"bindings/{VHOST}/e/shop/q/both", {"routing_key": "mail"})
        scene.declare("direct", bound=False)
        scene.set_up()
        scene.publish("mail", range(300))
        scene.publish("orders", range(200), exchange="")
        scene.publish("direct", range(100), exchange="")
        scene.site("switch --yes")
        scene.await_copies(scene.east, mail=300, both=300, orders=200)
        wait_until("the broker has counted them", lambda: [queue["name"] for queue in scene.status()["queues"]
                                                           if queue["coverage"] == "yes"] == ["both", "mail", "orders"])
        assert scene.findings() == {"SITE-NOT-TRIMMED", "SITE-UNCOVERED"}


class TestRejoin:
    def test_what_had_no_copy_waits_apart_until_it_is_delivered(self, scene):
        scene.publish("orders", range(20))
        scene.set_up("--accept", "backlog")
        scene.publish("orders", range(20, 2520))
        scene.publish("orders", [5000, 5000], exchange="")
        scene.declare("new", QUORUM)
        scene.publish("new", [6000])
        scene.await_copies(scene.west, orders=2500)
        scene.east.kill()
        scene.declare_disaster()
        scene.east.start()
        answer = scene.json("rejoin --yes", exits=3)
        assert (answer["set_aside"], answer["undelivered"]) == (2500, 23)
        assert set(scene.numbers(scene.west, "orders")) == set(range(20, 2520))
        assert "SITE-UNDELIVERED" in scene.findings()
        scene.site("run --interval 1s --deadline 5s")
        scene.assert_refused("so it stays", "remove --dry-run", exits=3)
        scene.rmqha(scene.site("rejoin", exits=3).flat.partition("`rmqha ")[2].partition("`")[0])
        assert scene.numbers(scene.west, "orders") == [*range(20), 5000, 5000]
        scene.publish("new", [6001], scene.west)
        assert scene.numbers(scene.west, "new") == [6000, 6001]
        assert "nothing to do" in scene.site("rejoin")
        assert not [name for site in (scene.east, scene.west) for name in site.lengths()
                    if "undelivered" in name or "receipts" in name]

    @pytest.mark.parametrize("words, exits", [("", 3), ("--accept stream", 0)])
    def test_a_stream_keeps_messages_that_the_standby_never_had(self, scene, words, exits):
        scene.declare("events", {"x-queue-type": "stream"})
        scene.set_up("--accept", "stream")
        scene.publish("events", range(3))
        scene.declare_disaster("--force")
        assert ('queue "events"' in scene.site("rejoin --yes " + words, exits=exits).flat) == (exits == 3)

    def test_without_receipts_nothing_passes_for_delivered(self, scene):
        scene.set_up()
        scene.publish("orders", range(3), exchange="")
        scene.declare_disaster("--force")
        scene.west.api("DELETE", f"queues/{VHOST}/rmqha.site.receipts")
        answer = scene.json("rejoin --yes", exits=3)
        assert (answer["set_aside"], answer["undelivered"]) == (0, 3)

    def test_a_delay_that_ran_out_at_both_sites_is_not_delivered_again(self, scene):
        scene.declare("later", {**QUORUM, **TO_MAIL, "x-dead-letter-exchange": "", "x-message-ttl": 40_000})
        scene.set_up()
        scene.publish("later", range(3))
        scene.await_copies(scene.west, later=3)
        scene.declare_disaster("--force")
        wait_until("they are due", lambda: scene.east.lengths()["mail"] == 3)
        assert scene.json("rejoin --yes")["set_aside"] == 3

    def test_a_rejoin_that_is_killed_at_every_step_sorts_the_same(self, scene):
        scene.set_up()
        scene.publish("orders", range(50))
        scene.publish("orders", range(50, 60), exchange="")
        scene.await_copies(scene.west, orders=50)
        scene.declare_disaster("--force")
        for step in scene.json("rejoin --dry-run")["steps"][:-1]:
            process = scene.spawn("rejoin --yes")
            assert process.prints(step["text"]), process.err
            process.send_signal(signal.SIGKILL)
            process.wait()
        scene.site("rejoin --yes --deliver")
        assert sorted(scene.numbers(scene.west, "orders")) == list(range(60))
