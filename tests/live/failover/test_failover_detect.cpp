// failover detect: each way in which nodes fail, told from the others, and seen gone when it is mended.
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/scripted_server.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <array>
#include <functional>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using nlohmann::json;

namespace {

using Words = std::vector<std::string>;

/// What a call came to.
struct Found {
    int status = 0;
    json report;
    std::string text;

    json const& node(int number) const { return report.at("nodes").at(static_cast<std::size_t>(number - 1)); }
    std::string state(int number) const { return node(number).at("state"); }
};

class Detecting {
public:
    Detecting() { well(); }

    Found now(Words const& more = {}) const
    {
        Words words{"--context", cluster.name(), "failover", "detect", "--format", "json"};
        words.insert(words.end(), more.begin(), more.end());
        auto const answer = test::run_rmqha(words);
        return {answer.status, json::parse(answer.output, nullptr, false), answer.output + answer.errors};
    }

    /// What nodes say of each other follows what happens by some seconds.
    Found until(std::function<bool(Found const&)> const& wanted) const
    {
        Found last;
        bool const came = test::wait_until(3min, [&] {
            last = now();
            return last.report.is_object() && wanted(last);
        });
        INFO("still not as wanted after 3 minutes: " << last.text);
        REQUIRE(came);
        return last;
    }

    Found until_state(int number, std::string const& state) const
    {
        return until([&](Found const& found) { return found.state(number) == state; });
    }

    Found well() const
    {
        auto found = until([](Found const& one) { return one.status == 0; });
        CHECK(found.report.at("all_run") == true);
        for (int number = 1; number <= 3; ++number) {
            CHECK(found.state(number) == "running");
        }
        return found;
    }

    test::LiveCluster cluster;
};

/// Seen through these addresses, with nodes 2 and 3 out of reach.
Found seen_from_afar(test::LiveCluster const& cluster)
{
    std::array<test::BlackHole, 2> const holes;
    auto nodes = cluster.nodes();
    for (std::size_t i = 1; i < nodes.size(); ++i) {
        auto const port = holes.at(i - 1).port();
        nodes[i] = {.host = "127.0.0.1",
                    .port = port,
                    .management_port = port,
                    .prometheus_port = port,
                    .name = fmt::format("rabbit{}@localhost", i + 1)};
    }
    Words words{"failover", "detect", "--format", "json", "--deadline", "6s", "--user", cluster.credentials().user};
    for (auto const& node : nodes) {
        words.insert(words.end(), {"--node", config::to_text(node)});
    }
    Found found;
    test::wait_until(3min, [&] { // the one that is reached may be busy
        auto const answer = test::run_rmqha(words, {"RMQHA_PASSWORD=" + cluster.credentials().password});
        found = {answer.status, json::parse(answer.output, nullptr, false), answer.output + answer.errors};
        return found.report.is_object() && found.state(2) == "unreachable" && found.state(3) == "unreachable";
    });
    return found;
}

} // namespace

TEST_CASE("failover detect sees a node killed, remembers since when, and sees its return", "[cluster][main]")
{
    Detecting detecting;
    detecting.cluster.kill(2);
    auto const first = detecting.until([](Found const& found) { // its peers may be too busy to say so at once
        auto const& peers = found.node(2).at("peers");
        return found.state(2) == "down" && found.state(1) == "running" && peers.size() == 2 &&
               peers.at(0).at("running") == false;
    });
    CHECK(first.status == 1);
    CHECK(first.report.at("any_failed") == true);
    CHECK(first.report.at("cut_off").at("chance") == "no");
    CHECK(first.node(2).at("before").is_string()); // "running", or what it seemed until its peers missed it
    CHECK(first.node(2).at("amqp").at("outcome") == "refused");
    auto const later = detecting.now();
    CHECK(later.node(2).at("since") == first.node(2).at("since"));
    CHECK(later.node(2).at("for_ms") > first.node(2).at("for_ms"));
    base::Finished page;
    test::wait_until(3min, [&] { // likewise
        page = test::run_rmqha({"--context", detecting.cluster.name(), "failover", "detect", "--explain"});
        return page.output.find("rabbit1@localhost reports: not running") != std::string::npos;
    });
    CHECK(page.status == 1);
    CHECK_THAT(page.output, Contains("DOWN         rabbit2@localhost at every check since ") &&
                                Contains("rabbit1@localhost reports: not running"));

    detecting.cluster.restart(2);
    auto const back = detecting.well();
    CHECK(back.node(2).at("before") != "running"); // down, or on its way
    CHECK(back.node(2).at("uptime_ms") < back.node(1).at("uptime_ms"));

    auto const history = test::run_rmqha({"failover", "history", "--about", "rabbit2@localhost", "--format", "ndjson"});
    CHECK_THAT(history.output, Contains(R"("event":"seen","node":"rabbit2@localhost","from":"running","to":")") &&
                                   Contains(R"("to":"down")") && Contains(R"("to":"running")"));
}

TEST_CASE("failover detect tells a frozen node from a dead one, in time", "[cluster]")
{
    Detecting detecting;
    detecting.cluster.pause(3);
    auto const frozen = detecting.now({"--deadline", "6s"});
    INFO(frozen.text);
    CHECK(frozen.status == 1);
    CHECK(frozen.state(3) == "silent");
    CHECK(frozen.node(3).at("amqp").at("outcome") == "silent");
    detecting.cluster.resume(3);
    detecting.well();
}

TEST_CASE("failover detect tells a stopped app from a stopped node", "[cluster]")
{
    Detecting detecting;
    detecting.cluster.tool(3, {"rabbitmqctl", "stop_app"});
    auto const stopped = detecting.until_state(3, "app_stopped");
    CHECK(stopped.status == 1);
    CHECK_THAT(stopped.node(3).at("remedy").get<std::string>(), Contains("rmqha failover recover"));
    detecting.cluster.tool(3, {"rabbitmqctl", "start_app"});
    // Its Erlang has run on: since when it runs is what was seen, not that.
    auto const back = detecting.well();
    CHECK(back.node(3).at("before").is_string()); // "app_stopped", or how it was on its way
    CHECK(back.node(3).at("for_ms") < back.node(3).at("uptime_ms"));
}

TEST_CASE("failover detect sees maintenance, by its closed ports where the broker does not tell", "[cluster]")
{
    Detecting detecting;
    detecting.cluster.tool(2, {"rabbitmq-upgrade", "drain"});
    auto const& version = detecting.cluster.version();
    if (version.starts_with("3.8.") || version.starts_with("3.10.")) {
        detecting.until([](Found const& found) { // it closes one port after the other
            return found.status == 3 && found.state(2) == "unreachable" && found.report.at("unknown").size() == 1 &&
                   found.node(2).at("why").get<std::string>().find("in maintenance mode") != std::string::npos;
        });
    } else {
        detecting.until([](Found const& found) { // it runs, and somebody wants it so
            return found.status == 0 && found.state(2) == "draining";
        });
    }
    detecting.cluster.tool(2, {"rabbitmq-upgrade", "revive"});
    detecting.well();
}

TEST_CASE("failover detect says when it is this host that is cut off", "[live]")
{
    test::LiveCluster const cluster;
    auto const found = seen_from_afar(cluster);
    INFO(found.text);
    CHECK(found.status == 3); // they run, by their peer's word
    REQUIRE(found.report.is_object());
    CHECK(found.state(2) == "unreachable");
    CHECK(found.state(3) == "unreachable");
    CHECK(found.report.at("cut_off").at("chance") == "likely");
    CHECK_THAT(found.report.at("cut_off").at("reason").get<std::string>(),
               Contains("2 of them are running, according to rabbit1@localhost"));
}

TEST_CASE("failover detect works for a user with the tag monitoring, and not for one without", "[live]")
{
    test::LiveCluster cluster;
    auto const name = test::unique_name("watcher");
    auto const put = [&](std::string const& tags) {
        auto const made =
            cluster.manage(1, "PUT", "/api/users/" + name, json{{"password", "secret"}, {"tags", tags}}.dump());
        CHECK((made.status == 201 || made.status == 204));
    };
    auto const detect = [&] {
        return test::run_rmqha({"--context", cluster.name(), "failover", "detect", "--user", name},
                               {"RMQHA_PASSWORD=secret"});
    };
    put("monitoring"); // without a permission it may not log in over AMQP: that is an answer, too
    CHECK(test::wait_until(3min, [&] { return detect().status == 0; }));
    put("");
    auto const denied = detect();
    CHECK(denied.status == 77);
    cluster.remove("/api/users/" + name);
}
