#include "queues/arguments.hpp"
#include "queues/balance.hpp"
#include "queues/member_changer.hpp"
#include "queues/members.hpp"
#include "queues/repair.hpp"
#include "queues/repairer.hpp"

#include "support/catch.hpp"

#include <fmt/format.h>

using namespace rmqha;
using queues::RepairStep;

namespace {

health::Queue quorum(std::vector<std::string> members, std::vector<std::string> online = {})
{
    health::Queue queue;
    queue.type = "quorum";
    queue.rebalanced = true;
    queue.leader = members.front();
    queue.members = std::move(members);
    queue.online = online.empty() ? queue.members : std::move(online);
    return queue;
}

health::Queue mirrored(std::string leader, std::vector<std::string> mirrors, std::vector<std::string> synchronised)
{
    health::Queue queue;
    queue.type = "classic";
    queue.leader = std::move(leader);
    queue.rebalanced = !mirrors.empty();
    queue.mirrors = std::move(mirrors);
    queue.synchronised_mirrors = std::move(synchronised);
    return queue;
}

std::set<std::string> const k_abc{"a", "b", "c"};

std::string text_of(queues::Repair const& repair)
{
    std::string text;
    for (auto const& step : repair.steps) {
        text += (step.kind == RepairStep::Kind::add ? "+" : "-") + step.node;
    }
    return text;
}

std::string text_of(std::vector<queues::Copy> const& copies)
{
    std::string text;
    for (auto const& copy : copies) {
        text += fmt::format("{}{}:{}:{}", text.empty() ? "" : " ", copy.node, copy.role, copy.state);
    }
    return text;
}

} // namespace

TEST_CASE("a whole quorum queue needs no repair")
{
    auto const repair = queues::repair_of(quorum({"a", "b", "c"}), {.running = k_abc, .members = k_abc, .target = 3});
    CHECK(repair.steps.empty());
    CHECK(repair.refusal.empty());
    CHECK(repair.short_of == 0);
}

TEST_CASE("missing members are added on running nodes before those of nodes that left the cluster are removed")
{
    std::set<std::string> const members{"a", "b", "c", "d"};
    CHECK(text_of(queues::repair_of(quorum({"a", "x", "b"}), {.running = members, .members = members, .target = 3})) ==
          "+c-x");
    CHECK(text_of(queues::repair_of(quorum({"a"}), {.running = members, .members = members, .target = 3})) == "+b+c");
}

TEST_CASE("a member on a node that is only down counts and stays, and gets no copy")
{
    auto const repair =
        queues::repair_of(quorum({"a", "b", "c"}, {"a", "b"}), {.running = {"a", "b"}, .members = k_abc, .target = 3});
    CHECK(text_of(repair).empty());
    auto const more = queues::repair_of(quorum({"a"}), {.running = {"a", "b"}, .members = k_abc, .target = 3});
    CHECK(text_of(more) == "+b");
    CHECK(more.short_of == 1);
}

TEST_CASE("a node in maintenance gets no new member, and keeps the one it has")
{
    auto const repair = [](std::vector<std::string> members, std::size_t target) {
        return queues::repair_of(quorum(std::move(members)),
                                 {.running = k_abc, .members = k_abc, .target = target, .drained = {"b"}});
    };
    CHECK(text_of(repair({"a"}, 2)) == "+c");
    CHECK(repair({"a"}, 3).short_of == 1);
    CHECK(text_of(repair({"a", "b", "c"}, 3)).empty());
}

TEST_CASE("a node that runs in a cluster of its own gets no copy, and its member goes")
{
    std::set<std::string> const members{"a", "b"};
    auto const repair = queues::repair_of(quorum({"a", "b"}), {.running = k_abc, .members = members, .target = 3});
    CHECK(text_of(repair).empty());
    CHECK(repair.short_of == 1);
    CHECK(text_of(queues::repair_of(quorum({"a", "b", "c"}, {"a", "b"}),
                                    {.running = k_abc, .members = members, .target = 3})) == "-c");
}

TEST_CASE("without leader or majority nothing is done, and it is said why")
{
    auto lost = quorum({"a", "b", "c"}, {"a"});
    auto const minority = queues::repair_of(lost, {.running = {"a"}, .members = k_abc, .target = 3});
    CHECK(minority.steps.empty());
    CHECK_THAT(minority.refusal, Catch::Contains("1 of 3 members online"));
    lost = quorum({"a", "b", "c"});
    lost.leader = "";
    CHECK_THAT(queues::repair_of(lost, {.running = k_abc, .members = k_abc, .target = 3}).refusal,
               Catch::Contains("no leader"));
    lost = quorum({"a", "b", "c"});
    lost.online = std::vector<std::string>{};
    CHECK_THAT(queues::repair_of(lost, {.running = k_abc, .members = k_abc, .target = 3}).refusal,
               Catch::Contains("0 of 3 members online"));
}

TEST_CASE("a queue with a member that takes no part, though its node runs, is not called whole")
{
    auto const look = [](std::set<std::string> drained) {
        return queues::repair_of(quorum({"a", "b", "c"}, {"a", "b"}),
                                 {.running = k_abc, .members = k_abc, .target = 3, .drained = std::move(drained)});
    };
    CHECK_THAT(look({}).refusal, Catch::Contains("its members on c do not take part"));
    CHECK(look({"c"}).refusal.empty()); // in maintenance they do not
}

TEST_CASE("a stream is repaired as a quorum queue is, once its members are known")
{
    health::Queue stream = quorum({"a"});
    stream.type = "stream";
    auto const steps = queues::repair_of(stream, {.running = k_abc, .members = k_abc, .target = 3}).steps;
    REQUIRE(steps.size() == 2);
    CHECK(queues::command_of(stream, steps.front()).at(1) == "add_replica");
    stream.members.clear();
    CHECK_FALSE(queues::repair_of(stream, {.running = k_abc, .members = k_abc, .target = 3}).refusal.empty());
}

TEST_CASE("a node that joins gets a replica of a stream whose statistics still list its former one")
{
    queues::View view;
    view.running = k_abc;
    view.members = k_abc;
    view.queues.resize(1);
    auto& queue = view.queues.front().queue;
    queue = quorum({"a", "b", "c"});
    CHECK(queues::plan_replicas_on(view, "c").empty());
    queue.type = "stream";
    auto const jobs = queues::plan_replicas_on(view, "c");
    REQUIRE(jobs.size() == 1);
    CHECK(text_of(jobs.front().repair) == "+c");
    CHECK(queues::plan_replicas_on(view, "d").empty());
}

TEST_CASE("a stream's replica that does not run has no offset")
{
    auto const replicas = queues::stream_replicas_in(
        R"([{"role":"writer","node":"a","offset":-1},{"role":"replica","node":"b","offset":"undefined"}])");
    REQUIRE(replicas.size() == 2);
    CHECK((replicas[0].writes && replicas[0].offset == -1));
    CHECK_FALSE(replicas[1].offset);
    CHECK(queues::stream_replicas_in("Error: timeout").empty());
}

TEST_CASE("members on nodes that are down stay, and are named")
{
    auto const repair = queues::repair_of(quorum({"a", "b", "c"}), {.running = {"a", "b"}, .members = k_abc});
    CHECK(repair.steps.empty());
    CHECK(repair.down == std::vector<std::string>{"c"});
}

TEST_CASE("other queues are no matter of repair")
{
    CHECK_THAT(
        queues::repair_of(mirrored("a", {"b"}, {}), {.running = k_abc, .members = k_abc, .target = 3}).remedy.text(),
        Catch::Contains("set-ha"));
}

TEST_CASE("leaders are counted for every running node, and what would move")
{
    std::vector<health::Queue> list;
    for (int i = 0; i < 7; ++i) {
        list.push_back(quorum({"a", "b", "c"}));
    }
    list.push_back(mirrored("b", {"a"}, {"a"}));
    list.push_back(mirrored("b", {}, {})); // nowhere to go
    health::Queue plain;
    plain.type = "classic";
    plain.leader = "b";
    list.push_back(plain);
    auto dead = quorum({"d", "b", "c"});
    list.push_back(dead);
    std::vector<health::Queue const*> pointers;
    for (auto const& queue : list) {
        pointers.push_back(&queue);
    }
    auto const leaders = queues::leaders_of(pointers, k_abc);
    CHECK(leaders.total == 8);
    CHECK(leaders.of_node == std::map<std::string, std::size_t>{{"a", 7}, {"b", 1}, {"c", 0}});
    CHECK(leaders.balanced() == std::map<std::string, std::size_t>{{"a", 3}, {"b", 3}, {"c", 2}});
    CHECK(leaders.moves() == 4);
    CHECK_FALSE(leaders.even());
    CHECK(queues::Leaders{.of_node = {{"a", 5}, {"b", 3}, {"c", 3}}, .total = 11}.even());
    CHECK_FALSE(queues::Leaders{.of_node = {{"a", 6}, {"b", 3}, {"c", 2}}, .total = 11}.even());
    CHECK(queues::Leaders{}.moves() == 0);
}

TEST_CASE("copies are told with their role and state, the leader first")
{
    auto queue = quorum({"b", "a", "c"}, {"b", "a"});
    CHECK(text_of(queues::copies(queue, k_abc, {})) == "b:leader:online a:member:online c:member:offline");
    CHECK(text_of(queues::copies(queue, {"a", "b"}, {})) == "b:leader:online a:member:online c:member:node down");
    queue.online = std::vector<std::string>{};
    CHECK(text_of(queues::copies(queue, k_abc, {})) == "b:leader:offline a:member:offline c:member:offline");
    CHECK(text_of(queues::copies(mirrored("b", {"c", "a"}, {"c"}), k_abc, {})) ==
          "b:leader:online a:mirror:unsynchronised c:mirror:synchronised");
    CHECK(text_of(queues::copies(mirrored("b", {}, {}), k_abc, {})) == "b:only copy:online");
    CHECK(text_of(queues::copies(mirrored("x", {}, {}), k_abc, {})) == "x:only copy:node down");
    health::Queue stream; // whose members were not told
    stream.type = "stream";
    stream.leader = "b";
    CHECK(text_of(queues::copies(stream, k_abc, {})) == "b:leader:online");
}

TEST_CASE("the lag is what the leader has committed and the member not applied")
{
    auto const copies = queues::copies(
        quorum({"a", "b", "c"}), k_abc,
        {{.node = "a", .state = "leader", .last_applied = 10, .commit_index = 10},
         {.node = "b", .state = "follower", .last_applied = 7, .commit_index = 8},
         {.node = "c", .state = "follower", .membership = "promotable", .last_applied = 12, .commit_index = 12}});
    CHECK(copies[0].lag == 0U);
    CHECK(copies[1].lag == 3U);
    CHECK(copies[2].lag == 0U); // asked later than the leader
    CHECK(copies[2].raft == "follower, promotable");
    CHECK(queues::copies(quorum({"a"}), k_abc, {{.node = "a", .state = "noproc", .membership = "unknown"}})[0].raft ==
          "noproc");
    CHECK_FALSE(queues::lag_of({{.node = "b", .state = "follower", .last_applied = 0}}, "b")); // no leader tells
}

TEST_CASE("a member has caught up when it votes and has applied what was committed")
{
    std::vector<management::RaftMember> raft{
        {.node = "a", .state = "leader", .membership = "voter", .last_applied = 12, .commit_index = 12},
        {.node = "b", .state = "follower", .membership = "promotable", .last_applied = 12, .commit_index = 12}};
    CHECK(queues::committed(raft) == 12U);
    CHECK_FALSE(queues::has_caught_up(raft, "b", 12));
    raft[1].membership = "voter";
    CHECK(queues::has_caught_up(raft, "b", 12));
    CHECK_FALSE(queues::has_caught_up(raft, "b", 13));
    CHECK_FALSE(queues::has_caught_up(raft, "c", 0));
    raft[1].last_applied.reset();
    CHECK_FALSE(queues::has_caught_up(raft, "b", 0));
    CHECK_FALSE(queues::committed({raft[1]})); // no leader tells
}

TEST_CASE("a queue that is there is told apart by type and arguments, whatever says the type")
{
    management::PolicyQueue asked;
    asked.type = "quorum";
    asked.arguments = {{"x-queue-type", "\"quorum\""}, {"x-max-length", "5"}, {"x-expires", "1000"}};
    auto there = asked;
    there.arguments.erase("x-queue-type");
    CHECK(queues::differences_of(asked, there).empty());
    there.type = "classic";
    there.arguments = {{"x-max-length", "6"}, {"x-overflow", "\"drop-head\""}};
    std::string text;
    for (auto const& one : queues::differences_of(asked, there)) {
        text += fmt::format("{}:{}:{} ", one.what, one.asked, one.there);
    }
    CHECK(text == "type:quorum:classic x-expires:1000: x-max-length:5:6 x-overflow::\"drop-head\" ");
}

TEST_CASE("a queue is called one of another kind only when that is known")
{
    std::vector<queues::Difference> const length{{.what = "x-max-length", .asked = "5", .there = "6"}};
    std::vector<queues::Difference> const type{{.what = "type", .asked = "quorum", .there = "classic"}};
    auto const* const refusal = "inequivalent arg 'x-max-length' for queue 'jobs' in vhost '/'";
    CHECK(queues::same_kind(refusal, length) == true);
    CHECK(queues::same_kind(refusal, type) == false);
    CHECK(queues::same_kind(refusal, std::nullopt) == std::nullopt);
    CHECK(queues::same_kind("inequivalent arg 'x-queue-type' for queue 'jobs'", std::nullopt) == false);
    CHECK(queues::same_kind("inequivalent arg 'durable' for queue 'jobs'", length) == false);
    CHECK(queues::same_kind(length));
    for (auto const* const flag : {"durable", "auto_delete"}) {
        CHECK_FALSE(queues::same_kind({length.front(), {.what = flag, .asked = "true", .there = "false"}}));
    }
}
