#include "flow/collect.hpp"
#include "health/checks.hpp"
#include "health/log_findings.hpp"
#include "health/summary.hpp"
#include "support/catch.hpp"
#include "support/health_samples.hpp"
#include "support/log_samples.hpp"

#include <fmt/format.h>

#include <utility>

using namespace rmqha;

namespace {

constexpr int k_now = 600; ///< seconds into the log

/// A channel error in vhost "/", every two seconds up to `last`. "{}" in the reason becomes its number.
std::string channel_errors(std::string const& reason, int times, int last = k_now)
{
    std::string log;
    for (int i = times - 1; i >= 0; --i) {
        log += test::log_line(last - 2 * i, "error",
                              "Channel error on connection <0.9.0> (10.0.0.5:4711 -> 10.0.0.1:5672, vhost: '/', user: "
                              "'shop'), channel 1:");
        log += test::log_line(last - 2 * i, "error", "operation " + fmt::format(fmt::runtime(reason), i));
    }
    return log;
}

health::Snapshot with_log(std::string log)
{
    base::Stop const stop;
    logs::LogInput const input{
        .path = "log", .node = "r1@h1", .fetch = [&](auto, auto const&) { return std::exchange(log, ""); }};
    auto snapshot = test::healthy_snapshot();
    snapshot.logs =
        std::make_shared<logs::RecentLogs>(logs::read_recent({input}, test::log_time(k_now), {.stop = stop}));
    return snapshot;
}

/// The codes of the findings, and "note" for each note.
std::string said_of(health::Snapshot const& snapshot)
{
    std::vector<std::string> words(health::notes_of(snapshot).size(), "note");
    std::ranges::transform(health::findings_of(snapshot, {}), std::back_inserter(words), &health::Finding::code);
    return fmt::format("{}", fmt::join(words, " "));
}

constexpr auto const* k_double_ack =
    "basic.ack caused a channel exception precondition_failed: unknown delivery tag {}";

} // namespace

TEST_CASE("an error of clients is a finding only while it goes on, and no healthy client causes it", "[health]")
{
    CHECK(said_of(with_log(channel_errors(k_double_ack, 10))) == "CLIENTS-REFUSED");
    CHECK(said_of(with_log(channel_errors(k_double_ack, 1))) == "note");
    CHECK(said_of(with_log(channel_errors(k_double_ack, 10, k_now - 60))) == "note");
    CHECK(said_of(with_log(channel_errors(k_double_ack, 10, k_now - 400))).empty());
    CHECK(said_of(with_log(channel_errors(
              "queue.declare caused a channel exception not_found: no queue 'q' in vhost '/'", 10))) == "note");
    CHECK(said_of(with_log(channel_errors(
              "queue.bind caused a channel exception not_found: no queue 'amq.gen-{}' in vhost '/'", 10))) ==
          "CLIENTS-REFUSED");
}

TEST_CASE("a queue without a consumer gets the error that may have ended it", "[health]")
{
    auto snapshot = with_log(channel_errors(k_double_ack, 1));
    auto& queue = snapshot.queues->front();
    queue.messages = queue.messages_ready = 50U;
    queue.consumers = 0U;
    auto const finding = health::findings_of(snapshot, {}).at(0);
    CHECK_THAT(finding.evidence, Catch::Contains("unknown delivery tag") && Catch::Contains(R"(user "shop")"));
    CHECK_THAT(finding.remedy.text(), Catch::Contains("acknowledge each message once") && !Catch::Contains("delete"));
    CHECK(health::errors_about(*snapshot.logs, "other", "q").empty());
}

TEST_CASE("a consumer that has timed out is named as the cause, for its own queue alone", "[health]")
{
    auto const remedy_after_timeout_of = [](std::string const& name) {
        auto snapshot = with_log(test::log_line(
            k_now - 200, "warning",
            fmt::format("Consumer 'c' on channel 1 and queue '{}' in vhost '/' has timed out waiting for a consumer "
                        "acknowledgement of a delivery with delivery tag = 1. Timeout used: 60000 ms.",
                        name)));
        auto& queue = snapshot.queues->front();
        queue.messages = queue.messages_ready = 50U;
        queue.consumers = 0U;
        return health::findings_of(snapshot, {}).at(0).remedy.text();
    };
    CHECK_THAT(remedy_after_timeout_of(test::healthy_snapshot().queues->front().name),
               Catch::Contains("consumer_timeout"));
    CHECK_THAT(remedy_after_timeout_of("another"), !Catch::Contains("consumer_timeout"));
}

TEST_CASE("logs that cannot be read are named as not checked, and UNKNOWN if they were asked for", "[health]")
{
    bool const is_required = GENERATE(false, true);
    auto snapshot = test::healthy_snapshot();
    auto const refuse = [](health::Snapshot const&, base::TimePoint) -> std::vector<logs::LogInput> {
        throw base::Error(base::ExitCode::denied, "ssh: no");
    };
    health::add_recent_logs(snapshot, {.open = refuse, .is_required = is_required}, base::k_never, base::Stop());
    auto const findings = health::findings_of(snapshot, {});
    CHECK(health::state_of(findings) == (is_required ? health::Severity::unknown : health::Severity::ok));
    CHECK_THAT(findings.at(0).remedy.text(), Catch::Contains("failover diagnose"));
    CHECK(health::unchecked_in(findings).size() == (is_required ? 0 : 1));
}

TEST_CASE("messages that reach no queue get the error of the client that may have to bind one", "[health]")
{
    auto snapshot = with_log(channel_errors(k_double_ack, 10));
    snapshot.flow = std::make_shared<flow::Report>(flow::Report{
        .problems = {{.code = "MESSAGES-UNROUTABLE", .subject = "exchange", .remedy = "add a binding", .vhost = "/"}}});
    auto const findings = health::findings_of(snapshot, {});
    REQUIRE(test::only(findings, "MESSAGES-UNROUTABLE") != nullptr);
    CHECK_THAT(test::only(findings, "MESSAGES-UNROUTABLE")->remedy.text(),
               Catch::StartsWith("if that is the application that declares the binding: ") &&
                   Catch::EndsWith("else add a binding"));
}
