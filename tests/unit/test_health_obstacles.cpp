#include "health/obstacles.hpp"
#include "orchestrator/causes.hpp"
#include "support/catch.hpp"

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

/// Of two pods, the second is no longer wanted.
orchestrator::Facts scaled_down_set()
{
    using enum runner::SetMember::State;
    return {.set = runner::StatefulSet{.name = "mq", .kubectl = "k", .replicas = 1, .config_maps = {"mq-config"}},
            .members = {{"rabbit@mq-0", {.pod = "mq-0", .ordinal = 0, .state = ready}},
                        {"rabbit@mq-1", {.pod = "mq-1", .ordinal = 1, .claim = "data-mq-1", .claim_age = 1h}}}};
}

health::Detected explained(orchestrator::Facts const& facts, std::string const& node)
{
    health::Detection detection;
    auto& down = detection.nodes.emplace_back();
    down.node.name = node;
    down.node.state = health::NodeState::down;
    health::explain(detection, facts, {});
    return down;
}

logs::Cause cause_on(std::string const& code, std::string const& node)
{
    return {.code = code, .first = {}, .last = {}, .nodes = {node}, .summary = {}, .evidence = {}, .remedy = {}};
}

} // namespace

TEST_CASE("a node that is down gets what keeps it so, or that this is not known")
{
    auto facts = scaled_down_set();
    CHECK_THAT(explained(facts, "rabbit@mq-1").why, Contains("scaled to 1 replica") && Contains("is still there"));
    facts.set.value().replicas = 2;
    CHECK_THAT(explained(facts, "rabbit@mq-1").why, Contains("pod mq-1 is yet to be created"));
    CHECK_THAT(explained(facts, "rabbit@mq-1").remedy.text(), Contains("delete no claim by hand"));
    facts.members.at("rabbit@mq-1").blocked_by = "it cannot be scheduled";
    CHECK_THAT(explained(facts, "rabbit@mq-1").why, Contains("is pending: it cannot be scheduled"));
    CHECK_THAT(explained({.gap = "forbidden"}, "rabbit@mq-1").why, Contains("is not known: forbidden"));
}

TEST_CASE("a container with another random host name runs another node")
{
    orchestrator::Facts facts{.containers = {{"rabbit@0123456789ab", {.random_host_name = "0123456789ab"}}}};
    CHECK(explained(facts, "rabbit@0123456789ab").remedy.empty());
    facts.containers.begin()->second.random_host_name = "ba9876543210";
    CHECK_THAT(explained(facts, "rabbit@0123456789ab").remedy.text(), Contains("hostname: 0123456789ab"));
    health::Snapshot snapshot;
    auto& node = snapshot.nodes.emplace_back();
    node.name = "rabbit@0123456789ab";
    node.state = health::NodeState::running;
    health::mark_replaced_nodes(snapshot, facts);
    CHECK_FALSE(node.up());
}

TEST_CASE("an obstacle is the first cause, in place of its symptoms")
{
    std::vector causes{cause_on("NODE-LOST", "rabbit@mq-1"), cause_on("BOOT-FAILED", "rabbit@mq-0")};
    orchestrator::explain(causes, scaled_down_set(), {});
    REQUIRE(causes.size() == 2);
    CHECK(causes[0].code == "POD-BLOCKED");
    CHECK_THAT(causes[1].remedy.text(), Contains("ConfigMap mq-config"));
}
