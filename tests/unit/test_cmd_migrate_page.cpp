#include "cmd/queue/migrate_page.hpp"

#include "support/catch.hpp"

using namespace rmqha;
using Catch::Contains;

TEST_CASE("a migration's plan begins with its totals and decisions, and ends with its queues by verdict")
{
    migration::Reason const priority{
        .verdict = migration::Verdict::meaning, .key = "x-max-priority", .text = "fewer priorities"};
    cmd::MigrationReport report;
    report.plans.push_back({.vhost = "a", .messages = 7, .ready = false});
    report.plans.back().queues = {{"mail", 5U}, {"jobs", 2U, migration::Verdict::meaning, {priority}}};
    report.plans.push_back({.vhost = "b", .messages = 1, .messages_known = false});
    report.plans.back().queues = {{"down", {}}, {"jobs", 1U, migration::Verdict::meaning, {priority}}};
    auto const page = cmd::migration_page(report, {.width = 80});
    CHECK_THAT(page, Catch::StartsWith(R"(QUEUES    MESSAGES  VERDICT
     2           3  would behave differently
     2  at least 5  ready

At least 8 messages to move.)"));
    CHECK_THAT(page, Contains("To decide: x-max-priority (2 queues).\n\nwould behave differently: a/jobs, b/jobs"));
    CHECK_THAT(page, Catch::EndsWith(R"(VHOST  QUEUE  MESSAGES  VERDICT
a      jobs          2  would behave differently
b      jobs          1  would behave differently
a      mail          5  ready
b      down          -  ready
)"));
    CHECK_FALSE(report.is_ready());
}

TEST_CASE("a vhost that could not be read keeps a plan from being ready")
{
    CHECK(cmd::MigrationReport{}.is_ready());
    CHECK_FALSE(cmd::MigrationReport{.unread_vhosts = {"hidden"}}.is_ready());
}

TEST_CASE("the totals of a migration count the queues that it has not finished")
{
    CHECK(
        cmd::totals_text({5, true, {{"messages moved", 2}, {"some messages remain", 1}}, 1200}) ==
        "in total: 2 queues (messages moved), 1 queue (some messages remain), 2 queues (not finished); 1,200 messages");
}
