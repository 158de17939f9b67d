"""What the first run of `monitor status` and `queue why` says, with no history and no options."""
import contextlib
import random
import re

import pytest

from lab.cluster import Cluster
from lab.program import ANY
from lab.wait import poll, wait_until
from lab.witness import Vhost
from system.flow.clients import Consumer
from system.symptoms import scenes


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "symptoms", version, nodes=3, plugins=["rabbitmq_shovel_management"]) as made:
        yield made


def warnings_of(scene, status):
    return [one for one in status["findings"] if one["severity"] in ("WARNING", "CRITICAL")
            and (f'"{scene.vhost.name}"' in one["object"] + one["evidence"] or one["code"] == scene.code == "LOGINS-FAILING")]


def is_shown(scene, status, with_logs):
    codes = [code for one in warnings_of(scene, status) for code in [one["code"], *one.get("covers", [])]]
    notes = [one["text"] for one in status["observations"] if f'"{scene.vhost.name}"' in one["object"]]
    return ((not scene.code or scene.code in codes or (scene.needs_logs and not with_logs))
            and (not scene.note or any(scene.note in text for text in notes)))


def has_a_minute_of_samples(scene):
    """Losses are lower bounds from the samples of the last minute, so a trouble that is younger can go unseen."""
    queues = scene.cluster.api("GET", f"queues/{scene.vhost.name}?msg_rates_age=60&msg_rates_incr=5")
    published = [one["message_stats"]["publish_details"]["samples"] for one in queues
                 if one.get("message_stats", {}).get("publish")]
    return all(len(samples) > 12 and min(one["sample"] for one in samples) > 0 for samples in published)


def last_words(scene):
    return " ".join(scene.vhost.rmqha("queue why q", exits=ANY).out.split("\n\n")[-1].split())


def test_the_first_run_shows_each_trouble_and_warns_of_no_healthy_workload(cluster):
    with contextlib.ExitStack() as stack:
        running = []
        for kind in scenes.ALL:
            if cluster.version >= kind.since:
                scene = kind(stack.enter_context(Vhost(cluster, kind.__name__)), random.Random(kind.__name__))
                stack.callback(scene.stop)
                scene.start()
                running.append(scene)
        for scene in running:
            wait_until(f"statistics of {scene}",
                       lambda: all("consumers" in queue for queue in cluster.api("GET", f"queues/{scene.vhost.name}")))

        def unseen():
            missing = []
            for with_logs in (False, True):
                status = cluster.rmqha.json("monitor status --deadline 60s", *([] if with_logs else ["--no-logs"]), exits=ANY)
                assert ("logs" in status["not_checked"]) != with_logs
                missing += [f"{scene}, logs: {with_logs}" for scene in running if not is_shown(scene, status, with_logs)]
                alarms = [one for scene in running if not scene.code for one in warnings_of(scene, status)]
                assert [one for one in alarms if one["code"] != "QUEUE-NO-CONSUMER"] == []  # which may be early for a poller
            return missing

        wait_until("the troubles have lasted a minute", lambda: not unseen() and all(map(has_a_minute_of_samples, running)))
        for _ in range(3):
            assert unseen() == []
        wrong = [f"{scene}: {last_words(scene)}" for scene in running
                 if scene.why and not poll(lambda: re.search(scene.why, last_words(scene), re.IGNORECASE), 40)]
        assert not wrong
        status = cluster.rmqha.json("monitor status --deadline 60s", exits=ANY)
        assert [one for scene in running if not scene.code for one in warnings_of(scene, status)] == []


def test_a_named_queue_is_counted(vhost):
    scene = scenes.Scene(vhost, None)
    for kind in ("classic", "quorum"):
        scene.queue(kind, kind, messages=300)
        assert vhost.rmqha.json("queue status", kind, exits=ANY)["queues"][0]["messages"] == 300


def test_a_number_among_the_arguments_is_sent_as_a_number(vhost):
    vhost.rmqha("queue declare q --argument x-delivery-limit=7")
    assert vhost.cluster.api("GET", f"queues/{vhost.name}/q")["arguments"]["x-delivery-limit"] == 7
    assert "whole number" in vhost.rmqha("queue declare r --argument x-delivery-limit=7s", exits=64)


def test_a_shovel_whose_state_is_hidden_is_not_called_down(vhost):
    cluster, scene = vhost.cluster, scenes.Scene(vhost, None)
    scene.queue(kind="classic")
    scene.shovel(f"amqp:///{vhost.name}")
    scene.await_link("shovels", "state")
    cluster.api("DELETE", f"permissions/{vhost.name}/{cluster.user}")
    try:
        is_hidden = not any(one.get("vhost") == vhost.name for one in cluster.api("GET", "shovels"))
        findings = cluster.rmqha.json("monitor check links", exits=ANY)["findings"]
    finally:
        vhost.permit()
        vhost.forget_client()  # from RabbitMQ 4.3.9 on, it went with the permission
    assert [one["severity"] for one in findings if one["code"] == "LINK-DOWN"] == ["SKIPPED"] * is_hidden


def test_a_consumer_that_has_timed_out_is_not_called_missing(vhost, request):
    if vhost.cluster.version < (4, 3):
        pytest.skip("before 4.3, a consumer timeout closes the channel")
    if vhost.cluster.version >= (4, 4):
        request.applymarker(pytest.mark.xfail(reason="RabbitMQ 4.4 no longer lists the consumer", strict=True))
    scene = scenes.Scene(vhost, None)
    scene.queue(kind="quorum", messages=5, consumer_timeout=3000)
    scene.run(Consumer, "slow", "q", "hold", 1)
    try:
        wait_until("why names the timeout", lambda: "consumer timeout" in last_words(scene))
    finally:
        scene.stop()
