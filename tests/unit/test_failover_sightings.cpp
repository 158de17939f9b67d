#include "base/file.hpp"
#include "failover/sightings.hpp"
#include "support/catch.hpp"
#include "support/health_samples.hpp"
#include "support/temporary_folder.hpp"

#include <sys/stat.h>

#include <thread>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using health::Condition;
using failover::Sightings;
using Time = std::chrono::system_clock::time_point;

namespace {

Time at(std::chrono::seconds second)
{
    return Time(1'700'000'000s + second);
}

/// Node r1 in this condition, as a look sees it.
std::vector<health::Detected> seen(Condition condition)
{
    health::Detected one;
    one.node = test::healthy_node(1);
    one.node.uptime.reset();
    one.condition = condition;
    return {one};
}

failover::Sighting const& first(Sightings const& sightings)
{
    return sightings.nodes.at("h1:5672");
}

} // namespace

TEST_CASE("a node is as it is since the first look that saw it so, and the last that did not is kept")
{
    Sightings sightings;
    add_look(sightings, seen(Condition::running), at(0s));
    add_look(sightings, seen(Condition::running), at(10s));
    CHECK(first(sightings).since == at(0s));
    CHECK_FALSE(first(sightings).otherwise);
    add_look(sightings, seen(Condition::silent), at(20s));
    add_look(sightings, seen(Condition::silent), at(30s));
    CHECK(first(sightings).condition == Condition::silent);
    CHECK(first(sightings).since == at(20s));
    CHECK(first(sightings).otherwise == at(10s));
    CHECK(first(sightings).before == Condition::running);
    CHECK(first(sightings).seen == at(30s));
}

TEST_CASE("a node that a controller saw up between two looks has failed anew")
{
    test::TemporaryFolder const folder;
    base::History const history(folder / "events");
    history.append(R"({"time":"2023-11-14T22:13:25.000Z","event":"standing","node":"r1@h1","from":"down","to":"up"})");
    history.append(R"({"time":"2023-11-14T22:13:28.000Z","event":"standing","node":"r1@h1","from":"up","to":"down"})");
    history.append(R"({"to":"up")"); // cut short
    auto const up = failover::seen_up(history);
    REQUIRE(up.size() == 1);
    CHECK(up.at("r1@h1") == at(5s));

    Sightings sightings;
    add_look(sightings, seen(Condition::silent), at(0s));
    add_look(sightings, seen(Condition::silent), at(10s), up);
    CHECK(first(sightings).since == at(10s));
    CHECK(first(sightings).otherwise == at(5s));
    add_look(sightings, seen(Condition::silent), at(20s), up);
    CHECK(first(sightings).since == at(10s));

    auto node = seen(Condition::partitioned)[0]; // one that runs tells itself
    add_look(sightings, {node}, at(30s));
    node.node.uptime = 2s;
    CHECK(failover::since(node, sightings, at(40s)) == at(38s));
}

TEST_CASE("only the look that sees a change tells of it")
{
    Sightings sightings;
    auto const changes = [&](Condition condition, Time time) {
        add_look(sightings, seen(condition), time);
        return failover::changes_in(sightings, seen(condition), time);
    };
    CHECK(changes(Condition::running, at(0s)).empty()); // nobody knows what it was before
    CHECK(changes(Condition::running, at(10s)).empty());
    auto const change = changes(Condition::silent, at(20s) + 123us); // finer than what is kept
    REQUIRE(change.size() == 1);
    CHECK(change[0].kind == "seen");
    CHECK(change[0].node == "r1@h1");
    CHECK(change[0].from == "running");
    CHECK(change[0].to == "silent");
    CHECK(changes(Condition::silent, at(30s)).empty());
    CHECK(changes(Condition::running, at(40s)).at(0).to == "running");
}

TEST_CASE("a change is told of the node's Erlang name, also when nobody tells that any more")
{
    Sightings sightings;
    auto look = seen(Condition::running);
    add_look(sightings, look, at(0s));
    sightings = failover::parse_sightings(to_text(sightings)).value();
    look = seen(Condition::down);
    look[0].node.name.clear();
    add_look(sightings, look, at(10s));
    CHECK(failover::changes_in(sightings, look, at(10s)).at(0).node == "r1@h1");

    sightings = {};
    add_look(sightings, look, at(0s)); // never told
    look[0].condition = Condition::silent;
    add_look(sightings, look, at(10s));
    CHECK(failover::changes_in(sightings, look, at(10s)).at(0).node == "h1:5672");
}

TEST_CASE("an older look, of a slower process, changes nothing; a clock set back begins anew")
{
    Sightings sightings;
    add_look(sightings, seen(Condition::down), at(100s));
    auto const before = sightings;
    add_look(sightings, seen(Condition::running), at(99s));
    CHECK(sightings == before);
    add_look(sightings, seen(Condition::running), at(-2h));
    CHECK(first(sightings).since == at(-2h));
    CHECK_FALSE(first(sightings).otherwise);
}

TEST_CASE("nodes not seen for a month are forgotten")
{
    Sightings sightings;
    add_look(sightings, seen(Condition::down), at(0s));
    auto other = seen(Condition::running);
    other[0].node.address = "elsewhere:5672";
    add_look(sightings, other, at(29 * 24h));
    CHECK(sightings.nodes.size() == 2);
    add_look(sightings, other, at(31 * 24h));
    CHECK(sightings.nodes.size() == 1);
}

TEST_CASE("members that nobody configured are remembered by name")
{
    auto one = seen(Condition::running);
    one[0].node.address.clear();
    CHECK(failover::key_of(one[0].node) == "r1@h1");
}

TEST_CASE("a running node tells since when it runs; what it was seen as later than that counts more")
{
    Sightings sightings;
    add_look(sightings, seen(Condition::running), at(0s));
    auto node = seen(Condition::running)[0];
    CHECK(failover::since(node, sightings, at(10s)) == at(0s));
    node.node.uptime = 1h;
    CHECK(failover::since(node, sightings, at(10s)) == at(10s - 1h)); // before anybody looked
    node.node.uptime = 4s;
    CHECK(failover::since(node, sightings, at(10s)) == at(6s)); // restarted between two looks

    add_look(sightings, seen(Condition::silent), at(20s));
    add_look(sightings, seen(Condition::running), at(30s));
    node.node.uptime = 1h;
    CHECK(failover::since(node, sightings, at(40s)) == at(30s));
    CHECK_FALSE(failover::since(seen(Condition::down)[0], sightings, at(40s)));
}

TEST_CASE("sightings come back from their text; damage is noticed, not believed")
{
    Sightings sightings;
    add_look(sightings, seen(Condition::running), at(0s) + 123ms);
    add_look(sightings, seen(Condition::app_stopped), at(5s));
    auto const text = to_text(sightings);
    CHECK(failover::parse_sightings(text) == sightings);
    for (
        auto const* const damaged :
        {"", "{}", "[1]", R"({"version":2,"updated":"2026-01-01T00:00:00Z","nodes":{}})",
         R"({"version":1,"updated":"yesterday","nodes":{}})",
         R"({"version":1,"updated":"2026-01-01T00:00:00Z","nodes":{"a":{"state":"fine","since":"2026-01-01T00:00:00Z",)"
         R"("seen":"2026-01-01T00:00:00Z"}}})"}) {
        CAPTURE(damaged);
        CHECK_FALSE(failover::parse_sightings(damaged));
    }
}

TEST_CASE("several processes add to one file, which only its owner reads")
{
    test::TemporaryFolder const folder;
    auto const path = folder / "deeper" / "seen.json";
    auto const soon = [] { return std::chrono::steady_clock::now() + 1min; };
    std::vector<std::thread> threads;
    for (int i = 0; i < 4; ++i) {
        threads.emplace_back([&, i] {
            failover::SightingsFile file(path);
            auto looks = seen(Condition::running);
            looks[0].node.address = std::to_string(i) + ":5672";
            for (int round = 0; round < 5; ++round) {
                file.add(looks, at(1s), soon());
            }
        });
    }
    for (auto& thread : threads) {
        thread.join();
    }
    failover::SightingsFile file(path);
    CHECK(file.add(seen(Condition::down), at(2s), soon()).nodes.size() == 5);
    CHECK(file.notes().empty());
    CHECK_FALSE(base::readable_by_others(path));
    REQUIRE(::chmod(path.c_str(), 0640) == 0);
    file.add(seen(Condition::down), at(3s), soon());
    CHECK(base::readable_by_others(path)); // shared on purpose: it stays so
}

TEST_CASE("a damaged file is begun anew, and one that cannot be used costs the memory, not the look")
{
    test::TemporaryFolder const folder;
    auto const soon = std::chrono::steady_clock::now() + 1min;
    base::write_file(folder / "seen.json", "nonsense");
    failover::SightingsFile damaged(folder / "seen.json");
    CHECK(damaged.add(seen(Condition::down), at(0s), soon).nodes.size() == 1);
    REQUIRE(damaged.notes().size() == 1);
    CHECK_THAT(damaged.notes()[0], Contains("is damaged"));
    CHECK(failover::parse_sightings(*base::read_file(folder / "seen.json")));

    failover::SightingsFile nowhere("/dev/null/seen.json");
    CHECK(first(nowhere.add(seen(Condition::down), at(0s), soon)).since == at(0s));
    REQUIRE(nowhere.notes().size() == 1);
    CHECK_THAT(nowhere.notes()[0], Contains("cannot remember"));

    base::FileLock const held(folder / "other.json.lock");
    failover::SightingsFile locked(folder / "other.json");
    CHECK(locked.add(seen(Condition::down), at(0s), std::chrono::steady_clock::now()).nodes.size() == 1);
    CHECK_THAT(locked.notes().at(0), Contains("another process holds it"));
}

TEST_CASE("the same nodes in any order have one file")
{
    config::Node const a{.host = "a", .port = 5672};
    config::Node const b{.host = "b", .port = 5672};
    CHECK(failover::SightingsFile::path_for({a, b}) == failover::SightingsFile::path_for({b, a}));
    CHECK(failover::SightingsFile::path_for({a, b}) != failover::SightingsFile::path_for({a}));
}
