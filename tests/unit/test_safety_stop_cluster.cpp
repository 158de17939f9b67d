#include "health/permissions.hpp"
#include "support/catch.hpp"
#include "support/stop_samples.hpp"

using namespace rmqha;
using Catch::Contains;
using health::NodeState;
using health::Severity;
using management::Problem;
using safety::Objection;
using safety::StopFacts;
using safety::StopQuestion;

namespace {

using Found = std::vector<Objection>;

Found of_cluster(StopFacts const& facts, StopQuestion const& question)
{
    Found found;
    safety::add_cluster_objections(facts, question, found);
    return found;
}

Found present(StopFacts const& facts, StopQuestion const& question)
{
    Found found;
    safety::add_present_objections(facts, question, found);
    return found;
}

Found unknown(StopFacts const& facts)
{
    Found found;
    safety::add_unknown_objections(facts, found);
    return found;
}

/// The one objection, which must be of this code.
Objection the(std::string const& code, Found const& found)
{
    auto const* const one = test::only(found, code);
    if (one == nullptr || found.size() != 1) {
        FAIL("not exactly one objection " << code << " among " << found.size());
    }
    return *one;
}

StopQuestion const k_r1{.nodes = {"r1@h1"}};
StopQuestion const k_two{.nodes = {"r1@h1", "r2@h2"}};
StopQuestion const k_all{.nodes = {"r1@h1", "r2@h2", "r3@h3"}};
Problem const k_denied{Problem::Kind::permission, "user lacks the monitoring tag"};

} // namespace

TEST_CASE("what stays is what runs, less what stops and what is in maintenance")
{
    auto facts = test::stop_facts();
    CHECK(safety::staying(facts.snapshot, k_r1) == std::set<std::string>{"r2@h2", "r3@h3"});
    facts.snapshot.nodes[1].state = NodeState::draining;
    CHECK(safety::staying(facts.snapshot, k_r1) == std::set<std::string>{"r3@h3"});
    test::take_down(facts.snapshot, 3);
    CHECK(safety::staying(facts.snapshot, k_r1).empty());
}

TEST_CASE("a running node whose ports are all closed does not stay, where the broker does not tell of maintenance")
{
    auto facts = test::stop_facts();
    auto& node = facts.snapshot.nodes[1];
    node.state = NodeState::unreachable;
    node.why = "running, but AMQP at h2:5672 failed: refused";
    node.amqp = node.management = node.metrics = {health::Asked::Outcome::refused, "refused", {}};
    CHECK(safety::staying(facts.snapshot, k_r1).contains("r2@h2"));
    facts.snapshot.gaps.push_back(
        {"NODE-MAINTENANCE", "cluster", "this broker does not report maintenance mode", {}, true});
    CHECK(safety::staying(facts.snapshot, k_r1) == std::set<std::string>{"r3@h3"});
    CHECK_THAT(the("STOP-NODE-UNREACHABLE", present(facts, k_r1)).reason, Contains("it counts as gone"));
    node.metrics = test::answered_in(base::milliseconds(1)); // then only a port is wrong
    CHECK(safety::staying(facts.snapshot, k_r1).contains("r2@h2"));
}

TEST_CASE("one of three nodes may go whatever the metadata store is")
{
    auto facts = test::stop_facts();
    CHECK(of_cluster(facts, k_r1).empty());
    facts.snapshot.khepri = true;
    CHECK(of_cluster(facts, k_r1).empty());
    facts.snapshot.khepri = k_denied;
    facts.partition_handling.reset();
    CHECK(of_cluster(facts, k_r1).empty());
}

TEST_CASE("some node must be left")
{
    auto single = test::stop_facts();
    single.snapshot.nodes.resize(1);
    single.snapshot.running = {single.snapshot.nodes.front().name};
    CHECK(the("STOP-NO-NODE-LEFT", of_cluster(single, k_r1)).remedy.text().starts_with("a single node"));
    auto const one = the("STOP-NO-NODE-LEFT", of_cluster(test::stop_facts(), k_all));
    CHECK(one.severity == Severity::critical);
}

TEST_CASE("nodes that would be left and cannot be reached from here leave the answer open")
{
    auto facts = test::stop_facts();
    facts.snapshot.nodes[1].state = facts.snapshot.nodes[2].state = NodeState::unreachable;
    auto const one = the("STOP-NO-NODE-LEFT", of_cluster(facts, k_r1));
    CHECK(one.severity == Severity::unknown);
    CHECK_THAT(one.reason, Contains("r2@h2, r3@h3"));
}

TEST_CASE("Khepri needs a majority of all nodes, running or not")
{
    auto facts = test::stop_facts();
    facts.snapshot.khepri = true;
    auto const one = the("STOP-METADATA-MAJORITY", of_cluster(facts, k_two));
    CHECK(one.severity == Severity::critical);
    CHECK(one.left == 1U);
    CHECK(one.needed == 2U);
    facts.members = std::set<std::string>{"r1@h1", "r2@h2", "r3@h3", "r4@h4"}; // the fourth is down
    CHECK(the("STOP-METADATA-MAJORITY", of_cluster(facts, k_r1)).needed == 3U);
    facts.snapshot.khepri = k_denied;
    CHECK(the("STOP-METADATA-MAJORITY", of_cluster(facts, k_r1)).severity == Severity::unknown);
}

TEST_CASE("with Mnesia a minority goes on, unless it pauses itself")
{
    auto facts = test::stop_facts();
    for (auto const* const handling : {"ignore", "autoheal"}) {
        facts.partition_handling = handling;
        CHECK(of_cluster(facts, k_two).empty());
    }
    facts.partition_handling = "pause_minority";
    auto one = the(safety::k_partition_handling, of_cluster(facts, k_two));
    CHECK(one.severity == Severity::critical);
    CHECK(one.reason ==
          "1 of 3 nodes would be left, majority is 2: with cluster_partition_handling pause_minority they "
          "would pause, too");
    facts.partition_handling = R"({"pause_if_all_down":[["r1@h1"],"ignore"]})";
    CHECK(the(safety::k_partition_handling, of_cluster(facts, k_two)).severity == Severity::unknown);
    facts.partition_handling.reset();
    one = the(safety::k_partition_handling, of_cluster(facts, k_two));
    CHECK(one.severity == Severity::unknown);
    CHECK_THAT(one.remedy.text(), Contains("--environment"));
}

TEST_CASE("streams need a majority of nodes for their coordinator, with Mnesia too")
{
    auto facts = test::stop_facts();
    facts.snapshot.queues->front().type = "stream";
    CHECK(of_cluster(facts, k_r1).empty());
    CHECK(the("STOP-STREAM-COORDINATOR", of_cluster(facts, k_two)).severity == Severity::critical);
}

TEST_CASE("a node that the coordinator of streams needs must stay, though the others all run")
{
    auto facts = test::stop_facts();
    facts.needed_by_streams = {"r1@h1", "r2@h2"};
    CHECK(of_cluster(facts, k_r1).empty()); // there are no streams
    facts.snapshot.queues->front().type = "stream";
    CHECK_THAT(the("STOP-STREAM-COORDINATOR", of_cluster(facts, k_r1)).reason, Contains("without r1@h1"));
    CHECK(of_cluster(facts, {.nodes = {"r3@h3"}}).empty());
}

TEST_CASE("how many nodes there are is guessed from those known while nobody tells, and told to be unknown")
{
    auto facts = test::stop_facts();
    facts.snapshot.khepri = true;
    facts.members = k_denied;
    CHECK(the("STOP-METADATA-MAJORITY", of_cluster(facts, k_two)).needed == 2U);
    CHECK(the("STOP-NOT-KNOWN", unknown(facts)).severity == Severity::unknown);
}

TEST_CASE("a healthy cluster has nothing to object, and nothing unknown")
{
    CHECK(present(test::stop_facts(), k_r1).empty());
    CHECK(unknown(test::stop_facts()).empty());
}

TEST_CASE("an alarm speaks against a stop, but not where it goes with the node")
{
    auto facts = test::stop_facts();
    facts.snapshot.nodes[1].memory_alarm = true;
    facts.snapshot.nodes[1].disk_alarm = true;
    auto const one = the("STOP-ALARM", present(facts, k_r1));
    CHECK(one.severity == Severity::critical);
    CHECK(one.object == "r2@h2");
    CHECK_THAT(one.reason, Contains("memory and disk alarm"));
    CHECK(the("STOP-ALARM", present(facts, {.nodes = {"r2@h2"}})).severity == Severity::warning);
}

TEST_CASE("partitions, and nodes that do not agree, speak against a stop")
{
    auto facts = test::stop_facts();
    facts.snapshot.nodes[2].partitions = std::vector<std::string>{"r1@h1"};
    CHECK(the("STOP-PARTITION", present(facts, k_r1)).severity == Severity::critical);
    facts = test::stop_facts();
    facts.snapshot.nodes[2].view->running.erase("r1@h1");
    CHECK(the("STOP-PARTITION", present(facts, k_r1)).object == "cluster");
}

TEST_CASE("other nodes that are gone, in maintenance or out of reach are warnings; those to be stopped are none")
{
    auto const k_codes = {std::pair(NodeState::down, "STOP-NODE-DOWN"), std::pair(NodeState::silent, "STOP-NODE-DOWN"),
                          std::pair(NodeState::draining, "STOP-NODE-DRAINING"),
                          std::pair(NodeState::unreachable, "STOP-NODE-UNREACHABLE")};
    for (auto const& [state, code] : k_codes) {
        auto facts = test::stop_facts();
        facts.snapshot.nodes[1].state = state;
        CAPTURE(code);
        auto const one = the(code, present(facts, k_r1));
        CHECK(one.severity == Severity::warning);
        CHECK(one.object == "r2@h2");
        CHECK(present(facts, {.nodes = {"r2@h2"}}).empty());
    }
}

TEST_CASE("what could not be asked keeps the answer from being yes; what does not matter here does not")
{
    for (auto const* const code : {"QUEUE-DOWN", "PARTITION", "VIEWS-DISAGREE"}) {
        auto facts = test::stop_facts();
        facts.snapshot.gaps.push_back({code, "queues", "no node reported them", "ask again"});
        auto const one = the("STOP-NOT-KNOWN", unknown(facts));
        CHECK(one.severity == Severity::unknown);
        CHECK(one.reason == "no node reported them");
        CHECK(one.remedy == "ask again");
    }
    auto facts = test::stop_facts();
    facts.snapshot.gaps.push_back({"ALARM-MEMORY", "r2@h2", "alarms not known: silent", {}});
    CHECK(the("STOP-NOT-KNOWN", present(facts, k_r1)).object == "r2@h2");
    CHECK(unknown(facts).empty()); // a loss does not ask for alarms
    facts = test::stop_facts();
    facts.snapshot.gaps.push_back({"PARTITION", "cluster", "this broker does not tell", {}, true});
    facts.snapshot.gaps.push_back({"FEATURE-FLAGS-OFF", "cluster", "not known", {}});
    CHECK(unknown(facts).empty());
}

TEST_CASE("how far members are is left aside where nobody tells")
{
    auto facts = test::stop_facts();
    facts.snapshot.gaps.push_back({"REPLICA-LAGGING", "cluster", "this broker does not tell", {}, true});
    CHECK(the("STOP-QUEUE-CATCHING-UP", unknown(facts)).severity == Severity::skipped);
}

TEST_CASE("vhosts that the user may not see into may hold anything")
{
    auto facts = test::stop_facts();
    facts.hidden_vhosts = std::set<std::string>{"a", "b"};
    auto one = the("STOP-NOT-KNOWN", unknown(facts));
    CHECK(one.reason == "this user may not see the queues of a, b");
    CHECK(one.remedy == health::permission_remedy("ops"));
    facts.hidden_vhosts = k_denied;
    one = the("STOP-NOT-KNOWN", unknown(facts));
    CHECK_THAT(one.reason, Contains("user lacks the monitoring tag"));
}

TEST_CASE("a ready node is not stopped while that leaves clients a minority of the pods", "[safety]")
{
    auto facts = test::stop_facts();
    auto& nodes = facts.snapshot.nodes;
    nodes[0].readiness = {.is_ready = false, .is_enforced = true, .reason = "its probe fails"};
    CHECK(the("STOP-NODE-NOT-READY", of_cluster(facts, {.nodes = {"r2@h2"}})).severity == Severity::critical);
    CHECK(of_cluster(facts, {.nodes = {"r1@h1"}}).empty());

    nodes[1].readiness = nodes[0].readiness; // stopping it takes nothing from them
    CHECK(of_cluster(facts, {.nodes = {"r2@h2"}}).empty());
    CHECK(the("STOP-NODE-NOT-READY", present(facts, {.nodes = {"r2@h2"}})).severity == Severity::warning);

    facts.snapshot.gaps = {health::gap_of(codes::Fact::readiness, "cluster", "forbidden")};
    CHECK(the("STOP-NOT-KNOWN", unknown(facts)).reason == "forbidden");
}

TEST_CASE("a node whose data goes with its pod may be drained, but not stopped", "[safety]")
{
    auto facts = test::stop_facts();
    facts.snapshot.nodes[0].lost_on_stop = "its data is on a temporary volume";
    CHECK(present(facts, {.nodes = {"r1@h1"}}).empty());
    CHECK(the("STOP-DATA-LOST", present(facts, {.nodes = {"r1@h1"}, .ends_containers = true})).severity ==
          Severity::critical);
}
