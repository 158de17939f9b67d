#include "cmd/failover/detect_page.hpp"

#include "support/catch.hpp"
#include "support/health_samples.hpp"

#include <nlohmann/json.hpp>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using Outcome = health::Asked::Outcome;

namespace {

auto const k_taken = std::chrono::system_clock::time_point(1'700'000'000s);

cmd::DetectReport report_of(health::Snapshot const& snapshot)
{
    cmd::DetectReport report{.context = "test",
                             .cluster = snapshot.cluster_name,
                             .taken = k_taken,
                             .took = snapshot.took,
                             .detection = health::detect(snapshot),
                             .sightings = {}};
    failover::add_look(report.sightings, report.detection.nodes, k_taken);
    return report;
}

/// r2 down, for a minute and ten seconds, since it was seen running.
cmd::DetectReport one_down()
{
    auto snapshot = test::healthy_snapshot();
    failover::Sightings before;
    add_look(before, health::detect(snapshot).nodes, k_taken - 75s);
    test::take_down(snapshot, 2);
    add_look(before, health::detect(snapshot).nodes, k_taken - 70s);
    auto report = report_of(snapshot);
    add_look(before, report.detection.nodes, k_taken);
    report.sightings = before;
    return report;
}

} // namespace

TEST_CASE("nodes that all run are a table and nothing else")
{
    auto const report = report_of(test::healthy_snapshot());
    CHECK(cmd::detect_page(report, {}) == R"(prod: all 3 nodes are running

NODE   STATE    SINCE   AMQP   HTTP  METRICS  PEERS REPORT
r1@h1  running     3h  2.0ms  2.0ms    2.0ms  2 up
r2@h2  running     3h  2.0ms  2.0ms    2.0ms  2 up
r3@h3  running     3h  2.0ms  2.0ms    2.0ms  2 up
)");
    CHECK(cmd::all_run(report));
    CHECK_FALSE(cmd::any_failed(report));
}

TEST_CASE("a failed node has its row, and below it since when, why, and what to do")
{
    auto const report = one_down();
    CHECK(cmd::any_failed(report));
    CHECK_FALSE(cmd::all_run(report));
    CHECK(cmd::detect_page(report, {}) ==
          R"(prod: 2 running, 1 down

NODE   STATE    SINCE     AMQP     HTTP  METRICS  PEERS REPORT
r1@h1  running     3h    2.0ms    2.0ms    2.0ms  1 up
r2@h2  down     1m10s  refused  refused  refused  2 down
r3@h3  running     3h    2.0ms    2.0ms    2.0ms  1 up
)"
          "\nDOWN         r2@h2 at every check since 2023-11-14T22:12:10.000Z (was running at\n"
          "             2023-11-14T22:12:05.000Z): h2:5672 refused; peers report it is not\n"
          "             running\n"
          "             → next: rmqha failover recover r2@h2\n");
}

TEST_CASE("the page fits 80 columns with the longest words there are")
{
    auto snapshot = test::healthy_snapshot();
    for (auto& node : snapshot.nodes) {
        node.name = "rabbit" + node.name.substr(1, 1) + "@localhost";
        node.state = health::NodeState::unreachable;
        node.amqp = node.management = node.metrics = {Outcome::refused, "refused", 1ms};
        node.why = "it runs";
        node.view = health::View{{"rabbit1@localhost"}, "management"};
    }
    snapshot.nodes[0].view->running.insert("rabbit3@localhost");
    auto const page = cmd::detect_page(report_of(snapshot), {});
    auto const table = page.substr(0, page.find("\n\nUN"));
    for (std::size_t at = 0; at < table.size();) {
        auto const end = std::min(table.find('\n', at), table.size());
        CHECK(end - at <= 80);
        at = end + 1;
    }
}

TEST_CASE("what is not known is told, and that this host may be the one cut off")
{
    auto snapshot = test::healthy_snapshot();
    for (std::size_t i = 1; i < 3; ++i) {
        auto& node = snapshot.nodes[i];
        node.amqp = {Outcome::timed_out, "connecting timed out", 3s};
        node.management = node.metrics = {Outcome::silent, "no answer within 3s", 3s};
        node.state = health::NodeState::unreachable;
        node.why = "running, but AMQP at " + node.address + " failed: connecting timed out";
        node.view.reset();
    }
    auto const report = report_of(snapshot);
    auto const page = cmd::detect_page(report, {});
    CHECK_THAT(page,
               Catch::StartsWith("prod: 1 running, 2 unreachable\n  probably this host is cut off, not the nodes: "));
    CHECK_THAT(page, Contains("UNKNOWN      NODE-UNREACHABLE r2@h2: only its peers report it as running\n"));
    CHECK_FALSE(cmd::all_run(report));
    CHECK_FALSE(cmd::any_failed(report));
    auto const json = nlohmann::json::parse(cmd::detect_json(report, true));
    CHECK(json.at("cut_off").at("chance") == "likely");
    CHECK(json.at("unknown").size() == 2);
    CHECK(json.at("nodes")[1].at("state") == "unreachable");
}

TEST_CASE("on request each way of asking is told, and each peer's word")
{
    auto report = one_down();
    auto const page = cmd::detect_page(report, {.explain = true});
    CHECK_THAT(page, Contains("\nr2@h2\n  AMQP: refused after 1.0ms\n  management API: refused after 1.0ms\n"));
    CHECK_THAT(page, Contains("\n  r1@h1 reports: not running\n"));
    CHECK_THAT(page, Contains("\nr1@h1\n  AMQP: answered in 2.0ms\n"));
    report.detection.nodes[1].peers = {{.node = "r1@h1", .running = {}, .connected = false}};
    CHECK_THAT(cmd::detect_page(report, {.explain = true}), Contains("r1@h1 reports: no Erlang connection"));
    CHECK_THAT(cmd::detect_page(report, {}), Contains("1 not\n"));
}

TEST_CASE("JSON has the same, with times for scripts")
{
    auto const json = nlohmann::json::parse(cmd::detect_json(one_down(), false));
    CHECK(json.at("schema_version") == 1);
    CHECK(json.at("all_run") == false);
    CHECK(json.at("any_failed") == true);
    CHECK(json.at("cut_off").at("chance") == "no");
    auto const& node = json.at("nodes")[1];
    CHECK(node.at("name") == "r2@h2");
    CHECK(node.at("state") == "down");
    CHECK(node.at("failed") == true);
    CHECK(node.at("since") == "2023-11-14T22:12:10.000Z");
    CHECK(node.at("for_ms") == 70'000);
    CHECK(node.at("before") == "running");
    CHECK(node.at("seen_otherwise") == "2023-11-14T22:12:05.000Z");
    CHECK(node.at("amqp").at("outcome") == "refused");
    CHECK(node.at("peers")[0].at("running") == false);
    CHECK(node.at("peers")[0].at("erlang_connected") == nullptr);
    CHECK(node.at("uptime_ms") == nullptr);
    auto const& well = json.at("nodes")[0];
    CHECK(well.at("since") == "2023-11-14T19:13:20.000Z");
    CHECK(well.at("before") == nullptr);
}

TEST_CASE("a node in maintenance runs: nothing has failed, and nothing is unknown")
{
    auto snapshot = test::healthy_snapshot();
    snapshot.nodes[0].state = health::NodeState::draining;
    auto const report = report_of(snapshot);
    CHECK(cmd::all_run(report));
    CHECK_THAT(cmd::detect_page(report, {}), Catch::StartsWith("prod: 2 running, 1 draining\n"));
    CHECK_THAT(cmd::detect_page(report, {}), Contains("\nDRAINING     r1@h1: in maintenance mode"));
}

TEST_CASE("without a name of its own the cluster is called by its context")
{
    auto report = report_of(test::healthy_snapshot());
    report.cluster.clear();
    CHECK_THAT(cmd::detect_page(report, {}), Catch::StartsWith("test: all 3"));
    report.context.clear();
    CHECK_THAT(cmd::detect_page(report, {}), Catch::StartsWith("cluster: all 3"));
}
