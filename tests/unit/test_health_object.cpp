#include "health/check_state.hpp"
#include "health/object.hpp"
#include "support/catch.hpp"

#include <nlohmann/json.hpp>

using namespace rmqha;
using health::Object;

namespace {

std::vector<std::string> parts_of(Object const& object)
{
    return {object.vhost(), object.queue(), object.node()};
}

Object only_object_in(std::string const& state_file)
{
    auto const states = health::parse_check_states(state_file);
    REQUIRE(states);
    auto const& problems = states.value().at("c").problems;
    REQUIRE(problems.size() == 1);
    return problems.begin()->first.second;
}

std::string state_file_with(Object const& object)
{
    health::CheckState state;
    state.problems[{"CODE", object}].runs = 1;
    return health::to_text({{"c", state}}, {});
}

/// As `monitor check` wrote it before it stored the parts.
std::string older_state_file_with(Object const& object)
{
    auto json = nlohmann::json::parse(state_file_with(object));
    for (auto const* const key : {"vhost", "queue", "node"}) {
        json.at("clusters").at("c").at("problems").at(0).erase(key);
    }
    return json.dump();
}

} // namespace

TEST_CASE("the text of a finding's object is made from its parts")
{
    CHECK(Object::of_queue("shop", "orders").text() == R"(queue "orders" in vhost "shop")");
    CHECK(Object::of_vhost("shop", "rabbit@a").text() == R"(vhost "shop" on rabbit@a)");
    CHECK(Object::of_node("rabbit@a").text() == "rabbit@a");
    CHECK(parts_of(Object::described_as("app@10.0.0.1")) == std::vector<std::string>(3));
}

TEST_CASE("the state file keeps the parts of an object, whatever its names contain")
{
    auto const object = GENERATE(Object::of_queue(R"(a" in vhost "b)", "q"), Object::of_vhost(R"(v" on x)", "rabbit@a"),
                                 Object::of_node("broker"), Object("cluster"));
    CAPTURE(object.text());
    auto const read = only_object_in(state_file_with(object));
    CHECK(parts_of(read) == parts_of(object));
}

TEST_CASE("an older state file, which has only the text of an object, gives its parts too")
{
    auto const object = GENERATE(Object::of_queue("shop", "orders"), Object::of_queue("shop", R"(a" in vhost "b)"),
                                 Object::of_vhost("shop", "rabbit@a"), Object::of_node("rabbit@a"),
                                 Object::of_node("10.0.0.1:5672"), Object("cluster"), Object("rabbit@a, rabbit@b"),
                                 Object(R"(queue ")"), Object(R"(queue "a")"), Object(""), Object(R"(vhost "a)"));
    CAPTURE(object.text());
    auto const read = only_object_in(older_state_file_with(object));
    CHECK(read.text() == object.text());
    CHECK(parts_of(read) == parts_of(object));
}
