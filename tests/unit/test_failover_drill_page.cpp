#include "cmd/failover/drill_page.hpp"

#include "support/catch.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <sstream>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

cmd::DrillReport sample_drill()
{
    base::TimePoint const broken(1h);
    drill::RoundResult round{.fault = drill::FaultKind::close_connections,
                             .node = "rabbit1@localhost",
                             .phases = {broken, broken + 5s, broken + 6s},
                             .went_on = true,
                             .leader_moved = 250ms};
    drill::Trace trace{.home = "127.0.0.1:21001",
                       .silences = {{broken, broken + 400ms}},
                       .changes = {{broken + 10ms, true, "127.0.0.1:21001", "reset <by> peer"}},
                       .samples = {{broken - 1s, 100}, {broken + 6s, 1'500}}};
    trace.ledger.confirmed = 1'500;
    trace.ledger.resent = 12;
    round.publishers = {trace};
    round.outages = {{.detected = 10ms, .back = 400ms, .downtime = 400ms}};
    round.account = {.confirmed = 1'500,
                     .distinct = 1'499,
                     .lost = 1,
                     .copies = 2,
                     .publishers = {{.lost = 1, .duplicates = 2, .reordered = 3}}};
    round.consumers = {{.received = 1'501}};
    return {.cluster = "trial",
            .queue_type = "quorum",
            .rounds = {round},
            .broken_limits = {"1 of 1,500 messages were lost, at most 0 allowed"}};
}

} // namespace

TEST_CASE("a drill's page tells rounds, publishers and verdict within 80 columns", "[drill]")
{
    auto const page = cmd::drill_page(sample_drill(), {.width = 80});
    CHECK_THAT(page, Contains("close-connections") && Contains("400ms") &&
                         Contains("1,500 confirmed, 1 lost, 2 "
                                  "duplicated"));
    CHECK_THAT(page, Contains("failed: 1 of 1,500 messages were lost"));
    CHECK_THAT(page, Contains("elect another leader 250ms\n"));
    CHECK_THAT(page, Contains("127.0.0.1:21001      1,500      12       0     1      2     3\n"));
    std::istringstream lines(page);
    for (std::string line; std::getline(lines, line);) {
        CHECK(std::ranges::count_if(line, [](char byte) { return (byte & 0xc0) != 0x80; }) <= 80);
    }
    auto passed = sample_drill();
    passed.broken_limits.clear();
    CHECK_THAT(cmd::drill_page(passed, {.width = 80}), Catch::EndsWith("passed\n"));
}

TEST_CASE("a drill's JSON counts times from the fault", "[drill]")
{
    auto const json = cmd::drill_json(sample_drill());
    CHECK(json.at("passed") == false);
    auto const& round = json.at("rounds").at(0);
    CHECK(round.at("mending_ms") == 5'000);
    CHECK(round.at("leader_moved_ms") == 250);
    CHECK(round.at("broker_downtime_ms").is_null());
    auto const& publisher = round.at("publishers").at(0);
    CHECK(publisher.at("lost") == 1);
    CHECK(publisher.at("duplicates") == 2);
    CHECK(publisher.at("reordered") == 3);
    CHECK(publisher.at("connections").at(0).at("at_ms") == 10);
    CHECK(publisher.at("confirmed_by_ms").at(0).at(0) == -1'000);
}

TEST_CASE("a drill without confirms knows of no downtime", "[drill]")
{
    auto report = sample_drill();
    report.confirms = false;
    CHECK_THAT(cmd::drill_page(report, {.width = 80}), Contains("longest downtime -\n") && !Contains("400ms"));
    CHECK_THAT(cmd::drill_html(report), Contains("longest downtime –."));
    auto const json = cmd::drill_json(report);
    CHECK(json.at("longest_downtime_ms").is_null());
    CHECK(json.at("rounds").at(0).at("downtime_ms").is_null());
    CHECK(json.at("rounds").at(0).at("publishers").at(0).at("back_ms").is_null());
}

TEST_CASE("a drill's HTML page is whole, and what brokers say cannot break out of it", "[drill]")
{
    auto const html = cmd::drill_html(sample_drill());
    CHECK_THAT(html, Catch::StartsWith("<!doctype html>") && Catch::EndsWith("</body></html>\n"));
    CHECK_THAT(html, Contains("reset &lt;by&gt; peer") && !Contains("reset <by>"));
    CHECK_THAT(html, Contains("Round 1: close-connections of rabbit1@localhost"));
    CHECK_THAT(html, Contains("new leader after 250ms; 1 lost"));
    CHECK_THAT(html, Contains("<td>12</td><td>0</td><td>1</td><td>2</td><td>3</td>"));
}
