#include "queues/listing.hpp"

#include "support/catch.hpp"
#include "support/health_samples.hpp"

using namespace rmqha;

TEST_CASE("a queue whose messages nobody counted may have any backlog")
{
    queues::Filter filter;
    filter.backlog = 5;
    auto queue = test::healthy_queue("orders");
    CHECK_FALSE(queues::may_have_backlog(queue, filter));
    queue.messages.reset();
    CHECK(queues::may_have_backlog(queue, filter));
    filter.backlog = 0; // then it is listed, whatever it has
    CHECK_FALSE(queues::may_have_backlog(queue, filter));
    filter.backlog.reset();
    CHECK_FALSE(queues::may_have_backlog(queue, filter));
}

TEST_CASE("copies are counted by who is online, and all on running nodes only when that was not told")
{
    auto queue = test::healthy_queue("orders");
    std::set<std::string> const running{"r1@h1", "r2@h2"};
    queue.online.reset();
    CHECK(queues::copies_of(queue, running).online == 2);
    queue.online = std::vector<std::string>{};
    CHECK(queues::copies_of(queue, running).online == 0);
}

TEST_CASE("a stream whose members were asked for and not told is not whole, nor known to be at risk")
{
    auto snapshot = test::healthy_snapshot();
    auto& stream = snapshot.queues->front();
    stream.type = "stream";
    stream.members.clear();
    stream.online.reset();
    auto list = queues::listed(health::Snapshot(snapshot), {});
    CHECK(list.front().findings.empty()); // nobody asked
    queues::add_unknown(list);
    queues::add_unknown(list);
    REQUIRE(list.front().findings.size() == 1);
    CHECK(list.front().findings.front().severity == health::Severity::unknown);
    CHECK_FALSE(queues::is_whole(list.front(), snapshot.running));
}

TEST_CASE("a stream is not known to be healthy while nobody knows whether its coordinator has a majority")
{
    auto snapshot = test::healthy_snapshot();
    auto& stream = snapshot.queues->front();
    stream.type = "stream";
    stream.online = stream.members = {"r1@h1"};
    stream.group_size = 1;
    auto const findings = [&] { return queues::listed(health::Snapshot(snapshot), {}).front().findings; };
    CHECK(findings().empty());
    snapshot.stream_coordinator.has_majority.reset();
    REQUIRE(findings().size() == 1);
    CHECK(findings().front().severity == health::Severity::unknown);
}

TEST_CASE("a quorum queue whose members did not answer is not known to be healthy until they do")
{
    auto snapshot = test::healthy_snapshot();
    snapshot.queues->front().online.reset();
    auto one = queues::listed(health::Snapshot(snapshot), {}).front();
    REQUIRE(one.findings.size() == 1);
    CHECK(one.findings.front().severity == health::Severity::unknown);
    CHECK(one.at_risk());
    CHECK_FALSE(queues::is_whole(one, snapshot.running));
    std::vector<management::RaftMember> raft{{.node = "r1@h1", .state = "leader"},
                                             {.node = "r2@h2", .state = "follower"},
                                             {.node = "r3@h3", .state = "timeout"}};
    queues::correct_by_raft(one, raft);
    CHECK(one.at_risk());
    raft.back().state = "follower";
    queues::correct_by_raft(one, raft);
    CHECK(one.findings.empty());
    CHECK(queues::is_whole(one, snapshot.running));
}

TEST_CASE("members that have died on nodes that run are not online, whatever the list says")
{
    using Raft = std::vector<management::RaftMember>;
    auto const snapshot = test::healthy_snapshot();
    auto const corrected = [&](std::string const& r1, std::string const& r2, std::string const& r3) {
        auto one = queues::listed(health::Snapshot(snapshot), {}).front();
        queues::correct_by_raft(
            one, Raft{{.node = "r1@h1", .state = r1}, {.node = "r2@h2", .state = r2}, {.node = "r3@h3", .state = r3}});
        return one;
    };
    CHECK(queues::is_whole(corrected("leader", "follower", "follower"), snapshot.running));

    auto const one_dead = corrected("leader", "noproc", "follower");
    CHECK(one_dead.queue.online == std::vector<std::string>{"r1@h1", "r3@h3"});
    CHECK_FALSE(queues::is_whole(one_dead, snapshot.running));
    CHECK_FALSE(one_dead.has("QUEUE-DOWN"));

    auto const two_dead = corrected("leader", "noproc", "noproc"); // a leader alone commits nothing
    REQUIRE(two_dead.has("QUEUE-DOWN"));
    CHECK(two_dead.findings.front().evidence == "1 of 3 members online, majority is 2");

    auto const leaderless = corrected("follower", "follower", "follower");
    REQUIRE(leaderless.has("QUEUE-DOWN"));
    CHECK(leaderless.findings.front().evidence == "its members have no leader");
    CHECK_FALSE(queues::is_whole(leaderless, snapshot.running));

    for (auto const* const unheard : {"unknown", "timeout", "noconnection"}) { // in the broker's second for it
        CHECK(queues::is_whole(corrected(unheard, "follower", "follower"), snapshot.running));
    }

    auto untold = queues::listed(health::Snapshot(snapshot), {}).front();
    queues::correct_by_raft(untold, {}); // older brokers, or a node is down
    CHECK(queues::is_whole(untold, snapshot.running));
}

TEST_CASE("a queue is whole when all its copies are of use, whether or not it can miss one")
{
    auto snapshot = test::healthy_snapshot();
    auto& queue = snapshot.queues->front();
    auto const look = [&] { return queues::listed(health::Snapshot(snapshot), {}).front(); };
    auto const is_whole = [&] { return queues::is_whole(look(), snapshot.running); };
    queue.online = queue.members = {"r1@h1", "r2@h2"};
    CHECK(look().at_risk());
    CHECK(is_whole());

    queue.online = queue.members = {"r1@h1", "r2@h2", "r3@h3", "r4@h4", "r5@h5"};
    snapshot.running.insert({"r4@h4", "r5@h5"});
    CHECK(is_whole());
    snapshot.running.erase("r5@h5");
    CHECK_FALSE(look().at_risk());
    CHECK_FALSE(is_whole());

    queue.type = "classic"; // mirrored, and no mirror is left
    queue.members.clear();
    queue.online.reset();
    queue.mirrors.emplace();
    CHECK_FALSE(is_whole());
}

TEST_CASE("a queue is not whole while dead letters fill it, or nobody knows whether they do")
{
    auto snapshot = test::healthy_snapshot();
    auto& queue = snapshot.queues->front();
    auto const look = [&] { return queues::listed(health::Snapshot(snapshot), {}).front(); };
    queue.dead_letters = management::DeadLetters{.messages = 30, .max_length = 30};
    REQUIRE(look().has(health::k_dead_letters));
    CHECK(queues::is_whole(look(), snapshot.running));

    queue.dead_letters = management::DeadLetters{.messages = 31, .max_length = 30};
    CHECK_FALSE(queues::is_whole(look(), snapshot.running));

    queue.dead_letters = management::Problem{management::Problem::Kind::silent, "no answer"};
    auto one = look();
    queues::correct_by_raft(one, {{.node = "r1@h1", .state = "leader"},
                                  {.node = "r2@h2", .state = "follower"},
                                  {.node = "r3@h3", .state = "follower"}});
    REQUIRE(one.findings.size() == 1);
    CHECK(one.findings.front().severity == health::Severity::unknown);
    CHECK(one.findings.front().evidence == "cannot check whether dead letters are filling it: no answer");
    CHECK(one.at_risk());
    CHECK_FALSE(queues::is_whole(one, snapshot.running));
}
