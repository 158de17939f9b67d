#include "base/error.hpp"
#include "setup/selector.hpp"
#include "support/catch.hpp"

#include <nlohmann/json.hpp>

using namespace rmqha;

namespace {

setup::Desired shop_objects()
{
    auto const* const text = R"({"permissions": [{"user": "ann", "read": ".*", "write": "^out"}],
        "parameters": [{"component": "shovel", "name": "s", "value": {"src-uri": "amqp://a:hidden@h", "src-queue": "a"}}],
        "bindings": [{"source": "shop", "destination": "mail", "routing_key": "a"},
                     {"source": "shop", "destination": "mail", "routing_key": "b"}]})";
    return setup::expanded(setup::parse_setup(text, {.path = "shop.json"}), {"/"});
}

setup::Selector selector_for(char const* kind, char const* name, std::vector<std::string> assignments)
{
    return {setup::kind_named(kind), "/", name, std::move(assignments)};
}

} // namespace

TEST_CASE("setting one field of an object keeps the others")
{
    auto const permission = setup::assigned(selector_for("Permissions", "ann", {"configure=^tmp"}), shop_objects());
    CHECK(text_of(permission.object, "configure") == "^tmp");
    CHECK(text_of(permission.object, "write") == "^out");
    auto const shovel =
        setup::assigned(selector_for("shovel", "s", {"src-queue=", "prefetch-count=5"}), shop_objects());
    CHECK(field_of(shovel.object, "value") == R"({"prefetch-count":5,"src-uri":"amqp://a:hidden@h"})");
    CHECK(shown_entry(shovel.object)["value"]["src-uri"] == "amqp://a:***@h");
}

TEST_CASE("passwords and unknown keys are refused on the command line")
{
    CHECK_THROWS_AS(setup::assigned(selector_for("user", "ann", {"plain-text-password=x"}), {}), base::Error);
    CHECK_THROWS_AS(setup::assigned(selector_for("upstream", "u", {"uri=amqp://a:b@h"}), {}), base::Error);
    CHECK_THROWS_AS(setup::assigned(selector_for("exchange", "e", {"typ=topic"}), {}), base::Error);
}

TEST_CASE("an object to delete must be the only one that matches")
{
    auto const actual = shop_objects();
    CHECK(setup::select_one(selector_for("binding", "shop", {"routing-key=b"}), actual).id.names.at(3) == "b");
    CHECK_THROWS_AS(setup::select_one(selector_for("binding", "shop", {"destination=mail"}), actual), base::Error);
    CHECK_THROWS_AS(setup::select_one(selector_for("upstream", "s", {}), actual), base::Error);
}
