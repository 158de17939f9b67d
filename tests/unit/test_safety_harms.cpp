#include "safety/gate.hpp"
#include "safety/harms.hpp"
#include "safety/rebalance.hpp"
#include "safety/replicas.hpp"
#include "support/catch.hpp"
#include "support/stop_samples.hpp"

#include <fmt/format.h>

using namespace rmqha;
using safety::Disturbance;

namespace {

/// One classic queue on r1 with seven persistent messages, and no consumer.
struct Bystander {
    Bystander()
    {
        facts.snapshot.queues = {test::classic_queue("q")};
        facts.snapshot.policies.emplace();
        use() = {.messages = 7U, .unacknowledged = 0U, .transient = 0U, .consumers = Places{}, .has_statistics = true};
    }

    using Places = std::vector<safety::ConsumerPlace>;

    health::Queue& queue() { return facts.snapshot.queues->front(); }
    safety::QueueUse& use() { return facts.uses[{"/", "q"}]; }

    void mirror_to(std::vector<std::string> const& mirrors, std::vector<std::string> const& synchronised)
    {
        queue().mirrors = mirrors;
        queue().synchronised_mirrors = synchronised;
        queue().wanted_replicas = static_cast<int>(mirrors.size()) + 1;
    }

    /// "CODE", "CODE 7" for a certain loss, "CODE 7?" for a possible one, joined by commas.
    std::string harms(safety::StopQuestion const& step) const
    {
        std::vector<std::string> texts;
        for (auto const& harm : safety::harms_of(facts, step)) {
            texts.push_back(harm.code.substr(std::string_view("STOP-").size()));
            if (harm.loss) {
                texts.back() += fmt::format(" {}{}", harm.loss->messages ? std::to_string(*harm.loss->messages) : "",
                                            harm.loss->certain ? "" : "?");
            }
        }
        return fmt::format("{}", fmt::join(texts, ", "));
    }
    std::string harms(Disturbance kind, std::string const& node = "r1@h1") const
    {
        return harms({.nodes = {node}, .disturbance = kind});
    }

    safety::StopFacts facts = test::stop_facts();
};

} // namespace

TEST_CASE("messages that are not persistent are lost by whatever restarts their node", "[safety]")
{
    Bystander one;
    CHECK(one.harms(Disturbance::kill) == "QUEUE-OFFLINE");
    one.use().transient = 5U;
    CHECK(one.harms(Disturbance::stop) == "QUEUE-OFFLINE, MESSAGES-TRANSIENT 5");
    CHECK(one.harms(Disturbance::kill) == "QUEUE-OFFLINE, MESSAGES-TRANSIENT 5");
    CHECK(one.harms(Disturbance::partition, "r2@h2") == "MESSAGES-TRANSIENT 5?"); // its repair can restart r1
    CHECK(one.harms(Disturbance::pause) == "QUEUE-OFFLINE");
    CHECK(one.harms(Disturbance::kill, "r2@h2").empty());
    for (auto const kind :
         {Disturbance::drain, Disturbance::alarm, Disturbance::close_connections, Disturbance::move_leaders}) {
        CHECK(one.harms(kind).empty());
    }
    CHECK_THAT(safety::harms_of(one.facts, {.nodes = {"r1@h1"}}).front().reason,
               Catch::Contains("its persistent messages (2) are unavailable"));
}

TEST_CASE("messages are not taken for persistent until the broker says so", "[safety]")
{
    Bystander one;
    one.use().transient.reset();
    CHECK(one.harms(Disturbance::stop) == "QUEUE-OFFLINE, MESSAGES-TRANSIENT 7?");
    CHECK(safety::harms_of(one.facts, {.nodes = {"r1@h1"}}).back().loss->awaits_statistics);
    one.use().messages = 0U;
    CHECK(one.harms(Disturbance::stop) == "QUEUE-OFFLINE");
    one.facts.uses.clear();
    CHECK(one.harms(Disturbance::stop) == "QUEUE-OFFLINE, MESSAGES-TRANSIENT 7?");
}

TEST_CASE("a queue of an unknown type is not taken for one that keeps its messages", "[safety]")
{
    Bystander one;
    one.queue().type = "delayed";
    CHECK_THAT(one.harms(Disturbance::stop), Catch::Contains("NOT-KNOWN 7?"));
    CHECK(one.harms(Disturbance::stop, "r2@h2").empty());
    one.use().messages = 0U;
    CHECK_THAT(one.harms(Disturbance::stop), !Catch::Contains("NOT-KNOWN"));
}

TEST_CASE("a broker of an unknown version may drop messages for a queue that is down", "[safety]")
{
    Bystander one;
    one.use().receives = true;
    for (auto& node : one.facts.snapshot.nodes) {
        node.version.clear();
    }
    CHECK(one.harms(Disturbance::stop) == "QUEUE-OFFLINE, MESSAGES-UNROUTABLE ?");
    one.facts.snapshot.nodes.back().version = "4.2.0";
    CHECK(one.harms(Disturbance::stop) == "QUEUE-OFFLINE");
}

TEST_CASE("a queue that is not durable goes with its node, and costs nothing if it is empty", "[safety]")
{
    Bystander one;
    one.queue().durable = false;
    CHECK(one.harms(Disturbance::stop) == "QUEUE-DELETED 7");
    CHECK(one.harms(Disturbance::drain).empty());
    one.use().messages = 0U;
    CHECK(one.harms(Disturbance::stop) == "QUEUE-DELETED");
}

TEST_CASE("an auto-delete queue goes with its last consumer, wherever the queue lives", "[safety]")
{
    Bystander one;
    one.queue().auto_delete = true;
    CHECK(one.harms(Disturbance::stop) == "QUEUE-OFFLINE"); // it has never had one
    one.use().consumers = Bystander::Places{{"a", "r2@h2"}};
    CHECK(one.harms(Disturbance::drain, "r2@h2") == "QUEUE-AUTO-DELETE 7");
    CHECK(one.harms(Disturbance::pause, "r2@h2") == "QUEUE-AUTO-DELETE 7?");
    CHECK(one.harms(Disturbance::drain).empty());
    CHECK(one.harms({.nodes = {"r1@h1", "r2@h2"}}) == "QUEUE-AUTO-DELETE 7"); // and is not called unavailable
    one.use().consumers->push_back({"b", "r3@h3"});
    CHECK(one.harms(Disturbance::drain, "r2@h2").empty());
    one.use().consumers.reset();
    CHECK(one.harms(Disturbance::drain, "r2@h2") == "QUEUE-AUTO-DELETE 7?");
    one.use().messages = 0U;
    CHECK(one.harms(Disturbance::drain, "r2@h2").empty());
}

TEST_CASE("closing connections deletes only their own queues", "[safety]")
{
    Bystander one;
    auto const closing = [&](std::string const& node, std::set<std::string> const& connections) {
        return one.harms({.nodes = {node}, .disturbance = Disturbance::close_connections, .connections = connections});
    };
    SECTION("exclusive")
    {
        one.queue().exclusive = true;
        CHECK(closing("r2@h2", {"a"}).empty()); // it lives on the node of its owner
        CHECK(closing("r1@h1", {"a"}) == "QUEUE-EXCLUSIVE 7?");
        CHECK(closing("r1@h1", {}) == "QUEUE-EXCLUSIVE 7");
        one.use().consumers = Bystander::Places{{"b", "r1@h1"}};
        CHECK(closing("r1@h1", {"a"}).empty());
        one.use().owner = "a";
        CHECK(closing("r1@h1", {"a"}) == "QUEUE-EXCLUSIVE 7");
    }
    SECTION("auto-delete")
    {
        one.queue().auto_delete = true;
        one.use().consumers = Bystander::Places{{"a", "r2@h2"}, {"b", "r2@h2"}};
        CHECK(closing("r2@h2", {"a"}).empty());
        CHECK(closing("r2@h2", {"a", "b"}) == "QUEUE-AUTO-DELETE 7");
        one.use().consumers = Bystander::Places{{}}; // of a protocol without channels
        CHECK(closing("r2@h2", {"a"}) == "QUEUE-AUTO-DELETE 7?");
    }
}

TEST_CASE("a mirrored queue loses messages without a synchronised mirror, and in a partition", "[safety]")
{
    Bystander one;
    one.use().transient = 7U;
    one.mirror_to({"r2@h2"}, {"r2@h2"});
    CHECK(one.harms(Disturbance::kill).empty());
    CHECK(one.harms(Disturbance::partition, "r3@h3") == "MESSAGES-UNSYNCHRONISED 7?");
    one.mirror_to({"r2@h2"}, {});
    CHECK(one.harms(Disturbance::kill) == "LAST-MIRROR, MESSAGES-UNSYNCHRONISED 7?");
    CHECK(one.harms(Disturbance::kill, "r2@h2").empty());
}

TEST_CASE("what is published to a classic queue whose node is down is lost, from 3.13 on only without confirms",
          "[safety]")
{
    Bystander one;
    one.use().receives = true;
    CHECK(one.harms(Disturbance::stop) == "QUEUE-OFFLINE");
    if (GENERATE(true, false)) {
        one.facts.snapshot.nodes.front().version = "3.10.8";
    } else {
        one.facts.snapshot.nodes.front().version = "3.13.7";
        CHECK(one.harms(Disturbance::stop) == "QUEUE-OFFLINE");
        one.use().received_unconfirmed = true;
    }
    CHECK(one.harms(Disturbance::stop) == "QUEUE-OFFLINE, MESSAGES-UNROUTABLE ?");
}

TEST_CASE("a consumer without acknowledgements is a warning, but for a temporary queue", "[safety]")
{
    Bystander one;
    one.use().consumers = Bystander::Places{{.connection = "a", .node = "r2@h2", .acknowledges = false}};
    CHECK(one.harms(Disturbance::drain, "r2@h2") == "CONSUMER-AUTO-ACK");
    CHECK(one.harms(Disturbance::drain, "r3@h3").empty());
    one.queue().durable = false;
    CHECK(one.harms(Disturbance::drain, "r2@h2").empty());
}

TEST_CASE("only a kill loses what a classic queue has received without confirms", "[safety]")
{
    Bystander one;
    one.use().received_unconfirmed = true;
    CHECK(one.harms(Disturbance::stop) == "QUEUE-OFFLINE");
    CHECK(one.harms(Disturbance::kill) == "QUEUE-OFFLINE, MESSAGES-UNCONFIRMED 7?");
    CHECK(one.harms(Disturbance::kill, "r2@h2").empty());
}

TEST_CASE("held messages count as lost where a disconnection can take them past their delivery limit", "[safety]")
{
    Bystander one;
    one.queue() = test::healthy_queue("q");
    one.use().unacknowledged = 3U;
    one.use().consumers = Bystander::Places{{"a", "r2@h2"}};
    auto const at = [&](std::int64_t limit, std::uint64_t redeliveries, std::uint64_t disconnections) {
        one.use().delivery_limit = limit;
        one.use().redeliveries = redeliveries;
        one.use().disconnections = disconnections;
        return one.harms(Disturbance::drain, "r2@h2");
    };
    CHECK(one.harms(Disturbance::drain, "r2@h2").empty());
    CHECK(at(0, 0, 0) == "DELIVERY-LIMIT 3?");
    SECTION("a new leader reports none at first")
    {
        one.use().unacknowledged = 0U;
        CHECK(at(0, 0, 0).empty());
        one.use().awaits_counters = true;
        CHECK(at(0, 0, 0) == "DELIVERY-LIMIT ?");
        CHECK(at(3, 0, 0).empty());
        one.use().awaits_counters = false;
        one.use().unacknowledged = 3U;
    }
    CHECK(one.harms(Disturbance::drain, "r3@h3").empty());
    CHECK(at(3, 2, 0) == "DELIVERY-LIMIT");
    CHECK(at(3, 2, 1) == "DELIVERY-LIMIT 3?");
    CHECK(at(20, 19, 0).empty());
    CHECK(at(20, 5000, 19) == "DELIVERY-LIMIT");
    CHECK(at(20, 0, 20) == "DELIVERY-LIMIT 3?");
}

TEST_CASE("queues that cannot be seen are a loss, and rmqha's own are none", "[safety]")
{
    Bystander one;
    one.queue().name = "rmqha.drill.1";
    one.queue().durable = false;
    CHECK(one.harms(Disturbance::kill).empty());
    one.facts.hidden_vhosts = std::set<std::string>{"billing"};
    CHECK(one.harms(Disturbance::kill) == "NOT-KNOWN ?");
    CHECK(one.harms(Disturbance::alarm).empty());
    auto const harms = safety::harms_of(one.facts, {.nodes = {"r1@h1"}});
    CHECK(safety::accept_option(safety::unaccepted(harms, {"auto-delete"})) == "--accept unchecked-queues");
    CHECK(safety::unaccepted(harms, {"unchecked-queues"}).empty());
}

TEST_CASE("a loss is a warning of can-stop, and a no when it is asked strictly", "[safety]")
{
    Bystander one;
    one.queue().exclusive = true;
    CHECK(safety::answer_of(one.facts, {.nodes = {"r1@h1"}}).objections.size() == 1);
    CHECK(safety::answer_of(one.facts, {.nodes = {"r1@h1"}}).verdict == safety::Verdict::yes);
    CHECK(safety::answer_of(one.facts, {.nodes = {"r1@h1"}, .strict = true}).verdict == safety::Verdict::no);
    one.use().messages = 0U;
    CHECK(safety::answer_of(one.facts, {.nodes = {"r1@h1"}, .strict = true}).objections.empty());
}

TEST_CASE("a question names the losses of all steps", "[safety]")
{
    Bystander one;
    one.use().transient = 5U;
    auto other = test::classic_queue("other");
    other.leader = "r2@h2";
    other.durable = false;
    one.facts.snapshot.queues->push_back(other);
    std::vector<safety::StopQuestion> const steps{{.nodes = {"r1@h1"}}, {.nodes = {"r2@h2"}}};
    CHECK(safety::with_losses("restart", safety::losses_among(safety::harms_of(one.facts, steps))) ==
          R"(restart, and lose 12 messages of queue "other" in vhost "/" and 1 other queue)");
    CHECK(safety::with_losses("restart", {}) == "restart");
}

TEST_CASE("leaders may be rebalanced only when every mirror is known to be synchronised", "[safety]")
{
    Bystander one;
    auto& snapshot = one.facts.snapshot;
    one.mirror_to({"r2@h2", "r3@h3"}, {"r2@h2", "r3@h3"});
    snapshot.queues->push_back(test::healthy_queue("quorum"));
    snapshot.queues->back().online = std::vector<std::string>{"r1@h1"};
    REQUIRE(safety::may_rebalance(snapshot));
    CHECK(safety::rebalance_command(snapshot).back() == "all");

    std::string reason;
    SECTION("a mirror is behind")
    {
        one.queue().synchronised_mirrors = {"r2@h2"};
        reason = "\"q\"";
    }
    SECTION("a vhost is hidden from the user")
    {
        snapshot.hidden_vhosts = {"billing"};
        reason = "billing";
    }
    SECTION("the queues are not known")
    {
        snapshot.queues.reset();
        reason = "queue list";
    }
    auto const verdict = safety::may_rebalance(snapshot);
    CHECK_FALSE(verdict);
    CHECK_THAT(verdict.refusal, Catch::Contains(reason));
    CHECK(safety::rebalance_command(snapshot).back() == "quorum");
}

TEST_CASE("who does not synchronise mirrors moves no leader that would need it", "[safety]")
{
    Bystander one;
    auto& snapshot = one.facts.snapshot;
    one.mirror_to({"r2@h2"}, {"r2@h2"});
    CHECK_FALSE(safety::may_rebalance(snapshot, {.synchronises = false}));
    SECTION("it is empty")
    {
        one.queue().messages = 0U;
    }
    SECTION("the broker synchronises it")
    {
        one.queue().policy = "ha";
        snapshot.policies->push_back({.vhost = "/", .name = "ha", .definition = {{"ha-sync-mode", "\"automatic\""}}});
    }
    CHECK(safety::may_rebalance(snapshot, {.synchronises = false}));
}

TEST_CASE("a queue is weaker until it has as many usable replicas as before, if it can", "[safety]")
{
    Bystander one;
    auto& snapshot = one.facts.snapshot;
    one.mirror_to({"r2@h2", "r3@h3"}, {"r2@h2", "r3@h3"});
    snapshot.queues->push_back(test::healthy_queue("quorum"));
    auto const before = safety::replicas_of(snapshot);
    auto const weaker = [&] { return safety::weaker_queues(before, snapshot).size(); };
    CHECK(weaker() == 0);
    one.queue().synchronised_mirrors = {"r2@h2"};
    CHECK(weaker() == 1);
    one.queue().mirrors = std::vector<std::string>{"r2@h2"}; // the third is yet to be started
    CHECK(weaker() == 1);
    if (GENERATE(true, false)) { // its node has left the cluster, and may still be in the context
        snapshot.members = std::set<std::string>{"r1@h1", "r2@h2"};
    } else {
        one.queue().wanted_replicas = 2;
    }
    CHECK(weaker() == 0);
    snapshot.queues->back().online->pop_back();
    CHECK(weaker() == 1);
}

TEST_CASE("delayed messages wait for their own node, and are dropped while their classic queue is down", "[safety]")
{
    Bystander one;
    one.facts.delayed = {{.vhost = "/", .exchange = "later", .by_node = {{"r1@h1", 5U}, {"r2@h2", 0U}, {"r3@h3", {}}}}};
    one.use().delayed_on = {"r1@h1"};
    CHECK(one.harms(Disturbance::stop) == "QUEUE-OFFLINE, MESSAGES-DELAYED");
    CHECK(one.harms(Disturbance::stop, "r2@h2").empty());
    CHECK(one.harms(Disturbance::stop, "r3@h3") == "MESSAGES-DELAYED");
    one.use().delayed_on.insert("r3@h3");
    CHECK(one.harms(Disturbance::stop) == "QUEUE-OFFLINE, MESSAGES-UNROUTABLE ?, MESSAGES-DELAYED");
}
