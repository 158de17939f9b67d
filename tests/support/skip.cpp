#include "support/skip.hpp"

#include "support/catch.hpp"

#include <fmt/core.h>

#include <cstdlib>

namespace rmqha::test {

void skip(std::string const& why)
{
    auto const* const cluster = std::getenv("RMQHA_TEST_CLUSTER");
    fmt::print("skipped: {}: {}: {}\n", cluster != nullptr ? cluster : "by hand",
               Catch::getResultCapture().getCurrentTestName(), why);
}

} // namespace rmqha::test
