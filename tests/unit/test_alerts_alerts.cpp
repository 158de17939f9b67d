#include "alerts/alerts.hpp"
#include "support/catch.hpp"
#include "support/health_samples.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

using namespace rmqha;
using namespace rmqha::alerts;
using namespace rmqha::health;
using namespace std::chrono_literals;
using nlohmann::json;

namespace {

Report report_at(std::chrono::system_clock::time_point time)
{
    Report report;
    report.context = "prod";
    report.time = time;
    return report;
}

Finding down(Severity severity = Severity::critical)
{
    return {"NODE-DOWN", severity, Object::of_node("r2@h2"),
            "peers report it is not running", "start it", "node r2@h2"};
}

} // namespace

TEST_CASE("what counts becomes an alert that ends unless it is told again", "[alerts]")
{
    auto report = report_at(std::chrono::system_clock::from_time_t(1'700'000'000));
    report.findings = {down(), {"PARTITION", Severity::skipped, "cluster", "not told", {}, {}}};
    auto const alerts = json::parse(alerts_json(report, 5min));
    REQUIRE(alerts.size() == 1);
    CHECK(alerts[0].at("labels") ==
          json({{"alertname", "NODE-DOWN"}, {"cluster", "prod"}, {"object", "r2@h2"}, {"severity", "critical"}}));
    CHECK(alerts[0].at("annotations").at("summary") == "NODE-DOWN r2@h2");
    CHECK(alerts[0].at("annotations").at("description") == "peers report it is not running");
    CHECK(alerts[0].at("annotations").at("remedy") == "start it");
    CHECK(alerts[0].at("startsAt") == "2023-11-14T22:13:20.000Z"); // else Alertmanager takes the end for it
    CHECK(alerts[0].at("endsAt") == "2023-11-14T22:18:20.000Z");
}

TEST_CASE("an alert starts when its problem did, however often it is sent")
{
    auto const start = std::chrono::system_clock::from_time_t(1'700'000'000);
    CountedFindings counted;
    for (auto const age : {0min, 1min, 2min}) {
        auto report = report_at(start + age);
        report.findings = {down()};
        compare(counted, report, true);
        CHECK(json::parse(alerts_json(report, 5min)).at(0).at("startsAt") == "2023-11-14T22:13:20.000Z");
    }
}

TEST_CASE("queues that one node took down are one alert, which ends with the last of them")
{
    auto const now = std::chrono::system_clock::from_time_t(1'700'000'000);
    CountedFindings counted;
    auto const alerts_with = [&](int queues) {
        auto report = report_at(now);
        report.findings = {down()};
        for (int i = 0; i < queues; ++i) {
            report.findings.push_back({"QUEUE-DOWN", Severity::critical,
                                       queue_object(test::healthy_queue("q" + std::to_string(i))), "no leader",
                                       "start it", "node r2@h2"});
        }
        compare(counted, report, true);
        return json::parse(alerts_json(report, 5min));
    };
    auto const many = alerts_with(2'886);
    REQUIRE(many.size() == 2);
    CHECK(many[1].at("labels") ==
          json({{"alertname", "QUEUE-DOWN"}, {"cluster", "prod"}, {"object", "r2@h2"}, {"severity", "critical"}}));
    CHECK(many[1].at("annotations").at("summary") == "QUEUE-DOWN queue \"q0\" in vhost \"/\" and 2,885 more");
    CHECK(many[1].at("annotations").at("count") == "2886");
    CHECK_THAT(many[1].at("annotations").at("description").get<std::string>(),
               Catch::Contains("queue \"q2\" in vhost \"/\": no leader; and 2,883 more"));
    auto const fewer = alerts_with(1);
    REQUIRE(fewer.size() == 2);
    CHECK(fewer[1].at("labels") == many[1].at("labels"));
    CHECK(fewer[1].at("endsAt") == "2023-11-14T22:18:20.000Z");
    auto const none = alerts_with(0);
    REQUIRE(none.size() == 2);
    CHECK(none[1].at("labels") == many[1].at("labels"));
    CHECK(none[1].at("endsAt") == "2023-11-14T22:13:20.000Z");
}

TEST_CASE("a backlog is not over when its node dies, nor a full disk, nor an old certificate")
{
    auto snapshot = test::healthy_snapshot();
    snapshot.queues->front().type = "classic";
    snapshot.queues->front().members.clear();
    snapshot.queues->front().online.reset();
    snapshot.queues->front().messages = 100'000;
    snapshot.queues->front().consumers = 0;
    snapshot.nodes[0].disk_free = 51U << 20U;
    snapshot.nodes[0].amqp_certificate_days = 3;
    CountedFindings counted;
    auto const gone = [&] {
        auto report = make_report(snapshot, chosen_checks({}), {});
        report.snapshot = snapshot;
        compare(counted, report, true);
        return report.gone.size();
    };
    CHECK(gone() == 0);
    auto const before = snapshot;
    test::take_down(snapshot, 1);
    snapshot.nodes[0].amqp_certificate_days.reset();
    snapshot.queues->front().messages.reset();
    snapshot.queues->front().messages_ready.reset();
    snapshot.queues->front().consumers.reset();
    CHECK(gone() == 0);
    snapshot = before;
    snapshot.queues->front().messages = 0;
    snapshot.queues->front().messages_ready = 0;
    snapshot.nodes[0].disk_free = 51U << 30U;
    snapshot.nodes[0].amqp_certificate_days = 300;
    CHECK(gone() > 3); // with what the dead node was found for
}

TEST_CASE("what has gone ends now, under the labels it had", "[alerts]")
{
    auto const now = std::chrono::system_clock::from_time_t(1'700'000'000);
    auto report = report_at(now);
    report.gone = {{"NODE-DOWN", "r2@h2", now - 1h, Severity::warning}};
    auto const alerts = json::parse(alerts_json(report, 5min));
    REQUIRE(alerts.size() == 1);
    CHECK(alerts[0].at("labels").at("severity") == "warning");
    CHECK(alerts[0].at("startsAt") == "2023-11-14T21:13:20.000Z");
    CHECK(alerts[0].at("endsAt") == "2023-11-14T22:13:20.000Z");
}

namespace {

/// What has begun and what has gone, as "NODE-DOWN CRITICAL r2@h2".
struct Changes {
    std::vector<std::string> begun;
    std::vector<std::string> gone;
};

Changes after(CountedFindings& counted, std::vector<Finding> const& findings, bool reached = true)
{
    auto report = report_at({});
    report.findings = findings;
    compare(counted, report, reached);
    Changes changes;
    auto const text = [](auto const& one) {
        return one.code + " " + std::string(to_string(one.severity)) + " " + one.object.text();
    };
    std::transform(report.begun.begin(), report.begun.end(), std::back_inserter(changes.begun), text);
    std::transform(report.gone.begin(), report.gone.end(), std::back_inserter(changes.gone), text);
    return changes;
}

using Words = std::vector<std::string>;

} // namespace

TEST_CASE("what counts begins once, and goes when it is there no more", "[alerts]")
{
    CountedFindings counted;
    CHECK(after(counted, {down()}).begun == Words{"NODE-DOWN CRITICAL r2@h2"});
    auto const again = after(counted, {down()});
    CHECK(again.begun.empty());
    CHECK(again.gone.empty());
    CHECK(after(counted, {}).gone == Words{"NODE-DOWN CRITICAL r2@h2"});
    CHECK(after(counted, {}).gone.empty());
    CHECK(after(counted, {{"PARTITION", Severity::skipped, "cluster", "not told", {}, {}}}).begun.empty());
}

TEST_CASE("another severity is another alert", "[alerts]")
{
    CountedFindings counted;
    after(counted, {down(Severity::warning)});
    auto const worse = after(counted, {down()});
    CHECK(worse.begun == Words{"NODE-DOWN CRITICAL r2@h2"});
    CHECK(worse.gone == Words{"NODE-DOWN WARNING r2@h2"});
}

TEST_CASE("what could not be looked for has neither gone nor begun again", "[alerts]")
{
    CountedFindings counted;
    after(counted, {down()});
    Finding not_asked{"ALARM-MEMORY", Severity::unknown, "cluster", "not asked", {}, {}};
    not_asked.also = {"NODE-DOWN"};
    CHECK(after(counted, {not_asked}).gone.empty());
    auto const back = after(counted, {down()});
    CHECK(back.begun.empty());
    CHECK(back.gone == Words{"ALARM-MEMORY UNKNOWN cluster"});
    CHECK(after(counted, {}).gone == Words{"NODE-DOWN CRITICAL r2@h2"});
}

TEST_CASE("while no node answers nothing goes, and that none does begins once", "[alerts]")
{
    CountedFindings counted;
    after(counted, {down()});
    Finding const unreachable{"UNREACHABLE", Severity::critical, "cluster", "no node answers", {}, {}};
    auto const lost = after(counted, {unreachable}, false);
    CHECK(lost.begun == Words{"UNREACHABLE CRITICAL cluster"});
    CHECK(lost.gone.empty());
    CHECK(after(counted, {unreachable}, false).begun.empty());
    CHECK(after(counted, {}).gone == Words{"NODE-DOWN CRITICAL r2@h2", "UNREACHABLE CRITICAL cluster"});
}

TEST_CASE("names that are no UTF-8 do not keep the others from being told", "[alerts]")
{
    auto report = report_at({});
    report.findings = {down()};
    report.findings.front().object = "queue \"\xff\"";
    CHECK(json::parse(alerts_json(report, 5min)).size() == 1);
}

TEST_CASE("what has gone tells since when it was there, whatever its severity was", "[alerts]")
{
    CountedFindings counted;
    auto const start = std::chrono::system_clock::from_time_t(1'700'000'000);
    auto report = report_at(start);
    report.findings = {down(Severity::warning)};
    compare(counted, report, true);
    report = report_at(start + 1min);
    report.findings = {down()};
    compare(counted, report, true);
    report = report_at(start + 2min);
    compare(counted, report, true);
    REQUIRE(report.gone.size() == 1);
    CHECK(report.gone.front().severity == Severity::critical);
    CHECK(report.gone.front().since == start);
}

TEST_CASE("mirrors grow old from report to report, and a critical one is the same problem", "[alerts]")
{
    auto const start = std::chrono::system_clock::from_time_t(1'700'000'000);
    CountedFindings counted;
    Report report;
    for (auto const age : {0min, 4min, 5min, 6min}) {
        auto snapshot = test::healthy_snapshot();
        snapshot.queues->front().mirrors = std::vector<std::string>{"r2@h2", "r3@h3"};
        snapshot.queues->front().synchronised_mirrors = {"r2@h2"};
        snapshot.taken = start + age;
        snapshot.unsynced_since = unsynced_since(counted);
        report = make_report(snapshot, chosen_checks({}), {});
        compare(counted, report, true);
        CAPTURE(age.count());
        CHECK(report.state() == (age < 5min ? Severity::warning : Severity::critical));
        CHECK((report.score->value >= 80) == (age < 5min));
    }
    CHECK(unsynced_since(counted) == UnsyncedSince{{"queue \"orders\" in vhost \"/\"", start}});
}

TEST_CASE("alerts of what nobody can look for are told again, lest they end", "[alerts]")
{
    auto const told = [](CountedFindings& counted, std::vector<Finding> const& findings, bool reached) {
        auto report = report_at(std::chrono::system_clock::from_time_t(1'700'000'000));
        report.findings = findings;
        compare(counted, report, reached);
        std::set<std::string> names;
        for (auto const& alert : json::parse(alerts_json(report, 5min))) {
            CHECK(alert.at("endsAt") == "2023-11-14T22:18:20.000Z");
            names.insert(alert.at("labels").at("alertname").get<std::string>());
        }
        return names;
    };
    using Names = std::set<std::string>;
    CountedFindings counted;
    Finding not_asked{"ALARM-MEMORY", Severity::unknown, "cluster", "not asked", {}, {}};
    not_asked.also = {"NODE-DOWN"};
    Finding const unreachable{"UNREACHABLE", Severity::critical, "cluster", "no node answers", {}, {}};
    CHECK(told(counted, {down()}, true) == Names{"NODE-DOWN"});
    CHECK(told(counted, {not_asked}, true) == Names{"ALARM-MEMORY", "NODE-DOWN"});
    CHECK(told(counted, {not_asked}, true) == Names{"ALARM-MEMORY", "NODE-DOWN"});
    CHECK(told(counted, {unreachable}, false) == Names{"ALARM-MEMORY", "NODE-DOWN", "UNREACHABLE"});
}

TEST_CASE("what was looked for has gone, whatever else could not be", "[alerts]")
{
    Finding hidden{"NODE-DOWN", Severity::unknown, "queues", "the user may not see all", {}, {}};
    CountedFindings counted;
    after(counted, {down(Severity::warning)});
    CHECK(after(counted, {down(), hidden}).gone == Words{"NODE-DOWN WARNING r2@h2"});
    hidden.partial = true;
    CHECK(after(counted, {hidden}).gone == Words{"NODE-DOWN CRITICAL r2@h2"});
}

TEST_CASE("that one node could not be asked leaves the others' problems alone", "[alerts]")
{
    Finding silent{"NODE-DOWN", Severity::unknown, "r3@h3", "not known", {}, "node r3@h3"};
    silent.nodes = {"r3@h3"};
    CountedFindings counted;
    after(counted, {down()});
    CHECK(after(counted, {silent}).gone == Words{"NODE-DOWN CRITICAL r2@h2"});
    after(counted, {down()});
    silent.object = Object::of_node("r2@h2");
    silent.nodes = {"r2@h2"};
    silent.also = {"NODE-DOWN"};
    silent.code = "MEMORY-HIGH";
    CHECK(after(counted, {silent}).gone.empty());
}

TEST_CASE("very many findings are compared each with its like", "[alerts]")
{
    std::vector<Finding> findings(200'000, down()); // each with each would take longer than a test may
    for (std::size_t i = 0; i < findings.size(); ++i) {
        findings[i].object = Object::described_as(std::to_string(i));
    }
    CountedFindings counted;
    CHECK(after(counted, findings).begun.size() == findings.size());
    CHECK(after(counted, findings).begun.empty());
    CHECK(after(counted, {}).gone.size() == findings.size());
}

TEST_CASE("each queue can have its own alert, unless a node has taken it down")
{
    auto report = report_at(std::chrono::system_clock::from_time_t(1'700'000'000));
    for (auto const* const name : {"a", "b"}) {
        report.findings.push_back({"QUEUE-BACKLOG", Severity::warning, Object::of_queue("v", name), "", "", "backlog"});
        report.findings.push_back(
            {"QUEUE-DOWN", Severity::critical, Object::of_queue("v", name), "", "", "node r2@h2"});
    }
    CHECK(json::parse(alerts_json(report, 5min)).size() == 2);
    auto const alerts = json::parse(alerts_json(report, 5min, QueueAlerts::each));
    REQUIRE(alerts.size() == 3);
    CHECK(alerts[1].at("labels").at("vhost") == "v");
    CHECK(alerts[1].at("labels").at("queue") == "b");
}
