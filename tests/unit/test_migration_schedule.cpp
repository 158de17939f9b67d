#include "migration/schedule.hpp"
#include "support/catch.hpp"

#include <fmt/format.h>

using namespace rmqha;

namespace {

/// "a b | c"
std::string groups_text(std::vector<std::string> const& queues, migration::Workload const& workload)
{
    std::vector<std::string> groups;
    for (auto const& group : migration::groups_of(queues, workload)) {
        groups.push_back(fmt::format("{}", fmt::join(group.queues, " ")));
    }
    return fmt::format("{}", fmt::join(groups, " | "));
}

} // namespace

TEST_CASE("small queues are replaced together, and very long ones each by itself", "[migration]")
{
    migration::Workload const workload{.messages = {{"c", 5'000}, {"d", 5'000}, {"e", 900'000}, {"f", 900'000}}};
    CHECK(groups_text({"a", "b", "c", "d", "e", "f"}, workload) == "a b | c d | e | f");
}

TEST_CASE("spare queues take at most half of the room that max-queues leaves", "[migration]")
{
    CHECK(groups_text({"a", "b", "c"}, {.queue_room = 5}) == "a b | c");
    CHECK(groups_text({"a", "b"}, {.queue_room = 1}) == "a | b");
}

TEST_CASE("shards are taken in the order of their names, also those of an interrupted run", "[migration]")
{
    migration::Facts facts;
    facts.source.exchanges = {{.name = "ring", .type = "x-consistent-hash"}};
    facts.source.queues = {{.name = "s1"}, {.name = "s2"}, {.name = "s10.rmqha", .type = "quorum"}, {.name = "z"}};
    for (auto const* const name : {"s1", "s2", "s10.rmqha"}) {
        facts.source.bindings.push_back({.source = "ring", .destination = {topology::Kind::queue, name}});
    }
    facts.messages = {{"s1", 9'000}};
    CHECK(groups_text({"s10", "s2", "z", "s1"}, migration::workload_of(facts)) == "z | s1 s2 s10");
}
