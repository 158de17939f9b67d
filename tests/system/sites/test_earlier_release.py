"""What an earlier rmqha has set up keeps working. --earlier names its program."""
import pytest

from lab.program import Program, Unavailable
from lab.topology import Flow
from lab.wait import wait_until
from system.sites.clients import Publisher
from system.sites.pair import VHOST
from system.sites.scene import QUEUES, Scene


class Earlier(Program):
    def validate(self, argv, output):
        """Today's schema requires keys that came later."""


@pytest.fixture(scope="module")
def pair(program, pytestconfig):
    if not pytestconfig.option.earlier:
        raise Unavailable("--earlier names no program")
    with Scene.started(program, pytestconfig.option) as started:
        yield started


@pytest.mark.parametrize("is_interrupted", [False, True])
def test_its_pair_is_checked_trimmed_switched_and_removed(pair, program, pytestconfig, cleanup, is_interrupted):
    pair.prepare(cleanup)
    pair.rmqha = Earlier(pytestconfig.option.earlier, **program.options)
    pair.set_up()
    pair.publish("mail", range(20))
    pair.publish("orders", range(30))
    pair.await_copies(pair.west, mail=20, orders=30)
    if is_interrupted:
        pair.site("switch --yes --fence-hook false", exits=3)
    pair.rmqha = program
    if not is_interrupted:
        assert (pair.findings(), pair.status()["at_risk"]) == ({"SITE-NOT-TRIMMED", "SITE-SHARED-LOGIN"}, 0)
        pair.spawn("run --interval 1s")
        assert len(pair.numbers(pair.east, "mail")) == 20
        pair.await_copies(pair.west, mail=0, orders=30)
    pair.site("switch --yes")
    pair.await_copies(pair.east, orders=30)
    pair.site("remove --yes")
    assert pair.numbers(pair.west, "orders") == list(range(30))


def test_its_link_that_never_started_is_replaced(pair, program, pytestconfig, cleanup):
    pair.prepare(cleanup)
    pair.declare("注文")
    pair.rmqha = Earlier(pytestconfig.option.earlier, **program.options)
    pair.site("setup --yes", *pair.setup_words(), exits=(0, 3))  # 3: up to 0.3.0, whose name for the link crashes the plugin
    pair.rmqha = program
    pair.set_up()
    pair.publish("注文", range(3))
    pair.await_copies(pair.west, **{"注文": 3})
    assert pair.findings() == {"SITE-NOT-TRIMMED"}
    assert not [name for name in pair.east.lengths() if name.startswith("federation: ") and "注文" in name]


def test_its_link_user_and_taps_are_replaced_under_load(pair, program, pytestconfig, cleanup):
    pair.prepare(cleanup)
    pair.rmqha = Earlier(pytestconfig.option.earlier, **program.options)
    pair.set_up()
    pair.rmqha = program
    flows = [Flow("shop", queue, queue, {"delivery-mode": 2}, live=10**9) for queue in QUEUES]
    publisher = pair.running(Publisher([pair.east], flows, 100))
    wait_until("messages flow", lambda: len(publisher.confirmed) > 100)
    pair.site("switch --dry-run")
    pair.set_up()
    publisher.stop()
    assert pair.findings() == {"SITE-NOT-TRIMMED"}  # the probes have passed all that was buffered
    assert not [site for site in (pair.east, pair.west) if site.api("GET", "users/rmqha.site")]
    pair.site("plan")
    pair.declare_disaster("--force")
    assert set(publisher.confirmed) <= {body.decode() for queue in QUEUES for _, _, body in pair.take(pair.west, queue)}


def test_what_its_link_took_after_the_queue_was_deleted_is_kept(pair, program, pytestconfig, cleanup):
    pair.prepare(cleanup)
    pair.rmqha = Earlier(pytestconfig.option.earlier, **program.options)
    pair.set_up()
    pair.rmqha = program
    pair.east.api("DELETE", f"queues/{VHOST}/mail")
    pair.publish("mail", range(20))
    pair.await_copies(pair.west, mail=20)
    pair.assert_refused("--accept only-copies", "remove --yes")
    pair.set_up()
    assert pair.kept(pair.west, "rmqha.site.unrouted.mail") == list(range(20))


def test_a_site_that_it_has_given_up_rejoins(pair, program, pytestconfig, cleanup):
    pair.prepare(cleanup)
    pair.declare("direct", bound=False)
    pair.rmqha = Earlier(pytestconfig.option.earlier, **program.options)
    pair.set_up()
    pair.publish("orders", range(5))
    pair.publish("direct", [5], exchange="")
    pair.await_copies(pair.west, orders=5)
    pair.declare_disaster("--force")
    pair.rmqha = program
    answer = pair.json("rejoin --yes", exits=3)
    assert (answer["set_aside"], answer["undelivered"]) == (5, 1)
