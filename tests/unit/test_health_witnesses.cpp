#include "base/stop.hpp"
#include "health/collect.hpp"
#include "health/findings.hpp"
#include "management/queue_checks.hpp"
#include "support/catch.hpp"
#include "support/fake_transport.hpp"
#include "support/node_samples.hpp"

#include <fmt/format.h>

#include <algorithm>

using namespace rmqha;
namespace path = management::path;

namespace {

using Names = std::vector<std::string>;

/// A quorum queue with members on r1 and r2, whose nodes run: RabbitMQ lists both as online, whatever they do.
class Witnessed {
public:
    explicit Witnessed(std::string version = "4.3.6") : m_version(std::move(version))
    {
        transport.answer(path::k_whoami, 200, R"({"name":"ops","tags":["administrator"]})");
        transport.answer(path::k_nodes, 200, R"([{"name":"r1@a","running":true},{"name":"r2@b","running":true},
            {"name":"r3@c","running":true}])");
        transport.answer(path::k_queues, 200, R"([{"vhost":"/","name":"q","type":"quorum","leader":"r1@a",
            "state":"running","members":["r1@a","r2@b","r3@c"],"online":["r1@a","r2@b","r3@c"]}])");
        for (auto const* const check : {path::k_quorum_critical, path::k_without_leader}) {
            transport.answer(check, 200, R"({"status":"ok"})");
        }
    }

    void object(std::string const& check)
    {
        transport.answer(check, 503,
                         R"({"status":"failed","queues":[{"name":"q","virtual_host":"/","type":"quorum"}]})");
    }
    void members_say(std::string const& r1, std::string const& r2, std::string const& r3,
                     std::string const& membership = "voter")
    {
        transport.answer("/api/queues/quorum/%2F/q/status", 200,
                         fmt::format(R"([{{"Node Name":"r1@a","Raft State":"{}","Membership":"voter"}},
                             {{"Node Name":"r2@b","Raft State":"{}","Membership":"{}"}},
                             {{"Node Name":"r3@c","Raft State":"{}","Membership":"voter"}}])",
                                     r1, r2, membership, r3));
    }

    health::Snapshot snapshot()
    {
        base::Stop const stop;
        return health::assemble(health::collect(test::two_nodes_asked(m_version), transport, stop));
    }
    management::Queue queue() { return snapshot().queues->front(); }
    bool asked(std::string const& what) const
    {
        return std::ranges::any_of(transport.asked(), [&](auto const& one) { return one.url.contains(what); });
    }

    test::FakeTransport transport;

private:
    std::string m_version;
};

} // namespace

TEST_CASE("while no node objects to a quorum queue its members are asked nothing")
{
    Witnessed broker;
    CHECK(broker.queue().online->size() == 3);
    CHECK_FALSE(broker.asked("/status"));
    CHECK_FALSE(broker.asked(path::k_online_members));
}

TEST_CASE("members that have died on running nodes are not online, and a queue without enough of them is down")
{
    Witnessed broker;
    broker.object(path::k_quorum_critical);
    broker.members_say("leader", "noproc", "follower");
    CHECK(broker.queue().online == Names{"r1@a", "r3@c"});
    broker.members_say("noproc", "noproc", "noproc");
    auto const findings = health::queue_findings_of(broker.snapshot(), {});
    REQUIRE(test::only(findings, "QUEUE-DOWN") != nullptr);
    CHECK(test::only(findings, "QUEUE-DOWN")->evidence == "0 of 3 members online, majority is 2");
}

TEST_CASE("the members of a queue that survives two lost nodes are asked, as no check tells that one has died")
{
    Witnessed broker;
    broker.transport.answer(path::k_queues, 200, R"([{"vhost":"/","name":"q","type":"quorum","leader":"r1@a",
        "state":"running","members":["r1@a","r2@b","r3@c","r4@d","r5@e"],
        "online":["r1@a","r2@b","r3@c","r4@d","r5@e"]}])");
    broker.transport.answer("/api/queues/quorum/%2F/q/status", 200, R"([{"Node Name":"r1@a","Raft State":"leader"},
        {"Node Name":"r2@b","Raft State":"noproc"},{"Node Name":"r3@c","Raft State":"follower"},
        {"Node Name":"r4@d","Raft State":"follower"},{"Node Name":"r5@e","Raft State":"follower"}])");
    CHECK(broker.queue().online == Names{"r1@a", "r3@c", "r4@d", "r5@e"});
}

TEST_CASE("a member without a vote counts towards no majority")
{
    Witnessed broker;
    broker.object(path::k_quorum_critical);
    broker.members_say("leader", "follower", "follower", "promotable");
    CHECK(broker.queue().online == Names{"r1@a", "r3@c"});
}

TEST_CASE("the checks find a member without a vote, which RabbitMQ 3.13 calls a voter")
{
    Witnessed broker("3.13.7");
    broker.object(path::k_quorum_critical);
    broker.members_say("leader", "follower", "follower");
    CHECK_FALSE(broker.queue().online); // it may be r3, which was not asked
    broker.transport.answer(std::string("http://b:15672") + path::k_quorum_critical, 200, R"({"status":"ok"})");
    CHECK(broker.queue().online == Names{"r1@a", "r3@c"});
}

TEST_CASE("a queue is without a leader when all nodes of its members say so, and its members do not know better")
{
    Witnessed broker;
    broker.object(path::k_without_leader);
    auto const down = [&] {
        return test::only(health::queue_findings_of(broker.snapshot(), {}), "QUEUE-DOWN") != nullptr;
    };
    CHECK(down());
    broker.members_say("leader", "follower", "follower");
    CHECK_FALSE(down());
    broker.members_say("follower", "follower", "follower");
    CHECK(down());
    broker.transport.answer("http://b:15672/api/queues/quorum/%2F/q/status", 500, "");
    broker.transport.answer("http://a:15672/api/queues/quorum/%2F/q/status", 500, "");
    broker.transport.answer(std::string("http://b:15672") + path::k_without_leader, 200, R"({"status":"ok"})");
    CHECK_FALSE(down()); // r1 may only have lost its own member
}

TEST_CASE("where members cannot say it, what their leader counted does, and else it is not known")
{
    Witnessed broker;
    broker.object(path::k_quorum_critical);
    broker.transport.answer(path::k_online_members, 200,
                            R"([{"vhost":"/","name":"q","online":["r1@a","r2@b"],"messages":0}])");
    CHECK(broker.queue().online == Names{"r1@a", "r2@b"});
    broker.transport.answer(path::k_online_members, 200,
                            R"([{"vhost":"/","name":"q","online":["r1@a","r2@b","r3@c"]}])");
    auto const snapshot = broker.snapshot();
    CHECK_FALSE(snapshot.queues->front().online);
    CHECK(std::ranges::any_of(snapshot.gaps, [](auto const& gap) {
        return gap.code == "QUEUE-DOWN" && gap.reason.contains("cannot confirm");
    }));
}

TEST_CASE("before RabbitMQ 3.13 the list of queues has who takes part")
{
    Witnessed broker("3.10.8");
    broker.object(path::k_quorum_critical);
    CHECK(broker.queue().online->size() == 3);
    CHECK_FALSE(broker.asked("/status"));
}

TEST_CASE("no check connects a node to a member that may run as a cluster of its own")
{
    Witnessed broker;
    auto const* const absent = GENERATE("r2@b", "r3@c"); // the first takes clients, the second is not configured
    broker.transport.answer(
        path::k_nodes, 200,
        fmt::format(R"([{{"name":"r1@a","running":true}},{{"name":"{}","running":false}}])", absent));
    broker.snapshot();
    CHECK_FALSE(broker.asked(path::k_quorum_critical));
    CHECK_FALSE(broker.asked(path::k_without_leader));
}

TEST_CASE("a mirrored queue without a length is down if it does not answer")
{
    Witnessed broker("3.13.7");
    broker.transport.answer(path::k_queues, 200, R"([{"vhost":"/","name":"q","type":"classic","node":"r1@a",
        "state":"running","policy":"ha","slave_nodes":[],"synchronised_slave_nodes":[]}])");
    auto const* const direct = "/api/queues/%2F/q?disable_stats=true&enable_queue_totals=true";
    broker.transport.answer(direct, 200, R"({"messages":0})");
    CHECK(broker.queue().state == "running");
    broker.transport.answer(direct, 500, "");
    CHECK(broker.queue().state == "down");
}
