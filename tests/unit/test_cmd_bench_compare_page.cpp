#include "cmd/bench/compare_page.hpp"

#include "support/bench_samples.hpp"
#include "support/catch.hpp"

using namespace rmqha;
using test::sample_result;

TEST_CASE("candidates are compared by medians, with least and most", "[bench]")
{
    std::vector<bench::Candidate> candidates{
        {"quorum", {sample_result(), sample_result({}, 10'000), sample_result({}, 30'000)}},
        {"classic", {sample_result({}, 50'000), sample_result({}, 60'000), sample_result({}, 70'000)}}};
    CHECK(cmd::bench_compare_page(candidates, {.width = 80}) ==
          R"(             RATE  CONSUMED     P50     P99    GAP  LOST  CPU/M
quorum   13,333/s  13,333/s  1.00ms  3.00ms  1.04s     0  9.38s
  least   6,667/s   6,667/s  1.00ms  3.00ms  1.04s     0  6.25s
  most   20,000/s  20,000/s  1.00ms  3.00ms  1.04s     0  18.8s
classic  40,000/s  40,000/s  1.00ms  3.00ms  1.04s     0  3.12s
  least  33,333/s  33,333/s  1.00ms  3.00ms  1.04s     0  2.68s
  most   46,667/s  46,667/s  1.00ms  3.00ms  1.04s     0  3.75s

classic beside quorum: 3 times the rate, no clear difference in 99th percentile
)");
}
