#include "management/problem.hpp"
#include "session/management.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/fake_management.hpp"
#include "support/scripted_server.hpp"

using namespace rmqha;

TEST_CASE("what a command can do without does not end it when no node is reached")
{
    test::FakeContext context({{.host = "127.0.0.1", .management_port = test::refusing_port(), .name = {}}});
    session::Management api(context, std::chrono::seconds(10));
    CHECK_THROWS_AS(api.get("/api/overview"), base::Error);
    CHECK(std::holds_alternative<http::Fault>(api.get("/api/overview", std::chrono::seconds(5))));
}

TEST_CASE("the next node is asked when the first refuses the connection, or is lost later", "[session]")
{
    test::FakeManagement broker;
    auto const path = std::string(management::path::k_cluster_id);
    broker.transport.answer("http://127.0.0.1:2" + path, 200, R"({"value":"second"})");
    auto const lost = GENERATE_COPY(std::string("/api/whoami"), path);
    broker.transport.fault("http://127.0.0.1:1" + lost, http::FaultKind::refused, "refused");
    CHECK(broker.api.get(path, management::read_cluster_id, "cluster ID") == "second");
}

TEST_CASE("--deadline gives a slow request more time than the command would allow it", "[session]")
{
    using namespace std::chrono_literals;
    test::FakeManagement broker;
    auto const time_of_request = [&] {
        broker.api.allow(broker.context, 20s);
        broker.api.get("/api/definitions");
        return broker.transport.deadline() - broker.context.clock.now();
    };
    CHECK(time_of_request() <= 20s);
    broker.context.given_deadline = 10min;
    CHECK(time_of_request() >= 5min); // the other node gets the rest
}

TEST_CASE("a DELETE whose answer is lost is not sent to another node", "[session]")
{
    test::FakeManagement broker;
    broker.transport.answer("DELETE", "/api/queues/%2F/q", http::Fault{http::FaultKind::lost, "reset"});
    CHECK(std::holds_alternative<http::Fault>(broker.api.write({.method = "DELETE", .path = "/api/queues/%2F/q"})));
    CHECK(std::ranges::count(broker.transport.asked(), "DELETE", &http::Request::method) == 1);
}

TEST_CASE("a failure names no node if none was reached", "[session]")
{
    test::FakeManagement broker;
    auto const problem = management::problem_in(http::Fault{http::FaultKind::lost, "cannot reach the management API"});
    auto const error = test::error_of([&] { broker.api.fail(problem.value(), "overview"); });
    CHECK(std::string(error.what()) == "overview: cannot reach the management API");
}

TEST_CASE("a refusal names the subject and the node, and has the exit code of its kind", "[session]")
{
    test::FakeManagement broker;
    auto const refusal = [&](int status, char const* body) {
        broker.transport.answer("/api/vhosts", status, body);
        return test::error_of([&] { broker.api.get("/api/vhosts", management::read_vhosts, "vhosts"); });
    };
    auto const login = refusal(401, R"({"error":"not_authorized"})");
    CHECK(login.code() == base::ExitCode::denied);
    CHECK(std::string(login.what()) == "vhosts: 127.0.0.1:1 answered: user or password refused");
    CHECK_THAT(login.hint().text(), Catch::Contains("--password-file"));

    auto const tag = refusal(401, R"({"error":"not_authorised","reason":"Not monitor user"})");
    CHECK(tag.code() == base::ExitCode::denied);
    CHECK(tag.hint().empty());

    CHECK(refusal(500, "").code() == base::ExitCode::unavailable);
    CHECK(refusal(200, "<html>").code() == base::ExitCode::protocol);
}
