#include "health/digest.hpp"
#include "health/nagios.hpp"
#include "health/urgency.hpp"
#include "support/catch.hpp"
#include "support/lived_in_samples.hpp"

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

std::size_t times_in(std::string const& text, std::string const& part)
{
    std::size_t count = 0;
    for (auto at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) {
        ++count;
    }
    return count;
}

} // namespace

TEST_CASE("findings go by severity, and then from what has just broken to what rests")
{
    test::LivedIn cluster;
    cluster.leave("a.stranded", {flow::Role::work, flow::Trend::steady, 900});
    cluster.leave("b.nightly", {flow::Role::batch, flow::Trend::growing, 500, 500, 1min});
    cluster.leave("c.forgotten", {flow::Role::abandoned, flow::Trend::growing, 800, 300, 10min});
    cluster.leave("d.dlq", {flow::Role::dead_letters, flow::Trend::growing, 9, 4, 1min});
    cluster.leave("orders", {flow::Role::work, flow::Trend::deserted, 1, 1, 1min});
    cluster.snapshot.nodes.at(2).memory_alarm = true;
    CHECK(health::is_more_urgent({.backlog = {{.trend = flow::Trend::deserted, .messages = 1, .age = 2min}}},
                                 {.backlog = {{.trend = flow::Trend::deserted}}}));
    std::vector<std::string> names;
    for (auto const& finding : health::findings_of(cluster.snapshot, {})) {
        names.push_back(health::short_name(finding.object));
    }
    names.resize(7);
    CHECK(names ==
          std::vector<std::string>{"r3@h3", "orders", "d.dlq", "c.forgotten", "b.nightly", "a.stranded", "job10.dlq"});
}

TEST_CASE("the check names a dead consumer first, and folds resting queues with their advice")
{
    test::LivedIn cluster;
    cluster.leave("orders", {flow::Role::work, flow::Trend::deserted, 28, 28, 1min});
    auto const report = cluster.report();
    CHECK(report.findings.size() == 31);
    auto const text = health::nagios_text(report);
    CHECK_THAT(text, Catch::StartsWith("RABBITMQ WARNING: prod: QUEUE-NO-CONSUMER orders (+30)"));
    CHECK_THAT(text, Contains("30 dead-letter queues with old messages: job10.dlq, job11.dlq, job12.dlq and 27 more"));
    CHECK(times_in(text, "start its consumers") == 1);
    CHECK(times_in(text, "rmqha queue retry") == 1);
}

TEST_CASE("the advice for a queue without consumers fits its role")
{
    auto const [role, advice] =
        GENERATE(table<flow::Role, std::string>({{flow::Role::errors, "rmqha queue inspect --vhost / q"},
                                                 {flow::Role::buffer, "needs_consumers = false"},
                                                 {flow::Role::batch, "this job still runs"},
                                                 {flow::Role::abandoned, "queue delete --save"}}));
    test::LivedIn cluster;
    cluster.leave("q", {role, flow::Trend::resting, 50});
    CHECK_THAT(cluster.report().findings.at(0).remedy.text(),
               Contains(advice) && !Catch::StartsWith("start its consumers"));
}

TEST_CASE("the advice on the spare queue of a migration is to finish that")
{
    test::LivedIn cluster;
    cluster.leave("q.rmqha", {flow::Role::abandoned, flow::Trend::resting, 50});
    CHECK_THAT(cluster.report().findings.at(0).remedy.text(),
               Contains("queue migrate --in-place") && !Contains("delete") && !Contains("q.rmqha"));
}

TEST_CASE("consumers that come, take messages and go are not told to start")
{
    test::LivedIn cluster;
    cluster.leave("orders", {.trend = flow::Trend::steady, .messages = 10, .redelivered = 90});
    auto const finding = cluster.report().findings.at(0);
    CHECK_THAT(finding.evidence, Contains("90 redelivered"));
    CHECK_THAT(finding.remedy.text(), Contains("without acknowledging") && !Contains("start its consumers"));
}

TEST_CASE("a backlog has the next step of whatever stops its consumers")
{
    test::LivedIn cluster;
    cluster.leave("orders", {flow::Role::work, flow::Trend::deserted, 5000});
    auto const findings = cluster.report().findings;
    auto const digest = health::digest_of(findings, false);
    CHECK(digest.at(0).codes() == "QUEUE-NO-CONSUMER, QUEUE-BACKLOG");
    CHECK_THAT(digest.at(0).remedy().text(), Catch::StartsWith("start its consumers"));
}

TEST_CASE("a list that is cut keeps one entry of each code")
{
    std::vector<health::Finding> findings;
    for (auto const* const code : {"A", "A", "A", "B", "B"}) {
        auto const name = std::to_string(findings.size());
        findings.push_back({code, health::Severity::warning, health::Object::of_queue("/", name), "", "", name});
    }
    auto digest = health::digest_of(findings, false);
    CHECK(health::cut_digest(digest, 2).size() == 2);
    REQUIRE(digest.size() == 3);
    CHECK(digest.back().first().code == "B");
}

TEST_CASE("a finding about several queues has one command for all of them")
{
    test::LivedIn cluster;
    cluster.rules.replicas = 3;
    for (auto const* const name : {"a", "b"}) {
        cluster.queue(name).online = cluster.queue(name).members = {"r1@h1"};
    }
    CHECK_THAT(health::nagios_text(cluster.report()),
               Contains("next: rmqha queue repair --target 3 --all --vhost /\n"));
}

TEST_CASE("a member that has left the cluster is not to be brought back")
{
    test::LivedIn cluster;
    cluster.snapshot.members = cluster.snapshot.running;
    cluster.queue("orders").members = {"r1@h1", "r2@h2", "r9@h9"};
    cluster.queue("orders").online = std::vector<std::string>{"r1@h1", "r2@h2"};
    auto const text = health::nagios_text(cluster.report());
    CHECK_THAT(text, Contains("r9@h9 is no longer in the cluster") && Contains("rmqha queue repair --vhost / orders") &&
                         !Contains("bring back"));
}

TEST_CASE("a mail of changes begins with what has begun and what has ended")
{
    test::LivedIn cluster;
    cluster.leave("orders", {flow::Role::work, flow::Trend::deserted, 28});
    cluster.leave("zebra", {flow::Role::abandoned, flow::Trend::resting, 1});
    auto report = cluster.report();
    report.begun = {report.findings.back()};
    report.gone = {{.code = "QUEUE-FULL", .object = health::Object::of_queue("/", "mail")}};
    report.leads_with_changes = true;
    auto const text = health::nagios_text(report);
    CHECK_THAT(text, Catch::StartsWith("RABBITMQ WARNING: prod: QUEUE-NO-CONSUMER zebra"));
    CHECK(text.find("\nnew: WARNING QUEUE-NO-CONSUMER queue \"zebra\"") == text.find('\n'));
    CHECK(text.find("\nresolved: QUEUE-FULL") < text.find("\"orders\""));
}

TEST_CASE("dead-letter queues that were not sampled fold too, apart from those that are known to rest")
{
    test::LivedIn cluster;
    for (auto const* const name : {"a.dlq", "b.dlq"}) {
        cluster.leave(name, {flow::Role::dead_letters, flow::Trend::unknown, 5});
    }
    CHECK_THAT(health::nagios_text(cluster.report()),
               Contains(" 2 dead-letter queues (may be growing) ") && Contains(" 30 dead-letter queues with "));
}

TEST_CASE("a queue with a TTL and a dead-letter exchange is no delay queue if its messages were being consumed")
{
    test::LivedIn cluster;
    cluster.leave("orders", {flow::Role::work, flow::Trend::deserted, 28});
    cluster.queue("orders").delays = true;
    CHECK(cluster.report().findings.size() == 30);
    cluster.flow->facts.waits[{"/", "orders"}].is_worked = true;
    CHECK(cluster.report().findings.at(0).object.queue() == "orders");
}
