#include "base/error.hpp"
#include "base/stop.hpp"
#include "bench/account.hpp"
#include "bench/run.hpp"
#include "support/amqp_frames.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/manual_clock.hpp"
#include "support/node_samples.hpp"

#include <atomic>
#include <thread>

using namespace rmqha;
using namespace std::chrono_literals;
using test::Peer;
using test::ScriptedServer;
namespace wire = test::wire;

namespace {

/// A broker that confirms the first `count` messages of a connection, and hangs up when there is another. `begun` is
/// called at the first.
ScriptedServer::Script confirms(
    std::uint64_t count, std::function<void()> begun = [] {})
{
    return [count, begun = std::move(begun)](Peer& peer) {
        wire::accept_login(peer);
        wire::await(peer, "85.10");
        peer.send(wire::confirm_select_ok());
        for (std::uint64_t tag = 1; !peer.quitting(); ++tag) {
            auto frame = wire::read_frame(peer);
            while (frame != "body" && frame != "10.50" && !peer.quitting()) {
                frame = wire::read_frame(peer);
            }
            if (frame == "10.50") {
                peer.send(wire::method(10, 51));
                return;
            }
            if (tag > count) {
                return;
            }
            if (tag == 1) {
                begun();
            }
            peer.send(wire::ack(tag));
        }
    };
}

/// A broker that confirms every message, and delivers none.
void keeps_all(Peer& peer)
{
    wire::accept_login(peer);
    for (std::uint64_t tag = 0; !peer.quitting();) {
        auto const frame = wire::read_frame(peer);
        if (frame == "85.10") {
            peer.send(wire::confirm_select_ok());
        } else if (frame == "60.10") {
            peer.send(wire::method(60, 11));
        } else if (frame == "60.20") {
            peer.send(wire::method(60, 21, wire::short_string("consumer")));
        } else if (frame == "body") {
            peer.send(wire::ack(++tag));
        } else if (frame == "10.50") {
            peer.send(wire::method(10, 51));
            return;
        }
    }
}

struct RunTest {
    explicit RunTest(std::vector<std::uint16_t> const& ports) : settings(test::settings_for(ports))
    {
        load.consumers = 0;
        load.queues = {"jobs"};
        load.publishing.keys = load.queues;
        load.publishing.window = 4;
        load.count = 10;
    }

    bench::Result run()
    {
        return bench::run(load, {.settings = settings,
                                 .dial = client::make_dial(settings, {.user = "u", .password = "p"}, "test"),
                                 .clock = clock,
                                 .stop = stop,
                                 .note = note,
                                 .depth = [this](auto const& /*queue*/) { return depth; },
                                 .contents =
                                     [this](auto const& /*queue*/) {
                                         return bench::QueueContents{depth, *depth + held};
                                     }});
    }

    config::Settings settings;
    bench::Load load;
    base::SystemClock clock;
    base::Stop stop;
    std::function<void(std::string const&)> note = [](auto const&) {};
    std::optional<std::uint64_t> depth;
    std::uint64_t held = 0;
};

} // namespace

TEST_CASE("a run goes on over another connection, and knows what was under way")
{
    ScriptedServer const server({confirms(3), confirms(100)});
    RunTest world({server.port()});
    world.depth = 10;
    auto const result = world.run();
    REQUIRE(result.account);
    CHECK(server.connections() == 2);
    CHECK(result.reconnects == 1);
    CHECK(result.overall.published == 10);
    CHECK(result.overall.confirmed + result.account->in_doubt == 10);
    CHECK(result.overall.confirmed >= 3);
    CHECK(result.account->left == result.overall.confirmed);
    CHECK(result.totals == result.overall);
    CHECK(result.stopped_by == "all messages were published");
}

TEST_CASE("messages that a queue lacks are lost, or out of reach when nobody can tell")
{
    ScriptedServer const server(confirms(100));
    RunTest world({server.port()});
    world.depth = GENERATE(std::optional<std::uint64_t>(), 7);
    auto const result = world.run();
    REQUIRE(result.account);
    CHECK(result.account->lost == (world.depth ? 3 : 0));
    CHECK(result.account->left == world.depth.value_or(0));
    CHECK(result.account->unreachable == (world.depth ? 0 : 10));
}

TEST_CASE("messages that a consumer still holds are not lost")
{
    ScriptedServer const server(confirms(100));
    RunTest world({server.port()});
    world.depth = 7;
    world.held = 2;
    auto const account = world.run().account.value();
    CHECK(account.left == 9);
    CHECK(account.held == 2);
    CHECK(account.lost == 1);
}

TEST_CASE("a silence that lasts to the end counts, unless what never came is lost")
{
    ScriptedServer const server(keeps_all);
    RunTest world({server.port()});
    world.load.consumers = 1;
    world.load.patience = 1s;
    world.depth = 10;
    auto const result = world.run();
    CHECK(result.overall.consumed == 0);
    CHECK(result.account->left > 0);
    CHECK(result.longest_consume_gap >= 1s);
    CHECK(result.outages.size() == 1);

    bench::Part::Findings const found{.last_silence = {.side = bench::Outage::Side::consume, .at = 0s, .length = 15s}};
    bench::Result lossy;
    lossy.account = bench::Account{.lost = 1};
    bench::add_outages(lossy, {found});
    CHECK(lossy.longest_consume_gap == 0s);
}

TEST_CASE("a run goes on without the consumer of a queue that is deleted meanwhile")
{
    std::atomic<bool> published{false};
    std::atomic<bool> left_out{false};
    std::atomic<int> subscriptions{0};
    auto const await = [](std::atomic<bool> const& what, Peer const& peer) {
        while (!what && !peer.quitting()) {
            std::this_thread::sleep_for(1ms);
        }
    };
    ScriptedServer const server([&](Peer& peer) {
        wire::accept_login(peer);
        for (std::uint64_t tag = 0; !peer.quitting();) {
            auto const frame = wire::read_frame(peer);
            if (frame == "85.10") {
                peer.send(wire::confirm_select_ok());
            } else if (frame == "60.10") {
                peer.send(wire::method(60, 11));
            } else if (frame == "60.20" && subscriptions++ == 0) {
                peer.send(wire::method(60, 21, wire::short_string("consumer")));
                await(published, peer);
                peer.send(wire::method(60, 30, wire::short_string("consumer") + wire::u8(1)));
            } else if (frame == "60.20") {
                peer.send(wire::channel_close(404, "NOT_FOUND - no queue 'jobs' in vhost '/'"));
            } else if (frame == "body") {
                published = true;
                await(left_out, peer);
                peer.send(wire::ack(++tag));
            } else if (frame == "10.50") {
                peer.send(wire::method(10, 51));
                return;
            }
        }
    });
    RunTest world({server.port()});
    world.load.consumers = 1;
    world.load.patience = 100ms;
    world.note = [&](std::string const& text) {
        left_out = left_out || text.starts_with("continuing without a consumer for queue \"jobs\"");
    };
    auto const result = world.run();
    CHECK(result.overall.confirmed == 10);
    CHECK(result.account->unreachable == 10);
}

TEST_CASE("a run that finds no node says so, and one that is stopped tells what there is")
{
    RunTest lonely({test::refusing_port(), test::refusing_port()});
    CHECK_THAT(test::error_of([&] { lonely.run(); }).what(), Catch::StartsWith("cannot reach any of 2 nodes"));

    ScriptedServer const server(confirms(UINT64_MAX));
    RunTest world({server.port()});
    world.depth = UINT64_MAX;
    world.load.count.reset();
    world.load.warm_up = 0s;
    world.load.duration = 1h;
    auto const dial = client::make_dial(world.settings, {.user = "u", .password = "p"}, "test");
    auto const result = bench::run(world.load, {.settings = world.settings,
                                                .dial = dial,
                                                .clock = world.clock,
                                                .stop = world.stop,
                                                .interval =
                                                    [&](bench::Interval const& interval) {
                                                        if (interval.counts.confirmed > 0) {
                                                            world.stop.request();
                                                        }
                                                    },
                                                .depth = [](auto const& /*queue*/) { return UINT64_MAX; }});
    CHECK(result.stopped_by == "it was interrupted");
    CHECK(result.overall.confirmed == result.overall.published);
    CHECK(result.account->lost == 0);
    CHECK(result.duration >= 1s);
}

TEST_CASE("a run that is stopped long before its warm-up is over has measured nothing")
{
    RunTest world({});
    ScriptedServer const server(confirms(UINT64_MAX, [&] { world.stop.request(); }));
    world.settings = test::settings_for({server.port()});
    world.depth = UINT64_MAX;
    world.load.count.reset();
    world.load.warm_up = 1h;
    auto const result = world.run();
    CHECK(result.stopped_by == "it was interrupted");
    CHECK(result.duration == 0s);
    CHECK(result.intervals.empty());
    CHECK(result.overall.confirmed == result.overall.published);
}

namespace {

/// Half of a load, told by whoever wrote the test. One that `is_lost` is so as soon as it has begun.
class Half final : public bench::Part {
public:
    Half(bool is_lost, std::vector<Finished> intervals) : m_is_lost(is_lost), m_intervals(std::move(intervals)) {}

    State state() override
    {
        return {.open = 2, .settled = m_end, .missing = m_end ? 0 : 1, .lost = m_is_lost && m_end};
    }
    void publish(bench::Times const& times) override { m_end = times.end; }
    void collect_claims(std::vector<bench::Claim>& claims) override
    {
        if (!m_is_lost) { // it has the only producer
            claims[0].count = 10;
        }
    }
    void expect(std::shared_ptr<std::vector<bench::Claim> const> /*claims*/) override {}
    std::vector<Finished> take_intervals() override
    {
        return m_end ? std::exchange(m_intervals, {}) : std::vector<Finished>{};
    }
    Findings finish() override { return m_is_lost ? Findings{} : Findings{.reconnects = 1, .missing = {{0, 0}}}; }

private:
    bool const m_is_lost;
    std::vector<Finished> m_intervals;
    std::optional<base::TimePoint> m_end;
};

} // namespace

TEST_CASE("a run that loses a part of itself ends, and tells what the others did", "[bench]")
{
    std::vector<bench::Part::Finished> intervals(3, {.measures = {.counts = {.published = 100}}});
    for (std::size_t i = 0; i < intervals.size(); ++i) {
        intervals[i].interval = i;
    }
    bench::Parts parts;
    parts.push_back(std::make_unique<Half>(false, intervals));
    parts.push_back(std::make_unique<Half>(true, std::vector{intervals[0], intervals[1]}));
    bench::Load load{.producers = 1, .consumers = 2, .queues = {"a", "b"}, .threads = 2, .warm_up = {}};
    load.publishing.routing = {.queues = 2, .in_turn = true};
    config::Settings const settings;
    test::ManualClock clock;
    base::Stop stop;
    auto const result = bench::run(load,
                                   {.settings = settings,
                                    .dial = {},
                                    .clock = clock,
                                    .stop = stop,
                                    .depth = [](auto const& /*queue*/) { return 0; },
                                    .contents = [](auto const& /*queue*/) { return bench::QueueContents{0, 0}; },
                                    .notice = 500ms},
                                   std::move(parts));
    CHECK(result.stopped_by == "an agent was lost");
    CHECK(result.reconnects == 1);
    CHECK(result.overall.published == 500);
    CHECK(result.totals.published == 200); // of the time that both have told of
    REQUIRE(result.intervals.size() == 1);
    CHECK(result.intervals.front().counts.published == 200);
    REQUIRE(result.account);
    CHECK(result.account->lost == 0);
    CHECK(result.account->unreachable == 5); // were for the queue that the lost one read
}

TEST_CASE("a run is late when the deadline cuts it short, not when it passes while queues are looked into", "[bench]")
{
    bench::Load load{.producers = 1, .consumers = 1, .queues = {"a", "b"}, .warm_up = {}, .duration = 10s};
    load.publishing.routing = {.queues = 2, .in_turn = true};
    config::Settings const settings;
    test::ManualClock clock;
    base::Stop stop;
    auto const run_within = [&](base::Duration time) {
        bench::Parts parts;
        parts.push_back(std::make_unique<Half>(false, std::vector<bench::Part::Finished>{}));
        return bench::run(load,
                          {.settings = settings,
                           .dial = {},
                           .clock = clock,
                           .stop = stop,
                           .deadline = clock.now() + time,
                           .depth =
                               [&](auto const& /*queue*/) {
                                   clock.advance(1h);
                                   return 5;
                               }},
                          std::move(parts));
    };
    CHECK(run_within(5s).late);
    auto const result = run_within(1min);
    CHECK(result.account->left == 5); // so they were looked into
    CHECK_FALSE(result.late);
}
