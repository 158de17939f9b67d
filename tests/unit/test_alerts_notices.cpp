#include "alerts/notices.hpp"

#include "alerts/alerts.hpp"
#include "support/catch.hpp"

#include <nlohmann/json.hpp>

using namespace rmqha;

TEST_CASE("a command reads what has begun and what has gone, each as a document of one line")
{
    health::Report report;
    report.context = "prod";
    report.time = std::chrono::system_clock::from_time_t(1'700'000'000);
    report.begun = {{"NODE-DOWN", health::Severity::critical, health::Object::of_node("r2@h2"),
                     "peers say so \xff", "start it", "node r2@h2"},
                    {"PARTITION", health::Severity::skipped, "cluster", "not told", {}, {}}};
    report.gone = {{"QUEUE-BACKLOG", "queue \"a\nb\"", report.time, health::Severity::warning}};
    auto const notices = alerts::notices_of(report);
    REQUIRE(notices.size() == 2);
    for (auto const& notice : notices) {
        CHECK(notice.text.find('\n') == notice.text.size() - 1);
    }
    CHECK(notices[0].severity == health::Severity::critical);
    CHECK(notices[1].severity == health::Severity::warning);
    auto const begun = nlohmann::json::parse(notices[0].text);
    CHECK(begun.at("schema_version") == 1);
    CHECK(begun.at("status") == "firing");
    CHECK(begun.at("context") == "prod");
    CHECK(begun.at("time") == "2023-11-14T22:13:20.000Z");
    CHECK(begun.at("finding").at("code") == "NODE-DOWN");
    CHECK(begun.at("finding").at("severity") == "CRITICAL");
    CHECK(begun.at("finding").at("remedy") == "start it");
    auto const gone = nlohmann::json::parse(notices[1].text);
    CHECK(gone.at("status") == "resolved");
    CHECK(gone.at("finding") == nlohmann::json({{"code", "QUEUE-BACKLOG"},
                                                {"severity", "WARNING"},
                                                {"object", "queue \"a\nb\""},
                                                {"since", "2023-11-14T22:13:20.000Z"}}));
}

TEST_CASE("a command is not told that a problem has gone which has only changed, or cannot be looked for")
{
    health::Finding const warning{"MEMORY-HIGH", health::Severity::warning, "r2@h2", "85 %", {}, {}};
    auto critical = warning;
    critical.severity = health::Severity::critical;
    auto unknown = warning;
    unknown.severity = health::Severity::unknown;
    alerts::CountedFindings counted;
    auto const told = [&](std::vector<health::Finding> const& findings) {
        health::Report report;
        report.findings = findings;
        alerts::compare(counted, report, true);
        std::vector<std::string> notices;
        for (auto const& notice : alerts::notices_of(report)) {
            auto const read = nlohmann::json::parse(notice.text);
            notices.push_back(read.at("status").get<std::string>() + " " +
                              read.at("finding").at("severity").get<std::string>());
        }
        return notices;
    };
    using Notices = std::vector<std::string>;
    CHECK(told({warning}) == Notices{"firing WARNING"});
    CHECK(told({critical}) == Notices{"firing CRITICAL"});
    CHECK(told({unknown}).empty());
    CHECK(told({critical}).empty());
    CHECK(told({unknown}).empty());
    CHECK(told({}) == Notices{"resolved CRITICAL"});
    CHECK(told({unknown}) == Notices{"firing UNKNOWN"});
    CHECK(told({critical}) == Notices{"firing CRITICAL"});
}

TEST_CASE("a command is told what it has not taken yet until there is something newer to tell of that problem")
{
    health::Finding const down{"NODE-DOWN", health::Severity::critical, "r2@h2", "peers say so", {}, {}};
    health::Finding const full{"DISK-LOW", health::Severity::warning, "r1@h1", "85 %", {}, {}};
    std::vector<health::Notice> left;
    auto const due = [&](std::vector<health::Finding> const& begun, std::vector<health::GoneProblem> const& gone,
                         std::vector<std::string> const& commands) {
        health::Report report;
        report.begun = begun;
        report.gone = gone;
        report.untold = left;
        alerts::add_notices(report, commands);
        left = report.untold;
        std::vector<std::string> told;
        for (auto const& notice : left) {
            told.push_back(notice.command + ": " + notice.code + " " +
                           nlohmann::json::parse(notice.text).at("status").get<std::string>());
        }
        return told;
    };
    using Told = std::vector<std::string>;
    CHECK(due({down, full}, {}, {"mail", "page"}) ==
          Told{"mail: NODE-DOWN firing", "mail: DISK-LOW firing", "page: NODE-DOWN firing", "page: DISK-LOW firing"});
    CHECK(
        due({}, {{"NODE-DOWN", "r2@h2", {}, health::Severity::critical}}, {"mail", "page"}) ==
        Told{"mail: DISK-LOW firing", "page: DISK-LOW firing", "mail: NODE-DOWN resolved", "page: NODE-DOWN resolved"});
    left.clear();
    CHECK(due({down}, {}, {}).empty());
}

TEST_CASE("a problem is resolved under the cluster name with which it fired")
{
    health::Finding const down{"NODE-DOWN", health::Severity::critical, health::Object::of_node("r1"), "refused", {}, {}};
    health::Report later;
    later.context = "prod";
    SECTION("in one process")
    {
        alerts::CountedFindings counted;
        health::Report first;
        first.context = "as it fired";
        first.findings = {down};
        alerts::compare(counted, first, true);
        alerts::compare(counted, later, true);
    }
    SECTION("by a state file")
    {
        health::CheckState state;
        health::judge(state, {down}, {.codes = {down.code}, .cluster = "as it fired"});
        state = health::parse_check_states(health::to_text({{"c", state}}, {})).value().at("c");
        later.gone = health::judge(state, {}, {.codes = {down.code}, .cluster = "prod"}).gone;
    }
    CHECK(nlohmann::json::parse(alerts::notices_of(later).at(0).text).at("cluster") == "as it fired");
}
