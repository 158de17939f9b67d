#include "amqp/buffer.hpp"
#include "base/stop.hpp"
#include "bench/consumer.hpp"
#include "bench/producer.hpp"
#include "support/amqp_frames.hpp"
#include "support/catch.hpp"
#include "support/fake_channel.hpp"
#include "support/manual_clock.hpp"

using namespace rmqha;
using namespace std::chrono_literals;
namespace wire = test::wire;

namespace {

constexpr std::uint32_t k_frame_max = 4096;
constexpr auto k_all = std::uint64_t{1} << 40U;

/// A producer without a connection: what it writes is looked at and thrown away, and confirms are made up.
struct Publisher {
    explicit Publisher(bench::Publishing what) : publishing(std::move(what))
    {
        publishing.keys = {"jobs"};
        connect();
    }

    void connect()
    {
        test::FakeChannel channel(std::make_shared<test::FakeBroker>(), stop);
        producer.prepare(channel, k_frame_max, base::k_never);
        producer.begin();
    }
    /// Numbers of the messages written now.
    std::vector<std::uint64_t> write()
    {
        amqp::Buffer out;
        producer.write_frames(out);
        amqp::PublishFrames const frames({.exchange = publishing.exchange,
                                          .routing_key = publishing.keys.front(),
                                          .mandatory = publishing.mandatory,
                                          .properties = properties,
                                          .body = publishing.exchange},
                                         k_frame_max);
        auto const size = frames.size_of(100);
        CHECK(out.size() % size == 0);
        std::vector<std::uint64_t> numbers;
        for (std::size_t at = 0; at < out.size(); at += size) {
            bench::Stamp::Bytes bytes;
            std::copy_n(out.data().data() + at + size - 101, bytes.size(), bytes.data());
            numbers.push_back(bench::Stamp::decode(bytes, clock.now()).number);
        }
        return numbers;
    }
    void confirm(std::uint64_t tag, bool multiple = true) { producer.read_frames(wire::ack(tag, multiple)); }

    base::Stop const stop;
    bench::Publishing publishing;
    amqp::Properties properties;
    test::ManualClock clock;
    bench::Measures measures;
    bench::Producer producer{publishing, 7, clock, measures};
};

using Numbers = std::vector<std::uint64_t>;

} // namespace

TEST_CASE("a producer fills its window, and fills it again once half of it is free")
{
    Publisher one({.window = 4, .persistent = false});
    CHECK(one.write().empty()); // not told to yet
    one.producer.publish({}, base::k_never, k_all);
    CHECK(one.write() == Numbers{0, 1, 2, 3});
    CHECK(one.producer.due() == base::k_never);
    one.clock.advance(3ms);
    one.confirm(1);
    CHECK(one.write().empty());
    one.confirm(3, false);
    CHECK(one.producer.due() <= one.clock.now());
    CHECK(one.write() == Numbers{4, 5});
    CHECK(one.measures.counts.confirmed == 2);
    CHECK(one.measures.confirm.max() == 3ms);
    one.confirm(6);
    CHECK(one.measures.counts.confirmed == 6);
    CHECK(one.producer.unconfirmed() == 0);
}

TEST_CASE("with a rate, latency counts from when a message was due")
{
    Publisher one({.window = 10, .persistent = false});
    auto const begin = one.clock.now();
    one.producer.publish({{.to = 1000}, begin}, base::k_never, k_all);
    CHECK(one.write() == Numbers{0});
    CHECK(one.producer.due() == begin + 1ms);
    one.clock.advance(5ms); // nobody let it write
    CHECK(one.write() == Numbers{1, 2, 3, 4, 5});
    one.clock.advance(1ms);
    one.confirm(2);
    CHECK(one.measures.confirm.max() == 6ms);
    CHECK(one.measures.confirm.min() == 5ms);
    CHECK(one.measures.delay.max() == 4ms);
}

TEST_CASE("with a rate, what was due and could not be sent until the end counts with the time it waited")
{
    Publisher one({.window = 2, .persistent = false, .consumed = true});
    auto const begin = one.clock.now();
    one.producer.publish({{.to = 1000}, begin}, begin + 5ms, k_all);
    one.clock.advance(1ms);
    CHECK(one.write() == Numbers{0, 1});
    one.clock.advance(19ms); // the broker stands still
    one.producer.finish();
    CHECK(one.producer.finished());
    CHECK(one.measures.confirm.min() == 16ms);
    CHECK(one.measures.confirm.max() == 18ms);
    CHECK(one.measures.confirm.count() == 3);
    CHECK(one.measures.consume.count() == 3);
    CHECK(one.measures.counts.published == 2);
}

TEST_CASE("what a lost connection leaves unconfirmed is in doubt, and not sent again")
{
    Publisher one({.window = 4, .persistent = false});
    one.producer.publish({}, base::k_never, 6);
    CHECK(one.write() == Numbers{0, 1, 2, 3});
    one.confirm(2, false);
    one.clock.advance(300ms);
    one.producer.lost();
    one.connect();
    CHECK(one.write() == Numbers{4, 5});
    one.clock.advance(100ms);
    one.confirm(2);
    CHECK(one.producer.finished());
    CHECK(one.producer.in_doubt() == 3);
    auto const claim = one.producer.claim();
    CHECK(claim.count == 6);
    REQUIRE(claim.failed.size() == 2);
    CHECK((claim.failed[0].first == 0 && claim.failed[0].count == 1));
    CHECK((claim.failed[1].first == 2 && claim.failed[1].count == 2));
    CHECK(one.producer.silence().longest() == 400ms); // since the last confirm, not since the reconnect
}

TEST_CASE("nacked and returned messages are not the broker's")
{
    Publisher one({.window = 4, .persistent = false, .mandatory = true});
    one.producer.publish({}, base::k_never, 4);
    CHECK(one.write().size() == 4);
    auto const stamp = bench::Stamp{.producer = 7, .number = 2}.encode();
    one.producer.on_return({.body = std::string(stamp.data(), stamp.size())});
    one.producer.read_frames(wire::nack(1) + wire::ack(4, true));
    CHECK(one.measures.counts.nacked == 1);
    CHECK(one.measures.counts.returned == 1);
    CHECK(one.measures.counts.confirmed == 2);
    std::uint64_t failed = 0;
    for (auto const& range : one.producer.claim().failed) {
        failed += range.count;
    }
    CHECK(failed == 2);
}

TEST_CASE("a producer ends at its time, and is silent under an alarm")
{
    Publisher one({.window = 0, .persistent = false});
    one.producer.publish({}, one.clock.now() + 1s, k_all);
    CHECK(one.write().size() > 100);
    one.producer.on_blocked("memory");
    CHECK(one.write().empty());
    CHECK(one.producer.due() == base::k_never);
    one.producer.on_unblocked();
    CHECK_FALSE(one.write().empty());
    one.clock.advance(1s);
    CHECK(one.write().empty());
    CHECK(one.producer.finished());
}

namespace {

/// A consumer without a connection, of messages made up.
struct Reader {
    explicit Reader(bench::Consuming what) : consuming(what)
    {
        test::FakeChannel channel(std::make_shared<test::FakeBroker>(), stop);
        consumer.prepare(channel, k_frame_max, base::k_never);
    }

    void deliver(std::uint64_t tag, std::uint64_t number, std::uint16_t run = 3)
    {
        auto const stamp = bench::Stamp{.run = run, .number = number, .due = clock.now() - 5ms}.encode();
        std::string const body(stamp.data(), stamp.size());
        consumer.read_frames(wire::deliver(tag, false) + wire::header(body.size()) + wire::body(body));
    }
    std::string acknowledged()
    {
        amqp::Buffer out;
        consumer.write_frames(out);
        return {out.data().data(), out.size()};
    }

    base::Stop const stop;
    bench::Consuming const consuming;
    test::ManualClock clock;
    bench::Measures measures;
    bench::Arrivals arrivals{{}, 0};
    bench::Consumer consumer{consuming, "jobs", arrivals, clock, measures};
};

} // namespace

TEST_CASE("no more is taken and acknowledged than is wanted")
{
    std::atomic<std::uint64_t> wanted{2};
    Reader one({.run = 3, .ack_every = 1, .wanted = &wanted});
    one.consumer.begin();
    for (std::uint64_t tag = 1; tag <= 4; ++tag) {
        one.deliver(tag, tag);
    }
    one.consumer.finish();
    CHECK(one.measures.counts.consumed == 2);
    CHECK(one.acknowledged() == wire::method(60, 80, wire::u64(2) + wire::u8(1)));
}

TEST_CASE("a consumer counts, times and acknowledges what comes")
{
    Reader one({.run = 3, .ack_every = 2});
    one.deliver(1, 0); // before anybody looks
    CHECK(one.measures.counts.consumed == 0);
    one.consumer.begin();
    CHECK(one.measures.counts.consumed == 1);
    CHECK(one.acknowledged().empty());
    one.deliver(2, 1);
    CHECK(one.consumer.due() <= one.clock.now());
    CHECK(one.acknowledged() == wire::method(60, 80, wire::u64(2) + wire::u8(1)));
    one.deliver(3, 9, 4);
    CHECK(one.arrivals.strangers() == 1);
    CHECK(one.acknowledged().empty());
    one.consumer.finish();
    CHECK(one.acknowledged() == wire::method(60, 80, wire::u64(3) + wire::u8(1)));
    CHECK(one.arrivals.distinct() == 2);
    CHECK(one.measures.consume.max() == 5ms);
}

TEST_CASE("a consumer that spares foreign messages acknowledges only its own")
{
    Reader one({.run = 3, .ack_every = 100, .spares_foreign = true});
    one.consumer.begin();
    one.deliver(1, 0);
    one.deliver(2, 9, 4);
    one.deliver(3, 1);
    one.consumer.finish();
    CHECK(one.acknowledged() ==
          wire::method(60, 80, wire::u64(1) + wire::u8(1)) + wire::method(60, 80, wire::u64(3) + wire::u8(0)));
    CHECK(one.acknowledged().empty());
    CHECK(one.measures.counts.consumed == 2);
    CHECK(one.arrivals.strangers() == 1);
}

TEST_CASE("a reader of a stream that lost its connection before anything came goes on from where it began")
{
    Reader one({.run = 3, .streams = true});
    auto const begun = std::chrono::floor<std::chrono::seconds>(one.clock.wall().time_since_epoch()).count();
    one.consumer.begin();
    one.clock.advance(1min);
    one.consumer.lost();
    auto const broker = std::make_shared<test::FakeBroker>();
    test::FakeChannel channel(broker, one.stop);
    one.consumer.prepare(channel, k_frame_max, base::k_never);
    CHECK(broker->consumer_arguments ==
          amqp::Table{{"x-stream-offset", {amqp::Timestamp{static_cast<std::uint64_t>(begun)}}}});
}
