#include "health/baseline_file.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/lived_in_samples.hpp"

#include <fmt/format.h>

using namespace rmqha;
using Catch::Contains;

namespace {

struct Baselined : test::LivedIn {
    health::Baseline baseline;
    std::string notes;

    /// As --write-baseline does, through the text of the file.
    void write(std::function<bool(health::QueueName const&)> const& is_in_scope = [](auto const&) { return true; })
    {
        queue("orders");
        rules.baseline = nullptr;
        auto const update = health::updated_baseline(baseline, report().findings, snapshot, is_in_scope);
        baseline = health::parse_baseline(health::baseline_text(update.baseline), "b.toml");
        notes = fmt::format("{}", fmt::join(update.notes, "\n"));
    }

    /// The findings that are not known.
    std::string news()
    {
        rules.baseline = std::make_shared<health::Baseline>(baseline);
        std::string text;
        for (auto const& one : report().findings) {
            text += fmt::format("{} {}: {}\n", one.code, one.object.queue(), one.evidence);
        }
        return text;
    }
};

} // namespace

TEST_CASE("a warning in the baseline is known until it gets worse")
{
    Baselined cluster;
    cluster.write();
    CHECK(cluster.notes == "accepted QUEUE-NO-CONSUMER of 30 queues\nexpects consumers on 1 queue");
    CHECK(cluster.news().empty());
    CHECK(cluster.report().known == 30);
    CHECK(cluster.report().score.value().value == 100);
    SECTION("by one message")
    {
        cluster.leave("job10.dlq", {flow::Role::dead_letters, flow::Trend::resting, 6});
        CHECK(cluster.news() ==
              "QUEUE-NO-CONSUMER job10.dlq: 6 messages waiting, no consumers; the baseline allows 5\n");
    }
    SECTION("or grows again after it was emptied")
    {
        cluster.leave("job10.dlq", {flow::Role::dead_letters, flow::Trend::growing, 2, 2});
        CHECK_THAT(cluster.news(), Contains("it is filling again"));
    }
    SECTION("but not by a restart, which resets the samples")
    {
        cluster.leave("job10.dlq", {flow::Role::dead_letters, flow::Trend::growing, 5, 5});
        cluster.leave("job11.dlq", {flow::Role::dead_letters, flow::Trend::unknown, 5});
        CHECK(cluster.news().empty());
    }
}

TEST_CASE("the operator's limit covers a backlog, and outlasts the next writing")
{
    Baselined cluster;
    cluster.leave("nightly", {flow::Role::batch, flow::Trend::growing, 50, 50});
    cluster.write();
    CHECK_THAT(cluster.notes, Contains("unless you set their messages_max: nightly"));
    cluster.baseline.queues.at({"/", "nightly"}).messages_max = 5000;
    cluster.baseline.queues.at({"/", "nightly"}).reason = "emptied \"each\" night";
    cluster.leave("nightly", {flow::Role::batch, flow::Trend::steady, 0});
    cluster.write();
    CHECK(cluster.baseline.queues.at({"/", "nightly"}).reason == "emptied \"each\" night");
    cluster.leave("nightly", {flow::Role::batch, flow::Trend::growing, 5000, 50});
    CHECK(cluster.news().empty());
    cluster.leave("nightly", {flow::Role::batch, flow::Trend::growing, 5001, 50});
    CHECK_THAT(cluster.news(), Contains("the baseline allows 5,000"));
}

TEST_CASE("a dead worker shows while its queue is still empty")
{
    Baselined cluster;
    cluster.queue("reply").auto_delete = true;
    cluster.write();
    cluster.queue("orders").consumers = cluster.queue("reply").consumers = 0U;
    CHECK(cluster.news() ==
          "QUEUE-NO-CONSUMER orders: 0 messages waiting, no consumers, though the baseline expects them\n");
}

TEST_CASE("a baseline accepts nothing critical, nothing of a node, and no queue that has just lost its consumers")
{
    Baselined cluster;
    cluster.rules.thresholds.queue_backlog_max = {1000, 2000};
    cluster.leave("orders", {flow::Role::work, flow::Trend::deserted, 28});
    cluster.leave("huge", {flow::Role::abandoned, flow::Trend::resting, 3000});
    test::take_down(cluster.snapshot, 3);
    cluster.queue("mail").online = std::vector<std::string>{"r1@h1", "r2@h2"};
    cluster.write();
    CHECK_THAT(cluster.notes, Contains("not accepted") && Contains("QUEUE-NO-CONSUMER orders"));
    CHECK_FALSE(cluster.baseline.queues.contains({"/", "mail"}));
    CHECK(cluster.baseline.consumed.contains({"/", "orders"}));
    cluster.baseline.queues[{"/", "huge"}] = {.codes = {"QUEUE-NO-CONSUMER", "QUEUE-BACKLOG"}, .messages_max = 9000};
    cluster.baseline.queues[{"/", "orders"}] = {.codes = {"QUEUE-NO-CONSUMER"}, .messages_max = 9000};
    cluster.baseline.queues[{"/", "mail"}] = {.codes = {"QUEUE-CRITICAL"}};
    CHECK_THAT(cluster.news(), Contains("NODE-DOWN") && Contains("QUEUE-BACKLOG huge") &&
                                   Contains("QUEUE-NO-CONSUMER orders") && Contains("QUEUE-CRITICAL mail"));
}

TEST_CASE("writing a baseline for some queues keeps the entries of the others")
{
    Baselined cluster;
    cluster.write();
    std::erase_if(*cluster.snapshot.queues, [](auto const& one) { return one.name.starts_with("job"); });
    cluster.write([](health::QueueName const& name) { return name.second.starts_with("job1"); });
    CHECK(cluster.baseline.queues.size() == 20);
}

TEST_CASE("a baseline that cannot be read is UNKNOWN, and hides no dead consumer")
{
    Baselined cluster;
    cluster.baseline.problem = "b.toml:7: name: missing";
    CHECK_THAT(cluster.news(), Catch::StartsWith("BASELINE : b.toml:7: name: missing\n") && !Contains("dlq"));
    CHECK(cluster.report().state() == health::Severity::unknown);
    cluster.leave("orders", {flow::Role::work, flow::Trend::deserted, 28});
    CHECK_THAT(cluster.news(), Contains("QUEUE-NO-CONSUMER orders"));
}

TEST_CASE("a damaged baseline is refused with its line")
{
    auto const [rest, message] = GENERATE(table<std::string, std::string>({
        {"messages = \"5k\"", "b.toml:3: messages: must be a whole number"},
        {"", "b.toml:3: it needs messages or messages_max"},
        {"messages = 1\n[[Consumed]]", "b.toml:7: unknown key \"Consumed\""},
        {"mesages_max = 5", "b.toml:3: unknown key \"mesages_max\""},
        {"codes = [\"NODE-DOWN\"]", "b.toml:3: codes: \"NODE-DOWN\" is not a finding about queues"},
        {"messages = 1\n[[queues]]\nvhost = \"/\"\nname = \"q\"\nmessages = 2", "b.toml:7: queue \"q\" has an entry"},
        {"<<<<<<< HEAD", "b.toml:6"},
    }));
    auto const text = "version = 1\n\n[[queues]]\nvhost = \"/\"\nname = \"q\"\n" + rest + "\n";
    CHECK_THAT(test::error_of([&] { health::parse_baseline(text, "b.toml"); }).what(), Catch::StartsWith(message));
    CHECK_THAT(test::error_of([] { health::parse_baseline("version = 2", "b.toml"); }).what(), Contains("version = 1"));
}

TEST_CASE("writing a baseline again does not give up a worker that is down")
{
    Baselined cluster;
    cluster.write();
    cluster.leave("orders", {flow::Role::abandoned, flow::Trend::unknown, 5}); // as after a restart
    cluster.write();
    CHECK_THAT(cluster.notes, Contains("remove them from [[consumed]]: orders"));
    CHECK_THAT(cluster.news(), Catch::StartsWith("QUEUE-NO-CONSUMER orders"));
    cluster.baseline.consumed.clear();
    cluster.write();
    CHECK(cluster.news().empty());
}

TEST_CASE("a known queue stays known when somebody has consumed from it for a moment")
{
    Baselined cluster;
    cluster.write();
    cluster.leave("job10.dlq", {.trend = flow::Trend::deserted, .messages = 5, .was_brief = true});
    CHECK(cluster.news().empty());
    cluster.write();
    CHECK(cluster.news().empty());
    CHECK_FALSE(cluster.baseline.consumed.contains({"/", "job10.dlq"}));
}

TEST_CASE("a full dead-letter queue is not known while it drops new dead letters")
{
    Baselined cluster;
    cluster.write();
    auto& source = cluster.flow->facts.queues[{"/", "orders"}] = {.key = {"/", "orders"}, .has_consumers = true};
    source.consumers.push_back({.queue = source.key, .channel = "a"});
    source.behavior.dead_letter_exchange = "";
    source.dead_letter_route = {.targets = {"job10.dlq"}, .bounded = "job10.dlq", .samples = flow::Samples(61)};
    auto const reject_each_interval = [&](std::int64_t count) {
        source.samples.clear();
        for (std::int64_t i = 0; i <= 60; ++i) {
            source.samples.push_back({.published = 20 * i, .delivered = 20 * i, .acknowledged = (20 - count) * i});
        }
    };
    reject_each_interval(0);
    CHECK(cluster.news().empty());
    reject_each_interval(10);
    CHECK_THAT(cluster.news(), Contains(R"(no room for the new dead letters of "orders")"));
}

TEST_CASE("entries that can hide trouble are named")
{
    Baselined cluster;
    cluster.write();
    auto const stale = [&](bool is_in_scope) {
        return health::stale_entries(cluster.baseline, cluster.snapshot, [&](auto const&) { return is_in_scope; });
    };
    CHECK(stale(true).empty());
    cluster.baseline.consumed.emplace("/", "celry");
    CHECK(stale(false).empty());
    cluster.leave("job10.dlq", {flow::Role::dead_letters, flow::Trend::resting, 0});
    REQUIRE(stale(true).size() == 2);
    CHECK_THAT(stale(true)[0], Catch::EndsWith("write it again: job10.dlq"));
    CHECK_THAT(stale(true)[1], Catch::EndsWith("do not exist: celry"));
}
