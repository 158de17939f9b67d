#include "cmd/page/policy.hpp"

#include "support/catch.hpp"
#include "support/fake_context.hpp"
#include "support/scripted_server.hpp"

#include <fmt/format.h>

using namespace rmqha;

TEST_CASE("what the broker would refuse stops all changes, and what is deleted does not")
{
    policy::Policy good{.vhost = "/", .name = "good"};
    good.definition = {{"max-length", "1"}};
    policy::Policy mirrored{.vhost = "/", .name = "ha"};
    mirrored.definition = {{"ha-mode", "\"all\""}};
    policy::Change const making{.kind = policy::ChangeKind::make, .before = {}, .after = mirrored};
    policy::Change const removing{.kind = policy::ChangeKind::remove, .before = mirrored, .after = {}};
    auto const rules = policy::rules_of("4.0.5");
    policy::refuse_untaken({{.kind = policy::ChangeKind::make, .before = {}, .after = good}, removing}, rules);
    try {
        policy::refuse_untaken({{.kind = policy::ChangeKind::make, .before = {}, .after = good}, making}, rules);
        FAIL("taken");
    } catch (base::Error const& error) {
        CHECK(error.code() == base::ExitCode::data);
        CHECK(error.what() == std::string(R"(policy "ha" in vhost "/": ha-mode is supported up to RabbitMQ 3.13)"));
        CHECK_THAT(error.hint().text(), Catch::Contains("quorum queues"));
    }
}

TEST_CASE("a vhost whose policies are kept from the user is told from one that has none")
{
    test::ScriptedServer const server([](test::Peer& peer) {
        auto const request = peer.read_until("\r\n\r\n");
        bool const hidden = request.find("/api/policies/of%2Fothers ") != std::string::npos;
        std::string const body = hidden ? R"({"error":"not_authorised","reason":"User not authorised"})" : "[]";
        peer.send(fmt::format("HTTP/1.1 {}\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{}",
                              hidden ? "401 Unauthorized" : "200 OK", body.size(), body));
    });
    test::FakeContext context({{.host = "127.0.0.1", .management_port = server.port(), .name = {}}});
    session::Management api(context, std::chrono::seconds(10));
    CHECK(policy::hidden_vhosts(api, {"empty", "full", "of/others"}, {{.vhost = "full", .name = "p"}}) ==
          std::vector<std::string>{"of/others"});
}

TEST_CASE("a policy is looked up in the list, which users without the tag policymaker may see")
{
    test::ScriptedServer const server([](test::Peer& peer) {
        auto const request = peer.read_until("\r\n\r\n");
        bool const single = request.find("/api/policies/%2F/") != std::string::npos;
        std::string const body =
            single ? R"({"error":"not_authorised","reason":"User not authorised"})"
                   : R"([{"vhost":"/","name":"cap","pattern":"","definition":{},"apply-to":"all","priority":0},)"
                     R"({"vhost":"/","name":"limit","pattern":"^a","definition":{},"apply-to":"all","priority":0}])";
        peer.send(fmt::format("HTTP/1.1 {}\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{}",
                              single ? "401 Unauthorized" : "200 OK", body.size(), body));
    });
    test::FakeContext context({{.host = "127.0.0.1", .management_port = server.port(), .name = {}}});
    session::Management api(context, std::chrono::seconds(10));
    auto const found = policy::get_policy(api, {.vhost = "/", .name = "limit"});
    REQUIRE(found);
    CHECK(found->pattern == "^a");
    CHECK_FALSE(policy::get_policy(api, {.vhost = "/", .name = "none"}));
}

TEST_CASE("the command that makes a policy says all of it")
{
    policy::Policy cap{.vhost = "/", .name = "cap"};
    cap.kind = policy::PolicyKind::operator_policy;
    cap.pattern = "^a b";
    cap.apply_to = "queues";
    cap.priority = -2;
    cap.definition = {{"max-length", "5"}, {"overflow", "\"drop-head\""}};
    CHECK(cmd::set_command(cap) == std::vector<std::string>{"rmqha", "policy", "set", "cap", "^a b", "--definition",
                                                            R"({"max-length":5,"overflow":"drop-head"})", "--apply-to",
                                                            "queues", "--priority", "-2", "--allow-unknown",
                                                            "--operator"});
}
