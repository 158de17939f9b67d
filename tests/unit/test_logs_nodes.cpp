#include "logs/nodes.hpp"
#include "logs/reader.hpp"
#include "support/catch.hpp"
#include "support/log_samples.hpp"

using namespace rmqha;
using Names = std::vector<std::string>;

namespace {

logs::Episode mention_of(std::string const& node)
{
    return {.first = {}, .last = {}, .kind = logs::Kind::node_down, .subject = node};
}

} // namespace

TEST_CASE("logs of one node have one number")
{
    logs::Nodes nodes;
    CHECK(nodes.number_of(0, 0, {"x/rabbit@a.log", {}}, "") == 0);
    CHECK(nodes.number_of(1, 0, {"x/rabbit@a.log.1", {}}, "") == 0);
    CHECK(nodes.number_of(2, 0, {"x/some.log", {}}, "") == 1);
    CHECK(nodes.number_of(3, 0, {"y/some.log", {}}, "") == 2); // may be another's
    CHECK(nodes.number_of(4, 0, {"pods.txt", {}}, "mq-0") == 3);
    CHECK(nodes.number_of(4, 1, {"pods.txt", {}}, "mq-1") == 4);
    CHECK(nodes.number_of(5, 0, {"later.txt", {}}, "mq-1") == 4);
    CHECK(nodes.number_of(4, 0, {"pods.txt", {}}, "mq-0") == 3);
    CHECK(nodes.names() == Names{"rabbit@a", "some", "some", "mq-0", "mq-1"});
    nodes.learn(1, "rabbit@b");
    nodes.learn(1, "rabbit@c");
    nodes.learn(0, "rabbit@c");
    CHECK(nodes.names()[0] == "rabbit@a");
    CHECK(nodes.names()[1] == "rabbit@b");
}

TEST_CASE("a log that turns out to be of a known node is counted to it")
{
    logs::Nodes nodes;
    nodes.number_of(0, 0, {"rabbit@a.log", {}}, "");
    CHECK(nodes.number_of(1, 0, {"output.txt", {}}, "") == 1);
    nodes.learn(1, "rabbit@a");
    CHECK(nodes.number_of(1, 0, {"output.txt", {}}, "") == 0);
}

TEST_CASE("nodes are called as others call them")
{
    logs::Nodes nodes;
    for (std::size_t number = 0; auto const* const source : {"mq1-1", "mq2", "mq3", "mq4"}) {
        nodes.number_of(0, number++, {"-", {}}, source);
    }
    nodes.learn(3, "bunny@mq4");
    nodes.guess({mention_of("rabbit@mq1"), mention_of("rabbit@mq2.example.com"), mention_of("rabbit@mq3"),
                 mention_of("hare@mq3"), mention_of("rabbit@mq4")});
    CHECK(nodes.names() == Names{"rabbit@mq1", "rabbit@mq2.example.com", "mq3", "bunny@mq4"});
}
