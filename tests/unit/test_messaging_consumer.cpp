#include "base/fd.hpp"
#include "base/stop.hpp"
#include "messaging/consumer.hpp"
#include "support/catch.hpp"
#include "support/fake_cluster.hpp"

#include <unistd.h>

#include <algorithm>
#include <utility>

using namespace rmqha;
using namespace std::chrono_literals;
using test::FakeChannel;
using test::FakeCluster;

namespace {

amqp::Failure lost()
{
    return {amqp::FailureKind::lost, "connection reset by the peer"};
}

/// Consumes "orders" over a fake cluster into memory.
struct Run {
    FakeCluster cluster;
    messaging::ConsumeOptions options{.queue = "orders", .return_time = 0ms, .retry_delay = 1ms};
    std::vector<std::string> taken;
    std::vector<std::string> notes;
    std::function<bool()> flush = [] { return true; };
    messaging::ConsumeSummary summary;

    Run() { cluster.broker->clock = &cluster.clock; }

    void consume(messaging::Outcome outcome = messaging::Outcome::acknowledge)
    {
        messaging::SinkHandler handler(
            {.take = [this](amqp::Delivery const& delivery) { taken.push_back(delivery.body); },
             .flush = [this] { return flush(); }},
            outcome, cluster.clock);
        messaging::Consumer consumer(
            cluster.connector(), options, [this](std::string const& text) { notes.push_back(text); }, cluster.stop,
            cluster.clock);
        auto const tell = [&] { summary = consumer.summary(); };
        try {
            consumer.run(handler);
        } catch (...) {
            tell();
            throw;
        }
        tell();
    }

    /// Delivers `count` messages, numbered on over all subscriptions, whenever a subscription begins.
    void deliver_on_subscription(int count)
    {
        cluster.broker->on_call = [=, next = 0](FakeChannel& channel, std::string const& what) mutable {
            if (what.starts_with("consume")) {
                for (int i = 1; i <= count; ++i) {
                    channel.deliver(static_cast<std::uint64_t>(i), std::to_string(++next));
                }
            }
        };
    }

    std::uint64_t last_acknowledged() const
    {
        auto const& acknowledged = cluster.broker->acknowledged;
        return acknowledged.empty() ? 0 : acknowledged.back().tag;
    }

    long called(std::string const& what) const
    {
        auto const& calls = cluster.broker->calls;
        return std::count(calls.begin(), calls.end(), what);
    }
};

using Bodies = std::vector<std::string>;

} // namespace

TEST_CASE("consuming ends at the count; no more is asked for, taken or acknowledged")
{
    Run run;
    run.options.count = 3;
    run.deliver_on_subscription(5);
    run.consume();
    CHECK(run.taken == Bodies{"1", "2", "3"});
    CHECK(run.summary.received == 3);
    CHECK(run.summary.acknowledged == 3);
    CHECK(run.called("prefetch 3") == 1);
    CHECK(run.last_acknowledged() == 3);
    CHECK(run.cluster.broker->closed_in_order == 1);
}

TEST_CASE("messages that come together with the answer to the subscription are not waited for")
{
    Run run;
    run.options.count = 2;
    run.options.idle_timeout = 1min;
    run.cluster.broker->tells_with_consume_ok = true;
    run.deliver_on_subscription(2);
    run.cluster.broker->on_idle = [](FakeChannel&) { FAIL_CHECK("it waits"); };
    run.consume();
    CHECK(run.taken == Bodies{"1", "2"});
}

TEST_CASE("once all that is wanted has come the subscription ends, before the acknowledgement calls for more")
{
    Run run;
    run.options.count = 2;
    run.deliver_on_subscription(2);
    run.cluster.broker->on_call = [&, deliver = run.cluster.broker->on_call](FakeChannel& channel, auto const& what) {
        deliver(channel, what);
        if (what == "cancel fake") {
            CHECK(run.cluster.broker->acknowledged.empty());
        }
    };
    run.consume();
    CHECK(run.called("cancel fake") == 1);
    CHECK(run.last_acknowledged() == 2);
}

TEST_CASE("what is peeked at is not acknowledged, and counts")
{
    Run run;
    run.options.count = 2;
    run.options.prefetch = 0;
    run.deliver_on_subscription(3);
    run.consume(messaging::Outcome::keep);
    CHECK(run.taken == Bodies{"1", "2"});
    CHECK(run.called("prefetch 2") == 1);
    CHECK(run.summary.received == 2);
    CHECK(run.cluster.broker->acknowledged.empty());
    CHECK(run.cluster.broker->rejected.empty());
    CHECK(run.cluster.broker->closed_in_order == 1);
}

TEST_CASE("a queue is looked at as a whole, also when it has more than one subscription is sent")
{
    Run run;
    run.options.prefetch = 0;
    run.options.idle_timeout = 20ms;
    run.cluster.broker->on_call = [&, tag = std::uint64_t{0}](FakeChannel& channel, std::string const& what) mutable {
        if (what != "consume orders") {
            return;
        }
        for (int left = run.called(what) == 1 ? 65535 : 5; left > 0; --left) {
            channel.deliver(++tag, "x");
        }
    };
    run.consume(messaging::Outcome::keep);
    CHECK(run.taken.size() == 65540);
    CHECK(run.called("prefetch 0") == 0); // to a quorum queue that is 2,000
    CHECK(run.called("prefetch 65535") == 2);
    CHECK(run.called("declare orders") == 0); // the broker was told nothing that could get lost
}

TEST_CASE("a stream that is looked at is not taken for an empty queue")
{
    Run run;
    run.options.prefetch = 0;
    run.options.idle_timeout = 20ms;
    bool const stream = GENERATE(true, false);
    run.cluster.broker->on_call = [&](FakeChannel&, std::string const& what) {
        if (stream && what == "consume orders" && run.called("prefetch 0") == 1) {
            throw amqp::failure_of_close(
                true, 406,
                "PRECONDITION_FAILED - consumer prefetch count is not set for 'queue 'orders' in vhost '/''");
        }
    };
    if (stream) {
        CHECK_THROWS_WITH(run.consume(), Catch::Contains("prefetch count is not set"));
    } else {
        run.consume();
    }
    CHECK(run.called("prefetch 0") == 1);
}

TEST_CASE("the queue is asked something behind the last acknowledgement, which the end could else overtake")
{
    Run run;
    run.options.count = 1;
    bool const gone = GENERATE(false, true);
    run.cluster.broker->on_call = [&](FakeChannel& channel, std::string const& what) {
        if (what == "consume orders") {
            channel.deliver(1, "x");
        } else if (what == "declare orders") {
            CHECK(run.last_acknowledged() == 1);
            CHECK(run.cluster.broker->closed_in_order == 0);
            if (gone) {
                throw amqp::failure_of_close(true, 404, "NOT_FOUND - no queue 'orders' in vhost '/'");
            }
        }
    };
    run.consume();
    CHECK(run.called("declare orders") == 1);
    CHECK(run.cluster.broker->closed_in_order == 1);
}

TEST_CASE("a sink that does not take all at once is waited for, and then its messages are acknowledged")
{
    Run run;
    run.options.count = 2;
    run.deliver_on_subscription(2);
    base::Stop room; // its descriptor is readable once asked for
    std::size_t left = 0;
    run.cluster.broker->on_idle = [&](FakeChannel&) {
        CHECK(run.cluster.broker->acknowledged.empty());
        room.request();
    };
    messaging::SinkHandler handler({.take =
                                        [&](auto const& delivery) {
                                            run.taken.push_back(delivery.body);
                                            left += 5;
                                        },
                                    .flush =
                                        [&] {
                                            left = room.requested() ? 0 : left;
                                            return true;
                                        },
                                    .unwritten = [&] { return left; },
                                    .room = [&] { return pollfd{.fd = room.fd(), .events = POLLIN, .revents = 0}; }},
                                   messaging::Outcome::acknowledge, run.cluster.clock);
    messaging::Consumer consumer(
        run.cluster.connector(), run.options, [](auto const&) {}, run.cluster.stop, run.cluster.clock);
    consumer.run(handler);
    CHECK(run.taken == Bodies{"1", "2"});
    CHECK(run.last_acknowledged() == 2);
}

TEST_CASE("a count of nothing asks for nothing")
{
    Run run;
    run.options.count = 0;
    run.consume();
    CHECK(run.cluster.broker->connections == 0);
}

TEST_CASE("messages are acknowledged only after the sink has them safe")
{
    Run run;
    run.options.count = 4;
    run.deliver_on_subscription(4);
    bool flushed = false;
    run.flush = [&] {
        CHECK(run.taken.size() == 4);
        CHECK(run.cluster.broker->acknowledged.empty());
        flushed = true;
        return true;
    };
    run.consume();
    CHECK(flushed);
    REQUIRE(run.cluster.broker->acknowledged.size() == 1);
    CHECK(run.cluster.broker->acknowledged[0].multiple);
    CHECK(run.last_acknowledged() == 4);
}

TEST_CASE("a sink that wants no more ends it, and what it may not have is not acknowledged")
{
    Run run;
    run.deliver_on_subscription(4);
    run.flush = [] { return false; };
    run.consume();
    CHECK(run.cluster.broker->acknowledged.empty());
    CHECK(run.summary.received == 0);
    CHECK(run.cluster.broker->closed_in_order == 1);
}

TEST_CASE("a sink that fails ends it with its error, nothing acknowledged")
{
    Run run;
    run.deliver_on_subscription(4);
    run.flush = []() -> bool { throw base::Error(base::ExitCode::unavailable, "disk full"); };
    CHECK_THROWS_WITH(run.consume(), "disk full");
    CHECK(run.cluster.broker->acknowledged.empty());
    CHECK(run.cluster.broker->closed_in_order == 1);
}

TEST_CASE("consuming ends when nothing came for the idle time")
{
    Run run;
    run.options.idle_timeout = 20ms;
    run.deliver_on_subscription(2);
    run.consume();
    CHECK(run.taken == Bodies{"1", "2"});
    CHECK(run.summary.acknowledged == 2);
}

TEST_CASE("a queue is not taken for empty while the broker may keep what a lost connection held")
{
    Run run;
    run.options.idle_timeout = 10ms;
    run.options.return_time = 1min;
    run.cluster.broker->on_call = [](FakeChannel& channel, std::string const& what) {
        if (what == "consume orders" && channel.number() == 1) {
            channel.deliver(1, "a");
        }
    };
    run.cluster.broker->on_idle = [&, idle = 0](FakeChannel& channel) mutable {
        if (channel.number() == 1) {
            channel.lose(lost());
        } else if (!run.notes.empty() && ++idle == 1) { // idle for long enough, were it not for the loss
            channel.deliver(1, "b", true);
            run.cluster.stop.request();
        }
    };
    CHECK_THROWS_AS(run.consume(), base::Interrupted);
    CHECK_THAT(run.notes.at(0), Catch::StartsWith("waiting up to "));
    CHECK(run.taken == Bodies{"a", "b"});
}

TEST_CASE("messages of a lost connection that do not come again are told, unless others may have them")
{
    Run run;
    run.options.idle_timeout = 10ms;
    run.options.return_time = 20ms;
    run.flush = [] { return true; };
    run.cluster.broker->consumers = GENERATE(1U, 2U);
    run.cluster.broker->on_call = [](FakeChannel& channel, std::string const& what) {
        if (what == "consume orders" && channel.number() == 1) {
            channel.deliver(1, "a");
            channel.lose(lost());
        }
    };
    run.consume();
    CHECK(run.summary.missing == (run.cluster.broker->consumers == 1 ? 1U : 0U));
}

TEST_CASE("time spent reconnecting is not idle time: the queue gets its chance to speak")
{
    Run run;
    run.options.idle_timeout = 300ms;
    run.cluster.on_dial = [&](config::Node const&) -> std::optional<amqp::Failure> {
        run.cluster.clock.advance(350ms); // a slow login
        return std::nullopt;
    };
    bool delivered = false;
    run.cluster.broker->on_idle = [&](FakeChannel& channel) {
        if (channel.number() == 1) {
            channel.lose(lost());
        } else if (!std::exchange(delivered, true)) {
            channel.deliver(1, "late");
        }
    };
    run.consume();
    CHECK(run.taken == Bodies{"late"});
}

TEST_CASE("the broker's own redeliveries are counted")
{
    Run run;
    run.options.count = 3;
    run.cluster.broker->on_call = [](FakeChannel& channel, std::string const& what) {
        if (what == "consume orders") {
            channel.deliver(1, "a", true);
            channel.deliver(2, "b");
            channel.deliver(3, "c", true);
        }
    };
    run.consume();
    CHECK(run.summary.redelivered == 2);
}

TEST_CASE("a subscription the broker ends is made again; what came before it is not lost")
{
    Run run;
    run.options.count = 4;
    run.cluster.broker->on_call = [tag = std::uint64_t{0}](FakeChannel& channel, std::string const& what) mutable {
        if (what == "consume orders") {
            channel.deliver(++tag, "x");
            channel.deliver(++tag, "y");
            channel.end_consumer();
        }
    };
    run.consume();
    CHECK(run.taken == Bodies{"x", "y", "x", "y"});
    CHECK(run.called("consume orders") == 2);
    CHECK(run.summary.cancelled >= 1);
    CHECK_THAT(run.notes.at(0), Catch::Contains("\"orders\""));
    CHECK(run.cluster.broker->connections == 1);
    CHECK(run.last_acknowledged() == 4);
}

TEST_CASE("a subscription to a queue that is gone ends with the broker's reason")
{
    Run run;
    run.cluster.broker->on_call = [](FakeChannel&, std::string const& what) {
        if (what == "consume orders") {
            throw amqp::failure_of_close(true, 404, "NOT_FOUND - no queue 'orders' in vhost '/'");
        }
    };
    try {
        run.consume();
        FAIL_CHECK("no error");
    } catch (base::Error const& error) {
        CHECK(error.code() == base::ExitCode::data);
        CHECK_THAT(error.what(), Catch::Contains("no queue 'orders'"));
    }
}

TEST_CASE("a queue from which nothing comes is asked for, and that it is gone ends the wait")
{
    Run run;
    run.options.look_after = 10ms;
    run.options.deadline = run.cluster.clock.now() + 1min;
    run.deliver_on_subscription(1);
    run.cluster.broker->on_call = [&, deliver = run.cluster.broker->on_call](FakeChannel& channel, auto const& what) {
        deliver(channel, what);
        if (run.called("ask for orders") == 3) {
            channel.close_channel(404, "NOT_FOUND - no queue 'orders' in vhost '/'");
        }
    };
    CHECK_THROWS_WITH(run.consume(), Catch::Contains("no queue 'orders'"));
    CHECK(run.taken == Bodies{"1"});
    CHECK(run.called("reopen") == 0);
}

TEST_CASE("messages that nobody consumes show that the subscription went with an earlier queue")
{
    Run run;
    run.options.look_after = 10ms;
    run.options.count = 2;
    run.options.deadline = run.cluster.clock.now() + 1min;
    auto& broker = *run.cluster.broker;
    bool const received = GENERATE(true, false); // else an answer has told that it is no stream
    broker.on_call = [&](FakeChannel& channel, std::string const& what) {
        if (what == "consume orders" && run.called("reopen") > 0) {
            channel.deliver(1, "new");
            channel.deliver(2, "newer");
        } else if (what == "consume orders" && received) {
            channel.deliver(1, "old");
        } else if (what == "ask for orders" && run.called(what) == 2) {
            broker.consumers = 0;
            broker.messages = 2;
        }
    };
    run.consume();
    CHECK(run.taken == (received ? Bodies{"old", "new"} : Bodies{"new", "newer"}));
    CHECK(run.called("reopen") == 1);
    CHECK_THAT(run.notes.at(0), Catch::Contains("deleted and declared again"));
}

TEST_CASE("a stream, and a quorum queue that cannot tell, have no consumers to show; their subscription stays")
{
    Run run;
    run.options.look_after = 10ms;
    auto& broker = *run.cluster.broker;
    bool const stream = GENERATE(true, false);
    broker.consumers = 0;
    broker.messages = stream ? 5 : 0;
    broker.on_call = [&](FakeChannel& channel, std::string const& what) {
        if (what == "consume orders") {
            channel.deliver(1, "x", false,
                            stream ? amqp::Table{{"x-stream-offset", {std::int64_t{5}}}} : amqp::Table{});
        } else if (what == "ask for orders" && run.called(what) == 3) {
            run.cluster.stop.request(2);
        }
    };
    CHECK_THROWS_AS(run.consume(), base::Interrupted);
    CHECK(run.called("consume orders") == 1);
    CHECK(run.notes.empty());
}

TEST_CASE("that the queue answers is no message: it ends when idle all the same")
{
    Run run;
    run.options.look_after = 10ms;
    run.options.idle_timeout = 100ms;
    run.options.deadline = run.cluster.clock.now() + 1min;
    run.deliver_on_subscription(1);
    run.consume();
    CHECK(run.taken == Bodies{"1"});
}

TEST_CASE("a queue that does not answer is not taken for an empty one")
{
    Run run;
    run.options.idle_timeout = 20ms;
    bool const returns = GENERATE(true, false);
    run.cluster.broker->on_call = [=](FakeChannel& channel, std::string const& what) {
        bool const first = channel.number() == 1;
        if (what == "consume orders" && (first || returns)) {
            channel.deliver(1, first ? "1" : "2");
        } else if (what == "consume orders" || (what == "cancel fake" && first)) {
            throw amqp::Failure(amqp::FailureKind::timed_out, "no answer in time");
        }
    };
    if (returns) {
        run.consume();
        CHECK(run.taken == Bodies{"1", "2"});
        return;
    }
    try {
        run.consume();
        FAIL_CHECK("no error");
    } catch (base::Error const& error) {
        CHECK(error.code() == base::ExitCode::timeout);
        CHECK_THAT(error.hint().text(), Catch::Contains("no leader"));
    }
}

TEST_CASE("what comes while an idle subscription ends, or was held up until then, is not left behind")
{
    Run run;
    run.options.idle_timeout = 20ms;
    bool const held_up = GENERATE(true, false);
    run.cluster.broker->on_idle = [&](FakeChannel& channel) {
        if (run.taken.empty()) {
            run.cluster.clock.advance(1ms);
            channel.deliver(1, "1");
        }
    };
    run.cluster.broker->on_call = [&](FakeChannel& channel, std::string const& what) {
        if (what == (held_up ? "consume orders" : "cancel fake") && run.called("cancel fake") == 1) {
            channel.deliver(2, "2");
        } else if (what == "cancel fake" && run.called(what) == 1) {
            run.cluster.clock.advance(1s);
        }
    };
    run.consume();
    CHECK(run.taken == Bodies{"1", "2"});
}

TEST_CASE("what comes while an idle subscription ends is taken also when the queue ends with it")
{
    Run run;
    run.options.idle_timeout = 20ms;
    run.cluster.broker->on_call = [&](FakeChannel& channel, std::string const& what) {
        if (what == "cancel fake") {
            channel.deliver(1, "late");
        } else if (what == "consume orders" && run.called(what) == 2) {
            throw amqp::failure_of_close(true, 404, "NOT_FOUND - no queue 'orders' in vhost '/'");
        }
    };
    CHECK_THROWS_WITH(run.consume(), Catch::Contains("no queue 'orders'"));
    CHECK(run.taken == Bodies{"late"});
    CHECK(run.last_acknowledged() == 1);
}

TEST_CASE("a queue whose node is down is asked for again on a fresh channel")
{
    Run run;
    run.options.count = 1;
    run.cluster.broker->on_call = [refused = 0](FakeChannel& channel, std::string const& what) mutable {
        if (what.starts_with("consume orders") && refused++ < 9) { // more often than connections are tried
            channel.close_channel(404,
                                  "NOT_FOUND - home node 'r1@h1' of durable queue 'orders' is down or inaccessible");
        } else if (what.starts_with("consume orders")) {
            channel.deliver(1, "x");
        }
    };
    run.consume();
    CHECK(run.taken == Bodies{"x"});
    CHECK(run.called("reopen") == 9);
    CHECK(run.notes.size() == 1);
}

TEST_CASE("a lost connection: what was not yet given to the sink is forgotten, and never acknowledged by its old tag")
{
    Run run;
    run.options.count = 3;
    run.cluster.broker->on_call = [](FakeChannel& channel, std::string const& what) {
        if (what != "consume orders") {
            return;
        }
        if (channel.number() == 1) {
            channel.deliver(1, "a");
            channel.deliver(2, "b");
            channel.lose(lost());
        } else {
            channel.deliver(1, "a", true);
            channel.deliver(2, "b", true);
            channel.deliver(3, "c");
        }
    };
    run.consume();
    CHECK(run.taken == Bodies{"a", "b", "c"});
    CHECK(run.summary.reconnects == 1);
    CHECK(run.summary.redelivered == 2);
    CHECK(run.cluster.broker->acknowledged.size() == 1);
    CHECK(run.last_acknowledged() == 3);
}

TEST_CASE("losing every connection without a message between ends with the reason")
{
    Run run;
    run.options.connection_attempts = 3;
    run.cluster.broker->on_idle = [](FakeChannel& channel) { channel.lose(lost()); };
    CHECK_THROWS_WITH(run.consume(), Catch::Contains("connection reset by the peer"));
    CHECK(run.summary.reconnects == 3);
}

TEST_CASE("a consumer's connection that is lost and cannot be made again is no reconnect")
{
    Run run;
    run.cluster.broker->on_idle = [&](FakeChannel& channel) {
        run.cluster.on_dial = [](config::Node const&) { return std::optional(lost()); };
        channel.lose(lost());
    };
    CHECK_THROWS_AS(run.consume(), base::Error);
    CHECK(run.summary.reconnects == 0);
}

TEST_CASE("a message between outages starts their count anew")
{
    Run run;
    run.options.connection_attempts = 1;
    run.options.count = 6;
    run.deliver_on_subscription(1);
    run.cluster.broker->on_idle = [](FakeChannel& channel) { channel.lose(lost()); };
    run.consume();
    CHECK(run.taken == Bodies{"1", "2", "3", "4", "5", "6"});
    CHECK(run.summary.reconnects == 5);
}

TEST_CASE("without acknowledgements nothing is acknowledged")
{
    Run run;
    run.options.auto_ack = true;
    run.options.idle_timeout = 20ms;
    run.deliver_on_subscription(3);
    run.consume();
    CHECK(run.taken == Bodies{"1", "2", "3"});
    CHECK(run.called("consume orders no_ack") == 1);
    CHECK(run.cluster.broker->acknowledged.empty());
    CHECK(run.summary.acknowledged == 0);
}

TEST_CASE("without acknowledgements a stop waits for what the broker has sent: it would be lost")
{
    Run run;
    run.options.auto_ack = true;
    run.cluster.broker->on_call = [tag = std::uint64_t{0}](FakeChannel& channel, std::string const& what) mutable {
        if (what.starts_with("consume") || what.starts_with("cancel")) {
            channel.deliver(++tag, what);
        }
    };
    run.cluster.broker->on_idle = [&](FakeChannel&) { run.cluster.stop.request(2); };
    CHECK_THROWS_AS(run.consume(), base::Interrupted);
    CHECK(run.taken == Bodies{"consume orders no_ack", "cancel fake"});
}

TEST_CASE("without acknowledgements a stop waits until what was taken is written out")
{
    Run run;
    run.options.auto_ack = true;
    run.deliver_on_subscription(2);
    base::Stop room; // its descriptor is readable once asked for
    std::size_t left = 0;
    run.cluster.broker->on_idle = [&](FakeChannel&) {
        if (run.cluster.stop.requested()) {
            room.request();
        }
        run.cluster.stop.request(2);
    };
    messaging::SinkHandler handler({.take = [&](auto const&) { left += 5; },
                                    .flush =
                                        [&] {
                                            left = room.requested() ? 0 : left;
                                            return true;
                                        },
                                    .unwritten = [&] { return left; },
                                    .room = [&] { return pollfd{.fd = room.fd(), .events = POLLIN, .revents = 0}; }},
                                   messaging::Outcome::acknowledge, run.cluster.clock);
    messaging::Consumer consumer(
        run.cluster.connector(), run.options, [](auto const&) {}, run.cluster.stop, run.cluster.clock);
    CHECK_THROWS_AS(consumer.run(handler), base::Interrupted);
    CHECK(left == 0);
    CHECK(consumer.summary().received == 2);
}

TEST_CASE("without acknowledgements what was taken is written out after a stop also while no node can be reached")
{
    Run run;
    run.options.auto_ack = true;
    run.deliver_on_subscription(1);
    run.cluster.broker->on_idle = [](FakeChannel& channel) { channel.lose(lost()); };
    run.cluster.on_dial = [&](config::Node const&) -> std::optional<amqp::Failure> {
        if (run.cluster.dialled.size() == 1) {
            return std::nullopt;
        }
        run.cluster.stop.request(2);
        return lost();
    };
    std::size_t left = 0;
    messaging::SinkHandler handler({.take = [&](auto const&) { left += 5; },
                                    .flush =
                                        [&] {
                                            left = run.cluster.stop.requested() ? 0 : left;
                                            return true;
                                        },
                                    .unwritten = [&] { return left; }},
                                   messaging::Outcome::acknowledge, run.cluster.clock);
    messaging::Consumer consumer(
        run.cluster.connector(), run.options, [&](auto const& text) { run.notes.push_back(text); }, run.cluster.stop,
        run.cluster.clock);
    CHECK_THROWS_AS(consumer.run(handler), base::Interrupted);
    CHECK(left == 0);
    CHECK(run.notes.empty());
}

TEST_CASE("without acknowledgements it is told when the output does not take all before the end")
{
    Run run;
    run.options.auto_ack = GENERATE(true, false);
    run.options.deadline = run.cluster.clock.now(); // so that the output has little time
    messaging::SinkHandler handler(
        {.take = [](auto const&) {}, .flush = [] { return true; }, .unwritten = [] { return std::size_t{5}; }},
        messaging::Outcome::acknowledge, run.cluster.clock);
    handler.take({.delivery_tag = 1, .body = "x"});
    run.cluster.stop.request(2);
    messaging::Consumer consumer(
        run.cluster.connector(), run.options, [&](auto const& text) { run.notes.push_back(text); }, run.cluster.stop,
        run.cluster.clock);
    CHECK_THROWS_AS(consumer.run(handler), base::Interrupted);
    CHECK(run.notes ==
          (run.options.auto_ack ? Bodies{"the last messages were lost: the output was too slow"} : Bodies{}));
}

TEST_CASE("it ends when the reader of what is written goes away, without a message to find out")
{
    Run run;
    run.deliver_on_subscription(1);
    int ends[2];
    REQUIRE(::pipe(ends) == 0);
    base::Fd reader(ends[0]);
    base::Fd const writer(ends[1]);
    run.cluster.broker->on_idle = [&](FakeChannel&) { reader.reset(); };
    messaging::SinkHandler handler(
        {.take = [&](auto const& delivery) { run.taken.push_back(delivery.body); },
         .flush = [] { return true; },
         .unwritten = [] { return std::size_t{0}; },
         .room = [&] { return pollfd{.fd = writer.get(), .events = POLLOUT, .revents = 0}; }},
        messaging::Outcome::acknowledge, run.cluster.clock);
    messaging::Consumer consumer(
        run.cluster.connector(), run.options, [](auto const&) {}, run.cluster.stop, run.cluster.clock);
    consumer.run(handler);
    CHECK(run.taken == Bodies{"1"});
    CHECK(run.last_acknowledged() == 1);
}

TEST_CASE("without acknowledgements a message that had arrived when the connection was lost is still taken")
{
    Run run;
    run.options.auto_ack = true;
    run.options.idle_timeout = 20ms;
    run.cluster.broker->on_call = [](FakeChannel& channel, std::string const& what) {
        if (what == "consume orders no_ack" && channel.number() == 1) {
            channel.deliver(1, "only once");
            channel.lose(lost());
        }
    };
    run.consume();
    CHECK(run.taken == Bodies{"only once"});
    CHECK(run.summary.received == 1);
    CHECK(run.summary.reconnects == 1);
}

TEST_CASE("with a count the broker may forget no more than is taken, whatever was asked for")
{
    Run run;
    run.options.auto_ack = true;
    run.options.count = 2;
    run.deliver_on_subscription(5);
    run.consume();
    CHECK(run.taken == Bodies{"1", "2"});
    CHECK(run.called("consume orders") == 1); // not no_ack: prefetch would not hold, and the surplus would be lost
    CHECK(run.last_acknowledged() == 2);
}

TEST_CASE("a stop ends the wait for messages; what was flushed stays acknowledged")
{
    Run run;
    run.deliver_on_subscription(2);
    run.cluster.broker->on_idle = [&](FakeChannel&) { run.cluster.stop.request(2); };
    CHECK_THROWS_AS(run.consume(), base::Interrupted);
    CHECK(run.summary.received == 2);
    CHECK(run.last_acknowledged() == 2);
    CHECK(run.cluster.broker->closed_in_order == 1);
}

TEST_CASE("an exclusive consumer is refused beside others, also when the broker tells of them late")
{
    Run run;
    run.options.exclusive = true;
    auto& broker = *run.cluster.broker;
    broker.consumers = 0; // as RabbitMQ says of a quorum queue that has not answered it for 250 ms
    broker.on_call = [&](FakeChannel&, std::string const& what) {
        if (what == "declare orders" && run.called(what) == 1) {
            run.cluster.clock.advance(250ms);
        } else if (what == "declare orders") {
            broker.consumers = 2;
        }
    };
    CHECK_THROWS_WITH(run.consume(), Catch::Contains("as it has 1 other consumer"));
    CHECK(run.called("declare orders") == 2);
}

TEST_CASE("a stream never tells of its consumers, and is not asked for them again and again")
{
    Run run;
    run.options.exclusive = true;
    run.options.count = 1;
    run.cluster.broker->consumers = 0;
    run.deliver_on_subscription(1);
    run.consume();
    CHECK(run.taken == Bodies{"1"});
}

TEST_CASE("an exclusive consumer waits until the broker has missed its lost connection")
{
    Run run;
    run.options.exclusive = true;
    run.options.count = 2;
    auto& broker = *run.cluster.broker;
    int refused = 0;
    broker.on_call = [&](FakeChannel& channel, std::string const& what) {
        bool const first = channel.number() == 1;
        if (what == "declare orders" && !first && run.called("consume orders exclusive") == 1) {
            broker.consumers = ++refused <= 5 ? 1 : 0; // more often than connections are tried
        } else if (what.starts_with("consume")) {
            broker.consumers = 1;
            channel.deliver(1, "1", !first);
            first ? channel.lose(lost()) : channel.deliver(2, "2");
        }
    };
    run.consume();
    CHECK(refused == 6);
    CHECK(run.taken.back() == "2");
    CHECK(std::ranges::count_if(run.notes, [](auto const& note) {
              return note.find("the lost connection may still hold the queue") != std::string::npos;
          }) == 1);
}

TEST_CASE("what reached an exclusive consumer that was not alone goes back, and is not acknowledged with what follows")
{
    Run run;
    run.options.exclusive = true;
    run.options.count = 2;
    auto& broker = *run.cluster.broker;
    // Another came between the look and the second subscription. The last is told in the end, and means nothing.
    std::vector<std::uint32_t> const told{1, 0, 2, 0, 1, 1};
    std::size_t looks = 0;
    int subscriptions = 0;
    broker.on_call = [&](FakeChannel& channel, std::string const& what) {
        if (what == "declare orders") {
            broker.consumers = told.at(looks++);
        } else if (what.starts_with("consume") && channel.number() == 1) {
            channel.lose(lost());
        } else if (what.starts_with("consume")) {
            bool const in_vain = ++subscriptions == 1;
            channel.deliver(1, in_vain ? "back" : "1");
            channel.deliver(2, in_vain ? "back" : "2");
        }
    };
    run.consume();
    CHECK(run.taken == Bodies{"1", "2"});
    CHECK(run.summary.acknowledged == 2);
}

TEST_CASE("a queue whose messages came from a stream is no stream")
{
    Run run;
    run.options.count = 2;
    auto& broker = *run.cluster.broker;
    broker.on_call = [&](FakeChannel& channel, std::string const& what) {
        if (!what.starts_with("consume")) {
            return;
        }
        if (channel.number() == 1) {
            channel.deliver(1, "1", false, {{"x-stream-offset", {std::int64_t{5}}}});
            channel.lose(lost());
        } else if (what.ends_with("offset")) {
            throw amqp::failure_of_close(
                true, 406, "PRECONDITION_FAILED - invalid arg 'x-stream-offset' for queue 'orders' in vhost '/'");
        } else {
            channel.deliver(1, "1", true, {{"x-stream-offset", {std::int64_t{5}}}});
            channel.deliver(2, "2");
        }
    };
    run.consume();
    CHECK(run.taken.back() == "2");
}

TEST_CASE("what a handler is at has its time when enough has come, and some seconds when its output has ended")
{
    struct Worker final : messaging::Handler {
        void take(amqp::Delivery&& delivery) override { tag = delivery.delivery_tag; }
        bool advance(std::span<pollfd const> /*waits*/, std::vector<messaging::Verdict>& verdicts) override
        {
            if (tag > 0 && reads) {
                verdicts.push_back({.tag = std::exchange(tag, 0)});
            }
            return reads || tag == 0;
        }
        void wind_down(base::TimePoint until) override { ends.push_back(until); }

        std::uint64_t tag = 0;
        bool reads = true;
        std::vector<base::TimePoint> ends;
    };
    Run run;
    run.options.count = 1;
    run.deliver_on_subscription(1);
    Worker worker;
    worker.reads = GENERATE(true, false);
    messaging::Consumer(
        run.cluster.connector(), run.options, [](auto const&) {}, run.cluster.stop, run.cluster.clock)
        .run(worker);
    REQUIRE_FALSE(worker.ends.empty());
    CHECK((worker.ends.front() == run.options.deadline) == worker.reads);
}
