#include "base/stop.hpp"
#include "maintenance/identity.hpp"
#include "support/catch.hpp"
#include "support/fake_runner.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

using namespace rmqha;
using namespace std::chrono_literals;

namespace {

using IdentityKind = maintenance::IdentityVerdict::Kind;
constexpr auto* k_own_id = "rabbitmq-cluster-id-own";
constexpr auto* k_other_id = "rabbitmq-cluster-id-other";

/// Two nodes that have run for an hour, and hosts that say the same.
struct IdentityScene {
    health::Snapshot snapshot;
    std::vector<maintenance::HostAnswer> answers;

    IdentityScene()
    {
        for (auto const* const name : {"rabbit@a", "rabbit@b"}) {
            auto& node = snapshot.nodes.emplace_back();
            node.name = name;
            node.state = health::NodeState::running;
            node.uptime = base::milliseconds(1h);
            node.cluster_id = k_own_id;
            answers.push_back({.node = name,
                               .process_runs = true,
                               .identity = {{.uptime = 1h + 7s, .statistics_interval = 5s, .cluster_id = k_own_id}},
                               .took = 2s});
        }
    }

    IdentityKind verdict(maintenance::Proof proof = maintenance::Proof::some) const
    {
        return judge_identity(snapshot, answers, proof).kind;
    }
};

} // namespace

TEST_CASE("a node's identity is read from what rabbitmqctl prints", "[maintenance]")
{
    using maintenance::NodeIdentity;
    CHECK(maintenance::parse_identity("{61234,5000,\n <<\"rabbitmq-cluster-id-own\">>}\n") ==
          NodeIdentity{61'234ms, 5s, k_own_id});
    CHECK(maintenance::parse_identity("{9,\n 60000,{'EXIT',{badarg,[]}}}\n") == NodeIdentity{9ms, 1min, ""});
    CHECK_FALSE(maintenance::parse_identity(""));
    CHECK_FALSE(maintenance::parse_identity("{error,nodedown}"));
}

TEST_CASE("a host with a node of the same name may belong to another cluster", "[maintenance]")
{
    IdentityScene scene;
    CHECK(scene.verdict(maintenance::Proof::each) == IdentityKind::confirmed);
    auto& found = scene.answers[1].identity.value();
    SECTION("by its cluster's ID")
    {
        found.cluster_id = k_other_id;
    }
    SECTION("by its ID, while ours is down")
    {
        scene.snapshot.nodes[1] = {};
        CHECK(scene.verdict() == IdentityKind::confirmed);
        found.cluster_id = k_other_id;
    }
    SECTION("a clone that was started later")
    {
        found.uptime = 59min;
    }
    SECTION("an older one, unless statistics are rare")
    {
        found.uptime = 61min;
        found.statistics_interval = 1min;
        CHECK(scene.verdict() == IdentityKind::confirmed);
        found.statistics_interval = 5s;
    }
    auto const verdict = judge_identity(scene.snapshot, scene.answers, maintenance::Proof::some);
    CHECK(verdict.kind == IdentityKind::foreign);
    CHECK(verdict.node == "rabbit@b");
}

TEST_CASE("a node that was reset, or whose RabbitMQ is stopped, is still ours", "[maintenance]")
{
    IdentityScene scene;
    scene.snapshot.nodes[1].cluster_id = scene.answers[1].identity.value().cluster_id = k_other_id;
    CHECK(scene.verdict() == IdentityKind::confirmed);
    scene.snapshot.nodes[1] = {};
    scene.answers[1].identity.value().cluster_id.clear();
    CHECK(scene.verdict() == IdentityKind::confirmed);
}

TEST_CASE("one pod proves the way to all, although another has come back empty", "[maintenance]")
{
    IdentityScene scene;
    scene.answers[1].identity.value().cluster_id = k_other_id;
    CHECK(scene.verdict(maintenance::Proof::one) == IdentityKind::confirmed);
    scene.answers[0].identity.value().cluster_id = k_other_id;
    CHECK(scene.verdict(maintenance::Proof::one) == IdentityKind::foreign);
}

TEST_CASE("what cannot be compared is not confirmed", "[maintenance]")
{
    IdentityScene scene;
    SECTION("nodes that do not answer their tools")
    {
        scene.answers[1].identity.reset();
        CHECK(scene.verdict() == IdentityKind::confirmed);
        CHECK(scene.verdict(maintenance::Proof::each) == IdentityKind::silent);
        scene.answers[0].identity.reset();
        CHECK(scene.verdict() == IdentityKind::silent);
    }
    SECTION("nodes that do not answer at their addresses")
    {
        scene.snapshot = {};
        CHECK(scene.verdict() == IdentityKind::unconfirmed);
        scene.answers = {{.node = "rabbit@a"}, {.node = "rabbit@b"}};
        CHECK(scene.verdict() == IdentityKind::no_node_serves);
    }
}

TEST_CASE("no tool is run on a host where no node runs, which may have been wiped", "[maintenance]")
{
    IdentityScene scene;
    scene.snapshot.nodes[1] = {};
    test::FakeRunner runner;
    runner.process("rabbit@b", runner::ProcessState::stopped);
    auto const line = fmt::format("{}", fmt::join(maintenance::identity_command(), " "));
    runner.answer("rabbit@a", line, base::Finished{.status = 0, .output = "{5,5000,undefined}", .errors = {}});
    std::vector<std::string> const names{"rabbit@a", "rabbit@b"};
    auto const answers =
        maintenance::ask_hosts(runner, {.snapshot = scene.snapshot, .names = names, .deadline = base::k_never},
                               base::SystemClock(), base::Stop());
    CHECK(runner.done() == std::vector<std::string>{"rabbit@a: " + line});
    CHECK((answers.at(0).identity && !answers.at(1).identity));
}

TEST_CASE("a container that has no room for a tool is known by its age", "[maintenance]")
{
    struct FullRunner : test::FakeRunner {
        std::string lack_of_memory(std::string const& /*node*/, base::TimePoint /*deadline*/,
                                   base::Stop const& /*stop*/) override
        {
            return "full";
        }
        runner::Status status(std::string const& /*node*/, base::TimePoint /*deadline*/,
                              base::Stop const& /*stop*/) override
        {
            return {.process = runner::ProcessState::running, .uptime = std::chrono::hours(7)};
        }
    } runner;
    IdentityScene const scene;
    std::vector<std::string> const names{"rabbit@a"};
    auto const answers =
        maintenance::ask_hosts(runner, {.snapshot = scene.snapshot, .names = names, .deadline = base::k_never},
                               base::SystemClock(), base::Stop());
    CHECK(runner.done().empty());
    CHECK(answers.at(0).identity.value().uptime == std::chrono::hours(7));
}
