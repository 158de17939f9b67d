#include "failover/leadership.hpp"
#include "support/catch.hpp"
#include "support/fake_channel.hpp"
#include "support/fake_cluster.hpp"
#include "support/temporary_folder.hpp"

#include <algorithm>
#include <utility>

using namespace rmqha;
using namespace std::chrono_literals;
using failover::Leadership;
using failover::Stage;
using test::FakeChannel;
using test::Sent;

namespace {

/// A queue with a single active consumer, which is ours as long as `active`.
struct LeaderScene {
    test::FakeCluster cluster;
    base::SystemClock clock;
    bool active = true;
    bool confirms = true;
    std::uint64_t delivered = 0;
    bool has_alarm = false;
    bool may_post = true;
    bool takes_headers = true;      ///< of a message without a body, during an alarm
    FakeChannel* channel = nullptr; ///< the one that consumes, or is about to

    LeaderScene()
    {
        cluster.broker->on_call = [this](FakeChannel& at, std::string const& call) {
            channel = call.starts_with("declare") ? &at : channel;
        };
        cluster.broker->on_publish = [this](FakeChannel& to, Sent const& sent) {
            if (has_alarm && (!sent.body.empty() || !takes_headers)) {
                return to.block("low on memory");
            }
            if (confirms) {
                to.confirm(sent.tag);
            }
            enqueue(sent.body, sent.properties.headers);
        };
    }

    void enqueue(std::string const& body, amqp::Table const& headers = {})
    {
        if (active) {
            channel->deliver(++delivered, body, false, headers);
        }
    }

    failover::PostToken post()
    {
        return [this](config::Node const&, std::string const& body, base::TimePoint) {
            if (!may_post) {
                return failover::Written{failover::Written::Outcome::blocked, "user lacks the tag management"};
            }
            enqueue(body);
            return failover::Written{failover::Written::Outcome::confirmed};
        };
    }

    Leadership join()
    {
        return {cluster.connector(), clock, cluster.stop, "me", post(), {.pause = 1ms, .record = 100ms, .together = 5ms}};
    }
    void attend(Leadership& leadership) { leadership.attend(clock.now() + 20ms); }
    /// The time of one call may be over before the channel waits.
    void attend_until_lost(Leadership& leadership)
    {
        for (int i = 0; i < 100 && leadership.leading(); ++i) {
            attend(leadership);
        }
    }
};

/// Connects to the scene's broker, as one of that version.
client::Connector connector_to(LeaderScene& scene, std::string const& version, test::TemporaryFolder const& folder)
{
    config::Settings settings;
    settings.nodes = {{.host = "n1", .port = 5672}};
    auto const dial = [&scene, version](config::Node const& node, base::TimePoint, base::Stop const& seen) {
        client::Attempt attempt{.node = node};
        attempt.server.emplace().version = version;
        attempt.channel = std::make_unique<FakeChannel>(scene.cluster.broker, seen);
        return attempt;
    };
    return {failover::settings_to_join(settings),
            {.dial = dial, .state_file = folder / "state.json", .clock = scene.clock, .stop = scene.cluster.stop}};
}

failover::Token acted(Leadership const& leadership)
{
    auto next = leadership.token();
    next.set("a:5672", Stage::down, {});
    return next;
}

} // namespace

TEST_CASE("the first controller gets the token it put in, and leads", "[failover]")
{
    LeaderScene scene;
    auto leadership = scene.join();
    CHECK_FALSE(leadership.leading());
    scene.attend(leadership);
    REQUIRE(leadership.leading());
    CHECK(leadership.token().number > 0);
    CHECK(leadership.problem().empty());
    REQUIRE(leadership.record(acted(leadership)));
    CHECK(leadership.token().stage("a:5672") == Stage::down);
    CHECK(scene.cluster.broker->acknowledged.size() == 2); // of the three that came, the last is kept
}

TEST_CASE("a leader writes its token anew before the broker takes it for forgotten", "[failover]")
{
    LeaderScene scene;
    Leadership leadership(scene.cluster.connector(), scene.clock, scene.cluster.stop, "me", scene.post(),
                          {.pause = 1ms, .record = 100ms, .together = 5ms, .renewal = 0ms});
    scene.attend(leadership);
    REQUIRE(leadership.leading());
    auto const number = leadership.token().number;
    scene.attend(leadership);
    CHECK(leadership.leading());
    CHECK(leadership.token().number == number + 1);
}

TEST_CASE("a controller that is given nothing does not lead", "[failover]")
{
    LeaderScene scene;
    scene.active = false;
    auto leadership = scene.join();
    scene.attend(leadership);
    scene.attend_until_lost(leadership);
    CHECK_FALSE(leadership.leading());
    CHECK(leadership.problem().empty());
}

TEST_CASE("of several tokens the youngest counts", "[failover]")
{
    LeaderScene scene;
    scene.cluster.broker->on_publish = [&](FakeChannel& channel, Sent const& sent) {
        channel.confirm(sent.tag);
        if (scene.delivered == 0) {
            failover::Token left{.number = 41, .holder = "other", .nodes = {}};
            left.set("b:5672", Stage::returning, {});
            scene.enqueue("no token at all");
            scene.enqueue(failover::token_text(left));
        }
        scene.enqueue(sent.body);
    };
    auto leadership = scene.join();
    scene.attend(leadership);
    REQUIRE(leadership.leading());
    CHECK(leadership.token().number == 42);
    CHECK(leadership.token().stage("b:5672") == Stage::returning);
}

TEST_CASE("a leader whose token is not confirmed leads no more", "[failover]")
{
    LeaderScene scene;
    auto leadership = scene.join();
    scene.attend(leadership);
    scene.confirms = false;
    CHECK_FALSE(leadership.record(acted(leadership)));
    CHECK_FALSE(leadership.leading());
    CHECK_THAT(leadership.problem(), Catch::Contains("did not confirm the token in time"));
}

TEST_CASE("a leader whose token goes to another leads no more, though it is confirmed", "[failover]")
{
    LeaderScene scene;
    auto leadership = scene.join();
    scene.attend(leadership);
    scene.active = false; // taken for dead, and not told
    CHECK_FALSE(leadership.record(acted(leadership)));
    CHECK_FALSE(leadership.leading());
}

TEST_CASE("during an alarm a controller joins and records through the management API", "[failover]")
{
    LeaderScene scene;
    scene.has_alarm = GENERATE(false, true);
    auto leadership = scene.join();
    scene.attend(leadership);
    scene.has_alarm = true;
    REQUIRE(leadership.record(acted(leadership)));
    auto const published = scene.cluster.broker->published.size();
    REQUIRE(leadership.record(acted(leadership)));
    CHECK(scene.cluster.broker->published.size() == published); // not again into a connection that is blocked
    CHECK_FALSE(scene.channel->blocked());

    scene.active = false; // and still only the active consumer acts
    CHECK_FALSE(leadership.record(acted(leadership)));
}

TEST_CASE("where the management API refuses the token during an alarm, it goes in a header", "[failover]")
{
    LeaderScene scene;
    scene.has_alarm = true;
    scene.may_post = false;
    auto leadership = scene.join();
    scene.attend(leadership);
    REQUIRE(leadership.record(acted(leadership)));
    CHECK(leadership.token().stage("a:5672") == Stage::down);

    scene.active = false;
    CHECK_FALSE(leadership.record(acted(leadership)));
}

TEST_CASE("a controller that an alarm keeps from recording names the alarm", "[failover]")
{
    LeaderScene scene;
    auto leadership = scene.join();
    scene.attend(leadership);
    scene.has_alarm = true;
    scene.may_post = scene.takes_headers = false;
    CHECK_FALSE(leadership.record(acted(leadership)));
    CHECK_THAT(leadership.problem(), Catch::Contains("an alarm blocks") && Catch::Contains("lacks the tag"));
}

TEST_CASE("a leader whose connection is lost leads no more, and joins again", "[failover]")
{
    LeaderScene scene;
    auto leadership = scene.join();
    scene.attend(leadership);
    scene.cluster.broker->on_idle = [&](FakeChannel& channel) {
        if (channel.number() == 1) {
            channel.lose(amqp::Failure(amqp::FailureKind::lost, "connection reset"));
        }
    };
    scene.attend_until_lost(leadership);
    CHECK_FALSE(leadership.leading());
    CHECK_THAT(leadership.problem(), Catch::Contains("connection reset"));
    for (int i = 0; i < 10 && !leadership.leading(); ++i) {
        scene.attend(leadership);
    }
    CHECK(leadership.leading());
}

TEST_CASE("what has come already is taken without waiting", "[failover]")
{
    LeaderScene scene;
    auto leadership = scene.join();
    scene.attend(leadership);
    REQUIRE(leadership.leading());
    scene.channel->lose(amqp::Failure(amqp::FailureKind::lost, "connection reset"));
    leadership.attend(scene.clock.now());
    CHECK_FALSE(leadership.leading());
}

TEST_CASE("a leader writes anew what one who thought that it led has written", "[failover]")
{
    LeaderScene scene;
    auto leadership = scene.join();
    scene.attend(leadership);
    REQUIRE(leadership.record(acted(leadership)));
    auto const number = leadership.token().number;
    bool written = false;
    scene.cluster.broker->on_idle = [&](FakeChannel& /*channel*/) {
        if (!std::exchange(written, true)) {
            scene.enqueue(failover::token_text({.number = number + 5, .holder = "late", .nodes = {}}));
        }
    };
    scene.attend(leadership);
    scene.attend(leadership);
    REQUIRE(leadership.leading());
    CHECK(leadership.token().number > number + 5);
    CHECK(leadership.token().stage("a:5672") == Stage::down);
}

TEST_CASE("a controller ends when its login is refused for good, not for a moment", "[failover]")
{
    test::FakeCluster cluster;
    auto kind = amqp::FailureKind::denied;
    cluster.on_dial = [&](config::Node const&) { return amqp::Failure(kind, "no"); };
    Leadership leadership(cluster.connector(), cluster.clock, cluster.stop, "me", {}, {.refusal = 15s});
    auto const attend_for = [&](base::Duration time) {
        for (auto const until = cluster.clock.now() + time; cluster.clock.now() < until;) {
            leadership.attend(until);
        }
    };
    attend_for(10s);
    CHECK_THAT(leadership.problem(), Catch::Contains("n1:5672: no"));
    kind = amqp::FailureKind::refused; // nothing listens there: that may change
    attend_for(1min);
    kind = amqp::FailureKind::denied;
    attend_for(10s);
    try {
        attend_for(10s);
        FAIL("it goes on");
    } catch (base::Error const& error) {
        CHECK(error.code() == base::ExitCode::denied);
    }
}

TEST_CASE("a controller joins by another node when the first refuses its login", "[failover]")
{
    LeaderScene scene;
    test::TemporaryFolder const folder;
    config::Settings settings;
    settings.strategy = config::Strategy::in_order;
    settings.nodes = {{.host = "n1", .port = 5672}, {.host = "n2", .port = 5672}};
    auto const dial = [&](config::Node const& node, base::TimePoint, base::Stop const& seen) {
        client::Attempt attempt{.node = node};
        if (node.host == "n1") {
            attempt.failure = amqp::Failure(amqp::FailureKind::denied, "no");
        } else {
            attempt.channel = std::make_unique<FakeChannel>(scene.cluster.broker, seen);
        }
        return attempt;
    };
    client::Connector connector(
        failover::settings_to_join(settings),
        {.dial = dial, .state_file = folder / "state.json", .clock = scene.clock, .stop = scene.cluster.stop});
    Leadership leadership(connector, scene.clock, scene.cluster.stop, "me", scene.post(),
                          {.pause = 1ms, .record = 100ms, .together = 5ms});
    for (int i = 0; i < 100 && !leadership.leading(); ++i) {
        scene.attend(leadership);
    }
    CHECK(leadership.leading());
}

TEST_CASE("a deleted queue ends the lead", "[failover]")
{
    LeaderScene scene;
    auto leadership = scene.join();
    scene.attend(leadership);
    scene.cluster.broker->on_idle = [&](FakeChannel& channel) { channel.end_consumer(); };
    scene.attend_until_lost(leadership);
    CHECK_FALSE(leadership.leading());
}

TEST_CASE("the lead is a lease where the broker has it, renewed in time for any sensible consumer timeout",
          "[failover]")
{
    auto const times = failover::times_for(2s);
    CHECK(times.lease == 2s);
    CHECK(times.renewal < times.lease / 2);
    CHECK(failover::times_for(1h).lease == 15s);
    CHECK(failover::times_for(100ms).lease == 2s);

    LeaderScene scene;
    test::TemporaryFolder const folder;
    auto const arguments = [&](std::string const& version) {
        auto connector = connector_to(scene, version, folder);
        Leadership leadership(connector, scene.clock, scene.cluster.stop, "me", scene.post(), times);
        scene.attend(leadership);
        return scene.cluster.broker->consumer_arguments;
    };
    auto const given = arguments("4.3.6");
    REQUIRE(given.size() == 1);
    CHECK(given[0].name == "x-consumer-timeout");
    CHECK(std::get<std::int64_t>(given[0].value.data) == 2000);
    CHECK(arguments("4.2.1").empty());
    CHECK(arguments("3.10.8").empty());
}

TEST_CASE("a leader whose node falls silent goes on by another one, before all others", "[failover]")
{
    LeaderScene scene;
    test::TemporaryFolder const folder;
    auto connector = connector_to(scene, "4.0.5", folder);
    Leadership leadership(connector, scene.clock, scene.cluster.stop, "me", scene.post(),
                          {.pause = 1h, .record = 100ms, .together = 5ms});
    scene.attend(leadership);
    REQUIRE(leadership.record(acted(leadership)));
    scene.confirms = scene.active = false; // it is frozen
    CHECK_FALSE(leadership.record(acted(leadership)));
    CHECK_FALSE(leadership.leading());

    scene.confirms = true; // by another node; the token stays with the frozen one
    scene.attend(leadership);
    REQUIRE(leadership.leading());
    CHECK(leadership.token().stage("a:5672") == Stage::down);
    REQUIRE(scene.cluster.broker->consumer_arguments.size() == 1);
    CHECK(scene.cluster.broker->consumer_arguments[0].name == "x-priority");
    auto next = leadership.token();
    next.set("b:5672", Stage::down, {});
    REQUIRE(leadership.record(next));
    auto const written = leadership.token();

    scene.active = true; // the cluster has noticed: the queue gives it to us
    scene.channel->deliver(++scene.delivered, failover::token_text({.number = 1, .holder = "me", .nodes = {}}));
    scene.attend(leadership);
    CHECK(leadership.token().number == written.number + 1);
    CHECK(leadership.token().stage("b:5672") == Stage::down);
}

TEST_CASE("who writes in vain, as another leads, does not go before it", "[failover]")
{
    LeaderScene scene;
    test::TemporaryFolder const folder;
    auto connector = connector_to(scene, "4.0.5", folder);
    Leadership leadership(connector, scene.clock, scene.cluster.stop, "me", scene.post(),
                          {.pause = 1ms, .record = 100ms, .together = 5ms});
    scene.attend(leadership);
    scene.active = false;
    CHECK_FALSE(leadership.record(acted(leadership)));
    for (int i = 0; i < 3; ++i) {
        scene.attend(leadership);
    }
    CHECK_FALSE(leadership.leading());
    CHECK(scene.cluster.broker->consumer_arguments.empty());
}
