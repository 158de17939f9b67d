#include "runner/systemd_unit.hpp"
#include "support/catch.hpp"

using namespace rmqha;

namespace {

std::optional<runner::Supervision> unit_by(std::string const& shown)
{
    return runner::supervision_of(runner::unit_properties_in(shown, "rabbit@a"), "mq");
}

} // namespace

TEST_CASE("what systemd knows of a unit is read", "[runner]")
{
    auto const unit = unit_by("MainPID=0\nResult=exit-code\nNRestarts=3\nExecMainStatus=1\nLoadState=loaded\n"
                              "ActiveState=activating\nSubState=auto-restart\nUnitFileState=disabled\n")
                          .value();
    CHECK(to_text(unit) ==
          "systemd: activating (auto-restart); its last run ended with exit status 1; restarted 3 times");
    CHECK(unit.backing_off);
    CHECK_FALSE(unit.autostart.value().enabled);
    CHECK(to_text(unit_by("Result=signal\nExecMainStatus=9\nActiveState=failed\nSubState=failed\n").value()) ==
          "systemd: failed; its last run ended with signal 9");
    CHECK_FALSE(unit_by("MainPID=0\nLoadState=not-found\nActiveState=inactive\n"));
}

TEST_CASE("a crash loop is a run that has ended since the watch began", "[runner]")
{
    runner::CrashWatch watch("1");
    CHECK_FALSE(watch.has_crashed({.run = "1", .restarts = 7, .backing_off = true}));
    CHECK_FALSE(watch.has_crashed({.run = "2", .restarts = 8}));
    CHECK(watch.has_crashed({.run = "2", .restarts = 8, .backing_off = true}));
    CHECK(watch.has_crashed({.run = "3", .restarts = 9})); // also if the pause between them was not seen

    runner::CrashWatch replaced;
    CHECK_FALSE(replaced.has_crashed({.run = "1", .restarts = 7}));
    CHECK_FALSE(replaced.has_crashed({.run = "2", .restarts = 0}));
    CHECK(replaced.has_crashed({.run = "3", .restarts = 1}));
}

TEST_CASE("a unit's memory limit is that of its slice if systemd reports it", "[runner]")
{
    auto const limit = [](std::string const& lines) {
        return runner::supervision_of(runner::unit_properties_in("ActiveState=active\n" + lines, "n"), "u")
            .value()
            .memory_limit;
    };
    CHECK_FALSE(limit("MemoryMax=infinity\nMemoryLimit=infinity\n"));
    CHECK(limit("MemoryMax=500\nMemoryLimit=infinity\n") == 500U);
    CHECK(limit("MemoryMax=500\nEffectiveMemoryMax=400\n") == 400U);
}

TEST_CASE("the memory of the host is no limit of a unit", "[runner]")
{
    auto const limit_with = [](std::uint64_t limit) {
        runner::Supervision supervision{.memory_limit = limit};
        runner::drop_limit_of_host(supervision, "MemTotal:        8000000 kB\n");
        return supervision.memory_limit;
    };
    CHECK_FALSE(limit_with(8'192'000'000));
    CHECK(limit_with(4'000'000'000) == 4'000'000'000);
}
