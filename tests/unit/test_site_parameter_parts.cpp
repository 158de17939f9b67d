#include "site/parameter_parts.hpp"
#include "support/catch.hpp"

#include <nlohmann/json.hpp>

using namespace rmqha;
using nlohmann::json;

TEST_CASE("a small parameter is stored as it is", "[site]")
{
    auto const split = site::split_parameter("p", R"({"a":[1]})");
    CHECK(split.head == R"({"a":[1]})");
    CHECK(split.parts.empty());
    CHECK(site::parts_named_in(split.head).empty());
}

TEST_CASE("a large parameter comes back whole from its parts", "[site]")
{
    json const value{{"extra_bcc", "^q"}, {"users", std::vector<std::string>(50'000, "é\"€")}};
    auto split = site::split_parameter("p", value.dump());
    CHECK(json::parse(split.head).at("extra_bcc") == "^q");
    for (auto const& [name, part] : split.parts) {
        CHECK(json::parse(part).at("text").get<std::string>().size() < std::size_t{128} * 1024);
    }
    auto const names = site::parts_named_in(split.head);
    auto const read = [&](std::string const& name) {
        return split.parts.contains(name) ? std::optional(split.parts.at(name)) : std::nullopt;
    };
    CHECK(json::parse(site::joined_parts(names, read).value()) == value);
    split.parts.erase(names.back());
    CHECK_FALSE(site::joined_parts(names, read));
}
