#include "membership/forget.hpp"
#include "support/catch.hpp"
#include "support/recover_samples.hpp"
#include "support/stop_samples.hpp"

using namespace rmqha;
using namespace rmqha::test;
using Catch::Contains;
using membership::ForgetFacts;
using procedure::Step;
using procedure::Stuck;
using Lines = std::vector<std::string>;

namespace {

/// rabbit@c is to leave rabbit@a and rabbit@b, and no queue minds.
ForgetFacts forgettable()
{
    ForgetFacts facts{.nodes = well_cluster(), .leaver = k_c};
    facts.objections.emplace();
    facts.remains = 0;
    facts.has_streams = false;
    return facts;
}

template <typename Kind>
Kind forget_decision(ForgetFacts const& facts, membership::ForgetWanted const& wanted = {},
                     recover::Tried const& tried = {})
{
    auto const decision = membership::forget_step(facts, wanted, tried);
    REQUIRE(std::holds_alternative<Kind>(decision));
    return std::get<Kind>(decision);
}

/// "rabbit@a: forget_cluster_node", ...
Lines verbs_of(Step const& step)
{
    Lines verbs;
    for (auto const& command : step.commands) {
        verbs.push_back(command.node + ": " + std::get<Lines>(command.what).at(1));
    }
    return verbs;
}

/// It has left; this was the step.
void leave_cluster(ForgetFacts& facts, recover::Tried& tried)
{
    for (auto& node : facts.nodes.nodes) {
        std::erase(node.members, k_c);
        std::erase(node.running, k_c);
    }
    tried.add("leave", k_c, {});
}

} // namespace

TEST_CASE("a node leaves in the order that leaves nothing of it behind", "[members]")
{
    auto facts = forgettable();
    CHECK(verbs_of(forget_decision<Step>(facts)) ==
          Lines{"rabbit@a: shrink", "rabbit@c: stop_app", "rabbit@a: forget_cluster_node", "rabbit@c: reset"});
    facts.finds_back = true;
    auto const last = forget_decision<Step>(facts).commands;
    CHECK(last.at(4).what == decltype(procedure::Command::what)(runner::Act::stop));
    CHECK(std::get<Lines>(last.at(5).what).front() == "rm");
    facts.finds_back = false;
    auto& leaver = facts.nodes.node(k_c);
    leaver.serves = false;
    leaver.life.state = recover::Life::State::stopped;
    CHECK(verbs_of(forget_decision<Step>(facts)) == Lines{"rabbit@a: forget_cluster_node", "rabbit@c: reset"});
    kill(facts.nodes, k_c);
    auto const step = forget_decision<Step>(facts);
    CHECK(verbs_of(step) == Lines{"rabbit@a: forget_cluster_node"});
    CHECK_FALSE(step.loss.empty());
}

TEST_CASE("queues that still count a removed node in are shrunk, once", "[members]")
{
    auto facts = forgettable();
    recover::Tried tried;
    CHECK_FALSE(membership::count_of_remains(facts));
    leave_cluster(facts, tried);
    CHECK(membership::count_of_remains(facts).value().node == k_a);
    forget_decision<procedure::Done>(facts, {}, tried);
    facts.remains = 2;
    CHECK(verbs_of(forget_decision<Step>(facts, {}, tried)) == Lines{"rabbit@a: eval"});
    tried.add("shrink", k_c, {});
    facts.just_changed = true;
    forget_decision<procedure::Wait>(facts, {}, tried);
    facts.just_changed = false;
    CHECK_THAT(forget_decision<Stuck>(facts, {}, tried).reason, Contains("member of 2 queues"));
    facts.remains = {};
    CHECK_THAT(forget_decision<Stuck>(facts, {}, tried).reason, Contains("not known whether queues"));
}

TEST_CASE("a node that left earlier is not called forgotten while its queues cannot be counted", "[members]")
{
    auto facts = forgettable();
    recover::Tried earlier;
    leave_cluster(facts, earlier);
    facts.remains = {};
    recover::Tried tried;
    CHECK(forget_decision<Step>(facts, {}, tried).code == "shrink");
    tried.add("shrink", k_c, {});
    CHECK_THAT(forget_decision<Stuck>(facts, {}, tried).reason, Contains("not known whether queues"));
}

TEST_CASE("streams lose their replica on a node while it votes, or else once it is forgotten", "[members]")
{
    auto facts = forgettable();
    facts.has_streams = GENERATE(base::Told<bool>(true), base::Told<bool>());
    auto const step = forget_decision<Step>(facts);
    CHECK(verbs_of(step).at(2) == "rabbit@c: stop_app");
    CHECK_THAT(std::get<Lines>(step.commands.at(1).what).at(2), Contains("delete_replica"));
    CHECK(std::get<Lines>(step.commands.at(1).what).back() == k_c);
    kill(facts.nodes, k_c);
    CHECK(verbs_of(forget_decision<Step>(facts)) == Lines{"rabbit@a: forget_cluster_node", "rabbit@a: eval"});
}

TEST_CASE("a node is not removed where that cannot be undone", "[members]")
{
    auto facts = forgettable();
    SECTION("queues object")
    {
        facts.objections->push_back({.code = "STOP-QUEUE-MAJORITY",
                                     .severity = health::Severity::critical,
                                     .object = "queue \"q\"",
                                     .reason = {},
                                     .remedy = {},
                                     .queue = "q"});
        CHECK_THAT(forget_decision<Stuck>(facts).reason, Contains("1 queue would have no majority: queue \"q\""));
        CHECK(forget_decision<Step>(facts, {.force = true}).code == "leave");
    }
    SECTION("queues are not known")
    {
        facts.objections = {};
        facts.no_objections = "no answer";
        CHECK_THAT(forget_decision<Stuck>(facts).reason,
                   Contains("cannot tell which queues would be affected: no answer"));
        CHECK(forget_decision<Step>(facts, {.force = true}).code == "leave");
    }
    SECTION("Khepri has no majority: the broker would say that it is done")
    {
        kill(facts.nodes, k_b);
        kill(facts.nodes, k_c);
        CHECK(forget_decision<Step>(facts).code == "leave");
        facts.nodes.node(k_a).feature_flags["khepri_db"] = true;
        auto const stuck = forget_decision<Stuck>(facts, {.force = true});
        CHECK_THAT(stuck.reason, Contains("1 of 3 members"));
        CHECK_THAT(stuck.remedy.text(), Contains("rmqha failover recover --lost rabbit@b rabbit@c"));
    }
    SECTION("it runs where rmqha cannot stop it")
    {
        facts.nodes.node(k_c).unreached = "no route to host";
        facts.nodes.node(k_c).serves = false;
        CHECK_THAT(forget_decision<Stuck>(facts, {.force = true}).reason, Contains("cannot stop it: no route to host"));
    }
    SECTION("nobody else runs")
    {
        kill(facts.nodes, k_a);
        kill(facts.nodes, k_b);
        CHECK_THAT(forget_decision<Stuck>(facts, {.force = true}).reason, Contains("no other member"));
    }
}

TEST_CASE("a queue objects when it loses its majority or its only copy for good", "[members]")
{
    auto facts = stop_facts(); // a quorum queue on r1, r2 and r3
    auto const codes = [&](std::string const& node, bool runs) {
        Lines found;
        for (auto const& objection : membership::objections_to_leaving(facts, node, runs)) {
            found.push_back(objection.code);
        }
        return found;
    };
    CHECK(codes("r3@h3", true).empty());
    facts.delayed = {{.vhost = "/", .exchange = "later", .by_node = {{"r2@h2", 5U}, {"r3@h3", 0U}}}};
    CHECK(codes("r2@h2", true) == Lines{"STOP-MESSAGES-DELAYED"});
    CHECK(codes("r3@h3", true).empty());
    facts.delayed.front().by_node["r3@h3"].reset();
    CHECK(codes("r3@h3", true) == Lines{"STOP-MESSAGES-DELAYED"});
    facts.delayed.clear();
    auto& queue = facts.snapshot.queues->front();
    queue.members = {"r1@h1", "r3@h3"};
    queue.online = queue.members;
    queue.leader = "r1@h1";
    CHECK(codes("r3@h3", true).empty()); // its own vote takes it out
    CHECK(codes("r3@h3", false) == Lines{"STOP-QUEUE-MAJORITY"});
    queue.members = {"r1@h1", "r2@h2", "r3@h3"};
    queue.online = Lines{"r1@h1", "r3@h3"};
    CHECK(codes("r3@h3", true) == Lines{"STOP-QUEUE-MAJORITY"});
    facts.snapshot.queues = std::vector{classic_queue("c")};
    facts.snapshot.queues->front().leader = "r3@h3";
    CHECK(codes("r3@h3", true) == Lines{"STOP-QUEUE-OFFLINE"});
    CHECK(codes("r2@h2", true).empty());
    facts.hidden_vhosts = std::set<std::string>{"prod"};
    CHECK(codes("r2@h2", true) == Lines{"STOP-NOT-KNOWN"});
}

TEST_CASE("a node that is down is not removed with copies that queues wait for", "[members]")
{
    auto facts = stop_facts();
    facts.snapshot.running = {"r1@h1"};
    auto& queue = facts.snapshot.queues->front();
    queue.online = Lines{"r1@h1"};
    CHECK(membership::objections_to_leaving(facts, "r3@h3", false).at(0).code == "STOP-QUEUE-MAJORITY");
    facts.snapshot.running = {"r1@h1", "r2@h2"};
    queue.online = Lines{"r1@h1", "r2@h2"};
    CHECK(membership::objections_to_leaving(facts, "r3@h3", false).empty());
    facts.snapshot.queues = std::vector{classic_queue("c")};
    facts.snapshot.queues->front().leader = "r3@h3";
    CHECK(membership::objections_to_leaving(facts, "r3@h3", false).at(0).code == "STOP-QUEUE-OFFLINE");
}

TEST_CASE("a node that has left is not started again by its host", "[members]")
{
    auto facts = forgettable();
    facts.nodes.node(k_c).supervision.emplace().autostart = {
        .enabled = true, .enable = {}, .disable = {"systemctl", "disable"}};
    CHECK(verbs_of(forget_decision<Step>(facts)).back() == "rabbit@c: disable");
}
