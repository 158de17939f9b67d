#include "safety/rebalance.hpp"
#include "support/catch.hpp"
#include "support/health_samples.hpp"

using namespace rmqha;

TEST_CASE("a rebalance is repeated only while the leaders of mirrored queues are skewed")
{
    auto snapshot = test::healthy_snapshot();
    snapshot.queues = std::vector(60, test::healthy_queue("q"));
    CHECK_FALSE(safety::needs_another_rebalance(snapshot));
    for (auto& queue : *snapshot.queues) {
        queue.type = "classic";
        queue.mirrors = std::vector<std::string>{"r2@h2"};
    }
    CHECK(safety::needs_another_rebalance(snapshot));
    for (std::size_t i = 0; i < snapshot.queues->size(); ++i) {
        snapshot.queues->at(i).leader = snapshot.nodes.at(i % 3).name;
    }
    CHECK_FALSE(safety::needs_another_rebalance(snapshot));
}
