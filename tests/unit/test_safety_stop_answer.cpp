#include "support/catch.hpp"
#include "support/stop_samples.hpp"

using namespace rmqha;
using safety::answer_of;
using safety::survival_of;
using safety::Verdict;
using health::Severity;

TEST_CASE("a healthy cluster bears the stop of any one node; what ends with it is counted")
{
    auto facts = test::stop_facts();
    auto exclusive = test::classic_queue("replies");
    exclusive.exclusive = true;
    facts.snapshot.queues->push_back(exclusive);
    auto const answer = answer_of(facts, {.nodes = {"r1@h1"}});
    CHECK(answer.verdict == Verdict::yes);
    REQUIRE(answer.objections.size() == 1);
    CHECK(answer.objections[0].code == "STOP-QUEUE-EXCLUSIVE");
    REQUIRE(answer.nodes.size() == 1);
    CHECK(answer.nodes[0].name == "r1@h1");
    CHECK(answer.nodes[0].connections == 4U);
    CHECK(answer.nodes[0].leaders == 1U);
    CHECK(answer.nodes[0].exclusive == 1U);
}

TEST_CASE("one no is a no, something unknown is no yes, and warnings are neither")
{
    auto facts = test::stop_facts();
    test::add_persistent_queue(facts, "jobs");
    CHECK(answer_of(facts, {.nodes = {"r1@h1"}}).verdict == Verdict::yes);
    CHECK(answer_of(facts, {.nodes = {"r1@h1"}, .strict = true}).verdict == Verdict::no);
    facts.hidden_vhosts = std::set<std::string>{"a"};
    CHECK(answer_of(facts, {.nodes = {"r1@h1"}}).verdict == Verdict::unknown);
    auto const answer = answer_of(facts, {.nodes = {"r1@h1", "r2@h2"}});
    CHECK(answer.verdict == Verdict::no);
    REQUIRE(answer.objections.size() == 3); // the worst first
    CHECK(answer.objections[0].severity == Severity::critical);
    CHECK(answer.objections[1].severity == Severity::warning);
    CHECK(answer.objections[2].severity == Severity::unknown);
}

TEST_CASE("of one severity the cluster's objections come before the queues'")
{
    auto facts = test::stop_facts();
    facts.snapshot.khepri = true;
    auto const answer = answer_of(facts, {.nodes = {"r1@h1", "r2@h2"}});
    REQUIRE(answer.objections.size() == 2);
    CHECK(answer.objections[0].code == "STOP-METADATA-MAJORITY");
    CHECK(answer.objections[1].code == "STOP-QUEUE-MAJORITY");
}

TEST_CASE("a node that is gone may be stopped: that changes nothing, whatever else is wrong")
{
    auto facts = test::stop_facts();
    test::take_down(facts.snapshot, 2);
    facts.snapshot.nodes[0].memory_alarm = true;
    auto const answer = answer_of(facts, {.nodes = {"r2@h2"}});
    CHECK(answer.verdict == Verdict::yes);
    CHECK(answer.nodes.at(0).state == health::NodeState::down);
    CHECK(answer_of(facts, {.nodes = {"r2@h2", "r3@h3"}}).verdict == Verdict::no);
}

TEST_CASE("a node that only gives no answer is gone when its peers say so, and not before")
{
    auto facts = test::stop_facts();
    test::take_down(facts.snapshot, 3);
    auto& node = facts.snapshot.nodes[1];
    node.state = health::NodeState::silent;
    node.why = "h2:5672: no answer, waited 5s";
    node.view.reset();
    facts.snapshot.running.erase("r2@h2");
    auto const answer = answer_of(facts, {.nodes = {"r2@h2"}});
    CHECK(answer.verdict == Verdict::unknown);
    auto const* const objection = test::only(answer.objections, "STOP-NOT-KNOWN");
    REQUIRE(objection != nullptr);
    CHECK(objection->object == "r2@h2");
    CHECK(objection->reason == "it may still run: h2:5672: no answer, waited 5s");

    auto& peer = facts.snapshot.nodes[0].view;
    peer->running.erase("r2@h2");
    CHECK(answer_of(facts, {.nodes = {"r2@h2"}}).verdict == Verdict::yes);
    peer.reset(); // nobody tells
    CHECK(answer_of(facts, {.nodes = {"r2@h2"}}).verdict == Verdict::unknown);
}

TEST_CASE("a node whose name nobody tells is not taken for one that is gone, unless all that run are others")
{
    auto facts = test::stop_facts();
    auto& node = facts.snapshot.nodes[1];
    node.name.clear();
    auto const answer = answer_of(facts, {.nodes = {"h2:5672"}});
    CHECK(answer.verdict == Verdict::unknown);
    auto const* const objection = test::only(answer.objections, "STOP-NOT-KNOWN");
    REQUIRE(objection != nullptr);
    CHECK(objection->object == "h2:5672");
    node.state = health::NodeState::down; // from here
    CHECK(answer_of(facts, {.nodes = {"h2:5672"}}).verdict == Verdict::unknown);
    facts.snapshot.running.erase("r2@h2");
    CHECK(answer_of(facts, {.nodes = {"h2:5672"}}).verdict == Verdict::yes);
}

TEST_CASE("the cluster survives the loss of any one node when each loss leaves what it takes")
{
    auto facts = test::stop_facts();
    auto survival = survival_of(facts, {});
    CHECK(survival.verdict == Verdict::yes);
    CHECK(survival.losses.size() == 3);
    CHECK(survival.because == "a majority of nodes and members, or a synchronised mirror, is always left");
    facts.snapshot.queues->push_back(test::classic_queue("jobs"));
    CHECK(survival_of(facts, {}).because ==
          "a majority of nodes and members, or a synchronised mirror, is always left; but 1 queue has no replica");
    survival = survival_of(facts, {.strict = true});
    CHECK(survival.verdict == Verdict::no);
    CHECK(survival.because == "not without r1@h1: 1 unreplicated queue goes offline");
    facts.snapshot.nodes[1].memory_alarm = true; // speaks against stopping, not against surviving
    CHECK(survival_of(facts, {}).verdict == Verdict::yes);
}

TEST_CASE("with a node down already the next is one too many, and it is said which and why")
{
    auto facts = test::stop_facts();
    test::take_down(facts.snapshot, 3);
    auto const survival = survival_of(facts, {});
    CHECK(survival.verdict == Verdict::no);
    CHECK(survival.because == "not without r1@h1: 1 queue would have no majority; nor without r2@h2");
    CHECK(survival.losses.size() == 2);
}

TEST_CASE("whether it survives is not known while queues are not, unless something else says no")
{
    auto facts = test::stop_facts();
    facts.snapshot.gaps.push_back({"QUEUE-DOWN", "queues", "location of the queues not known: silent", {}});
    facts.snapshot.queues.reset();
    auto survival = survival_of(facts, {});
    CHECK(survival.verdict == Verdict::unknown);
    CHECK(survival.because == "queues: location of the queues not known: silent");
    facts.snapshot.khepri = true;
    test::take_down(facts.snapshot, 3);
    survival = survival_of(facts, {});
    CHECK(survival.verdict == Verdict::no);
    CHECK(survival.because == "not without r1@h1: the metadata store would lose its majority; nor without r2@h2");
}

TEST_CASE("whether it survives is not known while no node reports which run")
{
    auto facts = test::stop_facts();
    facts.snapshot.running.clear();
    CHECK(survival_of(facts, {}).verdict == Verdict::unknown);
}

TEST_CASE("each code has its summary, for one and for many")
{
    CHECK(safety::summary_of("STOP-QUEUE-MAJORITY", 1) == "1 queue would have no majority");
    CHECK(safety::summary_of("STOP-QUEUE-MAJORITY", 1200) == "1,200 queues would have no majority");
    CHECK(safety::summary_of("STOP-NOT-KNOWN", 3) == "not everything could be checked");
    for (auto const* const code :
         {"STOP-NO-NODE-LEFT", "STOP-METADATA-MAJORITY", safety::k_partition_handling, "STOP-STREAM-COORDINATOR",
          "STOP-PARTITION", "STOP-ALARM", "STOP-NOT-KNOWN", "STOP-NODE-DOWN", "STOP-NODE-DRAINING",
          "STOP-NODE-UNREACHABLE", "STOP-QUEUE-MAJORITY", "STOP-LAST-MIRROR", "STOP-QUEUE-CATCHING-UP",
          "STOP-QUEUE-OFFLINE", "STOP-QUEUE-DELETED"}) {
        CHECK_FALSE(safety::summary_of(code, 1).empty());
    }
}
