#include "queues/rebalance.hpp"
#include "support/catch.hpp"

using namespace rmqha;
using Catch::Contains;

TEST_CASE("leaders may be rebalanced only when every mirror is known to be synchronised", "[queues]")
{
    health::Queue quorum;
    quorum.type = "quorum";
    quorum.members = {"a", "b"};
    quorum.online = std::vector<std::string>{"a"};
    health::Queue mirrored;
    mirrored.name = "orders";
    mirrored.mirrors = std::vector<std::string>{"b", "c"};
    mirrored.synchronised_mirrors = {"b", "c"};
    health::Snapshot snapshot;
    snapshot.queues = {quorum, mirrored};
    REQUIRE(queues::may_rebalance(snapshot));
    CHECK(queues::rebalance_command(snapshot).back() == "all");

    std::string reason;
    SECTION("a mirror is behind")
    {
        snapshot.queues->back().synchronised_mirrors = {"b"};
        reason = "\"orders\"";
    }
    SECTION("a vhost is hidden from the user")
    {
        snapshot.hidden_vhosts = {"billing"};
        reason = "billing";
    }
    SECTION("the queues are not known")
    {
        snapshot.queues.reset();
        reason = "queue list";
    }
    auto const verdict = queues::may_rebalance(snapshot);
    CHECK_FALSE(verdict);
    CHECK_THAT(verdict.refusal, Contains(reason));
    CHECK(queues::rebalance_command(snapshot).back() == "quorum");
}
