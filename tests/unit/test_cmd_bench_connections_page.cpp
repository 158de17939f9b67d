#include "cmd/bench/connections_page.hpp"

#include "support/catch.hpp"

#include <nlohmann/json.hpp>

using namespace rmqha;
using namespace std::chrono_literals;

namespace {

constexpr std::uint64_t k_mib = 1U << 20U;

/// A thousand on two nodes, of which one died.
cmd::ConnectionsReport sample_report()
{
    cmd::ConnectionsReport report;
    auto& result = report.result;
    result = {.wanted = 1000, .opened = 1000, .open = 1000, .opening = 2s, .held = 10s};
    result.first_times.record(2ms, 990);
    result.first_times.record(1s, 10);
    result.later_times.record(3ms, 500);
    result.failures = {{{"b:5672", "connection refused"}, 12}, {{"c:5672", "unknown host"}, 40}};
    result.losses = {{{"b:5672", "connection reset"}, 500}};
    result.longest_missing = 1300ms;
    result.nodes = {{"a:5672", {.open = 1000, .opened = 1000, .lost = 0, .failed = 0}},
                    {"b:5672", {.open = 0, .opened = 500, .lost = 500, .failed = 12}},
                    {"c:5672", {.open = 0, .opened = 0, .lost = 0, .failed = 40}}};
    report.before.nodes = {{"rabbit@a", {.memory = {.total = 140 * k_mib, .connections = 0}, .free_files = 900}},
                           {"rabbit@b", {.memory = {.total = 150 * k_mib, .connections = 0}, .free_files = 900}}};
    report.with.nodes = {
        {"rabbit@a", {.memory = {.total = 240 * k_mib, .connections = 70 * k_mib}, .free_files = 100}}};
    report.client = {.cpu = 1500ms, .most_memory = 30 * k_mib};
    return report;
}

} // namespace

TEST_CASE("the page of connections tells how many, how fast, what failed and what they cost")
{
    CHECK(cmd::connections_page(sample_report(), {.width = 80}) == R"(NODE     OPEN  OPENED  LOST  FAILED
a:5672  1,000   1,000     0       0
b:5672      0     500   500      12
c:5672      0       0     0      40

TIME TO OPEN     P50     P90     P99   P99.9     MAX
first time    2.01ms  2.01ms  2.01ms   1.00s   1.00s
again         3.00ms  3.00ms  3.00ms  3.00ms  3.00ms

BROKER MEMORY     BEFORE  WITH CONNECTIONS  FOR CONNECTIONS
rabbit@a       140.0 MiB         240.0 MiB         70.0 MiB

TIMES  NODE    WHAT    WHY
  500  b:5672  lost    connection reset
   40  c:5672  failed  unknown host
   12  b:5672  failed  connection refused

1,000 of 1,000 connections opened in 2.0s, 500/s
1,000 open after 10.0s, 500 lost: all reopened after 1.3s
each connection uses 102.4 KiB of broker memory, 71.7 KiB of it in its own processes
the client used 1.5s of CPU time and 30.0 MiB of memory
)");
}

TEST_CASE("what a node had to spare hides what connections take of it as a whole")
{
    auto report = sample_report();
    auto memory = cmd::memory_of_connection(report);
    REQUIRE(memory);
    CHECK(memory->processes == 70 * k_mib / 1000);
    CHECK(memory->growth == 100 * k_mib / 1000);
    report.with.nodes["rabbit@a"].memory.total = 150 * k_mib;
    memory = cmd::memory_of_connection(report);
    REQUIRE(memory);
    CHECK(memory->processes == 70 * k_mib / 1000);
    CHECK_FALSE(memory->growth);
    CHECK(cmd::connections_json(report).at("memory").at("connection_growth_bytes").is_null());
    report.with.problem = "no node answers";
    CHECK_THAT(cmd::connections_page(report, {.width = 80}),
               Catch::Contains("memory used by the connections is not known: no node answers"));
}
