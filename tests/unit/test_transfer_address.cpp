#include "amqp/property_list.hpp"
#include "support/catch.hpp"
#include "transfer/address.hpp"

using namespace rmqha;

namespace {

amqp::Value death(std::string queue, std::string exchange, std::string key)
{
    return {amqp::Table{{"queue", {std::move(queue)}},
                        {"reason", {std::string("expired")}},
                        {"exchange", {std::move(exchange)}},
                        {"routing-keys", {amqp::Array{{std::move(key)}, {std::string("cc")}}}}}};
}

} // namespace

TEST_CASE("a dead letter tells where it died last, and with which keys it had come")
{
    amqp::Table const headers{
        {"tries", {std::int64_t{1}}},
        {"x-death", {amqp::Array{death("retry", "events", "user.new"), death("first", "", "a")}}}};
    auto const deaths = transfer::deaths_of(headers);
    REQUIRE(deaths.size() == 2);
    CHECK(deaths.front() == transfer::Death{"retry", "expired", "events", {"user.new", "cc"}});
}

TEST_CASE("a message without a usable x-death header has no origin")
{
    CHECK(transfer::deaths_of({}).empty());
    CHECK(transfer::deaths_of({{"x-death", {amqp::Array{}}}}).empty());
    CHECK(transfer::deaths_of({{"x-death", {std::string("yes")}}}).empty());
    CHECK(transfer::deaths_of({{"x-death", {amqp::Array{{amqp::Table{{"exchange", {std::string("e")}}}}}}}}).empty());
}

TEST_CASE("messages have the same fingerprint only when key, body and the bytes of their properties are the same")
{
    amqp::Properties properties;
    properties.headers = {{"a", {true}}, {"n", {std::int64_t{3}, amqp::NumberType::int32}}};
    auto const of = [&](std::string const& key = "key", std::string const& body = "body") {
        return transfer::fingerprint(key, amqp::encoded(properties), body);
    };
    auto const one = of();
    CHECK(of("other") != one);
    CHECK(of("key", "bodz") != one);
    std::swap(properties.headers[0], properties.headers[1]);
    properties.headers.push_back({"x-delivery-count", {std::int64_t{2}}});
    CHECK(of() == one);
    properties.cluster_id = "c";
    CHECK(of() != one);
    properties.cluster_id.reset();
    properties.headers[0].value.type = amqp::NumberType::widest;
    CHECK(of() != one);
}

TEST_CASE("editing encoded properties changes only what is asked for")
{
    amqp::Properties properties{.content_type = "t", .delivery_mode = 2, .expiration = "5", .user_id = "u"};
    properties.app_id = "app";
    properties.headers = {{"drop", {amqp::Array{{true}}}}, {"keep", {1.5, amqp::NumberType::float32}}};
    auto const list = amqp::encoded(properties);
    amqp::PropertyList const view(list);
    CHECK(view.expiration() == "5");
    CHECK(view.edited({}) == list);
    auto const bcc = amqp::PropertyList::list_header("BCC", {"q"});
    properties.user_id.reset();
    properties.headers = {properties.headers[1], {"BCC", {amqp::Array{{std::string("q")}}}}};
    CHECK(view.edited({.removes_header = [](std::string_view name) { return name == "drop"; },
                       .added_headers = bcc,
                       .removes_user_id = true}) == amqp::encoded(properties));
    for (std::size_t size = 0; size < list.size(); ++size) {
        CHECK_NOTHROW(amqp::PropertyList(std::string_view(list).substr(0, size)).edited({.removes_user_id = true}));
    }
}
