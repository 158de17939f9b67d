#include "support/brokers.hpp"
#include "support/catch.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

using namespace rmqha;
using namespace std::chrono_literals;
using nlohmann::json;

namespace {

/// What a run of its own making would leave behind.
std::string left_behind(test::LiveCluster& cluster)
{
    std::string names;
    for (std::string const kind : {"queues", "policies"}) {
        auto const list = json::parse(cluster.manage(1, "GET", "/api/" + kind + "?columns=name").body, nullptr, false);
        if (!list.is_array()) {
            return "unknown: no answer in time";
        }
        for (auto const& one : list) {
            auto const name = one.at("name").get<std::string>();
            names += name.starts_with("rmqha.bench.") ? name + " " : "";
        }
    }
    return names;
}

} // namespace

TEST_CASE("a new copy is told to have caught up once it has everything, and not before", "[live]")
{
    test::LiveCluster cluster;
    auto const replicate = [&](std::string const& type, std::vector<std::string> arguments) {
        arguments.insert(arguments.begin(),
                         {"--context", cluster.name(), "--format", "json", "bench", "replication", "-t", type});
        return test::run_rmqha(arguments);
    };
    for (std::string const type : {"quorum", "mirrored"}) {
        CAPTURE(type);
        auto const shallow = replicate(type, {"--depth", "1", "--size", "16", "--rounds", "2"});
        INFO(shallow.errors);
        if (type == "mirrored" && !cluster.version().starts_with("3.")) {
            CHECK(shallow.status == 65);
            CHECK(shallow.errors.find("this broker has no mirrored queues") != std::string::npos);
            continue;
        }
        REQUIRE(shallow.status == 0);
        auto const deep = replicate(type, {"--depth", "20000", "--size", "5kB", "--rounds", "1"});
        INFO(deep.errors);
        REQUIRE(deep.status == 0);

        auto const rounds = json::parse(shallow.output).at("rounds");
        REQUIRE(rounds.size() == 2);
        auto const result = json::parse(deep.output);
        CHECK(result.at("broker_version") == cluster.version());
        auto const& round = result.at("rounds").at(0);
        CAPTURE(rounds.dump(), round.dump());
        CHECK(round.at("messages") == 20'000);
        CHECK(round.at("bytes") == 100'000'000);
        CHECK(round.at("leader") != round.at("replica"));
        auto const time = [](json const& of) { return of.at("catch_up_ms").get<double>(); };
        CHECK(time(round) > std::min(time(rounds.at(0)), time(rounds.at(1))));
    }
    std::string left;
    test::wait_until(1min, [&] { return (left = left_behind(cluster)).empty(); });
    CHECK(left == "");
}
