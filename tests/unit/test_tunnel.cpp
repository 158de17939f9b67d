#include "config/settings.hpp"
#include "failover/watch.hpp"
#include "health/tunnels.hpp"
#include "health/unreached.hpp"
#include "session/identity.hpp"
#include "support/error_of.hpp"
#include "tunnel/via.hpp"

using namespace rmqha;

namespace {

config::Settings settings_via(std::string const& via, std::string const& name_space = "mq")
{
    return config::resolve({{.values = {{"node", {"a", "b"}}, {"via", {via}}, {"runner.namespace", {name_space}}}}});
}

/// Node a answers, and reports whether b runs; the tunnel to b has failed.
health::Answers with_failed_tunnel(bool b_runs)
{
    health::Answers answers;
    answers.nodes.resize(2);
    answers.nodes[0].node = {.host = "a", .name = "rabbit@a"};
    answers.nodes[0].login.asked.outcome = health::Asked::Outcome::answered;
    std::vector<management::Node> members(2);
    members[0].name = "rabbit@a";
    members[0].running = true;
    members[1].name = "rabbit@b";
    members[1].running = b_runs;
    answers.nodes[0].nodes = members;
    answers.nodes[1].node = {.host = "b", .name = "rabbit@b"};
    answers.nodes[1].nodes = management::Problem{};
    answers.nodes[1].whoami = management::Problem{};
    answers.nodes[1].metrics = management::Problem{};
    answers.nodes[1].login = {.asked = {.outcome = health::Asked::Outcome::failed, .reason = "the tunnel failed"},
                              .no_tunnel = true};
    health::discard_if_tunnel_failed(answers);
    return answers;
}

} // namespace

TEST_CASE("a tunnel is named without its password")
{
    auto const via = tunnel::parse_via("SOCKS5://me:p%40ss@[::1]/");
    CHECK(via.password == "p@ss");
    CHECK(tunnel::label(via) == "socks5://[::1]:1080");
    CHECK(tunnel::label(tunnel::parse_via("ssh://admin@bastion")) == "ssh://admin@bastion");
    CHECK(tunnel::label(tunnel::parse_via("http://me:secret@proxy:3128")) == "http://proxy:3128");
}

TEST_CASE("what is no tunnel is refused, and not quoted")
{
    for (auto const* const text :
         {"bastion", "ftp://me:secret@host", "http://me:secret@proxy", "ssh://me:secret@host",
          "socks5://me:secret%@host", "socks5://me:secret", "ssh://-oProxyCommand=x", "ssh://"}) {
        CAPTURE(text);
        auto const error = test::error_of([&] { settings_via(text); });
        CHECK(error.code() == base::ExitCode::usage);
        CHECK(!std::string(error.what()).contains("secret"));
    }
}

TEST_CASE("equal addresses behind different tunnels are different clusters")
{
    auto const prod = settings_via("kubectl", "prod");
    CHECK(prod.nodes[0].tunnel == prod.nodes[1].tunnel);
    CHECK(session::share_a_node(prod, settings_via("kubectl", "prod")));
    CHECK_FALSE(session::share_a_node(prod, settings_via("kubectl", "staging")));
    CHECK(config::cluster_label(prod) != config::cluster_label(settings_via("kubectl", "staging")));
    CHECK(config::file_name(prod.nodes) != config::file_name(settings_via("none").nodes));
}

TEST_CASE("a failed tunnel leaves the cluster unknown, and the controller waiting")
{
    auto const snapshot = health::assemble(with_failed_tunnel(true));
    auto const why = health::why_not_reached(snapshot);
    REQUIRE(why);
    CHECK(health::unreached(*why, snapshot, health::Severity::critical, {}).severity == health::Severity::unknown);
    CHECK(failover::Watch({}, {}).look(snapshot).held == "the tunnel failed");
}

TEST_CASE("a node that its peers miss is down, even if no tunnel leads to it")
{
    auto const snapshot = health::assemble(with_failed_tunnel(false));
    CHECK_FALSE(health::why_not_reached(snapshot));
    CHECK(snapshot.nodes[1].state == health::NodeState::down);
}
