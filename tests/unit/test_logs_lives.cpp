#include "logs/lives.hpp"

#include "support/catch.hpp"
#include "support/log_samples.hpp"

using namespace rmqha;
using logs::Event;
using logs::Kind;

namespace {

class Node {
public:
    /// Whether the node died by what comes at that second, the message before it a second earlier.
    bool dies(double second, Kind kind)
    {
        Event event{test::log_time(second), test::log_time(second), kind, 0, {}, {}, test::log_time(second - 1)};
        auto const death = m_lives.see(event);
        if (death) {
            CHECK(death->kind == Kind::died);
            CHECK(death->time == test::log_time(second - 1));
            CHECK(death->until == test::log_time(second));
        }
        return death.has_value();
    }

private:
    logs::Lives m_lives;
};

} // namespace

TEST_CASE("a node that begins to log again without having stopped had died")
{
    Node node;
    CHECK_FALSE(node.dies(1, Kind::ready));
    CHECK(node.dies(10, Kind::boot));
    CHECK_FALSE(node.dies(11, Kind::store_elected)); // on its way up
    CHECK_FALSE(node.dies(12, Kind::start));
    CHECK(node.dies(20, Kind::boot));
    CHECK(node.dies(30, Kind::boot)); // while it booted
}

TEST_CASE("a log that begins with a boot tells of no death")
{
    Event const first{test::log_time(1), test::log_time(1), Kind::boot, 0, {}, {}, std::nullopt};
    logs::Lives lives;
    CHECK_FALSE(lives.see(first));
}

TEST_CASE("a node that stopped, in order or because it could not boot, did not die")
{
    for (auto const end : {Kind::stop_asked, Kind::stopped, Kind::boot_failed, Kind::database_corrupt}) {
        Node node;
        node.dies(1, Kind::ready);
        CHECK_FALSE(node.dies(2, end));
        CHECK_FALSE(node.dies(3, Kind::rabbit_down)); // what is still told
        CHECK_FALSE(node.dies(4, Kind::boot));
        CHECK_FALSE(node.dies(5, Kind::start));
        CHECK(node.dies(6, Kind::boot));
    }
}

TEST_CASE("RabbitMQ that is started anew within its process did not die")
{
    Node node;
    node.dies(1, Kind::ready);
    node.dies(2, Kind::heal_restart);
    node.dies(3, Kind::stop_asked);
    node.dies(4, Kind::stopped);
    CHECK_FALSE(node.dies(5, Kind::partition));
    CHECK_FALSE(node.dies(6, Kind::start));
}

TEST_CASE("where no boot is told, a start tells of it")
{
    Node node;
    node.dies(1, Kind::start);
    node.dies(2, Kind::ready);
    CHECK(node.dies(3, Kind::start));
    node.dies(4, Kind::stopped);
    CHECK_FALSE(node.dies(5, Kind::start));
}

TEST_CASE("a node that is stopped while it boots had waited, if that took long")
{
    logs::Lives lives;
    Event event{test::log_time(10), test::log_time(10), Kind::boot, 0, {}, {}, std::nullopt};
    lives.see(event);
    event.kind = Kind::stop_asked;
    event.time = test::log_time(69);
    CHECK_FALSE(lives.see(event));
    event.kind = Kind::boot;
    lives.see(event);
    event.kind = Kind::stop_asked;
    event.time = test::log_time(130);
    auto const waited = lives.see(event);
    REQUIRE(waited);
    CHECK(waited->kind == Kind::peers_awaited);
    CHECK(waited->time == test::log_time(69));
    CHECK(waited->until == test::log_time(130));
}

TEST_CASE("nodes live apart")
{
    logs::Lives lives;
    Event event{test::log_time(1), test::log_time(1), Kind::ready, 0, {}, {}, test::log_time(0)};
    lives.see(event);
    event.kind = Kind::boot;
    event.node = 1;
    CHECK(lives.see(event)); // its log had begun before, with nothing that matters
    event.node = 0;
    CHECK(lives.see(event));
}

TEST_CASE("what a node says before it opens its log belongs to its boot")
{
    logs::Lives lives;
    auto const boot = [&](double second, char const* detail, std::optional<double> before) {
        return lives.see({test::log_time(second),
                          test::log_time(second),
                          Kind::boot,
                          0,
                          {},
                          detail,
                          before ? std::optional(test::log_time(*before)) : std::nullopt});
    };
    CHECK_FALSE(boot(1, "early", std::nullopt)); // of a container: all in one log
    CHECK_FALSE(boot(2, "early", 1));
    CHECK_FALSE(boot(3, "", 2));
    CHECK_FALSE(boot(100, "early", 50));
    CHECK_FALSE(boot(101, "early", 100));
    auto death = boot(102, "", 101);
    REQUIRE(death);
    CHECK(death->time == test::log_time(50));
    CHECK(death->until == test::log_time(100));

    CHECK_FALSE(boot(200, "early", 101)); // its output is another log, and had long been silent
    death = boot(201, "", 190);
    REQUIRE(death);
    CHECK(death->time == test::log_time(190));
    CHECK(death->until == test::log_time(200));
}

TEST_CASE("a node that does not get on until the logs end waits, if that took long")
{
    logs::Lives lives;
    auto const see = [&](std::size_t node, double second, Kind kind) {
        lives.see({test::log_time(second), test::log_time(second), kind, node, {}, {}, std::nullopt});
    };
    see(0, 10, Kind::boot);
    CHECK(lives.end(test::log_time(100)).empty()); // the logs may have warnings alone
    see(1, 10, Kind::boot);
    see(1, 11, Kind::start);
    CHECK(lives.end(test::log_time(69)).empty());
    auto const waits = lives.end(test::log_time(100));
    REQUIRE(waits.size() == 2);
    CHECK(waits[1].kind == Kind::boot_unfinished);
    CHECK(waits[0].kind == Kind::peers_awaited);
    CHECK(waits[0].node == 0);
    CHECK(waits[0].until == test::log_time(100));
}

TEST_CASE("a node that calls itself otherwise was renamed")
{
    logs::Lives lives;
    auto const see = [&](char const* name) {
        return lives.see({test::log_time(1), test::log_time(1), Kind::identity, 0, name, {}, std::nullopt});
    };
    CHECK_FALSE(see("rabbit@a"));
    CHECK_FALSE(see("rabbit@a"));
    auto const renamed = see("rabbit@b");
    REQUIRE(renamed);
    CHECK(renamed->kind == Kind::renamed);
    CHECK(renamed->subject == "rabbit@b");
    CHECK(renamed->detail == "rabbit@a");
}

TEST_CASE("a node whose log is not among those read has written only its output")
{
    logs::Lives lives;
    auto const see = [&](double second, Kind kind, std::string const& detail) {
        lives.see({test::log_time(second), test::log_time(second), kind, 0, {}, detail, std::nullopt});
    };
    see(1, Kind::boot, "early");
    CHECK(lives.logs_elsewhere(0));
    see(9, Kind::memory_alarm, ""); // its log was rotated in between
    CHECK_FALSE(lives.logs_elsewhere(0));
}
