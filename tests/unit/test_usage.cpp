#include "cmd/monitor/usage_page.hpp"

#include "support/catch.hpp"
#include "usage/causes.hpp"
#include "usage/collect.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

using namespace rmqha;
using Catch::Contains;

namespace {

constexpr std::uint64_t k_mib = 1U << 20U;

/// One node with 124 MiB of binaries, of which an idle one has 24.
usage::Facts busy_node(std::vector<usage::Queue> queues, std::string version = "3.13.7")
{
    for (auto& queue : queues) {
        queue.nodes = {"a"};
    }
    return {.version = std::move(version),
            .nodes = {{.name = "a", .running = true, .memory = {{"binary", 124 * k_mib}}}},
            .queues = std::move(queues)};
}

/// "backlog 100": each kind with its MiB.
std::string causes_in(usage::Facts const& facts)
{
    std::vector<std::string> parts;
    for (auto const& cause : usage::memory_causes(facts, "a")) {
        parts.push_back(fmt::format("{} {}", cause.kind, cause.amount / k_mib));
    }
    return fmt::format("{}", fmt::join(parts, ", "));
}

std::vector<usage::Queue> numbered_queues(std::string const& prefix, usage::Queue const& model, std::size_t count = 20)
{
    std::vector<usage::Queue> queues(count, model);
    for (std::size_t i = 0; i < count; ++i) {
        queues[i].key = {"/", prefix + std::to_string(i)};
    }
    return queues;
}

/// Answers by the beginning of the path, and with 404 otherwise.
struct UsageApi {
    std::map<std::string, std::function<std::string()>> bodies;
    std::vector<std::string> asked{};

    flow::Ask ask()
    {
        return [this](std::vector<std::string> const& paths) {
            std::vector<http::Result> results;
            for (auto const& path : paths) {
                asked.push_back(path);
                auto const found = bodies.find(path.substr(0, path.find('?')));
                results.emplace_back(found == bodies.end() ? http::Response{.status = 404}
                                                           : http::Response{.status = 200, .body = found->second()});
            }
            return results;
        };
    }
};

UsageApi api_with(int connections, std::string const& queues)
{
    auto const fixed = [](std::string const& body) { return [body] { return body; }; };
    return {
        {{"/api/nodes", fixed(R"([{"name": "a", "running": true}, {"name": "b", "running": false}])")},
         {"/api/nodes/a/memory", fixed(R"({"memory": {"binary": 5, "strategy": "rss"}})")},
         {"/api/overview", fixed(fmt::format(R"({{"rabbitmq_version": "4.2.5", "churn_rates": {{}}, "object_totals": )"
                                             R"({{"queues": 1, "connections": {}}}}})",
                                             connections))},
         {"/api/queues", fixed(queues)},
         {"/api/connections", fixed(R"([{"user": "u", "peer_host": "h", "node": "a"}, {"user": "shovel"}])")}}};
}

} // namespace

TEST_CASE("the broker's categories of memory are put together, the largest first", "[usage]")
{
    std::string text;
    for (auto const& share : usage::memory_categories(
             {.memory = {
                  {"connection_channels", 5}, {"connection_readers", 1}, {"connection_writers", 2}, {"atom", 4}}})) {
        text += fmt::format("{} {}; ", share.name, share.bytes);
    }
    CHECK(text == "channels 5; code and runtime 4; connections 3; ");
}

TEST_CASE("binaries are put down to the messages that queues keep in memory", "[usage]")
{
    usage::Queue queue{
        .key = {"/", "jobs"}, .type = "quorum", .ready = 30U, .unacknowledged = 10U, .bytes = 100 * k_mib};
    CHECK(causes_in(busy_node({queue})) == "backlog 75, unacknowledged 25");
    auto const causes = usage::memory_causes(busy_node({queue}), "a");
    CHECK_THAT(causes.at(0).remedy.text(),
               Contains("queue purge") && Contains("--save") && Contains("force_roll_over"));
    CHECK_THAT(causes.at(1).remedy.text(), Contains("client close --vhost / --queue jobs"));

    queue.type = "classic"; // its backlog is on disk
    CHECK(causes_in(busy_node({queue})) == "binaries 75, unacknowledged 25");
    queue.type = "stream";
    CHECK(causes_in(busy_node({queue})) == "binaries 100");
}

TEST_CASE("the write-ahead log is blamed only in releases in which it keeps consumed messages", "[usage]")
{
    usage::Queue const empty{.key = {"/", "jobs"}, .type = "quorum", .ready = 0U};
    CHECK(causes_in(busy_node({empty}, "4.0.5")) == "write-ahead-log 100");
    CHECK(causes_in(busy_node({empty}, "4.2.5")) == "binaries 100");
    auto unlisted = busy_node({});
    unlisted.has_all_queues = false;
    CHECK(causes_in(unlisted).empty());
    CHECK(usage::memory_causes(busy_node({}), "another").empty());
}

TEST_CASE("the client with the most connections and channels is named for memory and descriptors", "[usage]")
{
    auto facts = busy_node({});
    facts.nodes.front().fds_used = 1000U;
    facts.clients = {{"few", "h", "a", 10, 10U}, {"leaky", "h", "a", 790, 3000U}, {"elsewhere", "h", "b", 5000}};
    CHECK(causes_in(facts) == "connections 100");
    auto const causes = usage::descriptor_causes(facts, "a");
    REQUIRE(causes.size() == 1);
    CHECK(causes.front().amount == 800);
    CHECK_THAT(causes.front().remedy.text(), Contains("LimitNOFILE") && Contains("--of-user leaky"));
    facts.nodes.front().fds_used.reset();
    CHECK(usage::descriptor_causes(facts, "a").empty());
}

TEST_CASE("queues that are left behind form a family by the beginning of their names", "[usage]")
{
    auto const [prefix, family, pattern] =
        GENERATE(table<char const*, char const*, char const*>({{"reply.", "reply.", R"('^reply\.[0-9a-fA-F]*[0-9]')"},
                                                               {"job-abcdef", "job-", "'^job-[0-9a-fA-F]*[0-9]'"},
                                                               {"amq.gen-x", "amq.gen-", R"('^amq\.gen-')"}}));
    auto facts = busy_node(numbered_queues(prefix, {.memory = k_mib, .consumers = 0U}));
    facts.nodes.front().memory = {{"queue_procs", 20 * k_mib}};
    CHECK(usage::unused_families(facts).at(0).prefix == family);
    CHECK(causes_in(facts) == "queues 20");
    CHECK_THAT(usage::memory_causes(facts, "a").front().remedy.text(),
               Contains(pattern) && Contains("--if-empty --if-unused"));
    facts.queues.pop_back();
    CHECK(usage::unused_families(facts).empty());
}

TEST_CASE("sleeping MQTT sessions, streams and queues that may have consumers are not left behind", "[usage]")
{
    auto sessions = numbered_queues("mqtt-subscription-device", {.consumers = 0U});
    for (auto& session : sessions) {
        session.key.second += "qos1";
    }
    for (auto const& queues : {sessions, numbered_queues("log", {.type = "stream", .consumers = 0U}),
                               numbered_queues("new", {}), numbered_queues("used", {.consumers = 1U})}) {
        CHECK(usage::unused_families(busy_node(queues)).empty());
    }
}

TEST_CASE("a stream takes at least its full segments on disk, and a queue its bodies", "[usage]")
{
    CHECK(usage::disk_bytes({.type = "stream", .segments = 3U}) == 1'000'000'000);
    CHECK(usage::disk_bytes({.type = "stream"}) == 0);
    CHECK(usage::disk_bytes({.type = "quorum", .bytes = 7U}) == 7);
}

TEST_CASE("a count that the broker has not reported is not shown as 0", "[usage]")
{
    auto api = api_with(1, R"([{"vhost": "/", "name": "new", "type": "quorum", "node": "a", "memory": 1000}])");
    cmd::UsageReport const report{usage::collect(api.ask())};
    CHECK(report.facts.version == "4.2.5");
    CHECK(report.facts.gaps == std::vector<std::string>{"b: not running"});
    auto const json = cmd::usage_json(report);
    CHECK(json["queues_by_memory"].at(0)["ready"].is_null());
    REQUIRE(json["clients_by_connections"].size() == 1);
    CHECK(json["clients_by_connections"][0]["channels"].is_null());
    CHECK_THAT(cmd::usage_page(report, {.width = 100}), Contains("? ready, ? unacked"));
}

TEST_CASE("connections that are too many to list are never asked for", "[usage]")
{
    auto api = api_with(50'000, "[]");
    auto const facts = usage::collect(api.ask());
    CHECK(facts.gaps.back() == "connections: 50,000 are too many to list safely");
    CHECK_FALSE(usage::find_churn(api.ask(), facts.connections));
    CHECK(std::ranges::none_of(api.asked, [](auto const& path) { return path.starts_with("/api/connections"); }));
    api.asked.clear();
    CHECK_FALSE(usage::find_churn(api.ask(), 19'999U));
    CHECK(api.asked.size() <= 5);
}

TEST_CASE("churn is put down to a client only if most new connections are its own", "[usage]")
{
    int const users = GENERATE(1, 3);
    int port = 0;
    UsageApi api{{{"/api/connections", [&] {
                       ++port;
                       return fmt::format(R"([{{"name": "10.0.0.1:1 -> h:5672", "user": "steady"}}, )"
                                          R"({{"name": "10.0.0.2:{} -> h:5672", "user": "u{}"}}])",
                                          port, port % users);
                   }}}};
    auto const churn = usage::find_churn(api.ask(), 2U);
    CHECK((churn ? churn->user + " on " + churn->host : "nobody") == (users == 1 ? "u0 on 10.0.0.2" : "nobody"));
}
