#include "support/catch.hpp"
#include "topology/binding_arguments.hpp"

using namespace rmqha;

namespace {

std::optional<amqp::Table> recovered(topology::Arguments arguments, std::string properties_key)
{
    return topology::exact_arguments({.source = "h",
                                      .destination = {},
                                      .arguments = std::move(arguments),
                                      .properties_key = std::move(properties_key)});
}

} // namespace

// The keys are those that RabbitMQ 3.13.7, 4.2.5 and 4.3.6 list for bindings made with pika.
TEST_CASE("the types of a binding's arguments are recovered from its properties key", "[topology]")
{
    using amqp::NumberType;
    using amqp::Table;
    CHECK(recovered({{"tenant", R"("undefined")"}, {"x-match", R"("all")"}}, "~0NdwNw") ==
          Table{{"tenant", {}}, {"x-match", {std::string("all")}}});
    CHECK(recovered({{"n", "3"}}, "~TJ4l9g") == Table{{"n", {std::int64_t{3}, NumberType::int32}}});
    CHECK(recovered({{"n", "-3"}}, "~_hlPkg") == Table{{"n", {std::int64_t{-3}, NumberType::int32}}});
    CHECK(recovered({{"n", "268435456"}}, "~ePeHvQ") == Table{{"n", {std::int64_t{268'435'456}, NumberType::int32}}});
    CHECK(recovered({{"n", "-1099511627776"}}, "~HW3FZA") == Table{{"n", {std::int64_t{-1'099'511'627'776}}}});
    CHECK(recovered({{"ts", "1577836800"}}, "~7lSqOg") == Table{{"ts", {amqp::Timestamp{1'577'836'800}}}});
    CHECK(recovered({{"d", "2.1999"}}, "~AQH20A") == Table{{"d", {19.99, NumberType::decimal, 2}}});
    CHECK(recovered({{"f", "1.5"}}, "a.b~fF0G0A") == Table{{"f", {1.5}}});
    CHECK(recovered({{"bin", R"("Not UTF-8, base64 is: /wBh")"}}, "~gO6t2A") ==
          Table{{"bin", {amqp::Binary{std::string("\xff\0a", 3)}}}});
    CHECK(recovered({{"b", "true"}, {"f", "false"}}, "~TsKSXQ"));
    CHECK(recovered({{"e", R"("")"}, {"s", R"("a long string of more than twelve bytes")"}}, "~xsfcGw"));
    CHECK(recovered({{"el", "[]"}, {"et", "{}"}, {"l", R"(["a",1])"}, {"t", R"({"a":"b","z":1})"}}, "~-6Sffw"));
}

TEST_CASE("arguments that do not have the hash of the properties key are not guessed", "[topology]")
{
    CHECK_FALSE(recovered({{"n", "4"}}, "~TJ4l9g"));
    CHECK_FALSE(recovered({{"n", "3"}}, "key"));
    CHECK_FALSE(recovered({}, "key~TJ4l9g")); // the API could not show them
    CHECK(recovered({}, "~") == amqp::Table{});
    CHECK(recovered({}, "key") == amqp::Table{});
}
