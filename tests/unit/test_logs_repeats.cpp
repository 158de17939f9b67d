#include "logs/repeats.hpp"
#include "support/catch.hpp"

#include <algorithm>

using namespace rmqha;

TEST_CASE("a frequent error keeps its name after thousands of rare ones", "[logs]")
{
    logs::Repeats repeats;
    auto const add = [&](std::string const& detail) {
        logs::Event event;
        event.kind = logs::Kind::client_refused;
        event.detail = detail;
        repeats.add(event);
    };
    for (int number = 0; number < 3000; ++number) {
        add("no queue 'rare-" + std::to_string(number) + "'");
        if (number >= 2000) {
            add("no queue 'orders'");
        }
    }
    auto const all = repeats.all();
    auto const frequent = std::ranges::find(all, "no queue 'orders'", &logs::Repeat::text);
    REQUIRE(frequent != all.end());
    CHECK(frequent->times == 1000);
    CHECK(std::ranges::fold_left(all, 0U, [](auto sum, auto const& one) { return sum + one.times; }) == 4000);
    CHECK(all.size() <= 400);
}
