#include "cmd/bench/stress_page.hpp"

#include "support/bench_samples.hpp"
#include "support/catch.hpp"

#include <nlohmann/json.hpp>

using namespace rmqha;
using namespace std::chrono_literals;

namespace {

cmd::StressReport sample_stress()
{
    cmd::StressReport report;
    report.result = test::sample_result();
    report.usages = {{"client", "memory", {12 << 20, 12 << 20, 12 << 20, 13 << 20}},
                     {"rabbit@a", "memory", {100 << 20, 300 << 20, 150 << 20, 150 << 20}},
                     {"rabbit@a", "descriptors", {40, 44, 40, 40}}};
    auto const at = std::chrono::sys_days(std::chrono::year(2026) / 1 / 31);
    report.faults = {{drill::FaultKind::pause, "rabbit@a", at, 12s},
                     {drill::FaultKind::kill, "rabbit@a", at + 1min, 20s},
                     {drill::FaultKind::kill, "rabbit@b", at + 2min, 40s},
                     {drill::FaultKind::kill, "rabbit@a", at + 3min, 25s}};
    return report;
}

} // namespace

TEST_CASE("the page of a long load tells what grew, and what was broken", "[bench]")
{
    auto const page = cmd::stress_page(sample_stress(), {.width = 100});
    auto const growth = page.find("\n\n", page.find("ran for")) + 1;
    CHECK(page.substr(growth) == R"(
                           START        END  GROWTH       PEAK
client    memory        12.0 MiB   13.0 MiB     +8%   13.0 MiB
rabbit@a  memory       100.0 MiB  150.0 MiB    +50%  300.0 MiB
rabbit@a  descriptors         40         40     +0%         44

FAULT  TIMES  RECOVERED IN  LONGEST
kill       3         25.0s    40.0s
pause      1         12.0s    12.0s
)");
}

TEST_CASE("JSON of a long load adds uses and faults to that of a run", "[bench]")
{
    auto const json = cmd::stress_json(sample_stress());
    CHECK(json.at("totals").at("confirmed") == 40'000);
    CHECK(json.at("usage").size() == 3);
    CHECK(json.at("usage")[1].at("what") == "memory_bytes");
    CHECK(json.at("usage")[1].at("late") == 150 << 20);
    CHECK(json.at("faults")[1] == nlohmann::ordered_json{{"fault", "kill"},
                                                         {"node", "rabbit@a"},
                                                         {"at", "2026-01-31T00:01:00.000Z"},
                                                         {"whole_after_ms", 20000.0}});
}
