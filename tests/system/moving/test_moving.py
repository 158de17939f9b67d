"""The commands of `queue` that read or move messages, and `consume --peek`, with pika as the witness."""
import json
import re

import pytest

from lab import wire
from lab.cluster import Cluster
from lab.program import ANY
from lab.proxy import Proxy, as_it_comes
from lab.wait import wait_until
from lab.witness import QUORUM
from system.moving.scene import EVERY_PROPERTY


@pytest.fixture(scope="module")
def cluster(program, version):
    with Cluster.up(program, "moving", version, nodes=3) as made:
        yield made


@pytest.mark.main
class TestMain:
    def test_a_consumer_cannot_tell_a_moved_message_from_the_original(self, scene):
        scene.queue("from", bind=("amq.topic", "order.*"))
        scene.queue("twin", bind=("amq.topic", "order.*"))
        scene.queue("to", QUORUM)
        scene.queue("cc")
        properties = dict(EVERY_PROPERTY, headers=dict(wire.EVERY_TYPE, CC=["cc"]))
        scene.client.publish("amq.topic", "order.new", b"\xff", properties)
        assert ", verified" in scene.rmqha("queue move from to --verify")
        assert scene.first("to") == scene.first("twin")
        scene.holds({"from": 0, "cc": 0})

    def test_a_consumer_can_publish_a_moved_message_again(self, scene):
        scene.queue("from", bind=("amq.topic", "order.*"))
        scene.queue("to", QUORUM)
        scene.client.publish("amq.topic", "order.new", b"1", {})
        scene.rmqha("queue move from to")
        method, _, body = scene.client.channel.basic_get("to", auto_ack=True)
        scene.client.publish(method.exchange, method.routing_key, body, {})
        scene.holds({"from": 0, "to": 1})
        assert "rmqha.move" not in scene.rmqha("setup export").out
        scene.rmqha("queue delete to --yes")
        assert scene.relays() == []

    def test_a_target_that_would_drop_messages_is_refused(self, scene):
        scene.queue("from", messages=30)
        scene.queue("short", {"x-max-length": 10})
        scene.queue("brief", {"x-message-ttl": 0})
        assert "--accept max-length" in scene.rmqha("queue move from short --dry-run", 1)
        assert "--accept max-length" in scene.rmqha("queue move from short", 1)
        assert "--accept message-ttl" in scene.rmqha("queue move from brief", 1)
        scene.rmqha("queue move from short -c 10")
        scene.holds({"from": 20, "short": 10})
        scene.rmqha("queue move from short --accept max-length")
        scene.holds({"from": 0, "short": 10})

    def test_a_dead_letter_is_seen_saved_and_sent_back_unchanged(self, scene):
        scene.queue("dead", bind=("amq.fanout", ""))
        scene.queue("work", {"x-dead-letter-exchange": "amq.fanout"}, bind=("amq.topic", "order.*"))
        scene.queue("twin", bind=("amq.topic", "order.*"))
        scene.client.publish("amq.topic", "order.new", b"\xff", EVERY_PROPERTY)
        scene.kill("work")
        scene.holds({"dead": 1})
        assert re.search(r"work +rejected +1 ", scene.rmqha("queue inspect dead"))
        scene.rmqha(f"queue purge dead --yes --save {scene.folder}/file")
        scene.holds({"dead": 0})
        scene.rmqha(f"queue load {scene.folder}/file")
        scene.rmqha("queue retry dead")
        scene.holds({"dead": 0, "work": 1, "twin": 1})
        key, fields, body = scene.first("work")
        assert (key, {name: value for name, value in fields.items() if "death" not in name}, body) == scene.first("twin")


class TestSaving:
    def test_where_takes_some_and_leaves_the_others_in_their_order(self, scene):
        for name, arguments in (("classic", {}), ("quorum", QUORUM)):
            scene.queue(name, arguments, messages=3000)
            scene.queue(f"{name}-to")
            scene.rmqha(f"queue copy {name} {name}-to --where body<5 -c 2")
            scene.holds({name: 3000, f"{name}-to": 2})
            scene.rmqha(f"queue move {name} {name}-to --where body~7$ --verify")
            scene.holds({name: 2700, f"{name}-to": 302})
            assert scene.numbers(f"{name}-to") == [0, 1, *range(7, 3000, 10)]
            assert scene.numbers(name) == [number for number in range(3000) if number % 10 != 7]

    def test_more_messages_than_a_prefetch_holds_keep_their_order(self, scene):
        count = 200_000
        scene.queue("from", QUORUM)
        scene.queue("to")
        scene.rmqha("publish -r from --lines --no-ids", stdin="".join(f"{number}\n" for number in range(count)))
        scene.rmqha(f"queue dump from -o {scene.folder}/file --verify")
        scene.holds({"from": count})
        scene.rmqha(f"queue load {scene.folder}/file to")
        scene.holds({"to": count})
        for queue in ("to", "from"):
            in_order = scene.rmqha(f"consume {queue} -c {count}").out.split() == [str(number) for number in range(count)]
            assert in_order, queue

    def test_a_stream_is_dumped_and_deleted(self, scene):
        scene.queue("events", {"x-queue-type": "stream"})
        scene.queue("to")
        for number in range(20):
            scene.client.publish("", "events", b"%d" % number, {})
        scene.rmqha("queue copy events to --where body>=18")
        scene.rmqha(f"queue delete events --yes --save {scene.folder}/file")
        assert "events" not in scene.vhost.queue_types()
        scene.rmqha(f"queue load {scene.folder}/file to")
        assert scene.numbers("to") == [18, 19, *range(20)]

    def test_a_cut_or_damaged_file_publishes_nothing_and_a_cut_dump_is_resumed(self, scene):
        scene.queue("from")
        scene.queue("to")
        scene.rmqha("publish -r from --lines", stdin="".join(f"{number:01000}\n" for number in range(3000)))
        file, part = scene.folder / "file", scene.folder / "again.part"
        scene.rmqha(f"queue dump from -o {file}")
        assert "already exists" in scene.rmqha(f"queue dump from -o {file}", 64)
        data = file.read_bytes()
        half = len(data) // 2
        file.write_bytes(data[:half] + bytes([data[half] ^ 1]) + data[half + 1:])
        assert re.search(r"damaged in the block at byte \d+, after [\d,]+ messages", scene.rmqha(f"queue load {file} to", 65))
        part.write_bytes(data[:half])
        assert "cut short" in scene.rmqha(f"queue load {part} to", 65)
        scene.holds({"to": 0})
        scene.rmqha(f"queue dump from -o {scene.folder}/again", 1)
        assert "by an earlier run" in scene.rmqha(f"queue dump from -o {scene.folder}/again --resume")
        scene.rmqha(f"queue load {scene.folder}/again to")
        assert scene.numbers("to") == list(range(3000))

    def test_a_load_stops_at_a_full_queue_and_is_resumed(self, scene):
        scene.queue("from", messages=15)
        scene.queue("to", {"x-max-length": 10, "x-overflow": "reject-publish"})
        scene.queue("short", {"x-max-length": 10})
        scene.rmqha(f"queue dump from -o {scene.folder}/file")
        load = f"queue load {scene.folder}/file"
        assert "--accept max-length" in scene.rmqha(f"{load} short", 1)
        assert f"queue declare new --type classic --vhost {scene.vhost.name}" in scene.rmqha(f"{load} new", 1)
        said = scene.rmqha(f"{load} to", 3)
        assert "5 messages not loaded" in said
        assert f"`rmqha {load} to --resume --vhost {scene.vhost.name} --context admin`" in said
        assert scene.numbers("to") == list(range(10))
        assert "--restart" in scene.rmqha(f"{load} to", 1)
        scene.rmqha(f"{load} to --resume")
        assert scene.numbers("to") == list(range(10, 15))
        scene.rmqha(f"{load} to --resume", 1)

    def test_deleting_saves_all_queues_and_spares_one_with_a_consumer(self, scene):
        scene.queue("a", QUORUM, messages=3)
        scene.queue("b", messages=2)
        scene.queue("c", messages=2)
        scene.client.subscribe("c", 1)
        assert "cannot be saved" in scene.rmqha(f"queue delete a b c --yes --save {scene.folder}/file", 3)
        assert list(scene.vhost.queue_types()) == ["c"]
        scene.queue("a")
        scene.queue("b")
        scene.rmqha(f"queue load {scene.folder}/file")
        scene.holds({"a": 3, "b": 2, "c": 1})

    def test_a_migration_saves_first(self, scene):
        scene.queue("q", messages=5)
        scene.rmqha(f"queue migrate q --in-place --yes --save {scene.folder}/file --delivery-limit unlimited "
                    "--accept declare,default-exchange")
        scene.rmqha(f"queue load {scene.folder}/file")
        scene.holds({"q": 10})

    def test_looking_says_what_it_costs_and_what_it_has_dropped(self, scene):
        counts = scene.counts_returns
        scene.queue("low", dict(QUORUM, **{"x-delivery-limit": 2}), messages=2)
        scene.rmqha("queue inspect low", 1 * counts)
        scene.queue("worn", dict(QUORUM, **{"x-delivery-limit": 10}), messages=1)
        scene.wear("worn", 10)
        said = scene.rmqha("queue inspect worn")
        assert ("counts as a failed delivery" in said, "has published it again" in said) == (counts, counts)
        scene.holds({"low": 2, "worn": 1})

    def test_retry_leaves_what_has_no_queue_to_go_to(self, scene):
        scene.queue("dead", bind=("amq.fanout", ""))
        for name in ("gone", "work"):
            scene.queue(name, {"x-dead-letter-exchange": "amq.fanout"}, messages=1)
            scene.kill(name)
        scene.holds({"dead": 2})
        scene.client.channel.queue_delete("gone")
        assert "no longer exists" in scene.rmqha("queue retry dead", 3)
        scene.holds({"dead": 1, "work": 1})

    def test_only_a_run_for_the_same_queues_continues_an_interrupted_file(self, scene):
        scene.queue("two", messages=2)
        scene.context("alias", host="localhost")
        for verb in ("purge", "delete"):
            scene.queue("one", messages=3)
            file, part = scene.folder / verb, scene.folder / f"{verb}.part"
            scene.rmqha(f"queue {verb} one --yes --save {file}")
            left = file.read_bytes()[:-5]
            part.write_bytes(left)
            file.unlink()
            scene.queue("one")
            for other in (f"{verb} two --yes --save", f"{verb} two --dry-run --save", f"{verb} one two --yes --save",
                          "dump one -o",
                          "migrate two --in-place --yes --delivery-limit unlimited "
                          "--accept declare,default-exchange --save"):
                said = scene.rmqha(f"queue {other} {file}", 65)
                assert '3 messages of queue "one"' in said
                assert "only copy" in said
            assert "alias" not in scene.rmqha(f"queue {verb} one --yes --save {file}", 65, "alias")
            assert "on admin" in \
                scene.rmqha(f"queue {verb} one --yes --save {file} --node {scene.cluster.address('localhost')}", 65)
            assert part.read_bytes() == left
            scene.holds({"one": 0, "two": 2})
            scene.rmqha(re.search(r"`rmqha (.*?)`", said)[1].replace("--context admin", "") + " --yes")
            assert "remove it" not in scene.rmqha(f"queue {verb} two --yes --save {file}", 64)
            scene.queue("one")
            scene.rmqha(f"queue load {file}")
            assert scene.numbers("one") == [0, 1, 2]
            scene.client.channel.queue_delete("one")

    def test_the_record_of_worn_messages_goes_with_them(self, scene):
        counts = scene.counts_returns
        limited = dict(QUORUM, **{"x-delivery-limit": 10})
        for number, removal in enumerate(("purge", f"purge --save {scene.folder}/file", "delete", "purge")):
            name, held = f"q{number}", number == 3
            scene.queue(name, limited, messages=1)
            scene.wear(name, 7)
            scene.rmqha(f"queue dump {name} -o {scene.folder}/{name}")
            scene.rmqha(f"queue dump {name} -o {scene.folder}/next --dry-run", 1 * counts)
            if held:
                scene.client.channel.basic_get(name)
            scene.rmqha(f"queue {removal} {name} --yes")
            scene.queue(name, limited, messages=1)
            scene.rmqha(f"queue dump {name} -o {scene.folder}/next --dry-run", 1 * (counts and held))

    def test_retry_names_the_origin_that_is_full(self, scene):
        scene.queue("dead", bind=("amq.fanout", ""))
        for name, limit, overflow in (("strict", 1, "reject-publish"), ("roomy", 9, "reject-publish"), ("lossy", 1, "drop-head")):
            scene.queue(name, {"x-dead-letter-exchange": "amq.fanout", "x-max-length": limit, "x-overflow": overflow}, messages=1)
            scene.kill(name)
            scene.client.publish("", name, b"new", {})
        scene.holds({"dead": 3})
        said = scene.rmqha("queue retry dead --where origin!=lossy", 3)
        assert 'Queue "strict" refuses messages' in said
        assert "--accept" not in said
        scene.holds({"dead": 2})
        said = scene.rmqha("queue retry dead --window 1", 3) + scene.rmqha("queue retry dead", 3)
        assert re.search(r'(?s)"lossy" is full.*--accept max-length', said)
        assert said.count('Queue "strict" refuses messages') == 2
        scene.holds({"dead": 2, "strict": 1, "roomy": 2, "lossy": 1})

    def test_a_refused_deletion_says_that_the_saved_messages_are_only_in_the_file(self, scene):
        scene.queue("q", QUORUM, messages=3)
        sent = 3
        deleting = scene.start(f"queue delete q --yes --save {scene.folder}/file")
        while deleting.poll() is None:
            scene.client.publish("", "q", b"%d" % sent, {})
            sent += 1
        said = deleting.err
        assert re.search("not deleted: .* has the only copy of", said)
        scene.rmqha(re.search(r"`rmqha (.*?)`", said)[1].replace("--context admin", ""))
        assert sorted(scene.numbers("q")) == list(range(sent))


class TestMoving:
    def test_a_retry_queue_dead_letters_moved_messages_by_their_key(self, scene):
        scene.queue("orders", bind=("amq.topic", "order.*"))
        scene.queue("parked", bind=("amq.fanout", ""))
        scene.queue("retry", {"x-message-ttl": 1, "x-dead-letter-exchange": "amq.topic"})
        scene.client.publish("amq.fanout", "order.new", b"x", {})
        scene.client.publish("amq.fanout", "unbound", b"y", {})
        assert "--accept message-ttl" in scene.rmqha("queue move parked retry --window 1", 3)
        scene.holds({"orders": 1, "parked": 1})

    def test_a_byte_limit_ends_the_move_before_the_target_drops(self, scene):
        scene.queue("from", messages=10)
        scene.queue("to", {"x-max-length-bytes": 4})
        assert "is full" in scene.rmqha("queue move from to", 3)
        scene.holds({"from": 6, "to": 4})

    def test_reading_leaves_an_auto_delete_queue_alive(self, scene):
        scene.queue("from", messages=300, auto_delete=True)
        scene.queue("to", auto_delete=True)
        assert scene.rmqha("consume from --peek").out.split() == [str(number) for number in range(300)]
        scene.holds({"from": 300})
        scene.rmqha("queue copy from to -c 10")
        scene.holds({"from": 300, "to": 10})
        scene.rmqha("queue move from to -c 10", context=scene.user("app"))
        scene.holds({"from": 290, "to": 20})
        assert ", verified" in scene.rmqha("queue move from to --verify")
        scene.holds({"from": 0, "to": 310})

    def test_looking_does_not_use_up_a_delivery_limit(self, scene):
        scene.queue("from", dict(QUORUM, **{"x-delivery-limit": 2}), messages=20)
        scene.queue("to")
        code = int(scene.counts_returns)
        for _ in range(3):
            scene.rmqha("queue copy from to", code)
            scene.rmqha("consume from --peek -c 20", code)
            scene.holds({"from": 20})

    def test_a_user_who_cannot_see_the_delivery_limit_does_not_use_it_up(self, scene):
        scene.queue("from", dict(QUORUM, **{"x-delivery-limit": 2}), messages=20)
        scene.queue("to")
        user = scene.user("app")
        for code in (0, 0, int(scene.counts_returns)):
            scene.rmqha("queue copy from to --accept unreadable-messages", code, user)  # it cannot count those
            scene.holds({"from": 20})

    def test_a_full_target_gets_no_more_than_it_accepts(self, scene):
        scene.queue("from", dict(QUORUM, **{"x-delivery-limit": 2}), messages=100)
        scene.queue("dead", bind=("amq.fanout", ""))
        scene.queue("to", {"x-max-length": 10, "x-overflow": "reject-publish-dlx", "x-dead-letter-exchange": "amq.fanout"})
        for _ in range(3):
            assert "90 messages not moved" in scene.rmqha("queue move from to --window 4 --deadline 50s", 3)
            scene.holds({"from": 90, "to": 10, "dead": 0})
        assert not any(method.redelivered for method, _, _ in scene.client.take("from"))

    def test_a_user_who_may_only_read_and_write_keeps_the_key_and_makes_no_copy(self, scene):
        scene.queue("from", bind=("amq.topic", "#"))
        scene.queue("to")
        scene.queue("other")
        for context in (scene.user("app"), scene.user("watcher", "management")):
            for key in ("order.new", "other"):
                scene.client.publish("amq.topic", key, b"x", {"app-id": "a"})
            assert "--accept exchange" in scene.rmqha("queue move from to", 3, context).flat
            scene.holds({"from": 2, "to": 0})
            said = scene.rmqha("queue move from to --verify --accept exchange", context=context)
            assert "rewritten to the name of the target queue: 1 message" in said
            assert ", verified" in said
            scene.holds({"from": 0, "to": 2, "other": 0})
            assert [scene.first("to"), scene.first("to")] == [(key, {"app-id": b"\1a"}, b"x") for key in ("order.new", "to")]

    def test_a_target_whose_limits_cannot_be_seen_is_watched(self, scene):
        scene.queue("from", messages=100)
        scene.queue("to", {"x-max-length": 10})
        assert "holds fewer messages" in scene.rmqha("queue move from to", 3, scene.user("app"))
        scene.holds({"from": 100})

    def test_envelopes_keep_types(self, scene):
        scene.queue("from")
        scene.queue("to")
        properties = dict(EVERY_PROPERTY, headers=dict(wire.EVERY_TYPE, **{"": 1}))
        scene.client.publish("", "from", b"x", properties)
        envelope = json.loads(scene.rmqha("consume from -c 1 --format ndjson").out)
        assert envelope["headers"]["int32"] == 3
        scene.rmqha("publish --ndjson --no-ids", stdin=json.dumps(dict(envelope, routing_key="to")))
        assert scene.first("to")[1] == wire.Properties(properties).fields()

    def test_marks_of_amqp_1_0_are_named(self, scene):
        scene.queue("from")
        scene.queue("to")
        scene.client.publish("", "from", b"x", {"type": "amqp-1.0"})
        assert "--accept amqp-1.0" in scene.rmqha("queue move from to --verify", 3).flat
        assert "verified except for AMQP 1.0 fields" in scene.rmqha("queue move from to --verify --accept amqp-1.0")

    def test_a_context_keeps_its_own_password(self, scene):
        scene.queue("from", messages=1)
        scene.queue("to")
        source, target = scene.user("source"), scene.user("target")
        scene.rmqha(f"--password-file {scene.folder / source} queue move from to --to-context {target}", context=source)
        scene.holds({"to": 1})

    def test_another_name_for_the_cluster_is_no_other_cluster(self, scene):
        scene.queue("q", messages=3)
        scene.context("alias", host="localhost")
        for option in ("--dry-run", "-c 5"):
            assert "the same queue" in scene.rmqha(f"queue copy q --to-context alias {option}", 64)

    def test_a_dead_letter_that_came_by_cc_returns_to_its_own_queue(self, scene):
        scene.queue("dead", bind=("amq.fanout", ""))
        scene.queue("billing", bind=("amq.direct", "bill"))
        scene.queue("audit", {"x-dead-letter-exchange": "amq.fanout"}, bind=("amq.direct", "audit"))
        for header in ("CC", "BCC", None):  # the last one dies again, after it came through the relay
            if header:
                scene.client.publish("amq.direct", "bill", b"x", {"headers": {header: ["audit"]}})
                scene.first("billing")
            scene.kill("audit")
            scene.holds({"dead": 1})
            scene.rmqha("queue move dead --to-origin")
            scene.holds({"billing": 0, "audit": 1, "dead": 0})
            if header == "CC":
                assert scene.first("audit")[0] == "bill"
        scene.rmqha("queue delete audit --yes --accept route")
        assert scene.relays() == []

    def test_dead_letters_do_not_push_messages_out_of_a_full_origin(self, scene):
        scene.queue("dead", bind=("amq.fanout", ""))
        scene.queue("work", {"x-dead-letter-exchange": "amq.fanout", "x-max-length": 5}, bind=("amq.direct", "job"))
        for number in range(8):
            scene.client.publish("amq.direct", "job", str(number).encode(), {})
            scene.kill("work")
        scene.holds({"dead": 8})
        assert "--accept max-length" in scene.rmqha("queue move dead --to-origin", 3)
        scene.holds({"work": 5, "dead": 3})
        assert [body for _, _, body in scene.client.take("work")] == [b"0", b"1", b"2", b"3", b"4"]

    def test_a_dead_letter_whose_binding_is_gone_returns_to_its_own_queue(self, scene):
        scene.queue("dead", bind=("amq.fanout", ""))
        scene.queue("work", {"x-dead-letter-exchange": "amq.fanout"}, bind=("amq.direct", "job"))
        scene.client.publish("amq.direct", "job", b"x", {})
        scene.kill("work")
        scene.holds({"dead": 1})
        scene.client.channel.queue_unbind("work", "amq.direct", "job")
        scene.queue("sibling", bind=("amq.direct", "job"))
        scene.rmqha("queue move dead --to-origin")
        scene.holds({"work": 1, "sibling": 0, "dead": 0})

    def test_a_message_at_its_delivery_limit_is_not_lost_by_verifying_or_copying(self, scene):
        scene.queue("worn", dict(QUORUM, **{"x-delivery-limit": 10}), messages=1)
        scene.queue("from", messages=2)
        scene.queue("copies")
        scene.wear("worn", 10)
        counts = scene.counts_returns
        scene.rmqha("queue move from worn --verify", 3 * counts)
        scene.holds({"worn": 3})
        assert ("has published it again" in scene.rmqha("queue copy worn copies")) == counts
        scene.holds({"copies": 3, "worn": 3})

    def test_verifying_does_not_use_up_a_delivery_limit_that_the_user_cannot_see(self, scene):
        scene.queue("from", messages=5)
        scene.queue("to", dict(QUORUM, **{"x-delivery-limit": 0}))
        said = scene.rmqha("queue move from to --verify", 3 * scene.counts_returns, scene.user("app"))
        assert ("is not verified" in said) == (scene.counts_returns)
        scene.holds({"from": 0, "to": 5})

    def test_a_target_that_does_not_deliver_is_not_said_to_have_lost_its_messages(self, scene):
        scene.queue("from", messages=5)
        scene.queue("to", QUORUM)
        scene.queue("no")
        consume = b"\0\x3c\0\x14\0\0\2"  # basic.consume, up to a queue name of two letters
        proxy = Proxy(scene.cluster.port, lambda stream: (
            piece.replace(consume + b"to", consume + b"no") for piece in as_it_comes(stream)))
        try:
            said = scene.rmqha(f"--node 127.0.0.1:{proxy.port},management={scene.cluster.management_port} "
                               "queue move from to --verify", 3)
        finally:
            proxy.stop()
        assert 'queue "to" is not verified: it did not deliver' in said
        scene.holds({"from": 0, "to": 5})

    def test_messages_that_a_worker_holds_are_named_and_keep_their_queue(self, scene):
        scene.queue("from", messages=3)
        scene.queue("to")
        scene.client.channel.basic_get("from")
        assert "1 unacknowledged message" in scene.rmqha("queue move from to", 3)
        assert "1 unacknowledged message" in scene.rmqha("queue delete from --if-empty --yes", 65)
        scene.holds({"from": 0, "to": 2})

    def test_a_single_active_consumer_is_named(self, scene):
        scene.queue("from", {"x-single-active-consumer": True}, messages=5)
        scene.queue("to")
        scene.client.subscribe("from", 1)
        scene.holds({"from": 4})
        assert "single active consumer" in scene.rmqha("queue copy from to", 3)

    def test_a_move_ends_though_messages_keep_coming(self, scene):
        scene.queue("from", messages=20)
        scene.queue("to", {"x-message-ttl": 0, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "from"})
        moved = scene.rmqha("queue move from to --window 1 --accept dead-letter-cycle --format json", (0, 3))
        assert json.loads(moved.out)["moved"] == 20

    def test_a_second_run_removes_what_a_killed_one_left(self, scene):
        scene.queue("from", bind=("amq.direct", "key"))
        scene.queue("to")
        scene.client.publish("amq.direct", "key", b"1", {})
        moving = scene.start("queue move from to --follow --accept temporary-exchange")
        scene.holds({"to": 1, "from": 0})
        moving.kill()
        moving.wait()
        assert [line for line in scene.relays() if " exchanges " in line]
        scene.rmqha("queue move from to --accept temporary-exchange")
        assert scene.relays() == []

    def test_a_source_that_is_deleted_is_called_so(self, scene):
        scene.queue("from", messages=500)
        scene.queue("to")
        moving = scene.start("queue move from to --rate 5 --window 10")
        wait_until("a message is moved", lambda: scene.client.ready("to"))
        scene.client.channel.queue_delete("from")
        errors = moving.finish(ANY).err
        assert "no such queue" in errors
        assert "consumer_timeout" not in errors


@pytest.mark.parametrize("line", ["queue move far near", "consume far --count 20"])
def test_late_acknowledgements_are_awaited_or_reported(cluster, scene, cleanup, line):
    """Acknowledgements reach a classic queue on another node through its delegates, which stand still here."""
    scene.queue("near")
    cluster.api("PUT", f"queues/{scene.vhost.path}/far", {"durable": True, "node": cluster.nodes[1]["name"]})
    for _ in range(20):
        scene.client.publish("", "far", b"x", {})
    each = "[sys:%s(Pid) || {_, Pid, _, _} <- supervisor:which_children(delegate_sup)], ok."
    cleanup.callback(cluster.ctl, "rabbitmqctl", "eval", each % "resume", node=2)
    cluster.ctl("rabbitmqctl", "eval", each % "suspend", node=2)
    said = scene.vhost.rmqha(line, "--strategy", "in_order", exits=(0, 3)).flat
    assert "up to 20" in said
