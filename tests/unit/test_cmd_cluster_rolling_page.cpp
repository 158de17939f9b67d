#include "cmd/cluster/rolling_page.hpp"

#include "support/catch.hpp"

using namespace rmqha;
using Catch::Contains;

TEST_CASE("a rolling restart that cannot go on speaks of further nodes only if it has restarted one")
{
    cmd::RollingReport report{.nodes = 3, .stuck = procedure::Stuck{"r1@h1", "the cluster cannot spare it", ""}};
    CHECK_THAT(cmd::rolling_page(report, {}).text(),
               Contains("This run finished no node; the other nodes were not stopped.") && !Contains("further"));

    report.restarted = {"r2@h2"};
    CHECK_THAT(cmd::rolling_page(report, {}).text(),
               Contains("No further node was stopped; this run restarted 1 node."));
}
