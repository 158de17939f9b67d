#include "logs/diagnosis.hpp"

#include "base/error.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/log_samples.hpp"
#include "support/recorded.hpp"

#include <sys/stat.h>

#include <thread>

using namespace rmqha;
using namespace std::chrono_literals;
using test::codes_of;
using test::Logs;
using Codes = std::vector<std::string>;

namespace {

bool has(logs::Diagnosis const& diagnosis, std::string const& code)
{
    auto const codes = codes_of(diagnosis);
    return std::find(codes.begin(), codes.end(), code) != codes.end();
}

logs::LogProblem problem_of(std::string const& path)
{
    base::Stop const stop;
    auto const diagnosis = logs::diagnose({{path, {}}}, {}, {.stop = stop});
    REQUIRE(diagnosis.logs.size() == 1);
    REQUIRE(diagnosis.logs[0].problem);
    CHECK(diagnosis.not_read() == 1);
    CHECK(diagnosis.timeline.empty());
    return *diagnosis.logs[0].problem;
}

} // namespace

TEST_CASE("real logs of a partition, a dead node and one that stood still are told apart")
{
    for (auto const* const version : {"3.10", "4.0"}) {
        INFO(version);
        auto const folder = test::recorded_log(version);
        auto const partition = test::diagnose_folder(folder / "autoheal");
        REQUIRE(has(partition, "NETWORK-PARTITION"));
        CHECK(partition.causes.front().code == "NETWORK-PARTITION");
        CHECK_THAT(partition.causes.front().summary, Catch::EndsWith("r2@rmqp2, r3@rmqp3 | r1@rmqp1"));
        CHECK_THAT(partition.causes.front().remedy.text(),
                   Catch::StartsWith("check what disconnected")); // autoheal did the rest
        CHECK_FALSE(has(partition, "NODE-DIED"));
        CHECK_FALSE(has(partition, "NODE-LOST"));
        CHECK_FALSE(has(partition, "NODE-STOPPED"));

        auto const died = test::diagnose_folder(folder / "kill");
        REQUIRE(has(died, "NODE-DIED"));
        CHECK(died.causes.front().code == "NODE-DIED");
        CHECK_THAT(died.causes.front().nodes.front(), Catch::StartsWith("r1-"));
        CHECK_FALSE(has(died, "NODE-LOST"));

        auto const hung = test::diagnose_folder(folder / "pause");
        REQUIRE(has(hung, "NODE-HUNG"));
        CHECK(hung.causes.front().code == "NODE-HUNG");
        CHECK_FALSE(has(hung, "NETWORK-PARTITION"));
    }
}

TEST_CASE("real logs of nodes that could not start say why, in every release")
{
    for (auto const* const version : {"3.8", "3.10", "4.0", "4.3"}) {
        INFO(version);
        auto const diagnosis = test::diagnose_folder(test::recorded_log(version) / "broken");
        CAPTURE(codes_of(diagnosis));
        for (auto const* const code : {"DATABASE-CORRUPT", "PORT-TAKEN", "COOKIE-MISMATCH", "NODE-DIED"}) {
            INFO(code);
            REQUIRE(has(diagnosis, code));
        }
        for (auto const& cause : diagnosis.causes) {
            if (cause.code == "COOKIE-MISMATCH") {
                CHECK(cause.nodes == Codes{"rabbit1@localhost", "rabbit2@localhost", "rabbit3@localhost"});
            }
        }
        CHECK_FALSE(has(diagnosis, "NETWORK-PARTITION"));
        CHECK_FALSE(has(diagnosis, "BOOT-FAILED")); // there is a better reason
    }
    auto const oldest = test::diagnose_folder(test::recorded_log("3.8/broken"));
    CHECK(has(oldest, "CLUSTER-DISAGREES"));
    CHECK(has(oldest, "MINORITY-PAUSED"));
    CHECK(has(oldest, "MEMORY-ALARM"));
    CHECK(has(oldest, "DISK-ALARM"));
    auto const newest = test::diagnose_folder(test::recorded_log("4.3/broken"));
    CHECK(has(newest, "PEERS-MISSING"));
    CHECK(has(newest, "NODE-HUNG"));
    CHECK(has(newest, "MEMORY-ALARM"));
    CHECK(has(newest, "DISK-ALARM"));
}

TEST_CASE("with Khepri no node tells of a partition, and yet it is seen")
{
    auto const diagnosis = test::diagnose_folder(test::recorded_log("4.0/khepri"));
    REQUIRE(has(diagnosis, "NETWORK-PARTITION"));
    CHECK_THAT(diagnosis.causes.front().summary, Catch::EndsWith("r2@rmqp2, r3@rmqp3 | r1@rmqp1"));
    CHECK_THAT(diagnosis.causes.front().remedy.text(), Catch::StartsWith("check what disconnected"));
}

TEST_CASE("whose log it is is told by its file's name, else by the log, else by the file")
{
    CHECK(logs::node_of_file("/var/log/rabbitmq/rabbit@a.b.log") == "rabbit@a.b");
    CHECK(logs::node_of_file("rabbit@a.log.3") == "rabbit@a");
    CHECK(logs::node_of_file("rabbit@a_upgrade.log") == "rabbit@a");
    CHECK(logs::node_of_file("rabbit@a.logistics.lan.log") == "rabbit@a.logistics.lan");
    CHECK(logs::node_of_file("rabbit@a.logistics.lan.log.2.gz") == "rabbit@a.logistics.lan");
    CHECK(logs::node_of_file("app.log").empty());
    CHECK(logs::node_of_file("x.log@y").empty());

    Logs logs;
    logs.add("app", 1, "node b@h up").add("app", 2, " node           : rabbit@a").add("other", 3, "node b@h up");
    auto const diagnosis = logs.diagnose();
    CHECK(diagnosis.nodes == Codes{"rabbit@a", "other"});
    CHECK(diagnosis.logs.at(0).node == "rabbit@a");
}

TEST_CASE("rotated logs of a node are one")
{
    test::TemporaryFolder const folder;
    std::ofstream(folder / "a@h.log.1") << test::log_line(1, "info", "Server startup complete; 4 plugins started.");
    std::ofstream(folder / "a@h.log") << test::log_line(9, "notice", "Logging: configured log handlers are now ACTIVE")
                                      << test::log_line(10, "notice",
                                                        "Logging: configured log handlers are now ACTIVE");
    base::Stop const stop;
    auto const diagnosis = logs::diagnose({{(folder / "a@h.log.1").string(), {}}, {(folder / "a@h.log").string(), {}}},
                                          {}, {.stop = stop});
    CHECK(diagnosis.nodes == Codes{"a@h"});
    CHECK(codes_of(diagnosis) == Codes{"NODE-DIED"});
}

TEST_CASE("times limit what is told, not what is known")
{
    Logs logs;
    logs.add("a@h", 1, "Server startup complete; 4 plugins started.")
        .add("a@h", 100, "Logging: configured log handlers are now ACTIVE", "notice")
        .add("a@h", 200, "node b@h up")
        .add("a@h", 300, "node c@h up");
    auto const from = logs.diagnose({.since = test::log_time(100)});
    CHECK(from.timeline.size() == 3); // the death lasts until then
    CHECK(logs.diagnose({.since = test::log_time(101)}).timeline.size() == 2);
    CHECK(logs.diagnose({.since = test::log_time(150), .until = test::log_time(250)}).timeline.size() == 1);
    CHECK(logs.diagnose({.until = test::log_time(0)}).timeline.empty());
    CHECK(from.logs.at(0).first == test::log_time(1));
    CHECK(from.logs.at(0).lines == 4);
}

TEST_CASE("what is no log says why")
{
    test::TemporaryFolder const folder;
    CHECK(problem_of((folder / "missing").string()).reason == "no such file");
    CHECK(problem_of(folder.path().string()).reason == "is a directory");
    auto const path = (folder / "x").string();
    std::ofstream(folder / "x").close();
    CHECK(problem_of(path).reason == "empty");
    std::ofstream(folder / "x") << "[section]\nkey = value\n";
    CHECK(problem_of(path).reason == "not a log of RabbitMQ");
    CHECK(problem_of(path).code == base::ExitCode::data);
    CHECK(problem_of("/dev/null").reason == "empty");
    CHECK(problem_of("/dev/zero").reason == "not a log of RabbitMQ"); // does not wait for its end
}

TEST_CASE("one log that cannot be read does not spoil the others")
{
    test::TemporaryFolder const folder;
    std::ofstream(folder / "a@h.log") << test::log_line(1, "info", "node b@h down: connection_closed");
    base::Stop const stop;
    auto const diagnosis =
        logs::diagnose({{(folder / "none").string(), {}}, {(folder / "a@h.log").string(), {}}}, {}, {.stop = stop});
    CHECK(diagnosis.not_read() == 1);
    CHECK(codes_of(diagnosis) == Codes{"NODE-LOST"});
}

TEST_CASE("what a node wrote besides its log is read where there is any")
{
    test::TemporaryFolder const folder;
    std::ofstream(folder / "a@h.log") << test::log_line(1, "info", "node b@h up");
    std::ofstream(folder / "a.out") << "banner\n"
                                    << test::log_line(2, "error", "BOOT FAILED")
                                    << test::log_line(2, "error",
                                                      "ERROR: could not bind to distribution port 25672 on host h");
    base::Stop const stop;
    auto const diagnosis = logs::diagnose({{(folder / "a@h.log").string(), "a@h"},
                                           {(folder / "a.out").string(), "a@h", true},
                                           {(folder / "none.out").string(), "b@h", true}},
                                          {}, {.stop = stop});
    CHECK(diagnosis.not_read() == 0);
    CHECK(codes_of(diagnosis) == Codes{"PORT-TAKEN"});
    CHECK(diagnosis.causes.at(0).nodes == Codes{"a@h"});
}

TEST_CASE("logs that begin late are named, unless their node began with them or an older one was read")
{
    auto const late = [](Logs const& logs) {
        std::vector<std::string> nodes;
        for (auto const& log : logs::begun_after(logs.diagnose().logs, test::log_time(10))) {
            nodes.push_back(log.node);
        }
        return nodes;
    };
    Logs logs;
    logs.add("a@h", 9, "accepting AMQP connection");
    logs.add("b@h", 11, "accepting AMQP connection").add("b@h", 22, " Starting RabbitMQ 4.0.5 on Erlang 27");
    logs.add("c@h", 11, "Logging: configured log handlers are now ACTIVE", "notice");
    logs.add("d@h", 11, " Starting RabbitMQ 3.8.9 on Erlang 23.2.6");
    logs.add("e@h", 11, "Feature flags: list of feature flags found:"); // as on standard output
    logs.add("e@h", 12, "Logging: configured log handlers are now ACTIVE", "notice");
    CHECK(late(logs) == Codes{"b@h"});

    test::TemporaryFolder const folder;
    std::ofstream(folder / "b@h.log") << test::log_line(11, "info", "accepting AMQP connection");
    std::ofstream(folder / "b@h.log.1") << test::log_line(9, "info", "accepting AMQP connection");
    base::Stop const stop;
    auto const both = logs::diagnose({{(folder / "b@h.log").string(), {}}, {(folder / "b@h.log.1").string(), {}}}, {},
                                     {.stop = stop});
    CHECK(logs::begun_after(both.logs, test::log_time(10)).empty());
    CHECK(logs::begun_after(both.logs, test::log_time(8)).at(0).path == (folder / "b@h.log.1").string());
}

TEST_CASE("a log may come through a pipe, and waiting for it ends at the deadline or with a stop")
{
    test::TemporaryFolder const folder;
    auto const path = (folder / "a@h.log").string();
    REQUIRE(::mkfifo(path.c_str(), 0600) == 0);
    base::Stop stop;
    {
        std::thread writer([&] {
            std::ofstream out(path); // waits for the reader
            for (int i = 0; i < 1000; ++i) {
                out << test::log_line(i, "info", "node b@h down: connection_closed") << std::flush;
            }
        });
        auto const diagnosis = logs::diagnose({{path, {}}}, {}, {.stop = stop});
        writer.join();
        CHECK(diagnosis.timeline.at(0).times == 1000);
    }
    auto const late = std::chrono::steady_clock::now() + 10ms;
    auto const error = test::error_of([&] { logs::diagnose({{path, {}}}, {}, {.deadline = late, .stop = stop}); });
    CHECK(error.code() == base::ExitCode::timeout);
    CHECK(error.what() == path + ": did not end in time");
    stop.request(2);
    CHECK_THROWS_AS(logs::diagnose({{path, {}}}, {}, {.stop = stop}), base::Interrupted);
}

TEST_CASE("logs that are fetched tell what came of them, and why not more")
{
    auto const fetched = [](std::string const& node, std::vector<std::string> blocks, std::string const& problem) {
        return logs::LogInput{
            .path = "/var/log/" + node + ".log",
            .node = node,
            .fetch = [=, next = std::size_t{0}](base::TimePoint, base::Stop const&) mutable -> std::string {
                if (next < blocks.size()) {
                    return blocks[next++];
                }
                if (!problem.empty()) {
                    throw base::Error(base::ExitCode::denied, problem, "Ask somebody.");
                }
                return {};
            }};
    };
    std::string const line = "2026-01-31 12:00:00.000001+00:00 [info] <0.500.0> node r@b down: net_tick_timeout\n";
    base::Stop const stop;
    auto const diagnosis = logs::diagnose({fetched("r@a", {line.substr(0, 30), line.substr(30)}, ""),
                                           fetched("r@b", {}, "r@b: refused"), fetched("r@c", {line}, "r@c: lost")},
                                          {}, {.stop = stop});
    REQUIRE(diagnosis.logs.size() == 3);
    CHECK(diagnosis.logs[0].lines == 1);
    CHECK_FALSE(diagnosis.logs[0].problem);
    REQUIRE(diagnosis.logs[1].problem);
    CHECK(diagnosis.logs[1].problem->reason == "r@b: refused");
    CHECK(diagnosis.logs[1].problem->hint == "Ask somebody.");
    CHECK(diagnosis.logs[1].problem->whole);
    CHECK(diagnosis.logs[2].problem);
    CHECK(diagnosis.not_read() == 2);
    CHECK(diagnosis.timeline.size() == 2); // one of each node that told something
}
