#include "cmd/cli/rules.hpp"

#include "support/catch.hpp"

using namespace rmqha;

TEST_CASE("who does not ask for queues has a score all the same")
{
    auto const codes = health::codes_of(cmd::all_checks({}, false));
    CHECK(codes.contains(health::k_score_low));
    CHECK(codes.contains("NODE-DOWN"));
    CHECK_FALSE(codes.contains("QUEUE-DOWN"));
}
