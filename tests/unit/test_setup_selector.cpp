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

setup::Selector selector_for(char const* kind, char const* name, std::vector<std::string> const& assignments)
{
    return {setup::kind_named(kind), "/", name, setup::parse_assignments(setup::kind_named(kind), assignments)};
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

TEST_CASE("an empty value of a field is refused, unless the manual gives it a meaning")
{
    std::set<std::string> taken;
    for (auto const& form : setup::forms()) {
        std::string kind(form.word);
        std::ranges::replace(kind, ' ', '-');
        for (auto const& member : form.members) {
            std::vector<std::string> words;
            for (auto const& other : form.members) { // what cannot be left out
                if (other.identifies && other.standard.empty()) {
                    words.push_back(std::string(other.name) + "=x");
                }
            }
            words.push_back(std::string(member.name) + "=");
            try {
                setup::assigned(selector_for(kind.c_str(), "x", words), {});
                taken.emplace(member.name);
            } catch (base::Error const& error) {
                CHECK_THAT(error.what(), Catch::Contains("empty") || Catch::Contains("names another") ||
                                             Catch::Contains("on the command line"));
            }
        }
    }
    CHECK(taken ==
          std::set<std::string>{"configure", "description", "password_hash", "read", "routing_key", "tags", "write"});
}

TEST_CASE("set changes no other object than the named one")
{
    auto const [kind, name, field] =
        GENERATE(table<char const*, char const*, char const*>({{"user", "ann", "name=bob"},
                                                               {"permission", "ann", "user=bob"},
                                                               {"shovel", "s", "component=federation-upstream"},
                                                               {"parameter", "p", "component=operator_policy"},
                                                               {"parameter", "limits", "component=vhost-limits"},
                                                               {"global-parameter", "internal_cluster_id", "value=1"},
                                                               {"exchange", "amq.topic", "type=topic"}}));
    INFO(field);
    CHECK_THROWS_AS(setup::assigned(selector_for(kind, name, {field}), {}), base::Error);
}

TEST_CASE("a key on the command line is taken, with a warning")
{
    auto const selector = selector_for("global-parameter", "p", {"api_key=k", "region=eu"});
    auto const doubts = setup::doubts_about(selector, setup::assigned(selector, {}).object, {});
    REQUIRE(doubts.size() == 1);
    CHECK_THAT(doubts.front(), Catch::Contains("api_key=@FILE"));
}
