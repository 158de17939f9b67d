#include "health/findings.hpp"
#include "recover/health_check.hpp"
#include "recover/look.hpp"
#include "recover/procedure.hpp"
#include "support/catch.hpp"
#include "support/recover_samples.hpp"

using namespace rmqha;
using namespace rmqha::test;
using Catch::Contains;
using recover::Replica;
using recover::ReplicaGroup;

namespace {

using StepNames = std::vector<std::string>;

template <typename Expected>
Expected next_is(recover::Facts const& facts, recover::Wanted const& wanted = {}, recover::Tried const& tried = {})
{
    auto const decision = recover::next_step(facts, wanted, tried);
    REQUIRE(std::holds_alternative<Expected>(decision));
    return std::get<Expected>(decision);
}

/// "start rabbit@b", ...; a Stuck at the end is "stuck NODE".
StepNames plan_for(recover::Facts const& facts, recover::Wanted wanted = {})
{
    wanted.rebalance = false;
    StepNames names;
    for (auto const& decision : recover::foreseen_steps(facts, wanted)) {
        if (auto const* const step = std::get_if<recover::Step>(&decision)) {
            names.push_back(step->code + " " + step->node);
        } else if (auto const* const stuck = std::get_if<recover::Stuck>(&decision)) {
            names.push_back("stuck " + stuck->node);
        }
    }
    return names;
}

/// rabbit@a has gone on without the others, which are stopped and still have their data.
recover::Facts after_rescue()
{
    auto facts = well_cluster();
    for (auto const* const name : {k_b, k_c}) {
        kill(facts, name);
        facts.node(name).has_data = true;
    }
    facts.node(k_a).members = {k_a};
    facts.node(k_a).gave_up = {k_b, k_c};
    facts.census->groups = {group_on(ReplicaGroup::Kind::quorum, {k_a})};
    return facts;
}

recover::Facts in_containers(runner::Platform platform)
{
    auto facts = well_cluster();
    for (auto& node : facts.nodes) {
        node.places.platform = platform;
        node.places.status_command = "inspect " + node.name;
        node.container.emplace();
    }
    return facts;
}

} // namespace

TEST_CASE("a stream that has lost a replica gets it back", "[recover]")
{
    auto facts = well_cluster();
    facts.census->groups.push_back(group_on(ReplicaGroup::Kind::stream, {k_a, k_c}));
    auto const step = next_is<recover::Step>(facts, {.node = k_b});
    CHECK(std::get<StepNames>(step.commands.at(0).what) ==
          StepNames{"rabbitmq-streams", "add_replica", "--vhost", "/", "q", k_b});
    CHECK(plan_for(facts, {.node = k_b}) == StepNames{"grow rabbit@b"});

    auto with_dead_queue = facts;
    with_dead_queue.census->groups.front().members.front().state = Replica::State::electing;
    CHECK(plan_for(with_dead_queue) == StepNames{"grow rabbit@b", "stuck rabbit@a"});

    recover::Tried tried;
    for (int i = 0; i < 3; ++i) {
        tried.add(step, {}, {.said = "not permitted"});
    }
    next_is<recover::Wait>(facts, {.node = k_b}, tried);
    facts.settled = true;
    CHECK(next_is<recover::Stuck>(facts, {.node = k_b}, tried).reason ==
          R"(has no replica of stream "q" in vhost "/", and the step "grow" did not help: not permitted)");
}

TEST_CASE("only queues that lack a member are grown, whatever their names", "[recover]")
{
    auto facts = well_cluster();
    auto& groups = facts.census->groups;
    groups.push_back(group_on(ReplicaGroup::Kind::quorum, {k_a}, "always alone"));
    next_is<recover::Done>(facts, {.node = k_b}); // two members are worse than one
    CHECK(next_is<recover::Step>(facts).code == "grow");
    groups.back().declared_size = 1;
    groups.push_back(group_on(ReplicaGroup::Kind::quorum, {k_a, k_c}, "declared so"));
    groups.back().declared_size = 2;
    next_is<recover::Done>(facts);
    groups.push_back(group_on(ReplicaGroup::Kind::quorum, {k_a, k_c}, "a.b|é"));
    CHECK(std::get<StepNames>(next_is<recover::Step>(facts).commands.at(0).what).back() == R"(^(a\.b\x7c\xc3\xa9)$)");
}

TEST_CASE("a node without a member of the stream coordinator has not recovered", "[recover]")
{
    auto facts = well_cluster();
    auto coordinator = group_on(ReplicaGroup::Kind::coordinator, {k_a, k_c});
    if (GENERATE(true, false)) { // the others still count the one that was wiped
        coordinator.members.push_back({.node = k_b, .state = Replica::State::stopped});
    }
    facts.census->groups.push_back(coordinator);
    CHECK(plan_for(facts, {.node = k_b}) == StepNames{"restore rabbit@b"});
}

TEST_CASE("a node that is a member of another Raft group must run that member", "[recover]")
{
    auto facts = well_cluster();
    auto& members = facts.census->groups.emplace_back(group_on(ReplicaGroup::Kind::service, {k_a, k_c})).members;
    next_is<recover::Done>(facts);
    members.push_back({.node = k_b, .state = Replica::State::stopped});
    CHECK(plan_for(facts, {.node = k_b}) == StepNames{"restore rabbit@b"});
}

TEST_CASE("members that catch up are waited for, and those that take no part are reported", "[recover]")
{
    auto facts = well_cluster();
    facts.settled = true;
    facts.census->groups = {group_on(ReplicaGroup::Kind::metadata, {k_a, k_b, k_c})};
    auto& state = facts.census->groups[0].members[1].state;
    state = Replica::State::syncing;
    next_is<recover::Wait>(facts);
    state = GENERATE(Replica::State::unknown, Replica::State::stopped, Replica::State::electing);
    CHECK_THAT(next_is<recover::Stuck>(facts).reason, Contains("the metadata store"));
}

TEST_CASE("a queue whose only replica has no leader is named with the way out", "[recover]")
{
    auto facts = well_cluster();
    facts.settled = true;
    facts.census->groups = {group_on(ReplicaGroup::Kind::quorum, {k_a})};
    facts.census->groups.front().members.front().state = Replica::State::follower;
    CHECK_THAT(next_is<recover::Stuck>(facts).remedy.text(), Contains("rmqha queue delete --vhost / q"));
}

TEST_CASE("with Khepri, empty nodes are not started when they were the majority", "[recover]")
{
    auto facts = well_cluster();
    facts.node(k_a).feature_flags["khepri_db"] = true;
    auto const wipe = [&](char const* name) {
        kill(facts, name);
        facts.node(name).has_data = false;
        facts.node(name).members.clear();
        facts.node(name).outlived_by.reset();
    };
    wipe(k_b);
    CHECK_THAT(next_is<recover::Step>(facts).reason, Contains("has no data in /data/rabbit@b"));
    wipe(k_c);
    CHECK_THAT(next_is<recover::Stuck>(facts).remedy.text(), Contains("--lost rabbit@b rabbit@c"));
}

TEST_CASE("replicas that could not be checked are not taken for complete", "[recover]")
{
    auto facts = well_cluster();
    facts.census.reset();
    facts.no_census = "no answer";
    facts.settled = true;
    CHECK_THAT(next_is<recover::Stuck>(facts).reason, Contains("cannot check") && Contains("no answer"));
    CHECK(plan_for(facts) == StepNames{"stuck rabbit@a"});
    CHECK_THROWS_WITH(recover::parse_census("ok\n"), Contains("cannot read"));
}

TEST_CASE("a partition is ended though all nodes list each other as running", "[recover]")
{
    auto facts = well_cluster();
    facts.node(k_a).partitioned_from = {k_c};
    facts.node(k_b).partitioned_from = {k_c};
    CHECK(plan_for(facts) == StepNames{"restart rabbit@c"});
    CHECK(plan_for(facts, {.node = k_c}) == StepNames{"restart rabbit@c"});
    CHECK(plan_for(facts, {.node = k_a}) == StepNames{"stuck rabbit@c"});

    facts.node(k_b).partitioned_from.clear(); // it has started since, with the data of either side
    auto const step = next_is<recover::Step>(facts);
    CHECK_THAT(step.loss, Contains("rabbit@c, rabbit@b"));
    CHECK(step.commands.at(1).what == decltype(recover::Command::what)(runner::Act::stop)); // before the first starts
}

TEST_CASE("critical findings about the cluster keep a recovery from ending well", "[recover]")
{
    auto const objects = [](char const* code, health::Object const& object) {
        health::Finding const finding{.code = code, .severity = health::Severity::critical, .object = object};
        return recover::objection_among({finding}, well_cluster()).has_value();
    };
    CHECK(objects("VIEWS-DISAGREE", "cluster"));
    CHECK(objects("PARTITION", health::Object::of_node(k_b)));
    CHECK(objects("QUEUE-DOWN", health::Object::of_queue("/", "q")));
    CHECK_FALSE(objects("QUEUE-BACKLOG", health::Object::of_queue("/", "q")));
    CHECK_FALSE(objects("NODE-DOWN", health::Object::of_node("rabbit@forgotten")));
}

TEST_CASE("nodes that were given up return only empty, and after the survivor", "[recover]")
{
    auto facts = after_rescue();
    StepNames const steps{"replace rabbit@b", "join rabbit@b", "replace rabbit@c", "join rabbit@c",
                          "grow rabbit@b",    "grow rabbit@c", "readmit rabbit@a"};
    CHECK(plan_for(facts) == steps);
    CHECK(plan_for(facts, {.node = k_c}).front() == "replace rabbit@c");

    SECTION("the survivor is down, and with Khepri tells no members")
    {
        kill(facts, k_a);
        for (auto& node : facts.nodes) {
            node.members.clear();
            node.outlived_by.reset();
        }
        CHECK(plan_for(facts).at(0) == "start rabbit@a");
        CHECK(plan_for(facts).at(1) == "replace rabbit@b");
        CHECK(plan_for(facts, {.node = k_b}) == StepNames{"stuck rabbit@b"});
    }
    SECTION("they run as the old cluster, which is the larger one")
    {
        for (auto const* const name : {k_b, k_c}) {
            facts.node(name) = well_cluster().node(name);
        }
        CHECK(plan_for(facts).front() == "replace rabbit@b");
        CHECK_THAT(next_is<recover::Stuck>(facts, {.node = k_a}).reason, Contains("running with its old data"));
    }
    SECTION("their hosts are gone")
    {
        facts.node(k_b).unreached = facts.node(k_c).unreached = "no route to host";
        CHECK(plan_for(facts).empty());
    }
    SECTION("they were given up by hand")
    {
        facts.node(k_a).gave_up.clear();
        CHECK_THAT(next_is<recover::Stuck>(facts).remedy.text(), Contains("--lost rabbit@b"));
    }
}

TEST_CASE("nodes that have joined again are not given up when the survivor stops", "[recover]")
{
    auto facts = well_cluster();
    facts.node(k_a).gave_up = {k_b, k_c};
    facts.node(k_a).record_age = std::chrono::seconds(60);
    facts.node(k_b).data_age = facts.node(k_c).data_age = std::chrono::seconds(30);
    kill(facts, k_a);
    facts.node(k_a).members.clear();
    CHECK(plan_for(facts) == StepNames{"start rabbit@a", "readmit rabbit@a"});
}

TEST_CASE("a given-up node that is a member again is replaced, unless its database is newer than the record",
          "[recover]")
{
    auto facts = well_cluster();
    facts.node(k_a).gave_up = {k_b};
    facts.node(k_a).record_age = std::chrono::seconds(60);
    CHECK_THAT(next_is<recover::Step>(facts, {}).reason, Contains("may have rejoined with its old data"));
    facts.node(k_b).data_age = std::chrono::seconds(90);
    CHECK(plan_for(facts).front() == "replace rabbit@b");
    CHECK_THAT(next_is<recover::Stuck>(facts, {.node = k_c}).remedy.text(), Contains("--cluster"));
    facts.node(k_b).data_age = std::chrono::seconds(30);
    CHECK(plan_for(facts).front() == "readmit rabbit@a");
}

TEST_CASE("a container in a crash loop is judged by its last failed boot", "[recover]")
{
    auto facts = in_containers(runner::Platform::docker);
    fail_boot(facts, k_b, logs::Kind::database_corrupt);
    auto& node = facts.node(k_b);
    node.process = runner::ProcessState::running;
    node.life.state = recover::Life::State::boots;
    node.life.earlier_trouble = std::exchange(node.life.trouble, std::nullopt);
    next_is<recover::Wait>(facts, {.node = k_b}); // it may have been mended since
    node.supervision = {.restarts = 1};
    CHECK(plan_for(facts, {.node = k_b}).front() == "replace rabbit@b");

    node.crash_loop = true;
    for (auto const& command : next_is<recover::Step>(facts, {.node = k_b}).commands) {
        bool const in_container = command.node == k_b && std::holds_alternative<StepNames>(command.what);
        CHECK(command.offline == in_container);
    }
    node.life.earlier_trouble.reset();
    CHECK_THAT(next_is<recover::Stuck>(facts, {.node = k_b}).remedy.text(), Contains("inspect rabbit@b"));
    node.supervision->out_of_memory = true;
    CHECK_THAT(next_is<recover::Stuck>(facts, {.node = k_b}).reason, Contains("memory"));
}

TEST_CASE("no command is run in a pod after it was stopped", "[recover]")
{
    auto facts = in_containers(runner::Platform::kubernetes);
    std::vector<recover::Command> boot;
    recover::add_force_boot(boot, facts.node(k_a));
    CHECK(std::get<StepNames>(boot.front().what) == StepNames{"rabbitmqctl", "force_boot"});
    CHECK_FALSE(boot.front().offline);

    fail_boot(facts, k_b, logs::Kind::database_corrupt);
    auto& node = facts.node(k_b);
    node.crash_loop = true;
    node.container->discard_data = {"kubectl delete pvc data-b"};
    CHECK(plan_for(facts, {.node = k_b}) == StepNames{"forget rabbit@b", "stuck rabbit@b"});
    facts.node(k_a).members = facts.node(k_c).members = {k_a, k_c};
    CHECK_THAT(next_is<recover::Stuck>(facts, {.node = k_b}).remedy.text(), Contains("kubectl delete pvc data-b"));
    node.cookie = "other";
    CHECK_THAT(next_is<recover::Stuck>(facts, {.node = k_b}).remedy.text(), Contains("Secret"));
}
