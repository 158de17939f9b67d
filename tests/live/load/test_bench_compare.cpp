#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/running_rmqha.hpp"

#include <nlohmann/json.hpp>

using namespace rmqha;
using nlohmann::json;

TEST_CASE("what is compared takes turns, and each round begins with another one", "[live]")
{
    test::LiveCluster cluster;
    auto const ended = test::run_rmqha({"--format", "json", "bench", "compare", "--contexts", cluster.name(), "-t",
                                        "classic,quorum", "--rounds", "2", "--count", "500"});
    INFO(ended.errors);
    REQUIRE(ended.status == 0);
    auto const candidates = json::parse(ended.output).at("candidates");
    REQUIRE(candidates.size() == 2);
    auto const& classic = candidates[0];
    auto const& quorum = candidates[1];
    CHECK(classic.at("name") == cluster.name() + ", classic");
    CHECK(quorum.at("name") == cluster.name() + ", quorum");
    for (auto const& candidate : candidates) {
        REQUIRE(candidate.at("rounds").size() == 2);
        for (auto const& round : candidate.at("rounds")) {
            CHECK(round.at("totals").at("confirmed") == 500);
            CHECK(round.at("account").at("lost") == 0);
        }
    }
    auto const started = [](json const& candidate, std::size_t round) {
        return candidate.at("rounds").at(round).at("started").get<std::string>();
    };
    CHECK(started(classic, 0) < started(quorum, 0));
    CHECK(started(quorum, 1) < started(classic, 1));
}
