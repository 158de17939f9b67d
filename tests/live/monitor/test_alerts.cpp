#include "base/file.hpp"
#include "serve/endpoint.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/scripted_server.hpp"
#include "support/service.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <functional>

using namespace rmqha;
using namespace std::chrono_literals;
using nlohmann::json;

namespace {

/// A real Alertmanager that notifies nobody.
class Alertmanager {
public:
    Alertmanager()
    {
        std::ofstream(m_folder / "alertmanager.yml") << "route: {receiver: nobody}\nreceivers: [{name: nobody}]\n";
        m_service.emplace(std::vector<std::string>{
            test::installed_program("prometheus-alertmanager"),
            "--config.file=" + (m_folder / "alertmanager.yml").string(),
            "--storage.path=" + (m_folder / "data").string(),
            fmt::format("--web.listen-address=127.0.0.1:{}", m_port),
            "--cluster.listen-address=",
        });
        bool const ready = test::wait_until(3min, [&] { return alerts().is_array(); });
        INFO(m_service->log());
        REQUIRE(ready);
    }

    std::string url() const { return fmt::format("http://127.0.0.1:{}", m_port); }

    /// Those that have not ended; null without an answer.
    json alerts() const
    {
        base::Stop const never;
        auto const result =
            http::make_curl_transport()
                ->perform({{.url = url() + "/api/v2/alerts"}}, std::chrono::steady_clock::now() + 10s, never)
                .front();
        auto const* const response = std::get_if<http::Response>(&result);
        return response == nullptr ? json() : json::parse(response->body, nullptr, false);
    }

    bool has(std::string const& code, std::string const& object) const
    {
        auto const all = alerts();
        return std::any_of(all.begin(), all.end(), [&](json const& alert) {
            auto const& labels = alert.at("labels");
            return labels.at("alertname") == code && labels.at("object") == object;
        });
    }

private:
    test::TemporaryFolder m_folder;
    std::uint16_t m_port = serve::listen_at({"127.0.0.1", 0}).endpoint.port;
    std::optional<test::Service> m_service;
};

/// What commands were given about dead nodes, as `cat` put it into the file: "firing rabbit2@localhost".
std::vector<std::string> notices(std::filesystem::path const& file)
{
    std::ifstream in(file);
    std::vector<std::string> found;
    for (std::string line; std::getline(in, line);) {
        auto const notice = json::parse(line, nullptr, false); // the last may be half written
        if (notice.is_object() && notice.at("finding").at("code") == "NODE-DOWN") {
            found.push_back(fmt::format("{} {}", notice.at("status").get<std::string>(),
                                        notice.at("finding").at("object").get<std::string>()));
        }
    }
    return found;
}

/// One that fails, and one that never ends, are told of in time and hide nothing.
void check_bad_commands(test::LiveCluster const& cluster)
{
    auto const check = [&](std::string const& command, std::string const& text) {
        base::Finished answer;
        bool const came = test::wait_until(3min, [&] {
            answer = test::run_rmqha({"--context", cluster.name(), "monitor", "check", "NODE-DOWN", "--exec", command,
                                      "--exec-timeout", "1s"});
            return answer.status == 2 && answer.output.find(text) != std::string::npos;
        });
        INFO(answer.output);
        CHECK(came);
        CHECK_THAT(answer.output, Catch::Contains("NODE-DOWN rabbit2@localhost"));
    };
    check("echo no mail >&2; exit 4",
          "UNKNOWN EXEC rmqha: \"echo no mail >&2; exit 4\" failed for 1 of 1 findings: exit status 4: no mail");
    check("sleep 1000", "did not finish in time and was killed");
}

} // namespace

TEST_CASE("check and serve tell an Alertmanager and a command that a node is down, and that it is back",
          "[cluster][once]")
{
    test::LiveCluster cluster;
    test::TemporaryFolder const folder;
    Alertmanager const told_by_check;
    Alertmanager const told_by_serve;
    auto const options = [&](Alertmanager const& manager, std::string const& file) {
        return std::vector<std::string>{
            "--alertmanager", manager.url(), "--alert-lifetime", "1h", "--exec", "cat >>" + (folder / file).string()};
    };
    auto const check = [&] {
        std::vector<std::string> words{
            "--context", cluster.name(), "monitor", "check", "nodes", "--state-file", (folder / "state").string()};
        auto const more = options(told_by_check, "checked");
        words.insert(words.end(), more.begin(), more.end());
        return test::run_rmqha(words).status;
    };
    std::vector<std::string> serve{test::rmqha_binary(), "monitor",    "serve", "--listen",
                                   "127.0.0.1:0",        "--interval", "1s"};
    auto const more = options(told_by_serve, "served");
    serve.insert(serve.end(), more.begin(), more.end());
    serve.insert(serve.end(), {"--user", cluster.credentials().user});
    for (auto const& node : cluster.nodes()) {
        serve.insert(serve.end(), {"--node", config::to_text(node)});
    }
    test::Service const exporter(serve, {"RMQHA_PASSWORD=" + cluster.credentials().password});
    auto const until = [&](std::function<bool()> const& holds) {
        bool const came = test::wait_until(3min, holds);
        INFO(exporter.log() << told_by_check.alerts().dump(2) << told_by_serve.alerts().dump(2));
        CHECK(came);
    };
    std::string const node = "rabbit2@localhost";
    REQUIRE(test::wait_until(3min, [&] { return check() == 0; }));
    CHECK(told_by_check.alerts().empty());

    cluster.kill(2);
    until([&] { return check() == 2; });
    until([&] { return check() == 2 && told_by_check.has("NODE-DOWN", node); });
    CHECK(notices(folder / "checked") == std::vector{"firing " + node}); // once, though it was seen twice
    until([&] { return told_by_serve.has("NODE-DOWN", node); });
    until([&] { return notices(folder / "served") == std::vector{"firing " + node}; });
    // The cluster's own name, which no context tells here.
    CHECK_THAT(base::read_file(folder / "served").value_or(""),
               Catch::Contains(fmt::format(R"("cluster":"{}")", cluster.name())));
    check_bad_commands(cluster);

    cluster.restart(2);
    until([&] { return check() == 0 && !told_by_check.has("NODE-DOWN", node); });
    until([&] { return !told_by_serve.has("NODE-DOWN", node); });
    for (auto const* const file : {"checked", "served"}) {
        CAPTURE(file);
        until([&] { // it may flap while it boots
            auto const told = notices(folder / file);
            return !told.empty() && told.front() == "firing " + node && told.back() == "resolved " + node;
        });
    }
}

TEST_CASE("failover run alerts as the one that leads, also while nobody can, and not in a dry run", "[cluster][once]")
{
    test::LiveCluster cluster;
    test::TemporaryFolder const folder;
    std::vector<std::string> const run{"--context", cluster.name(),   "failover", "run", "--down-after",
                                       "1",         "--no-quarantine"};
    auto const alerting = [&](Alertmanager const& manager, std::vector<std::string> words) {
        words.insert(words.begin(), run.begin(), run.end());
        words.insert(words.end(), {"--alertmanager", manager.url(), "--exec", "cat >>" + (folder / "told").string()});
        return words;
    };
    auto const service = [&](Alertmanager const& manager) {
        auto words = alerting(manager, {"--interval", "1s"});
        words.insert(words.begin(), test::rmqha_binary());
        return words;
    };
    Alertmanager const first;
    cluster.kill(2);
    CHECK(test::wait_until(3min, [&] {
        return test::run_rmqha(alerting(first, {"--once", "--dry-run"})).errors.find("up -> down") != std::string::npos;
    }));
    CHECK(first.alerts().empty());
    CHECK(notices(folder / "told").empty());

    {
        test::Service const leader(service(first));
        CHECK(test::wait_until(3min, [&] { return first.has("NODE-DOWN", "rabbit2@localhost"); }));
        CHECK(test::wait_until(3min, [&] { return !notices(folder / "told").empty(); }));
        CHECK(notices(folder / "told").front() == "firing rabbit2@localhost");

        cluster.kill(3);
        Alertmanager const second;
        test::Service const newcomer(service(second)); // without a majority it cannot join the others
        bool const alerted = test::wait_until(3min, [&] { return second.has("NODE-DOWN", "rabbit3@localhost"); });
        INFO(newcomer.log());
        CHECK(alerted);
    }
    cluster.restart(2);
    cluster.restart(3);
    CHECK(test::wait_until(3min, [&] {
        return test::run_rmqha({"--context", cluster.name(), "queue", "delete", "rmqha.failover", "--yes"}).status == 0;
    }));
}

TEST_CASE("an Alertmanager that does not answer is told of, and hides nothing", "[live]")
{
    test::LiveCluster const cluster;
    auto const port = test::refusing_port();
    base::Finished answer;
    CHECK(test::wait_until(3min, [&] {
        answer = test::run_rmqha({"--context", cluster.name(), "monitor", "check", "nodes", "--alertmanager",
                                  fmt::format("http://me:secret@127.0.0.1:{}", port)});
        return answer.status == 3;
    }));
    INFO(answer.output);
    CHECK_THAT(answer.output,
               Catch::Contains(fmt::format(
                   "UNKNOWN ALERTMANAGER rmqha: cannot send alerts to the Alertmanager at http://127.0.0.1:{}: refused", port)));
    CHECK_THAT(answer.output, !Catch::Contains("secret"));
}
