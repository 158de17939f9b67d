#include "support/catch.hpp"
#include "support/fake_management.hpp"
#include "topology/collect.hpp"

using namespace rmqha;
using topology::count_of;
using topology::Declared;
using topology::Depth;
using Probe = topology::CountEvidence::Probe;

namespace {

constexpr char const* k_one = "/api/queues/%2F/q?disable_stats=true&enable_queue_totals=true";
constexpr char const* k_all = "/api/queues/%2F?disable_stats=true&enable_queue_totals=true"
                              "&columns=name,type,state,node,messages,messages_ready,messages_unacknowledged";

Depth ticked(std::string const& type, std::uint64_t ready, std::uint64_t unacknowledged = 0, std::uint64_t withheld = 0)
{
    return {ready, unacknowledged, ready + unacknowledged + withheld, type, "running"};
}

/// "9", "at least 9" or "unknown".
std::string text_of(topology::Count const& count)
{
    return !count.number ? "unknown" : (count.exact ? "" : "at least ") + std::to_string(*count.number);
}

} // namespace

TEST_CASE("a queue's length comes from the list where the broker has none for a single queue", "[topology]")
{
    test::FakeManagement broker;
    broker.transport.answer(k_all, 200, R"([{"name":"other","messages":100}, {"name":"q","messages":7}])");
    CHECK(topology::get_depth(broker.api, "/", "q").value().total == 7U); // not found while its node is down
    broker.transport.answer(k_one, 200, R"({"name":"q"})");
    CHECK(topology::get_depth(broker.api, "/", "q").value().total == 7U);
    broker.transport.answer(k_one, 200, R"({"name":"q","messages":3})");
    CHECK(topology::get_depth(broker.api, "/", "q").value().total == 3U);
}

TEST_CASE("a queue is gone only if two answers say so", "[topology]")
{
    test::FakeManagement broker;
    CHECK_FALSE(topology::get_depth(broker.api, "/", "q"));
    broker.transport.answer("/api/vhosts/%2F", 200, R"({"name":"/"})");
    CHECK_THROWS_AS(topology::get_depth(broker.api, "/", "q"), base::Error);
    broker.transport.answer(k_all, 200, "[]");
    CHECK_FALSE(topology::get_depth(broker.api, "/", "q"));
}

TEST_CASE("a quorum queue that may withhold messages is empty only after a tick", "[topology]")
{
    topology::CountEvidence evidence{ticked("quorum", 0), Declared{}, Probe::empty, 0, true};
    CHECK(text_of(count_of(evidence).total) == "at least 0");
    CHECK(text_of(count_of(evidence).purged) == "at least 0");
    evidence.ticks = 1;
    CHECK(count_of(evidence).total.is_zero());
    evidence.depth = ticked("quorum", 0, 0, 10);
    CHECK(text_of(count_of(evidence).total) == "10");
}

TEST_CASE("a quorum queue without consumers is counted at once, and a busy one after a tick", "[topology]")
{
    auto const idle = ticked("quorum", 5);
    CHECK(text_of(count_of({idle, Declared{9, 0}}).total) == "9");
    CHECK(text_of(count_of({idle, Declared{5, 1}}).total) == "at least 5");
    CHECK(text_of(count_of({idle, Declared{5, 1}}).purged) == "5");
    CHECK(text_of(count_of({idle}).total) == "at least 5");
    CHECK(text_of(count_of({.depth = idle, .ticks = 1}).total) == "5");

    auto const behind = count_of({.depth = idle, .declared = Declared{2, 0}, .ticks = 1});
    CHECK(behind.is_behind);
    CHECK(text_of(behind.total) == "at least 5");

    auto const busy = count_of({ticked("quorum", 5, 2, 1), Declared{6, 1}});
    CHECK(text_of(busy.total) == "at least 9");
    CHECK(text_of(busy.purged) == "7");
}

TEST_CASE("a quorum queue that says it is empty is not believed before a deletion", "[topology]")
{
    auto const empty = ticked("quorum", 0);
    CHECK(count_of({empty, Declared{}}).total.is_zero());
    CHECK_FALSE(count_of({empty, Declared{}, Probe::missing}).total.is_zero());
    CHECK(count_of({empty, Declared{}, Probe::empty}).total.is_zero());
    CHECK(count_of({empty, Declared{}, Probe::missing, 1}).total.is_zero());
}

TEST_CASE("a queue that is down, or has reported nothing, is not taken for empty", "[topology]")
{
    Depth const silent{.type = "quorum"};
    CHECK(text_of(count_of({.depth = silent, .declared = Declared{}, .ticks = 2}).total) == "unknown");
    CHECK(text_of(count_of({silent, Declared{4, 0}}).total) == "at least 4");
    auto down = ticked(GENERATE("classic", "quorum", "stream"), 0);
    down.state = "down";
    CHECK(text_of(count_of({.depth = down, .ticks = 2}).total) == "unknown");
}

TEST_CASE("a stream is counted exactly only after a tick", "[topology]")
{
    CHECK(text_of(count_of({ticked("stream", 7), Declared{7, 0}}).total) == "at least 7");
    CHECK(text_of(count_of({.depth = ticked("stream", 7), .ticks = 1}).total) == "7");
}
