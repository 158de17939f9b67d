#include "cmd/failover/can_stop_page.hpp"

#include "support/catch.hpp"
#include "support/stop_samples.hpp"

#include <nlohmann/json.hpp>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using safety::Verdict;

namespace {

/// The answer for these together or, with none, for each of the three on its own.
cmd::CanStopReport report_of(safety::StopFacts const& facts, std::set<std::string> const& nodes)
{
    cmd::CanStopReport report{.context = "test",
                              .cluster = "prod",
                              .taken = std::chrono::system_clock::time_point(1'700'000'000s),
                              .took = 42ms,
                              .each = nodes.empty(),
                              .answers = {},
                              .survival = safety::survival_of(facts, {})};
    if (!nodes.empty()) {
        report.answers.push_back(safety::answer_of(facts, {.nodes = nodes}));
        return report;
    }
    for (auto const& node : facts.snapshot.nodes) {
        report.answers.push_back(safety::answer_of(facts, {.nodes = {node.label()}}));
    }
    return report;
}

safety::StopFacts with_queues(int count)
{
    auto facts = test::stop_facts();
    facts.snapshot.queues->clear();
    for (int i = 0; i < count; ++i) {
        facts.snapshot.queues->push_back(test::healthy_queue("q" + std::to_string(i)));
    }
    return facts;
}

} // namespace

TEST_CASE("a yes says what the stop does in any case, and what to do next")
{
    auto const report = report_of(test::stop_facts(), {"r2@h2"});
    CHECK(cmd::verdict_of(report) == Verdict::yes);
    CHECK(cmd::can_stop_page(report, {}) == R"(prod: r2@h2 can be stopped

NODE   STATE    CONNECTIONS  LEADS  EXCLUSIVE QUEUES
r2@h2  running            4      0                 0

→ next: rmqha cluster drain r2@h2, to move clients and leaders to other nodes;
  then stop it

survives the loss of any one node: yes, because a majority of nodes and
  members, or a synchronised mirror, is always left
)");
}

TEST_CASE("a no says why, with figures and a way out, and no next step")
{
    auto const report = report_of(test::stop_facts(), {"r1@h1", "r2@h2"});
    CHECK(cmd::verdict_of(report) == Verdict::no);
    auto const page = cmd::can_stop_page(report, {});
    CHECK_THAT(page, Catch::StartsWith("prod: r1@h1 and r2@h2 must not be stopped together now\n"));
    CHECK_THAT(page, Contains(R"(
CRITICAL  STOP-QUEUE-MAJORITY queue "orders" in vhost "/": 1 of 3 members would
          be left online, majority is 2
          → next: stop them one after the other, each when the one before is
            back and has caught up
)"));
    CHECK_THAT(page, !Contains("drain"));
}

TEST_CASE("many queues are listed up to a limit, and the rest counted; JSON has all")
{
    auto report = report_of(with_queues(13), {"r1@h1", "r2@h2"});
    auto const page = cmd::can_stop_page(report, {});
    CHECK_THAT(page, Contains("CRITICAL  STOP-QUEUE-MAJORITY: 13 queues would have no majority\n"));
    CHECK_THAT(page, Contains("queue \"q9\""));
    CHECK_THAT(page, !Contains("queue \"q10\""));
    CHECK_THAT(page, Contains("          … and 3 more (--limit, or --format json for all)\n"));
    report.limit = 13;
    CHECK_THAT(cmd::can_stop_page(report, {}), Contains("queue \"q12\"") && !Contains("more ("));
    report.limit = 1;
    auto const json = nlohmann::json::parse(cmd::can_stop_json(report, true));
    CHECK(json.at("answers")[0].at("objections").size() == 13);
}

TEST_CASE("when something is not known, that is the answer")
{
    auto facts = test::stop_facts();
    facts.hidden_vhosts = std::set<std::string>{"a"};
    auto const report = report_of(facts, {"r1@h1"});
    CHECK(cmd::verdict_of(report) == Verdict::unknown);
    auto const page = cmd::can_stop_page(report, {});
    CHECK_THAT(page, Catch::StartsWith("prod: not known whether r1@h1 can be stopped\n"));
    CHECK_THAT(page, Contains("UNKNOWN   STOP-NOT-KNOWN vhosts: this user may not see the queues of a\n"));
    CHECK_THAT(page, Contains("survives the loss of any one node: not known, because vhosts: this user may"));
}

TEST_CASE("without a name each node has a row, and what goes for all is told once")
{
    auto facts = test::stop_facts();
    test::add_persistent_queue(facts, "jobs");
    auto report = report_of(facts, {});
    CHECK(cmd::verdict_of(report) == Verdict::yes);
    CHECK(cmd::can_stop_page(report, {}) == R"(prod: 3 of 3 nodes can be stopped, one at a time

NODE   STATE    CAN STOP  CONNECTIONS  LEADS  REASON
r1@h1  running  yes                 4      1  1 unreplicated queue goes offline
r2@h2  running  yes                 4      0  -
r3@h3  running  yes                 4      0  -

run "rmqha failover can-stop NODE" to list the queues

survives the loss of any one node: yes, because a majority of nodes and
  members, or a synchronised mirror, is always left; but 1 queue has no replica
)");

    test::take_down(facts.snapshot, 3);
    report = report_of(facts, {});
    CHECK(cmd::verdict_of(report) == Verdict::no);
    auto const page = cmd::can_stop_page(report, {});
    CHECK_THAT(page, Catch::StartsWith("prod: 1 of 3 nodes can be stopped, one at a time\n"));
    CHECK_THAT(page, Contains("r1@h1  running  no                  4      1  1 queue would have no majority\n"));
    CHECK_THAT(page, Contains("r3@h3  down     yes                 -      0  already down\n"));
    auto const at = page.find("STOP-NODE-DOWN r3@h3: it is gone already: h3:5672 refused");
    REQUIRE(at != std::string::npos);
    CHECK(page.find("STOP-NODE-DOWN", at + 1) == std::string::npos);

    for (std::size_t const peer : {0U, 1U}) { // which still see it
        facts.snapshot.nodes[peer].view->running.insert("r3@h3");
    }
    CHECK_THAT(cmd::can_stop_page(report_of(facts, {}), {}),
               Contains("r3@h3  down     unknown             -      0  not everything could be checked\n"));
}

TEST_CASE("JSON has the verdict, the objections with their figures, and each loss")
{
    auto const facts = test::stop_facts();
    auto const json = nlohmann::json::parse(cmd::can_stop_json(report_of(facts, {"r1@h1", "r2@h2"}), false));
    CHECK(json.at("schema_version") == 1);
    CHECK(json.at("verdict") == "no");
    CHECK(json.at("strict") == false);
    auto const& answer = json.at("answers").at(0);
    CHECK(answer.at("verdict") == "no");
    CHECK(answer.at("nodes")[0].at("name") == "r1@h1");
    CHECK(answer.at("nodes")[0].at("state") == "running");
    CHECK(answer.at("nodes")[0].at("exclusive_queues") == 0);
    auto const& objection = answer.at("objections").at(0);
    CHECK(objection.at("code") == "STOP-QUEUE-MAJORITY");
    CHECK(objection.at("severity") == "CRITICAL");
    CHECK(objection.at("vhost") == "/");
    CHECK(objection.at("queue") == "orders");
    CHECK(objection.at("left") == 1);
    CHECK(objection.at("needed") == 2);
    CHECK(json.at("survives_any_one").at("verdict") == "yes");
    CHECK(json.at("survives_any_one").at("losses").size() == 3);
}

TEST_CASE("a queue's name drives no terminal")
{
    auto facts = test::stop_facts();
    facts.snapshot.queues->front().name = "a\x1b[31m";
    CHECK_THAT(cmd::can_stop_page(report_of(facts, {"r1@h1", "r2@h2"}), {}), Contains(R"(a\x1b[31m)"));
}
