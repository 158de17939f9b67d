#include "base/certificate_remedies.hpp"
#include "logs/cause.hpp"
#include "support/catch.hpp"
#include "support/log_samples.hpp"

using namespace rmqha;

namespace {

/// The two lines in which the broker says why it closed a channel or a connection.
test::Logs refused_with(std::string const& reason, int times = 1)
{
    test::Logs logs;
    std::string const client = " <0.9.0> (10.0.0.5:4711 -> 10.0.0.1:5672, vhost: '/', user: 'shop'";
    auto const head = reason.contains("channel exception")
                          ? "Channel error on connection" + client + "), channel 1:"
                          : "Error on AMQP connection" + client + ", state: running), channel 0:";
    for (int i = 0; i < times; ++i) {
        bool const stands_alone = reason.starts_with("TLS") || reason.starts_with('{') || reason.starts_with("HTTP");
        logs.raw("a@h", (stands_alone ? "" : test::log_line(i, "error", head)) + test::log_line(i, "error", reason));
    }
    return logs;
}

} // namespace

TEST_CASE("each reason for which the broker refuses clients has its own summary")
{
    std::string const failed = " caused a channel exception precondition_failed: ";
    std::string const peer = R"(,"..."}} error during handshake for protocol 'amqp/ssl' and peer 10.0.0.5:4711)";
    std::vector<std::pair<std::string, std::string>> const cases{
        {"operation queue.declare" + failed +
             "inequivalent arg 'x-queue-type' for queue 'q' in vhost '/': received none but current is the value "
             "'quorum' of type 'longstr'",
         "differently from the one that exists"},
        {"operation exchange.declare" + failed + "unknown exchange type 'x-delayed-message'",
         "a type that the broker does not"},
        {"operation basic.publish" + failed + "message size 17000000 is larger than configured max size 16777216",
         "too large"},
        {"operation queue.declare" + failed + "cannot declare queue 'q': queue limit in vhost '/' (5) is reached",
         "a limit of a vhost"},
        {"operation basic.ack" + failed + "unknown delivery tag 5", "acknowledge a message twice"},
        {" operation queue.declare caused a connection exception internal_error: \"Feature `transient_nonexcl_queues` "
         "is "
         "deprecated.\"",
         "deprecated feature"},
        {" operation basic.consume caused a connection exception not_implemented: \"queue 'q' in vhost '/' does not "
         "support global qos\"",
         "global prefetch"},
        {"access to vhost '/' refused for user 'shop': connection limit (5) is reached", "a limit of a vhost"},
        {"access to vhost 'other' refused for user 'shop'", "lack a permission"},
        {"HTTP access denied: user 'shop' - Not management user", "lack a permission"},
        {"operation queue.declare caused a channel exception resource_locked: cannot obtain exclusive access to locked "
         "queue 'q' in vhost '/'",
         "exclusive to another"},
        {"operation basic.consume caused a channel exception not_found: no queue 'q' in vhost '/'",
         "queue or exchange that does not exist"},
        {"vhost shop not found", "a vhost that does not exist"},
        {"TLS client detected on non-TLS AMQP port.", "speak TLS to a port that does not"},
        {"{tls_alert,{unexpected_message" + peer, "plain AMQP to a TLS port"},
        {"{tls_alert,{bad_record_mac" + peer, "reject the broker's TLS certificate"},
        {"TLS server: In state wait_cert generated SERVER ALERT: Fatal - Certificate required",
         "have no TLS certificate"},
        {"{tls_alert,{unknown_ca" + peer, "does not trust the client's certificate"},
        {"operation tx.commit" + failed + "channel is not transactional", "closes channels or connections"}};
    for (auto const& [line, summary] : cases) {
        INFO(line);
        auto const causes = refused_with(line).diagnose().causes;
        REQUIRE(causes.size() == 1);
        CHECK(causes.front().code == "CLIENTS-REFUSED");
        CHECK_THAT(causes.front().summary, Catch::Contains(summary));
    }
}

TEST_CASE("a TLS alert of the client is about the broker's certificate, and certain only if it has one reading")
{
    using logs::Certainty;
    std::vector<std::tuple<std::string, std::string, Certainty>> const cases{
        {"Certificate Expired", base::k_renew_certificate, Certainty::certain},
        {"Unknown CA", base::k_complete_chain, Certainty::certain},
        {"Decrypt Error", base::k_match_key, Certainty::probable},
        {"Bad Certificate", base::k_match_name, Certainty::probable}};
    for (auto const& [alert, remedy, certainty] : cases) {
        auto const notice = "TLS server: In state certify received CLIENT ALERT: Fatal - " + alert;
        auto const error = R"({tls_alert,{some_atom,")" + notice +
                           R"(\n"}} error during handshake for protocol 'amqp/ssl' and peer 10.0.0.5:4711)";
        for (auto const& line : {notice, error}) {
            INFO(line);
            auto const causes = refused_with(line).diagnose().causes;
            REQUIRE(causes.size() == 1);
            CHECK_THAT(causes.front().summary, Catch::StartsWith("clients reject the broker's TLS certificate"));
            CHECK(causes.front().remedy == remedy);
            CHECK(causes.front().certainty == certainty);
        }
    }
}

TEST_CASE("a passive declaration is no refusal until it persists")
{
    std::string const line = "operation queue.declare caused a channel exception not_found: no queue 'q' in vhost '/'";
    CHECK(refused_with(line, 9).diagnose().causes.empty());
    CHECK_THAT(refused_with(line, 10).diagnose().causes.at(0).evidence.at(0),
               Catch::Contains(R"(user "shop" on 10.0.0.5)"));
}

TEST_CASE("a client that is dropped for not reading is counted once, and needs a prefetch limit")
{
    std::string const client = "AMQP connection <0.613.0> (127.0.0.1:35298 -> 127.0.0.1:30801 - scan worker";
    std::string const running = "Error on " + client + ", vhost: '/', user: 'rmqha', state: running), channel 1:";
    test::Logs logs;
    if (GENERATE(true, false)) { // 4.2.5
        logs.add("a@h", 1, running, "error").add("a@h", 1, " {shutdown,{writer,send_failed,timeout}}", "error");
        logs.add("a@h", 2, running + "error while terminating:", "error").add("a@h", 2, "shutdown", "error");
    } else { // 3.13.7
        logs.add("a@h", 1, "closing " + client + "):", "error").add("a@h", 1, "{writer,send_failed,timeout}", "error");
    }
    auto const diagnosis = logs.diagnose();
    REQUIRE(test::codes_of(diagnosis) == std::vector<std::string>{"CLIENTS-NOT-READING"});
    CHECK_THAT(diagnosis.causes.front().summary, Catch::Contains("once"));
    CHECK_THAT(diagnosis.causes.front().remedy.text(), Catch::Contains("prefetch"));
}

TEST_CASE("a refusal names the connection as its client has, until the address is used again")
{
    std::string const address = "10.0.0.5:4711 -> 10.0.0.1:5672";
    std::string const connection = GENERATE_COPY("<0.9.0> (" + address + ")", address); // 3.13.7, 4.2.5
    bool const is_closed = GENERATE(false, true);
    test::Logs logs;
    logs.add("a@h", 1, "connection " + connection + " has a client-provided name: new - worker");
    if (is_closed) {
        logs.add("a@h", 2,
                 "closing AMQP connection <0.9.0> (" + address + " - new - worker, vhost: '/', user: 'shop')");
    }
    logs.add("a@h", 3,
             "Channel error on connection <0.9.0> (" + address + ", vhost: '/', user: 'shop'), channel 1:", "error");
    logs.add("a@h", 3, "operation basic.ack caused a channel exception precondition_failed: unknown delivery tag 5",
             "error");
    CHECK_THAT(logs.diagnose().causes.at(0).evidence.at(0),
               Catch::EndsWith(is_closed ? R"(: user "shop" on 10.0.0.5)"
                                         : R"(: connection "new - worker" of user "shop" on 10.0.0.5)"));
}
