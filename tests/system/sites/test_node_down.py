"""A standby of three nodes takes over while one of them is down."""
import signal

import pytest

from lab.wait import wait_until
from system.sites.pair import VHOST
from system.sites.scene import Scene


@pytest.fixture(scope="module")
def pair(program, pytestconfig):
    with Scene.started(program, pytestconfig.option, standby_nodes=3) as started:
        yield started


def test_copies_that_were_held_on_the_dead_node_reach_a_queue_that_lived_there(pair, cleanup):
    pair.prepare(cleanup)
    pair.set_up()
    home = pair.west.api("GET", f"queues/{VHOST}/mail")["node"]
    node = next(one for one in pair.west.nodes if one["name"] == home)
    pair.rmqha("context set one-node", f"node=127.0.0.1:{node['amqp_port']},management={node['management_port']}",
               f"user={pair.west.user}", f"password_file={pair.west.password_file}")
    trimmer = pair.rmqha.start("site run --active east --standby one-node --interval 1s")
    for queue in ("mail", "orders"):
        pair.publish(queue, range(4500))  # more than two of the trimmer's windows
    wait_until("it holds all copies", lambda: [queue.get("messages_unacknowledged") for queue in pair.west.api(
        "GET", f"queues/{VHOST}") if ".copy." in queue["name"]] == [4500, 4500])
    trimmer.send_signal(signal.SIGSTOP)
    with pair.west.without_node(home):
        assert pair.spawn("run --interval 1s").prints("trimming the copies")
        pair.east.kill()
        assert pair.declare_disaster()["bounds"]["redeclared_queues"] == 1
        pair.publish("mail", [4500], pair.west)
        assert [sorted(pair.numbers(pair.west, queue)) for queue in ("mail", "orders")] == [list(range(4501)), list(range(4500))]
