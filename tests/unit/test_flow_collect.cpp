#include "flow/clients.hpp"
#include "flow/collect.hpp"
#include "maintenance/running_links.hpp"
#include "support/catch.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

using namespace rmqha;

namespace {

http::Result response_of(std::string body, int status = 200)
{
    http::Response response;
    response.status = status;
    response.body = std::move(body);
    return response;
}

/// A counter with these values, five seconds apart.
management::Counter sampled(std::vector<int> const& values)
{
    auto samples = nlohmann::json::array();
    for (auto const value : values) {
        samples.insert(samples.begin(), nlohmann::json{{"sample", value}, {"timestamp", 5000 * samples.size()}});
    }
    nlohmann::json const statistics{{"ack", values.back()}, {"ack_details", {{"rate", 0}, {"samples", samples}}}};
    return management::counter_in(nlohmann::json::parse(statistics.dump()), "ack");
}

/// Busy queues on a broker without plugins, which notes the queues that it is asked about.
struct BusyCluster {
    std::vector<management::Queue> queues;
    std::vector<std::string> asked;
    flow::Report report;
    flow::Time now = flow::Time(std::chrono::hours(1000));
    int queue_status = 200;

    explicit BusyCluster(int count)
    {
        for (int i = 0; i < count; ++i) {
            queues.push_back({.vhost = "/", .name = fmt::format("q{}", i), .type = "classic"});
            queues.back().messages = queues.back().consumers = 1;
            queues.back().messages_ready = 0;
        }
    }

    void examine(flow::Request const& request)
    {
        now += std::chrono::minutes(1);
        flow::Cluster cluster{.time = now, .totals = management::ClientTotals{.redelivered = 0.0, .unroutable = 0.0}};
        for (auto const& queue : queues) {
            cluster.queues.push_back(&queue);
        }
        report = flow::examine(cluster, report.history, flow::Thresholds({}), request, [this](auto const& paths) {
            std::vector<http::Result> results;
            for (std::string const& path : paths) {
                bool const is_queue = path.starts_with("/api/queues/");
                results.push_back(response_of(R"({"name": "q"})", is_queue ? queue_status : 404));
                if (is_queue) {
                    asked.push_back(path);
                }
            }
            return results;
        });
    }
};

flow::Client client_of(std::string const& address, std::string const& given_name, std::string const& queue)
{
    return {.connection = {.name = address + " -> broker", .given_name = given_name},
            .channels = std::vector<flow::Channel>(1),
            .consumers = std::vector<flow::Consumer>{{.queue = {"/", queue}}}};
}

} // namespace

TEST_CASE("the rate of a counter does not depend on how often the broker collects it")
{
    CHECK(sampled({0, 50, 100, 150, 150}).rate == Approx(10));
    CHECK(sampled({0, 0, 300, 300, 300, 300, 300, 300, 600, 600, 600, 600, 600}).rate == Approx(10));
    CHECK(sampled({0, 0, 0, 500, 500}).rate == 0); // a burst
    CHECK(sampled({0, 0, 0, 500, 500}).recent == 500);
    CHECK(sampled({0, 50, 100, 150, 150, 150, 150}).rate == 0);                   // it has ended
    CHECK(sampled({0, 9, 18, 18, 18, 18, 18, 118, 218, 318}).rate == Approx(20)); // after a break
}

TEST_CASE("a single run asks about no queue that is merely busy, and says what it cannot know")
{
    BusyCluster cluster(250);
    cluster.examine({});
    CHECK(cluster.asked.empty());
    REQUIRE(cluster.report.gaps.size() == 1);
    CHECK(cluster.report.gaps[0].kind == flow::Gap::Kind::undecided);
    CHECK_THAT(cluster.report.gaps[0].reason, Catch::Contains("250 queues"));
}

TEST_CASE("all is routed in a cluster that counts no unroutable message")
{
    BusyCluster cluster(1);
    cluster.examine({});
    CHECK(cluster.report.facts.is_all_routed);
}

TEST_CASE("shovels that run without their management plugin are a gap for a user who may not read them")
{
    for (std::string const plugin : {"rabbitmq_shovel", "rabbitmq_mqtt"}) {
        auto const report = flow::examine({}, {}, flow::Thresholds({}), {}, [&](auto const& paths) {
            std::vector<http::Result> results;
            for (std::string const& path : paths) {
                results.push_back(path.starts_with("/api/nodes")
                                      ? response_of(R"([{"name":"a@h","enabled_plugins":[")" + plugin + "\"]}]")
                                      : response_of("{}", path.starts_with("/api/parameters") ? 401 : 404));
            }
            return results;
        });
        CHECK(std::ranges::count(report.gaps, "rabbitmq-plugins enable rabbitmq_shovel_management",
                                 &flow::Gap::remedy) == (plugin == "rabbitmq_shovel" ? 1 : 0));
    }
}

TEST_CASE("the limits of users are not asked for where the broker would log that as a refusal")
{
    for (bool const is_administrator : {false, true}) {
        bool is_asked = false;
        flow::examine({.version = "4.3.6", .is_administrator = is_administrator}, {}, flow::Thresholds({}), {},
                      [&](auto const& paths) {
                          is_asked = is_asked || std::ranges::count(paths, "/api/user-limits") > 0;
                          return std::vector(paths.size(), response_of("[]"));
                      });
        CHECK(is_asked == is_administrator);
    }
}

TEST_CASE("with a history, queues take turns until each has been examined")
{
    BusyCluster cluster(250);
    for (int run = 0; run < 3; ++run) {
        cluster.examine({.remembers = true});
        CHECK(cluster.report.facts.unexamined.size() == 150);
    }
    CHECK(cluster.asked.size() == 300);
    CHECK(std::set(cluster.asked.begin(), cluster.asked.end()).size() == 250);
}

TEST_CASE("a queue whose statistics fail is a gap, and one that was deleted is none")
{
    BusyCluster cluster(1);
    cluster.queue_status = GENERATE(404, 500);
    cluster.examine({.remembers = true});
    CHECK(std::ranges::count(cluster.report.gaps, flow::Gap::Kind::failed, &flow::Gap::kind) ==
          (cluster.queue_status == 500 ? 1 : 0));
}

TEST_CASE("a shovel's queue is this cluster's only if its URI leads here, and its error has no password")
{
    auto const answer = flow::read_shovels(
        response_of(R"([{"name": "a", "vhost": "/", "state": "running", "src_uri": "amqp://", "src_queue": "q",
                         "dest_uri": "amqp://u:p@far", "dest_queue": "q"},
                        {"name": "b", "vhost": "/", "state": "terminated", "reason": "amqp://u:secret@far failed",
                         "src_uri": "amqp://u:p@near/a%2Fb?heartbeat=5", "src_queue": "r"},
                        {"name": "a", "vhost": "/", "state": "terminated"}])"),
        {"near:5672"});
    auto const& shovels = *value_of(answer);
    REQUIRE(shovels.size() == 2);
    CHECK(shovels[0].state == flow::Link::State::running);
    CHECK(shovels[0].source == flow::QueueKey("/", "q"));
    CHECK_FALSE(shovels[0].target);
    CHECK(shovels[1].source == flow::QueueKey("a/b", "r"));
    CHECK_THAT(shovels[1].error, !Catch::Contains("secret"));
}

TEST_CASE("after a rolling restart, a link must run again unless it was down before, or has been deleted")
{
    std::string const shovel = R"(shovel "s" in vhost "/")";
    maintenance::LinkCounts const running{{shovel, {.running = 1}}};
    maintenance::LinkCounts const down{{shovel, {.down = 1}}};
    CHECK_FALSE(maintenance::lost_link(running, {.counts = running}));
    CHECK(maintenance::lost_link(running, {.counts = down}));
    CHECK_FALSE(maintenance::lost_link(down, {.counts = down}));
    CHECK(maintenance::lost_link(running, {}));
    CHECK_FALSE(maintenance::lost_link(running, {.lists_stopped_shovels = true}));
    CHECK(maintenance::lost_link(running, {.lists_stopped_shovels = true, .problem = "timed out"}));
    auto const is_missed = [&](maintenance::LinkOwner owner) {
        return maintenance::lost_link({{shovel, {.running = 1, .owner = owner}}}, {.lists_stopped_shovels = true})
            .has_value();
    };
    CHECK(is_missed(maintenance::LinkOwner::static_shovel));
    CHECK_FALSE(is_missed(maintenance::LinkOwner::upstream));
}

TEST_CASE("connections are chosen by address or name, and must meet every condition")
{
    std::vector const clients{client_of("h:1", "worker", "q"), client_of("h:12", "worker", "r")};
    CHECK(flow::chosen_clients(clients, {.names = {"h:1"}}).size() == 1);
    CHECK(flow::chosen_clients(clients, {.names = {"worker"}}).size() == 2);
    CHECK(flow::chosen_clients(clients, {.names = {"worker"}, .queue = flow::QueueKey("/", "r")}).size() == 1);
    CHECK_THROWS_WITH(flow::chosen_clients(clients, {.names = {"h:1", "h"}}), R"(no connection "h")");
}
