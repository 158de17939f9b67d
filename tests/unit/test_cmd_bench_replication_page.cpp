#include "cmd/bench/replication_page.hpp"

#include "support/catch.hpp"

#include <nlohmann/json.hpp>

using namespace rmqha;
using namespace std::chrono_literals;

namespace {

bench::Replication replication(std::vector<base::Duration> const& times)
{
    bench::Replication replication{
        .queue_type = "quorum", .client_version = "1.0", .broker_version = "4.0.5", .rounds = {}};
    for (auto const time : times) {
        replication.rounds.push_back(
            {.messages = 100'000, .bytes = 100'000'000, .leader = "rabbit@a", .replica = "rabbit@b", .time = time});
    }
    return replication;
}

} // namespace

TEST_CASE("what copying took is told for each round, and for the one in the middle", "[bench]")
{
    CHECK(cmd::bench_replication_page(replication({4s, 1s, 2s}), {.width = 80}) ==
          R"(ROUND   LEADER    NEW REPLICA  MESSAGES  CAUGHT UP IN  PER SECOND   MB/S
1       rabbit@a  rabbit@b      100,000         4.00s    25,000/s   25.0
2       rabbit@a  rabbit@b      100,000         1.00s   100,000/s  100.0
3       rabbit@a  rabbit@b      100,000         2.00s    50,000/s   50.0
median  rabbit@a  rabbit@b      100,000         2.00s    50,000/s   50.0
)");
    CHECK(cmd::bench_replication_page(replication({4s}), {.width = 80}) ==
          R"(ROUND  LEADER    NEW REPLICA  MESSAGES  CAUGHT UP IN  PER SECOND  MB/S
1      rabbit@a  rabbit@b      100,000         4.00s    25,000/s  25.0
)");
}

TEST_CASE("the JSON of replication has all rounds, and units in its keys", "[bench]")
{
    auto const json = bench::replication_json(replication({4s, 1s}));
    CHECK(json.at("queue_type") == "quorum");
    CHECK(json.at("broker_version") == "4.0.5");
    REQUIRE(json.at("rounds").size() == 2);
    auto const& second = json.at("rounds").at(1);
    CHECK(second.at("catch_up_ms") == 1000);
    CHECK(second.at("messages") == 100'000);
    CHECK(second.at("messages_per_s") == 100'000);
    CHECK(second.at("bytes_per_s") == 100'000'000);
    CHECK(second.at("replica") == "rabbit@b");
    CHECK(json.at("median").at("catch_up_ms") == 4000); // of two the slower
}

TEST_CASE("what took no time has no rate", "[bench]")
{
    CHECK(replication({0s}).rounds.front().messages_per_s() == 0);
}
