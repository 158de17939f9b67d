#include "flow/answers.hpp"
#include "flow/backlog.hpp"
#include "support/catch.hpp"
#include "support/recorded.hpp"

using namespace rmqha;
using namespace std::chrono_literals;
using flow::Role;
using flow::Trend;

namespace {

using Minutes = std::vector<std::int64_t>;

/// `consumed` and `redelivered` are counters, as the broker has them.
flow::BacklogFacts sampled_minutes(std::string name, Minutes const& lengths, Minutes consumed = {},
                                   Minutes redelivered = {})
{
    consumed.resize(lengths.size(), consumed.empty() ? 0 : consumed.back());
    redelivered.resize(lengths.size(), redelivered.empty() ? 0 : redelivered.back());
    flow::BacklogFacts facts{.name = std::move(name), .messages = static_cast<std::uint64_t>(lengths.back())};
    for (std::size_t i = 0; i < lengths.size(); ++i) {
        facts.samples.push_back({.messages = lengths[i], .consumed = consumed[i], .redelivered = redelivered[i]});
    }
    return facts;
}

std::pair<Role, Trend> role_and_trend(flow::BacklogFacts const& facts)
{
    auto const backlog = flow::backlog_of(facts);
    return {backlog.role, backlog.trend};
}

} // namespace

TEST_CASE("whole words of its name tell a queue for dead letters or errors")
{
    for (auto const* const name : {"orders.dlq", "Orders.DeadLetters", "orders-parking-lot", "DLQ2"}) {
        CHECK(flow::role_by_name(name) == Role::dead_letters);
    }
    for (auto const* const name : {"error", "create-label_skipped", "Billing.Failed"}) {
        CHECK(flow::role_by_name(name) == Role::errors);
    }
    for (auto const* const name : {"deadlines", "terror", "orders", ""}) {
        CHECK(flow::role_by_name(name) == Role::work);
    }
}

TEST_CASE("old messages that nobody reads rest, whatever the queue is for")
{
    Minutes const still(11, 40);
    CHECK(role_and_trend(sampled_minutes("orders.dlq", still)) == std::pair(Role::dead_letters, Trend::resting));
    auto facts = sampled_minutes("old", still);
    CHECK(role_and_trend(facts) == std::pair(Role::abandoned, Trend::resting));
    facts.is_bounded = true;
    CHECK(role_and_trend(facts) == std::pair(Role::buffer, Trend::resting));
    facts.gets_dead_letters = true;
    CHECK(role_and_trend(facts) == std::pair(Role::dead_letters, Trend::resting));
    CHECK(role_and_trend(sampled_minutes("jobs", still, {500})) == std::pair(Role::work, Trend::steady));
}

TEST_CASE("a queue that was consumed until lately is deserted, even if it is named like an error queue")
{
    auto const* const name = GENERATE("jobs", "payment.failed");
    auto const backlog = flow::backlog_of(sampled_minutes(name, {0, 0, 0, 0, 0, 30}, {0, 60, 120, 180, 240}));
    CHECK(backlog.trend == Trend::deserted);
    CHECK(backlog.age == 2min);
    CHECK_FALSE(backlog.was_brief);
    CHECK(flow::backlog_of(sampled_minutes(name, {0, 0, 0, 30}, {0, 0, 4})).trend == Trend::deserted);
    CHECK(role_and_trend(sampled_minutes("jobs", {0, 0, 1, 2, 3, 4, 5, 6}, {0, 60})) ==
          std::pair(Role::work, Trend::growing));
}

TEST_CASE("a batch job, or an operator who sends dead letters back, deserts no queue")
{
    Minutes const lengths{100, 200, 300, 0, 100};
    Minutes const consumed{0, 0, 0, 400};
    CHECK(role_and_trend(sampled_minutes("nightly", lengths, consumed)) == std::pair(Role::batch, Trend::growing));
    CHECK(flow::backlog_of(sampled_minutes("jobs.dlq", lengths, consumed)).role == Role::dead_letters);
}

TEST_CASE("growth counts from the lowest length")
{
    auto const backlog = flow::backlog_of(sampled_minutes("jobs.dlq", {212, 212, 212, 212, 230, 244}));
    CHECK(backlog.trend == Trend::growing);
    CHECK(backlog.growth == 32);
    CHECK(backlog.age == 2min);
}

TEST_CASE("the samples that a restart has reset are no growth")
{
    auto facts = sampled_minutes("jobs.dlq", {0, 0, 0, 212, 212, 212});
    facts.uptime = 160s;
    CHECK(flow::backlog_of(facts).trend == Trend::resting);
    facts.uptime = GENERATE(80s, 140s);
    CHECK(flow::backlog_of(facts).trend == Trend::unknown);
    CHECK(flow::backlog_of({.name = "jobs.dlq", .messages = 212}).trend == Trend::unknown);
}

TEST_CASE("redeliveries count if they go on, and not if somebody has looked at the messages once")
{
    Minutes const still(5, 10);
    CHECK(flow::backlog_of(sampled_minutes("jobs", still, {}, {0, 30, 60, 90})).redelivered == 90);
    CHECK(flow::backlog_of(sampled_minutes("jobs", still, {}, {0, 0, 90})).redelivered == 0);
}

TEST_CASE("the last minute sample is the present, which the broker's own samples lag behind")
{
    auto const samples = flow::read_minute_samples(test::answered(R"({"name": "q", "messages": 9,
        "messages_details": {"samples": [{"timestamp": 120000, "sample": 7}, {"timestamp": 60000, "sample": 5}]},
        "message_stats": {"ack": 30, "get_no_ack": 1,
                          "ack_details": {"samples": [{"timestamp": 60000, "sample": 20}]}}})"));
    CHECK(samples == std::vector<flow::MinuteSample>{{.messages = 5, .consumed = 21}, {.messages = 9, .consumed = 31}});
    CHECK(flow::read_minute_samples(test::answered(R"({"name": "q"})")).empty());
}
