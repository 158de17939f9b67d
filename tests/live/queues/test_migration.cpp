#include "base/file.hpp"
#include "messaging/envelope_value.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/live_queue.hpp"
#include "support/own_cluster.hpp"
#include "support/running_rmqha.hpp"
#include "support/temporary_folder.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <csignal>
#include <optional>
#include <set>
#include <sstream>

using namespace rmqha;
using namespace std::chrono_literals;
using nlohmann::json;

namespace {

constexpr int k_queues = 50;
constexpr int k_waiting = 150'000;
constexpr int k_live = 50'000; ///< published while the queues migrate

/// A message a line: the queue, which is the routing key too, and the message's own number.
std::string lines_of(int first, int count)
{
    std::string lines;
    for (int i = first; i < first + count; ++i) {
        lines += fmt::format("q{} {}\n", i % k_queues, i);
    }
    return lines;
}

/// Mirrored queues, each bound to the exchange `events`.
void set_up_old(test::LiveCluster& cluster)
{
    auto const make = [&](std::string const& method, std::string const& path, json const& body) {
        REQUIRE(cluster.manage(1, method, path, body.dump()).status == 201);
    };
    make("PUT", "/api/policies/%2F/ha",
         {{"pattern", "^q"},
          {"apply-to", "queues"},
          {"definition", {{"ha-mode", "all"}, {"ha-sync-mode", "automatic"}}}});
    make("PUT", "/api/exchanges/%2F/events", {{"type", "direct"}});
    for (int i = 0; i < k_queues; ++i) {
        auto const name = fmt::format("q{}", i);
        make("PUT", "/api/queues/%2F/" + name, {{"durable", true}});
        make("POST", "/api/bindings/%2F/e/events/q/" + name, {{"routing_key", name}});
    }
}

/// Where the quorum queues will be.
struct Place {
    std::string context;
    std::string vhost;
    std::vector<std::string> way; ///< the options of `queue migrate` that lead there
};

/// Nothing if the node is too busy to answer.
std::optional<int> messages_in(test::LiveCluster& cluster, std::string const& vhost)
{
    auto const listed = cluster.manage(1, "GET", "/api/queues");
    if (listed.status != 200) {
        return std::nullopt;
    }
    int messages = 0;
    for (auto const& queue : json::parse(listed.body)) {
        messages += queue.at("vhost") == vhost ? queue.value("messages", 0) : 0;
    }
    return messages;
}

/// Under load, while a node is killed once and rmqha twice.
void migrate_in_use(test::OwnCluster const& old_own, Place const& place)
{
    constexpr std::size_t k_window = 1000; ///< what may arrive twice after a failure, as `queue move` says
    test::LiveCluster old_cluster(old_own.name());
    test::LiveCluster new_cluster(place.context);
    auto const moved = [&] { return messages_in(new_cluster, place.vhost); };
    set_up_old(old_cluster);
    test::TemporaryFolder const folder;
    base::write_file(folder / "waiting", lines_of(0, k_waiting), 0600);
    base::write_file(folder / "live", lines_of(k_waiting, k_live), 0600);
    auto const publish = [&](std::string const& file) {
        return std::vector<std::string>{"--context",   old_own.name(),   "publish",
                                        "-e",          "events",         "-r",
                                        "{1}",         "--lines",        "-f",
                                        folder / file, "--content-type", "text/csv",
                                        "--header",    "tenant=shop",    "--correlation-id",
                                        "order"};
    };
    REQUIRE(test::run_rmqha(publish("waiting")).status == 0);

    std::vector<std::string> migrate{"--context", old_own.name(),     "queue",    "migrate", "--all",
                                     "--yes",     "--delivery-limit", "unlimited"};
    migrate.insert(migrate.end(), place.way.begin(), place.way.end());
    auto prepare = migrate;
    prepare.emplace_back("--prepare");
    auto const prepared = test::run_rmqha(prepare);
    INFO(prepared.output << prepared.errors);
    REQUIRE(prepared.status == 0);

    auto slow = publish("live");
    slow.insert(slow.end(), {"--rate", "500"});
    test::TemporaryFolder const publishing_folder;
    test::RunningRmqha publishing(slow, publishing_folder.path());
    test::TemporaryFolder const consuming_folder;
    test::RunningRmqha consuming({"--context", place.context, "--vhost", place.vhost, "consume", "q0"},
                                 consuming_folder.path());
    for (int const enough : {20'000, 80'000}) {
        test::TemporaryFolder const moving_folder;
        test::RunningRmqha moving(migrate, moving_folder.path());
        CHECK(test::wait_until(5min, [&] { return moved() > enough; }));
        if (enough == 20'000) {
            old_cluster.kill(3);
            CHECK(test::wait_until(5min, [&] { return moved() > enough + 20'000; }));
        }
        moving.signal(SIGKILL);
        INFO(moving.errors());
        CHECK(moving.wait(1min) == 128 + SIGKILL);
    }
    CHECK(publishing.wait(10min) == 0);
    migrate.emplace_back("--resume");
    auto const rest = test::run_rmqha(migrate);
    INFO(rest.output << rest.errors);
    CHECK(rest.status == 0);
    CHECK(test::wait_until(1min, [&] { return messages_in(old_cluster, "/") == 0; }));
    consuming.signal(SIGTERM);
    CHECK(consuming.wait(1min).has_value());

    std::multiset<std::string> arrived;
    std::istringstream consumed(base::read_file(consuming_folder / "out").value());
    for (std::string line; std::getline(consumed, line);) {
        arrived.insert(line);
    }
    for (int i = 0; i < k_queues; ++i) {
        for (auto const& message : test::take_all(new_cluster, fmt::format("q{}", i), place.vhost)) {
            CHECK(message.properties.content_type == "text/csv");
            CHECK(message.properties.correlation_id == "order");
            CHECK(messaging::json_of(message.properties.headers).value("tenant", "") == "shop");
            CHECK(message.body.starts_with(fmt::format("q{} ", i)));
            arrived.insert(message.body);
        }
    }
    std::set<std::string> const different(arrived.begin(), arrived.end());
    CHECK(different.size() == k_waiting + k_live);
    CHECK(arrived.size() <= different.size() + 4 * k_window);
}

} // namespace

TEST_CASE("mirrored queues in use become quorum queues of a new cluster, and no message is lost", "[.migration]")
{
    test::OwnCluster const old_own(test::server_of("3.10"), {"--nodes", "3"});
    test::OwnCluster const new_own(test::server_of("4.3"), {"--nodes", "3"});
    migrate_in_use(old_own, {new_own.name(), "/", {"--to-context", new_own.name()}});
}

TEST_CASE("mirrored queues in use become quorum queues of another vhost, and no message is lost", "[.migration]")
{
    test::OwnCluster const own(test::server_of("3.10"), {"--nodes", "3"});
    test::LiveCluster cluster(own.name());
    // A cluster that has just started may answer 500.
    REQUIRE(
        test::wait_until(2min, [&] { return cluster.manage(1, "PUT", "/api/vhosts/new", "{}").status / 100 == 2; }));
    std::string const permission = R"({"configure": ".*", "write": ".*", "read": ".*"})";
    REQUIRE(cluster.manage(1, "PUT", "/api/permissions/new/rmqha", permission).status / 100 == 2);
    migrate_in_use(own, {own.name(), "new", {"--to-vhost", "new"}});
}
