#include "flow/balance_text.hpp"
#include "flow/diagnosis.hpp"
#include "flow/logins.hpp"
#include "flow/suspects.hpp"
#include "flow/usage_limits.hpp"
#include "queues/why.hpp"
#include "support/catch.hpp"

#include <fmt/format.h>

#include <random>

using namespace rmqha;
using namespace std::chrono_literals;
using flow::Sample;

namespace {

/// A queue with one consumer, and five quiet minutes behind it.
struct SampledQueue {
    SampledQueue()
    {
        queue().consumers.push_back({.queue = {"/", "q"}, .channel = "a", .connection = "a:1 -> broker"});
        queue().samples.resize(61);
    }

    flow::Queue& queue()
    {
        return facts.queues.try_emplace({"/", "q"}, flow::Queue{.key = {"/", "q"}, .has_consumers = true})
            .first->second;
    }

    /// So many intervals pass, in each of which the figures grow by `step`.
    SampledQueue& run(int intervals, Sample const& step)
    {
        auto& samples = queue().samples;
        for (int i = 0; i < intervals; ++i) {
            flow::Samples next{samples.back()};
            flow::add_samples(next, {step});
            samples.erase(samples.begin());
            samples.push_back(next.front());
        }
        auto const counter = [&](std::int64_t Sample::*figure) {
            return flow::Counter{static_cast<std::uint64_t>(samples.back().*figure),
                                 static_cast<std::uint64_t>(samples.back().*figure - samples.at(48).*figure),
                                 static_cast<double>(step.*figure) / 5};
        };
        queue().traffic = {.published = counter(&Sample::published),
                           .delivered = counter(&Sample::delivered),
                           .redelivered = counter(&Sample::redelivered),
                           .acknowledged = counter(&Sample::acknowledged)};
        return *this;
    }

    flow::Balance balance() { return flow::balance_of(queue(), facts).value(); }

    /// The codes of its problems, and "note" for each note.
    std::string said() const
    {
        flow::History const history;
        flow::Thresholds const thresholds({});
        auto const problems = flow::diagnose({facts, history, thresholds});
        std::vector<std::string> words(flow::notes_of({facts, history, thresholds}, problems).size(), "note");
        std::ranges::transform(problems, std::back_inserter(words), &flow::Problem::code);
        return fmt::format("{}", fmt::join(words, " "));
    }

    queues::Explanation why()
    {
        return queues::explanation_of({.queue = queue(), .facts = facts, .balance = balance()});
    }

    flow::Facts facts;
};

constexpr Sample k_worked{.published = 20, .delivered = 20, .acknowledged = 20};
constexpr Sample k_quarter_rejected{.published = 20, .delivered = 20, .acknowledged = 15};
constexpr Sample k_half_unread{.published = 20, .delivered = 10, .acknowledged = 10};

http::Result json_answer(std::string body)
{
    return http::Response{.status = 200, .body = std::move(body)};
}

} // namespace

TEST_CASE("no loss is seen in a healthy queue, however its clocks are shifted", "[flow]")
{
    std::mt19937 random(GENERATE(range(1U, 200U)));
    auto const pick = [&](int most) { return static_cast<std::size_t>(random() % static_cast<unsigned>(most)); };
    auto const rate = static_cast<std::int64_t>(1 + pick(5000));
    auto const worked = rate * static_cast<std::int64_t>(pick(5)) / 4; // the others wait
    auto const start = static_cast<std::int64_t>(pick(120)) - 60;
    auto const count = [&](std::int64_t per_interval, std::size_t sample, std::size_t tenths_late) {
        return per_interval *
               std::max<std::int64_t>(
                   10 * (static_cast<std::int64_t>(sample) - start) - static_cast<std::int64_t>(tenths_late), 0) /
               10;
    };
    std::array const late{pick(10), pick(10), pick(10)};
    SampledQueue one;
    one.queue().behavior.message_ttl = 60'000;
    for (std::size_t i = 0; auto& sample : one.queue().samples) {
        sample = {.published = count(rate, i, late[0]),
                  .delivered = count(worked, i, late[1]),
                  .acknowledged = count(worked, i, late[1]),
                  .messages = count(rate - worked, i, late[2])};
        ++i;
    }
    CAPTURE(rate, worked, start, late);
    CHECK_FALSE(one.balance().has_losses());
}

TEST_CASE("what may be intended is a note, and never goes unmentioned", "[flow]")
{
    SampledQueue one;
    std::string cause;
    SECTION("rejections")
    {
        one.run(12, k_quarter_rejected);
        cause = "rejected";
    }
    SECTION("expiry")
    {
        one.run(12, k_half_unread).queue().behavior.message_ttl = 5000;
        cause = "expired";
    }
    SECTION("forgotten acknowledgements")
    {
        one.run(12, {.published = 20, .delivered = 20, .acknowledged = 15, .messages = 5, .unacknowledged = 5});
        cause = "60 more than a minute ago";
    }
    SECTION("a purge")
    {
        one.run(1, {.published = 500, .messages = 500}).run(4, k_worked).run(1, {.messages = -500}).run(4, k_worked);
        cause = "not accounted for";
    }
    CHECK(one.said() == "note");
    CHECK(one.why().caveat != queues::Explanation::Caveat::none);
    CHECK_THAT(one.why().reason, Catch::Contains("messages flow") && Catch::Contains(cause));
}

TEST_CASE("losses are not counted where the broker's counters do not show the consumers", "[flow]")
{
    SampledQueue one;
    one.run(12, {.published = 20}).queue().behavior.message_ttl = 5000;
    REQUIRE(one.balance().dropped > 0);
    SECTION("a consumer has no channel")
    {
        one.queue().consumers.front().channel.clear();
    }
    SECTION("a node has just started")
    {
        one.facts.counted_for = 10s;
    }
    SECTION("the sampled length is out of date")
    {
        one.queue().current_messages = 240U;
    }
    CHECK_FALSE(one.balance().has_losses());
    CHECK(one.why().verdict == queues::Explanation::Verdict::unknown);
}

TEST_CASE("messages that a lost consumer gave back are not taken for rejected ones", "[flow]")
{
    SampledQueue one;
    one.run(1, {.published = 100, .delivered = 100, .messages = 100, .unacknowledged = 100})
        .run(1, {.unacknowledged = -100})
        .run(6, {});
    CHECK_FALSE(one.balance().has_losses());
    CHECK(one.said().empty());
}

TEST_CASE("dead letters are lost only if they are missing where they should arrive", "[flow]")
{
    SampledQueue one;
    one.run(12, k_quarter_rejected).queue().behavior.dead_letter_exchange = "dlx";
    auto& route =
        one.queue().dead_letter_route = {.targets = {"dead"}, .dead_end = "an exchange that may not route them"};
    CHECK(one.said() == "note");
    CHECK_FALSE(one.balance().counts_arrivals);
    route.samples = SampledQueue().run(12, {.messages = 5}).queue().samples;
    CHECK(one.said() == "note");
    CHECK(one.balance().dead_lettered >= 50);
    route.samples = SampledQueue().queue().samples;
    route.bounded = "dead";
    CHECK(one.said() == "note");
    CHECK_THAT(one.why().reason, Catch::Contains("when it is full"));
    route.bounded.clear();
    CHECK(one.said() == "MESSAGES-DROPPED");
    CHECK(one.run(13, k_worked).said() == "note"); // it is over
}

TEST_CASE("a drop at the delivery limit is known by its redeliveries, unless the nodes deny it", "[flow]")
{
    SampledQueue one;
    one.queue().behavior.delivery_limit = 20;
    one.run(1, {.published = 100, .messages = 100})
        .run(1, {.delivered = 300, .redelivered = 200, .acknowledged = 90, .messages = -100})
        .run(1, {});
    CHECK(one.balance().dropped == 10);
    CHECK(one.said() == "MESSAGES-DROPPED");
    one.facts.dropped = {{"r@a", 0}};
    CHECK(one.said() == "note");
}

TEST_CASE("consumers that fail until the delivery limit are one problem", "[flow]")
{
    SampledQueue one;
    one.queue().behavior.delivery_limit = 2;
    CHECK(one.run(12, {.published = 10, .delivered = 30, .redelivered = 20}).said() == "MESSAGES-DROPPED");
}

TEST_CASE("deliveries without an acknowledgement are a problem once they go on", "[flow]")
{
    Sample const delayed{.published = 20, .delivered = 20, .messages = 20};
    SampledQueue one;
    one.queue().delayed = 40;
    CHECK(one.run(2, delayed).said() == "note");
    CHECK(one.why().verdict == queues::Explanation::Verdict::stopped);
    CHECK(one.run(6, delayed).said() == "CONSUMER-FAILING");
    CHECK_FALSE(one.balance().has_losses());
    CHECK(one.run(1, k_worked).said().empty());

    CHECK(SampledQueue().run(12, {.published = 20, .delivered = 20, .messages = 20, .unacknowledged = 20}).said() ==
          "note");
    // Somebody looks at them.
    CHECK(SampledQueue().run(12, {.delivered = 20, .polled = 20, .redelivered = 20}).said().empty());
}

TEST_CASE("a queue that is full between two looks is known by what it has refused", "[flow]")
{
    SampledQueue one;
    one.queue().behavior.max_length = 20;
    one.queue().behavior.overflow = topology::Overflow::reject_publish;
    one.run(1, {.published = 18, .messages = 18}).run(14, k_half_unread);
    CHECK(one.said() == "QUEUE-FULL");
}

TEST_CASE("queues are listed only if the totals do not add up, and suspects whose trouble goes on come first", "[flow]")
{
    std::vector<management::Queue> queues;
    for (auto const* const name : {"healthy", "once", "now"}) {
        queues.push_back({.vhost = "/", .name = name, .type = "classic", .messages = 0U, .consumers = 1U});
    }
    flow::Cluster cluster{.queues = {queues.data(), &queues[1], &queues[2]},
                          .totals = management::ClientTotals{.published = 900, .acknowledged = 900}};
    flow::Behaviors behaviors("4.2.0", {});
    CHECK_FALSE(flow::may_have_suspects(cluster, behaviors));
    cluster.totals = management::ClientTotals{.unsettled = 30};
    CHECK(flow::may_have_suspects(cluster, behaviors));
    std::vector<flow::QueueCounters> const counters{
        {{"/", "healthy"}, {.delivered = {900, 0, 5}, .acknowledged = {900, 0, 5}}},
        {{"/", "once"}, {.delivered = {900, 0, 5}, .acknowledged = {100, 0, 5}}},
        {{"/", "now"}, {.delivered = {900, 0, 5}, .acknowledged = {870, 0, 0}}}};
    CHECK(flow::suspects_among(counters, cluster, behaviors) ==
          std::vector<flow::QueueKey>{{"/", "now"}, {"/", "once"}});
}

TEST_CASE("a limit that is used up is a problem, and one of 0 is not", "[flow]")
{
    SampledQueue one;
    auto& limits = one.facts.usage_limits = *value_of(flow::read_usage_limits(json_answer(
        R"([{"user":"shop","value":{"max-connections":2,"max-channels":9}},{"vhost":"fenced","value":{"max-connections":0}}])")));
    CHECK(limits.size() == 2);
    auto const with = [&](std::string const& connections) {
        CHECK_FALSE(flow::add_usage(limits, {.totals = management::ClientTotals{.connections = 2U}},
                                    [&](auto const&) { return std::vector{json_answer(connections)}; }));
        return one.said();
    };
    CHECK(with(R"([{"user":"shop","channels":1},{"user":"other"}])").empty());
    CHECK(with(R"([{"user":"shop","channels":1},{"user":"shop"}])") == "LIMIT-REACHED");
}

TEST_CASE("a single run waits for the next failed login only while connections are being refused", "[flow]")
{
    int failed = 30;
    int pauses = 0;
    auto const fail_with = [&](management::ClientTotals const& totals, int rise) {
        pauses = 0;
        auto const pause = [&](base::milliseconds) {
            failed += rise;
            return ++pauses > 0;
        };
        return flow::examine_logins({.totals = totals, .running = {"r@a"}}, {.pause = pause}, [&](auto const&) {
            return std::vector{json_answer(fmt::format(R"([{{"auth_attempts_failed":{}}}])", failed))};
        });
    };
    CHECK(fail_with({.unopened = 30, .unopened_total = 30}, 1));
    CHECK(pauses == 1);
    CHECK_FALSE(fail_with({.unopened = 30, .unopened_total = 30}, 0));
    for (auto const& totals :
         {management::ClientTotals{.unopened_total = 30}, {.unopened = 30, .unopened_total = 40'000}}) {
        CHECK_FALSE(fail_with(totals, 1));
        CHECK(pauses == 0);
    }
}

TEST_CASE("an empty queue is not idle beside a transaction that is never committed")
{
    SampledQueue sampled;
    sampled.facts.channels["b"] = {.name = "b", .connection = "b:1 -> broker", .vhost = "other", .uncommitted = 40};
    CHECK(sampled.why().verdict == queues::Explanation::Verdict::idle);
    sampled.facts.channels["b"].vhost = "/";
    CHECK_THAT(sampled.why().reason, Catch::Contains("40 messages in a transaction that it has not committed"));
}

TEST_CASE("an exchange without a rate of routed messages is a dead end only if some are unroutable")
{
    using enum queues::Explanation::Verdict;
    SampledQueue empty;
    empty.facts.is_all_routed = GENERATE(true, false);
    empty.facts.exchanges.push_back({.vhost = "/",
                                     .definition = {.name = "events"},
                                     .received = {.recent = 14, .rate = 0.7},
                                     .routed = {.recent = 10}});
    topology::Binding const binding{.source = "events", .destination = {}};
    auto const explanation =
        queues::explanation_of({.queue = empty.queue(), .facts = empty.facts, .bindings = {binding}});
    CHECK(explanation.stage == queues::Stage::bindings);
    CHECK(explanation.verdict == (empty.facts.is_all_routed ? idle : stopped));
}
