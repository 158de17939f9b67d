#include "base/stop.hpp"
#include "management/queue_checks.hpp"
#include "safety/stop_facts.hpp"
#include "support/catch.hpp"
#include "support/fake_transport.hpp"
#include "support/node_samples.hpp"

#include <algorithm>

using namespace rmqha;
using namespace std::chrono_literals;
namespace path = management::path;

namespace {

/// RabbitMQ 3.10 as it answers a user with these tags: of a stream the list has no members.
void answer_all(test::FakeTransport& transport, std::string const& tags)
{
    transport.answer(path::k_whoami, 200, R"({"name":"ops","tags":[)" + tags + "]}");
    transport.answer(path::k_nodes, 200, R"([{"name":"r1@a","running":true},{"name":"r2@b","running":false}])");
    transport.answer(path::k_alarms, 200, R"({"status":"ok"})");
    transport.answer(path::k_quorum_critical, 200, R"({"status":"ok"})");
    transport.answer(path::k_feature_flags, 401, R"({"error":"not_authorised","reason":"Not administrator user"})");
    transport.answer(path::k_queues, 200,
                     R"([{"vhost":"/","name":"q","type":"quorum","members":["r1@a"]},)"
                     R"({"vhost":"a b","name":"s/1","type":"stream","node":"r1@a"}])");
    transport.answer("/api/queues/a%20b/s%2F1", 200,
                     R"({"vhost":"a b","name":"s/1","type":"stream","members":["r1@a","r2@b"],"online":["r1@a"]})");
    transport.answer(path::k_vhosts, 200, R"([{"name":"/"},{"name":"v w"}])");
    transport.answer("/api/policies/%2F", 200, "[]");
    transport.answer("/api/policies/v%20w", 401,
                     R"({"error":"not_authorised","reason":"User not authorised to access virtual host"})");
}

bool asked_for(test::FakeTransport const& transport, std::string const& what)
{
    return std::ranges::any_of(transport.asked(),
                               [&](auto const& request) { return request.url.find(what) != std::string::npos; });
}

} // namespace

TEST_CASE("members of streams are asked for where the list lacks them, and all nodes there are, and the rest")
{
    test::FakeTransport transport;
    answer_all(transport, R"("monitoring")");
    base::Stop const stop;
    auto const facts = safety::collect_stop_facts(test::two_nodes_asked("3.10.8"), transport, stop);
    CHECK(facts.user == "ops");
    REQUIRE(facts.snapshot.queues);
    CHECK(facts.snapshot.queues->at(1).members == std::vector<std::string>{"r1@a", "r2@b"});
    CHECK(facts.snapshot.queues->at(1).online == std::vector<std::string>{"r1@a"});
    CHECK_FALSE(asked_for(transport, "/api/queues/%2F/q")); // whose members are known
    CHECK(*value_of(facts.members) == std::set<std::string>{"r1@a", "r2@b"});
    CHECK_FALSE(*value_of(facts.snapshot.khepri)); // there is none in 3.10, though flags are of administrators only
    CHECK(*value_of(facts.hidden_vhosts) == std::set<std::string>{"v w"});
    CHECK(asked_for(transport, "family=ra_metrics"));
    CHECK_FALSE(facts.partition_handling);
}

TEST_CASE("an administrator need not ask which vhosts it sees")
{
    test::FakeTransport transport;
    answer_all(transport, R"("administrator")");
    base::Stop const stop;
    CHECK(value_of(safety::collect_stop_facts(test::two_nodes_asked("3.10.8"), transport, stop).hidden_vhosts)
              ->empty());
    CHECK_FALSE(asked_for(transport, path::k_vhosts));
}

TEST_CASE("a stream that one node does not tell of another is asked for, and else stays without members")
{
    test::FakeTransport transport;
    answer_all(transport, R"("administrator")");
    transport.fault("http://a:15672/api/queues/a%20b/s%2F1", http::FaultKind::timed_out, "no answer within 2.0s");
    base::Stop const stop;
    CHECK(safety::collect_stop_facts(test::two_nodes_asked("3.10.8"), transport, stop)
              .snapshot.queues->at(1)
              .members.size() == 2);
    transport.fault("http://b:15672/api/queues/a%20b/s%2F1", http::FaultKind::timed_out, "no answer within 2.0s");
    CHECK(safety::collect_stop_facts(test::two_nodes_asked("3.10.8"), transport, stop)
              .snapshot.queues->at(1)
              .members.empty());
}

TEST_CASE("the broker's own tool says where a stream's replicas are, and which run")
{
    management::Queue stream;
    CHECK(safety::read_stream_status(R"([{"role":"writer","node":"r1@a","offset":-1,"committed_offset":-1},
        {"role":"replica","node":"r2@b","offset":"undefined"},{"node":"r3@c"}])",
                                       stream));
    CHECK(stream.members == std::vector<std::string>{"r1@a", "r2@b", "r3@c"});
    CHECK(stream.online == std::vector<std::string>{"r1@a"});
    for (auto const* const other : {"", "[]", "{}", "Error: no such queue", "[1]"}) {
        management::Queue untold;
        CHECK_FALSE(safety::read_stream_status(other, untold));
        CHECK(untold.members.empty());
    }
}

TEST_CASE("a member without Raft metrics is not dead: its queue is asked")
{
    test::FakeTransport transport;
    answer_all(transport, R"("administrator")");
    transport.answer(path::k_nodes, 200, R"([{"name":"r1@a","running":true},{"name":"r2@b","running":true}])");
    transport.answer(path::k_queues, 200, R"([{"vhost":"/","name":"q","type":"quorum","leader":"r1@a",
        "members":["r1@a","r2@b"],"online":["r1@a","r2@b"]}])");
    auto const answer_metrics = [&](std::string const& node, std::string const& queue) {
        auto const address = "http://" + node.substr(3) + ":15692";
        transport.answer(address + path::k_figures_and_depths, 200,
                         "rabbitmq_identity_info{rabbitmq_node=\"" + node + "\"} 1\n");
        transport.answer(address + path::k_raft_indexes, 200,
                         "rabbitmq_detailed_raft_log_commit_index{vhost=\"/\",queue=\"" + queue + "\"} 5\n");
    };
    auto const answer_status = [&](std::string const& second) {
        transport.answer("/api/queues/quorum/%2F/q/status", 200,
                         R"([{"Node Name":"r1@a","Raft State":"leader","Last Applied":20,"Commit Index":20},
                             {"Node Name":"r2@b",)" +
                             second + "}]");
    };
    base::Stop const stop;
    auto const queue = [&] {
        return safety::collect_stop_facts(test::two_nodes_asked("4.2.5"), transport, stop).snapshot.queues->front();
    };
    using Names = std::vector<std::string>;
    answer_metrics("r1@a", "q");
    answer_metrics("r2@b", "other");
    SECTION("it follows, and its lag is known")
    {
        answer_status(R"("Raft State":"follower","Last Applied":13,"Commit Index":13)");
        CHECK(queue().online == Names{"r1@a", "r2@b"});
        CHECK(queue().lags == std::map<std::string, std::uint64_t>{{"r2@b", 7}});
    }
    SECTION("it has stopped")
    {
        answer_status(R"("Raft State":"noproc")");
        CHECK(queue().online == Names{"r1@a"});
    }
    SECTION("the queue does not answer, and no node's check objects to it")
    {
        CHECK(queue().online == Names{"r1@a", "r2@b"});
    }
    SECTION("queues whose members all have metrics are not asked")
    {
        answer_metrics("r2@b", "q");
        CHECK(queue().online == Names{"r1@a", "r2@b"});
        CHECK_FALSE(asked_for(transport, "/status"));
    }
}

TEST_CASE("when no node answers everything is a problem, and nothing hangs")
{
    test::FakeTransport transport;
    for (auto const* const question : {path::k_whoami, path::k_nodes}) {
        transport.fault(question, http::FaultKind::refused, "refused");
    }
    base::Stop const stop;
    auto asking = test::two_nodes_asked("3.10.8");
    asking.log_in = [](config::Node const&, base::TimePoint) { return health::Login{}; };
    auto const facts = safety::collect_stop_facts(asking, transport, stop);
    CHECK(problem_of(facts.members) != nullptr);
    CHECK(problem_of(facts.snapshot.khepri) != nullptr);
    REQUIRE(problem_of(facts.hidden_vhosts) != nullptr);
    CHECK(problem_of(facts.hidden_vhosts)->reason == "no management API answered: refused");
}
