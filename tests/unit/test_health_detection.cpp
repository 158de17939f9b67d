#include "health/detection.hpp"
#include "health/report.hpp"
#include "support/catch.hpp"
#include "support/health_samples.hpp"

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using health::Asked;
using health::Condition;
using health::NodeState;
using Outcome = Asked::Outcome;

namespace {

/// Three nodes that tell everything, over metrics too.
health::Snapshot well()
{
    auto snapshot = test::healthy_snapshot();
    for (auto& node : snapshot.nodes) {
        node.connected = std::set<std::string>{"r1@h1", "r2@h2", "r3@h3"};
        node.connected->erase(node.name);
    }
    return snapshot;
}

/// Node `number` gone, its Erlang too.
void take_down(health::Snapshot& snapshot, int number)
{
    test::take_down(snapshot, number);
    auto const name = snapshot.nodes[static_cast<std::size_t>(number - 1)].name;
    snapshot.nodes[static_cast<std::size_t>(number - 1)].connected.reset();
    for (auto& node : snapshot.nodes) {
        if (node.connected) {
            node.connected->erase(name);
        }
    }
}

/// Node `number` as it is when nothing comes back from it.
void lose_sight_of(health::Snapshot& snapshot, std::size_t number)
{
    auto& node = snapshot.nodes[number - 1];
    node.amqp = {Outcome::timed_out, "connecting timed out", 3s};
    node.management = node.metrics = {Outcome::silent, "no answer within 3s", 3s};
    node.view.reset();
    node.connected.reset();
    node.state = NodeState::down;
    node.why = node.address + " connecting timed out; no peer reports on it";
    snapshot.running.erase(node.name);
}

health::Detected second(health::Snapshot const& snapshot)
{
    return health::detect(snapshot).nodes.at(1);
}

} // namespace

TEST_CASE("nodes that run and see each other run, and everything about that is known")
{
    auto const detection = health::detect(well());
    REQUIRE(detection.nodes.size() == 3);
    for (auto const& one : detection.nodes) {
        CHECK(one.condition == Condition::running);
        CHECK(one.why.empty());
        CHECK(one.remedy.empty());
        CHECK(one.apart.empty());
    }
    CHECK(detection.unknown.empty());
    CHECK(detection.cut_off.chance == health::CutOff::Chance::no);
    REQUIRE(detection.nodes[1].peers.size() == 2);
    CHECK(detection.nodes[1].peers[0].node == "r1@h1");
    CHECK(detection.nodes[1].peers[0].running == true);
    CHECK(detection.nodes[1].peers[0].connected == true);
}

TEST_CASE("a node that does not run and whose Erlang is gone is down; what says so is told, and what to do")
{
    auto snapshot = well();
    take_down(snapshot, 2);
    auto const one = second(snapshot);
    CHECK(one.condition == Condition::down);
    CHECK(one.why == "h2:5672 refused; peers report it is not running");
    CHECK_THAT(one.remedy.text(), Contains("rmqha failover recover r2@h2"));
    CHECK(one.peers[0].running == false);
    CHECK(one.peers[0].connected == false);
    CHECK(failed(one.condition));
}

TEST_CASE("where Erlang runs without RabbitMQ only the app is stopped")
{
    auto snapshot = well();
    test::take_down(snapshot, 2); // its peers stay connected
    auto const one = second(snapshot);
    CHECK(one.condition == Condition::app_stopped);
    CHECK_THAT(one.why, Contains("peers report it is not running, but its Erlang node is connected"));
    CHECK_THAT(one.remedy.text(), Contains("rmqha failover recover r2@h2"));
    CHECK(failed(one.condition));

    // A connection alone does not tell that the app does not run.
    snapshot.nodes[0].view.reset();
    snapshot.nodes[2].view.reset();
    CHECK(second(snapshot).condition == Condition::down);
}

TEST_CASE("a node that takes connections and says nothing is silent, whatever its peers still believe")
{
    auto snapshot = well();
    snapshot.nodes[1].state = NodeState::silent;
    snapshot.nodes[1].why = "h2:5672: no answer, waited 5s";
    auto const one = second(snapshot);
    CHECK(one.condition == Condition::silent);
    CHECK(one.why == "h2:5672: no answer, waited 5s");
    CHECK_THAT(one.remedy.text(), Contains("stopped process"));
    CHECK(failed(one.condition));
}

TEST_CASE("a node that its peers see running and this host does not reach is unreachable, and not all is known")
{
    auto snapshot = well();
    lose_sight_of(snapshot, 2);
    snapshot.running.insert("r2@h2");
    snapshot.nodes[1].state = NodeState::unreachable;
    snapshot.nodes[1].why = "running, but AMQP at h2:5672 failed: connecting timed out";
    auto const detection = health::detect(snapshot);
    CHECK(detection.nodes[1].condition == Condition::unreachable);
    CHECK_THAT(detection.nodes[1].remedy.text(), Contains("rmqha connect --node h2:5672"));
    CHECK_FALSE(failed(detection.nodes[1].condition));
    REQUIRE(detection.unknown.size() == 1);
    CHECK(detection.unknown[0].object == "r2@h2");
}

TEST_CASE("closed ports of a running node may mean maintenance, where the broker does not tell")
{
    auto snapshot = well();
    auto& node = snapshot.nodes[1];
    node.amqp = node.management = node.metrics = {Outcome::refused, "refused", 1ms};
    node.state = NodeState::unreachable;
    node.why = "running, but AMQP at h2:5672 failed: refused";
    CHECK_THAT(second(snapshot).why, Contains("still starting, or the address is wrong"));
    snapshot.gaps.push_back({"NODE-MAINTENANCE", "cluster", "this broker does not report maintenance mode", {}, true});
    auto const one = second(snapshot);
    CHECK_THAT(one.why, Contains("in maintenance mode, which this broker does not report"));
    CHECK_THAT(one.remedy.text(), Contains("rmqha failover recover r2@h2 ("));
    snapshot.nodes[1].metrics = test::answered_in(1ms); // then it is only the port that is wrong
    CHECK(second(snapshot).why == "running, but AMQP at h2:5672 failed: refused");
}

TEST_CASE("a node in maintenance runs, and nothing about it is unknown though its ports are closed")
{
    auto snapshot = well();
    snapshot.nodes[1].state = NodeState::draining;
    snapshot.nodes[1].view.reset();
    auto const detection = health::detect(snapshot);
    CHECK(detection.nodes[1].condition == Condition::draining);
    CHECK_THAT(detection.nodes[1].why, Contains("maintenance"));
    CHECK_THAT(detection.nodes[1].remedy.text(), Contains("rmqha cluster revive"));
    CHECK_FALSE(failed(detection.nodes[1].condition));
    CHECK(detection.unknown.empty());
}

TEST_CASE("nodes that run and do not see each other are partitioned, each from whom it misses or who misses it")
{
    auto snapshot = well();
    snapshot.nodes[1].view->running.erase("r3@h3"); // one direction is enough
    auto const detection = health::detect(snapshot);
    CHECK(detection.nodes[0].condition == Condition::running);
    CHECK(detection.nodes[1].condition == Condition::partitioned);
    CHECK(detection.nodes[1].apart == std::vector<std::string>{"r3@h3"});
    CHECK(detection.nodes[2].condition == Condition::partitioned);
    CHECK(detection.nodes[2].apart == std::vector<std::string>{"r2@h2"});
    CHECK_THAT(detection.nodes[2].why, Contains("does not see r2@h2, and vice versa"));
    CHECK_FALSE(detection.nodes[2].remedy.empty());
    CHECK(failed(Condition::partitioned));
}

TEST_CASE("that two nodes differ on a third that dies is no partition between them")
{
    auto snapshot = well();
    take_down(snapshot, 3);
    snapshot.nodes[1].view->running.insert("r3@h3"); // has not noticed yet
    auto const detection = health::detect(snapshot);
    CHECK(detection.nodes[0].condition == Condition::running);
    CHECK(detection.nodes[1].condition == Condition::running);
    CHECK(detection.nodes[2].condition == Condition::down);
}

TEST_CASE("views of different kinds are not held against each other")
{
    auto snapshot = well();
    snapshot.nodes[1].view = health::View{{"r2@h2"}, "metrics"};
    CHECK(second(snapshot).condition == Condition::running);
}

TEST_CASE("a partition that nodes themselves tell of counts when they see each other again")
{
    auto snapshot = well();
    snapshot.nodes[0].partitions = std::vector<std::string>{"r2@h2"};
    auto const detection = health::detect(snapshot);
    CHECK(detection.nodes[0].condition == Condition::partitioned);
    CHECK_THAT(detection.nodes[0].remedy.text(), Contains("rmqha failover recover --cluster"));
    CHECK(detection.nodes[1].condition == Condition::partitioned); // though it says nothing itself
    CHECK(detection.nodes[2].condition == Condition::running);
}

TEST_CASE("a running node that does not tell which peers it sees leaves something unknown")
{
    auto snapshot = well();
    snapshot.nodes[1].view.reset();
    snapshot.nodes[1].management = {Outcome::denied, "user lacks the monitoring tag", 1ms};
    auto detection = health::detect(snapshot);
    REQUIRE(detection.unknown.size() == 1);
    CHECK(detection.unknown[0].reason == "does not report which peers it sees: user lacks the monitoring tag");

    // Told once, where all of them do not.
    snapshot.gaps.push_back({"PARTITION", "cluster", "partitions not known: why", "a remedy"});
    snapshot.gaps.push_back({"MEMORY-HIGH", "r1@h1", "of no interest here", {}});
    snapshot.gaps.push_back({"VIEWS-DISAGREE", "cluster", "not on this broker", {}, true});
    detection = health::detect(snapshot);
    REQUIRE(detection.unknown.size() == 1);
    CHECK(detection.unknown[0].code == "PARTITION");
}

TEST_CASE("when most nodes give no sign of life this host is likely the one cut off")
{
    using Chance = health::CutOff::Chance;
    auto snapshot = well();
    lose_sight_of(snapshot, 2);
    CHECK(health::detect(snapshot).cut_off.chance == Chance::no); // one of three
    lose_sight_of(snapshot, 3);
    snapshot.nodes[1].state = snapshot.nodes[2].state = NodeState::unreachable; // as r1 sees them running
    auto cut_off = health::detect(snapshot).cut_off;
    CHECK(cut_off.chance == Chance::likely);
    CHECK(cut_off.reason == "2 of 3 nodes do not respond; 2 of them are running, according to r1@h1");

    // The one that answers does not see them either.
    snapshot.nodes[1].state = snapshot.nodes[2].state = NodeState::down;
    snapshot.nodes[0].view->running = {"r1@h1"};
    cut_off = health::detect(snapshot).cut_off;
    CHECK(cut_off.chance == Chance::possible);
    CHECK(cut_off.reason == "2 of 3 nodes do not respond; this host may be cut off together with r1@h1");

    lose_sight_of(snapshot, 1);
    cut_off = health::detect(snapshot).cut_off;
    CHECK(cut_off.chance == Chance::likely);
    CHECK(cut_off.reason == "3 of 3 nodes do not respond");
}

TEST_CASE("a refusal, or a connection that was taken, is a sign of life of the host: then it is not we who are cut off")
{
    auto snapshot = well();
    for (int number = 1; number <= 3; ++number) {
        take_down(snapshot, number);
    }
    CHECK(health::detect(snapshot).cut_off.chance == health::CutOff::Chance::no);
    for (auto& node : snapshot.nodes) {
        node.amqp = node.management = {Outcome::silent, "no answer within 5s", 5s};
        node.state = NodeState::silent;
    }
    CHECK(health::detect(snapshot).cut_off.chance == health::CutOff::Chance::no);
}

TEST_CASE("only the side to give up is told how a partition ends")
{
    auto snapshot = well();
    snapshot.nodes[0].view->running = snapshot.nodes[1].view->running = {"r1@h1", "r2@h2"};
    snapshot.nodes[2].view->running = {"r3@h3"};
    auto const detection = health::detect(snapshot);
    for (auto const& one : detection.nodes) {
        CHECK(one.condition == Condition::partitioned);
    }
    CHECK(detection.nodes[0].remedy.empty());
    CHECK(detection.nodes[1].remedy.empty());
    CHECK_THAT(detection.nodes[2].remedy.text(), Contains("rmqha failover recover --cluster"));
    CHECK(detection.minority.empty());
}

TEST_CASE("a node that runs as a separate cluster is no partition of the network")
{
    auto snapshot = well();
    for (auto& node : snapshot.nodes) {
        node.cluster_id = "one";
        node.view->running.erase("r3@h3");
    }
    snapshot.nodes[2].view->running = {"r3@h3"};
    snapshot.nodes[2].cluster_id = "other";
    auto const detection = health::detect(snapshot);
    CHECK_THAT(detection.nodes[2].why, Contains("runs as a separate cluster"));
    CHECK_THAT(detection.nodes[2].remedy.text(),
               Contains("rmqha failover recover --cluster --dry-run") && !Contains("r3@h3"));
    CHECK(detection.nodes[0].remedy.empty());
}

TEST_CASE("a node that refuses the login that others take has failed")
{
    auto snapshot = well();
    auto& node = snapshot.nodes[1];
    node.amqp = {Outcome::denied, "login refused", 1ms};
    auto const one = second(snapshot);
    CHECK(one.condition == Condition::refusing);
    CHECK(failed(one.condition));
    CHECK(one.why == "refuses a login that other nodes accept: login refused");

    auto as_guest = snapshot;
    as_guest.nodes[0].address = "127.0.0.1:5672";
    as_guest.nodes[2].amqp = node.amqp;
    CHECK(second(as_guest).condition == Condition::running);
    node.amqp.reason = "connection limit (100) is reached";
    CHECK(second(snapshot).condition == Condition::running);
    node.amqp.reason = "login refused";
    snapshot.nodes[0].amqp = snapshot.nodes[2].amqp = node.amqp; // it is the login that is wrong
    CHECK(second(snapshot).condition == Condition::running);
}

TEST_CASE("that too few nodes are left for the metadata store is told where it is Khepri for certain")
{
    auto snapshot = well();
    take_down(snapshot, 2);
    take_down(snapshot, 3);
    CHECK(health::detect(snapshot).minority.empty());
    snapshot.khepri = false;
    CHECK(health::detect(snapshot).minority.empty());
    snapshot.khepri = true;
    CHECK_THAT(health::detect(snapshot).minority, Catch::StartsWith("only 1 of 3 nodes are connected"));
}

TEST_CASE("conditions are called the same both ways")
{
    for (auto const condition :
         {Condition::running, Condition::draining, Condition::unreachable, Condition::partitioned, Condition::refusing,
          Condition::app_stopped, Condition::silent, Condition::down}) {
        CHECK(health::condition_of(to_string(condition)) == condition);
    }
    CHECK_FALSE(health::condition_of("fine"));
}

TEST_CASE("separate brokers are no cluster, also for the check of partitions, and the network is not blamed")
{
    auto snapshot = test::healthy_snapshot();
    for (auto& node : snapshot.nodes) {
        node.view = health::View{{node.name}, "management", {node.name}};
    }
    auto const findings = health::make_report(snapshot, health::chosen_checks({"partitions"}), {}).findings;
    REQUIRE(findings.size() == 1);
    CHECK(findings[0].severity == health::Severity::critical);
    CHECK_THAT(findings[0].remedy.text(), Catch::Contains("peer discovery"));
    CHECK(health::detect(snapshot).nodes[2].remedy == findings[0].remedy);
    CHECK_FALSE(health::minority_of(snapshot));

    snapshot.nodes = {snapshot.nodes[0], snapshot.nodes[0]}; // two addresses of one node
    CHECK_FALSE(health::are_all_separate(snapshot));
}
