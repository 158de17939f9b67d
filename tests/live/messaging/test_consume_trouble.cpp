#include "base/fd.hpp"
#include "base/file.hpp"
#include "messaging/consumer.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/live_connector.hpp"
#include "support/live_queue.hpp"
#include "support/running_rmqha.hpp"
#include "support/skip.hpp"
#include "support/temporary_folder.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <fstream>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

using Words = std::vector<std::string>;

struct Scene {
    test::LiveCluster cluster;
    test::TemporaryQueue queue{cluster, "trouble"};
    test::TemporaryFolder folder;

    base::Finished rmqha(Words arguments) const
    {
        arguments.insert(arguments.begin(), {"--context", cluster.name()});
        return test::run_rmqha(arguments);
    }
    /// The queue's node, or its leader, is the one asked.
    void declare(int node, std::string const& type)
    {
        auto const made = cluster.manage(node, "PUT", "/api/queues/%2F/" + queue.name(),
                                         R"({"durable":true,"arguments":{"x-queue-type":")" + type + "\"}}");
        REQUIRE(made.status == 201);
    }
    void publish(std::string const& body) const { CHECK(rmqha({"publish", "-r", queue.name(), body}).status == 0); }
    /// Consumes over the first node.
    test::RunningRmqha consume(Words const& more) const
    {
        Words arguments{"--context", cluster.name(), "--strategy", "in_order", "consume", queue.name()};
        arguments.insert(arguments.end(), more.begin(), more.end());
        return {arguments, folder.path()};
    }
    std::string output() const { return base::read_file(folder / "out").value_or(""); }
    bool received(std::string const& output_wanted) const
    {
        return test::wait_until(3min, [&] { return output() == output_wanted; });
    }
};

bool told(test::RunningRmqha const& running, std::string const& text)
{
    return test::wait_until(3min, [&] { return running.errors().find(text) != std::string::npos; });
}

/// Bytes of memory the process has of its own.
std::size_t memory_of(pid_t pid)
{
    std::ifstream status("/proc/" + std::to_string(pid) + "/status");
    std::size_t kib = 0;
    for (std::string word; status >> word;) {
        if (word == "VmRSS:") {
            status >> kib;
        }
    }
    return kib << 10U;
}

} // namespace

TEST_CASE("a reader that pauses costs neither the connection, nor memory, nor a message", "[live][once]")
{
    constexpr int k_messages = 3000;
    constexpr std::size_t k_size = 50'000; // together more than a consumer holds
    Scene scene;
    scene.declare(1, "classic");
    base::write_file(scene.folder / "body", std::string(k_size, 'x'));
    REQUIRE(scene
                .rmqha({"publish", "-r", scene.queue.name(), "--file", (scene.folder / "body").string(), "--repeat",
                        std::to_string(k_messages)})
                .status == 0);
    REQUIRE(::mkfifo((scene.folder / "out").c_str(), 0600) == 0);
    base::Fd const reader(::open((scene.folder / "out").c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
    auto consumer = scene.consume({"--heartbeat", "5s", "--prefetch", "3000", "-c", std::to_string(k_messages)});
    char first = 0;
    REQUIRE(test::wait_until(3min, [&] { return ::read(reader.get(), &first, 1) == 1; }));
    // More than the broker allows a silent client, and less than the 30 s for which it tries to send; polled so that a
    // loss is seen at once.
    CHECK_FALSE(test::wait_until(15s, [&] { return consumer.status() || !consumer.errors().empty(); }));
#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__) // they keep what was freed
    CHECK(memory_of(consumer.pid()) < 130U << 20U);
#endif
    std::size_t got = 1;
    std::vector<char> buffer(1U << 20U);
    CHECK(test::wait_until(2min, [&] {
        for (pollfd ready{.fd = reader.get(), .events = POLLIN, .revents = 0}; ::poll(&ready, 1, 100) == 1;) {
            auto const n = ::read(reader.get(), buffer.data(), buffer.size());
            if (n <= 0) {
                break;
            }
            got += static_cast<std::size_t>(n);
        }
        return consumer.status().has_value();
    }));
    CHECK(consumer.status() == 0);
    CHECK(got == k_messages * (k_size + 1));
    CHECK_THAT(consumer.errors(), !Contains("lost"));
}

TEST_CASE("what is acknowledged right before the end does not come again, also over another node", "[live]")
{
    constexpr int k_messages = 100; // RabbitMQ 4.0 sent one in ten or twenty again
    Scene scene;
    scene.declare(2, "classic");
    std::string lines;
    for (int i = 0; i < k_messages; ++i) {
        lines += std::to_string(i) + "\n";
    }
    base::write_file(scene.folder / "lines", lines);
    REQUIRE(
        scene.rmqha({"publish", "-r", scene.queue.name(), "--lines", "-f", (scene.folder / "lines").string()}).status ==
        0);
    base::SystemClock clock;
    base::Stop stop;
    auto connector = test::make_live_connector(scene.cluster, clock, stop, {.nodes = {1}});
    std::string received;
    for (int i = 0; i < k_messages; ++i) {
        messaging::Consumer consumer(
            connector, {.queue = scene.queue.name(), .count = 1}, [](auto const&) {}, stop);
        consumer.run({.take = [&](amqp::Delivery const& delivery) { received += delivery.body + "\n"; },
                      .flush = [] { return true; }});
    }
    CHECK(received == lines);
    CHECK(test::take_all(scene.cluster, scene.queue.name()).empty());
}

TEST_CASE("a queue that is deleted under its consumer ends it with the reason", "[live]")
{
    Scene scene;
    std::string const type = GENERATE("classic", "quorum");
    scene.declare(1, type);
    scene.publish("only");
    auto consumer = scene.consume({});
    REQUIRE(scene.received("only\n"));
    CHECK(scene.cluster.manage(1, "DELETE", "/api/queues/%2F/" + scene.queue.name()).status == 204);
    CHECK(consumer.wait(3min) == 65);
    CHECK_THAT(consumer.errors(),
               Contains("1 received, 1 acknowledged") && Contains("no queue '" + scene.queue.name() + "'"));
}

TEST_CASE("a consumer receives what comes into the next queue of the name", "[live]")
{
    constexpr std::size_t k_queues = 6;
    Scene scene;
    if (scene.cluster.version().starts_with("3.")) {
        test::skip("RabbitMQ 3 may deliver to the old subscription: see ConsumeOptions::look_after");
        return;
    }
    scene.declare(1, "quorum");
    scene.publish("0");
    base::SystemClock clock;
    base::Stop stop;
    auto connector = test::make_live_connector(scene.cluster, clock, stop);
    Words taken;
    // The members of the old queue end a little later than it is gone; those that are left would be in the new one.
    auto const no_member_left = [&] {
        auto const members = scene.cluster.tool(1, {"rabbitmqctl", "eval",
                                                    "[P || P <- element(1, rpc:multicall(erlang, whereis, ['%2F_" +
                                                        scene.queue.name() + "'])), is_pid(P)]."});
        return members.find("[]") != std::string::npos;
    };
    auto const replace_queue = [&] {
        scene.cluster.remove("/api/queues/%2F/" + scene.queue.name());
        CHECK(test::wait_until(3min, no_member_left));
        scene.declare(1, "quorum");
        scene.publish(std::to_string(taken.size()));
    };
    messaging::Consumer consumer(
        connector,
        {.queue = scene.queue.name(), .count = k_queues, .look_after = 500ms, .deadline = clock.now() + 5min},
        [](auto const&) {}, stop);
    consumer.run({.take =
                      [&](amqp::Delivery const& delivery) {
                          taken.push_back(delivery.body);
                          if (taken.size() < k_queues) {
                              replace_queue();
                          }
                      },
                  .flush = [] { return true; }});
    CHECK(taken == Words{"0", "1", "2", "3", "4", "5"});
}

TEST_CASE("an exclusive consumer is kept out by others, and keeps them out of a classic queue", "[live]")
{
    Scene scene;
    std::string const type = GENERATE("classic", "quorum");
    scene.declare(1, type);
    scene.publish("first");
    bool const exclusive = GENERATE(false, true);
    CAPTURE(type, exclusive);
    auto const holder = scene.consume(exclusive ? Words{"--exclusive"} : Words{});
    REQUIRE(scene.received("first\n"));
    Words second{"consume", scene.queue.name(), "--idle-timeout", "1s"};
    if (!exclusive) {
        second.emplace_back("--exclusive");
    }
    bool const let_in = exclusive && type == "quorum"; // RabbitMQ knows no exclusive consumers there
    base::Finished refused;
    CHECK(test::wait_until(3min, [&] { // a broker that is busy each time it is asked says that nobody else consumes
        refused = scene.rmqha(second);
        return refused.status == (let_in ? 0 : 77);
    }));
    INFO(refused.errors);
    // By the broker, or by rmqha where the broker would let it in.
    CHECK((let_in || refused.errors.find("exclusive use") != std::string::npos ||
           refused.errors.find("exclusive access") != std::string::npos));
}

TEST_CASE("an exclusive consumer to whom a message comes back does not take itself for another", "[live]")
{
    Scene scene;
    scene.declare(1, "quorum");
    scene.publish("fails once");
    scene.publish("takes long"); // and is at work while the first is asked for again
    auto const done = scene.rmqha(
        {"consume", scene.queue.name(), "--exclusive", "-c", "2", "--prefetch", "2", "--on-failure", "requeue", "--",
         "sh", "-c", R"sh(test "$(cat)" = "takes long" && exec sleep 1; echo >>"$0"; test "$(wc -l <"$0")" = 2)sh",
         (scene.folder / "tries").string()});
    INFO(done.errors);
    CHECK(done.status == 0);
}

TEST_CASE("a message that the broker takes away for slowness comes again, and that is told", "[live]")
{
    Scene scene;
    std::string const type = GENERATE("classic", "quorum");
    bool const cancels = scene.cluster.version().starts_with("4.3");
    if ((cancels && type == "classic") || scene.cluster.version().starts_with("3.8.")) {
        test::skip("this version has no consumer timeout for this queue type");
        return;
    }
    scene.declare(1, type);
    auto const set = [&](std::string const& timeout, std::string const& tick) {
        for (int node = 1; node <= 3; ++node) {
            scene.cluster.tool(node, {"rabbitmqctl", "eval",
                                      "application:set_env(rabbit, consumer_timeout, " + timeout +
                                          "), application:set_env(rabbit, channel_tick_interval, " + tick + ")."});
        }
    };
    struct Usual {
        std::function<void(std::string const&, std::string const&)> set;
        ~Usual() { set("1800000", "60000"); }
    } const usual{set};
    set("1000", "500");
    scene.publish("slow");
    auto const flag = (scene.folder / "flag").string();
    auto const over = (scene.folder / "over").string();
    auto consumer = scene.consume(
        {"--connection-attempts", "0", "-c", "1", "--", "sh", "-c",
         "cat; [ -e " + flag + " ] || { touch " + flag + "; while ! [ -e " + over + " ]; do sleep 0.1; done; }"});
    CHECK(told(consumer, "trying again"));
    base::write_file(over, "");
    CHECK_THAT(consumer.errors(), Contains(cancels ? "unacknowledged for too long" : "timed out"));
    set("1800000", "60000"); // else the broker may take it away again while the acknowledgement is on its way
    CHECK(consumer.wait(2min) == 0);
    CHECK(scene.rmqha({"consume", scene.queue.name(), "--idle-timeout", "1s"}).output.empty());
}

TEST_CASE("a queue that lost its majority is waited for, and not taken for an empty one", "[cluster]")
{
    Scene scene;
    scene.declare(1, "quorum");
    for (auto const* const body : {"a", "b", "c", "d"}) {
        scene.publish(body);
    }
    auto const over = (scene.folder / "over").string();
    auto consumer = scene.consume({"--connection-attempts", "0", "--idle-timeout", "2s", "--", "sh", "-c",
                                   "cat; while ! [ -e " + over + " ]; do sleep 0.1; done"});
    REQUIRE(test::wait_until(3min, [&] {
        auto const state =
            scene.cluster.manage(1, "GET", "/api/queues/%2F/" + scene.queue.name() + "?columns=consumers");
        return state.body.find(R"("consumers":1)") != std::string::npos;
    }));
    scene.cluster.kill(2);
    scene.cluster.kill(3);
    base::write_file(over, ""); // two messages were sent ahead; for others the queue must take an acknowledgement
    scene.cluster.restore();
    CHECK(consumer.wait(5min) == 0);
    for (auto const* const body : {"a", "b", "c", "d"}) { // some may come twice
        CHECK_THAT(scene.output(), Contains(body));
    }
}

TEST_CASE("a consumer whose queue's node dies is told by the broker, and goes on when the queue is back", "[cluster]")
{
    Scene scene;
    scene.declare(3, "classic");
    scene.publish("before");
    auto consumer = scene.consume({"--connection-attempts", "0"});
    REQUIRE(scene.received("before\n"));
    scene.cluster.kill(3);
    CHECK(told(consumer, "the broker ended the subscription"));
    scene.cluster.restart(3);
    scene.publish("after");
    CHECK(test::wait_until(2min, [&] { return scene.output().ends_with("after\n"); })); // "before" may come twice
    consumer.signal(SIGINT);
    CHECK(consumer.wait(3min) == 130);
}
