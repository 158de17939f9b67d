// Incidents that no log line names.
#include "logs/diagnosis.hpp"
#include "support/catch.hpp"
#include "support/log_samples.hpp"
#include "support/recorded.hpp"

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using test::codes_of;
using test::Logs;
using Codes = std::vector<std::string>;

namespace {

logs::Diagnosis diagnose_input(logs::LogInput const& input, logs::DiagnoseOptions const& options)
{
    base::Stop const stop;
    return logs::diagnose({input}, options, {.stop = stop});
}

void add_client_error(Logs& logs, double second, std::string const& reason)
{
    logs.add("a@h", second, "closing AMQP connection <0.202307.0> (127.0.0.1:39514 -> 127.0.0.1:23001):", "error")
        .add("a@h", second, reason, "error");
}

void add_start(Logs& logs, double second, std::string const& version)
{
    logs.add("a@h", second, " Starting RabbitMQ " + version + " on Erlang 27.3 [jit]");
}

void add_run(Logs& logs, double second, std::string const& version)
{
    add_start(logs, second, version);
    logs.add("a@h", second + 5, "Server startup complete; 4 plugins started.")
        .add("a@h", second + 100, "SIGTERM received - shutting down", "notice");
}

} // namespace

TEST_CASE("a Khepri node whose log ends early in its boot waits for its peers")
{
    logs::LogInput const input{(test::recorded_log("4.2") / "waits" / "rabbit1@localhost.log").string(), {}};
    auto const last = *diagnose_input(input, {}).logs.front().last;
    CHECK_FALSE(diagnose_input(input, {.now = last + 10s, .current = true}).incident());
    CHECK_FALSE(diagnose_input(input, {.until = last + 10s, .now = last + 2h, .current = true}).incident());

    auto const waiting = diagnose_input(input, {.since = last + 1h, .now = last + 2h, .current = true});
    REQUIRE(codes_of(waiting) == Codes{"PEERS-MISSING"});
    CHECK(waiting.causes.front().last == last + 2h);

    auto const copied = diagnose_input(input, {.now = last + 2h});
    REQUIRE(codes_of(copied) == Codes{"PEERS-MISSING"});
    CHECK(copied.causes.front().last == last);
}

TEST_CASE("an older release on newer data is named as the cause")
{
    auto const real = test::diagnose_folder(test::recorded_log("4.2") / "downgrade");
    REQUIRE(codes_of(real) == Codes{"RELEASE-DOWNGRADED"});
    CHECK_THAT(real.causes.front().summary, Contains("RabbitMQ 4.1.3 on data that the newer 4.2.5"));
    CHECK_THAT(real.causes.front().remedy.text(), Contains("install RabbitMQ 4.2.5"));

    Logs logs;
    add_run(logs, 0, "4.2.5");
    SECTION("it explains the failed boot, also after the newer release is back")
    {
        add_start(logs, 200, "4.1.3");
        logs.add("a@h", 500, "BOOT FAILED", "error");
        add_run(logs, 900, "4.2.5");
        CHECK(codes_of(logs.diagnose()) == Codes{"RELEASE-DOWNGRADED"});
    }
    SECTION("an older release that serves is no incident")
    {
        add_run(logs, 200, "4.1.3");
        CHECK_FALSE(logs.diagnose().incident());
    }
    SECTION("an older patch release is no downgrade")
    {
        add_start(logs, 200, "4.2.4");
        CHECK(codes_of(logs.diagnose()) == Codes{"BOOT-UNFINISHED"});
    }
    SECTION("nor is the return from an upgrade that never served")
    {
        add_start(logs, 200, "4.3.6");
        logs.add("a@h", 201, "BOOT FAILED", "error");
        add_start(logs, 400, "4.2.5");
        CHECK(codes_of(logs.diagnose()) == Codes{"BOOT-FAILED"});
    }
}

TEST_CASE("a node that wakes just after its peers gave it up had frozen")
{
    auto const real = test::diagnose_folder(test::recorded_log("4.2") / "freeze");
    REQUIRE(codes_of(real) == Codes{"NODE-HUNG"});
    CHECK_THAT(real.causes.front().summary, Contains("rabbit3@localhost froze for about a minute"));

    Logs cut_off; // it gave up all its peers, which then found their connections closed
    cut_off.add("a@h", 100, "node b@h down: net_tick_timeout")
        .add("a@h", 100, "node c@h down: net_tick_timeout")
        .add("b@h", 101, "node a@h down: connection_closed")
        .add("c@h", 101, "node a@h down: connection_closed");
    CHECK(codes_of(cut_off.diagnose()) == Codes{"NETWORK-PARTITION"});

    Logs active;
    active.add("a@h", 100, "node b@h down: net_tick_timeout")
        .add("b@h", 80, "accepting AMQP connection")
        .add("b@h", 101, "node a@h down: connection_closed");
    CHECK(codes_of(active.diagnose()) == Codes{"NETWORK-PARTITION"});
}

TEST_CASE("a start explains no refused logins, and other trouble of clients only while it is recent")
{
    auto const after_start = [](std::string const& reason, int seconds) {
        Logs logs;
        add_start(logs, 0, "4.2.5");
        for (int second = 10; second < seconds; second += 5) {
            add_client_error(logs, second, reason);
        }
        return codes_of(logs.diagnose());
    };
    CHECK(after_start("PLAIN login refused: user 'x' - invalid credentials", 100) == Codes{"LOGINS-REFUSED"});
    CHECK(after_start("client unexpectedly closed TCP connection", 100).empty());
    CHECK(after_start("client unexpectedly closed TCP connection", 600) == Codes{"CLIENTS-VANISH"});
}

TEST_CASE("one client that is refused for its frame size or channel limit is an incident")
{
    auto const remedy = [](std::string const& reason) {
        Logs logs;
        add_client_error(logs, 1, "failed to negotiate connection parameters: negotiated " + reason);
        auto const diagnosis = logs.diagnose();
        REQUIRE(codes_of(diagnosis) == Codes{"NEGOTIATION-REFUSED"});
        CHECK_THAT(diagnosis.causes.front().summary, Contains(reason));
        CHECK_THAT(diagnosis.causes.front().evidence.front(), Contains("127.0.0.1"));
        return diagnosis.causes.front().remedy.text();
    };
    CHECK_THAT(remedy("frame_max = 4096 is lower than the minimum allowed value (8192)"), Contains("amqplib"));
    CHECK_THAT(remedy("channel_max = 5000 is higher than the maximum allowed value (2047)"), Contains("rabbitmq.conf"));
}

TEST_CASE("a container's log may lack earlier runs, and its remedies are for containers")
{
    test::TemporaryFolder const folder;
    logs::LogInput input{(folder / "log").string(), "a@h"};
    std::ofstream(input.path) << test::log_line(100, "notice", "Logging: configured log handlers are now ACTIVE")
                              << test::log_line(105, "info", "Server startup complete; 4 plugins started.")
                              << test::log_line(200, "notice", "Logging: configured log handlers are now ACTIVE");
    logs::DiagnoseOptions const options{.since = test::log_time(0)};
    CHECK(diagnose_input(input, options).begun_late == 0);

    input.container = {.status_command = "kubectl describe pod mq-0", .out_of_memory = true};
    auto const diagnosis = diagnose_input(input, options);
    CHECK(diagnosis.begun_late == 1);
    REQUIRE(codes_of(diagnosis) == Codes{"NODE-DIED"});
    CHECK_THAT(diagnosis.causes.front().evidence.back(), Contains("OOMKilled"));
    CHECK_THAT(diagnosis.causes.front().remedy.text(),
               Contains("kubectl describe pod mq-0") && !Contains("journalctl"));
}

TEST_CASE("a message with colours is found in the journal")
{
    test::Logs logs;
    logs.raw("a@h", "2026-01-31T12:00:01.000000+0000 h rabbitmq-server[174]: \033[38;5;214m" +
                        test::log_line(1, "warning", "node rabbit@b down: net_tick_timeout"));
    CHECK(logs.diagnose().timeline.at(0).kind == logs::Kind::node_down);
}
