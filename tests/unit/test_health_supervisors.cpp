#include "health/detection.hpp"
#include "health/report.hpp"
#include "health/supervisors.hpp"
#include "runner/stateful_set.hpp"
#include "support/catch.hpp"
#include "support/health_samples.hpp"

using namespace rmqha;
using Catch::Contains;
using health::Severity;

TEST_CASE("a pod that is not ready is critical, and a container that is not healthy a warning", "[supervisors]")
{
    auto snapshot = test::healthy_snapshot();
    auto& node = snapshot.nodes[0];
    auto const nodes = [&] { return health::make_report(snapshot, health::chosen_checks({"nodes"}), {}); };
    node.readiness = {.is_ready = false, .is_enforced = true, .reason = "its probe fails"};
    CHECK(nodes().state() == Severity::critical);
    CHECK_THAT(nodes().findings.at(0).evidence, Contains("its probe fails"));
    CHECK(health::failed(health::detect(snapshot).nodes[0].condition));
    CHECK(health::is_awaited(node, snapshot));
    node.readiness->is_enforced = false;
    CHECK(nodes().state() == Severity::warning);
    node.state = health::NodeState::draining;
    CHECK(nodes().findings.size() == 1);
}

TEST_CASE("nobody waits for a health check that all containers fail", "[supervisors]")
{
    auto snapshot = test::healthy_snapshot();
    for (auto& node : snapshot.nodes) {
        node.readiness = {.is_ready = false};
    }
    CHECK_FALSE(health::is_awaited(snapshot.nodes[0], snapshot));
    snapshot.nodes[1].readiness = runner::Readiness{};
    CHECK(health::is_awaited(snapshot.nodes[0], snapshot));
}

TEST_CASE("memory is measured against the limit that the node reaches first", "[supervisors]")
{
    auto snapshot = test::healthy_snapshot();
    auto& node = snapshot.nodes[0];
    node.memory_used = 90U;
    node.hard_memory_limit = {100, "container"};
    CHECK_THAT(health::findings_of(snapshot, {}).at(0).evidence, Contains("90 % of its container's limit"));
    node.memory_limit = 95U;
    CHECK_THAT(health::findings_of(snapshot, {}).at(0).evidence, Contains("95 % of the high watermark"));
}

TEST_CASE("a ready pod that no Service selects gets no clients", "[supervisors]")
{
    runner::StatefulSet set{.name = "mq",
                            .members = {{.pod = "mq-0", .ordinal = 0, .state = runner::SetMember::State::ready}},
                            .services = {{"mq", "mq-0"}}};
    CHECK_FALSE(health::exclusion_of("mq-0", set));
    CHECK(health::exclusion_of("mq-1", set).value().reason == "Service mq selects only pod mq-0");
    set.services[0].only_pod = "no-pod";
    CHECK(health::exclusion_of("mq-0", set).value().is_enforced);
    set.services.push_back({"other"});
    CHECK_FALSE(health::exclusion_of("mq-0", set));
}
