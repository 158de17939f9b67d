#include "cmd/failover/recover_page.hpp"
#include "cmd/page/steps.hpp"

#include "support/catch.hpp"
#include "support/fake_runner.hpp"
#include "support/recover_samples.hpp"

#include <nlohmann/json.hpp>

using namespace rmqha;
using Catch::Contains;

namespace {

/// rabbit@b was killed, and has another Erlang cookie than the others.
recover::Facts with_other_cookie()
{
    auto facts = test::well_cluster();
    test::kill(facts, test::k_b);
    facts.node(test::k_b).cookie = "another";
    return facts;
}

/// A dry run for rabbit@b.
cmd::RecoveryReport foreseen_recovery(recover::Facts const& facts)
{
    test::FakeRunner const runner;
    cmd::RecoveryReport report{.what = test::k_b, .dry_run = true, .entries = {}, .stuck = {}, .facts = facts};
    for (auto const& decision : recover::foreseen_steps(facts, {.node = test::k_b})) {
        if (auto const* const step = std::get_if<procedure::Step>(&decision)) {
            report.entries.push_back({*step, cmd::command_lines(step->commands, runner), {}});
        } else if (auto const* const wait = std::get_if<procedure::Wait>(&decision)) {
            report.waits.push_back(wait->reason);
        }
    }
    return report;
}

} // namespace

TEST_CASE("a dry run has each step with why, what is lost, and the commands to type", "[recover]")
{
    auto const facts = with_other_cookie();
    CHECK(cmd::recovery_page(foreseen_recovery(facts)).text() == R"(Planned steps, as far as known:

1. cookie rabbit@b: different Erlang cookie from rabbit@a
   lost: the current Erlang cookie of rabbit@b
     on rabbit@b: cp -fp /home/cookie /home/cookie.new
     on rabbit@b: chmod 600 /home/cookie.new
     on rabbit@a: cat /var/lib/rabbitmq/.erlang.cookie | on rabbit@b: dd of=/home/cookie.new conv=fsync status=none
     on rabbit@b: chmod 400 /home/cookie.new
     on rabbit@b: mv -fT /home/cookie.new /home/cookie
2. start rabbit@b: not running
     on rabbit@b: start
3. rebalance rabbit@a: spread the leaders of quorum queues over all nodes again
     on rabbit@a: rabbitmq-queues rebalance quorum

rabbit@b would be healthy after this, if each boot succeeds
)");
}

TEST_CASE("a dry run does not call a node well that would be waited for", "[recover]")
{
    auto facts = test::well_cluster();
    test::kill(facts, test::k_b);
    facts.node(test::k_b).process = runner::ProcessState::running;
    facts.node(test::k_b).life.state = recover::Life::State::boots;
    auto const report = foreseen_recovery(facts);
    CHECK(cmd::recovery_page(report).text() ==
          "would wait: rabbit@b is starting\n\nrabbit@b needs nothing else, if these waits end\n");
    facts.orchestrator.gap = "forbidden";
    CHECK(cmd::recovery_page(foreseen_recovery(facts))
              .text()
              .ends_with("needs nothing else, if Kubernetes runs its pods\n"));
    CHECK(cmd::recovery_json(report).at("waits").at(0) == "rabbit@b is starting");
}

TEST_CASE("a recovery ends with whether all is well, or what a person has to do first", "[recover]")
{
    auto const facts = with_other_cookie();
    auto report = foreseen_recovery(facts);
    report.dry_run = false;
    report.entries.back().problem = "rabbitmq-queues ended with 69";
    auto const page = cmd::recovery_page(report).text();
    CHECK_THAT(page, Catch::StartsWith("1. cookie rabbit@b: "));
    CHECK_THAT(page, Catch::EndsWith("   failed: rabbitmq-queues ended with 69\n\nrabbit@b has recovered\n"));

    report.entries.clear();
    CHECK(cmd::recovery_page(report).text() == "rabbit@b is healthy: nothing to do\n");
    report.stuck = {test::k_b, "the disk is full", "Make room, and try again."};
    CHECK(cmd::recovery_page(report).text() == "rabbit@b: the disk is full\nMake room, and try again.\n");
    report.remedy = {"df -h"};
    CHECK(cmd::recovery_page(report).text() == "rabbit@b: the disk is full\nMake room, and try again.\n  df -h\n");
    CHECK(cmd::recovery_json(report).at("problem").at("commands") == nlohmann::json{"df -h"});
}

TEST_CASE("JSON has the steps of a recovery, and the nodes as they are, without their cookies", "[recover]")
{
    auto const facts = with_other_cookie();
    auto report = foreseen_recovery(facts);
    auto json = cmd::recovery_json(report);
    CHECK(json.at("schema_version") == 1);
    CHECK(json.at("dry_run") == true);
    CHECK(json.at("recovered") == false);
    CHECK(json.at("steps").size() == 3);
    auto const& cookie = json.at("steps").at(0);
    CHECK(cookie.at("step") == "cookie");
    CHECK(cookie.at("node") == "rabbit@b");
    CHECK(cookie.at("loss") == "the current Erlang cookie of rabbit@b");
    CHECK(cookie.at("commands").size() == 5);
    CHECK_FALSE(json.at("steps").at(1).contains("loss"));
    CHECK(json.at("nodes").at(0).at("running").size() == 2);
    CHECK(json.at("nodes").at(1).at("serves") == false);
    CHECK_FALSE(json.contains("problem"));
    CHECK_THAT(json.dump(), !Contains("secret") && !Contains("\"another\""));

    report.dry_run = false;
    CHECK(cmd::recovery_json(report).at("recovered") == true);
    report.entries.back().problem = "it did not end in time";
    report.stuck = {test::k_b, "the disk is full", "Make room, and try again."};
    json = cmd::recovery_json(report);
    CHECK(json.at("recovered") == false);
    CHECK(json.at("steps").at(2).at("problem") == "it did not end in time");
    CHECK(json.at("problem").at("remedy") == "Make room, and try again.");
}

TEST_CASE("the end of a recovery claims no more than was compared, and counts each kind of change", "[recover]")
{
    using Kind = recover::Comparison::Kind;
    recover::Comparison comparison{.queues = 3};
    auto const page = [&] {
        cmd::RecoveryReport report{.what = test::k_b, .dry_run = false, .entries = {}, .stuck = {}, .facts = {}};
        report.comparison = comparison;
        return cmd::recovery_page(report).text();
    };
    CHECK_THAT(page(), Contains("no loss found"));
    comparison.gaps = {"length not known"};
    CHECK_THAT(page(), Contains("before and after: none is missing."));
    comparison.changes = {{Kind::shorter, {}, {}}, {Kind::lost, {}, {}}, {Kind::lost, {}, {}}};
    CHECK_THAT(page(), Contains("recovered, but 1 queue has fewer messages, and 2 queues have lost all messages"));
}
