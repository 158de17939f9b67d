#include "base/error.hpp"
#include "setup/relocation.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"

#include <fmt/format.h>

using namespace rmqha;

namespace {

setup::Setup files_of(std::string const& lists)
{
    return setup::parse_setup("{" + lists + "}", {.path = "s.json"});
}

setup::Setup shovel(std::string const& source, std::string const& destination)
{
    return files_of(fmt::format(R"("parameters": [{{"vhost": "shop", "component": "shovel", "name": "s",
        "value": {{"src-uri": {}, "src-queue": "a", "dest-uri": {}, "dest-queue": "b"}}}}])",
                                source, destination));
}

} // namespace

TEST_CASE("a shovel within its vhost comes along to another", "[setup]")
{
    auto files = shovel(R"("amqp:///shop")", R"(["amqp://ops@/shop?heartbeat=5"])");
    CHECK(setup::relocate(files, "a/b").empty());
    REQUIRE(files.objects.size() == 1);
    CHECK(files.objects[0].object.id.vhost == "a/b");
    auto const value = files.objects[0].object.fields.at("value");
    CHECK_THAT(value, Catch::Contains(R"("amqp:///a%2Fb")") && Catch::Contains(R"("amqp://ops@/a%2Fb?heartbeat=5")"));
}

TEST_CASE("a shovel with an end elsewhere is not copied, and not pruned", "[setup]")
{
    auto const* const elsewhere = GENERATE(R"("amqp://rabbit1/shop")", R"("amqp:///other")", R"("amqp://")",
                                           R"(["amqp:///shop", "amqp://rabbit2/shop"])");
    for (auto files : {shovel(elsewhere, R"("amqp:///shop")"), shovel(R"("amqp:///shop")", elsewhere)}) {
        CHECK(setup::relocate(files, "test").size() == 1);
        CHECK(files.objects.empty());
        CHECK(!files.kinds.contains(setup::Kind::parameter));
    }
}

TEST_CASE("files about two vhosts are not merged into one", "[setup]")
{
    auto files = files_of(R"("queues": [{"vhost": "a", "name": "q"}, {"vhost": "b", "name": "q"}])");
    CHECK(test::error_of([&] { setup::relocate(files, "c"); }).code() == base::ExitCode::data);
}
