#include "base/error.hpp"
#include "config/node.hpp"
#include "support/catch.hpp"

using namespace rmqha;
using config::Node;
using config::parse_node;

TEST_CASE("a node is read as it is written", "[config]")
{
    CHECK(parse_node("rabbit1") == Node{.host = "rabbit1", .name = ""});
    CHECK(parse_node("rabbit1:5673") == Node{.host = "rabbit1", .port = 5673, .name = ""});
    CHECK(parse_node("10.0.0.1:1,management=2,prometheus=3,weight=10,name=rabbit@r1") == Node{.host = "10.0.0.1",
                                                                                              .port = 1,
                                                                                              .management_port = 2,
                                                                                              .prometheus_port = 3,
                                                                                              .weight = 10,
                                                                                              .name = "rabbit@r1"});
    CHECK(parse_node("rabbit1,ssh=ops@mq1:2222").ssh == "ops@mq1:2222");
    CHECK(parse_node("[::1]") == Node{.host = "::1", .name = ""});
    CHECK(parse_node("[fe80::1%eth0]:5671,weight=2") ==
          Node{.host = "fe80::1%eth0", .port = 5671, .weight = 2, .name = ""});
}

TEST_CASE("a node that cannot be is refused with the part that is wrong", "[config]")
{
    struct Row {
        char const* text;
        char const* message;
    };
    auto const row = GENERATE(values<Row>({
        {"", "host \"\""},
        {":5672", "host \"\""},
        {"a b", "host \"a b\""},
        {"a/b", "host \"a/b\""},
        {"-a", "host \"-a\""},
        {"a:", "port: must be a number"},
        {"a:0", "port \"0\""},
        {"a:65536", "port \"65536\""},
        {"a:56x", "port: must be a number"},
        {"::1", "needs brackets"},
        {"[::1", "not an IPv6 address"},
        {"[rabbit]", "not an IPv6 address"},
        {"[::1]5672", "unexpected \"5672\""},
        {"a,weight=0", "weight \"0\""},
        {"a,weight=1001", "weight \"1001\""},
        {"a,weigth=3", "\"weigth\""},
        {"a,b", "\"b\""},
        {"a,", "\"\""},
        {"a,name=rabbit", "node name \"rabbit\""},
        {"a,name=rabbit@", "node name \"rabbit@\""},
        {"a,ssh=", "host \"\""},
        {"a,ssh=ops@", "host \"\""},
        {"a,ssh=@b", "ssh \"@b\""},
        {"a,ssh=-oProxyCommand=x", "ssh \"-oProxyCommand=x\""},
        {"a,ssh=-oProxyCommand=x@b", "ssh \"-oProxyCommand=x@b\""},
        {"a,ssh=b:x", "port: must be a number"},
        {"a,management=0", "management port \"0\""},
        {"a,management=b:x", "port: must be a number"},
        {"a,management=", "host \"\""},
        {"a,management=https://", "host \"\""},
        {"a,management=b/c?d", "management path \"/c?d\""},
    }));
    CAPTURE(row.text);
    CHECK_THROWS_WITH(parse_node(row.text), Catch::Contains(row.message));
}

TEST_CASE("what may hold a password is not echoed when it is given as a node", "[config]")
{
    for (auto const* const text :
         {"amqp://me:secret@host", "me:secret", "a,password=secret", "me:secret@host", "me:secret@host:5672,weight=2",
          "me:a,secret@host", "a,management=http://me:secret@host"}) {
        CAPTURE(text);
        CHECK_THROWS_WITH(parse_node(text), !Catch::Contains("secret"));
    }
}

TEST_CASE("the management API and Prometheus may be elsewhere than AMQP", "[config]")
{
    auto const there = parse_node("a,management=10.1.0.1:8080,prometheus=/mq-metrics/");
    CHECK(there.management == config::Service{.host = "10.1.0.1"});
    CHECK(there.management_port == 8080);
    CHECK(there.prometheus == config::Service{.path = "/mq-metrics"});
    CHECK(there.prometheus_port == 0);
    auto const ingress = parse_node("a,management=https://mq.example.com/rabbitmq");
    CHECK(ingress.management == config::Service{.host = "mq.example.com", .path = "/rabbitmq", .tls = true});
    CHECK(ingress.management_port == 443);
    CHECK(parse_node("a,management=http://a:15672").management == config::Service{.tls = false});
}

TEST_CASE("a misspelt part of a node is met with the nearest one", "[config]")
{
    try {
        parse_node("a,weigth=3");
        FAIL("accepted");
    } catch (base::Error const& error) {
        CHECK(error.code() == base::ExitCode::usage);
        CHECK_THAT(error.hint().text(), Catch::Contains("Did you mean \"weight\"?"));
    }
}

TEST_CASE("a node written as text is read back as the same node", "[config]")
{
    for (auto const* text :
         {"a", "a:5673", "[::1]:5673", "a:1,management=2,prometheus=3,weight=4,name=rabbit@a,ssh=ops@b:22",
          "a,management=b:2/mq,prometheus=[::1]", "a,management=2/mq,prometheus=/mq",
          "a,management=https://b:443/mq,prometheus=http://a:15692"}) {
        CHECK(config::to_text(parse_node(text)) == text);
    }
    CHECK(config::label(parse_node("[::1]:5673,weight=4")) == "[::1]:5673");
}

TEST_CASE("every strategy's name is read as that strategy", "[config]")
{
    REQUIRE(config::strategy_names().size() == 5);
    for (auto const& name : config::strategy_names()) {
        CHECK(config::to_string(config::parse_strategy(name)) == name);
    }
    CHECK(config::parse_strategy("in_order") == config::Strategy::in_order);
    try {
        config::parse_strategy("round-robin");
        FAIL("accepted");
    } catch (base::Error const& error) {
        CHECK_THAT(error.hint().text(), Catch::Contains("Did you mean \"round_robin\"?"));
    }
}

TEST_CASE("files about nodes are known by these nodes alone, not by their order", "[config]")
{
    Node const a{.host = "a", .port = 5672, .name = ""};
    Node const b{.host = "b", .port = 5672, .name = ""};
    CHECK(config::labels({b, a}) == std::vector<std::string>{"b:5672", "a:5672"});
    CHECK(config::file_name({a, b}) == config::file_name({b, a}));
    CHECK(config::file_name({a, b}) != config::file_name({a}));
}
