#include "logs/timeline.hpp"

#include "support/catch.hpp"
#include "support/log_samples.hpp"

#include <algorithm>

using namespace rmqha;
using logs::Event;
using logs::Kind;
using logs::Timeline;

namespace {

Event at(double seconds, Kind kind, std::string subject = {}, std::size_t node = 0)
{
    return {test::log_time(seconds), test::log_time(seconds), kind, node, std::move(subject), {}, std::nullopt};
}

} // namespace

TEST_CASE("like events that follow each other closely are one row")
{
    Timeline timeline;
    for (int i = 0; i < 10; ++i) {
        timeline.add(at(i * 50, Kind::node_down, "b@h"));
    }
    timeline.add(at(455, Kind::node_down, "c@h"));
    timeline.add(at(456, Kind::node_down, "b@h", 1));
    timeline.add(at(457, Kind::node_up, "b@h"));
    timeline.add(at(511, Kind::node_down, "b@h")); // 61 s later
    auto const rows = timeline.episodes();
    REQUIRE(rows.size() == 5);
    CHECK(rows[0].times == 10);
    CHECK(rows[0].subject == "b@h");
    CHECK(rows[0].last == test::log_time(450));
    CHECK(rows[1].subject == "c@h");
    CHECK(rows[2].node == 1);
    CHECK(rows[3].kind == Kind::node_up);
    CHECK(rows[4].times == 1);
    CHECK(timeline.gap() == std::chrono::minutes(1));
}

TEST_CASE("refusals share a row only if they are alike, and it then names no single object")
{
    Timeline timeline;
    for (auto const* const reason : {"no queue 'a'", "vhost shop not found", "no queue 'b'", "vhost shop not found"}) {
        auto event = at(1, Kind::client_refused);
        event.detail = reason;
        timeline.add(event);
    }
    auto const rows = timeline.episodes();
    REQUIRE(rows.size() == 2);
    CHECK(rows[0].detail == "no queue '…'");
    CHECK(rows[1].detail == "vhost shop not found");
    CHECK(rows[1].times == 2);
}

TEST_CASE("of many objects a row names the first twenty")
{
    Timeline timeline;
    for (int i = 0; i < 40; ++i) {
        timeline.add(at(i, Kind::queue_elected, "queue " + std::to_string(i % 20)));
    }
    CHECK(timeline.episodes().at(0).objects.size() == 20);
    CHECK_FALSE(timeline.episodes().at(0).more_objects);
    timeline.add(at(41, Kind::queue_elected, "queue 20"));
    auto const row = timeline.episodes().at(0);
    CHECK(row.objects.size() == 20);
    CHECK(row.more_objects);
    CHECK(row.times == 41);
    CHECK(row.subject.empty());
}

TEST_CASE("names and boots have no row, deaths have one each")
{
    Timeline timeline;
    timeline.add(at(1, Kind::identity, "a@h"));
    timeline.add(at(1, Kind::boot));
    auto death = at(10, Kind::died);
    death.until = test::log_time(20);
    timeline.add(death);
    death.time = test::log_time(25);
    death.until = test::log_time(30);
    timeline.add(death);
    REQUIRE(timeline.episodes().size() == 2);
    CHECK(timeline.episodes()[0].last == test::log_time(20));
}

TEST_CASE("rows come by their beginning, also what is told late")
{
    Timeline timeline;
    timeline.add(at(10, Kind::ready));
    timeline.add(at(5, Kind::died));
    CHECK(timeline.episodes().at(0).kind == Kind::died);
}

TEST_CASE("however many events come, there are no more rows than a few thousand, and every event is counted")
{
    Timeline timeline;
    constexpr int k_events = 30'000;
    for (int i = 0; i < k_events; ++i) {
        timeline.add(at(i * 100.0, i % 2 == 0 ? Kind::node_down : Kind::node_up, "b@h"));
    }
    auto const few = timeline.episodes();
    CHECK(few.size() <= Timeline::k_most_episodes);
    CHECK(timeline.gap() > std::chrono::minutes(1));
    for (int i = 0; i < k_events; ++i) {
        timeline.add(at(2e7 + i * 100.0, Kind::node_down, "r" + std::to_string(i) + "@h"));
    }
    auto const rows = timeline.episodes();
    CHECK(rows.size() <= Timeline::k_most_episodes);
    std::uint64_t times = 0;
    for (auto const& row : rows) {
        times += row.times;
    }
    CHECK(times == 2 * k_events);
    CHECK(std::any_of(rows.begin(), rows.end(), [](logs::Episode const& row) { return row.more_objects; }));
}
