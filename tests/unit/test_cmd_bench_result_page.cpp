#include "cmd/bench/result_page.hpp"

#include "support/bench_samples.hpp"
#include "support/catch.hpp"

using namespace rmqha;

TEST_CASE("the page of a run tells messages, latencies and what became of them", "[bench]")
{
    CHECK(cmd::bench_page(test::sample_result(), {.width = 100}) == R"(           MESSAGES  PER SECOND  MB/S
published    40,000    13,333/s   1.3
confirmed    40,000    13,333/s
consumed     40,000    13,333/s   1.3

LATENCY             P50     P90     P99   P99.9  P99.99     MAX
until confirmed   900µs   900µs  2.01ms  2.01ms  2.01ms   1.10s
until consumed   1.00ms  1.00ms  3.00ms  3.00ms  3.00ms   1.20s
behind schedule  5.00µs  5.00µs  5.00µs  5.00µs  5.00µs  5.00µs

the cluster kept up with rates up to 23,400/s
including warm-up and wind-down: 41,000 published, 40,000 confirmed, 40,000 consumed
0 lost, 1 duplicated, 0 out of order
2 in doubt after a connection was lost, 7 left in the queues
reconnects: 1
longest time without a confirm: 1.04s
longest time without a delivery: 1.05s
the client used 0.25 CPU cores: 9.38s of CPU time per million messages published or consumed
limited by the rate: it kept up with the rate that was asked for
ran for 3.0s and ended because the duration was over
)");
}

TEST_CASE("the page of a run that did nothing has no latencies", "[bench]")
{
    CHECK(cmd::bench_page({}, {.width = 100}) == R"(           MESSAGES  PER SECOND  MB/S
published         0         0/s   0.0
confirmed         0         0/s
consumed          0         0/s   0.0
)");
}
