#include "base/advice.hpp"
#include "base/broker_tool.hpp"
#include "support/catch.hpp"

using namespace rmqha;

TEST_CASE("what a shell would expand within double quotes does not survive Debian's wrapper", "[base]")
{
    for (auto const* const word : {"billing$retry", "$(id)", "a`id`", R"(a\\b)", R"(a\"b)", R"(a\$)", "a\\", "a\n"}) {
        CAPTURE(word);
        CHECK_FALSE(base::survives_wrapper(word));
    }
    for (auto const* const word : {"orders", "a b", R"(a"b)", "it's", "~", "100%", R"(^(a\.b|\x24)$)"}) {
        CAPTURE(word);
        CHECK(base::survives_wrapper(word));
    }
}

TEST_CASE("a name with a leading dash is no option of a tool", "[base]")
{
    using Argv = std::vector<std::string>;
    CHECK(base::tool_argv({"t", "-p", "/"}, {"q"}) == Argv{"t", "-p", "/", "q"});
    CHECK(base::tool_argv({"t", "-p", "-v"}, {"q", "-n"}) == Argv{"t", "--vhost=-v", "--", "q", "-n"});
}

TEST_CASE("a remedy with such a name is run as the broker's user, except on a local cluster", "[base]")
{
    CHECK(base::tool_line({"rabbitmqctl", "purge_queue"}, {"a b"}) == "rabbitmqctl purge_queue 'a b'");
    auto const line = base::tool_line({"rabbitmqctl", "purge_queue"}, {"a$b"});
    CHECK(line == "sudo -u rabbitmq rabbitmqctl purge_queue 'a$b'");
    CHECK(("run " + line).reaching({.local = "c"}).text() ==
          "run rmqha cluster ctl --name c -- rabbitmqctl purge_queue 'a$b'");
}
