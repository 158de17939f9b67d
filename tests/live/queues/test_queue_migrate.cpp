#include "live/queues/migration_scene.hpp"

#include "amqp/failure.hpp"
#include "base/file.hpp"
#include "messaging/envelope_value.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/live_connector.hpp"
#include "support/live_queue.hpp"
#include "support/own_cluster.hpp"
#include "support/running_rmqha.hpp"
#include "support/temporary_folder.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <csignal>
#include <functional>
#include <map>
#include <set>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using nlohmann::json;
using test::classic_queue;
using test::k_no_limit;
using test::Migration;

TEST_CASE("a classic queue is replaced in place under a publisher, and no message is lost", "[live][main]")
{
    constexpr int k_messages = 12'000;
    Migration migration;
    auto const& vhost = migration.from.name();
    auto& cluster = migration.cluster;
    REQUIRE(migration.declare(vhost, "jobs", classic_queue({{"x-max-length", 100'000}})) == 201);
    REQUIRE(cluster.manage(1, "PUT", "/api/exchanges/" + vhost + "/events", R"({"type":"topic"})").status == 201);
    REQUIRE(
        cluster.manage(1, "POST", "/api/bindings/" + vhost + "/e/events/q/jobs", R"({"routing_key":"a.#"})").status ==
        201);
    test::RunningRmqha publishing(migration.words({"publish", "-e", "events", "-r", "a.b", "--rate", "1500", "--lines",
                                                   "-f", migration.numbered_lines(k_messages)}),
                                  migration.folder.path());
    REQUIRE(test::wait_until(3min, [&] { return migration.queue(vhost, "jobs").value("messages", 0) > 0; }));

    auto const migrated = migration.rmqha(
        {"queue", "migrate", "jobs", k_no_limit, "--in-place", "--accept", "declare", "--verify", "--yes"});
    INFO(migrated.output << migrated.errors);
    CHECK(migrated.status == 0);
    CHECK_THAT(migrated.errors, Contains("verified") && !Contains("be verified"));
    CHECK(publishing.wait(5min) == 0); // every message was routed and confirmed
    auto const arguments = migration.queue(vhost, "jobs").at("arguments");
    CHECK(arguments.at("x-queue-type") == "quorum");
    CHECK(arguments.at("x-max-length") == 100'000);
    CHECK(arguments.value("x-delivery-limit", -1) == -1); // from RabbitMQ 3.12 on, a policy lifts the limit
    CHECK(migration.queue(vhost, "jobs.rmqha").is_null());

    CHECK(migration.different_lines("jobs") == k_messages);
}

TEST_CASE("a replacement in place is rolled back after the classic queue was deleted", "[live]")
{
    constexpr int k_messages = 30'000;
    Migration migration;
    auto const& vhost = migration.from.name();
    auto& cluster = migration.cluster;
    REQUIRE(migration.declare(vhost, "jobs", classic_queue({{"x-max-priority", 5}})) == 201);
    REQUIRE(cluster.manage(1, "POST", "/api/bindings/" + vhost + "/e/amq.topic/q/jobs", R"({"routing_key":"a.#"})")
                .status == 201);
    auto const bindings = [&] { return cluster.manage(1, "GET", "/api/queues/" + vhost + "/jobs/bindings").body; };
    auto const before = bindings();
    REQUIRE(migration
                .rmqha({"publish", "-e", "amq.topic", "-r", "a", "--lines", "-f", migration.numbered_lines(k_messages)})
                .status == 0);
    {
        test::RunningRmqha migrating(migration.words({"queue", "migrate", "jobs", k_no_limit, "--in-place", "--accept",
                                                      "declare", "--accept", "x-max-priority", "--yes"}),
                                     migration.folder.path());
        REQUIRE(test::wait_until(3min, [&] { // while it is declared, perhaps
            auto const found = migration.queue(vhost, "jobs");
            return (found.is_object() && found.value("type", "") == "quorum") || migrating.status();
        }));
        migrating.signal(SIGKILL);
        REQUIRE(migrating.wait(1min) == 128 + SIGKILL); // it was not done
    }
    auto const back = migration.rmqha({"queue", "migrate", "jobs", "--in-place", "--rollback", "--yes"});
    INFO(back.output << back.errors);
    REQUIRE(back.status == 0);
    CHECK(migration.queue(vhost, "jobs.rmqha").is_null());
    CHECK(migration.queue(vhost, "jobs").at("type") == "classic");
    CHECK(bindings() == before);
    CHECK(migration.declare(vhost, "jobs", classic_queue({{"x-max-priority", 5}})) == 204); // as its clients do it
    CHECK(migration.different_lines("jobs") == k_messages);
}

TEST_CASE("a replacement in place is rolled back after each of its steps", "[live][once]")
{
    constexpr int k_messages = 100;
    Migration migration;
    auto const& vhost = migration.from.name();
    auto const manage = [&](std::string const& method, std::string const& path, std::string const& body = {}) {
        REQUIRE(migration.cluster.manage(1, method, path, body).status / 100 == 2);
    };
    auto const binding = [&](std::string const& queue) {
        return "/api/bindings/" + vhost + "/e/amq.fanout/q/" + queue;
    };
    auto const declare = [&](std::string const& queue, json const& arguments) {
        REQUIRE(migration.declare(vhost, queue, {{"durable", true}, {"arguments", arguments}}) == 201);
    };
    auto const move = [&](std::string const& from, std::string const& to, int count) {
        REQUIRE(migration.rmqha({"queue", "move", from, to, "--count", std::to_string(count)}).status == 0);
    };
    json const quorum{{"x-queue-type", "quorum"}};
    json const spare{{"x-queue-type", "quorum"},
                     {"x-rmqha-arguments", quorum.dump()},
                     {"x-rmqha-classic", R"({"x-queue-type":"classic"})"}};
    std::vector<std::function<void()>> const steps{[&] { declare("jobs.rmqha", spare); },
                                                   [&] { manage("POST", binding("jobs.rmqha"), "{}"); },
                                                   [&] { manage("DELETE", binding("jobs") + "/~"); },
                                                   [&] { move("jobs", "jobs.rmqha", k_messages / 2); },
                                                   [&] { move("jobs", "jobs.rmqha", k_messages / 2); },
                                                   [&] { manage("DELETE", "/api/queues/" + vhost + "/jobs"); },
                                                   [&] { declare("jobs", quorum); },
                                                   [&] { manage("POST", binding("jobs"), "{}"); },
                                                   [&] { manage("DELETE", binding("jobs.rmqha") + "/~"); },
                                                   [&] { move("jobs.rmqha", "jobs", k_messages / 2); },
                                                   [&] { move("jobs.rmqha", "jobs", k_messages / 2); }};
    declare("jobs", json::object());
    manage("POST", binding("jobs"), "{}");
    auto const lines = migration.numbered_lines(k_messages);
    for (std::size_t taken = 1; taken <= steps.size(); ++taken) {
        REQUIRE(migration.rmqha({"publish", "-e", "amq.fanout", "--lines", "-f", lines}).status == 0);
        std::for_each_n(steps.begin(), taken, [](auto const& step) { step(); });
        auto const back = migration.rmqha({"queue", "migrate", "jobs", "--in-place", "--rollback", "--yes"});
        CAPTURE(taken, back.output, back.errors);
        REQUIRE(back.status == 0);
        CHECK(migration.queue(vhost, "jobs.rmqha").is_null());
        CHECK(migration.queue(vhost, "jobs").at("type") == "classic");
        auto const bodies = test::bodies_of(test::take_all(migration.cluster, "jobs", vhost));
        CHECK(std::set(bodies.begin(), bodies.end()).size() == k_messages);
    }
}

TEST_CASE("a publisher to the default exchange learns of every message that a replacement in place misses", "[live]")
{
    constexpr int k_messages = 3000;
    Migration migration;
    auto const& vhost = migration.from.name();
    REQUIRE(migration.declare(vhost, "jobs", classic_queue()) == 201);
    test::RunningRmqha publishing(
        migration.words({"publish", "-r", "jobs", "--rate", "200", "--lines", "-f",
                         migration.numbered_lines(k_messages), "--failed", migration.folder / "failed"}),
        migration.folder.path());
    REQUIRE(test::wait_until(3min, [&] { return migration.queue(vhost, "jobs").value("messages", 0) > 0; }));
    base::Finished migrated;
    test::wait_until(3min, [&] { // it gives up while the queue is never empty
        migrated = migration.rmqha({"queue", "migrate", "jobs", k_no_limit, "--in-place", "--accept", "declare",
                                    "--accept", "default-exchange", "--yes"});
        return migrated.status != 69;
    });
    INFO(migrated.output << migrated.errors);
    REQUIRE(migrated.status == 0);
    REQUIRE(publishing.wait(5min));
    INFO(publishing.errors());
    if (!base::read_file(migration.folder / "failed").value_or("").empty()) {
        REQUIRE(migration.rmqha({"publish", "--ndjson", "-f", migration.folder / "failed"}).status == 0);
    }
    CHECK(migration.different_lines("jobs") == k_messages);
}

TEST_CASE("a plan objects to declares exactly when the broker refuses one of their forms afterwards", "[live]")
{
    Migration migration;
    auto const& vhost = migration.from.name();
    auto& cluster = migration.cluster;
    auto const relax = [&](bool on) {
        for (int node = 1; node <= static_cast<int>(cluster.nodes().size()); ++node) {
            cluster.tool(node,
                         {"rabbitmqctl", "eval",
                          fmt::format("application:set_env(rabbit, quorum_relaxed_checks_on_redeclaration, {}).", on)});
        }
    };
    auto const compare = [&](std::string const& queue, std::vector<std::string> options) {
        REQUIRE(migration.declare(vhost, queue, classic_queue({{"x-queue-type", "classic"}})) == 201);
        options.insert(options.begin(),
                       {"queue", "migrate", queue, "--in-place", "--delivery-limit=9", "--accept", "default-exchange"});
        auto plan = options;
        plan.emplace_back("--plan");
        auto const planned = migration.rmqha(plan);
        options.insert(options.end(), {"--accept", "declare", "--yes"});
        REQUIRE(migration.rmqha(options).status == 0);
        bool const accepted = migration.declare(vhost, queue, classic_queue()) == 204 &&
                              migration.declare(vhost, queue, classic_queue({{"x-queue-type", "classic"}})) == 204;
        CAPTURE(queue, planned.output);
        CHECK((planned.status == 0) == accepted);
    };
    compare("strict", {});
    relax(true);
    compare("relaxed", {"--relaxed"});
    for (std::string const type : {"classic", "quorum"}) {
        cluster.manage(1, "PUT", "/api/vhosts/" + vhost, json{{"default_queue_type", type}}.dump());
        compare(type + "-by-default", {"--relaxed"});
    }
    relax(false);
}

TEST_CASE("a replacement in place that was killed while the queue had no bindings is resumed", "[live][once]")
{
    constexpr int k_messages = 20'000;
    Migration migration;
    auto const& vhost = migration.from.name();
    auto const path = "/api/bindings/" + vhost + "/e/amq.fanout/q/jobs";
    REQUIRE(migration.declare(vhost, "jobs", classic_queue()) == 201);
    REQUIRE(migration.cluster.manage(1, "POST", path, "{}").status == 201);
    REQUIRE(migration.rmqha({"publish", "-r", "jobs", "--lines", "-f", migration.numbered_lines(k_messages)}).status ==
            0);
    std::vector<std::string> const start{
        "queue", "migrate", "jobs", k_no_limit, "--in-place", "--accept", "declare,default-exchange", "--yes"};
    auto resume = start;
    resume.emplace_back("--resume");
    CHECK_THAT(migration.rmqha(resume).errors, Contains("no interrupted run"));
    {
        test::RunningRmqha migrating(migration.words(start), migration.folder.path());
        REQUIRE(test::wait_until(3min, [&] { return migration.cluster.manage(1, "GET", path).body == "[]"; }));
        migrating.signal(SIGSTOP);
        CHECK_THAT(migration.rmqha({"queue", "migrate", "jobs", "--in-place", "--rollback", "--yes"}).errors,
                   Contains("another rmqha command"));
        migrating.signal(SIGKILL);
        REQUIRE(migrating.wait(1min) == 128 + SIGKILL);
    }
    auto const resumed = migration.rmqha(resume);
    INFO(resumed.output << resumed.errors);
    REQUIRE(resumed.status == 0);
    CHECK(migration.queue(vhost, "jobs").at("type") == "quorum");
    CHECK(migration.different_lines("jobs") == k_messages);
    CHECK_THAT(migration.rmqha(resume).errors, Contains("no interrupted run"));
}

TEST_CASE("every classic queue that a plan calls ready becomes a quorum queue in another vhost, and comes back",
          "[live][main]")
{
    Migration migration;
    auto const& from = migration.from.name();
    auto const& to = migration.to.name();
    std::map<std::string, json> queues{{"plain", json::object()},
                                       {"lazy", {{"x-queue-mode", "lazy"}}},
                                       {"limits", {{"x-max-length", 10}, {"x-message-ttl", 3'600'000}}},
                                       {"dlx", {{"x-overflow", "reject-publish-dlx"}, {"x-max-length", 10}}},
                                       {"priority", {{"x-max-priority", 5}}}};
    if (migration.cluster.version().starts_with("3.8.")) { // whose quorum queues have neither
        queues["limits"].erase("x-message-ttl");
        queues["dlx"].erase("x-overflow");
    }
    for (auto const& [name, arguments] : queues) {
        REQUIRE(migration.declare(from, name, classic_queue(arguments)) == 201);
        REQUIRE(migration.rmqha({"publish", "-r", name, "--repeat", "5", name}).status == 0);
    }
    auto const plan = json::parse(migration.rmqha({"queue", "migrate", "--all", "--plan", "--format", "json"}).output);
    CHECK(plan.at("queues").size() == queues.size());
    CHECK_FALSE(plan.at("ready").get<bool>());

    CHECK_THAT(
        migration.rmqha({"queue", "migrate", "plain", k_no_limit, "--in-place", "--accept", "declare", "--yes"}).errors,
        Contains("through the default exchange"));
    std::vector<std::string> const migrate{"queue", "migrate",  "--all",          k_no_limit, "--to-vhost", to,
                                           "--yes", "--accept", "x-max-priority", "--accept", "x-overflow"};
    auto const migrated = migration.rmqha(migrate);
    INFO(migrated.output << migrated.errors);
    REQUIRE(migrated.status == 0);
    for (auto const& [name, arguments] : queues) {
        CHECK(migration.queue(to, name).at("arguments").at("x-queue-type") == "quorum");
    }
    auto const read =
        test::run_rmqha({"--context", migration.cluster.name(), "--vhost", to, "consume", "lazy", "--peek"});
    CHECK(read.output == "lazy\nlazy\nlazy\nlazy\nlazy\n");

    auto back = migrate;
    back.emplace_back("--rollback");
    REQUIRE(migration.rmqha(back).status == 0);
    CHECK(migration.rmqha({"consume", "limits", "-c", "5", "--idle-timeout", "1m"}).output ==
          "limits\nlimits\nlimits\nlimits\nlimits\n");
}

TEST_CASE("a queue migrates to another cluster with its messages, exchanges and bindings", "[own][once]")
{
    test::LiveCluster cluster;
    test::OwnCluster const other(cluster.server());
    test::TemporaryVhost const vhost(cluster);
    auto const rmqha = [&](std::string const& context, std::vector<std::string> arguments) {
        arguments.insert(arguments.begin(), {"--context", context});
        return test::run_rmqha(arguments);
    };
    auto const manage = [&](std::string const& method, std::string const& path, json const& body) {
        auto const status = cluster.manage(1, method, path, body.dump()).status;
        CHECK(status == 201);
    };
    manage("PUT", "/api/queues/" + vhost.name() + "/jobs", classic_queue());
    manage("PUT", "/api/exchanges/" + vhost.name() + "/events", {{"type", "topic"}});
    manage("POST", "/api/bindings/" + vhost.name() + "/e/events/q/jobs", {{"routing_key", "a.#"}});
    manage("PUT", "/api/exchanges/" + vhost.name() + "/front", {{"type", "fanout"}});
    manage("POST", "/api/bindings/" + vhost.name() + "/e/front/e/events", {{"routing_key", ""}});
    manage("POST", "/api/bindings/" + vhost.name() + "/e/events/e/front", {{"routing_key", "circle"}});
    REQUIRE(rmqha(cluster.name(), {"--vhost", vhost.name(), "publish", "-e", "events", "-r", "a.b", "old"}).status ==
            0);

    auto const migrated = rmqha(cluster.name(), {"--vhost", vhost.name(), "queue", "migrate", "jobs", k_no_limit,
                                                 "--to-context", other.name(), "--to-vhost", "/", "--yes"});
    INFO(migrated.output << migrated.errors);
    REQUIRE(migrated.status == 0);
    CHECK(rmqha(other.name(), {"publish", "-e", "front", "-r", "a.c", "new"}).status == 0);
    CHECK(rmqha(other.name(), {"consume", "jobs", "-c", "2", "--idle-timeout", "1m"}).output == "old\nnew\n");
}

TEST_CASE("what a plan says of queues is what the broker answers when they are declared as quorum queues", "[live]")
{
    Migration migration;
    auto const& vhost = migration.from.name();
    std::map<std::string, json> const queues{{"auto-delete", {{"durable", true}, {"auto_delete", true}}},
                                             {"transient", {{"durable", false}}}};
    for (auto const& [name, queue] : queues) {
        REQUIRE(migration.declare(vhost, name, queue) == 201);
        auto quorum = queue;
        quorum["arguments"] = {{"x-queue-type", "quorum"}};
        CHECK(migration.declare(migration.to.name(), name, quorum) == 400);
        auto const plan = migration.rmqha({"queue", "migrate", name, "--plan", "--format", "json"});
        CHECK(plan.status == 1);
        auto const verdict = json::parse(plan.output).at("queues").at(0);
        CHECK(verdict.at("verdict") == "stays-classic");
        CHECK(verdict.at("reasons").at(0).at("key") == name);
    }
}

TEST_CASE("a queue with any argument is migrated, or stays classic because the broker refuses it", "[live]")
{
    Migration migration;
    json const arguments{{"x-max-priority", 5},
                         {"x-queue-mode", "lazy"},
                         {"x-queue-version", 2},
                         {"x-queue-master-locator", "min-masters"},
                         {"x-overflow", "reject-publish-dlx"},
                         {"x-message-ttl", 3'600'000},
                         {"x-expires", 3'600'000},
                         {"x-max-length", 10},
                         {"x-max-length-bytes", 1000},
                         {"x-single-active-consumer", true},
                         {"x-dead-letter-exchange", "amq.fanout"},
                         {"x-unknown", "text"}};
    std::set<std::string> const left_out{"x-max-priority", "x-queue-mode", "x-queue-version", "x-queue-master-locator"};
    for (auto const& argument : arguments.items()) {
        auto const& key = argument.key();
        CAPTURE(key);
        auto queue = classic_queue({{key, argument.value()}});
        if (migration.declare(migration.from.name(), key, queue) != 201) {
            CHECK(key == "x-queue-master-locator"); // RabbitMQ 4.3 has no such classic queues either
            continue;
        }
        queue["arguments"]["x-queue-type"] = "quorum";
        if (key == "x-overflow") { // what it becomes
            queue["arguments"][key] = "reject-publish";
        }
        bool const accepted = migration.declare(migration.to.name(), "by-hand-" + key, queue) == 201;
        auto const migrated = migration.rmqha(
            {"queue", "migrate", key, k_no_limit, "--to-vhost", migration.to.name(), "--accept", key, "--yes"});
        INFO(migrated.errors);
        CHECK(migrated.status == 0);
        if (accepted || left_out.contains(key)) {
            CHECK(migration.queue(migration.to.name(), key).at("arguments").contains(key) != left_out.contains(key));
        } else {
            CHECK_THAT(migrated.errors, Contains("stays a classic queue"));
        }
    }
}

TEST_CASE("exclusive and server-named queues stay classic, as the broker refuses such quorum queues", "[live]")
{
    Migration migration;
    base::SystemClock clock;
    base::Stop stop;
    auto const deadline = clock.now() + 3min;
    for (auto queue : {amqp::QueueSpec{.name = "mine", .exclusive = true}, amqp::QueueSpec{}}) {
        auto here = test::make_live_connector(migration.cluster, clock, stop, {.vhost = migration.from.name()});
        auto const owner = here.connect(deadline);
        auto const name = owner.channel->declare_queue(queue, deadline).name;
        json verdict;
        REQUIRE(test::wait_until(1min, [&] { // the node that is asked may not know the queue yet
            verdict = json::parse(migration.rmqha({"queue", "migrate", name, "--plan", "--format", "json"}).output,
                                  nullptr, false);
            return verdict.contains("queues");
        }));
        CHECK(verdict.at("queues").at(0).at("verdict") == "stays-classic");
        if (queue.name.empty() && migration.cluster.version().starts_with("3.8.")) {
            continue; // it names quorum queues, too; but no client can declare that name again
        }
        auto there = test::make_live_connector(migration.cluster, clock, stop, {.vhost = migration.to.name()});
        queue.arguments = messaging::table_of({{"x-queue-type", "quorum"}}, "arguments");
        CHECK_THROWS_AS(there.connect(deadline).channel->declare_queue(queue, deadline), amqp::Failure);
    }
}
