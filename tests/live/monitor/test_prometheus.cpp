#include "live/exporter.hpp"

#include "base/encoding.hpp"
#include "base/file.hpp"
#include "base/process.hpp"
#include "base/stop.hpp"
#include "management/request.hpp"
#include "support/catch.hpp"
#include "support/recorded.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <fstream>
#include <regex>
#include <set>

using namespace rmqha;
using namespace std::chrono_literals;
using nlohmann::json;
using test::Exporter;

namespace {

/// A real Prometheus that scrapes the exporter every second, with the rules that rmqha installs. They fire after a few
/// seconds: that each waits for as long as it says is tested without brokers, by promtool.
class Prometheus {
public:
    explicit Prometheus(Exporter const& exporter)
    {
        auto const installed = base::read_file(test::shared_file("prometheus-rules.yml")).value();
        test::write(m_folder / "rules.yml", std::regex_replace(installed, std::regex("\\bfor: \\w+"), "for: 5s"));
        test::write(m_folder / "prometheus.yml",
                    fmt::format("global: {{scrape_interval: 1s, evaluation_interval: 1s}}\n"
                                "rule_files: [rules.yml]\n"
                                "scrape_configs:\n"
                                "  - job_name: rmqha\n"
                                "    static_configs: [{{targets: ['{}']}}]\n",
                                exporter.address()));
        m_service.emplace(std::vector<std::string>{test::installed_program("prometheus"),
                                                   "--config.file=" + (m_folder / "prometheus.yml").string(),
                                                   "--storage.tsdb.path=" + (m_folder / "data").string(),
                                                   fmt::format("--web.listen-address=127.0.0.1:{}", m_port)});
    }

    /// What an instant query gives: an array of series; null when it is refused or nobody answers.
    json query(std::string const& expression) const
    {
        auto const answer = ask("query?query=" + base::percent_encoded(expression));
        return answer.is_object() && answer.value("status", "") == "success" ? answer.at("data").at("result") : json();
    }

    /// Names of the alerts that fire, "RabbitmqNodeDown rabbit2@localhost" with the node where there is one.
    std::set<std::string> firing() const
    {
        std::set<std::string> names;
        for (auto const& alert : query(R"(ALERTS{alertstate="firing"})")) {
            auto const& labels = alert.at("metric");
            auto const node = labels.value("node", "");
            names.insert(labels.at("alertname").get<std::string>() + (node.empty() ? "" : " " + node));
        }
        return names;
    }

    std::string log() const { return m_service->log(); }

private:
    json ask(std::string const& question) const
    {
        auto const url = fmt::format("http://127.0.0.1:{}/api/v1/{}", m_port, question);
        return json::parse(test::get(url).body, nullptr, false);
    }

    test::TemporaryFolder m_folder;
    std::uint16_t m_port = test::free_port();
    std::optional<test::Service> m_service;
};

/// Every expression of the dashboard, its variables as they are when everything is chosen.
std::vector<std::string> dashboard_expressions()
{
    std::ifstream file(test::shared_file("grafana-dashboard.json"));
    auto const dashboard = json::parse(file);
    std::vector<std::string> expressions;
    for (auto const& panel : dashboard.at("panels")) {
        for (auto const& target : panel.value("targets", json::array())) {
            auto text = target.at("expr").get<std::string>();
            text = std::regex_replace(text, std::regex(R"(\$(cluster|node))"), ".*");
            expressions.push_back(std::regex_replace(text, std::regex(R"(\$__rate_interval)"), "1m"));
        }
    }
    return expressions;
}

} // namespace

TEST_CASE("monitor serve is scraped by Prometheus, and promtool finds nothing wrong", "[live][once]")
{
    test::LiveCluster const cluster;
    Exporter const exporter(cluster, {"--interval", "1s", "--end-to-end"});
    REQUIRE(exporter.until("rmqha_up", 1));
    base::Stop const never;
    auto const checked = base::run(
        {.argv = {test::installed_program("promtool"), "check", "metrics"}, .input = exporter.ask("/metrics").body},
        std::chrono::steady_clock::now() + 1min, never);
    INFO(checked.output << checked.errors);
    CHECK(checked.status == 0);
    CHECK((checked.output + checked.errors).empty());

    Prometheus const prometheus(exporter);
    json nodes;
    bool const scraped = test::wait_until(3min, [&] {
        nodes = prometheus.query("sum(rmqha_node_up)");
        return nodes.is_array() && !nodes.empty() && nodes[0].at("value")[1] == "3";
    });
    INFO(nodes.dump() << prometheus.log());
    REQUIRE(scraped);

    auto const expressions = dashboard_expressions();
    CHECK(expressions.size() > 25);
    for (auto const& expression : expressions) {
        CAPTURE(expression);
        // Only of what this cluster has: no TLS, perhaps no queue with messages, nothing wrong.
        bool const rare = std::regex_search(expression, std::regex("certificate|findings|rmqha_queue_"));
        CHECK(test::wait_until(1min, [&] {
            auto const answer = prometheus.query(expression);
            return answer.is_array() && (rare || !answer.empty());
        }));
    }
}

TEST_CASE("Prometheus alerts of a dead node and of an alarm, and no longer once both are gone", "[cluster][once]")
{
    test::LiveCluster cluster;
    Exporter const exporter(cluster, {"--interval", "1s"});
    REQUIRE(exporter.until("rmqha_up", 1));
    Prometheus const prometheus(exporter);
    std::set<std::string> firing;
    auto const until = [&](std::string const& alert, bool fires) {
        bool const as_wanted = test::wait_until(5min, [&] {
            firing = prometheus.firing();
            return firing.contains(alert) == fires;
        });
        INFO(json(firing).dump() << prometheus.log());
        CHECK(as_wanted);
    };
    cluster.kill(3);
    cluster.tool(1, {"rabbitmqctl", "set_vm_memory_high_watermark", "0.0001"});
    until("RabbitmqMemoryAlarm rabbit1@localhost", true);
    until("RabbitmqNodeDown rabbit3@localhost", true);
    until("RabbitmqNodeDown rabbit1@localhost", false); // a busy node may seem so for a moment

    cluster.tool(1, {"rabbitmqctl", "set_vm_memory_high_watermark", "0.6"});
    cluster.restart(3);
    until("RabbitmqMemoryAlarm rabbit1@localhost", false);
    until("RabbitmqNodeDown rabbit3@localhost", false);
}
