"""A command that loses its connection skips no message."""
import signal

import pytest

from lab.wait import wait_until
from lab.witness import QUORUM, quoted
from system.scripts.queues import fill, numbers_in


def closer_of_consumer(vhost):
    def connection():
        return next((one["channel_details"].get("connection_name")
                     for one in vhost.cluster.api("GET", f"consumers/{vhost.path}") if one["channel_details"]), None)

    name = wait_until("the consumer is listed", connection)
    return lambda: vhost.cluster.api("DELETE", "connections/" + quoted(name))


@pytest.mark.parametrize("arguments", [{}, QUORUM, {"x-queue-type": "stream"}], ids=["classic", "quorum", "stream"])
def test_a_consumer_gets_what_came_before_its_first_message(vhost, arguments):
    fill(vhost, "events", 0, arguments)
    consume = vhost.rmqha.start("consume events --count 5 --deadline 1m")
    close = closer_of_consumer(vhost)
    consume.send_signal(signal.SIGSTOP)
    close()
    wait_until("it is gone", lambda: not vhost.cluster.api("GET", f"consumers/{vhost.path}"))
    fill(vhost, "events", 5, arguments)
    consume.send_signal(signal.SIGCONT)
    assert sorted(consume.finish().out.split()) == list("01234")


@pytest.mark.parametrize("arguments", [{}, QUORUM], ids=["classic", "quorum"])
def test_a_copy_is_complete(vhost, arguments):
    fill(vhost, "a", 1500, arguments)
    fill(vhost, "b", 0)
    copy = vhost.rmqha.start("queue copy a b --rate 50 --verify")
    close = closer_of_consumer(vhost)
    wait_until("some are copied", lambda: vhost.client.ready("b") > 100)
    close()
    assert "reconnect" in copy.finish().flat
    assert set(numbers_in(vhost, "b")) == set(range(1500))
