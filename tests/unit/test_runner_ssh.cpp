#include "runner/ssh.hpp"

#include "base/stop.hpp"
#include "support/catch.hpp"

using namespace rmqha;
using namespace std::chrono_literals;
using base::ExitCode;
using config::RunnerSettings;
using Kind = config::RunnerSettings::Kind;
using Words = std::vector<std::string>;

namespace {

std::string destination(std::string const& node, Kind kind, std::vector<std::string> const& nodes)
{
    config::Settings settings;
    settings.runner.kind = kind;
    for (auto const& text : nodes) {
        settings.nodes.push_back(config::parse_node(text));
    }
    return runner::ssh_destination(node, settings, "mq1.example.com").value_or("here");
}

base::Error failure(std::string const& errors)
{
    base::Finished finished{255, "", errors};
    try {
        runner::settle_ssh(finished, "rabbit@a", "ops@a");
    } catch (base::Error const& error) {
        return error;
    }
    FAIL("no failure: " << errors);
    throw std::logic_error("not reached");
}

} // namespace

TEST_CASE("a node's host is where its settings say, else what its name says", "[runner]")
{
    CHECK(destination("rabbit@a", Kind::automatic, {"10.0.0.1,name=rabbit@a"}) == "10.0.0.1");
    CHECK(destination("rabbit@a", Kind::automatic, {"a.example.com", "b.example.com"}) == "a.example.com");
    CHECK(destination("rabbit@a.two.com", Kind::automatic, {"a.one.com,ssh=one", "a.two.com,ssh=two"}) == "two");
    CHECK(destination("rabbit@a", Kind::automatic, {"balancer"}) == "a");
    CHECK(destination("rabbit@a", Kind::automatic, {"localhost:5673,name=rabbit@a"}) == "a"); // a forwarded port
    CHECK(destination("rabbit@a", Kind::automatic, {"a,ssh=ops@a.mgmt:2222"}) == "ops@a.mgmt:2222");
    CHECK(destination("10.0.0.1:5672", Kind::automatic, {"10.0.0.1:5672"}) == "10.0.0.1");
    CHECK(destination("rabbit@10.0.0.2", Kind::automatic, {"10.0.0.1"}) == "10.0.0.2");
}

TEST_CASE("a node without a name is called after its host", "[runner]")
{
    CHECK(runner::node_name(config::parse_node("a.example.com"), "here") == "rabbit@a");
    CHECK(runner::node_name(config::parse_node("localhost"), "here.example.com") == "rabbit@here");
    CHECK(runner::node_name(config::parse_node("a,name=hare@b"), "here") == "hare@b");
}

TEST_CASE("ssh is left out for nodes of this host, unless it is wanted", "[runner]")
{
    CHECK(destination("rabbit@mq1", Kind::automatic, {"balancer"}) == "here");
    CHECK(destination("rabbit@mq1.example.com", Kind::automatic, {"balancer"}) == "here");
    CHECK(destination("rabbit@mq1.example.org", Kind::automatic, {"balancer"}) == "mq1.example.org");
    CHECK(destination("rabbit@localhost", Kind::automatic, {"127.0.0.1"}) == "here");
    CHECK(destination("rabbit@mq1", Kind::automatic, {"mq1,ssh=mq1"}) == "mq1");
    CHECK(destination("rabbit@mq1", Kind::ssh, {"balancer"}) == "mq1");
    CHECK(destination("rabbit@mq1", Kind::local, {"balancer"}) == "here");
    CHECK(destination("rabbit@alias", Kind::local, {"localhost,name=rabbit@alias"}) == "here");
    CHECK_THROWS_WITH(destination("rabbit@mq2", Kind::local, {"mq2"}),
                      "rabbit@mq2: is not on this host, mq1.example.com");
}

TEST_CASE("ssh is given user, port and configuration as it takes them", "[runner]")
{
    RunnerSettings settings;
    CHECK(runner::ssh_words(settings, "a", "id") == Words{"ssh", "a", "id"});
    CHECK(runner::ssh_words(settings, "ops@a:2222", "id") == Words{"ssh", "ssh://ops@a:2222", "id"});
    CHECK(runner::ssh_words(settings, "2001:db8::1", "id") == Words{"ssh", "2001:db8::1", "id"});
    CHECK(runner::ssh_words(settings, "[2001:db8::1]", "id") == Words{"ssh", "ssh://[2001:db8::1]", "id"});
    settings.user = "root";
    settings.ssh_config = "/etc/s";
    CHECK(runner::ssh_words(settings, "a", "id") == Words{"ssh", "-F", "/etc/s", "-l", "root", "a", "id"});
    CHECK(runner::ssh_words(settings, "ops@a", "id") == Words{"ssh", "-F", "/etc/s", "ops@a", "id"});
}

TEST_CASE("ssh never asks, and does not wait for ever", "[runner]")
{
    auto const argv = runner::ssh_argv(runner::ssh_login({}, "a"), "/s", "id");
    for (auto const* const word : {"BatchMode=yes", "ConnectTimeout=15", "ServerAliveInterval=5", "/s", "a"}) {
        CHECK(std::ranges::count(argv, word) == 1);
    }
}

TEST_CASE("commands that share a session keep their own output, errors and status", "[runner]")
{
    auto const line = runner::joined_lines({"printf a", "sh -c 'echo b; printf c >&2; exit 3'", "true"}, "MARK:");
    auto const each = runner::split_by_marks(base::run({.argv = {"sh", "-c", line}}, base::k_never, base::Stop()), "MARK:");
    Words found;
    for (auto const& one : each) {
        found.push_back(std::to_string(one.status) + "|" + one.output + "|" + one.errors);
    }
    CHECK(found == Words{"0|a|", "3|b\n|c", "0||"});
}

TEST_CASE("how a tool ended is told from how ssh did", "[runner]")
{
    base::Finished finished{255, "out", "said\n\nrmqha: ended with 255\n"};
    runner::settle_ssh(finished, "rabbit@a", "a");
    CHECK(finished.status == 255);
    CHECK(finished.errors == "said\n");
    finished = {0, "", "\nrmqha: ended with 70\n"};
    runner::settle_ssh(finished, "rabbit@a", "a");
    CHECK(finished.status == 70);
    CHECK(finished.errors.empty());
}

TEST_CASE("what ssh says is put as a reason, a code and a way out", "[runner]")
{
    struct Row {
        char const* said;
        ExitCode code;
        char const* reason;
        char const* hint;
    };
    auto const row = GENERATE(values<Row>({
        {"ssh: connect to host a port 22: Connection refused\r\n", ExitCode::unavailable,
         "connect to host a port 22: Connection refused", ""},
        {"ops@a: Permission denied (publickey).\r\n", ExitCode::denied, "ops@a: Permission denied (publickey)",
         "ssh ops@a"},
        {"No ED25519 host key is known for a and you have requested strict checking.\r\nHost key verification "
         "failed.\r\n",
         ExitCode::denied, "Host key verification failed", "accept it once"},
        {"@@\n@ WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED! @\n@@\nHost key verification failed.\r\n",
         ExitCode::denied, "REMOTE HOST IDENTIFICATION HAS CHANGED", "new key"},
        {"ssh: Could not resolve hostname a: Name or service not known\r\n", ExitCode::no_host,
         "Could not resolve hostname a: Name or service not known", "ssh=USER@HOST"},
        {"Connection timed out during banner exchange\r\n", ExitCode::timeout,
         "Connection timed out during banner exchange", ""},
        {"half of what the tool said", ExitCode::unavailable, "half of what the tool said", ""},
        {"", ExitCode::unavailable, "the connection was lost", ""},
    }));
    auto const error = failure(row.said);
    CHECK(error.what() == std::string("rabbit@a: ssh ops@a: ") + row.reason);
    CHECK(error.code() == row.code);
    CHECK_THAT(error.hint().text(), Catch::Contains(row.hint));
}
