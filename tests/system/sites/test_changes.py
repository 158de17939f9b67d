"""The active site goes on changing after the setup."""
import re
import urllib.parse

import pika
import pytest

from lab.wait import wait_until
from lab.witness import ALL_PERMISSIONS, QUORUM, Vhost
from system.sites.pair import PASSWORD, USER, VHOST

SECOND = VHOST + "-2"


def add_vhost(scene):
    """With a bound queue "jobs", for the application."""
    scene.east.api("PUT", f"vhosts/{SECOND}", {})
    scene.east.api("PUT", f"permissions/{SECOND}/{USER}", ALL_PERMISSIONS)
    scene.east.api("PUT", f"queues/{SECOND}/jobs", {"durable": True, "arguments": {**QUORUM, "x-delivery-limit": 100}})
    scene.east.api("POST", f"bindings/{SECOND}/e/amq.direct/q/jobs", {"routing_key": "jobs"})


def publish_jobs(scene, count):
    with scene.east.connect(SECOND, (USER, PASSWORD)) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        for number in range(count):
            channel.basic_publish("amq.direct", "jobs", str(number), pika.BasicProperties(delivery_mode=2))


def finding(scene, code, *words):
    one, = [one for one in scene.status(*words)["findings"] if one["code"] == code]
    return one


class TestAccess:
    def test_the_login_in_an_upstream_reaches_no_other_vhost(self, scene):
        add_vhost(scene)
        scene.set_up()
        for site in (scene.east, scene.west):
            uri = urllib.parse.urlsplit(site.api("GET", f"parameters/federation-upstream/{VHOST}/rmqha.site")["value"]["uri"][0])
            assert [site.admits(uri.username, uri.password, vhost) for vhost in (VHOST, SECOND)] == [True, False]

    def test_what_was_withdrawn_stays_so_after_a_disaster(self, scene):
        east, west = scene.east, scene.west
        for name in ("deleted", "renewed", "narrowed", "revoked", "left", "demoted"):
            east.add_user(f"{USER}-{name}", "old", VHOST, tags="administrator")
        east.add_user(f"{USER}-watcher", "old", VHOST, {"configure": "", "write": "", "read": ""}, "monitoring")
        scene.set_up()
        scene.spawn("run --interval 1s")
        east.api("DELETE", f"users/{USER}-deleted")
        east.api("PUT", f"users/{USER}-renewed", {"password": "new", "tags": ""})
        east.api("PUT", f"permissions/{VHOST}/{USER}-narrowed", {"configure": "^$", "write": "^shop$", "read": "^$"})
        east.api("PUT", f"topic-permissions/{VHOST}/{USER}-narrowed", {"exchange": "amq.topic", "write": "^a", "read": "^$"})
        for name in ("revoked", "left", "watcher"):
            east.api("DELETE", f"permissions/{VHOST}/{USER}-{name}")
        east.api("PUT", f"users/{USER}-demoted", {**east.users()[f"{USER}-demoted"], "tags": ""})
        east.add_user(f"{USER}-joined", "new", VHOST)
        assert scene.await_round() == []
        east.api("DELETE", f"users/{USER}-left")  # who had no permission left, but a tag
        assert scene.await_round() == []
        scene.site("plan")

        def access(site):
            return sorted(str(one) for kind in ("permissions", "topic-permissions") for one in site.api("GET", kind)
                          if one["user"].startswith(USER))

        wanted = access(east)
        east.kill()
        assert scene.declare_disaster()["bounds"]["synced_at"] and "s old." in scene.question
        assert access(west) == wanted
        assert [west.admits(f"{USER}-{name}", password) for name, password in (
            ("renewed", "old"), ("renewed", "new"), ("joined", "new"))] == [False, True, True]
        assert not {f"{USER}-deleted", f"{USER}-left"} & west.users().keys()
        assert not west.users()[f"{USER}-demoted"]["tags"]

    def test_a_rejoin_names_the_access_that_the_disaster_brought_back(self, scene):
        for name in ("deleted", "renewed", "revoked", "same"):
            scene.east.add_user(f"{USER}-{name}", "old", VHOST)
        scene.set_up()
        scene.east.api("DELETE", f"users/{USER}-deleted")
        scene.east.api("PUT", f"users/{USER}-renewed", {"password": "new", "tags": ""})
        scene.east.api("DELETE", f"permissions/{VHOST}/{USER}-revoked")
        scene.east.add_user(f"{USER}-joined", "new", VHOST)
        scene.declare_disaster("--force")
        said = scene.site("rejoin --yes", exits=3)
        assert re.findall(f'"{USER}-(\\w+)"', said) == ["deleted", "renewed", "revoked", "joined"]


class TestDefinitions:
    def test_new_and_deleted_objects_are_followed(self, scene):
        scene.set_up()
        scene.spawn("run --interval 1s")
        add_vhost(scene)
        scene.declare("new")
        scene.east.api("DELETE", f"queues/{VHOST}/mail")
        scene.east.api("PUT", f"policies/{VHOST}/long", {"pattern": "^new$", "definition": {"max-length": 1000}})
        assert scene.await_round() == []
        assert [name for site in (scene.east, scene.west) for name in site.lengths() if "mail" in name] == []
        assert scene.west.api("GET", f"policies/{VHOST}/long")
        scene.east.api("DELETE", f"vhosts/{SECOND}")
        assert scene.await_round() == [] and not scene.west.api("GET", f"vhosts/{SECOND}")
        add_vhost(scene)
        assert scene.await_round() == []
        publish_jobs(scene, 3)
        scene.publish("new", range(4))
        assert scene.findings() == set()
        scene.east.kill()
        scene.declare_disaster()
        assert scene.west.admits(USER, PASSWORD, SECOND)
        assert (scene.kept(scene.west, "jobs", SECOND), scene.numbers(scene.west, "new")) == ([0, 1, 2], [0, 1, 2, 3])

    def test_a_queue_that_is_declared_otherwise_is_replaced_and_covered(self, scene):
        scene.set_up()
        scene.spawn("run --interval 1s")
        scene.await_round()
        scene.east.api("DELETE", f"queues/{VHOST}/mail")
        scene.declare("mail", {"x-max-length": 100})
        assert scene.await_round() == []
        scene.publish("mail", range(3))
        assert scene.findings() == set() and scene.west.api("GET", f"queues/{VHOST}/mail")["arguments"]["x-max-length"] == 100
        scene.await_copies(scene.west, mail=3)

    def test_what_would_lose_messages_is_a_finding(self, scene):
        add_vhost(scene)
        scene.set_up()
        publish_jobs(scene, 3)
        scene.west.rmqha(f"--vhost {VHOST} publish -r mail 7")
        assert scene.findings() == {"SITE-NOT-TRIMMED", "SITE-STRAY"}
        scene.east.api("DELETE", f"queues/{VHOST}/mail")
        scene.east.api("DELETE", f"vhosts/{SECOND}")
        scene.spawn("run --interval 1s")
        assert len(scene.await_round()) == 2
        assert "SITE-DRIFT" in scene.findings()
        scene.assert_refused("--accept only-copies", "setup --yes")
        assert (scene.kept(scene.west, "mail"), scene.kept(scene.west, "rmqha.site.copy.jobs", SECOND)) == ([7], [0, 1, 2])
        wait_until("the rest is carried over", lambda: scene.await_round() == [])

    def test_a_setup_and_a_switch_wait_for_run(self, scene):
        scene.set_up()
        scene.spawn("run --interval 1s")
        for number in range(8):
            scene.declare(f"new{number}")
        wait_until("it is at work", lambda: "new0" in scene.west.lengths())
        scene.site("setup --yes", *scene.setup_words())
        scene.east.add_user(f"{USER}-joined", "new", VHOST)
        wait_until("it is at work", lambda: scene.west.api("GET", f"users/{USER}-joined")
                   and f"'user': '{USER}-joined'" in str(scene.west.api("GET", "global-parameters")))
        scene.site("switch --yes")
        assert scene.west.admits(f"{USER}-joined", "new")


class TestLinks:
    def test_a_link_goes_with_its_queue(self, scene):
        scene.declare("rest", bound=False)
        scene.east.api("POST", f"bindings/{VHOST}/e/amq.fanout/q/rest", {})
        scene.east.api("PUT", f"policies/{VHOST}/rest", {"pattern": "^shop$", "definition": {"alternate-exchange": "amq.fanout"}})
        scene.set_up()
        scene.publish("mail", range(3))
        scene.east.api("DELETE", f"queues/{VHOST}/mail")
        scene.east.rmqha(f"--vhost {VHOST} queue delete orders --yes")
        scene.publish("mail", [3])
        scene.publish("orders", [4])
        assert scene.numbers(scene.east, "rest") == [3, 4]

        scene.assert_refused("--accept only-copies", "remove --yes")
        assert "3 messages may have been in" in scene.site("setup --yes --accept default-exchange").flat
        remedy = wait_until("it is reported", lambda: "SITE-UNROUTED" in scene.findings() and finding(scene, "SITE-UNROUTED"))
        assert "so it stays" in scene.site("remove --yes", exits=3).flat
        scene.rmqha(remedy["remedy"].partition("rmqha ")[2].replace("QUEUE", "rest"))
        assert scene.numbers(scene.east, "rest") == [0, 1, 2]

    @pytest.mark.parametrize("words", [(), ("--accept", "only-copies")])
    def test_a_setup_keeps_what_a_deleted_binding_has_swallowed(self, scene, words):
        scene.east.api("POST", f"bindings/{VHOST}/e/shop/q/mail", {"routing_key": "letters"})
        scene.set_up()
        scene.east.api("DELETE", f"bindings/{VHOST}/e/shop/q/mail/mail")
        scene.publish("letters", [9])
        scene.publish("mail", range(5))
        scene.set_up(*words)
        assert scene.kept(scene.west, "rmqha.site.unrouted.mail") == list(range(5))

    def test_run_does_not_keep_what_came_before_the_binding_went(self, scene):
        scene.east.api("POST", f"bindings/{VHOST}/e/shop/q/mail", {"routing_key": "letters"})
        scene.set_up()
        scene.publish("mail", range(5))
        scene.spawn("run --interval 1s")
        wait_until("it holds them",
                   lambda: scene.west.api("GET", f"queues/{VHOST}/rmqha.site.copy.mail").get("messages_unacknowledged"))
        scene.await_round()
        scene.await_round()
        scene.east.api("DELETE", f"bindings/{VHOST}/e/shop/q/mail/mail")
        assert scene.await_round() == [] and "rmqha.site.unrouted.mail" not in scene.west.lengths()

    @pytest.mark.parametrize("command", ["queue migrate mail --in-place --yes --accept default-exchange,declare,x-delivery-limit",
                                         "setup set queue mail x-max-length=100 --replace --yes"])
    def test_a_queue_that_rmqha_declares_again_keeps_its_link(self, scene, command):
        scene.set_up()
        scene.east.rmqha(f"--vhost {VHOST} {command}")
        scene.publish("mail", range(3))
        scene.await_copies(scene.west, mail=3)


class TestCoverage:
    def test_an_expiring_queue_is_named_and_is_there_after_a_disaster(self, scene):
        scene.east.api("PUT", f"policies/{VHOST}/tidy", {"pattern": "^mail$", "definition": {"expires": 20000}})
        channel = scene.east.connect_application().channel()
        channel.basic_consume("mail", lambda *_: None)
        scene.set_up()
        assert finding(scene, "SITE-UNCOVERED")["queue"] == "mail"
        assert scene.findings("--accept", "transient") == {"SITE-NOT-TRIMMED"}
        wait_until("it has expired at the standby", lambda: "mail" not in scene.west.lengths())
        scene.east.kill()
        scene.declare_disaster()
        scene.publish("mail", [1], scene.west)
        assert scene.numbers(scene.west, "mail") == [1]

    def test_the_copies_of_a_deleted_queue_do_not_pass_for_those_of_its_successor(self, scene):
        scene.set_up()
        scene.publish("mail", range(5))
        scene.await_copies(scene.west, mail=5)
        scene.east.api("DELETE", f"queues/{VHOST}/mail")
        scene.declare("mail")
        scene.publish("mail", [5, 6])
        scene.set_up(exits=3)
        assert scene.status()["at_risk"] == 2
        assert scene.kept(scene.west, "rmqha.site.unrouted.mail") == list(range(5))

    def test_a_vhost_that_has_lost_its_data_does_not_hide_the_others(self, scene):
        add_vhost(scene)
        scene.set_up()
        publish_jobs(scene, 3)
        assert scene.findings() == {"SITE-NOT-TRIMMED"}
        scene.east.api("DELETE", f"vhosts/{SECOND}")
        add_vhost(scene)
        scene.declare("direct", bound=False)
        scene.publish("direct", range(8), exchange="")
        scene.spawn("run --interval 1s")
        wait_until("they are counted", lambda: scene.west.report("trim").get("uncovered") == 8)
        scene.rmqha(finding(scene, "SITE-DATA-LOST")["remedy"].rpartition("rmqha ")[2], "--yes", "--accept", "default-exchange")
        assert "SITE-DATA-LOST" not in scene.findings()

    def test_the_remedy_ends_the_finding_for_messages_from_before_a_link(self, scene):
        scene.set_up()
        scene.declare("new")
        scene.publish("new", range(3))
        scene.spawn("run --interval 1s")
        wait_until("it has counted them", lambda: scene.west.report("trim").get("uncopied"))
        scene.rmqha(finding(scene, "SITE-NOT-COPIED")["remedy"].partition("rmqha ")[2])
        wait_until("it has seen the copies", lambda: not scene.west.report("trim")["uncopied"])

    def test_a_setup_is_not_done_while_a_backlog_has_no_copy(self, scene):
        scene.declare("direct", bound=False)
        scene.publish("direct", [1], exchange="")
        scene.publish("orders", range(7))
        for _ in range(2):
            assert "no copy of 7 messages" in scene.site("setup --yes", *scene.setup_words(), exits=3).flat
        assert "--accept default-exchange" in scene.site("setup --accept backlog", exits=3).flat
        scene.numbers(scene.east, "direct")
        scene.site("setup --accept backlog")

    def test_a_vhost_that_run_cannot_cover_is_counted_fenced_and_delivered(self, scene):
        scene.set_up()
        add_vhost(scene)
        scene.east.api("DELETE", f"permissions/{SECOND}/{scene.east.user}")
        publish_jobs(scene, 3)
        trimmer = scene.spawn("run --interval 1s")
        wait_until("it has counted them", lambda: scene.west.report("trim").get("uncovered") == 3)
        assert "3 messages" in finding(scene, "SITE-UNCOVERED")["evidence"] and scene.status()["at_risk"] == 3
        scene.east.kill()
        scene.declare_disaster()
        assert "3 without coverage" in scene.question and SECOND in scene.question
        scene.east.start()
        assert trimmer.prints("is back, and fenced") and not scene.east.admits(USER, PASSWORD, SECOND)
        scene.assert_refused("set_permissions", "rejoin --yes", exits=77)
        Vhost(scene.east, SECOND).permit()
        said = scene.site("rejoin --yes --deliver", exits=3).flat
        assert "no application has permissions" in said and f"set_permissions -p {SECOND} {USER} " in said
        assert scene.kept(scene.west, "jobs", SECOND) == [0, 1, 2]
