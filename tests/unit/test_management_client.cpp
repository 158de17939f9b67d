#include "base/error.hpp"
#include "base/stop.hpp"
#include "management/client.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/fake_transport.hpp"
#include "support/manual_clock.hpp"
#include "support/recorded.hpp"

using namespace rmqha;
using namespace std::chrono_literals;

namespace {

/// Two nodes, a and b, behind a client.
struct Nodes {
    management::Client client()
    {
        return {{{.host = "a", .management_port = 1}, {.host = "b", .management_port = 1}},
                {.credentials = {"ops", "secret", true}},
                {transport, stop, clock}};
    }
    void alive(std::string const& node) { transport.answer("http://" + node + ":1/api/whoami", 200, "{}"); }
    void dead(std::string const& node, http::FaultKind kind)
    {
        transport.fault("http://" + node + ":1/api/whoami", kind, "refused");
    }

    test::FakeTransport transport;
    test::ManualClock clock;
    base::Stop stop;
};

/// Silent for 2 s, then asked with no time left.
class SilentTransport final : public http::Transport {
public:
    std::vector<http::Result> perform(std::vector<http::Request> const& /*requests*/, base::TimePoint /*deadline*/,
                                      base::Stop const& /*stop*/) override
    {
        auto const first = m_calls++ == 0;
        return {http::Fault{http::FaultKind::timed_out, first ? "no answer within 2.0s" : "no connection within 0.1ms",
                            first ? 2s : 0s}};
    }

private:
    int m_calls = 0;
};

int status_of(http::Result const& result)
{
    auto const* const response = std::get_if<http::Response>(&result);
    return response != nullptr ? response->status : 0;
}

} // namespace

TEST_CASE("a client asks the first node that answers, and stays with it")
{
    Nodes nodes;
    nodes.dead("a", http::FaultKind::refused);
    nodes.alive("b");
    nodes.transport.answer("http://b:1/api/policies", 200, "[]");
    auto client = nodes.client();
    CHECK(status_of(client.get("/api/policies", nodes.clock.now() + 10s)) == 200);
    CHECK(client.asked() == "b:1");
    auto const before = nodes.transport.calls();
    CHECK(status_of(client.get("/api/policies", nodes.clock.now() + 10s)) == 200);
    CHECK(nodes.transport.calls() == before + 1);
}

TEST_CASE("a server without a management API at its root is passed over, and named when there is no other")
{
    Nodes nodes;
    nodes.transport.answer("http://a:1/api/whoami", 404, "");
    nodes.alive("b");
    auto client = nodes.client();
    client.get("/api/policies", nodes.clock.now() + 10s);
    CHECK(client.asked() == "b:1");

    nodes.dead("b", http::FaultKind::refused);
    auto other = nodes.client();
    auto const error = test::error_of([&] { other.get("/api/policies", nodes.clock.now() + 10s); });
    CHECK(error.code() == base::ExitCode::unavailable);
    CHECK_THAT(error.what(), Catch::Contains("a:1 answers, but has no /api/whoami"));
}

TEST_CASE("behind a proxy that decodes paths nothing is asked about a name with a slash, and the proxy is named")
{
    Nodes nodes;
    nodes.alive("a");
    nodes.transport.answer("http://a:1/api/whoami%2F", 200, R"({"name":"ops","tags":[]})");
    nodes.transport.answer("http://a:1/api/queues?name=%2F", 200, "[]");
    nodes.transport.answer("http://a:1/api/policies/%2F", 200, "[]"); // in truth those of all vhosts
    auto client = nodes.client();
    auto const deadline = nodes.clock.now() + 10s;
    CHECK(status_of(client.get("/api/queues?name=%2F", deadline)) == 200);
    auto const error = test::error_of([&] { client.get("/api/policies/%2F", deadline); });
    CHECK(error.code() == base::ExitCode::protocol);
    CHECK_THAT(error.what(), Catch::Contains("a proxy in front of a:1"));
    auto const purge = [&] { client.write({.method = "DELETE", .path = "/api/queues/%2F/q/contents"}, deadline); };
    CHECK(test::error_of(purge).code() == base::ExitCode::protocol);
    CHECK(nodes.transport.asked().back().method == "GET");
}

TEST_CASE("a proxy that answers for a dead node is not taken for the cluster")
{
    Nodes nodes;
    nodes.transport.answer("http://a:1/api/whoami", 502, "<html>Bad Gateway</html>");
    nodes.alive("b");
    auto client = nodes.client();
    client.get("/api/policies", nodes.clock.now() + 10s);
    CHECK(client.asked() == "b:1");
}

TEST_CASE("a node that never carries out a write leaves the others time to do it")
{
    Nodes nodes;
    nodes.alive("a");
    nodes.alive("b");
    auto client = nodes.client();
    client.write({.method = "PUT", .path = "/api/x"}, nodes.clock.now() + 10s);
    CHECK(nodes.transport.deadline() == nodes.clock.now() + 5s);
    client.get("/api/x", nodes.clock.now() + 10s);
    CHECK(nodes.transport.deadline() == nodes.clock.now() + 10s);
}

TEST_CASE("a node that is lost between two requests is replaced by the next")
{
    Nodes nodes;
    nodes.alive("a");
    nodes.alive("b");
    nodes.transport.fault("http://a:1/api/policies", http::FaultKind::lost, "connection lost");
    nodes.transport.answer("http://b:1/api/policies", 200, "[]");
    auto client = nodes.client();
    CHECK(status_of(client.get("/api/policies", nodes.clock.now() + 10s)) == 200);
    CHECK(client.asked() == "b:1");
}

TEST_CASE("without a deadline no node is waited for without end")
{
    Nodes nodes;
    nodes.alive("a");
    nodes.alive("b");
    nodes.transport.fault("http://a:1/api/policies", http::FaultKind::timed_out, "no answer");
    nodes.transport.answer("http://b:1/api/policies", 200, "[]");
    auto client = nodes.client();
    CHECK(status_of(client.get("/api/policies", base::k_never)) == 200);
    CHECK(client.asked() == "b:1");
    nodes.dead("a", http::FaultKind::timed_out);
    nodes.dead("b", http::FaultKind::timed_out);
    CHECK_THROWS_AS(nodes.client().get("/api/policies", base::k_never), base::Error);
    CHECK(nodes.transport.deadline() <= nodes.clock.now() + 65s);
}

TEST_CASE("a node that was silent until the deadline is not asked next")
{
    Nodes nodes;
    nodes.alive("a");
    nodes.alive("b");
    nodes.transport.fault("http://a:1/api/policies", http::FaultKind::timed_out, "no answer");
    nodes.transport.answer("http://b:1/api/policies", 200, "[]");
    auto client = nodes.client();
    CHECK(status_of(client.get("/api/policies", nodes.clock.now())) == 0);
    CHECK(client.asked() == "a:1");
    CHECK(status_of(client.get("/api/policies", nodes.clock.now())) == 200);
}

TEST_CASE("a POST or DELETE is not said twice when it may be done already, a PUT is")
{
    using http::FaultKind;
    Nodes nodes;
    nodes.alive("a");
    nodes.alive("b");
    std::string const method = GENERATE("POST", "DELETE", "PUT");
    auto const kind = GENERATE(FaultKind::lost, FaultKind::timed_out, FaultKind::refused);
    nodes.transport.answer(method, "http://a:1/api/x", test::fault(kind, "no answer"));
    nodes.transport.answer(method, "http://b:1/api/x", test::answered("{}"));
    auto client = nodes.client();
    bool const again = method == "PUT" || kind == FaultKind::refused;
    INFO(method << " " << static_cast<int>(kind));
    CHECK(status_of(client.write({.method = method, .path = "/api/x"}, nodes.clock.now() + 10s)) == (again ? 200 : 0));
    CHECK(client.asked() == (again ? "b:1" : "a:1"));
}

TEST_CASE("no node that answers is an error which names each and its reason")
{
    Nodes nodes;
    nodes.dead("a", http::FaultKind::refused);
    nodes.dead("b", http::FaultKind::refused);
    auto client = nodes.client();
    auto const code = [&] {
        try {
            client.get("/api/policies", nodes.clock.now() + 10s);
        } catch (base::Error const& error) {
            CHECK(std::string(error.what()) ==
                  "cannot reach the management API of any of 2 nodes: a:1 refused; b:1 refused");
            return error.code();
        }
        return base::ExitCode::ok;
    };
    CHECK(code() == base::ExitCode::unavailable);
}

TEST_CASE("where TLS fails with all nodes, the way out is not another address")
{
    Nodes nodes;
    nodes.dead("a", http::FaultKind::tls);
    nodes.dead("b", http::FaultKind::tls);
    auto client = nodes.client();
    auto const error = test::error_of([&] { client.get("/api/policies", nodes.clock.now() + 10s); });
    CHECK(error.code() == base::ExitCode::protocol);
    CHECK_THAT(error.hint().text(), Catch::Contains("--cacert"));
}

TEST_CASE("nodes that stay silent are asked once more before that is a timeout")
{
    Nodes nodes;
    nodes.dead("a", http::FaultKind::timed_out);
    nodes.dead("b", http::FaultKind::refused);
    auto client = nodes.client();
    try {
        client.get("/api/policies", nodes.clock.now() + 10s);
        FAIL("answered");
    } catch (base::Error const& error) {
        CHECK(error.code() == base::ExitCode::timeout);
    }
    CHECK(nodes.transport.calls() == 3);
}

TEST_CASE("a node that was silent is told with its longest wait")
{
    SilentTransport transport;
    test::ManualClock clock;
    base::Stop stop;
    management::Client client({{.host = "a", .management_port = 1}}, {}, {transport, stop, clock});
    CHECK_THROWS_WITH(client.get("/api/policies", clock.now() + 2s), Catch::EndsWith(": a:1 no answer within 2.0s"));
}

TEST_CASE("no request goes out about a name that a path loses")
{
    Nodes nodes;
    nodes.alive("a");
    auto client = nodes.client();
    auto const deadline = nodes.clock.now() + 10s;
    for (std::string const name : {"", ".", ".."}) {
        for (auto const& path : {"/api/queues/%2F/" + name, "/api/queues/" + name + "/contents"}) {
            auto const ask = [&] { client.get(path, deadline); };
            auto const purge = [&] { client.write({.method = "DELETE", .path = path}, deadline); };
            CHECK(test::error_of(ask).code() == base::ExitCode::data);
            CHECK(test::error_of(purge).code() == base::ExitCode::data);
        }
    }
    CHECK(nodes.transport.calls() == 0);
    nodes.transport.answer("http://a:1/api/queues/%2F/...?name=.&use=/../", 200, "[]");
    CHECK(status_of(client.get("/api/queues/%2F/...?name=.&use=/../", deadline)) == 200);
}

TEST_CASE("a wrong password is an answer too")
{
    Nodes nodes;
    nodes.transport.answer("http://a:1/api/whoami", 401, R"({"error":"not_authorized"})");
    nodes.transport.answer("http://a:1/api/policies", 401, R"({"error":"not_authorized"})");
    auto client = nodes.client();
    CHECK(status_of(client.get("/api/policies", nodes.clock.now() + 10s)) == 401);
}

TEST_CASE("what the user's tags forbid is denied without a request, which the broker would log")
{
    for (auto const& [tag, path, status] :
         {std::tuple("monitoring", "/api/users", 401), std::tuple("monitoring", "/api/parameters/shovel", 401),
          std::tuple("policymaker", "/api/parameters/shovel", 200), std::tuple("administrator", "/api/users", 200)}) {
        CAPTURE(tag, path);
        Nodes nodes;
        nodes.transport.answer("http://a:1/api/whoami", 200, R"({"name":"ops","tags":")" + std::string(tag) + "\"}");
        nodes.transport.answer("http://a:1" + std::string(path), 200, "[]");
        CHECK(status_of(nodes.client().get(path, nodes.clock.now() + 10s)) == status);
    }
}
