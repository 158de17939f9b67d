#include "base/error.hpp"
#include "management/request.hpp"
#include "queues/choice.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/fake_context.hpp"
#include "support/fake_network.hpp"
#include "support/health_samples.hpp"

using namespace rmqha;

TEST_CASE("the cluster's nodes are those it tells, not those that can be named, and without its word there are none")
{
    auto snapshot = test::healthy_snapshot();
    for (int const number : {2, 3}) { // given by addresses that are in no name
        test::take_down(snapshot, number);
        snapshot.nodes[static_cast<std::size_t>(number - 1)].name.clear();
    }
    CHECK_THROWS_WITH(queues::members_of(queues::view_of(health::Snapshot(snapshot), {})),
                      "no node returned the list of cluster nodes");
    snapshot.members = std::set<std::string>{"r1@h1", "r2@h2", "r3@h3"};
    CHECK(queues::members_of(queues::view_of(health::Snapshot(snapshot), {})).contains("r3@h3"));
}

TEST_CASE("nodes in maintenance are told from others that run")
{
    auto snapshot = test::healthy_snapshot();
    snapshot.nodes[1].state = health::NodeState::draining;
    CHECK(queues::view_of(health::Snapshot(snapshot), {}).drained == std::set<std::string>{"r2@h2"});
}

TEST_CASE("queues that the user may not see are not called absent")
{
    test::FakeNetwork network;
    network.http.answer("/api/whoami", 200, R"({"name":"app","tags":["management"]})");
    test::FakeContext context({{.host = "127.0.0.1", .port = 1, .management_port = 2, .name = {}}}, network);
    auto snapshot = test::healthy_snapshot();
    snapshot.queues.emplace();
    auto const code_for = [&](queues::Choice const& choice) {
        auto const view = queues::view_of(health::Snapshot(snapshot), {});
        return test::error_of([&] { queues::chosen_queues(context, view, choice); }).code();
    };
    queues::Choice const orders{.names = {"orders"}, .pattern = {}};
    CHECK(code_for(orders) == base::ExitCode::denied); // such a user is not told whether a vhost exists
    auto const built_in = management::names_path("exchanges", "/", "amq.direct");
    network.http.answer(built_in, 401,
                        R"({"error":"not_authorised","reason":"User not authorised to access virtual host"})");
    CHECK(code_for(orders) == base::ExitCode::denied);
    network.http.answer(built_in, 200, "{}");
    snapshot.hidden_vhosts = {context.settings().vhost};
    CHECK(code_for(orders) == base::ExitCode::denied);
    CHECK(code_for({.names = {}, .pattern = "."}) == base::ExitCode::denied);
}

TEST_CASE("a user who lacks a tag to be told of nodes is denied")
{
    auto snapshot = test::healthy_snapshot();
    snapshot.queues.reset();
    auto const code = [&] { return test::error_of([&] { queues::view_of(health::Snapshot(snapshot), {}); }).code(); };
    CHECK(code() == base::ExitCode::unavailable);
    snapshot.queues_denied = true;
    CHECK(code() == base::ExitCode::denied);
}

TEST_CASE("nodes that answer without their queues are yet to tell them, those that refuse the user are not")
{
    auto snapshot = test::healthy_snapshot();
    CHECK_FALSE(queues::is_yet_to_tell(snapshot));
    snapshot.queues.reset();
    CHECK(queues::is_yet_to_tell(snapshot));
    for (auto& node : snapshot.nodes) {
        node.amqp = node.management = {health::Asked::Outcome::denied, "login refused", {}};
    }
    CHECK_FALSE(queues::is_yet_to_tell(snapshot));
}

TEST_CASE("what is about all queues is refused to a user who does not see them all")
{
    auto snapshot = test::healthy_snapshot();
    CHECK_NOTHROW(queues::check_all_visible(queues::view_of(health::Snapshot(snapshot), {})));
    snapshot.hidden_vhosts = {"a", "b"};
    auto const error =
        test::error_of([&] { queues::check_all_visible(queues::view_of(health::Snapshot(snapshot), {})); });
    CHECK(error.code() == base::ExitCode::denied);
    CHECK_THAT(error.what(), Catch::Contains("a, b"));
}

TEST_CASE("a stream is judged by its members, and is not called well when nobody told them while a node is down")
{
    auto snapshot = test::healthy_snapshot();
    auto& stream = snapshot.queues->front();
    stream.type = "stream";
    auto const members = std::exchange(stream.members, {});
    stream.online.reset();
    auto const look = [&] { return queues::view_of(health::Snapshot(snapshot), {}).queues.front(); };
    CHECK_FALSE(look().at_risk()); // all nodes run

    test::take_down(snapshot, 2);
    test::take_down(snapshot, 3);
    auto const unknown = look();
    CHECK(unknown.at_risk());
    REQUIRE(unknown.findings.size() == 1);
    CHECK(unknown.findings.front().severity == health::Severity::unknown);
    CHECK_FALSE(unknown.has("QUEUE-DOWN"));

    stream.members = members;
    auto const down = look();
    CHECK(down.has("QUEUE-DOWN"));
    CHECK(down.findings.front().severity == health::Severity::critical);
}

TEST_CASE("a queue that is not found while its node is down is not gone")
{
    auto const queue = test::healthy_queue("orders");
    CHECK(queues::why_not_found(queue, {"r2@h2"}) == "its node r1@h1 is down");
    CHECK(queues::why_not_found(queue, {"r1@h1", "r2@h2"}).empty());
    CHECK(queues::why_not_found({}, {"r1@h1"}) == "deleted, or its node is down");
}
