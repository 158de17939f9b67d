#include "base/error.hpp"
#include "setup/arguments.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"

#include <nlohmann/json.hpp>

using namespace rmqha;

namespace {

std::string typed(std::string const& name, nlohmann::json const& value)
{
    return setup::queue_argument(name, value, "s.toml:3").dump();
}

} // namespace

TEST_CASE("a queue argument gets the type that the broker needs", "[setup]")
{
    CHECK(typed("x-message-ttl", "1h") == "3600000");
    CHECK(typed("x-max-length-bytes", "1KiB") == "1024");
    CHECK(typed("x-max-length", "5") == "5");
    CHECK(typed("x-max-priority", 2.0) == "2");
    CHECK(typed("x-single-active-consumer", "true") == "true");
}

TEST_CASE("text that looks like a number stays text where no number is needed", "[setup]")
{
    CHECK(typed("x-dead-letter-routing-key", "5") == R"("5")");
    CHECK(typed("x-max-age", "1h") == R"("1h")");
    CHECK(typed("x-of-a-plugin", "5") == R"("5")");
}

TEST_CASE("a queue argument that the broker would refuse is refused with its place", "[setup]")
{
    for (nlohmann::json const& value : {nlohmann::json("soon"), nlohmann::json(2.5), nlohmann::json(-1)}) {
        auto const error = test::error_of([&] { typed("x-message-ttl", value); });
        CHECK(std::string(error.what()).starts_with("s.toml:3: x-message-ttl: " + value.dump() + " is not "));
    }
}
