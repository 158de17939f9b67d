#include "base/stop.hpp"
#include "health/answers.hpp"
#include "management/request.hpp"
#include "safety/stalled_members.hpp"
#include "support/catch.hpp"
#include "support/fake_transport.hpp"
#include "support/manual_clock.hpp"
#include "support/node_samples.hpp"

using namespace rmqha;

namespace {

/// A queue with members on r1 and r2, the second 500 entries behind, and what is found a moment later.
struct Behind {
    Behind()
    {
        options.deadline = clock.now() + std::chrono::minutes(1);
        for (std::size_t i = 0; i < options.nodes.size(); ++i) {
            health::NodeAnswers node;
            node.node = options.nodes[i];
            node.raft = management::RaftLogs{{{"/", "q"}, {.applied = i == 0 ? 900U : 400U, .committed = 900}}};
            answers.nodes.push_back(std::move(node));
            health::Node seen;
            seen.name = i == 0 ? "r1@a" : "r2@b";
            snapshot.nodes.push_back(std::move(seen));
        }
        health::Queue queue;
        queue.vhost = "/";
        queue.name = "q";
        queue.type = "quorum";
        queue.leader = "r1@a";
        queue.members = {"r1@a", "r2@b"};
        queue.online = std::vector<std::string>{"r1@a", "r2@b"};
        queue.lags["r2@b"] = 500;
        snapshot.queues.emplace().push_back(std::move(queue));
    }

    void answer(int applied)
    {
        transport.answer(management::path::k_raft_indexes, 200,
                         R"(rabbitmq_detailed_raft_log_last_applied_index{vhost="/",queue="q"} )" +
                             std::to_string(applied) + "\n");
    }
    std::vector<std::string> online()
    {
        base::Stop const stop;
        safety::leave_out_stalled_members(snapshot, answers, options, transport, clock, stop);
        return *snapshot.queues->front().online;
    }

    health::CollectOptions options = test::two_nodes_asked("4.3.6");
    health::Answers answers;
    health::Snapshot snapshot;
    test::FakeTransport transport;
    test::ManualClock clock;
};

} // namespace

TEST_CASE("a member that is behind and applies nothing does not take part")
{
    Behind behind;
    SECTION("it moves")
    {
        behind.answer(401);
        CHECK(behind.online() == std::vector<std::string>{"r1@a", "r2@b"});
        CHECK(behind.transport.calls() == 1);
    }
    SECTION("it hangs")
    {
        behind.answer(400);
        CHECK(behind.online() == std::vector<std::string>{"r1@a"});
    }
    SECTION("it has no metrics, and its queue reports how far it is")
    {
        behind.answers.nodes[0].whoami = management::Whoami{};
        behind.transport.answer(management::path::k_raft_indexes, 200, "");
        int const applied = GENERATE(400, 401);
        behind.transport.answer("/api/queues/quorum/%2F/q/status", 200,
                                R"([{"Node Name":"r2@b","Last Applied":)" + std::to_string(applied) + "}]");
        CHECK(behind.online().size() == (applied == 400 ? 1 : 2));
    }
    SECTION("its node tells nothing any more")
    {
        CHECK(behind.online() == std::vector<std::string>{"r1@a", "r2@b"});
    }
    SECTION("there is no time to tell")
    {
        behind.answer(400);
        behind.options.deadline = behind.clock.now() + std::chrono::seconds(3);
        CHECK(behind.online() == std::vector<std::string>{"r1@a", "r2@b"});
    }
    SECTION("it is as far behind as any on a busy queue")
    {
        behind.snapshot.queues->front().lags["r2@b"] = 99;
        CHECK(behind.online() == std::vector<std::string>{"r1@a", "r2@b"});
        CHECK(behind.transport.calls() == 0);
    }
}
