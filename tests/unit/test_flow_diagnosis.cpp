#include "flow/collect.hpp"
#include "health/check_state.hpp"
#include "health/checks.hpp"
#include "health/flow_findings.hpp"
#include "support/catch.hpp"
#include "support/health_samples.hpp"

#include <nlohmann/json.hpp>

using namespace rmqha;
using namespace std::chrono_literals;

namespace {

/// One queue with one consumer that holds ten messages, looked at again and again.
struct WatchedQueue {
    flow::Facts facts;
    flow::History history;
    config::Thresholds thresholds;

    WatchedQueue()
    {
        facts.time = flow::Time(1000h);
        facts.queues[{"/", "q"}] = {.key = {"/", "q"}, .ready = 90, .unacknowledged = 10, .has_consumers = true};
        queue().traffic.delivered.total = 10;
        add_consumer("a", 10);
    }

    flow::Queue& queue() { return facts.queues.at({"/", "q"}); }

    flow::Channel& add_consumer(std::string const& name, std::uint64_t held)
    {
        queue().consumers.push_back({.queue = {"/", "q"}, .channel = name, .connection = name + ":1 -> broker"});
        return facts.channels[name] = {.name = name,
                                       .connection = name + ":1 -> broker",
                                       .vhost = "/",
                                       .consumers = 1,
                                       .unacknowledged = held,
                                       .traffic = {.delivered = {.total = held}}};
    }

    /// Adds to the same counter of the queue and of the channel "a".
    void count(flow::Counter flow::Traffic::*counter, std::uint64_t more)
    {
        (queue().traffic.*counter).total += more;
        (facts.channels.at("a").traffic.*counter).total += more;
    }

    std::vector<flow::Problem> after(flow::Time::duration time)
    {
        facts.time += time;
        history = flow::advanced(history, facts);
        return flow::diagnose({facts, history, flow::Thresholds(thresholds)});
    }
};

} // namespace

TEST_CASE("a consumer is stuck after stuck_after, and not before")
{
    WatchedQueue watched;
    CHECK(watched.after(0s).empty());
    CHECK(watched.after(14min).empty());
    auto const problems = watched.after(1min);
    REQUIRE(problems.size() == 1);
    CHECK(problems[0].code == "CONSUMER-STUCK");
    CHECK(problems[0].critical);
    CHECK_THAT(problems[0].remedy.text(), Catch::EndsWith("rmqha client close a:1"));
}

TEST_CASE("a consumer that acknowledges, or only rejects, is not stuck")
{
    bool const acknowledges = GENERATE(true, false);
    WatchedQueue watched;
    for (int job = 0; job < 6; ++job) {
        CHECK(watched.after(10min).empty());
        watched.count(&flow::Traffic::delivered, 1);
        watched.count(&flow::Traffic::acknowledged, acknowledges ? 1 : 0);
    }
}

TEST_CASE("a consumer without a prefetch limit is stuck though deliveries go on")
{
    WatchedQueue watched;
    watched.after(0s);
    watched.count(&flow::Traffic::delivered, 500);
    watched.facts.channels.at("a").unacknowledged = watched.queue().unacknowledged = 480; // reported a moment earlier
    CHECK(watched.after(15min).size() == 1);
}

TEST_CASE("a consumer that has only just begun its job is not named beside a stuck one")
{
    WatchedQueue watched;
    watched.after(0s);
    watched.add_consumer("b", 10);
    watched.queue().unacknowledged = watched.queue().traffic.delivered.total = 20;
    auto const problems = watched.after(15min);
    REQUIRE(problems.size() == 1);
    CHECK(problems[0].connections == std::vector<std::string>{"a:1 -> broker"});
}

TEST_CASE("a consumer that has recovered is not stuck, also while other queues wait for their turn")
{
    WatchedQueue watched;
    watched.facts.unexamined = {{"/", "other"}};
    watched.after(0s);
    CHECK(watched.after(15min).size() == 1);
    watched.facts.channels.at("a").unacknowledged = 0;
    CHECK(watched.after(1min).empty());
}

TEST_CASE("a channel whose counters are not collected is never stuck")
{
    WatchedQueue watched;
    watched.facts.channels.at("a").traffic = {};
    watched.after(0s);
    CHECK(watched.after(1h).empty());
}

TEST_CASE("each threshold comes from the first pattern that matches and sets it")
{
    config::Thresholds thresholds;
    thresholds.queues = {{.place = "f:1", .pattern = "^a", .vhost = "other", .stuck_after = 1min},
                         {.place = "f:2", .pattern = "^a", .stuck_after = 2h},
                         {.place = "f:3", .pattern = "b$", .stuck_after = 3h, .may_drop = true}};
    auto const limits = flow::Thresholds(thresholds).of("/", "ab");
    CHECK(limits.stuck_after == 2h);
    CHECK(limits.may_drop == true);
    CHECK(flow::Thresholds(thresholds).of("/", "c").stuck_after == 15min);
    thresholds.queues[2].pattern = "(";
    CHECK_THROWS_WITH(flow::Thresholds(thresholds), Catch::StartsWith("f:3: "));
}

TEST_CASE("redeliveries are a poison message only if the same messages come back")
{
    WatchedQueue watched;
    auto& traffic = watched.queue().traffic;
    traffic.redelivered = {.total = 600, .recent = 600, .rate = 10};
    SECTION("in a loop")
    {
        CHECK(watched.after(0s).at(0).code == "QUEUE-POISON");
    }
    SECTION("once each, after a lost connection")
    {
        traffic.acknowledged = traffic.redelivered;
        CHECK(watched.after(0s).empty());
    }
    SECTION("once each, and then rejected")
    {
        watched.queue().shrunk = 590;
        CHECK(watched.after(0s).empty());
    }
    SECTION("a slow loop shows over time")
    {
        traffic.redelivered = {};
        for (int round = 0; round < 3; ++round) {
            CHECK(watched.after(5min).empty());
            watched.count(&flow::Traffic::delivered, 10);
            watched.count(&flow::Traffic::redelivered, 10);
        }
        CHECK(watched.after(5min).at(0).code == "QUEUE-POISON");
    }
}

TEST_CASE("a full queue is a finding unless it drops by design")
{
    WatchedQueue watched;
    auto& queue = watched.queue();
    queue.behavior.max_length = 90;
    queue.traffic.published.rate = 5;
    CHECK(watched.after(0s).size() == 1);
    queue.chose_to_drop = true;
    CHECK(watched.after(0s).empty());
    queue.behavior.overflow = topology::Overflow::reject_publish;
    CHECK(watched.after(0s).at(0).critical);
    queue.behavior.max_length = 91;
    CHECK(watched.after(0s).empty());
}

TEST_CASE("drops at a delivery limit count from the first collection on, and through a restart")
{
    WatchedQueue watched;
    watched.facts.queues.clear();
    watched.facts.dropped["n"] = 100;
    CHECK(watched.after(0s).empty());
    watched.facts.dropped["n"] = 3;
    CHECK_THAT(watched.after(10s).at(0).evidence, Catch::StartsWith("3 messages lost"));
    CHECK(watched.after(10s).size() == 1);
    CHECK(watched.after(1min).empty());
}

TEST_CASE("drops stay while their counter is not known, but not when the last quorum queue is gone")
{
    WatchedQueue watched;
    watched.facts.queues.clear();
    watched.facts.dropped["n"] = 0;
    watched.after(0s);
    watched.facts.dropped["n"] = 8;
    watched.after(10s);
    watched.facts.dropped.clear();
    CHECK(watched.after(2min).size() == 1);
    watched.facts.has_quorum_queues = false;
    CHECK(watched.after(10s).empty());
}

TEST_CASE("the last drops of a queue that has just got a dead-letter exchange are not blamed on another")
{
    WatchedQueue watched;
    watched.queue().behavior.delivery_limit = 2;
    watched.queue().traffic.redelivered = {.total = 30, .recent = 1};
    auto& looping = watched.facts.queues[{"/", "looping"}] = watched.queue();
    looping.key = {"/", "looping"};
    looping.traffic.redelivered.recent = 30;
    watched.facts.dropped["n"] = 0;
    watched.after(0s);
    auto const suspect_after = [&](std::chrono::seconds time) {
        ++watched.facts.dropped["n"];
        watched.after(time);
        return watched.history.drops.suspects.at(0).second;
    };
    CHECK(suspect_after(5s) == "looping");
    looping.behavior.dead_letter_exchange = "dead";
    CHECK(suspect_after(5s) == "looping");
    CHECK(suspect_after(5min) == "q");
}

TEST_CASE("under disk pressure, the consumer that pins a quorum queue's log is named")
{
    WatchedQueue watched;
    watched.add_consumer("b", 5).traffic.acknowledged.recent = 300;
    watched.facts.disk_use = {{.queue = {"/", "q"}, .type = "quorum", .messages = 15, .log_entries = 609, .node = "n"}};
    auto const problems = watched.after(0s);
    REQUIRE(problems.size() == 1);
    CHECK(problems[0].connections == std::vector<std::string>{"a:1 -> broker"});
    watched.facts.disk_use[0].messages = 300;
    CHECK(watched.after(0s).empty());
}

TEST_CASE("the history comes back from a state file as it was, and older files have none")
{
    WatchedQueue watched;
    watched.facts.dropped["n"] = 1;
    watched.after(0s);
    watched.after(1min);
    health::CheckStates states;
    states["c"] = {.updated = watched.facts.time, .flow = watched.history};
    auto const text = health::to_text(states, watched.facts.time);
    CHECK(health::parse_check_states(text).value().at("c").flow == watched.history);
    auto older = nlohmann::json::parse(text);
    older["clusters"]["c"].erase("flow");
    CHECK(health::parse_check_states(older.dump()).value().at("c").flow.progress.empty());
}

TEST_CASE("a cause stands for the backlog that it explains, which is then neither listed nor resolved")
{
    auto snapshot = test::healthy_snapshot();
    snapshot.queues = {test::healthy_queue("q")};
    snapshot.queues->front().messages = snapshot.queues->front().messages_ready = 5000;
    health::CheckState state;
    health::JudgeOptions const options{.codes = health::codes_of(health::checks()), .now = flow::Time(1h)};
    CHECK(health::judge(state, health::findings_of(snapshot, {}), options).counting.at(0).code == "QUEUE-BACKLOG");

    WatchedQueue watched;
    watched.after(0s);
    snapshot.flow = std::make_shared<flow::Report>(flow::Report{.problems = watched.after(15min)});
    auto const findings = health::findings_of(snapshot, {});
    REQUIRE(findings.size() == 1);
    CHECK(findings[0].code == "CONSUMER-STUCK");
    CHECK(health::state_of(health::chosen_checks({"backlog"}).front(), findings) == health::Severity::critical);
    CHECK(health::judge(state, findings, options).gone.empty());
}

TEST_CASE("a link whose kept queue has other arguments is not said to reconnect by itself")
{
    WatchedQueue watched;
    watched.facts.links = {{.kind = flow::Link::Kind::federation,
                            .state = flow::Link::State::down,
                            .error = "PRECONDITION_FAILED - inequivalent arg 'x-expires'",
                            .federated = topology::Object{topology::Kind::exchange, "events"}}};
    auto const problems = watched.after(1s);
    REQUIRE(problems.size() == 1);
    CHECK_THAT(problems.front().remedy.text(), Catch::Contains("undo the last change of the upstream"));
}

TEST_CASE("one consumer without a prefetch limit holds the backlog while another is idle")
{
    WatchedQueue watched;
    watched.add_consumer("b", 0);
    watched.queue().ready = 0;
    watched.facts.channels.at("a").unacknowledged = watched.queue().unacknowledged = 1200;
    watched.queue().traffic.acknowledged = {.total = 600, .recent = 600, .rate = 10};
    auto const is_found = [&watched] {
        return std::ranges::count(watched.after(0s), "CONSUMER-PREFETCH", &flow::Problem::code) > 0;
    };
    CHECK(is_found());
    SECTION("not with a limit")
    {
        watched.queue().consumers.front().prefetch = 2000;
    }
    SECTION("not with less than two minutes of work")
    {
        watched.queue().traffic.acknowledged.rate = 11;
    }
    SECTION("not while the other gets messages")
    {
        watched.facts.channels.at("b").traffic.delivered.recent = 1;
    }
    CHECK_FALSE(is_found());
}

TEST_CASE("a consumer that an alarm has blocked is named at once, and is not to be closed")
{
    WatchedQueue watched;
    watched.facts.blocked.push_back({.name = "other:1 -> broker"});
    CHECK(watched.after(0s).empty());
    watched.facts.blocked.push_back({.name = "a:1 -> broker"});
    auto const problem = watched.after(0s).at(0);
    CHECK(problem.code == "CONSUMER-STUCK");
    CHECK_THAT(problem.remedy.text(), Catch::StartsWith("clear the alarm"));
}
