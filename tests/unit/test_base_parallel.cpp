#include "base/parallel.hpp"
#include "support/catch.hpp"

#include <algorithm>
#include <atomic>
#include <latch>

using namespace rmqha;

TEST_CASE("parallel jobs run at the same time, and an error fails only its own", "[base]")
{
    std::latch together(4);
    auto const failures = base::run_parallel(40, {.threads = 4}, [&](std::size_t index) {
        if (index < 4) {
            together.arrive_and_wait();
        }
        if (index % 2 == 1) {
            throw base::Error(base::ExitCode::denied, std::to_string(index));
        }
    });
    CHECK(std::ranges::count_if(failures, [](auto const& one) { return one.has_value(); }) == 20);
    CHECK_THROWS_WITH(base::throw_first(failures), "1");
}

TEST_CASE("an outage fails the remaining jobs untried, and an interrupt ends them all", "[base]")
{
    std::atomic<int> tried = 0;
    auto const failures = base::run_parallel(100, {}, [&](std::size_t /*index*/) {
        ++tried;
        throw base::Error(base::ExitCode::timeout, "no answer");
    });
    CHECK(tried == 2);
    CHECK(failures.back().has_value());
    CHECK_THROWS_AS(base::run_parallel(100, {.threads = 3},
                                       [&](std::size_t /*index*/) {
                                           ++tried;
                                           throw base::Interrupted{};
                                       }),
                    base::Interrupted);
    CHECK(tried <= 5);
}
