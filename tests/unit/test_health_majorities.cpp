// The majorities of the stream coordinator, of Khepri, and of queues in a partition: from answers to findings.
#include "base/stop.hpp"
#include "health/collect.hpp"
#include "health/detection.hpp"
#include "health/findings.hpp"
#include "management/queue_checks.hpp"
#include "queues/listing.hpp"
#include "safety/stop_answer.hpp"
#include "support/catch.hpp"
#include "support/fake_transport.hpp"
#include "support/node_samples.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

using namespace rmqha;
using Catch::Contains;
using health::Severity;

namespace {

/// Three nodes r1@h1 to r3@h3 with one queue or stream "q" on all of them, healthy until a test says otherwise.
class ThreeBrokers {
public:
    using Numbers = std::vector<int>;

    explicit ThreeBrokers(std::string type) : m_type(std::move(type))
    {
        transport.answer(management::path::k_whoami, 200, R"({"name":"ops","tags":["administrator"]})");
        transport.answer(management::path::k_alarms, 200, R"({"status":"ok"})");
        transport.answer(management::path::k_quorum_critical, 200, R"({"status":"ok"})");
        set_khepri("disabled");
        list_online({1, 2, 3});
        for (int const node : {1, 2, 3}) {
            set_view(node, {1, 2, 3});
            set_coordinator_bytes(node, 100'000);
        }
    }

    static std::string name(int node) { return fmt::format("r{0}@h{0}", node); }

    void set_khepri(std::string const& state)
    {
        transport.answer(management::path::k_feature_flags, 200,
                         nlohmann::json::array({{{"name", "khepri_db"}, {"state", state}}}).dump());
    }
    void set_coordinator_bytes(int node, int bytes)
    {
        nlohmann::json const memory{
            {"strategy", "rss"}, {"total", {{"rss", 1}}}, {"stream_queue_coordinator_procs", bytes}};
        transport.answer(management::memory_path(name(node)), 200, nlohmann::json{{"memory", memory}}.dump());
    }
    void set_processes(int node, int count)
    {
        transport.answer(fmt::format("http://h{}:15692{}", node, management::path::k_metrics), 200,
                         fmt::format("rabbitmq_identity_info{{rabbitmq_node=\"{}\"}} 1\n"
                                     "rabbitmq_erlang_processes_used {}\n",
                                     name(node), count));
    }
    /// What the node reports of the cluster's `members`.
    void set_view(int node, Numbers const& running, Numbers const& partitions = {}, Numbers const& members = {1, 2, 3})
    {
        auto list = nlohmann::json::array();
        for (int const member : members) {
            list.push_back({{"name", name(member)},
                            {"running", std::ranges::count(running, member) > 0},
                            {"partitions", names(member == node ? partitions : Numbers{})}});
        }
        transport.answer(fmt::format("http://h{}:15672{}", node, management::path::k_nodes), 200, list.dump());
    }
    void list_online(Numbers const& online, Numbers const& members = {1, 2, 3})
    {
        nlohmann::json const queue{{"vhost", "/"},           {"name", "q"},       {"type", m_type},
                                   {"state", "running"},     {"leader", name(1)}, {"members", names(members)},
                                   {"online", names(online)}};
        transport.answer(management::path::k_queues, 200, nlohmann::json::array({queue}).dump());
    }
    void object_to(std::string const& item)
    {
        transport.answer(management::path::k_quorum_critical, 503, R"({"status":"failed","queues":[)" + item + "]}");
    }
    /// These nodes answer nothing.
    void lose(Numbers const& nodes, health::Asked::Outcome outcome = health::Asked::Outcome::refused)
    {
        Numbers left{1, 2, 3};
        for (int const node : nodes) {
            std::erase(left, node);
            m_lost[fmt::format("h{}", node)] = outcome;
            for (auto const* const path :
                 {management::path::k_whoami, management::path::k_nodes, management::path::k_quorum_critical}) {
                transport.fault(fmt::format("http://h{}:15672{}", node, path), http::FaultKind::refused, "refused");
            }
        }
        for (int const node : left) {
            set_view(node, left);
        }
        list_online(left);
    }

    health::CollectOptions options() const
    {
        auto options = test::two_nodes_asked(version);
        options.nodes.clear();
        for (int const node : {1, 2, 3}) {
            options.nodes.push_back({.host = fmt::format("h{}", node),
                                     .port = 5672,
                                     .management_port = 15672,
                                     .prometheus_port = 15692,
                                     .name = name(node)});
        }
        options.log_in = [this, log_in = options.log_in](config::Node const& node, base::TimePoint deadline) {
            auto const lost = m_lost.find(node.host);
            return lost == m_lost.end() ? log_in(node, deadline) : health::Login{{lost->second, "lost", {}}, {}, {}};
        };
        return options;
    }
    health::Snapshot snapshot() { return health::assemble(health::collect(options(), transport, m_stop)); }

    std::vector<health::Finding> found(std::string const& code)
    {
        auto findings = health::findings_of(snapshot(), {});
        std::erase_if(findings, [&](auto const& one) { return one.code != code || one.severity == Severity::skipped; });
        return findings;
    }
    health::Finding only(std::string const& code)
    {
        auto const findings = found(code);
        REQUIRE(findings.size() == 1);
        return findings.front();
    }
    bool coordinator_needs(int node)
    {
        auto const answer =
            safety::answer_of(safety::collect_stop_facts(options(), transport, m_stop), {.nodes = {name(node)}});
        return std::ranges::count(answer.objections, "STOP-STREAM-COORDINATOR", &safety::Objection::code) > 0;
    }

    test::FakeTransport transport;
    std::string version = "4.2.5";

private:
    static std::vector<std::string> names(Numbers const& nodes)
    {
        std::vector<std::string> list;
        std::ranges::transform(nodes, std::back_inserter(list), name);
        return list;
    }

    std::string m_type;
    std::map<std::string, health::Asked::Outcome> m_lost;
    base::Stop m_stop;
};

constexpr auto* k_coordinator_item = R"({"name":"rabbit_stream_coordinator","type":"process"})";

} // namespace

TEST_CASE("a running node without a member of the stream coordinator is a warning, and only it may stop")
{
    ThreeBrokers brokers("stream");
    CHECK(brokers.found("STREAM-COORDINATOR-MISSING").empty());
    CHECK_FALSE(brokers.coordinator_needs(1));
    brokers.set_coordinator_bytes(3, 0);
    auto const finding = brokers.only("STREAM-COORDINATOR-MISSING");
    CHECK(finding.severity == Severity::warning);
    CHECK(finding.object.node() == "r3@h3");
    CHECK(brokers.found("QUEUE-DOWN").empty());
    CHECK(brokers.coordinator_needs(1));
    brokers.object_to(k_coordinator_item); // every node's check says so
    CHECK_FALSE(brokers.coordinator_needs(3));
}

TEST_CASE("streams are down while fewer than a majority of nodes run their coordinator")
{
    ThreeBrokers brokers("stream");
    brokers.set_coordinator_bytes(2, 0);
    SECTION("two running nodes lack it")
    {
        brokers.set_coordinator_bytes(3, 0);
        CHECK(brokers.only("QUEUE-DOWN").evidence ==
              "the stream coordinator has no majority: it does not run on r2@h2, r3@h3");
        CHECK_THAT(brokers.only("QUEUE-DOWN").remedy.text(), Contains("rmqha failover recover --cluster"));
    }
    SECTION("one lacks it, and another is down")
    {
        brokers.lose({3});
        CHECK(brokers.only("QUEUE-DOWN").remedy == "bring back r3@h3");
    }
}

TEST_CASE("with a node down, streams are unknown only where the others cannot report their coordinator")
{
    ThreeBrokers brokers("stream");
    brokers.lose({3});
    brokers.version = "3.13.7";
    CHECK(brokers.found("QUEUE-DOWN").empty());
    brokers.version = "3.10.8"; // which reports 0 bytes in any case
    brokers.set_coordinator_bytes(1, 0);
    CHECK(brokers.only("QUEUE-DOWN").severity == Severity::unknown);
}

TEST_CASE("a node's memory breakdown is not asked for without streams, nor of a large node without a doubt")
{
    ThreeBrokers quorum("quorum");
    quorum.set_coordinator_bytes(3, 0);
    CHECK(quorum.found("STREAM-COORDINATOR-MISSING").empty());

    ThreeBrokers brokers("stream");
    brokers.set_coordinator_bytes(3, 0);
    brokers.set_processes(3, 500'000);
    CHECK(brokers.found("STREAM-COORDINATOR-MISSING").empty());
    brokers.object_to(k_coordinator_item);
    CHECK(brokers.found("STREAM-COORDINATOR-MISSING").size() == 1);
}

TEST_CASE("a stream that has lost a replica is not healthy")
{
    ThreeBrokers brokers("stream");
    CHECK(brokers.found("QUEUE-CRITICAL").empty());
    SECTION("it was removed")
    {
        brokers.list_online({1, 2}, {1, 2});
        CHECK(brokers.only("QUEUE-CRITICAL").remedy == "add a member: rmqha queue repair --vhost / q --target 3");
    }
    SECTION("it does not run, though the list has it online")
    {
        brokers.object_to(R"({"name":"q","virtual_host":"/","type":"rabbit_stream_queue"})");
        CHECK(brokers.only("QUEUE-CRITICAL").severity == Severity::unknown);
        brokers.transport.answer(management::path::k_online_members, 200,
                                 R"([{"vhost":"/","name":"q","messages":0,"online":["r1@h1","r2@h2"]}])");
        CHECK_THAT(brokers.only("QUEUE-CRITICAL").remedy.text(), Contains("check its members on r3@h3"));
    }
}

TEST_CASE("Khepri without a majority is a finding wherever the broker says that it uses Khepri")
{
    ThreeBrokers brokers("quorum");
    brokers.set_khepri("enabled");
    SECTION("one node is down")
    {
        brokers.lose({3});
        CHECK(brokers.found("METADATA-NO-MAJORITY").empty());
    }
    SECTION("two are down")
    {
        brokers.lose({2, 3});
        CHECK(brokers.only("METADATA-NO-MAJORITY").severity == Severity::critical);
        for (auto const* const code : {"METADATA-NO-MAJORITY", "QUEUE-DOWN"}) {
            CHECK_THAT(brokers.only(code).remedy.text(), Catch::EndsWith("rmqha failover recover --lost r2@h2 r3@h3"));
        }
        brokers.set_khepri("disabled");
        CHECK(brokers.found("METADATA-NO-MAJORITY").empty());
    }
    SECTION("two hang")
    {
        brokers.lose({2, 3}, health::Asked::Outcome::silent);
        CHECK(brokers.only("METADATA-NO-MAJORITY").severity == Severity::critical);
        CHECK_THAT(brokers.only("METADATA-NO-MAJORITY").remedy.text(), !Contains("--lost"));
        brokers.transport.fault(management::path::k_feature_flags, http::FaultKind::timed_out, "no answer");
        CHECK(brokers.only("METADATA-NO-MAJORITY").severity == Severity::unknown);
    }
}

TEST_CASE("quorum queues and streams work in a partition of Mnesia once the nodes reach each other again")
{
    ThreeBrokers brokers(GENERATE("quorum", "stream"));
    brokers.version = "3.13.7";
    brokers.set_view(1, {1}, {2, 3});
    brokers.set_view(2, {2}, {1, 3});
    brokers.set_view(3, {3}, {1, 2});
    brokers.transport.answer("/api/queues/quorum/%2F/q/status", 200, R"([{"Node Name":"r1@h1","Raft State":"leader"},
        {"Node Name":"r2@h2","Raft State":"follower"},{"Node Name":"r3@h3","Raft State":"follower"}])");
    CHECK(brokers.found("PARTITION").size() == 3);
    CHECK(brokers.found("QUEUE-DOWN").empty());
    auto const snapshot = brokers.snapshot();
    CHECK(queues::copies_of(snapshot.queues->front(), snapshot.running).online == 3);

    brokers.list_online({1}); // the network has failed again
    CHECK(brokers.only("QUEUE-DOWN").severity == Severity::critical);
}

TEST_CASE("a node that runs as a cluster of its own is not blamed on the network")
{
    ThreeBrokers brokers("quorum");
    brokers.set_view(1, {1, 2});
    brokers.set_view(2, {1, 2});
    brokers.set_view(3, {3}, {}, {3});
    CHECK_THAT(brokers.only("VIEWS-DISAGREE").remedy.text(),
               Catch::EndsWith("rmqha failover recover --cluster --dry-run"));
    for (auto const& node : health::detect(brokers.snapshot()).nodes) {
        CHECK_THAT(node.remedy.text(), !Contains("network"));
    }
}

TEST_CASE("a drained node, and the members that it has stopped, are brought back with revive")
{
    auto snapshot = test::healthy_snapshot();
    snapshot.nodes[2].state = health::NodeState::draining;
    snapshot.queues->front().online = std::vector<std::string>{"r1@h1", "r2@h2"};
    auto const findings = health::findings_of(snapshot, {});
    REQUIRE(findings.size() == 2);
    for (auto const& finding : findings) {
        CHECK_THAT(finding.remedy.text(), Catch::EndsWith("rmqha cluster revive r3@h3"));
    }
}

TEST_CASE("a node that is down and no longer a member must not be started with its old data")
{
    ThreeBrokers brokers("quorum");
    brokers.lose({3});
    CHECK(brokers.only("NODE-DOWN").remedy == "rmqha failover recover r3@h3");
    brokers.set_view(1, {1, 2}, {}, {1, 2});
    brokers.set_view(2, {1, 2}, {}, {1, 2});
    CHECK_THAT(brokers.only("NODE-DOWN").remedy.text(),
               Catch::Contains("never start it with its old data") && Catch::Contains("do not reset it"));
}
