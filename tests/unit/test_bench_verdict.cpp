#include "bench/verdict.hpp"
#include "support/bench_samples.hpp"
#include "support/error_of.hpp"

using namespace rmqha;
using namespace std::chrono_literals;
using test::error_of;
using test::sample_result;

namespace {

/// Empty: it holds.
std::string broken(std::string const& assertion, bench::Result const& result = sample_result())
{
    auto const all = bench::broken_assertions(result, {bench::parse_assertion(assertion)});
    return all.empty() ? "" : all.front();
}

} // namespace

TEST_CASE("assertions compare a figure with a number", "[bench]")
{
    for (auto const* holding :
         {"p99<20ms", "p50<=1010us", "confirm.p50 < 1ms", "confirm.max>1s", "max == 1200ms", "rate>13000", "rate<14k",
          "publish_rate>0.01M", "lost==0", "lost=0", "left!=0", "reconnects<=1", "p99.9<0.01s", "consume.p0>=1000us",
          "delay.p99<6µs", "cores<0.3", "publish_gap<2s"}) {
        CHECK(broken(holding) == "");
    }
    CHECK(broken("p99<2.9ms") == "p99<2.9ms: 3.00ms");
    CHECK(broken("consume.p50<900us") == "consume.p50<900us: 1.00ms");
    CHECK(broken("rate > 20000") == "rate > 20000: 13,333/s");
    CHECK(broken("left==0") == "left==0: 7");
    CHECK(broken("cores>1") == "cores>1: 0.25");
    CHECK(broken("duplicated<1") == "duplicated<1: 1");
}

TEST_CASE("a rate is compared as it is shown", "[bench]")
{
    bench::Result result{.duration = 10s};
    result.totals.confirmed = 1997;
    CHECK(broken("rate>=200", result) == "");
    CHECK(broken("rate==200", result) == "");
    CHECK(broken("rate<200", result) == "rate<200: 200/s");
    result.totals.confirmed = 1994;
    CHECK(broken("rate>=200", result) == "rate>=200: 199/s");
}

TEST_CASE("the rate is that of confirms, when there were to be some", "[bench]")
{
    bench::Result result{.settings = {{"confirm_window", std::int64_t{1000}}}, .duration = 10s};
    result.totals = {.published = 500'000, .nacked = 500'000};
    CHECK(bench::figure_of(result, "rate")->value == 0);
    result.settings.front().value = std::int64_t{0};
    CHECK(bench::figure_of(result, "rate")->value == Approx(50'000));
    result.totals = {.consumed = 1000};
    CHECK(bench::figure_of(result, "rate")->value == 0); // nothing could be published
    result.settings.push_back({"producers", std::int64_t{0}});
    CHECK(bench::figure_of(result, "rate")->value == Approx(100));
}

TEST_CASE("what was not measured does not hold", "[bench]")
{
    CHECK(broken("p99<20ms", {}) == "p99<20ms: not measured");
    CHECK(broken("lost==0", {}) == "lost==0: not measured");
    CHECK(broken("cores<1", {}) == "cores<1: not measured");
    auto result = sample_result();
    result.account->unreachable = 1; // it may be lost
    CHECK(broken("lost==0", result) == "lost==0: not measured");
}

TEST_CASE("latencies are those of the consumers when there are any", "[bench]")
{
    auto result = sample_result();
    CHECK(bench::figure_of(result, "max")->value == 1.2e9);
    result.consume_latency.clear();
    CHECK(broken("max<2s", result) == "max<2s: not measured"); // nothing came to them
    CHECK_FALSE(bench::figure_of(result, "consume.max"));
    result.settings.push_back({"consumers", std::int64_t{0}});
    CHECK(bench::figure_of(result, "max")->value == 1.1e9);
}

TEST_CASE("assertions that say nothing are refused in words", "[bench]")
{
    auto const why = [](std::string const& text) {
        auto const error = error_of([&] { bench::parse_assertion(text); });
        CHECK(error.code() == base::ExitCode::usage);
        return error.what() + std::string(" / ") + error.hint().text();
    };
    using Catch::Matchers::EndsWith;
    using Catch::Matchers::StartsWith;
    CHECK_THAT(why("p99"), StartsWith("\"p99\" is not an assertion"));
    CHECK_THAT(why(""), StartsWith("\"\" is not an assertion"));
    CHECK_THAT(why("lost!0"), StartsWith("\"lost!0\" is not an assertion"));
    CHECK_THAT(why("losst==0"),
               StartsWith("\"losst==0\": unknown metric \"losst\"") && EndsWith("Did you mean \"lost\"?"));
    for (auto const* name : {"p", "p101", "p-1", "p1e1", "pnan", "confirm.lost", "confirm.", "p99ms", ""}) {
        CAPTURE(name);
        CHECK_THAT(why(name + std::string("<1")), Catch::Contains("unknown metric"));
    }
    CHECK_THAT(why("p99<20"),
               StartsWith("\"p99<20\": \"20\" is not a duration / Durations are written with their unit"));
    for (auto const* number : {"", "2ms", "-1", "nan", "1e3", "2 0", "k"}) {
        CAPTURE(number);
        CHECK_THAT(why("rate>" + std::string(number)), Catch::Contains("is not a number"));
    }
}

TEST_CASE("a result is worse than an earlier one beyond the tolerance only", "[bench]")
{
    auto const before = sample_result();
    CHECK(bench::regressions(before, before, 0).empty());
    auto now = sample_result({}, 17'000);
    CHECK(bench::regressions(now, before, 0.16).empty());
    CHECK(bench::regressions(now, before, 0.1) ==
          std::vector<std::string>{"rate: 11,333/s is 15 % less than 13,333/s before",
                                   "consume_rate: 11,333/s is 15 % less than 13,333/s before"});
    now = sample_result({}, 90'000);
    now.confirm_latency.record(4ms, 90'000);
    now.account->lost = 3;
    CHECK(
        bench::regressions(now, before, 0.1) ==
        std::vector<std::string>{"confirm.p99: 4.01ms is 100 % more than 2.01ms before", "lost: 3 messages, 0 before"});
    auto unclear = before;
    unclear.account->unreachable = 1;
    CHECK(bench::regressions(unclear, before, 0.1) ==
          std::vector<std::string>{"lost: not measured; the baseline has 0"});
    CHECK(bench::regressions(unclear, unclear, 0.1).empty());
    CHECK(bench::regressions(now, unclear, 0.1).back() == "lost: 3 messages, an unknown number before");
    now = before;
    now.consume_latency.clear();
    CHECK(bench::regressions(now, before, 0.1) ==
          std::vector<std::string>{"consume.p50: not measured; the baseline has 1.00ms",
                                   "consume.p99: not measured; the baseline has 3.00ms"});
}

TEST_CASE("settings differ by value or by being there", "[bench]")
{
    auto const one = sample_result();
    auto other = sample_result();
    CHECK(bench::differing_settings(one, other).empty());
    other.settings.front().value = std::int64_t{3};
    other.settings.push_back({"new", true});
    CHECK(bench::differing_settings(one, other) == std::vector<std::string>{"producers", "new"});
}

TEST_CASE("latencies have three digits and their unit", "[bench]")
{
    using bench::format_latency;
    CHECK(format_latency(0ns) == "0.00µs");
    CHECK(format_latency(9994ns) == "9.99µs");
    CHECK(format_latency(9996ns) == "10.0µs");
    CHECK(format_latency(850us) == "850µs");
    CHECK(format_latency(999'600ns) == "1.00ms");
    CHECK(format_latency(1234567ns) == "1.23ms");
    CHECK(format_latency(123456us) == "123ms");
    CHECK(format_latency(59s) == "59.0s");
    CHECK(format_latency(65s) == "1m5s");
}
