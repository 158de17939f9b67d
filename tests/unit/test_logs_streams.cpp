#include "logs/diagnosis.hpp"
#include "support/catch.hpp"
#include "support/log_samples.hpp"

#include <fmt/format.h>

#include <functional>
#include <sstream>

// Logs as others keep them, read to their end.

using namespace rmqha;
using test::codes_of;
using test::log_line;

namespace {

logs::Diagnosis diagnose_text(std::string const& text)
{
    test::TemporaryFolder const folder;
    auto const path = folder / "some.txt";
    std::ofstream(path, std::ios::binary) << text;
    base::Stop const stop;
    return logs::diagnose({{path.string(), {}}}, {.now = test::log_time(0)}, {.stop = stop});
}

/// What a node that is killed and begins anew writes to its output.
std::string killed_and_back(std::string const& node, double from = 0)
{
    return log_line(from + 1, "notice", "Application syslog exited with reason: stopped") +
           log_line(from + 2, "notice", "Logging: configured log handlers are now ACTIVE") +
           log_line(from + 3, "info", " Starting RabbitMQ 4.0.5 on Erlang 27") +
           log_line(from + 3, "info", " node           : " + node) +
           log_line(from + 9, "info", "Server startup complete; 4 plugins started.") +
           log_line(from + 40, "info", "accepting AMQP connection") +
           log_line(from + 100, "notice", "Application syslog exited with reason: stopped") +
           log_line(from + 101, "notice", "Logging: configured log handlers are now ACTIVE");
}

std::string each_line(std::string const& text, std::function<std::string(std::string const&)> const& change)
{
    std::istringstream lines(text);
    std::string changed;
    for (std::string line; std::getline(lines, line);) {
        changed += change(line) + "\n";
    }
    return changed;
}

std::string json_of(std::string const& line, std::string const& time, std::string const& message)
{
    auto const level = line.substr(34, line.find(']') - 34);
    return fmt::format(R"({{"{}":"{}","lvl":"{}","{}":"{}","pid":"<0.1.0>"}})", time, line.substr(0, 32), level,
                       message, line.substr(line.find('>') + 2));
}

} // namespace

TEST_CASE("a node's death is found in its log, whoever kept that")
{
    using Change = std::function<std::string(std::string const&)>;
    auto const before = [](std::string const& text) { return [text](std::string const& line) { return text + line; }; };
    std::vector<Change> const changes{
        before(""),
        before("[pod/mq-0/rabbitmq] "),
        before("mq-1  | "),
        before("2026-01-31T12:00:00.123456789Z "),
        before("2026-01-31T12:00:00.123456789Z stdout F "),
        before("Jan 31 12:00:00 mq1 rabbitmq-server[4711]: "),
        before("2026-01-31T12:00:00+0000 mq1 rabbitmq-server[4711]: "),
        [](std::string const& line) { return line + "\r"; },
        [](std::string const& line) { return json_of(line, "time", "msg"); },
        [](std::string const& line) { return json_of(line, "ts", "message"); },
        [](std::string const& line) {
            return fmt::format(R"({{"log":"{}\n","stream":"stdout","time":"2026-01-31T12:00:00Z"}})", line);
        },
        [](std::string const& line) {
            return fmt::format(
                R"({{"_HOSTNAME":"mq1","SYSLOG_IDENTIFIER":"rabbitmq-server","PRIORITY":"6","MESSAGE":"{}"}})", line);
        },
    };
    for (auto const& change : changes) {
        auto const text = each_line(killed_and_back("rabbit@mq1"), change);
        INFO(text.substr(0, text.find('\n')));
        auto const diagnosis = diagnose_text(text);
        REQUIRE(codes_of(diagnosis) == std::vector<std::string>{"NODE-DIED"});
        CHECK(diagnosis.causes[0].first == test::log_time(40));
        CHECK(diagnosis.nodes == std::vector<std::string>{"rabbit@mq1"});
        REQUIRE(diagnosis.logs.size() == 1);
        CHECK(diagnosis.logs[0].bytes == text.size());
        CHECK(diagnosis.logs[0].lines == 8);
    }
}

TEST_CASE("a message that follows a boot notice in its line is read")
{
    auto const diagnosis = diagnose_text(
        log_line(0, "notice", "Logging: configured log handlers are now ACTIVE") +
        "\n  ##  ##      RabbitMQ 4.3.6\n\n  Starting broker..."
        R"({"time":"2026-01-31 12:00:01+00:00","level":"info","msg":"\n node           : rabbit@a\n home dir"})"
        "\n completed with 4 plugins.\n");
    CHECK(diagnosis.nodes == std::vector<std::string>{"rabbit@a"});
}

TEST_CASE("nodes whose lines stand in one log are told apart")
{
    std::string text;
    for (std::string const name : {"a", "b"}) {
        text += each_line(killed_and_back("rabbit@" + name, name == "a" ? 0 : 20),
                          [&](std::string const& line) { return fmt::format("mq-{}  | {}", name, line); });
    }
    text += "web-1   | GET /\n";
    auto const diagnosis = diagnose_text(text);
    CHECK(codes_of(diagnosis) == std::vector<std::string>{"NODE-DIED", "NODE-DIED"});
    CHECK(diagnosis.nodes == std::vector<std::string>{"rabbit@a", "rabbit@b"});
    REQUIRE(diagnosis.logs.size() == 2);
    CHECK(diagnosis.logs[1].node == "rabbit@b");
    CHECK(diagnosis.logs[1].last == test::log_time(121));
}

TEST_CASE("a node that never tells its name has the one that others give it")
{
    auto const diagnosis = diagnose_text("[pod/mq-0/rabbitmq] " +
                                         log_line(1, "info", "node 'rabbit@mq-1.mq.default' down: connection_closed") +
                                         "[pod/mq-1/rabbitmq] " + log_line(0, "info", "accepting AMQP connection"));
    REQUIRE(diagnosis.logs.size() == 2);
    CHECK(diagnosis.logs[0].node == "mq-0");
    CHECK(diagnosis.logs[1].node == "rabbit@mq-1.mq.default");
    CHECK(codes_of(diagnosis) == std::vector<std::string>{"NODE-SILENT"});
}

TEST_CASE("messages that have no time of their own have syslog's")
{
    auto const diagnosis = diagnose_text(
        "Jan 31 12:00:00 mq1 systemd[1]: Started RabbitMQ broker.\n"
        "Jan 31 12:00:05 mq1 rabbitmq-server[47]: closing AMQP connection <0.1.0> (10.0.0.5:47 -> 10.0.0.1:5672):\n"
        "                                         missed heartbeats from client, timeout: 60s\n"
        "Jan 31 12:00:06 mq1 rabbitmq-server[47]: closing AMQP connection <0.2.0> (10.0.0.6:47 -> 10.0.0.1:5672):"
        "#012missed heartbeats from client, timeout: 60s\n"
        "Jan 31 12:10:00 mq1 other[47]: node rabbit@b down: connection_closed\n");
    REQUIRE(diagnosis.timeline.size() == 1);
    CHECK(diagnosis.timeline[0].objects == std::vector<std::string>{"10.0.0.5", "10.0.0.6"});
    CHECK(diagnosis.nodes == std::vector<std::string>{"mq1"});
}

TEST_CASE("the service manager tells how a node died")
{
    auto const before = [](std::string const& line) {
        return "2026-01-31T12:00:00+0000 mq1 rabbitmq-server[47]: " + line;
    };
    auto const log = killed_and_back("rabbit@mq1");
    auto const half = log.find(log_line(100, "notice", "Application syslog exited with reason: stopped"));
    auto const diagnosis = diagnose_text(each_line(log.substr(0, half), before) +
                                         "2026-01-31T12:00:41+0000 mq1 systemd[1]: rabbitmq-server.service: Main "
                                         "process exited, code=killed, status=9/KILL\n" +
                                         "2026-01-31T12:00:51+0000 mq1 systemd[1]: Starting RabbitMQ broker...\n" +
                                         each_line(log.substr(half), before));
    REQUIRE(codes_of(diagnosis) == std::vector<std::string>{"NODE-DIED"});
    CHECK(diagnosis.causes[0].first == test::log_time(40));
    CHECK_THAT(diagnosis.causes[0].summary, Catch::Contains("signal 9/KILL"));
}
