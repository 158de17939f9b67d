#include "base/file.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/live_connector.hpp"
#include "support/live_queue.hpp"
#include "support/running_rmqha.hpp"
#include "support/temporary_folder.hpp"

#include <nlohmann/json.hpp>

#include <csignal>
#include <set>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using nlohmann::json;

namespace {

/// Two queues of the cluster under test.
struct Queues {
    test::LiveCluster cluster;
    test::TemporaryQueue from{cluster, "move-from"};
    test::TemporaryQueue to{cluster, "move-to"};
    test::TemporaryFolder folder;

    Queues()
    {
        for (auto const& name : {from.name(), to.name()}) {
            REQUIRE(rmqha({"queue", "declare", name}).status == 0);
        }
    }

    std::vector<std::string> words(std::vector<std::string> arguments) const
    {
        arguments.insert(arguments.begin(), {"--context", cluster.name()});
        return arguments;
    }
    base::Finished rmqha(std::vector<std::string> const& arguments) const { return test::run_rmqha(words(arguments)); }

    std::uint32_t depth(std::string const& queue) const
    {
        base::SystemClock clock;
        base::Stop stop;
        auto const until = clock.now() + 3min;
        auto connector = test::make_live_connector(cluster, clock, stop);
        auto attempt = connector.connect(until);
        auto const messages = attempt.channel->declare_queue({.name = queue, .passive = true}, until).messages;
        attempt.channel->close(until);
        return messages;
    }
};

} // namespace

TEST_CASE("moving messages loses none, though rmqha is killed twice and a node once", "[cluster][main]")
{
    constexpr int k_messages = 20'000;
    constexpr std::uint32_t k_window = 500;
    Queues queues;
    std::string lines;
    std::set<std::string> expected;
    for (int i = 0; i < k_messages; ++i) {
        lines += std::to_string(i) + "\n";
        expected.insert(std::to_string(i));
    }
    base::write_file(queues.folder / "lines", lines, 0600);
    REQUIRE(queues.rmqha({"publish", "-r", queues.from.name(), "--lines", "-f", queues.folder / "lines"}).status == 0);

    auto const move = queues.words({"queue", "move", queues.from.name(), queues.to.name(), "--window",
                                    std::to_string(k_window), "--connection-attempts", "30"});
    for (std::uint32_t const enough : {2'000U, 6'000U}) {
        auto slow = move;
        slow.insert(slow.end(), {"--rate", "3000"});
        test::RunningRmqha moving(slow, queues.folder.path());
        CHECK(test::wait_until(3min, [&] { return queues.depth(queues.to.name()) > enough; }));
        if (enough > 2'000U) {
            queues.cluster.kill(1);
            CHECK(test::wait_until(3min, [&] { return queues.depth(queues.to.name()) > enough + 2'000U; }));
        }
        moving.signal(SIGKILL);
        CHECK(moving.wait(1min) == 128 + SIGKILL);
    }
    queues.cluster.restart(1);
    base::Finished rest;
    test::wait_until(3min, [&] { // a queue whose node has just started may deliver nothing for a while
        rest = test::run_rmqha(move);
        return !rest.errors.contains("Run the same command again");
    });
    INFO(rest.output << rest.errors);
    CHECK(rest.status == 0);
    auto const arrived = test::bodies_of(test::take_all(queues.cluster, queues.to.name()));
    CHECK(std::set<std::string>(arrived.begin(), arrived.end()) == expected);
    CHECK(arrived.size() <= k_messages + 4 * k_window); // of each kill, and of either side's lost connection
    CHECK(queues.depth(queues.from.name()) == 0);
}

TEST_CASE("a moved message is the same message, and a copied one stays where it is", "[live][main]")
{
    Queues queues;
    test::TemporaryVhost vhost(queues.cluster);
    REQUIRE(queues.rmqha({"--vhost", vhost.name(), "queue", "declare", queues.to.name()}).status == 0);
    json const message{
        {"exchange", ""},
        {"routing_key", queues.from.name()},
        {"properties",
         {{"content_type", "text/plain"},
          {"priority", 3},
          {"delivery_mode", 2},
          {"correlation_id", "c"},
          {"reply_to", "r"},
          {"message_id", "m"},
          {"timestamp", 1'700'000'000},
          {"type", "t"},
          {"app_id", "a"}}},
        {"headers",
         {{"tries", 2}, {"nested", {{"list", {1, "two", true}}}}, {"time", {{"$timestamp", 1'700'000'000}}}}},
        {"body", "hello"}};
    base::write_file(queues.folder / "message", message.dump() + "\n", 0600);
    REQUIRE(queues.rmqha({"publish", "--no-ids", "--ndjson", "-f", queues.folder / "message"}).status == 0);

    auto const copied =
        queues.rmqha({"queue", "copy", queues.from.name(), queues.to.name(), "--to-vhost", vhost.name()});
    INFO(copied.errors);
    CHECK(copied.status == 0);
    auto const moved = queues.rmqha({"queue", "move", queues.from.name(), queues.to.name(), "--verify"});
    INFO(moved.errors);
    CHECK(moved.status == 0);
    CHECK_THAT(moved.output, Contains(", verified"));
    CHECK_THAT(moved.output, Contains("moved 1 message "));
    for (std::string const& place : {std::string("/"), vhost.name()}) {
        auto const read = queues.rmqha(
            {"--vhost", place, "consume", queues.to.name(), "-c", "1", "--idle-timeout", "1m", "--format", "ndjson"});
        auto there = json::parse(read.output);
        for (auto const* const added :
             {"x-delivery-count", "x-acquired-count"}) { // by the queue, since it was verified
            there.at("headers").erase(added);
        }
        for (auto const* const part : {"properties", "headers", "body"}) {
            CHECK(there.at(part) == message.at(part));
        }
    }
}

TEST_CASE("dead letters go back to where they came from, and what the target refuses stays", "[live]")
{
    Queues queues;
    test::TemporaryQueue work(queues.cluster, "move-work");
    REQUIRE(queues
                .rmqha({"queue", "declare", work.name(), "--dead-letter-exchange", "", "--dead-letter-routing-key",
                        queues.from.name()})
                .status == 0);
    REQUIRE(queues.rmqha({"publish", "-r", work.name(), "--repeat", "20", "x"}).status == 0);
    queues.rmqha({"consume", work.name(), "-c", "20", "--on-failure", "reject", "--", "false"});
    REQUIRE(test::wait_until(3min, [&] { return queues.depth(queues.from.name()) == 20; }));
    REQUIRE(queues.rmqha({"publish", "-r", queues.from.name(), "no dead letter"}).status == 0);

    auto const moved = queues.rmqha({"queue", "move", queues.from.name(), "--to-origin"});
    INFO(moved.output);
    CHECK(moved.status == 3);
    CHECK_THAT(moved.errors, Contains("1 message could not be delivered and stayed in queue"));
    CHECK(queues.depth(work.name()) == 20);
    CHECK(test::wait_until(3min, [&] { return queues.depth(queues.from.name()) == 1; }));
}
