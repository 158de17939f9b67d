#include "base/file.hpp"
#include "base/stop.hpp"
#include "drill/fault.hpp"
#include "drill/zone.hpp"
#include "runner/make.hpp"
#include "support/error_of.hpp"
#include "support/fake_runner.hpp"
#include "support/manual_clock.hpp"
#include "support/temporary_folder.hpp"
#include "support/variable.hpp"
#include "support/zone_samples.hpp"
#include "zones/pods.hpp"

using namespace rmqha;
using Names = std::vector<std::string>;

TEST_CASE("a zone is read from a node's settings and from its tags", "[zones]")
{
    CHECK(config::to_text(config::parse_node("mq1,zone=eu-1a")) == "mq1,zone=eu-1a");
    auto const tagged = [](std::string const& tags) {
        http::Response response;
        response.status = 200;
        response.body = R"({"node":"a1","node_tags":)" + tags + "}";
        return std::get<management::Overview>(management::read_overview(response)).zone;
    };
    CHECK(tagged(R"({"az":"x","zone":"a"})") == "a");
    CHECK(tagged(R"({"az":"x"})") == "x");
    CHECK(tagged("[]").empty());
}

TEST_CASE("a zone is known if some source names it and none disagrees", "[zones]")
{
    CHECK_FALSE(zones::layout_of(test::healthy_snapshot()).in_use());
    auto snapshot = test::zone_facts().snapshot;
    snapshot.nodes[0].tagged_zone = "a";
    CHECK(zones::layout_of(snapshot).allows_spreading());
    CHECK(zones::layout_of(snapshot, {{"c1", "b"}}).unknown.contains("c1"));
    snapshot.nodes[1].tagged_zone = "b";
    snapshot.nodes[2].configured_zone.clear();
    snapshot.members->insert("d1");
    auto const layout = zones::layout_of(snapshot);
    CHECK(layout.unknown_text() ==
          R"(the zone of a2 is not known: it is "a" in the settings, but "b" in its node tags)");
    CHECK(layout.unknown.size() == 3);
    CHECK_FALSE(layout.allows_spreading());
    snapshot = test::zone_facts().snapshot;
    snapshot.members.reset();
    CHECK_FALSE(zones::layout_of(snapshot).allows_spreading());
}

TEST_CASE("zones that differ only in letter case do not count as two", "[zones]")
{
    auto snapshot = test::zone_facts().snapshot;
    snapshot.nodes[1].configured_zone = "A";
    CHECK(zones::layout_of(snapshot).unknown.contains("a2"));
}

TEST_CASE("a pod is in the zone of its Kubernetes node, if that can be read", "[zones]")
{
    test::TemporaryFolder const folder;
    base::write_file(folder / "kubectl", R"(#!/bin/sh
case "$*" in
*"get pod h1 "*nodeName*) printf one ;;
*"get pod h2 "*nodeName*) printf two ;;
*"get node/one "*'topology\.kubernetes\.io/zone}') printf a ;;
*"get node/two "*) echo "Error from server (Forbidden): nodes" >&2; exit 1 ;;
esac
)",
                     0700);
    test::Variable const path("PATH", folder.path().string());
    auto snapshot = test::healthy_snapshot();
    snapshot.members = snapshot.running;
    auto const kubectl = runner::make_container_runner({.tool = runner::Containers::Tool::kubectl});
    auto const layout = zones::layout_with_pods(snapshot, *kubectl, base::k_never, base::Stop());
    CHECK(layout.zone_of("r1@h1") == "a");
    CHECK(layout.unknown.size() == 2);
    CHECK_THAT(layout.kubernetes_problem, Catch::Contains("Forbidden"));
}

TEST_CASE("nodes are ordered zone by zone, and as given without zones", "[zones]")
{
    Names const given{"x", "b2", "a1", "c1", "b1", "a2"};
    CHECK(zones::zone_by_zone(given, zones::layout_of(test::zone_facts().snapshot)) ==
          Names{"b2", "b1", "a1", "a2", "c1", "x"});
    CHECK(zones::zone_by_zone(given, {}) == given);
}

TEST_CASE("a drill breaks only a zone that is fully known and leaves a majority", "[zones]")
{
    auto layout = zones::layout_of(test::zone_facts({"a1", "a2", "b1", "c1"}).snapshot);
    auto const refusal = [&](char const* zone) {
        return test::error_of([&] { drill::zone_to_break(layout, zone); }).code();
    };
    CHECK(drill::zone_to_break(layout, "b") == Names{"b1"});
    CHECK(refusal("a") == base::ExitCode::no);
    CHECK(refusal("d") == base::ExitCode::data);
    layout.unknown["x"] = "no tag";
    CHECK(refusal("b") == base::ExitCode::no);
}

TEST_CASE("a fault of a zone is undone on each node, also if one cannot be reached", "[zones]")
{
    test::FakeRunner hosts;
    test::ManualClock clock;
    base::Stop const stop;
    auto const fault = drill::make_group_fault(drill::FaultKind::kill, {"a1", "a2"},
                                               {.runner = hosts,
                                                .nodes = {"a1", "a2", "b1"},
                                                .await = [](auto const&, auto) {},
                                                .clock = clock,
                                                .stop = stop});
    fault->begin();
    CHECK_THAT(hosts.done(), Catch::UnorderedEquals(Names{"a1: kill", "a2: kill"}));
    hosts.unreachable("a1");
    CHECK_THROWS_AS(fault->mend(), base::Error);
    CHECK(hosts.done().back() == "a2: start");
}
