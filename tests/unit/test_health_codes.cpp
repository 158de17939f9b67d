#include "codes/table.hpp"
#include "health/checks.hpp"
#include "health/report.hpp"
#include "support/catch.hpp"
#include "support/health_samples.hpp"

using namespace rmqha;

namespace {

health::Severity state_of_check(health::Snapshot const& snapshot, std::string const& name)
{
    return health::make_report(snapshot, health::chosen_checks({name}), {}).state();
}

} // namespace

TEST_CASE("every finding has one row, with a topic, a short text and its points", "[codes]")
{
    std::set<std::string_view> const free{"NODE-DOWN", "NODE-SILENT", "NODE-RESTARTED", "SCORE-LOW"};
    auto const checked = health::codes_of(health::checks());
    CHECK(checked.size() == codes::rows().size());
    for (auto const& row : codes::rows()) {
        CAPTURE(row.code);
        CHECK(checked.contains(std::string(row.code)));
        CHECK_FALSE(row.in_short.empty());
        CHECK((row.points == 0) == free.contains(row.code));
    }
    for (auto const& check : health::checks()) {
        CAPTURE(check.name);
        CHECK_FALSE(check.codes.empty());
    }
}

TEST_CASE("no finding is OK while a fact that it needs is missing", "[codes]")
{
    for (auto const& row : codes::rows()) {
        for (auto const fact : row.needs) {
            CAPTURE(row.code, fact);
            auto snapshot = test::healthy_snapshot();
            snapshot.gaps = {health::gap_of(fact, "cluster", "no answer")};
            CHECK(state_of_check(snapshot, std::string(row.code)) == health::Severity::unknown);
            for (auto const topic : row.topics) {
                CHECK(state_of_check(snapshot, std::string(topic)) == health::Severity::unknown);
            }
        }
    }
}

TEST_CASE("a narrow check collects what its findings need, and no more than the whole one", "[codes]")
{
    using codes::Source;
    CHECK(codes::sources_of({"QUEUE-NO-CONSUMER"}) == std::set{Source::nodes, Source::queues, Source::flow});
    CHECK(codes::sources_of({"NODE-DOWN"}) == std::set{Source::nodes});
    auto const whole = codes::sources_of(health::codes_of(health::chosen_checks({})));
    CHECK(codes::sources_of({"SCORE-LOW"}) == whole);
    for (auto const& check : health::checks()) {
        CAPTURE(check.name);
        CHECK(std::ranges::includes(whole, codes::sources_of(health::codes_of({check}))) == !check.on_request);
    }
}
