#include "base/stop.hpp"
#include "health/collect.hpp"
#include "health/findings.hpp"
#include "support/catch.hpp"
#include "support/fake_transport.hpp"
#include "support/node_samples.hpp"

#include <fmt/format.h>

#include <algorithm>

using namespace rmqha;
using health::Severity;

namespace {

/// A cluster whose only queue holds `held` messages that are neither ready nor unacknowledged.
class HoldingBroker {
public:
    explicit HoldingBroker(int held, std::string const& type = "quorum")
    {
        namespace path = management::path;
        m_transport.answer(path::k_whoami, 200, R"({"name":"ops","tags":["administrator"]})");
        m_transport.answer(path::k_nodes, 200, R"([{"name":"r1@a","running":true},{"name":"r2@b","running":true}])");
        m_transport.answer(path::k_queues, 200,
                           fmt::format(R"([{{"vhost":"/","name":"q","type":"{}","leader":"r1@a",
                               "members":["r1@a"],"online":["r1@a"]}}])",
                                       type));
        m_transport.answer(path::k_queue_statistics, 200,
                           fmt::format(R"([{{"vhost":"/","name":"q","messages":{},"messages_ready":1,
                               "messages_unacknowledged":2,"consumers":1}}])",
                                       held + 3));
    }

    /// The findings of this code, when the broker reports these members of the queue.
    std::vector<health::Finding> found(std::string const& members, char const* code = health::k_dead_letters)
    {
        m_transport.answer("/api/queues/%2F/q", 200, fmt::format(R"({{"name":"q",{}}})", members));
        base::Stop const stop;
        auto findings = health::findings_of(
            health::assemble(health::collect(test::two_nodes_asked("3.10.8"), m_transport, stop)), {});
        std::erase_if(findings, [&](auto const& finding) { return finding.code != code; });
        return findings;
    }

    bool was_asked() const
    {
        return std::ranges::any_of(m_transport.asked(), [](auto const& one) { return one.url.ends_with("/%2F/q"); });
    }

private:
    test::FakeTransport m_transport;
};

} // namespace

TEST_CASE("a queue whose messages are all ready or unacknowledged is not asked for dead letters")
{
    HoldingBroker broker(0);
    CHECK(broker.found(R"("messages_dlx":31,"arguments":{"x-max-length":30})").empty());
    CHECK_FALSE(broker.was_asked());
}

TEST_CASE("only quorum queues are asked for dead letters")
{
    HoldingBroker broker(31, "classic");
    CHECK(broker.found(R"("arguments":{"x-max-length":30})").empty());
    CHECK_FALSE(broker.was_asked());
}

TEST_CASE("dead letters are a warning above half of a queue's lower limit, and critical above the limit")
{
    HoldingBroker broker(31);
    auto const with_limit = [&](int limit) {
        return broker.found(fmt::format(
            R"("messages_dlx":31,"arguments":{{"x-max-length":100}},"effective_policy_definition":{{"max-length":{}}})",
            limit));
    };
    CHECK(with_limit(62).empty());
    CHECK(with_limit(61).at(0).severity == Severity::warning);
    CHECK(with_limit(31).at(0).severity == Severity::warning);
    CHECK(with_limit(30).at(0).severity == Severity::critical);
    CHECK(with_limit(30).at(0).evidence ==
          "31 dead letters not accepted by the target: the queue is full and rejects publishers (max-length 30)");
    CHECK(broker.found(R"("messages_dlx":31,"message_bytes_dlx":1001,"arguments":{"x-max-length-bytes":1000})")
              .at(0)
              .severity == Severity::critical);
}

TEST_CASE("without statistics what a queue holds back counts as dead letters only where it keeps those")
{
    HoldingBroker broker(31);
    CHECK(broker.found(R"("arguments":{"x-max-length":30,"x-dead-letter-strategy":"at-least-once"})").at(0).severity ==
          Severity::critical);
    CHECK(broker.found(R"("arguments":{"x-max-length":30},"effective_policy_definition":{})").empty());
    CHECK(broker.found(R"("arguments":{"x-max-length":30})").at(0).severity == Severity::unknown);
}

TEST_CASE("a backlog of dead letters is not blamed on consumers")
{
    HoldingBroker broker(2000);
    auto const backlog = broker.found(R"("messages_dlx":2000)", "QUEUE-BACKLOG").at(0);
    CHECK(backlog.evidence ==
          "2,003 messages: 1 ready, 2 unacknowledged, 2,000 dead letters (queue_backlog_max 1,000)");
    CHECK_THAT(backlog.remedy.text(), Catch::StartsWith("check that the dead-letter target exists"));
}
