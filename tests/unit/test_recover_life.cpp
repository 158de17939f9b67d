#include "recover/life.hpp"

#include "support/catch.hpp"
#include "support/log_samples.hpp"

using namespace rmqha;
using recover::Life;

namespace {

std::string const k_boot = test::log_line(10, "notice", "Logging: configured log handlers are now ACTIVE");
std::string const k_ready = test::log_line(12, "info", "Server startup complete; 3 plugins started.");
std::string const k_stopped = test::log_line(13, "info", "Successfully stopped RabbitMQ and its dependencies");
std::string const k_corrupt = test::log_line(11, "error", "Mnesia(rabbit@a): ** ERROR ** (core dumped to file)") +
                              test::log_line(11, "error", " {not_a_dets_file,") +
                              test::log_line(11, "error", "  \"/data/schema.DAT\"}");
std::string const k_failed = test::log_line(12, "error", "BOOT FAILED");

} // namespace

TEST_CASE("a log tells how far the last boot came", "[recover]")
{
    CHECK(recover::life_of("").state == Life::State::unknown);
    CHECK(recover::life_of(k_boot).state == Life::State::boots);
    CHECK(recover::life_of(k_boot).booted == test::log_time(10));
    CHECK(recover::life_of(k_boot + k_ready).state == Life::State::serves);
    CHECK(recover::life_of(k_boot + k_ready + k_stopped).state == Life::State::stopped);
    CHECK(recover::life_of(k_ready).state == Life::State::serves); // its beginning was cut off
}

TEST_CASE("a node that began empty has data once it has served", "[recover]")
{
    auto const first_boot = k_boot + test::log_line(11, "info", "DB: virgin node -> run peer discovery");
    CHECK(recover::life_of(first_boot).began_empty);
    CHECK_FALSE(recover::life_of(first_boot + k_ready).began_empty);
    CHECK_FALSE(recover::life_of(first_boot + k_ready + k_stopped).began_empty);
}

TEST_CASE("what kept a node from booting is the root of what its log complains of", "[recover]")
{
    auto const life = recover::life_of(k_boot + k_corrupt + k_failed);
    CHECK(life.state == Life::State::failed);
    REQUIRE(life.trouble);
    CHECK(life.trouble->kind == logs::Kind::database_corrupt);
    CHECK(recover::life_of(k_boot + k_failed).trouble->kind == logs::Kind::boot_failed);
}

TEST_CASE("what an earlier boot failed of is none of the next one's business", "[recover]")
{
    auto const again = test::log_line(20, "notice", "Logging: configured log handlers are now ACTIVE");
    auto const life = recover::life_of(k_boot + k_corrupt + k_failed + again);
    CHECK(life.state == Life::State::boots);
    CHECK(life.booted == test::log_time(20));
    CHECK_FALSE(life.trouble);
    CHECK_FALSE(recover::life_of(k_boot + k_corrupt + k_ready).trouble);   // it got over it
    CHECK_FALSE(recover::life_of(k_boot + k_corrupt + k_stopped).trouble); // it was stopped before it had failed
}

TEST_CASE("a node that refuses others' cookies says so", "[recover]")
{
    auto const refusal =
        test::log_line(12, "error", "** Connection attempt from node rabbit@b rejected. Invalid challenge reply. **");
    auto const life = recover::life_of(k_boot + refusal);
    REQUIRE(life.refused);
    CHECK(life.refused->subject == "rabbit@b");
}

TEST_CASE("a join with Khepri counts as unfinished until the node has served", "[recover]")
{
    auto const begun =
        test::log_line(14, "info", "Khepri clustering: Attempt to add node rabbit@b to cluster [rabbit@a]");
    auto const failed = test::log_line(15, "info", "Khepri clustering: Failed to add node rabbit@b to cluster");
    CHECK(recover::life_of(k_ready).join == Life::Join::none);
    CHECK(recover::life_of(k_ready + begun + k_boot).join == Life::Join::begun);
    CHECK(recover::life_of(k_ready + begun + failed + begun).join == Life::Join::failed);
    CHECK(recover::life_of(begun + failed + begun + k_ready).join == Life::Join::none);
}

TEST_CASE("denied files and a wait for projections count only in the last boot", "[recover]")
{
    auto const denied = test::log_line(11, "error", "    eacces}}},");
    CHECK(recover::life_of(k_boot + denied + k_ready).was_denied);
    CHECK_FALSE(recover::life_of(k_boot + denied + k_boot).was_denied);
    auto const waits = test::log_line(11, "info", "Waiting for Khepri projections for 30000 ms, 9 retries left");
    CHECK(recover::life_of(k_boot + waits + waits).awaits_projections);
    CHECK_FALSE(recover::life_of(k_boot + waits + k_boot + waits).awaits_projections);
}
