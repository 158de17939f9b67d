#include "maintenance/drain.hpp"
#include "maintenance/rolling.hpp"
#include "maintenance/rolling_procedure.hpp"
#include "support/catch.hpp"
#include "support/stop_samples.hpp"
#include "support/temporary_folder.hpp"

using namespace rmqha;
using namespace rmqha::maintenance;
using namespace rmqha::release;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

std::string const k_r1 = "r1@h1";
std::string const k_r2 = "r2@h2";

/// Three healthy nodes that have run for three hours, and are to be restarted from now on.
struct Scene {
    RollingFacts facts{.brokers = test::stop_facts(), .stopped = {}, .restarted = {}};
    RollingWanted wanted{.nodes = {k_r1, k_r2, "r3@h3"}, .since = Wall{} + 1000h, .to = {}};

    Scene() { facts.brokers.snapshot.taken = wanted.since + 10min; }

    health::Node& node(std::size_t number) { return facts.brokers.snapshot.nodes.at(number - 1); }
    health::Queue& queue() { return facts.brokers.snapshot.queues->front(); }
    RollingDecision next() const { return next_restart(facts, wanted); }

    /// What is done to which node, or why not: "restart r1@h1", "hold r1@h1: ...".
    std::string told() const
    {
        auto const decision = next();
        if (auto const* const step = std::get_if<procedure::Step>(&decision)) {
            return step->code + " " + step->node;
        }
        if (auto const* const hold = std::get_if<Hold>(&decision)) {
            return "hold " + hold->why.node + ": " + hold->why.reason;
        }
        if (auto const* const stuck = std::get_if<procedure::Stuck>(&decision)) {
            return "stuck " + stuck->node + ": " + stuck->reason;
        }
        return "done";
    }
};

} // namespace

TEST_CASE("nodes are restarted in turn, and those that were since it began are not again", "[maintenance]")
{
    Scene scene;
    CHECK(scene.told() == "restart r1@h1");
    scene.node(1).uptime = 5min;
    CHECK(scene.told() == "restart r2@h2");
    scene.node(2).uptime = 3min;
    scene.node(3).uptime = 1min;
    CHECK(scene.told() == "done");
    scene.node(3).uptime.reset();
    CHECK_THAT(scene.told(), Contains("hold r3@h3: it is not known when it was started"));
}

TEST_CASE("no node is stopped before the last one is back with its replicas", "[maintenance]")
{
    Scene scene;
    scene.facts.restarted = {k_r1};
    SECTION("it does not take clients")
    {
        test::take_down(scene.facts.brokers.snapshot, 1);
        scene.facts.stopped = {k_r1};
        CHECK_THAT(scene.told(), Contains("hold r1@h1: it was started, but does not accept clients yet"));
    }
    scene.node(1).uptime = 1min;
    SECTION("its pod is not ready")
    {
        scene.wanted.nodes = {k_r1};
        scene.node(1).readiness = {.is_ready = false, .is_enforced = true, .reason = "its probe fails"};
        CHECK(scene.told() == "hold r1@h1: it runs, but its probe fails");
    }
    SECTION("that is not known")
    {
        scene.wanted.nodes = {k_r1};
        scene.facts.brokers.snapshot.gaps = {health::gap_of(codes::Fact::readiness, "cluster", "forbidden")};
        CHECK(scene.told() == "hold r1@h1: forbidden");
    }
    SECTION("its member is offline")
    {
        scene.queue().online = std::vector<std::string>{k_r2, "r3@h3"};
        CHECK_THAT(scene.told(), Contains("hold r1@h1: 1 replica is behind"));
    }
    SECTION("its mirror is not synchronised, and may never be by itself")
    {
        scene.queue().type = "classic";
        scene.queue().leader = k_r2;
        scene.queue().members.clear();
        scene.queue().mirrors = std::vector<std::string>{k_r1};
        CHECK_THAT(scene.told(), Contains("hold r1@h1: 1 replica is behind"));
        CHECK(queues_to_synchronise(scene.facts, scene.wanted).size() == 1);
        scene.queue().mirrors = std::vector<std::string>{"r3@h3"}; // not the restart's doing
        CHECK(queues_to_synchronise(scene.facts, scene.wanted).empty());
    }
    SECTION("the mirror that replaces its own, on another node, is not synchronised")
    {
        scene.queue().type = "classic";
        scene.queue().leader = k_r2;
        scene.queue().members.clear();
        scene.queue().mirrors = std::vector<std::string>{"r3@h3"};
        scene.facts.replicas[{"/", "orders"}] = 2;
        CHECK_THAT(scene.told(), Contains("hold cluster: 1 replica is behind"));
        CHECK(queues_to_synchronise(scene.facts, scene.wanted).size() == 1);
    }
    SECTION("its member lags")
    {
        scene.queue().lags[k_r1] = 100'001;
        CHECK_THAT(scene.told(), Contains("hold r1@h1: 1 replica is behind"));
        scene.queue().lags[k_r1] = 100'000;
        CHECK(scene.told() == "restart r2@h2");
    }
}

TEST_CASE("a rolling restart does not begin if a queue bars one of its later nodes", "[maintenance]")
{
    Scene scene;
    scene.queue().leader = k_r2;
    scene.queue().online = scene.queue().members = {k_r2};
    CHECK_THAT(scene.told(), Contains("stuck r2@h2: the cluster cannot spare it: queue \"orders\""));
    scene.wanted.nodes = {k_r1};
    CHECK(scene.told() == "restart r1@h1");
}

TEST_CASE("whatever nobody expected ends a rolling restart", "[maintenance]")
{
    Scene scene;
    SECTION("another node is down")
    {
        test::take_down(scene.facts.brokers.snapshot, 3);
        CHECK_THAT(scene.told(), Contains("hold r3@h3: h3:5672 refused"));
    }
    SECTION("a node that is not to be restarted is in maintenance")
    {
        scene.wanted.nodes = {k_r1};
        scene.node(2).state = health::NodeState::draining;
        CHECK_THAT(scene.told(), Contains("stuck r2@h2: it is in maintenance mode"));
    }
    SECTION("the cluster cannot spare it")
    {
        scene.queue().online.emplace() = {k_r1, k_r2};
        CHECK_THAT(scene.told(), Contains("hold r1@h1: the cluster cannot spare it now"));
        scene.queue().members = {k_r1, k_r2}; // no wait mends that
        CHECK_THAT(scene.told(), Contains("stuck r1@h1: the cluster cannot spare it: "));
    }
    SECTION("it was started again, perhaps before an interruption, and its peers tell of the time before")
    {
        (GENERATE(true, false) ? scene.facts.restarted : scene.facts.started) = {k_r1};
        CHECK_THAT(scene.told(), Contains("hold r1@h1: it was restarted"));
    }
}

TEST_CASE("an interrupted restart goes on with the node that it has stopped", "[maintenance]")
{
    Scene scene;
    scene.facts.stopped = {k_r2};
    SECTION("which is down")
    {
        test::take_down(scene.facts.brokers.snapshot, 2);
        CHECK(scene.told() == "start r2@h2");
    }
    SECTION("which is booting, or still shutting down")
    {
        test::take_down(scene.facts.brokers.snapshot, 2);
        scene.facts.alive = {k_r2};
        CHECK_THAT(scene.told(), Contains("hold r2@h2: its process is running"));
    }
    SECTION("which is in maintenance yet")
    {
        scene.node(1).uptime = 5min;
        scene.node(2).state = health::NodeState::draining;
        CHECK(scene.told() == "restart r2@h2");
    }
}

TEST_CASE("nodes are upgraded until they run the version, however long they have been running", "[maintenance]")
{
    Scene scene;
    scene.wanted.to = parse_version("4.2.1");
    scene.node(1).version = "4.2.1";
    CHECK(scene.told() == "restart r2@h2");
    scene.facts.restarted = {k_r2};
    CHECK_THAT(scene.told(), Contains("stuck r2@h2: it was restarted, but still runs RabbitMQ 4.0.5"));
    scene.node(2).version = scene.node(3).version = "4.2.1";
    CHECK(scene.told() == "done");
}

TEST_CASE("a node is not started with a series that nobody asked for", "[maintenance]")
{
    auto const wrong = [](char const* installed) {
        return wrong_installation(k_r1, *parse_version(installed), *parse_version("4.2.1"), {Series{3, 13}})
            .has_value();
    };
    CHECK_FALSE(wrong("4.2.5"));
    CHECK_FALSE(wrong("3.13.7")); // the hook has changed nothing
    CHECK(wrong("4.3.0"));
    CHECK(wrong("4.1.3"));
    CHECK(wrong("3.12.13"));
}

TEST_CASE("the load of a node in maintenance tells what moves away, and what does not", "[maintenance]")
{
    auto snapshot = test::healthy_snapshot();
    auto stream = test::healthy_queue("stream");
    stream.type = "stream";
    auto exclusive = test::classic_queue("reply");
    exclusive.exclusive = true;
    snapshot.queues->insert(snapshot.queues->end(), {stream, test::classic_queue("old"), exclusive});
    auto load = queues_on(snapshot, k_r1);
    CHECK(load.leaders == 1U);
    CHECK(load.late_leaders == 1);
    CHECK(load.single == 1);
    CHECK_FALSE(load.gone()); // whether there are connections is not known
    load.connections = 0U;
    CHECK(text_of(load) == "1 leader of a quorum queue");
    CHECK(queues_on(snapshot, k_r2).leaders == 0U);
    snapshot.queues.reset();
    CHECK_FALSE(queues_on(snapshot, k_r2).leaders);
}

TEST_CASE("the journal knows an unfinished restart, and the nodes that it had stopped", "[maintenance]")
{
    test::TemporaryFolder const folder;
    base::History const history(folder.path() / "events.ndjson");
    procedure::Journal const journal(history, "prod", "rolling-restart");
    auto const start = Wall{} + 1000h;
    CHECK_FALSE(unfinished(journal, start));
    begin_restart(journal, start);
    CHECK_FALSE(unfinished(journal, start)); // it has touched no node
    journal.write({.node = k_r1, .to = "restart", .state = "begun"}, start + 1min);
    journal.write({.node = k_r1, .to = "restart", .reason = "done", .state = "done"}, start + 1min);
    journal.write({.node = k_r1, .to = "serves"}, start + 2min);
    if (GENERATE(true, false)) {
        journal.write({.node = k_r2, .to = "restart", .state = "begun"}, start + 3min);
    } else { // as older files have it
        journal.write({.node = k_r2, .to = "stopped"}, start + 3min);
    }
    journal.write({.node = k_r2, .to = "not finished", .reason = "it does not come back", .state = "closed"},
                  start + 4min);
    auto const last = unfinished(journal, start + 1h);
    REQUIRE(last);
    CHECK(last->since == start);
    CHECK(last->stopped == std::set<std::string>{k_r2});
    CHECK(last->started == std::set<std::string>{k_r1});
    CHECK_FALSE(unfinished(journal, start + 25h));
    CHECK_FALSE(unfinished({history, "test", "rolling-restart"}, start + 1h));
    CHECK_FALSE(unfinished({history, "prod", "rolling-upgrade"}, start + 1h));
    journal.write({.node = {}, .to = "finished", .state = "closed"}, start + 2h);
    CHECK_FALSE(unfinished(journal, start + 2h));
}

TEST_CASE("the journal keeps whose links ran, also as older files have it", "[maintenance]")
{
    test::TemporaryFolder const folder;
    base::History const history(folder.path() / "events.ndjson");
    procedure::Journal const journal(history, "prod", "rolling-restart");
    begin_restart(journal, Wall{}, {{"any label", {.running = 2, .down = 1, .owner = LinkOwner::static_shovel}}});
    std::map<std::string, LinkOwner> owners{{R"(shovel "s")", LinkOwner::static_shovel},
                                            {R"(shovel "s" in vhost "/")", LinkOwner::dynamic_shovel},
                                            {R"(federation upstream "u" in vhost "/")", LinkOwner::upstream}};
    for (auto const& [label, owner] : owners) {
        journal.write({.node = {}, .to = "links", .reason = label, .state = "2/1"}, Wall{});
    }
    owners["any label"] = LinkOwner::static_shovel;
    journal.write({.node = k_r1, .to = "restart", .state = "begun"}, Wall{});
    auto const links = unfinished(journal, Wall{}).value().links;
    for (auto const& [label, owner] : owners) {
        CHECK(links.at(label).owner == owner);
        CHECK(links.at(label).running == 2);
        CHECK(links.at(label).down == 1);
    }
}
