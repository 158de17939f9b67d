#include "recording/difference.hpp"

#include "support/catch.hpp"

using namespace rmqha;
using recording::Moment;

namespace {

Moment sample()
{
    Moment moment;
    moment.cluster = "prod";
    moment.nodes = {{"r1", "running", "3.10.8", false, false}, {"r2", "running", "3.10.8", false, false}};
    moment.queues =
        std::vector<recording::Queue>{{"/", "a", "quorum", "r1", {"r1", "r2"}}, {"/", "b", "classic", "r2", {}}};
    management::Policy policy;
    policy.vhost = "/";
    policy.name = "p";
    policy.pattern = "x";
    policy.definition = {{"max-length", "1"}};
    moment.policies = std::vector{policy};
    moment.findings = {{"QUEUE-BACKLOG", "WARNING", "queue \"a\"", "5 messages"}};
    return moment;
}

/// "what object: before -> after" of the only change.
std::string only_change(Moment const& before, Moment const& after)
{
    auto const difference = recording::difference_of(before, after);
    if (difference.changes.size() != 1) {
        return std::to_string(difference.changes.size()) + " changes";
    }
    auto const& change = difference.changes.front();
    return change.what + " " + change.object + ": " + change.before + " -> " + change.after;
}

} // namespace

TEST_CASE("two moments alike do not differ, whatever their figures and order")
{
    auto const before = sample();
    auto after = sample();
    after.time += std::chrono::hours(1);
    after.score = 12;
    after.findings.front().evidence = "7 messages";
    std::swap(after.nodes[0], after.nodes[1]);
    std::swap((*after.queues)[0], (*after.queues)[1]);
    CHECK(recording::difference_of(before, after).empty());
    CHECK(recording::difference_of(before, after).not_compared.empty());
}

TEST_CASE("each kind of change is told with what was and what is")
{
    auto const before = sample();
    auto after = sample();
    SECTION("a node's state")
    {
        after.nodes[1].state = "down";
        CHECK(only_change(before, after) == "node r2: running -> down");
    }
    SECTION("a node that came, and went")
    {
        after.nodes.push_back({"r3", "running", "3.10.8", false, false});
        CHECK(only_change(before, after) == "node r3:  -> running");
        CHECK(only_change(after, before) == "node r3: running -> ");
    }
    SECTION("a version")
    {
        after.nodes[0].version = "3.11.0";
        CHECK(only_change(before, after) == "version r1: 3.10.8 -> 3.11.0");
        after.nodes[0].version.clear(); // not told
        CHECK(recording::difference_of(before, after).empty());
    }
    SECTION("an alarm")
    {
        after.nodes[0].memory_alarm = true;
        CHECK(only_change(before, after) == "alarm memory of r1: no alarm -> alarm");
        after.nodes[0].memory_alarm.reset();
        after.nodes[0].disk_alarm = true;
        CHECK(only_change(before, after) == "alarm disk of r1: no alarm -> alarm");
    }
    SECTION("a finding that came, went, became worse")
    {
        after.findings.front().severity = "CRITICAL";
        CHECK(only_change(before, after) ==
              "finding QUEUE-BACKLOG queue \"a\": WARNING: 5 messages -> CRITICAL: 5 messages");
        after.findings.clear();
        CHECK(only_change(before, after) == "finding QUEUE-BACKLOG queue \"a\": WARNING: 5 messages -> ");
        CHECK(only_change(after, before) == "finding QUEUE-BACKLOG queue \"a\":  -> WARNING: 5 messages");
    }
    SECTION("a leader that moved")
    {
        (*after.queues)[0].leader = "r2";
        CHECK(only_change(before, after) == "leader queue \"a\" in vhost \"/\": r1 -> r2");
        (*after.queues)[0].leader.clear();
        CHECK(recording::difference_of(before, after).empty());
    }
    SECTION("members")
    {
        (*after.queues)[0].members = {"r1", "r2", "r3"};
        CHECK(only_change(before, after) == "members queue \"a\" in vhost \"/\": r1, r2 -> r1, r2, r3");
        (*after.queues)[0].members.clear();
        CHECK(recording::difference_of(before, after).empty());
    }
    SECTION("a queue that came, went, was declared anew")
    {
        after.queues->push_back({"v", "c", "stream", "", {}});
        CHECK(only_change(before, after) == "queue queue \"c\" in vhost \"v\":  -> stream");
        CHECK(only_change(after, before) == "queue queue \"c\" in vhost \"v\": stream -> ");
        after = sample();
        (*after.queues)[1].type = "quorum";
        CHECK(only_change(before, after) == "queue queue \"b\" in vhost \"/\": classic -> quorum");
    }
    SECTION("a policy")
    {
        (*after.policies)[0].definition["max-length"] = "2";
        CHECK(only_change(before, after) == "policy policy \"p\" in vhost \"/\": \"x\" all priority 0 max-length=1 -> "
                                            "\"x\" all priority 0 max-length=2");
        (*after.policies)[0].kind = management::PolicyKind::operator_policy;
        CHECK(recording::difference_of(before, after).changes.size() == 2);
        after.policies->clear();
        CHECK(only_change(before, after) ==
              "policy policy \"p\" in vhost \"/\": \"x\" all priority 0 max-length=1 -> ");
    }
    SECTION("another cluster")
    {
        after.cluster = "test";
        CHECK(only_change(before, after) == "cluster name: prod -> test");
    }
}

TEST_CASE("what one of the moments does not tell is not compared, and that is said")
{
    auto const before = sample();
    auto after = sample();
    after.queues.reset();
    after.findings.clear();
    auto difference = recording::difference_of(before, after);
    CHECK(difference.empty());
    CHECK(difference.not_compared == std::vector<std::string>{"findings about queues: not known in the second snapshot",
                                                              "queues: not known in the second snapshot"});
    after.findings = {{"NODE-DOWN", "CRITICAL", "r2", "peers say so"}};
    CHECK(only_change(before, after) == "finding NODE-DOWN r2:  -> CRITICAL: peers say so");
    after.findings.clear();
    after.queues_seen = true; // without the queues, but with what is wrong with them
    CHECK(only_change(before, after) == "finding QUEUE-BACKLOG queue \"a\": WARNING: 5 messages -> ");
    after = before;
    after.queues.reset();
    after.policies.reset();
    difference = recording::difference_of(after, before);
    CHECK(difference.not_compared == std::vector<std::string>{"findings about queues: not known in the first snapshot",
                                                              "queues: not known in the first snapshot",
                                                              "policies: not known in the first snapshot"});
}

TEST_CASE("a finding that nobody could look for has neither gone nor come")
{
    using Lines = std::vector<std::string>;
    auto before = sample();
    before.findings = {{"PARTITION", "CRITICAL", "r1", "from r2"}};
    auto after = before;
    after.findings.clear();
    CHECK(only_change(before, after) == "finding PARTITION r1: CRITICAL: from r2 -> ");
    auto const open = [&] { // one way, and the other
        auto const there = recording::difference_of(before, after);
        auto const back = recording::difference_of(after, before);
        auto lines = there.not_compared;
        lines.insert(lines.end(), back.not_compared.begin(), back.not_compared.end());
        return lines;
    };
    SECTION("as no node told")
    {
        after.findings = {{"PARTITION", "UNKNOWN", "cluster", "no node told"}};
        CHECK(only_change(before, after) == "finding PARTITION cluster:  -> UNKNOWN: no node told");
        CHECK(open() == Lines{"finding PARTITION r1: not known in the second snapshot",
                              "finding PARTITION r1: not known in the first snapshot"});
    }
    SECTION("as what would tell it was not told, either")
    {
        after.findings = {{"VHOST-DOWN", "UNKNOWN", "r1", "no answer", {"PARTITION"}, false, {"r1"}}};
        CHECK(open().size() == 2);
        after.findings.front().nodes = {"r2"}; // another node's
        CHECK(open().empty());
        after.findings.front().nodes.clear();
        after.findings.front().partial = true;
        CHECK(open().empty());
    }
    SECTION("as the queue is down")
    {
        std::string const queue = R"(queue "q" in vhost "/")";
        auto const* const code = GENERATE("QUEUE-NO-CONSUMER", "QUEUE-DEAD-LETTERS");
        before.findings = {{code, "WARNING", queue, "5 messages"}};
        after.findings = {{"QUEUE-DOWN", "CRITICAL", queue, "its node is down"}};
        CHECK_THAT(only_change(before, after), Catch::StartsWith("finding QUEUE-DOWN"));
        CHECK(open().size() == 2);
    }
    SECTION("as the node is silent")
    {
        after.nodes[0].state = "silent";
        before.findings.push_back({"PARTITION", "CRITICAL", "r2", "from r1"});
        CHECK(open().size() == 2);
        before.findings.push_back({"NODE-MAINTENANCE", "WARNING", "r1", "drained"});
        CHECK(open().size() == 2);
    }
    SECTION("many of a kind in one line")
    {
        before.findings = {{"QUEUE-BACKLOG", "WARNING", "queue \"a\"", "5"},
                           {"QUEUE-BACKLOG", "WARNING", "queue \"b\"", "5"}};
        after.findings = {{"QUEUE-BACKLOG", "UNKNOWN", "queues", "not told"}};
        CHECK(open().front() == "finding QUEUE-BACKLOG queue \"a\" and 1 more: not known in the second snapshot");
    }
}

TEST_CASE("nodes known by their addresses only, as nobody answered, are those that had names before")
{
    auto before = sample();
    before.nodes[0].address = "h1:5672";
    before.nodes[1].address = "h2:5672";
    before.nodes.push_back({"r3", "running", "3.10.8", false, false}); // its peers told of it
    before.findings = {{"NODE-DOWN", "CRITICAL", "r2", "refused"}, {"ALARM-MEMORY", "CRITICAL", "r1", "memory alarm"}};
    before.nodes[1].state = "down";
    Moment after;
    after.nodes = {{"h1:5672", "down", "", {}, {}, "h1:5672"}, {"h2:5672", "down", "", {}, {}, "h2:5672"}};
    after.findings = {{"NODE-DOWN", "CRITICAL", "h2:5672", "refused"}};
    CHECK(only_change(before, after) == "node r1: running -> down");
    CHECK(only_change(after, before) == "node r1: down -> running");
    CHECK(recording::difference_of(before, after).not_compared ==
          std::vector<std::string>{"findings, except those about nodes: not known in the second snapshot",
                                   "queues: not known in the second snapshot",
                                   "policies: not known in the second snapshot"});
}

TEST_CASE("a restart between two moments shows, also after the line of a recording")
{
    using namespace std::chrono_literals;
    auto before = sample();
    before.nodes[0].uptime = before.nodes[1].uptime = 2min;
    auto after = before;
    after.time += 1h;
    after.nodes[0].uptime = 62min - 5s;
    after.nodes[1].uptime = 30min; // longer than before
    CHECK_THAT(only_change(before, recording::parse_moment(recording::to_line(after)).value()),
               Catch::StartsWith("restart r2: up for 2m"));
    after.nodes[1].uptime.reset();
    CHECK(only_change(before, after) == "0 changes");
}
