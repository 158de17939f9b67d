#include "flow/activity.hpp"
#include "support/catch.hpp"

using namespace std::chrono_literals;
using rmqha::flow::quiet_time;

TEST_CASE("a connection is quiet while only heartbeats pass", "[flow]")
{
    CHECK(quiet_time({{516, 508, 508, 500, 470}, 5s}, 60) == 15s);
    CHECK(quiet_time({{500, 500, 500}, 5s}, 0) == 10s);
}

TEST_CASE("bytes that cannot be heartbeats end the quiet time", "[flow]")
{
    CHECK(quiet_time({{521, 500, 500}, 5s}, 60) == 0s); // an acknowledgement
    CHECK(quiet_time({{564, 500, 500}, 5s}, 60) == 0s); // too many
    CHECK(quiet_time({{508, 500, 500}, 5s}, 0) == 0s);  // they are off
}

TEST_CASE("the time before a connection's first sample is not quiet", "[flow]")
{
    CHECK(quiet_time({{504, 504, 0, 0}, 5s}, 60) == 5s);
    CHECK(quiet_time({{0, 0, 0}, 5s}, 60) == 0s);
    CHECK(quiet_time({{}, 5s}, 60) == 0s);
}
