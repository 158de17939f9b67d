#include "bench/arrivals.hpp"
#include "bench/confirm_ring.hpp"
#include "bench/limit.hpp"
#include "bench/load.hpp"
#include "bench/load_text.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"

#include <numeric>
#include <random>
#include <set>

using namespace rmqha;
using namespace std::chrono_literals;

namespace {

base::TimePoint const k_begin = base::TimePoint(1h);

bench::Stamp stamp(std::uint64_t number, std::uint16_t producer = 0)
{
    return {.producer = producer, .number = number, .due = k_begin};
}

} // namespace

TEST_CASE("a schedule says when each message is due, also while the rate grows")
{
    bench::Schedule const steady({.to = 1000}, k_begin);
    CHECK(steady.due(0) == k_begin);
    CHECK(steady.due(1500) == k_begin + 1500ms);

    bench::Schedule const growing({.from = 0, .to = 1000, .ramp = 10s}, k_begin);
    CHECK(growing.due(0) == k_begin);
    auto const seconds = [&](std::uint64_t number) {
        return std::chrono::duration<double>(growing.due(number) - k_begin).count();
    };
    CHECK(seconds(1250) == Approx(5)); // a quarter of what the ramp has in all
    CHECK(seconds(5000) == Approx(10));
    CHECK(seconds(7000) == Approx(12));

    bench::Schedule const falling({.from = 1000, .to = 500, .ramp = 2s}, k_begin);
    CHECK(falling.due(1500) == k_begin + 2s);
    CHECK(bench::Rate{.from = 0, .to = 100, .ramp = 10s}.after(5s) == Approx(50));
}

TEST_CASE("a stamp comes back as it was, also when its time has wrapped")
{
    auto const due = GENERATE(base::TimePoint(1ns), base::TimePoint(base::Duration((std::int64_t{1} << 48) - 5)),
                              base::TimePoint(100'000h));
    bench::Stamp const stamp{.run = 65'535, .producer = 12, .number = 1'000'000'000'000, .due = due};
    for (auto const age : {-2ns, 0ns, 10ns, std::chrono::nanoseconds(24h)}) {
        auto const back = bench::Stamp::decode(stamp.encode(), due + age);
        CHECK((back.run == 65'535 && back.producer == 12 && back.number == 1'000'000'000'000));
        CHECK(back.due == due);
    }
}

TEST_CASE("a set of numbers knows what it has, in whatever order they came")
{
    std::vector<std::uint64_t> numbers(1000);
    std::iota(numbers.begin(), numbers.end(), 0);
    std::shuffle(numbers.begin(), numbers.end(), std::mt19937(GENERATE(1U, 2U, 3U)));
    bench::NumberSet set;
    for (std::size_t i = 0; i < numbers.size(); ++i) {
        CHECK(set.insert(numbers[i]));
        CHECK_FALSE(set.insert(numbers[i]));
        CHECK(set.size() == i + 1);
        CHECK((i + 1 == numbers.size() || !set.contains(numbers[i + 1])));
    }
    CHECK(set.contains(999));
    CHECK_FALSE(set.contains(1000));
}

TEST_CASE("arrivals tell what is missing, doubled and overtaken")
{
    bench::Arrivals arrivals({}, 0);
    bench::Arrivals::Newest one;
    bench::Arrivals::Newest other;
    for (std::uint64_t const number : {0U, 2U, 1U, 5U}) { // 1 after 2
        arrivals.take(stamp(number), false, one);
    }
    arrivals.take(stamp(3), false, other);  // to another consumer: no order between them
    arrivals.take(stamp(5), true, other);   // put back
    arrivals.take(stamp(3), false, one);    // once too often
    arrivals.take(stamp(4, 9), false, one); // another producer's
    CHECK(arrivals.reordered() == 1);
    CHECK(arrivals.duplicated() == 2);
    CHECK(arrivals.distinct() == 6);

    std::vector<bench::Claim> claims(1);
    claims[0] = {.count = 10, .failed = {}};
    CHECK(arrivals.missing(claims) == 5); // 4, 6, 7, 8, 9
    claims[0].failed = {{.first = 5, .count = 3}};
    CHECK(arrivals.missing(claims) == 3); // of the failed, 5 came all the same
}

TEST_CASE("what is missing for long is known, and may come all the same")
{
    bench::NumberSet numbers;
    constexpr std::uint64_t k_count = 200'000;
    for (std::uint64_t number = 0; number < k_count; ++number) {
        if (number != 5 && number != 6) {
            REQUIRE(numbers.insert(number));
        }
    }
    CHECK(numbers.size() == k_count - 2);
    CHECK_FALSE(numbers.contains(5));
    CHECK(numbers.contains(4));
    CHECK(numbers.contains(k_count - 1));
    CHECK_FALSE(numbers.insert(7));
    CHECK(numbers.insert(6));
    CHECK_FALSE(numbers.insert(6));
    CHECK(numbers.insert(5));
    CHECK_FALSE(numbers.insert(5));
    CHECK(numbers.contains(5));
    CHECK(numbers.size() == k_count);
}

TEST_CASE("each queue misses what went to it alone")
{
    bench::Routing const routing{.queues = 3, .in_turn = GENERATE(false, true)};
    std::vector<bench::Claim> const claims{
        {.count = 10}, {.count = 11, .failed = {{.first = 4, .count = 5}}}, {}, {.count = 1}};
    std::vector<std::uint64_t> sent(3);
    for (std::size_t producer = 0; producer < claims.size(); ++producer) {
        for (std::uint64_t number = 0; number < claims[producer].count; ++number) {
            bool const failed = producer == 1 && number >= 4 && number < 9;
            sent[routing.queue_of(producer, number)] += failed ? 0 : 1;
        }
    }
    for (std::size_t queue = 0; queue < 3; ++queue) {
        CHECK(bench::Arrivals(routing, queue).missing(claims) == sent[queue]);
    }
}

TEST_CASE("a silence lasts from the last sign, or from when something was due")
{
    bench::Silence silence;
    silence.end(k_begin + 10ms, k_begin);
    CHECK(silence.longest() == 10ms);
    silence.end(k_begin + 5s, k_begin + 4990ms); // nothing was due meanwhile
    CHECK(silence.longest() == 10ms);
    silence.end(k_begin + 6s, k_begin + 4s);
    CHECK(silence.longest() == 1s);
    silence.wait_since(k_begin + 7s); // lost with its connection
    silence.end(k_begin + 9s, k_begin + 8900ms);
    CHECK(silence.longest() == 2s);
    REQUIRE(silence.gaps().size() == 2);
    CHECK(silence.gaps()[1].began == k_begin + 7s);
    silence.finish(k_begin + 20s); // nothing is waited for
    CHECK(silence.longest() == 2s);
    silence.wait_since(k_begin + 10s);
    silence.finish(k_begin + 20s);
    CHECK(silence.longest() == 10s);
}

TEST_CASE("the longest silence is that of the measured time")
{
    bench::Silence silence;
    silence.count_from(k_begin + 2s);
    silence.end(k_begin + 1s, k_begin);
    CHECK(silence.longest() == 0s);
    silence.end(k_begin + 2100ms, k_begin + 1s);
    CHECK(silence.longest() == 100ms);
}

TEST_CASE("confirms in any order free their places, each once")
{
    bench::ConfirmRing ring(3);
    std::uint64_t told = 0;
    auto const confirm = [&](std::uint64_t tag, bool multiple) {
        ring.confirm({.tag = tag, .multiple = multiple}, [&](auto, auto, std::uint64_t count) { told += count; });
    };
    std::mt19937 random(5);
    std::uint64_t added = 0;
    for (int round = 0; round < 2000; ++round) {
        for (; ring.free() > 0; ++added) {
            ring.add(k_begin + std::chrono::seconds(added / 2));
        }
        auto const back = random() % 5;
        confirm(added - std::min<std::uint64_t>(back, added - 1), random() % 4 == 0);
        if (ring.free() == 0) { // the oldest holds the others up
            confirm(added, true);
        }
    }
    CHECK(told + ring.open() == added);
    ring.end([&](auto, auto, std::uint64_t count) { told += count; });
    CHECK(told == added);
    CHECK(ring.free() == 3);
}

TEST_CASE("times tell intervals")
{
    bench::Times const times{.begin = k_begin, .measured = k_begin + 1s, .end = k_begin + 3500ms};
    CHECK(times.interval_at(k_begin) == 0);
    CHECK(times.interval_at(k_begin + 1s) == 1);
    CHECK(times.interval_at(k_begin + 3400ms) == 3);
    CHECK(times.last() == 4);
    CHECK(times.interval_at(k_begin + 3500ms) == 4);
    CHECK(times.end_of(0) == times.measured);
    CHECK(times.end_of(2) == k_begin + 3s);
    CHECK(times.end_of(3) == times.end);
    CHECK(times.end_of(4) == base::k_never);
    bench::Times const endless{.begin = k_begin, .measured = k_begin, .end = base::k_never};
    CHECK(endless.end_of(1) == k_begin + 1s);
    CHECK(endless.interval_at(k_begin + 1h) == 3601);
}

TEST_CASE("sizes and rates are read")
{
    auto const sizes = [](std::string const& text) { return bench::parse_body_sizes(text, "--size"); };
    CHECK(sizes("16").sizes == std::vector<std::size_t>{16});
    CHECK(sizes("100,1KiB").sizes == std::vector<std::size_t>{100, 1024});
    bench::BodySizeSequence turns(sizes("100,1KiB,20"), 0);
    CHECK((turns.next() == 100 && turns.next() == 1024 && turns.next() == 20 && turns.next() == 100));
    bench::BodySizeSequence random(sizes("20..22"), 0);
    std::set<std::size_t> seen;
    for (int i = 0; i < 200; ++i) {
        seen.insert(random.next());
    }
    CHECK(seen == std::set<std::size_t>{20, 21, 22});
    auto const wrong = GENERATE("", "15", "100,", "many", "200..100", "1GiB");
    CHECK(test::error_of([&] { sizes(wrong); }).code() == base::ExitCode::usage);

    auto const rate = bench::parse_rate("10..500", 5s, "--rate");
    CHECK((rate.from == 10 && rate.to == 500 && rate.ramp == 5s));
    CHECK(test::error_of([&] { bench::parse_rate("10..500", 0s, "--rate"); }).hint() == "Add --ramp 60s.");
    CHECK(test::error_of([&] { bench::parse_rate("0", 0s, "--rate"); }).code() == base::ExitCode::usage);
}

TEST_CASE("what limits a run is found")
{
    bench::Load load;
    bench::Result result;
    result.duration = 10s;
    result.totals.published = 100'000;
    result.intervals.resize(10);
    auto const limit = [&](double busy) { return bench::limit_of(result, load, busy).limit; };
    result.confirm_latency.record(1ms, 100);
    CHECK(limit(0.2) == bench::Limit::window);
    result.confirm_latency.record(20ms, 900);
    CHECK(limit(0.2) == bench::Limit::broker);
    CHECK(limit(0.95) == bench::Limit::client);
    load.rate = {.to = 10'000};
    CHECK(limit(0.95) == bench::Limit::rate);
    load.rate = {.from = 0, .to = 20'000, .ramp = 10s};
    CHECK(limit(0.2) == bench::Limit::rate);
    load.rate = {.to = 20'000};
    CHECK(limit(0.2) == bench::Limit::broker);
    load.publishing.window = 0;
    CHECK(limit(0.2) == bench::Limit::broker);
    result.intervals[3].blocked = true;
    CHECK(limit(0.95) == bench::Limit::blocked);
    CHECK(bench::limit_of({}, load, 0).limit == bench::Limit::unknown); // stopped before anything was measured
}

TEST_CASE("the knee of a growing rate is where the cluster is left behind for good")
{
    bench::Load load;
    load.rate = {.from = 0, .to = 10'000, .ramp = 10s};
    bench::Result result;
    for (int second = 0; second < 10; ++second) {
        auto const asked = static_cast<std::uint64_t>(500 + 1000 * second);
        auto const consumed =
            second == 2 ? 0 : std::min<std::uint64_t>(asked, 6000); // a hiccup, then as much as it can
        result.intervals.push_back(
            {.at = second * 1s, .length = 1s, .counts = {.published = asked, .consumed = consumed}});
    }
    CHECK(bench::knee_of(result, load).value_or(0) == Approx(6000));
    load.consumers = 0; // all was published in time
    CHECK(bench::knee_of(result, load).value_or(0) == Approx(10'000));
    load.rate.ramp = 0s;
    CHECK_FALSE(bench::knee_of(result, load));
}

TEST_CASE("a knee is 0 when the cluster was behind from the beginning, and none when nothing tells")
{
    bench::Load load{.consumers = 0, .rate = {.from = 1000, .to = 10'000, .ramp = 10s}};
    bench::Result result;
    result.intervals = {{.at = 0s, .length = 1s}, {.at = 1s, .length = 1s}};
    CHECK(bench::knee_of(result, load) == 0.0);
    result.intervals.pop_back(); // may have been a hiccup
    CHECK_FALSE(bench::knee_of(result, load));
    result.warm_up = 10s; // the ramp was over before anything was measured
    CHECK_FALSE(bench::knee_of(result, load));
}
