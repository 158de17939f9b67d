#include "support/catch.hpp"
#include "support/stop_samples.hpp"

using namespace rmqha;
using Catch::Contains;
using safety::Objection;
using safety::StopFacts;
using safety::StopQuestion;
using health::Severity;

namespace {

using Names = std::vector<std::string>;

std::vector<Objection> objections(StopFacts const& facts, StopQuestion const& question)
{
    std::vector<Objection> found;
    safety::add_queue_objections(facts, question, found);
    return found;
}

/// The one objection, which must be of this code.
Objection the(std::string const& code, StopFacts const& facts, StopQuestion const& question)
{
    auto const found = objections(facts, question);
    auto const* const one = test::only(found, code);
    if (one == nullptr || found.size() != 1) {
        FAIL("not exactly one objection " << code);
    }
    return *one;
}

health::Queue& queue_of(StopFacts& facts)
{
    return facts.snapshot.queues->front();
}

/// A mirrored queue of RabbitMQ 3, led by r1.
StopFacts mirrored(Names const& synchronised)
{
    auto facts = test::stop_facts();
    queue_of(facts) = test::classic_queue("orders");
    queue_of(facts).mirrors = Names{"r2@h2", "r3@h3"};
    queue_of(facts).synchronised_mirrors = synchronised;
    return facts;
}

StopQuestion const k_first{.nodes = {"r1@h1"}};
StopQuestion const k_r2{.nodes = {"r2@h2"}};
StopQuestion const k_r1_r2{.nodes = {"r1@h1", "r2@h2"}};

} // namespace

TEST_CASE("a quorum queue bears the stop of a minority of its members, leader or not")
{
    CHECK(objections(test::stop_facts(), k_first).empty());
    CHECK(objections(test::stop_facts(), k_r2).empty());
}

TEST_CASE("a quorum queue that would have fewer members online than a majority is named, with the figures")
{
    auto const one = the("STOP-QUEUE-MAJORITY", test::stop_facts(), k_r1_r2);
    CHECK(one.severity == Severity::critical);
    CHECK(one.object == "queue \"orders\" in vhost \"/\"");
    CHECK(one.vhost == "/");
    CHECK(one.queue == "orders");
    CHECK(one.left == 1U);
    CHECK(one.needed == 2U);
    CHECK(one.reason == "1 of 3 members would be left online, majority is 2");
    CHECK_THAT(one.remedy.text(), Contains("one after the other"));
}

TEST_CASE("members that are down, or that run without being online, count as gone already")
{
    auto facts = test::stop_facts();
    test::take_down(facts.snapshot, 3);
    auto one = the("STOP-QUEUE-MAJORITY", facts, k_r2);
    CHECK(one.remedy == "first bring back its members on r3@h3");

    facts = test::stop_facts();
    queue_of(facts).online = std::vector<std::string>{"r1@h1", "r2@h2"};
    one = the("STOP-QUEUE-MAJORITY", facts, k_r2);
    CHECK(one.left == 1U);
    CHECK(objections(facts, {.nodes = {"r3@h3"}}).empty()); // nothing is lost with a member that is not there
}

TEST_CASE("a queue without a majority already is told where it would lose another member")
{
    auto facts = test::stop_facts();
    test::take_down(facts.snapshot, 2);
    test::take_down(facts.snapshot, 3);
    auto const one = the("STOP-QUEUE-MAJORITY", facts, k_first);
    CHECK(one.reason == "it has no majority now: 1 of 3 members online, 0 would be left");
    CHECK(objections(facts, k_r2).empty());
}

TEST_CASE("a queue whose members have all died on nodes that run is no reason to say yes")
{
    auto facts = test::stop_facts();
    queue_of(facts).online = Names{};
    auto const one = the("STOP-QUEUE-MAJORITY", facts, k_first);
    CHECK(one.reason == "it has no majority now: 0 of 3 members online, 0 would be left");
    CHECK_THAT(one.remedy.text(), Catch::StartsWith("restart the nodes whose members are offline, one at a time"));
}

TEST_CASE("whether a quorum queue without a leader bears the stop is not known, unless it cannot")
{
    auto facts = test::stop_facts();
    queue_of(facts).leader.clear();
    CHECK(the("STOP-NOT-KNOWN", facts, k_r2).severity == Severity::unknown);
    CHECK(the("STOP-QUEUE-MAJORITY", facts, k_r1_r2).severity == Severity::critical);
    queue_of(facts).type = "stream"; // RabbitMQ 3 does not always tell its leader
    CHECK(objections(facts, k_r2).empty());
}

TEST_CASE("whether a quorum queue bears the stop is not known while only its nodes were reported to run")
{
    auto facts = test::stop_facts();
    queue_of(facts).online.reset();
    CHECK(the("STOP-NOT-KNOWN", facts, k_r2).severity == Severity::unknown);
    CHECK(the("STOP-QUEUE-MAJORITY", facts, k_r1_r2).severity == Severity::critical);
}

TEST_CASE("nodes in maintenance count as gone, but only where the stop takes something")
{
    auto facts = test::stop_facts();
    facts.snapshot.nodes[2].state = health::NodeState::draining;
    auto const one = the("STOP-QUEUE-MAJORITY", facts, k_r2);
    CHECK(one.reason ==
          "1 of 3 members would be left online, majority is 2; not counted, because in maintenance: r3@h3");
    CHECK(one.remedy == "wait until the maintenance of r3@h3 is over");
    queue_of(facts).online = queue_of(facts).members = {"r1@h1", "r3@h3"};
    CHECK(objections(facts, k_r2).empty());
}

TEST_CASE("a quorum queue with too few members is to be given more")
{
    auto facts = test::stop_facts();
    queue_of(facts).online = queue_of(facts).members = {"r1@h1"};
    auto one = the("STOP-QUEUE-MAJORITY", facts, k_first);
    CHECK(one.remedy == "give it more members: rmqha queue repair --vhost / orders");
    queue_of(facts).type = "stream";
    one = the("STOP-QUEUE-MAJORITY", facts, k_first);
    CHECK(one.remedy == "give it more members: rmqha queue repair --vhost / orders");
}

TEST_CASE("a stream is judged like a quorum queue, and is not known while its members are not")
{
    auto facts = test::stop_facts();
    queue_of(facts).type = "stream";
    CHECK(objections(facts, k_first).empty());
    CHECK(the("STOP-QUEUE-MAJORITY", facts, k_r1_r2).left == 1U);
    queue_of(facts).members.clear();
    queue_of(facts).online.reset();
    CHECK(the("STOP-NOT-KNOWN", facts, k_first).severity == Severity::unknown);
}

TEST_CASE("members far behind do not make a majority, those a little behind do")
{
    auto facts = test::stop_facts();
    queue_of(facts).lags = {{"r2@h2", 100'001}, {"r3@h3", 100'000}};
    auto const one = the("STOP-QUEUE-CATCHING-UP", facts, {.nodes = {"r3@h3"}});
    CHECK(one.severity == Severity::critical);
    CHECK(one.reason == "members that would be left are behind the leader: r2@h2 by 100,001 entries");
    CHECK(one.remedy == "wait until they have caught up: rmqha queue status --vhost / orders");
    CHECK(one.left == 1U);
    CHECK(objections(facts, k_r2).empty()); // it is the one behind that stops
    CHECK(objections(facts, {.nodes = {"r3@h3"}, .lag_max = 200'000}).empty());
}

TEST_CASE("a mirrored queue bears the stop while a synchronised copy is left")
{
    CHECK(objections(mirrored({"r2@h2", "r3@h3"}), k_first).empty());
    CHECK(objections(mirrored({"r2@h2", "r3@h3"}), k_r1_r2).empty());
    CHECK(objections(mirrored({}), k_r2).empty()); // the leader stays
}

TEST_CASE("a mirrored queue that would lose its last synchronised copy is named")
{
    auto one = the("STOP-LAST-MIRROR", mirrored({}), k_first);
    CHECK(one.severity == Severity::critical);
    CHECK(one.reason == "no synchronised replica would be left, only r2@h2, r3@h3");
    CHECK(one.remedy == "rmqha queue sync --vhost / orders");
    one = the("STOP-LAST-MIRROR", mirrored({"r2@h2"}), k_r1_r2);
    CHECK(one.reason == "no synchronised replica would be left, only r3@h3");

    auto facts = mirrored({});
    queue_of(facts).mirrors = Names{}; // as its policy has it, but there is no node for them
    one = the("STOP-LAST-MIRROR", facts, k_first);
    CHECK(one.reason == "no replica would be left");
    CHECK(one.remedy == "add or bring back nodes for its mirrors");
    queue_of(facts).mirrors = Names{"r2@h2"};
    queue_of(facts).synchronised_mirrors = {"r2@h2"};
    CHECK_THAT(the("STOP-LAST-MIRROR", facts, k_r1_r2).remedy.text(), Contains("one after the other"));
}

TEST_CASE("a mirrored queue whose policy asks for one copy is one without a replica")
{
    auto facts = mirrored({});
    queue_of(facts).mirrors = Names{};
    queue_of(facts).wanted_replicas = 1;
    CHECK(the("STOP-QUEUE-OFFLINE", facts, k_first).severity == Severity::warning);
}

TEST_CASE("a durable queue without a replica is a warning where it lives, and a no when asked strictly")
{
    auto facts = test::stop_facts();
    facts.snapshot.queues->clear();
    test::add_persistent_queue(facts, "jobs");
    auto const one = the("STOP-QUEUE-OFFLINE", facts, k_first);
    CHECK(one.severity == Severity::warning);
    CHECK(one.reason == "r1@h1 is its only node: its messages (7) are unavailable until it is back");
    CHECK(the("STOP-QUEUE-OFFLINE", facts, {.nodes = {"r1@h1"}, .strict = true}).severity == Severity::critical);
    CHECK(objections(facts, k_r2).empty());
    facts.uses.clear(); // nothing is promised of messages that may not be persistent
    CHECK_THAT(test::only(objections(facts, k_first), "STOP-QUEUE-OFFLINE")->reason,
               Contains("the queue is unavailable"));
    test::take_down(facts.snapshot, 1);
    CHECK(objections(facts, k_first).empty()); // out of reach already
}

TEST_CASE("a queue that is not durable is deleted with its node; an exclusive one goes with its connection anyway")
{
    auto facts = test::stop_facts();
    queue_of(facts) = test::classic_queue("replies");
    queue_of(facts).durable = false;
    auto const one = the("STOP-QUEUE-DELETED", facts, k_first);
    CHECK(one.severity == Severity::warning);
    CHECK(one.reason == "it is not durable, and is deleted when r1@h1 stops, with 7 messages");
    CHECK(the("STOP-QUEUE-DELETED", facts, {.nodes = {"r1@h1"}, .strict = true}).severity == Severity::critical);
    queue_of(facts).exclusive = true;
    CHECK(objections(facts, {.nodes = {"r1@h1"}, .strict = true}).empty());
}

TEST_CASE("a queue that nobody says the place of is not known")
{
    auto facts = test::stop_facts();
    queue_of(facts) = test::classic_queue("jobs");
    queue_of(facts).leader.clear();
    CHECK(the("STOP-NOT-KNOWN", facts, k_r2).severity == Severity::unknown);
}

TEST_CASE("without a list of queues there is nothing to say of them")
{
    auto facts = test::stop_facts();
    facts.snapshot.queues.reset();
    CHECK(objections(facts, k_r1_r2).empty());
}

TEST_CASE("names in commands are quoted where a shell would take them apart")
{
    auto facts = mirrored({});
    queue_of(facts).name = "a b";
    CHECK(the("STOP-LAST-MIRROR", facts, k_first).remedy == "rmqha queue sync --vhost / 'a b'");
}
