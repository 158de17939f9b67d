#include "health/named_node.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/health_samples.hpp"

using namespace rmqha;
using Catch::Contains;
using health::named_node;

namespace {

/// Three nodes of one host.
health::Snapshot of_one_host()
{
    auto snapshot = test::healthy_snapshot();
    for (int i = 0; i < 3; ++i) {
        auto& node = snapshot.nodes[static_cast<std::size_t>(i)];
        node.address = "127.0.0.1:567" + std::to_string(i);
        node.name = "rabbit" + std::to_string(i) + "@localhost";
    }
    return snapshot;
}

} // namespace

TEST_CASE("a node is meant by its name, its address, its host, or what stands before the @")
{
    auto const snapshot = test::healthy_snapshot();
    for (auto const* const word : {"r2@h2", "h2:5672", "h2", "r2"}) {
        CAPTURE(word);
        CHECK(named_node(snapshot, word).name == "r2@h2");
    }
    CHECK(named_node(of_one_host(), "rabbit2").name == "rabbit2@localhost");
    CHECK(named_node(of_one_host(), "127.0.0.1:5671").name == "rabbit1@localhost");
}

TEST_CASE("a node is meant by the name of its pod, but not by a part of an address")
{
    auto snapshot = test::healthy_snapshot();
    snapshot.nodes[1].name = "rabbit@mq-1.mq-nodes.prod";
    snapshot.nodes[2].name = "rabbit@10.0.0.3";
    CHECK(named_node(snapshot, "mq-1").name == "rabbit@mq-1.mq-nodes.prod");
    CHECK(test::error_of([&] { named_node(snapshot, "10"); }).code() == base::ExitCode::data);
}

TEST_CASE("IPv6 hosts are meant with and without brackets")
{
    auto snapshot = test::healthy_snapshot();
    snapshot.nodes[1].address = "[::1]:5672";
    CHECK(named_node(snapshot, "[::1]:5672").name == "r2@h2");
    CHECK(named_node(snapshot, "[::1]").name == "r2@h2");
    CHECK(named_node(snapshot, "::1").name == "r2@h2");
}

TEST_CASE("what several nodes have in common means none of them")
{
    auto const error = test::error_of([] { named_node(of_one_host(), "localhost"); });
    CHECK(error.code() == base::ExitCode::data);
    CHECK_THAT(error.what(), Contains("\"localhost\" is ambiguous: rabbit0@localhost, rabbit1@localhost"));

    auto snapshot = test::healthy_snapshot(); // but two addresses of one node do
    snapshot.nodes[2].name = snapshot.nodes[1].name;
    snapshot.nodes[2].address = "h2:5673";
    CHECK(named_node(snapshot, "h2").name == "r2@h2");
}

TEST_CASE("a node that does not exist is an error that names the nodes and the nearest")
{
    auto const error = test::error_of([] { named_node(of_one_host(), "rabit2@localhost"); });
    CHECK(error.code() == base::ExitCode::data);
    CHECK_THAT(error.what(), Contains("no such node: \"rabit2@localhost\""));
    CHECK_THAT(error.hint().text(),
               Contains("The nodes of this cluster are rabbit0@localhost, rabbit1@localhost, rabbit2@localhost."));
    CHECK_THAT(error.hint().text(), Contains("Did you mean \"rabbit2@localhost\"?"));

    auto snapshot = test::healthy_snapshot();
    snapshot.nodes[1].name.clear(); // nobody told
    CHECK(test::error_of([&] { named_node(snapshot, ""); }).code() == base::ExitCode::data);
    CHECK(named_node(snapshot, "h2").address == "h2:5672");
}

TEST_CASE("what is called by its name alone may be meant by a part of it")
{
    for (auto const* const word : {"rabbit3@localhost", "rabbit3", "localhost"}) {
        CHECK(base::may_mean(word, "rabbit3@localhost"));
    }
    CHECK(base::may_mean("mq1", "mq1:5672"));
    CHECK(base::may_mean("::1", "[::1]:5672"));
    CHECK_FALSE(base::may_mean("rabbit", "rabbit3@localhost"));
    CHECK_FALSE(base::may_mean("rabbit3", ""));
}

TEST_CASE("a number names a node only if the node has one", "[health]")
{
    auto nodes = health::identities_of(of_one_host());
    CHECK(test::error_of([&] { base::resolve_node(nodes, "2"); }).code() == base::ExitCode::data);
    CHECK_FALSE(base::resolve_node(nodes, "0", {.allow_unknown = true}));
    nodes[1].number = 2;
    CHECK(base::resolve_node(nodes, "2") == std::size_t{1});
}

TEST_CASE("allowing unknown nodes does not allow ambiguous names, and exact matching knows no short forms", "[health]")
{
    auto const nodes = health::identities_of(of_one_host());
    CHECK_FALSE(base::resolve_node(nodes, "rabbit9", {.allow_unknown = true}));
    CHECK(test::error_of([&] {
              base::resolve_node(nodes, "localhost", {.allow_unknown = true, .code = base::ExitCode::usage});
          }).code() == base::ExitCode::usage);
    CHECK_FALSE(base::resolve_node(nodes, "rabbit2", {.allow_unknown = true, .exact = true}));
    CHECK(base::resolve_node(nodes, "rabbit2@localhost", {.exact = true}) == std::size_t{2});
}

TEST_CASE("a node of a local cluster is meant by its number too")
{
    auto snapshot = of_one_host();
    CHECK_THROWS(named_node(snapshot, "2"));
    snapshot.reach.local = "local";
    CHECK(named_node(snapshot, "2").name == "rabbit2@localhost");
}
