#include "base/encoding.hpp"
#include "base/error.hpp"
#include "base/stop.hpp"
#include "logs/words.hpp"
#include "membership/procedure.hpp"
#include "support/catch.hpp"
#include "support/fake_runner.hpp"
#include "support/manual_clock.hpp"
#include "support/node_status.hpp"
#include "support/recover_samples.hpp"

#include <fmt/ranges.h>

using namespace rmqha;
using namespace rmqha::test;
using namespace std::chrono_literals;
using Catch::Contains;
using membership::JoinFacts;
using procedure::Step;
using procedure::Stuck;

namespace {

/// rabbit@c is to join rabbit@a and rabbit@b, and fits.
JoinFacts joinable()
{
    auto const cluster = well_cluster();
    JoinFacts facts{.joiner = cluster.node(k_c), .peer = cluster.node(k_a)};
    facts.joiner.members = facts.joiner.running = {k_c};
    facts.peer.members = facts.peer.running = {k_a, k_b};
    for (auto* const node : {&facts.joiner, &facts.peer}) {
        node->version = "4.0.5";
        node->erlang = "27.3.4";
        node->feature_flags = {{"quorum_queue", true}, {"khepri_db", false}};
    }
    facts.holdings = membership::Holdings{};
    return facts;
}

template <typename Kind>
Kind join_decision(JoinFacts const& facts, membership::JoinWanted const& wanted = {}, recover::Tried const& tried = {})
{
    auto const decision = membership::join_step(facts, wanted, tried);
    REQUIRE(std::holds_alternative<Kind>(decision));
    return std::get<Kind>(decision);
}

std::string refusal_of(JoinFacts const& facts, membership::JoinWanted const& wanted = {.discard_data = true})
{
    return join_decision<Stuck>(facts, wanted).reason;
}

} // namespace

TEST_CASE("a node that fits joins, and the cluster must then take a change", "[members]")
{
    auto const step = join_decision<Step>(joinable());
    CHECK(step.code == "join");
    CHECK(step.loss.empty());
    REQUIRE(step.commands.size() == 5);
    using Words = std::vector<std::string>;
    CHECK(std::get<Words>(step.commands.at(1).what) == Words{"rabbitmqctl", "join_cluster", k_a});
    CHECK(step.commands.at(1).node == k_c);
    CHECK(std::get<Words>(step.commands.at(3).what).at(1) == "set_global_parameter");
    CHECK(step.commands.at(3).node == k_a);
}

TEST_CASE("a member is never joined again", "[members]")
{
    auto facts = joinable();
    facts.peer.members = facts.peer.running = facts.joiner.members = {k_a, k_b, k_c};
    join_decision<procedure::Done>(facts);
    facts.peer.running = {k_a, k_b};
    join_decision<procedure::Wait>(facts);
}

TEST_CASE("a join that was interrupted is finished, or undone and begun anew", "[members]")
{
    auto facts = joinable();
    facts.peer.members = {k_a, k_b, k_c};
    SECTION("it does not run, and may be a member with what it has")
    {
        facts.joiner.serves = false;
        facts.joiner.process = runner::ProcessState::stopped;
        CHECK(join_decision<Step>(facts).code == "start");
    }
    SECTION("it runs by itself: the cluster must not count it in any more")
    {
        auto const step = join_decision<Step>(facts);
        CHECK(step.code == "join");
        CHECK(step.commands.at(1).node == k_a);
        CHECK(std::get<std::vector<std::string>>(step.commands.at(1).what).at(1) == "forget_cluster_node");
        facts.holdings->queues = {"orders"};
        CHECK_THAT(refusal_of(facts, {}), Contains("orders"));
    }
    SECTION("of two, the one that is left has no majority, and decides alone")
    {
        facts.peer.members = {k_a, k_c};
        facts.peer.running = {k_a};
        CHECK(join_decision<Step>(facts).code == "join");
    }
    SECTION("it has joined a moment ago")
    {
        recover::Tried tried;
        tried.add("join", k_c, {});
        join_decision<procedure::Wait>(facts, {}, tried);
    }
}

TEST_CASE("a node on which RabbitMQ is stopped is started first, and then checked", "[members]")
{
    auto facts = joinable();
    facts.joiner.serves = false;
    facts.joiner.version.clear();
    facts.joiner.life.state = recover::Life::State::stopped;
    auto const step = join_decision<Step>(facts);
    CHECK(step.code == "start");
    CHECK(std::get<std::vector<std::string>>(step.commands.front().what).at(1) == "start_app");
    facts.joiner.process = runner::ProcessState::stopped;
    CHECK(std::get<runner::Act>(join_decision<Step>(facts).commands.front().what) == runner::Act::start);
}

TEST_CASE("nodes that do not fit the cluster are refused whatever they may lose", "[members]")
{
    auto facts = joinable();
    SECTION("series")
    {
        facts.joiner.version = "4.1.0";
        CHECK_THAT(refusal_of(facts), Contains("RabbitMQ 4.1.0, and the cluster 4.0.5"));
        facts.joiner.version = "4.0.9";
        CHECK(join_decision<Step>(facts).code == "join");
        facts.joiner.version = "";
        CHECK_THAT(refusal_of(facts), Contains("not known"));
    }
    SECTION("Erlang")
    {
        facts.joiner.erlang = "26.2";
        CHECK_THAT(refusal_of(facts), Contains("Erlang 26.2"));
        facts.joiner.erlang = "27";
        CHECK(join_decision<Step>(facts).code == "join");
    }
    SECTION("feature flags")
    {
        facts.joiner.feature_flags["khepri_db"] = true;
        CHECK_THAT(refusal_of(facts), Contains("enabled that the cluster does not have: khepri_db"));
        auto later = facts;
        later.joiner.version = later.peer.version = "4.2.5"; // the joiner goes back to Mnesia by itself
        CHECK(join_decision<Step>(later).code == "join");
        facts.joiner.feature_flags = {{"quorum_queue", true}};
        CHECK(join_decision<Step>(facts).code == "join");
        facts.peer.feature_flags["khepri_db"] = true;
        CHECK_THAT(refusal_of(facts), Contains("does not know feature flags that the cluster uses: khepri_db"));
        facts.peer.feature_flags.clear();
        CHECK_THAT(refusal_of(facts), Contains("not known"));
    }
    SECTION("cookie")
    {
        facts.joiner.cookie = "another";
        CHECK_THAT(refusal_of(facts), Contains("Erlang cookie differs"));
        facts.joiner.cookie = ""; // may not be read: then it shows when they meet
        CHECK(join_decision<Step>(facts).code == "join");
        facts.reached = false;
        CHECK_THAT(refusal_of(facts), Contains("cannot reach rabbit@a"));
    }
    SECTION("another cluster")
    {
        facts.joiner.members = {k_c, "rabbit@d"};
        CHECK_THAT(refusal_of(facts), Contains("member of another cluster"));
    }
    SECTION("a cluster without a majority")
    {
        facts.peer.running = {k_a};
        CHECK_THAT(refusal_of(facts), Contains("only 1 of 2 members"));
    }
    SECTION("a peer that does not serve")
    {
        facts.peer.serves = false;
        CHECK_THAT(refusal_of(facts), Contains("does not run"));
    }
}

TEST_CASE("what a node holds is only given up by the user's word", "[members]")
{
    auto facts = joinable();
    facts.holdings = membership::Holdings{.queues = {"orders"}, .messages = 7, .users = {"ann"}, .vhosts = {}};
    CHECK_THAT(refusal_of(facts, {}), Contains("1 queue (orders) with 7 messages, 1 user (ann)"));
    CHECK_THAT(join_decision<Step>(facts, {.discard_data = true}).loss, Contains("orders"));
    facts.holdings = {};
    facts.no_holdings = "no answer";
    CHECK_THAT(refusal_of(facts, {}), Contains("not known: no answer"));
    CHECK_FALSE(join_decision<Step>(facts, {.discard_data = true}).loss.empty());
}

TEST_CASE("holdings are what a new node does not have", "[members]")
{
    constexpr auto* k_defaults = R"({{ok,<<"guest">>},{ok,<<"/">>}})";
    auto const fresh = membership::holdings_of(
        R"(Exporting definitions ...
{"users":[{"name":"guest"}],"vhosts":[{"name":"/"}],"queues":[],"policies":[],"exchanges":[{"name":"amq.rabbitmq.log"}]})",
        k_defaults);
    CHECK(membership::to_text(fresh).empty());
    auto const used = membership::holdings_of(
        R"({"users":[{"name":"guest"},{"name":"ann"}],"vhosts":[{"name":"/"},{"name":"prod"}],
            "queues":[{"name":"a","vhost":"/"},{"name":"b","vhost":"prod"}],"policies":[{"name":"p"}],
            "parameters":[{"name":"s"}],"exchanges":[{"name":"events"}]})",
        k_defaults);
    CHECK(membership::to_text(used) ==
          "2 queues (a, b in vhost prod) with their messages, 1 user (ann), 1 vhost (prod), 1 exchange, 2 "
          "policies and parameters");
    CHECK_THROWS_AS(membership::holdings_of("no JSON", k_defaults), base::Error);
}

namespace {

/// rabbit@c is new, and rabbit@a a cluster of its own.
struct JoinScene {
    JoinScene()
    {
        status(k_a, {R"("rabbit@a")"});
        status(k_c, {R"("rabbit@c")"});
        says(k_c, "rabbitmqctl export_definitions -", R"({"users":[{"name":"guest"}],"vhosts":[{"name":"/"}]})");
        says(
            k_c,
            "rabbitmqctl eval {application:get_env(rabbit, default_user), application:get_env(rabbit, default_vhost)}.",
            R"({{ok,<<"guest">>},{ok,<<"/">>}})");
        says(k_c, "rabbitmqctl eval net_adm:ping(binary_to_atom(_1, utf8)). -- rabbit@a", "pong\n");
    }
    void says(std::string const& node, std::string const& line, std::string const& output)
    {
        runner.answer(node, line, base::Finished{.status = 0, .output = output, .errors = {}});
    }
    /// The members of the stream coordinator at the next census, as JSON.
    void coordinator(std::string const& members)
    {
        auto const command = recover::census_command({k_a, k_c}, recover::CensusDepth::states);
        auto const census =
            R"({"has_queues":true,"can_force":true,"groups":[{"kind":"coordinator","members":[)" + members + "]}]}";
        says(k_a, fmt::format("{}", fmt::join(command, " ")), "\ncensus:" + base::to_base64(census) + "\n");
    }
    /// Its cluster's members at the first look, the second, ...
    void status(std::string const& node, std::vector<std::string> const& members)
    {
        for (auto const& one : members) {
            auto const names = logs::node_names(one, SIZE_MAX);
            runner.answer(
                node, status_line(),
                status_answer(names, names, R"({"version": "4.3.6", "erlang": "27.1", "flags": {"khepri_db": true}})"));
        }
    }
    procedure::Outcome join()
    {
        return membership::join(k_c, k_a, {},
                                {.runner = runner,
                                 .clock = clock,
                                 .stop = stop,
                                 .deadline = clock.now() + 10min,
                                 .agrees = [](auto const& /*step*/) { return false; },
                                 .begins = [](auto const& /*step*/) {},
                                 .waits = [](auto const& /*reason*/) {}});
    }
    /// What was done to nodes, looks left out.
    std::vector<std::string> changes() const
    {
        std::vector<std::string> lines;
        for (auto const& line : runner.done()) {
            bool const changes = line.ends_with("_app") || line.contains("forget_cluster_node") ||
                                 line.contains("join_cluster") || line.contains(" reset");
            if (changes) {
                lines.push_back(line);
            }
        }
        return lines;
    }

    FakeRunner runner;
    ManualClock clock;
    base::Stop stop;
};

base::Finished const k_fails{.status = 69, .output = {}, .errors = "Error: not this time\n"};

} // namespace

TEST_CASE("a join is looked at again before it counts", "[members]")
{
    JoinScene scene;
    auto const* const both = R"("rabbit@a","rabbit@c")";
    scene.status(k_a, {both});
    scene.status(k_c, {both});
    std::string const leader = R"({"node":"rabbit@a","state":"leader"},)";
    bool const counts_an_earlier_node = GENERATE(false, true);
    if (counts_an_earlier_node) {
        scene.coordinator(leader + R"({"node":"rabbit@c","state":"stopped"})");
    }
    scene.coordinator(leader + R"({"node":"rabbit@c","state":"follower"})");
    auto const outcome = scene.join();
    CHECK(outcome.done());
    REQUIRE_FALSE(outcome.taken.empty());
    CHECK(outcome.taken.back().step.code == (counts_an_earlier_node ? "restore" : "join"));
    CHECK(scene.changes() == std::vector<std::string>{"rabbit@c: rabbitmqctl stop_app",
                                                      "rabbit@c: rabbitmqctl join_cluster rabbit@a",
                                                      "rabbit@c: rabbitmqctl start_app"});
}

TEST_CASE("a second run completes a member that the stream coordinator lacks", "[members]")
{
    JoinScene scene;
    auto const* const both = R"("rabbit@a","rabbit@c")";
    scene.status(k_a, {both});
    scene.status(k_c, {both});
    std::string const leader = R"({"node":"rabbit@a","state":"leader"})";
    scene.coordinator(leader + R"(,{"node":"rabbit@c","state":"follower"})");
    scene.coordinator(leader);
    scene.coordinator(leader + R"(,{"node":"rabbit@c","state":"follower"})");
    REQUIRE(scene.join().done());
    auto const again = scene.join();
    CHECK(again.done());
    REQUIRE(again.taken.size() == 1);
    CHECK(again.taken.front().step.code == "restore");
}

TEST_CASE("a node that is refused runs again as before", "[members]")
{
    JoinScene scene;
    scene.runner.answer(k_c, "rabbitmqctl join_cluster rabbit@a", k_fails);
    CHECK_THROWS_WITH(scene.join(), Contains("not this time") && Contains("runs again as before"));
    CHECK(scene.changes().back() == "rabbit@c: rabbitmqctl start_app");
    CHECK(scene.changes().size() == 3);
}

TEST_CASE("a node that joins a cluster which then takes no changes is removed again", "[members]")
{
    JoinScene scene;
    scene.status(k_a, {R"("rabbit@a","rabbit@c")"});
    scene.runner.answer(k_a, "rabbitmqctl set_global_parameter rmqha_join true", k_fails);
    CHECK_THROWS_WITH(scene.join(), Contains("was removed again"));
    auto const changes = scene.changes();
    REQUIRE(changes.size() == 6); // it is not started: it might join by itself
    CHECK(changes.at(4) == "rabbit@a: rabbitmqctl forget_cluster_node rabbit@c");
    CHECK(changes.at(5) == "rabbit@c: rabbitmqctl reset");
}

TEST_CASE("a second node that died as it joined with Khepri is dropped, so that the first has a majority", "[members]")
{
    using Join = recover::Life::Join;
    using Words = std::vector<std::string>;
    auto facts = joinable();
    facts.stamp = "now";
    facts.peer.members = {k_a, k_c};
    facts.peer.running = {k_a};
    facts.joiner.serves = false;
    facts.joiner.process = runner::ProcessState::stopped;
    facts.joiner.places.data = "/data/c";
    facts.joiner.has_data = true;
    facts.joiner.life.join = Join::begun;
    auto const step = join_decision<Step>(facts);
    CHECK(step.code == "undo");
    REQUIRE(step.commands.size() == 3);
    CHECK(step.commands.at(1).node == k_a);
    CHECK(std::get<Words>(step.commands.at(1).what).at(1) == "force_standalone_khepri_boot");
    CHECK(std::get<Words>(step.commands.at(2).what) == Words{"mv", "-T", "/data/c", "/data/c.now"});

    SECTION("one that has served since is only started")
    {
        facts.joiner.life.join = Join::none;
        CHECK(join_decision<Step>(facts).code == "start");
    }
    SECTION("and so is a third node")
    {
        facts.peer.members = {k_a, k_b, k_c};
        CHECK(join_decision<Step>(facts).code == "start");
    }
    SECTION("one that was started again is waited for, until its own try has failed")
    {
        facts.joiner.process = runner::ProcessState::running;
        facts.joiner.life.state = recover::Life::State::boots;
        join_decision<procedure::Wait>(facts);
        facts.joiner.life.join = Join::failed;
        CHECK(join_decision<Step>(facts).code == "undo");
    }
}
