#include "health/clients.hpp"
#include "health/findings.hpp"
#include "support/catch.hpp"
#include "support/health_samples.hpp"

using namespace rmqha;
using namespace rmqha::health;

namespace {

management::ClientTotals quiet_totals()
{
    return {
        .connections = 10, .channels = 20, .opened = 0.2, .delivered = 500.0, .redelivered = 1.0, .unroutable = 3.0};
}

std::vector<Finding> client_findings(Clients clients, ClientLimits const& limits = {})
{
    auto snapshot = test::healthy_snapshot();
    snapshot.clients = std::move(clients);
    Rules rules;
    rules.clients = limits;
    std::vector<Finding> findings;
    add_client_findings(snapshot, rules, findings);
    return findings;
}

http::Result answered(std::string body)
{
    http::Response response;
    response.status = 200;
    response.body = std::move(body);
    return response;
}

} // namespace

TEST_CASE("clients that do nothing out of the ordinary are no finding, and nobody asks who they are")
{
    CHECK(client_findings({quiet_totals()}).empty());
    CHECK_FALSE(may_exceed(quiet_totals(), {}));
    CHECK_FALSE(may_exceed({}, {})); // not told
    CHECK(client_findings({management::ClientTotals{}}).empty());
}

TEST_CASE("connections are grouped by user and address, and the most channels of one of them count")
{
    auto const clients = clients_of({{"shop", "10.0.0.5", "", 1},
                                     {"shop", "10.0.0.5", "worker", 300},
                                     {"shop", "10.0.0.6", "", 2},
                                     {"audit", "10.0.0.5", "", 3}},
                                    {{"shop", "10.0.0.6", 4, 0}, {"shop", "10.0.0.6", 5, 2}});
    REQUIRE(clients.size() == 3);
    CHECK(clients.front().host == "10.0.0.5");
    CHECK(clients.front().connections == 2);
    CHECK(clients.front().channels == 300);
    CHECK(clients.front().opened == 0); // nobody was seen to open one
    CHECK(clients.front().given_name == "worker");
    auto const other = std::ranges::find(clients, "10.0.0.6", &Client::host);
    CHECK(other->redelivered == 9);
    CHECK(other->unroutable == 2);
}

TEST_CASE("each kind of trouble names the client that causes most of it")
{
    Client const leaking{.user = "shop",
                         .host = "10.0.0.5",
                         .given_name = "worker",
                         .connections = 1500,
                         .channels = 300,
                         .opened = 7,
                         .redelivered = 40,
                         .unroutable = 1};
    Client const other{.user = "audit", .host = "10.0.0.6", .given_name = "", .connections = 2, .unroutable = 9};
    auto totals = quiet_totals();
    totals.opened = 250.0;
    totals.delivered = 50.0;
    totals.redelivered = 40.0;
    totals.unroutable = 10.0;
    ClientLimits limits;
    limits.unroutable = 5;
    CHECK(may_exceed(totals, limits));
    auto const findings = client_findings({totals, {leaking, other}}, limits);
    REQUIRE(findings.size() == 5);
    CHECK(findings[0].code == "CLIENT-CONNECTIONS");
    CHECK(findings[0].object == "user \"shop\" on 10.0.0.5 (\"worker\")");
    CHECK(findings[0].evidence == "1,500 connections (client_connections_max 1,000)");
    CHECK(findings[1].code == "CLIENT-CHANNELS");
    CHECK_THAT(findings[2].evidence, Catch::Contains("250 new connections per second") && Catch::Contains("shop"));
    CHECK_THAT(findings[3].evidence, Catch::Contains("40 of 50 deliveries") && Catch::Contains("by user \"shop\""));
    CHECK_THAT(findings[4].evidence, Catch::Contains("10 messages per second") && Catch::Contains("by user \"audit\""));
    totals.redelivered = 9.0; // as many as a lost connection brings
    totals.delivered = 9.0;
    CHECK_FALSE(repeats_itself(totals, limits));
}

TEST_CASE("client totals: a broker without statistics tells none, one without traffic tells 0")
{
    auto const none = management::read_client_totals(answered(R"({"object_totals": {"connections": 3}})"));
    REQUIRE(problem_of(none) != nullptr);
    CHECK(problem_of(none)->kind == management::Problem::Kind::not_supported);
    auto const idle = management::read_client_totals(
        answered(R"({"object_totals": {"connections": 3}, "churn_rates": {}, "message_stats": {}})"));
    REQUIRE(value_of(idle) != nullptr);
    CHECK(value_of(idle)->connections == 3U);
    CHECK_FALSE(value_of(idle)->channels);
    CHECK(value_of(idle)->unroutable == 0.0);
    auto const busy = management::read_client_totals(answered(
        R"({"churn_rates": {"connection_created_details": {"rate": 2.5}},
            "message_stats": {"return_unroutable_details": {"rate": 1}, "drop_unroutable_details": {"rate": 2}}})"));
    CHECK(value_of(busy)->opened == 2.5);
    CHECK(value_of(busy)->unroutable == 3.0);
}
