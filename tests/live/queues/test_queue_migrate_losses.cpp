// Ways to lose messages in a migration. The witness is the management API, which reads queues by itself.
#include "live/queues/migration_scene.hpp"

#include "amqp/channel.hpp"
#include "support/catch.hpp"
#include "support/live_connector.hpp"
#include "support/running_rmqha.hpp"

#include <csignal>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using nlohmann::json;
using test::classic_queue;
using test::k_no_limit;

namespace {

/// The queue "jobs", bound to the topic exchange "work".
struct Application : test::Migration {
    explicit Application(json arguments = json::object())
    {
        make("PUT", "exchanges", "work", {{"type", "topic"}});
        bound_queue("jobs", "work", "job.#", std::move(arguments));
    }

    void make(std::string const& method, std::string const& kind, std::string const& rest, json const& body)
    {
        auto const answer = cluster.manage(1, method, "/api/" + kind + "/" + from.name() + "/" + rest, body.dump());
        INFO(answer.body);
        REQUIRE(answer.status / 100 == 2);
    }
    void bound_queue(std::string const& name, std::string const& exchange, std::string const& key,
                     json arguments = json::object())
    {
        auto const queue = classic_queue(std::move(arguments));
        REQUIRE(declare(from.name(), name, queue) == 201);
        make("POST", "bindings", "e/" + exchange + "/q/" + name, {{"routing_key", key}});
    }
    void set_policy(std::string const& name, std::string const& pattern, int priority, json const& definition)
    {
        make("PUT", "policies", name, {{"pattern", pattern}, {"priority", priority}, {"definition", definition}});
    }
    void send(std::string const& key, int count) const
    {
        REQUIRE(rmqha({"publish", "-e", "work", "-r", key, "--lines", "-f", numbered_lines(count)}).status == 0);
    }
    bool routes(std::string const& vhost, std::string const& exchange, json const& headers)
    {
        json const message{{"routing_key", "other"},
                           {"payload", "x"},
                           {"payload_encoding", "string"},
                           {"properties", {{"headers", headers}}}};
        auto const answer =
            cluster.manage(1, "POST", "/api/exchanges/" + vhost + "/" + exchange + "/publish", message.dump());
        return answer.status == 200 && json::parse(answer.body).at("routed") == true;
    }
    /// Takes all messages out of the queue, if there is one, and adds their bodies.
    void collect(std::string const& vhost, std::string const& name, std::set<std::string>& bodies)
    {
        auto const path = "/api/queues/" + vhost + "/" + name + "/get";
        for (bool has_more = true; has_more;) { // from RabbitMQ 4.3.8 on, a request takes at most 1,000
            auto const answer =
                cluster.manage(1, "POST", path, R"({"count":1000,"ackmode":"ack_requeue_false","encoding":"auto"})");
            auto const messages = answer.status == 200 ? json::parse(answer.body) : json::array();
            for (auto const& message : messages) {
                bodies.insert(message.at("payload").get<std::string>());
            }
            has_more = messages.size() == 1000;
        }
    }
    std::size_t count(std::string const& vhost, std::vector<std::string> const& queues)
    {
        std::set<std::string> bodies;
        for (auto const& name : queues) {
            collect(vhost, name, bodies);
        }
        return bodies.size();
    }
    base::Finished migrate_in_place() const
    {
        return rmqha({"queue", "migrate", "jobs", k_no_limit, "--in-place", "--accept", "declare", "--yes"});
    }
    base::Finished migrate_all() const
    {
        return rmqha({"queue", "migrate", "--all", k_no_limit, "--to-vhost", to.name(), "--yes"});
    }
};

} // namespace

TEST_CASE("messages that expire while their queue is replaced are dead-lettered with their routing key", "[live][once]")
{
    constexpr int k_messages = 600;
    Application app(json{{"x-dead-letter-exchange", "amq.topic"}});
    app.bound_queue("due", "amq.topic", "job.late");
    test::RunningRmqha publishing(app.words({"publish", "-e", "work", "-r", "job.late", "--expiration", "100ms",
                                             "--rate", "100", "--lines", "-f", app.numbered_lines(k_messages)}),
                                  app.folder.path());
    std::set<std::string> arrived;
    auto const have_arrived = [&](std::size_t count) {
        return test::wait_until(1min, [&] {
            app.collect(app.from.name(), "due", arrived);
            return arrived.size() >= count;
        });
    };
    REQUIRE(have_arrived(1));
    auto const migrated = app.migrate_in_place();
    INFO(migrated.errors);
    CHECK(migrated.status == 0);
    CHECK(publishing.wait(5min) == 0);
    CHECK(have_arrived(k_messages));
}

TEST_CASE("a policy's length limit drops nothing from the spare queue", "[live][once]")
{
    Application app(json{{"x-overflow", "reject-publish"}});
    app.send("job", 150);
    app.set_policy("cap", "^jobs", 0, {{"max-length", 100}});
    auto const migrated = app.migrate_in_place();
    INFO(migrated.errors);
    CHECK(migrated.status == 3);
    CHECK_THAT(migrated.errors, Contains("is full"));
    std::set<std::string> bodies;
    app.collect(app.from.name(), "jobs", bodies); // as its consumers would
    CHECK(app.migrate_in_place().status == 0);
    app.collect(app.from.name(), "jobs", bodies);
    CHECK(bodies.size() == 150);
    CHECK(json::parse(app.cluster.manage(1, "GET", "/api/policies/" + app.from.name()).body).size() ==
          2); // with the one for the delivery limit
}

TEST_CASE("a queue whose worker still holds messages is neither replaced nor called moved", "[live][once]")
{
    Application app;
    app.send("job", 30);
    base::SystemClock clock;
    base::Stop stop;
    auto connector = test::make_live_connector(app.cluster, clock, stop, {.vhost = app.from.name()});
    auto const worker = connector.connect(clock.now() + 1min);
    worker.channel->get("jobs");
    worker.channel->declare_queue({.name = "jobs", .passive = true}, clock.now() + 1min); // answered after it

    auto const replaced = app.migrate_in_place();
    CHECK(replaced.status == 1);
    CHECK_THAT(replaced.errors,
               Contains("has 1 unacknowledged message") && Contains(app.cluster.credentials().user + "@"));
    auto const moved = app.migrate_all();
    CHECK(moved.status == 3);
    CHECK_THAT(moved.errors, Contains("still has 1 unacknowledged message") && !Contains("delete the classic queues"));
    worker.channel->close(clock.now() + 1min);
    CHECK(app.migrate_all().status == 0);
    CHECK(app.count(app.to.name(), {"jobs"}) == 30);
}

TEST_CASE("limits, routes and bindings are the same in the vhost that queues migrate to", "[live][main]")
{
    Application app;
    app.set_policy("lazy", "^jobs$", 5, {{"queue-mode", "lazy"}}); // does not apply to a quorum queue
    app.set_policy("cap", "^(jobs|log)$", 0, {{"max-length", 10}});
    app.set_policy("rest", "^work$", 0, {{"alternate-exchange", "amq.fanout"}});
    app.bound_queue("log", "amq.fanout", "", {{"x-dead-letter-exchange", "amq.headers"}});
    REQUIRE(app.declare(app.from.name(), "dead", classic_queue({{"x-queue-type", "quorum"}})) == 201);
    base::SystemClock clock;
    base::Stop stop;
    auto connector = test::make_live_connector(app.cluster, clock, stop, {.vhost = app.from.name(), .nodes = {1}});
    connector.connect(clock.now() + 1min)
        .channel->bind_queue({.source = "amq.headers", .destination = "dead", .arguments = {{"tenant", {}}}},
                             clock.now() + 1min);
    app.send("job", 50);

    auto const alone = app.rmqha({"queue", "migrate", "jobs", k_no_limit, "--to-vhost", app.to.name(), "--yes"});
    CHECK(alone.status == 1);
    CHECK_THAT(alone.errors, Contains("no longer reach queue \"log\""));
    auto const migrated = app.migrate_all();
    INFO(migrated.errors);
    REQUIRE(migrated.status == 0);
    CHECK(app.count(app.to.name(), {"jobs"}) == 50);
    CHECK(app.routes(app.to.name(), "work", json::object()));
    CHECK(app.routes(app.to.name(), "amq.headers", {{"tenant", "any"}}));
}

TEST_CASE("a publisher that never stops does not keep other queues from being moved", "[live][once]")
{
    Application app;
    app.bound_queue("later", "work", "later");
    app.send("later", 500);
    test::RunningRmqha publishing(
        app.words({"publish", "-e", "work", "-r", "job", "--rate", "50", "--repeat", "100000", "tick"}),
        app.folder.path());
    REQUIRE(test::wait_until(1min, [&] { return app.count(app.from.name(), {"jobs"}) > 0; }));
    auto const migrated =
        app.rmqha({"queue", "migrate", "--all", k_no_limit, "--to-vhost", app.to.name(), "--yes", "--deadline", "1m"});
    INFO(migrated.errors);
    CHECK_THAT(migrated.output, Contains("later: messages moved"));
    CHECK(app.count(app.to.name(), {"later"}) == 500);
    CHECK_FALSE(publishing.status());
}
